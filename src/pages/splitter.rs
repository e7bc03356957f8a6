//! The edge between the stage and the open drawer, which is dragged, clicked or moved with the arrow keys.

use leptos::prelude::*;

use crate::browser::dom::{capture_pointer, query};
use crate::state::panels::Panels;

/// The minimum and maximum height of a tab's contents, in percent of the window's.
const HEIGHTS: [f64; 2] = [12.0, 70.0];

/// The minimum and maximum width of a tab's contents, in percent of the window's.
const WIDTHS: [f64; 2] = [30.0, 60.0];
/// The change of the size by an arrow key, in percent of the window's.
const KEY_STEP: f64 = 5.0;
/// The same for a click.
const CLICK_STEP: f64 = 15.0;
/// The distance from which a press is a drag and no click, in percent of the window.
const DRAG_THRESHOLD: f64 = 1.0;

/// The pointer's place and the tab's size when a drag began, in percent of the window.
#[derive(Clone, Copy)]
struct DragStart {
    place: f64,
    size: f64,
    has_moved: bool,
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
    let chosen_size = move || if is_beside { panels.width.get() } else { height.get() };
    // The size on the screen is less than the chosen size if the stage has no more room to give.
    let shown_size = move || percent(query(".drawer__panel").map_or(0, length));
    let place = move |event: &web_sys::PointerEvent| {
        percent(if is_beside { event.client_x() } else { event.client_y() })
    };
    let drag_start = StoredValue::new(None::<DragStart>);
    let begin = move |event: web_sys::PointerEvent| {
        let start = DragStart { place: place(&event), size: shown_size(), has_moved: false };
        drag_start.set_value(Some(start));
        capture_pointer(&event);
    };
    let drag = move |event: web_sys::PointerEvent| {
        let Some(start) = drag_start.get_value() else { return };
        let distance = start.place - place(&event);
        if start.has_moved || distance.abs() >= DRAG_THRESHOLD {
            drag_start.set_value(Some(DragStart { has_moved: true, ..start }));
            resize(start.size + distance);
        }
    };
    // For those who cannot drag, each click enlarges the drawer, until it starts again at its smallest.
    let end = move |event: web_sys::PointerEvent| {
        let Some(start) = drag_start.write_value().take() else { return };
        if !start.has_moved && event.button() == 0 {
            let size = f64::from(chosen_size());
            let is_largest = size >= max_size || start.size + KEY_STEP < size;
            resize(if is_largest { min_size } else { size + CLICK_STEP });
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
            title="Drag or click to resize"
            aria-orientation=is_beside.then_some("vertical")
            aria-valuemin=min_size.to_string()
            aria-valuemax=max_size.to_string()
            aria-valuenow=move || chosen_size().to_string()
            on:pointerdown=begin
            on:pointermove=drag
            on:pointerup=end
            on:pointercancel=move |_| drag_start.set_value(None)
            on:keydown=on_key
        ></div>
    }
}
