//! Mirrors and sources, created and shown with the commands of the real CLI.

use super::*;
use windtunnel_engine::world::{ClientSpec, Cluster, ClusterLink, Role, Topology};
use windtunnel_samples::{self as samples, Language};

/// Returns two regions with their own domains, joined by a leaf link; the console is in the first.
pub(super) fn two_regions() -> TestConsole {
    let region = |name: &str, server: &str| {
        let topology = Topology::single(name, &[server]);
        Cluster { domain: Some(name.to_owned()), ..topology.clusters[0].clone() }
    };
    let mut topology = Topology::single("us", &["n1"]);
    topology.clusters = vec![region("us", "n1"), region("eu", "n2")];
    topology.links = vec![ClusterLink::leaf("eu", "us")];
    topology.clients = vec![ClientSpec::new("cli", "us", Role::Console)];
    let mut console: TestConsole = TestConsole::with_topology(topology);
    console.wait(Span::secs(2));
    console
}

#[test]
fn a_mirror_of_another_domain_is_made_and_looked_at() {
    let mut console = two_regions();
    console.enter("nats stream add ORDERS --subjects 'orders.>'");
    console.enter("nats pub orders.us.new hello --count 3 -J");
    let line = r#"nats stream add COPY --domain eu --mirror '{"name":"ORDERS","domain":"us"}'"#;
    console.assert_output(line, &["Stream COPY was created", "ORDERS, API Prefix: $JS.us.API"]);
    console.enter("nats rtt");
    console.wait(Span::secs(1));
    console.assert_output(
        "nats stream info COPY --domain eu",
        &["Mirror Information:", "Stream Name: ORDERS", "Lag: 0", "Messages: 3"],
    );
    console.assert_output(
        "nats stream report --domain eu",
        &["Replication Report", "│ Mirror │ $JS.us.API"],
    );
    let line = concat!(
        r#"nats stream add PART --source '{"name":"ORDERS","subject_transforms":["#,
        r#"{"src":"orders.us.>","dest":"part.>"}],"opt_start_seq":2}'"#
    );
    console.assert_output(line, &["ORDERS, Start Seq: 2"]);
    console.wait(Span::secs(1));
    console.assert_output(
        "nats stream info PART",
        &["Source Information:", "orders.us.> to part.>", "Messages: 2", "Last Seen:"],
    );
    console.assert_output("nats stream get PART 1", &["part.new"]);
    // A mirror has no subjects, so no stream captures a message published to its name.
    console.assert_fails("nats pub COPY x -J --domain eu", "no responders");
}

#[test]
fn a_mirror_is_promoted() {
    let mut console = two_regions();
    console.enter("nats stream add ORDERS --subjects 'orders.>'");
    console.enter("nats stream add COPY --mirror ORDERS");
    console.enter("nats pub orders.us.new hello -J");
    console.wait(Span::secs(1));
    let (output, _) = console.enter("nats stream edit COPY --no-mirror --subjects copies -f");
    assert!(!output.contains("Mirror Information:") && output.contains("Messages: 1"), "{output}");
    console.assert_output("nats pub copies x -J", &["Stored in Stream: COPY Sequence: 2"]);
}

#[test]
fn code_names_the_region_that_it_is_for() {
    let mut console = two_regions();
    for (line, region) in [
        ("nats stream add ORDERS --subjects 'orders.>' --domain eu", "eu"),
        ("nats kv add config --domain eu", "eu"),
        ("nats kv add config", "us"),
    ] {
        console.enter(line);
        let code = samples::latest(&console.world).expect(line);
        let program = code.program(Language::Python);
        assert!(
            program.contains(&format!("    # Use the address of a server in {region}.\n")),
            "{program}"
        );
        let command = code.text_within(Language::Cli, usize::MAX);
        assert_eq!(command.contains("--js-domain eu"), region == "eu", "{command}");
        // What is shown can be typed.
        assert_eq!(console.enter(command.trim()).1, CommandState::Done, "{command}");
    }
}
