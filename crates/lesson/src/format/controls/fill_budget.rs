//! Limits the work of filling in commands and typing them, which cannot pause. A short command can stand for
//! much: `each` repeats it, a query inserts a whole payload, and `{{Random}}` makes megabytes.

use windtunnel_console::form::{BadValue, Template};
use windtunnel_console::{Parsed, parse};
use windtunnel_engine::world::World;

use super::Argument;
use crate::format::condition::{Condition, Extent, MAX_COST_AT_ONCE};

/// The most bytes of all commands, with their values and their random text.
const MAX_BYTES: u64 = 8 << 20;
/// The least number of bytes that a command counts as, because typing even a short one is work.
const MIN_LINE_BYTES: u64 = 8 << 10;

/// The limit that some commands exceed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Overrun {
    #[error(
        "these commands make more than {} MiB or {} lines; use less random text, shorter values, or fewer \
         things after 'each'",
        MAX_BYTES >> 20,
        MAX_BYTES / MIN_LINE_BYTES
    )]
    Text,
    #[error(
        "the conditions with * take too long to check; use fewer or shorter ones, or fewer messages"
    )]
    Conditions,
}

/// The reason why a command cannot be filled in.
#[derive(Debug)]
pub(crate) enum FillError {
    Overrun(Overrun),
    Value(BadValue),
}

impl From<Overrun> for FillError {
    fn from(overrun: Overrun) -> Self {
        Self::Overrun(overrun)
    }
}

/// The work that has been spent on some commands in one world.
#[derive(Debug)]
pub(crate) struct FillBudget {
    extent: Extent,
    bytes: u64,
    /// The cost of conditions, in the unit of [`Extent`].
    reads: u64,
}

impl FillBudget {
    pub(crate) fn new(world: &World) -> Self {
        Self { extent: Extent::measure(world, world), bytes: 0, reads: 0 }
    }

    /// Returns whether a limit has been exceeded.
    pub(crate) const fn is_spent(&self) -> bool {
        self.bytes > MAX_BYTES || self.reads > MAX_COST_AT_ONCE
    }

    /// Counts the work of a condition, before it is evaluated.
    pub(crate) fn admit(&mut self, condition: &Condition) -> Result<(), Overrun> {
        if condition.has_wildcard() {
            self.reads = self.reads.saturating_add(condition.cost(self.extent));
        }
        if self.reads > MAX_COST_AT_ONCE { Err(Overrun::Conditions) } else { Ok(()) }
    }

    /// Does what [`Argument::texts`] does, and counts the work.
    pub(crate) fn texts(
        &mut self,
        argument: &Argument,
        world: &World,
        value: impl Fn(&str) -> String,
    ) -> Result<Vec<String>, Overrun> {
        if let Argument::Which(condition) | Argument::Each(condition) = argument {
            self.admit(condition)?;
        }
        let texts = argument.texts(world, value);
        self.add_bytes(texts.iter().map(|text| text.len() as u64).sum())?;
        Ok(texts)
    }

    /// Returns a line for each run of a command, given at least one text for each argument. Only an argument
    /// with `each` has several; the command runs once for each of them.
    pub(crate) fn lines(
        &mut self,
        template: &Template,
        texts: &[Vec<String>],
    ) -> Result<Vec<String>, FillError> {
        let mut lines = Vec::new();
        for run in 0..texts.iter().map(Vec::len).max().unwrap_or(1) {
            self.add_bytes(MIN_LINE_BYTES)?;
            let values: Vec<String> =
                texts.iter().map(|all| all[run % all.len()].clone()).collect();
            let line = template.fill(&values).map_err(FillError::Value)?;
            let random_bytes = match parse(&line) {
                Ok(Parsed::Run(invocation)) => invocation.random_bytes(),
                _ => 0,
            };
            self.add_bytes((line.len() as u64 + random_bytes).saturating_sub(MIN_LINE_BYTES))?;
            lines.push(line);
        }
        Ok(lines)
    }

    const fn add_bytes(&mut self, bytes: u64) -> Result<(), Overrun> {
        self.bytes = self.bytes.saturating_add(bytes);
        if self.bytes > MAX_BYTES { Err(Overrun::Text) } else { Ok(()) }
    }
}
