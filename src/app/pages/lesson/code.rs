//! The code panel: the calls of this step, with the real names and values. With the details, a step without
//! calls shows the last one that was made.

use leptos::prelude::*;

use super::{Opened, Shown};
use crate::app::erased::{Memo, reactive_attr, view};
use crate::app::panels::code::{WIDE, calls, languages, listings};
use crate::app::state::handle::Ctx;

/// The code of this step.
#[component]
pub(super) fn CodePanel(
    /// The lesson.
    lesson: Shown,
) -> impl IntoView {
    let ctx = expect_context::<Ctx>();
    let opened = expect_context::<Opened>();
    let calls = calls(ctx);
    let codes = Memo::new(move |_| {
        let codes = lesson.get().map(|view| view.code.clone()).unwrap_or_default();
        if codes.is_empty() && opened.details.get() {
            return calls.get().action.into_iter().collect();
        }
        codes
    });
    view! {
        <section class="sheet code-card" aria-label="The calls as code" data-testid="code" hidden=reactive_attr(move || codes.with(Vec::is_empty))>
            <p class="your-turn">"As code"</p>
            {languages(ctx)}
            {listings(ctx, codes, WIDE)}
        </section>
    }
}
