//! Begins and ends the highlights of events that are already known.

use windtunnel_console::Drive;

use super::Runner;
use super::modes::{Highlights, Mode};
use crate::player::playback::Playback;
use crate::player::policy::timing::Timing;
use crate::player::timeline::moments::{BranchStretch, Moment};
use crate::player::timeline::{Cursor, Destination};

impl Runner {
    /// Shows a known part from its beginning.
    pub(crate) fn show_part(&mut self, part: BranchStretch, playback: &mut Playback) {
        self.go_to(playback.timeline.branch(), Destination::Cursor(part.from), playback);
        self.then_own("show the part", move |runner, playback| {
            playback.poll_lesson();
            let moments = playback.timeline.moments().in_part(part).to_vec();
            runner.show(part.to, moments, playback.policy().timing, playback);
        });
    }

    /// Shows the known events from the cursor to the end of the next part, or of the branch. Returns false
    /// if there are none.
    pub(crate) fn play_known(&mut self, timing: Timing, playback: &mut Playback) -> bool {
        let timeline = &playback.timeline;
        let here = playback.world().position();
        let to = match timeline.moments().part_after(here) {
            Some(part) => part.to,
            None if timeline.at_head() => return false,
            None => timeline.end(),
        };
        let later = timeline.moments().after(here).iter();
        let moments = later.take_while(|moment| moment.cursor.position <= to.position);
        self.show(to, moments.cloned().collect(), timing, playback);
        true
    }

    /// Shows these moments, on the way from the cursor to `to`. With reduced motion, goes to their end, or
    /// to a worker at work if no line of a block follows.
    pub(crate) fn show(
        &mut self,
        to: Cursor,
        moments: Vec<Moment>,
        timing: Timing,
        playback: &mut Playback,
    ) {
        let highlights = Highlights::ahead(&playback.timeline, to, moments, timing);
        let is_still = !playback.policy().is_animated && !self.plays_on;
        if highlights.is_over() || (is_still && playback.is_playing_block()) {
            self.end_highlights_at(to, playback);
        } else if is_still {
            self.end_highlights_at(highlights.first_work().unwrap_or(to), playback);
        } else {
            self.set_mode(Mode::Highlights(highlights), playback);
        }
    }

    /// Jumps to the end of the highlights, if any are shown, and stays there.
    pub(crate) fn skip_highlights(&mut self, playback: &mut Playback) {
        self.plays_on = false;
        self.end_highlights(playback);
    }

    /// Jumps to the end of the highlights, if any are shown. More may follow.
    pub(crate) fn end_highlights(&mut self, playback: &mut Playback) {
        if let Mode::Highlights(highlights) = &self.mode {
            self.end_highlights_at(highlights.end(), playback);
        }
    }

    /// Ends the highlights at a place, and lets the lesson go on there.
    pub(crate) fn end_highlights_at(&mut self, end: Cursor, playback: &mut Playback) {
        if playback.world().position() < end.position {
            self.go_to(playback.timeline.branch(), Destination::Cursor(end), playback);
        } else {
            self.set_mode(Mode::Paused, playback);
            playback.timeline.idle_until(end.at);
        }
        self.then_own("poll the lesson", |_, playback| playback.poll_lesson());
    }

    /// Shows the remaining moments of the followed message.
    pub(crate) fn play_followed(&mut self, playback: &mut Playback) {
        let later = playback.timeline.shown_moments().after(playback.world().position()).to_vec();
        if let Some(to) = later.last().map(|last| last.cursor) {
            self.show(to, later, Timing::FREE, playback);
        }
    }
}
