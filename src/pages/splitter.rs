//! The edge between the stage and the open drawer, which is dragged or moved with the arrow keys.

use leptos::prelude::*;

use crate::browser::dom::query;
use crate::state::panels::Panels;

/// The minimum and maximum height of a tab's contents, in percent of the window's.
const HEIGHTS: [f64; 2] = [12.0, 70.0];

/// The minimum and maximum width of a tab's contents, in percent of the window's.
const WIDTHS: [f64; 2] = [30.0, 60.0];
/// The change of the size by an arrow key, in percent of the window's.
const KEY_STEP: f64 = 5.0;

/// The pointer's place and the tab's size when a drag began, in percent of the window.
#[derive(Clone, Copy)]
struct DragStart {
    place: f64,
    size: f64,
}

#[component]
pub(super) fn Splitter(
    /// The height of the open tab, in percent of the window's.
    height: Memo<u8>,
    /// True if the drawer is beside the stage: then its width changes.
    is_beside: bool,
) -> impl IntoView {
    let panels = expect_context::<Panels>();
    let [min_size, max_size] = if is_beside { WIDTHS } else { HEIGHTS };
    let resize = move |percent: f64| {
        let size = percent.round().clamp(min_size, max_size) as u8;
        if is_beside { panels.width.set(size) } else { panels.height.set(Some(size)) }
    };
    let length = move |element: web_sys::Element| {
        if is_beside { element.client_width() } else { element.client_height() }
    };
    let percent = move |pixels: i32| {
        100.0 * f64::from(pixels)
            / f64::from(document().document_element().map_or(1, length).max(1))
    };
    // The size on the screen is less than the chosen size if the stage has no more room to give.
    let shown_size = move || percent(query(".drawer__panel").map_or(0, length));
    let place = move |event: &web_sys::PointerEvent| {
        percent(if is_beside { event.client_x() } else { event.client_y() })
    };
    let drag_start = StoredValue::new(None::<DragStart>);
    let begin = move |event: web_sys::PointerEvent| {
        drag_start.set_value(Some(DragStart { place: place(&event), size: shown_size() }));
        let _ = event_target::<web_sys::Element>(&event).set_pointer_capture(event.pointer_id());
    };
    let drag = move |event: web_sys::PointerEvent| {
        if let Some(start) = drag_start.get_value() {
            resize(start.size + start.place - place(&event));
        }
    };
    let on_key = move |event: web_sys::KeyboardEvent| {
        resize(match event.key().as_str() {
            "ArrowUp" | "ArrowLeft" => shown_size() + KEY_STEP,
            "ArrowDown" | "ArrowRight" => shown_size() - KEY_STEP,
            "Home" => min_size,
            "End" => max_size,
            _ => return,
        });
        event.prevent_default();
    };
    view! {
        <div
            class="drawer__splitter"
            role="separator"
            tabindex="0"
            aria-label=if is_beside { "Drawer width" } else { "Drawer height" }
            aria-orientation=is_beside.then_some("vertical")
            aria-valuemin=min_size.to_string()
            aria-valuemax=max_size.to_string()
            aria-valuenow=move || if is_beside { panels.width.get() } else { height.get() }.to_string()
            on:pointerdown=begin
            on:pointermove=drag
            on:pointerup=move |_| drag_start.set_value(None)
            on:pointercancel=move |_| drag_start.set_value(None)
            on:keydown=on_key
        ></div>
    }
}
