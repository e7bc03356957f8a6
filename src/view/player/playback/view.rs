//! The data of the playback bar: scrubber, branches, times.

use crate::kernel::BranchId;
use crate::view::base::format::clock;
use crate::view::caption::describe_input;
use crate::view::model::{BranchInfo, Milestone, PlaybackView, ScrubberBar};
use crate::view::player::timeline::Timeline;

use super::{Mode, Playback};

/// The most bars on the scrubber.
const BARS: usize = 96;

impl Playback {
    /// Returns the state of the playback bar.
    pub(crate) fn view(&self) -> PlaybackView {
        let (timeline, history) = (&self.timeline, self.timeline.history());
        let world = timeline.world();
        let (clock, clock_rest) = clock(world.now());
        let hop = timeline.hop_number();
        PlaybackView {
            playing: matches!(self.mode, Mode::Play | Mode::Hop | Mode::Highlights(_)),
            busy: match self.mode {
                Mode::Run(run) => Some(run.progress(world)),
                _ => self.jump_progress(),
            },
            clock,
            clock_rest,
            now: world.now(),
            position: world.position(),
            start: history.start_position(),
            end: history.end_position(),
            hop,
            hops: timeline.hops().len(),
            fraction: fraction(timeline),
            at_head: history.at_head(),
            can_back: hop > 0 || world.position() > history.start_position(),
            can_undo: !self.undo.is_empty(),
            pace: self.pace,
            bars: bars(timeline),
            milestones: milestones(timeline),
            branches: branches(timeline),
            skipped: self.feedback.skipped().map(|span| span.to_string()),
            at_rest: self.at_rest,
        }
    }

    /// Returns the position of the action after whose effects time stands still.
    pub(crate) fn finished_action(&self) -> Option<u64> {
        self.last_action.filter(|_| self.mode == Mode::Paused)
    }
}

/// Returns the cursor's place on the scrubber: the hops before it, and the elapsed part of the time
/// to the next one.
fn fraction(timeline: &Timeline) -> f64 {
    let (hop, hops) = (timeline.hop_number(), timeline.hops().len());
    if hops == 0 || hop >= hops {
        return if hops == 0 { 0.0 } else { 1.0 };
    }
    let way = match (timeline.hop(), timeline.hops().get(hop)) {
        (Some(last), Some(next)) => {
            let whole = next.at.since(last.at).0.max(1) as f64;
            (timeline.world().now().since(last.at).0 as f64 / whole).clamp(0.0, 1.0)
        }
        _ => 0.0,
    };
    (hop as f64 + way) / hops as f64
}

fn bars(timeline: &Timeline) -> Vec<ScrubberBar> {
    let (hops, here) = (timeline.hops(), timeline.hop_number());
    let count = hops.len().min(BARS);
    let place = |n: usize| (n + 1) as f64 / count as f64;
    let new = |n| ScrubberBar { place: place(n), ..ScrubberBar::default() };
    let mut bars: Vec<ScrubberBar> = (0..count).map(new).collect();
    let mut events = vec![0_u64; count];
    for (n, hop) in hops.iter().enumerate() {
        let index = n * count / hops.len();
        let (Some(bar), Some(events)) = (bars.get_mut(index), events.get_mut(index)) else {
            continue;
        };
        *events += hop.end.0 - hop.first.0;
        bar.past = n < here;
        bar.fault |= hop.fault;
        let Some(class) = hop.class else { continue };
        match bar.counts.iter_mut().find(|(known, _)| *known == class) {
            Some((_, count)) => *count += 1,
            None => bar.counts.push((class, 1)),
        }
    }
    let most = events.iter().copied().max().unwrap_or(0).max(1) as f64;
    for (bar, events) in bars.iter_mut().zip(events) {
        bar.counts.sort();
        // The square root keeps small bars visible beside an event storm.
        bar.height = (events as f64 / most).sqrt();
    }
    bars
}

/// Returns the milestones on the scrubber. Where several are at the same place, a fault is shown, or the
/// last one.
fn milestones(timeline: &Timeline) -> Vec<Milestone> {
    let (hops, here) = (timeline.hops(), timeline.world().position());
    let count = hops.len().min(BARS);
    let mut marks: Vec<(usize, Milestone)> = Vec::new();
    for (n, hop) in hops.iter().enumerate().filter(|(_, hop)| hop.milestone) {
        let index = n * count / hops.len();
        let place = (n + 1) as f64 / hops.len() as f64;
        let (position, fault) = (hop.position, hop.fault);
        let mark = Milestone { place, position, fault, past: position <= here };
        match marks.last_mut().filter(|(last, _)| *last == index) {
            Some((_, known)) if known.fault && !fault => {}
            Some((_, known)) => *known = mark,
            None => marks.push((index, mark)),
        }
    }
    marks.into_iter().map(|(_, mark)| mark).collect()
}

fn branches(timeline: &Timeline) -> Vec<BranchInfo> {
    let branches = timeline.history().branches().iter().enumerate();
    branches
        .map(|(n, branch)| {
            let left = branch.parent.and_then(|(parent, position)| {
                let first = branch.inputs.iter().find(|logged| logged.position >= position)?;
                Some((parent, first))
            });
            BranchInfo {
                id: BranchId(n),
                name: name(n),
                what: match &left {
                    Some((_, first)) => describe_input(&first.input),
                    None => "the first course of events".to_owned(),
                },
                from: left.map(|(parent, first)| (parent, first.at)),
                end: if BranchId(n) == timeline.branch() {
                    timeline.history().head().now()
                } else {
                    branch.head().now()
                },
                current: BranchId(n) == timeline.branch(),
            }
        })
        .collect()
}

/// Returns a branch's name: A to Z, then A2 …
fn name(n: usize) -> String {
    let letter = char::from(b'A' + u8::try_from(n % 26).unwrap_or(0));
    match n / 26 {
        0 => letter.to_string(),
        round => format!("{letter}{}", round + 1),
    }
}
