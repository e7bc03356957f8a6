//! Holds a caption on the screen for long enough to be read. This is the only part of the caption that knows
//! screen time, and it holds nothing while the picture stands still.

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_engine::kernel::{BranchId, EventId};
use windtunnel_engine::world::results::{Harm, HarmKind};
use windtunnel_query::apps::busy::is_busy;

use super::author::{AuthorCaptions, WrittenCaption};
use super::harm::{ToldHarms, goes_on, harms_in_view};
use crate::player::playback::Playback;
use crate::player::policy::timing::MAX_READ_MS;
use crate::player::timeline::Cursor;
use crate::player::timeline::moments::{Moment, MomentReason};
use crate::player::timeline::presses::Failure;

/// The delay before an author's caption takes over, in screen milliseconds. A shorter state gets no words.
const CHANGE_DELAY_MS: f64 = 200.0;
/// The delay before a caption returns in place of one below it. Steady traffic repeats its states about once
/// a second.
const RETURN_DELAY_MS: f64 = 1_500.0;

/// The screen time of a kind of harm in the caption, in milliseconds.
#[derive(Debug, Clone, Copy, Default)]
struct HarmReading {
    /// The reading time that the harm still needs. It starts again whenever the harm grows.
    due_ms: f64,
    /// The time for which it has been shown.
    shown_ms: f64,
}

/// The author's caption on the screen.
#[derive(Debug, Default)]
struct AuthorReading {
    /// None while an automatic caption is shown.
    shown: Option<WrittenCaption>,
    /// The screen time since `shown` appeared, in milliseconds.
    shown_ms: f64,
    /// The screen time since another caption has been the right one, in milliseconds.
    outdated_ms: Option<f64>,
    /// The indices that were shown since the last press; `None` stands for the automatic caption.
    seen: BTreeSet<Option<usize>>,
}

/// The place at which the screen was last looked at.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct LastLook {
    branch: BranchId,
    cursor: Cursor,
    press_number: u64,
    /// The first event that had not happened yet. Harm that grows from this event on is unread.
    next_event: EventId,
}

/// The caption that the user is still reading.
#[derive(Debug, Default)]
pub(crate) struct Reading {
    /// True while the picture moves.
    is_active: bool,
    last_look: Option<LastLook>,
    /// The harm that has not been read yet, or that goes on.
    harms: BTreeMap<HarmKind, HarmReading>,
    /// The first event after the latest failed press.
    failure_end: Option<EventId>,
    /// The screen time since that press failed, in milliseconds.
    failure_ms: f64,
    author: AuthorReading,
}

impl Reading {
    pub(super) const fn is_active(&self) -> bool {
        self.is_active
    }

    /// Lets screen time pass.
    pub(crate) fn pass(&mut self, ms: f64, playback: &Playback) {
        if !self.harms.is_empty() && !self.harms(playback).is_empty() {
            for reading in self.harms.values_mut() {
                reading.due_ms -= ms;
                reading.shown_ms += ms;
            }
        }
        self.failure_ms += ms;
        self.author.shown_ms += ms;
        if let Some(outdated_ms) = &mut self.author.outdated_ms {
            *outdated_ms += ms;
        }
    }

    /// Notes what is new at the cursor. `is_moving` is true if time passes.
    pub(crate) fn update(&mut self, playback: &Playback, is_moving: bool) {
        let timeline = &playback.timeline;
        let look = LastLook {
            branch: timeline.branch(),
            cursor: timeline.cursor(),
            press_number: timeline.press_number(),
            next_event: EventId(playback.world().sim().trace().len()),
        };
        if !is_moving {
            *self = Self { last_look: Some(look), ..Self::default() };
            return;
        }
        if self.is_active && self.last_look == Some(look) && self.author.outdated_ms.is_none() {
            return;
        }
        self.is_active = true;
        let last = self.last_look.replace(look).unwrap_or(look);
        if last.press_number != look.press_number {
            // The user has moved on.
            self.author = AuthorReading::default();
            for reading in self.harms.values_mut() {
                reading.due_ms = 0.0;
            }
        }
        let failure_end = timeline.last_failure().map(Failure::end);
        if failure_end != self.failure_end {
            (self.failure_end, self.failure_ms) = (failure_end, 0.0);
        }
        self.note_harm(playback, last.next_event);
        match AuthorCaptions::at_cursor(playback) {
            Some(captions) => self.author.update(&captions),
            None => self.author = AuthorReading::default(),
        }
    }

    /// Marks the harm as unread that has grown from the event `unseen` on.
    fn note_harm(&mut self, playback: &Playback, unseen: EventId) {
        let mut readings = BTreeMap::new();
        for harm in harms_in_view(playback) {
            let mut reading = self.harms.get(&harm.kind).copied().unwrap_or_default();
            if harm.step >= unseen {
                reading.due_ms = MAX_READ_MS;
            }
            if reading.due_ms > 0.0 || (reading.shown_ms > 0.0 && goes_on(playback.world(), harm)) {
                readings.insert(harm.kind.clone(), reading);
            }
        }
        self.harms = readings;
    }

    /// Returns the harms for the caption, with those that are unread; none while something else is being
    /// read.
    pub(super) fn harms<'a>(&self, playback: &'a Playback) -> ToldHarms<'a> {
        if self.is_reading_other(playback) {
            return ToldHarms::default();
        }
        let is_unread = |harm: &Harm| self.harms.get(&harm.kind).is_some_and(|it| it.due_ms > 0.0);
        ToldHarms::with_unread(playback, is_unread)
    }

    /// Returns whether harm must wait for a failed press or for the current moment to be read.
    ///
    /// During steady traffic, a moment that is neither harm nor routine gets its time once all harm has been
    /// read. Without that rule, harm that keeps growing would hide every answer and all news.
    fn is_reading_other(&self, playback: &Playback) -> bool {
        if playback.current_failure().is_some() && self.failure_ms < MAX_READ_MS {
            return true;
        }
        let is_known = |it: &HarmReading| it.due_ms <= 0.0 || it.shown_ms >= MAX_READ_MS;
        let stands_out = |it: &Moment| !it.is_harm() && it.reason != MomentReason::Routine;
        !self.harms.is_empty()
            && self.harms.values().all(is_known)
            && playback.feedback.caption_ms() < MAX_READ_MS
            && playback.current_moment().is_some_and(stands_out)
            && is_busy(playback.world())
    }

    /// Returns the author's caption that is on the screen.
    pub(super) fn author_caption(&self) -> Option<WrittenCaption> {
        self.author.shown.clone()
    }
}

impl AuthorReading {
    /// Shows the caption that is the right one now, unless the one on the screen is to stay a little longer.
    fn update(&mut self, captions: &AuthorCaptions<'_>) {
        let right = captions.chosen();
        let next = right.and_then(|index| captions.write(index));
        let shown = self.shown.as_ref().map(|it| it.index);
        if right != shown {
            // A number in the caption must change together with the picture.
            let still_true = shown.and_then(|index| captions.write(index));
            let outdated_ms = *self.outdated_ms.get_or_insert(0.0);
            if !self.seen.is_empty() && self.stays(next.as_ref(), still_true.is_some(), outdated_ms)
            {
                self.shown = still_true.or(self.shown.take());
                return;
            }
            self.shown_ms = 0.0;
        }
        self.shown = next;
        self.seen.insert(right);
        self.outdated_ms = None;
    }

    /// Returns whether the caption on the screen stays, although `next` has been right for `outdated_ms`.
    fn stays(&self, next: Option<&WrittenCaption>, is_still_true: bool, outdated_ms: f64) -> bool {
        let rank = |caption: Option<&WrittenCaption>| caption.map_or(usize::MAX, |it| it.index);
        let is_lower = rank(next) > rank(self.shown.as_ref());
        let is_report = self.shown.as_ref().is_some_and(|it| it.reports_event);
        if is_report && is_still_true && is_lower {
            return self.shown_ms < MAX_READ_MS;
        }
        // The automatic caption about trouble would otherwise flash up before the author's.
        if next.is_some_and(WrittenCaption::is_about_trouble) {
            return false;
        }
        // Every flicker includes a way up the list, so the way down, from a false caption, can be quick.
        let is_return = !is_lower && !is_report && self.seen.contains(&next.map(|it| it.index));
        let delay_ms = if is_return { RETURN_DELAY_MS } else { CHANGE_DELAY_MS };
        outdated_ms < delay_ms
    }
}
