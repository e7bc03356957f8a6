//! The texts for screen readers: a description of the stage, and polite announcements of what happens.

use leptos::ev;
use leptos::prelude::*;
use leptos_use_event_listener::{UseEventListenerOptions, use_event_listener_with_options};
use wasm_bindgen::JsCast;
use windtunnel_model::{Caption, ViewModel};

use crate::state::announcer::AnnouncementPart;
use crate::state::handle::PlayerHandle;
use crate::state::slices::now_ms;
use crate::widgets::translation::phrase;

/// The time after a press for which captions are announced during playback, in milliseconds. An app that
/// runs by itself never stops causing new ones.
const ATTENTION_MS: f64 = 15_000.0;
/// The same time in a figure with steady traffic, where only the answer to the press is announced. It counts
/// from the end of the press's commands.
const FIGURE_ATTENTION_MS: f64 = 3_000.0;
/// The number of live regions, which take turns. When Orca is busy, it skips all but a region's last change.
const REGIONS: usize = 8;

/// The invisible description of the stage.
#[component]
pub(crate) fn StageSummary() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let summary = Memo::new(move |_| player.model.read().stage.summary.clone());
    view! {
        <section class="unseen" aria-label="Stage summary">
            <p>{move || phrase(summary.get())}</p>
            <p>
                "The stage shows clusters, servers, streams and apps. Tab moves into it, "
                "arrow keys move between its parts, Enter selects one, M lists its actions. "
                "E explains one part after another, down to each message. "
                "Space plays and pauses, the left and right arrows step, and the question mark lists all keys."
            </p>
        </section>
    }
}

/// The invisible element through which the announcer speaks.
#[component]
pub(crate) fn LiveRegion() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    announce_captions(player);
    let latest = player.announcer.latest;
    let lesson_lang = player.lesson_lang();
    let lang = move || if latest.read().quotes_lesson { lesson_lang.get() } else { None };
    let region = move |index| {
        let text = move || {
            let latest = latest.get();
            (latest.number % REGIONS == index).then(|| phrase(latest.text))
        };
        view! { <div aria-live="polite">{text}</div> }
    };
    view! { <div class="unseen" lang=lang data-testid="live">{(0..REGIONS).map(region).collect_view()}</div> }
}

/// Announces the caption and the line below it, once the user has pressed something.
fn announce_captions(player: PlayerHandle) {
    let pressed_ms = StoredValue::new(None);
    // The last caption that was announced since that press: its event, and its text without numbers.
    let announced = StoredValue::new(None);
    let note_press = move |event: web_sys::Event| {
        let key = event.dyn_ref().map(web_sys::KeyboardEvent::key);
        if !matches!(key.as_deref(), Some("Tab" | "Shift" | "Control")) {
            pressed_ms.set_value(Some(now_ms()));
            announced.set_value(None);
        }
    };
    for name in ["click", "change", "submit", "keydown"] {
        // A press must be noted before it changes the caption.
        let capture = UseEventListenerOptions::default().capture(true);
        let _ =
            use_event_listener_with_options(window(), ev::Custom::new(name), note_press, capture);
    }
    let is_unattended = move |model: &ViewModel| {
        let limit_ms = if model.playback.can_pause { FIGURE_ATTENTION_MS } else { ATTENTION_MS };
        model.playback.playing
            && model.lesson.is_none()
            && pressed_ms.get_value().is_none_or(|ms| now_ms() - ms > limit_ms)
    };
    // The answer to a press may take long, as a timeout does.
    Effect::new(move || {
        let model = player.model.read();
        let is_answer_due = model.controls.as_ref().is_some_and(|controls| controls.is_running);
        if is_answer_due && model.playback.can_pause && !is_unattended(&model) {
            pressed_ms.set_value(Some(now_ms()));
        }
    });
    // The caption includes its event, so the same words about another event are announced again.
    let caption = Memo::new(move |before: Option<&Caption>| {
        let model = player.model.read();
        match (before, &model.details) {
            (Some(before), _) if is_unattended(&model) => before.clone(),
            (_, Some(details)) if !details.spans.is_empty() => details.clone(),
            _ => model.caption.clone(),
        }
    });
    Effect::new(move || {
        let text = caption.read().text();
        let wording = Some((caption.read().event, text.replace(char::is_numeric, "")));
        // A number that changes by itself in a running figure is no news.
        let is_repeated =
            player.model.read_untracked().playback.can_pause && announced.get_value() == wording;
        if pressed_ms.get_value().is_some() && !is_repeated {
            announced.set_value(wording);
            player.announcer.say(AnnouncementPart::Caption, &text);
        }
    });
    // Harm can take longer to begin than the answer to a press is waited for. It is told once per press.
    let harm = Memo::new(move |_| player.model.read().stage.harm_texts().join("\n"));
    let harm_told_for = StoredValue::new(None);
    Effect::new(move || {
        let text = harm.get();
        let model = player.model.read_untracked();
        let is_news = !text.is_empty() && pressed_ms.get_value() != harm_told_for.get_value();
        if is_news && model.playback.can_pause && is_unattended(&model) {
            harm_told_for.set_value(pressed_ms.get_value());
            player.announcer.say(AnnouncementPart::Harm, &text);
        }
    });
    let outlook = Memo::new(move |_| player.model.read().playback.outlook.clone());
    // A countdown is announced once, not every second.
    let wording = Memo::new(move |_| outlook.get().map(|text| text.replace(char::is_numeric, "")));
    Effect::new(move || {
        let text = wording.with(|_| outlook.get_untracked()).unwrap_or_default();
        if !is_unattended(&player.model.read_untracked()) {
            player.announcer.say(AnnouncementPart::Outlook, &text);
        }
    });
}
