//! The captions that an author writes for a figure or playground. Each has the conditions under which it is
//! true, so the author chooses the words, and the engine decides when they may be shown.

use std::borrow::Cow;
use std::collections::BTreeMap;

use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::world::World;
use windtunnel_engine::world::results::Count;

use crate::format::condition::{Condition, ConditionValue, Context, Meaning, Query, Term};
use crate::format::prose::StyledText;
use crate::format::sentence;
use crate::format::sentence::Phrase;

/// The events with which a call fails.
const FAILURE_EVENTS: [&str; 3] = ["rejected", "no-responders", "timed-out"];

/// The virtual time for which a caption reports an event during steady traffic.
pub const REPORT_LIFETIME: Span = Span::secs(12);

/// The captions of a `captions` block, in order.
#[derive(Debug, Clone, PartialEq)]
pub struct Captions {
    /// At least one.
    pub all: Vec<AuthorCaption>,
}

/// A line `caption:`, with its lines `after:` and `when:`.
#[derive(Debug, Clone, PartialEq)]
pub struct AuthorCaption {
    /// The line of the file.
    pub line: u32,
    /// Its words and placeholders.
    pub sentence: Vec<Phrase>,
    /// The labels of the controls of which one must have been used last; empty if any press will do, or none.
    pub after: Vec<ControlLabel>,
    /// The conditions; all must hold. Events, `elapsed` and `before` count from the last press.
    pub when: Vec<Condition>,
}

/// A line `after:`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ControlLabel {
    /// The line of the file.
    pub line: u32,
    /// The words that stood on the control when it was used.
    pub label: String,
}

/// The captions that are true at one moment, by their indices in the block.
pub type TrueCaptions = BTreeMap<usize, TrueSince>;

/// The moment at which a caption became true, or at which the event that it reports last happened.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TrueSince {
    position: u64,
    at: Time,
    /// The values that show what has happened; empty if the caption only describes a state.
    reported: Vec<ConditionValue>,
}

impl TrueSince {
    /// Returns whether the caption reports an event, rather than only describing a state.
    pub const fn reports_event(&self) -> bool {
        !self.reported.is_empty()
    }
}

impl Captions {
    /// Returns the captions that are true of a world. `earlier` are those that were true at the last look.
    ///
    /// `press` is the moment of the last press. If that is unknown, the search ends at the first caption that
    /// depends on it, because a later one may be true only if that one is not.
    pub fn true_in(
        &self,
        world: &World,
        press: Option<&Context>,
        earlier: &TrueCaptions,
    ) -> TrueCaptions {
        let context = press.map_or_else(|| Cow::Owned(Context::now(world)), Cow::Borrowed);
        let mut found = TrueCaptions::new();
        for (index, caption) in self.all.iter().enumerate() {
            if press.is_none() && caption.depends_on_press() {
                break;
            }
            if !caption.is_true(world, &context) {
                continue;
            }
            let reported = caption.reported_values(world, &context);
            let since = match earlier.get(&index) {
                Some(since) if since.reported == reported => since.clone(),
                _ => TrueSince { position: world.position(), at: world.now(), reported },
            };
            found.insert(index, since);
        }
        found
    }

    /// Returns the index of the caption to show: the first true one, unless that reports an event and the
    /// picture has moved on. `last_press` is the position of the reader's last press, if there was one.
    ///
    /// A report gives way to the caption that would be shown without it, if that has become true since.
    /// During steady traffic, it also ends after [`REPORT_LIFETIME`], as it would at a press.
    pub fn choose(
        &self,
        true_captions: &TrueCaptions,
        now: Time,
        has_traffic: bool,
        last_press: Option<u64>,
    ) -> Option<usize> {
        let mut chosen: Option<(usize, &TrueSince)> = None;
        for (&index, since) in true_captions.iter().rev() {
            let is_old = has_traffic && since.reports_event() && now > since.at + REPORT_LIFETIME;
            if is_old && self.all.get(index)?.depends_on_press() {
                continue;
            }
            let gives_way = since.reports_event()
                && chosen.is_some_and(|(_, below)| below.position > since.position);
            if !gives_way {
                chosen = Some((index, since));
            }
        }
        let (index, since) = chosen?;
        // A count such as `results given-up > 0` outlives the next press. The captions below it may be true
        // only while that count is zero, so none of them takes its place.
        if since.reports_event() && last_press.is_some_and(|press| since.position <= press) {
            return None;
        }
        Some(index)
    }

    /// Returns the queries of all conditions and placeholders.
    pub fn queries(&self) -> impl Iterator<Item = &Query> {
        self.all.iter().flat_map(AuthorCaption::queries)
    }

    /// Returns whether a caption is about a call that fails, so that its author intends one.
    pub fn expect_failure(&self) -> bool {
        self.queries().any(asks_for_failure)
    }
}

fn asks_for_failure(query: &Query) -> bool {
    match query {
        Query::Event { kind, .. } => FAILURE_EVENTS.contains(kind),
        Query::Result(count) => matches!(count, Count::Rejected | Count::Unanswered),
        Query::Of(_, property) => property.attribute.meaning == Some(Meaning::Failure),
        Query::Elapsed | Query::Looked(_) => false,
    }
}

impl AuthorCaption {
    /// Returns its words, with the values that its placeholders have in a world.
    pub fn words(&self, world: &World, press: &Context) -> Vec<StyledText> {
        sentence::fill(&self.sentence, world, press)
    }

    /// Returns the counts of *Results* that its conditions ask for, and that mean trouble.
    pub fn mentioned_trouble(&self) -> impl Iterator<Item = Count> {
        self.condition_queries().filter_map(|query| match query {
            Query::Result(count) if count.is_trouble() => Some(*count),
            _ => None,
        })
    }

    /// Returns whether its conditions ask for a failed call, and find one.
    pub fn mentions_failure(&self, world: &World, press: &Context) -> bool {
        self.condition_queries()
            .any(|query| asks_for_failure(query) && query.answer(world, press).is_truthy())
    }

    /// Returns whether it belongs to the press, its conditions hold, and each placeholder has a value.
    fn is_true(&self, world: &World, press: &Context) -> bool {
        let is_pressed = |it: &ControlLabel| press.control.as_ref() == Some(&it.label);
        (self.after.is_empty() || self.after.iter().any(is_pressed))
            && self.when.iter().all(|condition| condition.holds(world, press))
            && self.placeholders().all(|query| query.answer(world, press) != ConditionValue::None)
    }

    /// Returns the values by which its conditions find that something has happened: the numbers of events,
    /// the values that differ from `before`, and the counts of trouble. Such a count is only background if
    /// the conditions also ask for the state of a thing, as in "The link is back, but two orders are lost".
    fn reported_values(&self, world: &World, press: &Context) -> Vec<ConditionValue> {
        let has_state = self.condition_queries().any(|query| matches!(query, Query::Of(..)));
        let mut values = Vec::new();
        for test in self.when.iter().flat_map(|condition| &condition.tests) {
            let now = || test.left.answer(world, press);
            let has_happened = match (&test.left, &test.right) {
                (_, Some((_, Term::Before(_)))) => now() != test.left.answer(&press.before, press),
                (Query::Event { .. }, _) => now().is_truthy(),
                (Query::Result(count), _) => count.is_trouble() && !has_state && now().is_truthy(),
                _ => false,
            };
            if has_happened {
                values.push(now());
            }
        }
        values
    }

    fn depends_on_press(&self) -> bool {
        let mut tests = self.when.iter().flat_map(|condition| &condition.tests);
        !self.after.is_empty()
            || tests.any(|test| matches!(test.right, Some((_, Term::Before(_)))))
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
