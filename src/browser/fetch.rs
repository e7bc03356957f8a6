//! Fetches the site's own files.

use js_sys::{Object, Promise, Reflect};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

use super::dom::{query, root_attribute};

const OUTDATED: &str = "Windtunnel has been updated. Reload the page to continue.";

#[wasm_bindgen]
extern "C" {
    fn fetch(path: &str, options: &Object) -> Promise;
}

/// Checks that further files of the site would be of this page's version. `src/js/updates.js` finds that out.
pub(crate) fn check_version() -> Result<(), &'static str> {
    if root_attribute("data-outdated").is_some() {
        return Err(OUTDATED);
    }
    Ok(())
}

/// Checks that the host still has this page's version. Passes without a network, when all files come from
/// the service worker.
pub(crate) async fn check_host_version() -> Result<(), &'static str> {
    let engine = query::<web_sys::Element>("#engine");
    if let Some(build) = engine.and_then(|engine| engine.get_attribute("data-build"))
        && fetch_text("build.txt").await.is_ok_and(|latest| latest != build)
    {
        return Err(OUTDATED);
    }
    Ok(())
}

/// Returns the text of a file, without a byte order mark. Fails with a sentence that says why.
pub(crate) async fn fetch_text(path: &str) -> Result<String, String> {
    let bytes = fetch_bytes(path).await?;
    Ok(String::from_utf8_lossy(&bytes).trim_start_matches('\u{feff}').to_owned())
}

/// Returns the bytes of a file. Fails with a sentence that says why.
pub(crate) async fn fetch_bytes(path: &str) -> Result<Vec<u8>, String> {
    check_version()?;
    let load_error = |why: &str| format!("The file {path} cannot be loaded: {why}.");
    // The browser's cache may hold the file of an earlier version.
    let options = Object::new();
    let _ = Reflect::set(&options, &"cache".into(), &"no-cache".into());
    let response = JsFuture::from(fetch(path, &options)).await;
    let response = response.map_err(|_| load_error("the connection failed"))?;
    let response: web_sys::Response = response.dyn_into().map_err(|_| load_error("no answer"))?;
    if !response.ok() {
        return Err(load_error(&format!("the host returned {}", response.status())));
    }
    let body = response.array_buffer().map_err(|_| load_error("it has no content"))?;
    let body = JsFuture::from(body).await.map_err(|_| load_error("the connection failed"))?;
    Ok(js_sys::Uint8Array::new(&body).to_vec())
}
