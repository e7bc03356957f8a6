//! Pull requests: the messages they get, and the ways they end.

use super::*;

const EXPLICIT: &str = r#"{"ack_policy":"explicit"}"#;

#[test]
fn requests_take_turns_message_by_message() {
    let mut bench = Bench::leading(EXPLICIT, &[]);
    bench.pull("a", "3");
    bench.pull("b", "2");
    for _ in 0..6 {
        bench.publish("s.x");
    }
    let lines = ["a 1.1.1.0", "b 1.2.2.0", "a 1.3.3.0", "b 1.4.4.0", "a 1.5.5.0"];
    expect(&mut bench, &lines);
    assert_eq!(bench.info_summary(), "5/5 0/0 5 0 0 1");
}

#[test]
fn invalid_pull_requests_are_refused() {
    let json = r#"{"ack_policy":"explicit","max_batch":5,"max_expires":1000000000,"max_bytes":100,
        "max_waiting":1}"#;
    let mut bench = Bench::leading(json, &[]);
    for (body, status) in [
        (
            "{bad",
            "400 Bad Request - invalid character 'b' looking for beginning of object key string",
        ),
        (
            r#"{"batch":"x"}"#,
            "400 Bad Request - json: cannot unmarshal string into Go struct field .batch of type \
             int",
        ),
        (r#"{"idle_heartbeat":5}"#, "400 Bad Request - heartbeat value too large"),
        (r#"{"batch":6}"#, "409 Exceeded MaxRequestBatch of 5"),
        (r#"{"batch":1,"expires":1000000001}"#, "409 Exceeded MaxRequestExpires of 1s"),
        (r#"{"batch":1,"max_bytes":101}"#, "409 Exceeded MaxRequestMaxBytes of 100"),
        (r#"{"min_pending":1}"#, "400 Bad Request - Not a Overflow Priority consumer"),
        (r#"{"id":"x"}"#, "400 Bad Request - Not a Pinned Client Priority consumer"),
        (r#"{"priority":10}"#, "400 Bad Request - Priority must be between 0 and 9"),
        (r#"{"no_wait":true}"#, "404 No Messages"),
    ] {
        bench.pull("in", body);
        expect(&mut bench, &[&format!("in {status}")]);
    }
    bench.pull("in", r#"{"group":"ignored"}"#);
    bench.pull("in", "1");
    expect(&mut bench, &["in 409 Exceeded MaxWaiting"]);
    bench.pull("in", r#"{"expires":1000000000,"idle_heartbeat":100000000}"#);
    expect(&mut bench, &[]);
    let headers = Headers::new([("Nats-Required-Api-Level", "99")]);
    bench.with(|consumer, cx| consumer.pull(cx, &"in".into(), Some(&headers), b""));
    expect(&mut bench, &["in 412 Required Api Level"]);
}

#[test]
fn an_expired_pull_reports_its_remaining_messages_and_bytes() {
    let mut bench = Bench::leading(EXPLICIT, &["s.a"]);
    bench.pull("in", r#"{"batch":3,"expires":500000000,"max_bytes":1000}"#);
    bench.until(600);
    expect(&mut bench, &["in 1.1.1.0", "in 408 Request Timeout 2/957"]);
    bench.pull("in", r#"{"batch":1,"expires":-5}"#);
    expect(&mut bench, &["in 408 Request Timeout 1/0"]);
    assert_eq!(bench.info_summary(), "1/1 0/0 1 0 0 0");
}

#[test]
fn a_no_wait_pull_ends_at_the_end_of_the_stream() {
    let mut bench = Bench::leading(EXPLICIT, &["s.a", "s.a"]);
    bench.pull("in", r#"{"batch":5,"no_wait":true}"#);
    expect(&mut bench, &["in 1.1.1.1", "in 1.2.2.0", "in 404 No Messages"]);
    // With `expires` it waits for the first messages.
    bench.pull("in", r#"{"batch":5,"no_wait":true,"expires":1000000000}"#);
    expect(&mut bench, &[]);
    bench.until(300);
    bench.publish("s.a");
    expect(&mut bench, &["in 1.3.3.0", "in 404 No Messages"]);
    bench.pull("in", r#"{"batch":5,"no_wait":true,"expires":1000000000}"#);
    bench.until(1_400);
    expect(&mut bench, &["in 408 Request Timeout 5/0"]);
}

#[test]
fn a_no_wait_pull_is_refused_if_earlier_pulls_want_all_messages() {
    let mut bench =
        Bench::leading(r#"{"ack_policy":"explicit","max_ack_pending":1}"#, &["s.a", "s.a"]);
    bench.pull("a", "5");
    expect(&mut bench, &["a 1.1.1.1"]);
    bench.pull("b", r#"{"batch":1,"no_wait":true}"#);
    expect(&mut bench, &["b 408 Requests Pending"]);
}

#[test]
fn max_bytes_of_a_pull_is_enforced_exactly() {
    let size = "s.a".len() + "$JS.ACK.S.C.1.1.1.1767603600000000000.1".len() + "1".len();
    let mut bench = Bench::leading(EXPLICIT, &["s.a", "s.a"]);
    bench.pull("in", &format!(r#"{{"batch":5,"max_bytes":{}}}"#, size - 1));
    expect(&mut bench, &[&format!("in 409 Message Size Exceeds MaxBytes 5/{}", size - 1)]);
    bench.pull("in", &format!(r#"{{"batch":5,"max_bytes":{size}}}"#));
    expect(&mut bench, &["in 1.1.1.1"]);
    assert_eq!(bench.info_summary(), "1/1 0/0 1 0 0 1");
    bench.pull("in", &format!(r#"{{"batch":1,"max_bytes":{}}}"#, size + 7));
    expect(&mut bench, &["in 1.2.2.0", "in 409 Batch Completed 0/7"]);
}

#[test]
fn heartbeats_follow_the_last_message() {
    let mut bench = Bench::leading(r#"{"ack_policy":"explicit","filter_subject":"s.a"}"#, &["s.a"]);
    bench.pull("in", r#"{"batch":9,"expires":2000000000,"idle_heartbeat":500000000}"#);
    bench.until(300);
    bench.publish("s.b");
    bench.until(400);
    bench.publish("s.a");
    bench.until(899);
    expect(&mut bench, &["in 1.1.1.0", "in 1.3.2.0"]);
    bench.until(950);
    expect(&mut bench, &["in 100 Idle Heartbeat 2/3"]);
    bench.until(2_100);
    let lines =
        ["in 100 Idle Heartbeat 2/3", "in 100 Idle Heartbeat 2/3", "in 408 Request Timeout 7/0"];
    expect(&mut bench, &lines);
}

#[test]
fn a_pull_without_a_subscriber_is_dropped() {
    let mut bench = Bench::leading(EXPLICIT, &[]);
    bench.pull("a", "5");
    bench.pull("b", "5");
    bench.set_subscribed("a", false);
    assert_eq!(bench.info_summary(), "0/0 0/0 0 0 1 0");
    bench.set_subscribed("a", true);
    bench.pull("a", "5");
    bench.set_subscribed("b", false);
    bench.publish("s.a");
    expect(&mut bench, &["a 1.1.1.0"]);
}

#[test]
fn a_delivery_without_a_receiver_is_repeated() {
    let mut bench = Bench::leading(EXPLICIT, &["s.a"]);
    bench.pull("in", "2");
    expect(&mut bench, &["in 1.1.1.0"]);
    bench.with(|consumer, cx| consumer.on_delivery_failed(cx, &"in".into(), 1));
    expect(&mut bench, &["in 2.1.2.0"]);
}

#[test]
fn an_unused_pull_consumer_becomes_inactive() {
    let mut bench =
        Bench::leading(r#"{"name":"C","ack_policy":"explicit","ack_wait":20000000000}"#, &["s.a"]);
    bench.until(4_000);
    bench.pull("in", r#"{"batch":1,"expires":2000000000}"#);
    bench.until(20_000);
    assert_eq!(bench.take(), ["in 1.1.1.0"]);
    // Pending until 24 s, then for the same time again, because it would have been redelivered then; then the
    // threshold with its jitter.
    bench.until(49_000);
    expect(&mut bench, &[]);
    bench.until(50_100);
    expect(&mut bench, &["inactive"]);
}
