//! Printing a lesson. The screen shows one step, but paper should have all of them: so the static page that
//! the engine has replaced comes back for the printer. `style/print.css` hides the rest.

use leptos::ev;
use leptos::prelude::*;
use leptos_use_event_listener::use_event_listener;
use web_sys::Element;

use crate::browser::dom::query;
use crate::browser::url_options::page_opens;
use crate::state::loader::Loader;

/// Keeps the static page of a lesson, and shows it while the browser prints.
pub(super) fn show_whole_lesson(loader: Loader) {
    let Some(still) = query::<Element>("main#still") else { return };
    let Some(name) = page_opens() else { return };
    let file = format!("{name}.md");
    let shown = still.clone();
    let _ = use_event_listener(window(), ev::beforeprint, move |_| {
        // A talk may have led on to another.
        if let Some(body) = document().body()
            && loader.shows(&file)
        {
            // It goes first, so that its SVG patterns are found before those with the same ids in the hidden
            // stage.
            let _ = body.prepend_with_node_1(&shown);
        }
    });
    let _ = use_event_listener(window(), ev::afterprint, move |_| still.remove());
}
