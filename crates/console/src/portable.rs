//! Lines as the real CLI needs them. The console takes a few shorthands and flags of its own, which authors
//! may use, but which readers should not carry to work.

use serde_json::{Map, Value, json};
use windtunnel_samples::shell;

use crate::commands::{ArgumentKind, Flag, NATS, real};
use crate::format::parse_bytes;
use crate::parse::split_prompt;

/// The form of a flag and its value for the real CLI.
enum Rewrite {
    Keep,
    Value(String),
    Remove,
}

/// Returns a line with the same meaning, but without the console's shorthands in values.
pub fn in_real_spelling(line: &str) -> String {
    rewritten(line, |path, flag, value| {
        let real = match flag.kind {
            ArgumentKind::Origin => with_api_prefix(value),
            // Here the real CLI takes only a number of bytes.
            _ if path == ["object", "put"] && flag.name == "chunk-size" => {
                parse_bytes(value).map(|bytes| bytes.to_string())
            }
            _ => None,
        };
        real.filter(|real| real != value).map_or(Rewrite::Keep, Rewrite::Value)
    })
}

/// Returns a line for readers to copy. The flags that stand in for a file are left out, and a comment names
/// any other flag that works only in this console.
pub fn for_copying(line: &str) -> String {
    let mut own = None;
    let line = rewritten(&in_real_spelling(line), |path, flag, _| {
        if real::has_flag(path, flag) {
            return Rewrite::Keep;
        }
        if path == ["object", "put"] {
            return Rewrite::Remove;
        }
        own = Some(flag.name);
        Rewrite::Keep
    });
    match own {
        Some(name) => format!("{line} # the real CLI takes no --{name} here"),
        None => line,
    }
}

/// Returns an origin with `external` instead of `domain`, which the real CLI drops without a warning.
fn with_api_prefix(origin: &str) -> Option<String> {
    let mut fields: Map<String, Value> = serde_json::from_str(origin).ok()?;
    let domain = fields.remove("domain")?;
    let external = fields.entry("external").or_insert_with(|| json!({})).as_object_mut()?;
    external.insert("api".to_owned(), format!("$JS.{}.API", domain.as_str()?).into());
    Some(Value::Object(fields).to_string())
}

/// Returns a line in which the long flags of a real command are rewritten. If none changes, nothing does.
fn rewritten(line: &str, mut rewrite: impl FnMut(&[&str], &Flag, &str) -> Rewrite) -> String {
    let Some(words) = shell::split(line) else { return line.to_owned() };
    let (client, words) = split_prompt(&words);
    let mut command = &NATS;
    let mut path = Vec::new();
    let mut written: Vec<String> = client.iter().map(|it| shell::quote(it) + ">").collect();
    let mut has_changed = false;
    let mut rest = words.iter();
    while let Some(word) = rest.next() {
        if let Some(sub) = command.sub(word) {
            command = sub;
            path.push(sub.name);
        }
        let (name, attached) = word.split_once('=').map_or((&**word, None), |(a, b)| (a, Some(b)));
        let flag = if real::has_command(&path) {
            command.flags().find(|flag| name.strip_prefix("--") == Some(flag.name))
        } else {
            None
        };
        let Some(flag) = flag else {
            written.push(shell::quote(word));
            if word == "--" {
                written.extend(rest.by_ref().map(|word| shell::quote(word)));
            }
            continue;
        };
        let next = if flag.is_switch() || attached.is_some() { None } else { rest.next() };
        let change =
            rewrite(&path, flag, attached.or(next.map(String::as_str)).unwrap_or_default());
        has_changed |= !matches!(change, Rewrite::Keep);
        match change {
            Rewrite::Keep => {
                written.extend([word].into_iter().chain(next).map(|it| shell::quote(it)))
            }
            Rewrite::Value(value) => written.push(shell::flag(name, &value)),
            Rewrite::Remove => {}
        }
    }
    if has_changed { written.join(" ") } else { line.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_for_copying_has_only_what_the_real_cli_takes() {
        for (line, expected) in [
            (
                "shop> nats object put media 'a b' --size 3KiB --seed=2 --chunk-size 1KiB -f",
                "shop> nats object put media 'a b' --chunk-size 1024 -f",
            ),
            (
                r#"nats s add B --mirror '{"name":"A","domain":"eu"}'"#,
                r#"nats s add B --mirror '{"external":{"api":"$JS.eu.API"},"name":"A"}'"#,
            ),
            (
                "nats s edit B --source A",
                "nats s edit B --source A # the real CLI takes no --source here",
            ),
        ] {
            assert_eq!(for_copying(line), expected);
        }
        for line in ["nats pub a \"b\" --count 2", "link a b --latency 1s", "obj put a -- --size"] {
            assert_eq!(for_copying(line), line);
        }
    }
}
