//! The harm of a run by its causes, and when each kind last grew. A caption reads it, so that its number is
//! true of whichever moment is shown.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::kernel::{EventId, Loss, Time};
use crate::nats::Subject;
use crate::world::World;

use super::messages::MessageId;
use super::{ConsumerKey, Count, HistoryPoint, Miss, RemovalCause, StreamKey, TrackedMessage};

/// The reason for a harm, beyond what its count says.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum HarmCause {
    /// A fault has erased the messages.
    Erased {
        /// The kind of fault.
        by: Eraser,
        /// Its event.
        event: EventId,
    },
    /// Their stream had lost them before, and now the last copy is gone too.
    LastCopyGone,
    /// Their stream has removed them.
    Removed(RemovalCause),
    /// Their stream is a mirror or has sources, and has missed them.
    Missed {
        /// The stream that has or had them.
        origin: StreamKey,
        /// The reason.
        why: Miss,
    },
    /// A consumer has delivered them again.
    DeliveredAgain,
    /// A consumer has replaced one of the same name, and has begun again.
    NewConsumer,
    /// Their stream has stored them twice.
    StoredTwice,
    /// Nothing more is known.
    Unspecified,
}

/// A fault that erases messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Eraser {
    /// A crash, which erases what is stored in memory.
    Crash,
    /// A power cut, which erases what was not flushed.
    PowerCut,
    /// The loss of a whole disk.
    LostDisk,
    /// A damaged message, which a server drops with all later ones.
    DamagedDisk,
}

impl From<Loss> for Eraser {
    fn from(loss: Loss) -> Self {
        match loss {
            Loss::Memory => Self::Crash,
            Loss::Unsynced => Self::PowerCut,
            Loss::Disk => Self::LostDisk,
        }
    }
}

/// The properties that harmed messages share.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct HarmKind {
    /// One of [`Count::HARM`].
    pub count: Count,
    /// The stream that has suffered the harm, itself or in one of its consumers.
    pub stream: StreamKey,
    /// The reason.
    pub cause: HarmCause,
}

/// A harm of one message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Mark {
    pub kind: HarmKind,
    /// The stream and sequence at which the message can be marked; `None` if it has no sequence. A missed
    /// message is marked in the origin, because the copy has no place for it.
    pub cell: Option<(StreamKey, u64)>,
    /// The consumer that the harm concerns, if there is one.
    pub consumer: Option<ConsumerKey>,
}

/// The messages that one cause has harmed in one way, in one stream.
#[derive(Debug, Clone)]
pub struct Harm {
    /// The properties that they share.
    pub kind: HarmKind,
    /// Their number. It falls if harm is undone.
    pub messages: u64,
    /// The latest one, unless the harm has shrunk since.
    latest: Option<MessageId>,
    /// The subject of the latest one.
    pub subject: Subject,
    /// The consumer that all of them concern, if there is one.
    pub consumer: Option<ConsumerKey>,
    /// The moment at which the harm last grew.
    pub grew: HistoryPoint,
    /// The first event of that step or input.
    pub step: EventId,
    /// The time at which it grew before that, if it has.
    pub grew_before: Option<Time>,
    /// The number of messages at the end of the last step.
    settled: u64,
    /// True if one of its messages has been harmed once more in this step.
    has_recurred: bool,
}

/// All harm of a run.
#[derive(Debug, Clone, Default)]
pub(super) struct HarmLog {
    harms: Arc<BTreeMap<HarmKind, Harm>>,
    has_changed: bool,
}

impl HarmLog {
    /// Replaces the marks that a message had by those that it has now.
    pub(super) fn replace(
        &mut self,
        before: &[Mark],
        after: &[Mark],
        message: (MessageId, &Subject),
    ) {
        if before == after {
            return;
        }
        let [old, new] =
            [before, after].map(|marks| marks.iter().map(|it| &it.kind).collect::<BTreeSet<_>>());
        for kind in old.difference(&new) {
            self.subtract(kind, 1);
        }
        for kind in new {
            let is_new = |mark: &&Mark| mark.kind == *kind && !before.contains(mark);
            let Some(mark) = after.iter().rfind(is_new) else { continue };
            let has_recurred = old.contains(kind);
            self.add(mark, message, u64::from(!has_recurred)).has_recurred |= has_recurred;
        }
    }

    /// Adds messages, of which the latest has this mark, ID and subject.
    pub(super) fn add(
        &mut self,
        mark: &Mark,
        (id, subject): (MessageId, &Subject),
        messages: u64,
    ) -> &mut Harm {
        self.has_changed = true;
        let harms = Arc::make_mut(&mut self.harms);
        let harm = harms.entry(mark.kind.clone()).or_insert_with(|| Harm {
            kind: mark.kind.clone(),
            messages: 0,
            latest: None,
            subject: Arc::clone(subject),
            consumer: mark.consumer.clone(),
            grew: HistoryPoint::default(),
            step: EventId(0),
            grew_before: None,
            settled: 0,
            has_recurred: false,
        });
        harm.messages = harm.messages.saturating_add(messages);
        harm.latest = Some(id);
        harm.subject = Arc::clone(subject);
        if harm.consumer != mark.consumer {
            harm.consumer = None;
        }
        harm
    }

    fn subtract(&mut self, kind: &HarmKind, messages: u64) {
        self.has_changed = true;
        if let Some(harm) = Arc::make_mut(&mut self.harms).get_mut(kind) {
            harm.messages = harm.messages.saturating_sub(messages);
            // The latest message may be among them.
            harm.latest = None;
        }
    }

    /// Takes messages out of a count of a stream, beginning with its latest cause.
    pub(super) fn withdraw(&mut self, count: Count, stream: &StreamKey, mut messages: u64) {
        let mut harms: Vec<Harm> = self.of(count, stream).cloned().collect();
        harms.sort_by_key(|harm| Reverse(harm.grew));
        for harm in harms {
            let part = harm.messages.min(messages);
            self.subtract(&harm.kind, part);
            messages -= part;
        }
    }

    /// Returns the number of messages of a count in a stream, of all causes.
    pub(super) fn total(&self, count: Count, stream: &StreamKey) -> u64 {
        self.of(count, stream).map(|harm| harm.messages).sum()
    }

    fn of(&self, count: Count, stream: &StreamKey) -> impl Iterator<Item = &Harm> {
        self.harms.values().filter(move |it| it.kind.count == count && it.kind.stream == *stream)
    }

    /// Notes which harm has grown in the step or input that began with the event `step`.
    pub(super) fn end_step(&mut self, world: &World, step: EventId) {
        if !std::mem::take(&mut self.has_changed) {
            return;
        }
        let harms = Arc::make_mut(&mut self.harms);
        harms.retain(|_, harm| harm.messages > 0);
        for harm in harms.values_mut() {
            if std::mem::take(&mut harm.has_recurred) || harm.messages > harm.settled {
                harm.grew_before = (harm.settled > 0).then_some(harm.grew.at);
                harm.grew = HistoryPoint::now(world);
                harm.step = step;
            }
            harm.settled = harm.messages;
        }
    }
}

impl World {
    /// Returns the harm so far, by kind. Costs next to nothing.
    pub fn harms(&self) -> impl Iterator<Item = &Harm> {
        self.record.iter().flat_map(|record| record.messages.harm_log.harms.values())
    }

    /// Returns the latest message of a harm, if the record still has it.
    pub fn latest_harmed(&self, harm: &Harm) -> Option<&TrackedMessage> {
        self.record.as_ref()?.messages.get(harm.latest?)
    }

    /// Returns the number of messages with a kind of harm in a stream, of all causes.
    pub fn harm_total(&self, count: Count, stream: &StreamKey) -> u64 {
        match count {
            Count::Lost | Count::LostButCopied => {
                self.record.as_ref().map_or(0, |it| it.messages.harm_log.total(count, stream))
            }
            // As on its arrows, a copy's number includes the messages that count under another kind.
            Count::Missed if self.harm_in(stream).affected(count) > 0 => {
                self.misses_of(stream).map(|(_, misses)| misses).sum()
            }
            _ => self.harm_in(stream).affected(count),
        }
    }
}
