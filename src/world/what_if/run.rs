//! A run as data.

use crate::kernel::LoggedInput;
use crate::world::{Input, Topology};

/// Everything that defines a run, bit for bit.
#[derive(Debug, Clone, PartialEq)]
pub struct Run {
    /// The world it begins in, with the seed.
    pub topology: Topology,
    /// Its inputs, in order.
    pub inputs: Vec<LoggedInput<Input>>,
    /// The position at which it ends.
    pub end: u64,
}
