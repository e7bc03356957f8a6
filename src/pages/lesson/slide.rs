//! The text of a presentation, in the place of the caption: one question, one paragraph, an operator's
//! commands, or the takeaway.

use leptos::prelude::*;
use windtunnel_model::lesson::{AskView, ChoiceView, LessonItem, LessonView, NextCommands, Slide};
use windtunnel_player::{LessonCommand, PlayerCommand};

use super::CurrentLesson;
use super::inline::{plain, words};
use super::prose::block;
use super::speech::item_text;
use super::third_party::ThirdPartyNotes;
use crate::state::announcer::AnnouncementPart;
use crate::state::handle::PlayerHandle;
use crate::widgets::translation::{phrase, replaced};

/// The length of the longest question that fits into one line at the full size.
const MAX_QUESTION_CHARS: usize = 76;
/// The length that all choices together may have at the full size.
const MAX_CHOICES_CHARS: usize = 84;
/// The length of the longest command that fits into one line at the full size.
const MAX_COMMAND_CHARS: usize = 70;

/// The content of a slide.
#[derive(Clone, PartialEq)]
enum Content {
    Item(LessonItem),
    Heading(String),
    Commands(NextCommands),
    Takeaway(String),
}

impl Content {
    fn new(lesson: &LessonView, slide: Slide) -> Option<Self> {
        Some(match slide {
            Slide::Item(n) => Self::Item(lesson.items.get(n)?.clone()),
            Slide::Heading => Self::Heading(lesson.steps.get(lesson.step)?.title.clone()),
            Slide::Commands => Self::Commands(lesson.commands.clone()?),
            Slide::Takeaway => Self::Takeaway(lesson.takeaway.clone()),
        })
    }
}

/// The slide of a presentation. It is hidden while the caption tells what is being played.
#[component]
pub(in crate::pages) fn PresentationSlide(lesson: CurrentLesson) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let slide = Memo::new(move |_| player.model.read().slide);
    let content = Memo::new(move |_| Content::new(&*lesson.get()?, slide.get()?));
    player.announcer.watch(AnnouncementPart::Lesson, move || match content.get()? {
        Content::Item(item) => Some(item_text(&item)),
        Content::Commands(NextCommands { title, lines }) => {
            Some(format!("{title}\n{}", lines.join("\n")))
        }
        Content::Heading(text) | Content::Takeaway(text) => Some(text),
    });
    view! {
        <section
            class="slide"
            hidden=move || content.read().is_none()
            aria-label="Slide"
            tabindex="0"
        >
            <div class="slide__notes"><ThirdPartyNotes/></div>
            <div class="slide__content" data-testid="slide" lang=player.lesson_lang()>
                {replaced(move || content.get().map(|content| draw(player, content)))}
            </div>
        </section>
    }
}

fn draw(player: PlayerHandle, content: Content) -> AnyView {
    match content {
        Content::Item(LessonItem::Prose(prose)) => block(player, prose),
        Content::Item(LessonItem::Ask(ask)) => question(player, ask).into_any(),
        Content::Item(LessonItem::Goal(goal)) => {
            view! { <h2>{words(player, goal.task)}</h2> }.into_any()
        }
        Content::Item(LessonItem::Actions(_)) => ().into_any(),
        Content::Heading(title) => view! { <h2>{phrase(title)}</h2> }.into_any(),
        Content::Commands(next) => commands(next).into_any(),
        Content::Takeaway(text) => {
            view! { <p class="slide__takeaway">{phrase(text)}</p> }.into_any()
        }
    }
}

/// Draws the commands that the next press runs.
fn commands(NextCommands { title, lines }: NextCommands) -> impl IntoView {
    let is_long =
        lines.len() > 1 || lines.iter().any(|line| line.chars().count() > MAX_COMMAND_CHARS);
    let line = |line: String| {
        // A line for another console begins with the prompt of that one.
        let prompt = if line.starts_with("nats ") { "$ " } else { "" };
        view! { <code translate="no">{prompt}{line}</code> }
    };
    view! {
        <div class="slide__commands" class:long=is_long>
            <h2>{phrase(title)}</h2>
            {lines.into_iter().map(line).collect_view()}
        </div>
    }
}

/// Draws a question with a letter for each choice, so that an audience can vote.
fn question(player: PlayerHandle, ask: AskView) -> impl IntoView {
    let AskView { item, question, choices, is_open, declined, .. } = ask;
    let awaits_answer = is_open && !declined && choices.iter().all(|choice| !choice.chosen);
    let question_chars: usize = question.iter().map(|words| words.text.chars().count()).sum();
    let labels = choices.iter().flat_map(|choice| &choice.label);
    let choices_chars: usize = labels.map(|words| words.text.chars().count()).sum();
    let is_long = question_chars > MAX_QUESTION_CHARS || choices_chars > MAX_CHOICES_CHARS;
    let button = move |((index, letter), choice): ((usize, char), ChoiceView)| {
        let ChoiceView { label, chosen, right } = choice;
        let is_right = right == Some(true);
        let choose = move |_| {
            if awaits_answer {
                player.dispatch(PlayerCommand::Lesson(LessonCommand::Choose(item, Some(index))));
            }
        };
        view! {
            <button
                type="button"
                class="slide__choice"
                class:right=is_right
                class:wrong=right == Some(false)
                aria-pressed=chosen.to_string()
                aria-disabled=(!awaits_answer).to_string()
                on:click=choose
            >
                <b translate="no">{letter}</b>
                <span>{plain(label)}</span>
                {is_right.then(|| view! {
                    <b aria-hidden="true">"✓"</b>
                    <span class="unseen" lang="en">"This is the right answer."</span>
                })}
            </button>
        }
    };
    let buttons = (0..).zip('A'..='Z').zip(choices).map(button).collect_view();
    view! {
        <div class="slide__question" class:long=is_long>
            <h2>{words(player, question)}</h2>
            <div class="slide__choices">{buttons}</div>
        </div>
    }
}
