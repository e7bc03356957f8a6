//! Checks that captions are correct for every outcome, including rejected, refused, empty and duplicate ones.

use windtunnel_engine::client::CallOutcome;
use windtunnel_engine::jetstream::raft::Message as Raft;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::protocol::ServerOp;
use windtunnel_engine::nats::{Answerer, Headers, Message};
use windtunnel_engine::server::{Frame, GroupEntry, GroupState, META, RaftFrame, RouteOp};
use windtunnel_engine::world::World;
use windtunnel_events::kinds::went_wrong;
use windtunnel_model::caption_builder::CaptionBuilder;
use windtunnel_testing::worlds::two_regions;

use super::client_note::ended;
use super::frames::Receiver;
use super::reply::reply;
use super::traffic::{contents, frame_name};

const ACK: &str = r#"{"stream":"ORDERS","seq":3}"#;
const AGAIN: &str = r#"{"stream":"ORDERS","seq":3,"duplicate":true}"#;
const REJECTED: &str = r#"{"error":{"code":400,"err_code":10071,"description":"wrong last sequence: 3"},"stream":"ORDERS","seq":0}"#;
const INFO: &str = r#"{"type":"io.nats.jetstream.api.v1.stream_info_response","config":{}}"#;
const NOT_FOUND: &str = r#"{"type":"io.nats.jetstream.api.v1.stream_info_response","error":{"code":404,"err_code":10059,"description":"stream not found"}}"#;

fn answer(text: &'static str) -> Message {
    let by = if [INFO, NOT_FOUND].contains(&text) { Answerer::Api } else { Answerer::Stream };
    Message::answer(by, "_INBOX.a.b", text)
}

fn status(code: u16, text: &str) -> Message {
    Message::new("_INBOX.a.b", "").with_headers(Headers::status_block(code, text, [("", ""); 0]))
}

fn receiver(world: &World) -> Receiver<'_> {
    Receiver { past: world.past(), to: ProcId(0), role: None }
}

/// Returns what is said of a Raft message when it is sent, and when it arrives.
fn raft(message: Raft<GroupEntry, GroupState>) -> (String, String) {
    let world = World::new(two_regions()).unwrap();
    let op = RouteOp::Raft(RaftFrame { group: META.into(), message }.into());
    let sent = receiver(&world).route_op(CaptionBuilder::default().text("n3"), &op);
    let frame = Frame::Route(op);
    (sent.build().text(), format!("{}{}", frame_name(&frame), contents(&frame)))
}

#[test]
fn a_vote_that_is_refused_is_no_vote() {
    let (yes, on_arrival) = raft(Raft::VoteResponse { term: 2, granted: true, empty: false });
    assert!(yes.contains(" votes for "), "{yes}");
    assert_eq!(on_arrival, "the vote");
    let (no, on_arrival) = raft(Raft::VoteResponse { term: 2, granted: false, empty: false });
    assert!(no.contains(" does not vote for "), "{no}");
    assert_eq!(on_arrival, "the reply: no vote");
}

#[test]
fn a_follower_confirms_or_rejects_an_append() {
    let (yes, on_arrival) = raft(Raft::AppendResponse { term: 2, index: 5, success: true });
    assert!(yes.contains("that it has the log for"), "{yes}");
    assert_eq!(on_arrival, "the confirmation");
    let (no, on_arrival) = raft(Raft::AppendResponse { term: 2, index: 5, success: false });
    assert!(
        no.starts_with("n3 rejects the append from ") && no.ends_with("after entry 5."),
        "{no}"
    );
    assert_eq!(on_arrival, "the reply: the append is rejected");
}

#[test]
fn the_caption_of_a_reply_depends_on_its_content() {
    let world = World::new(two_regions()).unwrap();
    let cases = [
        (answer(ACK), "has the message at", "ORDERS has it at sequence 3", "the ack"),
        (
            answer(AGAIN),
            "already seen the message ID at",
            "ORDERS has already seen the message ID at",
            "the ack",
        ),
        (answer(REJECTED), "rejected the message: wrong last", "gets an error: ", "the error"),
        (answer(INFO), " answers ", "gets a reply", "the reply"),
        (answer(NOT_FOUND), "an error: stream not found", "an error from the", "the error"),
        (
            status(404, "No Messages"),
            "status message: 404 No",
            "status message: 404 No",
            "the reply",
        ),
        (status(503, ""), "no responders", "“no responders”", "the reply"),
    ];
    for (message, sent, arrives, name) in cases {
        let text = reply(CaptionBuilder::default(), &message).build().text();
        assert!(text.contains(arrives), "{text}");
        let op = ServerOp::Msg { sid: "1".into(), message };
        let text = receiver(&world).server_op(CaptionBuilder::default(), &op).build().text();
        assert!(text.contains(sent), "{text}");
        assert_eq!(frame_name(&Frame::Server(op)), name);
    }
}

#[test]
fn the_caption_of_a_call_matches_its_outcome() {
    let said = |outcome: &CallOutcome| ended(CaptionBuilder::default(), outcome).build().text();
    let acked = |acks: &[&'static str]| {
        said(&CallOutcome::Acked { acks: acks.iter().map(|ack| answer(ack)).collect(), retries: 0 })
    };
    assert!(acked(&[ACK]).contains("gets the ack: ORDERS has"));
    assert!(acked(&[AGAIN]).contains("ORDERS has already seen the message ID"));
    assert!(acked(&[ACK, REJECTED, ACK]).contains("rejected its message: wrong last sequence"));
    let replies = |texts: &[&'static str]| {
        said(&CallOutcome::Replies(texts.iter().map(|text| answer(text)).collect()))
    };
    assert_eq!(replies(&[INFO]), " gets a reply.");
    assert_eq!(replies(&[NOT_FOUND]), " gets an error: stream not found.");
    assert_eq!(replies(&[]), " gets no reply.");
    for (text, wrong) in [(INFO, false), (NOT_FOUND, true), (ACK, false), (REJECTED, true)] {
        assert_eq!(went_wrong(&CallOutcome::Replies(vec![answer(text)])), wrong, "{text}");
    }
    let fetched = |messages| said(&CallOutcome::Fetched { messages, status: None });
    assert_eq!(fetched(vec![answer("x")]), " gets 1 message.");
    assert_eq!(fetched(Vec::new()), " gets no messages.");
}
