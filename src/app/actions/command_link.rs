//! Commands in texts: a click runs them.

use leptos::prelude::*;
use wasm_bindgen::JsCast;

use crate::console::{Part, commands_in};

use crate::app::erased::{on_click, view};
use crate::app::state::handle::Ctx;

/// Draws a text in which the commands are buttons.
pub(crate) fn runnable(ctx: Ctx, text: &str) -> AnyView {
    let mut parts = Vec::new();
    for part in commands_in(text) {
        parts.push(match part {
            Part::Text(text) => text.to_owned().into_any(),
            Part::Code(code) => view! { <code>{code.to_owned()}</code> }.into_any(),
            Part::Command(line) => command(ctx, line.to_owned()),
        });
    }
    parts.into_any()
}

/// Returns a command that a click runs.
pub(crate) fn command(ctx: Ctx, line: String) -> AnyView {
    let shown = line.clone();
    // The words of a button would not flow with the text around it.
    view! {
        <span
            role="button"
            tabindex="0"
            class="word code"
            title="Run this command"
            on:click=on_click(move |_| ctx.run(&line))
            on:keydown=move |event| {
                if matches!(event.key().as_str(), "Enter" | " ") {
                    event.prevent_default();
                    event.stop_propagation();
                    let button = event.target().and_then(|on| on.dyn_into::<web_sys::HtmlElement>().ok());
                    button.into_iter().for_each(|button| button.click());
                }
            }
        >
            {shown}
        </span>
    }
}

/// Returns a command that wraps only between its words, not after a hyphen.
pub(crate) fn whole_words(line: &str) -> AnyView {
    let words = line
        .split_inclusive(' ')
        .map(|word| view! { <span class="whole">{word.to_owned()}</span> });
    words.collect_view().into_any()
}
