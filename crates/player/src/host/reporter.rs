//! Follows a learner through a lesson, keeps the score, and makes the reports for the host page.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use windtunnel_lesson::{ItemId, Lesson, Playthrough, WaitReason, page};

use super::state::{self, Answers, StateError};
use super::{HostReport, Score, Solved};
use crate::player::{ActionState, Player, SessionFingerprint, SessionSource};

/// The learner's progress in the lesson that is shown, as far as the host has heard of it.
#[derive(Debug, Default)]
pub struct Reporter {
    /// The lesson's file.
    file: Option<Arc<str>>,
    /// The first answer to each question, and the first outcome of each task. These survive *Take this step
    /// again*, unlike the lesson's own answers.
    answers: Answers,
    /// The questions that had an answer at the previous call. Answers that come with a link are not the
    /// learner's.
    answered: BTreeSet<ItemId>,
    /// The tasks that were done when the lesson was opened, likewise.
    done_before: BTreeSet<ItemId>,
    /// The first answers whose result the learner has yet to see.
    unreported: Vec<HostReport>,
    /// The index of the step that was reported last.
    step: Option<usize>,
    /// The revision of the lesson when its state was last reported at rest.
    logged: Option<SessionFingerprint>,
    /// The completion that was reported last.
    completed: Option<HostReport>,
    /// The revision whose state was reported last, at rest or not.
    revision: Option<SessionFingerprint>,
    /// True if the effects of an action were under way in that state.
    was_pending: bool,
    /// True if the latest state had no room for the user's actions.
    lacks_actions: bool,
}

impl Reporter {
    fn new(player: &Player, play: &Playthrough, answers: Answers) -> Self {
        Self {
            file: Some(Arc::clone(&play.lesson().file)),
            answers,
            answered: play.verdicts().map(|(question, _)| question).collect(),
            done_before: player.playback().task_outcomes().map(|(task, _)| task).collect(),
            ..Self::default()
        }
    }

    /// Returns the reports since the last call. Call it after every command and tick.
    pub fn poll(&mut self, player: &Player) -> Vec<HostReport> {
        if let Some(playground) = player.playback().playground() {
            return self.poll_playground(player, playground);
        }
        let Some(play) = player.playback().playthrough() else { return Vec::new() };
        let lesson = play.lesson();
        if self.file.as_ref() != Some(&lesson.file) {
            // A reporter that has seen no lesson yet may hold the answers from a restored state, which are
            // kept.
            let answers = std::mem::take(&mut self.answers);
            *self =
                Self::new(player, play, if self.file.is_none() { answers } else { Answers::new() });
        }
        let name = || page::name(&lesson.file).to_owned();
        let answers_before = self.answers.len();
        let verdicts: BTreeMap<_, _> = play.verdicts().collect();
        for (&question, &correct) in &verdicts {
            if !self.answered.contains(&question) && !self.answers.contains_key(&question) {
                self.answers.insert(question, correct);
                let step = question.step + 1;
                self.unreported.push(HostReport::Answered { lesson: name(), step, correct });
            }
        }
        self.answered = verdicts.into_keys().collect();
        for (task, is_solved) in player.playback().task_outcomes() {
            if !self.done_before.contains(&task) && !self.answers.contains_key(&task) {
                self.answers.insert(task, is_solved);
                self.logged = None;
            }
        }

        let step = play.chosen_step();
        let is_at_rest = !player.runner().is_showing();
        let has_step_changed = self.step.replace(step) != Some(step);
        let revision = player.playback().revision();
        if !has_step_changed && !is_at_rest {
            // The learner may leave while an outcome is playing, so the state cannot wait for its end.
            let has_news = self.answers.len() > answers_before
                || (player.is_showing_step() && self.revision != Some(revision));
            return if has_news { vec![self.report_state(player, lesson)] } else { Vec::new() };
        }
        let mut reports = std::mem::take(&mut self.unreported);
        if has_step_changed && let Some(shown) = lesson.steps.get(step) {
            let of = lesson.steps.len();
            let title = shown.title.clone();
            reports.push(HostReport::Step { lesson: name(), step: step + 1, of, title });
        }
        let logged = is_at_rest.then_some(revision);
        if std::mem::replace(&mut self.logged, logged) != logged || !reports.is_empty() {
            reports.push(self.report_state(player, lesson));
        }
        if is_at_rest && play.pending_wait() == Some(WaitReason::End) {
            reports.extend(self.report_completion(lesson));
        }
        reports
    }

    /// Returns whether the latest state that was reported had no room for the user's actions.
    pub const fn lacks_actions(&self) -> bool {
        self.lacks_actions
    }

    fn report_state(&mut self, player: &Player, lesson: &Lesson) -> HostReport {
        let state = state::encode_lesson(player, lesson, &self.answers);
        self.lacks_actions = state.lacks_actions;
        self.revision = Some(player.playback().revision());
        HostReport::State { state: state.text }
    }

    /// Returns the report that a lesson is completed, unless the host has had the very same one.
    fn report_completion(&mut self, lesson: &Lesson) -> Option<HostReport> {
        let count = |places: Vec<ItemId>| Solved {
            solved: places.iter().filter(|place| self.answers.get(place) == Some(&true)).count(),
            of: places.len(),
        };
        let questions = count(lesson.predictions().map(|(place, _)| place).collect());
        let tested = lesson.goals().filter(|(_, goal)| goal.is_tested());
        let report = HostReport::Completed {
            lesson: page::name(&lesson.file).to_owned(),
            score: Score { correct: questions.solved, of: questions.of },
            tasks: count(lesson.goals().map(|(place, _)| place).collect()),
            tested: count(tested.map(|(place, _)| place).collect()),
        };
        (self.completed.replace(report.clone()).as_ref() != Some(&report)).then_some(report)
    }

    /// Reports the state of a playground after each action and again after its effects. The first action also
    /// counts as completing the playground.
    fn poll_playground(&mut self, player: &Player, playground: &Lesson) -> Vec<HostReport> {
        if self.file.as_ref() != Some(&playground.file) {
            *self = Self { file: Some(Arc::clone(&playground.file)), ..Self::default() };
        }
        let lesson = page::name(&playground.file).to_owned();
        let revision = player.playback().revision();
        let mut reports = Vec::new();
        let before = self.revision.replace(revision);
        if before.is_none() {
            let title = playground.title.clone();
            reports.push(HostReport::Step { lesson, step: 1, of: 1, title });
        }
        let is_pending = player.playback().action_state() == ActionState::Spreading;
        let has_ended = std::mem::replace(&mut self.was_pending, is_pending) && !is_pending;
        if has_ended || before.is_none_or(|before| revision.has_action_since(before)) {
            reports.push(self.report_state(player, playground));
        }
        if !player.playback().inputs().is_empty() {
            reports.extend(self.report_completion(playground));
        }
        reports
    }

    /// Returns the state of a player, or an error if that is too large.
    pub fn state(&self, player: &Player) -> HostReport {
        let state = match player.playback().lesson_or_playground() {
            Some(lesson) => Ok(state::encode_lesson(player, lesson, &self.answers).text),
            None => state::encode_run(player),
        };
        match state {
            Ok(state) => HostReport::State { state },
            Err(why) => HostReport::Error {
                message: format!("This run is too large to save as a state: {why}."),
            },
        }
    }

    /// Decodes a state of what `shown` plays. Returns the source to open and a reporter
    /// for it.
    ///
    /// # Errors
    /// The state is damaged, or belongs to something else.
    pub fn restore(shown: &Player, text: &str) -> Result<(SessionSource, Self), StateError> {
        let (source, answers) = state::restore(shown, text)?;
        Ok((source, Self { answers, ..Self::default() }))
    }
}
