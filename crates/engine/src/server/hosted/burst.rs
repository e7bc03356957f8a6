//! Bursts: messages that a replica stores in the same instant.
//!
//! nats-server stores what has arrived while its consumers deliver on goroutines of their own, and storing is
//! faster. So here the consumers wait for the end of a burst, and miss what a limit has removed by then. A
//! lone message is delivered in the step that stores it.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::jetstream::raft::{EntryData, Message as RaftMessage};
use crate::jetstream::stream::StreamCommand;
use crate::kernel::{Span, Time, TimerId};
use crate::nats::{Delivery, Message};
use crate::server::router::{RouteTarget, Router};
use crate::server::{Context, Frame, GroupEntry, GroupRaft, Timer};

use super::HostedStream;

/// A replica's record of the last message that it has stored for its consumers.
#[derive(Debug, Clone, Default)]
pub(crate) struct Burst {
    stored_at: Option<Time>,
    /// True if another message was then seen to follow in the same instant.
    expects_more: bool,
    /// The timer that ends a burst whose last message is rejected, or cannot be recognised.
    timer: Option<TimerId>,
}

/// The place of a command in a burst.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PlaceInBurst {
    /// It is in none, or no consumer is led here.
    None,
    /// More messages may follow.
    Within,
    /// It ends the burst. Its step delivers, so that a burst adds no step: the end of a run in an old link
    /// is only a number of steps.
    Last,
}

impl Burst {
    pub(crate) fn end(&mut self, cx: &mut Context<'_>) {
        self.expects_more = false;
        if let Some(timer) = self.timer.take() {
            cx.cancel_timer(timer);
        }
    }
}

impl HostedStream {
    /// Returns the place of a command in a burst. Called before it is applied, with its index in the log.
    /// `later` has the messages that wait inside the server.
    pub(crate) fn place_in_burst(
        &mut self,
        cx: &mut Context<'_>,
        router: &Router,
        later: &VecDeque<(RouteTarget, Message)>,
        command: &StreamCommand,
        index: u64,
    ) -> PlaceInBurst {
        let messages = command.publications().len();
        if messages == 0 || self.led_consumers().next().is_none() {
            return PlaceInBurst::None;
        }
        let has_more = match &self.group {
            Some((group, member)) if !member.raft.is_alone() => {
                commits_next_message(cx, group, &member.raft, index)
            }
            _ => {
                later.iter().any(|(target, message)| self.takes(target, message))
                    || cx.is_frame_due(&|frame| self.is_fed_by(router, frame))
            }
        };
        let follows_another = self.burst.stored_at.replace(cx.now()) == Some(cx.now());
        let was_expected = std::mem::replace(&mut self.burst.expects_more, has_more);
        // Messages cannot be seen in advance behind a slow disk, or in the backlog of a paused server.
        if has_more || (follows_another && !was_expected) {
            let timer = || cx.set_timer(Span::ZERO, Timer::Burst(Arc::clone(&self.name)));
            self.burst.timer.get_or_insert_with(timer);
            PlaceInBurst::Within
        } else if follows_another || messages > 1 {
            PlaceInBurst::Last
        } else {
            PlaceInBurst::None
        }
    }

    /// Returns whether a frame has a message for the stream.
    fn is_fed_by(&self, router: &Router, frame: &Frame) -> bool {
        let Some((to, message)) = frame.addressed_message() else { return false };
        router.plain_subscribers(to).iter().any(|target| self.takes(target, message))
    }

    /// Returns whether a message for a target is one for the stream, from a publisher or from an origin.
    fn takes(&self, target: &RouteTarget, message: &Message) -> bool {
        match target {
            RouteTarget::Stream(name) => *name == self.name,
            RouteTarget::Sourcing(name, _) => {
                *name == self.name && Delivery::from_message(message).is_some()
            }
            _ => false,
        }
    }
}

/// Returns whether the next message after `index` in the log of a group is committed in this instant.
fn commits_next_message(cx: &Context<'_>, group: &str, raft: &GroupRaft, index: u64) -> bool {
    let has_message = |index: &u64| match raft.entry(*index).map(|entry| &entry.data) {
        Some(EntryData::Normal(GroupEntry::Stream(command))) => !command.publications().is_empty(),
        _ => false,
    };
    let Some(next) = (index + 1..=raft.last_index()).find(has_message) else { return false };
    let commits_it = |frame: &Frame| {
        frame.raft().is_some_and(|frame| match frame.message {
            _ if *frame.group != *group => false,
            RaftMessage::Append { commit, .. } => commit >= next,
            RaftMessage::AppendResponse { index, success, .. } => success && index >= next,
            _ => false,
        })
    };
    next <= raft.commit() || cx.is_frame_due(&commits_it)
}
