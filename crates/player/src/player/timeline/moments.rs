//! Moments: the steps of a branch that have a caption. They are kept in parts, each of which tells of one
//! action, or of a stretch in which the user only watches.

use windtunnel_captions::{MIN_NOTABLE_WEIGHT, Story, StoryKind, StoryRole, Topic};
use windtunnel_engine::kernel::{EventId, EventKind, RecordedMoment, Span, Time};
use windtunnel_engine::world::Event;
use windtunnel_events::step_index::Hop;
use windtunnel_query::events::causes::causes;
use windtunnel_query::names::Names;

/// The least latency of a link whose crossing is shown although it has no caption.
const MIN_SLOW_LINK_LATENCY: Span = Span::millis(5);
/// The number of a step's causes that are searched for the crossing of a slow link: a few hops.
const RECENT_CAUSES: usize = 16;

/// A place on a branch: a position, and a time at or after it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Cursor {
    pub(crate) position: u64,
    pub(crate) at: Time,
}

impl From<Cursor> for RecordedMoment {
    fn from(cursor: Cursor) -> Self {
        Self::timed(cursor.position, cursor.at)
    }
}

/// The reason to tell a moment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum MomentReason {
    /// It follows from an action.
    Action,
    /// It is unusual: a timeout, a redelivery, a new leader.
    News,
    /// A message has become too old.
    Expiry,
    /// It is routine traffic of applications, with no special reason to be told.
    Routine,
}

/// A step that can be shown.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Moment {
    /// The place just after it.
    pub(crate) cursor: Cursor,
    /// The time at which the flight to this step began; the step's own time if there is none.
    pub(crate) leaves: Time,
    /// Its story; none if it is shown without words.
    pub(crate) story: Option<Story>,
    pub(crate) reason: MomentReason,
    /// The root cause, which all moments of one message share.
    pub(crate) root: EventId,
    /// In a playground, an event of the input from which it follows, if there is one.
    pub(crate) origin: Option<EventId>,
    /// The end of the work that a worker begins in it.
    pub(crate) works_until: Option<Time>,
    /// True if it must be told: a lesson's step is about it, or the user has waited for it.
    pub(crate) wanted: bool,
}

impl Moment {
    /// Creates a moment without words.
    pub(crate) const fn without_story(cursor: Cursor, leaves: Time) -> Self {
        Self {
            cursor,
            leaves,
            story: None,
            reason: MomentReason::Routine,
            root: EventId(0),
            origin: None,
            works_until: None,
            wanted: false,
        }
    }

    /// Returns the weight of its story.
    pub(crate) fn weight(&self) -> u8 {
        self.story.as_ref().map_or(0, |story| story.weight)
    }

    /// Returns whether its story tells of something that went wrong.
    pub(crate) fn is_fault(&self) -> bool {
        self.story.as_ref().is_some_and(|story| story.caption.fault)
    }

    /// Returns whether its story tells of harm that has grown.
    pub(crate) fn is_harm(&self) -> bool {
        self.topic() == Some(Topic::Harm)
    }

    /// Returns the part that its story has in the outcome of an action.
    pub(crate) fn role(&self) -> StoryRole {
        self.story.as_ref().map_or(StoryRole::Step, |story| story.role)
    }

    /// Returns whether its story is a result or an effect, and not just a step on the way.
    pub(crate) fn is_outcome(&self) -> bool {
        matches!(self.role(), StoryRole::Result | StoryRole::Effect)
    }

    /// Returns the topic of its story.
    pub(crate) fn topic(&self) -> Option<Topic> {
        self.story.as_ref().map(|story| story.topic)
    }

    /// Returns the kind of its story, by which repeats are recognised.
    pub(crate) fn kind(&self) -> Option<StoryKind> {
        self.story.as_ref().map(Story::kind)
    }

    /// Returns the label of its story.
    #[cfg(test)]
    pub(crate) fn label(&self) -> &str {
        self.story.as_ref().map_or("", |story| &story.label)
    }

    /// Returns whether it may replace the result of an action in the caption. `busy` is true if applications
    /// run by themselves.
    pub(crate) fn matters(&self, busy: bool) -> bool {
        if busy { self.stands_out() } else { self.is_notable() }
    }

    /// Returns whether it is told even among routine traffic.
    fn stands_out(&self) -> bool {
        self.wanted || self.reason != MomentReason::Routine
    }

    /// Returns whether it is told while no application runs by itself.
    pub(crate) fn is_notable(&self) -> bool {
        self.stands_out() || self.weight() >= MIN_NOTABLE_WEIGHT
    }
}

/// Returns the time at which the flight to a step began. If one of its recent causes has crossed a slow link,
/// that crossing is part of the flight. Without a frame, it is the step's own time.
pub(crate) fn departure_time(names: Names<'_>, step: Hop) -> Time {
    let sent_at = |event: &Event| match event.kind {
        EventKind::Arrived { sent, .. } => Some(names.event(sent)?.at),
        _ => None,
    };
    for cause in causes(names, step.first).take(RECENT_CAUSES) {
        if let Some(sent) = sent_at(cause)
            && cause.at.since(sent) >= MIN_SLOW_LINK_LATENCY
        {
            return sent;
        }
    }
    step.events(names.world()).filter_map(sent_at).min().unwrap_or(step.at)
}

/// A stretch of a branch with at least one moment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct BranchStretch {
    pub(crate) from: Cursor,
    pub(crate) to: Cursor,
    /// The index of its first moment.
    first: usize,
}

/// The moments of a branch, in order.
#[derive(Debug, Clone, Default)]
pub(crate) struct Moments {
    all: Vec<Moment>,
    parts: Vec<BranchStretch>,
    /// A counter of changes.
    version: u64,
}

impl Moments {
    pub(crate) fn all(&self) -> &[Moment] {
        &self.all
    }

    pub(crate) fn parts(&self) -> &[BranchStretch] {
        &self.parts
    }

    pub(crate) const fn version(&self) -> u64 {
        self.version
    }

    /// Returns the moments at or before a position.
    pub(crate) fn until(&self, position: u64) -> &[Moment] {
        &self.all[..self.all.partition_point(|moment| moment.cursor.position <= position)]
    }

    pub(crate) fn after(&self, position: u64) -> &[Moment] {
        &self.all[self.until(position).len()..]
    }

    pub(crate) fn in_part(&self, part: BranchStretch) -> &[Moment] {
        let end = self.until(part.to.position).len();
        self.all.get(part.first..end).unwrap_or_default()
    }

    /// Returns the first part that ends after a position.
    pub(crate) fn part_after(&self, position: u64) -> Option<BranchStretch> {
        self.parts.get(self.parts.partition_point(|part| part.to.position <= position)).copied()
    }

    /// Returns the part of the last moment at or before a position.
    pub(crate) fn part_at(&self, position: u64) -> Option<BranchStretch> {
        let count = self.until(position).len();
        self.parts[..self.parts.partition_point(|part| part.first < count)].last().copied()
    }

    /// Returns whether no moment of the current part follows a position.
    pub(crate) fn ends_part(&self, position: u64) -> bool {
        let passed = self.until(position).len();
        self.part_at(position).is_none_or(|part| self.until(part.to.position).len() == passed)
    }

    /// Adds the moments that have a story as a new part, which replaces what was known after `from`.
    pub(crate) fn add(&mut self, from: Cursor, to: Cursor, moments: &[Moment]) {
        self.truncate(from);
        let first = self.all.len();
        self.all.extend(moments.iter().filter(|moment| moment.story.is_some()).cloned());
        if self.all.len() > first {
            self.parts.push(BranchStretch { from, to, first });
        }
    }

    /// Removes the moments for which `keep` is false, and the parts that have none left.
    pub(crate) fn retain(&mut self, keep: impl Fn(&Moment) -> bool) {
        let old = std::mem::take(self);
        self.version = old.version + 1;
        for part in &old.parts {
            let kept = Vec::from_iter(old.in_part(*part).iter().filter(|it| keep(it)).cloned());
            self.add(part.from, part.to, &kept);
        }
    }

    /// Removes everything after a place.
    pub(crate) fn truncate(&mut self, end: Cursor) {
        let count = self.until(end.position).len();
        self.all.truncate(count);
        self.parts.truncate(self.parts.partition_point(|part| part.first < count));
        if let Some(last) = self.parts.last_mut().filter(|last| last.to.position > end.position) {
            last.to = end;
        }
        self.version += 1;
    }
}
