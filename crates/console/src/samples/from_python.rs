//! Python typed as a command: finds the call in the table and returns the command beside it.

use serde_json::Value as Json;

use super::calls::consumer::ACK;
use super::calls::{ALL, Call};
use super::code::Code;
use super::config;
use super::language::Language;
use super::value::Value;

/// Returns whether a line is Python, with the command for the call in it, if the table has one. Unknown names
/// are in capitals.
pub(crate) fn as_command(line: &str) -> Option<Option<String>> {
    let line = line.trim();
    let keywords = [
        "await ", "async ", "import ", "from ", "print(", "for ", "with ", "def ", "try:",
        "except", "return ", "if ", "while ",
    ];
    let mut calls = line.match_indices('(').filter_map(|(at, _)| called(line, at));
    let call = calls.find(|(object, _, _)| ["js", "nc", "kv", "obj", "self"].contains(object));
    let call = call.or_else(|| line.match_indices('(').find_map(|(at, _)| called(line, at)));
    let assigns = line
        .split_once(" = ")
        .is_some_and(|(name, value)| !name.contains(' ') && value.contains('('));
    let is_python = call.is_some() || assigns || keywords.iter().any(|word| line.starts_with(word));
    is_python.then(|| {
        let (object, mut method, arguments) = call?;
        let mut arguments = split(arguments);
        if object == "msg" {
            return answer(method, &arguments);
        }
        let made;
        if object == "js" && method.ends_with("subscribe") {
            made = consumer_of(&arguments)?;
            (method, arguments) = ("add_consumer", split(&made));
        }
        let mark = format!(".{method}(");
        // Of the rows with this call, the one in which it comes last; of the same object, if possible.
        let mut best: Option<((bool, usize), String)> = None;
        for row in ALL.iter().flat_map(|rows| rows.iter()) {
            let Some((before, after)) = row.cells.of(Language::Python).split_once(&mark) else {
                continue;
            };
            let is_other = !plain(before).ends_with(object);
            // `js.subscribe` is not `nc.subscribe`.
            if is_other && ["js", "nc"].contains(&object) {
                continue;
            }
            let order = (is_other, after.matches("await ").count());
            if best.as_ref().is_none_or(|(least, _)| order < *least)
                && let Some(command) = command(row, &split(after), &arguments)
            {
                best = Some((order, command));
            }
        }
        best.map(|(_, command)| command)
    })
}

/// Returns the command that answers a message as this method does.
fn answer(method: &str, arguments: &[&str]) -> Option<String> {
    let word = match method {
        "ack" | "ack_sync" => "ack",
        "nak" | "term" => method,
        "in_progress" => "progress",
        _ => return None,
    };
    let delay = arguments.first().filter(|_| method == "nak");
    let delay = delay.and_then(|argument| literal(named(argument).1)).filter(Json::is_number);
    Some(match delay {
        Some(seconds) => {
            format!("answer nak --delay {seconds}s")
        }
        None => format!("answer {word}"),
    })
}

/// Returns the arguments that create the same consumer as a subscription with these ones. If queue and
/// durable differ, the subscription fails.
fn consumer_of(arguments: &[&str]) -> Option<String> {
    let value = |wanted: &str, place: usize| {
        let mut all = arguments.iter().enumerate().map(|(n, argument)| (n, named(argument)));
        let found = all.find(|(n, (name, _))| *name == wanted || name.is_empty() && *n == place);
        found.map(|(_, (_, value))| value)
    };
    let queue = value("queue", 1);
    let durable = value("durable", 1);
    let name = durable.or(queue).unwrap_or("name");
    let subject = value("subject", 0).unwrap_or("subject");
    (queue.unwrap_or(name) == name)
        .then(|| format!("stream, durable_name={name}, filter_subject={subject})"))
}

/// Returns the object, the method and the arguments of the call whose bracket is here.
fn called(line: &str, at: usize) -> Option<(&str, &str, &str)> {
    let (before, after) = line.split_at_checked(at)?;
    let is_name = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let (rest, method) = before.rsplit_once('.')?;
    let begin = rest.rfind(|c: char| !is_name(c)).map_or(0, |at| at + 1);
    let object = rest.get(begin..).filter(|object| !object.is_empty())?;
    let is_method = !method.is_empty() && method.chars().all(is_name);
    is_method.then(|| (object, method, after.get(1..).unwrap_or_default()))
}

/// Splits arguments at their commas, up to the closing bracket.
fn split(arguments: &str) -> Vec<&str> {
    let mut depth = 0_u32;
    let mut quote = None;
    let mut begin = 0;
    let mut found = Vec::new();
    for (at, letter) in arguments.char_indices() {
        let mut end = || {
            let argument = arguments.get(begin..at).unwrap_or_default().trim();
            found.extend(Some(argument).filter(|argument| !argument.is_empty()));
            begin = at + 1;
        };
        match (letter, quote) {
            (_, Some(open)) if letter == open => quote = None,
            (_, Some(_)) => {}
            ('"' | '\'', None) => quote = Some(letter),
            ('(' | '[' | '{', None) => depth += 1,
            (')' | ']' | '}', None) if depth > 0 => depth -= 1,
            (')', None) => {
                end();
                break;
            }
            (',', None) if depth == 0 => end(),
            _ => {}
        }
    }
    found
}

/// Returns a text of a template up to the first part that can be left out.
fn plain(text: &str) -> &str {
    text.split('~').next().unwrap_or_default()
}

/// Returns an argument's name, if it has one, and its value.
fn named(argument: &str) -> (&str, &str) {
    match argument.split_once('=') {
        Some((name, value)) if !name.contains(['"', '\'', '(']) => (name.trim(), value.trim()),
        _ => ("", argument),
    }
}

/// Returns the command of a row with these arguments, unless one of them would get lost. `own` are the
/// arguments in the row.
fn command(row: &'static Call, own: &[&'static str], arguments: &[&str]) -> Option<String> {
    let cli = row.cells.of(Language::Cli).lines().last()?;
    let mut values = Vec::new();
    let mut fields = Vec::new();
    for (place, argument) in arguments.iter().enumerate() {
        let (name, value) = named(argument);
        let wanted = match name {
            // By its place only if the row has it there without a name: others may stand before it.
            "" => own.get(place).filter(|own| named(plain(own)).0.is_empty()),
            _ => own.iter().find(|own| named(own).0 == name),
        };
        let wanted = wanted.map(|own| named(plain(own)).1);
        match (wanted.map(|wanted| wanted.strip_prefix('$')), literal(value)) {
            (None, Some(json)) if cli.contains("$fields") => {
                fields.push(config::named(config::of_command(cli), name, &json)?);
            }
            (Some(Some(_)), Some(Json::Bool(false))) => {}
            (Some(Some("ttl")), Some(seconds)) => {
                let nanos = seconds.as_i64()?.saturating_mul(1_000_000_000);
                values.push(("ttl", Value::Span(nanos)));
            }
            (Some(Some(hole)), Some(Json::String(text))) => {
                values.push((hole, Value::Text(text)));
            }
            (Some(Some(hole)), Some(json)) => {
                values.push((hole, Value::Text(json.to_string())));
            }
            // The name of a variable.
            (Some(Some(hole)), None) if !value.contains(['=', '"', '\'']) => {
                values.push((hole, Value::Text(hole.to_ascii_uppercase())));
            }
            // A time to wait, or the like.
            (Some(None), _) if wanted == Some(value) || name == "timeout" => {}
            _ => return None,
        }
    }
    values.push(("fields", Value::Fields(fields)));
    let code = Code { answer: Some(&ACK), ..Code::new(row, values) };
    Some(code.text_within(Language::Cli, usize::MAX).lines().last()?.to_owned())
}

/// Returns a text, a number or a list of them as JSON; nothing for anything else. A text may be formatted,
/// and encoded.
fn literal(text: &str) -> Option<Json> {
    let inner = text.strip_prefix(['b', 'f']).filter(|text| text.starts_with(['"', '\'']));
    let text = inner.unwrap_or(text);
    let formatted = [" % ", ".encode(", ".format("].iter().filter_map(|after| {
        let (text, _) = text.split_once(after)?;
        text.ends_with(['"', '\'']).then_some(text)
    });
    let text = formatted.min_by_key(|text| text.len()).unwrap_or(text);
    match text {
        "True" => Some(Json::Bool(true)),
        "False" => Some(Json::Bool(false)),
        // `RetentionPolicy.WORK_QUEUE` is `workqueue` in a configuration.
        _ if text.contains("Policy.") || text.contains("StorageType.") => {
            let (_, word) = text.split_once('.')?;
            Some(Json::String(word.replace("WORK_QUEUE", "WORKQUEUE").to_ascii_lowercase()))
        }
        _ if text.contains('"') => serde_json::from_str::<serde_json::Value>(text).ok(),
        _ => serde_json::from_str::<serde_json::Value>(&text.replace('\'', "\"")).ok(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_python_call_has_a_command() {
        for (python, command) in [
            ("await kv.put(\"db.host\", b\"localhost\")", "nats kv put BUCKET db.host localhost"),
            ("ack = await js.publish('orders.new', b'a b')", "nats pub -J orders.new 'a b'"),
            (
                "kv = await js.create_key_value(bucket=\"config\", history=5, ttl=3600)",
                "nats kv add config --history 5 --ttl 1h0m0s",
            ),
            (
                "await js.add_stream(name=\"TASKS\", subjects=[\"tasks.>\"])",
                "nats stream add TASKS --subjects 'tasks.>' --defaults",
            ),
            (
                "await js.add_stream(name=\"T\", subjects=[\"t\"], retention=RetentionPolicy.WORK_QUEUE)",
                "nats stream add T --subjects t --retention work --defaults",
            ),
            ("js.stream_info(name)", "nats stream info STREAM"),
            ("await store.get_info(\"logo.png\")", "nats object info BUCKET logo.png"),
            ("await obj.get(\"a\")", "nats object get BUCKET a"),
            (
                "await js.publish(\"tasks.resize\", b\"picture %d\" % number)",
                "nats pub -J tasks.resize 'picture %d'",
            ),
            ("await js.publish(\"a\", f\"{n}\".encode())", "nats pub -J a '{n}'"),
            (
                "await js.subscribe(\"tasks.>\", queue=\"workers\", cb=worker(name), manual_ack=True)",
                "nats consumer add STREAM workers --pull --filter 'tasks.>' --defaults",
            ),
            ("await kv.get(\"a\", revision=3)", "nats kv get BUCKET a --revision 3"),
            ("await kv.get(\"a\", revision=old)", "nats kv get BUCKET a --revision REVISION"),
            (
                "await nc.subscribe(\"orders.>\", queue=\"workers\")",
                "nats sub 'orders.>' --queue workers",
            ),
            ("await js.get_msg(\"ORDERS\", 3)", "nats stream get ORDERS 3"),
            ("await js.get_last_msg(\"ORDERS\", \"a\")", "nats stream get ORDERS --last-for a"),
            ("await kv.purge(\"a\", msg_ttl=5)", "nats kv purge BUCKET a --ttl 5s --force"),
            ("await kv.watch(\"a\", include_history=False)", "nats kv watch BUCKET a"),
            ("await msg.ack()", "answer ack"),
            ("await msg.ack_sync(timeout=1)", "answer ack"),
            ("await msg.nak(delay=5)", "answer nak --delay 5s"),
            ("await msg.nak(delay=wait)", "answer nak"),
            (
                "sub = await js.pull_subscribe(\"tasks.>\", \"workers\")",
                "nats consumer add STREAM workers --pull --filter 'tasks.>' --defaults",
            ),
        ] {
            assert_eq!(as_command(python).flatten().as_deref(), Some(command), "{python}");
        }
    }

    #[test]
    fn python_without_a_known_call_is_still_python() {
        for line in ["import nats", "config = ConsumerConfig(ack_wait=2)", "try:"] {
            assert_eq!(as_command(line), Some(None), "{line}");
        }
        assert_eq!(as_command("await nc.quit()"), Some(None));
        assert_eq!(as_command("steam ls"), None);
        assert_eq!(as_command("pub orders.new (x)"), None);
        for broken in ["a.b(", "a.b(\"", "a.b('x', (", ".(", "é.é(é", "a.b(=,=)"] {
            let _ = as_command(broken);
        }
    }
}
