//! The queries of conditions: attributes of things, events, elapsed time, and things that were looked at.

use std::fmt;

use crate::error::unknown;
use windtunnel_engine::world::{Event, World};

use super::attributes::SelectorKind;
use super::events::{self, EVENTS};
use super::selector::{Property, Selector};
use super::viewed;
use super::{Context, Kind, Value};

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
    /// The virtual time since then.
    Elapsed,
    /// True if the learner has looked at a thing since then.
    Looked(Selector),
}

impl Query {
    /// Parses a query from its words.
    pub(super) fn parse(words: &[&str]) -> Result<Self, String> {
        let Some((first, rest)) = words.split_first() else {
            return Err("a condition begins with stream, message, consumer, server, app, key, \
                        store, object, event, elapsed or looked"
                .to_owned());
        };
        match (*first, rest) {
            ("elapsed", []) => Ok(Self::Elapsed),
            ("elapsed", _) => Err("elapsed stands alone: elapsed >= 5s".to_owned()),
            ("event", [kind, words @ ..]) => {
                let known = EVENTS.iter().find(|event| event.name == *kind);
                let Some(known) = known else {
                    return Err(unknown("event", kind, EVENTS.iter().map(|event| event.name)));
                };
                let words = words.iter().map(|&word| word.to_owned()).collect();
                Ok(Self::Event { kind: known.name, words })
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
    pub const fn kind(&self) -> Kind {
        match self {
            Self::Of(_, property) => property.attribute.kind,
            Self::Event { .. } => Kind::Number,
            Self::Elapsed => Kind::Span,
            Self::Looked(_) => Kind::Flag,
        }
    }

    /// Returns its answer in this world.
    pub fn answer(&self, world: &World, context: &Context) -> Value {
        match self {
            Self::Of(thing, property) => {
                thing.located(world).map_or(Value::None, |thing| thing.answer(world, property))
            }
            Self::Event { kind, words } => {
                Value::Number(events::count(world, kind, words, context.event))
            }
            Self::Elapsed => Value::Span(world.now().since(context.at)),
            Self::Looked(thing) => Value::Flag(
                thing.located(world).is_ok_and(|thing| viewed::at(world, context, &thing)),
            ),
        }
    }

    /// Returns whether it asks for events and this event of the trace is one of them.
    pub fn matches(&self, world: &World, event: &Event) -> bool {
        match self {
            Self::Event { kind, words } => events::is(world, kind, words)(event),
            _ => false,
        }
    }

    /// Returns the same query for one thing, if it asks for any of several.
    pub(super) fn of(&self, thing: &Selector) -> Self {
        match self {
            Self::Of(_, property) => Self::Of(thing.clone(), property.clone()),
            other => other.clone(),
        }
    }

    /// Returns the matching things in this world, if it may ask for several.
    pub(super) fn found(&self, world: &World) -> Option<Vec<Selector>> {
        match self {
            Self::Of(thing, _) if thing.is_any() => Some(thing.located(world).ok()?.found(world)),
            _ => None,
        }
    }

    /// Returns whether it asks for a single thing: only then does it have a single answer.
    pub(super) fn is_single(&self) -> bool {
        !matches!(self, Self::Of(thing, _) if thing.is_any())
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
            Self::Looked(thing) => write!(f, "looked {thing}"),
        }
    }
}
