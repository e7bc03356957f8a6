//! Drawing a cut over the stage, from pressing the pointer to releasing it.

use leptos::prelude::*;
use windtunnel_engine::world::Input;
use windtunnel_engine::world::faults::partition;
use windtunnel_menus::cut;
use windtunnel_model::{Point, Stage as Picture};

use super::zoom::Zoom;
use crate::browser::dom::capture_pointer;
use crate::state::handle::PlayerHandle;
use crate::state::overlays::Overlays;

/// A straight line, in the coordinates of the stage.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Segment {
    pub(super) from: Point,
    pub(super) to: Point,
}

/// Begins a line where the pointer is pressed.
pub(super) fn begin(event: &web_sys::PointerEvent, zoom: Zoom) -> Option<Segment> {
    let at = zoom.place(event)?;
    event.prevent_default();
    capture_pointer(event);
    Some(Segment { from: at, to: at })
}

/// Cuts the links that the line crosses when the pointer is released. If it crosses none, another can be
/// drawn.
pub(super) fn end(player: PlayerHandle, overlays: Overlays, line: Segment, picture: &Picture) {
    if let Some(sides) = cut::sides(picture, line.from, line.to) {
        overlays.cutting.set(false);
        player.apply_input(Input::Fault(partition(&sides, overlays.silent.get_untracked())));
    }
}
