//! Runs that are made by hand, and repeated with a change.

use std::sync::Arc;

use windtunnel_engine::client::app_config::{Publisher, Worker};
use windtunnel_engine::client::{Behaviour, Call, Draft, kv};
use windtunnel_engine::kernel::{LinkSpec, LoggedInput, Machine, ProcState, Span};
use windtunnel_engine::nats::api::Storage;
use windtunnel_engine::world::faults::{CRASH, CUT, LOSE_ACK, PAUSE};
use windtunnel_engine::world::results::Count;
use windtunnel_engine::world::{ClientSpec, ClusterId, Input, Role, Topology, World};
use windtunnel_testing::worlds;

use super::{
    CHANGES, Change, Configured, RecordedRun, RemarkKind, Repeat, Repeated, Script, Value, kinds,
};

mod app_faults;
mod settings;

/// Records a run from inputs that a test applies.
struct Recorder {
    topology: Topology,
    world: World,
    inputs: Vec<LoggedInput<Input>>,
}

impl Recorder {
    fn new(topology: Topology) -> Self {
        Self { world: World::new(topology.clone()).unwrap(), topology, inputs: Vec::new() }
    }

    fn apply(&mut self, input: Input) -> &mut Self {
        let position = self.world.position();
        let at = self.world.now();
        self.world.check(&input).unwrap();
        self.world.apply_input(&input);
        self.inputs.push(LoggedInput { position, at, input });
        self
    }

    /// Makes a call, and waits for its end.
    fn call(&mut self, client: &str, call: Call) -> &mut Self {
        self.apply(Input::Call { client: client.to_owned(), call });
        assert!(self.world.run_idle(Span::secs(20)));
        self
    }

    fn api(&mut self, endpoint: &str, body: &str) -> &mut Self {
        self.call(
            "cli",
            Call::Api { subject: format!("$JS.API.{endpoint}"), body: body.to_owned() },
        )
    }

    fn publish(&mut self) -> &mut Self {
        let message = Draft { subject: "orders.new".to_owned(), ..Draft::default() };
        self.call("checkout", Call::JsPublish { message, count: 1, retries: 0, timeout: None })
    }

    fn add_worker(&mut self, name: &str, settings: Worker) -> &mut Self {
        let worker = Worker { stream: "ORDERS".to_owned(), ..settings };
        let behaviour = Some(Behaviour::Worker(Box::new(worker)));
        let app = ClientSpec { behaviour, ..ClientSpec::new(name, "us-east", Role::Worker) };
        self.apply(Input::AddClient(app)).wait(1)
    }

    fn wait(&mut self, seconds: u64) -> &mut Self {
        self.world.run_until(self.world.now() + Span::secs(seconds));
        self
    }

    fn script(&self) -> Arc<Script> {
        let topology = self.topology.clone();
        let inputs = self.inputs.clone();
        Arc::new(
            Script::from_run(RecordedRun { topology, inputs, end: self.world.position() }).unwrap(),
        )
    }
}

fn change(kind: &str, target: &str, value: u64) -> Change {
    Change { kind: kind.to_owned(), target: target.to_owned(), value: Value::Number(value) }
}

fn repeat(script: &Arc<Script>, change: &Change) -> Repeated {
    Repeat::run_to_end(Arc::clone(script), Some(change)).unwrap()
}

/// Repeats a run in a world with another seed, in which other servers may lead.
fn repeat_with_seed(script: &Script, seed: u64) -> Repeated {
    let mut script = Script::from_run(script.run.clone()).unwrap();
    script.run.topology.seed = seed;
    Repeat::run_to_end(Arc::new(script), None).unwrap()
}

fn leader(world: &World) -> String {
    world.name(world.stream(ClusterId(0), "ORDERS").unwrap().leader().unwrap()).to_owned()
}

/// Returns the world of a run just before one of its inputs.
fn world_before(run: &RecordedRun, input: usize) -> World {
    let inputs = run.inputs[..input].to_vec();
    let end = run.inputs[input].position;
    Script::from_run(RecordedRun { topology: run.topology.clone(), inputs, end }).unwrap().world
}

fn skipped(repeated: &Repeated) -> Vec<(usize, &str)> {
    let skipped = repeated.remarks.iter().filter_map(|remark| match &remark.kind {
        RemarkKind::Skipped(why) => Some((remark.action?, why.as_str())),
        _ => None,
    });
    skipped.collect()
}

#[test]
fn a_retry_stays_a_retry_when_message_ids_are_switched() {
    let counts = |world: &World| {
        [Count::Published, Count::StoredTwice].map(|count| world.results().count(count))
    };
    let mut recorder = Recorder::new(worlds::one_order());
    // The third publish is equal too, but follows an ack, so it is a new message.
    let script = recorder.apply(LOSE_ACK.at("checkout")).publish().publish().publish().script();
    assert_eq!(counts(&script.world), [2, 1]);
    let with_ids = repeat(&script, &change("message_ids", "", 1));
    assert_eq!(counts(&with_ids.world), [2, 0]);

    let mut recorder = Recorder::new(worlds::one_order());
    let headers = vec![("Nats-Msg-Id".to_owned(), "order-1".to_owned())];
    let message = Draft { subject: "orders.new".to_owned(), headers, ..Draft::default() };
    let call = Call::JsPublish { message, count: 1, retries: 0, timeout: None };
    let script = recorder.call("checkout", call.clone()).call("checkout", call).script();
    assert_eq!(counts(&script.world), [1, 0]);
    assert_eq!(counts(&repeat(&script, &change("message_ids", "", 0)).world), [1, 1]);
}

#[test]
fn the_leader_is_killed_and_restarted_whichever_server_it_is() {
    let mut recorder = Recorder::new(worlds::one_order());
    let first = leader(&recorder.world);
    recorder.apply(CRASH.at(&first));
    while recorder.world.stream(ClusterId(0), "ORDERS").unwrap().leader().is_none() {
        recorder.world.step();
    }
    let second = leader(&recorder.world);
    let script =
        recorder.apply(PAUSE.at(second)).apply(Input::Restart { process: first.clone() }).script();
    let mut seeds_with_other_leader = 0;
    for seed in 1..=6 {
        let run = repeat_with_seed(&script, seed).run;
        let killed = leader(&world_before(&run, 0));
        let paused = leader(&world_before(&run, 1));
        seeds_with_other_leader += u32::from(killed != first);
        let inputs: Vec<Input> = run.inputs.into_iter().map(|logged| logged.input).collect();
        assert_eq!(
            inputs,
            [CRASH.at(&killed), PAUSE.at(paused), Input::Restart { process: killed }]
        );
    }
    assert!(seeds_with_other_leader > 0, "the same server leads with all seeds");
}

#[test]
fn followers_stay_followers_and_an_app_is_cut_off_from_its_own_server() {
    let mut recorder = Recorder::new(worlds::one_order());
    recorder.apply(CUT.between("checkout", "us-east/n1"));
    for server in ["us-east/n1", "us-east/n2", "us-east/n3"] {
        if server != leader(&recorder.world) {
            recorder.apply(CRASH.at(server));
        }
    }
    let script = recorder.script();
    for seed in 1..=6 {
        let Repeated { run, world, .. } = repeat_with_seed(&script, seed);
        assert_eq!(run.inputs[0].input, CUT.between("checkout", "us-east/n1"));
        let up = world.servers().filter(|(_, state, _)| *state == ProcState::Up);
        let up: Vec<&str> = up.map(|(server, ..)| world.name(server)).collect();
        assert_eq!(up, [leader(&world_before(&run, 0))]);
    }
}

#[test]
fn actions_that_no_longer_apply_are_named() {
    let mut recorder = Recorder::new(worlds::one_order());
    let first = leader(&recorder.world);
    recorder.apply(CRASH.at(&first)).wait(15);
    let second = leader(&recorder.world);
    recorder.apply(CRASH.at(&second)).wait(1).apply(Input::Restart { process: second });
    let script = recorder.apply(Input::Restart { process: first }).script();
    let single_replica = repeat(&script, &change("replicas", "us-east/ORDERS", 1));
    assert_eq!(
        skipped(&single_replica),
        [(1, "ORDERS has no leader"), (2, "there is nothing to heal")]
    );
    let without_fault = repeat(&script, &change("fault", "0", 0));
    assert_eq!(skipped(&without_fault), [(3, "there is nothing to heal")]);
}

#[test]
fn a_call_waits_for_the_answer_to_the_one_before() {
    let mut recorder = Recorder::new(worlds::one_order());
    recorder.api("STREAM.CREATE.NEWS", r#"{"name":"NEWS","subjects":["news"],"num_replicas":3}"#);
    let script = recorder.api("STREAM.INFO.NEWS", "").publish().script();
    let slow = repeat(&script, &change("latency", "us-east us-east", Span::millis(200).0));
    assert_eq!(slow.remarks, []);
    let orders = slow.world.stream(ClusterId(0), "ORDERS").unwrap();
    assert_eq!(orders.best().unwrap().stream.store().last_seq(), 1);
    assert!(
        slow.world.now() > script.world.now() + Span::secs(1)
            && script.duration < Span::millis(500)
    );
}

#[test]
fn under_steady_load_a_fault_keeps_its_time() {
    let mut recorder = Recorder::new(worlds::two_regions());
    let publisher = Publisher { every: Span::millis(200), ..Publisher::default() };
    let behaviour = Behaviour::Publisher(Box::new(publisher));
    recorder.apply(Input::SetBehaviour { client: "web".to_owned(), behaviour }).wait(3);
    let script = recorder.apply(CRASH.at("us-east")).script();
    let slow = repeat(&script, &change("latency", "eu-west us-east", Span::millis(500).0));
    assert_eq!(slow.run.inputs.last().unwrap().at, script.run.inputs[1].at);
}

#[test]
fn a_setting_changes_wherever_it_comes_from() {
    let mut recorder = Recorder::new(worlds::one_order());
    let bucket = Call::Kv(Box::new(kv::Op::new(kv::OpKind::Add, "locks")));
    recorder.call("cli", bucket).add_worker("worker", Worker::default());
    let scale = r#"{"name":"ORDERS","subjects":["orders.>"],"num_replicas":1,"storage":"file"}"#;
    let script = recorder.api("STREAM.UPDATE.ORDERS", scale).wait(5).script();
    let config = |repeated: &Repeated, name| {
        repeated.world.stream(ClusterId(0), name).unwrap().config().cloned()
    };

    let bucket = repeat(&script, &change("replicas", "us-east/KV_locks", 3));
    assert_eq!(config(&bucket, "KV_locks").unwrap().num_replicas, 3);
    let memory = repeat(&script, &change("storage", "us-east/ORDERS", 1));
    let orders = config(&memory, "ORDERS").unwrap();
    assert_eq!(
        (orders.storage, orders.num_replicas, &*memory.remarks),
        (Storage::Memory, 1, &[][..])
    );
    let unscaled = repeat(&script, &change("replicas", "us-east/ORDERS", 3));
    assert_eq!(config(&unscaled, "ORDERS").unwrap().num_replicas, 3);
    assert_eq!(
        (unscaled.remarks[0].action, &unscaled.remarks[0].kind),
        (Some(2), &RemarkKind::Overridden)
    );
    let short_wait =
        repeat(&script, &change("ack_wait", "us-east/ORDERS/workers", Span::secs(2).0));
    let consumer = short_wait.world.consumer(ClusterId(0), "ORDERS", "workers").unwrap();
    assert_eq!(consumer.config().unwrap().ack_wait as u64, Span::secs(2).0);
}

#[test]
fn only_applicable_changes_are_offered_and_errors_name_the_valid_values() {
    let mut recorder = Recorder::new(worlds::one_order());
    let spec = LinkSpec::latency(Span::millis(50));
    let link = Input::Link { a: "us-east/n1".to_owned(), b: "checkout".to_owned(), spec };
    let script = recorder.apply(link).script();
    let some = [
        &kinds::REPLICAS,
        &kinds::STORAGE,
        &kinds::DISCARD,
        &kinds::TTL,
        &kinds::SYNC_INTERVAL,
        &kinds::LATENCY,
        &kinds::FAULT,
    ];
    let offered = some.iter().flat_map(|kind| {
        kind.offers(&script.run).into_iter().map(|offer| {
            let values: Vec<String> = offer.ready.iter().map(|value| kind.format(value)).collect();
            format!("{}: {}", kind.subject(&script.run, &offer.target), values.join(", "))
        })
    });
    assert_eq!(
        offered.collect::<Vec<_>>(),
        [
            "ORDERS: R1, R2",
            "ORDERS: memory",
            "us-east: always, 1 s",
            "between the servers of us-east: 5 ms, 50 ms, 500 ms",
            "between checkout and us-east: 5 ms, 50 ms, 500 ms",
            "between audit and us-east: 5 ms, 50 ms, 500 ms",
            "the link us-east/n1 – checkout changes: left out",
        ]
    );
    let latency = CHANGES.iter().find(|kind| kind.name == "latency").unwrap();
    let read = |text| latency.read(&script.run, "us-east us-east", text).map(|change| change.value);
    assert_eq!(read(" 1.5 s"), Ok(Value::Number(Span::millis(1_500).0)));
    for text in ["500", "1h"] {
        assert_eq!(
            read(text).unwrap_err(),
            "Enter a duration from 10 µs to 10 s with its unit, such as 250 ms or 2 s."
        );
    }
    for wrong in
        [change("replicas", "us-east/ORDERS", 4), change("storage", "x", 1), change("?", "", 0)]
    {
        assert!(Repeat::run_to_end(Arc::clone(&script), Some(&wrong)).is_err(), "{wrong:?}");
    }
}

#[test]
fn a_stream_stays_on_the_server_of_its_leader() {
    for seed in 1..=6 {
        let mut recorder = Recorder::new(Topology { seed, ..worlds::one_order() });
        let script = recorder.publish().script();
        for (kind, value) in [("replicas", 1), ("replicas", 2), ("storage", 1)] {
            let repeated = repeat(&script, &change(kind, "us-east/ORDERS", value));
            assert_eq!(leader(&repeated.world), leader(&script.world), "{seed}: {kind} {value}");
            assert_eq!(repeated.other_leaders, []);
        }
    }
}

#[test]
fn a_fault_gets_its_length_whenever_the_original_healed_it() {
    let mut recorder = Recorder::new(worlds::one_order());
    let server = leader(&recorder.world);
    let script = recorder
        .apply(CRASH.at(&server))
        .wait(5)
        .apply(Input::Restart { process: server })
        .wait(1)
        .script();
    for (kind, seconds) in [("fault_length", 1), ("fault_length", 20), ("freeze", 20)] {
        let Repeated { run, world, .. } =
            repeat(&script, &change(kind, "0", Span::secs(seconds).0));
        let [fault, heal] = &run.inputs[..] else { panic!("{:?}", run.inputs) };
        assert_eq!((heal.at.since(fault.at), world.faults()), (Span::secs(seconds), Vec::new()));
        assert_eq!(Script::from_run(run).unwrap().world.digest(), world.digest());
    }
}

#[test]
fn a_fault_can_hit_a_follower_and_more_replicas_get_their_servers() {
    let mut recorder = Recorder::new(worlds::one_order());
    let server = leader(&recorder.world);
    let script = recorder.apply(CRASH.at(&server)).wait(1).script();
    let follower =
        repeat(&script, &kinds::FAULT_VICTIM.read(&script.run, "0", "a follower").unwrap());
    assert_eq!((leader(&follower.world), follower.world.faults().len()), (server, 1));
    let five = repeat(&script, &change("replicas", "us-east/ORDERS", 5));
    assert_eq!(five.world.stream(ClusterId(0), "ORDERS").unwrap().replicas.len(), 5);
}
