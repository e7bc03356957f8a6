//! Keeps the session and the open panels whenever the page is hidden or left.

use leptos::prelude::*;

use super::handle::PlayerHandle;
use super::panels::Panels;
use super::session::address;
use crate::app::browser::url_options::is_framed;
use crate::app::browser::visibility::each_time_hidden;

/// Opens the panels that were open, and keeps the session whenever the page is hidden or left.
pub(crate) fn watch(player: PlayerHandle, panels: Panels, console: RwSignal<bool>) {
    if is_framed() {
        return;
    }
    let all = [panels.left, panels.right, panels.diagram, console];
    for (panel, open) in all.iter().zip(player.kept_panels().chars()) {
        panel.set(open == '1');
    }
    let address = address();
    each_time_hidden(move || {
        let open = all.map(|panel| if panel.get_untracked() { '1' } else { '0' });
        if let Some(session) = player.session(open.iter().collect()) {
            session.keep(&address);
        }
    });
}
