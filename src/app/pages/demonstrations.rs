//! The demonstrations on the start page: short lessons without tasks, which open in the mode for talks.

use leptos::prelude::*;

use super::lesson_cards::link_card;
use crate::app::state::catalog;

/// The demonstrations as cards with links.
#[component]
pub(crate) fn Demonstrations() -> impl IntoView {
    let list = LocalResource::new(catalog::demonstrations);
    move || match list.get() {
        None => view! { <p class="quiet" role="status">"Loading…"</p> }.into_any(),
        Some(Err(why)) => view! { <p class="lessons__trouble" role="alert">{why}</p> }.into_any(),
        Some(Ok(all)) => {
            let card = |entry| link_card(entry, "card", "&present=1", None);
            view! { <ul class="cards">{all.into_iter().map(card).collect_view()}</ul> }.into_any()
        }
    }
}
