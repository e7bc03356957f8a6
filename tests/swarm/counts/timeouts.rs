//! Runs in which a client gives up a publish, or a worker loses its connection, at an awkward moment.

use windtunnel_engine::client::app_config::Worker;
use windtunnel_engine::client::{self, Answer, Behaviour, Call, CallOutcome, Draft, OpId};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::server;
use windtunnel_engine::world::faults::{DUPLICATE, SLOW_DISK};
use windtunnel_engine::world::results::Count;
use windtunnel_engine::world::{EventKind, Input, Note, Setup};

use crate::cluster::{APP, Cluster, api, one_cluster};
use crate::recount::{self, Case};

/// Returns one server whose setup has the stream `S`, so that its outages are recounted too.
fn with_stream() -> Cluster {
    let mut topology = one_cluster(1, 1, &[APP, "worker"]);
    let call = api("STREAM.CREATE.S", r#"{"name":"S","subjects":["s.>"]}"#);
    topology.setup.push(Setup { client: APP.to_owned(), call });
    Cluster::start(topology)
}

fn start_publish(cluster: &mut Cluster, text: &str) -> OpId {
    let message = Draft { subject: "s.x".into(), text: text.into(), ..Draft::default() };
    cluster.client(APP).start(Call::JsPublish { message, count: 1, retries: 2, timeout: None })
}

fn has_timed_out(cluster: &mut Cluster, op: OpId) -> bool {
    matches!(*cluster.client(APP).outcome(op).unwrap(), CallOutcome::TimedOut { .. })
}

fn count_client_notes(cluster: &Cluster, is_counted: impl Fn(&client::Note) -> bool) -> usize {
    cluster.count_events(
        |kind| matches!(kind, EventKind::Note(Note::Client(note)) if is_counted(note)),
    )
}

#[test]
fn an_ack_does_not_extend_the_timeout_of_a_publish_that_left_in_the_same_instant() {
    let mut cluster = with_stream();
    cluster.apply_input(&SLOW_DISK.with_duration("c/n1", Span::secs(3)));
    let ops = ["first", "second"].map(|text| start_publish(&mut cluster, text));
    cluster.run_for(Span::secs(7));
    assert_eq!(ops.map(|op| has_timed_out(&mut cluster, op)), [false, true]);
    // The second ack has come less than a timeout after the first.
    assert_eq!(cluster.messages("S"), 2);
    assert_eq!(recount::check(&cluster.world).payloads(Count::StoredAnyway), ["second"]);
}

#[test]
fn the_late_ack_of_a_duplicated_frame_does_not_end_an_outage() {
    let mut cluster = with_stream();
    cluster.apply_input(&SLOW_DISK.with_duration("c/n1", Span::secs(4)));
    cluster.apply_input(&DUPLICATE.at(APP));
    let doubled = start_publish(&mut cluster, "doubled");
    cluster.run_for(Span::millis(4_500));
    let next = start_publish(&mut cluster, "next");
    cluster.run_for(Span::secs(4));
    assert_eq!(cluster.count_notes(|note| matches!(note, server::Note::Stored { .. })), 2);
    cluster.run_for(Span::secs(2));
    assert_eq!([doubled, next].map(|op| has_timed_out(&mut cluster, op)), [false, true]);
    let recount = recount::check(&cluster.world);
    assert!(recount.has_reached(Case::Outage));
    assert_eq!(recount.payloads(Count::StoredTwice), ["doubled"]);
}

#[test]
fn a_message_whose_retry_never_leaves_its_client_stays_rejected() {
    let mut cluster = with_stream();
    cluster.client(APP).api("STREAM.DELETE.S", "");
    let op = start_publish(&mut cluster, "order");
    cluster.run_for(Span::millis(100));
    // When the client resumes, it retries before it notices that its server went away.
    cluster.client(APP).freeze();
    cluster.run_for(Span::secs(1));
    cluster.server("n1").crash();
    cluster.run_for(Span::secs(1));
    cluster.client(APP).resume();
    cluster.run_for(Span::secs(10));
    assert_eq!(
        count_client_notes(&cluster, |note| matches!(note, client::Note::Retried { .. })),
        1
    );
    assert!(has_timed_out(&mut cluster, op));
    assert_eq!(recount::check(&cluster.world).payloads(Count::Rejected), ["order"]);
}

/// A worker that resumes finishes its task before it notices that its server went away.
#[test]
fn work_counts_although_its_ack_is_written_to_a_closed_connection() {
    let mut cluster = with_stream();
    let worker = Worker { stream: "S".into(), processing: Span::secs(2), ..Worker::default() };
    cluster.apply_input(&Input::SetBehaviour {
        client: "worker".into(),
        behaviour: Behaviour::Worker(Box::new(worker)),
    });
    start_publish(&mut cluster, "task");
    cluster.run_for(Span::secs(1));

    cluster.client("worker").freeze();
    cluster.run_for(Span::secs(5));
    cluster.server("n1").crash();
    cluster.run_for(Span::secs(1));
    cluster.heal();
    cluster.run_for(Span::secs(120));

    let is_finish =
        |note: &client::Note| matches!(note, client::Note::WorkEnded { answer: Answer::Ack, .. });
    assert_eq!(count_client_notes(&cluster, is_finish), 2);
    let recount = recount::check(&cluster.world);
    assert_eq!(recount.payloads(Count::DeliveredAgain), ["task"]);
    assert_eq!(recount.payloads(Count::DoneTwice), ["task"]);
}
