//! Fetches the site's own files.

use leptos::prelude::window;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;

use super::dom::root_attribute;

/// Checks that further files of the site would be of this page's version. `src/js/updates.js` finds that out.
pub(crate) fn check_version() -> Result<(), &'static str> {
    if root_attribute("data-outdated").is_some() {
        return Err("Windtunnel has been updated. Reload the page to continue.");
    }
    Ok(())
}

/// Returns the text of a file. Fails with a sentence that says why.
pub(crate) async fn fetch_text(path: &str) -> Result<String, String> {
    Ok(String::from_utf8_lossy(&fetch_bytes(path).await?).into_owned())
}

/// Returns the bytes of a file. Fails with a sentence that says why.
pub(crate) async fn fetch_bytes(path: &str) -> Result<Vec<u8>, String> {
    check_version()?;
    let load_error = |why: &str| format!("The file {path} cannot be loaded: {why}.");
    let response = JsFuture::from(window().fetch_with_str(path)).await;
    let response = response.map_err(|_| load_error("the connection failed"))?;
    let response: web_sys::Response = response.dyn_into().map_err(|_| load_error("no answer"))?;
    if !response.ok() {
        return Err(load_error(&format!("the host returned {}", response.status())));
    }
    let body = response.array_buffer().map_err(|_| load_error("it has no content"))?;
    let body = JsFuture::from(body).await.map_err(|_| load_error("the connection failed"))?;
    Ok(js_sys::Uint8Array::new(&body).to_vec())
}
