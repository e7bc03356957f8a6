//! The attributes that conditions can ask about, as a table for each kind of thing.
//!
//! A new attribute is a row in one of these tables. `docs/lessons.md` explains every attribute, and a test
//! checks that it does.

mod attribute;
mod bucket;
mod network;
mod stream;

use std::fmt;

use windtunnel_engine::world::World;

use crate::format::error::find_named;

use super::lookup::Lookup;
use super::selector::{Selector, SelectorKind};
use super::value::ConditionValue;

pub use attribute::Attribute;
pub(crate) use attribute::Meaning;

/// An attribute with its argument.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Property {
    /// Its row in the table of attributes.
    pub attribute: &'static Attribute,
    /// Its argument, if it needs one: the subject that a consumer `takes`.
    pub argument: String,
}

impl Property {
    /// Parses an attribute of this kind of thing, with its argument.
    pub(super) fn parse(noun: SelectorKind, words: &[&str]) -> Result<Self, String> {
        let (name, rest) = words.split_first().unwrap_or((&"", &[]));
        let attribute = noun.attribute(name)?;
        match (attribute.argument, rest) {
            ("", []) => Ok(Self { attribute, argument: String::new() }),
            ("", [more, ..]) => Err(format!("{more:?} is not expected after {name}")),
            (_, [argument]) => Ok(Self { attribute, argument: (*argument).to_owned() }),
            (wanted, _) => Err(format!("write: {name} {wanted}")),
        }
    }

    /// Returns its value for a thing that has its cluster and no wildcard.
    pub(super) fn answer(&self, world: &World, thing: &Selector) -> ConditionValue {
        let lookup = Lookup { world, thing, argument: &self.argument };
        self.attribute.read(lookup).unwrap_or(ConditionValue::None)
    }
}

impl fmt::Display for Property {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.attribute.name)?;
        if self.argument.is_empty() { Ok(()) } else { write!(f, " {}", self.argument) }
    }
}

impl SelectorKind {
    pub(super) const fn attributes(self) -> &'static [Attribute] {
        match self {
            Self::Stream => stream::STREAM,
            Self::Message => stream::MESSAGE,
            Self::Consumer => stream::CONSUMER,
            Self::Server => network::SERVER,
            Self::App => network::APP,
            Self::Key => bucket::KEY,
            Self::Store => bucket::STORE,
            Self::Object => bucket::OBJECT,
            Self::Link => network::LINK,
        }
    }

    /// Returns its attribute of this name.
    pub(super) fn attribute(self, name: &str) -> Result<&'static Attribute, String> {
        let known = self.attributes().iter().map(|attribute| (attribute.name, attribute));
        find_named(&format!("{} attribute", self.name()), name, known)
    }
}
