//! Calls: fetching, receiving from consumers, answering.

use super::*;

fn next(batch: u32) -> Call {
    Call::Next {
        stream: "S".to_owned(),
        consumer: "c".to_owned(),
        batch,
        expires: Some(Span::secs(5)),
        no_wait: false,
        heartbeat: None,
        max_bytes: None,
        domain: None,
        more: serde_json::Map::new(),
        answer: Some(Answer::Ack),
    }
}

fn consume(consumer: Option<&str>, create: bool, queue: Option<&str>) -> Call {
    Call::Consume {
        stream: "S".to_owned(),
        consumer: consumer.map(str::to_owned),
        create: create.then(Box::default),
        queue: queue.map(str::to_owned),
        answer: Some(Answer::Ack),
        domain: None,
        batch: 10,
        max: None,
    }
}

const PULL: bool = true;
const PUSH: bool = false;

fn ordered(pull: bool) -> Call {
    let stream = "S".to_owned();
    let deliver = Deliver::All;
    Call::Ordered { stream, filters: Vec::new(), deliver, pull, how: None, domain: None, max: None }
}

#[test]
fn a_fetch_ends_when_all_messages_have_arrived() {
    let mut fixture = Fixture::new();
    let op = fixture.call(next(2));
    assert_eq!(
        fixture.sent_text(),
        [
            "SUB _INBOX - 1",
            "PUB $JS.API.CONSUMER.MSG.NEXT.S.c {\"batch\":2,\"expires\":5000000000}"
        ]
    );
    fixture.deliver("1", 7, 1, 1);
    fixture.deliver("1", 8, 2, 1);
    let CallOutcome::Fetched { messages, status: None } = fixture.outcome(op) else {
        panic!("{:?}", fixture.outcome(op));
    };
    assert_eq!(messages.iter().map(Message::text).collect::<Vec<_>>(), ["7", "8"]);
    let sent_text = fixture.sent_text();
    assert!(sent_text[0].starts_with("PUB $JS.ACK.S.c.1.7.1."), "{sent_text:?}");
    assert!(sent_text[0].ends_with(" +ACK") && sent_text[1].ends_with(" +ACK"), "{sent_text:?}");
    assert_eq!(sent_text[2..], ["UNSUB 1"]);
}

#[test]
fn a_fetch_ends_with_the_status_from_the_server() {
    let mut fixture = Fixture::new();
    let op = fixture.call(next(2));
    fixture.deliver("1", 7, 1, 1);
    fixture.status("1", 100, "Idle Heartbeat", &[]);
    assert!(fixture.client().op(op).expect("it").outcome.is_none());
    fixture.status("1", 408, "Request Timeout", &[("Nats-Pending-Messages", "1")]);
    match fixture.outcome(op) {
        CallOutcome::Fetched { messages, status: Some((408, text)) } => {
            assert_eq!((messages.len(), &*text), (1, "Request Timeout"));
        }
        other => panic!("{other:?}"),
    }
    let op = fixture.call(next(1));
    fixture.status("2", 503, "", &[]);
    assert_eq!(fixture.outcome(op), CallOutcome::NoResponders);
}

#[test]
fn a_fetch_without_a_response_times_out() {
    let mut fixture = Fixture::new();
    let op = fixture.call(next(1));
    fixture.run(Span::millis(5_900));
    assert!(fixture.client().op(op).expect("it").outcome.is_none());
    fixture.run(Span::millis(200));
    assert_eq!(fixture.outcome(op), CallOutcome::Fetched { messages: Vec::new(), status: None });
}

#[test]
fn a_received_message_is_answered_later() {
    let mut fixture = Fixture::new();
    let mut call = next(2);
    if let Call::Next { answer, .. } = &mut call {
        *answer = None;
    }
    let fetch = fixture.call(call);
    fixture.deliver("1", 7, 1, 1);
    fixture.deliver("1", 8, 2, 1);
    fixture.sent();
    let answer = |message, answer, wait| Call::Answer { op: fetch, message, answer, wait };
    fixture.call(answer(Some(1), Answer::Nak { delay: Some(Span::secs(1)) }, false));
    let sent_text = fixture.sent_text();
    assert!(sent_text[0].starts_with("PUB $JS.ACK.S.c.1.7."), "{sent_text:?}");
    assert!(sent_text[0].ends_with("-NAK {\"delay\": 1000000000}"), "{sent_text:?}");

    let double = fixture.call(answer(None, Answer::Ack, true));
    let request = fixture.request();
    assert!(request.subject.starts_with("$JS.ACK.S.c.1.8."), "{request:?}");
    fixture.answer(&request, "");
    assert!(matches!(fixture.outcome(double), CallOutcome::Replies(_)));

    let wrong = fixture.call(answer(Some(3), Answer::Ack, false));
    assert!(
        matches!(fixture.outcome(wrong), CallOutcome::Invalid(why) if why.to_string().contains("received 2"))
    );
}

#[test]
fn a_push_consumer_is_looked_up_and_subscribed_to_with_its_group() {
    let mut fixture = Fixture::new();
    let op = fixture.call(consume(Some("c"), false, None));
    let request = fixture.request();
    assert_eq!(&*request.subject, "$JS.API.CONSUMER.INFO.S.c");
    fixture.answer(&request, r#"{"config":{"deliver_subject":"d.c","deliver_group":"g"}}"#);
    assert_eq!(fixture.sent_text(), ["SUB d.c g 1"]);
    fixture.deliver("1", 1, 1, 1);
    assert!(fixture.sent_text()[0].ends_with(" +ACK"));
    assert_eq!(fixture.client().op(op).expect("it").received_total, 1);
    // It runs until it is cancelled.
    fixture.call(Call::Cancel { op });
    assert_eq!(fixture.sent_text(), ["UNSUB 1"]);
    assert_eq!(fixture.outcome(op), CallOutcome::Ended { messages: 1 });
}

#[test]
fn a_push_consumer_that_is_not_there_is_made_or_refused() {
    let missing = r#"{"error":{"code":404,"err_code":10014,"description":"consumer not found"}}"#;
    let mut fixture = Fixture::new();
    let op = fixture.call(consume(Some("c"), false, None));
    fixture.answer_next(missing);
    assert!(matches!(fixture.outcome(op), CallOutcome::Refused(_)));

    let op = fixture.call(consume(Some("c"), true, Some("g")));
    fixture.answer_next(missing);
    let sent = fixture.sent();
    assert!(summarize(&sent[0]).starts_with("SUB _INBOX g "), "{sent:?}");
    let create = published(sent[1].clone()).expect("a request");
    assert_eq!(&*create.subject, "$JS.API.CONSUMER.CREATE.S.c");
    let body = create.text().into_owned();
    assert!(body.contains(r#""deliver_group":"g""#) && body.contains(r#""durable_name":"c""#));
    // Another client was first: its consumer is used.
    fixture.answer(
        &create,
        r#"{"error":{"code":400,"err_code":10148,"description":"consumer already exists"}}"#,
    );
    let again = fixture.request();
    assert_eq!(&*again.subject, "$JS.API.CONSUMER.INFO.S.c");
    fixture.answer(&again, r#"{"config":{"deliver_subject":"d.c","deliver_group":"g"}}"#);
    assert_eq!(fixture.sent_text(), ["SUB d.c g 2"]);
    assert!(fixture.client().op(op).expect("it").outcome.is_none());
}

#[test]
fn flow_control_and_stalls_are_answered() {
    let mut fixture = Fixture::new();
    fixture.call(consume(None, false, None));
    assert_eq!(fixture.answer_next("{}"), "$JS.API.CONSUMER.CREATE.S");
    let flow = Headers::status_block::<&str, &str>(100, "FlowControl Request", []);
    fixture.send("1", Message::new("d", "").with_headers(flow).with_reply("$JS.FC.S.c.ABCD"));
    assert_eq!(fixture.sent_text(), ["PUB $JS.FC.S.c.ABCD "]);
    fixture.status("1", 100, "Idle Heartbeat", &[("Nats-Consumer-Stalled", "$JS.FC.S.c.EFGH")]);
    assert_eq!(fixture.sent_text(), ["PUB $JS.FC.S.c.EFGH "]);
}

#[test]
fn a_pull_consumer_is_asked_again_when_half_has_come() {
    let mut fixture = Fixture::new();
    fixture.call(consume(Some("c"), false, None));
    fixture.answer_next(r#"{"config":{}}"#);
    let pull = |batch: u32| {
        format!(
            "PUB $JS.API.CONSUMER.MSG.NEXT.S.c \
             {{\"batch\":{batch},\"expires\":30000000000,\"idle_heartbeat\":15000000000}}"
        )
    };
    assert_eq!(fixture.sent_text(), ["SUB _INBOX - 1".to_owned(), pull(10)]);
    for seq in 1..=4 {
        fixture.deliver("1", seq, seq, 1);
    }
    assert_eq!(fixture.sent_text().len(), 4, "acknowledgements only");
    fixture.deliver("1", 5, 5, 1);
    assert_eq!(fixture.sent_text()[1..], [pull(5)]);
    // Five of the first request and five of the second are still to come.
    fixture.status("1", 408, "Request Timeout", &[("Nats-Pending-Messages", "5")]);
    assert_eq!(fixture.sent_text(), [pull(5)]);
    fixture.status("1", 409, "Consumer Deleted", &[]);
    assert_eq!(fixture.sent_text(), ["UNSUB 1"]);
}

#[test]
fn an_ordered_consumer_is_recreated_when_a_message_is_missing() {
    let mut fixture = Fixture::new();
    let op = fixture.call(ordered(PUSH));
    let sent = fixture.sent();
    let create = sent.iter().cloned().find_map(published).expect("a request");
    assert!(create.text().contains(r#""ack_policy":"none""#), "{}", create.text());
    fixture.answer(&create, "{}");
    fixture.deliver("1", 10, 1, 1);
    fixture.deliver("1", 14, 3, 1);
    let sent = fixture.sent();
    assert_eq!(summarize(&sent[0]), "UNSUB 1");
    let again = published(sent[2].clone()).expect("a request");
    assert!(again.text().contains(r#""opt_start_seq":11"#), "{}", again.text());
    fixture.answer(&again, "{}");
    fixture.deliver("2", 12, 1, 1);
    // A heartbeat reveals that a message is missing.
    fixture.status("2", 100, "Idle Heartbeat", &[("Nats-Last-Consumer", "1")]);
    assert_eq!(fixture.sent_text(), Vec::<String>::new());
    fixture.status("2", 100, "Idle Heartbeat", &[("Nats-Last-Consumer", "2")]);
    let sent = fixture.sent();
    let again = published(sent[2].clone()).expect("a request");
    assert!(again.text().contains(r#""opt_start_seq":13"#), "{}", again.text());
    let received = &fixture.client().op(op).expect("it").received;
    let texts: Vec<_> = received.iter().map(|(_, message)| message.text()).collect();
    assert_eq!(texts, ["10", "12"], "in order, without the one after the gap");
}

#[test]
fn an_ordered_consumer_is_recreated_after_two_silent_heartbeats() {
    let mut fixture = Fixture::new();
    fixture.call(ordered(PUSH));
    fixture.answer_next("{}");
    fixture.sent();
    fixture.run(Span::millis(9_900));
    assert_eq!(fixture.sent_text(), Vec::<String>::new());
    fixture.run(Span::millis(200));
    assert_eq!(fixture.sent_text()[0], "UNSUB 1");
    let lost = fixture.notes(|note| match note {
        Note::OrderLost { after, .. } => Some(*after),
        _ => None,
    });
    assert_eq!(lost, [0]);
}

#[test]
fn after_a_reconnect_consumers_are_listened_to_again() {
    let mut fixture = Fixture::new();
    fixture.call(consume(Some("c"), false, None));
    fixture.answer_next(r#"{"config":{"deliver_subject":"d.c"}}"#);
    fixture.sim.crash(SERVER, Loss::Memory);
    fixture.sim.start(SERVER);
    fixture.seen = 0;
    fixture.run(Span::secs(1));
    let sent_text = fixture.sent_text();
    assert!(sent_text.contains(&"SUB d.c - 2".to_owned()), "{sent_text:?}");
}

/// Returns the last token of a request's subject: the consumer's name.
fn consumer_name(request: &Message) -> String {
    request.subject.rsplit('.').next().unwrap_or_default().to_owned()
}

#[test]
fn an_ordered_pull_consumer_asks_and_is_recreated_under_another_name() {
    let mut fixture = Fixture::new();
    let op = fixture.call(ordered(PULL));
    let create = fixture.request();
    let first = consumer_name(&create);
    assert!(first.ends_with("_1"), "{first}");
    // As nats.js creates it.
    let body = serde_json::from_str::<serde_json::Value>(&create.text()).expect("JSON");
    assert_eq!(
        body["config"],
        serde_json::json!({
            "name": first, "ack_policy": "none", "deliver_policy": "all", "max_deliver": 1,
            "inactive_threshold": 300_000_000_000_u64, "num_replicas": 1, "mem_storage": true,
        })
    );
    fixture.answer(&create, "{}");
    let sent_text = fixture.sent_text();
    assert_eq!(sent_text[0], "SUB _INBOX - 1");
    let pull_request = format!("PUB $JS.API.CONSUMER.MSG.NEXT.S.{first} {{\"batch\":100,");
    assert!(sent_text[1].starts_with(&pull_request), "{sent_text:?}");
    fixture.deliver("1", 10, 1, 1);
    fixture.deliver("1", 14, 3, 1);
    // The consumer that lost a message is deleted; another one starts after the last good message.
    let sent = fixture.sent();
    assert_eq!(summarize(&sent[0]), "UNSUB 1");
    let delete = published(sent[1].clone()).expect("a request");
    assert_eq!(*delete.subject, *format!("$JS.API.CONSUMER.DELETE.S.{first}"));
    let again = published(sent[2].clone()).expect("a request");
    assert_eq!(consumer_name(&again), first.replace("_1", "_2"));
    assert!(again.text().contains(r#""opt_start_seq":11"#), "{}", again.text());
    fixture.answer(&again, "{}");
    fixture.deliver("2", 11, 1, 1);
    // That consumer is deleted, too: another one replaces it.
    fixture.status("2", 409, "Consumer Deleted", &[]);
    let sent = fixture.sent();
    let again = sent.into_iter().filter_map(published).last().expect("a request");
    assert!(
        consumer_name(&again).ends_with("_3") && again.text().contains(r#""opt_start_seq":12"#)
    );
    let received = &fixture.client().op(op).expect("it").received;
    let texts: Vec<_> = received.iter().map(|(_, message)| message.text()).collect();
    assert_eq!(texts, ["10", "11"]);
}

#[test]
fn an_ordered_pull_consumer_is_recreated_after_two_silent_heartbeats() {
    let mut fixture = Fixture::new();
    fixture.call(ordered(PULL));
    fixture.answer_next("{}");
    fixture.status("1", 408, "Request Timeout", &[("Nats-Pending-Messages", "100")]);
    assert!(fixture.sent_text().iter().filter(|sent| sent.contains("MSG.NEXT")).count() == 2);
    fixture.run(Span::millis(29_900));
    assert_eq!(fixture.sent_text(), Vec::<String>::new());
    fixture.run(Span::millis(200));
    let sent_text = fixture.sent_text();
    assert!(sent_text[0] == "UNSUB 1" && sent_text[1].contains("CONSUMER.DELETE"), "{sent_text:?}");
}

#[test]
fn a_call_in_a_domain_asks_that_domain() {
    let mut fixture = Fixture::new();
    fixture.call(next(2).in_domain(Some("hub")));
    let sent_text = fixture.sent_text();
    assert!(sent_text[1].starts_with("PUB $JS.hub.API.CONSUMER.MSG.NEXT.S.c "), "{sent_text:?}");
    fixture.call(consume(Some("c"), false, None).in_domain(Some("hub")));
    assert_eq!(*fixture.request().subject, *"$JS.hub.API.CONSUMER.INFO.S.c");
    fixture.call(ordered(PUSH).in_domain(Some("hub")));
    let create = fixture.sent().into_iter().filter_map(published).last().expect("a request");
    assert_eq!(*create.subject, *"$JS.hub.API.CONSUMER.CREATE.S");
    let op = fixture.call(ordered(PUSH).in_domain(Some("a.b")));
    assert!(
        matches!(fixture.outcome(op), CallOutcome::Invalid(why) if why.to_string().contains("domain"))
    );
}

fn upload_at_once() -> Call {
    let content = object::Content::Text("abc".into());
    let upload = Upload { subject: "s".to_owned(), content, piece: 1, then: None, at_once: true };
    Call::Upload(Box::new(upload))
}

#[test]
fn chunks_are_published_at_once_and_end_with_the_last_acknowledgement() {
    let mut fixture = Fixture::new();
    let op = fixture.call(upload_at_once());
    let sent: Vec<Message> = fixture.sent().into_iter().filter_map(published).collect();
    let chunks: Vec<_> = sent.iter().map(Message::text).collect();
    assert_eq!(chunks, ["a", "b", "c"]);
    for (n, seq) in [(2, 1), (0, 2), (1, 3)] {
        assert!(fixture.client().op(op).expect("it").outcome.is_none());
        fixture.answer(&sent[n], &format!("{{\"stream\":\"S\",\"seq\":{seq}}}"));
    }
    let CallOutcome::Acked { acks, .. } = fixture.outcome(op) else {
        panic!("{:?}", fixture.outcome(op))
    };
    let texts: Vec<_> = acks.iter().map(Message::text).collect();
    assert!(texts[0].contains(":2}") && texts[1].contains(":3}") && texts[2].contains(":1}"));

    // The result of messages that are not acknowledged in time is unknown.
    let op = fixture.call(upload_at_once());
    let sent: Vec<Message> = fixture.sent().into_iter().filter_map(published).collect();
    fixture.answer(&sent[1], "{}");
    fixture.run(Span::secs(6));
    match fixture.outcome(op) {
        CallOutcome::TimedOut { replies, .. } => assert_eq!(replies.len(), 1),
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_backup_and_a_restore_are_the_same_after_writing_and_reading() {
    let backup = Call::Backup {
        stream: "S".to_owned(),
        directory: "/backups/s".to_owned(),
        consumers: false,
        chunk: Some(4_096),
        window: None,
        domain: Some("hub".to_owned()),
    };
    let mut change = serde_json::Map::new();
    change.insert("num_replicas".to_owned(), serde_json::Value::from(1));
    let restore = Call::Restore { directory: "/backups/s".to_owned(), change, domain: None };
    for call in [backup, restore] {
        let text = serde_json::to_string(&call).unwrap();
        assert_eq!(serde_json::from_str(&text).ok(), Some(call), "{text}");
    }
}
