//! The screen time that captions need to be read, and how much of it highlights may take.

use windtunnel_captions::Story;

use crate::player::timeline::moments::Moment;

/// The shortest time to see and read a moment, in screen milliseconds.
pub(crate) const MIN_READ_MS: f64 = 1_000.0;
/// The longest time to see and read a moment, in screen milliseconds.
pub(crate) const MAX_READ_MS: f64 = 3_000.0;
/// The time to read one letter, in screen milliseconds: 200 words a minute.
const LETTER_MS: f64 = 55.0;

/// The screen time that highlights may take.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Timing {
    /// The reading time that the previous caption still needs, in milliseconds.
    pub(crate) first_ms: f64,
    /// The longest reading time for all moments together, in milliseconds. Each gets a second in any case.
    max_total_ms: f64,
    /// True if a worker's work is shown slowly, and what went wrong gets all its reading time.
    pub(crate) is_unhurried: bool,
    /// True if the last moment needs its reading time too, because something else follows at once.
    pub(crate) lingers: bool,
}

impl Timing {
    /// The timing while a lesson's reader waits for the text that follows.
    pub(crate) const LESSON: Self =
        Self { first_ms: 0.0, max_total_ms: 4_300.0, is_unhurried: false, lingers: false };
    /// The timing of a test that a learner watches to its end.
    pub(super) const TEST: Self = Self { max_total_ms: 12_000.0, ..Self::LESSON };
    /// The timing while the user can act at any moment.
    pub(crate) const FREE: Self =
        Self { max_total_ms: 7_000.0, is_unhurried: true, ..Self::LESSON };

    /// Returns this timing with a delay for a previous caption that still needs `first_ms` to be read.
    pub(crate) const fn after(self, first_ms: f64) -> Self {
        Self { first_ms, ..self }
    }

    /// Returns this timing with or without reading time for the last moment.
    pub(crate) const fn lingering(self, lingers: bool) -> Self {
        Self { lingers, ..self }
    }

    /// Returns the part of the reading time beyond a second that each of these moments gets, 0 to 1.
    pub(crate) fn share(self, moments: &[Moment]) -> f64 {
        // The last caption stays on the screen anyway.
        let others = moments.iter().filter_map(|moment| moment.story.as_ref()).rev().skip(1);
        let min_total_ms = others.clone().count() as f64 * MIN_READ_MS;
        let extra_ms = others.map(reading_ms).sum::<f64>() - min_total_ms;
        ((self.max_total_ms - min_total_ms) / extra_ms.max(1.0)).clamp(0.0, 1.0)
    }
}

/// Returns the time to read a story, in screen milliseconds.
pub(crate) fn reading_ms(story: &Story) -> f64 {
    (story.caption.text().len() as f64 * LETTER_MS).clamp(MIN_READ_MS, MAX_READ_MS)
}
