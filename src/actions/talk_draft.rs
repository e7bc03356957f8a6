//! The dialog *Turn into a talk*: it replays the run as a talk, says how that ends, and leads to the editor.

use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_authoring::talk_draft::{TalkDraft, talk_job};
use windtunnel_lesson::saved_run::link;

use crate::browser::url_options::site_url;
use crate::state::handle::PlayerHandle;
use crate::state::slices::run_job;
use crate::widgets::dialog::Dialog;
use crate::widgets::translation::{phrase, replaced};

#[component]
pub(crate) fn TalkDialog(open: RwSignal<bool>) -> impl IntoView {
    view! {
        <Dialog open id="talk-title" title="Turn into a talk" class="help talk-draft">
            <Show when=move || open.get()><Draft open/></Show>
        </Dialog>
    }
}

/// The talk of the run as it is when the dialog opens. Closing the dialog stops the work.
#[component]
fn Draft(open: RwSignal<bool>) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let result = RwSignal::new(None::<Result<TalkDraft, String>>);
    let job = player.query(talk_job);
    spawn_local(async move {
        let finished = run_job(job, || !result.is_disposed()).await;
        result.try_set(finished);
    });
    let status = move || match &*result.read() {
        None => "Replaying the talk…".to_owned(),
        Some(Ok(draft)) => draft.verdict(),
        Some(Err(why)) => why.clone(),
    };
    let details = move || match &*result.read() {
        None => view! {
            <p class="reviewing">
                <progress aria-label="Replaying the talk"></progress>
                <button type="button" class="btn" on:click=move |_| open.set(false)>"Stop"</button>
            </p>
        }
        .into_any(),
        Some(Ok(draft)) => notes_and_link(draft),
        Some(Err(_)) => ().into_any(),
    };
    view! {
        <p>
            "Each of your actions becomes a step, with its command and the wait after it. "
            "You write the words in the editor."
        </p>
        <p class="talk-draft__verdict" role="status">{move || phrase(status())}</p>
        {replaced(details)}
    }
    .into_any()
}

fn notes_and_link(draft: &TalkDraft) -> AnyView {
    let editor = format!("{}?write{}", site_url(), link::encode(&draft.text, 0));
    let notes = draft.notes();
    let has_no_notes = notes.is_empty();
    view! {
        <ul hidden=has_no_notes>{notes.into_iter().map(|note| view! { <li>{note}</li> }).collect_view()}</ul>
        <p><a class="btn pri" href=editor target="_blank" rel="noopener">"Open the talk in the editor"</a></p>
    }
    .into_any()
}
