//! Commands that only tutorials use: connection flags, contexts, templates and raw requests.

use super::*;
use windtunnel_engine::world::ClusterId;

impl TestConsole {
    /// Returns the bodies of the first messages of a stream.
    fn bodies(&mut self, stream: &str) -> Vec<String> {
        let printed = self.assert_output(&format!("nats stream view {stream} --raw"), &[]);
        printed.lines().filter(|line| line.starts_with('#')).map(str::to_owned).collect()
    }
}

#[test]
fn credentials_and_addresses_are_accepted_with_a_note() {
    let mut console = TestConsole::new();
    let note = "There is no authentication or TLS here. Ignored: --user, --password.";
    console.assert_output("nats --user ada --password 's3!' stream ls", &[note, "ORDERS"]);
    console.assert_output("nats server ls --user ada --password x", &[note, "n3"]);
    console.assert_output(
        "nats pub --creds=~/a.creds a b",
        &["Ignored: --creds.", "Published 1 bytes"],
    );
    console.assert_output(
        "nats -s tls://a:b@example.org:4443 rtt",
        &["that address connects to us-east"],
    );
    console.assert_output(
        "nats s ls --context prod",
        &["no context prod, so this runs in us-east", "ORDERS"],
    );
    console.assert_output("nats s ls --trace", &[">>> $JS.API.STREAM.LIST", "<<< {"]);
    assert!(!console.assert_output("nats stream ls", &[]).contains("Ignored"));
}

#[test]
fn a_context_selects_a_region_and_a_domain() {
    let mut console: TestConsole = TestConsole::with_topology(worlds::empty_regions());
    console.assert_output("nats kv add near", &[]);
    console.assert_output(
        "nats context save edge -s nats://eu-west.example.org:4222",
        &["Region: eu-west"],
    );
    assert_eq!(console.session.client(), "cli");
    console.assert_output("nats --context edge kv add far", &[]);
    let mut sees = |line: &str, bucket: &str| {
        let printed = console.assert_output(&format!("{line} kv ls --names"), &[]);
        assert_eq!(printed.lines().last(), Some(bucket), "{line}");
    };
    sees("nats", "near");
    sees("nats -s eu-west", "far");
    sees("nats --js-api-prefix '$JS.eu-west.API'", "far");
    sees("nats --js-api-prefix '$JS.API.'", "near");
    console.assert_output("nats context select edge", &["now run in eu-west, as cli-eu-west"]);
    console.assert_output("nats kv ls", &["far"]);
    console.assert_output("nats ctx ls", &["edge*", "us-east"]);
    console
        .assert_output("nats context add home --js-domain us-east --select", &["Region: eu-west"]);
    console.assert_output("nats kv ls", &["near"]);
    console.assert_output("nats kv ls --no-context", &["far"]);
    console.assert_output("nats context -", &["\"edge\""]);
    console.assert_output("nats context rm edge", &[]);
    let (printed, state) = console.enter("nats context select edge");
    assert_eq!(state, CommandState::Failed);
    assert!(printed.ends_with("available: eu-west, home, us-east"), "{printed}");
    console.assert_output("nats context unselect", &[]);
    assert_eq!(console.session.client(), "cli");
}

#[test]
fn each_message_has_its_own_time_and_random_text() {
    let mut console = TestConsole::new();
    console.assert_output(
        "nats pub -J orders.a '#{{.Count}} {{Unix}}' --count 3 --sleep 2s",
        &["Sequence: 3"],
    );
    console.assert_output("nats pub orders.b '#{{Random 3 5}}' --count 4", &[]);
    console.assert_output("nats pub -J orders.c '#{{ID}}' --count 2", &[]);
    let bodies = console.bodies("ORDERS");
    let time =
        |n: usize| bodies[n - 1].strip_prefix(&format!("#{n} ")).unwrap().parse::<u64>().unwrap();
    assert_eq!([time(2) - time(1), time(3) - time(2)], [2, 2]);
    assert!(bodies[3..7].iter().all(|body| (4..=6).contains(&body.len())), "{bodies:?}");
    assert_eq!(bodies.iter().collect::<std::collections::BTreeSet<_>>().len(), 9, "{bodies:?}");
}

#[test]
fn no_message_of_a_large_count_is_a_duplicate() {
    for function in ["{{Random 8 8}}", "{{ID}}", "{{UnixNano}}", "{{ .Count }}"] {
        for flag in ["-J", ""] {
            let mut console = TestConsole::after(&["nats s add A --subjects 'a.*'"]);
            console.assert_done(&format!(
                "nats pub {flag} 'a.{function}' '#{function}' --count 500 -H 'Nats-Msg-Id:{function}'"
            ));
            console.wait(Span::secs(1));
            console.assert_output(
                "nats s info A --json",
                &[r#""messages": 500,"#, r#""num_subjects": 500,"#],
            );
            let bodies = console.bodies("A");
            assert_ne!(bodies[0], bodies[1]);
        }
    }
}

#[test]
fn random_text_counts_towards_the_limits_of_a_command() {
    let mut console = TestConsole::new();
    console.assert_fails("nats pub a '{{Random 1 100000}}' --count 10000", "at most 64 MiB");
    console.assert_fails("nats pub 'a.{{Random 1 5000}}' x --count 100", "4096");
}

#[test]
fn a_placeholder_is_stored_as_typed_in_a_key_and_if_it_is_escaped() {
    let mut console = TestConsole::after(&["nats kv add b", "nats kv put b k '{{Count}}'"]);
    console.assert_output("nats kv get b k --raw", &["{{Count}}"]);
    console.assert_done(r#"nats pub -J orders.a '#{{"{{"}}Count}} {{Count}}'"#);
    assert_eq!(console.bodies("ORDERS"), ["#{{Count}} 1"]);
}

#[test]
fn a_slow_publisher_goes_on_for_longer_than_its_client_remembers() {
    let mut console = TestConsole::new();
    console.assert_output("nats s add A --subjects a --max-msgs 2", &[]);
    console.assert_output(
        "nats pub a '#{{Count}}' --count 520 --sleep 1ms",
        &["Published 520 messages"],
    );
    console.wait(Span::millis(10));
    assert_eq!(console.bodies("A"), ["#519", "#520"]);
}

#[test]
fn a_reply_can_echo_parts_of_the_subject() {
    let mut console = TestConsole::new();
    console.assert_output(
        r#"checkout> nats reply 'ask.*' --command "echo 'for {{1}}:' {{Request}}""#,
        &[],
    );
    console.wait(Span::millis(50));
    console.assert_output("nats req ask.ada 7", &["for ada: 7"]);
    console.assert_fails("nats reply ask --command 'curl example.org'", "only echo");
}

#[test]
fn a_reply_has_templates_too() {
    let mut console = TestConsole::new();
    console.assert_output("checkout> nats reply ask 'no. {{Count}} for {{.Request}}'", &[]);
    console.wait(Span::millis(50));
    console.assert_output("nats req ask 'q{{Count}}' --count 2", &["no. 0 for q1", "no. 1 for q2"]);
}

#[test]
fn a_raw_pull_request_prints_the_message_and_does_not_acknowledge_it() {
    let mut console = TestConsole::new();
    console.assert_output("nats pub -J orders.new 'parcel {{Count}}' --count 3", &[]);
    console.assert_output("nats consumer add ORDERS packer --pull --defaults", &[]);
    let pull = "nats req '$JS.API.CONSUMER.MSG.NEXT.ORDERS.packer'";
    assert!(console.assert_output(&format!("{pull} ''"), &[]).ends_with("parcel 1"));
    console.assert_output(&format!("{pull} 2 --replies 2"), &["parcel 2", "parcel 3"]);
    console.assert_output("nats consumer info ORDERS packer", &["Outstanding Acks: 3"]);
    console.assert_output(
        "nats consumer reset ORDERS packer --sequence 2 -f",
        &["Unprocessed Messages: 2"],
    );
}

#[test]
fn each_reply_has_its_own_round_trip_time() {
    let mut console = TestConsole::new();
    console.assert_output("nats consumer add ORDERS packer --pull --defaults", &[]);
    console.assert_output("nats pub -J orders.new parcel", &[]);
    let pull = "nats req '$JS.API.CONSUMER.MSG.NEXT.ORDERS.packer' 2 --replies 2 --timeout 2s";
    let output = console.assert_output(pull, &["Received with rtt"]);
    assert!(!output.contains("rtt 2s"), "the reply came long before the timeout: {output}");
}

#[test]
fn the_meta_leader_steps_down() {
    let mut console = TestConsole::new();
    let leader = |console: &TestConsole| {
        let leader = console.world.meta_group(ClusterId(0)).and_then(|group| group.leader);
        console.world.short_name(leader.expect("a meta leader")).to_owned()
    };
    let first = leader(&console);
    let printed = console.assert_output(
        "nats server cluster step-down",
        &[&format!("step down of \"{first}\" in a 3 peer")],
    );
    assert!(
        printed.ends_with(&format!("New leader elected \"{}\"", leader(&console))),
        "{printed}"
    );
    console.wait(Span::secs(2));
    assert_ne!(leader(&console), first);
    console.assert_output(&format!("nats server raft sd --host {first}"), &[]);
    console.wait(Span::secs(2));
    assert_eq!(leader(&console), first);
    assert_eq!(
        console.enter(&format!("nats server raft sd --host {first}")).1,
        CommandState::Failed
    );
    for server in ["n1", "n2"] {
        console.assert_output(&format!("fault take-over {server} ORDERS"), &[]);
        console.wait(Span::secs(2));
        console.assert_output("nats stream info ORDERS", &[&format!("Leader: {server}")]);
    }
    assert_eq!(leader(&console), first);
}

#[test]
fn smaller_commands_and_flags_work() {
    let mut console = TestConsole::new();
    console.assert_output("nats server mapping 'a.*.*' 'b.{{wildcard(2)}}' a.x.y", &["b.y"]);
    console.assert_output("nats server info", &["Server information for n2"]);
    console.assert_output(
        "nats s add F --subjects f --allow-fast --defaults -j",
        &["\"allow_batched\": true"],
    );
    console
        .assert_output("nats c add F c --prioritized-groups g --defaults -j", &["\"prioritized\""]);
    console.assert_output("nats pub -J f secret", &[]);
    console.assert_output("nats sub f --all --count 1 -t --subjects-only", &[]);
    console.wait(Span::secs(1));
    let lines = console.last_output().lines;
    assert!(lines.last().unwrap().text.starts_with("[#1] @ Jan  5 09:00:"), "{lines:?}");
}
