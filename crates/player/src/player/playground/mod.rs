//! The state that a playground adds to a world. `Presses` owns the uses of controls that are under way,
//! `AuthorCaptions` the author's caption that is shown, and `FreshStart` the settings that outlive the
//! restart of a figure.
//!
//! They are three types because they share no state, and a lesson has presses too. They know the timeline,
//! but never the playback or a mode.

pub(super) mod author_captions;
pub(super) mod fresh_start;
pub(super) mod presses;
