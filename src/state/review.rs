//! Runs the review of a third-party lesson in slices: the page stays responsive, and it can be stopped.

use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use leptos::task::spawn_local;

use windtunnel_lesson::third_party::{Audience, Review, Verdict};

/// The time of work after which the browser gets its turn, in milliseconds.
const SLICE_MS: f64 = 15.0;

/// Runs one review at a time.
#[derive(Clone, Copy)]
pub(crate) struct Reviewer {
    /// The progress in percent, while a review runs.
    pub(crate) percent: RwSignal<Option<usize>>,
    /// The number of reviews that were started.
    started: StoredValue<u64>,
}

impl Reviewer {
    /// Creates one that is idle.
    pub(crate) fn new() -> Self {
        Self { percent: RwSignal::new(None), started: StoredValue::new(0) }
    }

    /// Starts a review in place of the running one, which is dropped. `done` gets the verdict, or none if the
    /// review is stopped.
    pub(crate) fn start(
        self,
        text: String,
        audience: Audience,
        done: impl FnOnce(Option<Verdict>) + 'static,
    ) {
        self.started.update_value(|started| *started += 1);
        let number = self.started.get_value();
        self.percent.set(Some(0));
        spawn_local(async move {
            // Building the world and opening the lesson take longest, so each has a turn of its own.
            let mut running = None;
            let mut is_over = false;
            loop {
                TimeoutFuture::new(0).await;
                if self.started.try_get_value() != Some(number) {
                    return;
                }
                if self.percent.get_untracked().is_none() {
                    return done(None);
                }
                match &mut running {
                    None => running = Some(Review::new(&text, audience)),
                    Some(review) if !is_over => {
                        is_over = !run_slice(review);
                        self.percent.set(Some(review.percent()));
                    }
                    Some(_) => {
                        self.percent.set(None);
                        return done(running.map(Review::finish));
                    }
                }
            }
        });
    }

    /// Stops the running review.
    pub(crate) fn stop(self) {
        self.percent.set(None);
    }

    /// Draws the progress and the button that stops it, while a review runs.
    pub(crate) fn view(self) -> impl IntoView {
        let is_running = Memo::new(move |_| self.percent.get().is_some());
        let percent = move || self.percent.get().unwrap_or(0).to_string();
        move || {
            is_running.get().then(|| {
                view! {
                    <p class="reviewing">
                        <label>"Checking the lesson " <progress max="100" value=percent></progress></label>
                        <button type="button" class="btn" on:click=move |_| self.stop()>"Stop"</button>
                    </p>
                }
            })
        }
    }
}

/// Works for the time of a slice. Returns false if the review is over.
fn run_slice(review: &mut Review) -> bool {
    let Some(clock) = window().performance() else { return review.advance() };
    let end = clock.now() + SLICE_MS;
    while review.advance() {
        if clock.now() >= end {
            return true;
        }
    }
    false
}
