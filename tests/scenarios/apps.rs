//! Simulated applications in whole worlds: work queues with workers that crash, negatively acknowledge and
//! freeze.

use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;
use windtunnel_engine::client::app_config::{Worker, WorkerMode};
use windtunnel_engine::client::{Answer, Behaviour, Note as ClientNote};
use windtunnel_engine::kernel::{ProcId, Ratio, Span};
use windtunnel_engine::server::Note as ServerNote;
use windtunnel_engine::world::faults::{CRASH, CUT, PAUSE};
use windtunnel_engine::world::{EventKind, History, Input, Note, Topology, World};
use windtunnel_testing::worlds;

use crate::cluster::Cluster;

/// The history of the tasks in a world.
#[derive(Debug, Default)]
struct TaskHistory {
    /// For every task, the processes that started to work on it, in order.
    started: BTreeMap<u64, Vec<ProcId>>,
    /// For every task, the processes that acknowledged it.
    finished: BTreeMap<u64, Vec<ProcId>>,
    /// Every task that was stored.
    stored: BTreeSet<u64>,
}

impl TaskHistory {
    fn from_cluster(cluster: &Cluster) -> Self {
        let mut tasks_seen = Self::default();
        for event in cluster.world.sim().trace().iter() {
            match &event.kind {
                EventKind::Note(Note::Client(ClientNote::WorkStarted { task, .. })) => {
                    tasks_seen.started.entry(task.seq).or_default().push(event.place);
                }
                EventKind::Note(Note::Client(ClientNote::WorkEnded {
                    task,
                    answer: Answer::Ack,
                })) => {
                    tasks_seen.finished.entry(task.seq).or_default().push(event.place);
                }
                EventKind::Note(Note::Server(ServerNote::Stored { stream, seq, .. }))
                    if **stream == *"TASKS" =>
                {
                    tasks_seen.stored.insert(*seq);
                }
                _ => {}
            }
        }
        tasks_seen
    }
}

/// Returns the world of a work queue, with a publisher that stops after this number of tasks.
fn work_queue(tasks: u64) -> Topology {
    let mut topology = worlds::work_queue();
    for client in &mut topology.clients {
        if let Some(behaviour) = &mut client.behaviour
            && behaviour.kind() == "publisher"
        {
            behaviour.set("limit", &tasks.to_string()).unwrap();
        }
    }
    topology
}

#[test]
fn without_faults_every_task_is_done_once_and_by_all_workers_together() {
    let mut cluster = Cluster::start(work_queue(30));
    cluster.run_for(Span::secs(40));
    let tasks_seen = TaskHistory::from_cluster(&cluster);
    assert_eq!(tasks_seen.stored, (1..=30).collect());
    for seq in &tasks_seen.stored {
        assert_eq!(tasks_seen.started[seq].len(), 1, "task {seq}");
    }
    assert_eq!(tasks_seen.finished, tasks_seen.started, "each is acknowledged by who began it");
    let workers: BTreeSet<ProcId> = tasks_seen.finished.values().flatten().copied().collect();
    assert_eq!(workers.len(), 3, "all have something to do");
    assert_eq!(cluster.messages("TASKS"), 0, "what is done leaves the stream");
}

#[test]
fn a_worker_that_crashes_before_its_ack_leaves_the_task_to_another() {
    let mut cluster = Cluster::start(work_queue(6));
    cluster.client("worker-1").set("crash", "100%");
    cluster.client("worker-1").set("restart", "none");
    cluster.run_for(Span::secs(30));
    let crashing_worker = cluster.world.process("worker-1").unwrap();
    let tasks_seen = TaskHistory::from_cluster(&cluster);
    let dropped = tasks_seen.started.values().filter(|by| by.contains(&crashing_worker));
    let [by] = dropped.collect::<Vec<_>>()[..] else { panic!("{tasks_seen:?}") };
    assert!(by.len() == 2 && by[0] == crashing_worker && by[1] != crashing_worker, "{by:?}");
    assert_eq!(tasks_seen.finished.keys().copied().collect::<BTreeSet<u64>>(), tasks_seen.stored);
    assert_eq!(cluster.messages("TASKS"), 0);
}

#[test]
fn workers_of_a_queue_group_share_what_is_pushed() {
    let mut topology = work_queue(12);
    topology.setup.truncate(1);
    for client in &mut topology.clients {
        if let Some(Behaviour::Worker(worker)) = &mut client.behaviour {
            worker.mode = WorkerMode::Queue;
            worker.create = Some(Box::default());
        }
    }
    let mut cluster = Cluster::start(topology);
    cluster.run_for(Span::secs(40));
    let tasks_seen = TaskHistory::from_cluster(&cluster);
    assert_eq!(tasks_seen.finished.keys().copied().collect::<BTreeSet<u64>>(), tasks_seen.stored);
    assert_eq!(tasks_seen.stored.len(), 12);
    let workers: BTreeSet<ProcId> = tasks_seen.finished.values().flatten().copied().collect();
    assert!(workers.len() > 1, "{workers:?}");
    assert_eq!(cluster.messages("TASKS"), 0);
}

#[test]
fn settings_changed_while_it_runs_give_the_same_world_every_time() {
    let play = || {
        let mut history = History::new(World::new(work_queue(40)).unwrap(), 300);
        let changes = [
            ("worker-1", "crash", "30%"),
            ("worker-2", "nak", "1/2"),
            ("shop", "every", "200ms"),
            ("worker-3", "processing", "50ms"),
            ("worker-3", "running", "off"),
            ("worker-1", "restart", "500ms"),
        ];
        for (client, setting, value) in changes {
            history.apply_input(set(client, setting, value));
            history.run_until(history.cursor().now() + Span::secs(2));
        }
        history
    };
    let mut first_run = play();
    let second_run = play();
    let end = |history: &History| (history.cursor().position(), history.cursor().digest());
    assert_eq!(end(&first_run), end(&second_run));
    // After going back and forth, it is still the same.
    let last = first_run.cursor().position();
    first_run.seek(last / 2);
    first_run.seek(last);
    assert_eq!(end(&first_run), end(&second_run));
    let worker =
        first_run.cursor().client(first_run.cursor().process("worker-3").unwrap()).unwrap();
    let tally = worker.app().unwrap().counters();
    assert!(tally.finished > 5, "the setting had an effect: {tally:?}");
}

#[test]
fn three_streams_remove_messages_by_their_retention_policies() {
    let mut cluster = Cluster::start(worlds::three_retentions());
    cluster.run_for(Span::secs(20));
    assert_eq!(cluster.messages("LIMITS"), 10);
    assert!(cluster.messages("INTEREST") <= 3 && cluster.messages("WORK") <= 3);
    for name in ["mail", "packer-1", "packer-2"] {
        cluster.client(name).set("running", "off");
    }
    cluster.run_for(Span::secs(20));
    assert!(cluster.messages("INTEREST") > 10 && cluster.messages("WORK") > 10);
    assert_eq!(cluster.messages("LIMITS"), 10);
    cluster.client("shop").set("running", "off");
    for name in ["mail", "packer-1", "packer-2"] {
        cluster.client(name).set("running", "on");
    }
    cluster.run_for(Span::secs(60));
    assert_eq!(["LIMITS", "INTEREST", "WORK"].map(|stream| cluster.messages(stream)), [10, 0, 0]);
}

fn action() -> impl Strategy<Value = Input> {
    let worker = prop::sample::select(vec!["worker-1", "worker-2", "worker-3"]);
    let server = prop::sample::select(vec!["us-east/n1", "us-east/n2", "us-east/n3"]);
    let process = prop_oneof![3 => worker.clone(), 1 => server.clone(), 1 => Just("shop")];
    let percent = (0..=60u32).prop_map(|n| format!("{n}%"));
    let setting = prop_oneof![
        (prop::sample::select(vec!["crash", "nak"]), percent),
        (Just("processing"), (0..3_000u32).prop_map(|n| format!("{n}ms"))),
        (Just("batch"), (1..6u32).prop_map(|n| n.to_string())),
        (Just("max-in-flight"), (1..9u32).prop_map(|n| n.to_string())),
        (Just("in-progress"), prop::sample::select(vec!["none".to_owned(), "700ms".to_owned()])),
        (Just("running"), prop::sample::select(vec!["on".to_owned(), "off".to_owned()])),
        (Just("restart"), prop::sample::select(vec!["none".to_owned(), "1s".to_owned()])),
    ];
    prop_oneof![
        2 => process.clone().prop_map(|name| CRASH.at(name)),
        1 => process.prop_map(|name| PAUSE.at(name)),
        2 => (worker.clone(), server).prop_map(|(a, b)| CUT.between(a, b)),
        4 => (worker, setting).prop_map(|(client, (setting, value))| set(client, setting, &value)),
        2 => Just(Input::HealAll),
    ]
}

fn set(client: &str, setting: &str, value: &str) -> Input {
    Input::ChangeSetting { client: client.into(), setting: setting.into(), value: value.into() }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 12, ..ProptestConfig::default() })]

    #[test]
    fn once_faults_stop_every_task_is_done(
        seed in 0..1_000u64,
        actions in prop::collection::vec((action(), 0..3_000u64), 1..14),
    ) {
        let mut topology = work_queue(20);
        topology.seed = seed;
        let mut cluster = Cluster::start(topology);
        cluster.client("shop").set("every", "300ms");
        for (action, wait) in &actions {
            // An action may be impossible by now; then nothing happens.
            let _ = cluster.world.try_apply_input(action);
            cluster.run_for(Span::millis(*wait));
        }
        cluster.heal();
        for worker in ["worker-1", "worker-2", "worker-3"] {
            for (setting, value) in
                [("crash", "0%"), ("nak", "0%"), ("processing", "500ms"), ("running", "on"), ("max-in-flight", "2"), ("batch", "1")]
            {
                cluster.client(worker).set(setting, value);
            }
        }
        cluster.run_for(Span::secs(120));
        let tasks_seen = TaskHistory::from_cluster(&cluster);
        let tally = *cluster.state_of("shop").app().unwrap().counters();
        prop_assert_eq!(tally.published, 20);
        let stored = tasks_seen.stored.len() as u64;
        prop_assert!(stored >= tally.acked, "no acknowledged task is lost: {tally:?}, {stored} stored");
        // Without message ids, a task is not sent again after a timeout; and a crash forgets the one task
        // whose acknowledgement the shop waits for. Only those may lack an acknowledgement.
        let is_crash = |(action, _): &&(Input, u64)| *action == CRASH.at("shop");
        let forgotten = actions.iter().filter(is_crash).count() as u64;
        let shop = cluster.world.process("shop").unwrap();
        let unanswered = cluster.world.count_of(shop, windtunnel_engine::world::results::Count::Unanswered);
        prop_assert!(tally.acked + unanswered + forgotten >= 20, "{tally:?}");
        let finished: BTreeSet<u64> = tasks_seen.finished.keys().copied().collect();
        prop_assert_eq!(&finished, &tasks_seen.stored, "every stored task is acknowledged");
        prop_assert_eq!(cluster.messages("TASKS"), 0);
    }
}

#[test]
fn a_behaviour_survives_a_round_trip_through_json() {
    let behaviour = Behaviour::Worker(Box::new(Worker {
        crash: Ratio::percent(5),
        processing: Span::millis(1_234),
        ..Worker::default()
    }));
    let input = Input::SetBehaviour { client: "w".to_owned(), behaviour };
    let text = serde_json::to_string(&input).unwrap();
    assert_eq!(serde_json::from_str::<Input>(&text).unwrap(), input);
    let publisher = Behaviour::Publisher(Box::default());
    assert!(publisher.check().is_ok());
}
