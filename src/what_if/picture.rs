//! The picture of one run on the slide of a comparison.

use std::sync::Arc;

use leptos::prelude::*;
use windtunnel_comparison::Still;
use windtunnel_model::Rect;
use windtunnel_shapes::{Shape, background, motion, topology};

use crate::widgets::svg::Drawing;

/// The radius of the corners of the ring around a marked thing.
const RING_CORNER: f64 = 12.0;

/// Draws a run at one moment.
pub(super) fn picture(still: Memo<Option<Arc<Still>>>) -> impl IntoView {
    let shapes = move || still.get().map(|it| topology(&it.stage, "", "")).unwrap_or_default();
    let countdowns = move || still.get().map(|it| motion(&it.motion)).unwrap_or_default();
    let ring = move || {
        let ring = still.get().and_then(|it| it.ring);
        Vec::from_iter(ring.map(|rect| Shape::rect("outcome__ring", rect, RING_CORNER)))
    };
    // The bounds of a picture that leaves out regions do not begin at the origin.
    let view_box = move || {
        let Rect { x, y, w, h } = still.get()?.stage.bounds;
        Some(format!("{x:.0} {y:.0} {w:.0} {h:.0}"))
    };
    view! {
        <div class="outcome__picture" role="img" aria-label=move || Some(still.get()?.stage.summary.clone())>
            <div inert translate="no">
                <svg class="stage__svg" viewBox=view_box>
                    <Drawing shapes=background/>
                    <Drawing shapes=shapes/>
                    <Drawing class="motion" shapes=countdowns/>
                    <Drawing shapes=ring/>
                </svg>
            </div>
        </div>
    }
}
