//! Parses a condition.

use super::attributes::{Meaning, Property};
use super::{Condition, ConditionTest, ConditionValue, ConditionValueKind, Operator, Query, Term};
use windtunnel_samples::shell;

/// The keywords that begin a query; a right side that begins with one is a query, anything else is a value.
const NOUNS: &[&str] = &[
    "stream", "message", "consumer", "server", "app", "key", "store", "object", "link", "event",
    "results", "elapsed",
];

impl Condition {
    /// Parses one condition.
    ///
    /// # Errors
    /// Returns a message that names the mistake and the correct form.
    pub fn parse(text: &str, line: u32) -> Result<Self, String> {
        let text = text.trim();
        let words = shell::split(text).ok_or("a quote is not closed")?;
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let (negated, words) = strip_not(&words);
        let mut parts = words.split(|word| *word == "and");
        let (left, right) = parse_test(parts.next().unwrap_or_default(), Query::parse)?;
        let mut tests = vec![ConditionTest { negated: false, left, right }];
        for part in parts {
            let Some(Query::Of(thing, _)) = tests.first().map(|test| &test.left) else {
                return Err(
                    "the word 'and' joins properties of one thing; for two things, write two lines"
                        .to_owned(),
                );
            };
            let (negated, words) = strip_not(part);
            let property = |words: &[&str]| Property::parse(thing.noun(), words);
            let (left, right) =
                parse_test(words, |words| Ok(Query::Of(thing.clone(), property(words)?)))?;
            tests.push(ConditionTest { negated, left, right });
        }
        Ok(Self { line, text: text.to_owned(), negated, tests })
    }
}

/// Returns whether the words begin with `not`, and the words after it.
fn strip_not<'a, 'b>(words: &'a [&'b str]) -> (bool, &'a [&'b str]) {
    match words.split_first() {
        Some((&"not", rest)) => (true, rest),
        _ => (false, words),
    }
}

/// Parses a query and its comparison, if any.
fn parse_test(
    words: &[&str],
    parse_query: impl Fn(&[&str]) -> Result<Query, String>,
) -> Result<(Query, Option<(Operator, Term)>), String> {
    let find_operator = |word: &str| Operator::ALL.iter().find(|(name, _)| *name == word);
    let found = words.iter().enumerate().find_map(|(n, word)| Some((n, find_operator(word)?.1)));
    let Some((operator_index, operator)) = found else {
        return Ok((parse_query(words).map_err(|why| explain_single_equals(words, why))?, None));
    };
    let left = parse_query(&words[..operator_index])?;
    let term = parse_term(&words[operator_index + 1..], &left)?;
    check_comparable(&left, operator, &term)?;
    Ok((left, Some((operator, term))))
}

/// Replaces the error of the most common mistake with a clearer one.
fn explain_single_equals(words: &[&str], why: String) -> String {
    if words.contains(&"=") {
        return "write == for equality".to_owned();
    }
    why
}

/// Parses the right side of a comparison.
fn parse_term(words: &[&str], left: &Query) -> Result<Term, String> {
    if let Some(offset) = offset_after_before(words, left.kind()) {
        let usage = || format!("write before, before + 1 or before - 1, not before {offset}");
        let offset = if offset.is_empty() { 0 } else { offset.parse().map_err(|_| usage())? };
        return before_term(left, offset);
    }
    match words {
        [] => Err("there is nothing after the comparison".to_owned()),
        [first, ..] if NOUNS.contains(first) && (words.len() > 1 || *first == "elapsed") => {
            let query = Query::parse(words)?;
            if !query.is_single() {
                return Err("* works as a wildcard only before the comparison".to_owned());
            }
            Ok(Term::Query(query))
        }
        [word] => Ok(Term::Literal(ConditionValue::parse_as(word, left.kind()))),
        _ => Err(format!("text with spaces needs quotes: {:?}", words.join(" "))),
    }
}

/// Returns the text of the number that is added to the earlier value: `+1` in `before + 1`.
fn offset_after_before(words: &[&str], kind: ConditionValueKind) -> Option<String> {
    match words {
        ["before", by @ ..] => Some(by.concat()),
        [word] if kind == ConditionValueKind::Number => {
            word.strip_prefix("before").map(str::to_owned)
        }
        _ => None,
    }
}

fn before_term(left: &Query, offset: i64) -> Result<Term, String> {
    match left {
        Query::Of(..) if offset == 0 || left.kind() == ConditionValueKind::Number => {
            Ok(Term::Before(offset))
        }
        Query::Result(_) => Ok(Term::Before(offset)),
        Query::Of(..) => Err(format!("{left} is {}: write before alone", left.kind().name())),
        _ => Err(format!("{left} counts from the beginning: compare it with a value")),
    }
}

/// Checks whether the two sides can be compared.
fn check_comparable(left: &Query, operator: Operator, right: &Term) -> Result<(), String> {
    let kind = left.kind();
    let other = match right {
        Term::Literal(value) => value.kind(),
        Term::Query(query) => Some(query.kind()),
        Term::Before(_) => Some(kind),
    };
    let meaning = if let Query::Of(_, property) = left { property.attribute.meaning } else { None };
    let may_be_quantity = matches!(meaning, Some(Meaning::KeyValue | Meaning::Setting))
        && !matches!(right, Term::Literal(value) if value.as_quantity().is_none());
    if operator.is_ordered()
        && !matches!(kind, ConditionValueKind::Number | ConditionValueKind::Span)
        && !may_be_quantity
    {
        return Err(format!("{left} is {}: it can only be == or !=", kind.name()));
    }
    if let (Query::Of(_, property), Term::Literal(ConditionValue::Text(word))) = (left, right)
        && let words @ [_, ..] = property.attribute.words
        && !words.contains(&word.as_str())
    {
        return Err(format!("{left} is never {word:?}; it is one of: {}", words.join(", ")));
    }
    match other {
        Some(other) if other != kind => {
            Err(format!("{left} is {}, not {}", kind.name(), other.name()))
        }
        None if operator.is_ordered() => Err("none can only be compared with == and !=".to_owned()),
        _ => Ok(()),
    }
}
