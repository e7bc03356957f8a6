//! Conditions for learners who do things in their own way: with any name, more often than needed, or by
//! looking.

use super::*;
use windtunnel_console::Session;
use windtunnel_engine::world::ClusterId;

/// A world to type in, and the moment from which its conditions count.
struct Fixture {
    world: World,
    context: Context,
}

impl Fixture {
    fn new() -> Self {
        let world = world();
        let context = Context::now(&world);
        Self { world, context }
    }

    /// Types a line as this client and waits for its end, and then a second for a command that listens.
    fn run(&mut self, client: &str, line: &str) {
        let mut session = Session::new(client);
        let typed = session.submit(line, &self.world).unwrap_or_else(|why| panic!("{line}: {why}"));
        for input in typed.inputs {
            self.world.try_apply_input(&input).unwrap_or_else(|why| panic!("{line}: {why}"));
        }
        session.run(&mut self.world, Span::secs(10));
        self.world.run_until(self.world.now() + Span::secs(1));
    }

    #[track_caller]
    fn assert_holds(&self, text: &str) {
        self.assert_result(text, true);
    }

    #[track_caller]
    fn assert_fails(&self, text: &str) {
        self.assert_result(text, false);
    }

    #[track_caller]
    fn assert_result(&self, text: &str, holds: bool) {
        let condition = Condition::parse(text, 1).unwrap_or_else(|why| panic!("{text}: {why}"));
        let seen = condition.describe_values(&self.world, &self.context);
        assert_eq!(condition.holds(&self.world, &self.context), holds, "{text}: {seen}");
    }
}

#[test]
fn a_wildcard_needs_one_thing_that_passes_all_tests() {
    let mut fixture = Fixture::new();
    fixture.assert_fails("consumer us-east/ORDERS/* exists");
    fixture.assert_holds("not consumer us-east/ORDERS/* takes orders.eu");
    fixture.run("cli", "nats consumer add ORDERS anna --pull --filter orders.eu --defaults");
    fixture
        .run("cli", "nats consumer add ORDERS bert --pull --filter orders.us --wait 5s --defaults");
    for (text, holds) in [
        ("consumer us-east/ORDERS/* takes orders.eu", true),
        ("consumer us-east/ORDERS/* takes orders.uk", false),
        ("consumer */*/* takes orders.eu and not takes orders.us", true),
        ("consumer us-east/ORDERS/* takes orders.eu and takes orders.us", false),
        ("consumer us-east/ORDERS/* takes orders.us and ack-wait == 5s", true),
        ("consumer us-east/ORDERS/* takes orders.eu and ack-wait == 5s", false),
        ("not consumer us-east/ORDERS/* takes orders.eu and ack-wait == 5s", true),
        ("consumer us-east/ORDERS/bert ack == explicit and max-deliver == none", true),
        ("stream */* takes orders.eu and retention == limits", true),
        ("message us-east/ORDERS * text == 'hello world'", true),
        ("message us-east/ORDERS * text == hello", false),
        ("server us-east/* state == down", false),
        ("app * exists and received == 2", true),
    ] {
        fixture.assert_result(text, holds);
    }
}

#[test]
fn relations_tell_how_streams_are_joined() {
    let mut fixture = Fixture::new();
    fixture.run("cli", "nats stream add COPY --mirror ORDERS --defaults");
    fixture.run("cli", "nats stream add ALL --source ORDERS --max-msgs 10 --max-age 1h --defaults");
    for (text, holds) in [
        ("stream us-east/COPY mirrors us-east/ORDERS", true),
        ("stream us-east/COPY sources us-east/ORDERS", false),
        ("stream us-east/* sources us-east/ORDERS and copies orders.new", true),
        ("stream us-east/ALL takes orders.new", false),
        ("stream us-east/ALL max-messages == 10 and max-age == 1h", true),
        ("stream us-east/ORDERS max-messages == none", true),
        ("stream us-east/ORDERS copies orders.new", false),
    ] {
        fixture.assert_result(text, holds);
    }
}

#[test]
fn a_value_is_compared_with_what_it_was_before() {
    let mut fixture = Fixture::new();
    fixture.assert_holds("stream us-east/ORDERS messages == before");
    fixture.assert_fails("stream us-east/ORDERS messages >= before + 1");
    fixture.assert_fails("key us-east/config motd value != before");
    fixture.run("checkout", "nats pub -J orders.new one");
    fixture.run("checkout", "nats pub -J orders.new two");
    fixture.run("cli", "nats kv add config");
    fixture.run("cli", "nats kv put config motd hello");
    for (text, holds) in [
        ("stream us-east/ORDERS messages == before + 2", true),
        ("stream us-east/ORDERS messages == before+2", true),
        ("stream us-east/ORDERS messages > before", true),
        ("stream us-east/ORDERS first == before", true),
        ("stream us-east/* messages >= before + 2", true),
        // A thing that did not exist counts from 0.
        ("stream us-east/KV_config messages == before + 1", true),
        ("key us-east/config motd value != before", true),
        ("key us-east/config motd value == before", false),
        ("key us-east/config * exists and value != before", true),
    ] {
        fixture.assert_result(text, holds);
    }
}

#[test]
fn whatever_was_read_at_a_console_was_looked_at() {
    let mut fixture = Fixture::new();
    fixture.run("cli", "nats kv add config");
    fixture.run("cli", "nats kv put config db.host db1");
    fixture.run("cli", "nats consumer add ORDERS all --pull --defaults");
    fixture.run("cli", "nats object add assets");
    fixture.run("cli", "nats object put assets logo.png --size 1KiB -f");
    fixture.context = Context::now(&fixture.world);
    for (line, text) in [
        ("nats stream info ORDERS", "looked stream us-east/ORDERS"),
        ("nats stream get ORDERS 1", "looked message us-east/ORDERS 1"),
        ("nats consumer info ORDERS all", "looked consumer us-east/ORDERS/*"),
        ("nats kv get config db.host", "looked key us-east/config db.host"),
        ("nats kv history config db.host", "looked key us-east/config db.*"),
        ("nats kv watch config", "looked key us-east/* db.host"),
        ("nats sub --stream ORDERS --all", "looked message us-east/ORDERS 2"),
        ("nats stream get KV_config 1", "looked key us-east/config db.host"),
        ("nats object info assets logo.png", "looked object us-east/assets logo.png"),
        ("nats object ls assets", "looked object us-east/assets *"),
        ("nats object info assets", "looked store us-east/assets"),
    ] {
        fixture.assert_fails(text);
        fixture.run("cli", line);
        fixture.assert_holds(text);
        fixture.context = Context::now(&fixture.world);
        fixture.assert_fails(text);
    }
    fixture.run("cli", "nats stream view ORDERS");
    fixture.assert_holds("looked message us-east/ORDERS 2");
    fixture.assert_fails("looked message us-east/ORDERS 3");
    fixture.context = Context::now(&fixture.world);
    fixture.run("cli", "nats consumer next ORDERS all --count 1");
    fixture.assert_holds("looked message us-east/ORDERS *");
}

#[test]
fn whatever_was_selected_on_the_page_was_looked_at() {
    let mut fixture = Fixture::new();
    fixture.run("cli", "nats kv add config");
    fixture.run("cli", "nats kv put config db.host db1");
    fixture.context = Context::now(&fixture.world);
    fixture.assert_fails("looked message us-east/ORDERS 2");
    fixture.context.looked.push(ViewedItem::Message {
        cluster: ClusterId(0),
        stream: "ORDERS".into(),
        seq: 2,
    });
    fixture.assert_holds("looked message us-east/ORDERS 2");
    fixture.assert_holds("looked message us-east/ORDERS last");
    fixture.assert_fails("looked message us-east/ORDERS 1");
    // A message of a bucket is a change of its key.
    fixture.context.looked =
        vec![ViewedItem::Message { cluster: ClusterId(0), stream: "KV_config".into(), seq: 1 }];
    fixture.assert_holds("looked key us-east/config db.host");
    fixture.assert_holds("looked key us-east/config db.*");
    fixture.assert_fails("looked key us-east/config db.port");
    fixture.context.looked =
        vec![ViewedItem::Stream { cluster: ClusterId(0), name: "ORDERS".into() }];
    fixture.assert_holds("looked stream us-east/ORDERS");
    fixture.assert_fails("looked stream us-east/TASKS");
}
