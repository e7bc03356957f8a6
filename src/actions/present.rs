//! Presentation mode: stage, caption and playback bar fill the screen, and everything grows with it. The
//! lesson's text and the inspector open with a key each.

use leptos::ev;
use leptos::prelude::*;
use leptos_use_event_listener::use_event_listener;
use windtunnel_comparison::WhatIf;

use crate::browser::dom::query;
use crate::browser::focus;
use crate::state::handle::PlayerHandle;
use crate::state::overlays::Overlays;
use crate::widgets::popover;
use crate::widgets::translation::phrase;

/// Enters or leaves the mode. If the address or a reload began the mode, the first call only requests full
/// screen.
pub(crate) fn toggle(player: PlayerHandle) {
    if !request_fullscreen(player) {
        set_presenting(player, !player.presenting.get_untracked());
    }
}

/// Begins or ends the mode. A reload keeps it.
pub(crate) fn set_presenting(player: PlayerHandle, is_presenting: bool) {
    player.presenting.set(is_presenting);
    if is_presenting {
        // A presentation begins without the inspector, which a key opens.
        player.select(None);
    }
    player.asked_for_fullscreen.set(false);
    if let Ok(history) = window().history() {
        let _ = history.replace_state(&is_presenting.into(), "");
    }
    if !request_fullscreen(player) && document().fullscreen_element().is_some() {
        document().exit_fullscreen();
    }
}

/// Closes an open menu, of the header or of a thing on the stage. Returns false if there is none.
pub(crate) fn close_menu(overlays: Overlays) -> bool {
    // `overlays.menu` is also set for a thing without actions, which shows no menu.
    let has_context_menu = query::<web_sys::Element>(".menu[role=menu]").is_some();
    overlays.close_menu();
    has_context_menu || popover::close()
}

/// Closes what is in front: a dialog, a menu, a cut, the slide of a what-if, the panels, or the comparison
/// that is being played. Returns false if nothing is open.
pub(crate) fn close_topmost(player: PlayerHandle, overlays: Overlays) -> bool {
    if let Some(dialog) = query::<web_sys::HtmlDialogElement>("dialog[open]") {
        dialog.close();
        return true;
    }
    if close_menu(overlays) {
        return true;
    }
    let (has_slide, is_comparing) = player
        .what_if
        .with_untracked(|it| (it.slide.is_some(), it.pair.is_some() || it.progress.is_some()));
    let has_panel = player.drawer_tab.get_untracked().is_some() || player.selection().is_some();
    if overlays.cutting.get_untracked() {
        overlays.cutting.set(false);
    } else if has_panel && !has_slide {
        player.drawer_tab.set(None);
        player.select(None);
    } else if has_slide || is_comparing {
        player.command_what_if(WhatIf::end);
    } else {
        return false;
    }
    focus::move_to_stage();
    true
}

/// Requests full screen, once per presentation. Returns whether this call did so. Browsers grant it only
/// after a key press or a click, so a presentation that begins with `?present=1` has to wait for one.
pub(crate) fn request_fullscreen(player: PlayerHandle) -> bool {
    if !player.presenting.get_untracked() || player.asked_for_fullscreen.get_untracked() {
        return false;
    }
    player.asked_for_fullscreen.set(true);
    if let Some(root) = document().document_element() {
        let _ = root.request_fullscreen();
    }
    true
}

/// The button that enters and leaves the mode.
#[component]
pub(crate) fn PresentButton() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let overlays = expect_context::<Overlays>();
    let _ = use_event_listener(window(), ev::click, move |_| _ = request_fullscreen(player));
    // In full screen, the browser keeps Escape for itself. If the mode goes on, the next press returns there.
    let _ = use_event_listener(document(), ev::fullscreenchange, move |_| {
        if document().fullscreen_element().is_none() && player.presenting.get_untracked() {
            player.asked_for_fullscreen.set(false);
            if !close_topmost(player, overlays) {
                set_presenting(player, false);
            }
        }
    });
    view! {
        <button
            type="button"
            class="btn ghost header__present"
            title="Start or stop presenting (P)"
            on:click=move |_| set_presenting(player, !player.presenting.get_untracked())
        >
            {move || phrase(if player.presenting.get() { "Stop presenting" } else { "Present" })}
        </button>
    }
}
