//! Draws the chart of a playground: a filled line of the last minute, and a dashed mark for each use of a
//! control. The labels of the marks stand above the plot, where no line crosses them.

use std::ops::Range;

use windtunnel_model::{ChartView, Point};
use windtunnel_text::short;

use super::Shape;
use super::plot::{StepLine, round_up, rule, stretched_box, text};

/// The least number at the upper edge. Otherwise a single message would look like a full stream.
const MIN_TOP: f64 = 5.0;
/// The place of the labels' upper edge, to which a mark with a label reaches.
const LABEL_TOP: f64 = -0.3;
/// The distance between a mark and its label, in pixels.
const LABEL_GAP: f64 = 5.0;
/// A generous width of a label's character, in pixels.
const CHAR_WIDTH: f64 = 7.5;

/// Returns the drawing of a chart.
pub fn chart(view: &ChartView) -> Vec<Shape> {
    // The current value is left out of the scale, which would otherwise jump between two samples.
    let peak = view.samples.iter().flatten().max().map_or(0.0, |peak| *peak as f64);
    let top = round_up(if view.has_durations() { peak } else { peak.max(MIN_TOP) });
    let values = view.samples.iter().chain(view.cursor.is_none().then_some(&view.value));
    let values: Vec<Option<f64>> = values.map(|value| value.map(|it| it as f64)).collect();
    let place = |index: usize| view.place(view.first_at + ChartView::INTERVAL * index as u64);
    let steps = StepLine::new(&values, top, place);
    let cursor = view.cursor.map(|at| view.place(at));
    let cursor = cursor.map(|x| rule("chart-cursor", Point::new(x, 0.0), Point::new(x, 1.0)));
    let lines = [
        rule("chart-grid", Point::new(0.0, 1.0), Point::new(1.0, 1.0)),
        stretched_box()
            .child(Shape::path("chart-area", steps.area()))
            .child(Shape::path("chart-line", steps.line())),
        Shape::group("chart-marks").children(marks(view)),
    ];
    lines.into_iter().chain(cursor).collect()
}

/// Returns the marks, the latest first. An older one has a label only if there is room for it.
fn marks(view: &ChartView) -> Vec<Shape> {
    let width = view.width.max(1.0);
    // A label fits on at least one side of its mark.
    let max_chars = ((width / 2.0 - 2.0 * LABEL_GAP) / CHAR_WIDTH).max(1.0) as usize;
    let mut shapes = Vec::new();
    let mut free_until = f64::INFINITY;
    for mark in view.marks.iter().rev() {
        let x = view.place(mark.at);
        let words = short(&mark.text, max_chars);
        let length = (words.chars().count() as f64 * CHAR_WIDTH + 2.0 * LABEL_GAP) / width;
        let is_at_left = x + length > free_until.min(1.0);
        let room: Range<f64> = if is_at_left { x - length..x } else { x..x + length };
        let has_label = room.start >= 0.0 && room.end <= free_until;
        let top = if has_label { LABEL_TOP } else { 0.0 };
        shapes.push(rule("chart-mark", Point::new(x, top), Point::new(x, 1.0)));
        if has_label {
            free_until = room.start;
            let (anchor, dx) = if is_at_left { ("end", -LABEL_GAP) } else { ("start", LABEL_GAP) };
            let label = text("chart-mark-label", Point::new(x, 0.0), words).attr("dy", "-0.4em");
            shapes.push(label.attr("text-anchor", anchor).px_attr("dx", dx));
        }
    }
    shapes
}
