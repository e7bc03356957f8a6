//! Commands that move the cursor without showing highlights: to hops, positions and times, to other branches,
//! back by undo, and to the goal of a run.

use windtunnel_engine::kernel::{BranchId, Time};
use windtunnel_lesson::condition::{Condition, Context};
use windtunnel_menus::run_until::suggestions;

use super::Player;
use super::modes::{CONDITION_LIMIT, Goal, Highlights, Mode, Run, Seek};
use super::timeline::Destination;
use super::undo::UndoEntry;

impl Player {
    /// Begins to go to a known moment of a branch. Steps queued with `Runner::then` run once the cursor is
    /// there.
    pub(super) fn go_to(&mut self, branch: BranchId, destination: Destination) {
        self.playback.flush_moments();
        let seek = Seek::new(&self.playback.timeline, branch, destination);
        self.set_mode(Mode::Seek(Box::new(seek)));
    }

    /// Pauses, and goes to a known moment of a branch. If that takes long, the next command gives it up.
    pub(super) fn seek_on(&mut self, branch: BranchId, destination: Destination) {
        self.pause();
        let seek = Seek::new(&self.playback.timeline, branch, destination);
        self.set_mode(Mode::Seek(Box::new(seek.into_replaceable())));
    }

    /// Pauses, and goes to a position of the current branch, exactly as it was when it was first reached.
    pub(super) fn seek(&mut self, position: u64) {
        self.seek_on(self.playback.timeline.branch(), Destination::Position(position));
    }

    /// Goes to a time of this branch; runs there if it has not been reached yet.
    pub(super) fn seek_time(&mut self, at: Time) {
        let branch = self.playback.timeline.branch();
        let end = self.playback.timeline.end();
        if at <= end.at {
            return self.seek_on(branch, Destination::Time(at));
        }
        self.seek_on(branch, Destination::Cursor(end));
        self.runner.then("run to the time", move |player| player.run_to(Goal::Time(at)));
    }

    /// Goes to the next hop, and animates the frame that leads to it.
    pub(super) fn hop_forward(&mut self) {
        // A second press ends the animation of the first at once.
        if self.playback.policy().tells_hops() {
            self.end_highlights();
        }
        self.runner.then("go to the hop", |player| {
            player.pause();
            player.playback.preferences.is_by_hop = true;
            let timeline = &player.playback.timeline;
            match timeline.later_hops().first().copied() {
                Some(hop) if !player.playback.policy().is_animated => player.seek(hop.position),
                Some(hop) => player.set_mode(Mode::Highlights(Highlights::to_hop(timeline, hop))),
                None if player.playback.has_no_more_hops() => {}
                None => player.run_to(Goal::Hop),
            }
        });
    }

    /// Goes to the hop before this moment, or to the beginning.
    pub(super) fn hop_back(&mut self) {
        self.playback.preferences.is_by_hop = true;
        let timeline = &self.playback.timeline;
        let here = timeline.cursor();
        let mut earlier = timeline.hops()[..timeline.hop_number()].iter().rev();
        let hop = earlier.find(|hop| hop.position < here.position || hop.at < here.at);
        self.seek(hop.map_or(0, |hop| hop.position));
    }

    /// Switches to another branch, at the same position if it has one.
    pub(super) fn switch_branch(&mut self, branch: BranchId) {
        let timeline = &self.playback.timeline;
        if branch != timeline.branch() && branch.0 < timeline.history().branches().len() {
            self.playback.undo.push(UndoEntry::here(timeline));
            self.seek_on(branch, Destination::Position(self.world().position()));
        }
    }

    /// Returns to the branch and moment before the last input, fork or switch.
    pub(super) fn undo(&mut self) {
        let Some(entry) = self.playback.undo.pop(&self.playback.timeline) else { return };
        self.playback.presses.clear();
        if let Some(lesson) = entry.lesson {
            self.playback.lesson.restore(lesson);
        }
        self.seek_on(entry.branch, Destination::Cursor(entry.cursor));
    }

    /// Undoes what was tried out beside a presentation.
    pub(super) fn return_to_presentation(&mut self) {
        let playback = &mut self.playback;
        let mut entries = std::iter::from_fn(|| playback.undo.pop(&playback.timeline));
        if let Some(left) =
            entries.find(|entry| Some(entry.branch) == playback.timeline.presentation())
        {
            self.seek_on(left.branch, Destination::Cursor(left.cursor));
        }
    }

    /// Runs to the end of the current operation, or of the next known one.
    pub(super) fn step_over(&mut self) {
        self.playback.leave_waiting_lesson();
        if self.playback.has_no_more_hops() {
            return self.pause();
        }
        let timeline = &self.playback.timeline;
        let has_known_op_end =
            timeline.later_hops().iter().any(|hop| timeline.ends_an_operation(*hop));
        let has_open_op = timeline.world().open_ops() > 0;
        self.run_to(if has_open_op || has_known_op_end { Goal::OpEnd } else { Goal::Hop });
    }

    /// Runs until a condition holds. If it is invalid, the console says why.
    pub(super) fn run_until(&mut self, condition: &str) {
        let (console, world) = self.playback.timeline.console_mut();
        let condition = match Condition::parse(condition, 0) {
            Ok(condition) => condition,
            Err(why) => return console.fail(&why),
        };
        if let Err(why) = condition.check_names(world) {
            return console.fail(&why.to_string());
        }
        self.playback.leave_waiting_lesson();
        let context = Context::now(self.world());
        match condition.changes_at(&context) {
            Some(at) => self.seek_time(at),
            None => self.run_to(Goal::Condition(Box::new(condition), Box::new(context))),
        }
    }

    /// Starts a run, which gets the rest of this slice.
    pub(super) fn run_to(&mut self, goal: Goal) {
        if matches!(goal, Goal::Hop | Goal::Idle) {
            self.playback.leave_waiting_lesson();
        }
        self.runner.plays_on = false;
        self.set_mode(Mode::Run(Box::new(Run::new(goal, &self.playback.timeline))));
        self.continue_mode();
    }

    /// Shows where a run has ended. If its condition did not come true, says so, and goes back.
    pub(super) fn end_run(&mut self, run: Run) {
        self.set_mode(Mode::Paused);
        self.playback.show_arrival();
        let (Goal::Condition(condition, context), false) = (run.goal, run.has_arrived) else {
            return;
        };
        let final_values = condition.describe_values(self.world(), &context);
        self.go_to(self.playback.timeline.branch(), Destination::Cursor(run.from));
        self.runner.then("report the failure", move |player| {
            if run.was_at_head {
                player.playback.discard_after(run.from);
            }
            let text = condition.text;
            let suggested = suggestions(player.world(), player.view.selection());
            let suggested = suggested.into_iter().find(|suggested| suggested.condition == text);
            let what = suggested.map_or_else(
                || format!("{text}. At the end, {final_values}"),
                |suggestion| suggestion.label,
            );
            player.notice = Some(format!("This did not happen within {CONDITION_LIMIT}: {what}."));
        });
    }
}
