//! Names in plain sentences, which a browser must not translate.

use leptos::prelude::*;
use windtunnel_captions::names::split_names;

use crate::state::handle::PlayerHandle;
use crate::widgets::translation::phrase_with;

/// Draws a sentence or a label that can change, and can contain names.
pub(crate) fn named_phrase(player: PlayerHandle, text: String) -> AnyView {
    phrase_with(text, move |text| with_names(player, &text))
}

/// Draws a text in which the names are protected from translation.
pub(super) fn with_names(player: PlayerHandle, text: &str) -> AnyView {
    let parts = player.model.with_untracked(|model| split_names(text, &model.stage));
    let draw = |(text, is_name): (&str, bool)| {
        let text = text.to_owned();
        if is_name {
            view! { <span translate="no">{text}</span> }.into_any()
        } else {
            text.into_any()
        }
    };
    parts.into_iter().map(draw).collect_view().into_any()
}
