//! The general change of a configuration.

use std::collections::BTreeSet;

use windtunnel_engine::client::object;

use super::*;

const NEWS: &str =
    r#"{"name":"NEWS","subjects":["news.>"],"max_msgs":5,"duplicate_window":60000000000}"#;

/// Returns a run with a stream, a consumer with these fields, a bucket, an object store and a worker.
fn run_with_everything(fields: serde_json::Value) -> Arc<Script> {
    let mut config = fields;
    config["durable_name"] = "reader".into();
    config["filter_subject"] = "news.eu".into();
    let request = serde_json::json!({ "stream_name": "NEWS", "config": config });
    Recorder::new(worlds::one_order())
        .api("STREAM.CREATE.NEWS", NEWS)
        .api("CONSUMER.CREATE.NEWS.reader.news.eu", &request.to_string())
        .call("cli", Call::Kv(Box::new(kv::Op::new(kv::OpKind::Add, "locks"))))
        .call("cli", Call::Object(Box::new(object::Op::new(object::OpKind::Add, "files"))))
        .add_worker("worker", Worker::default())
        .script()
}

#[test]
fn every_offered_setting_reaches_the_server() {
    let script = run_with_everything(serde_json::json!({ "ack_policy": "explicit" }));
    for kind in CHANGES.iter().filter(|kind| kind.api_name().is_some()) {
        let offers = kind.offers(&script.run);
        assert!(!offers.is_empty(), "{}", kind.name);
        for offer in offers {
            assert_eq!(
                kind.value_in(&script.world, &offer.target).as_slice(),
                offer.values,
                "{}",
                kind.name
            );
            let value =
                offer.ready.last().cloned().unwrap_or(Value::Text("orders.a orders.b".to_owned()));
            let change = kind.change(&offer.target, value);
            assert_eq!(
                kind.read(&script.run, &offer.target, &kind.format(&change.value)).as_ref(),
                Ok(&change)
            );
            let repeated = repeat(&script, &change);
            assert_eq!(repeated.remarks, [], "{change:?}");
            assert_eq!(
                kind.value_in(&repeated.world, &offer.target).as_ref(),
                Some(&change.value),
                "{change:?}"
            );
        }
    }
}

#[test]
fn a_setting_that_another_overrides_is_not_offered() {
    let offered = |fields| -> BTreeSet<&str> {
        let run = &run_with_everything(fields).run;
        let for_reader = CHANGES
            .iter()
            .filter(|kind| kind.offers(run).iter().any(|it| it.target.ends_with("/reader")));
        for_reader.map(|kind| kind.name).collect()
    };
    assert_eq!(
        offered(serde_json::json!({ "ack_policy": "none" })),
        ["ack_policy", "deliver_policy", "filter", "inactive_threshold"].into()
    );
    let with_backoff =
        offered(serde_json::json!({ "ack_policy": "all", "backoff": [Span::secs(1)] }));
    assert!(with_backoff.contains("backoff") && !with_backoff.contains("ack_wait"));
}

#[test]
fn the_duplicate_window_follows_max_age_and_a_refusal_names_its_consumer() {
    let script = run_with_everything(serde_json::json!({ "ack_policy": "all" }));
    let short = repeat(&script, &change("max_age", "us-east/NEWS", Span::secs(5).0));
    let window = kinds::DUPLICATE_WINDOW.value_in(&short.world, "us-east/NEWS");
    assert_eq!(window, Some(Value::Number(Span::secs(5).0)));
    let queue =
        repeat(&script, &kinds::RETENTION.read(&script.run, "us-east/NEWS", "workqueue").unwrap());
    let reader =
        Configured::Consumer { stream: "NEWS".to_owned(), name: Some("reader".to_owned()) };
    assert!(
        matches!(&queue.remarks[0].kind, RemarkKind::Refused { configured, .. } if *configured == reader)
    );
}

#[test]
fn the_change_in_a_link_of_version_1_2_keeps_its_meaning() {
    for (json, label) in [
        (r#"{"kind":"storage","target":"us-east/S","value":1}"#, "with memory storage"),
        (r#"{"kind":"replicas","target":"us-east/S","value":2}"#, "with R2"),
        (
            r#"{"kind":"ack_wait","target":"us-east/S/c","value":3600000000000}"#,
            "with an ack wait of 1 h",
        ),
        (r#"{"kind":"message_ids","target":"","value":0}"#, "without message IDs"),
    ] {
        assert_eq!(serde_json::from_str::<Change>(json).unwrap().label(), label);
    }
}

#[test]
fn a_retry_is_left_out_if_the_first_try_gets_its_ack() {
    let mut recorder = Recorder::new(worlds::one_order());
    let script = recorder.apply(LOSE_ACK.at("checkout")).publish().publish().script();
    let repeated = repeat(&script, &change("fault", "0", 0));
    assert_eq!(repeated.remarks[0].kind, RemarkKind::NeedlessRetry);
    assert_eq!(repeated.world.results().count(Count::Published), 1);
}

#[test]
fn message_ids_bring_no_retries_with_them() {
    let behaviour =
        Behaviour::Publisher(Box::new(Publisher { limit: Some(1), ..Publisher::default() }));
    let mut recorder = Recorder::new(worlds::one_order());
    recorder
        .apply(LOSE_ACK.at("checkout"))
        .apply(Input::SetBehaviour { client: "checkout".to_owned(), behaviour });
    let script = recorder.wait(20).script();
    let unanswered = |change| repeat(&script, &change).world.results().count(Count::Unanswered);
    assert_eq!(unanswered(change("message_ids", "", 1)), 1);
    assert_eq!(unanswered(change("retries", "checkout", 1)), 0);
}
