//! The error for a message that is wrong in several ways, and the effects of an accepted one.

use super::*;

#[test]
fn a_single_replica_checks_sequences_before_message_ids() {
    let mut replica = SingleReplica::new(|_| {});
    assert_eq!(replica.publish("a", &[("Nats-Msg-Id", "1")], ""), PublishReply::Stored(1));
    let again = &[("Nats-Msg-Id", "1"), ("Nats-Expected-Last-Sequence", "7")];
    assert_eq!(replica.publish("a", again, ""), PublishReply::Refused(10071));
    let again = &[("Nats-Msg-Id", "1"), ("Nats-Expected-Last-Msg-Id", "zz")];
    assert_eq!(replica.publish("a", again, ""), PublishReply::Duplicate(1));
}

#[test]
fn ttl_errors_come_in_the_real_servers_order() {
    let mut replica = SingleReplica::new(|_| {});
    assert_eq!(replica.publish("a", &[("Nats-TTL", "1s")], ""), PublishReply::Refused(10166));
    assert_eq!(replica.publish("a", &[("Nats-TTL", "soon")], ""), PublishReply::Refused(10165));
    let both = &[("Nats-TTL", "soon"), ("Nats-Expected-Last-Sequence", "7")];
    assert_eq!(replica.publish("a", both, ""), PublishReply::Refused(10071));
}

#[test]
fn rollups_happen_after_limits() {
    let mut replica = SingleReplica::new(|config| {
        config.max_msgs = 3;
        config.allow_rollup_hdrs = true;
    });
    for subject in ["b", "a", "a"] {
        replica.publish(subject, &[], "");
    }
    // The first message is removed for the limit although the roll-up would have made room.
    assert_eq!(replica.publish("a", &[("Nats-Rollup", "sub")], ""), PublishReply::Stored(4));
    assert_eq!(replica.seqs(), [4]);
}

#[test]
fn a_message_without_interest_uses_up_a_sequence() {
    let mut replica = SingleReplica::new(|config| {
        config.retention = crate::nats::api::Retention::Interest;
        config.discard = crate::nats::api::Discard::New;
        config.max_msgs = 1;
    });
    let wanted = |subject: &str| subject == "wanted";
    let named = message("other", &[("Nats-Msg-Id", "1")], "");
    assert_eq!(replica.take(&named, &wanted), PublishReply::Stored(1));
    assert_eq!(replica.take(&named, &wanted), PublishReply::Duplicate(1));
    assert_eq!(replica.take(&message("wanted", &[], ""), &wanted), PublishReply::Stored(2));
    // The stream is full only for messages that would be stored.
    assert_eq!(replica.take(&message("other", &[], ""), &wanted), PublishReply::Stored(3));
    assert_eq!(replica.take(&message("wanted", &[], ""), &wanted), PublishReply::Refused(10077));
    assert_eq!(replica.seqs(), [2]);
    let state = replica.stream.state();
    assert_eq!((state.first_seq, state.last_seq, state.num_deleted), (2, 3, 1));
}

#[test]
fn a_counter_adds_increments_and_refuses_other_messages() {
    let mut replica = SingleReplica::new(|config| config.allow_msg_counter = true);
    let add =
        |replica: &mut SingleReplica, n: &str| replica.publish("hits", &[("Nats-Incr", n)], "");
    assert_eq!(add(&mut replica, "5"), PublishReply::Stored(1));
    assert_eq!(add(&mut replica, "-7"), PublishReply::Stored(2));
    assert_eq!(add(&mut replica, "x"), PublishReply::Refused(10171));
    assert_eq!(replica.publish("hits", &[], ""), PublishReply::Refused(10169));
    let rolled = &[("Nats-Incr", "1"), ("Nats-Rollup", "sub")];
    assert_eq!(replica.publish("hits", rolled, ""), PublishReply::Refused(10171));
    assert_eq!(replica.content()[1].2, "{\"val\":\"-2\"}");
}
