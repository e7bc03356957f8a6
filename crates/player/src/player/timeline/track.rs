//! The track below a figure: the stretch since one press, with its few marks spaced for reading. If nothing
//! was pressed lately, it is the last minute.
//!
//! Unlike a playground's [`Scale`](super::scale::Scale), it measures time, so a drag moves the messages in
//! flight.

use std::cmp::Reverse;
use std::ops::Range;

use windtunnel_engine::kernel::{Span, Time};
use windtunnel_model::TimelineEvent;

use super::presses::{PressStretch, TrackMark};
use super::scale::{LabelPlacer, label_width};
use super::{Cursor, Destination, Timeline};

/// The stretch that is shown of steady traffic.
const LAST_MINUTE: Span = Span::secs(60);
/// The number of marks that are kept even if their labels do not fit.
const MIN_MARKS: usize = 3;
/// The distance from a mark within which a drag goes to that mark, in pixels.
const SNAP_DISTANCE: f64 = 5.0;
/// The room of a press that has no mark, in pixels.
const MIN_ROOM: f64 = 40.0;
/// The wait from which on the distance between two marks grows no more.
const LONG_WAIT: Span = Span::secs(4);

/// A time with its place on the track, 0 to 1. Between two stops, time passes evenly.
#[derive(Debug, Clone, Copy)]
struct Stop {
    at: Time,
    place: f64,
}

/// The track that has the cursor.
#[derive(Debug)]
pub(crate) struct Track<'a> {
    /// The place just before its press; none if it does not begin with one.
    before_press: Option<Cursor>,
    /// Its beginning, its marks and its end, in order.
    stops: Vec<Stop>,
    marks: Vec<&'a TrackMark>,
    /// Its width in pixels.
    width: f64,
}

impl<'a> Track<'a> {
    pub(crate) fn new(timeline: &'a Timeline, width: f64) -> Self {
        let PressStretch { press, next_press_at, marks } = timeline.press_stretch();
        let end = next_press_at.map_or(timeline.furthest_time(), |at| at - Span::nanos(1));
        let began = press.map_or(timeline.history().start().now(), |press| press.at);
        let end = end.max(began);
        let marks = few(marks, width);
        let latest = marks.last().map_or(began, |mark| mark.at);
        if press.is_none() || end.since(latest) > LAST_MINUTE {
            let from = end - end.since(began).min(LAST_MINUTE);
            let stops = vec![Stop { at: from, place: 0.0 }, Stop { at: end, place: 1.0 }];
            return Self { before_press: None, stops, marks: Vec::new(), width };
        }
        let stops = spaced(began..end.max(latest), &marks, width);
        Self { before_press: press, stops, marks, width }
    }

    /// Returns the moment at its left end.
    pub(crate) fn beginning(&self) -> Destination {
        self.before_press.map_or(Destination::Time(self.stops[0].at), Destination::Cursor)
    }

    /// Returns the time before which no step leads; none if a step can lead to an earlier press.
    pub(crate) fn earliest_step(&self) -> Option<Time> {
        self.before_press.is_none().then_some(self.stops[0].at)
    }

    /// Returns the place of a moment.
    pub(crate) fn fraction(&self, cursor: Cursor) -> f64 {
        if self.before_press == Some(cursor) {
            return 0.0;
        }
        let passed = self.stops.partition_point(|stop| stop.at <= cursor.at);
        let Some(after) = self.stops.get(passed) else { return 1.0 };
        let Some(before) = self.stops[..passed].last() else { return 0.0 };
        let part = cursor.at.since(before.at).0 as f64 / after.at.since(before.at).0 as f64;
        before.place + part * (after.place - before.place)
    }

    /// Returns the moment at a place; near a mark, that of the mark.
    pub(crate) fn destination(&self, place: f64) -> Destination {
        let is_near = |stop: &&Stop| (stop.place - place).abs() * self.width <= SNAP_DISTANCE;
        if let Some(stop) = self.stops.iter().find(is_near) {
            return Destination::Time(stop.at);
        }
        let passed = self.stops.partition_point(|stop| stop.place <= place);
        let (Some(before), Some(after)) = (self.stops[..passed].last(), self.stops.get(passed))
        else {
            return self.beginning();
        };
        let part = (place - before.place) / (after.place - before.place);
        Destination::Time(before.at + Span((part * after.at.since(before.at).0 as f64) as u64))
    }

    /// Returns its marks as the playback bar draws them.
    pub(crate) fn events(&self, cursor: Cursor) -> Vec<TimelineEvent> {
        let is_past = |mark: &TrackMark| mark.position <= cursor.position;
        let current = self.marks.iter().rposition(|mark| is_past(mark));
        let mut ranked: Vec<(usize, &TrackMark)> = self.marks.iter().copied().enumerate().collect();
        ranked.sort_by_key(|(_, mark)| Reverse((mark.at == cursor.at, mark.weight)));
        let mut labels = LabelPlacer::new(self.width);
        let mut events = Vec::new();
        for (index, mark) in ranked {
            let stop = self.stops.iter().find(|stop| stop.at == mark.at);
            let Some(&Stop { place, .. }) = stop else { continue };
            events.push(TimelineEvent {
                place,
                position: mark.position,
                label: labels.place(&mark.label, place),
                caption: Some(mark.sentence.clone()),
                fault: mark.is_fault,
                past: is_past(mark),
                now: Some(index) == current,
            });
        }
        events.sort_by_key(|event| event.position);
        events
    }
}

/// Returns the stops of a press. Each label gets its room first, and the waits share the rest of the width.
fn spaced(times: Range<Time>, marks: &[&TrackMark], width: f64) -> Vec<Stop> {
    let mut all: Vec<Time> = marks.iter().map(|mark| mark.at).collect();
    if all.first() != Some(&times.start) {
        all.insert(0, times.start);
    }
    let room = |at: Time| {
        marks.iter().find(|mark| mark.at == at).map_or(MIN_ROOM, |mark| label_width(&mark.label))
    };
    let ends = all.iter().skip(1).chain([&times.end]);
    let shares: Vec<f64> = all.iter().zip(ends).map(|(at, end)| share(end.since(*at))).collect();
    let spare = (width - all.iter().map(|at| room(*at)).sum::<f64>()).max(0.0);
    let share_width = spare / shares.iter().sum::<f64>();
    let mut stops = Vec::new();
    let mut total = 0.0;
    for (at, share) in all.into_iter().zip(shares) {
        stops.push(Stop { at, place: total + room(at) / 2.0 });
        total += room(at) + share * share_width;
    }
    stops.push(Stop { at: times.end, place: total });
    for stop in &mut stops {
        stop.place /= total;
    }
    stops
}

/// Returns the share of a wait in the spare width: 1 for none, and 2 for a long one.
fn share(wait: Span) -> f64 {
    1.0 + wait.min(LONG_WAIT).0 as f64 / LONG_WAIT.0 as f64
}

/// Returns the marks that matter most and fit into a width, in order: the first of each label, and one for
/// each time.
fn few(all: &[TrackMark], width: f64) -> Vec<&TrackMark> {
    let mut marks: Vec<&TrackMark> = Vec::new();
    for mark in all {
        if marks.iter().any(|earlier| earlier.label == mark.label) {
            continue;
        }
        let simultaneous = marks.pop_if(|last| last.at == mark.at);
        marks.push(simultaneous.filter(|it| it.weight >= mark.weight).unwrap_or(mark));
    }
    // The first mark is the press itself.
    while marks.len() > MIN_MARKS
        && marks.iter().map(|mark| label_width(&mark.label)).sum::<f64>() + MIN_ROOM > width
        && let Some(lightest) = (1..marks.len()).rev().min_by_key(|index| marks[*index].weight)
    {
        marks.remove(lightest);
    }
    marks
}
