//! Small scenarios in which the recount once disagreed with the results.

use windtunnel_engine::client::app_config::Worker;
use windtunnel_engine::client::{self, Answer, Behaviour};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::results::Count;
use windtunnel_engine::world::{EventKind, Input, Note};

use crate::cluster::{APP, Cluster, one_cluster};

/// A worker that resumes finishes its task before it notices that its server went away.
#[test]
fn work_counts_although_its_ack_is_written_to_a_closed_connection() {
    let mut cluster = Cluster::start(one_cluster(1, 1, &[APP, "worker"])).stream("S", "");
    let worker = Worker { stream: "S".into(), processing: Span::secs(2), ..Worker::default() };
    cluster.apply_input(&Input::SetBehaviour {
        client: "worker".into(),
        behaviour: Behaviour::Worker(Box::new(worker)),
    });
    cluster.client(APP).publish(1);
    cluster.run_for(Span::secs(1));

    cluster.client("worker").freeze();
    cluster.run_for(Span::secs(5));
    cluster.server("n1").crash();
    cluster.run_for(Span::secs(1));
    cluster.heal();
    cluster.run_for(Span::secs(120));

    let finished = cluster.count_events(|kind| {
        matches!(
            kind,
            EventKind::Note(Note::Client(client::Note::WorkEnded { answer: Answer::Ack, .. }))
        )
    });
    assert_eq!(finished, 2);
    let recount = super::check(&cluster.world, super::PossibleLoss::Forbidden);
    assert_eq!(recount.count(Count::DeliveredAgain), 1);
    assert_eq!(recount.count(Count::DoneTwice), 1);
}
