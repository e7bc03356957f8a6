//! The form that downloads lessons, the author's own or ours, as a zip for a platform or a static host.

use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_lesson::playground;
use windtunnel_lesson::third_party::{Audience, Review, TEMPLATE};
use windtunnel_player::lesson_editor;
use windtunnel_scorm::{Archive, Content, FILE_LIST, Unit, plan, restrict_page};

use super::drafts::DraftStore;
use crate::browser::download;
use crate::browser::fetch::{fetch_bytes, fetch_text};
use crate::state::catalog;
use crate::state::slices::{work_briefly, yield_to_browser};
use crate::widgets::translation::phrase;

/// A lesson that can be packed.
#[derive(Clone, PartialEq)]
enum Choice {
    /// The draft with this index; 0 is the one in the editor.
    Draft(usize),
    /// The published lesson with this file.
    BuiltIn(String),
}

/// The state of packing.
#[derive(Clone, PartialEq)]
enum Status {
    /// Nothing is being packed. The text says how the last attempt ended.
    Idle(String),
    /// This percentage of the files is packed.
    Packing(usize),
    Stopping,
}

#[component]
pub(in crate::pages) fn PackageForm(
    store: DraftStore,
    /// True if the text in the editor is chosen at first, and the list is folded.
    is_for_draft: bool,
) -> impl IntoView {
    let chosen = RwSignal::new(Vec::from_iter(is_for_draft.then_some(Choice::Draft(0))));
    let title = RwSignal::new(String::new());
    let status = RwSignal::new(Status::Idle(String::new()));
    let list = LocalResource::new(catalog::lessons);
    let challenges = LocalResource::new(catalog::challenges);
    let draft_choices = move || {
        let drafts = store.all().into_iter().enumerate();
        let row = |(n, text): (usize, String)| {
            let whose = if n == 0 { "your draft" } else { "an earlier draft" };
            choice_checkbox(
                chosen,
                Choice::Draft(n),
                format!("{} ({whose})", lesson_editor::title(&text)),
            )
        };
        drafts.filter(|(_, text)| is_for_draft || text != TEMPLATE).map(row).collect_view()
    };
    let built_in_choices = move || match list.get() {
        None => "Loading…".into_any(),
        Some(Err(why)) => why.into_any(),
        Some(Ok(lessons)) => lessons
            .into_iter()
            .chain(challenges.get().and_then(Result::ok).unwrap_or_default())
            .map(|it| choice_checkbox(chosen, Choice::BuiltIn(it.file), it.title))
            .collect_view()
            .into_any(),
    };
    let playgrounds = playground::ALL.map(|it| {
        choice_checkbox(
            chosen,
            Choice::BuiltIn(it.file.to_owned()),
            format!("{} (playground)", it.title()),
        )
    });
    let is_idle = move || matches!(*status.read(), Status::Idle(_));
    let press = move |_| {
        if !is_idle() {
            return status.set(Status::Stopping);
        }
        status.set(Status::Packing(0));
        let work = pack(title.get(), chosen.get(), store.all(), status);
        spawn_local(async move {
            status.try_set(Status::Idle(work.await.unwrap_or_else(|why| why)));
        });
    };
    let status_view = move || match status.get() {
        Status::Idle(outcome) => phrase(outcome),
        Status::Packing(done) => {
            view! { <progress aria-label="Packing" max="100" value=done/> }.into_any()
        }
        Status::Stopping => phrase("Stopping…"),
    };
    view! {
        <div class="package">
            <p>
                "One zip with the simulator in it. Upload it to your learning platform as SCORM 1.2, "
                "or unpack it on any web server."
            </p>
            <details open=!is_for_draft>
                <summary>{move || phrase(format!("Lessons in it: {}", chosen.read().len()))}</summary>
                <p class="quiet">"The lessons appear in the order in which you select them."</p>
                <div class="package__lessons">{draft_choices}{built_in_choices}{playgrounds}</div>
            </details>
            <label hidden=move || chosen.read().get(1).is_none()>
                "Title of the course "
                <input placeholder=UNTITLED on:input=move |event| title.set(event_target_value(&event))/>
            </label>
            <p>
                <button type="button" class="btn pri" on:click=press>
                    {move || phrase(if is_idle() { "Download the zip" } else { "Stop" })}
                </button>
                " "
                <span role="status">{status_view}</span>
            </p>
        </div>
    }
    .into_any()
}

/// The title of a course of several lessons that was given none.
const UNTITLED: &str = "NATS JetStream";

fn choice_checkbox(chosen: RwSignal<Vec<Choice>>, this_choice: Choice, title: String) -> AnyView {
    let is_chosen = chosen.read_untracked().contains(&this_choice);
    let change = move |event: web_sys::Event| {
        let mut choices = chosen.write();
        choices.retain(|other| *other != this_choice);
        choices.extend(event_target_checked(&event).then(|| this_choice.clone()));
    };
    view! {
        <label class="check">
            <input type="checkbox" prop:checked=is_chosen on:change=change/>{phrase(title)}
        </label>
    }
    .into_any()
}

/// Makes the zip and lets the browser save it. Both `Ok` and `Err` hold a sentence for the user.
async fn pack(
    title: String,
    chosen: Vec<Choice>,
    drafts: Vec<String>,
    status: RwSignal<Status>,
) -> Result<String, String> {
    let report_percent = |done: usize| match status.try_get_untracked() {
        Some(Status::Packing(_)) => {
            status.set(Status::Packing(done));
            Ok(())
        }
        _ => Err("Stopped.".to_owned()),
    };
    let mut units = Vec::new();
    for choice in chosen {
        report_percent(0)?;
        units.push(match choice {
            Choice::BuiltIn(file) => Unit { lesson: catalog::lesson(&file).await?, markdown: None },
            Choice::Draft(n) => review_draft(drafts.get(n).ok_or("That draft is gone.")?).await?,
        });
    }
    let title = match (&units[..], title.trim()) {
        ([], _) => return Err("Tick a lesson first.".to_owned()),
        ([only], _) => &only.lesson.title,
        (_, "") => UNTITLED,
        (_, given) => given,
    };
    let files = plan(title, &units, &fetch_text(FILE_LIST).await?);
    let failed = |why| format!("The zip cannot be made: {why}.");
    let mut archive = Archive::default();
    for (n, (path, content)) in files.iter().enumerate() {
        let bytes = match content {
            Content::Text(text) => text.clone().into_bytes(),
            Content::SiteFile(file) => fetch_bytes(file).await?,
            Content::SitePage { file, markdown } => {
                restrict_page(&fetch_text(file).await?, markdown.as_deref()).into_bytes()
            }
        };
        archive.add(path, &bytes, yield_to_browser).await.map_err(failed)?;
        report_percent(100 * (n + 1) / files.len())?;
    }
    let zip = archive.finish().map_err(failed)?;
    let name = format!("{}.zip", lesson_editor::file_stem(title));
    let outcome = format!("Made {name} ({:.1} MB).", zip.len() as f64 / 1e6);
    download::save(name, vec![zip.into()], |_| true).await;
    Ok(outcome)
}

/// Plays a draft as a learner's page will, so that no package has a lesson with an error.
async fn review_draft(text: &str) -> Result<Unit, String> {
    let mut review = Review::new(text, Audience::Learner);
    while work_briefly(|| (!review.advance()).then_some(())).is_none() {
        yield_to_browser().await;
    }
    let verdict = review.finish();
    if let Some(error) = verdict.errors().next() {
        let title = lesson_editor::title(text);
        return Err(format!("Correct “{title}” first. Line {}: {}", error.line, error.what));
    }
    Ok(Unit { lesson: Arc::unwrap_or_clone(verdict.lesson?), markdown: Some(text.to_owned()) })
}
