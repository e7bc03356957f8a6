//! The texts for screen readers: a description of the scene, and polite announcements of what happens.

use leptos::prelude::*;

use crate::app::erased::{Memo, reactive_view, view};
use crate::app::state::handle::Ctx;

/// The summary and the live region; both invisible.
#[component]
pub(crate) fn Live() -> impl IntoView {
    let ctx = expect_context::<Ctx>();
    let summary = Memo::new(move |_| ctx.frame.read().stage.summary.clone());
    let said = Memo::new(move |_| ctx.frame.read().announcement.clone());
    view! {
        <section class="unseen" aria-label="Scene summary">
            <p>{reactive_view(move || summary.get())}</p>
            <p>
                "The play area shows clusters, servers, streams and apps. Tab moves into it, "
                "arrow keys move between its parts, Enter selects one, M lists its actions. "
                "Space plays and pauses, the left and right arrows step, and the question mark lists all keys."
            </p>
        </section>
        <div class="unseen" role="status" aria-live="polite" data-testid="live">
            {reactive_view(move || said.get().text)}
        </div>
    }
}
