//! The reference run: the lesson as its author plays it. A lesson continues whatever the learner does: in
//! their world as long as it works there as the author says, else in the world of the reference run, with the
//! learner's kept as a branch. To know that, both are played ahead, in slices while there is nothing else to
//! do.

use windtunnel_engine::kernel::BranchId;
use windtunnel_engine::world::World;
use windtunnel_events::filter::Filter;
use windtunnel_events::step_index::StepIndex;
use windtunnel_lesson::{
    Autoplay, LessonEvent, Part, PlayedEntry, Playthrough, WaitReason, first_difference,
};

use super::{LessonRunner, cursor_of, difference};
use crate::player::timeline::{Cursor, Timeline};

/// The point up to which the lesson must be played ahead.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PrepareUntil {
    /// The reference run, to the end of this step.
    Step(usize),
    /// The reference run and the trial, to their ends.
    All,
}

/// The lesson as its author plays it.
#[derive(Debug)]
pub(super) struct ReferenceRun {
    autoplay: Autoplay,
    index: StepIndex,
}

impl ReferenceRun {
    /// Creates the run of a lesson that is about to begin in this world.
    pub(super) fn new(play: Playthrough, world: &World) -> Self {
        Self { autoplay: Autoplay::from(play, world.clone()), index: StepIndex::new(world) }
    }

    /// Plays on for the rest of the slice. Returns whether it has come far enough.
    fn run(&mut self, until: PrepareUntil, filter: &Filter) -> bool {
        let Self { autoplay, index } = self;
        let is_enough =
            |play: &Playthrough| matches!(until, PrepareUntil::Step(step) if play.step() > step);
        while !autoplay.is_over() && !is_enough(autoplay.play()) {
            if !autoplay.history().cursor().meter().admits_more() {
                return false;
            }
            autoplay.advance(&mut |world| _ = index.record(world, filter));
        }
        true
    }

    /// Returns the length of its log up to an event of a step, including the answers after it.
    fn log_len_after(&self, step: usize, event: &LessonEvent) -> Option<usize> {
        let play = self.autoplay.play();
        let index = play
            .log_by_step()
            .position(|(entry_step, entry)| entry_step == step && entry.event == *event)?;
        let after = play.log().iter().skip(index + 1);
        let answers = after.take_while(|entry| matches!(entry.event, LessonEvent::Answered(..)));
        Some(index + 1 + answers.count())
    }
}

/// A copy of the reference run, on a new branch.
#[derive(Debug)]
pub(crate) struct ReferenceBranch {
    pub(crate) branch: BranchId,
    /// The moment from which the lesson goes on there.
    pub(crate) cursor: Cursor,
    play: Playthrough,
}

/// The lesson played ahead in the learner's world, to check whether it works there.
#[derive(Debug)]
pub(super) struct Trial {
    autoplay: Autoplay,
    /// The length of the lesson's log when the trial began.
    from: usize,
    /// `None` while the trial runs. Then the first step that fails, or `Some(None)` if all steps work.
    fails_in: Option<Option<usize>>,
}

/// A difference between the lesson in the learner's world and the reference run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Divergence {
    /// The length of the part of the log that is still right.
    pub(crate) log_len: usize,
    /// True if the open task failed while it was done for the learner.
    pub(crate) in_task: bool,
}

impl LessonRunner {
    /// Returns whether a trial of the lesson in the learner's world is running or has finished.
    pub(crate) const fn has_trial(&self) -> bool {
        self.trial.is_some()
    }

    /// Returns whether the learner has acted, and something is left to be played ahead.
    pub(crate) fn needs_playing_ahead(&self) -> bool {
        let has_result = self.trial.as_ref().is_none_or(|trial| trial.fails_in.is_some());
        self.active.as_ref().is_some_and(|active| active.learner_acted)
            && (self.has_unplayed_reference() || !has_result)
    }

    /// Returns whether there is a reference run that has not been played to its end.
    pub(crate) fn has_unplayed_reference(&self) -> bool {
        self.reference.as_ref().is_some_and(|run| !run.autoplay.is_over())
    }

    /// Returns all of the reference run, once it has been played to its end.
    pub(crate) fn complete_run(&self) -> Option<&Autoplay> {
        let autoplay = &self.reference.as_ref()?.autoplay;
        autoplay.is_over().then_some(autoplay)
    }

    /// Returns whether the trial has found that a step up to this one does not work in the learner's world.
    pub(crate) fn fails_by(&self, step: usize) -> bool {
        let fails_in = self.trial.as_ref().and_then(|trial| trial.fails_in.flatten());
        fails_in.is_some_and(|fails_in| fails_in <= step)
    }

    /// Plays ahead for the rest of the slice. Returns whether it has come far enough.
    pub(crate) fn play_ahead(&mut self, until: PrepareUntil, filter: &Filter) -> bool {
        let Some(reference) = &mut self.reference else { return true };
        if !reference.run(until, filter) {
            return false;
        }
        let must_run = |trial: &&mut Trial| until == PrepareUntil::All && trial.fails_in.is_none();
        let Some(trial) = self.trial.as_mut().filter(must_run) else { return true };
        while !trial.autoplay.is_over() {
            if !trial.autoplay.history().cursor().meter().admits_more() {
                return false;
            }
            trial.autoplay.advance(&mut |_| {});
        }
        let trial_play = trial.autoplay.play();
        let unfinished = trial_play.waiting() != Some(WaitReason::End);
        let fails_in = first_difference(reference.autoplay.play(), trial_play, trial.from);
        trial.fails_in = Some(fails_in.or_else(|| unfinished.then(|| trial_play.step())));
        true
    }

    /// Returns whether the lesson has gone on since its log had this length, in a world in which the learner
    /// has acted.
    pub(crate) fn has_learner_progress(&self, timeline: &Timeline, log_len: usize) -> bool {
        self.is_on_branch(timeline)
            && self.active.as_ref().is_some_and(|active| active.learner_acted)
            && self.log_len() != log_len
    }

    /// Compares what has happened in the lesson since its log had this length with the reference run, which
    /// must be past this step. Returns the divergence if they differ. If they agree and the learner has
    /// finished a task, starts the trial of the rest.
    pub(crate) fn check_progress(
        &mut self,
        timeline: &Timeline,
        log_len: usize,
    ) -> Option<Divergence> {
        if !self.has_learner_progress(timeline, log_len) {
            return None;
        }
        let failed = self.has_failed_since(log_len);
        let play = self.playthrough()?;
        let log = play.log();
        let is_goal = |item: usize| {
            let step = play.lesson().steps.get(play.step());
            let part = step.and_then(|step| step.items.get(item)).map(|item| &item.part);
            matches!(part, Some(Part::Goal(_)))
        };
        let is_passed_goal =
            |n: &usize| matches!(log[*n].event, LessonEvent::Passed(item) if is_goal(item));
        let log_len_after_goal = (log_len..log.len()).rfind(is_passed_goal).map(|place| place + 1);
        let failed_item = log.iter().rev().find_map(|entry| match entry.event {
            LessonEvent::Failed { item, .. } => Some(item),
            _ => None,
        });
        let in_task = failed && log_len_after_goal.is_none() && failed_item.is_some_and(is_goal);
        let reference = self.reference.as_ref()?;
        let from = log_len_after_goal.unwrap_or(log_len);
        if failed || first_difference(reference.autoplay.play(), play, from).is_some() {
            return Some(Divergence { log_len: from, in_task });
        }
        if log_len_after_goal.is_some() {
            let autoplay = Autoplay::from(play.clone(), timeline.world().clone());
            self.trial = Some(Trial { autoplay, from: play.log().len(), fails_in: None });
        }
        None
    }

    /// Remembers a divergence until the learner has seen the effects of their task.
    pub(crate) const fn postpone(&mut self, divergence: Divergence) {
        self.divergence = Some(divergence);
    }

    pub(crate) const fn has_diverged(&self) -> bool {
        self.divergence.is_some()
    }

    pub(crate) const fn take_divergence(&mut self) -> Option<Divergence> {
        self.divergence.take()
    }

    /// Returns the last step or item that the lesson had reached when its log had this length.
    pub(crate) fn last_progress(&self, log_len: usize) -> Option<(usize, &PlayedEntry)> {
        let log = self.playthrough()?.log_by_step().take(log_len);
        log.filter(|(_, it)| matches!(it.event, LessonEvent::Entered(_) | LessonEvent::Passed(_)))
            .last()
    }

    /// Returns whether the reference run has reached the point at which the learner's log had this length.
    pub(crate) fn can_switch_world(&self, log_len: usize) -> bool {
        let point = self.last_progress(log_len).zip(self.reference.as_ref());
        point.is_some_and(|((step, last), run)| run.log_len_after(step, &last.event).is_some())
    }

    /// Copies the reference run to a new branch; none if it has not got to this event of a step.
    pub(crate) fn branch_from_reference_run(
        &self,
        timeline: &mut Timeline,
        step: usize,
        event: &LessonEvent,
    ) -> Option<ReferenceBranch> {
        let run = self.reference.as_ref()?;
        let mut play = run.autoplay.play().clone();
        play.truncate_log(run.log_len_after(step, event)?);
        let cursor = cursor_of(play.log().last()?);
        let branch = timeline.adopt(run.autoplay.history(), run.index.clone());
        Some(ReferenceBranch { branch, cursor, play })
    }

    /// Continues the lesson on an adopted copy of the reference run. The cursor must be at the copy's moment.
    pub(crate) fn continue_on(&mut self, adopted: ReferenceBranch, timeline: &mut Timeline) {
        let Some(active) = &mut self.active else { return };
        timeline.cut();
        let before = std::mem::replace(&mut active.play, adopted.play);
        active.play.copy_progress_from(&before);
        active.branch = adopted.branch;
        active.head = adopted.cursor;
        active.learner_acted = false;
        active.version += 1;
        self.trial = None;
        self.note_skipped_tasks();
    }

    /// Lets the panel say why the lesson has left the learner's world for that of the reference run.
    pub(crate) fn explain_switch(&mut self, learner_world: &World, reference_world: &World) {
        if let Some(active) = &mut self.active {
            active.changed_world = Some(difference::explain(learner_world, reference_world));
        }
    }
}
