//! The picture of one run on the slide of a comparison.

use std::sync::Arc;

use leptos::prelude::*;
use windtunnel_player::what_if::Still;
use windtunnel_shapes::{Shape, background, motion, topology, view_box};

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
    view! {
        <div class="outcome__picture" role="img" aria-label=move || Some(still.get()?.stage.summary.clone())>
            <div inert translate="no">
                <svg class="stage__svg" viewBox=move || Some(view_box(still.get()?.stage.bounds))>
                    <Drawing shapes=background/>
                    <Drawing shapes=shapes/>
                    <Drawing class="motion" shapes=countdowns/>
                    <Drawing shapes=ring/>
                </svg>
            </div>
        </div>
    }
}
