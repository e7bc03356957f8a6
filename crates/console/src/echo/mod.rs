//! Shows a click on the page as a line of the console, so that learners see the command.

mod bucket;
mod fault;
mod line_builder;

use windtunnel_engine::client::{Answer, Call, Deliver};
use windtunnel_engine::nats::time::go_duration;
use windtunnel_engine::world::Input;
use windtunnel_samples::shell;

use bucket::{add_kv_command, add_object_command};
use fault::change_line;
pub use line_builder::LineBuilder;

/// Returns the line that would do the same as an input, if there is one. It names the client that acts.
///
/// Faults, link changes and apps are Windtunnel's own commands. There is no line for an answer to a message
/// that another operation received: it is typed as `answer`, which finds the operation by itself.
pub(crate) fn echo(input: &Input) -> Option<String> {
    match input {
        Input::Call { client, call } => {
            Some(format!("{}> {}", shell::quote(client), call_line(call)?))
        }
        _ => change_line(input),
    }
}

fn call_line(call: &Call) -> Option<String> {
    let mut words = LineBuilder::new("nats");
    match call {
        Call::Publish { message, count } => {
            words.add("pub").message(message);
            words.optional_flag("--reply", message.reply.as_deref());
            words.count(u64::from(*count), 1);
        }
        Call::JsPublish { message, count, timeout, .. } => {
            words.add("pub").message(message);
            words.count(u64::from(*count), 1).add("-J");
            if let Some(timeout) = timeout {
                words.flag("--timeout", &go_duration(timeout.0));
            }
        }
        Call::Request { message, replies, timeout } => {
            words.add("request").message(message).timeout(*timeout);
            if *replies != 1 {
                // The CLI writes "any number of replies" as 0.
                let replies = if *replies == u32::MAX { 0 } else { *replies };
                words.flag("--replies", &replies.to_string());
            }
        }
        Call::Api { subject, body } => return Some(api_line(subject, body)),
        Call::Subscribe { subject, queue, max } => {
            words.add("sub").arg(subject).optional_flag("--queue", queue.as_deref());
            words.count(max.unwrap_or(0), 0);
        }
        Call::Reply { subject, queue, body, max } => {
            words.add("reply").arg(subject).optional_flag("--queue", queue.as_deref());
            words.optional_arg(body.as_deref()).count(max.unwrap_or(0), 0);
        }
        Call::Next { stream, consumer, batch, answer, expires, .. } => {
            words.add("consumer").add("next").arg(stream).arg(consumer);
            if let Some(expires) = expires {
                words.timeout(*expires);
            }
            match answer {
                Some(Answer::Ack) => {}
                Some(Answer::Nak { .. }) => drop(words.add("--nak")),
                Some(Answer::Term { .. }) => drop(words.add("--term")),
                Some(Answer::InProgress) | None => drop(words.add("--no-ack")),
            }
            words.count(u64::from(*batch), 1);
        }
        Call::Consume { stream, consumer, answer, .. } => {
            words.add("consumer").add("sub").arg(stream).arg(consumer.as_deref()?);
            if answer.is_none() {
                words.add("--no-ack");
            }
        }
        Call::Ordered { stream, filters, deliver, max, .. } => {
            words.add("sub");
            match filters.as_slice() {
                [] => {}
                [filter] => drop(words.arg(filter)),
                _ => return None,
            }
            words.flag("--stream", stream);
            match deliver {
                Deliver::All => words.add("--all"),
                Deliver::New => words.add("--new"),
                Deliver::Last => words.add("--last"),
                Deliver::LastPerSubject => words.add("--last-per-subject"),
                Deliver::Sequence(seq) => words.flag("--start-sequence", &seq.to_string()),
            };
            words.count(max.unwrap_or(0), 0);
        }
        Call::Backup { stream, directory, consumers, .. } => {
            words.add("stream").add("backup").arg(stream).arg(directory);
            if !consumers {
                words.add("--no-consumers");
            }
        }
        Call::Restore { directory, change, .. } => {
            if change.keys().any(|field| field != "num_replicas") {
                return None;
            }
            let replicas = change.get("num_replicas").map(ToString::to_string);
            words.add("stream").add("restore").arg(directory);
            words.optional_flag("--replicas", replicas.as_deref());
        }
        Call::Flush => drop(words.add("rtt")),
        Call::Kv(op) => add_kv_command(&mut words, op)?,
        Call::Object(op) => add_object_command(&mut words, op)?,
        Call::Upload(_) | Call::Answer { .. } | Call::Cancel { .. } => return None,
    }
    words.optional_flag("--js-domain", call.domain());
    Some(words.build())
}

/// Returns a call to the API as its command if there is a simple one, else as a request.
fn api_line(subject: &str, body: &str) -> String {
    let tokens: Vec<&str> =
        subject.strip_prefix("$JS.API.").map(|rest| rest.split('.').collect()).unwrap_or_default();
    let nats = |command: &str| LineBuilder::new(&format!("nats {command}"));
    match tokens.as_slice() {
        ["STREAM", "INFO", stream] if body.is_empty() => nats("stream info").arg(stream).build(),
        ["STREAM", "DELETE", stream] => nats("stream rm").arg(stream).add("-f").build(),
        ["STREAM", "PURGE", stream] if body.is_empty() => {
            nats("stream purge").arg(stream).add("-f").build()
        }
        ["STREAM", "MSG", "DELETE", stream] => {
            let body = serde_json::from_str::<serde_json::Value>(body).ok();
            let seq = body.and_then(|body| Some(body.get("seq")?.to_string()));
            nats("stream rmm").arg(stream).optional_arg(seq.as_deref()).add("-f").build()
        }
        ["STREAM", "LEADER", "STEPDOWN", stream] if body.is_empty() => {
            nats("stream cluster step-down").arg(stream).build()
        }
        ["CONSUMER", "INFO", stream, name] => nats("consumer info").arg(stream).arg(name).build(),
        ["CONSUMER", "DELETE", stream, name] => {
            nats("consumer rm").arg(stream).arg(name).add("-f").build()
        }
        ["CONSUMER", "LEADER", "STEPDOWN", stream, name] if body.is_empty() => {
            nats("consumer cluster step-down").arg(stream).arg(name).build()
        }
        _ => nats("request").template_arg(subject).template_arg(body).build(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Parsed, WorldChange, parse};
    use windtunnel_engine::client::Draft;
    use windtunnel_engine::client::kv::{Op, OpKind};

    fn echoed(call: Call) -> Option<String> {
        echo(&Input::Call { client: "checkout".to_owned(), call })
    }

    #[test]
    fn a_click_reads_as_a_command() {
        let message = Draft {
            subject: "orders.new".to_owned(),
            headers: vec![("A".to_owned(), "it's".to_owned())],
            text: "{\"id\":{{Count}}}".to_owned(),
            ..Draft::default()
        };
        let orders = || "orders.*".to_owned();
        for (call, line) in [
            (
                Call::JsPublish { message: message.clone(), count: 2, retries: 2, timeout: None },
                r#"checkout> nats pub orders.new '{"id":{{Count}}}' -H 'A:it'\''s' --count 2 -J"#,
            ),
            (
                Call::Publish { message: Draft { headers: Vec::new(), ..message }, count: 1 },
                r#"checkout> nats pub orders.new '{"id":{{Count}}}'"#,
            ),
            (
                Call::Subscribe { subject: orders(), queue: Some("q".to_owned()), max: None },
                "checkout> nats sub 'orders.*' --queue q",
            ),
            (
                Call::Reply {
                    subject: orders(),
                    queue: None,
                    body: Some("ok".to_owned()),
                    max: Some(2),
                },
                "checkout> nats reply 'orders.*' ok --count 2",
            ),
            (
                Call::Api { subject: "$JS.API.STREAM.INFO.ORDERS".to_owned(), body: String::new() },
                "checkout> nats stream info ORDERS",
            ),
            (
                Call::Api {
                    subject: "$JS.API.STREAM.MSG.DELETE.ORDERS".to_owned(),
                    body: r#"{"seq":2}"#.to_owned(),
                },
                "checkout> nats stream rmm ORDERS 2 -f",
            ),
            (
                Call::Api { subject: "$JS.API.STREAM.NAMES".to_owned(), body: "{}".to_owned() },
                "checkout> nats request '$JS.API.STREAM.NAMES' '{}'",
            ),
            (
                Call::Ordered {
                    stream: "ORDERS".to_owned(),
                    filters: vec![orders()],
                    deliver: Deliver::New,
                    pull: false,
                    how: None,
                    domain: None,
                    max: None,
                },
                "checkout> nats sub 'orders.*' --stream ORDERS --new",
            ),
            (
                Call::Kv(Box::new(
                    Op::key(OpKind::Update, "config", "db").value("a b").revision(3),
                )),
                "checkout> nats kv update config db 'a b' 3",
            ),
            (Call::Kv(Box::new(Op::new(OpKind::Add, "config"))), "checkout> nats kv add config"),
        ] {
            assert_eq!(echoed(call).as_deref(), Some(line));
            assert!(matches!(parse(line), Ok(Parsed::Run(_))), "{line}: {:?}", parse(line).err());
        }
        let cancel = Call::Cancel { op: windtunnel_engine::client::OpId(1) };
        assert_eq!(echoed(cancel), None);
        for line in [
            "fault restart us-east/n1",
            "fault resume checkout",
            "fault heal us-east/n1 us-east/n2",
            "fault heal all",
            "fault remove checkout",
        ] {
            let Ok(Parsed::Run(read)) = parse(line) else { panic!("{line}") };
            let Some(Ok(WorldChange::Input(input))) = WorldChange::read(&read) else {
                panic!("{line}")
            };
            assert_eq!(echo(&input).as_deref(), Some(line));
        }
    }
}
