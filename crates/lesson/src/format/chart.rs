//! The chart of a playground as data: one number or duration of the world, which is shown over time.

use windtunnel_engine::world::World;

use crate::format::condition::{ConditionValue, Context, Query};
use crate::format::error::Diagnostic;

/// A `chart` block.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Chart {
    /// The words above it.
    pub label: String,
    /// The query for its value: a number or a duration of one thing, or a count of *Results*.
    pub query: Query,
    /// The line of that query in the file.
    pub line: u32,
}

impl Chart {
    /// Returns its value in a world, a duration in nanoseconds; `None` if the thing does not exist.
    pub fn value(&self, world: &World) -> Option<u64> {
        match self.query.answer(world, &Context::now(world)) {
            ConditionValue::Number(number) => Some(number),
            ConditionValue::Span(span) => Some(span.as_nanos()),
            ConditionValue::None | ConditionValue::Text(_) | ConditionValue::Flag(_) => None,
        }
    }

    /// Returns whether its value is quick enough to look up for every picture.
    pub fn is_quick(&self) -> bool {
        self.query.is_quick_state()
    }

    /// Returns an error if its query names something that is missing in a world.
    pub(crate) fn missing_in(&self, world: &World) -> Option<Diagnostic> {
        Some(Diagnostic::new(self.line, self.query.missing_in(world)?))
    }
}
