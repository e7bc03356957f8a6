//! The preview of an embed. It also measures a figure, whose height depends on how the browser wraps its
//! controls.

use js_sys::Reflect;
use leptos::ev;
use leptos::html::Iframe;
use leptos::prelude::*;
use leptos_use_event_listener::use_event_listener;
use windtunnel_authoring::embed::Embed;

/// The label of the checkbox that embeds a playground as a figure.
pub(crate) const AS_FIGURE: &str = "Figure: only the picture and main controls";

/// A frame that shows an embed, and writes the height that a figure asks for to `figure_height`.
#[component]
pub(crate) fn EmbedPreview(embed: Memo<Embed>, figure_height: RwSignal<u32>) -> impl IntoView {
    let frame = move |address: String| {
        let node = NodeRef::<Iframe>::new();
        let is_figure = embed.read_untracked().is_figure;
        if is_figure {
            follow_height(node, figure_height);
        }
        let height = move || is_figure.then(|| figure_height.get().to_string());
        view! { <iframe title="Preview" src=address height=height node_ref=node></iframe> }
    };
    let content = move || [embed.read().preview_address()];
    view! {
        <div class="embed-preview">
            // Each address gets a new frame: changing a frame's `src` would add to the browser's history.
            <For each=content key=Clone::clone children=frame/>
        </div>
    }
    .into_any()
}

/// Writes each height that the figure in a frame asks for, in pixels.
pub(crate) fn follow_height(frame: NodeRef<Iframe>, figure_height: RwSignal<u32>) {
    let _ = use_event_listener(window(), ev::message, move |event| {
        let frame_window = frame.get_untracked().and_then(|frame| frame.content_window());
        let height = Reflect::get(&event.data(), &"height".into()).ok();
        if event.source() == frame_window.map(js_sys::Object::from)
            && let Some(height) = height.and_then(|height| height.as_f64())
        {
            figure_height.set(height.ceil() as u32);
        }
    });
}
