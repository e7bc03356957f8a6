//! The result of a test in words: the author's sentence, filled in from the run.

use windtunnel_console::capitalized;
use windtunnel_engine::world::World;
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_engine::world::results::{Count, TrackedMessage};

use crate::condition::{Context, Operator, Query, Term, Test, Value};
use crate::model::{Criterion, Phrase};
use crate::prose::StyledText;

/// The most characters of a value in a verdict: the learner may have written it.
const MAX_VALUE_CHARS: usize = 40;
/// The most messages that a verdict names.
const MAX_NAMED_MESSAGES: usize = 3;

/// The result of a test.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Judgement {
    /// True if the test has passed.
    pub has_passed: bool,
    /// The reason, for the learner.
    pub text: Vec<StyledText>,
}

impl Judgement {
    /// Creates a failure with a plain sentence.
    pub(crate) fn failed(text: String) -> Self {
        Self { has_passed: false, text: vec![StyledText { text, ..StyledText::default() }] }
    }

    /// Creates a judgement whose sentence is filled in from a world.
    pub(super) fn new(
        has_passed: bool,
        sentence: &[Phrase],
        world: &World,
        context: &Context,
    ) -> Self {
        let strong = |text: String| StyledText { text, strong: true, ..StyledText::default() };
        let words = sentence.iter().enumerate().map(|(n, phrase)| match phrase {
            Phrase::Words(words) => words.clone(),
            Phrase::Value(query) => strong(shortened(&query.answer(world, context).to_string())),
            Phrase::Messages(count) if n == 0 => {
                strong(capitalized(&names(*count, world, context)))
            }
            Phrase::Messages(count) => strong(names(*count, world, context)),
        });
        Self { has_passed, text: words.collect() }
    }

    /// Returns the failure of a criterion in a world; none if it is met.
    pub(super) fn for_criterion(
        criterion: &Criterion,
        world: &World,
        context: &Context,
    ) -> Option<Self> {
        let Criterion { when, otherwise, .. } = criterion;
        if when.holds(world, context) {
            return None;
        }
        Some(match when.tests.as_slice() {
            _ if !otherwise.is_empty() => Self::new(false, otherwise, world, context),
            [
                Test {
                    negated: false,
                    left: Query::Result(count),
                    right: Some((Operator::Equal, Term::Literal(Value::Number(0)))),
                },
            ] if !when.negated => {
                Self::failed(format!("{}: {}.", count.label(), names(*count, world, context)))
            }
            _ => {
                let values = when.describe_values(world, context);
                Self::failed(format!("{:?} does not hold: {values}.", when.text))
            }
        })
    }
}

fn shortened(text: &str) -> String {
    text.chars().take(MAX_VALUE_CHARS).collect()
}

/// Names the messages that have entered a count since the context began: "order 1 and order 3".
fn names(count: Count, world: &World, context: &Context) -> String {
    let results = world.results();
    let earlier = context.before.results();
    let is_new = |message: &&TrackedMessage| {
        earlier.entries(count).all(|old| old.message.published != message.published)
            || message.published.position > context.before.position()
    };
    let mut messages: Vec<_> = results.entries(count).map(|it| it.message).filter(is_new).collect();
    messages.reverse();
    let mut names: Vec<String> = Vec::new();
    for name in messages.into_iter().map(name) {
        if !names.contains(&name) {
            names.push(name);
        }
    }
    if names.len() > MAX_NAMED_MESSAGES {
        let more = names.split_off(MAX_NAMED_MESSAGES - 1).len();
        names.push(format!("{more} more"));
    }
    match names.split_last() {
        None => "no message".to_owned(),
        Some((only, [])) => only.clone(),
        Some((last, others)) => format!("{} and {last}", others.join(", ")),
    }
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
