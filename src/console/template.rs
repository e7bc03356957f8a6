//! Fills in the templates and random values of a line when it is typed, so that it prints the same each time.

use crate::kernel::{Rng, Time};
use crate::nats::nuid;
use crate::nats::time::{rfc3339, utc};

use super::facts::Facts;
use super::scripts::{Invocation, Verb};

/// The placeholder for the number of a message until it is sent.
const COUNT: &str = "{{Count}}";

/// Fills in a line. `rng` generates the unique IDs.
pub(crate) fn expand_templates(line: &mut Invocation, facts: &Facts, rng: &mut Rng) {
    if line.verb == Verb::ConsumerNext {
        // The real CLI acknowledges after a random time up to --wait.
        if let Some(most) = line.span("wait").map(|most| most.as_nanos()).filter(|n| *n > 0) {
            line.set("@wait", &format!("{}ns", rng.below(most)));
        }
    }
    if !matches!(line.verb, Verb::Publish | Verb::Request) {
        return;
    }
    let many = line.number("count").is_some_and(|count| count > 1);
    line.each_text(|text| *text = fill(text, facts.now, rng, many));
}

/// Fills in the templates of a text, except for the number of the message. Unknown templates stay unchanged.
fn fill(text: &str, now: Time, rng: &mut Rng, many: bool) -> String {
    let mut filled = String::new();
    let mut rest = text;
    while let Some((before, from)) = rest.split_once("{{") {
        filled.push_str(before);
        let Some((name, after)) = from.split_once("}}") else {
            filled.push_str("{{");
            rest = from;
            continue;
        };
        match name.trim().trim_start_matches('.') {
            "Count" | "Cnt" => filled.push_str(COUNT),
            "ID" | "UUID" => {
                filled.push_str(&nuid(rng));
                // The whole line has one ID; the number makes it unique for each message.
                if many {
                    filled.push_str(COUNT);
                }
            }
            "Unix" => filled.push_str(&(now.unix_ns() / 1_000_000_000).to_string()),
            "UnixNano" => filled.push_str(&now.unix_ns().to_string()),
            "TimeStamp" => {
                filled.push_str(&rfc3339(Time(now.nanos() / 1_000_000_000 * 1_000_000_000)))
            }
            "Time" => filled.push_str(&kitchen(now)),
            _ => {
                filled.push_str("{{");
                filled.push_str(name);
                filled.push_str("}}");
            }
        }
        rest = after;
    }
    filled.push_str(rest);
    filled
}

/// Formats the time of day in Go's "kitchen" format: `3:04PM`.
fn kitchen(at: Time) -> String {
    utc(at).strftime("%-I:%M%p").to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::console::facts::StreamFacts;
    use crate::console::parse::{Parsed, parse};

    fn expanded(text: &str) -> Invocation {
        let orders = StreamFacts {
            name: "ORDERS".to_owned(),
            subjects: vec!["orders.>".to_owned()],
            acknowledges: true,
            ..StreamFacts::default()
        };
        let facts = Facts { now: Time(1_500_000_000), streams: vec![orders], ..Facts::default() };
        let Ok(Parsed::Run(mut line)) = parse(text) else { panic!("{text}") };
        expand_templates(&mut line, &facts, &mut Rng::new(1));
        line
    }

    #[test]
    fn templates_are_filled_in() {
        let line = expanded(
            "pub a.{{Count}} '{{ .Cnt }} {{Unix}} {{TimeStamp}} {{Time}} {{x}} {{ }' -H 'Nats-Msg-Id:{{Count}}'",
        );
        assert_eq!(line.arg(0), Some("a.{{Count}}"));
        assert_eq!(
            line.arg(1),
            Some("{{Count}} 1767603601 2026-01-05T09:00:01Z 9:00AM {{x}} {{ }")
        );
        assert_eq!(line.all("header"), ["Nats-Msg-Id:{{Count}}"]);
        let ids = expanded("pub a '{{ID}} {{ID}}'");
        let (a, b) = ids.arg(1).unwrap().split_once(' ').unwrap();
        assert!(a.len() == 22 && b.len() == 22 && a != b);
        assert!(expanded("pub a {{ID}} --count 2").arg(1).unwrap().ends_with("{{Count}}"));
    }
}
