//! Samples with one part that is very long, very deep or very many, and that are otherwise still valid.

use std::ops::Range;

use proptest::prelude::*;
use proptest::sample::{Index, select};

use super::change::{lines, words};

/// The lengths, depths and numbers to try: just within a limit, where input does the most harm, and beyond.
const SIZES: &[usize] = &[25, 60, 190, 240, 900, 1_900, 3_900, 20_000, 60_000, 900_000];
/// The most bytes that an input grows by, so that a request still fits into one message.
const MAX_ADDED_BYTES: usize = 1_000_000;
/// The most copies of a line. A target runs each line, so more would only make the search slow.
const MAX_LINE_COPIES: usize = 1_200;
/// The texts that make a word longer, or give it more tokens, words, lines or placeholders.
const FILLERS: &[&str] =
    &["x", "x", "x", "9", "é", ".a", ".a", ".*", " a", "/a", "\\n", "{{Count}}", ".$1"];
/// The beginnings and ends of what can be nested in JSON, Markdown, conditions and shell lines.
const NESTINGS: &[(&str, &str)] = &[
    ("[", "]"),
    ("{\"a\":", "}"),
    ("a{", "}"),
    ("(", ")"),
    ("$(", ")"),
    ("*_", "_*"),
    ("> ", ""),
    ("not ", ""),
];

/// A way to make a word, or what surrounds it, larger.
#[derive(Debug, Clone, Copy)]
enum Inflation {
    /// Appends a text to the word again and again.
    Lengthen(&'static str),
    /// Does the same wherever the word occurs, so that a name still refers to its thing.
    Rename(&'static str),
    /// Puts the word between many beginnings and ends.
    Nest(&'static str, &'static str),
    /// Makes a list of the word, with this separator.
    List(&'static str),
    /// Repeats the item of a JSON array or object around the word; 0 is the innermost one.
    Items(usize),
    /// Repeats the word's line.
    Lines,
}

/// Generates samples with one or two inflations each.
pub(super) fn inputs(samples: &[Vec<u8>]) -> impl Strategy<Value = Vec<u8>> + use<> {
    let inflation = prop_oneof![
        3 => select(FILLERS).prop_map(Inflation::Lengthen),
        4 => select(FILLERS).prop_map(Inflation::Rename),
        1 => select(NESTINGS).prop_map(|(open, close)| Inflation::Nest(open, close)),
        1 => select(&[",", " ", "|", ": a\\r\\n"][..]).prop_map(Inflation::List),
        3 => (0..4_usize).prop_map(Inflation::Items),
        1 => Just(Inflation::Lines),
    ];
    let inflations = prop::collection::vec((inflation, any::<Index>(), select(SIZES)), 1..3);
    (select(samples.to_vec()), inflations).prop_map(|(sample, inflations)| {
        let mut text = String::from_utf8_lossy(&sample).into_owned();
        for (inflation, at, size) in inflations {
            let mut words = words(text.as_bytes());
            words.retain(|(from, to)| !is_json_syntax(&text[..*from], &text[*to..]));
            if !words.is_empty() {
                let (from, to) = *at.get(&words);
                text = inflation.apply(&text, from..to, size);
            }
        }
        text.into_bytes()
    })
}

/// Returns whether the word between two texts is a field's name, a number or a tag of JSON. Inflating it
/// would only make the JSON unreadable.
fn is_json_syntax(before: &str, after: &str) -> bool {
    const BEFORE_SYNTAX: [&str; 5] = ["\":", "[", ",", "\"input\":\"", "\"call\":\""];
    after.trim_start_matches('\\').starts_with("\":")
        || BEFORE_SYNTAX.iter().any(|end| before.ends_with(end))
}

impl Inflation {
    /// Returns the text, inflated `size` times at a word.
    fn apply(self, text: &str, at: Range<usize>, size: usize) -> String {
        let word = &text[at.clone()];
        let times = |bytes_each: usize| size.min(MAX_ADDED_BYTES / bytes_each.max(1));
        let replace = |new: &str| [&text[..at.start], new, &text[at.end..]].concat();
        // Each copy gets a number after the word, because most lists refuse duplicates.
        let repeat = |part: Range<usize>, separator: &str, most: usize| {
            let original = &text[part.clone()];
            let copy = |n: usize| original.replace(word, &format!("{word}{n}")) + separator;
            let copies: String = (0..times(copy(size).len()).min(most)).map(copy).collect();
            [&text[..part.start], &copies, &text[part.start..]].concat()
        };
        match self {
            Self::Lengthen(filler) => {
                replace(&[word, &filler.repeat(times(filler.len()))].concat())
            }
            Self::Rename(filler) => {
                let mut places = words(text.as_bytes());
                places.retain(|(from, to)| text[*from..*to] == *word);
                let added = filler.repeat(times(filler.len() * places.len()));
                let mut renamed = String::new();
                let mut copied = 0;
                for (_, to) in places {
                    renamed.extend([&text[copied..to], &added]);
                    copied = to;
                }
                renamed + &text[copied..]
            }
            Self::Nest(open, close) => {
                let depth = times(open.len() + close.len());
                replace(&[&open.repeat(depth), word, &close.repeat(depth)].concat())
            }
            Self::List(separator) => repeat(at.clone(), separator, size),
            Self::Items(level) => {
                let item = items_around(text, at.start).into_iter().take(level + 1).next_back();
                repeat(item.unwrap_or_else(|| at.clone()), ",", size)
            }
            Self::Lines => {
                let line = lines(text.as_bytes()).into_iter().find(|(_, to)| *to > at.start);
                let (from, to) = line.unwrap_or_default();
                let len = text[from..to].trim_end().len();
                repeat(from..from + len, "\n", MAX_LINE_COPIES)
            }
        }
    }
}

/// Returns the items of arrays and objects that contain a position, innermost first. Quotes are ignored, so
/// that it also finds the items of JSON within a string.
fn items_around(text: &str, position: usize) -> Vec<Range<usize>> {
    let mut starts = Vec::new();
    let mut items = Vec::new();
    for (at, byte) in text.bytes().enumerate() {
        if matches!(byte, b',' | b']' | b'}') {
            let Some(start) = starts.pop() else { continue };
            if (start..at).contains(&position) {
                items.push(start..at);
            }
        }
        if matches!(byte, b',' | b'[' | b'{') {
            starts.push(at + 1);
        }
    }
    items
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_inflated_text_keeps_its_structure() {
        for (inflation, expected) in [
            (Inflation::Lengthen(".a"), "S [{n:S.a.a}]"),
            (Inflation::Rename("x"), "Sxx [{n:Sxx}]"),
            (Inflation::Nest("(", ")"), "S [{n:((S))}]"),
            (Inflation::List("|"), "S [{n:S0|S1|S}]"),
            (Inflation::Items(1), "S [{n:S0},{n:S1},{n:S}]"),
            (Inflation::Lines, "S0 [{n:S0}]\nS1 [{n:S1}]\nS [{n:S}]"),
        ] {
            assert_eq!(inflation.apply("S [{n:S}]", 6..7, 2), expected);
        }
    }
}
