//! A task that is done in the tab *Program*, with the result of its test.

use std::mem::discriminant;

use leptos::prelude::*;
use windtunnel_model::lesson::{GoalView, TestState};
use windtunnel_player::drawer::DrawerTab;
use windtunnel_player::{LessonCommand, PlayerCommand};

use super::hint::HintParts;
use super::inline::words;
use super::speech::text_of;
use super::text::show_open_part;
use crate::state::announcer::AnnouncementPart;
use crate::state::drafts::Drafts;
use crate::state::handle::PlayerHandle;
use crate::state::panels::Panels;
use crate::widgets::translation::{phrase, replaced};

/// Draws the task. It stays when it is done, so that the learner can still run the solution.
pub(super) fn exercise(player: PlayerHandle, goal: GoalView) -> AnyView {
    let GoalView { task, hint, reached, was_skipped, .. } = goal;
    let drafts = expect_context::<Drafts>();
    let panels = expect_context::<Panels>();
    let state = Memo::new(move |_| {
        let model = player.model.read();
        model.lesson.as_ref().map(|view| view.test.clone()).unwrap_or_default()
    });
    let has_passed = move || matches!(*state.read(), TestState::Passed(_));
    // The percentage stays at 0 while the test is computed, and the stage shows the progress of that.
    let percent = move || match *state.read() {
        TestState::Running(percent @ 1..) => Some(percent),
        _ => None,
    };
    // Progress alone must not scroll the text, nor make a screen reader repeat it.
    let kind = Memo::new(move |_| discriminant(&*state.read()));
    let verdict = move || {
        Some(match kind.with(|_| state.get_untracked()) {
            TestState::None => return None,
            TestState::Running(_) => "The test is running.".into_any(),
            TestState::Failed(why) => view! { <b>"Not yet. "</b>{words(player, why)} }.into_any(),
            TestState::Passed(why) => {
                view! { <b class="goal__passed">"✓ Passed. "</b>{words(player, why)} }.into_any()
            }
        })
    };
    player.announcer.watch(AnnouncementPart::Task, move || match &*state.read() {
        TestState::None => None,
        TestState::Running(_) => Some("The test is running.".to_owned()),
        TestState::Failed(why) => Some(format!("Not yet. {}", text_of(why))),
        TestState::Passed(why) => Some(format!("Passed. {}", text_of(why))),
    });
    Effect::new(move |_| {
        if kind.get() != discriminant(&TestState::None) {
            request_animation_frame(|| _ = show_open_part());
        }
    });
    let open = move |code: Option<String>| {
        drafts.open_exercise(code);
        panels.show_tab(DrawerTab::Program);
    };
    let is_in_view =
        move || panels.tab.get() == Some(DrawerTab::Program) && drafts.is_for_exercise();
    let shows_solution = move || {
        let exercise = drafts.exercise.read();
        exercise.as_ref().is_some_and(|exercise| exercise.solution == drafts.draft.read().code)
    };
    let toggle_solution = move |_| {
        player.dispatch(PlayerCommand::NoteHelp);
        let exercise = drafts.exercise.get();
        open(exercise.map(|it| if shows_solution() { it.start } else { it.solution }));
    };
    let hint = HintParts::new(player, hint);
    let status = move || {
        if has_passed() || (reached && !was_skipped) {
            "Done"
        } else if reached {
            "Skipped"
        } else {
            "Your turn"
        }
    };
    let skip = move |_| player.dispatch(PlayerCommand::Lesson(LessonCommand::DoIt));
    view! {
        <div class="sheet goal" class:open=!reached role="group" aria-label="Your turn" data-testid="goal">
            <p class="your-turn" lang="en">
                {move || phrase(status())}
            </p>
            <h3>{words(player, task)}</h3>
            <p class="goal__missed" data-testid="test-result">
                {replaced(move || verdict().map(|verdict| view! { <span>{verdict}</span> }))}
            </p>
            <progress max="100" value=percent hidden=move || percent().is_none() aria-label="The test"></progress>
            <div class="goal__help goal__help--wraps" lang="en">
                <button type="button" class="btn pri" hidden=is_in_view on:click=move |_| open(None)>
                    "Open the code"
                </button>
                {hint.button}
                <button type="button" class="btn" on:click=toggle_solution>
                    {move || phrase(if shows_solution() { "Show the starter code" } else { "Show a solution" })}
                </button>
                <button type="button" class="btn ghost" hidden=move || reached || has_passed() on:click=skip>
                    "Skip"
                </button>
            </div>
            {hint.text}
        </div>
    }
    .into_any()
}
