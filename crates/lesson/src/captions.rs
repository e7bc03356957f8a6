//! The captions that an author writes for a figure or playground. Each has the conditions under which it is
//! true, so the author chooses the words, and the engine decides when they may be shown.

use windtunnel_engine::world::World;
use windtunnel_engine::world::results::Count;

use crate::condition::{Condition, ConditionValue, Context, Meaning, Query, Term};
use crate::prose::StyledText;
use crate::sentence;
use crate::sentence::Phrase;

/// The events with which a call fails.
const FAILURE_EVENTS: [&str; 3] = ["rejected", "no-responders", "timed-out"];

/// The captions of a `captions` block, in order.
#[derive(Debug, Clone, PartialEq)]
pub struct Captions {
    /// At least one.
    pub all: Vec<AuthorCaption>,
}

/// A line `caption:`, with its lines `when:`.
#[derive(Debug, Clone, PartialEq)]
pub struct AuthorCaption {
    /// The line of the file.
    pub line: u32,
    /// Its words and placeholders.
    pub sentence: Vec<Phrase>,
    /// The conditions; all must hold. Events, `elapsed` and `before` count from the last press.
    pub when: Vec<Condition>,
}

impl Captions {
    /// Returns the index of the first caption that is true of a world.
    ///
    /// `press` is the moment of the last press. If that is unknown, the search ends at the first caption that
    /// depends on it, because a later one may be true only if that one is not.
    pub fn first_true(&self, world: &World, press: Option<&Context>) -> Option<usize> {
        let Some(press) = press else {
            let now = Context::now(world);
            let mut decidable = self.all.iter().take_while(|it| !it.depends_on_press());
            return decidable.position(|it| it.is_true(world, &now));
        };
        self.all.iter().position(|it| it.is_true(world, press))
    }

    /// Returns the queries of all conditions and placeholders.
    pub fn queries(&self) -> impl Iterator<Item = &Query> {
        self.all.iter().flat_map(AuthorCaption::queries)
    }
}

impl AuthorCaption {
    /// Returns its words, with the values that its placeholders have in a world.
    pub fn words(&self, world: &World, press: &Context) -> Vec<StyledText> {
        sentence::fill(&self.sentence, world, press)
    }

    /// Returns whether its sentence has a placeholder.
    pub fn has_values(&self) -> bool {
        self.sentence.iter().any(|phrase| !matches!(phrase, Phrase::Words(_)))
    }

    /// Returns whether its conditions ask for a count of *Results*.
    pub fn mentions(&self, count: Count) -> bool {
        self.condition_queries().any(|query| *query == Query::Result(count))
    }

    /// Returns whether its conditions ask for any count that means trouble.
    pub fn is_about_harm(&self) -> bool {
        self.condition_queries().any(|it| matches!(it, Query::Result(count) if count.is_trouble()))
    }

    /// Returns whether its conditions ask for a failed call, and find one.
    pub fn mentions_failure(&self, world: &World, press: &Context) -> bool {
        let asks_for_failure = |query: &Query| match query {
            Query::Event { kind, .. } => FAILURE_EVENTS.contains(kind),
            Query::Result(count) => matches!(count, Count::Rejected | Count::Unanswered),
            Query::Of(_, property) => property.attribute.meaning == Some(Meaning::Failure),
            Query::Elapsed | Query::Looked(_) => false,
        };
        self.condition_queries()
            .any(|query| asks_for_failure(query) && query.answer(world, press).is_truthy())
    }

    /// Returns whether its conditions hold, and each placeholder has a value.
    fn is_true(&self, world: &World, press: &Context) -> bool {
        self.when.iter().all(|condition| condition.holds(world, press))
            && self.placeholders().all(|query| query.answer(world, press) != ConditionValue::None)
    }

    fn depends_on_press(&self) -> bool {
        let mut tests = self.when.iter().flat_map(|condition| &condition.tests);
        tests.any(|test| matches!(test.right, Some((_, Term::Before(_)))))
            || self.queries().any(|query| matches!(query, Query::Event { .. } | Query::Elapsed))
            || self.sentence.iter().any(|phrase| matches!(phrase, Phrase::Messages(_)))
    }

    /// Returns the queries of its conditions and placeholders.
    pub(crate) fn queries(&self) -> impl Iterator<Item = &Query> {
        self.condition_queries().chain(self.placeholders())
    }

    fn condition_queries(&self) -> impl Iterator<Item = &Query> {
        self.when.iter().flat_map(Condition::queries)
    }

    fn placeholders(&self) -> impl Iterator<Item = &Query> {
        self.sentence.iter().filter_map(|phrase| match phrase {
            Phrase::Value(query) => Some(query),
            Phrase::Words(_) | Phrase::Messages(_) => None,
        })
    }
}
