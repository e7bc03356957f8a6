//! Clicks, keys and the focus on the stage: they select things, press their buttons and open their menus.

use leptos::prelude::*;
use web_sys::{Element, Event, FocusEvent, KeyboardEvent, MouseEvent};
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::ClusterId;
use windtunnel_engine::world::results::Count;
use windtunnel_model::{Point, Rect, Stage as Picture};
use windtunnel_player::PlayerCommand;
use windtunnel_query::Entity;

use super::focus;
use super::zoom::Zoom;
use crate::browser::dom::{closest, entity_of};
use crate::browser::screen::Screen;
use crate::state::handle::PlayerHandle;
use crate::state::overlays::Overlays;
use crate::state::panels::Panels;
use crate::widgets::definition::ONLY_EXPLAINED;

/// The handlers of clicks, keys and the focus.
#[derive(Clone, Copy)]
pub(super) struct Selection {
    /// The id of the only part of the stage that Tab reaches; arrow keys lead to the others.
    pub(super) here: RwSignal<String>,
    player: PlayerHandle,
    overlays: Overlays,
    panels: Panels,
    screen: Screen,
    zoom: Zoom,
}

impl Selection {
    pub(super) fn new(zoom: Zoom) -> Self {
        Self {
            here: RwSignal::new(String::new()),
            player: expect_context(),
            overlays: expect_context(),
            panels: expect_context(),
            screen: expect_context(),
            zoom,
        }
    }

    /// Presses the button, or selects the thing, that is clicked.
    pub(super) fn on_click(self, event: &MouseEvent) {
        if let Some(command) = button_command(event) {
            return self.run(command);
        }
        if let Some(count) = badge_count(event) {
            return self.panels.list_messages(count);
        }
        if closest(event, ONLY_EXPLAINED).is_some() {
            return;
        }
        if closest(event, "[data-vacant]").is_some() {
            let at = self
                .zoom
                .picture
                .with_untracked(|picture| cluster_at(self.zoom.place(event)?, picture));
            let place = at.unwrap_or(Entity::Cluster(ClusterId::FIRST));
            let create = self.player.menu_actions(&place).into_iter().next();
            if let Some((_, action)) = create {
                self.overlays.start_action(self.player, action, &place);
            }
            return;
        }
        // A click on a cluster's background selects nothing.
        let found = hit(event).filter(|(entity, element)| {
            !matches!(entity, Entity::Cluster(_))
                || element.has_attribute("data-stop")
                || closest(event, ".cluster__apps").is_some()
        });
        let found = found.map(|(entity, _)| entity);
        self.player.select(found.clone());
        if found.is_some() && self.player.presenting.get_untracked() {
            // There is no inspector beside the stage.
            return self.open_menu(event);
        }
        // A click on a console puts the cursor there; elsewhere, letters are shortcuts.
        if found
            .is_some_and(|found| self.player.query(|it| it.playback().is_console_client(&found)))
            && !self.screen.is_narrow()
        {
            self.player.prompt.set(Some(String::new()));
        }
    }

    /// Selects a thing, and opens its menu.
    pub(super) fn on_menu(self, event: &MouseEvent) {
        let Some((entity, element)) = hit(event) else { return };
        event.prevent_default();
        self.here.set(element.get_attribute("data-entity").unwrap_or_default());
        self.player.select(Some(entity));
        self.open_menu(event);
    }

    /// Presses or selects with Enter and Space, tunes a link with + and -, and moves the focus with arrows.
    pub(super) fn on_key(self, event: &KeyboardEvent) {
        match event.key().as_str() {
            "Enter" | " " => {
                if let Some(command) = button_command(event) {
                    self.run(command);
                } else if let Some(count) = badge_count(event) {
                    self.panels.list_messages(count);
                } else if let Some((entity, _)) = hit(event) {
                    self.player.select(Some(entity));
                } else {
                    return;
                }
                event.prevent_default();
                event.stop_propagation();
            }
            key @ ("+" | "-") => {
                // The keys change the selected link only while it has the focus.
                let on_it = hit(event).map(|(entity, _)| entity) == self.player.selection();
                if on_it && let Some(input) = self.player.latency_step(key == "-") {
                    self.player.apply_input(input);
                    event.prevent_default();
                    event.stop_propagation();
                }
            }
            key @ ("ArrowLeft" | "ArrowRight" | "ArrowUp" | "ArrowDown") if !event.shift_key() => {
                let Some((_, element)) = hit(event) else { return };
                if let Some(id) = focus::neighbour(&element, key) {
                    self.here.set(id.clone());
                    focus::focus(&id);
                    event.prevent_default();
                    event.stop_propagation();
                }
            }
            _ => {}
        }
    }

    /// Highlights the thing under the pointer.
    pub(super) fn on_hover(self, event: &Event) {
        self.player.dispatch(PlayerCommand::Hover(hit(event).map(|(entity, _)| entity)));
    }

    /// Highlights the thing that gets the focus, and brings it into view.
    pub(super) fn on_focus(self, event: &FocusEvent) {
        // Only the keyboard's focus moves the picture: what is clicked stays under the pointer.
        if let Some(part) = closest(event, ":focus-visible") {
            match entity_of(&part) {
                Some(thing) => self.zoom.show_thing(&thing),
                None => self.zoom.show(rect_of(&part).as_slice()),
            }
        }
        if let Some((entity, element)) = hit(event) {
            self.here.set(element.get_attribute("data-entity").unwrap_or_default());
            self.player.dispatch(PlayerCommand::Hover(Some(entity)));
        }
    }

    fn open_menu(self, event: &MouseEvent) {
        self.overlays.menu.set(Some(Point::new(event.client_x().into(), event.client_y().into())));
    }

    fn run(self, command: PlayerCommand) {
        let folded = if let PlayerCommand::Fold(cluster) = command { Some(cluster) } else { None };
        self.player.dispatch(command);
        // The cluster has another place now.
        if let Some(cluster) = folded {
            self.zoom.show_cluster(cluster);
        }
    }
}

/// Returns the thing that an event has hit, with its element.
fn hit(event: &Event) -> Option<(Entity, Element)> {
    let found = closest(event, "[data-entity]")?;
    Some((entity_of(&found)?, found))
}

/// Returns the command of the button that an event has hit.
fn button_command(event: &Event) -> Option<PlayerCommand> {
    let button = closest(event, "[data-press],[data-switch],[data-fold]")?;
    if let Some(cluster) = button.get_attribute("data-fold") {
        return Some(PlayerCommand::Fold(cluster.parse().ok()?));
    }
    if let Some(stream) = button.get_attribute("data-switch") {
        return Some(PlayerCommand::SwitchView(Entity::from_id(&stream)?));
    }
    let process = button.get_attribute("data-press")?.parse().ok()?;
    Some(PlayerCommand::Publish(ProcId(process)))
}

/// Returns the kind of harm whose badge an event has hit.
fn badge_count(event: &Event) -> Option<Count> {
    Count::from_name(&closest(event, "[data-harm]")?.get_attribute("data-harm")?)
}

/// Returns the place of a `<rect>`, such as a button or a badge, in the picture.
fn rect_of(part: &Element) -> Option<Rect> {
    let length = |name: &str| part.get_attribute(name).map(|text| js_sys::parse_float(&text));
    Some(Rect::new(length("x")?, length("y")?, length("width")?, length("height")?))
}

/// Returns the cluster at a point.
fn cluster_at(at: Point, picture: &Picture) -> Option<Entity> {
    let here = Rect::new(at.x, at.y, 0.0, 0.0);
    picture.clusters.iter().find(|cluster| cluster.rect.contains(&here)).map(|c| c.entity.clone())
}
