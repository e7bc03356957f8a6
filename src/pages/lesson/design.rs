//! A task in which the learner designs something: its controls, the button that tests them, and the verdicts.

use leptos::prelude::*;
use windtunnel_model::lesson::{ActionText, DesignView, GoalView, TestState, TestView};
use windtunnel_player::{LessonCommand, PlayerCommand};

use super::hint::HintParts;
use super::inline::words;
use super::speech::text_of;
use super::text::show_failed_test;
use crate::actions::command_link::command_words;
use crate::controls::ControlList;
use crate::state::announcer::AnnouncementPart;
use crate::state::handle::PlayerHandle;
use crate::widgets::translation::{phrase, replaced};

/// Draws the task. It stays when it is done, so that the learner can still watch its tests.
pub(super) fn design(player: PlayerHandle, goal: GoalView) -> AnyView {
    let GoalView { task, hint, reached, was_helped, was_skipped, .. } = goal;
    let design = Memo::new(move |_| player.model.read().lesson.as_ref()?.design.clone());
    // While the controls work, a stream may be missing for a moment.
    let miss = Memo::new(move |_| {
        let model = player.model.read();
        let lesson = model.lesson.as_ref()?;
        if model.playback.playing || lesson.design.as_ref()?.watched.is_some() {
            return None;
        }
        lesson.miss.clone()
    });
    let send = move |command: LessonCommand| player.dispatch(PlayerCommand::Lesson(command));
    let spoken = move || match miss.get() {
        _ if reached => None,
        Some(miss) => Some(text_of(&miss.reason)),
        None => design.read().as_ref().and_then(spoken_verdict),
    };
    player.announcer.watch(AnnouncementPart::Task, spoken);
    let run_tests = move |_| {
        send(LessonCommand::RunTests);
        // An unchanged design gets the same verdict, which would not be announced or scrolled to again.
        player.announcer.say(AnnouncementPart::Task, &untrack(spoken).unwrap_or_default());
        request_animation_frame(show_failed_test);
    };
    let count = Memo::new(move |_| design.read().as_ref().map_or(0, |it| it.tests.len()));
    let rows = move || (0..count.get()).map(|index| test_row(player, design, index)).collect_view();
    let hint = HintParts::new(player, hint);
    let solution = match design.get_untracked() {
        Some(design) if was_helped => Some(solution_lines(design.solution)),
        _ => None,
    };
    view! {
        <div class="sheet goal design" class:open=!reached role="group" aria-label="Your turn" data-testid="goal">
            <h3>{words(player, task)}</h3>
            <Show when=move || !reached && !player.presenting.get()><ControlList/></Show>
            {replaced(move || miss.get().map(|miss| view! {
                <p class="goal__missed">{words(player, miss.reason)}</p>
                <button type="button" class="btn" hidden=!miss.is_dead_end on:click=move |_| send(LessonCommand::Again)>
                    "Start again"
                </button>
            }))}
            <button type="button" class="btn pri" lang="en" hidden=reached on:click=run_tests>
                "Run the tests"
            </button>
            <p class="design__summary" lang="en" data-testid="test-result">
                {move || design.read().as_ref().map(|design| phrase(summary(design, reached, was_skipped)))}
            </p>
            <ul class="design__tests" hidden=move || reached && design.read().as_ref().is_none_or(is_untested) class:outdated=move || design.read().as_ref().is_some_and(|it| it.is_outdated)>
                {rows}
            </ul>
            <div class="goal__help goal__help--wraps" lang="en" hidden=reached>
                {hint.button}
                <button type="button" class="btn ghost" on:click=move |_| send(LessonCommand::ShowSolution)>
                    "Show a solution"
                </button>
                <small class="quiet">
                    "If you skip or view the solution, the task is marked “with help”."
                </small>
            </div>
            {hint.text}
            {solution}
        </div>
    }
    .into_any()
}

fn is_untested(design: &DesignView) -> bool {
    design.tests.iter().all(|test| test.state == TestState::None)
}

/// Returns the sentence above the tests.
fn summary(design: &DesignView, is_reached: bool, was_skipped: bool) -> String {
    let total = design.tests.len();
    let passed = design.tests.iter().filter(|it| matches!(it.state, TestState::Passed(_))).count();
    let tests = if total == 1 { "test" } else { "tests" };
    if is_reached && was_skipped {
        "You skipped this task, so it is marked “with help”.".to_owned()
    } else if is_untested(design) && is_reached {
        "This task is done.".to_owned()
    } else if is_untested(design) {
        format!("{total} {tests}, not run yet")
    } else if design.is_outdated {
        format!("Before your last action, {passed} of {total} passed")
    } else {
        let verb = if passed == 1 { "passes" } else { "pass" };
        let next = if passed == total && !is_reached { ". Press Next to continue." } else { "" };
        format!("{passed} of {total} {tests} {verb}{next}")
    }
}

/// Returns the summary and each failure, if the present design has been tested.
fn spoken_verdict(design: &DesignView) -> Option<String> {
    if design.is_outdated || is_untested(design) {
        return None;
    }
    let mut lines = vec![summary(design, false, false)];
    for test in &design.tests {
        if let TestState::Failed(why) = &test.state {
            lines.extend([format!("Failed: {}", test.name), text_of(why)]);
        }
    }
    Some(lines.join("\n"))
}

/// Draws a test with its verdict. Its button stays in place, so that it keeps the focus.
fn test_row(player: PlayerHandle, design: Memo<Option<DesignView>>, index: usize) -> impl IntoView {
    let test = Memo::new(move |_| design.read().as_ref()?.tests.get(index).cloned());
    let is_watched =
        Memo::new(move |_| design.read().as_ref().is_some_and(|it| it.watched == Some(index)));
    let can_watch = move || {
        let is_current = design.read().as_ref().is_some_and(|it| !it.is_outdated);
        is_current && test.read().as_ref().is_some_and(|it| it.state != TestState::None)
    };
    let has_failed =
        move || test.read().as_ref().is_some_and(|it| matches!(it.state, TestState::Failed(_)));
    let verdict = move || {
        let TestView { name, state } = test.get()?;
        let (sign, word, reason) = match state {
            TestState::Passed(why) => ("✓", "Passed: ", why),
            TestState::Failed(why) => ("✕", "Failed: ", why),
            TestState::None | TestState::Running(_) => ("·", "", Vec::new()),
        };
        Some(view! {
            <b aria-hidden="true">{sign}</b>
            <span class="design__name"><span class="unseen" lang="en">{word}</span>{name}</span>
            {(!reason.is_empty()).then(|| view! { <span class="design__reason">{words(player, reason)}</span> })}
        })
    };
    let toggle = move |_| {
        let command =
            if is_watched.get() { LessonCommand::Return } else { LessonCommand::Watch(index) };
        player.dispatch(PlayerCommand::Lesson(command));
    };
    let label = move || {
        let name = test.get().map(|test| test.name).unwrap_or_default();
        if is_watched.get() { "Return to the design".to_owned() } else { format!("Watch: {name}") }
    };
    view! {
        <li class:failed=has_failed class:watched=is_watched>
            {replaced(verdict)}
            <button type="button" class="design__watch" lang="en" hidden=move || !can_watch() aria-label=label on:click=toggle>
                {move || phrase(if is_watched.get() { "Return" } else { "Watch" })}
            </button>
        </li>
    }
}

/// Draws the commands of the solution.
fn solution_lines(actions: Vec<ActionText>) -> impl IntoView {
    let line = |action: ActionText| match action {
        ActionText::Typed(line) => {
            view! { <li><code translate="no">{command_words(&line)}</code></li> }.into_any()
        }
        ActionText::Described(text) | ActionText::Fault(text) => {
            view! { <li>{text}</li> }.into_any()
        }
    };
    view! {
        <details class="fold" lang="en">
            <summary>"Commands in this solution"</summary>
            <ul class="does">{actions.into_iter().map(line).collect_view()}</ul>
        </details>
    }
}
