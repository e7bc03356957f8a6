//! The list of lessons and their texts: static files beside the page, fetched when they are needed.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;

use crate::lesson::Lesson;
use crate::lesson::index::{self, Entry};

/// The folder of the lessons, beside the page.
const FOLDER: &str = "lessons/";

/// Fetches a lesson, a demonstration or a list of them. Fails with a reason.
async fn fetch(file: &str) -> Result<String, String> {
    let folder = if file.starts_with(index::DEMOS) { "" } else { FOLDER };
    let path = format!("{folder}{file}");
    let missing = |why: &str| format!("The file {path} cannot be loaded: {why}.");
    let answer = JsFuture::from(window().fetch_with_str(&path)).await;
    let answer = answer.map_err(|_| missing("the connection failed"))?;
    let answer: web_sys::Response = answer.dyn_into().map_err(|_| missing("no answer"))?;
    if !answer.ok() {
        return Err(missing(&format!("the host answers {}", answer.status())));
    }
    let text = answer.text().map_err(|_| missing("it has no text"))?;
    let text = JsFuture::from(text).await.map_err(|_| missing("the connection failed"))?;
    text.as_string().ok_or_else(|| missing("it is no text"))
}

/// Fetches a lesson or a demonstration.
pub(crate) async fn lesson(file: &str) -> Result<Lesson, String> {
    if !index::is_file_name(file) {
        return Err(format!(
            "{file:?} is no lesson: a name such as 1-everything-is-a-stream.md is."
        ));
    }
    let text = fetch(file).await?;
    Lesson::parse(file, &text).map_err(|why| format!("{why}."))
}

/// Returns all lessons, in their order.
pub(crate) async fn lessons() -> Result<Vec<Entry>, String> {
    index::read(&fetch("index.json").await?)
}

/// Returns all demonstrations, in their order.
pub(crate) async fn demonstrations() -> Result<Vec<Entry>, String> {
    index::read(&fetch(&format!("{}index.json", index::DEMOS)).await?)
}

/// Returns the lesson or demonstration after the one with this place.
pub(crate) async fn after(order: u32) -> Option<Entry> {
    let all = if order > index::LAST_LESSON { demonstrations().await } else { lessons().await };
    all.ok()?.into_iter().find(|next| next.order > order)
}

/// Returns the address of a lesson, with the other options of this page: in a frame, the next lesson should
/// look the same.
pub(crate) fn address(file: &str) -> String {
    let search = window().location().search().unwrap_or_default();
    let stem = file.trim_end_matches(".md");
    let Ok(params) = web_sys::UrlSearchParams::new_with_str(&search) else {
        return format!("?lesson={stem}");
    };
    params.delete("s");
    params.delete("scene");
    params.set("lesson", stem);
    format!("?{}", String::from(params.to_string()))
}
