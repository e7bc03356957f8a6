//! Moves of the cursor to known moments, without highlights: by steps and hops, to other branches, and by
//! undo and redo.

use windtunnel_engine::kernel::BranchId;

use super::Runner;
use super::modes::{Mode, Seek};
use crate::player::playback::Playback;
use crate::player::playback::undo::UndoEntry;
use crate::player::timeline::{Destination, END_OF_BRANCH};

impl Runner {
    /// Begins to go to a known moment of a branch. Steps queued with `Runner::then` run once the cursor is
    /// there.
    pub(crate) fn go_to(
        &mut self,
        branch: BranchId,
        destination: Destination,
        playback: &mut Playback,
    ) {
        playback.flush_moments();
        let seek = Seek::new(&playback.timeline, branch, destination);
        self.set_mode(Mode::Seek(Box::new(seek)), playback);
    }

    /// Pauses, and goes to a known moment of a branch. If that takes long, the next command gives it up.
    pub(crate) fn seek_on(
        &mut self,
        branch: BranchId,
        destination: Destination,
        playback: &mut Playback,
    ) {
        self.pause(playback);
        let seek = Seek::new(&playback.timeline, branch, destination);
        self.set_mode(Mode::Seek(Box::new(seek.into_replaceable())), playback);
    }

    /// Pauses, and goes to a position of the current branch, exactly as it was when it was first reached.
    pub(crate) fn seek(&mut self, position: u64, playback: &mut Playback) {
        self.seek_on(playback.timeline.branch(), Destination::Position(position), playback);
    }

    /// Goes to the hop before this moment, or to the beginning.
    pub(crate) fn hop_back(&mut self, playback: &mut Playback) {
        playback.preferences.is_by_hop = true;
        let timeline = &playback.timeline;
        let here = timeline.cursor();
        let mut earlier = timeline.hops()[..timeline.hop_number()].iter().rev();
        let hop = earlier.find(|hop| hop.position < here.position || hop.at < here.at);
        self.seek(hop.map_or(0, |hop| hop.position), playback);
    }

    /// Switches to another branch, at the same position if it has one.
    pub(crate) fn switch_branch(&mut self, branch: BranchId, playback: &mut Playback) {
        let timeline = &playback.timeline;
        if branch != timeline.branch() && branch.0 < timeline.history().branches().len() {
            playback.undo.push(UndoEntry::leaving(timeline));
            self.seek_on(branch, Destination::Position(playback.world().position()), playback);
        }
    }

    /// Returns to the branch and moment before the last input, fork or switch.
    pub(crate) fn undo(&mut self, playback: &mut Playback) {
        let Some(entry) = playback.undo.pop(&playback.timeline) else { return };
        let lesson = playback.lesson.snapshot();
        let left = UndoEntry { lesson, ..UndoEntry::leaving(&playback.timeline) };
        playback.presses.clear();
        if let Some(lesson) = &entry.lesson {
            playback.lesson.restore(lesson.clone());
        }
        self.pause(playback);
        // Unlike `seek_on`, this is not given up for the next command, which would still find the input.
        self.go_to(entry.branch, Destination::Cursor(entry.cursor), playback);
        self.then_own("complete the undo", |_, playback| playback.complete_undo(entry, left));
    }

    /// Returns to the branch and moment that the last undo has left.
    pub(crate) fn redo(&mut self, playback: &mut Playback) {
        if playback.undo.can_redo() {
            self.pause(playback);
        }
        if let Some((branch, cursor)) = playback.begin_redo() {
            self.go_to(branch, Destination::Cursor(cursor), playback);
        }
    }

    /// Undoes what was tried out beside a presentation.
    pub(crate) fn return_to_presentation(&mut self, playback: &mut Playback) {
        playback.undo.forget_redo();
        let mut entries = std::iter::from_fn(|| playback.undo.pop(&playback.timeline));
        if let Some(left) =
            entries.find(|entry| Some(entry.branch) == playback.timeline.presentation())
        {
            self.seek_on(left.branch, Destination::Cursor(left.cursor), playback);
        }
    }

    /// Goes to the next known moment, or else to the end of the branch. Returns false if there is no such
    /// moment.
    pub(crate) fn step_to_known(&mut self, playback: &mut Playback) -> bool {
        let timeline = &playback.timeline;
        let known = timeline.moments();
        let next =
            known.after(playback.world().position()).first().map(|next| next.cursor.position);
        match next.zip(next.and_then(|next| known.part_at(next))) {
            // A lesson goes on only at the end of a part.
            Some((next, part)) if playback.is_in_lesson() && known.ends_part(next) => {
                self.seek(part.to.position, playback);
            }
            Some((next, _)) => self.seek(next, playback),
            None if timeline.at_head() => self.pause(playback),
            None => self.seek(END_OF_BRANCH, playback),
        }
        next.is_some()
    }

    /// Goes to the moment before the current one, or to the beginning.
    pub(crate) fn step_back(&mut self, playback: &mut Playback) {
        let known = playback.timeline.moments().until(playback.world().position());
        let before = known.iter().rev().nth(1).map_or(0, |moment| moment.cursor.position);
        // Going back past the start of a lesson's step leads to the end of the previous step.
        let lesson = &playback.lesson;
        match lesson.step().checked_sub(1) {
            Some(step) if playback.is_in_lesson() && before <= lesson.step_start() => {
                self.go_to_step(step, playback);
            }
            _ => self.seek(before, playback),
        }
    }

    /// Goes to a moment of the followed message by its index, at most to the last.
    pub(crate) fn seek_followed(&mut self, index: usize, playback: &mut Playback) {
        let moments = playback.timeline.shown_moments().all();
        if let Some(moment) = moments.get(index).or(moments.last()) {
            self.seek(moment.cursor.position, playback);
        }
    }

    /// Ends following, and returns to the moment at which it began.
    pub(crate) fn stop_following(&mut self, playback: &mut Playback) {
        if let Some(followed) = playback.timeline.stop_following() {
            self.pause(playback);
            self.go_to(playback.timeline.branch(), Destination::Cursor(followed.left), playback);
        }
    }
}
