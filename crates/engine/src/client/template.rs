//! Placeholders that an application replaces in subjects and texts, for each message:
//!
//! - `{{Count}}`: 1, 2, 3 …
//! - `{{Cycle us eu asia}}`: the words in turn.
//! - `{{Round 3}}`: 1 for the first three messages, 2 for the next three …
//! - `{{Random 10 99}}`: a number, both ends included.
//! - `{{Name}}`: the application's name.

use crate::kernel::Rng;

/// The values for the placeholders of a message.
pub(crate) struct PlaceholderValues<'a> {
    /// Its number, from 1.
    pub count: u64,
    /// The application's name.
    pub name: &'a str,
}

/// A `{{call}}` in a text, with the plain text before it.
pub(super) struct Placeholder<'a> {
    pub(super) before: &'a str,
    pub(super) call: &'a str,
}

/// Iterates over the placeholders of a text, for applications and for the CLI.
pub(super) struct Scanner<'a> {
    /// The text after the last placeholder that was returned.
    pub(super) rest: &'a str,
}

impl<'a> Iterator for Scanner<'a> {
    type Item = Placeholder<'a>;

    fn next(&mut self) -> Option<Self::Item> {
        let (before, opened) = self.rest.split_once("{{")?;
        let (call, after) = opened.split_once("}}")?;
        self.rest = after;
        Some(Placeholder { before, call })
    }
}

/// Replaces the placeholders.
///
/// # Errors
/// The text names an unknown placeholder, and the valid ones.
pub(crate) fn fill(
    text: &str,
    values: &PlaceholderValues<'_>,
    rng: &mut Rng,
) -> Result<String, String> {
    let mut filled = String::with_capacity(text.len());
    let mut scanner = Scanner { rest: text };
    for Placeholder { before, call } in &mut scanner {
        filled.push_str(before);
        filled.push_str(&replace(call, values, rng)?);
    }
    if scanner.rest.contains("{{") {
        return Err(format!("{text:?} has an opening {{{{ without }}}}"));
    }
    Ok(filled + scanner.rest)
}

/// Returns the text of a first message, to check a template.
///
/// # Errors
/// As [`fill`].
pub(crate) fn example(text: &str) -> Result<String, String> {
    fill(text, &PlaceholderValues { count: 1, name: "app" }, &mut Rng::new(0))
}

fn replace(word: &str, values: &PlaceholderValues<'_>, rng: &mut Rng) -> Result<String, String> {
    let mut parts = word.split_whitespace();
    let name = parts.next().unwrap_or_default();
    let arguments: Vec<&str> = parts.collect();
    let number = |text: &str| {
        text.parse::<u64>().map_err(|_| format!("{{{{{word}}}}}: {text:?} is not a number"))
    };
    match (name, arguments.as_slice()) {
        ("Count", []) => Ok(values.count.to_string()),
        ("Name", []) => Ok(values.name.to_owned()),
        ("Cycle", [_, ..]) => {
            let turn = (values.count.saturating_sub(1)) % arguments.len() as u64;
            Ok(arguments[turn as usize].to_owned())
        }
        ("Round", [round_len]) => match number(round_len)? {
            0 => Err(format!("{{{{{word}}}}}: a round needs at least one message")),
            round_len => Ok((values.count.saturating_sub(1) / round_len + 1).to_string()),
        },
        ("Random", [low, high]) => {
            let low = number(low)?;
            let high = number(high)?;
            if low > high {
                return Err(format!("{{{{{word}}}}}: {low} is more than {high}"));
            }
            Ok((low + rng.below((high - low).saturating_add(1))).to_string())
        }
        _ => Err(format!(
            "{{{{{word}}}}} is not a placeholder; choose from {{{{Count}}}}, {{{{Cycle a b c}}}}, \
             {{{{Round 3}}}}, {{{{Random 1 9}}}} and {{{{Name}}}}"
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn placeholders_are_replaced_for_each_message() {
        let mut rng = Rng::new(1);
        let mut text = |template: &str, count| {
            fill(template, &PlaceholderValues { count, name: "shop" }, &mut rng)
                .expect("a good template")
        };
        assert_eq!(text("orders.{{Cycle us eu}}.{{Count}}", 1), "orders.us.1");
        assert_eq!(text("orders.{{Cycle us eu}}.{{ Count }}", 2), "orders.eu.2");
        assert_eq!(text("orders.{{Cycle us eu}}", 3), "orders.us");
        assert_eq!((1..=4).map(|n| text("{{Round 3}}", n)).collect::<String>(), "1112");
        assert_eq!(text("{{Name}} {\"a\":{\"b\":1}}", 1), "shop {\"a\":{\"b\":1}}");
        let drawn: u64 = text("{{Random 10 12}}", 1).parse().expect("a number");
        assert!((10..=12).contains(&drawn));
    }

    #[test]
    fn an_invalid_placeholder_is_reported() {
        for (template, expected) in [
            ("{{Count", "without }}"),
            ("{{Kount}}", "not a placeholder"),
            ("{{Random 9 1}}", "more than"),
            ("{{Random a 1}}", "not a number"),
            ("{{Cycle}}", "not a placeholder"),
        ] {
            let error = example(template).expect_err(template);
            assert!(error.contains(expected), "{error}");
        }
    }
}
