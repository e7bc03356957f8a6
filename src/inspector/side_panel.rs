//! The panel with the inspector or the form of an action. In a wide window it stands beside the stage. In a
//! narrow one it lies over the stage, and keeps away from the selected thing.

use leptos::prelude::*;
use windtunnel_view::Entity;
use windtunnel_view::model::{Rect, Stage};
use windtunnel_view::panels::side_panel::Place;

use super::Inspector;
use crate::actions::form::ActionForm;
use crate::browser::dom::{closest, query};
use crate::browser::screen::Screen;
use crate::state::handle::PlayerHandle;
use crate::state::overlays::{Overlays, focus_stage};
use crate::state::panels::Panels;
use crate::widgets::icon::{Icon, IconView};

/// Measures the stage, and returns the place away from a thing on it.
fn away_from(entity: &Entity, picture: &Stage) -> Option<Place> {
    let stage = query::<web_sys::Element>("#stage")?.get_bounding_client_rect();
    let measure = |selector: String| {
        let part = query::<web_sys::Element>(&selector)?.get_bounding_client_rect();
        Some(Rect::new(part.x() - stage.x(), part.y() - stage.y(), part.width(), part.height()))
    };
    let part = |entity: &Entity| measure(format!(".stage__svg [data-entity=\"{}\"]", entity.id()));
    let publishers = picture.apps.iter().filter(|app| app.button.is_some());
    let buttons: Vec<Rect> = publishers.filter_map(|app| part(&app.entity)).collect();
    Some(Place::away_from(
        part(entity)?,
        &buttons,
        Rect::new(0.0, 0.0, stage.width(), stage.height()),
    ))
}

/// The inspector while something is selected, and the form while one is open.
#[component]
pub(crate) fn SidePanel(
    /// The content above them.
    children: Children,
) -> impl IntoView {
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
    let in_lesson = move || player.model.with_untracked(|model| model.lesson.is_some());
    let window = Memo::new(move |_| player.model.read().stage.window);
    Effect::new(move |_| {
        // On a stage of another size, things have other places.
        window.track();
        let Some(entity) = selection.get() else { return place.set(Place::default()) };
        // The stage is drawn first.
        let look = move || {
            let found = player.model.try_with_untracked(|model| away_from(&entity, &model.stage));
            if let Some(found) = found.flatten() {
                place.try_set(found);
            }
        };
        request_animation_frame(move || request_animation_frame(look));
    });
    // Beside a lesson, the panel would hide what the text says about an action.
    let on_click = move |event: web_sys::MouseEvent| {
        if closest(&event, "[data-acts]").is_some() && in_lesson() {
            player.select(None);
            focus_stage();
        }
    };
    // In a narrow window, the panel covers a lesson's text. It closes when the lesson has more to say.
    let covers_text = move || screen.is_narrow() && in_lesson();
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
    let free = move || place.get().width.map_or_else(|| "100%".to_owned(), |w| format!("{w}px"));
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
            style=("--below", move || format!("{}px", place.get().below))
            style=("--free", free)
        >
            {children()}
            {move || is_shown.get().then(inspector)}
            <ActionForm/>
        </div>
    }
    .into_any()
}
