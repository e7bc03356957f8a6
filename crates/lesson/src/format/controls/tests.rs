//! Blocks of controls: their errors by line, their states, and what a press does.

use std::sync::Arc;

use windtunnel_console::Session;
use windtunnel_engine::kernel::Span;

use super::*;
use crate::check::third_party::{Audience, Review};
use crate::format::model::Lesson;
use crate::format::playground::{self, TEMPLATE};
use crate::play::press::PressError;

/// The text of a playground up to and including the fence that opens its block of controls.
const FRONT: &str = "---\ntitle: T\nsummary: S\ntopology:\n  east: n1\napps:\n  \
    shop: east publisher subject=orders.new every=1s running=no\nsetup:\n  \
    nats stream add ORDERS --subjects 'orders.>' --defaults\n---\nText.\n```controls\n";

fn text(block: &str) -> String {
    format!("{FRONT}{block}\n```\n")
}

/// Returns the first error of a block: its line in the block, and its words.
fn first_error(block: &str) -> (u32, String) {
    let verdict = Review::new(&text(block), Audience::Author).finish();
    let error = verdict.errors().next().unwrap_or_else(|| panic!("no error in {block}"));
    (error.line - FRONT.lines().count() as u32, error.what.clone())
}

struct Fixture {
    controls: Arc<Controls>,
    console: Session,
    world: World,
}

impl Fixture {
    fn new(block: &str) -> Self {
        let lesson = Lesson::parse("a.md", &text(block)).unwrap();
        let controls = Arc::clone(lesson.playground_controls().unwrap());
        Self { controls, console: Session::new("cli"), world: lesson.initial_world().unwrap() }
    }

    /// Uses a control, and lets all its commands end.
    fn press(&mut self, index: usize, values: &[(&str, &str)]) -> Result<(), PressError> {
        let values =
            values.iter().map(|(name, value)| (name.to_string(), value.to_string())).collect();
        let mut press = self.controls.press(index, &values, &self.console, &self.world)?;
        while !press.is_over() {
            for input in press.poll(&mut self.console, &self.world)? {
                self.world.try_apply_input(&input).unwrap();
            }
            self.console.run(&mut self.world, Span::secs(10));
            if press.awaits_condition() {
                self.world.run_until(self.world.now() + Span::secs(1));
            }
        }
        Ok(())
    }

    fn state(&self, index: usize) -> ControlState {
        self.controls.states(&self.world, &Values::new()).swap_remove(index)
    }
}

#[test]
fn the_published_playgrounds_and_the_template_have_no_errors() {
    for text in playground::ALL.map(|it| it.text).into_iter().chain([TEMPLATE]) {
        let verdict = Review::new(text, Audience::Author).finish();
        assert_eq!(verdict.errors().next(), None, "{text}");
        if text == TEMPLATE {
            assert!(verdict.findings.is_empty());
        }
        assert!(verdict.lesson.unwrap().is_playground);
    }
}

#[test]
fn each_mistake_is_named_at_its_line() {
    for (block, line, words) in [
        ("knob: Turn", 1, "available: button, field"),
        ("do: nats rtt", 1, "belongs below a control"),
        ("show: east/SALES", 1, "no stream or app east/SALES"),
        ("button: Go\nwhen: event stored\ndo: nats rtt", 2, "state of a thing"),
        ("button: Go\nfor: a\ndo: nats rtt", 2, "a must be a slider above"),
        ("slider a: A, x y\nbutton: Go\nfor: a\ndo: nats pub {p|q|r} 1", 4, "needs 2 words"),
        ("slider a: A, x y\nbutton: Go\nfor: a\nwhen: a == z\ndo: nats rtt", 2, "available: x, y"),
        ("button: Go", 1, "does nothing"),
        ("button: Go\ndo 1: nats rtt", 2, "only a slider has values"),
        ("slider a: A, 0 1\nvalue: stream ORDERS last\ndo 1|2: nats rtt", 3, "available: 0, 1"),
        ("button: Go\nvalue: stream ORDERS messages", 2, "has no value line"),
        ("button go: Go\ndo: nats rtt", 1, "has no name"),
        ("field: Key", 1, "field NAME: LABEL"),
        ("field a: A\nfield a: B", 2, "another control is already named a"),
        ("field a: A\nbutton: Go\ndo: nats pub x {b}", 3, "available: a"),
        ("button: Go\ndo: nats pub x {entry.revision}", 2, "such as {key BUCKET KEY revision}"),
        (
            "button: Go\ndo: nats kv update config k v --last 1",
            2,
            "'--last'; usage: nats kv update <bucket> <key> <value> <revision> (For help",
        ),
        ("button: Go\ndo: nats pubb x y", 2, "pub"),
        ("field a: A\nbutton: Go\ndo: nats {a} x", 3, "can only be an argument"),
        ("button: Go\ndo: nats pub x {stream ORDERS size}", 2, "stream attribute"),
        ("button: Go\ndo: fault crash {which app shop exists}", 2, "needs a condition with *"),
        ("field a: A\nbutton: Go\ndo: nats stream edit ORDERS --max-messages {a}", 3, "--max-msgs"),
        ("button: Go\ndo: crash n1", 2, "write fault crash n1"),
        (
            "field a: A\nvalue: stream ORDERS max-msgs\ndo: nats rtt",
            2,
            "did you mean max-messages?",
        ),
        ("field a: A = 3\nvalue: stream ORDERS last\ndo: nats rtt", 1, "remove = 3"),
        ("slider a: A", 1, "1 to 10"),
        ("slider a: A, 5 to 1", 1, "a smaller value"),
        ("slider a: A, 1 to 5\ndo: app set shop retries {a}", 1, "must also show it"),
        ("slider a: A, 1 to 5\nvalue: event stored\ndo: nats rtt", 2, "state of a thing"),
        ("slider a: A, 1 to 5\nvalue: stream NONE max-messages\ndo: nats rtt", 1, "no stream NONE"),
        (
            "slider a: A, 1 to 5\nvalue: app shop setting speed\ndo: nats rtt",
            1,
            "has no setting speed",
        ),
        ("switch: A\nvalue: app shop exists\non: nats rtt", 1, "off: COMMAND"),
        ("button: Go\ndo: fault crash nobody", 1, "this control fails"),
        ("button: Go\ndo: nats rtt\n```\n```run\nnats rtt", 4, "begin a step with ##"),
    ] {
        let (found, what) = first_error(block);
        assert!(found == line && what.contains(words), "{block}: line {found}: {what}");
    }
}

#[test]
fn an_author_hears_of_a_command_that_the_server_refuses_and_needs_no_confirmation() {
    let findings = |stream| {
        let block = format!("button: Go\ndo: nats stream edit {stream} --max-msgs 3");
        Review::new(&text(&block), Audience::Author).finish().findings
    };
    // No finding, although the command lacks `-f`: a control needs no confirmation.
    assert_eq!(findings("ORDERS"), []);
    assert!(findings("orders")[0].what.contains("gets an error"));
}

#[test]
fn a_slider_shows_what_it_has_set_and_what_is_set_elsewhere() {
    let mut fixture = Fixture::new(
        "slider rate: Rate, 0 0.5 2\nvalue: app shop setting per-second\ndo: app set shop per-second {rate}\n\
         button: Slow\ndo: app set shop every 4s",
    );
    assert_eq!(fixture.state(0), ControlState::Value("0".to_owned()));
    fixture.press(0, &[("rate", "0.5")]).unwrap();
    assert_eq!(fixture.state(0), ControlState::Value("0.5".to_owned()));
    fixture.press(1, &[]).unwrap();
    assert_eq!(fixture.state(0), ControlState::Value("0.25".to_owned()));
}

#[test]
fn a_switch_does_the_opposite_of_its_state() {
    let mut fixture = Fixture::new(
        "switch: Cut\nvalue: link shop n1 state == cut\non: fault cut shop n1\noff: fault heal shop n1",
    );
    for is_on in [true, false] {
        fixture.press(0, &[]).unwrap();
        assert_eq!(fixture.state(0), ControlState::Switch(is_on));
    }
}

#[test]
fn a_wrong_value_is_refused_at_its_field_before_any_command_runs() {
    const FIELD: usize = 0;
    const BUTTON: usize = 1;
    let mut fixture = Fixture::new(
        "field to: Subject = orders.new\nbutton: Go\ndo: nats pub -J orders.new a\ndo: nats pub -J {to} b",
    );
    let before = fixture.world.digest();
    for wrong in ["a b", "", "a\nb", &"a".repeat(300)] {
        assert_eq!(
            fixture.press(BUTTON, &[("to", wrong)]).unwrap_err().control,
            Some(FIELD),
            "{wrong}"
        );
    }
    assert_eq!((fixture.world.digest(), fixture.console.entries().len()), (before, 0));
}

#[test]
fn an_argument_may_be_a_query_and_a_failed_command_ends_the_press() {
    let mut fixture = Fixture::new(
        "button: Publish\ndo: nats pub -J orders.new a\n\
         button: Remove\ndo: nats stream rmm ORDERS {message ORDERS last sequence} -f\nelse: It is empty.\n\
         button: Fail\ndo: nats pub -J nowhere a\ndo: fault crash shop",
    );
    assert_eq!(fixture.press(1, &[]).unwrap_err().why, "It is empty.");
    fixture.press(0, &[]).unwrap();
    fixture.press(1, &[]).unwrap();
    assert_eq!(fixture.press(1, &[]).unwrap_err().why, "It is empty.");
    assert!(fixture.press(2, &[]).unwrap_err().why.contains("no responders"));
    assert!(fixture.console.entries().iter().all(|entry| !entry.line.contains("crash")));
}

#[test]
fn each_wait_of_a_press_has_its_own_thirty_seconds() {
    let mut fixture =
        Fixture::new("button: Go\ndo: until elapsed >= 25s\ndo: until elapsed >= 50s");
    assert_eq!(fixture.press(0, &[]), Ok(()));
    let mut fixture = Fixture::new("button: Go\ndo: until elapsed >= 35s");
    assert!(fixture.press(0, &[]).is_err());
}

#[test]
fn a_command_can_belong_to_some_steps_of_its_slider() {
    let mut fixture = Fixture::new(
        "slider down: Down, 0 1\nvalue: stream ORDERS offline\n\
         do 0: fault restart n1\ndo 1: fault crash n1",
    );
    for down in ["1", "0"] {
        fixture.press(0, &[("down", down)]).unwrap();
        assert_eq!(fixture.state(0), ControlState::Value(down.to_owned()));
    }
}

#[test]
fn a_control_can_belong_to_one_step_of_a_choice() {
    let block =
        |when: &str| format!("slider kind: Kind, new paid\nbutton: Go\nwhen: {when}\ndo: nats rtt");
    let Fixture { controls, world, .. } = Fixture::new(&block("kind == paid"));
    for (kind, is_hidden) in [("new", true), ("paid", false), ("unknown", true)] {
        let states = controls.states(&world, &Values::from([("kind".to_owned(), kind.to_owned())]));
        assert_eq!(states[1] == ControlState::Hidden, is_hidden, "{kind}");
    }
    for (wrong, line) in [("kind == old", 2), ("sort == paid", 2), ("kind paid", 3)] {
        assert_eq!(first_error(&block(wrong)).0, line, "{wrong}");
    }
}

#[test]
fn a_control_is_shown_only_while_all_its_conditions_hold() {
    let mut fixture = Fixture::new(
        "button: Publish\ndo: nats pub -J orders.new a\n\
         button: Go\nwhen: stream ORDERS messages > 0\nwhen: stream ORDERS messages < 2\ndo: nats rtt",
    );
    for expected in [ControlState::Hidden, ControlState::Local, ControlState::Hidden] {
        assert_eq!(fixture.state(1), expected);
        fixture.press(0, &[]).unwrap();
    }
}

#[test]
fn a_control_is_repeated_for_the_steps_that_it_allows() {
    let mut fixture = Fixture::new(
        "slider kind: Kind, new paid sent\nbutton: Mark as {kind}\nfor: kind\nwhen: kind == paid|sent\n\
         do: {cli|cli|shop}> nats pub -J orders.{kind} '{\"a|b\":{stream {A|B|ORDERS} last + 1}}'",
    );
    let labels: Vec<&str> = fixture.controls.all.iter().map(|it| it.label.as_str()).collect();
    assert_eq!(labels, ["Kind", "Mark as paid", "Mark as sent"]);
    fixture.press(2, &[]).unwrap();
    let entry = fixture.console.entries().last().unwrap();
    assert_eq!(&*entry.client, "shop");
    assert!(entry.line.contains(r#"orders.sent '{"a|b":1}'"#), "{}", entry.line);
}
