//! The faults that can be injected into a world, as a table.
//!
//! Each kind of fault has a file with everything about it: its keyword, its targets, its value, its help,
//! icon and sentence, how it is applied, and how a world shows that it is active. The console, lessons,
//! share links and the page read the table. A new fault needs a file here and an entry in [`FAULTS`]. Its
//! tests need a link in `tests/compatibility/links.txt`.

mod black_hole;
mod block;
mod clock;
mod corrupt;
mod crash;
mod crash_after_append;
mod cut;
mod duplicate;
mod election;
mod experiments;
mod json;
mod kind;
mod lame_duck;
mod link;
mod lose_ack;
mod machine;
mod one_shot;
mod partition;
mod pause;
mod power_cut;
mod sentences;
mod slow_disk;
mod split_vote;
mod stop;
mod take_over;
mod target;
mod win;

use crate::kernel::EventId;
use crate::server::Condition;

use crate::world::World;

use super::{Input, InputError};

pub use black_hole::BLACK_HOLE;
pub use block::BLOCK;
pub use clock::CLOCK;
pub use corrupt::{CORRUPT_LOG, CORRUPT_MESSAGE};
pub use crash::{CRASH, LOSE_DISK};
pub use crash_after_append::CRASH_AFTER_APPEND;
pub use cut::CUT;
pub use duplicate::DUPLICATE;
pub use experiments::{DesignTestRows, DesignTestTargets, Experiments, WayDown};
pub use kind::{
    Example, FaultIcon, FaultKind, FaultMenuTarget, FaultOption, Levels, MenuEntry, ValueKind,
};
pub use lame_duck::LAME_DUCK;
pub use lose_ack::LOSE_ACK;
pub(crate) use machine::MachineCondition;
pub(crate) use partition::PARTITION;
pub use partition::partition;
pub use pause::PAUSE;
pub use power_cut::POWER_CUT;
pub use slow_disk::SLOW_DISK;
pub use split_vote::SPLIT_VOTE;
pub use stop::STOP;
pub use take_over::TAKE_OVER;
pub use target::FaultTarget;
pub use win::WIN;

/// All kinds of faults, in the order of lists and menus.
pub static FAULTS: [&FaultKind; 19] = [
    &CRASH,
    &CRASH_AFTER_APPEND,
    &POWER_CUT,
    &STOP,
    &LAME_DUCK,
    &PAUSE,
    &SLOW_DISK,
    &CORRUPT_MESSAGE,
    &CORRUPT_LOG,
    &CLOCK,
    &CUT,
    &BLACK_HOLE,
    &BLOCK,
    &PARTITION,
    &LOSE_ACK,
    &DUPLICATE,
    &WIN,
    &SPLIT_VOTE,
    &TAKE_OVER,
];

/// A fault: one that is injected, or one that is active in a world.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fault {
    /// Its entry in [`FAULTS`].
    pub kind: &'static FaultKind,
    /// The names of its targets: a process or cluster, the two ends of a link, or the sides of a partition,
    /// each with commas between its members.
    pub at: Vec<String>,
    /// Its value, as its kind defines it: nanoseconds, or 1 for a switch that is on. Zero is neutral.
    pub value: i64,
    /// The affected stream; `None` for all that the target has.
    pub stream: Option<String>,
}

impl Fault {
    /// The neutral [`Self::value`], which is also that of a fault whose kind has no value.
    pub const NO_VALUE: i64 = 0;

    /// Returns the name of its target; for a link, the first end.
    pub fn target_name(&self) -> &str {
        self.at.first().map_or("", String::as_str)
    }

    /// Returns the input that heals it; `None` for one that only [`Input::HealAll`] removes, such as a fault
    /// that is set to strike later.
    pub fn heal(&self) -> Option<Input> {
        (self.kind.heal)(self)
    }

    /// Returns the fault for a change of a server's machine; `None` for other changes.
    pub fn from_condition(server: &str, change: &Condition) -> Option<Self> {
        FAULTS.iter().find_map(|kind| {
            let value = (kind.machine.as_ref()?.value)(change)?;
            Some(kind.fault(vec![server.to_owned()], value))
        })
    }

    /// Checks that it can be injected now.
    pub(super) fn check(&self, world: &World) -> Result<(), InputError> {
        self.kind.target.check(world, self)?;
        (self.kind.limit)(world, self)
    }

    /// Applies it.
    pub(super) fn apply(&self, world: &mut World) -> Result<EventId, InputError> {
        (self.kind.apply)(world, self)
    }
}

impl World {
    /// Returns all faults that are active, and those that are set to strike later, such as a lost ack.
    pub fn faults(&self) -> Vec<Fault> {
        FAULTS.iter().flat_map(|kind| (kind.active)(kind, self)).collect()
    }
}
