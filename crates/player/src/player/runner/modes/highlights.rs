//! Highlights: the events between two moments, shown by the few steps that matter. The time between them
//! passes quickly, and its length is shown.

use windtunnel_console::Drive;
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_events::step_index::Hop;
use windtunnel_model::traffic_class::Class;
use windtunnel_query::names::Names;

use crate::player::playback::Playback;
use crate::player::policy::timing::{MIN_READ_MS, Timing, reading_ms};
use crate::player::timeline::moments::{Moment, departure_time};
use crate::player::timeline::{Cursor, Destination, Timeline};

/// The shortest duration of the flight that leads to a moment, in screen milliseconds.
const MIN_FLIGHT_MS: f64 = 400.0;
/// The longest duration of the flight that leads to a moment, in screen milliseconds.
const MAX_FLIGHT_MS: f64 = 2_100.0;
/// The latency whose flight lasts halfway between the shortest and the longest duration.
const HALFWAY_LATENCY: Span = Span::millis(550);
/// The duration of a stretch that passes quickly, in screen milliseconds.
const FAST_FORWARD_MS: f64 = 300.0;
/// The duration of a worker's work, in screen milliseconds: long enough to kill the worker meanwhile.
const WORK_MS: f64 = 5_000.0;
/// The shortest stretch whose length is shown.
const MIN_CAPTIONED_SPAN: Span = Span::secs(1);
/// The most steps that are taken one by one to the next moment. Longer stretches are jumped over.
const MAX_SINGLE_STEPS: u64 = 1_000;
/// The most messages of Raft that are shown in one part.
const MAX_RAFT_MESSAGES: usize = 40;

/// The place at which the cursor must be at a point of screen time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Target {
    /// The position that must be reached.
    floor: u64,
    /// The position that must not be passed yet.
    ceiling: u64,
    /// The virtual time.
    at: Time,
    /// The length of the stretch that is passing quickly now.
    passing: Option<Span>,
}

/// Returns the duration of a flight with this latency, in screen milliseconds: about 500 for 45 ms, and 1,500
/// for a second.
fn flight_ms(latency: Span) -> f64 {
    if latency == Span::ZERO {
        return 0.0;
    }
    let share = latency.0 as f64 / (latency.0 as f64 + HALFWAY_LATENCY.0 as f64);
    MIN_FLIGHT_MS + (MAX_FLIGHT_MS - MIN_FLIGHT_MS) * share
}

/// A point of the piecewise linear mapping from screen time to virtual time.
#[derive(Debug, Clone, Copy, PartialEq)]
struct Keyframe {
    ms: f64,
    at: Time,
    /// True if the stretch up to it passes quickly.
    is_fast: bool,
}

/// The events between two moments, with the screen time of the few that are shown.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Highlights {
    from: Cursor,
    to: Cursor,
    keyframes: Vec<Keyframe>,
    /// The screen time and the position of each moment.
    landings: Vec<(f64, u64)>,
    /// The moment at which a worker first begins to work.
    first_work: Option<Cursor>,
    /// The time for which the highlights have been shown, in screen milliseconds.
    clock_ms: f64,
}

impl Highlights {
    /// Creates highlights of these moments after the cursor, with Raft's messages if they were asked for.
    pub(crate) fn ahead(
        timeline: &Timeline,
        to: Cursor,
        mut moments: Vec<Moment>,
        timing: Timing,
    ) -> Self {
        if timeline.filter().shows_inner() {
            let hops = timeline.later_hops().iter().take_while(|hop| hop.position <= to.position);
            let inner =
                hops.filter(|hop| hop.class.is_some_and(|class| Class::INNER.contains(&class)));
            moments.extend(
                inner.take(MAX_RAFT_MESSAGES).map(|hop| moment_without_story(timeline, *hop)),
            );
            moments.sort_by_key(|moment| moment.cursor.position);
        }
        Self::new(timeline.cursor(), to, &moments, timing)
    }

    /// Creates highlights that lead from the cursor to a known hop.
    pub(crate) fn to_hop(timeline: &Timeline, hop: Hop) -> Self {
        let moment = moment_without_story(timeline, hop);
        Self::new(timeline.cursor(), moment.cursor, &[moment], Timing::FREE)
    }

    fn new(from: Cursor, to: Cursor, moments: &[Moment], timing: Timing) -> Self {
        let keyframes = vec![Keyframe { ms: 0.0, at: from.at, is_fast: false }];
        let mut new =
            Self { from, to, keyframes, landings: Vec::new(), first_work: None, clock_ms: 0.0 };
        let share = timing.share(moments);
        let mut read_until_ms = timing.first_ms;
        for (n, moment) in moments.iter().enumerate() {
            new.lead_to(moment, if moment.story.is_some() { read_until_ms } else { 0.0 });
            if let Some(story) = &moment.story {
                let share = if timing.is_unhurried && story.caption.fault { 1.0 } else { share };
                read_until_ms = new.last_keyframe().ms
                    + MIN_READ_MS
                    + (reading_ms(story) - MIN_READ_MS) * share;
            }
            if timing.is_unhurried
                && let Some(until) = moment.works_until
            {
                let next = moments.get(n + 1).map_or(to.at, |next| next.leaves);
                new.first_work = new.first_work.or(Some(moment.cursor));
                new.add_normal(WORK_MS, Time(until.0.saturating_sub(1)).min(next));
            }
        }
        if to.at > new.last_keyframe().at {
            new.add_fast(FAST_FORWARD_MS, to.at);
        }
        if timing.lingers {
            new.add_normal(read_until_ms - new.last_keyframe().ms, to.at);
        }
        new
    }

    /// Adds the keyframes that lead to a moment, which lands at `earliest_ms` or later.
    fn lead_to(&mut self, moment: &Moment, earliest_ms: f64) {
        let last = self.last_keyframe();
        let at = moment.cursor.at;
        let leaves = moment.leaves.max(last.at).min(at);
        let fast_ms = if leaves > last.at { FAST_FORWARD_MS } else { 0.0 };
        let spare_ms = earliest_ms - last.ms - fast_ms;
        let flight_ms = flight_ms(at.since(leaves));
        // Only the shortest flight overlaps the reading, so a longer latency always means a longer wait.
        self.add_normal(spare_ms - flight_ms.min(MIN_FLIGHT_MS), last.at);
        self.add_fast(fast_ms, leaves);
        self.add_normal(flight_ms, at);
        self.landings.push((self.last_keyframe().ms, moment.cursor.position));
    }

    /// Adds a stretch that is shown normally, lasts `ms` and ends at the virtual time `at`.
    fn add_normal(&mut self, ms: f64, at: Time) {
        self.add_keyframe(ms, at, false);
    }

    /// Adds a stretch that passes quickly, lasts `ms` and ends at the virtual time `at`.
    fn add_fast(&mut self, ms: f64, at: Time) {
        self.add_keyframe(ms, at, true);
    }

    fn add_keyframe(&mut self, ms: f64, at: Time, is_fast: bool) {
        let last = self.last_keyframe();
        self.keyframes.push(Keyframe { ms: last.ms + ms.max(0.0), at: at.max(last.at), is_fast });
    }

    fn last_keyframe(&self) -> Keyframe {
        self.keyframes[self.keyframes.len() - 1]
    }

    /// Returns the moment at which the highlights end.
    pub(crate) const fn end(&self) -> Cursor {
        self.to
    }

    /// Returns whether the highlights were shown to their end.
    pub(crate) fn is_over(&self) -> bool {
        self.clock_ms >= self.last_keyframe().ms
    }

    /// Returns the moment at which a worker first begins to work, if one does.
    pub(crate) const fn first_work(&self) -> Option<Cursor> {
        self.first_work
    }

    /// Returns the length of the stretch that is passing quickly now.
    pub(crate) fn passing(&self) -> Option<Span> {
        self.target().passing
    }

    /// Lets screen time pass.
    pub(crate) fn pass(&mut self, ms: f64) {
        self.clock_ms = (self.clock_ms + ms).min(self.last_keyframe().ms);
    }

    /// Moves the cursor to where it must be now. Returns whether the highlights have ended.
    pub(crate) fn run(&self, playback: &mut Playback) -> bool {
        let target = self.target();
        let timeline = &mut playback.timeline;
        let before = Destination::Position(target.floor.saturating_sub(1));
        if target.floor > timeline.world().position() + MAX_SINGLE_STEPS
            && timeline.remembers(before)
        {
            timeline.go_to(timeline.branch(), before);
        }
        let mut landed = None;
        while playback.admits_more() {
            let here = playback.timeline.world().position();
            let is_due = playback.timeline.next_at().is_some_and(|next| next <= target.at);
            if here >= target.floor && (here >= target.ceiling || !is_due) {
                break;
            }
            let Some(hop) = playback.advance() else { break };
            landed = hop.or(landed);
        }
        playback.timeline.idle_until(target.at);
        if target.passing.is_none()
            && let Some(hop) = landed
        {
            playback.feedback.pulse(&playback.timeline, hop);
        }
        self.is_over()
    }

    /// Returns the place at which the cursor must be now.
    fn target(&self) -> Target {
        let next = self.keyframes.partition_point(|keyframe| keyframe.ms <= self.clock_ms);
        let Some([before, after]) = self.keyframes.get(next.saturating_sub(1)..=next) else {
            let Cursor { position, at } = self.to;
            return Target { floor: position, ceiling: position, at, passing: None };
        };
        let landed = self.landings.partition_point(|(ms, _)| *ms <= self.clock_ms);
        let floor =
            self.landings[..landed].last().map_or(self.from.position, |(_, position)| *position);
        let next = self.landings.get(landed).map(|(_, position)| position.saturating_sub(1));
        let span = after.at.since(before.at);
        let fraction = (self.clock_ms - before.ms) / (after.ms - before.ms);
        Target {
            floor,
            ceiling: next.unwrap_or(self.to.position).max(floor),
            at: before.at + Span((span.0 as f64 * fraction) as u64),
            passing: Some(span).filter(|span| after.is_fast && *span >= MIN_CAPTIONED_SPAN),
        }
    }
}

fn moment_without_story(timeline: &Timeline, hop: Hop) -> Moment {
    let names = Names::new(timeline.history().furthest_state_covering(hop.position));
    Moment::without_story(Cursor { position: hop.position, at: hop.at }, departure_time(names, hop))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cursor(position: u64) -> Cursor {
        Cursor { position, at: Time(0) + Span::secs(position) }
    }

    /// Returns a moment at a position, which is also its time in seconds.
    fn moment(position: u64) -> Moment {
        Moment::without_story(cursor(position), cursor(position).at)
    }

    fn targets(moments: &[Moment], timing: Timing) -> Vec<Target> {
        let mut highlights = Highlights::new(cursor(0), cursor(30), moments, timing);
        let mut targets = vec![highlights.target()];
        while !highlights.is_over() {
            highlights.pass(10.0);
            targets.push(highlights.target());
        }
        targets
    }

    #[test]
    fn the_cursor_stops_at_each_moment_and_never_goes_back() {
        let targets = targets(&[moment(10), moment(20)], Timing::LESSON);
        assert!(targets.is_sorted_by_key(|target| target.at));
        let mut ranges: Vec<_> = targets.iter().map(|one| (one.floor, one.ceiling)).collect();
        ranges.dedup();
        assert_eq!(ranges, [(0, 9), (10, 19), (20, 30), (30, 30)]);
    }

    #[test]
    fn highlights_show_work_slowly_and_the_time_after_it_quickly() {
        let works = Moment { works_until: Some(cursor(11).at), ..moment(10) };
        let targets = targets(&[works, moment(20)], Timing::FREE);
        let ms = |from, to| {
            let span = cursor(from).at..cursor(to).at;
            targets.iter().filter(|target| span.contains(&target.at)).count() as f64 * 10.0
        };
        assert!(ms(10, 11) >= WORK_MS && ms(11, 20) <= FAST_FORWARD_MS);
    }
}
