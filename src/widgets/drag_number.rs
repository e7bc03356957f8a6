//! Numbers that change when they are dragged sideways.

use std::cell::Cell;
use std::rc::Rc;

use leptos::prelude::*;
use web_sys::PointerEvent;

use crate::browser::dom::capture_pointer;

/// The distance of one step, in pixels.
const STEP_PX: i32 = 12;

#[derive(Clone, Copy)]
struct Press {
    /// The x at which the pointer was pressed, in pixels.
    from: i32,
    /// The steps so far; none until it is a drag.
    steps: Option<i32>,
}

/// Wraps a number. While it is dragged, `on_drag` gets the number of steps since the drag began; in the end
/// it gets the same number and true. That number is 0 if the pointer has returned.
pub(crate) fn drag_number(
    number: impl IntoView + 'static,
    on_drag: impl Fn(i32, bool) + 'static,
) -> impl IntoView {
    let press = Cell::new(None::<Press>);
    let on_pointer = Rc::new(move |event: PointerEvent| match press.get() {
        _ if event.type_() == "pointerdown" => {
            press.set(Some(Press { from: event.client_x(), steps: None }))
        }
        // The button may have been released elsewhere.
        Some(Press { from, steps: before }) if event.buttons() != 0 => {
            let steps = (event.client_x() - from) / STEP_PX;
            if steps != before.unwrap_or(0) {
                press.set(Some(Press { from, steps: Some(steps) }));
                capture_pointer(&event);
                event.prevent_default();
                on_drag(steps, false);
            }
        }
        drag => {
            press.set(None);
            if let Some(Press { steps: Some(steps), .. }) = drag {
                on_drag(steps, true);
            }
        }
    });
    let on_pointer = || {
        let on_pointer = Rc::clone(&on_pointer);
        move |event| on_pointer(event)
    };
    view! {
        <span
            class="drag"
            title="Drag sideways to change"
            on:pointerdown=on_pointer()
            on:pointermove=on_pointer()
            on:pointerup=on_pointer()
            on:pointercancel=on_pointer()
        >
            {number}
        </span>
    }
}
