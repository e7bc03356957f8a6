//! The caption of a lesson: one sentence about what just happened, and the few moments that led to it. With
//! the details, there is the exact sentence as well, and steps go from hop to hop.

use leptos::prelude::*;

use crate::view::model::lesson::{HighlightsView, LessonView, MomentView, NextStep};
use crate::view::{LessonCommand, PlayerCommand};

use super::{CurrentLesson, LessonPanels};
use crate::app::panels::caption::sentence;
use crate::app::panels::playback_bar::{PlaybackBar, button};
use crate::app::state::handle::PlayerHandle;
use crate::app::widgets::icon::Icon;

/// The caption.
#[component]
pub(crate) fn Story(
    /// The lesson.
    lesson: CurrentLesson,
) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let story = Memo::new(move |_| player.model.read().caption.clone());
    let details = Memo::new(move |_| player.model.read().details.clone());
    let opening = Memo::new(move |_| lesson.with(|view| Some(opening(view.as_ref()?))));
    view! {
        <div class="story" data-testid="caption">
            {move || {
                let silent = story.with(|story| story.spans.is_empty());
                silent.then(|| view! { <p class="quiet">{opening.get()}</p> })
            }}
            <p class="caption__text">{sentence(player, story)}</p>
            {move || {
                let exact = Memo::new(move |_| details.get().unwrap_or_default());
                let any = details.with(Option::is_some);
                any.then(|| view! { <p class="story__exact" data-testid="details">{sentence(player, exact)}</p> })
            }}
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
pub(crate) fn Moments() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let opened = expect_context::<LessonPanels>();
    let toggle = move |_| {
        opened.details.update(|details| *details = !*details);
        player.dispatch(PlayerCommand::ShowDetails(opened.details.get_untracked()));
    };
    let playing = Memo::new(move |_| {
        !opened.details.get()
            && player.model.read().highlights.as_ref().is_some_and(|highlights| highlights.playing)
    });
    let skip = move |_| player.dispatch(PlayerCommand::Lesson(LessonCommand::Skip));
    view! {
        <div class="time">
            {move || if opened.details.get() { view! { <PlaybackBar/> }.into_any() } else { view! { <Highlights/> }.into_any() }}
            // While something is being shown, the button that skips it replaces the tools.
            <div class="time__side" class:playing=move || playing.get()>
                <div class="time__tools">
                    <button
                        type="button"
                        class="btn ghost time__details"
                        aria-pressed=move || opened.details.get().to_string()
                        title="Every hop, the exact sentence, legend, faults and other panels"
                        on:click=toggle
                    >
                        "Details"
                    </button>
                </div>
                <button type="button" class="time__skip" data-testid="skip" on:click=skip>
                    "Skip ahead" {Icon::Skip.view()}
                </button>
            </div>
        </div>
    }.into_any()
}

#[component]
fn Highlights() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let highlights = Memo::new(move |_| player.model.read().highlights.clone().unwrap_or_default());
    // The progress changes with every picture, the rest hardly ever.
    let moments = Memo::new(move |_| {
        highlights.with(|HighlightsView { moments, playing, .. }| (moments.clone(), *playing))
    });
    let playing = Memo::new(move |_| player.model.read().playback.playing);
    let can_back = Memo::new(move |_| player.model.read().playback.can_back);
    let at_head = Memo::new(move |_| player.model.read().playback.at_head);
    // If everything was shown, it can be replayed.
    let over = Memo::new(move |_| {
        highlights.with(|highlights| highlights.over && !highlights.moments.is_empty())
    });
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
            {button(player, "round", Icon::Back, "One moment back", move || can_back.get(), PlayerCommand::HopBack)}
            <button
                type="button"
                class="round play"
                data-testid="play"
                aria-label=name
                title=name
                aria-disabled=move || idle.get().to_string()
                on:click=move |_| {
                    if !idle.get_untracked() {
                        player.dispatch(PlayerCommand::Toggle);
                    }
                }
            >
                {move || match (playing.get(), over.get()) {
                    (true, _) => Icon::Pause.view(),
                    (_, true) => Icon::Restart.view(),
                    _ => Icon::Play.view(),
                }}
            </button>
            {button(player, "round", Icon::Forward, "One moment forward", move || !at_head.get(), PlayerCommand::HopForward)}
        </div>
        <div class="film">
            <ol class="film__moments" data-testid="film">
                {move || {
                    let (moments, playing) = moments.get();
                    moments.into_iter().map(|moment| moment_item(player, moment, playing)).collect_view()
                }}
            </ol>
        </div>
    }
}

/// Returns a moment. Future moments have no text while they are being shown.
fn moment_item(player: PlayerHandle, moment: MomentView, playing: bool) -> impl IntoView {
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
                on:click=move |_| player.dispatch(PlayerCommand::SeekPosition(position))
            ></button>
            // A name does not wrap at its hyphen.
            <span class="moment__label" aria-hidden="true">{(!secret).then(|| label.replace('-', "\u{2011}"))}</span>
        </li>
    }
}
