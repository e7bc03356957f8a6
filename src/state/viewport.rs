//! Measures the stage, the diagram and the timeline, and tells the player how large to lay them out.

use leptos::html::Div;
use leptos::prelude::*;
use leptos_use_resize_observer::use_resize_observer;
use wasm_bindgen::JsValue;
use windtunnel_model::LayoutHints;
use windtunnel_player::PlayerCommand;

use super::handle::PlayerHandle;

/// The window for which the stage of a presentation is laid out. In another one, it is scaled as a whole.
const PRESENTATION_WIDTH: f64 = 1280.0;
const PRESENTATION_HEIGHT: f64 = 720.0;
/// The least factor of that scaling. In a smaller window, the text would be too small.
const MIN_PRESENTATION_ZOOM: f64 = 0.74;
/// The factor by which a presentation enlarges the diagram and the timeline beyond that.
const PRESENTATION_PANEL_ZOOM: f64 = 1.1;

/// The elements whose size the player needs. A page may lack the diagram and the timeline.
#[derive(Clone, Copy)]
pub(crate) struct Elements {
    pub(crate) stage: NodeRef<Div>,
    pub(crate) diagram: NodeRef<Div>,
    pub(crate) timeline: NodeRef<Div>,
}

/// Gives the player the size of the elements, now and whenever it changes.
pub(crate) fn watch(player: PlayerHandle, elements: Elements) {
    let Elements { stage, diagram, timeline } = elements;
    let last_hints = StoredValue::new_local(None::<LayoutHints>);
    let measure = move || {
        let Some(stage) = stage.get_untracked() else { return };
        let mut hints = LayoutHints {
            width: f64::from(stage.client_width()),
            height: f64::from(stage.client_height()),
            diagram_width: 0.0,
            diagram_height: 0.0,
            ..LayoutHints::default()
        };
        if hints.width < 1.0 || hints.height < 1.0 {
            return;
        }
        if let Some(diagram) = diagram.get_untracked() {
            hints.diagram_width = f64::from(diagram.client_width());
            hints.diagram_height = f64::from(diagram.client_height());
        }
        // A low frame hides the timeline.
        if let Some(timeline) = timeline.get_untracked()
            && timeline.client_width() > 0
        {
            hints.timeline_width = f64::from(timeline.client_width());
        }
        tell_menus_their_room(&stage);
        hints.is_presented = player.presenting.get_untracked();
        if hints.is_presented {
            let zoom = presentation_zoom();
            hints.width /= zoom;
            hints.height /= zoom;
            let panel_zoom = (zoom * PRESENTATION_PANEL_ZOOM).max(1.0);
            hints.timeline_width /= panel_zoom;
            hints.diagram_width /= panel_zoom;
            hints.diagram_height /= panel_zoom;
        }
        if last_hints.get_value() != Some(hints) {
            last_hints.set_value(Some(hints));
            player.dispatch(PlayerCommand::SetHints(hints));
        }
    };
    Effect::new(move |_| {
        player.presenting.track();
        player.drawer_tab.track();
        request_animation_frame(measure);
    });
    for element in [stage, diagram, timeline] {
        // Measures in the next frame: changing the layout inside the observer could make it loop.
        use_resize_observer(element, move |_, _| request_animation_frame(measure));
    }
}

/// Menus end at `--stage-bottom`, so that they do not cover the caption. A long caption grows, and the menu
/// of the playback bar opens above it.
///
/// Each measurement after a change of these properties would make the browser lay the whole page out again.
fn tell_menus_their_room(stage: &web_sys::Element) {
    let Some(body) = document().body() else { return };
    let bottom = stage.get_bounding_client_rect().bottom();
    let caption = document().query_selector(".caption").ok().flatten();
    let caption_height = caption.map(|it| it.get_bounding_client_rect().height());
    let style = web_sys::HtmlElement::style(&body);
    let _ = style.set_property("--stage-bottom", &format!("{bottom}px"));
    if let Some(height) = caption_height {
        let _ = style.set_property("--shown-caption-height", &format!("{height}px"));
    }
}

/// Returns the factor by which the stage of a presentation is scaled in this window.
pub(crate) fn presentation_zoom() -> f64 {
    let size = |size: Result<JsValue, JsValue>| size.ok().and_then(|size| size.as_f64());
    let width = size(window().inner_width()).unwrap_or(PRESENTATION_WIDTH);
    let height = size(window().inner_height()).unwrap_or(PRESENTATION_HEIGHT);
    let zoom = (width / PRESENTATION_WIDTH).min(height / PRESENTATION_HEIGHT);
    if zoom < MIN_PRESENTATION_ZOOM { 1.0 } else { zoom }
}
