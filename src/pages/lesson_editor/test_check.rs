//! The check of a draft's design tasks, what-ifs or captions. It plays many runs, so it starts only on
//! request.

use std::rc::Rc;
use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_authoring::lesson_editor::has_design_task;
use windtunnel_authoring::search_captions;
use windtunnel_engine::kernel::{Job, Meter};
use windtunnel_lesson::check::CheckedLine;
use windtunnel_lesson::third_party::ReviewVerdict;
use windtunnel_lesson::{Lesson, design_check, solutions, what_if_check};

use crate::state::slices::run_job;
use crate::widgets::translation::{phrase, replaced};

/// The button that checks the tests and what-ifs of a lesson, or the captions of a playground, with the
/// progress and the results.
#[component]
pub(super) fn TestCheck(verdict: RwSignal<Option<ReviewVerdict>>) -> impl IntoView {
    let lesson = Memo::new(move |_| {
        let lesson = verdict.read().as_ref()?.lesson.clone().ok()?;
        let has_check =
            has_design_task(&lesson) || !lesson.what_ifs.is_empty() || lesson.captions().is_some();
        has_check.then_some(lesson)
    });
    // Another text gets a new check, which ends the work on the old one.
    replaced(move || lesson.get().map(check_view))
}

fn check_view(lesson: Arc<Lesson>) -> impl IntoView {
    let percent = RwSignal::new(None::<usize>);
    let outcomes = RwSignal::new(Vec::<CheckedLine>::new());
    let runs = StoredValue::new(0_u64);
    let has_captions = lesson.captions().is_some();
    let name = if has_captions {
        "Check the captions"
    } else if has_design_task(&lesson) {
        "Check the tests"
    } else {
        "Check the what-ifs"
    };
    let toggle = move |_| {
        runs.update_value(|runs| *runs += 1);
        if percent.get_untracked().is_some() {
            return percent.set(None);
        }
        percent.set(Some(0));
        outcomes.set(Vec::new());
        let run = runs.get_value();
        let progress = Rc::new(design_check::CheckProgress::default());
        let new_job = if has_captions { caption_job } else { check_job };
        let job = new_job(Arc::clone(&lesson), Rc::clone(&progress));
        let goes_on = move || {
            let is_current = runs.try_get_value() == Some(run);
            if is_current {
                percent.set(Some(progress.percent.get()));
            }
            is_current
        };
        spawn_local(async move {
            if let Some(found) = run_job(job, goes_on).await {
                outcomes.set(found);
                percent.set(None);
            }
        });
    };
    let row = move |CheckedLine { line, is_ok, what }: CheckedLine| {
        // Random presses may miss a caption that a reader can bring about.
        let is_error = !is_ok && !has_captions;
        let place = match (is_ok, is_error) {
            (true, _) => format!("✓ Line {line}:"),
            (false, true) => format!("Error in line {line}:"),
            (false, false) => format!("Advice in line {line}:"),
        };
        view! { <li class:wrong=is_error><b>{place}</b>" "{what}</li> }
    };
    view! {
        <div class="test-check">
            <button type="button" class="btn" on:click=toggle>
                {move || phrase(if percent.get().is_some() { "Stop" } else { name })}
            </button>
            <progress max="100" value=move || percent.get() hidden=move || percent.get().is_none()
                aria-label=name></progress>
            <div role="status">
                <ul>{replaced(move || outcomes.get().into_iter().map(row).collect_view())}</ul>
            </div>
        </div>
    }
}

/// Returns the work of searching for the captions of a playground that never appear.
fn caption_job(
    playground: Arc<Lesson>,
    progress: Rc<design_check::CheckProgress>,
) -> Job<Vec<CheckedLine>> {
    Job::new(Meter::default(), async move |meter| {
        let unseen = match search_captions(&playground, &progress.percent, meter).await {
            Ok(unseen) => unseen,
            Err(why) => return vec![CheckedLine { line: 1, is_ok: false, what: why.to_string() }],
        };
        if unseen.is_empty() {
            let line = playground.captions().and_then(|it| it.all.first()).map_or(1, |it| it.line);
            return vec![CheckedLine {
                line,
                is_ok: true,
                what: "each caption appeared".to_owned(),
            }];
        }
        unseen
            .into_iter()
            .map(|it| CheckedLine { line: it.line, is_ok: false, what: it.what })
            .collect()
    })
}

/// Returns the work of playing a lesson that has passed its review, and of checking its tests and
/// what-ifs.
fn check_job(
    lesson: Arc<Lesson>,
    progress: Rc<design_check::CheckProgress>,
) -> Job<Vec<CheckedLine>> {
    Job::new(Meter::default(), async move |meter| {
        let author = match solutions::play(lesson, meter).await {
            Ok(author) => author,
            Err(what) => return vec![CheckedLine { line: 1, is_ok: false, what }],
        };
        let mut outcomes =
            design_check::check(author.play(), design_check::MAX_COMBINATIONS, &progress, meter)
                .await;
        outcomes.extend(what_if_check::check(&author, meter).await);
        outcomes
    })
}
