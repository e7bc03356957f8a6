//! The logs of a Raft group, entry by entry: the entries at each index, and the progress of each member.

use std::collections::BTreeSet;

use windtunnel_engine::server::GroupRaft;
use windtunnel_events::wire::entry_text;
use windtunnel_model::{LogMark, LogRow, Section};

/// Returns the newest entries that any member has, newest first, at most `rows`. Where members have different
/// entries at one index, which happens after a leader was cut off, each has a row.
pub(super) fn raft_log(members: &[(String, &GroupRaft)], rows: usize) -> Section {
    let ends = members.iter().map(|(_, raft)| raft.last_index());
    let begins = members.iter().map(|(_, raft)| raft.first_index());
    let last = ends.max().unwrap_or(0);
    let first = begins.min().unwrap_or(1);
    let mut listed = Vec::new();
    let mut index = last;
    while index >= first && index > 0 && listed.len() < rows {
        for term in terms(members, index) {
            listed.push(entry(members, index, term));
        }
        index -= 1;
    }
    Section::Log {
        members: members.iter().map(|(name, _)| name.clone()).collect(),
        rows: listed,
        more: (index + 1).saturating_sub(first),
        compacted: first.saturating_sub(1),
    }
}

/// Returns the terms of the entries that members have at an index, the newest first.
fn terms(members: &[(String, &GroupRaft)], index: u64) -> impl Iterator<Item = u64> {
    let terms = members.iter().filter_map(|(_, raft)| Some(raft.entry(index)?.term));
    terms.collect::<BTreeSet<_>>().into_iter().rev()
}

fn entry(members: &[(String, &GroupRaft)], index: u64, term: u64) -> LogRow {
    let mut what = String::new();
    let mut marks = Vec::new();
    for (_, raft) in members {
        let members_entry = raft.entry(index).filter(|entry| entry.term == term);
        if let Some(entry) = members_entry
            && what.is_empty()
        {
            what = entry_text(&entry.data);
        }
        marks.push(match members_entry {
            None if index < raft.first_index() => LogMark::Compacted,
            None => LogMark::Absent,
            Some(_) if index <= raft.applied() => LogMark::Applied,
            Some(_) if index <= raft.commit() => LogMark::Committed,
            Some(_) => LogMark::Written,
        });
    }
    LogRow { index, term, what, marks, changed: false }
}
