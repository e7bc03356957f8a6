//! Every number that a client can send, at the limits of its type: the server accepts or rejects it, but
//! nothing panics (tests check for overflows), and the world comes to rest.

use super::*;

#[test]
fn a_stream_can_be_configured_with_any_number() {
    let world = single_server();
    for field in [
        "max_consumers",
        "max_msgs",
        "max_bytes",
        "max_age",
        "max_msgs_per_subject",
        "max_msg_size",
        "num_replicas",
        "duplicate_window",
        "first_seq",
        "subject_delete_marker_ttl",
    ] {
        try_extremes(&world, field, |world, number| {
            let more = r#""allow_msg_ttl":true,"allow_rollup_hdrs":true"#;
            api(world, "STREAM.CREATE.S", &format!(r#"{STREAM},{more},"{field}":{number}"#));
        });
    }
    for field in ["inactive_threshold", "max_ack_pending"] {
        try_extremes(&world, field, |world, number| {
            let limits = format!(r#""consumer_limits":{{"{field}":{number}}}"#);
            api(world, "STREAM.CREATE.S", &format!("{STREAM},{limits}"));
        });
    }
}

#[test]
fn a_consumer_can_be_configured_with_any_number() {
    let world = world_with_stream();
    for field in [
        "ack_wait",
        "max_deliver",
        "rate_limit_bps",
        "max_waiting",
        "max_ack_pending",
        "max_batch",
        "max_expires",
        "max_bytes",
        "idle_heartbeat",
        "inactive_threshold",
        "num_replicas",
        "priority_timeout",
    ] {
        for more in ["", r#","deliver_subject":"push""#] {
            try_extremes(&world, field, |world, number| {
                create_consumer(world, &format!(r#"{more},"{field}":{number}"#));
            });
        }
    }
    for field in [
        r#""deliver_policy":"by_start_sequence","opt_start_seq":#"#,
        r#""max_deliver":5,"backoff":[#]"#,
        r#""max_deliver":5,"backoff":[1,#],"deliver_subject":"push""#,
        r#""priority_policy":"pinned_client","priority_groups":["a"],"priority_timeout":#"#,
        r#""flow_control":true,"deliver_subject":"push","idle_heartbeat":#"#,
    ] {
        try_extremes(&world, field, |world, number| {
            create_consumer(world, &format!(",{}", field.replace('#', number)));
        });
    }
}

#[test]
fn an_api_request_can_have_any_number() {
    let world = world_with_consumer();
    for (endpoint, body) in [
        ("CONSUMER.MSG.NEXT.S.C", r#""batch":#"#),
        ("CONSUMER.MSG.NEXT.S.C", r#""batch":9223372036854775807,"max_bytes":#"#),
        ("CONSUMER.MSG.NEXT.S.C", r#""batch":#,"expires":#,"idle_heartbeat":#"#),
        ("CONSUMER.MSG.NEXT.S.C", r#""batch":9,"expires":9223372036854775807,"idle_heartbeat":#"#),
        ("CONSUMER.MSG.NEXT.S.C", r#""batch":9,"expires":#,"no_wait":true"#),
        ("CONSUMER.RESET.S.C", r#""seq":#"#),
        ("CONSUMER.LIST.S", r#""offset":#"#),
        ("STREAM.LIST", r#""offset":#"#),
        ("STREAM.NAMES", r#""offset":#"#),
        ("STREAM.INFO.S", r#""offset":#,"subjects_filter":">""#),
        ("STREAM.PURGE.S", r#""seq":#"#),
        ("STREAM.PURGE.S", r#""keep":#"#),
        ("STREAM.PURGE.S", r#""filter":"s.b","keep":#"#),
        ("STREAM.PURGE.S", r#""filter":"s.b","seq":#"#),
        ("STREAM.MSG.DELETE.S", r#""seq":#"#),
        ("STREAM.MSG.GET.S", r#""seq":#"#),
        ("STREAM.MSG.GET.S", r#""seq":#,"next_by_subj":"s.*""#),
        ("DIRECT.GET.S", r#""seq":#"#),
        ("DIRECT.GET.S", r#""seq":#,"next_by_subj":"s.*""#),
        ("DIRECT.GET.S", r#""seq":1,"batch":#,"max_bytes":#"#),
        ("DIRECT.GET.S", r#""seq":#,"batch":3"#),
        ("DIRECT.GET.S", r#""multi_last":["s.>"],"batch":#,"up_to_seq":#"#),
        ("STREAM.SNAPSHOT.S", r#""deliver_subject":"push","chunk_size":#,"window_size":#"#),
        ("STREAM.CREATE.T", r#""name":"T","mirror":{"name":"S","opt_start_seq":#}"#),
        ("STREAM.CREATE.T", r#""name":"T","sources":[{"name":"S","opt_start_seq":#}]"#),
        (
            "STREAM.RESTORE.T",
            r#""config":{"name":"T"},"state":{"messages":#,"bytes":#,"first_seq":#,"last_seq":#}"#,
        ),
    ] {
        try_extremes(&world, body, |world, number| {
            api(world, endpoint, &body.replace('#', number));
        });
    }
}

#[test]
fn an_acknowledgement_can_have_any_number() {
    let mut world = world_with_consumer();
    for _ in 0..3 {
        publish(&mut world, "$JS.API.CONSUMER.MSG.NEXT.S.C", "1");
    }
    for tokens in ["#.1.1.1.1", "1.#.1.1.1", "1.1.#.1.1", "1.1.1.#.#", "1.#.#.1.1"] {
        for body in ["+ACK", "-NAK", "+TERM", "+WPI", "+NXT"] {
            try_extremes(&world, tokens, |world, number| {
                publish(world, &format!("$JS.ACK.S.C.{}", tokens.replace('#', number)), body);
            });
        }
    }
    for body in ["-NAK {\"delay\":#}", "-NAK #ns", "+NXT #", "+NXT {\"batch\":#,\"expires\":#}"] {
        try_extremes(&world, body, |world, number| {
            publish(world, "$JS.ACK.S.C.1.1.1.1.1", &body.replace('#', number));
        });
    }
}

#[test]
fn a_header_can_have_any_number() {
    let mut world = single_server();
    let more = r#""allow_msg_ttl":true,"allow_atomic":true,"allow_msg_schedules":true"#;
    api(&mut world, "STREAM.CREATE.S", &format!("{STREAM},{more}"));
    let counter = r#""name":"N","subjects":["n.>"],"allow_msg_counter":true"#;
    api(&mut world, "STREAM.CREATE.N", counter);
    for header in [
        "Nats-Expected-Last-Sequence: #",
        "Nats-Expected-Last-Subject-Sequence: #",
        "Nats-TTL: #",
        "Nats-TTL: #ns",
        "Nats-TTL: #h",
        "Nats-Batch-Id: a\r\nNats-Batch-Sequence: #",
        "Nats-Batch-Id: a\r\nNats-Batch-Sequence: #\r\nNats-Batch-Commit: 1",
        "Nats-Incr: #",
        "Nats-Schedule: @every #ns\r\nNats-Schedule-Target: s.t",
        "Nats-Schedule: @every #h\r\nNats-Schedule-Target: s.t",
        "Nats-Schedule: @at 9999-12-31T23:59:59Z\r\nNats-Schedule-Target: s.t",
        "Nats-Schedule: @at 0000-01-01T00:00:00Z\r\nNats-Schedule-Target: s.t",
        "Nats-Schedule: # # # # # #\r\nNats-Schedule-Target: s.t",
        "Nats-Schedule: */# 1-# * * * *\r\nNats-Schedule-Target: s.t",
    ] {
        for subject in ["s.h", "n.h"] {
            try_extremes(&world, header, |world, number| {
                let header = header.replace('#', number);
                publish_with_header(world, subject, &header, "1");
                publish_with_header(world, subject, &header, "2");
            });
        }
    }
}

#[test]
fn the_protocol_can_have_any_number() {
    let world = world_with_consumer();
    for line in ["UNSUB 1 #\r\n", "PUB a #\r\n", "HPUB a # #\r\n", "HPUB a 12 #\r\n", "SUB a #\r\n"]
    {
        try_extremes(&world, line, |world, number| {
            send(world, &line.replace('#', number));
        });
    }
}

#[test]
fn a_cluster_agrees_on_any_number() {
    let mut world = with_servers(&["n1", "n2", "n3"]);
    for field in ["num_replicas", r#"num_replicas":3,"first_seq"#, r#"num_replicas":3,"max_age"#] {
        try_extremes(&world, field, |world, number| {
            api(world, "STREAM.CREATE.S", &format!(r#"{STREAM},"{field}":{number}"#));
            run_for(world, Span::secs(1));
        });
    }
    api(&mut world, "STREAM.CREATE.S", &format!(r#"{STREAM},"num_replicas":3"#));
    run_for(&mut world, Span::secs(2));
    for n in 0..5 {
        publish(&mut world, "s.b", &n.to_string());
    }
    for field in ["num_replicas", r#"deliver_policy":"by_start_sequence","opt_start_seq"#] {
        try_extremes(&world, field, |world, number| {
            create_consumer(world, &format!(r#","{field}":{number}"#));
            run_for(world, Span::secs(1));
        });
    }
    for (endpoint, body) in [
        ("STREAM.PURGE.S", r#""seq":#"#),
        ("CONSUMER.RESET.S.C", r#""seq":#"#),
        ("CONSUMER.MSG.NEXT.S.C", r#""batch":#,"max_bytes":#,"expires":#"#),
    ] {
        try_extremes(&world, body, |world, number| {
            create_consumer(world, "");
            run_for(world, Span::secs(1));
            api(world, endpoint, &body.replace('#', number));
        });
    }
}
