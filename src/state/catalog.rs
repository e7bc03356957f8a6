//! The list of lessons and their texts: static files beside the page, fetched when they are needed.

use leptos::prelude::*;

use windtunnel_lesson::course::{self, Next};
use windtunnel_lesson::index::{self, LessonSummary};
use windtunnel_lesson::playground::PublishedPlayground;
use windtunnel_lesson::{Lesson, page};

use crate::browser::fetch::fetch_text;

/// Fetches a lesson, a talk or a list of them. Fails with a reason.
async fn fetch(file: &str) -> Result<String, String> {
    fetch_text(&index::served_path(file)).await
}

/// Fetches the text of a lesson, a challenge, a talk or a figure, or returns that of a playground.
pub(crate) async fn text(file: &str) -> Result<String, String> {
    if let Some(playground) = PublishedPlayground::find(file) {
        return Ok(playground.text.to_owned());
    }
    if !index::is_file_name(file) {
        return Err(format!(
            "{file:?} is not the name of a lesson. Use a name such as everything-is-a-stream.md."
        ));
    }
    fetch(file).await
}

/// Fetches a lesson or a talk, or reads a playground.
pub(crate) async fn lesson(file: &str) -> Result<Lesson, String> {
    Lesson::parse(file, &text(file).await?).map_err(|why| format!("{why}."))
}

/// Returns all lessons, in their order.
pub(crate) async fn lessons() -> Result<Vec<LessonSummary>, String> {
    index::read(&fetch("index.json").await?)
}

/// Returns all talks, in their order.
pub(crate) async fn talks() -> Result<Vec<LessonSummary>, String> {
    index::read(&fetch(&format!("{}index.json", index::TALK_FOLDER)).await?)
}

/// Returns all challenges, in their order.
pub(crate) async fn challenges() -> Result<Vec<LessonSummary>, String> {
    index::read(&fetch(&format!("{}index.json", index::CHALLENGE_FOLDER)).await?)
}

/// Returns all lessons and challenges, in the order of the course.
pub(crate) async fn course() -> Result<Vec<LessonSummary>, String> {
    let mut all = [lessons().await?, challenges().await?].concat();
    all.sort_by_cached_key(|entry| course::position(&entry.file));
    Ok(all)
}

/// The page to which *Next* leads.
#[derive(Clone)]
pub(crate) struct NextPage {
    pub(crate) address: String,
    pub(crate) label: String,
}

/// Returns the lesson, challenge, chapter or talk after the one with this file.
pub(crate) async fn page_after(file: &str) -> Option<NextPage> {
    let entry = if file.starts_with(index::TALK_FOLDER) {
        talks().await.ok()?.into_iter().skip_while(|entry| entry.file != file).nth(1)?
    } else {
        match course::after(file)? {
            Next::Lesson(name) => {
                course().await.ok()?.into_iter().find(|entry| page::name(&entry.file) == name)?
            }
            Next::Chapter(topic) => {
                let address = page::for_chapter(topic.name);
                return Some(NextPage { address, label: topic.title.to_owned() });
            }
        }
    };
    Some(NextPage { label: entry.label(), address: address(&entry.file) })
}

/// Returns the address of a lesson, with the other options of this page: in a frame, the next lesson should
/// look the same.
pub(crate) fn address(file: &str) -> String {
    let page = page::for_lesson(file);
    let query = window().location().search().unwrap_or_default();
    let Ok(params) = web_sys::UrlSearchParams::new_with_str(&query) else { return page };
    params.delete("s");
    params.delete("resume");
    match String::from(params.to_string()).as_str() {
        "" => page,
        options => format!("{page}?{options}"),
    }
}
