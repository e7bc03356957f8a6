//! The gestures on the stage, from pressing a pointer to the click that follows its release.

use leptos::prelude::*;
use web_sys::PointerEvent;
use windtunnel_query::Entity;

use super::cut::{self, Segment};
use super::dragging::{self, Press};
use super::pan_zoom::PanZoom;
use super::zoom::Zoom;
use crate::browser::dom::{capture_pointer, closest, entity_of};
use crate::state::handle::PlayerHandle;
use crate::state::overlays::Overlays;

/// The thing that the user is doing with the pointers.
#[derive(Clone)]
enum Gesture {
    /// Nothing, or a press that can only become a click or a pan.
    Idle,
    /// A stream or a link is pressed, and the pointer has not moved far yet.
    Pressing(Press),
    /// A link is pulled sideways, which changes its latency.
    Tuning(Press),
    /// A line is drawn from a stream to the place for its copy.
    Copying { stream: Entity, line: Segment },
    /// A line is drawn across the links that are to be cut.
    Cutting(Segment),
    /// The picture is panned or pinched.
    Panning,
    /// A drag, cut or pan is over. The click that follows it selects nothing.
    Ended,
}

/// The current gesture, and the handlers of the pointer events that change it.
#[derive(Clone, Copy)]
pub(super) struct Gestures {
    current: RwSignal<Gesture>,
    player: PlayerHandle,
    overlays: Overlays,
    zoom: Zoom,
    pan_zoom: PanZoom,
}

impl Gestures {
    pub(super) fn new(zoom: Zoom, pan_zoom: PanZoom) -> Self {
        let current = RwSignal::new(Gesture::Idle);
        Self { current, player: expect_context(), overlays: expect_context(), zoom, pan_zoom }
    }

    /// Returns the line that is being drawn, and whether it is for a copy.
    pub(super) fn line(self) -> Option<(Segment, bool)> {
        match *self.current.read() {
            Gesture::Copying { line, .. } => Some((line, true)),
            Gesture::Cutting(line) => Some((line, false)),
            _ => None,
        }
    }

    /// Forgets a gesture that has ended, and returns whether there was one.
    pub(super) fn take_ended(self) -> bool {
        let has_ended = matches!(self.current.get_untracked(), Gesture::Ended | Gesture::Panning);
        if has_ended {
            self.current.set(Gesture::Idle);
        }
        has_ended
    }

    /// Begins a gesture.
    pub(super) fn on_down(self, event: &PointerEvent) {
        self.take_ended();
        // A second finger turns whatever the first one began into a pinch.
        let is_pinch = self.pan_zoom.on_down(event) > 1;
        let gesture = if is_pinch { None } else { self.begin(event) };
        self.current.set(gesture.unwrap_or(Gesture::Idle));
    }

    /// Returns the cut or the press that a single pointer begins.
    fn begin(self, event: &PointerEvent) -> Option<Gesture> {
        if self.overlays.cutting.get_untracked() {
            return cut::begin(event, self.zoom).map(Gesture::Cutting);
        }
        let entity = entity_of(&closest(event, "[data-entity]")?)?;
        dragging::begin(event, entity, self.zoom).map(Gesture::Pressing)
    }

    /// Continues the gesture to the place of the pointer.
    pub(super) fn on_move(self, event: &PointerEvent) {
        let at = || self.zoom.place(event);
        let next = match self.current.get_untracked() {
            Gesture::Idle | Gesture::Panning | Gesture::Ended => {
                self.pan_zoom.on_move(event).then_some(Gesture::Panning)
            }
            Gesture::Cutting(line) => at().map(|to| Gesture::Cutting(Segment { to, ..line })),
            // The button may have been released elsewhere.
            _ if event.buttons() == 0 => return self.abandon(),
            Gesture::Pressing(press) | Gesture::Tuning(press) => self.drag(event, press),
            Gesture::Copying { stream, line } => {
                at().map(|to| Gesture::Copying { stream, line: Segment { to, ..line } })
            }
        };
        if let Some(next) = next {
            self.current.set(next);
        }
    }

    /// Begins a line, or changes the latency, once the pointer is far enough from the press.
    fn drag(self, event: &PointerEvent, press: Press) -> Option<Gesture> {
        let at = self.zoom.place(event)?;
        if !press.is_far_from(at, self.zoom) {
            return None;
        }
        capture_pointer(event);
        if !matches!(press.entity, Entity::Link(..)) {
            return Some(Gesture::Copying {
                stream: press.entity,
                line: Segment { from: press.at, to: at },
            });
        }
        dragging::tune(self.player, &press.entity, at.x < press.at.x);
        Some(Gesture::Tuning(Press { at, ..press }))
    }

    /// Ends the gesture, and makes its cut or opens the form for its copy.
    pub(super) fn on_up(self, event: &PointerEvent) {
        self.pan_zoom.on_up(event);
        let gesture = self.current.get_untracked();
        let is_click = matches!(gesture, Gesture::Idle | Gesture::Pressing(_));
        self.current.set(if is_click { Gesture::Idle } else { Gesture::Ended });
        match gesture {
            Gesture::Copying { stream, .. } => {
                dragging::end(self.player, self.overlays, event, &stream)
            }
            Gesture::Cutting(line) => {
                cut::end(self.player, self.overlays, line, &self.zoom.picture.get_untracked());
            }
            _ => {}
        }
    }

    /// Ends the gesture without an effect, because the browser has taken its pointer.
    pub(super) fn on_cancel(self, event: &PointerEvent) {
        self.pan_zoom.on_up(event);
        self.abandon();
    }

    fn abandon(self) {
        self.current.update(|gesture| {
            *gesture = match gesture {
                Gesture::Idle | Gesture::Pressing(_) | Gesture::Cutting(_) => Gesture::Idle,
                _ => Gesture::Ended,
            };
        });
    }
}
