//! The language of conditions, with which a lesson waits, checks and asks.
//!
//! A condition is one line: `stream us-east/TASKS messages == 0`, `event redelivered worker-2`, `not consumer
//! us-east/TASKS/* takes tasks.mail`. It can depend on the world, its events, its earlier state, and what the
//! learner has looked at. It always has an answer: the value of a missing thing is `none`, which equals only
//! `none` and is neither less nor more than anything.

mod attributes;
mod context;
mod cost;
mod events;
mod facts;
mod lookup;
mod names;
mod parse;
mod query;
mod search;
mod selector;
mod value;
mod viewed;

use windtunnel_engine::kernel::Time;
use windtunnel_engine::world::{AmbiguousName, World};

pub(crate) use attributes::Meaning;
pub use attributes::{Attribute, Property};
pub use context::{Context, CountedEvents, ViewedItem};
pub(crate) use cost::{Extent, MAX_COST_AT_ONCE};
pub use events::EVENTS;
pub use facts::facts;
pub use names::QueryName;
pub use query::Query;
pub use selector::{MessagePosition, Selector, SelectorKind};
pub use value::{ConditionValue, ConditionValueKind, Operator};

/// The most values that an explanation names: a wildcard may match thousands of things.
const MAX_DESCRIBED_VALUES: usize = 10;

/// The right side of a comparison.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Term {
    /// A literal value.
    Literal(ConditionValue),
    /// Another query of the world.
    Query(Query),
    /// The value that the left side had before, plus this number.
    Before(i64),
}

/// A statement about a world, such as `stream ORDERS messages > 2`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Condition {
    /// The line of the file.
    pub line: u32,
    /// Its text in the file.
    pub text: String,
    /// True if the whole condition is negated.
    pub negated: bool,
    /// The tests of one thing, at least one; all must hold.
    pub tests: Vec<ConditionTest>,
}

/// One test in a condition.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConditionTest {
    /// True if the test is negated.
    pub negated: bool,
    /// The query on the left side.
    pub left: Query,
    /// The comparison, if any. Without one, the test holds for a number above zero, a `yes`, or a text that
    /// is not empty.
    pub right: Option<(Operator, Term)>,
}

impl Condition {
    /// Checks that each name without a cluster fits at most one thing of this world.
    ///
    /// # Errors
    /// The first name that fits several.
    pub fn check_names(&self, world: &World) -> Result<(), AmbiguousName> {
        self.queries().try_for_each(|query| match query {
            Query::Of(thing, _) | Query::Looked(thing) => thing.located(world).map(drop),
            Query::Event { .. } | Query::Elapsed | Query::Result(_) => Ok(()),
        })
    }

    /// Returns whether it holds in this world; never if a name in it is ambiguous.
    pub fn holds(&self, world: &World, context: &Context) -> bool {
        if self.check_names(world).is_err() {
            return false;
        }
        let holds = match self.candidates(world) {
            None => self.tests.iter().all(|test| test.holds(world, context)),
            Some(things) => things.iter().any(|thing| self.holds_for(thing, world, context)),
        };
        holds != self.negated
    }

    /// Returns the things that its wildcard matches; `None` if it has no wildcard.
    fn candidates(&self, world: &World) -> Option<Vec<Selector>> {
        match &self.tests.first()?.left {
            Query::Of(thing, _) if thing.has_wildcard() => {
                Some(thing.located(world).ok()?.found(world))
            }
            _ => None,
        }
    }

    fn holds_for(&self, thing: &Selector, world: &World, context: &Context) -> bool {
        self.tests.iter().all(|test| test.for_thing(thing).holds(world, context))
    }

    /// Returns whether the condition has a wildcard.
    pub(crate) fn has_wildcard(&self) -> bool {
        self.tests.first().is_some_and(|test| !test.left.is_single())
    }

    /// Returns the names of the things for which the condition holds; none if it has no wildcard.
    pub(crate) fn matches(&self, world: &World, context: &Context) -> Vec<String> {
        let things = self.candidates(world).unwrap_or_default();
        things.iter().filter(|it| self.holds_for(it, world, context)).map(Selector::name).collect()
    }

    /// Returns the current values, for a message that explains why it does not hold: `messages is 2`.
    pub fn describe_values(&self, world: &World, context: &Context) -> String {
        if let Err(why) = self.check_names(world) {
            return why.to_string();
        }
        let things = self.candidates(world);
        let count = self.tests.len() * things.as_ref().map_or(1, Vec::len);
        if count == 0 {
            return "there is none".to_owned();
        }
        let describe = |test: &ConditionTest| test.describe_values(world, context);
        let mut descriptions: Vec<String> = match things {
            None => self.tests.iter().take(MAX_DESCRIBED_VALUES).map(describe).collect(),
            Some(things) => things
                .iter()
                .flat_map(|thing| self.tests.iter().map(|test| describe(&test.for_thing(thing))))
                .take(MAX_DESCRIBED_VALUES)
                .collect(),
        };
        if count > MAX_DESCRIBED_VALUES {
            descriptions.push(format!("and {} more", count - MAX_DESCRIBED_VALUES));
        }
        descriptions.join(", ")
    }

    /// Returns the time at which its result changes even if nothing happens, if it depends on the time.
    pub fn changes_at(&self, context: &Context) -> Option<Time> {
        self.tests.iter().find_map(|test| match (&test.left, &test.right) {
            (Query::Elapsed, Some((_, Term::Literal(ConditionValue::Span(span))))) => {
                Some(context.at + *span)
            }
            _ => None,
        })
    }

    /// Returns all its queries.
    pub fn queries(&self) -> impl Iterator<Item = &Query> {
        self.tests.iter().flat_map(|test| {
            let right = match &test.right {
                Some((_, Term::Query(query))) => Some(query),
                _ => None,
            };
            std::iter::once(&test.left).chain(right)
        })
    }

    /// Returns whether it and another condition can never hold together, as far as their words show: one is
    /// the negation of the other, or they ask for different values of the same thing.
    pub(crate) fn contradicts(&self, other: &Self) -> bool {
        if self.negated || other.negated {
            return self.negated != other.negated && self.tests == other.tests;
        }
        self.tests.iter().any(|own| other.tests.iter().any(|test| own.contradicts(test)))
    }

    /// Returns its query, if it only asks for a value of one thing.
    pub(crate) fn into_query(mut self) -> Option<Query> {
        let test = self.tests.pop()?;
        let is_bare_query = !self.negated && self.tests.is_empty() && test.right.is_none();
        Some(test.left).filter(|query| is_bare_query && query.is_single())
    }
}

impl ConditionTest {
    fn contradicts(&self, other: &Self) -> bool {
        use Operator::{AtLeast, AtMost, Equal, Less, More, NotEqual};
        let (Some((own_operator, own)), Some((operator, term))) = (&self.right, &other.right)
        else {
            return false;
        };
        if self.negated || other.negated || self.left != other.left || !self.left.is_single() {
            return false;
        }
        match (own_operator, operator) {
            (Equal, Equal) => matches!((own, term), (Term::Literal(a), Term::Literal(b)) if a != b),
            (Equal, NotEqual) | (NotEqual, Equal) => own == term,
            (Less, AtLeast) | (AtLeast, Less) | (More, AtMost) | (AtMost, More) => own == term,
            _ => false,
        }
    }

    /// Returns the test with this thing in place of its selector.
    fn for_thing(&self, thing: &Selector) -> Self {
        let Query::Of(_, property) = &self.left else { return self.clone() };
        Self { left: Query::Of(thing.clone(), property.clone()), ..self.clone() }
    }

    fn holds(&self, world: &World, context: &Context) -> bool {
        let left = self.left.answer(world, context);
        let holds = match &self.right {
            None => left.is_truthy(),
            Some((operator, term)) => {
                let right = match term {
                    // The short name is enough: the servers that could be the answer have different ones.
                    Term::Literal(ConditionValue::Text(short))
                        if self.left.is_short_name_of(short, &left) =>
                    {
                        left.clone()
                    }
                    Term::Literal(value) => value.clone(),
                    Term::Query(query) => query.answer(world, context),
                    Term::Before(by) => self.before(context, operator.is_ordered(), *by),
                };
                operator.compare(&left, &right)
            }
        };
        holds != self.negated
    }

    /// Returns the earlier value, plus `offset`. A number that did not exist counts as 0 in `<`, `>` and
    /// sums, so that the first message of a new stream is more than before.
    fn before(&self, context: &Context, is_ordered: bool, offset: i64) -> ConditionValue {
        match self.left.answer(&context.before, context) {
            ConditionValue::Number(number) => {
                ConditionValue::Number(number.saturating_add_signed(offset))
            }
            ConditionValue::None
                if self.left.kind() == ConditionValueKind::Number
                    && (is_ordered || offset != 0) =>
            {
                ConditionValue::Number(0_u64.saturating_add_signed(offset))
            }
            other => other,
        }
    }

    fn describe_values(&self, world: &World, context: &Context) -> String {
        let now = format!("{} is {}", self.left, self.left.answer(world, context));
        match &self.right {
            Some((_, Term::Before(_))) => {
                format!("{now} and was {}", self.left.answer(&context.before, context))
            }
            _ => now,
        }
    }
}

#[cfg(test)]
mod tests;
