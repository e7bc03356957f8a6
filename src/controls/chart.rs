//! The chart of a playground or a figure. `crates/site` draws the same elements for the static page.

use std::sync::Arc;

use leptos::prelude::*;
use windtunnel_model::ChartView;
use windtunnel_shapes as shapes;

use crate::state::handle::PlayerHandle;
use crate::widgets::svg::Drawing;
use crate::widgets::translation::replaced;

/// The chart, if there is one. Its value is plain text, which a screen reader finds but does not announce.
#[component]
pub(crate) fn LiveChart() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let current = Memo::new(move |_| player.model.read().chart.clone());
    let chart = Memo::new(move |_| current.get().map(|it| Arc::clone(&it.chart)));
    let value = Memo::new(move |_| current.read().as_deref().map(ChartView::value_text));
    let description = Memo::new(move |_| current.read().as_deref().map(ChartView::description));
    let drawing = move || current.read().as_deref().map(shapes::chart).unwrap_or_default();
    let lang = player.lesson_lang();
    replaced(move || {
        let label = chart.get()?.label.clone();
        Some(view! {
            <div class="live-chart">
                <p><span lang=lang>{label}</span>" "<b translate="no">{value}</b></p>
                <div class="live-chart__plot" translate="no">
                    <svg role="img" aria-label=description><Drawing shapes=drawing/></svg>
                </div>
            </div>
        })
    })
}
