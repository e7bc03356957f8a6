//! Finds the replicas that disagree with their stream. Raft rules that out only as long as no server forgets
//! what it has confirmed, so it takes a lost disk or a power cut. No server notices it.

use std::collections::BTreeSet;

use crate::kernel::ProcId;
use crate::world::{Replica, StreamView, World};

/// A replica with messages that are not those of its stream.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DivergedReplica {
    /// Its server.
    pub server: ProcId,
    /// The sequences under which it holds a lost message, or another one than the best replica.
    pub seqs: BTreeSet<u64>,
}

impl World {
    /// Returns the diverged replicas of a stream. Costs next to nothing unless the stream has gone back to an
    /// earlier sequence.
    pub fn diverged_replicas(&self, view: &StreamView<'_>) -> Vec<DivergedReplica> {
        let record = self.record.as_ref().filter(|it| it.has_crashed && view.replicas.len() > 1);
        let (Some(record), Some(best)) = (record, view.best()) else { return Vec::new() };
        let key = view.key();
        let placements = &record.placements;
        let is_diverged = |replica: &Replica<'_>, seq: u64| {
            let Some(own) = replica.stream.store().get(seq) else { return false };
            let differs = best.stream.store().get(seq).is_some_and(|other| {
                (&other.subject, &other.payload) != (&own.subject, &own.payload)
            });
            differs || placements.is_stranded(&key, own.id())
        };
        let at_risk = placements.at_risk(&key, best.stream.store().last_seq());
        let at_risk: BTreeSet<u64> = at_risk.map(|(id, _)| id.seq).collect();
        let mut diverged = Vec::new();
        for replica in &view.replicas {
            let seqs: BTreeSet<u64> =
                at_risk.iter().copied().filter(|seq| is_diverged(replica, *seq)).collect();
            if !seqs.is_empty() {
                diverged.push(DivergedReplica { server: replica.server, seqs });
            }
        }
        diverged
    }
}
