//! Saves the session or the state of the lesson whenever the page is hidden or left.

use codee::string::JsonSerdeCodec;
use leptos::ev;
use leptos::prelude::*;
use leptos_use_event_listener::use_event_listener;
use leptos_use_storage::use_session_storage;

use crate::view::SavedLesson;

use super::handle::PlayerHandle;
use super::panels::Panels;
use super::session::{SavedSession, SessionStore};

/// The beginning of the key of a lesson's state, in the storage of the browser's tab. The address follows.
const LESSON_KEY: &str = "windtunnel.lesson";

/// Saves the session of the sandbox from now on.
pub(crate) fn session(player: PlayerHandle, panels: Panels, store: SessionStore) {
    on_hidden(move || {
        if let Some((link, position)) = player.session() {
            let session =
                SavedSession::new(&link, position, panels.open(), player.selection().as_ref());
            store.save(session, !link.inputs().is_empty());
        }
    });
}

/// Saves the state of the lesson from now on. Returns the state that this tab has saved at this address
/// before.
pub(crate) fn lesson(player: PlayerHandle) -> Option<SavedLesson> {
    let location = window().location();
    let query = location.search().unwrap_or_default();
    let shared = location.hash().ok().filter(|hash| hash.starts_with("#s=")).unwrap_or_default();
    let (saved, save, _) =
        use_session_storage::<_, JsonSerdeCodec>(format!("{LESSON_KEY}{query}{shared}"));
    on_hidden(move || {
        if let Some(state) = player.save_lesson() {
            save.set(Some(state));
        }
    });
    saved.get_untracked()
}

/// Calls a function whenever the page is hidden or left: on a phone, a page in the background may end
/// without further notice.
fn on_hidden(save: impl Fn() + Copy + 'static) {
    let _ = use_event_listener(window(), ev::pagehide, move |_| save());
    let _ = use_event_listener(document(), ev::visibilitychange, move |_| save());
}
