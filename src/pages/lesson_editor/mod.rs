//! *Write a lesson*: an editor, the checker's findings, and beside them the preview, the guide to the format,
//! and the ways to publish.

pub(super) mod drafts;
mod editor;
mod guide;
pub(super) mod package;
mod publish;
mod start_from;
mod test_check;

use gloo_timers::future::TimeoutFuture;
use leptos::html::{Iframe, Textarea};
use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_lesson::page;
use windtunnel_lesson::playground;
use windtunnel_lesson::third_party::{Audience, Verdict, link};
use windtunnel_player::lesson_editor;

use super::header::{Brand, ThemeButton};
use crate::browser::read_file::allow_drop;
use crate::browser::theme::Theme;
use crate::browser::url_options::site_url;
use crate::state::review::{Interrupted, Reviewer};
use crate::widgets::tabs::{Tabs, tab_id};
use crate::widgets::translation::phrase;
use drafts::{DraftButtons, DraftStore};
use editor::{Editor, Findings};
use guide::Guide;
use publish::Publish;

/// The pause in typing after which the draft is checked, in milliseconds.
const PAUSE_MS: u32 = 500;
const PREVIEW: &str = "Preview";
const FORMAT: &str = "Format";
const PUBLISH: &str = "Publish";
const TABS: &[&str] = &[PREVIEW, FORMAT, PUBLISH];

#[component]
pub(super) fn WritePage(theme: RwSignal<Theme>) -> impl IntoView {
    document().set_title("Write a lesson · Windtunnel");
    let store = DraftStore::new();
    store.open_linked();
    store.guard_unsaved();
    let text = store.text;
    let field = NodeRef::<Textarea>::new();
    let reviewer = Reviewer::default();
    // None before the first review, and if the last one was stopped.
    let verdict = RwSignal::new(None::<Verdict>);
    // The fragment with the last text that could be played.
    let playable = RwSignal::new(None::<String>);
    let check = move |text: String| {
        spawn_local(async move {
            let new_verdict = match reviewer.review(&text, Audience::Author).await {
                Ok(verdict) => Some(verdict),
                Err(Interrupted::Stopped) => None,
                Err(Interrupted::Replaced) => return,
            };
            let focused = field.get_untracked().filter(|field| field.matches(":focus") == Ok(true));
            let caret = focused.and_then(|field| field.selection_start().ok()?).unwrap_or(0);
            if let Some(step) = new_verdict
                .as_ref()
                .and_then(|new_verdict| lesson_editor::step_at(new_verdict, &text, caret))
            {
                playable.set(Some(link::encode(&text, step)));
            }
            verdict.set(new_verdict);
        });
    };
    Effect::new(move |before: Option<()>| {
        let typed = text.get();
        spawn_local(async move {
            TimeoutFuture::new(before.map_or(0, |()| PAUSE_MS)).await;
            if text.get_untracked() == typed {
                check(typed);
            }
        });
    });
    let is_playground = Memo::new(move |_| playground::is_playground(&text.read()));
    let tab = RwSignal::new(PREVIEW);
    let is_hidden = move |name: &'static str| move || tab.get() != name;
    view! {
        <div class="write" on:dragover=allow_drop on:drop=move |event| store.take_dropped(&event)>
            <header class="header">
                <Brand/>
                <h1>
                    {move || phrase(if is_playground.get() { "Write a playground" } else { "Write a lesson" })}
                </h1>
                <span class="spacer"></span>
                <ThemeButton theme/>
            </header>
            <main class="write__main">
                <section class="write__draft" aria-label="Draft">
                    <DraftButtons store/>
                    <Editor store field verdict/>
                    <Findings field verdict reviewer/>
                </section>
                <section class="write__beside" aria-label="Preview and help">
                    <Tabs label="Beside the draft" names=TABS selected=tab/>
                    <div role="tabpanel" aria-labelledby=tab_id(PREVIEW) hidden=is_hidden(PREVIEW)>
                        <Preview playable theme/>
                    </div>
                    <div class="guide" role="tabpanel" tabindex="0" aria-labelledby=tab_id(FORMAT) hidden=is_hidden(FORMAT)>
                        <Guide is_playground/>
                    </div>
                    <div class="guide" role="tabpanel" aria-labelledby=tab_id(PUBLISH) hidden=is_hidden(PUBLISH)>
                        {move || (tab.get() == PUBLISH).then(|| view! { <Publish store verdict/> })}
                    </div>
                </section>
            </main>
        </div>
    }
    .into_any()
}

/// The lesson in a frame, as learners get it. Only the fragment changes with the text, so the engine in the
/// frame loads once.
#[component]
fn Preview(playable: RwSignal<Option<String>>, theme: RwSignal<Theme>) -> impl IntoView {
    let frame = NodeRef::<Iframe>::new();
    Effect::new(move || {
        let frame_window = frame.get().and_then(|frame| frame.content_window());
        let (Some(frame_window), Some(fragment)) = (frame_window, playable.get()) else { return };
        let site = site_url();
        let page = page::EMBED;
        let theme = theme.get();
        // Changing the frame's `src` would add to the browser's history.
        let _ = frame_window
            .location()
            .replace(&format!("{site}{page}?embed=1&start=auto&theme={theme}{fragment}"));
    });
    let is_empty = move || playable.read().is_none();
    view! {
        <p class="write__empty quiet" hidden=move || !is_empty()>"The preview appears once the lesson can be played."</p>
        <iframe class="write__preview" title="Preview of your lesson" node_ref=frame hidden=is_empty></iframe>
    }
}
