//! Commands in texts for people: `nats …` between quotation marks or backquotes.

use super::parse::{Parsed, parse};

/// The names of arguments, which stand for values that the reader has to fill in.
const PLACEHOLDERS: &[&str] =
    &["BUCKET", "CONSUMER", "KEY", "NAME", "REVISION", "SEQUENCE", "STREAM", "SUBJECT", "VALUE"];

/// A part of a text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TextPart<'a> {
    /// Text that cannot be run.
    Text(&'a str),
    /// Code that cannot be run.
    Code(&'a str),
    /// A command that can be run.
    Command(&'a str),
}

/// Splits a text into commands that can be run, other code and everything else, in order.
pub fn split_commands(text: &str) -> Vec<TextPart<'_>> {
    let mut parts = Vec::new();
    let mut consumed = 0;
    let mut search_from = 0;
    while let Some(open) = text[search_from..].find(['\'', '`']).map(|at| search_from + at) {
        let mark = if text[open..].starts_with('`') { '`' } else { '\'' };
        search_from = open + 1;
        // A mark without a partner is an apostrophe.
        let Some((inner, _)) = text[search_from..].split_once(mark) else { continue };
        let code = if is_runnable(inner) {
            TextPart::Command(inner)
        } else if mark == '`' {
            TextPart::Code(inner)
        } else {
            continue;
        };
        if open > consumed {
            parts.push(TextPart::Text(&text[consumed..open]));
        }
        parts.push(code);
        search_from += inner.len() + 1;
        consumed = search_from;
    }
    if consumed < text.len() {
        parts.push(TextPart::Text(&text[consumed..]));
    }
    parts
}

fn is_runnable(line: &str) -> bool {
    line.contains(' ')
        && !line.split(' ').any(|word| PLACEHOLDERS.contains(&word))
        && matches!(parse(line), Ok(Parsed::Run(_) | Parsed::Help(_)))
}

#[cfg(test)]
mod tests {
    use super::TextPart::{Code, Command, Text};
    use super::*;

    #[test]
    fn commands_are_found_between_marks() {
        for (text, parts) in [
            ("Plain.", &[Text("Plain.")][..]),
            (
                "It's easy: `nats kv del config a -f`. Now?",
                &[Text("It's easy: "), Command("nats kv del config a -f"), Text(". Now?")],
            ),
            ("See 'nats help kv'.", &[Text("See "), Command("nats help kv"), Text(".")]),
            ("Did you mean 'a b'?", &[Text("Did you mean 'a b'?")]),
            ("'link ls' lists", &[Command("link ls"), Text(" lists")]),
            ("`nats kv get BUCKET a`", &[Code("nats kv get BUCKET a")]),
            ("", &[]),
        ] {
            assert_eq!(split_commands(text), parts, "{text}");
        }
    }
}
