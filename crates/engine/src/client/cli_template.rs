//! The template functions of the `nats` CLI, for subjects, headers and bodies. Applications have
//! placeholders of their own, in `template`.

use crate::kernel::{Rng, Time};
use crate::nats::nuid;
use crate::nats::time::{rfc3339, utc};

use super::template::{Placeholder, Scanner};

/// The length in bytes at which a text stops growing. It is more than a server accepts by default.
pub(super) const MAX_TEXT_LEN: usize = 2 << 20;
/// The most bytes that a function other than `Random` makes in a published message: those of an ID.
const MAX_VALUE_LEN: u64 = 22;
/// The placeholder for the number of a message, which every [`super::Draft`] may have.
pub const COUNT_PLACEHOLDER: &str = "{{Count}}";
/// The call that prints `{{`.
const QUOTED_BRACES: &str = r#""{{""#;

/// The values for the functions in one message.
#[derive(Debug, Clone, Copy, Default)]
pub struct FunctionValues<'a> {
    /// The text for `{{Count}}`.
    pub count: &'a str,
    /// The time of the message.
    pub now: Time,
    /// The request, if the message is a reply.
    pub request: Option<&'a str>,
    /// Its subject, whose tokens are `{{0}}`, `{{1}}` and so on.
    pub subject: &'a str,
}

/// Fills in the functions of a text. Unknown ones stay unchanged.
pub fn fill(text: &str, values: &FunctionValues<'_>, rng: &mut Rng) -> String {
    let mut filled = String::new();
    let mut scanner = Scanner { rest: text };
    while filled.len() < MAX_TEXT_LEN
        && let Some(Placeholder { before, call }) = scanner.next()
    {
        filled.push_str(before);
        filled.push_str(&evaluate(call, values, rng).unwrap_or_else(|| format!("{{{{{call}}}}}")));
    }
    filled + scanner.rest
}

/// Returns a text with [`COUNT_PLACEHOLDER`] for every spelling of `Count`. Returns `None` if the text calls
/// any other function.
pub fn with_only_count(text: &str) -> Option<String> {
    let mut simple = String::new();
    let mut scanner = Scanner { rest: text };
    for Placeholder { before, call } in &mut scanner {
        simple.push_str(before);
        simple.push_str(match without_dots(call) {
            "Count" | "Cnt" => COUNT_PLACEHOLDER,
            QUOTED_BRACES => "{{",
            _ => return None,
        });
    }
    Some(simple + scanner.rest)
}

/// Returns the most bytes that a text of a published message can have once it is filled in.
pub(super) fn max_len(text: &str) -> u64 {
    text.len() as u64 + random_bytes(text) + MAX_VALUE_LEN * text.matches("{{").count() as u64
}

/// Returns the most bytes that the calls of `Random` in a text can make.
pub fn random_bytes(text: &str) -> u64 {
    let calls = text
        .split("{{")
        .skip(1)
        .filter_map(|call| without_dots(call.split("}}").next()?).strip_prefix("Random"));
    let longest =
        |lengths: &str| lengths.split_whitespace().filter_map(|it| it.parse::<u32>().ok()).max();
    calls.filter_map(longest).map(u64::from).sum()
}

/// Returns a call without the spaces and dots that may come before its name, as in `{{ .Count }}`.
fn without_dots(call: &str) -> &str {
    call.trim().trim_start_matches('.').trim_start()
}

fn evaluate(call: &str, values: &FunctionValues<'_>, rng: &mut Rng) -> Option<String> {
    const SECOND: u64 = 1_000_000_000;
    let now = values.now;
    let words: Vec<&str> = without_dots(call).split_whitespace().collect();
    Some(match words[..] {
        ["Count" | "Cnt"] => values.count.to_owned(),
        ["ID" | "UUID"] => nuid(rng),
        [QUOTED_BRACES] => "{{".to_owned(),
        ["Unix"] => (now.unix_ns() / 1_000_000_000).to_string(),
        ["UnixNano"] => now.unix_ns().to_string(),
        ["TimeStamp"] => rfc3339(Time(now.nanos() / SECOND * SECOND)),
        // Go's "kitchen" format.
        ["Time"] => {
            let (hour, minute) = (utc(now).hour(), utc(now).minute());
            let half = if hour < 12 { "AM" } else { "PM" };
            format!("{}:{minute:02}{half}", (hour + 11) % 12 + 1)
        }
        ["Request"] => values.request?.to_owned(),
        ["Random", one, other] => {
            let one = u64::from(one.parse::<u32>().ok()?);
            let other = u64::from(other.parse::<u32>().ok()?);
            let length = one.min(other) + rng.below(one.abs_diff(other) + 1);
            rng.base62(usize::try_from(length).unwrap_or(MAX_TEXT_LEN).min(MAX_TEXT_LEN))
        }
        [index] => values.subject.split_terminator('.').nth(index.parse().ok()?)?.to_owned(),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn functions_are_filled_in_and_other_texts_stay() {
        let values =
            FunctionValues { count: "7", now: Time(1_500_000_000), ..FunctionValues::default() };
        let text =
            "{{ .Cnt }} {{Unix}} {{.TimeStamp}} {{Time}} {{x}} {{Request}} {{Random a 1}} {{ }";
        assert_eq!(
            fill(text, &values, &mut Rng::new(1)),
            "7 1767603601 2026-01-05T09:00:01Z 9:00AM {{x}} {{Request}} {{Random a 1}} {{ }"
        );
        let ids = fill("{{ID}} {{ID}}", &values, &mut Rng::new(1));
        let (a, b) = ids.split_once(' ').unwrap();
        assert!(a.len() == 22 && b.len() == 22 && a != b);
    }

    #[test]
    fn a_random_text_has_any_length_between_both_ends_but_is_bounded() {
        let mut rng = Rng::new(1);
        let mut length = |text: &str| fill(text, &FunctionValues::default(), &mut rng).len();
        let lengths: BTreeSet<usize> = (0..40).map(|_| length("{{ Random 5 3 }}")).collect();
        assert_eq!(lengths, BTreeSet::from([3, 4, 5]));
        assert_eq!(random_bytes("{{ . Random 7 7}}"), length("{{ . Random 7 7}}") as u64);
        assert!(length(&"{{Random 4000000000 4000000000}}".repeat(9)) < 2 * MAX_TEXT_LEN);
    }
}
