//! The charts of the results, as data, as shapes and as CSV.
//!
//! They are drawn here because charting libraries write `style` attributes, which the page's content security
//! policy forbids, or fixed colours and sizes into a text of SVG, which follows neither theme nor drawer.

use std::fmt::Write;
use std::sync::Arc;

use windtunnel_captions::describe_input;
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::world::results::{FaultOrigin, Measure};
use windtunnel_model::{Point, rounded};
use windtunnel_shapes::Shape;
use windtunnel_shapes::plot::{StepLine, percent, round_up, rule, stretched_box, text};

use super::Runs;
use super::axis::TimeAxis;

/// The number of intervals of a chart, at most: about one for each two pixels.
const MAX_INTERVALS: u64 = 160;
/// The part of the chart's width within which faults share one label.
const SHARED_LABEL_WIDTH: f64 = 0.1;

/// The definition of a chart: its title, unit and measures.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChartKind {
    /// Its title.
    pub title: &'static str,
    /// The unit of its values.
    pub unit: &'static str,
    /// What it shows, in a sentence.
    pub meaning: &'static str,
    /// Its measures, each with the word that tells it from the other.
    pub measures: &'static [(Measure, &'static str)],
}

impl ChartKind {
    /// All charts, in their order.
    pub const ALL: [Self; 4] = [
        Self {
            title: "Acknowledged publishes",
            unit: "per second",
            meaning: "The messages whose publishers got an ack.",
            measures: &[(Measure::AckRate, "")],
        },
        Self {
            title: "Mirror and source lag",
            unit: "messages",
            meaning: "The total number of messages that mirrors and sources have not copied yet. The lag \
                they report includes only the messages they know about.",
            measures: &[(Measure::TrueLag, "true"), (Measure::ReportedLag, "reported")],
        },
        Self {
            title: "Consumer backlog",
            unit: "messages",
            meaning: "The total number of messages that consumers have not delivered yet, or that are \
                waiting for an ack.",
            measures: &[(Measure::Backlog, "")],
        },
        Self {
            title: "Publish latency",
            unit: "ms",
            meaning: "The longest time from a publish to its ack.",
            measures: &[(Measure::Latency, "")],
        },
    ];

    /// Returns the name of its CSV file.
    pub fn file_name(&self) -> String {
        format!("{}.csv", self.title.to_lowercase().replace(' ', "-"))
    }
}

/// A measure of one run.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Line {
    /// Its name with its unit, as the head of a column.
    pub name: String,
    /// The index of its run, and that of its measure in the chart.
    run: usize,
    measure: usize,
    /// The time at which its run began, and the time up to which it is known.
    times: (Time, Time),
    pub values: Vec<Option<f64>>,
}

/// The time for which a fault lasted, shaded behind the lines.
#[derive(Debug, Clone, PartialEq)]
struct FaultBand {
    from: Time,
    to: Time,
    what: Arc<str>,
}

/// A chart with its data.
#[derive(Debug, Clone, PartialEq)]
pub struct ResultsChart {
    /// What it shows.
    pub kind: ChartKind,
    /// Its time axis.
    pub axis: TimeAxis,
    pub(super) lines: Vec<Line>,
    /// The beginning and the length of the intervals that have a value each.
    start: Time,
    interval: Span,
    peak: f64,
    /// The faults of the run on the stage.
    faults: Vec<FaultBand>,
    cursor: Time,
}

impl ResultsChart {
    /// Returns a chart, unless it would be empty.
    pub(super) fn new(kind: ChartKind, runs: &Runs) -> Option<Self> {
        let (_, shown) = runs.all.get(runs.on_stage)?;
        let all = || runs.all.iter().map(|(_, results)| results);
        let start = shown.start;
        let end = all().map(|results| results.end.at).max()?;
        let axis = TimeAxis::new(start, end.max(runs.reached));
        let shortest = kind.measures.iter().map(|(measure, _)| measure.shortest_interval());
        let mut interval = all().map(|results| results.resolution()).chain(shortest).max()?;
        while end.since(start).0 / interval.0 > MAX_INTERVALS {
            interval = interval * 2;
        }
        let mut lines = Vec::new();
        for (run, (name, results)) in runs.all.iter().enumerate() {
            for (measure, (measured, word)) in kind.measures.iter().enumerate() {
                let name = if runs.all.len() > 1 { name.as_str() } else { "" };
                let words = [kind.title, word, name].into_iter().filter(|words| !words.is_empty());
                let name = format!("{} ({})", words.collect::<Vec<_>>().join(", "), kind.unit);
                let times = (results.start, results.end.at);
                let values = results.series(*measured, interval);
                lines.push(Line { name, run, measure, times, values });
            }
        }
        let peak =
            lines.iter().flat_map(|line| &line.values).flatten().copied().fold(0.0, f64::max);
        // A what-if changes its links as the run begins. That is its change, and is not shown as a fault.
        let (_, original) = runs.all.first()?;
        let faults = shown.faults.iter().filter(|fault| {
            fault.to != Some(start)
                || original.faults.iter().any(|earlier| earlier.input() == fault.input())
        });
        let faults = faults.map(|fault| FaultBand {
            from: fault.from,
            to: fault.to.unwrap_or(shown.end.at),
            what: match &fault.origin {
                FaultOrigin::Injected(input) => describe_input(input).into(),
                FaultOrigin::Followed(fault) => fault.state().into(),
            },
        });
        let faults = faults.collect();
        let cursor = runs.cursor;
        (peak > 0.0).then_some(Self { kind, axis, lines, start, interval, peak, faults, cursor })
    }

    /// Returns the part of the area under its lines that two runs do not share, from 0 to 1.
    pub(super) fn difference(&self) -> f64 {
        let of_run = |run| self.lines.iter().filter(move |line| line.run == run);
        let pairs = of_run(0).zip(of_run(1)).flat_map(|(a, b)| a.values.iter().zip(&b.values));
        let (unshared, total) =
            pairs.filter_map(|(a, b)| a.zip(*b)).fold((0.0, 0.0), |(unshared, total), (a, b)| {
                (unshared + (a - b).abs(), total + a.max(b))
            });
        if total > 0.0 { unshared / total } else { 0.0 }
    }

    /// Returns what a screen reader says instead of the picture.
    pub fn description(&self) -> String {
        format!(
            "{} over time: at most {} {}",
            self.kind.title,
            rounded(self.peak, 2),
            self.kind.unit
        )
    }

    /// Returns for each interval its beginning, the value of each line, and the faults that begin in it.
    pub(super) fn intervals(&self) -> impl Iterator<Item = (Time, Vec<String>, String)> {
        let count = self.lines.iter().map(|line| line.values.len()).max().unwrap_or(0);
        (0..count).map(|number| {
            let from = self.start + self.interval * number as u64;
            let value = |line: &Line| Some(rounded((*line.values.get(number)?)?, 3).to_string());
            let begun = self
                .faults
                .iter()
                .filter(|fault| (from..from + self.interval).contains(&fault.from));
            let faults: Vec<&str> = begun.map(|fault| &*fault.what).collect();
            (
                from,
                self.lines.iter().map(|line| value(line).unwrap_or_default()).collect(),
                faults.join("; "),
            )
        })
    }

    /// Returns its data as CSV (RFC 4180), with a row for each interval.
    pub fn csv(&self) -> String {
        // A spreadsheet would take a text that begins with one of these for a formula.
        let quoted = |text: &str| {
            format!(
                "\"{}\"",
                text.trim_start_matches(['=', '+', '-', '@', '\t', '\r']).replace('"', "\"\"")
            )
        };
        let names: Vec<String> = self.lines.iter().map(|line| quoted(&line.name)).collect();
        let mut csv = format!("Time (s),{},Faults\r\n", names.join(","));
        for (at, values, faults) in self.intervals() {
            let faults = if faults.is_empty() { faults } else { quoted(&faults) };
            let _ =
                write!(csv, "{},{},{faults}\r\n", rounded(at.0 as f64 / 1e9, 3), values.join(","));
        }
        csv
    }

    /// Returns its drawing. Places are in percent of the plot, so it fits any size without scaling text.
    pub fn shapes(&self) -> Vec<Shape> {
        let top = round_up(self.peak);
        let lines = self.lines.iter().map(|line| {
            let class = format!("chart-line run-{} measure-{}", line.run, line.measure);
            Shape::new("path").attr("class", class).attr("d", self.path(line, top))
        });
        let values = [(0.0, 1.0), (top, 0.0)].into_iter().flat_map(|(value, y)| {
            let label = text("chart-value", Point::new(0.0, y), rounded(value, 3).to_string());
            [
                rule("chart-grid", Point::new(0.0, y), Point::new(1.0, y)),
                label.attr("dx", "-0.5em").attr("dy", "0.35em"),
            ]
        });
        let times = self
            .axis
            .ticks()
            .map(|(x, label)| text("chart-time", Point::new(x, 1.0), label).attr("dy", "1.35em"));
        let cursor = self.axis.place(self.cursor);
        vec![
            Shape::group("chart-faults").children(self.fault_marks()),
            Shape::group("chart-axes").children(values).children(times),
            stretched_box().children(lines),
            Shape::group("chart-fault-labels").children(self.fault_labels()),
            rule("chart-cursor", Point::new(cursor, 0.0), Point::new(cursor, 1.0)),
        ]
    }

    /// Returns a line as steps, with gaps where it has no value.
    fn path(&self, line: &Line, top: f64) -> String {
        let (start, end) = line.times;
        let place = |index: usize| self.axis.place(end.min(start + self.interval * index as u64));
        StepLine::new(&line.values, top, place).line()
    }

    fn fault_marks(&self) -> impl Iterator<Item = Shape> {
        self.faults.iter().map(|FaultBand { from, to, what }| {
            let from = self.axis.place(*from);
            let to = self.axis.place(*to);
            let band =
                Shape::new("rect").attr("x", percent(from)).attr("width", percent(to - from));
            let parts = [Shape::new("title").text(&**what), band.attr("height", "100%")];
            Shape::group("chart-fault").children(parts).child(rule(
                "chart-fault-start",
                Point::new(from, 0.0),
                Point::new(from, 1.0),
            ))
        })
    }

    /// Returns what each fault was, in the order of their numbers, which begin with 1.
    pub fn fault_texts(&self) -> Vec<String> {
        self.faults.iter().map(|fault| fault.what.to_string()).collect()
    }

    /// Returns the numbers of the faults, each above the line at which it begins: "1", or "2–4".
    fn fault_labels(&self) -> Vec<Shape> {
        let places: Vec<f64> = self.faults.iter().map(|it| self.axis.place(it.from)).collect();
        let mut labels = Vec::new();
        let mut first = 0;
        while let Some(&x) = places.get(first) {
            let is_near = |other: &&f64| (**other - x).abs() < SHARED_LABEL_WIDTH;
            let last = first + places[first..].iter().take_while(is_near).count().max(1);
            let words =
                if last > first + 1 { format!("{}–{last}", first + 1) } else { last.to_string() };
            labels.push(text("chart-fault-label", Point::new(x, 0.0), words).attr("dy", "-0.4em"));
            first = last;
        }
        labels
    }
}
