//! The clipboard, if the browser lets the page use it.

use leptos::prelude::window;
use leptos::task::spawn_local;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;

/// Copies a text to the clipboard, and then calls `on_done` with the result: false if the browser refuses, as it
/// does without a secure origin or in a frame without permission.
pub(crate) fn copy(text: String, on_done: impl FnOnce(bool) + 'static) {
    spawn_local(async move {
        let clipboard = window().navigator().clipboard();
        let is_there = !AsRef::<JsValue>::as_ref(&clipboard).is_undefined();
        on_done(is_there && JsFuture::from(clipboard.write_text(&text)).await.is_ok());
    });
}
