//! The queries of conditions: attributes of things, events, elapsed time, and things that were looked at.

use std::fmt;

use crate::format::error::{find_named, unknown};
use windtunnel_engine::kernel::EventId;
use windtunnel_engine::world::results::Count;
use windtunnel_engine::world::{Event, World};

use super::attributes::{Meaning, Property};
use super::context::CountedEvents;
use super::events::{self, EVENTS};
use super::selector::{Selector, SelectorKind};
use super::viewed;
use super::{ConditionValue, ConditionValueKind, Context};

/// A query of the world.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Query {
    /// A property of a thing.
    Of(Selector, Property),
    /// The number of events since the step began, or since the task or question appeared.
    Event {
        /// The event's name.
        kind: &'static str,
        /// The words that must all match the event: its place, stream, subject …
        words: Vec<String>,
    },
    /// The virtual time since the step began, or since the task or question appeared.
    Elapsed,
    /// True if the learner has looked at a thing since the step began, or the task or question appeared.
    Looked(Selector),
    /// A count of *Results*, for the whole run, or for the test of a design.
    Result(Count),
}

impl Query {
    /// Parses a query from its words.
    pub(crate) fn parse(words: &[&str]) -> Result<Self, String> {
        let Some((first, rest)) = words.split_first() else {
            return Err("a condition begins with stream, message, consumer, server, app, key, \
                        store, object, link, event, results, elapsed or looked"
                .to_owned());
        };
        match (*first, rest) {
            ("elapsed", []) => Ok(Self::Elapsed),
            ("elapsed", _) => Err("elapsed stands alone: elapsed >= 5s".to_owned()),
            ("results", words) => {
                let wanted = words.join(" ");
                Count::from_name(&wanted)
                    .map(Self::Result)
                    .ok_or_else(|| unknown("result", &wanted, Count::ALL.map(Count::name)))
            }
            ("event", [kind, words @ ..]) => {
                let kind = find_named("event", kind, EVENTS.iter().map(|it| (it.name, it.name)))?;
                let words = words.iter().map(|&word| word.to_owned()).collect();
                Ok(Self::Event { kind, words })
            }
            ("event", []) => Err("an event needs its name: event stored ORDERS".to_owned()),
            ("looked", [name, names @ ..]) => {
                let noun = SelectorKind::named(name)?;
                if names.len() != noun.usage().split(' ').count() {
                    return Err(format!("write: looked {name} {}", noun.usage()));
                }
                Ok(Self::Looked(Selector::parse(noun, names)?))
            }
            ("looked", []) => {
                Err("write what was looked at: looked stream us-east/ORDERS".to_owned())
            }
            (name, rest) => {
                let noun = SelectorKind::named(name)?;
                let names = noun.usage().split(' ').count();
                if rest.len() <= names {
                    return Err(format!("write: {name} {} ATTRIBUTE", noun.usage()));
                }
                let (names, rest) = rest.split_at(names);
                Ok(Self::Of(Selector::parse(noun, names)?, Property::parse(noun, rest)?))
            }
        }
    }

    /// Returns the kind of its answer.
    pub const fn kind(&self) -> ConditionValueKind {
        match self {
            Self::Of(_, property) => property.attribute.kind(),
            Self::Event { .. } | Self::Result(_) => ConditionValueKind::Number,
            Self::Elapsed => ConditionValueKind::Span,
            Self::Looked(_) => ConditionValueKind::Flag,
        }
    }

    /// Returns its answer in this world.
    pub fn answer(&self, world: &World, context: &Context) -> ConditionValue {
        match self {
            Self::Of(thing, property) => thing
                .located(world)
                .map_or(ConditionValue::None, |thing| property.answer(world, &thing)),
            Self::Event { kind, words } => {
                let earlier =
                    context.counted.iter().find(|it| it.kind == *kind && it.words == *words);
                let since = events::count(world, kind, words, context.event);
                ConditionValue::Number(earlier.map_or(0, |it| it.count) + since)
            }
            Self::Result(count) => {
                let before =
                    context.restarts_results.then(|| context.before.results().count(*count));
                ConditionValue::Number(
                    world.results().count(*count).saturating_sub(before.unwrap_or(0)),
                )
            }
            Self::Elapsed => ConditionValue::Span(world.now().since(context.at)),
            Self::Looked(thing) => ConditionValue::Flag(
                thing
                    .located(world)
                    .is_ok_and(|thing| viewed::has_looked_at(world, context, &thing)),
            ),
        }
    }

    /// Returns whether it asks for a server, and `short` is the name of `found` without its cluster.
    pub(crate) fn is_short_name_of(&self, short: &str, found: &ConditionValue) -> bool {
        let (Self::Of(_, property), ConditionValue::Text(full)) = (self, found) else {
            return false;
        };
        property.attribute.meaning == Some(Meaning::Server)
            && full.split_once('/').is_some_and(|(_, name)| name == short)
    }

    /// Returns whether the query counts this event of the trace.
    pub fn matches(&self, world: &World, event: &Event) -> bool {
        match self {
            Self::Event { kind, words } => events::matcher(world, kind, words)(event),
            _ => false,
        }
    }

    /// Returns whether it asks for the present state of a thing, and is quick enough for every picture.
    pub(crate) fn is_quick_state(&self) -> bool {
        match self {
            Self::Of(Selector::Message(..) | Selector::Key(..) | Selector::Object(..), _) => {
                self.is_single()
            }
            Self::Of(..) => true,
            _ => false,
        }
    }

    /// Returns an error message if the stream, consumer, app, server, link or setting that the query names is
    /// missing.
    pub fn missing_in(&self, world: &World) -> Option<String> {
        let Self::Of(thing, property) = self else { return None };
        let located = match thing.located(world) {
            Ok(located) => located,
            Err(why) => return Some(why.to_string()),
        };
        let meaning = property.attribute.meaning;
        if meaning == Some(Meaning::Existence) {
            return None;
        }
        let has_no_answer = property.answer(world, &located) == ConditionValue::None;
        match thing {
            Selector::Message(..) | Selector::Key(..) | Selector::Object(..) => None,
            Selector::Stream(cluster, name) if located.found(world).is_empty() => {
                let bucket = Selector::Stream(cluster.clone(), format!("KV_{name}"));
                let is_bucket = bucket.located(world).is_ok_and(|it| !it.found(world).is_empty());
                let hint = format!("; the stream of the bucket {name} is KV_{name}");
                Some(format!("there is no {thing}{}", if is_bucket { &hint } else { "" }))
            }
            _ if located.found(world).is_empty() => Some(format!("there is no {thing}")),
            Selector::Link(..) if has_no_answer => Some(format!("there is no {thing}")),
            Selector::App(_) if has_no_answer && meaning == Some(Meaning::Setting) => {
                Some(format!("{thing} has no {property}"))
            }
            _ => None,
        }
    }

    /// Returns whether it asks for a part of a reply that an app has got.
    pub(crate) fn is_reply(&self) -> bool {
        matches!(self, Self::Of(_, property) if property.attribute.meaning == Some(Meaning::Reply))
    }

    /// Returns whether the query has no wildcard: only then does it have a single answer.
    pub(crate) fn is_single(&self) -> bool {
        !matches!(self, Self::Of(thing, _) if thing.has_wildcard())
    }
}

impl Context {
    /// Counts the events that these queries ask for, up to now. Later answers then read only the newer
    /// events, and stay right when the trace forgets the older ones. Every call needs the same queries.
    pub fn count_events<'a>(&mut self, world: &World, queries: impl Iterator<Item = &'a Query>) {
        let mut counted = Vec::new();
        for query in queries {
            if let Query::Event { kind, words } = query
                && let ConditionValue::Number(count) = query.answer(world, self)
            {
                counted.push(CountedEvents { kind, words: words.clone(), count });
            }
        }
        self.counted = counted;
        self.event = EventId(world.sim().trace().len());
    }
}

impl fmt::Display for Query {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Of(thing, property) => write!(f, "{thing} {property}"),
            Self::Event { kind, words } => {
                write!(f, "event {kind}")?;
                words.iter().try_for_each(|word| write!(f, " {word}"))
            }
            Self::Elapsed => f.write_str("elapsed"),
            Self::Result(count) => write!(f, "results {}", count.name()),
            Self::Looked(thing) => write!(f, "looked {thing}"),
        }
    }
}
