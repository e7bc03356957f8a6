//! The message that replaces a page whose content cannot be opened. The stage would show an unrelated world.

use leptos::prelude::*;

use crate::browser::url_options::{UrlOptions, is_framed};
use crate::state::loader::Loader;
use crate::widgets::translation::phrase;

/// The reason why nothing could be opened, if there is one.
#[component]
pub(super) fn Failure() -> impl IntoView {
    let loader = expect_context::<Loader>();
    let is_embedded = is_framed() || UrlOptions::read().embed;
    move || {
        let why = loader.failure.get()?;
        Some(view! {
            <main class="failure">
                <p role="alert">{phrase(why)}</p>
                <button type="button" class="btn" on:click=|_| _ = window().location().reload()>"Try again"</button>
                " "
                <a class="btn ghost" href="./" hidden=is_embedded>"Go to the start page"</a>
            </main>
        })
    }
}
