//! The lessons as cards with the learner's progress, in a dialog. The start page has the same as static HTML.

use leptos::prelude::*;
use windtunnel_lesson::course;
use windtunnel_lesson::index::{LessonSummary, TALK_FOLDER};
use windtunnel_lesson::page;
use windtunnel_player::saved::{CourseProgress, LessonProgress};

use crate::state::catalog;
use crate::state::progress::ProgressStore;
use crate::widgets::dialog::Dialog;
use crate::widgets::translation::{phrase, replaced};

/// The lessons as cards with links. A card shows each of the lesson's streams at its fullest.
#[component]
fn LessonCards() -> impl IntoView {
    let store = expect_context::<ProgressStore>();
    let list = LocalResource::new(catalog::course);
    replaced(move || match list.get() {
        None => view! { <p class="quiet cards__room" role="status">"Loading…"</p> }.into_any(),
        Some(Err(why)) => view! {
            <p class="lessons__trouble" role="alert">{why}</p>
            <button type="button" class="btn" on:click=move |_| list.refetch()>"Try again"</button>
        }
        .into_any(),
        Some(Ok(entries)) => (groups(&entries, &store.progress.read()), ClearProgress()).into_any(),
    })
}

/// The button that clears the progress, while there is any.
#[component]
pub(super) fn ClearProgress() -> impl IntoView {
    let store = expect_context::<ProgressStore>();
    view! {
        <Show when=move || !store.progress.read().lessons.is_empty()>
            <button type="button" class="btn ghost cards__clear" on:click=move |_| store.clear()>
                "Clear my progress"
            </button>
        </Show>
    }
}

/// Returns the cards, grouped by topic.
fn groups(entries: &[LessonSummary], progress: &CourseProgress) -> impl IntoView + use<> {
    let group = |(topic, entries): (&str, &[LessonSummary])| {
        let cards = entries.iter().map(|entry| card(entry, progress.get(&entry.file)));
        let cards = cards.collect_view();
        view! {
            <h3 class="cards__about">{topic.to_owned()}</h3>
            <ol class="cards">{cards}</ol>
        }
    };
    course::by_topic(entries).map(group).collect_view()
}

/// Returns the words about the progress that come before a card's minutes.
pub(super) fn progress_text(progress: Option<LessonProgress>) -> String {
    match progress {
        Some(LessonProgress::Done) => "✓ done · ".to_owned(),
        Some(LessonProgress::Reached { step, of }) => format!("step {step} of {of} · "),
        None => String::new(),
    }
}

fn card(entry: &LessonSummary, progress: Option<LessonProgress>) -> impl IntoView + use<> {
    let stream_rows = entry.cells().map(|(kind, cells)| {
        let cells = cells.map(|is_filled| view! { <i class:gap=!is_filled></i> }).collect_view();
        view! { <span class=format!("card__stream-row {kind}")>{cells}</span> }
    });
    let stream_rows = stream_rows.collect_view();
    let is_done = progress == Some(LessonProgress::Done);
    view! {
        <li>
            <a class="card" class:done=is_done href=page::for_lesson(&entry.file)>
                <span class="card__stream-rows" aria-hidden="true">{stream_rows}</span>
                <b>{entry.label()}</b>
                <span>{entry.summary.clone()}</span>
                <small>{format!("{}{} min", progress_text(progress), entry.minutes)}</small>
            </a>
        </li>
    }
}

/// Draws links to the lessons and challenges with these names; nothing if there are none.
pub(super) fn lesson_links(heading: &'static str, names: Vec<String>) -> Option<AnyView> {
    if names.is_empty() {
        return None;
    }
    let has_talk = names.iter().any(|name| name.starts_with(TALK_FOLDER));
    let list = LocalResource::new(move || async move {
        // A SCORM package has no list of talks, and should still link to its lessons.
        let talks = if has_talk { catalog::talks().await.unwrap_or_default() } else { Vec::new() };
        catalog::course().await.map(|course| [course, talks].concat())
    });
    let links = move || {
        let summaries = list.get()?.ok()?;
        let linked = names
            .iter()
            .filter_map(|name| summaries.iter().find(|it| page::name(&it.file) == name));
        let links = linked
            .map(|lesson| view! { <a href=catalog::address(&lesson.file)>{lesson.label()}</a> });
        Some(links.collect_view())
    };
    Some(view! { <nav class="lesson-links" aria-label=heading><b>{phrase(heading)}</b>{links}</nav> }.into_any())
}

/// The dialog with all lessons.
#[component]
pub(crate) fn LessonsDialog(open: RwSignal<bool>) -> impl IntoView {
    view! {
        <Dialog open id="lessons-title" title="Lessons" class="help lessons">
            {move || open.get().then(|| view! { <LessonCards/> })}
        </Dialog>
    }
}
