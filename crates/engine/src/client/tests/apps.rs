//! Tests of the behaviours of publishers, workers and subscribers.
//!
//! `fixture.deliver("1", 7, 1, 1)` takes the subscription's ID, the stream sequence, the consumer sequence
//! and the number of deliveries. `sent` and `sent_text` return only what is new since the last look.

use super::*;

const CONSUMER_NOT_FOUND: &str =
    r#"{"error":{"code":404,"err_code":10014,"description":"consumer not found"}}"#;

fn publisher(settings: Publisher) -> Behaviour {
    Behaviour::Publisher(Box::new(settings))
}

fn worker(settings: Worker) -> Behaviour {
    Behaviour::Worker(Box::new(settings))
}

/// Returns the default settings of a worker, for the consumer `c` of the stream `S`.
fn settings() -> Worker {
    Worker { stream: "S".to_owned(), consumer: "c".to_owned(), ..Worker::default() }
}

fn start(behaviour: Behaviour) -> Fixture {
    let mut fixture = Fixture::new();
    fixture.apply_behaviour(behaviour);
    fixture
}

/// Starts a worker, and runs it until it has found its consumer and requested messages.
fn start_worker(settings: Worker) -> Fixture {
    let mut fixture = start(worker(settings));
    assert_eq!(fixture.answer_next(r#"{"config":{}}"#), "$JS.API.CONSUMER.INFO.S.c");
    assert!(fixture.sent_text()[1].starts_with("PUB $JS.API.CONSUMER.MSG.NEXT.S.c "));
    fixture
}

fn is_working_on(fixture: &Fixture, seq: u64) -> bool {
    matches!(fixture.client().activity(), Some(Activity::Working { task, .. }) if task.seq == seq)
}

#[test]
fn a_publisher_waits_for_its_acknowledgement() {
    let mut fixture = start(publisher(Publisher {
        subject: "orders.{{Cycle us eu}}".to_owned(),
        message_ids: true,
        size: 12,
        ..Publisher::default()
    }));
    let first = fixture.request();
    assert_eq!((&*first.subject, &*first.text()), ("orders.us", "{\"id\":1}...."));
    assert_eq!(first.header("Nats-Msg-Id"), Some("app-1"));
    fixture.run(Span::millis(1_500));
    assert_eq!(fixture.sent_text(), Vec::<String>::new(), "it waits");
    fixture.answer(&first, r#"{"stream":"ORDERS","seq":1}"#);
    let second = fixture.request();
    assert_eq!(&*second.subject, "orders.eu", "it was due and follows at once");
    assert_eq!(fixture.client().app().expect("it has one").counters().acked, 1);
}

#[test]
fn a_publisher_retries_only_when_that_is_safe() {
    for (message_ids, text) in [(true, "{\"id\":1}"), (false, "{\"id\":2}")] {
        let mut fixture = start(publisher(Publisher { message_ids, ..Publisher::default() }));
        fixture.request();
        // No answer comes.
        fixture.run(Span::millis(5_100));
        assert_eq!(&*fixture.request().text(), text, "ids: {message_ids}");
        assert_eq!(fixture.client().app().expect("it has one").counters().acked, 0);
    }
}

#[test]
fn a_publisher_keeps_its_pace_and_its_limit() {
    let mut fixture = Fixture::new();
    let mut settings = Publisher {
        acknowledged: false,
        every: Span::millis(100),
        limit: Some(15),
        ..Publisher::default()
    };
    fixture.apply_behaviour(publisher(settings.clone()));
    fixture.run(Span::millis(950));
    assert_eq!(fixture.sent_text().len(), 10);
    // Twice as fast from now on.
    settings.every = Span::millis(50);
    fixture.apply_behaviour(publisher(settings.clone()));
    fixture.run(Span::millis(100));
    assert_eq!(fixture.sent_text().len(), 3);
    fixture.run(Span::secs(1));
    assert_eq!(fixture.sent_text().len(), 2);
    assert_eq!(fixture.client().activity(), Some(Activity::Done));
    fixture.apply_behaviour(publisher(Publisher { running: false, ..settings }));
    assert_eq!(fixture.client().activity(), Some(Activity::Off));
}

#[test]
fn a_worker_creates_its_consumer_and_processes_its_messages() {
    let mut fixture = start(worker(settings()));
    fixture.answer_next(CONSUMER_NOT_FOUND);
    assert_eq!(fixture.answer_next(r#"{"config":{}}"#), "$JS.API.CONSUMER.CREATE.S.c");
    assert_eq!(
        fixture.sent_text(),
        [
            "SUB _INBOX - 1",
            "PUB $JS.API.CONSUMER.MSG.NEXT.S.c \
             {\"batch\":1,\"expires\":30000000000,\"idle_heartbeat\":15000000000}"
        ]
    );
    assert_eq!(fixture.client().activity(), Some(Activity::Idle));
    fixture.deliver("1", 7, 1, 1);
    assert!(is_working_on(&fixture, 7));
    assert_eq!(fixture.sent_text(), ["UNSUB 1"], "it holds one and asks for no more");
    fixture.run(Span::secs(1));
    let sent_text = fixture.sent_text();
    assert!(sent_text[0].starts_with("PUB $JS.ACK.S.c.1.7.1.") && sent_text[0].ends_with(" +ACK"));
    assert!(sent_text[2].starts_with("PUB $JS.API.CONSUMER.MSG.NEXT.S.c "), "{sent_text:?}");
    assert_eq!(fixture.client().app().expect("it has one").counters().finished, 1);
}

#[test]
fn a_worker_that_may_not_create_its_consumer_waits_for_it() {
    let mut fixture = start(worker(Worker { create: None, ..settings() }));
    for _ in 0..3 {
        assert_eq!(fixture.answer_next(CONSUMER_NOT_FOUND), "$JS.API.CONSUMER.INFO.S.c");
        assert!(matches!(fixture.client().activity(), Some(Activity::Preparing { .. })));
        fixture.run(Span::secs(1));
    }
}

#[test]
fn a_worker_holds_no_more_than_it_may() {
    let mut fixture = start_worker(Worker { batch: 3, max_in_hand: 4, ..settings() });
    for seq in 1..=3 {
        fixture.deliver("1", seq, seq, 1);
    }
    assert_eq!(fixture.client().app().expect("it has one").held_tasks().len(), 3);
    assert_eq!(fixture.sent_text(), ["UNSUB 1"]);
    fixture.run(Span::millis(1_100));
    assert_eq!(fixture.sent_text().len(), 1, "two in hand leave no room for three");
    fixture.run(Span::secs(1));
    let sent_text = fixture.sent_text();
    assert!(sent_text.iter().any(|sent| sent.contains("MSG.NEXT")), "{sent_text:?}");
}

#[test]
fn a_worker_naks_or_terminates_messages_as_configured() {
    let always = Ratio::percent(100);
    let delay = Some(Span::secs(2));
    for (settings, answer) in [
        (Worker { nak: always, nak_delay: delay, ..settings() }, "-NAK {\"delay\": 2000000000}"),
        (Worker { term: always, ..settings() }, "+TERM"),
    ] {
        let mut fixture = start_worker(settings);
        fixture.deliver("1", 7, 1, 1);
        fixture.run(Span::secs(1));
        let sent_text = fixture.sent_text();
        assert!(sent_text[1].ends_with(answer), "{sent_text:?}");
    }
}

#[test]
fn a_worker_reports_that_a_message_is_in_progress() {
    let every = Some(Span::millis(300));
    let mut fixture = start_worker(Worker { in_progress: every, ..settings() });
    fixture.deliver("1", 7, 1, 1);
    fixture.run(Span::millis(1_100));
    let sent_text = fixture.sent_text();
    let in_progress_count = sent_text.iter().filter(|sent| sent.ends_with("+WPI")).count();
    assert_eq!(
        (in_progress_count, sent_text.last().map(|sent| sent.contains("MSG.NEXT"))),
        (3, Some(true))
    );
}

#[test]
fn a_worker_crashes_before_its_ack_and_comes_back() {
    let mut fixture = start_worker(Worker {
        crash: Ratio::percent(100),
        restart: Some(Span::secs(2)),
        ..settings()
    });
    fixture.deliver("1", 7, 1, 1);
    fixture.sent();
    fixture.run(Span::millis(1_100));
    assert_eq!(fixture.sim.state(CLIENT), Some(ProcState::Down));
    assert!(
        fixture.sent_text().iter().all(|sent| !sent.starts_with("PUB")),
        "it acknowledged nothing"
    );
    match fixture.client().activity() {
        Some(Activity::Crashed { tasks }) => assert_eq!(tasks[0].seq, 7),
        other => panic!("{other:?}"),
    }
    // Its settings can be changed while it is down.
    fixture.apply_behaviour(worker(Worker { crash: Ratio::ZERO, ..settings() }));
    fixture.run(Span::secs(2));
    assert_eq!(fixture.sim.state(CLIENT), Some(ProcState::Up));
    assert!(fixture.sent_text().iter().any(|sent| sent.contains("CONSUMER.INFO.S.c")));
    assert_eq!(fixture.client().app().expect("it has one").counters().crashes, 1);
}

#[test]
fn a_killed_worker_shows_the_messages_it_held() {
    let mut fixture = start_worker(settings());
    fixture.deliver("1", 7, 1, 1);
    fixture.sim.crash(CLIENT, Loss::Memory);
    assert!(
        matches!(fixture.client().activity(), Some(Activity::Crashed { tasks }) if tasks[0].seq == 7)
    );
    fixture.sim.start(CLIENT);
    fixture.deliver_all();
    assert!(matches!(fixture.client().activity(), Some(Activity::Preparing { .. })));
}

#[test]
fn a_worker_that_is_switched_off_finishes_the_messages_it_holds() {
    let mut fixture = start_worker(Worker { batch: 2, max_in_hand: 2, ..settings() });
    fixture.deliver("1", 7, 1, 1);
    fixture.apply_behaviour(worker(Worker { running: false, ..settings() }));
    assert_eq!(fixture.sent_text(), ["UNSUB 1"]);
    fixture.run(Span::secs(1));
    assert!(fixture.sent_text()[0].ends_with(" +ACK"));
    assert_eq!(fixture.client().activity(), Some(Activity::Off));
}

#[test]
fn a_worker_acknowledges_after_a_reconnect() {
    let mut fixture = start_worker(settings());
    fixture.deliver("1", 7, 1, 1);
    fixture.sim.cut(CLIENT, SERVER);
    fixture.run(Span::secs(2));
    assert_eq!(fixture.client().app().expect("it has one").counters().finished, 1);
    fixture.sent();
    fixture.sim.heal(CLIENT, SERVER);
    fixture.run(Span::secs(1));
    let sent_text = fixture.sent_text();
    assert!(sent_text.iter().any(|sent| sent.contains("$JS.ACK.S.c.1.7.")), "{sent_text:?}");
}

#[test]
fn a_worker_of_a_queue_group_takes_what_is_pushed() {
    let mut fixture = start(worker(Worker { mode: WorkerMode::Queue, ..settings() }));
    fixture.answer_next(r#"{"config":{"deliver_subject":"d","deliver_group":"c"}}"#);
    assert_eq!(fixture.sent_text(), ["SUB d c 1"]);
    fixture.deliver("1", 7, 1, 1);
    fixture.deliver("1", 8, 2, 1);
    assert_eq!(fixture.client().app().expect("it has one").held_tasks().len(), 2);
    fixture.run(Span::secs(2));
    assert_eq!(fixture.sent_text().iter().filter(|sent| sent.ends_with(" +ACK")).count(), 2);
}

#[test]
fn a_subscriber_listens_and_changes_what_it_listens_to() {
    let mut fixture = Fixture::new();
    let listen = |subject: &str| {
        let source = Source::Core { subject: subject.to_owned(), queue: None };
        Behaviour::Subscriber(Box::new(Subscriber { running: true, source }))
    };
    fixture.apply_behaviour(listen("a.>"));
    assert_eq!(fixture.sent_text(), ["SUB a.> - 1"]);
    fixture.send("1", Message::new("a.b", "x"));
    assert_eq!(fixture.client().app().expect("it has one").counters().received, 1);
    fixture.apply_behaviour(listen("b.>"));
    assert_eq!(fixture.sent_text(), ["UNSUB 1", "SUB b.> - 2"]);
    let mut off = listen("b.>");
    off.set("running", "off").unwrap();
    fixture.apply_behaviour(off);
    assert_eq!(fixture.sent_text(), ["UNSUB 2"]);
}

#[test]
fn settings_are_plain_data_and_wrong_ones_are_refused() {
    let text = r#"{"does":"worker","stream":"TASKS","crash":{"numerator":1,"denominator":10}}"#;
    let behaviour: Behaviour = serde_json::from_str(text).expect("readable");
    let written = serde_json::to_string(&behaviour).unwrap();
    assert_eq!(serde_json::from_str::<Behaviour>(&written).expect("readable"), behaviour);
    assert_eq!(behaviour.check(), Ok(()));
    assert!(serde_json::from_slice::<Behaviour>(br#"{"does":"worker","speed":3}"#).is_err());
    for (behaviour, expected) in [
        (worker(Worker { batch: 0, ..settings() }), "batch must be 1 to"),
        (worker(Worker { stream: "a.b".to_owned(), ..settings() }), "stream name"),
        (worker(Worker { crash: Ratio { numerator: 2, denominator: 1 }, ..settings() }), "100%"),
        (
            publisher(Publisher { subject: "a.*".to_owned(), ..Publisher::default() }),
            "not a subject",
        ),
        (publisher(Publisher { every: Span::ZERO, ..Publisher::default() }), "between messages"),
        (
            publisher(Publisher { text: "{{What}}".to_owned(), ..Publisher::default() }),
            "placeholder",
        ),
    ] {
        let error = behaviour.check().expect_err(expected);
        assert!(error.contains(expected), "{error}");
    }
}
