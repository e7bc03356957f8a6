//! Decides which steps get a caption. The `Recorder` owns the moments that are not on the timeline yet, and
//! `Feedback` the screen time of what was told.
//!
//! The sentences come from the crate `captions`. This module never moves the cursor, and knows neither the
//! playback nor the modes.

pub(super) mod feedback;
pub(super) mod pick_moments;
pub(super) mod recorder;
mod retries;
pub(super) mod shown;
mod summary;
