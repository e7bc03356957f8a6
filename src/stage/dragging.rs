//! Dragging on the stage: a line from a stream to another one, or to a cluster, copies its messages there,
//! and a link that is pulled sideways gets another latency.

use leptos::prelude::*;
use windtunnel_model::Point;
use windtunnel_query::Entity;

use super::zoom::Zoom;
use crate::browser::dom::entity_of;
use crate::state::handle::PlayerHandle;
use crate::state::overlays::Overlays;

/// The distance in pixels from which a press counts as a drag, not a click.
const DRAG_THRESHOLD: f64 = 14.0;

/// A thing that is pressed, and the place where a drag of it began or had its last effect.
#[derive(Clone)]
pub(super) struct Press {
    pub(super) entity: Entity,
    pub(super) at: Point,
}

impl Press {
    /// Returns whether a pointer at this place has moved far enough for a drag.
    pub(super) fn is_far_from(&self, at: Point, zoom: Zoom) -> bool {
        ((at.x - self.at.x).abs() + (at.y - self.at.y).abs()) * zoom.factor() > DRAG_THRESHOLD
    }
}

/// Returns the press of a thing, if that is a stream or a link.
pub(super) fn begin(event: &web_sys::PointerEvent, entity: Entity, zoom: Zoom) -> Option<Press> {
    let entity = stream_of(entity);
    if event.button() != 0 || !matches!(entity, Entity::Stream { .. } | Entity::Link(..)) {
        return None;
    }
    Some(Press { entity, at: zoom.place(event)? })
}

/// Returns the stream of a message, and any other entity unchanged.
fn stream_of(entity: Entity) -> Entity {
    match entity {
        Entity::Message { cluster, stream, .. } => Entity::Stream { cluster, name: stream },
        entity => entity,
    }
}

/// Selects a link, and changes its latency by one step.
pub(super) fn tune(player: PlayerHandle, link: &Entity, is_shorter: bool) {
    if player.selection().as_ref() != Some(link) {
        player.select(Some(link.clone()));
    }
    if let Some(input) = player.latency_step(is_shorter) {
        player.apply_input(input);
    }
}

/// Opens the form for the stream or cluster under the pointer.
pub(super) fn end(
    player: PlayerHandle,
    overlays: Overlays,
    event: &web_sys::PointerEvent,
    from: &Entity,
) {
    let x = event.client_x() as f32;
    let y = event.client_y() as f32;
    let under = document().element_from_point(x, y);
    let under = under.and_then(|under| under.closest("[data-entity]").ok().flatten());
    let to = under.as_ref().and_then(entity_of);
    if let Some(form) = player.query(|player| player.playback().copy_form(from, &stream_of(to?))) {
        overlays.form.set(Some(form));
    }
}
