//! The commands of a lesson. When the lesson then waits for the engine, the player looks ahead until it waits
//! for the learner again.

use windtunnel_console::Drive;
use windtunnel_lesson::{LessonEvent, Playthrough, WaitReason};

use crate::player::Player;
use crate::player::command::LessonCommand;
use crate::player::lessons::{Divergence, PrepareUntil};
use crate::player::notice::Notice;
use crate::player::playback::Playback;
use crate::player::playback::undo::UndoEntry;
use crate::player::runner::Runner;
use crate::player::runner::modes::{Mode, Showing, Until};
use crate::player::timeline::{Cursor, Destination};

/// The notice if a presentation continues in the world of the reference run.
const SWITCHED_NOTICE: &str =
    "The presentation continues without your changes, which do not fit its script.";

/// Moving forward in a lesson.
impl Player {
    /// Executes a command of the lesson.
    pub(in crate::player) fn dispatch_lesson(&mut self, command: LessonCommand) {
        if !self.playback.lesson.is_active() {
            return;
        }
        if command != LessonCommand::Return {
            self.presentation.show_first_slide();
        }
        // Every lesson command runs on the lesson's branch, so end any test and return there first.
        let has_passed = self.playback.lesson.end_test();
        let goes_on =
            matches!(command, LessonCommand::Next | LessonCommand::GoTo(_) | LessonCommand::DoIt);
        let lesson = &self.playback.lesson;
        let has_passed_design = lesson.playthrough().is_some_and(Playthrough::waits_for_design)
            && lesson.has_passed_design(&self.playback.timeline);
        self.playback.lesson.end_watch();
        self.return_to_lesson();
        if has_passed && command != LessonCommand::Again {
            self.playback.lesson.note_passed_tests();
            self.runner.then_own("pass the exercise", |_, playback| playback.pass_exercise());
        }
        if has_passed_design && goes_on {
            self.runner.then_own("go to the design", Runner::go_to_lesson_head);
            self.runner.then_own("accept the design", |_, playback| playback.accept_design());
        }
        if command != LessonCommand::Return {
            self.runner.then_own("skip", Runner::skip_highlights);
            self.runner.then("execute", move |player| player.execute_lesson_command(command));
        }
    }

    fn execute_lesson_command(&mut self, command: LessonCommand) {
        self.playback.lesson.clear_remarks();
        let Some(play) = self.playback.lesson.playthrough() else { return };
        let step = play.step();
        let furthest = play.furthest_step();
        match command {
            LessonCommand::Next if step < furthest => {
                self.runner.go_to_step(step + 1, &mut self.playback)
            }
            LessonCommand::Next => self.act_in_working_world(step + 1, |player| {
                player.playback.flush_moments();
                if player.playback.lesson.enter_next_step(player.playback.timeline.world()) {
                    player.continue_lesson();
                }
            }),
            LessonCommand::Back => {
                self.runner.go_to_step(step.saturating_sub(1), &mut self.playback)
            }
            LessonCommand::GoTo(to) if to <= furthest => {
                self.runner.go_to_step(to, &mut self.playback)
            }
            LessonCommand::GoTo(to) => {
                self.playback.remember_lesson();
                self.skip_to(to, LessonEvent::Entered(to), Self::continue_lesson);
            }
            LessonCommand::Choose(item, choice) => self.act_in_working_world(step, move |player| {
                player.continue_lesson_after(|playback| _ = playback.lesson.choose(item, choice));
            }),
            LessonCommand::DoIt => {
                self.playback.lesson.note_help();
                self.act_in_working_world(step, Self::do_task);
            }
            LessonCommand::RunTests => self.run_tests(),
            LessonCommand::Watch(test) => self.watch_test(test),
            LessonCommand::ShowSolution => self.show_solution(),
            LessonCommand::Again => self.restart_step(),
            LessonCommand::Return => {}
        }
    }

    /// Polls the lesson, and continues it if it waits for the engine.
    pub(super) fn poll_and_continue_lesson(&mut self) {
        self.playback.poll_lesson();
        let timeline = &self.playback.timeline;
        if self.runner.is_resting()
            && timeline.at_head()
            && self.playback.lesson.waits_for_engine(timeline)
        {
            self.look_ahead(Until::LessonWaits, Showing::default(), |_| {});
        }
    }

    /// Lets the lesson go on until it waits for the learner.
    pub(super) fn continue_lesson(&mut self) {
        self.continue_lesson_after(|_| {});
    }

    /// Continues the lesson after an action, whose outcome stays hidden until it has been played.
    pub(super) fn continue_lesson_after(&mut self, action: impl FnOnce(&mut Playback)) {
        self.look_ahead(Until::LessonWaits, Showing::default(), |player| {
            action(&mut player.playback);
            player.playback.poll_lesson();
        });
    }

    /// Does the open task for the learner.
    fn do_task(&mut self) {
        self.continue_lesson_after(|playback| {
            _ = playback.lesson.do_task(playback.timeline.world())
        });
    }
}

/// Going back.
impl Player {
    /// Returns to the lesson's branch: to the place where the lesson continues or, after going back in it, to
    /// the moment that was left.
    pub(in crate::player) fn return_to_lesson(&mut self) {
        let playback = &mut self.playback;
        if playback.is_in_lesson() {
            return;
        }
        let Some(branch) = playback.lesson.branch() else { return };
        let left = playback.undo.left_at(branch);
        playback.undo.push(UndoEntry::leaving(&playback.timeline));
        let left = left.filter(|left| playback.lesson.resume_reading(*left));
        self.go_back_with_notice(|player| match left {
            Some(left) => player.runner.go_in_lesson(left, &mut player.playback),
            None => player.runner.go_to_lesson_head(&mut player.playback),
        });
    }

    /// Begins the step again, on a new branch; undo restores the former one.
    fn restart_step(&mut self) {
        let Some(start) = self.playback.lesson.start_of_step() else { return };
        self.playback.remember_lesson();
        self.playback.lesson.set_tested_design(None);
        self.runner.go_in_lesson(start, &mut self.playback);
        self.runner.then("restart the step", |player| {
            player.playback.lesson.restart_step(&mut player.playback.timeline);
            player.continue_lesson();
        });
    }
}

/// The world of the reference run.
impl Player {
    /// Goes to the place where the lesson continues and runs `action` there. If the lesson fails by `step` in
    /// the learner's world, it first switches to the reference run.
    fn act_in_working_world(&mut self, step: usize, action: impl FnOnce(&mut Self) + 'static) {
        self.runner.go_to_lesson_head(&mut self.playback);
        self.runner.then("check the trial", move |player| player.leave_world_that_fails_by(step));
        self.runner.then("act", action);
    }

    /// Completes the trial of the lesson in the learner's world, if there is one, and switches to the
    /// reference run if `step` or an earlier step fails in it.
    fn leave_world_that_fails_by(&mut self, step: usize) {
        if !self.playback.lesson.has_trial() {
            return;
        }
        self.runner.set_mode(Mode::Prepare(PrepareUntil::All), &mut self.playback);
        self.runner.then("switch if the trial fails", move |player| {
            if player.playback.lesson.fails_by(step) {
                let log_len = player.playback.lesson.log_len();
                let left = player.playback.timeline.cursor();
                // The lesson knows what it waits for in the new world only after a poll.
                player.switch_world(log_len, left, |player| player.playback.poll_lesson());
            }
        });
    }

    /// Plays the lesson ahead while the player is idle, to learn early whether it still works after the
    /// learner's actions. If an open question has another answer in the learner's world, switches to the
    /// reference run, because the choices would not fit.
    pub(super) fn prepare_lesson(&mut self) {
        let is_preparing_presentation = self.is_preparing_presentation();
        let lesson = &mut self.playback.lesson;
        let timeline = &self.playback.timeline;
        if is_preparing_presentation || lesson.needs_playing_ahead() {
            lesson.play_ahead(PrepareUntil::All, timeline.filter());
        }
        let has_open_question = matches!(lesson.wait_reason(timeline), Some(WaitReason::Choice(_)));
        if has_open_question && timeline.at_head() && lesson.fails_by(lesson.step()) {
            let step = lesson.step();
            self.leave_world_that_fails_by(step);
        }
    }

    /// Switches to the reference run if a divergence was postponed until the learner had seen the effects of
    /// their task.
    pub(super) fn leave_failed_world(&mut self) {
        if let Some(divergence) = self.playback.lesson.take_divergence() {
            self.continue_in_reference_run(divergence, self.playback.timeline.cursor());
        }
    }

    /// Continues the lesson in the world of the reference run. Undo restores the learner's world at `left`.
    pub(super) fn continue_in_reference_run(&mut self, divergence: Divergence, left: Cursor) {
        let resume = if divergence.in_task { Self::do_task } else { Self::continue_lesson };
        self.switch_world(divergence.log_len, left, resume);
    }

    /// Continues in the world of the reference run, from the point where the learner's log had this length,
    /// and acts there.
    fn switch_world(
        &mut self,
        log_len: usize,
        left: Cursor,
        action: impl FnOnce(&mut Self) + 'static,
    ) {
        let Some((step, last_entry)) = self.playback.lesson.last_progress(log_len) else { return };
        let undo = UndoEntry { cursor: left, ..UndoEntry::leaving(&self.playback.timeline) };
        let learner_world = last_entry.world.clone();
        self.skip_to(step, last_entry.event.clone(), move |player| {
            player.playback.lesson.explain_switch(&learner_world, player.playback.timeline.world());
            player.playback.undo.push(undo);
            // A presentation hides the lesson's column, which explains the switch.
            if player.view.hints().is_presented {
                player.notice = Some(Notice::Text(SWITCHED_NOTICE.to_owned()));
            }
            action(player);
        });
    }

    /// Goes to the moment after an event of a step, as if the lesson had done everything before by itself,
    /// and acts there. Does nothing if the reference run has no such event.
    pub(in crate::player) fn skip_to(
        &mut self,
        step: usize,
        event: LessonEvent,
        action: impl FnOnce(&mut Self) + 'static,
    ) {
        self.runner.set_mode(Mode::Prepare(PrepareUntil::Step(step)), &mut self.playback);
        self.runner.then("go to the reference run", move |player| {
            let playback = &mut player.playback;
            let Some(adopted) =
                playback.lesson.branch_from_reference_run(&mut playback.timeline, step, &event)
            else {
                return;
            };
            player.runner.go_to(
                adopted.branch,
                Destination::Cursor(adopted.cursor),
                &mut player.playback,
            );
            player.runner.then("continue there", |player| {
                player.playback.feedback.clear_pulses();
                player.playback.lesson.continue_on(adopted, &mut player.playback.timeline);
                action(player);
            });
        });
    }
}
