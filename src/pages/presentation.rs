//! The remote control of a presentation, and the tools that appear only while the pointer moves.

use gloo_timers::callback::Timeout;
use leptos::ev;
use leptos::prelude::*;
use leptos_use_event_listener::use_event_listener;
use windtunnel_player::{Direction, PlayerCommand};

use crate::browser::dom::query;
use crate::browser::focus;
use crate::browser::url_options::is_framed;
use crate::state::handle::PlayerHandle;
use crate::state::host;
use crate::state::loader::Loader;

/// The time for which the tools stay after the pointer has stopped, in milliseconds.
const TOOLS_MS: u32 = 2_500;

/// Handles a key of the remote control. Past its ends, a presentation in a frame hands the key to its host.
pub(super) fn press(player: PlayerHandle, loader: Loader, direction: Direction) {
    // The console would keep the keys.
    if query::<web_sys::Element>(".console__input:focus").is_some() {
        player.drawer_tab.set(None);
        focus::move_to_stage();
    }
    if player.move_presentation(direction) {
        return;
    }
    match (direction, loader.in_lesson.get_untracked()) {
        _ if is_framed() => host::report_end(direction),
        // One press too many must not take the last slide from the room.
        (_, true) => {}
        // A playground has no slides, so the keys move through its history.
        (Direction::Next, false) => player.dispatch(PlayerCommand::NextPart),
        (Direction::Previous, false) => player.dispatch(PlayerCommand::PreviousPart),
    }
}

/// Returns a signal that is true while the pointer of a presentation moves, and for a moment afterwards.
pub(super) fn watch_pointer(player: PlayerHandle) -> Memo<bool> {
    let has_moved = RwSignal::new(false);
    let timer = StoredValue::new_local(None::<Timeout>);
    let show = move |_| {
        if player.presenting.get_untracked() {
            has_moved.set(true);
            // Dropping the earlier timer cancels it.
            timer.set_value(Some(Timeout::new(TOOLS_MS, move || _ = has_moved.try_set(false))));
        }
    };
    let _ = use_event_listener(window(), ev::pointermove, show);
    let _ = use_event_listener(window(), ev::pointerdown, show);
    Memo::new(move |_| has_moved.get())
}

/// The two keys of the remote control as buttons, for a mouse or a finger.
#[component]
pub(super) fn RemoteButtons() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let loader = expect_context::<Loader>();
    let button = move |name: &'static str, key: &'static str, direction: Direction| {
        let on_click = move |_| press(player, loader, direction);
        view! { <button type="button" class="btn ghost" title=key on:click=on_click>{name}</button> }
    };
    view! {
        <Show when=move || player.presenting.get() && loader.in_lesson.get()>
            {button("Back", "Page up", Direction::Previous)}
            {button("Next", "Page down", Direction::Next)}
        </Show>
    }
}
