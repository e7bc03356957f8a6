//! Samples with a few changes: almost valid, so that they get far before they are refused.

use std::collections::BTreeSet;
use std::sync::Arc;

use proptest::prelude::*;
use proptest::sample::{Index, select};

/// Numbers at the limits of types and beyond, and texts that a parser could take for a number.
const NUMBERS: &[&str] = &[
    "0",
    "1",
    "-1",
    "2",
    "65536",
    "2147483647",
    "2147483648",
    "-2147483648",
    "4294967296",
    "9007199254740993",
    "9223372036854775807",
    "-9223372036854775808",
    "9223372036854775808",
    "18446744073709551615",
    "18446744073709551616",
    "1e3",
    "1e400",
    "-1e-400",
    "0.5",
    "1.0",
    "00",
    "",
    "9223372036s",
    "2562047h48m",
    "1ns",
    "null",
    "true",
    "\"1\"",
    "[]",
    "{}",
];
/// Texts with a special meaning for some parser.
const WORDS: &[&str] = &[
    "",
    " ",
    ".",
    "..",
    "*",
    ">",
    "a.b",
    "$",
    "@",
    "'",
    "\"",
    "\\",
    "\n",
    "\r\n",
    "\t",
    "\0",
    "ä",
    "\u{1f600}",
    "{{",
    "}}",
    "{{wildcard(1)}}",
    "--",
    "=",
    ":",
    "#",
    "```",
    "null",
    "[",
    "]",
    "{",
    "}",
    ",",
    "%",
    "\u{feff}",
];
/// The length at which an input is cut off, in bytes: repetitions can make it very long.
const MAX_INPUT_BYTES: usize = 60_000;

/// The start and the end of a part.
type Place = (usize, usize);

/// A small change. Its place is relative to the length, so that it fits any sample.
#[derive(Debug, Clone)]
enum Change {
    /// Replaces a number by another one.
    Number(Index, &'static str),
    /// Replaces a word by one from some sample.
    Dictionary(Index, Index),
    /// Replaces a word by one with a special meaning.
    Word(Index, &'static str),
    /// Inserts a line from some sample.
    Line(Index, Index),
    /// Removes a line.
    RemoveLine(Index),
    /// Repeats some bytes: their length, and how often.
    Repeat(Index, usize, usize),
    /// Removes some bytes.
    RemoveBytes(Index, usize),
    /// Replaces a byte by another one.
    Byte(Index, u8),
    /// Cuts off the end.
    Truncate(Index),
}

fn change() -> impl Strategy<Value = Change> {
    let at = any::<Index>;
    prop_oneof![
        6 => (at(), select(NUMBERS)).prop_map(|(at, number)| Change::Number(at, number)),
        5 => (at(), at()).prop_map(|(at, word)| Change::Dictionary(at, word)),
        2 => (at(), select(WORDS)).prop_map(|(at, word)| Change::Word(at, word)),
        3 => (at(), at()).prop_map(|(at, line)| Change::Line(at, line)),
        2 => at().prop_map(Change::RemoveLine),
        1 => (at(), 1..40_usize, prop_oneof![9 => 1..4_usize, 1 => 100..2_000_usize])
            .prop_map(|(at, len, times)| Change::Repeat(at, len, times)),
        1 => (at(), 1..20_usize).prop_map(|(at, len)| Change::RemoveBytes(at, len)),
        1 => (at(), any::<u8>()).prop_map(|(at, byte)| Change::Byte(at, byte)),
        1 => at().prop_map(Change::Truncate),
    ]
}

/// The parts of all samples.
#[derive(Debug)]
struct Dictionary {
    samples: Vec<Vec<u8>>,
    words: Vec<Vec<u8>>,
    lines: Vec<Vec<u8>>,
}

/// Generates samples with a few changes each.
pub(super) fn inputs(samples: &[Vec<u8>]) -> impl Strategy<Value = Vec<u8>> + use<> {
    let distinct_parts = |find_places: &dyn Fn(&[u8]) -> Vec<Place>| -> Vec<Vec<u8>> {
        let parts = samples.iter().flat_map(|sample| {
            find_places(sample).into_iter().map(|(from, to)| sample[from..to].to_vec())
        });
        parts.collect::<BTreeSet<_>>().into_iter().collect()
    };
    let words = distinct_parts(&words);
    let lines = distinct_parts(&lines);
    let dictionary = Arc::new(Dictionary { samples: samples.to_vec(), words, lines });
    let changes = prop_oneof![
        3 => prop::collection::vec(change(), 0..3),
        1 => prop::collection::vec(change(), 3..9),
    ];
    (0..samples.len(), changes).prop_map(move |(sample, changes)| {
        let mut input = dictionary.samples[sample].clone();
        for change in changes {
            change.apply(&mut input, &dictionary);
            input.truncate(MAX_INPUT_BYTES);
        }
        input
    })
}

impl Change {
    fn apply(&self, input: &mut Vec<u8>, dictionary: &Dictionary) {
        let Some(((from, to), new)) = self.replacement(input, dictionary) else { return };
        input.splice(from..to, new);
    }

    /// Returns the part that is replaced, and its replacement; `None` if the input has no such part.
    fn replacement(&self, input: &[u8], dictionary: &Dictionary) -> Option<(Place, Vec<u8>)> {
        let pick = |places: Vec<Place>, at: &Index| {
            (!places.is_empty()).then(|| places[at.index(places.len())])
        };
        let bytes_from = |from: usize, len: usize| (from, (from + len).min(input.len()));
        Some(match self {
            Self::Number(at, number) => (pick(numbers(input), at)?, number.as_bytes().to_vec()),
            Self::Dictionary(at, word) => {
                (pick(words(input), at)?, word.get(&dictionary.words).clone())
            }
            Self::Word(at, word) => (pick(words(input), at)?, word.as_bytes().to_vec()),
            Self::Line(at, line) => {
                let (from, _) = pick(lines(input), at)?;
                ((from, from), line.get(&dictionary.lines).clone())
            }
            Self::RemoveLine(at) => (pick(lines(input), at)?, Vec::new()),
            Self::Repeat(at, len, times) => {
                let (from, to) = bytes_from(at.index(input.len() + 1), *len);
                ((from, from), input[from..to].repeat(*times))
            }
            Self::RemoveBytes(at, len) => (bytes_from(at.index(input.len() + 1), *len), Vec::new()),
            Self::Byte(at, byte) => (bytes_from(at.index(input.len() + 1), 1), vec![*byte]),
            Self::Truncate(at) => ((at.index(input.len() + 1), input.len()), Vec::new()),
        })
    }
}

/// Returns the places of the words that begin with a digit, after any minus signs.
fn numbers(text: &[u8]) -> Vec<Place> {
    let is_number = |&(from, to): &Place| {
        text[from..to].iter().find(|byte| **byte != b'-').is_some_and(u8::is_ascii_digit)
    };
    words(text).into_iter().filter(is_number).collect()
}

/// Returns the places of words, numbers included.
pub(super) fn words(text: &[u8]) -> Vec<Place> {
    let is_part = |byte: &u8| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-' | b'$');
    let mut found = Vec::new();
    let mut from = 0;
    for part in text.split(|byte| !is_part(byte)) {
        if !part.is_empty() {
            found.push((from, from + part.len()));
        }
        from += part.len() + 1;
    }
    found
}

/// Returns the places of lines, each with its end.
pub(super) fn lines(text: &[u8]) -> Vec<Place> {
    let mut from = 0;
    let place = |line: &[u8]| {
        from += line.len();
        (from - line.len(), from)
    };
    text.split_inclusive(|byte| *byte == b'\n').map(place).collect()
}
