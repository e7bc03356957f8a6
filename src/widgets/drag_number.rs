//! Numbers that change when they are dragged sideways.

use std::cell::Cell;
use std::rc::Rc;

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::PointerEvent;

/// The distance of one step, in pixels.
const STEP: i32 = 12;

/// Wraps a number. While it is dragged, `turn` gets the number of steps since the drag began; in the end it
/// gets the same number and true. That number is 0 if the pointer has returned.
pub(crate) fn drag_number(
    number: impl IntoView + 'static,
    turn: impl Fn(i32, bool) + 'static,
) -> impl IntoView {
    // The place where the pointer was pressed, and the steps so far once it is a drag.
    let began = Cell::new(None::<(i32, Option<i32>)>);
    let on = Rc::new(move |event: PointerEvent| match began.get() {
        _ if event.type_() == "pointerdown" => began.set(Some((event.client_x(), None))),
        // The button may have been released elsewhere.
        Some((from, before)) if event.buttons() != 0 => {
            let steps = (event.client_x() - from) / STEP;
            if steps != before.unwrap_or(0) {
                began.set(Some((from, Some(steps))));
                // From now on it is a drag, also beside the number.
                let wrapper = event.current_target().and_then(|on| on.dyn_into().ok());
                let _ =
                    wrapper.map(|on: web_sys::Element| on.set_pointer_capture(event.pointer_id()));
                event.prevent_default();
                turn(steps, false);
            }
        }
        drag => {
            began.set(None);
            if let Some((_, Some(steps))) = drag {
                turn(steps, true);
            }
        }
    });
    let on = || {
        let on = Rc::clone(&on);
        move |event| on(event)
    };
    view! {
        <span
            class="drag"
            title="Drag sideways to change"
            on:pointerdown=on()
            on:pointermove=on()
            on:pointerup=on()
            on:pointercancel=on()
        >
            {number}
        </span>
    }
}
