//! The publish for whose ack an app waits. The stage draws it, and *Status* describes it.

use std::ops::Range;

use windtunnel_engine::client::{Activity, Call, Draft};
use windtunnel_engine::kernel::{ProcId, Time};
use windtunnel_engine::world::World;
use windtunnel_engine::world::results::OutcomeReason;

use crate::format::time_left;

/// The number of an app's latest calls among which its publish is searched.
const MAX_CALLS: usize = 8;

/// A publish that has no ack yet.
#[derive(Debug, Clone)]
pub struct AwaitedAck<'a> {
    /// The message.
    pub message: &'a Draft,
    /// The wait for its ack.
    pub wait: AckWait,
}

/// An app's wait for the ack of a publish.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AckWait {
    /// The start of the wait, and its timeout.
    pub during: Range<Time>,
    /// True if the app publishes the message again after the timeout.
    pub will_retry: bool,
    /// True if the network has dropped the ack.
    pub is_lost: bool,
}

impl<'a> AwaitedAck<'a> {
    /// Returns the latest open publish of a running app.
    pub fn find(world: &'a World, app: ProcId) -> Option<Self> {
        if !world.is_up(app) {
            return None;
        }
        let client = world.client(app)?;
        let mut calls = client.ops().rev().take(MAX_CALLS).filter(|(_, op)| op.part_of.is_none());
        let (message, during) = calls.find_map(|(_, op)| match &*op.call {
            Call::JsPublish { message, .. } => Some((message, op.ack_wait()?)),
            _ => None,
        })?;
        let request = world.traffic_of(app).and_then(|it| it.requests.iter().next_back());
        let reason = request.and_then(|it| it.reason.as_ref());
        let wait = AckWait {
            during,
            will_retry: matches!(
                client.activity(),
                Some(Activity::Publishing { will_retry: true, .. })
            ),
            is_lost: matches!(reason, Some(OutcomeReason::Dropped { is_answer: true, .. })),
        };
        Some(Self { message, wait })
    }
}

impl AckWait {
    /// Describes the wait in a sentence about its app.
    pub fn describe(&self, now: Time) -> String {
        let end = if self.will_retry { "publishes it again" } else { "gives up" };
        let left = time_left(self.during.end.since(now));
        if self.is_lost {
            format!(
                "The ack for its message was lost, which it cannot know, so it {end} in {left}."
            )
        } else {
            format!("It holds its message until the ack arrives, or else {end} in {left}.")
        }
    }
}
