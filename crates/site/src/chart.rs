//! The chart of a playground as static HTML, with the elements of the live one in `src/controls`.

use maud::{Markup, html};
use windtunnel_model::ChartView;
use windtunnel_shapes as shapes;

use crate::picture::drawing;

/// Draws a chart with its value.
pub(crate) fn draw(view: &ChartView) -> Markup {
    html! {
        div .live-chart.needs-styles hidden {
            p { span { (view.chart.label) } " " b translate="no" { (view.value_text()) } }
            div .live-chart__plot translate="no" {
                svg role="img" aria-label=(view.description()) {
                    @for shape in shapes::chart(view) { (drawing(&shape)) }
                }
            }
        }
    }
}
