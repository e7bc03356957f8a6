//! Highlights: the events between two moments, told by the few steps that matter. The time between them
//! passes quickly, and its length is shown.
//!
//! They only convert screen time to virtual time; the playback advances the history.

use std::cmp::Reverse;

use crate::kernel::{Span, Time};
use crate::view::base::format::brief;
use crate::view::caption::Story;
use crate::view::events::step_index::Hop;
use crate::view::model::lesson::{HighlightsView, MomentView};

/// The duration of the flight that leads to a moment, in screen milliseconds.
const FLIGHT_MS: f64 = 400.0;
/// The duration of a stretch that passes quickly, in screen milliseconds.
const FAST_MS: f64 = 300.0;
/// The least time to see and read each moment, in screen milliseconds …
const READ_MS: f64 = 1_000.0;
/// … and the time to read a letter: 200 words a minute.
const LETTER_MS: f64 = 55.0;
/// The extra weight of a step that the lesson is about.
const WANTED: u8 = 100;
/// The weight that a repeated story loses for each time it was told before.
const AGAIN: u8 = 70;
/// The least weight of a repeated story that is told again.
const WORTH_REPEATING: u8 = 60;
/// The least weight of a story that is told, unless the lesson is about it or nothing else happens.
const SLIGHT: u8 = 40;
/// The shortest stretch whose length is shown.
const WORTH_TELLING: Span = Span::secs(1);

/// A place on a branch: a position, and a time at or after it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Cursor {
    pub(super) position: u64,
    pub(super) at: Time,
}

/// A step that can be shown.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Moment {
    pub(super) hop: Hop,
    /// The time at which the frame that arrives in this step was sent; the step's own time if none does.
    pub(super) leaves: Time,
    /// Its story; none if the step is not worth telling.
    pub(super) story: Option<Story>,
    /// True if the lesson's step is about it.
    pub(super) wanted: bool,
}

/// A step that is shown, with its screen times.
#[derive(Debug, Clone, PartialEq)]
struct TimedMoment {
    moment: Moment,
    /// The start of the stretch before it that passes quickly …
    begins_ms: f64,
    /// … and its end.
    leaves_ms: f64,
    /// The moment it happens.
    lands_ms: f64,
    /// The virtual time that passes quickly.
    fast: Span,
}

/// The place at which the cursor must be at a point of screen time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Target {
    /// The position that must be reached.
    pub(super) floor: u64,
    /// The position that must not be passed yet.
    pub(super) ceiling: u64,
    /// The virtual time.
    pub(super) at: Time,
    /// The length of the stretch that is passing quickly now.
    pub(super) passing: Option<Span>,
}

/// The events between two moments, with the screen time of the few that are shown.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Highlights {
    from: Cursor,
    to: Cursor,
    moments: Vec<TimedMoment>,
    /// The part already shown, in screen milliseconds.
    clock_ms: f64,
    /// Their length, in screen milliseconds.
    whole_ms: f64,
}

/// The time for which the moments of highlights are shown, in screen milliseconds.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Timing {
    /// The least time for each of them.
    each_ms: f64,
    /// The longest time for all of them together, if there is more to read.
    most_ms: f64,
}

impl Timing {
    /// Returns the timing for a number of moments that each get a second, or more if there is more to read.
    pub(super) const fn reading(moments: usize) -> Self {
        // There is no wait after the last one.
        Self { each_ms: READ_MS, most_ms: READ_MS * (moments as f64 - 0.7) }
    }

    /// Returns the timing that shows any number of moments in the time of `usual` ones.
    pub(super) fn glancing(moments: usize, usual: usize) -> Self {
        Self { each_ms: Self::reading(usual).most_ms / moments.max(usual) as f64, most_ms: 0.0 }
    }

    /// Returns the reading time of each step.
    fn of(self, moments: &[Moment]) -> Vec<f64> {
        let wanted = |moment: &Moment| {
            let letters = moment.story.as_ref().map_or(0, |story| story.caption.text().len());
            (letters as f64 * LETTER_MS).max(self.each_ms)
        };
        let wanted: Vec<f64> = moments.iter().map(wanted).collect();
        // The last one stays on the screen anyway.
        let others = wanted.len().saturating_sub(1);
        let least = others as f64 * self.each_ms;
        let more: f64 = wanted.iter().take(others).sum::<f64>() - least;
        let share = ((self.most_ms - least) / more.max(1.0)).clamp(0.0, 1.0);
        wanted.into_iter().map(|ms| self.each_ms + (ms - self.each_ms) * share).collect()
    }
}

impl Highlights {
    /// Creates highlights of these moments.
    pub(super) fn new(from: Cursor, to: Cursor, moments: Vec<Moment>, timing: Timing) -> Self {
        let speed = (timing.each_ms / READ_MS).min(1.0);
        let times = timing.of(&moments);
        let (mut now, mut clock_ms, mut timed) = (from.at, 0.0_f64, Vec::new());
        // The first moment has no other one to wait for.
        for (moment, before_ms) in moments.into_iter().zip(std::iter::once(0.0).chain(times)) {
            let leaves = moment.leaves.max(now).min(moment.hop.at);
            let fast_ms = if leaves > now { FAST_MS * speed } else { 0.0 };
            let flight_ms = if leaves < moment.hop.at { FLIGHT_MS * speed } else { 0.0 };
            let lands_ms = clock_ms + before_ms.max(fast_ms + flight_ms);
            let fast = leaves.since(now);
            now = moment.hop.at;
            clock_ms = lands_ms;
            let leaves_ms = lands_ms - flight_ms;
            timed.push(TimedMoment {
                moment,
                begins_ms: leaves_ms - fast_ms,
                leaves_ms,
                lands_ms,
                fast,
            });
        }
        let rest_ms = if to.at > now { FAST_MS * speed } else { 0.0 };
        Self { from, to, moments: timed, clock_ms: 0.0, whole_ms: clock_ms + rest_ms }
    }

    /// Picks the steps for a story of at most `most` moments: first those the lesson's step is about,
    /// then those with the highest weight. Repeated stories lose weight each time, except the one that
    /// the lesson waited for. Nothing minor follows the most important moment.
    pub(super) fn pick(moments: Vec<Moment>, most: usize) -> Vec<Moment> {
        let is_told = |moment: &Moment| moment.story.is_some();
        let matters = |moment: &Moment| {
            moment.story.as_ref().is_some_and(|story| story.weight >= SLIGHT || moment.wanted)
        };
        let any_matters = moments.iter().any(matters);
        let awaited = moments.iter().rposition(|moment| moment.wanted && is_told(moment));
        let mut told: Vec<(u8, Moment)> = Vec::new();
        for (n, moment) in moments.into_iter().enumerate() {
            let Some(story) = &moment.story else { continue };
            if any_matters && !matters(&moment) {
                continue;
            }
            let same = |known: &Moment| {
                known.story.as_ref().is_some_and(|known| known.label == story.label)
            };
            let again = told.iter().filter(|(_, known)| same(known)).count();
            let less = if awaited == Some(n) { 0 } else { AGAIN.saturating_mul(again as u8) };
            let full = story.weight.saturating_add(if moment.wanted { WANTED } else { 0 });
            let weight = full.saturating_sub(less);
            if again == 0 || weight >= WORTH_REPEATING {
                told.push((weight, moment));
            } else if !moment.wanted && !told.iter().any(|(_, known)| known.wanted && same(known)) {
                // Keep the last of several equal steps: then the picture agrees with the caption.
                told.retain(|(_, known)| !same(known));
                told.push((full, moment));
            }
        }
        if told.len() > most {
            // Of equals the first: the later ones follow from it.
            let mut order: Vec<usize> = (0..told.len()).collect();
            order.sort_by_key(|n| (Reverse(told.get(*n).map(|(weight, _)| *weight)), *n));
            let kept: Vec<usize> = order.into_iter().take(most).collect();
            let mut place = 0..;
            told.retain(|_| place.next().is_some_and(|n| kept.contains(&n)));
        }
        let weight = |moment: &Moment| moment.story.as_ref().map_or(0, |story| story.weight);
        let point = told.iter().map(|(_, moment)| weight(moment)).max().unwrap_or(0);
        while told.last().is_some_and(|(_, last)| !last.wanted && weight(last) < point / 2) {
            told.pop();
        }
        told.into_iter().map(|(_, moment)| moment).collect()
    }

    /// Returns the moment at which they begin.
    pub(super) const fn start(&self) -> Cursor {
        self.from
    }

    /// Returns the moment at which they end.
    pub(super) const fn end(&self) -> Cursor {
        self.to
    }

    /// Returns whether they take no screen time.
    pub(super) fn is_instant(&self) -> bool {
        self.whole_ms <= 0.0
    }

    /// Returns whether they tell of anything; else time only passes in them.
    pub(super) fn has_moments(&self) -> bool {
        !self.moments.is_empty()
    }

    /// Returns whether they were shown to their end.
    pub(super) fn is_over(&self) -> bool {
        self.clock_ms >= self.whole_ms
    }

    /// Lets screen time pass.
    pub(super) fn pass(&mut self, ms: f64) {
        self.clock_ms = (self.clock_ms + ms).min(self.whole_ms);
    }

    /// Goes back to their beginning.
    pub(super) fn rewind(&mut self) {
        self.clock_ms = 0.0;
    }

    /// Goes to the last moment at or before a position.
    pub(super) fn go_to(&mut self, position: u64) {
        let last = self.moments.iter().rfind(|timed| timed.moment.hop.position <= position);
        self.clock_ms = last.map_or(0.0, |timed| timed.lands_ms);
    }

    /// Returns the place at which the cursor must be now.
    pub(super) fn target(&self) -> Target {
        let (mut last, mut last_ms) = (self.from, 0.0);
        for timed in &self.moments {
            let hop = &timed.moment.hop;
            if self.clock_ms < timed.lands_ms {
                let leaves = timed.moment.leaves.max(last.at).min(hop.at);
                let at = if self.clock_ms < timed.leaves_ms {
                    between(last.at, leaves, part(self.clock_ms, timed.begins_ms, timed.leaves_ms))
                } else {
                    between(leaves, hop.at, part(self.clock_ms, timed.leaves_ms, timed.lands_ms))
                };
                let passing = (timed.begins_ms..timed.leaves_ms).contains(&self.clock_ms);
                return Target {
                    floor: last.position,
                    ceiling: hop.position.saturating_sub(1).max(last.position),
                    at,
                    passing: Some(timed.fast).filter(|fast| passing && *fast >= WORTH_TELLING),
                };
            }
            last = Cursor { position: hop.position, at: hop.at };
            last_ms = timed.lands_ms;
        }
        let rest = self.to.at.since(last.at);
        let over = self.is_over();
        Target {
            floor: if over { self.to.position } else { last.position },
            ceiling: self.to.position,
            at: between(last.at, self.to.at, part(self.clock_ms, last_ms, self.whole_ms)),
            passing: Some(rest).filter(|rest| !over && *rest >= WORTH_TELLING),
        }
    }

    /// Returns the positions of their moments, in order.
    pub(super) fn positions(&self) -> impl Iterator<Item = u64> {
        self.moments.iter().map(|timed| timed.moment.hop.position)
    }

    /// Returns the latest story at or before a position.
    pub(super) fn story_at(&self, position: u64) -> Option<&Story> {
        let told = self.moments.iter().rev().filter(|timed| timed.moment.hop.position <= position);
        told.filter_map(|timed| timed.moment.story.as_ref()).next()
    }

    /// Returns them as plain data at this position of history. `over`: all were shown, and nothing
    /// follows.
    pub(super) fn view(&self, position: u64, playing: bool, over: bool) -> HighlightsView {
        let told =
            self.moments.iter().filter_map(|timed| Some((timed, timed.moment.story.as_ref()?)));
        let mut moments: Vec<MomentView> = told
            .map(|(timed, story)| MomentView {
                label: story.label.clone(),
                position: timed.moment.hop.position,
                after: Some(timed.fast).filter(|fast| *fast >= WORTH_TELLING).map(brief),
                past: timed.moment.hop.position <= position,
                now: false,
            })
            .collect();
        if let Some(now) = moments.iter_mut().rev().find(|moment| moment.past) {
            now.now = true;
        }
        let target = self.target();
        HighlightsView {
            moments,
            playing,
            over,
            passing: target.passing.filter(|_| playing).map(brief),
            done: if self.is_instant() { 1.0 } else { self.clock_ms / self.whole_ms },
        }
    }
}

/// Returns the elapsed part of a stretch of screen time, 0 to 1.
fn part(now: f64, from: f64, to: f64) -> f64 {
    if to > from { ((now - from) / (to - from)).clamp(0.0, 1.0) } else { 1.0 }
}

fn between(from: Time, to: Time, part: f64) -> Time {
    from + Span((to.since(from).0 as f64 * part) as u64)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kernel::EventId;

    fn cursor(position: u64) -> Cursor {
        Cursor { position, at: Time(0) + Span::secs(position) }
    }

    /// Returns a moment at a position, which is also its time in seconds.
    fn moment(position: u64) -> Moment {
        let (at, first, end) = (cursor(position).at, EventId(position), EventId(position + 1));
        let (input, fault, milestone) = (false, false, false);
        let hop = Hop { position, at, first, end, class: None, input, fault, milestone };
        Moment { hop, leaves: at, story: None, wanted: false }
    }

    #[test]
    fn the_cursor_stops_at_each_moment_and_never_goes_back() {
        let moments = vec![moment(10), moment(20)];
        let mut highlights = Highlights::new(cursor(0), cursor(30), moments, Timing::reading(5));
        let mut targets = vec![highlights.target()];
        while !highlights.is_over() {
            highlights.pass(16.0);
            targets.push(highlights.target());
        }
        assert!(targets.is_sorted_by_key(|target| target.at));
        let mut ranges: Vec<_> = targets.iter().map(|one| (one.floor, one.ceiling)).collect();
        ranges.dedup();
        assert_eq!(ranges, [(0, 9), (10, 19), (20, 30), (30, 30)]);
    }

    #[test]
    fn many_moments_at_a_glance_take_no_longer_than_two_seconds() {
        let moments: Vec<Moment> = (1..=100).map(moment).collect();
        let mut highlights =
            Highlights::new(cursor(0), cursor(100), moments, Timing::glancing(100, 2));
        highlights.pass(1_000.0);
        assert!(!highlights.is_over());
        highlights.pass(1_000.0);
        assert!(highlights.is_over());
    }
}
