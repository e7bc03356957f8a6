//! The result of a test in words: the author's sentence, filled in from the run.

use windtunnel_engine::world::World;

use crate::format::condition::{ConditionTest, ConditionValue, Context, Operator, Query, Term};
use crate::format::model::Criterion;
use crate::format::prose::StyledText;
use crate::format::sentence::{Phrase, fill, names};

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
        Self { has_passed, text: fill(sentence, world, context) }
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
                ConditionTest {
                    negated: false,
                    left: Query::Result(count),
                    right: Some((Operator::Equal, Term::Literal(ConditionValue::Number(0)))),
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
