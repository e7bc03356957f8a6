//! Short links and long sessions whose what-if or menu could freeze the page.

use serde_json::{Value, json};
use windtunnel_engine::kernel::{Machine, Span};
use windtunnel_engine::world::Input;
use windtunnel_engine::world::faults::{CRASH, PAUSE, partition};
use windtunnel_lesson::saved_run::LinkedWhatIf;
use windtunnel_what_if::{Change, ChangeKind, kinds};

use super::hostile_links::{call, consumer, link, many, stream};
use super::what_if::{Page, rows};

/// Opens a link with these groups of inputs, and with a what-if. The inputs of one group are applied at the
/// same instant. Unlike the page, it also keeps those that the world rejects.
fn open(groups: &[Vec<Value>], change: Change) -> Page {
    let mut link = link(groups, |world, input| {
        world.apply_input(input);
        true
    });
    link.what_if = Some(LinkedWhatIf::new(change));
    Page::open(&link).unwrap()
}

/// Opens such a link, and checks that its menu opens and its comparison comes to an end.
fn compare(groups: &[Vec<Value>], change: Change) -> Page {
    let mut page = open(groups, change);
    assert_ne!(rows(&page.menu()).count(), 0);
    assert!(page.compare(usize::MAX), "{}", page.notice());
    page
}

/// Opens such a link, and checks that its what-if and its menu are refused with this limit.
fn assert_refused(groups: &[Vec<Value>], limit: &str) {
    let mut page = open(groups, single_replica());
    assert!(!page.compare(usize::MAX));
    assert!(page.notice().contains(limit), "{}", page.notice());
    assert!(format!("{:?}", page.menu()).contains(limit));
}

fn change(kind: &ChangeKind, target: &str, value: u64) -> Change {
    kind.change(target, serde_json::from_value(value.into()).unwrap())
}

fn single_replica() -> Change {
    change(&kinds::REPLICAS, "us-east/ORDERS", 1)
}

fn gateway(from: &str, to: &str) -> Value {
    let link = json!({ "kind": "gateway", "from": from, "to": to });
    json!({ "input": "grow", "change": "add_link", "link": link })
}

fn pause_and_resume(process: &str) -> [Value; 2] {
    [json!(PAUSE.at(process)), json!({ "input": "resume", "process": process })]
}

/// Returns calls of the API as requests that are too large to be sent. They fail at once, which is quick to
/// simulate, but a what-if reads them all the same.
fn unsent(calls: Vec<Value>) -> Vec<Value> {
    let as_request = |input: Value| {
        let api = &input["call"];
        let message =
            json!({ "subject": api["subject"], "text": api["body"], "padding": 9_000_000 });
        call(json!({ "call": "request", "message": message, "timeout": 1 }))
    };
    calls.into_iter().map(as_request).collect()
}

fn publisher(mut settings: Value) -> Value {
    settings["does"] = "publisher".into();
    json!({ "input": "set_behaviour", "client": "checkout", "behaviour": settings })
}

#[test]
fn the_menu_offers_nothing_that_the_world_has_rejected() {
    let inputs =
        vec![gateway("us-east", "us-east"), json!(CRASH.at("nobody")), json!(CRASH.at("audit"))];
    let menu = compare(&[inputs], change(&kinds::FAULT, "2", 0)).menu();
    let faults = rows(&menu).find(|row| row.kind == kinds::FAULT.name).unwrap();
    assert_eq!(faults.targets.iter().map(|it| &it.id).collect::<Vec<_>>(), ["2"]);
}

#[test]
fn a_setting_counts_with_the_size_of_its_app() {
    let long = publisher(json!({ "running": false, "text": "x".repeat(500_000) }));
    let setting = json!({ "input": "change_setting", "client": "checkout", "setting": "limit", "value": "1" });
    assert_refused(&[vec![long], vec![setting; 10]], "4 MB");
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn rejected_gateways_and_many_stream_creations() {
    let region = |n: usize| if n == 600 { "us-east".to_owned() } else { format!("r{n}") };
    let gateways = many(600, |n| gateway(&region(n), &region(n + 1)));
    let streams = many(2_000, |n| stream(&format!("S{n}"), json!({})));
    compare(&[gateways, unsent(streams)], single_replica());
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn many_pauses_and_resumes() {
    let inputs = many(10_000, |_| pause_and_resume("us-east/n1")).concat();
    let menu = compare(&[inputs], change(&kinds::FAULT, "10000", 0)).menu();
    let faults = rows(&menu).find(|row| row.kind == kinds::FAULT.name).unwrap();
    assert!(faults.targets.last().unwrap().label.ends_with("(10000 of 10000)"));
}

/// These take long together, so of the test commands only `--full` runs them.
mod large_worlds {
    use super::*;

    #[test]
    #[ignore = "a sweep: run it with --ignored"]
    fn many_consumer_creations() {
        let config = json!({ "ack_policy": "explicit" });
        let consumers = many(15_000, |n| consumer(&format!("C{n}"), config.clone()));
        compare(&[unsent(consumers)], change(&kinds::MAX_DELIVER, "us-east/ORDERS/C0", 1));
    }

    #[test]
    #[ignore = "a sweep: run it with --ignored"]
    fn too_many_actions() {
        assert_refused(&[many(25_001, |_| pause_and_resume("audit")).concat()], "50000");
    }

    #[test]
    #[ignore = "a sweep: run it with --ignored"]
    fn as_many_faults_as_the_limit_allows() {
        compare(
            &many(500, |_| vec![json!(CRASH.at("us-east/n1")); 100]),
            change(&kinds::FAULT_KIND, "0", 1),
        );
    }

    #[test]
    #[ignore = "a sweep: run it with --ignored"]
    fn many_values_of_one_setting() {
        let values = many(15_000, |n| stream("S", json!({ "max_msgs": n })));
        compare(&[unsent(values)], change(&kinds::MAX_MSGS, "us-east/S", 5));
    }

    #[test]
    #[ignore = "a sweep: run it with --ignored"]
    fn many_actions_that_no_longer_apply() {
        let calls =
            many(1_000, |n| call(json!({ "call": "subscribe", "subject": format!("{n:0200}") })));
        let restart = json!({ "input": "restart", "process": "cli" });
        compare(&[vec![json!(CRASH.at("cli")), restart], calls], change(&kinds::ACTION, "1", 0));
    }

    #[test]
    #[ignore = "a sweep: run it with --ignored"]
    fn a_partition_that_repeats_a_server_of_many_consumers() {
        let consumers = many(500, |n| consumer(&format!("C{n}"), json!({ "num_replicas": 1 })));
        let sides = ["us-east/n1", "us-east/n2"].map(|name| vec![name.to_owned(); 250]);
        let change = change(&kinds::SYNC_INTERVAL, "us-east", 0);
        compare(&[consumers, vec![json!(Input::Fault(partition(&sides, false)))]], change);
    }

    #[test]
    #[ignore = "a sweep: run it with --ignored"]
    fn a_change_that_fills_the_memory() {
        let start = publisher(
            json!({ "subject": "nowhere", "acknowledged": false, "size": 900_000, "every": 100_000_000 }),
        );
        let stop = publisher(json!({ "running": false }));
        let longer = change(&kinds::ACTION_GAP, "1", Span::secs(600).0);
        let mut page = open(&[vec![start], vec![stop]], longer);
        assert!(!page.compare(usize::MAX));
        assert!(page.notice().contains("400 MB"), "{}", page.notice());
    }
}
