//! Applications that use key-value buckets, in whole worlds: for configuration, registration, leader
//! election, and a counter with concurrent updates.

use windtunnel_engine::client::kv::{Bucket, KvResult, Op, OpKind};
use windtunnel_engine::client::{
    Activity, Behaviour, CallOutcome, KvAppEvent, Note as ClientNote, StepDown,
};
use windtunnel_engine::kernel::{EventKind, Span, Time};
use windtunnel_engine::world::{ClientSpec, Note, Role};
use windtunnel_lesson::describe_kv_status;

use super::add;
use crate::cluster::{Cluster, Operation, one_cluster};

const BUCKET: &str = "b";

/// An application: its name, its kind, its options.
type Spec<'a> = (&'a str, &'a str, &'a [(&'a str, &'a str)]);

/// Starts a cluster of three with these applications and a bucket with this TTL. With a `marker_ttl`, expired
/// keys leave markers.
fn with_apps(ttl: Span, marker_ttl: Option<Span>, apps: &[Spec<'_>]) -> Cluster {
    let mut topology = one_cluster(42, 3, &["app"]);
    for (name, kind, settings) in apps {
        let mut behaviour = Behaviour::from_kind(kind).unwrap();
        behaviour.set("bucket", BUCKET).unwrap();
        for (setting, value) in *settings {
            behaviour.set(setting, value).unwrap();
        }
        let client = ClientSpec::new(name, "c", Role::Publisher);
        topology.clients.push(ClientSpec { behaviour: Some(behaviour), ..client });
    }
    let mut cluster = Cluster::start(topology);
    let config = Bucket { ttl, replicas: 3, marker_ttl, ..Bucket::default() };
    cluster.client("app").expect_success(add(config));
    cluster
}

fn value(cluster: &mut Cluster, key: &str) -> Option<String> {
    match cluster.client("app").call(Op::key(OpKind::Get, BUCKET, key).call()) {
        CallOutcome::Kv(Ok(KvResult::Entry(entry))) => Some(entry.text()),
        CallOutcome::Kv(Err(_)) => None,
        other => panic!("{other:?}"),
    }
}

fn activity_text(cluster: &Cluster, app: &str) -> String {
    match cluster.state_of(app).activity() {
        Some(Activity::Kv(status)) => describe_kv_status(&status),
        other => format!("{other:?}"),
    }
}

/// Returns the notable events of an application, with their times.
fn app_events(cluster: &Cluster, app: &str) -> Vec<(Time, KvAppEvent)> {
    let process = cluster.world.process(app).unwrap();
    let events = cluster.world.sim().trace().iter().filter(|event| event.place == process);
    let app_events = events.filter_map(|event| match &event.kind {
        EventKind::Note(Note::Client(ClientNote::KvAppEvent(app_event))) => {
            Some((event.at, app_event.clone()))
        }
        _ => None,
    });
    app_events.collect()
}

#[test]
fn a_service_reloads_its_configuration() {
    let mut cluster = with_apps(Span::ZERO, None, &[("api", "config", &[("key", "db.*")])]);
    cluster.client("app").put_value("db.host", "localhost");
    cluster.client("app").put_value("mail", "m1");
    cluster.run_for(Span::secs(3));
    cluster.client("app").put_value("db.host", "db1");
    cluster.client("app").put_value("db.port", "5432");
    cluster.run_for(Span::secs(1));
    assert_eq!(activity_text(&cluster, "api"), "db.host = db1, 1 more");
    let config_values = cluster.state_of("api").app().unwrap().kv_data().unwrap().values;
    assert_eq!(config_values.get("db.port").map(String::as_str), Some("5432"));
    cluster.client("app").expect_success(Op::key(OpKind::Delete, BUCKET, "db.host"));
    cluster.run_for(Span::secs(1));
    assert_eq!(activity_text(&cluster, "api"), "db.port = 5432");
    let events: Vec<_> =
        app_events(&cluster, "api").into_iter().map(|(_, app_event)| app_event).collect();
    let live = [("db.host", Some("db1")), ("db.port", Some("5432")), ("db.host", None)]
        .map(|(key, value)| KvAppEvent::Changed { key: key.into(), value: value.map(Into::into) });
    assert_eq!(events[0], KvAppEvent::Loaded { values: 1 });
    assert_eq!(events[1..], live, "{events:?}");
    // A server crashes; the watch continues through another.
    let api = cluster.state_of("api");
    let server = cluster.world.name(api.connection().connected_to().unwrap()).to_owned();
    cluster.server(&server).crash();
    cluster.run_for(Span::secs(20));
    cluster.client("app").put_value("db.port", "6543");
    cluster.run_for(Span::secs(15));
    assert_eq!(activity_text(&cluster, "api"), "db.port = 6543");
}

#[test]
fn a_service_that_dies_is_gone_with_its_ttl() {
    let every = ("every", "2s");
    let apps: [Spec<'_>; 2] = [("one", "service", &[every]), ("two", "service", &[every])];
    let mut cluster = with_apps(Span::secs(6), Some(Span::secs(5)), &apps);
    cluster.run_for(Span::secs(30));
    assert_eq!(value(&mut cluster, "svc.one").as_deref(), Some("up"));
    assert_eq!(value(&mut cluster, "svc.two").as_deref(), Some("up"));
    cluster.client("two").crash();
    cluster.run_for(Span::secs(4));
    assert!(value(&mut cluster, "svc.two").is_some());
    cluster.run_for(Span::secs(5));
    let keys = cluster.client("app").expect_success(Op::new(OpKind::Keys, BUCKET));
    assert_eq!(keys, KvResult::Keys(vec!["svc.one".to_owned()]));
    // An application that is switched off deregisters itself.
    cluster.client("one").set("running", "off");
    cluster.run_for(Span::millis(500));
    assert_eq!(value(&mut cluster, "svc.one"), None);
}

#[test]
fn a_leader_is_elected_and_follows_the_rules() {
    let settings: &[(&str, &str)] = &[("every", "2s"), ("ttl", "6s")];
    let apps =
        [("a", "elector", settings), ("b", "elector", settings), ("c1", "elector", settings)];
    let names = ["a", "b", "c1"];
    let mut cluster = with_apps(Span::secs(6), None, &apps);
    let leaders = |cluster: &Cluster| -> Vec<&str> {
        let leads = |app: &&str| cluster.state_of(app).app()?.kv_data()?.leads;
        names.into_iter().filter(|app| leads(app).is_some()).collect()
    };
    cluster.run_for(Span::secs(10));
    let first = leaders(&cluster);
    let [first] = first.as_slice() else { panic!("{first:?} lead") };
    assert_eq!(value(&mut cluster, "leader").as_deref(), Some(*first));
    // The leader crashes, and is replaced when its key has expired, not before.
    let died = cluster.world.now();
    cluster.client(first).crash();
    cluster.run_for(Span::secs(10));
    let second = leaders(&cluster);
    let [second] = second.as_slice() else { panic!("{second:?} lead") };
    let (at, app_event) = app_events(&cluster, second).last().unwrap().clone();
    assert!(matches!(app_event, KvAppEvent::Leads { .. }), "{app_event:?}");
    assert!(at.since(died) > Span::secs(3), "{:?}", at.since(died));
    // The leader is frozen for longer than its key lives, and steps down by itself when it resumes.
    cluster.client(second).freeze();
    cluster.run_for(Span::secs(10));
    cluster.client(second).resume();
    cluster.run_for(Span::millis(100));
    assert_eq!(leaders(&cluster).len(), 1);
    let (_, app_event) = app_events(&cluster, second).last().unwrap().clone();
    assert!(matches!(app_event, KvAppEvent::StepsDown(_)), "{app_event:?}");
    // A leader that is switched off steps down at once.
    let third = leaders(&cluster)[0];
    cluster.client(third).set("running", "off");
    cluster.run_for(Span::secs(3));
    let last = leaders(&cluster);
    assert!(last.len() == 1 && last[0] != third, "{last:?}");
}

#[test]
fn a_leader_without_a_deadline_learns_from_the_wrong_last_sequence() {
    let settings: &[(&str, &str)] = &[("every", "2s"), ("ttl", "none")];
    let mut cluster = with_apps(Span::secs(6), None, &[("a", "elector", settings)]);
    cluster.run_for(Span::secs(6));
    assert!(activity_text(&cluster, "a").starts_with("leader"));
    cluster.client("app").put_value("leader", "usurper");
    cluster.run_for(Span::secs(3));
    let (_, app_event) = app_events(&cluster, "a").last().unwrap().clone();
    let KvAppEvent::StepsDown(StepDown::Rejected(text)) = app_event else {
        panic!("{app_event:?}")
    };
    assert!(text.starts_with("wrong last sequence: "), "{text}");
    assert_eq!(activity_text(&cluster, "a"), "follower");
}

#[test]
fn concurrent_counters_lose_increments_with_put_but_not_with_update() {
    for (safe, lost) in [("on", false), ("off", true)] {
        let settings: &[(&str, &str)] =
            &[("every", "500ms"), ("think", "200ms"), ("limit", "20"), ("safe", safe)];
        let mut cluster =
            with_apps(Span::ZERO, None, &[("x", "counter", settings), ("y", "counter", settings)]);
        cluster.run_for(Span::secs(60));
        for app in ["x", "y"] {
            let tally = *cluster.state_of(app).app().unwrap().counters();
            assert_eq!(tally.acked, 20, "{app}");
            assert_eq!(activity_text(&cluster, app), "Some(Done)");
        }
        let count: u32 = value(&mut cluster, "count").unwrap().parse().unwrap();
        assert_eq!(count < 40, lost, "safe {safe}: {count}");
        let lost_races = |app| app_events(&cluster, app).len();
        assert_eq!(lost_races("x") + lost_races("y") > 0, !lost, "safe {safe}");
    }
}
