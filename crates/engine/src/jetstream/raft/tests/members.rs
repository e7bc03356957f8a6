//! Members that are added and removed.

use super::*;

/// Asks a member to change the members. Returns whether it proposed that, and the outputs.
fn change(member: &mut Member, at: u64, peers: &[PeerId]) -> (bool, Vec<TestOutput>) {
    let mut out = Vec::new();
    let is_proposed = member.change_peers(ms(at), peers.to_vec(), &mut out);
    (is_proposed, complete_writes(member, out))
}

fn peer_state_with(index: u64, term: u64, peers: &[PeerId]) -> Arc<LogEntry<u64>> {
    Arc::new(LogEntry { index, term, data: EntryData::PeerState(peers.to_vec()) })
}

fn append_peer_state(term: u64, commit: u64, prev: (u64, u64), peers: &[PeerId]) -> TestMessage {
    let entries = [peer_state_with(prev.1 + 1, term, peers)].into_iter().collect();
    Message::Append { term, commit, prev_term: prev.0, prev_index: prev.1, entries }
}

#[test]
fn a_new_server_catches_up_before_it_counts_for_the_quorum() {
    let mut member = leader();
    member.set_contacts(Time::ZERO, vec![1, 2, 3, 4], &mut Vec::new());
    assert_eq!((member.peers(), member.progress(4).is_some()), (&[1, 2, 3][..], true));
    // It has no entries and reports that; its copy does not count.
    let out = receive(&mut member, 210, 4, refused(1, 0));
    assert!(matches!(out[..], [Output::Send { to: 4, message: Message::Append { .. } }]));
    propose(&mut member, 220, 20);
    receive(&mut member, 230, 4, accepted(1, 2));
    assert_eq!(member.commit(), 1);
    receive(&mut member, 240, 2, accepted(1, 2));
    assert_eq!(member.commit(), 2);

    let (is_proposed, out) = change(&mut member, 250, &[1, 2, 3, 4]);
    assert!(is_proposed);
    assert_eq!(out[0], Output::MembersChanged { peers: [1, 2, 3, 4].into() });
    assert_eq!(member.peers(), [1, 2, 3, 4]);
    // Two of four are no majority.
    receive(&mut member, 260, 4, accepted(1, 3));
    assert_eq!(member.commit(), 2);
    receive(&mut member, 270, 3, accepted(1, 3));
    assert_eq!(member.commit(), 3);
}

#[test]
fn only_an_established_leader_changes_members_and_one_at_a_time() {
    let mut fresh = new_member(3);
    tick(&mut fresh, 50);
    assert!(!change(&mut fresh, 60, &[1, 2]).0, "a candidate");
    receive(&mut fresh, 100, 2, vote(1, true));
    assert!(!change(&mut fresh, 110, &[1, 2]).0, "nothing of its term is committed");

    let mut member = leader();
    assert!(!change(&mut member, 200, &[1, 2, 3]).0, "no change");
    assert!(!change(&mut member, 200, &[1, 2, 4]).0, "two changes");
    assert!(!change(&mut member, 200, &[2, 3]).0, "itself");
    assert!(change(&mut member, 200, &[1, 2]).0);
    assert!(member.is_changing_peers());
    assert!(!change(&mut member, 210, &[1]).0, "the change before is not committed");
    receive(&mut member, 220, 2, accepted(1, 2));
    assert!(change(&mut member, 230, &[1]).0);
    assert_eq!(member.commit(), 3, "alone it is a majority");
}

#[test]
fn a_change_that_is_replaced_is_taken_back() {
    let mut member = new_member(3);
    receive(&mut member, 0, 2, append_peer_state(1, 0, (0, 0), &[1, 2, 3]));
    let out = receive(&mut member, 10, 2, append_peer_state(1, 1, (1, 1), &[1, 2, 3, 4]));
    assert!(out.contains(&Output::MembersChanged { peers: [1, 2, 3, 4].into() }));
    // A later leader never had that entry.
    let out = receive(&mut member, 20, 3, append(2, 1, (1, 1), &[2]));
    assert!(out.contains(&Output::MembersChanged { peers: [1, 2, 3].into() }));
    assert_eq!(member.peers(), [1, 2, 3]);
}

#[test]
fn a_non_member_does_not_campaign_and_its_vote_does_not_count() {
    let config = Config { id: 4, peers: vec![], preferred: false, timing: Timing::default() };
    let mut spare: Member = Raft::new(config, Rng::new(7), Time::ZERO);
    spare.set_contacts(Time::ZERO, vec![1, 2, 3, 4], &mut Vec::new());
    assert_eq!(tick(&mut spare, 60_000), []);
    receive(&mut spare, 60_000, 1, append_peer_state(1, 0, (0, 0), &[1, 2, 3, 4]));
    assert_eq!(tick(&mut spare, 120_000).last(), Some(&send(3, vote_request(2, 1, 1))));

    let mut member = new_member(3);
    member.set_contacts(Time::ZERO, vec![1, 2, 3, 4], &mut Vec::new());
    tick(&mut member, 50);
    receive(&mut member, 100, 4, vote(1, true));
    assert!(!member.is_leader());
    receive(&mut member, 110, 2, vote(1, true));
    assert!(member.is_leader());
}

#[test]
fn a_member_accepts_a_leader_that_it_does_not_know() {
    let mut member = new_member(3);
    let out = receive(&mut member, 10, 9, append_peer_state(1, 0, (0, 0), &[1, 2, 3, 9]));
    assert_eq!(out.last(), Some(&send(9, accepted(1, 1))));
    assert_eq!(member.peers(), [1, 2, 3, 9]);
}

#[test]
fn members_outlive_compaction_crashes_and_a_lost_log() {
    let mut member = new_member(3);
    receive(&mut member, 0, 2, append_peer_state(1, 0, (0, 0), &[1, 2, 3]));
    receive(&mut member, 10, 2, append_peer_state(1, 1, (1, 1), &[1, 2, 3, 4]));
    receive(&mut member, 20, 2, append(1, 2, (1, 2), &[1]));
    assert!(member.compact(2, "two"));
    member.restart(ms(30), 2, &mut Vec::new());
    assert_eq!(member.peers(), [1, 2, 3, 4]);
    // The entry after the snapshot is removed; the members are those of the snapshot.
    receive(&mut member, 40, 3, append(2, 2, (1, 2), &[2]));
    assert_eq!(member.peers(), [1, 2, 3, 4]);

    member.lose_log(ms(50));
    // Older entries that it reads again do not replace the members it knows.
    receive(&mut member, 60, 3, append_peer_state(2, 0, (0, 0), &[1]));
    assert_eq!(member.peers(), [1, 2, 3, 4]);
    receive(&mut member, 70, 3, append(2, 1, (2, 1), &[2]));
    receive(&mut member, 80, 3, append_peer_state(2, 1, (2, 2), &[1, 3]));
    assert_eq!(member.peers(), [1, 3]);
}

#[test]
fn a_snapshot_brings_the_members_along() {
    let config = Config { id: 4, peers: vec![], preferred: false, timing: Timing::default() };
    let mut spare: Member = Raft::new(config, Rng::new(7), Time::ZERO);
    let peers = [1, 4].into();
    let message =
        Message::InstallSnapshot { term: 3, last_index: 9, last_term: 2, peers, snapshot: "nine" };
    receive(&mut spare, 10, 1, message);
    assert_eq!(spare.peers(), [1, 4]);
}

#[test]
fn a_single_member_starts_from_existing_state_and_can_commit_its_entire_log() {
    let config = Config { id: 1, peers: vec![1], preferred: true, timing: Timing::default() };
    let mut member: Member = Raft::new(config, Rng::new(7), Time::ZERO);
    member.begin_after("before");
    let mut out = Vec::new();
    member.lead_alone(ms(0), &mut out);
    complete_writes(&mut member, out);
    assert!(member.is_established());
    assert_eq!((member.first_index(), member.commit()), (2, 2));
    member.set_contacts(Time::ZERO, vec![1, 2], &mut Vec::new());
    // A member without entries gets the earlier state.
    let out = receive(&mut member, 10, 2, refused(1, 0));
    assert!(matches!(
        &out[..],
        [Output::Send {
            to: 2,
            message: Message::InstallSnapshot { last_index: 1, snapshot: "before", .. }
        }]
    ));
    // After a restart, the member does not know that its last entry is committed; `commit_all` applies it.
    propose(&mut member, 20, 42);
    member.restart(ms(30), 2, &mut Vec::new());
    let mut out = Vec::new();
    member.commit_all(&mut out);
    assert_eq!(out.last(), Some(&Output::Apply { index: 3, term: 1, entry: 42 }));
}
