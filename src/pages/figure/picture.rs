//! The stage of a figure: an image that always shows the whole world, with nothing to select or to zoom.

use leptos::html::Div;
use leptos::prelude::*;
use leptos::svg::Svg;
use leptos_use_resize_observer::use_resize_observer;
use windtunnel_model::LayoutHints;
use windtunnel_player::PlayerCommand;
use windtunnel_shapes::{background, motion, topology, view_box};

use crate::state::handle::PlayerHandle;
use crate::widgets::svg::Drawing;

/// The picture. Its `height` is what the world needs, and it is laid out for the room that it really gets.
#[component]
pub(super) fn Picture() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let picture = Memo::new(move |_| player.model.read().stage.clone());
    let stage = NodeRef::<Div>::new();
    let svg = NodeRef::<Svg>::new();
    let measure = move || {
        let (Some(stage), Some(svg)) = (stage.get_untracked(), svg.get_untracked()) else { return };
        let width = f64::from(stage.client_width());
        if width < 1.0 {
            return;
        }
        // Not through a signal, because the room that is measured next depends on it.
        let needed = player.with_own_player(|own| own.figure_height(width));
        let _ = svg.set_attribute("height", &needed.to_string());
        let height = f64::from(stage.client_height());
        player.dispatch(PlayerCommand::SetHints(LayoutHints {
            width,
            height,
            diagram_width: 0.0,
            is_figure: true,
            ..LayoutHints::default()
        }));
    };
    Effect::new(move || {
        player.opened.track();
        stage.track();
        untrack(measure);
    });
    // Changing the layout inside the observer could make it loop.
    use_resize_observer(stage, move |_, _| request_animation_frame(measure));
    view! {
        <div class="figure__stage" id="stage" role="group" aria-label="Stage" tabindex="-1" translate="no" node_ref=stage>
            <svg
                class="figure__picture"
                node_ref=svg
                role="img"
                aria-label=move || picture.read().summary.clone()
                viewBox=move || view_box(picture.read().bounds)
            >
                <g aria-hidden="true">
                    <Drawing shapes=background/>
                    <Drawing shapes=move || topology(&picture.read(), "", "")/>
                    <Drawing class="motion" shapes=move || player.motion.with(motion)/>
                </g>
            </svg>
        </div>
    }
    .into_any()
}
