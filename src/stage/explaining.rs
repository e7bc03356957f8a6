//! The tooltip of a playground's stage. It appears when the pointer rests, so that it does not get in the way
//! of selecting and dragging.

use leptos::ev;
use leptos::prelude::*;
use leptos_use_event_listener::use_event_listener;
use web_sys::PointerEvent;
use windtunnel_model::Explanation;
use windtunnel_panels::explain::Pointer;
use windtunnel_player::PlayerCommand;

use super::zoom::Zoom;
use crate::browser::dom::closest;
use crate::state::handle::PlayerHandle;
use crate::widgets::definition::{DELAY, HOVERED};
use crate::widgets::part_tooltip::{Fit, tooltip};

/// The selector of the buttons on the stage that have a title.
const TITLED: &str = "[data-press], [data-switch], [data-fold]";

/// Explains the part of the stage below a resting pointer.
#[component]
pub(super) fn PartTooltip(zoom: Zoom, explanation: Memo<Option<Explanation>>) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let timer = StoredValue::new(None::<TimeoutHandle>);
    let ask = move |pointer| player.dispatch(PlayerCommand::Ask(pointer));
    let cancel = move || {
        if let Some(timer) = timer.try_get_value().flatten() {
            timer.clear();
        }
    };
    let close = move || {
        cancel();
        if explanation.read_untracked().is_some() {
            ask(Pointer::Away);
        }
    };
    let on_move = move |event: PointerEvent| {
        // An audience needs no tooltips, and a finger selects.
        let is_unwanted = player.presenting.get_untracked()
            || event.pointer_type() == "touch"
            || event.buttons() != 0
            || closest(&event, HOVERED).is_some()
            || closest(&event, TITLED).is_some();
        let Some(point) = zoom.place(&event) else { return };
        if is_unwanted {
            close();
        } else if explanation.read_untracked().is_some() {
            ask(Pointer::At(point));
        } else {
            cancel();
            timer.set_value(set_timeout_with_handle(move || ask(Pointer::At(point)), DELAY).ok());
        }
    };
    let _ = use_event_listener(zoom.svg, ev::pointermove, on_move);
    let _ = use_event_listener(zoom.svg, ev::pointerleave, move |_| close());
    let _ = use_event_listener(zoom.svg, ev::pointerdown, move |_| close());
    let _ = use_event_listener(document(), ev::keydown, move |_| close());
    on_cleanup(cancel);
    move || {
        let explanation = explanation.get()?;
        let fit = Fit::new(&*zoom.svg.get_untracked()?, zoom.viewport.read().visible);
        Some(tooltip(explanation, fit))
    }
}
