//! Opens playgrounds, links, saved work and lessons beside the stage, with their progress and a button that
//! stops it.

use js_sys::Date;
use leptos::prelude::*;
use windtunnel_model::{Busy, rounded};
use windtunnel_player::{OpenError, Opened, Opening, SessionSource};

use super::slices::{now_ms, pause, work_briefly, yield_to_browser};
use crate::widgets::translation::phrase;

/// The time after which the progress is shown, in milliseconds.
const PROGRESS_DELAY_MS: f64 = 300.0;

/// Opens one thing after the other.
#[derive(Clone, Copy, Default)]
pub(crate) struct Opener {
    /// The opening in progress.
    current: StoredValue<Option<Opening>, LocalStorage>,
    /// Its progress, once it takes a while.
    progress: RwSignal<Option<Busy>>,
}

impl Opener {
    /// Opens something. If the user stops that, the result has the run so far, if there is any.
    pub(crate) async fn open(self, source: SessionSource) -> Result<Opened, OpenError> {
        while self.current.with_value(Option::is_some) {
            pause().await;
        }
        // The clock is read at every step, and `Date.now` is the cheapest clock to reach from here.
        self.current.set_value(Some(Opening::new(source).with_clock(|| Date::now() as u64)));
        let show_progress_at = now_ms() + PROGRESS_DELAY_MS;
        loop {
            let slice = || self.current.try_update_value(|it| it.as_mut()?.run_slice()).flatten();
            if let Some(result) = work_briefly(slice) {
                self.current.set_value(None);
                self.progress.set(None);
                // Drawing the result takes a while too, so the browser gets a turn first.
                yield_to_browser().await;
                return result;
            }
            if now_ms() >= show_progress_at {
                self.progress.set(self.current.with_value(|it| it.as_ref().map(Opening::progress)));
            }
            yield_to_browser().await;
        }
    }

    /// Makes the opening in progress end soon.
    pub(crate) fn stop(self) {
        if let Some(opening) = self.current.read_value().as_ref() {
            opening.stop();
        }
    }

    /// Draws the progress. It lies above the still, which covers the page until that has a world.
    pub(crate) fn view(self) -> impl IntoView {
        progress_view(self.progress.into(), "busy opening", move || self.stop())
    }
}

/// Draws long work while there is any, with a button that stops it. The button stays while the progress
/// changes, so that it can be pressed.
pub(crate) fn progress_view(
    busy: Signal<Option<Busy>>,
    class: &'static str,
    stop: impl Fn() + Copy + Send + Sync + 'static,
) -> impl IntoView {
    let what = Memo::new(move |_| busy.read().as_ref().map(|busy| busy.what.clone()));
    let done = move || Some(rounded(busy.read().as_ref()?.done?, 3).to_string());
    view! {
        <Show when=move || what.read().is_some()>
            <p class=class role="status">
                {move || what.get().map(phrase)}
                <progress max="1" value=done aria-label=what></progress>
                <button type="button" class="btn" on:click=move |_| stop()>"Stop"</button>
            </p>
        </Show>
    }
}
