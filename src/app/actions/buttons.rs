//! The actions that a thing offers, as buttons: the usual ones at once, the others on request.

use leptos::prelude::*;

use crate::view::Entity;
use crate::view::actions::table::Offer;

use crate::app::erased::{on_click, view};
use crate::app::state::handle::Ctx;
use crate::app::state::overlays::Tools;
use crate::app::widgets::icon::Icon;

/// The number of buttons that are always shown.
const USUAL: usize = 4;

/// Returns the buttons of a thing.
pub(crate) fn offers(ctx: Ctx, entity: &Entity) -> AnyView {
    let mut usual = Vec::new();
    for (label, offer) in ctx.offers(entity) {
        usual.push(button(ctx, label, offer, entity));
    }
    if usual.is_empty() {
        return ().into_any();
    }
    let more = usual.split_off(usual.len().min(USUAL));
    let more = (!more.is_empty()).then(|| {
        view! {
            <details class="offers__more">
                <summary>"More"</summary>
                <div class="insp__faults">{more}</div>
            </details>
        }
    });
    view! {
        <div class="offers" role="group" aria-label="Commands" data-testid="offers">
            {usual}
            {more}
        </div>
    }
}

/// Returns the button of an action.
pub(crate) fn button(ctx: Ctx, label: String, offer: Offer, entity: &Entity) -> AnyView {
    let tools = expect_context::<Tools>();
    let entity = entity.clone();
    view! {
        <button type="button" class="btn" on:click=on_click(move |_| tools.take(ctx, offer, &entity))>
            {Icon::of_offer(offer.line).view()}
            <span>{label}</span>
        </button>
    }
}
