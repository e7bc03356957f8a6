//! The console as a person uses it: pasted blocks, questions, pipes and files.

use crate::session::new_file;
use crate::{Session, Terminal};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::World;
use windtunnel_testing::worlds;

/// A person at the console.
pub(super) struct User {
    world: World,
    session: Session,
    terminal: Terminal,
}

impl User {
    pub(super) fn new(world: World) -> Self {
        Self { world, session: Session::new("cli"), terminal: Terminal::default() }
    }

    /// Types commands or an answer, and waits until all have ended or one asks. Returns their output, and
    /// then the open question.
    pub(super) fn enter(&mut self, text: &str) -> String {
        let known = self.session.entries().len();
        self.terminal.type_text(text, &mut self.session, &self.world);
        self.wait(known)
    }

    /// Drops a file on the console.
    pub(super) fn add_file(&mut self, name: &str, bytes: Vec<u8>) {
        self.session.add_file(new_file(name, bytes));
    }

    /// Runs the commands, and returns what [`Self::enter`] does, from the entry with this index on.
    fn wait(&mut self, first: usize) -> String {
        let Self { world, session, terminal } = self;
        while terminal.is_ready() {
            for input in terminal.start_next(session, world) {
                world.try_apply_input(&input).unwrap();
            }
            if !terminal.starts_at_once() {
                session.run(world, Span::secs(30));
                world.run_until(world.now() + Span::millis(20));
            }
            terminal.poll(session, world);
        }
        let lines =
            session.entries()[first..].iter().flat_map(|it| session.render(it, world).lines);
        let question = terminal.question().map(|it| format!("? {} {:?}", it.text, it.choices));
        lines.map(|line| line.text).chain(question).collect::<Vec<_>>().join("\n")
    }

    /// Types each text, and checks that its output contains the text beside it.
    pub(super) fn follow(&mut self, steps: &[(&str, &str)]) {
        for (text, expected) in steps {
            let output = self.enter(text);
            assert!(output.contains(expected), "{text}: no {expected:?} in\n{output}");
        }
    }
}

pub(super) fn user() -> User {
    User::new(World::new(worlds::one_order()).unwrap())
}

#[test]
fn a_long_block_ends_with_the_commands_that_failed_out_of_view() {
    let failing = "nats stream info NOPE";
    let mut user = user();
    for later in ["echo a\n".repeat(5), "nats stream ls\n".repeat(5)] {
        let output = user.enter(&format!("{failing}\n{later}"));
        assert!(output.ends_with(&format!("This earlier command failed:\n{failing}")), "{output}");

        let output = user.enter(&format!("nats nonsense\n{later}{failing}\necho a"));
        assert!(output.ends_with(&format!("failed:\nnats nonsense\n{failing}")), "{output}");

        let output = user.enter(&format!("{}{later}", format!("{failing}\n").repeat(7)));
        let named = format!("\n{failing}").repeat(5);
        assert!(
            output.ends_with(&format!("At least 7 earlier commands failed, including:{named}")),
            "{output}"
        );

        let without_report =
            [later.clone(), format!("{failing}\necho a"), format!("{failing} || echo b\n{later}")];
        for block in without_report {
            assert!(!user.enter(&block).contains("earlier command"), "{block}");
        }
    }
}

#[test]
fn missing_names_are_chosen_from_a_list() {
    user().follow(&[
        ("nats consumer info", r#"? Select a Stream ["ORDERS"]"#),
        ("nope", "Answer with one of these: ORDERS."),
        ("ord", "no Consumers are defined"),
        ("nats kv info", "no buckets found"),
        (
            "kv add prefs; object add pics; c add ORDERS w --pull; pub -J orders.new hi",
            "Sequence: 1",
        ),
        ("nats consumer info ORDERS", r#"? Select a Consumer ["w"]"#),
        ("1", "Information for Consumer ORDERS > w"),
        ("nats kv info", r#"? Select a Bucket ["prefs"]"#),
        // Enter takes the only choice.
        ("", "Bucket prefs"),
        ("nats object info", r#"? Select a Bucket ["pics"]"#),
        // A command in place of an answer cancels the question.
        ("nats stream get", "Cancelled.\n? Select a Stream"),
        ("ORDERS", "? Message Sequence"),
        ("first", "takes a whole number"),
        ("1", "orders.new"),
    ]);
}

#[test]
fn an_answer_does_not_repeat_the_requests_before_it() {
    for (line, answer) in [
        ("s purge ORDERS", "y"),
        ("s edit ORDERS --description x", "y"),
        ("s get ORDERS", "1"),
        ("c rm ORDERS w", "y"),
        ("c info ORDERS", "w"),
        ("kv del B k", "y"),
        ("object del O", "y"),
    ] {
        let mut user = user();
        user.enter(
            "c add ORDERS w --pull; kv add B; kv put B k 1; object add O; pub -J orders.new 1",
        );
        let last_ops = |user: &User| user.session.entries().last().unwrap().ops().to_vec();
        user.enter(&format!("{line} --user ada"));
        let before = last_ops(&user);
        let output = user.enter(answer);
        assert!(!output.contains("error") && !output.contains("--user"), "{line}: {output}");
        let after = last_ops(&user);
        let new = after.iter().find(|it| before.iter().all(|old| old.op != it.op)).expect(line);
        assert!(before.iter().all(|old| old.call != new.call), "{line}: {new:?}");
    }
}

#[test]
fn commands_with_a_force_flag_ask_for_confirmation_without_it() {
    let mut user = user();
    user.enter(
        "kv add B --history 5; kv put B k 1; kv put B k 2; object add O; object put O f --text 1
        c add ORDERS w --pull; pub -J orders.new 1 --count 3",
    );
    for line in [
        "kv revert B k 1",
        "kv del B k",
        "kv purge B k",
        "kv compact B",
        "kv del B",
        "object put O ./f --text 2",
        "object del O f",
        "object seal O",
        "object del O",
        "c edit ORDERS w --description x",
        "c pause ORDERS w 1h",
        "c resume ORDERS w",
        "c rm ORDERS w",
        "s edit ORDERS --description x",
        "s rmm ORDERS 2",
        "s gaps ORDERS",
        "s purge ORDERS",
        "s seal ORDERS",
        "s rm ORDERS",
    ] {
        let asked = r#"["Yes", "No"]"#;
        user.follow(&[(line, asked), ("", "Nothing was done.")]);
        let before = user.enter(line);
        assert!(before.ends_with(asked), "{line}: {before}");
        let output = user.enter("y");
        assert!(!output.contains("error") && !output.contains(asked), "{line}: {output}");
        // The text above the question is not printed again.
        let shown = before.rsplit_once("\n? ").map(|(shown, _)| shown);
        assert!(shown.is_none_or(|shown| !output.contains(shown)), "{line}: {output}");
    }
    assert!(user.world.streams().is_empty());
}

#[test]
fn an_edit_shows_its_differences_once_whatever_it_asks() {
    let mut user = user();
    for (n, texts) in [&["", "y"][..], &["-f"], &["--trace", "y"]].into_iter().enumerate() {
        let first = user.session.entries().len();
        user.enter(&format!("s edit --description v{n} {}", texts[0]));
        user.enter("ORDERS");
        for answer in &texts[1..] {
            _ = user.enter(answer);
        }
        let output = user.wait(first);
        assert!(output.contains("ORDERS was updated"), "{output}");
        assert_eq!(output.matches("Differences").count(), 1, "{output}");
    }
}

#[test]
fn add_asks_for_the_essential_settings_and_offers_the_rest() {
    let mut user = user();
    user.follow(&[
        ("nats stream add", "? Stream Name"),
        ("A", "? Subjects"),
        ("", "An answer is required"),
        ("a.> it's", "? Use the defaults"),
        ("", "Subjects: a.>, it's"),
        ("nats stream add B --defaults", "? Subjects"),
        ("b", "Stream B was created"),
        ("nats stream add C --subjects c", "Stream C was created"),
        ("nats stream add D --replicas 3", "? Subjects"),
        ("d", "? Use the defaults"),
        ("n", "? Storage"),
        ("m", "? Retention"),
    ]);
    let outputs: Vec<String> = (0..8).map(|_| user.enter("")).collect();
    assert!(outputs[7].contains("Storage: Memory") && outputs[7].contains("Replicas: 3"));
    user.follow(&[
        ("nats consumer add", "? Select a Stream"),
        ("A", "? Consumer name"),
        ("w", "? Delivery target"),
        ("", "? Use the defaults"),
        ("no", "? Start policy"),
        ("new", "? Ack"),
    ]);
    let outputs: Vec<String> = (0..5).map(|_| user.enter("")).collect();
    assert!(outputs[4].contains("Pull Mode: true") && outputs[4].contains("Deliver Policy: New"));
    user.follow(&[("nats consumer add A v --defaults", "Consumer A > v")]);
}

#[test]
fn a_block_runs_in_order_and_waits_at_a_question() {
    let mut user = user();
    let block = "$ nats sub news\n12:00 Subscribing on news\n$ nats stream purge ORDERS\n? Really\n\
        $ nats pub news \\\n  hello";
    let output = user.enter(block);
    assert!(output.contains("It keeps listening") && output.contains("? Really purge"), "{output}");
    user.follow(&[("y", "Published 5 bytes")]);
    assert!(user.wait(0).contains("[#1] Received on \"news\""));
    user.follow(&[
        ("s info NOPE && pub a 1 || pub a 22", "Not run because the previous command failed."),
        ("s info NOPE && pub a 1 || pub a 22", "Published 2 bytes"),
        ("c add ORDERS w --pull; c next ORDERS w & pub orders.new late", "\nlate"),
        ("s rm ORDERS; pub a 1", "? Really delete Stream ORDERS"),
    ]);
    assert!(user.terminal.cancel(&mut user.session, &user.world));
    assert!(user.wait(0).ends_with("Cancelled. One more command was not run."));
}

#[test]
fn a_file_cannot_double_without_end() {
    let line = format!("echo aaaaaaa > f{}", "; cat f >> f".repeat(22));
    user().follow(&[(&line, "the console can write at most 16 MiB")]);
}

#[test]
fn text_comes_from_pipes_and_goes_to_files() {
    user().follow(&[
        ("echo hi | nats pub a", "Published 3 bytes"),
        (
            "kv add B; echo -n \"-it's\" | kv put B k; kv get B k --raw > v; cat ./v",
            "commands.\n-it's",
        ),
        ("echo 2 >> v && nats pub a < v", "Published 8 bytes"),
        ("object add O; cat v | object put O --name w; object get O w -O x; cat x", "-it's\n2"),
        ("nats stream info ORDERS --json > s.json", "Saved as s.json"),
        ("nats stream add COPY --config s.json --subjects copy", "Replicas: 3"),
        (
            "cat > c.json <<EOF\n{\"durable_name\": \"w\",\n\"ack_policy\": \"all\"}\nEOF",
            "Saved as c.json",
        ),
        ("nats consumer add COPY --config c.json", "Ack Policy: All"),
        ("cat <<EOF\n<\\$JS.API>\nEOF", "<$JS.API>"),
        ("cat <<'EOF'\n<\\$JS.API>\nEOF", "<\\$JS.API>"),
        ("nats stream add X --config v", "invalid configuration in v"),
        ("nats stream add X --config v", "give --config a new name"),
        ("ls", "s.json\nc.json"),
    ]);
}

#[test]
fn a_missing_file_is_asked_for() {
    let mut user = user();
    user.follow(&[
        ("nats stream add --config conf/s.json", "? Drop or choose a file for conf/s.json"),
        ("{\n\"name\": \"S\", \"subjects\": [\"s\"]\n}", "Stream S was created"),
        ("object add O; object put O ~/film.mov", "? Drop or choose"),
        ("", "1.0 MiB"),
        ("object put O ./notes.txt", "? Drop or choose"),
    ]);
    let known = user.session.entries().len();
    user.terminal.give_file(&new_file("other.txt", "123"), &mut user.session, &user.world);
    assert!(user.terminal.question().is_some(), "a file of another name is no answer");
    user.terminal.give_file(&new_file("notes.txt", "12345"), &mut user.session, &user.world);
    let output = user.wait(known);
    assert!(output.contains("O > notes.txt") && output.contains("5 B"), "{output}");
}

#[test]
fn wrappers_filters_and_old_syntax_from_tutorials_are_adapted() {
    user().follow(&[
        (
            "docker compose exec box nats stream ls --names",
            "ORDERS\nThat ran here, without `docker",
        ),
        (
            "nats -s \"$URL\" --nsc x s ls --names | grep O | wc",
            "ORDERS\nThe output is not filtered",
        ),
        ("echo a | grep b", "a\nThe output is not filtered: `grep b` cannot"),
        (
            "watch nats stream info | head",
            "not filtered: `head` cannot run here.\n? Select a Stream",
        ),
        ("1", "Information for Stream ORDERS"),
        ("nats bench a --pub 2 --sub 2", "'bench' is not part of this simulation"),
        ("nats s add A --subjects c --cluster far", "no cluster far here. Leave out --cluster, or"),
        ("nats kv add A --tags ssd", "No server here has the tag ssd."),
        ("nats kv get A b --js-domain far", "There is no JetStream domain far here."),
    ]);
}

#[test]
fn what_needs_a_shell_is_explained_and_sends_nothing() {
    let mut user = user();
    let next_op = |world: &World| world.client(world.process("cli").unwrap()).unwrap().next_op();
    let first = next_op(&user.world);
    user.follow(&[
        ("nats stream ls --json | jq . > a", "Run it without the pipe: `nats stream ls --json`"),
        ("nats pub a \"at $(date)\"", "shell variables"),
        ("nats pub $SUBJECT a", "shell variables"),
        ("export NATS_URL=x", "shell variables"),
        ("for i in 1 2; do\n nats pub a b\ndone", "shell loops, conditions"),
        ("nats stream info <stream>", "<stream> is a placeholder"),
        ("nats server cluster peer-remove <peer ID>", "<peer ID> is a placeholder"),
        ("nats sub [<flags>]", "[<flags>] is a placeholder"),
        ("until nc -z a 1; do\n nats pub a b\ndone", "shell loops, conditions"),
        ("greet() {\n nats pub a b\n}", "and functions"),
        ("nats pub a b -s $(cat url)", "shell variables"),
        ("PID=$! && kill $PID && nats server run || true; echo on", "lists them.\nNot run"),
        ("./setup.sh", "there is no file ./setup.sh here"),
        ("echo y | nats stream rm ORDERS", "reads no input"),
        ("./nats-server -js && docker run nats && echo up", "lists them.\nup"),
        ("curl localhost:8222", "curl cannot run here"),
        ("strem ls", "Did you mean 'nats stream'?"),
    ]);
    assert_eq!(next_op(&user.world), first);
}

#[test]
fn a_line_of_python_is_kept_for_the_tab_program() {
    let mut user = user();
    let python = r#"await kv.put("db.host", b"db-1")"#;
    let connect = "nc = await nats.connect()";
    user.follow(&[(connect, "not Python"), (python, "not Python")]);
    user.enter("steam ls");
    let entries = user.session.entries().iter().filter(|entry| entry.is_python);
    assert_eq!(entries.map(|entry| entry.line.as_str()).collect::<Vec<_>>(), [connect, python]);
}

#[test]
fn sub_reads_a_stream_to_its_end_through_a_consumer_or_directly() {
    user().follow(&[
        (
            "s add LOG --subjects 'log.*' --defaults; pub -J log.a 'line {{Count}}' --count 3",
            "Sequence: 3",
        ),
        ("sub --stream LOG --durable tail", "`nats consumer add LOG tail --pull --defaults`"),
        (
            "c add LOG tail --pull --defaults; sub --stream LOG --durable tail -T",
            "seq: 3 / pending: 0",
        ),
        ("c info LOG tail", "Outstanding Acks: 0"),
        // It has ended, so it does not take the next message.
        ("pub -J log.b late; c info LOG tail", "Unprocessed Messages: 1"),
        ("sub log.b --all -T --raw && echo ended", "late\nended"),
        ("sub log.b -T", "only supported for JetStream"),
        (
            "s rmm LOG 2 -f; sub --stream LOG --direct --count 2",
            "[#2] Received JetStream message (direct): stream: LOG seq 3",
        ),
        ("sub --stream LOG --direct --last", "There are no more messages."),
        ("s edit LOG --no-allow-direct -f; sub --stream LOG --direct", "allow_direct is not set"),
    ]);
}

#[test]
fn the_advice_for_shell_syntax_fits_the_command_in_it() {
    let worker = "app add worker --stream ORDERS --set consumer=mail";
    user().follow(&[
        ("while :; do nats c next ORDERS mail; done", worker),
        (&format!("{worker} && {worker} && echo both"), "both"),
        (
            "for i in 1 2; do nats pub log.a $i; done",
            "`nats pub log.a 'message {{Count}}' --count 10`",
        ),
        ("if nats s info LOG; then echo yes; fi", "by itself: `nats s info LOG`"),
        ("N=$(nats s ls | wc -l)", "Run `nats s ls`"),
        (r"printf '<%s>\n' a b", "<a>\n<b>"),
        (r"printf '%s\n' a b | nats pub log.a --atomic", "one message at a time"),
    ]);
}

#[test]
fn a_script_stops_at_its_first_error_only_after_set_e_and_cannot_run_itself() {
    let mut user = user();
    let lines = "nats kv add one\r\nnats stream info NONE\r\nnats kv add two\r\n";
    user.add_file("strict.sh", format!("\u{feff}#!/bin/sh\r\nset -eu\r\n{lines}").into_bytes());
    user.add_file("loose.sh", format!("{lines}sh loose.sh").into_bytes());
    user.follow(&[
        ("sh strict.sh", "Not run because the previous command failed."),
        ("nats kv ls --names", "one"),
        ("./loose.sh", "sh cannot run here"),
        ("nats kv ls --names", "one\ntwo"),
    ]);
}
