//! The check of a draft's design tasks and what-ifs. It plays many runs, so it starts only on request.

use std::rc::Rc;
use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_engine::kernel::{Job, Meter};
use windtunnel_engine::world::World;
use windtunnel_lesson::check::CheckedLine;
use windtunnel_lesson::third_party::ReviewVerdict;
use windtunnel_lesson::{Autoplay, Lesson, Playthrough, design_check, what_if_check};
use windtunnel_player::lesson_editor::has_design_task;

use crate::state::slices::{now_ms, work_briefly, yield_to_browser};
use crate::widgets::translation::{phrase, replaced};

/// The button that checks the tests and what-ifs of a lesson, with the progress and the results.
#[component]
pub(super) fn TestCheck(verdict: RwSignal<Option<ReviewVerdict>>) -> impl IntoView {
    let lesson = Memo::new(move |_| {
        let lesson = verdict.read().as_ref()?.lesson.clone().ok()?;
        (has_design_task(&lesson) || !lesson.what_ifs.is_empty()).then_some(lesson)
    });
    // Another text gets a new check, which ends the work on the old one.
    replaced(move || lesson.get().map(check_view))
}

fn check_view(lesson: Arc<Lesson>) -> impl IntoView {
    let percent = RwSignal::new(None::<usize>);
    let outcomes = RwSignal::new(Vec::<CheckedLine>::new());
    let runs = StoredValue::new(0_u64);
    let name = if has_design_task(&lesson) { "Check the tests" } else { "Check the what-ifs" };
    let toggle = move |_| {
        runs.update_value(|runs| *runs += 1);
        if percent.get_untracked().is_some() {
            return percent.set(None);
        }
        percent.set(Some(0));
        outcomes.set(Vec::new());
        let run = runs.get_value();
        let progress = Rc::new(design_check::CheckProgress::default());
        let mut job = check_job(Arc::clone(&lesson), Rc::clone(&progress));
        spawn_local(async move {
            while runs.try_get_value() == Some(run) {
                if let Some(found) = work_briefly(|| job.run_slice()) {
                    outcomes.set(found);
                    return percent.set(None);
                }
                percent.set(Some(progress.percent.get()));
                yield_to_browser().await;
            }
        });
    };
    let row = |CheckedLine { line, is_ok, what }: CheckedLine| {
        let place =
            if is_ok { format!("✓ Line {line}:") } else { format!("Error in line {line}:") };
        view! { <li class:wrong=!is_ok><b>{place}</b>" "{what}</li> }
    };
    view! {
        <div class="test-check">
            <button type="button" class="btn" on:click=toggle>
                {move || phrase(if percent.get().is_some() { "Stop" } else { name })}
            </button>
            <progress max="100" value=move || percent.get() hidden=move || percent.get().is_none()
                aria-label="Test check"></progress>
            <div role="status">
                <ul>{replaced(move || outcomes.get().into_iter().map(row).collect_view())}</ul>
            </div>
        </div>
    }
}

/// Returns the work of playing a lesson that has passed its review, and of checking its tests and
/// what-ifs.
fn check_job(
    lesson: Arc<Lesson>,
    progress: Rc<design_check::CheckProgress>,
) -> Job<Vec<CheckedLine>> {
    let meter = Meter::default();
    meter.set_clock(|| now_ms() as u64);
    Job::new(meter, async move |meter| {
        let world = match World::build(lesson.topology.clone(), meter, World::MAX_SETUP).await {
            Ok(world) => world,
            Err(why) => return vec![CheckedLine { line: 1, is_ok: false, what: why.to_string() }],
        };
        let mut author = Autoplay::from(Playthrough::new(lesson, &world), world);
        while author.advance(&mut |_| {}) {
            meter.pause().await;
        }
        let mut outcomes =
            design_check::check(author.play(), design_check::MAX_COMBINATIONS, &progress, meter)
                .await;
        outcomes.extend(what_if_check::check(&author, meter).await);
        outcomes
    })
}
