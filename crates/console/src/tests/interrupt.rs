//! Ctrl+C ends a command, whether it waits for time to pass or for an answer.

use super::*;

impl TestConsole {
    /// Returns the number of operations that the console's client has been given.
    fn op_count(&self) -> u64 {
        let client = self.world.process("cli").and_then(|process| self.world.client(process));
        client.expect("cli").next_op().0
    }

    fn shown(&self) -> (String, CommandState) {
        let output = self.last_output();
        (output.text(), output.state)
    }
}

#[test]
fn a_command_that_waits_for_time_ends_at_once_and_keeps_its_output() {
    let mut console = TestConsole::new();
    console.enter("nats pub orders.new x --count 1000 --sleep 1s");
    console.wait(Span::millis(2_500));
    let (text, state) = console.shown();
    assert_eq!(state, CommandState::Listening, "{text}");

    console.interrupt();
    assert_eq!(console.shown(), (text.clone(), CommandState::Done));
    let op_count = console.op_count();
    console.wait(Span::secs(5));
    assert_eq!(console.op_count(), op_count, "it still publishes");
    assert_eq!(console.shown(), (text, CommandState::Done));
}

#[test]
fn an_open_operation_is_cancelled() {
    let mut console = TestConsole::new();
    assert_eq!(console.enter("nats sub news").1, CommandState::Listening);
    console.interrupt();
    console.wait(Span::secs(3));
    assert_eq!(console.shown().1, CommandState::Done);
}
