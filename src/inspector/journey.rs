//! The journey of the selected message: where it has been. The list is the text alternative of
//! what lights up on the stage.

use leptos::prelude::*;
use windtunnel_model::JourneyRow;

use crate::actions::follow::follow_button;
use crate::actions::names::named_phrase;
use crate::state::handle::PlayerHandle;

#[component]
pub(super) fn Journey() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let journey = Memo::new(move |_| player.model.read().journey.clone());
    let rows = Memo::new(move |_| journey.get().map(|it| it.rows.clone()).unwrap_or_default());
    view! {
        <Show when=move || journey.read().is_some()>
            <section class="journey" aria-label="Journey">
                <div class="journey__head"><h3>"Journey"</h3>{follow_button(player)}</div>
                <ol>{move || rows.with(|rows| list(player, rows))}</ol>
                <p class="quiet" hidden=move || journey.get().is_none_or(|it| !it.is_partial)>
                    "In a run this long, some deliveries may be missing from the list."
                </p>
            </section>
        </Show>
    }
    .into_any()
}

fn list(player: PlayerHandle, rows: &[JourneyRow]) -> impl IntoView + use<> {
    let current = rows.iter().rposition(|row| !row.is_ahead);
    let item = |(n, row): (usize, &JourneyRow)| {
        view! {
            <li class:ahead=row.is_ahead aria-current=(current == Some(n)).then_some("step")>
                {named_phrase(player, row.caption.text())}
                <span class="journey__time" translate="no">{row.after.clone()}</span>
            </li>
        }
    };
    rows.iter().enumerate().map(item).collect_view()
}
