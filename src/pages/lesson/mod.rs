//! A lesson's parts of the page: a column of text with the buttons that lead through it, and its steps in
//! the header.
//!
//! Reading order: `text` (with `parts`, `design`, `exercise`, `hint`, `inline`, `code` and `reminder`),
//! `navigation`, `steps`, `third_party`, `slide`, `speech`.

mod code;
mod design;
mod exercise;
mod hint;
mod inline;
mod navigation;
mod parts;
pub(super) mod prose;
mod reminder;
mod slide;
mod speech;
mod steps;
mod text;
mod third_party;

use leptos::prelude::*;
use windtunnel_model::ViewModel;
use windtunnel_model::lesson::{NextStep, Panels as NeededPanels};
use windtunnel_player::drawer::DrawerTab;

use crate::browser::screen::Screen;
use crate::browser::url_options::UrlOptions;
use crate::state::handle::PlayerHandle;
use crate::state::loader::CurrentLesson;
use crate::state::panels::Panels;
use navigation::Navigation;
use text::Text;

pub(super) use reminder::TaskReminder;
pub(super) use slide::PresentationSlide;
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
    // The tab that a step needs opens when it begins, and closes with it. *Results* stays open, since it is
    // about all steps. In a presentation it takes a third of the stage, so there it stays only if the
    // presenter has opened it. On a phone, the learner opens each tab.
    let current = Memo::new(move |_| lesson.get().map(|view| (view.step, view.panels)));
    Effect::new(move |before: Option<Option<(usize, NeededPanels)>>| {
        // What is loading may turn out to be no lesson, and then this column must not close the drawer.
        let (step, needed) = current.get()?;
        let before = before.flatten();
        let is_new_step = before.is_some_and(|(before, _)| before != step);
        let requested = if before.is_none() { UrlOptions::read().tab } else { None };
        let is_presented = player.presenting.get_untracked();
        let closes_results = is_presented && before.is_some_and(|(_, needed)| needed.results);
        let is_kept = |tab: &DrawerTab| {
            (*tab == DrawerTab::Results && !closes_results) || requested == Some(tab.id())
        };
        let kept = panels.tab.get_untracked().filter(is_kept);
        let tab = tab_for(needed, is_presented).or(kept);
        if !screen.is_phone() {
            panels.tab.set(tab);
        } else if is_new_step {
            panels.tab.set(None);
        }
        if is_new_step && player.selection().is_some() {
            player.select(None);
        }
        Some((step, needed))
    });
    // In a small frame, the drawer gives its room to a question.
    let has_question =
        Memo::new(move |_| lesson.get().is_some_and(|it| it.next == NextStep::Choose));
    Effect::new(move || {
        if has_question.get() && screen.is_cramped() {
            panels.tab.set(None);
        }
    });
    let closed_tab = Memo::new(move |_| {
        let needed = tab_for(current.get()?.1, false)?;
        // The task of a program has a button of its own.
        (needed != DrawerTab::Program && panels.tab.get() != Some(needed)).then_some(needed)
    });
    speech::announce_lesson(player, lesson);
    let rests = Memo::new(move |_| is_at_rest(&player.model.read()));
    view! {
        <div class="column" class:rests=rests>
            <Text lesson author/>
            <Navigation lesson closed_tab/>
        </div>
    }
    .into_any()
}

/// Returns the tab that a step needs most. An audience does not type, so it needs only the console's output.
const fn tab_for(needed: NeededPanels, is_presented: bool) -> Option<DrawerTab> {
    match needed {
        NeededPanels { program: true, .. } => Some(DrawerTab::Program),
        NeededPanels { output: true, .. } => Some(DrawerTab::Console),
        NeededPanels { results: true, .. } => Some(DrawerTab::Results),
        NeededPanels { diagram: true, .. } => Some(DrawerTab::Sequence),
        NeededPanels { wire: true, .. } => Some(DrawerTab::Wire),
        NeededPanels { console: true, .. } if !is_presented => Some(DrawerTab::Console),
        _ => None,
    }
}

/// Returns whether the lesson has shown all its moments, and the user is not trying something out.
fn is_at_rest(model: &ViewModel) -> bool {
    model.lesson.as_ref().is_some_and(|view| !view.is_free)
        && model.playback.ends_part
        && !model.playback.playing
}
