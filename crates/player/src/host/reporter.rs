//! Follows a learner through a lesson, and makes the reports for the host page.

use std::sync::Arc;

use windtunnel_lesson::place::SavedTries;
use windtunnel_lesson::{Lesson, WaitReason, page};

use super::{HostReport, Score, StateRoom, state};
use crate::player::{ActionState, Player, SessionFingerprint};
use crate::program_drafts::ProgramDrafts;

/// The learner's progress in the lesson that is shown, as far as the host has heard of it.
#[derive(Debug, Default)]
pub struct Reporter {
    /// The lesson's file, and the digest of its text.
    version: Option<(Arc<str>, u64)>,
    /// The learner's first tries at the previous call.
    tries: SavedTries,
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
    room: StateRoom,
    /// True if the code has changed since the latest state.
    has_new_code: bool,
    /// True if the latest state has the code.
    has_code: bool,
}

impl Reporter {
    /// Creates a reporter for a host that may have said how many characters of a state it keeps.
    pub fn new(max_chars: Option<usize>) -> Self {
        Self { room: StateRoom { max_chars, programs: None }, ..Self::default() }
    }

    /// Sets the code in the tab *Program*, for the following states.
    pub fn set_programs(&mut self, programs: ProgramDrafts) {
        self.room.programs = Some(programs);
        self.has_new_code = self.room.max_chars.is_some();
    }

    /// Returns whether the latest state that was reported has the code.
    pub const fn has_code(&self) -> bool {
        self.has_code
    }

    /// Starts over if another lesson is shown. The tries with which it has opened are no news.
    fn follow(&mut self, player: &Player, lesson: &Lesson) {
        let version = Some((Arc::clone(&lesson.file), lesson.text_digest));
        if self.version != version {
            let tries = player.playback().own_first_tries().save(lesson);
            *self =
                Self { version, tries, room: std::mem::take(&mut self.room), ..Self::default() };
        }
    }

    /// Returns the reports since the last call. Call it after every command and tick.
    pub fn poll(&mut self, player: &Player) -> Vec<HostReport> {
        if let Some(playground) = player.playback().playground() {
            return self.poll_playground(player, playground);
        }
        let Some(play) = player.playback().playthrough() else { return Vec::new() };
        let lesson = play.lesson();
        self.follow(player, lesson);
        let name = || page::name(&lesson.file).to_owned();
        let tries = player.playback().own_first_tries().save(lesson);
        let answers = self.tries.answers.iter().zip(&tries.answers);
        for ((question, _), answer) in lesson.predictions().zip(answers) {
            if let (None, &Some(correct)) = answer {
                let step = question.step + 1;
                self.unreported.push(HostReport::Answered { lesson: name(), step, correct });
            }
        }
        if self.tries.tasks != tries.tasks {
            self.logged = None;
        }
        let has_new_try = self.tries != tries;
        self.tries = tries;

        let step = play.chosen_step();
        let is_at_rest = !player.runner().is_showing();
        let has_step_changed = self.step.replace(step) != Some(step);
        let revision = player.playback().revision();
        if !has_step_changed && !is_at_rest {
            // The learner may leave while an outcome is playing, so the state cannot wait for its end.
            let has_news = has_new_try
                || self.has_new_code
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
        if std::mem::replace(&mut self.logged, logged) != logged
            || !reports.is_empty()
            || self.has_new_code
        {
            reports.push(self.report_state(player, lesson));
        }
        if is_at_rest && play.pending_wait() == Some(WaitReason::End) {
            reports.extend(self.report_completion(player, lesson));
        }
        reports
    }

    /// Returns whether the latest state that was reported had no room for the user's actions.
    pub const fn lacks_actions(&self) -> bool {
        self.lacks_actions
    }

    fn report_state(&mut self, player: &Player, lesson: &Lesson) -> HostReport {
        let state = state::encode_lesson(player, lesson, &self.room);
        self.lacks_actions = state.lacks_actions;
        self.has_code = state.has_code;
        self.has_new_code = false;
        self.revision = Some(player.playback().revision());
        HostReport::State { state: state.text, progress: state.progress }
    }

    /// Returns the report that a lesson is completed, unless the host has had the very same one.
    fn report_completion(&mut self, player: &Player, lesson: &Lesson) -> Option<HostReport> {
        let score = player.playback().own_first_tries().score(lesson);
        let report = HostReport::Completed {
            lesson: page::name(&lesson.file).to_owned(),
            score: Score { correct: score.questions.solved, of: score.questions.of },
            tasks: score.tasks,
            tested: score.tested,
            skipped: score.skipped,
        };
        (self.completed.replace(report.clone()).as_ref() != Some(&report)).then_some(report)
    }

    /// Reports the state of a playground after each action and again after its effects. The first action also
    /// counts as completing the playground.
    fn poll_playground(&mut self, player: &Player, playground: &Lesson) -> Vec<HostReport> {
        self.follow(player, playground);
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
        if has_ended
            || self.has_new_code
            || before.is_none_or(|before| revision.has_action_since(before))
        {
            reports.push(self.report_state(player, playground));
        }
        if !player.playback().inputs().is_empty() {
            reports.extend(self.report_completion(player, playground));
        }
        reports
    }

    /// Returns the state of a player, or an error if that is too large.
    pub fn state(&self, player: &Player) -> HostReport {
        if let Some(lesson) = player.playback().lesson_or_playground() {
            let state = state::encode_lesson(player, lesson, &self.room);
            return HostReport::State { state: state.text, progress: state.progress };
        }
        match state::encode_run(player, &self.room) {
            Ok(state) => HostReport::State { state, progress: String::new() },
            Err(why) => HostReport::Error {
                message: format!("This run is too large to save as a state: {why}."),
            },
        }
    }
}
