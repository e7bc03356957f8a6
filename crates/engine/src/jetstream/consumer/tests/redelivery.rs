//! Messages that are not acknowledged in time: their redeliveries, and when they are given up.

use super::*;

const ACK_WAIT_OF_ONE_SECOND: &str = r#""ack_policy":"explicit","ack_wait":1000000000"#;

fn json(more: &str) -> String {
    format!("{{{ACK_WAIT_OF_ONE_SECOND}{more}}}")
}

#[test]
fn the_ack_wait_follows_the_backoff() {
    let config = r#"{"ack_policy":"explicit","backoff":[200000000,400000000,800000000]}"#;
    let mut bench = Bench::leading(config, &["s.a"]);
    bench.pull("in", "9");
    for (millis, line) in
        [(30, "in 1.1.1.0"), (210, "in 2.1.2.0"), (620, "in 3.1.3.0"), (1_420, "in 4.1.4.0")]
    {
        if line != "in 1.1.1.0" {
            bench.until(millis - 20);
            expect(&mut bench, &[]);
        }
        bench.until(millis);
        expect(&mut bench, &[line]);
    }
}

#[test]
fn with_max_deliver_1_a_message_is_given_up_when_its_ack_wait_ends() {
    let mut bench = Bench::leading(&json(r#","max_deliver":1"#), &["s.a"]);
    bench.pull("in", "1");
    bench.until(1_100);
    expect(&mut bench, &["in 1.1.1.0", "MAX_DELIVERIES 1.1"]);
    assert_eq!(bench.info_summary(), "1/1 0/0 0 0 0 0");
    assert!(bench.consumer.needs(1, "s.a"));
}

#[test]
fn with_a_higher_max_deliver_a_message_is_given_up_when_its_next_delivery_is_due() {
    let mut bench = Bench::leading(&json(r#","max_deliver":2"#), &["s.a"]);
    bench.pull("in", "2");
    bench.until(5_000);
    expect(&mut bench, &["in 1.1.1.0", "in 2.1.2.0"]);
    // Without a pull request it stays pending.
    assert_eq!(bench.info_summary(), "2/1 0/0 1 1 0 0");
    bench.pull("in", "1");
    expect(&mut bench, &["MAX_DELIVERIES 2.1"]);
    assert_eq!(bench.info_summary(), "2/1 0/0 0 1 1 0");
    // The reported floor catches up with the next ack, and a reset uses the leader's own.
    bench.publish("s.a");
    expect(&mut bench, &["in 1.2.3.0"]);
    bench.ack("1.2.3", "");
    assert_eq!(bench.info_summary(), "3/2 3/2 0 1 0 0");
    // A late ack is accepted.
    bench.ack("2.1.2", "");
    assert!(bench.outputs.contains(&Output::Released { first: 1, last: 1 }));
    assert_eq!(bench.info_summary(), "3/2 3/2 0 0 0 0");
    assert!(!bench.consumer.needs(1, "s.a"));
}

#[test]
fn a_reset_restarts_at_the_ack_floor_or_at_a_given_sequence() {
    let mut bench = Bench::leading(&json(r#","max_deliver":1"#), &["s.a", "s.a"]);
    bench.pull("in", "2");
    bench.until(1_100);
    bench.take();
    assert_eq!(bench.info_summary(), "2/2 0/0 0 0 0 0");
    // Back to the leader's own floor, which passed the message that was given up.
    bench.with(|consumer, cx| consumer.reset(cx, 0, None)).unwrap();
    expect(&mut bench, &["reset 3"]);
    bench.pull("in", "5");
    bench.with(|consumer, cx| consumer.reset(cx, 2, Some(&"me".into()))).unwrap();
    expect(&mut bench, &["reset 2", "in 1.2.1.0"]);
    assert_eq!(bench.info_summary(), "1/2 0/1 1 0 1 0");
}
