//! The panel over one side of the stage, with the inspector or the form of an action. It lies over the stage,
//! so that nothing moves when it opens, and keeps away from the selected thing.

use leptos::prelude::*;

use crate::view::Entity;

use super::Inspector;
use crate::app::actions::form::ActionForm;
use crate::app::browser::dom::{closest, query};
use crate::app::browser::screen::Screen;
use crate::app::state::handle::PlayerHandle;
use crate::app::state::overlays::{Overlays, focus_stage};
use crate::app::state::panels::Panels;
use crate::app::widgets::icon::Icon;

/// The width that the panel covers with its margins, in pixels: see the style sheet.
const COVERED: f64 = 360.0;

/// The place of the panel. A phone has it at the top or the bottom, other screens at a side.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
struct Place {
    left: bool,
    top: bool,
    /// The free height between the thing and that edge of the stage, in pixels.
    room: u32,
}

impl Place {
    /// Returns the place away from a thing. The panel changes its side only if it would cover the thing.
    fn away_from(self, entity: &Entity) -> Option<Self> {
        let stage = query::<web_sys::Element>("#stage")?.get_bounding_client_rect();
        let selector = format!(".stage__svg [data-entity=\"{}\"]", entity.id());
        let thing = query::<web_sys::Element>(&selector)?.get_bounding_client_rect();
        let (before, after) = (thing.left() - stage.left(), stage.right() - thing.right());
        let left = match (before < COVERED, after < COVERED) {
            (false, false) => self.left,
            // A thing as wide as the stage has its name and its first messages at the left.
            _ => before > after && before > COVERED / 2.0,
        };
        let (above, below) = (thing.top() - stage.top(), stage.bottom() - thing.bottom());
        Some(Self { left, top: above > below, room: above.max(below) as u32 })
    }
}

/// The inspector while something is selected, and the form while one is open.
#[component]
pub(crate) fn SidePanel() -> impl IntoView {
    let screen = expect_context::<Screen>();
    let player = expect_context::<PlayerHandle>();
    let panels = expect_context::<Panels>();
    let overlays = expect_context::<Overlays>();
    let selection = Memo::new(move |_| player.model.read().selection.clone());
    let is_shown = Memo::new(move |_| {
        player.model.read().inspection.is_some()
            && (!player.presenting.get() || panels.inspector.get())
    });
    let place = RwSignal::new(Place::default());
    Effect::new(move |_| {
        // A form would hide the inspector of the new selection.
        if selection.with(Option::is_some) {
            overlays.form.set(None);
        }
    });
    Effect::new(move |_| {
        // The drawer changes the size of the stage.
        panels.tab.track();
        panels.height.track();
        let Some(entity) = selection.get() else { return place.set(Place::default()) };
        // The stage is measured and drawn first.
        let look = move || {
            place.try_update(|place| *place = place.away_from(&entity).unwrap_or(*place));
        };
        request_animation_frame(move || request_animation_frame(look));
    });
    // In a narrow window, the panel covers a lesson's text. It closes when the lesson has more to say.
    let covers_text =
        move || screen.is_narrow() && player.model.with_untracked(|model| model.lesson.is_some());
    let on_click = move |event: web_sys::MouseEvent| {
        if covers_text() && closest(&event, ".insp__actions, .insp__faults").is_some() {
            player.select(None);
        }
    };
    let playing = Memo::new(move |_| player.model.read().playback.playing);
    Effect::new(move |_| {
        if playing.get() && covers_text() && player.selection().is_some() {
            player.select(None);
        }
    });
    let close = move |_| {
        player.select(None);
        focus_stage();
    };
    let inspector = move || {
        view! {
            <aside class="inspector" aria-label="Inspector" on:click=on_click>
                <button type="button" class="btn ghost inspector__close" aria-label="Close" on:click=close>
                    {Icon::Close.view()}
                </button>
                <Inspector/>
            </aside>
        }
    };
    view! {
        <div
            class="side"
            class:left=move || place.get().left
            class:top=move || place.get().top
            style=("--room", move || format!("{}px", place.get().room))
        >
            {move || is_shown.get().then(inspector)}
            <ActionForm/>
        </div>
    }
    .into_any()
}
