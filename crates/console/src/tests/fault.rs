//! Windtunnel's own commands: faults, links and the topology.

use super::mirrors::two_regions;
use super::*;
use crate::WorldChange;
use crate::echo::echo;
use windtunnel_engine::kernel::{ProcState, Ratio};
use windtunnel_engine::world::faults::{CRASH, Example, FAULTS, LOSE_DISK};
use windtunnel_engine::world::{ClusterId, Fault, Input, Topology};

impl TestConsole {
    fn assert_refused(&mut self, line: &str, expected: &str) {
        let before = self.world.digest();
        let output = self.assert_fails(line, expected);
        assert!(output.starts_with("nats: error: "), "{line}: {output}");
        assert_eq!(self.world.digest(), before, "{line} did something");
    }

    fn state(&self, process: &str) -> Option<ProcState> {
        self.world.sim().state(self.world.process(process)?)
    }
}

#[test]
fn processes_die_freeze_and_come_back() {
    let mut console = TestConsole::new();
    for (line, process, state) in [
        ("fault pause us-east/n2", "us-east/n2", ProcState::Paused),
        ("fault resume us-east/n2", "us-east/n2", ProcState::Up),
        ("fault crash us-east/n2 --lose-disk", "us-east/n2", ProcState::Down),
        ("fault restart us-east/n2", "us-east/n2", ProcState::Up),
        ("nats fault crash checkout", "checkout", ProcState::Down),
        ("fault heal all", "checkout", ProcState::Up),
    ] {
        assert_eq!(console.assert_done(line), "");
        assert_eq!(console.state(process), Some(state), "{line}");
    }
    console.assert_done("fault stop us-east/n1");
    console.wait(Span::secs(20));
    assert_eq!(console.state("us-east/n1"), Some(ProcState::Down));
    assert!(console.assert_done("fault dark us-east").contains("fault crash us-east"));
    assert!(console.world.servers().all(|(_, state, _)| state == ProcState::Down));
    assert!(console.assert_done("fault dark us-east").contains("already down"));
    console.assert_done("fault remove checkout");
    assert!(console.world.clients().all(|(_, _, client)| &**client.name() != "checkout"));
    // The console's client may be down: it does not inject the faults.
    console.assert_done("fault crash cli");
    console.assert_done("fault heal all");
    assert!(console.world.servers().all(|(_, state, _)| state == ProcState::Up));
}

#[test]
fn machines_fail_and_what_is_wrong_is_listed() {
    let mut console = TestConsole::new();
    assert_eq!(console.assert_done("fault ls"), "Nothing is broken.");
    for line in [
        "fault clock us-east/n2 1h",
        "fault clock us-east/n3 500ms --behind",
        "fault black-hole us-east/n1 us-east/n2",
        "fault lose-ack checkout",
        "fault duplicate checkout",
        "fault win us-east/n3 ORDERS",
    ] {
        assert_eq!(console.assert_done(line), "", "{line}");
    }
    let output = console.assert_done("fault ls");
    for expected in [
        "us-east/n2's clock is 1h0m0s ahead",
        "us-east/n3's clock is 500ms behind",
        "the link us-east/n1 – us-east/n2 is blocked both ways",
        "the next ack to or from checkout will be dropped",
        "checkout will send its next message twice",
        "us-east/n3 is favoured in the next election of ORDERS",
        "'fault heal all' heals everything.",
    ] {
        assert!(output.contains(expected), "{expected}: {output}");
    }
    console.assert_done("fault heal all");
    assert_eq!(console.assert_done("fault ls"), "Nothing is broken.");
    console.assert_done("fault split-vote us-east");
    assert!(console.assert_done("fault ls").contains("the next vote in us-east will be split"));
    assert!(
        console
            .assert_done("fault power-cut leader ORDERS")
            .starts_with("fault power-cut us-east/n")
    );
    console.assert_done("fault heal all");
    console.assert_done("fault partition us-east/n1,checkout us-east/n2,us-east/n3 --silent");
    assert!(
        console.assert_done("fault ls").contains("us-east/n1 – us-east/n3 is blocked both ways")
    );
    console.assert_done("fault pause us-east");
    assert!(console.world.servers().all(|(_, state, _)| state == ProcState::Paused));
}

/// The examples in the table of faults: typed, encoded in share links, listed, and healed.
#[test]
fn every_fault_does_what_its_examples_say() {
    for kind in FAULTS {
        assert!(!kind.examples.is_empty(), "{kind:?} has no example");
        for Example { command, json, state } in kind.examples {
            let mut console = TestConsole::after(&["nats pub orders.new 1"]);
            console.wait(Span::secs(2));
            let line = format!("fault {command}");
            let read = parsed(&line);
            let Some(Ok(WorldChange::Input(input))) = WorldChange::read(&read) else {
                panic!("{line}")
            };
            assert_eq!(serde_json::to_string(&input).unwrap(), *json);
            assert_eq!(serde_json::from_str::<Input>(json).ok().as_ref(), Some(&input));
            assert_eq!(echo(&input).as_deref(), Some(&*line));
            assert_eq!(console.assert_done(&line), "");
            let states: Vec<String> = console.world.faults().iter().map(Fault::state).collect();
            let is_listed = states.iter().any(|said| said == state);
            assert_eq!(is_listed, !state.is_empty(), "{line}: {states:?}");
            for fault in console.world.faults() {
                if let Some(heal) = fault.heal() {
                    console.world.try_apply_input(&heal).unwrap();
                }
            }
            console.assert_done("fault heal all");
            assert_eq!(console.world.faults(), []);
        }
    }
}

#[test]
fn the_leader_of_a_stream_is_found() {
    let mut console = TestConsole::new();
    let leader = |console: &TestConsole| {
        let leader = console.world.stream(ClusterId(0), "ORDERS")?.leader()?;
        Some(console.world.name(leader).to_owned())
    };
    let first = leader(&console).expect("a leader");
    let output = console.assert_done("fault crash leader ORDERS");
    assert_eq!(output, format!("fault crash {first}"));
    assert_eq!(console.state(&first), Some(ProcState::Down));
    console.assert_refused("fault pause leader NOPE", "available: us-east/ORDERS");
    console.assert_refused(
        "fault pause leader mars/ORDERS",
        "no cluster called \"mars\"; available: us-east",
    );
    console.assert_refused("fault pause leader", "leader of which stream?");

    let mut console = two_regions();
    console.enter("nats stream add ORDERS --subjects a");
    console.enter("nats stream add ORDERS --subjects a --domain eu");
    console.assert_refused(
        "fault pause leader ORDERS",
        "Type us/ORDERS or eu/ORDERS, or add --domain",
    );
    console.assert_done("fault pause leader ORDERS --domain eu");
    assert_eq!(console.state("eu/n2"), Some(ProcState::Paused));
    console.assert_done("fault pause leader us/ORDERS");
    assert_eq!(console.state("us/n1"), Some(ProcState::Paused));
}

#[test]
fn links_are_cut_healed_changed_and_listed() {
    let mut console = two_regions();
    let link = |console: &TestConsole| {
        let process = |name| console.world.process(name).expect("a process");
        console.world.sim().link(process("eu/n2"), process("us/n1")).cloned().expect("a link")
    };
    console.assert_done("fault cut eu us");
    assert!(link(&console).cut);
    assert!(console.assert_done("link ls eu").contains("│ cut"));
    console.assert_done("fault heal eu us");
    console.assert_done("fault block us/n1 eu");
    assert!(console.assert_done("link ls").contains("blocked from us/n1 to eu/n2"));
    console.assert_done("fault heal all");
    assert!(!link(&console).is_faulty());
    console.assert_done("link us eu --latency 84ms --jitter 5ms --loss 10%");
    console.assert_done("link eu/n2 us/n1 --bandwidth 1KB");
    let spec = link(&console).spec;
    assert_eq!((spec.latency, spec.jitter), (Span::millis(84), Span::millis(5)));
    assert_eq!((spec.loss, spec.bandwidth), (Ratio::percent(10), 1024));
    let output = console.assert_done("link ls");
    assert!(output.contains("│ 84ms    │ 5ms    │ 10%  │ 1.0 KiB/s │"), "{output}");
    console.assert_refused("link us", "a link has two ends");
    console.assert_refused("link us eu", "--latency, --jitter, --loss or --bandwidth");
    console.assert_refused("link us mars --latency 1ms", "available:");
    console.assert_refused("link us eu --loss 100%", "a percentage below 100%");
    console.assert_refused("fault heal us", "heal A B, or heal all");
    console.assert_refused("fault cut us us", "to itself");
}

#[test]
fn the_world_is_listed_and_given_as_json() {
    let mut console = two_regions();
    console.assert_done("fault pause eu/n2");
    let output = console.assert_done("topology");
    for part in ["│ us      │ us     │ n1", "│ eu/n2  │ paused", "│ cli │ console", "│ eu   │ us"]
    {
        assert!(output.contains(part), "{part}: {output}");
    }
    assert_eq!(console.assert_done("topology ls"), output);
    let json = console.assert_done("topology show");
    assert_eq!(Topology::from_json(&json).as_ref(), Ok(console.world.topology()));
}

#[test]
fn an_unknown_name_lists_the_existing_ones() {
    let mut console = TestConsole::new();
    console.assert_refused("fault crash us-east/n9", "available: audit, checkout, cli, us-east/n1");
    console.assert_refused("fault dark mars", "available: us-east");
    console.assert_refused("fault stop checkout", "checkout is not a server");
    console.assert_refused("fault crash us-east/n1 ORDERS", "only leader takes a stream");
    console.assert_refused("fault clock us-east/n1 much", "a duration such as");
    console.assert_refused("fault clock checkout 1s", "checkout is not a server");
    console.assert_refused("fault clock us-east/n1 9d --behind", "can go back by");
    console.assert_refused(
        "fault power-cut us-east/n9",
        "available: audit, checkout, cli, us-east/n1",
    );
    console.assert_refused("fault lose-ack us-east/n1", "us-east/n1 is not a client");
    console.assert_refused("fault win us-east/n1 NOPE", "no replicated stream \"NOPE\" in us-east");
    console.assert_refused(
        "fault split-vote mars",
        "there is no cluster called \"mars\"; available: us-east",
    );
    console.assert_refused("fault partition us-east/n1 us-east", "cannot be on two sides");
    console.assert_refused("fault explode us-east/n1", "expected command but got \"explode\"");
}

#[test]
fn a_click_is_shown_as_a_command() {
    let TestConsole { world, mut session, .. } = TestConsole::new();
    session.echo(&CRASH.set("us-east/n1", LOSE_DISK), &world);
    assert_eq!(
        session.entries().last().expect("a line").line,
        "fault crash us-east/n1 --lose-disk"
    );
}

#[test]
fn the_line_of_a_fault_is_forgotten_when_history_branches_before_it() {
    let mut console = TestConsole::new();
    let before = console.world.clone();
    console.assert_done("fault crash us-east/n1");
    let lines = |console: &TestConsole| {
        let entries = console.session.entries().iter();
        entries.map(|entry| entry.line.clone()).collect::<Vec<_>>()
    };
    console.assert_done("topology");
    assert_eq!(lines(&console), ["fault crash us-east/n1", "topology"]);
    console.world = before;
    console.assert_done("fault crash us-east/n2");
    assert_eq!(lines(&console), ["fault crash us-east/n2"]);
}

#[test]
fn a_command_waits_while_its_client_reconnects() {
    let mut console = TestConsole::new();
    let cli = console.world.process("cli").unwrap();
    let server = console.world.client(cli).unwrap().connection().connected_to().unwrap();
    console.assert_done(&format!("fault crash {}", console.world.name(server)));
    while console.world.client(cli).unwrap().connection().connected_to().is_some() {
        assert!(console.world.step());
    }
    console.start("nats stream ls");
    let output = console.last_output();
    assert_eq!(output.state, CommandState::Running);
    let hint = "cli is reconnecting. The command continues as soon as it is connected.";
    assert_eq!(output.lines.last().unwrap().text, hint);
    console.session.run(&mut console.world, Span::secs(60));
    let output = console.last_output();
    assert_eq!(output.state, CommandState::Done);
    assert!(output.lines.iter().all(|line| !line.text.contains("reconnecting")), "{output:?}");
}

#[test]
fn a_console_without_a_connection_says_so_and_names_one_that_has() {
    let mut console = TestConsole::new();
    console.assert_done("fault dark us-east");
    for _ in 0..2 {
        let (output, state) = console.enter("nats stream ls");
        assert_eq!(state, CommandState::Failed);
        let hint = "cli has no connection. Heal its servers or links first.";
        assert_eq!(
            output,
            format!("nats: error: nats: no servers available for connection\n{hint}")
        );
        console.wait(Span::secs(1));
    }
    let mut console: TestConsole = TestConsole::with_topology(worlds::whole_picture());
    console.wait(Span::secs(1));
    console.assert_done("fault dark us-east");
    let (output, _) = console.enter("nats stream ls");
    let hint = "cli has no connection, but cli-eu-west does. Type: cli-eu-west> nats …";
    assert!(output.ends_with(hint), "{output}");
}

#[test]
fn a_list_has_each_stream_once_and_names_the_one_that_is_offline() {
    let mut console = TestConsole::new();
    for name in ["AAA", "BBB", "CCC"] {
        console.assert_done(&format!("nats stream add {name} --subjects {name} --defaults"));
    }
    let streams = console.world.streams();
    let offline = streams.iter().find(|stream| &**stream.name == "BBB").unwrap();
    let server = console.world.name(offline.leader().unwrap()).to_owned();
    console.assert_done(&format!("fault crash {server}"));
    console.wait(Span::secs(15));
    let (output, _) = console.enter("nats stream ls");
    assert!(output.lines().any(|it| it.contains("Inaccessible") && it.contains("BBB")), "{output}");
    for name in ["AAA", "BBB", "CCC"] {
        assert_eq!(output.matches(name).count(), 1, "{output}");
    }
    let (output, _) = console.enter("nats stream ls --subject BBB");
    assert!(
        output.ends_with("Inaccessible Streams: BBB") && !output.contains("No Str"),
        "{output}"
    );
}
