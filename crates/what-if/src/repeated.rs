//! The outcome of a repeat: the new run, and how it relates to the original.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use windtunnel_engine::client::OpId;
use windtunnel_engine::world::World;
use windtunnel_engine::world::results::HistoryPoint;

use super::remark::Remark;
use super::run::RecordedRun;
use super::setbacks::Setbacks;

/// A run that was repeated.
#[derive(Debug)]
pub struct Repeated {
    /// The new run.
    pub run: RecordedRun,
    /// The world at its beginning.
    pub start: World,
    /// The world at its end.
    pub world: World,
    /// The majorities and replicas that its streams have lost.
    pub setbacks: Setbacks,
    /// The actions that went another way, in order.
    pub remarks: Vec<Remark>,
    /// The operation that each action has begun, by the index of its input in the original run.
    pub operations: BTreeMap<usize, OpId>,
    /// The moment just before each action of the original run, also if the action was left out.
    pub beginnings: Vec<HistoryPoint>,
    /// The position of the first input that each action has applied, by the index of the action.
    pub(crate) positions: BTreeMap<usize, u64>,
    /// The positions of the inputs of [`crate::Repeat::adding`].
    pub(crate) added: Vec<u64>,
    /// The actions that did not come as in the original.
    pub course: Course,
    /// The actions that had no effect in the original, and have none in this run.
    pub idle: BTreeSet<usize>,
    /// The streams that began with another leader than in the original.
    pub other_leaders: Vec<OtherLeader>,
}

/// The actions of a repeat that did not come as in the original, by their indexes.
#[derive(Debug, Clone, Default)]
pub struct Course {
    /// Those that were skipped, or came without the event that they follow in the original.
    pub deviations: BTreeSet<usize>,
    /// Those that lacked any part of their trigger. The index after the last action is the end.
    pub(crate) missed_triggers: BTreeSet<usize>,
}

impl Repeated {
    /// Returns the index that an action of the original has in this run; none if it was left out. The replies
    /// of programs are not counted.
    pub fn index_of(&self, action: usize) -> Option<usize> {
        self.positions.get(&action).map(|position| self.index_at(*position))
    }

    /// Returns the indexes of the inputs of [`crate::Repeat::adding`], counted in the same way.
    pub fn added_indexes(&self) -> Vec<usize> {
        self.added.iter().map(|position| self.index_at(*position)).collect()
    }

    fn index_at(&self, position: u64) -> usize {
        let earlier = self.run.inputs.iter().take_while(|logged| logged.position < position);
        earlier.filter(|logged| !logged.input.is_reply()).count()
    }
}

/// A stream that began with another leader. The servers have their short names.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OtherLeader {
    /// The name of the stream.
    pub stream: Arc<str>,
    /// The stream's first leader in the original run.
    pub original: String,
    /// The stream's first leader in the changed run.
    pub changed: String,
}
