//! Runs to a goal: a time, the next hop, the end of an operation, or a condition.

use windtunnel_engine::kernel::Time;
use windtunnel_lesson::condition::{Condition, Context};
use windtunnel_menus::run_until::suggestions;

use crate::player::Player;
use crate::player::notice::Notice;
use crate::player::runner::modes::{ActiveRun, CONDITION_LIMIT, Goal, Highlights, Mode};
use crate::player::timeline::Destination;

impl Player {
    /// Goes to a time of this branch; runs there if it has not been reached yet.
    pub(super) fn seek_time(&mut self, at: Time) {
        let branch = self.playback.timeline.branch();
        let end = self.playback.timeline.end();
        if at <= end.at {
            return self.runner.seek_on(branch, Destination::Time(at), &mut self.playback);
        }
        self.runner.seek_on(branch, Destination::Cursor(end), &mut self.playback);
        self.runner.then("run to the time", move |player| player.run_to(Goal::Time(at)));
    }

    /// Goes to the next hop, and animates the frame that leads to it.
    pub(super) fn hop_forward(&mut self) {
        // A second press ends the animation of the first at once.
        if self.playback.policy().tells_hops() {
            self.runner.end_highlights(&mut self.playback);
        }
        self.runner.then("go to the hop", |player| {
            player.runner.pause(&mut player.playback);
            player.playback.preferences.is_by_hop = true;
            let timeline = &player.playback.timeline;
            match timeline.later_hops().first().copied() {
                Some(hop) if !player.playback.policy().is_animated => {
                    player.runner.seek(hop.position, &mut player.playback)
                }
                Some(hop) => player.runner.set_mode(
                    Mode::Highlights(Highlights::to_hop(timeline, hop)),
                    &mut player.playback,
                ),
                None if player.playback.has_no_more_hops() => {}
                None => player.run_to(Goal::Hop),
            }
        });
    }

    /// Runs to the end of the current operation, or of the next known one.
    pub(super) fn step_over(&mut self) {
        self.playback.leave_waiting_lesson();
        if self.playback.has_no_more_hops() {
            return self.runner.pause(&mut self.playback);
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
            Some(at) => {
                if at > self.playback.timeline.end().at {
                    self.playback.terminal.sleep_until(at);
                }
                self.seek_time(at);
            }
            None => self.run_to(Goal::Condition(Box::new(condition), Box::new(context))),
        }
    }

    /// Starts a run, which gets the rest of this slice.
    pub(super) fn run_to(&mut self, goal: Goal) {
        if matches!(goal, Goal::Hop | Goal::Idle) {
            self.playback.leave_waiting_lesson();
        }
        self.runner.plays_on = false;
        self.runner.set_mode(
            Mode::Run(Box::new(ActiveRun::new(goal, &self.playback.timeline))),
            &mut self.playback,
        );
        self.continue_mode();
    }

    /// Shows where a run has ended. If its condition did not come true, says so, and goes back.
    pub(super) fn end_run(&mut self, run: ActiveRun) {
        self.runner.set_mode(Mode::Paused, &mut self.playback);
        self.playback.show_arrival();
        let (Goal::Condition(condition, context), false) = (run.goal, run.has_arrived) else {
            return;
        };
        let final_values = condition.describe_values(self.world(), &context);
        self.runner.go_to(
            self.playback.timeline.branch(),
            Destination::Cursor(run.from),
            &mut self.playback,
        );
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
            player.notice = Some(Notice::Text(format!(
                "This did not happen within {CONDITION_LIMIT}: {what}."
            )));
        });
    }
}
