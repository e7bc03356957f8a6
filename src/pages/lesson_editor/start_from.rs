//! The list of the texts from which a new draft can start: the templates, and all published lessons,
//! challenges, talks and playgrounds.

use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_authoring::lesson_editor;
use windtunnel_lesson::index::LessonSummary;
use windtunnel_lesson::playground;

use crate::browser::url_options::site_url;
use crate::state::catalog;
use crate::widgets::translation::replaced;

/// The values of the templates in the list. Every other value is the name of a file.
const NEW_LESSON: &str = "new-lesson";
const NEW_FIGURE: &str = "new-figure";
const NEW_PLAYGROUND: &str = "new-playground";

/// Draws the list and its button. At first, the template of the current draft's kind is chosen. `on_copy`
/// gets the chosen text, or the reason why it cannot be loaded.
pub(super) fn start_from(
    draft: &str,
    is_figure: bool,
    on_copy: impl Fn(Result<String, String>) + Copy + Send + 'static,
) -> AnyView {
    let first = if is_figure {
        NEW_FIGURE
    } else if playground::is_playground(draft) {
        NEW_PLAYGROUND
    } else {
        NEW_LESSON
    };
    let chosen = RwSignal::new(first.to_owned());
    // This needs its own button, because in a `<select>` each press of an arrow key fires `change`.
    let copy = move |_| {
        let value = chosen.get_untracked();
        spawn_local(async move { on_copy(load(&value).await) });
    };
    let lessons = LocalResource::new(catalog::lessons);
    let challenges = LocalResource::new(catalog::challenges);
    let talks = LocalResource::new(catalog::talks);
    let playgrounds = playground::ALL.map(|it| option(it.file.to_owned(), it.title().to_owned()));
    view! {
        <span class="write__start">
            <label for="start-from">"Start from"</label>
            <select id="start-from" on:change=move |event| chosen.set(event_target_value(&event))>
                <optgroup label="Templates">
                    <option value=NEW_LESSON>"A new lesson"</option>
                    <option value=NEW_FIGURE selected=first == NEW_FIGURE>"A new figure"</option>
                    <option value=NEW_PLAYGROUND selected=first == NEW_PLAYGROUND>"A new playground"</option>
                </optgroup>
                <optgroup label="Lessons">{replaced(move || options(lessons.get()))}</optgroup>
                <optgroup label="Challenges">{replaced(move || options(challenges.get()))}</optgroup>
                <optgroup label="Talks">{replaced(move || options(talks.get()))}</optgroup>
                <optgroup label="Playgrounds">{playgrounds}</optgroup>
            </select>
            <button type="button" class="btn" on:click=copy>"New draft"</button>
        </span>
    }
    .into_any()
}

/// Returns the text for a value of the list. Fails with a sentence that says why.
async fn load(value: &str) -> Result<String, String> {
    match value {
        NEW_LESSON => Ok(windtunnel_lesson::TEMPLATE.to_owned()),
        NEW_FIGURE => Ok(playground::FIGURE_TEMPLATE.to_owned()),
        NEW_PLAYGROUND => Ok(playground::TEMPLATE.to_owned()),
        file => Ok(lesson_editor::with_absolute_links(&catalog::text(file).await?, &site_url())),
    }
}

/// Draws the entries of a fetched list, or says why there are none.
fn options(list: Option<Result<Vec<LessonSummary>, String>>) -> Vec<AnyView> {
    let notice = |text: String| vec![view! { <option disabled=true>{text}</option> }.into_any()];
    match list {
        None => notice("Loading…".to_owned()),
        Some(Err(why)) => notice(why),
        Some(Ok(entries)) => entries.into_iter().map(|it| option(it.file, it.title)).collect(),
    }
}

fn option(file: String, title: String) -> AnyView {
    view! { <option value=file>{title}</option> }.into_any()
}
