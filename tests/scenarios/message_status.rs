//! The status of stored messages for consumers, mirrors and sources.

use windtunnel_engine::client::Activity;
use windtunnel_engine::jetstream::consumer::Hold;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::faults::CRASH;
use windtunnel_engine::world::{ClusterId, Holder, MessageStatus, StreamReader, World};
use windtunnel_testing::worlds;

use crate::cluster::{Cluster, R3, store};

/// Returns the status of each message of a stream for a reader.
fn statuses(world: &World, stream: &str, reader: StreamReader<'_>) -> Vec<MessageStatus> {
    let query = world.statuses();
    let messages = store(world, ClusterId(0), stream).iter_from(0);
    messages.map(|message| query.status(message.into(), reader)).collect()
}

fn for_consumer(world: &World, stream: &str, name: &str) -> Vec<MessageStatus> {
    let consumer = world.consumer(ClusterId(0), stream, name).unwrap();
    statuses(world, stream, StreamReader::Consumer(&consumer))
}

#[test]
fn a_consumer_leaves_out_waits_for_finishes_and_gives_up_messages() {
    use MessageStatus::{AckPending, Acknowledged, BeforeStart, FilteredOut, GivenUp, Waiting};
    let mut cluster = Cluster::with_servers(3).stream("S", R3);
    cluster.client("app").publish_to("s.mine", 1, &[]);
    let settings = r#","deliver_policy":"new","filter_subject":"s.mine","max_deliver":1"#;
    cluster.client("app").create_consumer_with("S", "c", settings);
    cluster.client("app").publish_to("s.other", 1, &[]);
    cluster.client("app").publish_to("s.mine", 3, &[]);
    let wire = cluster.connect("n1");
    cluster.wire(wire).subscribe("in", None);
    cluster.wire(wire).pull("S.c", 2, Span::secs(1), "in");
    cluster.run_for(Span::secs(1));
    let first = cluster.wire(wire).take_received().remove(0);
    cluster.wire(wire).answer(&first, "+ACK");
    cluster.run_for(Span::secs(1));
    let found = for_consumer(&cluster.world, "S", "c");
    let [
        BeforeStart,
        FilteredOut,
        Acknowledged(_),
        AckPending { is_last_delivery: true, .. },
        Waiting(Some(Hold::NoPull)),
    ] = found[..]
    else {
        panic!("{found:?}")
    };
    cluster.run_for(Span::secs(40));
    cluster.wire(wire).pull("S.c", 1, Span::secs(1), "in");
    cluster.run_for(Span::secs(1));
    assert_eq!(for_consumer(&cluster.world, "S", "c")[3], GivenUp);
}

#[test]
fn a_consumer_of_last_messages_starts_after_the_earlier_ones() {
    use MessageStatus::BeforeStart;
    let waiting = MessageStatus::Waiting(Some(Hold::NoPull));
    let mut cluster = Cluster::with_servers(3).stream("S", R3);
    cluster.client("app").publish_to("s.a", 2, &[]);
    cluster.client("app").publish_to("s.b", 1, &[]);
    cluster.client("app").create_consumer_with("S", "last", r#","deliver_policy":"last""#);
    cluster.client("app").create_consumer_with(
        "S",
        "each",
        r#","deliver_policy":"last_per_subject","filter_subject":"s.*""#,
    );
    assert_eq!(for_consumer(&cluster.world, "S", "last"), [BeforeStart, BeforeStart, waiting]);
    assert_eq!(for_consumer(&cluster.world, "S", "each"), [BeforeStart, waiting, waiting]);
}

#[test]
fn a_task_is_with_its_worker_also_when_that_has_crashed() {
    let mut world = World::new(worlds::work_queue()).unwrap();
    let busy = |world: &World| {
        let mut clients = world.clients();
        let found =
            clients.find(|(.., it)| matches!(it.activity(), Some(Activity::Working { .. })));
        found.map(|(app, ..)| app)
    };
    while busy(&world).is_none() {
        world.run_until(world.now() + Span::millis(50));
    }
    let worker = busy(&world).unwrap();
    let holder = |world: &World| match for_consumer(world, "TASKS", "workers")[0] {
        MessageStatus::AckPending { holder, .. } => holder,
        other => panic!("{other:?}"),
    };
    assert_eq!(holder(&world), Some(Holder::Holding(worker)));
    world.try_apply_input(&CRASH.at(world.name(worker).to_owned())).unwrap();
    assert_eq!(holder(&world), Some(Holder::Crashed(worker)));
}

#[test]
fn a_source_leaves_out_what_its_filter_and_its_start_exclude() {
    use MessageStatus::{BeforeStart, Copied, FilteredOut, Waiting};
    let mut cluster = Cluster::with_servers(3).stream("S", R3);
    cluster.client("app").publish_to("s.mine", 2, &[]);
    cluster.client("app").publish_to("s.other", 1, &[]);
    let source = r#"{"name":"S","filter_subject":"s.mine","opt_start_seq":2}"#;
    cluster.client("app").create_stream(&format!(r#"{{"name":"COPY","sources":[{source}]}}"#));
    let for_copy = |world: &World| {
        let view = world.stream(ClusterId(0), "COPY").unwrap();
        let source = &view.config().unwrap().sources[0];
        statuses(world, "S", StreamReader::Copy { stream: &view, source })
    };
    assert_eq!(for_copy(&cluster.world), [BeforeStart, Waiting(None), FilteredOut]);
    cluster.run_for(Span::secs(3));
    assert_eq!(for_copy(&cluster.world), [BeforeStart, Copied(Some(1)), FilteredOut]);
}
