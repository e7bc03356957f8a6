//! Connections from outside the simulation, and servers with unusual settings.

use windtunnel_engine::kernel::{ProcState, Span, Time};
use windtunnel_engine::nats::protocol::ServerOp;
use windtunnel_engine::server::{ConsumerNote, ServerSettings};
use windtunnel_engine::world::{ClientSpec, Input, Topology, World};

use crate::cluster::{Cluster, HELLO, Wire, consumer_note};

const WIRE: Wire = Wire::FIRST;

/// Starts a single server with these settings, and a connection to it that has sent nothing.
fn with_settings(settings: ServerSettings) -> Cluster {
    let mut topology = Topology::single("main", &["n1"]);
    topology.clusters[0].settings.insert("n1".to_owned(), settings);
    let mut cluster = Cluster::start(topology);
    cluster.dial("n1");
    cluster
}

#[test]
fn the_server_says_how_it_is_configured() {
    let settings = ServerSettings {
        host: "127.0.0.1".to_owned(),
        port: 4333,
        max_payload: 16,
        ..ServerSettings::default()
    };
    let mut cluster = with_settings(settings);
    let connection = cluster.wire(WIRE);
    let received = connection.state().received_since(0);
    let [ServerOp::Info(info)] = received else { panic!("{received:?}") };
    assert_eq!((&*info.host, info.port, info.max_payload), ("127.0.0.1", 4333, 16));
    assert!(info.jetstream);
    let answer =
        cluster.wire(WIRE).exchange(&format!("{HELLO}PUB a 16\r\n0123456789abcdef\r\nPING\r\n"));
    assert_eq!(answer, "PONG\r\n");
    assert_eq!(cluster.wire(WIRE).exchange("PUB a 17\r\n"), "-ERR 'Maximum Payload Violation'\r\n");
    assert!(!cluster.wire(WIRE).is_open());
}

/// Creates a stream `S` with this number of messages and a consumer `C` with this configuration.
fn with_consumer(messages: usize, config: &str) -> Cluster {
    let mut cluster = with_settings(ServerSettings::default());
    let stream = r#"{"name":"S","subjects":["s"]}"#;
    let consumer = format!(r#"{{"stream_name":"S","config":{{"durable_name":"C",{config}}}}}"#);
    let ask =
        |what: &str, body: &str| format!("PUB $JS.API.{what} in {}\r\n{body}\r\n", body.len());
    cluster.wire(WIRE).exchange(&format!("{HELLO}{}", ask("STREAM.CREATE.S", stream)));
    cluster.wire(WIRE).exchange(&"PUB s 0\r\n\r\n".repeat(messages));
    cluster.wire(WIRE).exchange(&ask("CONSUMER.DURABLE.CREATE.S.C", &consumer));
    cluster
}

#[test]
fn members_of_a_deliver_group_that_come_together_share_from_the_first_message_on() {
    let mut cluster = with_consumer(400, r#""deliver_subject":"d","deliver_group":"g""#);
    let received = cluster.wire(WIRE).exchange("SUB d g 1\r\nSUB d g 2\r\n");
    let got = ["MSG s 1 ", "MSG s 2 "].map(|to| received.matches(to).count());
    assert_eq!(got[0] + got[1], 400, "{got:?}");
    assert!((150..=250).contains(&got[0]), "{got:?}");
}

#[test]
fn a_publish_right_after_a_subscribe_is_not_in_the_pending_count_of_earlier_messages() {
    let mut cluster = with_consumer(3, r#""deliver_subject":"d""#);
    let received = cluster.wire(WIRE).exchange("SUB d 1\r\nPUB s 0\r\n\r\n");
    let pending_counts = received.lines().filter(|line| line.starts_with("MSG s ")).map(|line| {
        let mut ack = line.split(' ').nth(3).unwrap_or_default().split('.');
        ack.next_back().unwrap_or_default().to_owned()
    });
    assert_eq!(pending_counts.collect::<Vec<_>>(), ["2", "1", "0", "0"], "{received}");
}

#[test]
fn each_delivery_is_caused_by_its_own_pull_when_pulls_arrive_together() {
    let mut cluster = with_consumer(2, r#""ack_policy":"explicit""#);
    let pull = |reply: &str| format!("PUB $JS.API.CONSUMER.MSG.NEXT.S.C {reply} 1\r\n1\r\n");
    let received = cluster.wire(WIRE).exchange(&format!(
        "SUB in.* 1\r\n{}{}PING\r\n",
        pull("in.a"),
        pull("in.b")
    ));
    assert!(received.starts_with("PONG\r\nMSG s 1 $JS.ACK.S.C.1.1.1."), "{received}");
    let trace = cluster.world.sim().trace();
    let mut delivered = 0;
    for event in trace.iter() {
        let Some(ConsumerNote::Delivered(delivery)) = consumer_note(event) else { continue };
        delivered += 1;
        let asked = trace.causes(event.id).filter_map(consumer_note).find_map(|note| match note {
            ConsumerNote::PullWaits { reply, .. } => Some(reply),
            _ => None,
        });
        assert_eq!(asked, Some(&delivery.to));
    }
    assert_eq!(delivered, 2);
}

#[test]
fn without_jetstream_nobody_answers_its_api() {
    let mut without =
        with_settings(ServerSettings { jetstream: None, ..ServerSettings::default() });
    let answer =
        without.wire(WIRE).exchange(&format!("{HELLO}SUB in 1\r\nPUB $JS.API.INFO in 0\r\n\r\n"));
    assert_eq!(answer, "HMSG in 1 44 44\r\nNATS/1.0 503\r\nNats-Subject: $JS.API.INFO\r\n\r\n\r\n");
}

#[test]
fn a_silent_client_is_given_up_after_its_pings() {
    let ping_interval = Span::millis(100);
    let mut cluster =
        with_settings(ServerSettings { ping_interval, ping_max: 3, ..Default::default() });
    let answer = cluster.wire(WIRE).exchange(HELLO);
    assert_eq!(answer, "PING\r\nPING\r\nPING\r\n-ERR 'Stale Connection'\r\n");
}

#[test]
fn a_connection_that_ended_can_be_made_again() {
    let mut cluster = with_settings(ServerSettings::default());
    cluster.wire(WIRE).exchange(&format!("{HELLO}SUB a 1\r\nPUB a 3\r\n"));
    cluster.wire(WIRE).reconnect();
    let connection = cluster.wire(WIRE);
    let received = connection.state().received_since(0);
    assert!(matches!(received, [ServerOp::Info(info)] if info.client_id == 2));
    assert!(connection.is_open());
    assert_eq!(cluster.wire(WIRE).exchange(&format!("{HELLO}PUB a 0\r\n\r\nPING\r\n")), "PONG\r\n");
}

#[test]
fn duplicate_and_invalid_client_names_are_refused() {
    let mut cluster = with_settings(ServerSettings::default());
    let spec = |name: &str| Input::AddClient(ClientSpec::wire(name, "main", None));
    let error = cluster.world.try_apply_input(&spec("wire-0")).unwrap_err();
    assert_eq!(error.to_string(), "client name \"wire-0\" is used twice");
    assert!(cluster.world.try_apply_input(&spec("d e")).is_err());
}

#[test]
fn a_client_that_is_removed_is_gone_for_good_and_its_name_is_free() {
    let mut cluster = with_settings(ServerSettings::default());
    let first = cluster.world.process("wire-0").unwrap();
    cluster.wire(WIRE).exchange(&format!("{HELLO}SUB a 1\r\n"));
    let remove = Input::RemoveClient { client: "wire-0".to_owned() };
    cluster.apply_input(&remove);
    cluster.run_for(Span::millis(10));
    let servers = cluster.world.servers().map(|(_, _, server)| server.router().clients().len());
    assert_eq!(servers.sum::<usize>(), 0, "the server has noticed");
    assert!(cluster.world.topology().clients.is_empty() && cluster.world.is_removed(first));
    assert_eq!((cluster.world.process("wire-0"), cluster.world.name(first)), (None, "wire-0"));
    let error = cluster.world.try_apply_input(&remove).unwrap_err().to_string();
    assert!(error.starts_with("there is no client called \"wire-0\""), "{error}");
    let server = Input::RemoveClient { client: "main/n1".to_owned() };
    assert!(cluster.world.try_apply_input(&server).is_err());
    // Even healing everything does not bring it back.
    cluster.heal();
    assert_eq!(cluster.world.sim().state(first), Some(ProcState::Down));
    cluster.apply_input(&Input::AddClient(ClientSpec::wire("wire-0", "main", None)));
    cluster.run_for(Span::millis(10));
    assert_ne!(cluster.world.process("wire-0"), Some(first));
    assert_eq!(cluster.wire(WIRE).exchange(&format!("{HELLO}PING\r\n")), "PONG\r\n");
    assert!(cluster.world.wire(first).unwrap().is_closed());
}

#[test]
fn a_world_begins_at_its_date() {
    let mut topology = Topology::single("main", &["n1"]);
    topology.start = Time(3_600_000_000_000);
    let world = World::new(topology).unwrap();
    let age = world.now().since(Time(3_600_000_000_000));
    assert!(age > Span::ZERO && age < Span::secs(10));
}

#[test]
fn settings_of_a_server_that_is_not_there_are_refused() {
    let mut topology = Topology::single("main", &["n1"]);
    topology.clusters[0].settings.insert("n2".to_owned(), ServerSettings::default());
    assert!(World::new(topology).unwrap_err().to_string().contains("\"n2\""));
}

#[test]
fn the_count_of_published_bytes_includes_headers() {
    let mut cluster = with_settings(ServerSettings::default());
    let before = cluster.world.servers().next().unwrap().2.router().clients().in_bytes();
    let publishes = "PUB a 5\r\nhello\r\nHPUB a 12 14\r\nNATS/1.0\r\n\r\nhi\r\n";
    cluster.wire(WIRE).exchange(&format!("{HELLO}{publishes}"));
    assert_eq!(
        cluster.world.servers().next().unwrap().2.router().clients().in_bytes() - before,
        19
    );
}
