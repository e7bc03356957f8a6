//! The transport's data: scrubber, branches, times.

use crate::kernel::BranchId;
use crate::view::base::format::clock;
use crate::view::caption::describe_input;
use crate::view::model::{BranchInfo, Busy, Milestone, PlaybackView, ScrubberBar};
use crate::view::query::files;

use super::playback::{Goal, Mode, Playback};
use super::timeline::Timeline;

/// The most bars on the scrubber.
const BUCKETS: usize = 96;

impl PlaybackView {
    /// Returns the state of the transport.
    pub(super) fn of(playback: &Playback) -> Self {
        let (timeline, history) = (&playback.timeline, &playback.timeline.history);
        let world = timeline.world();
        let (clock, clock_rest) = clock(world.now());
        let hop = timeline.hop_number();
        Self {
            playing: matches!(playback.mode, Mode::Play | Mode::Hop | Mode::Highlights),
            busy: Busy::of(playback),
            clock,
            clock_rest,
            now: world.now(),
            position: world.position(),
            start: history.start_position(),
            end: history.end_position(),
            hop,
            hops: timeline.hops().len(),
            fraction: timeline.fraction(),
            at_head: history.at_head(),
            can_back: hop > 0 || world.position() > history.start_position(),
            can_undo: !playback.undo.is_empty(),
            pace: playback.pace,
            buckets: timeline.buckets(hop),
            milestones: timeline.milestones(),
            branches: timeline.branches(),
            skipped: playback.signals.skipped.map(|(span, _)| span.to_string()),
            at_rest: playback.at_rest,
        }
    }
}

impl Busy {
    /// Returns the work in progress, if it takes long.
    fn of(playback: &Playback) -> Option<Self> {
        let world = playback.timeline.world();
        if let Some(replay) = &playback.replay {
            let done = Some(replay.done(world.position()));
            return Some(Self { what: "Restoring your session".to_owned(), done });
        }
        let Mode::Run(run) = playback.mode else { return None };
        if let Goal::Op(client, op) = run.goal
            && let Some(transfer) = files::transfer(world, client, op)
        {
            let done = transfer.done as f64 / transfer.all.max(1) as f64;
            return Some(Self { what: transfer.what, done: Some(done.clamp(0.0, 1.0)) });
        }
        let what = match run.goal {
            Goal::Hop => "Looking for the next step",
            Goal::OpEnd | Goal::Op(..) => "Running to the end of the operation",
            Goal::Idle => "Running until idle",
            Goal::Time(_) => "Running",
            Goal::Condition => "Running until the condition holds",
        };
        let whole = run.limit.since(run.from).0.max(1) as f64;
        let part = world.now().since(run.from).0 as f64 / whole;
        let done = matches!(run.goal, Goal::Time(_)).then_some(part.clamp(0.0, 1.0));
        Some(Self { what: what.to_owned(), done })
    }
}

impl Timeline {
    /// Returns the cursor's place on the scrubber: the hops before it, and the elapsed part of the time
    /// to the next one.
    fn fraction(&self) -> f64 {
        let (hop, hops) = (self.hop_number(), self.hops().len());
        if hops == 0 || hop >= hops {
            return if hops == 0 { 0.0 } else { 1.0 };
        }
        let way = match (self.hop(), self.hops().get(hop)) {
            (Some(last), Some(next)) => {
                let whole = next.at.since(last.at).0.max(1) as f64;
                (self.world().now().since(last.at).0 as f64 / whole).clamp(0.0, 1.0)
            }
            _ => 0.0,
        };
        (hop as f64 + way) / hops as f64
    }

    fn buckets(&self, here: usize) -> Vec<ScrubberBar> {
        let hops = self.hops();
        let bars = hops.len().min(BUCKETS);
        let place = |n: usize| (n + 1) as f64 / bars as f64;
        let new = |n| ScrubberBar { place: place(n), ..ScrubberBar::default() };
        let mut buckets: Vec<ScrubberBar> = (0..bars).map(new).collect();
        let mut events = vec![0_u64; bars];
        for (n, hop) in hops.iter().enumerate() {
            let bar = n * bars / hops.len();
            let (Some(bucket), Some(events)) = (buckets.get_mut(bar), events.get_mut(bar)) else {
                continue;
            };
            *events += hop.end.0 - hop.first.0;
            bucket.past = n < here;
            bucket.fault |= hop.fault;
            let Some(class) = hop.class else { continue };
            match bucket.counts.iter_mut().find(|(known, _)| *known == class) {
                Some((_, count)) => *count += 1,
                None => bucket.counts.push((class, 1)),
            }
        }
        let most = events.iter().copied().max().unwrap_or(0).max(1) as f64;
        for (bucket, events) in buckets.iter_mut().zip(events) {
            bucket.counts.sort();
            // The square root keeps small bars visible beside an event storm.
            bucket.height = (events as f64 / most).sqrt();
        }
        buckets
    }

    /// Returns the milestones on the scrubber. Where several are at the same place, a fault is shown, or the
    /// last one.
    fn milestones(&self) -> Vec<Milestone> {
        let (hops, here) = (self.hops(), self.world().position());
        let bars = hops.len().min(BUCKETS);
        let mut marks: Vec<(usize, Milestone)> = Vec::new();
        for (n, hop) in hops.iter().enumerate().filter(|(_, hop)| hop.milestone) {
            let bar = n * bars / hops.len();
            let place = (n + 1) as f64 / hops.len() as f64;
            let (position, fault) = (hop.position, hop.fault);
            let mark = Milestone { place, position, fault, past: position <= here };
            match marks.last_mut().filter(|(last, _)| *last == bar) {
                Some((_, known)) if known.fault && !fault => {}
                Some((_, known)) => *known = mark,
                None => marks.push((bar, mark)),
            }
        }
        marks.into_iter().map(|(_, mark)| mark).collect()
    }

    fn branches(&self) -> Vec<BranchInfo> {
        let branches = self.history.branches().iter().enumerate();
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
                    end: if BranchId(n) == self.history.current() {
                        self.history.head().now()
                    } else {
                        branch.head().now()
                    },
                    current: BranchId(n) == self.history.current(),
                }
            })
            .collect()
    }
}

/// Returns a branch's name: A to Z, then A2 …
fn name(n: usize) -> String {
    let letter = char::from(b'A' + u8::try_from(n % 26).unwrap_or(0));
    match n / 26 {
        0 => letter.to_string(),
        round => format!("{letter}{}", round + 1),
    }
}
