//! Fast batches: stored as they arrive, acknowledged now and then.

use super::*;
use crate::nats::api::PubAck;

fn fast() -> SingleReplica {
    SingleReplica::new(|config| config.allow_batched = true)
}

/// Sends one message whose reply subject has `control` as `<batch>.<flow>.<ok|fail>.<number>.<operation>`,
/// and returns the replies to its publisher as text.
fn send(replica: &mut SingleReplica, control: &str, headers: &[(&str, &str)]) -> Vec<String> {
    replica.now += Span(1);
    let reply = format!("inbox.{control}.$FI");
    let message = message("a", headers, control).with_reply(reply.clone());
    let arrival = Arrival { now: replica.now, replicated: false, domain: None, wanted: &|_| true };
    let decision =
        replica.stream.check_publish(&mut replica.leader, &message, arrival, &mut Rng::new(1));
    let (mut replies, command) = match decision {
        PublishDecision::Fast { replies, command } => (replies, command),
        PublishDecision::Refused { error, .. } => return vec![error.err_code.to_string()],
        other => panic!("{other:?}"),
    };
    if let Some(command) = command {
        let PublishReply::Stored(seq) = replica.apply(&command) else { panic!("it is stored") };
        let ack = PubAck::stored("S", None, seq);
        replies.extend(replica.leader.ack_fast_message(&reply.into(), &ack));
    }
    replies.into_iter().map(|(_, text)| String::from_utf8(text.to_vec()).unwrap()).collect()
}

#[test]
fn every_so_many_messages_are_acknowledged() {
    let mut replica = fast();
    assert_eq!(send(&mut replica, "b.2.ok.1.0", &[]), [r#"{"type":"ack","seq":0,"msgs":2}"#]);
    assert_eq!(send(&mut replica, "b.2.ok.2.1", &[]), [r#"{"type":"ack","seq":2,"msgs":2}"#]);
    assert_eq!(send(&mut replica, "b.2.ok.3.1", &[]), [""; 0]);
    assert_eq!(send(&mut replica, "b.2.ok.3.4", &[]), [r#"{"type":"ack","seq":3,"msgs":2}"#]);
    let end = [r#"{"stream":"S","seq":4,"batch":"b","count":4}"#];
    assert_eq!(send(&mut replica, "b.2.ok.4.2", &[]), end);
    assert_eq!(send(&mut replica, "b.2.ok.5.1", &[]), ["10208"]);
    assert_eq!(replica.seqs(), [1, 2, 3, 4]);
}

#[test]
fn a_gap_ends_a_batch_that_must_not_go_on() {
    let mut replica = fast();
    send(&mut replica, "b.9.fail.1.0", &[]);
    let gap = r#"{"type":"gap","last_seq":2,"seq":3}"#;
    let end = r#"{"stream":"S","seq":1,"batch":"b","count":1}"#;
    assert_eq!(send(&mut replica, "b.9.fail.3.1", &[]), [gap, end]);
    send(&mut replica, "c.9.ok.1.0", &[]);
    assert_eq!(send(&mut replica, "c.9.ok.3.1", &[]), [gap]);
    let end = r#"{"stream":"S","seq":3,"batch":"c","count":3}"#;
    assert_eq!(send(&mut replica, "c.9.ok.4.3", &[]), [end]);
}

#[test]
fn a_silent_batch_is_dropped() {
    let mut replica = fast();
    send(&mut replica, "b.9.ok.1.0", &[]);
    let due = replica.leader.next_abandoned().unwrap();
    assert_eq!(replica.leader.abandon(due).len(), 1);
    assert_eq!(send(&mut replica, "b.9.ok.2.1", &[]), ["10208"]);
}
