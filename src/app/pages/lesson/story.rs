//! The caption of a lesson: one sentence about what just happened, and the few moments that led to it. With
//! the details, there is the exact sentence as well, and steps go from hop to hop.

use leptos::prelude::*;

use crate::view::model::lesson::{FilmView, LessonView, MomentView, NextStep};
use crate::view::{LessonCommand, PlayerCommand};

use super::{Opened, Shown};
use crate::app::erased::{Memo, on_click, reactive_attr, reactive_view, view};
use crate::app::panels::caption::sentence;
use crate::app::panels::playback_bar::{Transport, button};
use crate::app::stage::legend::LegendButton;
use crate::app::state::handle::Ctx;
use crate::app::widgets::icon::Icon;

/// The caption.
#[component]
pub(super) fn Story(
    /// The lesson.
    lesson: Shown,
) -> impl IntoView {
    let ctx = expect_context::<Ctx>();
    let story = Memo::new(move |_| ctx.frame.read().caption.clone());
    let details = Memo::new(move |_| ctx.frame.read().details.clone());
    let opening = Memo::new(move |_| lesson.with(|view| Some(opening(view.as_ref()?))));
    view! {
        <div class="story" data-testid="caption">
            {reactive_view(move || {
                let silent = story.with(|story| story.spans.is_empty());
                silent.then(|| view! { <p class="quiet">{opening.get()}</p> })
            })}
            <p class="caption__text">{sentence(ctx, story)}</p>
            {reactive_view(move || {
                let exact = Memo::new(move |_| details.get().unwrap_or_default());
                let any = details.with(Option::is_some);
                any.then(|| view! { <p class="story__exact" data-testid="details">{sentence(ctx, exact)}</p> })
            })}
        </div>
    }
}

/// Returns the text in the caption's place until something has happened in a step.
fn opening(lesson: &LessonView) -> String {
    let text = match lesson.next {
        _ if lesson.step == 0 => Some(&*lesson.summary),
        NextStep::Choose => Some("Answer the question to see what happens."),
        NextStep::Do => Some("It's your turn. Then see here what happens."),
        _ => lesson.steps.get(lesson.step).map(|step| &*step.title),
    };
    text.unwrap_or_default().to_owned()
}

/// The timeline of the important moments, with the buttons to go from one to the other.
#[component]
pub(super) fn Moments() -> impl IntoView {
    let ctx = expect_context::<Ctx>();
    let opened = expect_context::<Opened>();
    let toggle = move |_| opened.details.update(|details| *details = !*details);
    let playing = Memo::new(move |_| {
        !opened.details.get() && ctx.frame.read().film.as_ref().is_some_and(|film| film.playing)
    });
    let skip = move |_| ctx.send(PlayerCommand::Lesson(LessonCommand::Skip));
    view! {
        <div class="time">
            {reactive_view(move || if opened.details.get() { view! { <Transport/> } } else { view! { <Film/> } })}
            // While something is being shown, the button that skips it replaces the tools.
            <div class="time__side" class:playing=move || playing.get()>
                <div class="time__tools">
                    {reactive_view(move || (!opened.details.get()).then(|| view! { <LegendButton/> }))}
                    <button
                        type="button"
                        class="btn ghost time__details"
                        aria-pressed=reactive_attr(move || opened.details.get().to_string())
                        title="Every hop, the exact sentence, legend, faults and other panels"
                        on:click=on_click(toggle)
                    >
                        "Details"
                    </button>
                </div>
                <button type="button" class="time__skip" data-testid="skip" on:click=on_click(skip)>
                    "Skip ahead" {Icon::Skip.view()}
                </button>
            </div>
        </div>
    }
}

#[component]
fn Film() -> impl IntoView {
    let ctx = expect_context::<Ctx>();
    let film = Memo::new(move |_| ctx.frame.read().film.clone().unwrap_or_default());
    // The progress changes with every picture, the rest hardly ever.
    let moments = Memo::new(move |_| {
        film.with(|FilmView { moments, playing, .. }| (moments.clone(), *playing))
    });
    let playing = Memo::new(move |_| ctx.frame.read().transport.playing);
    let can_back = Memo::new(move |_| ctx.frame.read().transport.can_back);
    let at_head = Memo::new(move |_| ctx.frame.read().transport.at_head);
    // If everything was shown, it can be replayed.
    let over = Memo::new(move |_| film.with(|film| film.over && !film.moments.is_empty()));
    let name = move || match (playing.get(), over.get()) {
        (true, _) => "Pause",
        (_, true) => "Show again",
        _ => "Play",
    };
    // At the very beginning there is nothing to show.
    let idle =
        Memo::new(move |_| !playing.get() && moments.with(|(moments, _)| moments.is_empty()));
    view! {
        <div class="time__buttons" role="group" aria-label="Moments">
            {button(ctx, "round", Icon::Back, "One moment back", move || can_back.get(), PlayerCommand::HopBack)}
            <button
                type="button"
                class="round play"
                data-testid="play"
                aria-label=reactive_attr(name)
                title=reactive_attr(name)
                aria-disabled=reactive_attr(move || idle.get().to_string())
                on:click=on_click(move |_| {
                    if !idle.get_untracked() {
                        ctx.send(PlayerCommand::Toggle);
                    }
                })
            >
                {reactive_view(move || match (playing.get(), over.get()) {
                    (true, _) => Icon::Pause.view(),
                    (_, true) => Icon::Restart.view(),
                    _ => Icon::Play.view(),
                })}
            </button>
            {button(ctx, "round", Icon::Forward, "One moment forward", move || !at_head.get(), PlayerCommand::HopForward)}
        </div>
        <div class="film">
            <ol class="film__moments" data-testid="film">
                {reactive_view(move || {
                    let (moments, playing) = moments.get();
                    moments.into_iter().map(|moment| one(ctx, moment, playing)).collect_view()
                })}
            </ol>
        </div>
    }
}

/// Returns a moment. Future moments have no text while they are being shown.
fn one(ctx: Ctx, moment: MomentView, playing: bool) -> AnyView {
    let MomentView { label, position, after, past, now, .. } = moment;
    let secret = playing && !past;
    let name = if secret { "Still to come".to_owned() } else { label.clone() };
    let fast = after.is_some();
    view! {
        <li class="moment" class:past=past class:now=now class:fast=fast>
            <span class="moment__after">{after.filter(|_| !secret)}</span>
            <button
                type="button"
                class="moment__dot"
                aria-label=name.clone()
                title=name
                aria-current=now.then_some("step")
                disabled=secret
                on:click=on_click(move |_| ctx.send(PlayerCommand::SeekPosition(position)))
            ></button>
            // A name does not wrap at its hyphen.
            <span class="moment__label" aria-hidden="true">{(!secret).then(|| label.replace('-', "\u{2011}"))}</span>
        </li>
    }
}
