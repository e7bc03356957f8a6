//! The disk of a server: writes that wait for a slow one, and the times at which everything is flushed.
//!
//! A server writes to disk before it continues: a stream without other replicas writes its store, a member
//! of a Raft group its log. nats-server holds the group's lock meanwhile (`storeToWAL` in
//! `processAppendEntry` of a follower and in `sendAppendEntry` of the leader, there before the entry is
//! sent). So a follower responds after its write, a leader sends an entry after its own write, and all
//! other messages to and from the member wait behind that. An entry therefore only counts for servers that
//! have it on disk.
//!
//! A slow disk has latency but no bandwidth limit: all that accumulates during a write is written at once
//! after it.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::jetstream::raft::Message as RaftMessage;
use crate::kernel::{ProcId, Span, Time};
use crate::nats::Message;

use super::hosted::Streams;
use super::raft_member::{GroupCall, META};
use super::router::RouteTarget;
use super::{Context, RaftFrame, RouteOp, Server, Timer};

/// Something that waits for the disk before the server handles it.
#[derive(Debug, Clone)]
pub(super) enum Write {
    /// A message for a stream led here that has no other replicas.
    Message(RouteTarget, Message),
    /// A Raft message from another server.
    Incoming(ProcId, Arc<RaftFrame>),
    /// The messages that the local member of this group sends.
    Outgoing(Arc<str>, Outgoing),
}

/// The Raft messages that a member sends. If it leads and has appended an entry, they wait until that entry
/// is on its disk.
#[derive(Debug, Clone, Default)]
pub(super) struct Outgoing {
    /// The messages with their recipients.
    pub(super) frames: Vec<(ProcId, Arc<RaftFrame>)>,
    /// The index of the entry, and whether the member is the only one and waits for the write.
    pub(super) entry: Option<(u64, bool)>,
}

impl Write {
    /// Returns the group to whose log it belongs.
    fn group(&self) -> Option<&Arc<str>> {
        match self {
            Self::Message(..) => None,
            Self::Incoming(_, frame) => Some(&frame.group),
            Self::Outgoing(group, _) => Some(group),
        }
    }

    /// Returns whether it has data to write; if not, it only keeps its order behind earlier writes.
    fn has_data(&self) -> bool {
        match self {
            Self::Message(..) => true,
            Self::Incoming(_, frame) => match &frame.message {
                RaftMessage::Append { entries, .. } => !entries.is_empty(),
                RaftMessage::InstallSnapshot { .. } => true,
                _ => false,
            },
            Self::Outgoing(_, outgoing) => outgoing.entry.is_some(),
        }
    }

    /// Returns whether it is written to disk, and not to memory.
    fn is_in_file(&self, streams: &Streams) -> bool {
        match self {
            Self::Message(RouteTarget::Stream(stream) | RouteTarget::Sourcing(stream, _), _) => {
                let hosted = streams.get(stream);
                hosted.is_some_and(|hosted| hosted.group.is_none() && hosted.is_on_disk())
            }
            Self::Message(..) => false,
            Self::Incoming(..) | Self::Outgoing(..) => {
                self.group().is_some_and(|group| **group == *META || streams.has_log_on_disk(group))
            }
        }
    }
}

/// The disk of a server.
#[derive(Debug, Clone, Default)]
pub(super) struct Disk {
    /// The time that a write takes.
    pub(super) latency: Span,
    /// The time of the next flush.
    next_sync: Time,
    /// Writes that wait, with the times at which they are done.
    writes: VecDeque<(Time, Write)>,
}

impl Disk {
    /// Returns whether writes have to wait.
    pub(super) fn is_slow(&self) -> bool {
        self.latency != Span::ZERO || !self.writes.is_empty()
    }

    /// Queues a write if it has to wait for a slow disk; otherwise returns it.
    pub(super) fn put(
        &mut self,
        cx: &mut Context<'_>,
        write: Write,
        streams: &Streams,
    ) -> Option<Write> {
        let takes_time = self.is_slow() && write.has_data() && write.is_in_file(streams);
        let is_writing = |group| {
            self.writes.iter().any(|(_, write)| write.group().is_some_and(|other| other == group))
        };
        if !takes_time && !write.group().is_some_and(is_writing) {
            return Some(write);
        }
        let now = cx.now();
        let begins_at = self.writes.front().map_or(now, |(due, _)| now.max(*due));
        let last_due = self.writes.back().map_or(now, |(due, _)| *due);
        let due = if takes_time { last_due.max(begins_at + self.latency) } else { last_due };
        self.writes.push_back((due, write));
        cx.set_timer(due.since(now), Timer::Written);
        None
    }

    /// Removes and returns the oldest write, which is done.
    pub(super) fn written(&mut self) -> Option<Write> {
        self.writes.pop_front().map(|(_, write)| write)
    }

    /// Schedules the first flush when the process starts: after between half and all of the interval, so
    /// that not all servers flush at once.
    pub(super) fn start(&mut self, cx: &mut Context<'_>, interval: Span) {
        let first = cx.rng().fork("fsync").span(Span(interval.0 / 2), interval);
        self.next_sync = if interval == Span::ZERO { Time::MAX } else { cx.now() + first };
    }

    /// Stops flushing, when the process dies. What waits is never written.
    pub(super) fn stop(&mut self) {
        self.next_sync = Time::MAX;
        self.writes.clear();
    }

    /// Returns the time of the next flush.
    pub(super) fn next_sync(&self, now: Time, interval: Span) -> Time {
        let next = self.next_sync;
        let interval = interval.0.max(1);
        if now < next || next == Time::MAX {
            next
        } else {
            next + Span(interval) * (now.since(next).0 / interval + 1)
        }
    }

    /// Flushes the streams if that was due since the server's last event; nothing has changed since then.
    #[inline]
    pub(super) fn sync_if_due(&mut self, now: Time, interval: Span, streams: &mut Streams) {
        if now >= self.next_sync {
            self.next_sync = self.next_sync(now, interval);
            streams.sync();
        }
    }

    /// Returns whether everything that was written so far is flushed.
    pub(super) fn is_synced(&self, now: Time, interval: Span) -> bool {
        interval == Span::ZERO || now >= self.next_sync
    }
}

impl Server {
    /// Returns whether a message for the mirror or a source of a stream waits in this server: for the disk,
    /// or because its origin is here too.
    pub(crate) fn has_queued_copies(&self, stream: &str) -> bool {
        let for_disk = self.disk.writes.iter().filter_map(|(_, write)| match write {
            Write::Message(target, _) => Some(target),
            Write::Incoming(..) | Write::Outgoing(..) => None,
        });
        let mut targets = self.deliveries.later.iter().map(|(target, _)| target).chain(for_disk);
        targets.any(|target| matches!(target, RouteTarget::Sourcing(name, _) if **name == *stream))
    }

    /// Handles a write that is done. `None` stands for one that [`Disk::put`] has queued, and does nothing.
    pub(super) fn written(&mut self, cx: &mut Context<'_>, write: Option<Write>) {
        match write {
            Some(Write::Message(target, message)) => self.deliver_to_stream(cx, &target, &message),
            Some(Write::Incoming(from, frame)) => self.handle_group_message(cx, from, &frame),
            Some(Write::Outgoing(group, outgoing)) => {
                for (to, frame) in outgoing.frames {
                    self.cluster.router.routes.send(cx, to, RouteOp::Raft(frame));
                }
                if let Some((index, true)) = outgoing.entry {
                    self.with_group(cx, &group, GroupCall::Written(index));
                }
            }
            None => {}
        }
    }
}
