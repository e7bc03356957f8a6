//! The parts that all charts share: a line of steps, rules and labels.
//!
//! Places go from 0 to 1 and are written in percent of the plot, so a chart fits any size without scaling
//! text.

use std::fmt::Write;

use windtunnel_model::{Point, rounded};

use super::Shape;

/// The width and the height of the box in which the lines are drawn; it is stretched to fit.
const BOX: f64 = 1000.0;

/// Returns the least of 1, 2 or 5 times a power of ten that is not below a value; 1 for zero.
pub fn round_up(value: f64) -> f64 {
    if value <= 0.0 {
        return 1.0;
    }
    let power = 10f64.powf(value.log10().floor());
    [1.0, 2.0, 5.0]
        .into_iter()
        .map(|digit| digit * power)
        .find(|round| *round >= value)
        .unwrap_or(10.0 * power)
}

/// A stretch of a line in which its value stays the same, in the units of the box.
#[derive(Debug, Clone, Copy)]
struct Step {
    from: f64,
    to: f64,
    /// `None` for a gap.
    y: Option<f64>,
}

/// A line of steps, with gaps where it has no value.
#[derive(Debug)]
pub struct StepLine(Vec<Step>);

impl StepLine {
    /// Creates the line of one value for each interval. `top` is the value at the upper edge, and `place`
    /// returns where the interval with an index begins.
    pub fn new(values: &[Option<f64>], top: f64, place: impl Fn(usize) -> f64) -> Self {
        let x = |index| (BOX * place(index)).round();
        let y = |value: f64| (BOX * (1.0 - value.min(top) / top)).round();
        let mut steps = Vec::new();
        let mut index = 0;
        for same_values in values.chunk_by(|a, b| a == b) {
            let end = index + same_values.len();
            let value = same_values.first().copied().flatten();
            steps.push(Step { from: x(index), to: x(end), y: value.map(y) });
            index = end;
        }
        Self(steps)
    }

    /// Returns the path data of the line.
    pub fn line(&self) -> String {
        let mut path = String::new();
        let mut is_joined = false;
        for Step { from, to, y } in &self.0 {
            let _ = match y {
                Some(y) if is_joined => write!(path, "V{y}H{to}"),
                Some(y) => write!(path, "M{from} {y}H{to}"),
                None => Ok(()),
            };
            is_joined = y.is_some();
        }
        path
    }

    /// Returns the path data of the area below the line.
    pub(crate) fn area(&self) -> String {
        let mut path = String::new();
        for Step { from, to, y } in &self.0 {
            if let Some(y) = y {
                let _ = write!(path, "M{from} {BOX}V{y}H{to}V{BOX}Z");
            }
        }
        path
    }
}

/// Returns the element that stretches the paths of [`StepLine`] over the plot.
pub fn stretched_box() -> Shape {
    Shape::new("svg")
        .attr("viewBox", format!("0 0 {BOX} {BOX}"))
        .attr("preserveAspectRatio", "none")
}

/// Returns a place or a length as an attribute's value.
pub fn percent(place: f64) -> String {
    format!("{}%", rounded(100.0 * place, 1))
}

/// Returns a straight line between two places.
pub fn rule(class: &'static str, from: Point, to: Point) -> Shape {
    let line = Shape::new("line")
        .attr("class", class)
        .attr("x1", percent(from.x))
        .attr("y1", percent(from.y));
    line.attr("x2", percent(to.x)).attr("y2", percent(to.y))
}

/// Returns a label at a place.
pub fn text(class: &'static str, Point { x, y }: Point, words: String) -> Shape {
    Shape::new("text").attr("class", class).attr("x", percent(x)).attr("y", percent(y)).text(words)
}
