//! Runs the review of a third-party lesson in slices: the page stays responsive, and it can be stopped.

use leptos::prelude::*;

use windtunnel_lesson::third_party::{Audience, Review, ReviewVerdict};

use super::slices::{work_briefly, yield_to_browser};

/// The reason why a review has no verdict.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Interrupted {
    /// The user has stopped it.
    Stopped,
    /// Another review has begun.
    Replaced,
}

/// Runs one review at a time.
#[derive(Clone, Copy, Default)]
pub(crate) struct Reviewer {
    /// The progress in percent, while a review runs.
    pub(crate) percent: RwSignal<Option<usize>>,
    /// The number of reviews that were started.
    started: StoredValue<u64>,
}

impl Reviewer {
    /// Reviews a text in place of the running review.
    pub(crate) async fn review(
        self,
        text: &str,
        audience: Audience,
    ) -> Result<ReviewVerdict, Interrupted> {
        self.started.update_value(|started| *started += 1);
        let review_number = self.started.get_value();
        self.percent.set(Some(0));
        yield_to_browser().await;
        let mut review = Review::new(text, audience);
        let mut is_finished = false;
        loop {
            yield_to_browser().await;
            if self.started.try_get_value() != Some(review_number) {
                return Err(Interrupted::Replaced);
            }
            if self.percent.get_untracked().is_none() {
                return Err(Interrupted::Stopped);
            }
            if is_finished {
                self.percent.set(None);
                return Ok(review.finish());
            }
            is_finished = work_briefly(|| (!review.advance()).then_some(())).is_some();
            self.percent.set(Some(review.percent()));
        }
    }

    /// Draws the progress and the button that stops it, while a review runs.
    pub(crate) fn view(self) -> impl IntoView {
        let percent = move || self.percent.get().unwrap_or(0).to_string();
        view! {
            <Show when=move || self.percent.get().is_some()>
                <p class="reviewing">
                    <label>"Checking the file " <progress max="100" value=percent></progress></label>
                    <button type="button" class="btn" on:click=move |_| self.percent.set(None)>"Stop"</button>
                </p>
            </Show>
        }
    }
}
