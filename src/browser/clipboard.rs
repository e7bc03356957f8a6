//! The clipboard, if the browser lets the page use it.

use leptos::prelude::window;
use wasm_bindgen_futures::JsFuture;

/// Copies a text to the clipboard. Returns false if the browser refuses, as it does without a secure origin
/// or in a frame without permission.
pub(crate) async fn copy(text: String) -> bool {
    let clipboard = window().navigator().clipboard();
    !clipboard.is_undefined() && JsFuture::from(clipboard.write_text(&text)).await.is_ok()
}
