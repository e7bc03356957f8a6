//! Every command with random arguments and flags: each line prints something and ends, and nothing panics.

use super::*;
use crate::commands::{ArgumentKind, NATS};
use crate::{LineKind, parse};
use windtunnel_engine::kernel::Rng;

fn pick<'w>(rng: &mut Rng, words: &[&'w str]) -> &'w str {
    words[rng.below(words.len() as u64) as usize]
}

/// Returns a value that may be valid or invalid in the test's world.
fn random_value(rng: &mut Rng, kind: ArgumentKind) -> &'static str {
    let words: &[&str] = match kind {
        ArgumentKind::Number => &["0", "1", "3", "-1", "99"],
        ArgumentKind::Duration => &["200ms", "100ms", "0s", "-1"],
        ArgumentKind::Bytes => &["1", "1KB", "-1"],
        ArgumentKind::OneOf(words) => words,
        ArgumentKind::Header => &["A:b", "Nats-Msg-Id:1"],
        ArgumentKind::Pair => &["a=b", "_nats.x=y"],
        ArgumentKind::Token => &["hub", "a.b"],
        ArgumentKind::Text | ArgumentKind::Command | ArgumentKind::Origin => {
            &["hello", "all", "17", "1h", "'a b'", "''", r#"'{"name":"ORDERS"}'"#, "NEW"]
        }
        ArgumentKind::Bucket => &["config", "nope", "a.b"],
        ArgumentKind::Key => &["db.host", "nope", "'>'", "a..b"],
        ArgumentKind::Store => &["FILES", "NOPE", "a.b"],
        ArgumentKind::Object | ArgumentKind::File => &["hello.txt", "nope", "''"],
        ArgumentKind::Stream => &["ORDERS", "TASKS", "NOPE", "a.b"],
        ArgumentKind::Consumer => &["worker", "pusher", "nope", "a.b"],
        ArgumentKind::Subject | ArgumentKind::SubjectTemplate => {
            &["orders.new", "tasks.x", "elsewhere"]
        }
        ArgumentKind::Pattern | ArgumentKind::Subjects => {
            &["orders.*", "tasks.x", "'>'", "elsewhere"]
        }
        ArgumentKind::Server => &["n1", "n9"],
        ArgumentKind::Client => &["checkout", "nobody"],
        ArgumentKind::Side => {
            &["us-east/n1", "us-east/n2,us-east/n3", "checkout,nobody", "us-east", ","]
        }
        ArgumentKind::Member(_) | ArgumentKind::Machine => {
            &["us-east/n1", "checkout", "leader", "nobody"]
        }
        ArgumentKind::End(_) => &["us-east/n1", "us-east/n2", "checkout", "us-east", "all", "ls"],
        ArgumentKind::Cluster => &["us-east", "mars"],
        ArgumentKind::LedStream => &["ORDERS", "us-east/ORDERS", "NOPE"],
        ArgumentKind::Percent => &["10%", "0", "100%"],
        ArgumentKind::Condition => &["event", "stored", "not", "=="],
        ArgumentKind::Switch | ArgumentKind::Negatable => &[""],
    };
    pick(rng, words)
}

fn random_line(rng: &mut Rng, path: &str, command: &Command, flags: &[&'static Flag]) -> String {
    let mut line = format!("nats{path}");
    for arg in command.args {
        if !arg.required && rng.below(5) == 0 {
            break;
        }
        line.push_str(&format!(" {}", random_value(rng, arg.kind)));
    }
    for flag in flags {
        // --force is more frequent: without it, most commands would do nothing.
        let one_in = if flag.name == "force" { 2 } else { 8 };
        if flag.name == "help" || rng.below(one_in) != 0 {
            continue;
        }
        line.push_str(&match flag.kind {
            ArgumentKind::Switch | ArgumentKind::Negatable => format!(" --{}", flag.name),
            kind => format!(" --{}={}", flag.name, random_value(rng, kind)),
        });
    }
    line
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn every_random_command_ends_or_listens() {
    let mut rng = Rng::new(7);
    let commands = runnable_commands(&NATS, "", &[]);
    let mut understood = 0;
    for round in 0..4 {
        let mut console = TestConsole::after(&[
            "nats stream add TASKS --subjects 'tasks.*' --retention work --defaults",
            "nats pub -J orders.new '{{Count}}' --count 3",
            "nats consumer add ORDERS worker --pull --defaults",
            "nats consumer add ORDERS pusher --target deliver.here --defaults",
        ]);
        for (path, command, flags) in &commands {
            let line = random_line(&mut rng, path, command, flags);
            understood += usize::from(parse(&line).is_ok());
            let (printed, state) = console.enter(&line);
            assert_ne!(state, CommandState::Running, "round {round}: {line}: {printed}");
            assert_ne!(state, CommandState::NotYet, "round {round}: {line}: {printed}");
            let output = console.last_output();
            let error = output.lines.iter().find(|line| line.kind == LineKind::Error);
            assert_eq!(error.is_some(), state == CommandState::Failed, "{line}: {printed}");
            assert!(error.is_none_or(|line| line.text.starts_with("nats: error: ")), "{line}");
            console.interrupt();
        }
    }
    assert!(understood > commands.len(), "of {} lines {understood} make sense", commands.len() * 4);
}

/// Returns the largest and smallest valid values.
const fn extremes(kind: ArgumentKind) -> &'static [&'static str] {
    match kind {
        ArgumentKind::Number => {
            &["9223372036854775807", "-9223372036854775808", "9007199254740992"]
        }
        ArgumentKind::Duration => &["2562047h47m16.854775807s", "1ns"],
        ArgumentKind::Bytes => &["9223372036854775807", "-9223372036854775808", "8388607T"],
        ArgumentKind::Text => {
            &["9223372036854775807", "18446744073709551615", "4294967296,1", "2562047h"]
        }
        _ => &[],
    }
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn extreme_numbers_cause_no_panic() {
    let mut rng = Rng::new(11);
    let mut console = TestConsole::new();
    console.enter("nats pub -J orders.new '{{Count}}' --count 3");
    console.enter("nats consumer add ORDERS worker --pull --defaults");
    let mut seen: Vec<(&str, &str)> = Vec::new();
    let mut lines = Vec::new();
    for (path, command, flags) in runnable_commands(&NATS, "", &[]) {
        let required = command.args.iter().enumerate().filter(|(_, arg)| arg.required);
        let usual: Vec<&str> = required.map(|(_, arg)| random_value(&mut rng, arg.kind)).collect();
        for (at, arg) in command.args.iter().enumerate() {
            for number in extremes(arg.kind) {
                let mut words = usual.clone();
                words.truncate(at);
                words.push(number);
                let force = flags.iter().any(|flag| flag.name == "force");
                let force = if force { " --force" } else { "" };
                lines.push(format!("nats{path} {}{force}", words.join(" ")));
            }
        }
        for flag in flags {
            // Many commands take the same flags.
            if seen.contains(&(flag.name, flag.help)) {
                continue;
            }
            seen.push((flag.name, flag.help));
            for number in extremes(flag.kind) {
                let usual = usual.join(" ");
                lines.push(format!("nats{path} {usual} --{}={number}", flag.name));
            }
        }
    }
    let mut panicking_lines = Vec::new();
    for line in lines {
        let mut console = console.clone();
        let typed = std::panic::AssertUnwindSafe(|| {
            console.start(&line);
            console.session.run(&mut console.world, Span::millis(200));
            console.last_output();
            console.interrupt();
        });
        if std::panic::catch_unwind(typed).is_err() {
            panicking_lines.push(line);
        }
    }
    assert_eq!(panicking_lines, [""; 0]);
}

#[test]
fn a_new_region_has_one_to_five_servers() {
    let mut console = TestConsole::new();
    for servers in ["9223372036854775807", "6", "0", "4294967296"] {
        console.assert_fails(
            &format!("region add eu --servers {servers}"),
            "servers; it can have 1 to 5",
        );
    }
}
