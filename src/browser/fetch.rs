//! Fetches the site's own text files.

use leptos::prelude::window;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;

/// Returns the text of a file. Fails with a sentence that says why.
pub(crate) async fn fetch_text(path: &str) -> Result<String, String> {
    let missing = |why: &str| format!("The file {path} cannot be loaded: {why}.");
    let answer = JsFuture::from(window().fetch_with_str(path)).await;
    let answer = answer.map_err(|_| missing("the connection failed"))?;
    let answer: web_sys::Response = answer.dyn_into().map_err(|_| missing("no answer"))?;
    if !answer.ok() {
        return Err(missing(&format!("the host answers {}", answer.status())));
    }
    let text = answer.text().map_err(|_| missing("it has no text"))?;
    let text = JsFuture::from(text).await.map_err(|_| missing("the connection failed"))?;
    text.as_string().ok_or_else(|| missing("it is no text"))
}
