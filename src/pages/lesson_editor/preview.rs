//! The draft as its readers get it: as a lesson or a whole playground, or as a figure in a column of text.
//! Either frame stays while the text changes, so its engine loads once.

use js_sys::JSON;
use leptos::html::Iframe;
use leptos::prelude::*;
use windtunnel_authoring::embed::{open_message, theme_message};
use windtunnel_lesson::page;
use windtunnel_lesson::saved_run::link;

use crate::browser::theme::Theme;
use crate::browser::url_options::site_url;
use crate::widgets::embed_preview::follow_height;

/// The last text that could be played.
#[derive(Clone, PartialEq)]
pub(super) struct Playable {
    pub(super) text: String,
    /// The index of the step that the caret was in.
    pub(super) step: usize,
}

/// A lesson, or a playground with all its controls.
#[component]
pub(super) fn PagePreview(
    playable: RwSignal<Option<Playable>>,
    theme: RwSignal<Theme>,
) -> impl IntoView {
    let frame = NodeRef::<Iframe>::new();
    Effect::new(move || {
        let frame_window = frame.get().and_then(|frame| frame.content_window());
        let (Some(frame_window), Some(playable)) = (frame_window, playable.get()) else { return };
        let site = site_url();
        let page = page::EMBED;
        let theme = theme.get();
        let fragment = link::encode(&playable.text, playable.step);
        // Changing the frame's `src` would add to the browser's history.
        let _ = frame_window
            .location()
            .replace(&format!("{site}{page}?embed=1&start=auto&theme={theme}{fragment}"));
    });
    view! { <iframe class="write__preview" title="Preview of your lesson" node_ref=frame></iframe> }
}

/// A figure, which gets its text as it would from the element, and writes the height that it asks for.
#[component]
pub(super) fn FigurePreview(
    playable: RwSignal<Option<Playable>>,
    theme: RwSignal<Theme>,
    height: RwSignal<u32>,
) -> impl IntoView {
    let frame = NodeRef::<Iframe>::new();
    follow_height(frame, height);
    // Notified whenever the frame has loaded, because it hears nothing before.
    let loaded = Trigger::new();
    let send = move |json: &str| {
        loaded.track();
        let frame_window = frame.get_untracked().and_then(|frame| frame.content_window());
        if let (Some(frame_window), Ok(message)) = (frame_window, JSON::parse(json)) {
            let _ = frame_window.post_message(&message, "/");
        }
    };
    let text = Memo::new(move |_| playable.get().map(|playable| playable.text));
    Effect::new(move || {
        if let Some(text) = text.get() {
            send(&open_message(&text));
        }
    });
    let initial_theme = theme.get_untracked();
    let address =
        format!("{}?embed=1&figure=1&start=auto&loading=eager&theme={initial_theme}", page::EMBED);
    Effect::new(move || send(&theme_message(&theme.get().to_string())));
    view! {
        <div class="embed-preview">
            <iframe
                title="Preview of your figure"
                src=address
                height=move || height.get().to_string()
                node_ref=frame
                on:load=move |_| loaded.notify()
            ></iframe>
        </div>
    }
    .into_any()
}
