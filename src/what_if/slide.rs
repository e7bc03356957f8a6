//! The slide of a prepared what-if, which covers the page: its question, then both runs with the answer.

use std::sync::Arc;

use leptos::html::Div;
use leptos::prelude::*;
use leptos_use_resize_observer::use_resize_observer;
use windtunnel_model::lesson::WordsView;
use windtunnel_player::what_if::{AnswerModel, Still, WhatIf};

use super::outcomes::picture;
use crate::browser::dom::focus_first;
use crate::browser::focus;
use crate::state::announcer::AnnouncementPart;
use crate::state::handle::PlayerHandle;
use crate::state::loader::Loader;
use crate::state::viewport::presentation_zoom;
use crate::widgets::translation::{phrase, replaced};

/// The slide. It is there only while a prepared what-if shows its question or its answer.
#[component]
pub(crate) fn PreparedSlide() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let loader = expect_context::<Loader>();
    let slide = Memo::new(move |_| player.what_if.read().slide.clone());
    // The talk is not on the stage while its answer is shown.
    let talk_lang = player.lesson_lang();
    let lang = Memo::new(move |before: Option<&Option<String>>| match before {
        Some(before) if slide.read().is_some() => before.clone(),
        _ => talk_lang.get(),
    });
    player.announcer.watch(AnnouncementPart::WhatIf, move || {
        let slide = slide.get()?;
        let Some(answer) = slide.answer else { return Some(plain(&slide.question)) };
        Some(answer.text.map_or_else(|_| NOT_TRUE.to_owned(), |words| plain(&words)))
    });
    Effect::new(move |was_shown: Option<bool>| {
        let is_shown = slide.read().is_some();
        player.announcer.only_topic.set_value(is_shown.then_some(AnnouncementPart::WhatIf));
        if is_shown {
            request_animation_frame(|| focus_first(".prepared h2"));
        } else if was_shown == Some(true) {
            request_animation_frame(focus::move_to_stage);
        }
        is_shown
    });
    replaced(move || {
        let slide = slide.get()?;
        let question = view! { <h2 tabindex="-1" lang=lang>{styled_words(slide.question)}</h2> };
        let mark = loader.has_file_from_link().then(third_party_mark).into_any();
        Some(match slide.answer {
            Some(answer) => answer_slide(player, question.into_any(), answer, lang, mark),
            None => question_slide(player, question.into_any(), slide.is_waiting, mark),
        })
    })
}

/// The sentence in the place of an answer whose conditions do not hold.
const NOT_TRUE: &str = "The file’s answer is not true of these runs.";

fn question_slide(
    player: PlayerHandle,
    question: AnyView,
    is_waiting: bool,
    mark: AnyView,
) -> AnyView {
    let percent = move || player.what_if.read().progress.as_ref().map(|it| it.percent);
    let show_answer = move |_| _ = player.command_what_if(WhatIf::show_answer);
    view! {
        <main class="prepared prepared--question" data-testid="prepared">
            {question}
            <footer>
                {back_button(player, "btn")}
                {mark}
                <progress max="100" value=percent hidden=!is_waiting aria-label="Repeating the run"></progress>
                <button type="button" class="btn pri" title="Page down" on:click=show_answer>"Show the answer"</button>
            </footer>
        </main>
    }
    .into_any()
}

fn answer_slide(
    player: PlayerHandle,
    question: AnyView,
    answer: AnswerModel,
    lang: Memo<Option<String>>,
    mark: AnyView,
) -> AnyView {
    let AnswerModel { moment, labels, text } = answer;
    let rooms = [NodeRef::<Div>::new(), NodeRef::new()];
    let pictures = pictures_for(player, rooms[0]);
    let run = move |index: usize| {
        let still = Memo::new(move |_| Some(Arc::clone(&pictures.read().as_ref()?[index])));
        view! {
            <section class="outcome" class=("outcome--changed", index == 1)>
                <header><h3 lang=lang>{labels[index].clone()}</h3></header>
                <div class="prepared__room" node_ref=rooms[index]>{picture(still)}</div>
            </section>
        }
    };
    let text = match text {
        Ok(words) => {
            view! { <p class="prepared__answer" lang=lang>{styled_words(words)}</p> }.into_any()
        }
        Err(why) => {
            view! { <p class="prepared__answer">{NOT_TRUE}" "<small>{why}</small></p> }.into_any()
        }
    };
    let play = move |_| _ = player.command_what_if(|what_if, stage| what_if.play_one(stage, true));
    let show_numbers = move |_| _ = player.command_what_if(WhatIf::show_both);
    view! {
        <main class="prepared" data-testid="prepared">
            <header>{question}<p>{moment}</p></header>
            <div class="prepared__runs">{run(0)}{run(1)}</div>
            {text}
            <footer>
                <button type="button" class="btn" on:click=play>"Play this run"</button>
                <button type="button" class="btn" on:click=show_numbers>"Numbers"</button>
                {mark}
                {back_button(player, "btn pri")}
            </footer>
        </main>
    }
    .into_any()
}

/// Draws the mark of a stranger's talk. The slide covers the one on the page.
fn third_party_mark() -> impl IntoView {
    view! { <p class="third-party"><b>"Third-party lesson"</b>", played by Windtunnel"</p> }
}

fn back_button(player: PlayerHandle, class: &'static str) -> impl IntoView {
    let end = move |_| _ = player.command_what_if(WhatIf::end);
    view! { <button type="button" class=class on:click=end>"Back to the talk"</button> }
}

/// Returns both pictures, which are drawn again whenever the room for one changes.
fn pictures_for(player: PlayerHandle, room: NodeRef<Div>) -> RwSignal<Option<[Arc<Still>; 2]>> {
    let pictures = RwSignal::new(None);
    use_resize_observer(room, move |_, _| {
        let Some(room) = room.get_untracked() else { return };
        let zoom = presentation_zoom();
        let width = f64::from(room.client_width()) / zoom;
        let height = f64::from(room.client_height()) / zoom;
        if width >= 1.0 && height >= 1.0 {
            pictures.set(player.answer_pictures(width, height).map(|both| both.map(Arc::new)));
        }
    });
    pictures
}

/// Draws an author's words with their bold and code, and without links.
pub(super) fn styled_words(words: Vec<WordsView>) -> impl IntoView {
    let span = |WordsView { text, strong, emphasis, code, .. }: WordsView| {
        view! {
            <span class:strong=strong class:emphasis=emphasis class:code=code translate=code.then_some("no")>
                {phrase(text)}
            </span>
        }
    };
    words.into_iter().map(span).collect_view()
}

fn plain(words: &[WordsView]) -> String {
    words.iter().map(|words| words.text.as_str()).collect()
}
