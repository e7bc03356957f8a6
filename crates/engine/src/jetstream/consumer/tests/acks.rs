//! Acknowledgements: the effect of each kind, and the ack floor.

use super::*;

/// Returns a consumer that has delivered this many messages.
fn bench_with_deliveries(json: &str, count: usize) -> Bench {
    let mut bench = Bench::leading(json, &vec!["s.a"; count]);
    bench.pull("in", &count.to_string());
    bench.take();
    bench
}

#[test]
fn the_ack_floor_stays_below_pending_messages() {
    let mut bench = bench_with_deliveries(r#"{"ack_policy":"explicit"}"#, 5);
    for delivery in ["1.2.2", "1.3.3", "1.5.5"] {
        bench.ack(delivery, "+ACK");
    }
    assert_eq!(bench.info_summary(), "5/5 0/0 2 0 0 0");
    bench.ack("1.1.1", "");
    assert_eq!(bench.info_summary(), "5/5 3/3 1 0 0 0");
    bench.ack("1.4.4", "+OK");
    assert_eq!(bench.info_summary(), "5/5 5/5 0 0 0 0");
}

#[test]
fn ack_policy_all_acknowledges_all_earlier_messages() {
    let mut bench = bench_with_deliveries(r#"{"ack_policy":"all"}"#, 4);
    bench.ack("1.3.3", "");
    assert_eq!(bench.info_summary(), "4/4 3/3 1 0 0 0");
    assert!(bench.outputs.contains(&Output::Released { first: 1, last: 3 }));
    bench.ack_to("1.2.2", "", "me");
    expect(&mut bench, &["me answer"]);
    bench.ack("1.4.4", "+TERM");
    assert_eq!(bench.info_summary(), "4/4 4/4 0 0 0 0");
}

#[test]
fn a_double_ack_is_answered_unless_its_subject_names_no_delivery() {
    let mut bench = bench_with_deliveries(r#"{"ack_policy":"explicit"}"#, 2);
    bench.publish("s.a");
    for (delivery, body, answered) in [
        ("1.1.1", "", true),
        ("1.1.1", "", true),
        ("1.2.2", "garbage", true),
        ("1.2.2", "+WPI", true),
        ("1.3.3", "", false),
        ("1.x.2", "", false),
        ("1.2.2", "+TERM no good", true),
    ] {
        bench.ack_to(delivery, body, "me");
        let lines = bench.take();
        assert_eq!(lines.iter().any(|line| line == "me answer"), answered, "{delivery} {body}");
    }
    assert_eq!(bench.info_summary(), "2/2 2/2 0 0 0 1");
}

#[test]
fn messages_are_redelivered_in_the_order_of_their_naks() {
    let mut bench = bench_with_deliveries(r#"{"ack_policy":"explicit"}"#, 3);
    bench.ack("1.3.3", "-NAK");
    bench.ack("1.1.1", "-NAK");
    bench.ack("1.3.3", "-NAK");
    bench.ack("1.9.9", "-NAK");
    expect(&mut bench, &["MSG_NAKED 1.3.3", "MSG_NAKED 1.1.1", "MSG_NAKED 1.3.3"]);
    bench.pull("in", "5");
    expect(&mut bench, &["in 2.3.4.0", "in 2.1.5.0"]);
    assert_eq!(bench.info_summary(), "5/3 0/0 3 2 1 0");
    // The floor follows the number of the first delivery.
    bench.ack("2.1.5", "");
    assert_eq!(bench.info_summary(), "5/3 1/1 2 1 1 0");
}

#[test]
fn a_sample_of_the_acks_is_published() {
    let mut bench = bench_with_deliveries(r#"{"ack_policy":"explicit","sample_freq":"100%"}"#, 2);
    bench.ack("1.1.1", "");
    bench.ack("1.1.1", "");
    bench.ack("1.2.2", "+TERM");
    expect(&mut bench, &["ACK", "MSG_TERMINATED 1.2.2 "]);
}

#[test]
fn ack_policy_none_releases_a_message_on_delivery() {
    let mut bench = Bench::leading("{}", &["s.a", "s.a"]);
    bench.pull("in", "1");
    assert!(bench.outputs.contains(&Output::Released { first: 1, last: 1 }));
    assert_eq!(bench.info_summary(), "1/1 1/1 0 0 0 1");
    let info = bench.info();
    assert!(info.delivered.last_active.is_some() && info.ack_floor.last_active.is_none());
}
