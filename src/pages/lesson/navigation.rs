//! The buttons that lead through a lesson: back, next, again, and from its end to the next lesson.

use leptos::prelude::*;
use windtunnel_lesson::index::TALK_FOLDER;
use windtunnel_model::lesson::{LessonScore, NextStep, TestState};
use windtunnel_player::drawer::DrawerTab;
use windtunnel_player::saved::LessonProgress;
use windtunnel_player::{LessonCommand, PlayerCommand};
use windtunnel_text::{count, list};

use super::CurrentLesson;
use super::text::go_to_open_part;
use crate::browser::url_options::{UrlOptions, is_framed};
use crate::state::announcer::AnnouncementPart;
use crate::state::autosave::Autosave;
use crate::state::catalog::{self, NextPage};
use crate::state::handle::PlayerHandle;
use crate::state::panels::Panels;
use crate::state::progress::ProgressStore;
use crate::widgets::translation::phrase;

/// The bar below the text.
#[component]
pub(super) fn Navigation(
    lesson: CurrentLesson,
    /// The tab of the drawer that the step needs, while it is closed. A phone offers it here.
    closed_tab: Memo<Option<DrawerTab>>,
) -> impl IntoView {
    let panels = expect_context::<Panels>();
    let player = expect_context::<PlayerHandle>();
    let store = expect_context::<ProgressStore>();
    let playing = Memo::new(move |_| player.model.read().playback.playing);
    let is_free =
        Memo::new(move |_| lesson.with(|view| view.as_ref().is_some_and(|view| view.is_free)));
    let is_end = Memo::new(move |_| is_at_end(lesson));
    // The lesson after this one: `None` while the list is loading, and `Some(None)` if there is none.
    let following = RwSignal::new(None::<Option<NextPage>>);
    let autosave = expect_context::<Autosave>();
    // The lesson's file, and the progress with which a link or a file has opened it.
    let arrival = StoredValue::new(None);
    Effect::new(move |_| {
        let Some(view) = lesson.get() else { return };
        if view.is_third_party {
            return;
        }
        let reached = view.steps.iter().filter(|step| step.entered).count();
        let has_passed = matches!(view.test, TestState::Passed { .. });
        let progress = match view.next {
            NextStep::End => LessonProgress::Done,
            NextStep::Next if has_passed && view.step + 1 == view.steps.len() => {
                LessonProgress::Done
            }
            _ => LessonProgress::Reached { step: reached, of: view.steps.len() },
        };
        // The steps in a link or a file may be anyone's, so only what the learner adds to them counts.
        if autosave.is_from_link() {
            if playing.get() {
                return;
            }
            match arrival.get_value() {
                Some((file, given)) if file == view.file => {
                    if !progress.is_beyond(given) {
                        return;
                    }
                }
                _ => return arrival.set_value(Some((view.file.clone(), progress))),
            }
        } else {
            arrival.set_value(None);
        }
        store.record(&view.file, progress);
    });
    // The list of lessons is loaded only once the learner reaches the end.
    Effect::new(move |_| {
        // An embed stays on the lesson that its author chose.
        if !is_end.get() || UrlOptions::read().embed {
            return;
        }
        // A third-party lesson is not in the list, so no lesson follows it.
        let built_in = lesson.get_untracked().filter(|view| !view.is_third_party);
        let Some(file) = built_in.map(|view| view.file.clone()) else {
            return following.set(Some(None));
        };
        leptos::task::spawn_local(async move {
            let _ = following.try_set(Some(catalog::page_after(&file).await));
        });
    });
    let tab_button = move || {
        if is_free.get() || is_end.get() {
            return None;
        }
        let tab = closed_tab.get()?;
        let open = move |_| panels.show_tab(tab);
        Some(
            view! { <button type="button" class="btn way__tab" on:click=open>{tab.name()}</button> },
        )
    };
    view! {
        <div class="way" class:free=move || is_free.get() class:onward=move || is_end.get()>
            {move || match (is_free.get(), is_end.get()) {
                (true, at_end) => {
                    let next_lesson = at_end.then(|| next_lesson_link(following.get()));
                    exploring_bar(player, next_lesson).into_any()
                }
                (false, true) => end_bar(player, following.get()).into_any(),
                (false, false) => step_bar(player, lesson, playing).into_any(),
            }}
            {tab_button}
        </div>
    }
}

fn is_at_end(lesson: CurrentLesson) -> bool {
    lesson.with(|view| view.as_ref().is_some_and(|view| view.next == NextStep::End))
}

fn button(
    player: PlayerHandle,
    text: &'static str,
    class: &'static str,
    command: LessonCommand,
) -> impl IntoView {
    let send = move |_| player.dispatch(PlayerCommand::Lesson(command));
    view! { <button type="button" class=class on:click=send>{phrase(text)}</button> }
}

/// Returns the bar while the learner tries something out: a button leads back, and after the end another
/// leads on.
fn exploring_bar(player: PlayerHandle, onward: Option<AnyView>) -> impl IntoView {
    let class = if onward.is_some() { "btn" } else { "btn pri" };
    view! {
        <p role="status">"You are experimenting."</p>
        {button(player, "Back to the lesson", class, LessonCommand::Return)}
        {onward}
    }
}

fn step_bar(player: PlayerHandle, lesson: CurrentLesson, playing: Memo<bool>) -> impl IntoView {
    let state =
        Memo::new(move |_| lesson.with(|view| view.as_ref().map(|view| (view.step, view.next))));
    let is_first = move || state.get().is_none_or(|(step, _)| step == 0);
    let next = move || state.get().map_or(NextStep::Engine, |(_, next)| next);
    // *Next* is disabled while moments are playing; the playback bar has a button that skips them.
    let can_advance = move || !playing.get() && matches!(next(), NextStep::Next | NextStep::Engine);
    let advance = move |_| {
        if playing.get_untracked() {
            return;
        }
        match state.get_untracked().map(|(_, next)| next) {
            Some(NextStep::Next) => player.dispatch(PlayerCommand::Lesson(LessonCommand::Next)),
            Some(NextStep::Engine) => player.dispatch(PlayerCommand::Play),
            _ => go_to_open_part(),
        }
    };
    let disabled_reason = move || match next() {
        NextStep::Choose => Some("Answer the question first"),
        NextStep::Do => Some("Do the task first"),
        _ => None,
    };
    view! {
        <button
            type="button"
            class="btn"
            aria-disabled=move || is_first().to_string()
            on:click=move |_| {
                if state.get_untracked().is_some_and(|(step, _)| step > 0) {
                    player.dispatch(PlayerCommand::Lesson(LessonCommand::Back));
                }
            }
        >
            {phrase("Back")}
        </button>
        <button
            type="button"
            class="btn way__next"
            class:pri=can_advance
            aria-disabled=move || (!can_advance()).to_string()
            title=disabled_reason
            data-testid="lesson-next"
            on:click=advance
        >
            {phrase("Next")}
        </button>
        <span class="spacer"></span>
        {button(player, "Restart this step", "btn ghost", LessonCommand::Again)}
    }
}

fn end_bar(player: PlayerHandle, following: Option<Option<NextPage>>) -> impl IntoView {
    view! {
        {button(player, "Back", "btn", LessonCommand::Back)}
        {next_lesson_link(following)}
    }
}

/// Returns the link to the next lesson, once it is known.
fn next_lesson_link(following: Option<Option<NextPage>>) -> AnyView {
    match following {
        None => ().into_any(),
        Some(Some(next)) => {
            let name = format!("Next: {}", next.label);
            let player = expect_context::<PlayerHandle>();
            player.announcer.say(AnnouncementPart::NextLesson, &name);
            view! {
                <a class="btn pri" data-testid="next-lesson" href=next.address>{phrase(name)}</a>
            }
            .into_any()
        }
        // In a frame, the host page decides what comes next.
        Some(None) if is_framed() => ().into_any(),
        Some(None) => {
            view! { <a class="btn pri" href="./#learn">{phrase("All topics")}</a> }.into_any()
        }
    }
}

/// The takeaway at the end of the lesson.
#[component]
pub(super) fn Ending(lesson: CurrentLesson) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let docs = Memo::new(move |_| lesson.get()?.docs.clone());
    let autosave = expect_context::<Autosave>();
    let progress = expect_context::<ProgressStore>().progress;
    let is_uncounted = move || {
        let Some(view) = lesson.get() else { return false };
        let could_count =
            !view.is_third_party && !view.file.starts_with(TALK_FOLDER) && !is_framed();
        let is_done = progress.read().get(&view.file) == Some(LessonProgress::Done);
        could_count && autosave.is_from_link() && !is_done
    };
    let takeaway = Memo::new(move |_| {
        if !is_at_end(lesson) {
            return None;
        }
        lesson.with(|view| view.as_ref().map(|view| view.takeaway.clone()))
    });
    let score = Memo::new(move |_| lesson.get()?.score.as_ref().and_then(describe_score));
    move || {
        takeaway.get().map(|takeaway| {
            let heading =
                if takeaway.is_empty() { "End of the lesson" } else { "What you have learnt" };
            view! {
                <div class="sheet ending">
                    <p class="your-turn">{phrase(heading)}</p>
                    <p lang=player.lesson_lang()>{phrase(takeaway)}</p>
                    {move || score.get().map(|text| view! { <p class="ending__score" data-testid="score">{phrase(text)}</p> })}
                    <Show when=is_uncounted>
                        <p class="quiet">
                            "The link or file that you opened had already finished this lesson, so it does not \
                             count towards your progress."
                        </p>
                    </Show>
                    {move || docs.get().map(further_reading_link)}
                    {button(player, "Restart this step", "btn ghost", LessonCommand::Again)}
                </div>
            }
        })
    }
}

/// Returns the sentences for a score; none for a lesson without questions and tasks.
fn describe_score(score: &LessonScore) -> Option<String> {
    let mut parts = Vec::new();
    for (solved, noun, how) in [
        (score.questions, "question", "right at the first try"),
        (score.tasks, "task", "solved without help"),
    ] {
        if solved.of > 0 {
            parts.push(format!("{} of {} {how}", solved.solved, count(solved.of as u64, noun)));
        }
    }
    if parts.is_empty() {
        return None;
    }
    let whose = if score.is_from_link { "The score in this link" } else { "Your score" };
    let steps: Vec<String> = score.skipped.iter().map(usize::to_string).collect();
    let skipped = match &steps[..] {
        [] => String::new(),
        [step] => format!(" Step {step} has no result."),
        _ => format!(" Steps {} have no result.", list(&steps)),
    };
    Some(format!("{whose}: {}.{skipped}", parts.join(", ")))
}

/// Returns the link to a page to read after the lesson. It names the site, which any author can choose.
fn further_reading_link(url: String) -> impl IntoView {
    let site = web_sys::Url::new(&url).map(|url| url.host()).unwrap_or_default();
    view! { <p><a href=url target="_blank" rel="noopener noreferrer">"Read more at "{site}</a></p> }
}
