//! The header of a lesson's page: its title, the progress, and the links to other pages.

use leptos::prelude::*;

use crate::view::{LessonCommand, PlayerCommand};

use super::super::header::{Brand, ThemeButton};
use super::CurrentLesson;
use crate::app::actions::present::PresentButton;
use crate::app::browser::theme::Theme;
use crate::app::stage::legend;
use crate::app::state::handle::PlayerHandle;
use crate::app::state::panels::Panels;
use crate::app::widgets::icon::Icon;
use crate::app::widgets::popover::Popover;

/// The header of a lesson on its own page.
#[component]
pub(super) fn LessonHeader(
    /// The lesson.
    lesson: CurrentLesson,
    /// The current theme.
    theme: RwSignal<Theme>,
    /// The dialogs.
    panels: Panels,
) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let reduced = player.reduced_motion;
    let toggle_motion = move |_| player.set_reduced_motion(!reduced.get_untracked());
    // The menu closes after use. A dialog covers it, and closes it when it is closed by a click.
    let used = RwSignal::new(0);
    Effect::new(move |_| {
        reduced.track();
        theme.track();
        used.update(|n| *n += 1);
    });
    let open = |name: &'static str, class: &'static str, open: RwSignal<bool>| {
        view! {
            <button type="button" class=class aria-haspopup="dialog" on:click=move |_| open.set(true)>{name}</button>
        }
    };
    view! {
        <header class="header lesson-head">
            <Brand/>
            <h1>{title(lesson)}</h1>
            <Steps lesson=lesson/>
            <span class="spacer"></span>
            {open("Lessons", "btn ghost wide", panels.lessons)}
            // Another page, so the state of this one stays in the browser's history.
            <a class="btn ghost wide" href="?scene=one-order">"Sandbox"</a>
            <PresentButton/>
            {open("Share", "btn ghost", panels.share)}
            <Popover class="more" button=Icon::More.view().into_any() name=Some("More".to_owned()) done=used>
                <button
                    type="button"
                    class="btn ghost"
                    aria-pressed=move || reduced.get().to_string()
                    on:click=toggle_motion
                >
                    "Less motion"
                </button>
                <ThemeButton theme=theme/>
                {open("Keys", "btn ghost", panels.help)}
                {open("All lessons", "btn ghost narrow", panels.lessons)}
            </Popover>
        </header>
    }.into_any()
}

/// The short header of an embedded lesson.
#[component]
pub(super) fn EmbeddedHeader(
    /// The lesson.
    lesson: CurrentLesson,
) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    view! {
        <header class="lesson-head embedded">
            <h1>{title(lesson)}</h1>
            <Steps lesson=lesson/>
            <span class="spacer"></span>
            {legend::sandbox_link(player)}
        </header>
    }
}

fn title(lesson: CurrentLesson) -> impl IntoView {
    let title = Memo::new(move |_| lesson.with(|lesson| Some(lesson.as_ref()?.title.clone())));
    move || title.get().unwrap_or_else(|| "Lesson".to_owned())
}

/// The steps of the lesson; each can be shown at any time.
#[component]
fn Steps(
    /// The lesson.
    lesson: CurrentLesson,
) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let progress = Memo::new(move |_| lesson.get().map(|view| (view.steps.clone(), view.step)));
    view! {
        <nav class="steps-bar" aria-label="Steps of the lesson">
            {move || {
                let (steps, here) = progress.get().unwrap_or_default();
                let count = steps.len();
                let bars = steps.into_iter().enumerate().map(|(n, step)| {
                    let current = n == here;
                    view! {
                        <button
                            type="button"
                            class="step"
                            class:over=step.over
                            class:here=current
                            aria-current=current.then_some("step")
                            aria-label=format!("Step {}: {}", n + 1, step.title)
                            title=step.title
                            on:click=move |_| {
                                player.dispatch(PlayerCommand::Lesson(LessonCommand::GoTo(n)));
                            }
                        ></button>
                    }
                });
                let bars = bars.collect_view();
                (count > 0)
                    .then(|| view! { {bars}<span class="steps-bar__count">{format!("{} of {count}", here + 1)}</span> })
            }}
        </nav>
    }
}
