//! The user's last call as code, and its answer.

use leptos::prelude::*;
use windtunnel_query::apps::last_call::{CallAnswer, LastCall};

use crate::browser::focus::is_focused;
use crate::panels::code::languages;
use crate::state::announcer::AnnouncementPart;
use crate::state::handle::PlayerHandle;
use crate::state::language::CodeLanguage;
use crate::widgets::translation::phrase;

/// The length from which a line is broken into arguments: what fits the column in a window of 1280 pixels.
const MAX_LINE_CHARS: usize = 35;

fn last_call() -> Memo<Option<LastCall>> {
    let view = super::current(expect_context::<PlayerHandle>());
    Memo::new(move |_| view.with(|view| view.as_ref()?.last_call.clone()))
}

/// The call in the chosen language, and its answer below it.
#[component]
pub(crate) fn LastCallCard() -> impl IntoView {
    let language = expect_context::<CodeLanguage>().current;
    let call = last_call();
    let code = Memo::new(move |_| {
        call.with(|call| Some(call.as_ref()?.code.brief_text(language.get(), MAX_LINE_CHARS)))
    });
    // A button's error is shown here, in place of the last call. Next to the button it would shift the other
    // controls, and an earlier success would stay in view.
    let view = super::current(expect_context::<PlayerHandle>());
    let refusal =
        Memo::new(move |_| view.with(|view| view.as_ref()?.refusal_of_button().map(str::to_owned)));
    // In a watched run, the test has made the calls.
    let what_if = expect_context::<PlayerHandle>().what_if;
    let title = Memo::new(move |_| {
        if what_if.read().watched.is_some() { "The last call" } else { "Your last call" }
    });
    view! {
        <section class="last-call" aria-labelledby="last-call">
            <h3 id="last-call">{move || phrase(title.get())}</h3>
            {languages()}
            {move || refusal.get().map(|why| view! {
                <p class="last-call__box answer--error" role="alert">{phrase(format!("✕ {why}"))}</p>
            })}
            <div class="last-call__box" tabindex="0" role="group" aria-labelledby="last-call" hidden=move || refusal.read().is_some()>
                {move || match code.get() {
                    Some(code) => view! { <pre tabindex="0" translate="no">{code}</pre> }.into_any(),
                    None => view! { <p class="quiet">"Your next call to NATS will appear here with its \
                        reply."</p> }.into_any(),
                }}
                <AnswerLine/>
            </div>
        </section>
    }
    .into_any()
}

/// The answer to the last call, if there is one.
#[component]
pub(super) fn AnswerLine() -> impl IntoView {
    let call = last_call();
    let answer = Memo::new(move |_| call.with(|call| Some(call.as_ref()?.answer.clone())));
    move || answer.get().map(answer_line)
}

/// Draws an answer, and announces it.
pub(crate) fn answer_line(answer: CallAnswer) -> impl IntoView {
    let spoken = match &answer {
        CallAnswer::Waiting => String::new(),
        CallAnswer::Value(value) => format!("Reply: {value}"),
        CallAnswer::Error(error) => format!("Error: {error}"),
    };
    // The console announces its own output.
    if !is_focused(".console *") {
        expect_context::<PlayerHandle>().announcer.say(AnnouncementPart::Answer, &spoken);
    }
    let (class, text) = match answer {
        CallAnswer::Waiting => ("answer quiet", "… waiting".to_owned()),
        CallAnswer::Value(value) => ("answer", format!("→ {}", value.replace('\n', "\n  "))),
        CallAnswer::Error(error) => ("answer answer--error", format!("✕ {error}")),
    };
    view! { <p class=class translate="no" data-testid="answer">{text}</p> }
}
