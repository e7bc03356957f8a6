//! Zooming and panning by hand: with the wheel, by dragging, with two fingers, and with keys.

use leptos::prelude::*;
use web_sys::{KeyboardEvent, PointerEvent, WheelEvent};
use windtunnel_model::Point;
use windtunnel_stage::camera::Camera;

use super::zoom::{Motion, Zoom};
use crate::browser::dom::{capture_pointer, closest};

/// The distance from which a press is a drag and no click.
const DRAG_THRESHOLD: f64 = 6.0;
/// The distance by which a key pans.
const KEY_STEP: f64 = 80.0;
/// The pixels in a line of the wheel, and the most that one turn zooms by.
const WHEEL_LINE_PX: f64 = 20.0;
const MAX_WHEEL_ZOOM_PX: f64 = 25.0;

#[derive(Clone, Copy)]
struct Pointer {
    id: i32,
    /// The point of the window at which it last had an effect.
    at: Point,
}

/// The pointers that are down on the stage.
#[derive(Clone, Copy)]
pub(super) struct PanZoom {
    zoom: Zoom,
    pointers: StoredValue<Vec<Pointer>>,
    /// True once they have moved the picture.
    moving: StoredValue<bool>,
}

impl PanZoom {
    pub(super) fn new(zoom: Zoom) -> Self {
        Self { zoom, pointers: StoredValue::new(Vec::new()), moving: StoredValue::new(false) }
    }

    /// Remembers a pointer, and returns the number of those that are down.
    pub(super) fn on_down(self, event: &PointerEvent) -> usize {
        let mut pointers = self.pointers.write_value();
        if event.is_primary() {
            pointers.clear();
            self.moving.set_value(false);
        }
        let is_left_or_middle = event.button() <= 1;
        if is_left_or_middle && let Some(at) = self.zoom.pointer(event) {
            pointers.push(Pointer { id: event.pointer_id(), at });
        }
        pointers.len()
    }

    /// Forgets a pointer.
    pub(super) fn on_up(self, event: &PointerEvent) {
        self.pointers.write_value().retain(|pointer| pointer.id != event.pointer_id());
    }

    /// Pans with one pointer, and zooms with two. Returns whether it did.
    pub(super) fn on_move(self, event: &PointerEvent) -> bool {
        let id = event.pointer_id();
        let before = self.pointers.get_value();
        let Some(&Pointer { at: from, .. }) = before.iter().find(|pointer| pointer.id == id) else {
            return false;
        };
        let Some(to) = self.zoom.pointer(event) else { return false };
        if let Some(&Pointer { at: other, .. }) = before.iter().find(|pointer| pointer.id != id) {
            self.zoom.change(Motion::Instant, |view| view.pinched([from, other], [to, other]));
        } else if self.zoom.viewport.get_untracked().shows_all()
            || !self.moving.get_value() && from.distance(to) < DRAG_THRESHOLD
        {
            return false;
        } else {
            self.zoom.change(Motion::Instant, |view| {
                view.panned(Point::new(to.x - from.x, to.y - from.y))
            });
        }
        self.moving.set_value(true);
        if let Some(pointer) =
            self.pointers.write_value().iter_mut().find(|pointer| pointer.id == id)
        {
            pointer.at = to;
        }
        capture_pointer(event);
        true
    }

    /// Zooms with Ctrl, which is also how browsers report a pinch on a touchpad. Without it the wheel pans,
    /// unless it is needed to scroll a page.
    pub(super) fn on_wheel(self, event: &WheelEvent) {
        let unit =
            if event.delta_mode() == WheelEvent::DOM_DELTA_PIXEL { 1.0 } else { WHEEL_LINE_PX };
        let x = -event.delta_x() * unit;
        let y = -event.delta_y() * unit;
        if event.ctrl_key() || event.meta_key() {
            let Some(at) = self.zoom.pointer(event) else { return };
            self.zoom.change(Motion::Instant, |view| {
                view.zoomed((y.clamp(-MAX_WHEEL_ZOOM_PX, MAX_WHEEL_ZOOM_PX) / 100.0).exp(), at)
            });
        } else if self.zoom.viewport.get_untracked().shows_all() || page_scrolls(event) {
            return;
        } else {
            self.zoom.change(Motion::Instant, |view| view.panned(Point::new(x, y)));
        }
        event.prevent_default();
    }

    /// Zooms with +, - and 0, and pans with Shift and an arrow.
    pub(super) fn on_key(self, event: &KeyboardEvent) {
        if event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        let pans = event.shift_key() && !self.zoom.viewport.get_untracked().shows_all();
        let pan = |x: f64, y: f64| {
            self.zoom.change(Motion::Animated, |view| view.panned(Point::new(x, y)))
        };
        match event.key().as_str() {
            "+" | "=" => self.zoom.change(Motion::Animated, |view| view.stepped(true)),
            "-" => self.zoom.change(Motion::Animated, |view| view.stepped(false)),
            "0" => self.zoom.change(Motion::Animated, |_| Camera::FIT),
            "ArrowLeft" if pans => pan(KEY_STEP, 0.0),
            "ArrowRight" if pans => pan(-KEY_STEP, 0.0),
            "ArrowUp" if pans => pan(0.0, KEY_STEP),
            "ArrowDown" if pans => pan(0.0, -KEY_STEP),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    }
}

/// Returns whether the stage is in a page that scrolls, or embedded in one that may.
fn page_scrolls(event: &WheelEvent) -> bool {
    let is_long = |part: &web_sys::Element| part.scroll_height() > part.client_height() + 1;
    let mut around =
        std::iter::successors(closest(event, ".stage__window"), |part| part.parent_element());
    closest(event, ".embed").is_some() || around.any(|part| is_long(&part))
}
