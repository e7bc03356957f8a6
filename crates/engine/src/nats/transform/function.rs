//! The functions of a transform's destination: parsing and applying them.

use std::str::FromStr;

use super::error::{DestinationError as Fault, TransformError};
use crate::kernel::Rng;

/// A function of the subject's tokens.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Function {
    /// The token itself.
    Wildcard,
    /// A number below the argument, from a hash of the tokens, or of the whole subject if there are none.
    Partition(i32),
    /// The token, split in two after this many bytes.
    SplitFromLeft(i32),
    /// The token, split in two this many bytes before its end.
    SplitFromRight(i32),
    /// The token in slices of this many bytes, the shorter one last.
    SliceFromLeft(i32),
    /// The token in slices of this many bytes, the shorter one first.
    SliceFromRight(i32),
    /// The token, split at every separator.
    Split(Box<str>),
    /// The first bytes of the token, as many as this.
    Left(i32),
    /// The last bytes of the token, as many as this.
    Right(i32),
    /// A random number below the argument.
    Random(i32),
}

/// A parsed token of the destination.
pub(super) enum Token {
    Literal,
    /// A function and the wildcards it uses, counted from 1.
    Function(Function, Vec<i64>),
}

#[derive(Clone, Copy)]
pub(super) enum Name {
    Wildcard,
    Partition,
    Split,
    Random,
    /// A function whose arguments are a wildcard and a size.
    WithSize(fn(i32) -> Function),
}

/// The words of each function's name; the first letter of each may be upper or lower case.
const NAMES: [(&[&str], Name); 10] = [
    (&["wildcard"], Name::Wildcard),
    (&["partition"], Name::Partition),
    (&["split", "from", "left"], Name::WithSize(Function::SplitFromLeft)),
    (&["split", "from", "right"], Name::WithSize(Function::SplitFromRight)),
    (&["slice", "from", "left"], Name::WithSize(Function::SliceFromLeft)),
    (&["slice", "from", "right"], Name::WithSize(Function::SliceFromRight)),
    (&["split"], Name::Split),
    (&["left"], Name::WithSize(Function::Left)),
    (&["right"], Name::WithSize(Function::Right)),
    (&["random"], Name::Random),
];

const SPACE: [char; 5] = [' ', '\t', '\n', '\r', '\x0c'];

/// Returns whether a token has the form `{{…}}`, with something between the braces.
pub(super) fn is_braced(token: &str) -> bool {
    token.len() > 4 && token.starts_with("{{") && token.ends_with("}}")
}

/// Splits `{{name(arguments)}}`; white space around the name is allowed.
pub(super) fn parse_name(token: &str) -> Result<(Name, &str), TransformError> {
    let unknown = || TransformError::in_destination(Fault::UnknownFunction, token);
    let inner = token.strip_prefix("{{").and_then(|token| token.strip_suffix("}}"));
    let call = inner.ok_or_else(unknown)?.trim_matches(SPACE);
    let (name, arguments) =
        call.strip_suffix(')').and_then(|call| call.split_once('(')).ok_or_else(unknown)?;
    let name = name.trim_end_matches(SPACE);
    let known = NAMES.iter().find(|(words, _)| is_name(name, words)).ok_or_else(unknown)?;
    Ok((known.1, arguments))
}

fn is_name(mut text: &str, words: &[&str]) -> bool {
    for word in words {
        let Some((head, tail)) = text.split_at_checked(word.len()) else { return false };
        if head[..].get(1..) != word.get(1..) || !head.eq_ignore_ascii_case(word) {
            return false;
        }
        text = tail;
    }
    text.is_empty()
}

impl Token {
    pub(super) fn parse(token: &str) -> Result<Self, TransformError> {
        if let Some(digits) = token.strip_prefix('$') {
            // Other subjects begin with `$` as well, so something that is not a number is not an error.
            return Ok(match digits.parse() {
                Ok(index) => Self::Function(Function::Wildcard, vec![index]),
                Err(_) => Self::Literal,
            });
        }
        if !is_braced(token) {
            return Ok(Self::Literal);
        }
        let (name, arguments) = parse_name(token)?;
        let arguments = Arguments {
            token,
            list: arguments
                .split(',')
                .enumerate()
                // White space after a comma is part of the separator.
                .map(|(i, text)| if i == 0 { text } else { text.trim_start_matches(SPACE) })
                .collect(),
        };
        arguments.function(name)
    }
}

struct Arguments<'a> {
    token: &'a str,
    /// The arguments. Never empty: no arguments are one empty argument.
    list: Vec<&'a str>,
}

impl Arguments<'_> {
    fn function(&self, name: Name) -> Result<Token, TransformError> {
        let (function, indexes) = match name {
            Name::Wildcard => {
                self.check_count(1)?;
                if self.list == [""] {
                    return Err(self.fault(Fault::NotEnoughArguments));
                }
                (Function::Wildcard, vec![self.number(0)?])
            }
            Name::Partition => {
                let buckets = self.number(0)?;
                let indexes = (1..self.list.len()).map(|i| self.number(i));
                (Function::Partition(buckets), indexes.collect::<Result<_, _>>()?)
            }
            Name::Random => {
                if self.list.len() > 1 {
                    return Err(self.fault(Fault::NotEnoughArguments));
                }
                (Function::Random(self.number(0)?), Vec::new())
            }
            Name::Split => {
                self.check_count(2)?;
                let index = self.number(0)?;
                let separator = self.list.get(1).copied().unwrap_or_default();
                if separator.contains([' ', '.']) {
                    return Err(self.fault(Fault::InvalidArgument));
                }
                (Function::Split(separator.into()), vec![index])
            }
            Name::WithSize(function) => {
                self.check_count(2)?;
                (function(self.number(1)?), vec![self.number(0)?])
            }
        };
        Ok(Token::Function(function, indexes))
    }

    fn fault(&self, fault: Fault) -> TransformError {
        TransformError::in_destination(fault, self.token)
    }

    fn check_count(&self, count: usize) -> Result<(), TransformError> {
        match self.list.len() {
            n if n < count => Err(self.fault(Fault::NotEnoughArguments)),
            n if n > count => Err(self.fault(Fault::TooManyArguments)),
            _ => Ok(()),
        }
    }

    fn number<T: FromStr>(&self, at: usize) -> Result<T, TransformError> {
        let text = self.list.get(at).copied().unwrap_or_default();
        text.trim_matches(' ').parse().map_err(|_| self.fault(Fault::InvalidArgument))
    }
}

impl Function {
    /// Appends the function's result for `subject`, which has these `tokens`; it uses those at `positions`.
    pub(super) fn apply(
        &self,
        subject: &str,
        tokens: &[&str],
        positions: &[usize],
        rng: &mut Rng,
        out: &mut Vec<u8>,
    ) {
        let chosen = || positions.iter().filter_map(|&position| tokens.get(position)).copied();
        let token = chosen().next().unwrap_or_default().as_bytes();
        // A size that is out of range leaves the token whole.
        let cut = |size: &i32| usize::try_from(*size).ok().filter(|&n| n > 0 && n < token.len());
        match self {
            Self::Wildcard => out.extend_from_slice(token),
            Self::Partition(buckets) => {
                let hash = match positions {
                    [] => fnv1a([subject]),
                    _ => fnv1a(chosen()),
                };
                push_number(hash.checked_rem(*buckets as u32).unwrap_or_default(), out);
            }
            Self::Random(limit) => {
                let limit = u64::try_from(*limit).unwrap_or_default();
                push_number(rng.below(limit) as u32, out);
            }
            Self::SplitFromLeft(size) => match cut(size) {
                Some(n) => push_joined([&token[..n], &token[n..]], out),
                None => out.extend_from_slice(token),
            },
            Self::SplitFromRight(size) => match cut(size).map(|n| token.len() - n) {
                Some(n) => push_joined([&token[..n], &token[n..]], out),
                None => out.extend_from_slice(token),
            },
            Self::SliceFromLeft(size) => match cut(size) {
                Some(n) => push_joined(token.chunks(n), out),
                None => out.extend_from_slice(token),
            },
            Self::SliceFromRight(size) => match cut(size) {
                Some(n) => push_joined(token.rchunks(n).rev(), out),
                None => out.extend_from_slice(token),
            },
            Self::Split(separator) => {
                let token = chosen().next().unwrap_or_default();
                if separator.is_empty() {
                    let characters = token.matches(|_: char| true);
                    push_joined(characters.map(str::as_bytes), out);
                } else {
                    push_split(&token.split(&**separator).collect::<Vec<_>>(), out);
                }
            }
            Self::Left(size) => out.extend_from_slice(&token[..cut(size).unwrap_or(token.len())]),
            Self::Right(size) => {
                let start = cut(size).map_or(0, |n| token.len() - n);
                out.extend_from_slice(&token[start..]);
            }
        }
    }
}

/// Joins the parts of a split without the empty ones. Two separators at the very beginning leave an empty
/// token, as in the server.
fn push_split(parts: &[&str], out: &mut Vec<u8>) {
    for (i, part) in parts.iter().enumerate() {
        out.extend_from_slice(part.as_bytes());
        let has_next = parts.get(i + 1).is_some_and(|next| !next.is_empty());
        if has_next && !(i == 0 && part.is_empty()) {
            out.push(b'.');
        }
    }
}

fn push_joined<'a>(parts: impl IntoIterator<Item = &'a [u8]>, out: &mut Vec<u8>) {
    for (i, part) in parts.into_iter().enumerate() {
        if i > 0 {
            out.push(b'.');
        }
        out.extend_from_slice(part);
    }
}

fn push_number(number: u32, out: &mut Vec<u8>) {
    out.extend_from_slice(number.to_string().as_bytes());
}

/// Returns the 32-bit FNV-1a hash of the texts, one after the other.
fn fnv1a<'a>(texts: impl IntoIterator<Item = &'a str>) -> u32 {
    texts
        .into_iter()
        .flat_map(str::bytes)
        .fold(0x811c_9dc5, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193))
}
