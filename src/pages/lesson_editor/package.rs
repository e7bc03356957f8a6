//! The form that downloads lessons, the author's own or ours, as a zip for a platform or a static host.

use std::sync::Arc;

use leptos::prelude::*;
use windtunnel_lesson::TEMPLATE;
use windtunnel_lesson::playground;
use windtunnel_lesson::third_party::{Audience, Review};
use windtunnel_player::lesson_editor;
use windtunnel_scorm::{FILE_LIST, Unit, plan};

use super::drafts::DraftStore;
use crate::actions::zip::{DOWNLOAD, Zip, download_button};
use crate::browser::fetch::fetch_text;
use crate::state::catalog;
use crate::state::slices::{work_briefly, yield_to_browser};
use crate::widgets::toggles::Checkbox;
use crate::widgets::translation::phrase;

/// A lesson that can be packed.
#[derive(Clone, PartialEq)]
enum Choice {
    /// The draft with this index; 0 is the one in the editor.
    Draft(usize),
    /// The published lesson with this file.
    BuiltIn(String),
}

#[component]
pub(in crate::pages) fn PackageForm(
    store: DraftStore,
    /// True if the text in the editor is chosen at first, and the list is folded.
    is_for_draft: bool,
) -> impl IntoView {
    let chosen = RwSignal::new(Vec::from_iter(is_for_draft.then_some(Choice::Draft(0))));
    let title = RwSignal::new(String::new());
    let list = LocalResource::new(catalog::lessons);
    let challenges = LocalResource::new(catalog::challenges);
    let draft_choices = move || {
        let drafts = store.all().into_iter().enumerate();
        let row = |(n, text): (usize, String)| {
            let whose = if n == 0 { "your draft" } else { "an earlier draft" };
            let title = format!("{} ({whose})", lesson_editor::title(&text));
            choice_checkbox(chosen, Choice::Draft(n), title)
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
        let title = format!("{} (playground)", it.title());
        choice_checkbox(chosen, Choice::BuiltIn(it.file.to_owned()), title)
    });
    // Typing changes the size too little to review the drafts again.
    let contents =
        move || plan_package(title.get_untracked(), chosen.get(), untrack(|| store.all()));
    view! {
        <div class="package">
            <p>
                "One zip with the simulator in it. Upload it to your learning platform as SCORM 1.2, "
                "or unpack it on any web server."
            </p>
            <details open=!is_for_draft>
                <summary>{move || phrase(format!("Lessons included: {}", chosen.read().len()))}</summary>
                <p class="quiet">"The lessons appear in the order in which you select them."</p>
                <div class="package__lessons">{draft_choices}{built_in_choices}{playgrounds}</div>
            </details>
            <label hidden=move || chosen.read().get(1).is_none()>
                "Course title "
                <input placeholder=UNTITLED on:input=move |event| title.set(event_target_value(&event))/>
            </label>
            {download_button(DOWNLOAD, contents)}
        </div>
    }
    .into_any()
}

/// The title of a course of several lessons that was given none.
const UNTITLED: &str = "NATS JetStream";

fn choice_checkbox(chosen: RwSignal<Vec<Choice>>, this_choice: Choice, title: String) -> AnyView {
    let is_chosen = chosen.read_untracked().contains(&this_choice);
    let on_change = move |is_checked: bool| {
        let mut choices = chosen.write();
        choices.retain(|other| *other != this_choice);
        choices.extend(is_checked.then(|| this_choice.clone()));
    };
    view! { <Checkbox checked=is_chosen on_change>{phrase(title)}</Checkbox> }.into_any()
}

/// Returns the contents of a package, or a sentence that says what is wrong.
async fn plan_package(
    title: String,
    chosen: Vec<Choice>,
    drafts: Vec<String>,
) -> Result<Zip, String> {
    let mut units = Vec::new();
    for choice in chosen {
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
    Ok(Zip { name: format!("{}.zip", lesson_editor::file_stem(title)), files })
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
