//! The hint of a task, and the button that shows it.

use leptos::prelude::*;
use windtunnel_model::lesson::WordsView;

use super::inline::words;
use super::speech::text_of;
use super::text::show_open_part;
use crate::state::announcer::AnnouncementPart;
use crate::state::handle::PlayerHandle;

/// The two parts of a hint, which stand apart in a task. Both are empty if the task has no hint.
pub(super) struct HintParts {
    pub(super) button: AnyView,
    pub(super) text: AnyView,
}

impl HintParts {
    pub(super) fn new(player: PlayerHandle, hint: Option<Vec<WordsView>>) -> Self {
        let Some(hint) = hint else {
            return Self { button: ().into_any(), text: ().into_any() };
        };
        let is_shown = RwSignal::new(false);
        let spoken = text_of(&hint);
        let toggle = move |_| {
            is_shown.update(|is_shown| *is_shown = !*is_shown);
            if is_shown.get_untracked() {
                player.announcer.say(AnnouncementPart::Task, &spoken);
                request_animation_frame(|| _ = show_open_part());
            }
        };
        let button = view! {
            <button type="button" class="btn" aria-expanded=move || is_shown.get().to_string() on:click=toggle>
                "Hint"
            </button>
        };
        let text = move || {
            is_shown.get().then(|| view! { <p class="hint">{words(player, hint.clone())}</p> })
        };
        Self { button: button.into_any(), text: text.into_any() }
    }
}
