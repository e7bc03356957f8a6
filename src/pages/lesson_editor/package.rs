//! The form that downloads lessons, the author's own or ours, as a zip for a platform or a static host.

use std::sync::Arc;

use leptos::prelude::*;
use windtunnel_lesson::TEMPLATE;
use windtunnel_lesson::playground;
use windtunnel_lesson::third_party::{Audience, Review};
use windtunnel_player::lesson_editor::{self, Draft, DraftId};
use windtunnel_scorm::{FILE_LIST, Reporting, Unit, plan};

use super::drafts::DraftStore;
use crate::actions::zip::{DOWNLOAD, Zip, download_button};
use crate::browser::fetch::fetch_text;
use crate::state::catalog;
use crate::state::slices::{work_briefly, yield_to_browser};
use crate::widgets::toggles::{Checkbox, checkbox};
use crate::widgets::translation::phrase;

/// A lesson that can be packed.
#[derive(Clone, PartialEq)]
enum Choice {
    /// One of the author's drafts.
    Draft(DraftId),
    /// The published lesson with this file.
    BuiltIn(String),
}

#[component]
pub(in crate::pages) fn PackageForm(
    store: DraftStore,
    /// True if the text in the editor is chosen at first, and the list is folded.
    is_for_draft: bool,
) -> impl IntoView {
    // None until the author changes a tick.
    let ticked = RwSignal::new(None::<Vec<Choice>>);
    let chosen = Memo::new(move |_| {
        let Some(mut choices) = ticked.get() else {
            return Vec::from_iter(is_for_draft.then(|| Choice::Draft(store.open_id())));
        };
        let drafts = store.all();
        choices.retain(|choice| match choice {
            Choice::Draft(id) => drafts.iter().any(|draft| draft.id == *id),
            Choice::BuiltIn(_) => true,
        });
        choices
    });
    let choice_checkbox = move |choice: Choice, title: String| {
        let choice = StoredValue::new(choice);
        let checked = Signal::derive(move || chosen.read().contains(&choice.get_value()));
        let on_change = move |is_checked: bool| {
            let mut choices = chosen.get_untracked();
            choices.retain(|other| *other != choice.get_value());
            choices.extend(is_checked.then(|| choice.get_value()));
            ticked.set(Some(choices));
        };
        view! { <Checkbox checked on_change>{phrase(title)}</Checkbox> }.into_any()
    };
    let title = RwSignal::new(String::new());
    let is_per_lesson = RwSignal::new(false);
    let is_single = move || chosen.read().get(1).is_none();
    let list = LocalResource::new(catalog::lessons);
    let challenges = LocalResource::new(catalog::challenges);
    let draft_choices = move || {
        let drafts = store.all().into_iter().enumerate();
        let row = |(n, draft): (usize, Draft)| {
            let whose = if n == 0 { "your draft" } else { "an earlier draft" };
            let title = format!("{} ({whose})", lesson_editor::title(&draft.text));
            choice_checkbox(Choice::Draft(draft.id), title)
        };
        drafts.filter(|(_, draft)| is_for_draft || draft.text != TEMPLATE).map(row).collect_view()
    };
    let built_in_choices = move || match list.get() {
        None => "Loading…".into_any(),
        Some(Err(why)) => why.into_any(),
        Some(Ok(lessons)) => lessons
            .into_iter()
            .chain(challenges.get().and_then(Result::ok).unwrap_or_default())
            .map(|it| choice_checkbox(Choice::BuiltIn(it.file), it.title))
            .collect_view()
            .into_any(),
    };
    let playgrounds = playground::ALL.map(|it| {
        let title = format!("{} (playground)", it.title());
        choice_checkbox(Choice::BuiltIn(it.file.to_owned()), title)
    });
    // Typing changes the size too little to review the drafts again.
    let contents = move || {
        let reporting =
            if is_per_lesson.get_untracked() { Reporting::PerLesson } else { Reporting::Combined };
        plan_package(title.get_untracked(), reporting, chosen.get(), untrack(|| store.all()))
    };
    let explanation = move || phrase(if is_per_lesson.get() { PER_LESSON } else { COMBINED });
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
            <label hidden=is_single>
                "Course title "
                <input placeholder=UNTITLED on:input=move |event| title.set(event_target_value(&event))/>
            </label>
            <div hidden=is_single>
                {checkbox(is_per_lesson, "Report each lesson separately")}
                <p class="quiet">{explanation}</p>
            </div>
            {download_button(DOWNLOAD, contents)}
        </div>
    }
    .into_any()
}

/// The sentences that say what a platform makes of several lessons.
const COMBINED: &str =
    "The package is completed when all its lessons are. Its score is their average.";
const PER_LESSON: &str = "Your platform decides what counts. By default, Moodle takes the best lesson's \
     score, and any one lesson completes the package.";

/// The title of a course of several lessons that was given none.
const UNTITLED: &str = "NATS JetStream";

/// Returns the contents of a package, or a sentence that says what is wrong.
async fn plan_package(
    title: String,
    reporting: Reporting,
    chosen: Vec<Choice>,
    drafts: Vec<Draft>,
) -> Result<Zip, String> {
    let mut units = Vec::new();
    for choice in chosen {
        units.push(match choice {
            Choice::BuiltIn(file) => Unit { lesson: catalog::lesson(&file).await?, markdown: None },
            Choice::Draft(id) => {
                let draft = drafts.iter().find(|draft| draft.id == id);
                review_draft(&draft.ok_or("That draft is gone.")?.text).await?
            }
        });
    }
    let title = match (&units[..], title.trim()) {
        ([], _) => return Err("Tick a lesson first.".to_owned()),
        ([only], _) => &only.lesson.title,
        (_, "") => UNTITLED,
        (_, given) => given,
    };
    let files = plan(title, &units, reporting, &fetch_text(FILE_LIST).await?);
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
