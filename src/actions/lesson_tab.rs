//! The tab *Lesson* of the share dialog: the run becomes a lesson, which opens in the editor.

use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_lesson::third_party::link;
use windtunnel_player::export::{Export, Recording};

use crate::browser::url_options::site_url;
use crate::state::handle::PlayerHandle;
use crate::state::slices::{work_briefly, yield_to_browser};
use crate::widgets::translation::{phrase, replaced};

const ABOUT: &str = "Your run becomes a lesson in Markdown, with a step for each action. In the editor, \
    you can add notes and questions, and publish it as a presentation, an embed or a SCORM package.";
const NO_ACTIONS: &str = "You have not done anything yet, so the lesson contains only the setup.";
const ROUNDED: &str = "The lesson rounds its waits and shortens its setup. These final counts differ \
    from your run. Check the numbers in its text.";

/// Writes the lesson for the run as it is when the tab is opened. Leaving the tab stops that.
#[component]
pub(super) fn LessonTab() -> impl IntoView {
    let recording = expect_context::<PlayerHandle>()
        .with_own_player(|_, player| Recording::from_player(player));
    let chosen_start = RwSignal::new(None::<usize>);
    // The latest result stays while the next is written, so that the list keeps the focus.
    let result = RwSignal::new(None::<Result<Export, String>>);
    let is_busy = RwSignal::new(true);
    Effect::new(move || {
        let first = chosen_start.get();
        let mut job = Export::job(recording.clone(), first);
        is_busy.set(true);
        spawn_local(async move {
            while chosen_start.try_get_untracked() == Some(first) {
                if let Some(done) = work_briefly(|| job.run_slice()) {
                    result.set(Some(done.map_err(|why| why.to_string())));
                    return is_busy.set(false);
                }
                yield_to_browser().await;
            }
        });
    });
    let actions = Memo::new(move |_| {
        result.get().and_then(Result::ok).map(|it| it.actions).unwrap_or_default()
    });
    let first = Memo::new(move |_| chosen_start.get().or_else(|| Some(result.get()?.ok()?.first)));
    let option = move |(n, title): (usize, String)| {
        let name = format!("{}. {title}", n + 1);
        view! { <option value=n.to_string() prop:selected=move || first.get() == Some(n)>{name}</option> }
    };
    let choose =
        move |event: web_sys::Event| chosen_start.set(event_target_value(&event).parse().ok());
    let finished = move || if is_busy.get() { None } else { result.get() };
    let outcome = move || match finished() {
        None => view! { <label>"Writing and checking the lesson " <progress></progress></label> }
            .into_any(),
        Some(Err(why)) => phrase(format!("The run cannot be repeated: {why}.")),
        Some(Ok(export)) => export_view(export),
    };
    view! {
        <p>{ABOUT}</p>
        <div class="embed-options" hidden=move || actions.read().is_empty()>
            <label>
                "Begin with"
                <select translate="no" on:change=choose>
                    {move || actions.get().into_iter().enumerate().map(option).collect_view()}
                </select>
            </label>
            <span class="quiet">"Everything before that becomes the setup."</span>
        </div>
        <div class="export" role="status">{replaced(outcome)}</div>
    }
    .into_any()
}

fn export_view(Export { markdown, actions, left_out, differences, .. }: Export) -> AnyView {
    let address = format!("{}?write{}", site_url(), link::encode(&markdown, 0));
    let is_faithful = left_out.is_empty() && differences.is_empty();
    let success_text = if actions.is_empty() {
        NO_ACTIONS
    } else {
        "The lesson ends with the same counts as your run."
    };
    let list = |lead: &'static str, points: Vec<String>| {
        let points = points.into_iter().map(|point| view! { <li>{point}</li> }).collect_view();
        (!points.is_empty()).then(|| view! { <p>{lead}</p><ul class="help__list">{points}</ul> })
    };
    view! {
        <a class="btn pri" href=address target="_blank">"Open as a lesson"</a>
        {is_faithful.then(|| view! { <p>{success_text}</p> })}
        {list("This is not in the lesson:", left_out)}
        {list(ROUNDED, differences)}
        <p class="quiet">"For an exact replay, share a link from the beginning instead."</p>
    }
    .into_any()
}
