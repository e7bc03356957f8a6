//! The messages of its stream that a consumer counts and needs.

use super::*;

#[test]
fn filters_with_common_subjects_count_once() {
    let json = r#"{"filter_subjects":["s.*.b","s.a.*"],"ack_policy":"explicit"}"#;
    let mut bench = Bench::leading(json, &["s.a.b", "s.a.c", "s.c.b", "s.c.c"]);
    assert_eq!(bench.info_summary(), "0/0 0/0 0 0 0 3");
    bench.pull("in", "5");
    expect(&mut bench, &["in 1.1.1.2", "in 1.2.2.1", "in 1.3.3.0"]);
}

#[test]
fn a_consumer_needs_undelivered_and_unacknowledged_messages() {
    let mut bench =
        Bench::leading(r#"{"ack_policy":"explicit","filter_subject":"s.a"}"#, &["s.a"; 4]);
    bench.pull("in", "3");
    bench.ack("1.2.2", "");
    let needs: Vec<bool> = (1..=5).map(|sseq| bench.consumer.needs(sseq, "s.a")).collect();
    assert_eq!(needs, [true, false, true, true, true]);
    assert!(!bench.consumer.needs(4, "s.b"));
    let mut bench = Bench::leading("{}", &["s.a"; 2]);
    bench.pull("in", "1");
    assert!(!bench.consumer.needs(1, "s.a") && bench.consumer.needs(2, "s.a"));
}
