//! The streams or replicas that share their columns, and the stretch of their sequences that matters: from
//! the oldest message that someone is waiting for, up to the newest.

use std::ops::RangeInclusive;

use windtunnel_engine::client::Behaviour;
use windtunnel_query::Entity;

use super::context::StageContext;
use super::divergence;
use super::sequences::Sequences;

/// The most changes of state that are examined in search of gaps. Later gaps keep their full length.
const MAX_CHANGES: usize = 96;
/// The number of harmed messages that count as a few.
const FEW: usize = 3;
/// The number of newest sequences among which harm counts as recent.
const RECENT: u64 = 24;

/// A mirror with its origin, the replicas of a stream, or streams that are compared.
pub(super) struct Family<'a> {
    pub(super) cx: StageContext<'a>,
    pub(super) members: Vec<&'a Sequences<'a>>,
    /// The first sequence that any member has had.
    pub(super) oldest: u64,
    /// The first sequence that any member still has.
    pub(super) first: u64,
    /// The last sequence with any content.
    pub(super) end: u64,
    /// The first sequence that is harmed, or under which two members differ.
    pub(super) first_troubled: Option<u64>,
    /// The sequences that keep a numbered token at every scale, the most important first.
    pub(super) kept: Vec<u64>,
}

impl<'a> Family<'a> {
    pub(super) fn new(cx: StageContext<'a>, members: Vec<&'a Sequences<'a>>) -> Self {
        let first = members.iter().map(|it| it.first).min().unwrap_or(1);
        let end = members.iter().map(|it| it.end()).max().unwrap_or(0);
        let harmed = members.iter().filter_map(|it| it.first_harmed());
        let differing = members.iter().filter_map(|it| divergence::first_differing(cx, it.owner));
        let first_troubled = harmed.chain(differing).min().filter(|seq| *seq <= end);
        let oldest = if members.iter().any(|it| it.began_at_one()) { 1 } else { first };
        let oldest = first_troubled.map_or(oldest, |seq| seq.min(oldest));
        let mut family = Self { cx, members, oldest, first, end, first_troubled, kept: Vec::new() };
        family.kept = family.find_kept();
        family
    }

    fn find_kept(&self) -> Vec<u64> {
        let pinned = self.members.iter().find_map(|it| self.cx.pinned_in(it.owner));
        let named = self.cx.attention.topics.iter().find_map(|topic| match topic {
            Entity::Message { cluster, stream, seq } => {
                let mut owners = self.members.iter().map(|it| it.owner);
                owners.any(|it| it.cluster == *cluster && it.name == stream).then_some(*seq)
            }
            _ => None,
        });
        let unacked = self.members.iter().filter_map(|it| it.oldest_unacked()).min();
        // In a figure that runs by itself, old harm would outshine what the reader has just done.
        let mut troubled = Vec::new();
        if !self.cx.is_figure || !self.has_steady_traffic() {
            troubled.extend(self.first_troubled);
            if !self.has_much_harm() {
                let all = 1..=self.end;
                troubled.extend(self.members.iter().flat_map(|it| it.harm.first_within(&all, FEW)));
            }
        }
        let mut kept = Vec::new();
        for seq in [pinned, named, unacked].into_iter().flatten().chain(troubled) {
            if (self.oldest..=self.end).contains(&seq) && !kept.contains(&seq) {
                kept.push(seq);
            }
        }
        kept
    }

    /// Returns the oldest sequence that a consumer, a mirror or a replica is waiting for, or else the last.
    pub(super) fn awaited_from(&self) -> u64 {
        let awaited = self.members.iter().filter_map(|it| it.awaited_from()).min();
        awaited.unwrap_or(self.end).max(self.first).min(self.end)
    }

    /// Returns the first sequence that a row cannot leave out without saying so.
    pub(super) fn first_with_content(&self) -> u64 {
        self.first_troubled.map_or(self.first, |seq| seq.min(self.first))
    }

    /// Returns whether a member has harm among the newest sequences.
    pub(super) fn has_recent_harm(&self) -> bool {
        let recent = self.end.saturating_sub(RECENT)..=self.end;
        self.members.iter().any(|it| !it.harm.first_within(&recent, 1).is_empty())
    }

    /// Returns whether a member has more than a few harmed messages.
    pub(super) fn has_much_harm(&self) -> bool {
        self.members.iter().any(|it| it.harm.first_within(&(1..=self.end), FEW + 1).len() > FEW)
    }

    /// Returns whether an app publishes by itself and without an end, so that the row never rests.
    pub(super) fn has_steady_traffic(&self) -> bool {
        let mut apps = self.cx.world().clients().filter_map(|(_, _, client)| client.app());
        // The picture of a figure must not change its form when its publisher is switched off.
        !self.cx.is_guided
            && apps.any(|app| match &**app.behaviour() {
                Behaviour::Publisher(it) => it.limit.is_none() && (it.running || self.cx.is_figure),
                _ => false,
            })
    }

    /// Returns the runs of two or more sequences from this one on that no member has, and that harmed no
    /// one. None contains a kept sequence.
    pub(super) fn gaps(&self, from: u64) -> Vec<RangeInclusive<u64>> {
        let mut gaps: Vec<RangeInclusive<u64>> = Vec::new();
        let mut seq = from;
        for _ in 0..MAX_CHANGES {
            if seq > self.end {
                break;
            }
            let changes = self.members.iter().map(|it| it.next_change(seq));
            let kept = self.kept.iter().flat_map(|it| [*it, it.saturating_add(1)]);
            let next = changes.chain(kept.filter(|it| *it > seq)).min().unwrap_or(u64::MAX);
            let last = (next - 1).clamp(seq, self.end);
            if !self.kept.contains(&seq) && self.members.iter().all(|it| it.is_void(seq)) {
                let previous = gaps.pop_if(|gap| *gap.end() == seq - 1);
                gaps.push(previous.map_or(seq, |gap| *gap.start())..=last);
            }
            seq = next;
        }
        gaps.retain(|gap| gap.start() < gap.end());
        gaps
    }
}
