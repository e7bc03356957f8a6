//! Priority groups and pauses.

use super::*;

fn json(policy: &str) -> String {
    format!(r#"{{"ack_policy":"explicit","priority_groups":["g"],"priority_policy":"{policy}"}}"#)
}

/// Returns the pin ID of the pinned client.
fn pin(bench: &Bench) -> String {
    bench.clone().info().priority_groups[0].pinned_client_id.clone()
}

#[test]
fn one_client_is_pinned() {
    let mut bench = Bench::leading(&json("pinned_client"), &[]);
    bench.pull("a", r#"{"batch":2,"group":"g"}"#);
    bench.pull("b", r#"{"batch":2,"group":"g"}"#);
    bench.publish("s.a");
    bench.publish("s.a");
    bench.publish("s.a");
    let pin = pin(&bench);
    assert_eq!(pin.len(), 22);
    let delivered = |to: &str, what: &str| format!("{to} {what} {pin}");
    let lines = bench.take();
    assert_eq!(lines, ["PINNED", &delivered("a", "1.1.1.0"), &delivered("a", "1.2.2.0")]);
    assert_eq!(bench.info().priority_groups[0].pinned_client_id, pin);
    bench.pull("c", r#"{"batch":2,"group":"g","id":"wrong"}"#);
    expect(&mut bench, &["c 423 Nats-Pin-Id mismatch"]);
    bench.until(60_000);
    bench.take();
    bench.pull("a", &format!(r#"{{"batch":1,"group":"g","id":"{pin}"}}"#));
    bench.take();
    // That request restarted the timeout of the pin.
    bench.until(179_000);
    assert_eq!(self::pin(&bench), pin);
    bench.take();
    bench.until(181_000);
    let lines = bench.take();
    assert_eq!(lines[..2], ["UNPINNED timeout", "PINNED"]);
    let next = self::pin(&bench);
    assert!(next != pin && lines[2].starts_with("b ") && lines[2].ends_with(&next));
}

#[test]
fn an_unpin_request_removes_the_pin() {
    let mut bench = Bench::leading(&json("pinned_client"), &["s.a"]);
    bench.pull("a", r#"{"batch":9,"group":"g"}"#);
    bench.take();
    for (group, code) in [("x", 10160), ("bad group", 10162), ("", 10162)] {
        let error = bench.with(|consumer, cx| consumer.unpin(cx, group)).unwrap_err();
        assert_eq!(error.err_code, code);
    }
    bench.with(|consumer, cx| consumer.unpin(cx, "g")).unwrap();
    expect(&mut bench, &["UNPINNED admin"]);
    // The unpinned client is told only when there is a message to deliver.
    bench.publish("s.a");
    expect(&mut bench, &["a 423 Nats-Wrong-Pin-Id 8/0"]);
}

#[test]
fn a_pause_stops_deliveries_and_nothing_else() {
    let mut bench = Bench::leading(r#"{"ack_policy":"explicit","ack_wait":1000000000}"#, &["s.a"]);
    bench.pull("in", "1");
    bench.take();
    let until = crate::nats::api::ClientTime::from(Time::ZERO + Span::secs(5));
    let config = super::super::with_pause(bench.consumer.config(), Some(&until));
    bench.with(|consumer, cx| consumer.reconfigure(cx, Arc::new(config)));
    expect(&mut bench, &["PAUSE true"]);
    bench.publish("s.a");
    bench.pull("no", r#"{"batch":1,"no_wait":true}"#);
    bench.until(2_000);
    expect(&mut bench, &["no 404 No Messages"]);
    let info = bench.info();
    assert_eq!((info.paused, info.pause_remaining), (true, 3_000_000_000));
    bench.pull("in", "2");
    bench.until(5_000);
    expect(&mut bench, &["PAUSE false", "in 2.1.2.1", "in 1.2.3.0"]);
}

#[test]
fn simultaneous_pulls_are_served_by_priority() {
    let mut bench = Bench::leading(&json("prioritized"), &["s.a", "s.a"]);
    bench.more = true;
    bench.pull("late", r#"{"batch":2,"group":"g","priority":1}"#);
    bench.publish("s.a");
    bench.more = false;
    bench.pull("first", r#"{"batch":2,"group":"g"}"#);
    expect(&mut bench, &[]);
    bench.until(0);
    expect(&mut bench, &["first 1.1.1.1", "first 1.2.2.0", "late 1.3.3.0"]);
}
