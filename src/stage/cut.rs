//! Drawing a cut over the stage, from pressing the pointer to releasing it.

use leptos::prelude::*;
use wasm_bindgen::JsCast;

use windtunnel_engine::world::Input;
use windtunnel_engine::world::faults::partition;
use windtunnel_view::actions::cut;
use windtunnel_view::model::{Point, Stage as Picture};

use super::zoom::Zoom;
use crate::state::handle::PlayerHandle;
use crate::state::overlays::Overlays;

/// A straight line, in the coordinates of the stage.
#[derive(Clone, Copy)]
pub(super) struct Segment {
    pub(super) from: Point,
    pub(super) to: Point,
}

/// The line that is being drawn, if there is one.
pub(super) type Line = RwSignal<Option<Segment>>;

/// Begins a line where the pointer is pressed, if a cut is to be drawn.
pub(super) fn begin(event: &web_sys::PointerEvent, overlays: Overlays, line: Line, zoom: Zoom) {
    if !overlays.cutting.get_untracked() {
        return;
    }
    if let Some(at) = zoom.place(event) {
        line.set(Some(Segment { from: at, to: at }));
        event.prevent_default();
        let stage = event.current_target().and_then(|t| t.dyn_into::<web_sys::Element>().ok());
        // Without the capture, the line would end at the edge of the stage.
        let _ = stage.map(|stage| stage.set_pointer_capture(event.pointer_id()));
    }
}

/// Extends the line to the pointer.
pub(super) fn on_move(event: &web_sys::PointerEvent, line: Line, zoom: Zoom) {
    if let (Some(segment), Some(to)) = (line.get_untracked(), zoom.place(event)) {
        line.set(Some(Segment { to, ..segment }));
    }
}

/// Cuts the links that the line crosses when the pointer is released. If it crosses none, another can be
/// drawn.
pub(super) fn end(player: PlayerHandle, overlays: Overlays, line: Line, picture: &Picture) {
    let Some(Segment { from, to }) = line.get_untracked() else { return };
    line.set(None);
    if let Some(sides) = cut::sides(picture, from, to) {
        overlays.cutting.set(false);
        player.apply_input(Input::Fault(partition(&sides, overlays.silent.get_untracked())));
    }
}
