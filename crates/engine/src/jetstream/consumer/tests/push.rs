//! Push consumers: interest, heartbeats, flow control, rate.

use super::*;

#[test]
fn a_push_consumer_without_a_subscriber_becomes_inactive() {
    let json = r#"{"deliver_subject":"d","inactive_threshold":1000000000}"#;
    let mut bench = Bench::leading(json, &[]);
    bench.until(5_000);
    expect(&mut bench, &[]);
    bench.with(|consumer, cx| consumer.interest_changed(cx, false));
    bench.until(5_900);
    bench.with(|consumer, cx| consumer.interest_changed(cx, true));
    bench.until(8_000);
    expect(&mut bench, &[]);
    bench.with(|consumer, cx| consumer.interest_changed(cx, false));
    bench.until(9_000);
    expect(&mut bench, &["inactive"]);
}

#[test]
fn an_idle_push_consumer_sends_heartbeats() {
    let json = r#"{"deliver_subject":"d","idle_heartbeat":1000000000}"#;
    let mut bench = Bench::leading(json, &[]);
    bench.until(700);
    bench.publish("s.a");
    bench.until(1_699);
    expect(&mut bench, &["d 1.1.1.0"]);
    bench.until(2_800);
    expect(&mut bench, &["d 100 Idle Heartbeat 1/1", "d 100 Idle Heartbeat 1/1"]);
}

#[test]
fn a_flow_control_response_reopens_and_enlarges_the_window() {
    let json = r#"{"deliver_subject":"d","flow_control":true,"idle_heartbeat":1000000000}"#;
    let mut bench = Bench::new(json);
    for seq in 1..=60 {
        let message = StoredMessage {
            payload: vec![0; 100_000].into(),
            ..StoredMessage::clone(&bench.clone().store_only("s.a"))
        };
        assert_eq!(bench.store.store(message).unwrap().seq, seq);
    }
    bench.lead(false);
    // So many bytes take several steps, all at the same time.
    bench.until(0);
    let flow_reply_subject = |bench: &Bench| {
        bench.outputs.iter().find_map(|output| match output {
            Output::Status { reply: Some(reply), .. } => Some(reply.clone()),
            _ => None,
        })
    };
    let flow_reply = flow_reply_subject(&bench).unwrap();
    let lines = bench.take();
    // The request follows more than half a window of 2 MiB; the deliveries stop after all of it.
    assert_eq!(lines.len(), 22);
    assert_eq!(lines[11], "d 100 FlowControl Request reply");
    bench.until(1_000);
    expect(&mut bench, &[&format!("d 100 Idle Heartbeat 21/21/{flow_reply}")]);
    bench.with(|consumer, cx| consumer.flow_response(cx, "$JS.FC.S.C.none", None));
    expect(&mut bench, &[]);
    bench.with(|consumer, cx| consumer.flow_response(cx, &flow_reply, None));
    bench.until(1_000);
    assert!(bench.take().iter().filter(|line| line.starts_with("d 1.")).count() > 21);
}

#[test]
fn answers_to_flow_control_may_be_acks() {
    let json = r#"{"deliver_subject":"d","ack_policy":"flow_control","max_ack_pending":2}"#;
    let mut bench = Bench::leading(json, &[]);
    for _ in 0..3 {
        bench.publish("s.a");
    }
    let flow_reply = bench.outputs.iter().find_map(|output| match output {
        Output::Status { reply: Some(reply), .. } => Some(reply.clone()),
        _ => None,
    });
    expect(&mut bench, &["d 1.1.1.0", "d 1.2.2.0", "d 100 FlowControl Request reply"]);
    let headers = Headers::new([("Nats-Last-Consumer", "2"), ("Nats-Last-Stream", "2")]);
    bench.with(|consumer, cx| consumer.flow_response(cx, &flow_reply.unwrap(), Some(&headers)));
    expect(&mut bench, &["d 1.3.3.0"]);
    assert_eq!(bench.info_summary(), "3/3 2/2 1 0 0 0");
    // While messages are pending, a flow control request follows each heartbeat.
    bench.until(1_000);
    let lines = ["d 100 Idle Heartbeat 3/3", "d 100 FlowControl Request reply"];
    expect(&mut bench, &lines);
}

#[test]
fn the_rate_limit_delays_deliveries() {
    let mut stream = stream();
    stream.max_msg_size = 100;
    let mut bench = Bench::on(stream, r#"{"deliver_subject":"d","rate_limit_bps":800}"#);
    for _ in 0..3 {
        bench.store_only("s.a");
    }
    bench.lead(false);
    // 43 bytes each, 100 at once, then 100 a second.
    expect(&mut bench, &["d 1.1.1.2", "d 1.2.2.1"]);
    bench.until(289);
    expect(&mut bench, &[]);
    bench.until(290);
    expect(&mut bench, &["d 1.3.3.0"]);
}
