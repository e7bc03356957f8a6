//! Commands in texts: a click runs them.

use leptos::prelude::*;

use windtunnel_console::{TextPart, split_commands};

use super::names::with_names;
use crate::state::handle::PlayerHandle;
use crate::widgets::translation::phrase_with;

/// Draws a text in which the commands are buttons.
pub(crate) fn with_command_links(player: PlayerHandle, text: &str) -> impl IntoView + use<> {
    let part = move |part: TextPart<'_>| match part {
        TextPart::Text(text) => with_names(player, text),
        TextPart::Code(code) => view! { <code translate="no">{code.to_owned()}</code> }.into_any(),
        TextPart::Command(line) => command(player, line.to_owned()).into_any(),
    };
    phrase_with(text.to_owned(), move |text| {
        split_commands(&text).into_iter().map(part).collect_view().into_any()
    })
}

/// Returns a command that a click runs.
pub(crate) fn command(player: PlayerHandle, line: String) -> impl IntoView {
    let shown = line.clone();
    // This is a `<span>`, because the words of a `<button>` would not wrap with the text around them.
    view! {
        <span
            role="button"
            tabindex="0"
            class="word code"
            translate="no"
            title="Run this command"
            on:click=move |_| player.run_line(&line)
            on:keydown=move |event| {
                if matches!(event.key().as_str(), "Enter" | " ") {
                    event.prevent_default();
                    event.stop_propagation();
                    event_target::<web_sys::HtmlElement>(&event).click();
                }
            }
        >
            {shown}
        </span>
    }
}

/// Returns a command that wraps only between its words, not after a hyphen.
pub(crate) fn command_words(line: &str) -> impl IntoView + use<> {
    let words = line
        .split_inclusive(' ')
        .map(|word| view! { <span class="unbroken" translate="no">{word.to_owned()}</span> });
    words.collect_view()
}
