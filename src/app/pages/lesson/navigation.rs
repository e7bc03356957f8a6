//! The buttons that lead through a lesson: back, next, again, and from its end to the next lesson.

use leptos::prelude::*;
use wasm_bindgen::JsCast;

use crate::lesson::index::{DEMOS, Entry, LAST_LESSON};
use crate::view::model::lesson::NextStep;
use crate::view::{LessonCommand, PlayerCommand};

use super::Shown;
use super::text::go_to_open_part;
use crate::app::browser::url_options::is_framed;
use crate::app::erased::{Memo, effect, on_click, reactive_attr, reactive_view, view};
use crate::app::state::catalog;
use crate::app::state::handle::Ctx;
use crate::app::state::progress::{self, Progress};

/// The link to the next lesson, if this one is over and its last moment is shown.
const OVER: &str = ".lesson:not(:has(.moment:not(.past), .time__side.playing)) \
     .way.onward:not(.free) [data-testid=next-lesson]";

/// The bar below the text.
#[component]
pub(super) fn Way(
    /// The lesson.
    lesson: Shown,
) -> impl IntoView {
    let ctx = expect_context::<Ctx>();
    let playing = Memo::new(move |_| ctx.frame.read().transport.playing);
    let is_free =
        Memo::new(move |_| lesson.with(|view| view.as_ref().is_some_and(|view| view.is_free)));
    let is_end = Memo::new(move |_| at_end(lesson));
    // None while the list is loading.
    let following = RwSignal::new(None::<Option<Entry>>);
    effect(move |_| {
        let Some(view) = lesson.get() else { return };
        let reached = view.steps.iter().filter(|step| step.entered).count();
        let progress = match view.next {
            NextStep::End => Progress::Done,
            _ => Progress::Step(reached, view.steps.len()),
        };
        progress::remember(view.order, progress);
    });
    // Loaded when it is needed: a reader who stops before the end needs no list.
    effect(move |_| {
        if !is_end.get() {
            return;
        }
        let order = lesson.with_untracked(|view| view.as_ref().map_or(0, |view| view.order));
        leptos::task::spawn_local(async move {
            let _ = following.try_set(Some(catalog::after(order).await));
        });
    });
    view! {
        <div class="way" class:free=move || is_free.get() class:onward=move || is_end.get()>
            {reactive_view(move || match (is_free.get(), is_end.get()) {
                (true, at_end) => free(ctx, at_end.then(|| onward(following.get()))),
                (false, true) => end(ctx, following.get()),
                (false, false) => on(ctx, lesson, playing),
            })}
        </div>
    }
}

fn at_end(lesson: Shown) -> bool {
    lesson.with(|view| view.as_ref().is_some_and(|view| view.next == NextStep::End))
}

fn button(ctx: Ctx, text: &'static str, class: &'static str, command: LessonCommand) -> AnyView {
    let send = move |_| ctx.send(PlayerCommand::Lesson(command));
    view! { <button type="button" class=class on:click=on_click(send)>{text}</button> }
}

/// Returns the bar while the learner tries something out: a button leads back, and after the end another
/// leads on.
fn free(ctx: Ctx, onward: Option<AnyView>) -> AnyView {
    let class = if onward.is_some() { "btn" } else { "btn pri" };
    view! {
        <p role="status">"You are trying something out."</p>
        {button(ctx, "Back to the lesson", class, LessonCommand::Return)}
        {onward}
    }
}

fn on(ctx: Ctx, lesson: Shown, playing: Memo<bool>) -> AnyView {
    let state =
        Memo::new(move |_| lesson.with(|view| view.as_ref().map(|view| (view.step, view.next))));
    let is_first = move || state.get().is_none_or(|(step, _)| step == 0);
    let next = move || state.get().map_or(NextStep::Engine, |(_, next)| next);
    // Events are shown first; the reader can skip them with the button beside the moments.
    let can_go = move || !playing.get() && matches!(next(), NextStep::Next | NextStep::Engine);
    let go = move |_| {
        let next = state.get_untracked().map(|(_, next)| next);
        match next {
            _ if playing.get_untracked() => {}
            Some(NextStep::Next) => ctx.send(PlayerCommand::Lesson(LessonCommand::Next)),
            Some(NextStep::Engine) => ctx.send(PlayerCommand::Play),
            _ => go_to_open_part(),
        }
    };
    let why = move || match next() {
        NextStep::Choose => Some("Answer the question first"),
        NextStep::Do => Some("Do the task first"),
        _ => None,
    };
    view! {
        <button
            type="button"
            class="btn"
            aria-disabled=reactive_attr(move || is_first().to_string())
            on:click=on_click(move |_| {
                if state.get_untracked().is_some_and(|(step, _)| step > 0) {
                    ctx.send(PlayerCommand::Lesson(LessonCommand::Back));
                }
            })
        >
            "Back"
        </button>
        <button
            type="button"
            class="btn"
            class:pri=can_go
            aria-disabled=reactive_attr(move || (!can_go()).to_string())
            title=reactive_attr(why)
            data-testid="lesson-next"
            on:click=on_click(go)
        >
            "Next"
        </button>
        <span class="spacer"></span>
        {button(ctx, "Take this step again", "btn ghost", LessonCommand::Again)}
    }
}

fn end(ctx: Ctx, following: Option<Option<Entry>>) -> AnyView {
    view! {
        {button(ctx, "Back", "btn", LessonCommand::Back)}
        {onward(following)}
    }
}

/// Follows the link to the next lesson, if this one is over. Returns whether it does.
pub(crate) fn follow() -> bool {
    let link = document().query_selector(OVER).ok().flatten();
    let Some(Ok(link)) = link.map(JsCast::dyn_into::<web_sys::HtmlElement>) else { return false };
    link.click();
    true
}

/// Returns to the demonstration from which [`follow`] led here, if this one is at its beginning. Returns whether
/// it does.
pub(crate) fn turn_back(ctx: Ctx) -> bool {
    let step = ctx.frame.with_untracked(|frame| frame.lesson.as_ref().map(|view| view.step));
    let before = document().referrer();
    let before = before.split_once("lesson=").map(|(_, name)| name);
    let came_from_one = before.is_some_and(|name| name.starts_with(DEMOS.trim_end_matches('/')));
    step == Some(0) && came_from_one && window().history().is_ok_and(|pages| pages.back().is_ok())
}

/// Returns the link to the next lesson, once it is known.
fn onward(following: Option<Option<Entry>>) -> AnyView {
    match following {
        None => ().into_any(),
        Some(Some(next)) => {
            let name = match next.order {
                ..=LAST_LESSON => format!("Next: {}. {}", next.order, next.title),
                _ => format!("Next: {}", next.title),
            };
            view! { <a class="btn pri" data-testid="next-lesson" href=catalog::address(&next.file)>{name}</a> }
        }
        // In a frame, the host page decides what comes next.
        Some(None) if is_framed() => ().into_any(),
        Some(None) => view! { <a class="btn pri" href="./#lessons">"All lessons"</a> },
    }
}

/// The takeaway at the end of the lesson.
#[component]
pub(super) fn Ending(
    /// The lesson.
    lesson: Shown,
) -> impl IntoView {
    let ctx = expect_context::<Ctx>();
    let learnt = Memo::new(move |_| {
        at_end(lesson)
            .then(|| lesson.with(|view| view.as_ref().map(|view| view.takeaway.clone())))
            .flatten()
    });
    reactive_view(move || {
        learnt.get().map(|learnt| {
            view! {
                <div class="sheet ending" role="status">
                    <p class="your-turn">"What you have learnt"</p>
                    <p>{learnt}</p>
                    {button(ctx, "Take this step again", "btn ghost", LessonCommand::Again)}
                </div>
            }
        })
    })
}
