//! Keeps a draft that has frozen its tab from freezing the editor again. The browser's storage names the
//! draft that is being checked, until its preview runs or the page is left. A frozen tab does neither.

use gloo_timers::future::TimeoutFuture;
use leptos::ev;
use leptos::prelude::*;
use leptos_use_event_listener::use_event_listener;
use web_sys::HtmlIFrameElement;
use windtunnel_engine::kernel::Digest;

use crate::browser::dom::query;
use crate::browser::storage::Area;

const KEY: &str = "windtunnel.v2.unfinished-preview";
/// The time for which a preview must run before it counts as finished, in milliseconds.
const RUN_MS: u32 = 1_500;

/// Holds back the check and the preview of a draft that did not finish last time.
#[derive(Clone, Copy)]
pub(super) struct FreezeGuard {
    /// True until the author asks for them.
    pub(super) is_holding: RwSignal<bool>,
}

impl FreezeGuard {
    /// Creates the guard of an editor that opens with this text.
    pub(super) fn new(text: &str) -> Self {
        let is_holding = RwSignal::new(is_marked(text));
        let _ = use_event_listener(window(), ev::pagehide, move |_| {
            if !is_holding.get_untracked() {
                Area::Browser.remove(KEY);
            }
        });
        Self { is_holding }
    }

    /// Draws the notice with the button that lets go of the draft.
    pub(super) fn notice(self) -> impl IntoView {
        view! {
            <Show when=move || self.is_holding.get()>
                <p class="notice">
                    "The preview of this draft did not finish last time. You can edit the text first."
                    <button type="button" class="btn pri" on:click=move |_| self.is_holding.set(false)>
                        "Check and preview it"
                    </button>
                </p>
            </Show>
        }
    }
}

/// Notes that the check of a text begins. Without storage there is no draft to return to either.
pub(super) fn mark(text: &str) {
    let _ = Area::Browser.write(KEY, &digest(text));
}

/// Removes the mark of a text once its preview, if it has one, has run for a moment.
pub(super) async fn unmark_after_preview(text: &str) {
    while is_preview_loading() && is_marked(text) {
        TimeoutFuture::new(RUN_MS).await;
    }
    TimeoutFuture::new(RUN_MS).await;
    if is_marked(text) {
        Area::Browser.remove(KEY);
    }
}

fn is_preview_loading() -> bool {
    let frame = query::<HtmlIFrameElement>(".write__shown iframe");
    let root = frame.and_then(|frame| frame.content_document()?.document_element());
    root.is_some_and(|root| {
        !root.has_attribute("data-started") && !root.has_attribute("data-failed")
    })
}

fn is_marked(text: &str) -> bool {
    Area::Browser.read(KEY) == Some(digest(text))
}

fn digest(text: &str) -> u64 {
    let mut digest = Digest::new(0);
    digest.bytes(text.as_bytes());
    digest.value()
}
