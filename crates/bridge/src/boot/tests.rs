//! Tests that start a bridge several times on one store directory, without sockets.

use std::fs;
use std::path::PathBuf;

use windtunnel_engine::nats::protocol::ServerOp;
use windtunnel_engine::server::ServerSettings;
use windtunnel_engine::world::ClientSpec;

use super::super::input_log::FILE_NAME;
use super::super::topology::cluster;
use super::*;

const TODAY: Time = Time(1_000_000_000_000_000);

/// A store directory, which is removed when this is dropped.
struct Store(PathBuf);

/// One run of the bridge: its world and its input log.
struct Run {
    world: World,
    log: InputLog,
}

fn topology(servers: &[&str], settings: &ServerSettings) -> Topology {
    let settings = servers.iter().map(|name| ((*name).to_owned(), settings.clone())).collect();
    Topology { clusters: vec![cluster("c", None, settings)], ..Topology::single("c", &[]) }
}

fn single_server() -> Topology {
    topology(&["n1"], &ServerSettings::default())
}

impl Store {
    fn new(name: &str) -> Self {
        Self(std::env::temp_dir().join(format!("bridge-store-{}-{name}", std::process::id())))
    }

    /// Returns a store whose stream `S` has one message.
    fn filled(name: &str) -> Self {
        let store = Self::new(name);
        let mut run = store.start_single(TODAY);
        run.request("$JS.API.STREAM.CREATE.S", r#"{"name":"S"}"#);
        assert_eq!(run.request("S", "one")["seq"], 1);
        store
    }

    fn start(&self, topology: Topology, today: Time) -> Result<Run> {
        let (world, log) = boot(topology, Some(StoredLog::open(&self.0)?), today)?;
        Ok(Run { world, log: log.unwrap() })
    }

    fn start_single(&self, today: Time) -> Run {
        self.start(single_server(), today).unwrap()
    }

    fn read(&self) -> Vec<u8> {
        fs::read(self.0.join(FILE_NAME)).unwrap()
    }

    fn write(&self, bytes: &[u8]) {
        fs::write(self.0.join(FILE_NAME), bytes).unwrap();
    }

    /// Returns the error of a start, which must leave the file as it is.
    fn start_error(&self, topology: Topology) -> String {
        let before = self.read();
        let error = self.start(topology, TODAY).err().expect("a refusal").to_string();
        assert_eq!(self.read(), before);
        error
    }
}

impl Drop for Store {
    fn drop(&mut self) {
        fs::remove_dir_all(&self.0).unwrap();
    }
}

impl Run {
    /// Sends a request on a new connection, and returns the response.
    fn request(&mut self, subject: &str, body: &str) -> Value {
        let Self { world, log } = self;
        let client = format!("client-{}", world.position());
        let cluster = world.topology().clusters[0].name.clone();
        log.apply(world, &Input::AddClient(ClientSpec::wire(&client, &cluster, None))).unwrap();
        let wire = world.process(&client).unwrap();
        let size = body.len();
        let text = format!("CONNECT {{}}\r\nSUB in 1\r\nPUB {subject} in {size}\r\n{body}\r\n");
        let text = text.replace(" in ", &format!(" {client} "));
        log.apply(world, &Input::Bytes { client, bytes: text.into_bytes() }).unwrap();
        world.run_until(world.now() + Span::secs(2));
        log.mark(world);
        log.commit().unwrap();
        let response = world.wire(wire).unwrap().received_since(0).iter().find_map(|op| match op {
            ServerOp::Msg { message, .. } => serde_json::from_slice(&message.payload).ok(),
            _ => None,
        });
        response.expect("a response")
    }

    /// Returns the number of messages in a stream; none if it does not exist.
    fn message_count(&mut self, stream: &str) -> Option<u64> {
        self.request(&format!("$JS.API.STREAM.INFO.{stream}"), "")["state"]["messages"].as_u64()
    }
}

#[test]
fn a_restart_keeps_file_streams_drops_memory_streams_and_connections_and_lets_time_pass() {
    let store = Store::filled("survive");
    let mut run = store.start_single(TODAY + Span::secs(60));
    run.request("$JS.API.STREAM.CREATE.M", r#"{"name":"M","storage":"memory"}"#);
    run.request("$JS.API.STREAM.CREATE.OLD", r#"{"name":"OLD","max_age":3600000000000}"#);
    assert_eq!(run.request("OLD", "x")["seq"], 1);
    assert_eq!(run.request("S", "two")["seq"], 2);
    drop(run);
    let later = TODAY + Span::secs(365 * 86_400);
    let mut run = store.start_single(later);
    assert_eq!(run.world.now(), later);
    assert!(
        run.world.servers().all(|(.., server)| server.router().clients().values().count() == 0)
    );
    assert_eq!(["S", "M", "OLD"].map(|stream| run.message_count(stream)), [Some(2), None, Some(0)]);
}

#[test]
fn a_restart_brings_back_all_servers_of_a_cluster() {
    let store = Store::new("cluster");
    let three = || topology(&["n1", "n2", "n3"], &ServerSettings::default());
    let mut run = store.start(three(), TODAY).unwrap();
    run.request("$JS.API.STREAM.CREATE.S", r#"{"name":"S","num_replicas":3}"#);
    assert_eq!(run.request("S", "one")["seq"], 1);
    run.log.apply(&mut run.world, &CRASH.at("c/n2".to_owned())).unwrap();
    run.log.commit().unwrap();
    drop(run);
    let mut run = store.start(three(), TODAY + Span::secs(60)).unwrap();
    assert!(run.world.servers().all(|(_, state, _)| state == ProcState::Up));
    assert_eq!(run.world.now(), TODAY + Span::secs(60));
    assert_eq!(run.request("S", "two")["seq"], 2);
}

#[test]
fn time_neither_goes_back_with_the_wall_clock_nor_jumps() {
    let store = Store::filled("clock");
    for _ in 0..2 {
        let mut run = store.start_single(Time::ZERO);
        run.world.run_until(run.world.now());
        assert!((TODAY..TODAY + Span::secs(10)).contains(&run.world.now()));
        assert_eq!(run.message_count("S"), Some(1));
    }
}

#[test]
fn a_log_that_is_truncated_anywhere_can_be_continued() {
    let store = Store::filled("cut");
    let whole = store.read();
    for length in (0..whole.len()).step_by(29).chain([whole.len() - 1]) {
        store.write(&whole[..length]);
        let first = store.start_single(TODAY).message_count("S");
        assert_eq!(store.start_single(TODAY).message_count("S"), first, "{length}");
    }
    store.write(&whole[..whole.len() - 5]);
    assert_eq!(store.start_single(TODAY + Span::secs(60)).message_count("S"), Some(1));
}

#[test]
fn a_log_with_a_flipped_bit_or_a_missing_line_is_refused() {
    let store = Store::filled("damage");
    let whole = store.read();
    for at in (0..whole.len()).step_by(7).chain([whole.len() - 1]) {
        let mut damaged = whole.clone();
        damaged[at] ^= 1;
        store.write(&damaged);
        let error = store.start_error(single_server());
        assert!(error.contains("is damaged") || error.contains("another version"), "{at}: {error}");
    }
    let mut lines: Vec<&[u8]> = whole.split_inclusive(|byte| *byte == b'\n').collect();
    lines.remove(3);
    store.write(&lines.concat());
    assert!(store.start_error(single_server()).contains("the replay differs at line 4"));
}

#[test]
fn a_log_of_another_version_is_refused() {
    let store = Store::filled("version");
    let text = String::from_utf8(store.read()).unwrap();
    store.write(text.replacen("format 2", "format 0", 1).as_bytes());
    assert!(
        store.start_error(single_server()).contains("from another version of the bridge (format 0")
    );
}

#[test]
fn the_address_may_change_and_other_settings_may_not() {
    let store = Store::filled("settings");
    let small = ServerSettings { max_payload: 5, ..ServerSettings::default() };
    let error = store.start_error(topology(&["n1"], &small));
    assert!(error.contains("\"max_payload\" was 1048576 and is 5 now"), "{error}");
    let error = store.start_error(topology(&["n2"], &ServerSettings::default()));
    assert!(error.contains(r#""servers" was "n1" and is "n2" now"#), "{error}");
    let moved = topology(&["n1"], &ServerSettings { port: 5, ..ServerSettings::default() });
    assert_eq!(
        store.start(Topology { seed: 99, ..moved }, TODAY).unwrap().message_count("S"),
        Some(1)
    );
}

#[test]
fn tags_may_change_and_decide_the_placement_from_then_on() {
    let store = Store::new("tags");
    for (run, tag) in ["ssd", "hdd", "ssd"].into_iter().enumerate() {
        let settings = ServerSettings { tags: vec![tag.to_owned()], ..ServerSettings::default() };
        let today = TODAY + Span::secs(60 * run as u64);
        let mut started = store.start(topology(&["n1", "n2", "n3"], &settings), today).unwrap();
        let body = format!(r#"{{"name":"S{run}","placement":{{"tags":["ssd"]}}}}"#);
        let answer = started.request(&format!("$JS.API.STREAM.CREATE.S{run}"), &body);
        assert_eq!(answer["error"]["err_code"].as_u64(), (tag == "hdd").then_some(10_005));
        assert_eq!(started.message_count("S0"), Some(0));
    }
}

#[test]
fn a_second_bridge_on_the_same_store_is_refused() {
    let store = Store::filled("second");
    let _first = store.start_single(TODAY);
    let error = store.start(single_server(), TODAY).err().expect("a refusal").to_string();
    assert!(error.contains("in use by another bridge"), "{error}");
}

#[test]
fn the_store_of_version_2_1_opens_and_goes_on() {
    let store = Store::new("2-1");
    fs::create_dir_all(&store.0).unwrap();
    store.write(include_bytes!("../../../../tests/compatibility/bridge-inputs.log"));
    let topology = || StoredLog::open(&store.0).unwrap().topology().unwrap().clone();
    for expected in [3, 4] {
        let mut run = store.start(topology(), TODAY).unwrap();
        assert_eq!(run.message_count("ORDERS"), Some(expected));
        let consumer = run.request("$JS.API.CONSUMER.INFO.ORDERS.billing", "");
        assert_eq!(consumer["ack_floor"]["stream_seq"], 1);
        assert_eq!(run.request("orders.new", "later")["seq"], expected + 1);
    }
}
