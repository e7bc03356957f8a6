//! Fetches the site's own files.

use leptos::prelude::window;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;

/// Returns the text of a file. Fails with a sentence that says why.
pub(crate) async fn fetch_text(path: &str) -> Result<String, String> {
    Ok(String::from_utf8_lossy(&fetch_bytes(path).await?).into_owned())
}

/// Returns the bytes of a file. Fails with a sentence that says why.
pub(crate) async fn fetch_bytes(path: &str) -> Result<Vec<u8>, String> {
    let missing = |why: &str| format!("The file {path} cannot be loaded: {why}.");
    let answer = JsFuture::from(window().fetch_with_str(path)).await;
    let answer = answer.map_err(|_| missing("the connection failed"))?;
    let answer: web_sys::Response = answer.dyn_into().map_err(|_| missing("no answer"))?;
    if !answer.ok() {
        return Err(missing(&format!("the host answers {}", answer.status())));
    }
    let body = answer.array_buffer().map_err(|_| missing("it has no content"))?;
    let body = JsFuture::from(body).await.map_err(|_| missing("the connection failed"))?;
    Ok(js_sys::Uint8Array::new(&body).to_vec())
}
