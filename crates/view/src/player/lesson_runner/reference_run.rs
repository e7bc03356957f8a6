//! The reference run: the lesson as its author plays it. A lesson continues whatever the learner does: in
//! their world as long as it works there as the author says, else in the world of the reference run, with the
//! learner's kept as a branch. To know that, both are played ahead, in slices while there is nothing else to
//! do.

use crate::events::filter::Filter;
use crate::events::step_index::StepIndex;
use crate::player::timeline::Timeline;
use windtunnel_lesson::{Autoplay, LessonEvent, Part, Playthrough, WaitReason, first_difference};

use super::{LessonRunner, cursor_of, difference};

/// The lesson as its author plays it.
#[derive(Debug)]
pub(super) struct ReferenceRun {
    autoplay: Autoplay,
    index: StepIndex,
}

impl ReferenceRun {
    fn new(play: &Playthrough) -> Option<Self> {
        let autoplay = Autoplay::new(play.lesson()).ok()?;
        let index = StepIndex::new(autoplay.history().cursor());
        Some(Self { autoplay, index })
    }

    /// Advances by one step. Returns false at the end.
    fn advance(&mut self, filter: &Filter) -> bool {
        let index = &mut self.index;
        self.autoplay.advance(&mut |world| {
            index.record(world, filter);
        })
    }

    /// Plays on until it gets to this event of a step, and returns the length of its log up to there,
    /// including the answers; none if it never gets there.
    fn run_to(&mut self, step: usize, event: &LessonEvent, filter: &Filter) -> Option<usize> {
        let mut is_over = false;
        loop {
            let play = self.autoplay.play();
            let found =
                play.log_by_step().position(|(of, entry)| of == step && entry.event == *event);
            if let Some(place) = found {
                let after = play.log().iter().skip(place + 1);
                let answers =
                    after.take_while(|one| matches!(one.event, LessonEvent::Answered(..)));
                return Some(place + 1 + answers.count());
            }
            if is_over {
                return None;
            }
            // The last step may be the one that is searched.
            is_over = !self.advance(filter);
        }
    }
}

/// The lesson played ahead in the learner's world, to check whether it works there.
#[derive(Debug)]
pub(super) struct Trial {
    autoplay: Autoplay,
    /// The length of the log at the start of the check.
    from: usize,
    /// The result, once known: the first step that does not work, or none.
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
    /// Returns whether it is being checked, or was checked, that the lesson works in the learner's world.
    pub(crate) const fn has_trial(&self) -> bool {
        self.trial.is_some()
    }

    /// Returns whether the result of that check is still open.
    pub(crate) fn is_trial_running(&self) -> bool {
        self.trial.as_ref().is_some_and(|trial| trial.fails_in.is_none())
    }

    /// Returns whether the check has found that a step up to this one does not work in the learner's world.
    pub(crate) fn fails_by(&self, step: usize) -> bool {
        let fails_in = self.trial.as_ref().and_then(|trial| trial.fails_in.flatten());
        fails_in.is_some_and(|fails_in| fails_in <= step)
    }

    /// Plays the reference run, then the trial, for this many steps. Returns whether there is more to do.
    pub(crate) fn prepare(&mut self, steps: u32, filter: &Filter) -> bool {
        if !self.active.as_ref().is_some_and(|active| active.learner_acted) {
            return false;
        }
        for _ in 0..steps {
            if self.reference_run().is_some_and(|reference| reference.advance(filter)) {
                continue;
            }
            let trial = self.trial.as_mut().filter(|trial| trial.fails_in.is_none());
            let (Some(reference), Some(trial)) = (&self.reference, trial) else { return false };
            if !trial.autoplay.advance(&mut |_| {}) {
                let own = reference.autoplay.play();
                let other = trial.autoplay.play();
                let unfinished = other.waiting() != Some(WaitReason::End);
                let fails_in = first_difference(own, other, trial.from);
                trial.fails_in = Some(fails_in.or_else(|| unfinished.then(|| other.step())));
                return false;
            }
        }
        true
    }

    /// Compares what has happened in the lesson since its log had this length with the reference run. If they
    /// agree and the learner has finished a task, starts the trial of the rest.
    pub(crate) fn check_progress(
        &mut self,
        timeline: &Timeline,
        log_len: usize,
    ) -> Option<Divergence> {
        let failed = self.has_failed_since(log_len);
        let play = &self.on_branch(timeline).filter(|active| active.learner_acted)?.play;
        let log = play.log();
        if log.len() == log_len {
            return None;
        }
        let is_goal = |item: usize| {
            let step = play.lesson().steps.get(play.step());
            let part = step.and_then(|step| step.items.get(item)).map(|item| &item.part);
            matches!(part, Some(Part::Goal(_)))
        };
        let is_done =
            |n: &usize| matches!(log[*n].event, LessonEvent::Passed(item) if is_goal(item));
        let reached = (log_len..log.len()).rfind(is_done).map(|place| place + 1);
        let failed_item = log.iter().rev().find_map(|entry| match entry.event {
            LessonEvent::Failed { item, .. } => Some(item),
            _ => None,
        });
        let in_task = failed && reached.is_none() && failed_item.is_some_and(is_goal);
        let step = play.step();
        let last = log.last().map(|entry| entry.event.clone());
        let reference = self.reference_run()?;
        if let Some(last) = last.filter(|_| !failed) {
            reference.run_to(step, &last, timeline.filter());
        }
        let reference = self.reference.as_ref()?;
        let play = self.playthrough()?;
        let from = reached.unwrap_or(log_len);
        if failed || first_difference(reference.autoplay.play(), play, from).is_some() {
            return Some(Divergence { log_len: from, in_task });
        }
        if reached.is_some() {
            let autoplay = Autoplay::from(play.clone(), timeline.world().clone());
            self.trial = Some(Trial { autoplay, from: play.log().len(), fails_in: None });
        }
        None
    }

    /// Continues in the world of the reference run, from the point where the learner's log had this length.
    /// Returns false if the reference run never gets to that point.
    pub(crate) fn switch_world(&mut self, timeline: &mut Timeline, log_len: usize) -> bool {
        let Some(play) = self.playthrough() else { return false };
        let progress = play.log_by_step().take(log_len).filter(|(_, entry)| {
            matches!(entry.event, LessonEvent::Entered(_) | LessonEvent::Passed(_))
        });
        let Some((step, last)) = progress.last() else { return false };
        let event = last.event.clone();
        let learners = last.world.clone();
        let switched = self.skip_to(timeline, step, &event);
        if let Some(active) = self.active.as_mut().filter(|_| switched) {
            active.changed_world = Some(difference::explain(&learners, timeline.world()));
        }
        switched
    }

    /// Continues in the world of the reference run, after an event of a step, on a new branch. Returns false
    /// if the reference run never gets there.
    pub(crate) fn skip_to(
        &mut self,
        timeline: &mut Timeline,
        step: usize,
        event: &LessonEvent,
    ) -> bool {
        let found = self.reference_run().and_then(|run| run.run_to(step, event, timeline.filter()));
        let (Some(log_len), Some(run), Some(active)) = (found, &self.reference, &mut self.active)
        else {
            return false;
        };
        let mut play = run.autoplay.play().clone();
        timeline.adopt(run.autoplay.history(), &run.index, cursor_of(&play.log()[log_len - 1]));
        play.truncate_log(log_len);
        play.copy_progress_from(&active.play);
        active.play = play;
        active.branch = timeline.branch();
        active.head = timeline.cursor();
        active.learner_acted = false;
        active.version += 1;
        self.trial = None;
        true
    }

    /// Returns the reference run, and starts it at its first use.
    fn reference_run(&mut self) -> Option<&mut ReferenceRun> {
        if self.reference.is_none() {
            self.reference = self.playthrough().and_then(ReferenceRun::new).map(Box::new);
        }
        self.reference.as_deref_mut()
    }
}
