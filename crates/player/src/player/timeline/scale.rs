//! The scale of the timeline in the playback bar. It counts moments, so idle time takes no room. The latest
//! few are far enough apart for their labels; all earlier ones share the rest.

use std::cmp::Reverse;
use std::ops::Range;

use windtunnel_model::{TimelineEvent, TimelineLabel};

use super::Timeline;
use super::moments::Moment;

/// The number of the latest moments that get room for their labels.
const LATEST_MOMENTS: usize = 5;
/// The largest share of the timeline that the earlier moments get.
const MAX_EARLIER_SHARE: f64 = 0.4;
/// The maximum number of marks for the earlier moments.
const MAX_EARLIER_MARKS: usize = 24;
/// The least distance between two marks, in pixels.
const MARK_DISTANCE: f64 = 22.0;
/// The distance from a moment within which a click goes to that moment, as a fraction of the timeline.
const SNAP_DISTANCE: f64 = 0.015;
/// The width of a letter in a label, in pixels.
const LETTER_WIDTH: f64 = 6.8;
/// The gap between two labels, in pixels.
const LABEL_GAP: f64 = 14.0;

/// The places of a branch's positions on the timeline, 0 to 1.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Scale<'a> {
    moments: &'a [Moment],
    start: u64,
    end: u64,
    /// True if it has just the moments of one message, evenly spaced from end to end.
    is_journey: bool,
}

impl<'a> Scale<'a> {
    pub(crate) fn new(timeline: &'a Timeline) -> Self {
        let moments = timeline.shown_moments().all();
        let history = timeline.history();
        let is_journey = timeline.is_following();
        let (start, end) = match moments.first().zip(moments.last()) {
            Some((first, last)) if is_journey => (first.cursor.position, last.cursor.position),
            _ => (history.start_position(), history.end_position()),
        };
        Self { moments, start, end, is_journey }
    }

    /// Returns the position and the place of a stop: 0 is the start, the moments follow, then the end.
    fn stop(self, n: usize) -> (u64, f64) {
        let Some(index) = n.checked_sub(1) else { return (self.start, 0.0) };
        let Some(moment) = self.moments.get(index) else { return (self.end, 1.0) };
        let count = self.moments.len() as f64;
        let n = n as f64;
        if self.is_journey {
            return (moment.cursor.position, (n - 1.0) / (count - 1.0).max(1.0));
        }
        let earlier = self.moments.len().saturating_sub(LATEST_MOMENTS) as f64;
        // The 0.5 leaves half a gap between the last moment and the end.
        let share = (earlier / (count + 0.5)).min(MAX_EARLIER_SHARE);
        let place = if n <= earlier {
            share * n / earlier
        } else {
            share + (1.0 - share) * (n - earlier) / (count - earlier + 0.5)
        };
        (moment.cursor.position, place)
    }

    /// Returns the place of a position.
    pub(crate) fn fraction(self, position: u64) -> f64 {
        if position >= self.end {
            return if self.end > self.start { 1.0 } else { 0.0 };
        }
        let n = self.moments.partition_point(|moment| moment.cursor.position <= position);
        let (before, left) = self.stop(n);
        let (after, right) = self.stop(n + 1);
        let part =
            position.saturating_sub(before) as f64 / after.saturating_sub(before).max(1) as f64;
        left + (right - left) * part
    }

    /// Returns the position at a place; near a moment, that moment's.
    pub(crate) fn position(self, place: f64) -> u64 {
        let n = (0..=self.moments.len()).rfind(|n| self.stop(*n).1 <= place).unwrap_or(0);
        let (before, left) = self.stop(n);
        let (after, right) = self.stop(n + 1);
        match (place - left, right - place) {
            (behind, ahead) if (self.is_journey || behind <= SNAP_DISTANCE) && behind < ahead => {
                before
            }
            (_, ahead) if self.is_journey || ahead <= SNAP_DISTANCE => after,
            (behind, _) => {
                before + (after.saturating_sub(before) as f64 * behind / (right - left)) as u64
            }
        }
    }

    /// Returns the marks for a timeline of this width. `passed` is the number of moments up to the cursor.
    /// Only the first `seen` moments have a label.
    pub(crate) fn events(self, passed: usize, seen: usize, width: f64) -> Vec<TimelineEvent> {
        // Where room is short, the current moment wins, then the latest, faults, wanted ones, and the
        // heaviest.
        let rank = |index: &usize| {
            let is_latest = index + LATEST_MOMENTS >= self.moments.len();
            let moment = &self.moments[*index];
            (index + 1 == passed, is_latest, moment.is_fault(), keeps_mark(moment), moment.weight())
        };
        let indexes: Vec<usize> = (0..self.moments.len()).collect();
        let (earlier, latest) = indexes.split_at(indexes.len().saturating_sub(LATEST_MOMENTS));
        let earlier = earlier.chunks(earlier.len().div_ceil(MAX_EARLIER_MARKS).max(1));
        // The user's own actions keep their marks, however much the applications do afterwards.
        let rank_in_chunk =
            |index: &usize| (index + 1 == passed, keeps_mark(&self.moments[*index]), rank(index));
        let earlier = earlier.filter_map(|chunk| chunk.iter().copied().max_by_key(rank_in_chunk));
        let mut marked: Vec<usize> = earlier.chain(latest.iter().copied()).collect();
        marked.sort_by_key(|index| Reverse(rank(index)));
        let mut labels = LabelPlacer::new(width);
        let mut events: Vec<TimelineEvent> = Vec::new();
        for index in marked {
            let moment = &self.moments[index];
            let (position, place) = self.stop(index + 1);
            let Some(place) = free_place(&events, moment, place, MARK_DISTANCE / width) else {
                continue;
            };
            let is_revealed = self.is_journey || index < seen;
            let story = if is_revealed { moment.story.as_ref() } else { None };
            events.push(TimelineEvent {
                place,
                position,
                label: story.and_then(|story| labels.place(&story.label, place)),
                caption: story.map(|story| story.caption.text()),
                fault: story.is_some() && moment.is_fault(),
                past: index < passed,
                now: index + 1 == passed,
            });
        }
        events.sort_by_key(|event| event.position);
        events
    }
}

/// Places the labels of marks, so that none touches an earlier one.
pub(super) struct LabelPlacer {
    /// The width of the timeline in pixels.
    width: f64,
    /// The parts of the timeline, 0 to 1, that have a label.
    taken: Vec<Range<f64>>,
}

impl LabelPlacer {
    pub(super) fn new(width: f64) -> Self {
        Self { width: width.max(1.0), taken: Vec::new() }
    }

    /// Returns the label for a mark at a place; none if there is no room.
    pub(super) fn place(&mut self, text: &str, place: f64) -> Option<TimelineLabel> {
        let half = label_width(text) / 2.0 / self.width;
        // A label near an end is shifted so that it does not stick out.
        let middle = place.min(1.0 - half).max(half);
        let room = middle - half..middle + half;
        if self.taken.iter().any(|other| other.start < room.end && room.start < other.end) {
            return None;
        }
        self.taken.push(room);
        Some(TimelineLabel { text: text.to_owned(), middle })
    }
}

/// Returns the width that a label takes, with the gap beside it, in pixels.
pub(super) fn label_width(text: &str) -> f64 {
    text.chars().count() as f64 * LETTER_WIDTH + LABEL_GAP
}

/// Returns whether a moment's mark is kept before others. Harm is always told, but the user's actions are
/// what they look for.
fn keeps_mark(moment: &Moment) -> bool {
    moment.wanted && !moment.is_harm()
}

/// Returns the place for a moment's mark, at least `distance` from the other marks; none if there is no room.
/// The mark of a user's action moves aside rather than being left out.
fn free_place(marks: &[TimelineEvent], moment: &Moment, place: f64, distance: f64) -> Option<f64> {
    let mark_near = |place: f64| marks.iter().find(|mark| (mark.place - place).abs() < distance);
    let Some(near) = mark_near(place) else { return Some(place) };
    if !keeps_mark(moment) {
        return None;
    }
    let side = if moment.cursor.position < near.position { -1.0 } else { 1.0 };
    // A little more, so that rounding does not leave it too close.
    let aside = near.place + side * distance * 1.01;
    let is_free = (0.0..=1.0).contains(&aside) && mark_near(aside).is_none();
    is_free.then_some(aside)
}

#[cfg(test)]
mod tests {
    use windtunnel_captions::{Story, StoryRole, Topic};
    use windtunnel_engine::kernel::Time;
    use windtunnel_model::Caption;

    use super::*;
    use crate::player::timeline::moments::Cursor;

    fn moments(count: u64) -> Vec<Moment> {
        let story = Story {
            caption: Caption::default(),
            topic: Topic::Crashes,
            process: None,
            weight: 50,
            label: "n2 crashes".to_owned(),
            role: StoryRole::Result,
        };
        let at = |n| Moment::without_story(Cursor { position: n * 100, at: Time(0) }, Time(0));
        (1..=count).map(|n| Moment { story: Some(story.clone()), ..at(n) }).collect()
    }

    #[test]
    fn every_moment_of_a_run_of_any_length_can_be_sought() {
        for count in [0, 1, 5, 6, 300] {
            let moments = moments(count);
            let scale =
                Scale { moments: &moments, start: 7, end: count * 100 + 50, is_journey: false };
            assert_eq!((scale.position(0.0), scale.position(1.0)), (scale.start, scale.end));
            for position in moments.iter().map(|moment| moment.cursor.position) {
                assert_eq!(scale.position(scale.fraction(position)), position);
            }
        }
    }

    #[test]
    fn marks_do_not_touch_after_many_actions() {
        let mut moments = moments(100);
        for action in moments.iter_mut().step_by(5) {
            action.wanted = true;
        }
        let scale = Scale { moments: &moments, start: 0, end: 20_000, is_journey: false };
        for width in [850.0, 362.0, 177.0] {
            let events = scale.events(100, moments.len(), width);
            assert!(events.len() > LATEST_MOMENTS, "{width}");
            for pair in events.windows(2) {
                // A mark has 13 pixels, and the current one 19.
                assert!((pair[1].place - pair[0].place) * width > 16.0, "{width}: {pair:?}");
            }
        }
    }

    #[test]
    fn labels_keep_apart_and_the_current_one_is_always_there() {
        let moments = moments(300);
        let scale = Scale { moments: &moments, start: 0, end: 40_000, is_journey: false };
        for (width, least) in [(850.0, 6), (362.0, 2)] {
            let events = scale.events(17, moments.len(), width);
            assert!(events.len() <= MAX_EARLIER_MARKS + LATEST_MOMENTS);
            assert!(events.iter().any(|event| event.now && event.label.is_some()));
            let labels: Vec<f64> =
                events.iter().filter_map(|event| Some(event.label.as_ref()?.middle)).collect();
            assert!(labels.len() >= least, "{labels:?}");
            assert!(
                labels.windows(2).all(|pair| (pair[1] - pair[0]) * width >= 10.0 * LETTER_WIDTH)
            );
        }
    }
}
