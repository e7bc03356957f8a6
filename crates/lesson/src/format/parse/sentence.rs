//! Parses a sentence with placeholders: a caption, or the verdict of a test.

use windtunnel_engine::world::results::Count;

use crate::format::condition::Condition;
use crate::format::error::{AtLine, Diagnostic, ParseResult, bail, unknown};
use crate::format::prose::{self, StyledText};
use crate::format::sentence::Phrase;

/// Parses a sentence in which braces hold a query, or `which COUNT`. In code, braces are only text.
pub(super) fn read(line: u32, text: &str) -> ParseResult<Vec<Phrase>> {
    let mut phrases = Vec::new();
    for words in prose::parse_inline(text, line)? {
        let plain =
            |text: &str| Phrase::Words(StyledText { text: text.to_owned(), ..words.clone() });
        let mut rest = words.text.as_str();
        while !words.code
            && let Some((before, after)) = rest.split_once('{')
        {
            let Some((placeholder, after)) = after.split_once('}') else {
                bail!(line, "a {{ is not closed; to show a brace, put it between backticks");
            };
            if !before.is_empty() {
                phrases.push(plain(before));
            }
            // An apostrophe or a quote in the sentence may have kept a non-breaking space.
            let placeholder = placeholder.replace(char::is_whitespace, " ");
            phrases.push(parse_placeholder(line, placeholder.trim())?);
            rest = after;
        }
        if !rest.is_empty() {
            phrases.push(plain(rest));
        }
    }
    Ok(phrases)
}

fn parse_placeholder(line: u32, text: &str) -> ParseResult<Phrase> {
    if let Some(name) = text.strip_prefix("which ") {
        let name = name.strip_prefix("results ").unwrap_or(name);
        let wrong = || Diagnostic::new(line, unknown("result", name, Count::ALL.map(Count::name)));
        return Count::from_name(name).map(Phrase::Messages).ok_or_else(wrong);
    }
    if !text.contains(' ') && text != "elapsed" {
        bail!(line, "{{{text}}} is not a query; write one such as {{stream ORDERS messages}}");
    }
    let query = Condition::parse(text, line).at_line(line)?.into_query();
    let wrong = "braces must name one value of one thing, without 'not', a comparison or *";
    query.map(Phrase::Value).ok_or_else(|| Diagnostic::new(line, wrong))
}
