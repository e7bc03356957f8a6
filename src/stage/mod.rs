//! The stage: the topology and the moving things above it.
//!
//! The topology is redrawn when a part of it changes; its elements stay, so the focus stays where it is.
//! Moving things are a layer of their own without focus; the keyboard reaches them through the diagram, the
//! wire view and the inspector.

mod cut;
mod dragging;
mod dropping;
mod explaining;
mod flow_choices;
mod focus;
mod gestures;
pub(crate) mod live_region;
mod pan_zoom;
pub(crate) mod play_area;
mod selection;
mod zoom;

use leptos::prelude::*;
use windtunnel_engine::world::ClusterId;
use windtunnel_model::{Stage as Picture, px};
use windtunnel_player::PlayerCommand;
use windtunnel_shapes::{asked_part, background, motion, topology, view_box};

use super::actions::link_sliders::StageLinkSliders;
use super::state::handle::PlayerHandle;
use super::state::overlays::Overlays;
use super::widgets::svg::Drawing;
use dropping::Dropping;
use explaining::PartTooltip;
use flow_choices::FlowBar;
use gestures::Gestures;
use pan_zoom::PanZoom;
use selection::Selection;
use zoom::{Zoom, ZoomControls};

#[component]
pub(crate) fn Stage() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let dropping = Dropping::watch();
    let picture = Memo::new(move |_| player.model.read().stage.clone());
    let explanation = Memo::new(move |_| player.model.read().explanation.clone());
    let zoom = Zoom::new(player, picture);
    let pan_zoom = PanZoom::new(zoom);
    let gestures = Gestures::new(zoom, pan_zoom);
    let line = Memo::new(move |_| gestures.line());
    let selection = Selection::new(zoom);
    let here = selection.here;
    let overlays = expect_context::<Overlays>();
    // A single folded region has no link that a line could cut.
    Effect::new(move |_| {
        let is_folded =
            |picture: &Picture| matches!(&picture.clusters[..], [only] if only.fold.folded);
        if overlays.cutting.get() && is_folded(&picture.get_untracked()) {
            player.dispatch(PlayerCommand::Fold(ClusterId::FIRST));
        }
    });
    let on_click = move |event: web_sys::MouseEvent| {
        if !gestures.take_ended() && !overlays.cutting.get_untracked() {
            selection.on_click(&event);
        }
    };
    let window = move || view_box(zoom.viewport.read().window);
    let glides = move || zoom.glides.get() && !player.reduced_motion.get();
    let transform = move || zoom.transform();
    let drawing = view! {
        <svg
            class="stage__svg"
            node_ref=zoom.svg
            class:dropping=dropping.files
            class:pannable=move || !zoom.viewport.read().shows_all()
            role="group"
            aria-label="Play area"
            viewBox=window
            class:cutting=move || overlays.cutting.get()
            on:click=on_click
            on:contextmenu=move |event| selection.on_menu(&event)
            on:wheel=move |event| pan_zoom.on_wheel(&event)
            on:pointerdown=move |event| gestures.on_down(&event)
            on:pointermove=move |event| gestures.on_move(&event)
            on:pointerup=move |event| gestures.on_up(&event)
            on:pointercancel=move |event| gestures.on_cancel(&event)
            on:keydown=move |event| selection.on_key(&event)
            on:pointerover=move |event| selection.on_hover(&event)
            on:pointerleave=move |event| {
                pan_zoom.on_up(&event);
                player.dispatch(PlayerCommand::Hover(None));
            }
            on:focusin=move |event| selection.on_focus(&event)
            on:focusout=move |_| player.dispatch(PlayerCommand::Hover(None))
        >
            <Drawing shapes=background/>
            <g class="stage__picture" class:glides=glides style:transform=transform>
                <Drawing shapes=move || picture.with(|picture| topology(picture, &here.read(), &dropping.over.read()))/>
                {move || {
                    let (cut::Segment { from, to }, copies) = line.get()?;
                    let d = format!("M{} {}L{} {}", px(from.x), px(from.y), px(to.x), px(to.y));
                    Some(view! { <path class="stage__cut" class:copy=copies d=d></path> })
                }}
            </g>
        </svg>
        // A browser paints all of an `svg` again when a part of it moves, so moving things have their own.
        <svg class="stage__overlay" role="none" viewBox=window>
            <g class="stage__picture" class:glides=glides style:transform=transform>
                <g aria-hidden="true">
                    <Drawing class="motion" shapes=move || player.motion.with(motion)/>
                    <Drawing shapes=move || Vec::from_iter(explanation.read().as_ref().map(asked_part))/>
                </g>
                // The inspector has the same sliders, and covers nothing.
                <Show when=move || player.presenting.get()><StageLinkSliders/></Show>
            </g>
        </svg>
    }
    .into_any();
    let has_flow_bar = Memo::new(move |_| player.model.read().flow_choices.is_some());
    view! {
        <FlowBar/>
        <div
            class="stage__window"
            class:lowered=has_flow_bar
            translate="no"
            tabindex="-1"
            on:keydown=move |event| pan_zoom.on_key(&event)
        >
            {drawing}
            <ZoomControls zoom=zoom/>
            <PartTooltip zoom=zoom explanation=explanation/>
        </div>
    }
    .into_any()
}
