//! The list of lessons and their texts: static files beside the page, fetched when they are needed.

use std::sync::Arc;

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;

use crate::lesson::Lesson;
use crate::lesson::index::{self, Entry};
use crate::lesson::link::Link;

use super::handle::PlayerHandle;
use super::progress::{self, Progress};
use crate::app::browser::visibility::each_time_hidden;
use crate::app::widgets::dialog::Dialog;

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

/// Fetches a lesson and begins it, or resumes it: after a reload as it was, else at the place of a shared
/// session.
pub(crate) async fn begin(
    player: PlayerHandle,
    file: &str,
    link: Option<Link>,
) -> Result<(), String> {
    if !index::is_file_name(file) {
        return Err(format!(
            "{file:?} is no lesson: a name such as 1-everything-is-a-stream.md is."
        ));
    }
    let text = fetch(file).await?;
    let lesson = Lesson::parse(file, &text).map_err(|why| format!("{why}."))?;
    let lesson = Arc::new(lesson);
    let begun = match link {
        _ if player.reopen_lesson(&lesson) => Ok(()),
        Some(link) => player.resume_lesson(lesson, &link),
        None => player.begin_lesson(lesson),
    };
    let key = progress::key_here();
    each_time_hidden(move || player.keep_lesson(&key));
    begun.map_err(|why| format!("{file}: {why}."))
}

/// Returns all lessons, in their order.
pub(crate) async fn all() -> Result<Vec<Entry>, String> {
    index::read(&fetch("index.json").await?)
}

/// Returns all demonstrations, in their order.
pub(crate) async fn demonstrations() -> Result<Vec<Entry>, String> {
    index::read(&fetch(&format!("{}index.json", index::DEMOS)).await?)
}

/// Returns the lesson or demonstration after the one with this place.
pub(crate) async fn after(order: u32) -> Option<Entry> {
    let all = if order > index::LAST_LESSON { demonstrations().await } else { all().await };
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

/// The button that starts the first lesson, or continues where the learner stopped.
#[component]
pub(crate) fn ContinueButton() -> impl IntoView {
    let next = RwSignal::new(None::<Entry>);
    if progress::is_any() {
        leptos::task::spawn_local(async move {
            let all = all().await.unwrap_or_default();
            // The lesson that was left in the middle, or the one after the last finished one.
            let progress = |entry: &Entry| progress::progress(entry.order);
            let left =
                all.iter().rposition(|entry| matches!(progress(entry), Some(Progress::Step(..))));
            let last = all.iter().rposition(|entry| progress(entry) == Some(Progress::Done));
            let place = left.or_else(|| last.map(|last| last + 1)).unwrap_or(0);
            let _ = next.try_set(all.into_iter().nth(place));
        });
    }
    move || {
        let (text, stem) = match next.get() {
            Some(entry) => {
                let stem = entry.file.trim_end_matches(".md").to_owned();
                (format!("Go on: {}. {}", entry.order, entry.title), stem)
            }
            None => {
                ("Start: everything is a stream".to_owned(), "1-everything-is-a-stream".to_owned())
            }
        };
        view! { <a class="btn pri" href=format!("?lesson={stem}")>{text}</a> }
    }
}

/// The lessons as cards with links. A card shows the lesson's streams with the most messages they have.
#[component]
pub(crate) fn LessonCards() -> impl IntoView {
    let list = RwSignal::new(None::<Result<Vec<Entry>, String>>);
    let load = move || {
        list.set(None);
        leptos::task::spawn_local(async move {
            let _ = list.try_set(Some(all().await));
        });
    };
    load();
    view! {
        {move || match list.get() {
            None => view! { <p class="quiet cards__room" role="status">"Loading…"</p> }.into_any(),
            Some(Err(why)) => view! {
                <p class="lessons__trouble" role="alert">{why}</p>
                <button type="button" class="btn" on:click=move |_| load()>"Try again"</button>
            }.into_any(),
            Some(Ok(entries)) => groups(entries).into_any(),
        }}
        {move || {
            let clear = move |_| {
                progress::forget();
                load();
            };
            // Checked again when the list is loaded.
            let any = list.get().is_some_and(|list| list.is_ok()) && progress::is_any();
            any.then(|| view! { <button type="button" class="btn ghost cards__clear" on:click=clear>"Clear my progress"</button> })
        }}
    }
}

/// The subjects of the lessons, in their order, with the kind of tape that tells a lesson's subject.
const GROUPS: [(&str, &str); 4] = [
    ("", "Streams and work queues"),
    ("kv", "Key-value buckets"),
    ("object", "Object stores"),
    ("mirror", "Mirrors and sources"),
];

/// Returns the cards, grouped by subject.
fn groups(entries: Vec<Entry>) -> impl IntoView {
    let about = |entry: &Entry| {
        let has = |kind: &str| entry.tapes.iter().any(|tape| tape.starts_with(kind));
        GROUPS.iter().rposition(|(kind, _)| has(kind)).unwrap_or(0)
    };
    let mut groups: [Vec<_>; 4] = Default::default();
    let mut reached = 0;
    for entry in entries {
        // The order of the course counts: a lesson after one on mirrors is in the same group.
        reached = reached.max(about(&entry));
        if let Some(group) = groups.get_mut(reached) {
            group.push(card(entry));
        }
    }
    let group = |(cards, (_, name)): (Vec<_>, (&str, &'static str))| {
        (!cards.is_empty()).then(|| {
            view! {
                <h3 class="cards__about">{name}</h3>
                <ol class="cards">{cards}</ol>
            }
        })
    };
    groups.into_iter().zip(GROUPS).map(group).collect_view()
}

fn card(entry: Entry) -> impl IntoView {
    let progress = progress::progress(entry.order);
    let done = progress == Some(Progress::Done);
    let so_far = match progress {
        Some(Progress::Done) => "✓ done · ".to_owned(),
        Some(Progress::Step(step, of)) => format!("step {step} of {of} · "),
        None => String::new(),
    };
    let title = format!("{}. {}", entry.order, entry.title);
    let below = format!("{so_far}{} min", entry.minutes);
    let class = if done { "card done" } else { "card" };
    link_card(Entry { title, ..entry }, class, "", Some(below))
}

/// Returns a card that opens a lesson, with options of the address.
pub(crate) fn link_card(
    entry: Entry,
    class: &'static str,
    options: &str,
    below: Option<String>,
) -> impl IntoView + use<> {
    let stem = entry.file.trim_end_matches(".md");
    let tapes: Vec<_> = entry.tapes.iter().map(|tape| tape_art(tape)).collect();
    view! {
        <li>
            <a class=class href=format!("?lesson={stem}{options}")>
                <span class="card__tapes" aria-hidden="true">{tapes}</span>
                <b>{entry.title}</b>
                <span>{entry.summary}</span>
                {below.map(|below| view! { <small>{below}</small> })}
            </a>
        </li>
    }
}

/// Draws a tape: its kind, a space, and a sign for each cell.
fn tape_art(tape: &str) -> impl IntoView + use<> {
    let (kind, cells) = tape.split_once(' ').unwrap_or(("", tape));
    let cells = cells.chars().map(|cell| view! { <i class:gap=cell != '#'></i> }).collect_view();
    view! { <span class=format!("card__tape {kind}")>{cells}</span> }
}

/// The dialog with all lessons.
#[component]
pub(crate) fn LessonsDialog(
    /// True if it is shown.
    open: RwSignal<bool>,
) -> impl IntoView {
    view! {
        <Dialog open id="lessons-title" title="Lessons" class="help lessons">
            {move || open.get().then(|| view! { <LessonCards/> })}
        </Dialog>
    }
}
