//! A lesson's parts of the page: a column of text with the buttons that lead through it, and its steps in
//! the header.
//!
//! Reading order: `text` (with `parts`, `design`, `exercise`, `inline`, `code` and `reminder`),
//! `navigation`, `steps`, `third_party`, `slide`.

mod code;
mod design;
mod exercise;
mod inline;
mod navigation;
mod parts;
pub(super) mod prose;
mod reminder;
mod slide;
mod steps;
mod text;
mod third_party;

use leptos::prelude::*;
use windtunnel_player::drawer::DrawerTab;
use windtunnel_view::ViewModel;
use windtunnel_view::model::lesson::{NextStep, Panels as NeededPanels};

use crate::browser::screen::Screen;
use crate::state::handle::PlayerHandle;
use crate::state::lesson_loader::CurrentLesson;
use crate::state::panels::Panels;
use navigation::Navigation;
use text::Text;

pub(super) use navigation::go_to_next_lesson;
pub(super) use reminder::TaskReminder;
pub(super) use slide::TalkSlide;
pub(super) use steps::Steps;
pub(super) use third_party::ThirdPartyNotes;

/// The column of text.
#[component]
pub(super) fn LessonColumn(
    lesson: CurrentLesson,
    /// True if failed conditions are shown, for the lesson's author.
    author: bool,
) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let panels = expect_context::<Panels>();
    let screen = expect_context::<Screen>();
    // In a small frame, the drawer gives its room to a question, and to the task of an exercise.
    let hides_drawer = Memo::new(move |_| {
        screen.is_cramped()
            && lesson.get().is_some_and(|view| view.next == NextStep::Choose || view.panels.program)
    });
    // The tab that a step needs opens when it begins, and closes with it. *Results* stays open, since it is
    // about all steps.
    let current = Memo::new(move |_| lesson.get().map(|view| (view.step, view.panels)));
    Effect::new(move |before: Option<Option<usize>>| {
        let (step, needed) = current.get().unzip();
        let kept = panels.tab.get_untracked().filter(|tab| *tab == DrawerTab::Results);
        let is_talk = player.presenting.get_untracked();
        let tab = needed.and_then(|needed| tab_for(needed, is_talk)).or(kept);
        let is_closed = hides_drawer.get();
        panels.tab.set(if is_closed { None } else { tab });
        if before.is_some_and(|before| before != step) && player.selection().is_some() {
            player.select(None);
        }
        step
    });
    let rests = Memo::new(move |_| is_at_rest(&player.model.read()));
    view! {
        <div class="column" class:rests=rests>
            <Text lesson author/>
            <Navigation lesson/>
        </div>
    }
    .into_any()
}

/// Returns the tab that a step needs most. An audience does not type, so it needs only the console's output.
const fn tab_for(needed: NeededPanels, is_talk: bool) -> Option<DrawerTab> {
    match needed {
        NeededPanels { program: true, .. } => Some(DrawerTab::Program),
        NeededPanels { output: true, .. } => Some(DrawerTab::Console),
        NeededPanels { results: true, .. } => Some(DrawerTab::Results),
        NeededPanels { diagram: true, .. } => Some(DrawerTab::Sequence),
        NeededPanels { wire: true, .. } => Some(DrawerTab::Wire),
        NeededPanels { console: true, .. } if !is_talk => Some(DrawerTab::Console),
        _ => None,
    }
}

/// Returns whether the lesson has shown all its moments, and the user is not trying something out.
fn is_at_rest(model: &ViewModel) -> bool {
    model.lesson.as_ref().is_some_and(|view| !view.is_free)
        && model.playback.ends_part
        && !model.playback.playing
}
