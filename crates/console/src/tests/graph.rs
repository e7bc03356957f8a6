//! Graphs of a running stream and consumer.

use super::*;

impl TestConsole {
    /// Lets time pass, giving the world the inputs of running lines.
    pub(super) fn waits(&mut self, span: Span) {
        self.waits_in_steps(span, Span::millis(50));
    }

    fn waits_in_steps(&mut self, span: Span, step: Span) {
        let end = self.world.now() + span;
        loop {
            for input in self.session.poll(&self.world) {
                self.world.try_apply_input(&input).expect("what a line needs");
            }
            if self.world.now() >= end {
                return;
            }
            let next = (self.world.now() + step).min(end);
            let wakes = self.session.wakes_at(&self.world);
            self.world.run_until(wakes.map_or(next, |at| at.min(next)));
        }
    }

    /// Returns the number of operations that the console's client has been given.
    fn asked(&self) -> u64 {
        let client = self.world.process("cli").and_then(|process| self.world.client(process));
        client.expect("cli").next_op().0
    }

    /// Returns the current output of the line with this index.
    fn shows(&self, entry: usize) -> (String, State) {
        let output = self.session.render(&self.session.entries()[entry], &self.world);
        let lines: Vec<&str> = output.lines.iter().map(|line| line.text.as_str()).collect();
        (lines.join("\n"), output.state)
    }

    /// Presses Ctrl+C.
    fn interrupts(&mut self) {
        for input in self.session.interrupt(&self.world) {
            self.world.try_apply_input(&input).expect("an interruption");
        }
    }
}

/// Returns the lines of one chart.
fn chart<'a>(page: &'a str, caption: &str) -> Vec<&'a str> {
    let parts: Vec<&str> = page.split("\n\n").collect();
    let found = parts.iter().find(|part| part.trim_end().ends_with(caption));
    found.expect(page).lines().collect()
}

#[test]
fn a_stream_is_drawn_second_by_second() {
    let mut console = TestConsole::new();
    let (text, state) = console.types("nats stream graph ORDERS");
    assert_eq!(state, State::Listening, "{text}");
    console.waits(Span::millis(2_500));
    console.types("nats pub -J orders.new x --count 30");
    console.waits(Span::millis(4_000));
    let (text, state) = console.shows(0);
    assert_eq!(state, State::Listening, "{text}");
    assert!(text.starts_with("Stream Statistics for ORDERS\n\n"), "{text}");
    let stored = chart(&text, "Messages Stored");
    assert!(stored[0].starts_with(" 30 ┤") && stored[0].ends_with("╭───"), "{text}");
    let rates = chart(&text, "Messages Stored / second");
    // All of them were published within one second.
    assert!(rates[0].starts_with(" 30.") || rates[0].starts_with(" 29."), "{text}");
    assert!(rates[0].ends_with("╭╮") && rates[6].ends_with("╯╰──"), "{text}");

    // It is waiting for time to pass now, so it ends at once; the drawn charts stay.
    console.interrupts();
    let (after, state) = console.shows(0);
    assert_eq!((after.as_str(), state), (text.as_str(), State::Done));
    let asked = console.asked();
    console.waits(Span::secs(5));
    assert_eq!(console.asked(), asked, "it still asks");
    assert_eq!(console.shows(0), (text, State::Done));
}

#[test]
fn a_consumer_is_drawn_until_an_open_request_is_interrupted() {
    let mut console = TestConsole::new();
    console.types("nats consumer add ORDERS worker --pull --defaults");
    console.types("nats pub -J orders.new x --count 10");
    console.types("nats consumer graph ORDERS worker");
    console.waits(Span::millis(1_500));
    console.types("nats consumer next ORDERS worker --count 4 --no-ack");
    console.waits(Span::secs(2));
    let (text, state) = console.shows(2);
    assert_eq!(state, State::Listening, "{text}");
    assert!(text.starts_with("Consumer Statistics for ORDERS > worker\n\n"), "{text}");
    assert!(chart(&text, "Messages Pending")[0].starts_with(" 10 ┤"), "{text}");
    assert!(chart(&text, "Messages Waiting for Ack")[0].starts_with(" 4 ┤"), "{text}");
    assert!(chart(&text, "Messages Delivered / second")[0].starts_with(" 4."), "{text}");
    assert!(chart(&text, "Messages Acknowledged / second")[0].starts_with(" 0.00 ┤"), "{text}");
    loop {
        console.world.run_until(console.world.now() + Span::millis(100));
        if let [input] = console.session.poll(&console.world).as_slice() {
            console.world.try_apply_input(input).expect("a request");
            break;
        }
    }
    console.interrupts();
    console.waits(Span::secs(3));
    assert_eq!(console.shows(2).1, State::Done);
}

#[test]
fn it_ends_after_so_many_answers() {
    let mut console = TestConsole::new();
    console.types("nats stream graph ORDERS");
    console.waits_in_steps(Span::secs(250), Span::millis(500));
    let (text, state) = console.shows(0);
    assert_eq!(state, State::Listening, "{text}");
    console.types("nats pub -J orders.new x");
    console.waits_in_steps(Span::secs(60), Span::millis(500));
    let (text, state) = console.shows(0);
    assert_eq!(state, State::Done, "{text}");
    assert!(
        text.ends_with("Stopped after 300 updates. Type the command again to continue."),
        "{text}"
    );
    assert!(chart(&text, "Messages Stored")[0].starts_with(" 1 ┤"), "{text}");
}
