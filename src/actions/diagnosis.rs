//! A diagnosis as the console, a program, a form and the inspector show it: the cause, its remedies, and
//! where to look on a real cluster.

use leptos::prelude::*;
use windtunnel_diagnosis::{Clue, Diagnosis, Explanation, Remedy};
use windtunnel_lesson::page;
use windtunnel_player::PlayerCommand;

use super::command_link::{whole_words, with_command_links};
use crate::browser::url_options::UrlOptions;
use crate::state::handle::PlayerHandle;

/// The length in bytes from which a remedy's command is folded, so that it cannot push the cause out of view.
const LONG_COMMAND: usize = 160;

/// Draws a diagnosis while there is one. Its buttons stay in place while only its numbers change.
pub(crate) fn diagnosis_view(player: PlayerHandle, diagnosis: Memo<Option<Diagnosis>>) -> AnyView {
    let explanation = Memo::new(move |_| diagnosis.read().as_ref().map(|it| it.cause.explain()));
    let text = Memo::new(move |_| explanation.read().as_ref().map(|it| it.text.clone()));
    let remedies =
        Memo::new(move |_| explanation.get().map(|Explanation { remedies, .. }| remedies));
    let clue = Memo::new(move |_| explanation.get()?.clue);
    // An embed stays on what its author chose, and a package has no other lessons.
    let options = UrlOptions::read();
    let lesson = Memo::new(move |_| {
        diagnosis
            .read()
            .as_ref()?
            .cause
            .lesson()
            .filter(|name| !options.embed && options.lesson.as_deref() != Some(name))
    });
    let lesson_link = |name| {
        view! { <a href=page::of_lesson(name) target="_blank">"Open the lesson on this"</a> }
    };
    let moment = move || diagnosis.read().as_ref()?.moment;
    let show_moment = move |_| {
        if let Some(event) = untrack(moment) {
            player.dispatch(PlayerCommand::SeekEvent(event));
        }
    };
    let remedy = move |Remedy { label, line }| {
        let command = view! { <code>{whole_words(&line)}</code> };
        let shown = if line.len() < LONG_COMMAND {
            command.into_any()
        } else {
            view! { <details><summary>"Its command"</summary>{command}</details> }.into_any()
        };
        view! {
            <div class="diagnosis__remedy">
                <button type="button" class="btn" on:click=move |_| player.enter_line(&line)>{label}</button>
                {shown}
            </div>
        }
    };
    let on_real_cluster = |Clue { command, field }| {
        view! { <p class="quiet">"On a real cluster, see " <i>{field}</i> " in " <code>{command}</code> "."</p> }
    };
    view! {
        <Show when=move || text.read().is_some()>
            <div class="diagnosis" data-testid="diagnosis">
                <p>
                    <b>"Why: "</b>
                    {move || text.get().map(|text| with_command_links(player, &text))}
                    " "
                    <button type="button" class="entity" hidden=move || moment().is_none() on:click=show_moment>
                        "Show the moment"
                    </button>
                    " "
                    {move || lesson.get().map(lesson_link)}
                </p>
                {move || remedies.get().into_iter().flatten().map(remedy).collect_view()}
                {move || clue.get().map(on_real_cluster)}
            </div>
        </Show>
    }
    .into_any()
}
