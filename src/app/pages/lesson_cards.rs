//! The lessons as cards with the learner's progress, on the start page and in a dialog.

use leptos::prelude::*;

use crate::lesson::index::Entry;

use crate::app::state::catalog;
use crate::app::state::progress::{LessonProgress, Progress, ProgressStore};
use crate::app::widgets::dialog::Dialog;

/// The button that starts the first lesson, or continues where the learner stopped.
#[component]
pub(crate) fn ContinueButton() -> impl IntoView {
    let progress = expect_context::<ProgressStore>().progress;
    let next = LocalResource::new(move || next_lesson(progress.get()));
    move || {
        let (text, stem) = match next.get().flatten() {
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

/// Returns the lesson that was left in the middle, or the one after the last finished one; none if no lesson
/// was begun.
async fn next_lesson(progress: Progress) -> Option<Entry> {
    if progress.lessons.is_empty() {
        return None;
    }
    let all = catalog::lessons().await.ok()?;
    let left = all.iter().rposition(|entry| {
        matches!(progress.of(entry.order), Some(LessonProgress::Reached { .. }))
    });
    let last = all.iter().rposition(|entry| progress.of(entry.order) == Some(LessonProgress::Done));
    all.into_iter().nth(left.or_else(|| last.map(|last| last + 1)).unwrap_or(0))
}

/// The lessons as cards with links. A card shows the lesson's streams with the most messages they have.
#[component]
pub(crate) fn LessonCards() -> impl IntoView {
    let store = expect_context::<ProgressStore>();
    let list = LocalResource::new(catalog::lessons);
    view! {
        {move || match list.get() {
            None => view! { <p class="quiet cards__room" role="status">"Loading…"</p> }.into_any(),
            Some(Err(why)) => view! {
                <p class="lessons__trouble" role="alert">{why}</p>
                <button type="button" class="btn" on:click=move |_| list.refetch()>"Try again"</button>
            }.into_any(),
            Some(Ok(entries)) => groups(entries, &store.progress.read()).into_any(),
        }}
        {move || {
            let any = list.get().is_some_and(|list| list.is_ok())
                && !store.progress.read().lessons.is_empty();
            any.then(|| view! { <button type="button" class="btn ghost cards__clear" on:click=move |_| store.clear()>"Clear my progress"</button> })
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
fn groups(entries: Vec<Entry>, progress: &Progress) -> impl IntoView + use<> {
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
            let progress = progress.of(entry.order);
            group.push(card(entry, progress));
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

fn card(entry: Entry, progress: Option<LessonProgress>) -> impl IntoView {
    let done = progress == Some(LessonProgress::Done);
    let so_far = match progress {
        Some(LessonProgress::Done) => "✓ done · ".to_owned(),
        Some(LessonProgress::Reached { step, of }) => format!("step {step} of {of} · "),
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
