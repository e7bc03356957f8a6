//! A film: the events between two moments, told by the few steps that matter. The time between them
//! passes quickly, and its length is shown.
//!
//! It only converts screen time to virtual time; the player advances the history.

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

/// A moment of a branch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Cursor {
    pub(super) position: u64,
    pub(super) at: Time,
}

/// A step that can be shown.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Scene {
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
struct Cue {
    scene: Scene,
    /// The start of the stretch before it that passes quickly …
    begins_ms: f64,
    /// … and its end.
    leaves_ms: f64,
    /// The moment it happens.
    lands_ms: f64,
    /// The virtual time that passes quickly.
    fast: Span,
}

/// The instructions for the player at a moment of a film.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Shot {
    /// The position that must be reached.
    pub(super) floor: u64,
    /// The position that must not be passed yet.
    pub(super) ceiling: u64,
    /// The virtual time.
    pub(super) at: Time,
    /// The length of the stretch that is passing quickly now.
    pub(super) passing: Option<Span>,
}

/// The events between two moments, as a film.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Highlights {
    pub(super) from: Cursor,
    pub(super) to: Cursor,
    cues: Vec<Cue>,
    /// The part already shown, in screen milliseconds.
    clock_ms: f64,
    /// The length of the film, in screen milliseconds.
    whole_ms: f64,
}

/// The time for which the moments of a film are shown, in screen milliseconds.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Pace {
    /// The least time for each of them.
    pub(super) each_ms: f64,
    /// The longest time for all of them together, if there is more to read.
    pub(super) most_ms: f64,
}

impl Pace {
    /// Returns the pace for a number of moments that each get a second, or more if there is more to read.
    pub(super) const fn reading(moments: usize) -> Self {
        // There is no wait after the last one.
        Self { each_ms: READ_MS, most_ms: READ_MS * (moments as f64 - 0.7) }
    }

    /// Returns the reading time of each step.
    fn of(self, scenes: &[Scene]) -> Vec<f64> {
        let wanted = |scene: &Scene| {
            let letters = scene.story.as_ref().map_or(0, |story| story.caption.text().len());
            (letters as f64 * LETTER_MS).max(self.each_ms)
        };
        let wanted: Vec<f64> = scenes.iter().map(wanted).collect();
        // The last one stays on the screen anyway.
        let others = wanted.len().saturating_sub(1);
        let least = others as f64 * self.each_ms;
        let more: f64 = wanted.iter().take(others).sum::<f64>() - least;
        let share = ((self.most_ms - least) / more.max(1.0)).clamp(0.0, 1.0);
        wanted.into_iter().map(|ms| self.each_ms + (ms - self.each_ms) * share).collect()
    }
}

impl Highlights {
    /// Creates a film of these steps.
    pub(super) fn new(from: Cursor, to: Cursor, scenes: Vec<Scene>, pace: Pace) -> Self {
        let speed = (pace.each_ms / READ_MS).min(1.0);
        let times = pace.of(&scenes);
        let (mut now, mut clock_ms, mut cues) = (from.at, 0.0_f64, Vec::new());
        // The first moment has no other one to wait for.
        for (scene, before_ms) in scenes.into_iter().zip(std::iter::once(0.0).chain(times)) {
            let leaves = scene.leaves.max(now).min(scene.hop.at);
            let fast_ms = if leaves > now { FAST_MS * speed } else { 0.0 };
            let flight_ms = if leaves < scene.hop.at { FLIGHT_MS * speed } else { 0.0 };
            let lands_ms = clock_ms + before_ms.max(fast_ms + flight_ms);
            let fast = leaves.since(now);
            now = scene.hop.at;
            clock_ms = lands_ms;
            let leaves_ms = lands_ms - flight_ms;
            cues.push(Cue { scene, begins_ms: leaves_ms - fast_ms, leaves_ms, lands_ms, fast });
        }
        let rest_ms = if to.at > now { FAST_MS * speed } else { 0.0 };
        Self { from, to, cues, clock_ms: 0.0, whole_ms: clock_ms + rest_ms }
    }

    /// Picks the steps for a story of at most `most` moments: first those the lesson's step is about,
    /// then those with the highest weight. Repeated stories lose weight each time, except the one that
    /// the lesson waited for. Nothing minor follows the most important moment.
    pub(super) fn pick(scenes: Vec<Scene>, most: usize) -> Vec<Scene> {
        let is_told = |scene: &Scene| scene.story.is_some();
        let matters = |scene: &Scene| {
            scene.story.as_ref().is_some_and(|story| story.weight >= SLIGHT || scene.wanted)
        };
        let any_matters = scenes.iter().any(matters);
        let awaited = scenes.iter().rposition(|scene| scene.wanted && is_told(scene));
        let mut told: Vec<(u8, Scene)> = Vec::new();
        for (n, scene) in scenes.into_iter().enumerate() {
            let Some(story) = &scene.story else { continue };
            if any_matters && !matters(&scene) {
                continue;
            }
            let same = |known: &Scene| {
                known.story.as_ref().is_some_and(|known| known.label == story.label)
            };
            let again = told.iter().filter(|(_, known)| same(known)).count();
            let less = if awaited == Some(n) { 0 } else { AGAIN.saturating_mul(again as u8) };
            let full = story.weight.saturating_add(if scene.wanted { WANTED } else { 0 });
            let weight = full.saturating_sub(less);
            if again == 0 || weight >= WORTH_REPEATING {
                told.push((weight, scene));
            } else if !scene.wanted && !told.iter().any(|(_, known)| known.wanted && same(known)) {
                // Keep the last of several equal steps: then the picture agrees with the caption.
                told.retain(|(_, known)| !same(known));
                told.push((full, scene));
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
        let weight = |scene: &Scene| scene.story.as_ref().map_or(0, |story| story.weight);
        let point = told.iter().map(|(_, scene)| weight(scene)).max().unwrap_or(0);
        while told.last().is_some_and(|(_, last)| !last.wanted && weight(last) < point / 2) {
            told.pop();
        }
        told.into_iter().map(|(_, scene)| scene).collect()
    }

    /// Returns whether there is nothing to see in it.
    pub(super) fn is_empty(&self) -> bool {
        self.whole_ms <= 0.0
    }

    /// Returns whether it tells of anything; else time only passes in it.
    pub(super) fn has_moments(&self) -> bool {
        !self.cues.is_empty()
    }

    /// Returns whether it was shown to its end.
    pub(super) fn is_over(&self) -> bool {
        self.clock_ms >= self.whole_ms
    }

    /// Lets screen time pass.
    pub(super) fn pass(&mut self, ms: f64) {
        self.clock_ms = (self.clock_ms + ms).min(self.whole_ms);
    }

    /// Goes back to its beginning.
    pub(super) fn rewind(&mut self) {
        self.clock_ms = 0.0;
    }

    /// Goes to the last moment at or before a position.
    pub(super) fn go_to(&mut self, position: u64) {
        let last = self.cues.iter().rfind(|cue| cue.scene.hop.position <= position);
        self.clock_ms = last.map_or(0.0, |cue| cue.lands_ms);
    }

    /// Goes to its end.
    pub(super) fn end(&mut self) {
        self.clock_ms = self.whole_ms;
    }

    /// Returns the instructions for the current moment.
    pub(super) fn shot(&self) -> Shot {
        let (mut last, mut last_ms) = (self.from, 0.0);
        for cue in &self.cues {
            let hop = &cue.scene.hop;
            if self.clock_ms < cue.lands_ms {
                let leaves = cue.scene.leaves.max(last.at).min(hop.at);
                let at = if self.clock_ms < cue.leaves_ms {
                    between(last.at, leaves, part(self.clock_ms, cue.begins_ms, cue.leaves_ms))
                } else {
                    between(leaves, hop.at, part(self.clock_ms, cue.leaves_ms, cue.lands_ms))
                };
                let passing = (cue.begins_ms..cue.leaves_ms).contains(&self.clock_ms);
                return Shot {
                    floor: last.position,
                    ceiling: hop.position.saturating_sub(1).max(last.position),
                    at,
                    passing: Some(cue.fast).filter(|fast| passing && *fast >= WORTH_TELLING),
                };
            }
            last = Cursor { position: hop.position, at: hop.at };
            last_ms = cue.lands_ms;
        }
        let rest = self.to.at.since(last.at);
        let over = self.is_over();
        Shot {
            floor: if over { self.to.position } else { last.position },
            ceiling: self.to.position,
            at: between(last.at, self.to.at, part(self.clock_ms, last_ms, self.whole_ms)),
            passing: Some(rest).filter(|rest| !over && *rest >= WORTH_TELLING),
        }
    }

    /// Returns the positions of its moments, in order.
    pub(super) fn positions(&self) -> impl Iterator<Item = u64> {
        self.cues.iter().map(|cue| cue.scene.hop.position)
    }

    /// Returns the latest story at or before a position.
    pub(super) fn story_at(&self, position: u64) -> Option<&Story> {
        let told = self.cues.iter().rev().filter(|cue| cue.scene.hop.position <= position);
        told.filter_map(|cue| cue.scene.story.as_ref()).next()
    }

    /// Returns it as plain data at this position of history. `over`: all of it was shown, and nothing
    /// follows.
    pub(super) fn view(&self, position: u64, playing: bool, over: bool) -> HighlightsView {
        let told = self.cues.iter().filter_map(|cue| Some((cue, cue.scene.story.as_ref()?)));
        let mut moments: Vec<MomentView> = told
            .map(|(cue, story)| MomentView {
                label: story.label.clone(),
                position: cue.scene.hop.position,
                after: Some(cue.fast).filter(|fast| *fast >= WORTH_TELLING).map(brief),
                past: cue.scene.hop.position <= position,
                now: false,
            })
            .collect();
        if let Some(now) = moments.iter_mut().rev().find(|moment| moment.past) {
            now.now = true;
        }
        let shot = self.shot();
        HighlightsView {
            moments,
            playing,
            over,
            passing: shot.passing.filter(|_| playing).map(brief),
            done: if self.is_empty() { 1.0 } else { self.clock_ms / self.whole_ms },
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
