//! The tooltip of a playground's stage, by mouse, touch and keyboard. It waits for the mouse to rest, so that
//! it does not get in the way of selecting and dragging.

use leptos::ev;
use leptos::prelude::*;
use leptos_use_event_listener::{
    UseEventListenerOptions, use_event_listener, use_event_listener_with_options,
};
use web_sys::{Event, KeyboardEvent, MouseEvent, PointerEvent};
use windtunnel_model::Explanation;
use windtunnel_panels::explain::Pointer;
use windtunnel_player::PlayerCommand;

use super::zoom::Zoom;
use crate::browser::dom::{closest, entity_of};
use crate::state::announcer::AnnouncementPart;
use crate::state::handle::PlayerHandle;
use crate::widgets::definition::{DELAY, HOVERED};
use crate::widgets::part_tooltip::{Fit, is_explain_key, tooltip};

/// The selector of the buttons on the stage that have a title.
const TITLED: &str = "[data-press], [data-switch], [data-fold]";

/// The state of the tooltip, and the handlers of the events that change it.
#[derive(Clone, Copy)]
struct Tooltip {
    player: PlayerHandle,
    zoom: Zoom,
    explanation: Memo<Option<Explanation>>,
    timer: StoredValue<Option<TimeoutHandle>>,
    /// True if a part is asked about. The picture may lack that part for a while, and then get it back.
    is_asking: StoredValue<bool>,
    /// True if the last press came from a finger.
    by_touch: StoredValue<bool>,
}

impl Tooltip {
    fn is_open(self) -> bool {
        self.explanation.read_untracked().is_some()
    }

    fn cancel_timer(self) {
        if let Some(timer) = self.timer.try_get_value().flatten() {
            timer.clear();
        }
    }

    fn ask(self, pointer: Pointer) {
        self.cancel_timer();
        self.is_asking.set_value(pointer != Pointer::Away);
        self.player.dispatch(PlayerCommand::Ask(pointer));
    }

    fn close(self) {
        self.cancel_timer();
        if self.is_asking.try_get_value() == Some(true) {
            self.ask(Pointer::Away);
        }
    }

    /// Returns whether a pointer gets no tooltip: an audience needs none, and signs and buttons have theirs.
    fn is_unwanted(self, event: &Event) -> bool {
        self.player.presenting.get_untracked()
            || closest(event, HOVERED).is_some()
            || closest(event, TITLED).is_some()
    }

    fn on_move(self, event: &PointerEvent) {
        let Some(point) = self.zoom.place(event) else { return };
        if event.buttons() != 0 || self.is_unwanted(event) {
            self.close();
        } else if self.is_open() {
            self.ask(Pointer::At(point));
        } else {
            self.cancel_timer();
            let timer = set_timeout_with_handle(move || self.ask(Pointer::At(point)), DELAY);
            self.timer.set_value(timer.ok());
        }
    }

    fn on_down(self, event: &PointerEvent) {
        self.by_touch.set_value(event.pointer_type() == "touch");
        self.close();
    }

    /// A finger cannot hover, so a tap also explains the part that it selects.
    fn on_click(self, event: &MouseEvent) {
        if self.by_touch.get_value()
            && !self.is_unwanted(event)
            && let Some(point) = self.zoom.place(event)
        {
            self.ask(Pointer::At(point));
        }
    }

    fn on_key(self, event: &KeyboardEvent) {
        if is_explain_key(event) && closest(event, ".stage__window").is_some() {
            event.prevent_default();
            return self.explain_next(event);
        }
        // Escape closes only the tooltip, and leaves the selection.
        if event.key() == "Escape" && self.is_open() {
            event.prevent_default();
        }
        if event.key() != "Shift" {
            self.close();
        }
    }

    /// Explains the thing that has the focus, or the part after or before the one that is explained.
    fn explain_next(self, event: &KeyboardEvent) {
        let focused = closest(event, "[data-entity]").and_then(|it| entity_of(&it));
        self.ask(match focused {
            Some(thing) if !self.is_open() => Pointer::Of(thing),
            _ if event.shift_key() => Pointer::Previous,
            _ => Pointer::Next,
        });
        if let Some(explanation) = self.explanation.get_untracked() {
            self.zoom.show(&[explanation.rect]);
            self.player.announcer.say(AnnouncementPart::Caption, &explanation.spoken());
        }
    }
}

/// Explains the part of the stage that the user asks about.
#[component]
pub(super) fn PartTooltip(zoom: Zoom, explanation: Memo<Option<Explanation>>) -> impl IntoView {
    let state = Tooltip {
        player: expect_context(),
        zoom,
        explanation,
        timer: StoredValue::new(None),
        is_asking: StoredValue::new(false),
        by_touch: StoredValue::new(false),
    };
    // A tap is placed before it selects, which may change the picture.
    let capture = UseEventListenerOptions::default().capture(true);
    let on_click = move |event: MouseEvent| state.on_click(&event);
    let _ = use_event_listener_with_options(zoom.svg, ev::click, on_click, capture);
    let _ = use_event_listener(zoom.svg, ev::pointermove, move |event| state.on_move(&event));
    let _ = use_event_listener(zoom.svg, ev::pointerleave, move |_| state.close());
    let _ = use_event_listener(document(), ev::pointerdown, move |event| state.on_down(&event));
    let _ = use_event_listener(document(), ev::keydown, move |event| state.on_key(&event));
    on_cleanup(move || state.cancel_timer());
    move || {
        let explanation = explanation.get()?;
        let fit = Fit::new(&*zoom.svg.get_untracked()?, zoom.viewport.read().visible);
        Some(tooltip(explanation, fit))
    }
}
