//! Subject transforms: `orders.*.new` to `in.{{wildcard(1)}}`.
//!
//! Streams, mirrors, sources, republishing and domain mapping all use them. Behaviour and error texts are
//! those of nats-server, with its oddities; what was not observed follows its source code.

mod error;
mod function;

#[cfg(test)]
mod tests;

pub use error::{DestinationError, TransformError};

use self::function::{Function, Token};
use super::limits::{LimitError, MAX_SUBJECT_BYTES, check_count, check_subject};
use super::subject::{is_valid_subject, matches, tokens};
use crate::kernel::Rng;

/// A transform that rewrites the subjects that match a pattern.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Transform {
    source: Box<str>,
    destination: Box<str>,
    /// The parts of the destination; empty if the subject stays as it is.
    parts: Vec<Part>,
}

/// A token of the destination, with the positions of the source's tokens instead of wildcards.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Part {
    Literal(Box<str>),
    /// The result of a function of the subject's tokens at these positions.
    Function(Function, Vec<usize>),
    /// The tokens that the source's `>` matches: all from this position on.
    Rest(usize),
}

impl Transform {
    /// Creates a transform of the subjects that match `source` (all, if it is empty). An empty
    /// `destination` leaves them as they are, which makes the transform a mere filter.
    ///
    /// # Errors
    ///
    /// The first thing that is wrong, in the server's words.
    pub fn new(source: &str, destination: &str) -> Result<Self, TransformError> {
        let source = if source.is_empty() { ">" } else { source };
        let mut parts = Vec::new();
        if !destination.is_empty() {
            check_tokens(destination)?;
            let in_source = Wildcards::parse(source).ok_or(TransformError::InvalidSubject)?;
            let in_destination =
                Wildcards::parse(destination).ok_or(TransformError::InvalidSubject)?;
            if !in_destination.wildcards.is_empty()
                || in_source.rest.is_some() != in_destination.rest.is_some()
            {
                return Err(TransformError::InvalidSubject);
            }
            for token in tokens(destination) {
                parts.push(in_source.part(token)?);
            }
        }
        Ok(Self { source: source.into(), destination: destination.into(), parts })
    }

    /// Returns the pattern of the subjects that it applies to.
    pub fn source(&self) -> &str {
        &self.source
    }

    /// Returns the destination; empty if subjects stay as they are.
    pub fn destination(&self) -> &str {
        &self.destination
    }

    /// Returns the new subject. `None` if `subject` does not match the source, or is not a literal subject.
    /// Uses `rng` for the function `random` only.
    ///
    /// # Errors
    ///
    /// The new subject would be too long or too deep.
    pub fn apply(&self, subject: &str, rng: &mut Rng) -> Result<Option<String>, LimitError> {
        const WHAT: &str = "a transformed subject";
        if !is_valid_subject(subject) || !matches(&self.source, subject) {
            return Ok(None);
        }
        if self.parts.is_empty() {
            return Ok(Some(subject.to_owned()));
        }
        let subject_tokens: Vec<&str> = tokens(subject).collect();
        let mut result = Vec::with_capacity(subject.len() + self.destination.len());
        for (i, part) in self.parts.iter().enumerate() {
            if i > 0 {
                result.push(b'.');
            }
            match part {
                Part::Literal(text) => result.extend_from_slice(text.as_bytes()),
                Part::Function(function, positions) => {
                    function.apply(subject, &subject_tokens, positions, rng, &mut result);
                }
                Part::Rest(from) => {
                    let rest = subject_tokens.get(*from..).unwrap_or_default();
                    result.extend_from_slice(rest.join(".").as_bytes());
                }
            }
            check_count(WHAT, result.len(), MAX_SUBJECT_BYTES, "bytes")?;
        }
        // Functions cut by bytes, as the server's do, and may cut a character in two.
        let result = match String::from_utf8(result) {
            Ok(result) => result,
            Err(e) => String::from_utf8_lossy(e.as_bytes()).into_owned(),
        };
        check_subject(WHAT, &result)?;
        Ok(Some(result))
    }
}

/// Checks the destination by itself. nats-server's `ValidateMapping` does this first, and with more specific
/// errors than for the pair.
fn check_tokens(destination: &str) -> Result<(), TransformError> {
    let mut is_after_full_wildcard = false;
    for token in tokens(destination) {
        if token.is_empty() || is_after_full_wildcard {
            return Err(TransformError::invalid(token));
        }
        if function::is_braced(token) {
            function::parse_name(token)?;
        } else if token == ">" {
            is_after_full_wildcard = true;
        } else if token.contains([' ', '\t', '\n', '\r', '\x0c']) {
            return Err(TransformError::invalid(""));
        }
    }
    Ok(())
}

/// The positions of a pattern's wildcards.
struct Wildcards {
    /// The positions of the `*` tokens.
    wildcards: Vec<usize>,
    /// The position of the `>` token.
    rest: Option<usize>,
}

impl Wildcards {
    /// Returns the wildcards of a pattern; `None` if a token is empty or `>` is not the last.
    fn parse(pattern: &str) -> Option<Self> {
        let mut found = Self { wildcards: Vec::new(), rest: None };
        for (position, token) in tokens(pattern).enumerate() {
            if token.is_empty() || found.rest.is_some() {
                return None;
            }
            match token {
                "*" => found.wildcards.push(position),
                ">" => found.rest = Some(position),
                _ => {}
            }
        }
        Some(found)
    }

    /// Parses a token of the destination, for this source.
    fn part(&self, token: &str) -> Result<Part, TransformError> {
        if let (">", Some(position)) = (token, self.rest) {
            return Ok(Part::Rest(position));
        }
        let (function, indexes) = match Token::parse(token)? {
            Token::Literal => return Ok(Part::Literal(token.into())),
            Token::Function(function, indexes) => (function, indexes),
        };
        if self.wildcards.is_empty() && self.rest.is_none() {
            // The server ignores the indexes here: a partition then depends on the whole subject.
            return match function {
                Function::Random(_) | Function::Partition(_) => {
                    Ok(Part::Function(function, Vec::new()))
                }
                _ => Err(TransformError::index_out_of_range(token.to_owned())),
            };
        }
        let mut positions = Vec::with_capacity(indexes.len());
        for index in indexes {
            // An index below 1 means the first token, an oddity of the server.
            let position = match usize::try_from(index) {
                Err(_) | Ok(0) => Some(0),
                Ok(index) => self.wildcards.get(index - 1).copied(),
            };
            let Some(position) = position else {
                return Err(TransformError::index_out_of_range(format!("{token}: [{index}]")));
            };
            positions.push(position);
        }
        Ok(Part::Function(function, positions))
    }
}
