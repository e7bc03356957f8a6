//! Parses a `captions` block: a line for each caption, and below it the presses and conditions to which it
//! belongs.

use windtunnel_text::list;

use super::{Line, sentence};
use crate::format::captions::{AuthorCaption, Captions, ControlLabel};
use crate::format::condition::{Condition, Query};
use crate::format::controls::{Control, Controls};
use crate::format::error::{AtLine, Diagnostic, ParseResult, bail};
use crate::format::sentence::Phrase;

/// The most captions in a block.
const MAX_CAPTIONS: usize = 20;

/// The most queries in the conditions and placeholders of a caption. They are answered many times a second.
const MAX_QUERIES: usize = 8;

/// The most characters of a caption. A figure has no room for more.
const MAX_CHARS: usize = 150;

/// The number of characters that a placeholder counts as.
const PLACEHOLDER_CHARS: usize = 5;

/// Parses the lines of a block, which has no blank lines or comments any more.
pub(super) fn read(lines: &[Line<'_>]) -> ParseResult<Captions> {
    let mut all: Vec<AuthorCaption> = Vec::new();
    for &(line, text) in lines {
        let (key, value) = text.split_once(':').unwrap_or_default();
        match (key, value.trim(), all.last_mut()) {
            ("caption", "", _) => {
                bail!(line, "write the sentence after caption:, on the same line")
            }
            ("caption", _, Some(last)) if last.when.is_empty() && last.after.is_empty() => bail!(
                line,
                "this caption can never appear, because the one above it has no when: line, and so is \
                 always true; put that one last"
            ),
            ("caption", words, _) => {
                let sentence = sentence::read(line, words)?;
                all.push(AuthorCaption { line, sentence, after: Vec::new(), when: Vec::new() });
            }
            ("when", condition, Some(last)) => {
                last.when.push(Condition::parse(condition, line).at_line(line)?);
            }
            ("after", label, Some(last)) => {
                last.after.push(ControlLabel { line, label: label.to_owned() });
            }
            ("when" | "after", _, None) => {
                bail!(line, "{key}: belongs below a line caption: SENTENCE")
            }
            _ => bail!(
                line,
                "write caption: SENTENCE, after: LABEL or when: CONDITION, not {text:?}"
            ),
        }
    }
    if let Some(extra) = all.get(MAX_CAPTIONS) {
        bail!(extra.line, "the limit is {MAX_CAPTIONS} captions");
    }
    for caption in &all {
        check(caption)?;
    }
    Ok(Captions { all })
}

/// Returns an error for the first line `after:` that names none of the controls that run a command.
pub(super) fn unknown_label(captions: &Captions, controls: &Controls) -> Option<Diagnostic> {
    let usable = controls.all.iter().filter(|control| !control.actions.is_empty());
    let mut labels: Vec<&str> = usable.flat_map(Control::labels).collect();
    let mut named = captions.all.iter().flat_map(|caption| &caption.after);
    let ControlLabel { line, label } = named.find(|it| !labels.contains(&it.label.as_str()))?;
    labels.dedup();
    let mut what = format!("no control that runs a command has the label {label:?}");
    if !labels.is_empty() {
        what.push_str(&format!("; write one after: line for each, from {}", list(&labels)));
    }
    Some(Diagnostic::new(*line, what))
}

/// Checks that a caption fits below a figure, and is quick to evaluate.
fn check(caption: &AuthorCaption) -> ParseResult<()> {
    let line = caption.line;
    let chars_of = |phrase: &Phrase| match phrase {
        Phrase::Words(words) => words.text.chars().count(),
        Phrase::Value(_) | Phrase::Messages(_) => PLACEHOLDER_CHARS,
    };
    let chars: usize = caption.sentence.iter().map(chars_of).sum();
    if chars > MAX_CHARS {
        bail!(line, "this caption has {chars} characters, and there is room for {MAX_CHARS}");
    }
    let lists = caption.sentence.iter().filter(|phrase| matches!(phrase, Phrase::Messages(_)));
    if caption.queries().count() + lists.count() > MAX_QUERIES {
        bail!(
            line,
            "the limit is {MAX_QUERIES} queries per caption, in its braces and its when: lines"
        );
    }
    for query in caption.queries() {
        match query {
            Query::Looked(_) => bail!(line, "looked works only in the task of a lesson"),
            Query::Of(..) if !query.is_quick_state() => {
                bail!(line, "a caption cannot use * for messages, keys or objects; name one")
            }
            _ => {}
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_names_its_line_and_what_would_be_right() {
        let long = format!("caption: {}", "é".repeat(MAX_CHARS + 1));
        let many = "caption: A|when: elapsed|".repeat(MAX_CAPTIONS + 1);
        let slow = format!("caption: A{}", "|when: elapsed".repeat(MAX_QUERIES + 1));
        let lists = format!("caption: {}", "{which published}".repeat(MAX_QUERIES + 1));
        for (text, line, what) in [
            ("when: elapsed", 1, "below a line caption"),
            ("after: Put", 1, "below a line caption"),
            ("The stream is full.", 1, "write caption: SENTENCE"),
            ("caption:", 1, "on the same line"),
            ("caption: A|caption: B", 2, "put that one last"),
            ("caption: A|when: stream S mesages", 2, "did you mean messages"),
            ("caption: {waiting} wait.", 1, "such as {stream ORDERS messages}"),
            ("caption: {stream S messages wait.", 1, "not closed"),
            ("caption: A|when: message S * exists", 1, "name one"),
            ("caption: A|when: looked stream S", 1, "task of a lesson"),
            (&long, 1, "room for 150"),
            (&many, 41, "20 captions"),
            (&slow, 1, "8 queries"),
            (&lists, 1, "8 queries"),
        ] {
            let lines: Vec<Line<'_>> = (1..).zip(text.split_terminator('|')).collect();
            let error = read(&lines).unwrap_err();
            assert!(error.line == line && error.what.contains(what), "{text}: {error:?}");
        }
    }
}
