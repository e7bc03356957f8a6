//! NATS message tracing (`Nats-Trace-Dest`) beyond the recorded cases: compressed traces, and those of
//! messages that are too large.

use super::*;
use crate::jetstream::backup::s2;

/// Returns the traces that a subscriber receives for a message.
fn traces(text: String, headers: &[(&str, &str)]) -> Vec<crate::nats::Message> {
    let mut world = one_order();
    let call = |client: &str, call| Input::Call { client: client.to_owned(), call };
    let subscribe = Call::Subscribe { subject: "t".to_owned(), queue: None, max: None };
    world.try_apply_input(&call("audit", subscribe)).unwrap();
    world.run_until(world.now() + Span::secs(1));
    let named = |(name, value): &(&str, &str)| ((*name).to_owned(), (*value).to_owned());
    let headers = [("Nats-Trace-Dest", "t")].iter().chain(headers).map(named).collect();
    let message = Draft { subject: "a".to_owned(), headers, text, ..Draft::default() };
    world.try_apply_input(&call("checkout", Call::Publish { message, count: 1 })).unwrap();
    world.run_until(world.now() + Span::secs(1));
    let audit = world.client(world.process("audit").unwrap()).unwrap();
    let (_, op) = audit.ops().last().unwrap();
    op.received.iter().map(|(_, message)| message.clone()).collect()
}

#[test]
fn a_trace_is_compressed_as_its_sender_asks() {
    for (accepted, encoding) in [("gzip, snappy", "snappy"), ("s2", "snappy"), ("gzip", "identity")]
    {
        let traces = traces("x".to_owned(), &[("Accept-Encoding", accepted)]);
        let [trace] = traces.as_slice() else { panic!("{traces:?}") };
        assert_eq!(trace.header("Content-Encoding"), Some(encoding));
        let text = match encoding {
            "snappy" => {
                assert!(trace.payload.starts_with(b"\xff\x06\0\0sNaPpY"));
                s2::unpack(&trace.payload).unwrap()
            }
            _ => trace.payload.to_vec(),
        };
        assert!(text.starts_with(b"{\"server\":{\"name\":\"n"), "{text:?}");
    }
}

/// The publisher is disconnected, as in nats-server's `maxPayloadViolation`, but the trace is still sent.
#[test]
fn a_message_that_is_too_large_is_traced() {
    let traces = traces("x".repeat(crate::server::MAX_PAYLOAD), &[]);
    let [trace] = traces.as_slice() else { panic!("{traces:?}") };
    assert!(
        trace.text().contains(r#""subj":"a","error":"maximum payload exceeded"}]}"#),
        "{trace:?}"
    );
}
