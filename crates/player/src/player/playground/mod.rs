//! The state that a playground adds to a world. `Presses` owns the uses of controls that are under way, and
//! `FreshStart` the settings that outlive the restart of a figure.
//!
//! They are two types because they share no state, and a lesson has presses too. They know the timeline, but
//! never the playback or a mode.

pub(super) mod fresh_start;
pub(super) mod presses;
