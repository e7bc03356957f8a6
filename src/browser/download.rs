//! Saving an object as a file through the browser.
//!
//! Its bytes are copied out of this module's memory in portions, and the page stays responsive between them:
//! 64 MiB at once would block it for half a second.

use bytes::Bytes;
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use wasm_bindgen::{JsCast, JsValue};
use windtunnel_query::stores::files::portions;

/// The event on the window after a download in a sandboxed frame. Browsers do not say whether they block it.
pub(crate) const MAY_BE_BLOCKED: &str = "windtunnel:download-may-be-blocked";

/// Makes the browser save a file with these pieces. `on_progress` gets the number of copied bytes, and
/// returns false to cancel.
pub(crate) async fn save(
    name: String,
    pieces: Vec<Bytes>,
    mut on_progress: impl FnMut(u64) -> bool,
) {
    let portions = portions(&pieces);
    let parts = js_sys::Array::new();
    let mut done = 0;
    for portion in portions {
        let Some(part) = blob(portion) else { return };
        parts.push(&part);
        done += portion.iter().map(|piece| piece.len() as u64).sum::<u64>();
        if !on_progress(done) {
            return;
        }
        // The browser handles other events meanwhile.
        TimeoutFuture::new(0).await;
    }
    // This only joins portions that the browser has already: nothing is copied again.
    if let Ok(whole) = web_sys::Blob::new_with_blob_sequence(&parts) {
        click_download_link(&name, &whole);
    }
}

/// Copies these pieces into a blob of the browser.
fn blob(pieces: &[Bytes]) -> Option<JsValue> {
    let parts: js_sys::Array =
        pieces.iter().map(|piece| js_sys::Uint8Array::from(&piece[..])).collect();
    Some(web_sys::Blob::new_with_u8_array_sequence(&parts).ok()?.into())
}

fn click_download_link(name: &str, file: &web_sys::Blob) {
    let url = web_sys::Url::create_object_url_with_blob(file);
    let link = document().create_element("a").ok();
    let link = link.and_then(|link| link.dyn_into::<web_sys::HtmlAnchorElement>().ok());
    if let (Ok(url), Some(link)) = (url, link) {
        link.set_href(&url);
        link.set_download(name.rsplit('/').next().unwrap_or(name));
        link.click();
        let _ = web_sys::Url::revoke_object_url(&url);
    }
    // A sandboxed frame has the origin "null".
    if window().origin() == "null"
        && let Ok(event) = web_sys::Event::new(MAY_BE_BLOCKED)
    {
        let _ = window().dispatch_event(&event);
    }
}
