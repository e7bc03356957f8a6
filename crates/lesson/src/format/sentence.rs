//! An author's sentence with placeholders: a caption, or the verdict of a test.

use std::collections::BTreeSet;

use windtunnel_engine::world::World;
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_engine::world::results::{Count, TrackedMessage};
use windtunnel_text::{capitalized, list};

use crate::format::condition::{ConditionValue, Context, Query};
use crate::format::prose::StyledText;

/// The most characters of a value: the learner may have written it.
const MAX_VALUE_CHARS: usize = 40;
/// The most messages that a sentence names.
const MAX_NAMED_MESSAGES: usize = 3;

/// A piece of a caption, or of a sentence about the result of a test.
#[derive(Debug, Clone, PartialEq)]
pub enum Phrase {
    /// The author's words.
    Words(StyledText),
    /// The engine's answer to a query.
    Value(Query),
    /// The names of the messages that have entered a count of *Results* since the press, or in the test.
    Messages(Count),
}

/// Returns the words of a sentence, with the values that its placeholders have in a world.
pub(crate) fn fill(sentence: &[Phrase], world: &World, context: &Context) -> Vec<StyledText> {
    let strong = |text: String| StyledText { text, strong: true, ..StyledText::default() };
    let words = sentence.iter().enumerate().map(|(n, phrase)| match phrase {
        Phrase::Words(words) => words.clone(),
        Phrase::Value(query) => strong(value_text(query, world, context)),
        Phrase::Messages(count) if n == 0 => strong(capitalized(&names(*count, world, context))),
        Phrase::Messages(count) => strong(names(*count, world, context)),
    });
    words.collect()
}

/// Returns the answer to a query. In a world with one cluster, a server has the name that the stage shows.
fn value_text(query: &Query, world: &World, context: &Context) -> String {
    let value = query.answer(world, context);
    if let ConditionValue::Span(span) = value {
        // As a sentence has it, not as a command does: "2 min" instead of "2m0s".
        return span.to_string();
    }
    let text = value.to_string();
    if world.topology().clusters.len() == 1
        && let Some((_, short)) = text.split_once('/')
        && query.is_short_name_of(short, &value)
    {
        return short.to_owned();
    }
    shortened(&text)
}

fn shortened(text: &str) -> String {
    text.chars().take(MAX_VALUE_CHARS).collect()
}

/// Names the messages that have entered a count since the context began: "order 1 and order 3".
pub(crate) fn names(count: Count, world: &World, context: &Context) -> String {
    let results = world.results();
    let earlier: BTreeSet<_> =
        context.before.results().entries(count).map(|it| it.message.published).collect();
    let is_new = |message: &&TrackedMessage| {
        !earlier.contains(&message.published)
            || message.published.position > context.before.position()
    };
    let messages: Vec<_> = results.entries(count).map(|it| it.message).filter(is_new).collect();
    let mut seen = BTreeSet::new();
    let mut names: Vec<String> = messages.into_iter().rev().map(name).collect();
    names.retain(|name| seen.insert(name.clone()));
    if names.len() > MAX_NAMED_MESSAGES {
        let more = names.split_off(MAX_NAMED_MESSAGES - 1).len();
        names.push(format!("{more} more"));
    }
    if names.is_empty() { "no message".to_owned() } else { list(&names) }
}

/// Returns the name of a message: its key or object, its payload if that is text, or else its subject.
fn name(message: &TrackedMessage) -> String {
    let text = str::from_utf8(&message.excerpt).ok();
    let text = text.filter(|text| !text.is_empty() && !text.contains(char::is_control));
    shortened(&match SubjectKind::parse(&message.subject) {
        Some(SubjectKind::Key { key, .. }) => key.to_owned(),
        Some(SubjectKind::Meta { object, .. }) => object,
        Some(SubjectKind::Chunk { .. }) => "a chunk".to_owned(),
        None => text.unwrap_or(&message.subject).to_owned(),
    })
}
