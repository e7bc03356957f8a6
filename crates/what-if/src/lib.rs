//! Repeats a run with one thing changed.
//!
//! A run holds only inputs and their positions, and positions mean nothing in a world that develops
//! differently. So a run is repeated in two passes, both in slices:
//!
//! 1. [`Script::analyse`] replays it, and notes for each input what it waited for (`trigger`) and which roles
//!    its servers had at that moment (`roles`). That needs only the run, so it works from any share link.
//! 2. A [`Repeat`] replays the script in a world with a [`Change`]. Without one, it gives the same digest.
//!
//! A repeat can also draw other random numbers, which shows what was chance. And it can add the actions of a
//! [`Sequel`], which the user has taken in either run, so that both get them.
//!
//! This crate knows only the engine. It draws no conclusion from the two runs.

mod busy_worker;
mod calls;
mod changes;
mod lookahead;
mod placement;
mod remark;
mod repeat;
mod repeated;
mod roles;
mod run;
mod runner;
mod script;
mod sequel;
mod setbacks;
mod trigger;

pub use changes::{
    CHANGES, Change, ChangeKind, ChangeLine, ChangeOffer, ConfigTarget, Configured, Offers, Survey,
    Value, is_lookup, kinds,
};
pub use remark::{Remark, RemarkKind};
pub use repeat::Repeat;
pub use repeated::{Course, OtherLeader, Repeated};
pub use run::{RecordedRun, TooLarge};
pub use script::{FailedRequest, Script, failed_requests};
pub use sequel::Sequel;
pub use setbacks::{Erasure, Setbacks};

#[cfg(test)]
mod tests;
