//! `nats trace`: in one cluster, over a leaf link, and with a server that cannot report.

use super::mirrors::two_regions;
use super::*;
use windtunnel_engine::client::{Call, Draft};
use windtunnel_engine::world::{ClusterId, Input};

/// Returns the output without the IDs of connections.
fn traced(console: &mut TestConsole, line: &str) -> String {
    let output = console.assert_done(line);
    let mut text = String::new();
    for part in output.split_inclusive("id:") {
        text.push_str(part.trim_start_matches(|c: char| c.is_ascii_digit()));
    }
    text
}

#[test]
fn the_path_of_a_message_is_printed_as_by_the_cli() {
    let mut console = TestConsole::new();
    let expected = r#"Tracing message route to subject orders.new

Client "cli" cid: cluster:"us-east" server:"n2" version:"2.15.1"
--J JetStream action:"stored" stream:"ORDERS" subject:"orders.new"
--> Router "n3" rid:
    Router "n2" rid: server:"n3" version:"2.15.1"
    --C Client "audit" cid: subject:"orders.*"

Legend: Client: --C Router: --> Gateway: ==> Leafnode: ~~> JetStream: --J Error: --X

Egress Count:

     Client: 1
     Router: 1
  JetStream: 1
The message was only traced. To deliver it as well, add --deliver."#;
    assert_eq!(traced(&mut console, "nats trace orders.new hello"), expected);
    let stored = |console: &TestConsole| {
        console.world.stream(ClusterId(0), "ORDERS").unwrap().best().unwrap().stream.store().len()
    };
    let before = stored(&console);
    let output = traced(
        &mut console,
        "nats trace orders.new hello --deliver -T -H Nats-Expected-Stream:ORDERS",
    );
    assert!(output.contains("orders.new with delivery to the final destination\n"), "{output}");
    assert!(
        output.contains("\n[0s] --> Router \"n3\" rid:\n    [500µs] Router \"n2\""),
        "{output}"
    );
    assert!(!output.contains("only traced"), "{output}");
    assert_eq!(stored(&console), before + 1);
}

#[test]
fn a_message_that_goes_nowhere_says_so() {
    let mut console = TestConsole::new();
    let output = traced(&mut console, "nats trace nobody");
    assert!(output.contains("version:\"2.15.1\"\n--X No active interest\n\nLegend"), "{output}");
    let output = traced(&mut console, "nats trace orders.new -H Nats-Expected-Last-Sequence:7777");
    assert!(
        output.contains("--J JetStream action:\"refused\" stream:\"ORDERS\"\n--X Error: last seq"),
        "{output}"
    );
}

#[test]
fn a_message_is_followed_to_another_region() {
    let mut console = two_regions();
    console.enter("nats stream add COPY --domain eu --subjects 'copy.*'");
    console.wait(Span::secs(1));
    let expected = r#"server:"n1" version:"2.15.1"
~~> Leafnode "n2" lid:
    Leafnode "n1" lid: server:"n2" version:"2.15.1"
    --J JetStream action:"stored" stream:"COPY" subject:"copy.a"
"#;
    let output = traced(&mut console, "nats trace copy.a");
    assert!(output.contains(expected), "{output}");
    let output = traced(&mut console, "nats trace '$JS.eu.API.INFO'");
    let service = r#"
        Mapping subject:"$JS.API.INFO"
        Service Import from:"$JS.API.INFO" to:"$JS.API.INFO" account:"$SYS"
"#;
    assert!(output.contains(service), "{output}");
}

/// A silent server is waited for no longer than --timeout.
#[test]
fn servers_that_send_no_trace_are_named() {
    let mut console = TestConsole::after(&["fault pause us-east/n3"]);
    let before = console.world.now();
    let output = traced(&mut console, "nats trace orders.new --timeout 2s");
    assert!(output.contains("\nn3 has not reported what it did with the message.\n"), "{output}");
    let took = console.world.now().since(before);
    assert!(Span::secs(2) < took && took < Span::secs(4), "{took:?}");
}

/// Any client can publish to the subject of the traces.
#[test]
fn forged_traces_do_no_harm() {
    let mut console = TestConsole::new();
    let inbox = format!("{}{}", crate::TRACE_INBOX_PREFIX, console.world.now().nanos());
    console.start("nats trace orders.new");
    let TestConsole { world, session, .. } = &mut console;
    let cyclic = r#"{"request":{"header":{"Nats-Trace-Hop":["1"]}},
        "events":[{"type":"eg","kind":1,"hop":"1"},{"type":"eg","kind":77,"hop":"1"}]}"#;
    let first_hop = r#"{"events":[{"type":"eg","kind":1,"hop":"1"},{"type":"in","cid":-1},3]}"#;
    for text in [cyclic, first_hop, "{}", "[]", "x"] {
        let message = Draft { subject: inbox.clone(), text: text.to_owned(), ..Draft::default() };
        let call = Call::Publish { message, count: 1 };
        world.try_apply_input(&Input::Call { client: "checkout".to_owned(), call }).unwrap();
    }
    session.run(world, Span::secs(30));
    let output = session.render(session.entries().last().unwrap(), world);
    assert_eq!(output.state, CommandState::Done, "{:?}", output.lines);
}
