//! Sessions with big numbers: however much a line asks for, no single step or input does much of it.
//! `xtask/bench/overload.mjs` plays the same sessions in the page.

use windtunnel_engine::kernel::{Span, Work};
use windtunnel_engine::world::World;

use super::TestConsole;
use crate::CommandState;

/// The time after each line in which its effects spread.
const PAUSE: Span = Span::secs(1);

impl TestConsole {
    /// Changes the world by one step or input, and checks that this stays within the budget of a step.
    fn apply_within_budget<T>(&mut self, line: &str, change: impl FnOnce(&mut World) -> T) {
        let before = self.world.meter().total();
        change(&mut self.world);
        let work = self.world.meter().total() - before;
        assert!(!work.exceeds(Work::STEP), "a step of {line:?} took {work:?}");
    }

    fn steps_through(&mut self, line: &str, span: Span) {
        let end = self.world.now() + span;
        while self.world.next_at().is_some_and(|next| next <= end) {
            self.apply_within_budget(line, World::step);
        }
        self.world.run_until(end);
    }

    fn enter_heavy(&mut self, line: &str) {
        if let Some(seconds) = line.strip_prefix("sleep ") {
            return self.steps_through(line, Span::secs(seconds.parse().expect(line)));
        }
        let mut inputs = self.session.enter(line, &self.world);
        while !inputs.is_empty() || self.session.is_running(&self.world) {
            for input in inputs {
                self.apply_within_budget(line, |world| world.try_apply_input(&input).expect(line));
            }
            self.steps_through(line, Span::millis(20));
            inputs = self.session.poll(&self.world);
        }
        self.steps_through(line, PAUSE);
        let output = self.last_output();
        assert_ne!(output.state, CommandState::Failed, "{line}: {:?}", output.lines.last());
    }
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn no_step_of_a_heavy_session_exceeds_its_budget() {
    for session in include_str!("heavy_sessions.txt").split("\n\n") {
        let mut console = TestConsole::new();
        // The first line is the session's title.
        for line in session.lines().skip(1) {
            console.enter_heavy(line);
        }
    }
}

#[test]
fn a_count_that_is_too_large_is_named_as_it_was_typed() {
    for count in ["1000000", "5000000000"] {
        let (text, state) = TestConsole::new().enter(&format!("nats pub a b --count {count}"));
        assert!(state == CommandState::Failed && text.contains(&format!("not {count}")), "{text}");
    }
}

#[test]
fn a_message_that_no_server_takes_is_not_sent() {
    let mut console = TestConsole::new();
    let before = console.world.position();
    console.assert_fails("nats pub a '{{Random 9000000 9000000}}'", "at most 1 MiB");
    assert_eq!(console.world.position(), before);
}
