//! The reader of a lesson: their place in it, going on and back, and predictions.

use crate::format::condition::ConditionValue;
use crate::format::model::{Item, ItemId, Part, Prediction};
use crate::format::prose::plain;
use crate::saved_run::place::{Decision, SavedChoice};
use windtunnel_samples::{self as samples, Code};

use super::{LessonEvent, PlayedEntry, Playthrough, WaitReason, place_after};

/// The state of an item, for the reader.
#[derive(Debug, Clone, PartialEq)]
pub enum ItemState {
    /// It is over.
    Over,
    /// The lesson waits for it.
    Current,
    /// It is over, or still waits, but differed from the lesson's text.
    Failed(String),
}

/// The state of a prediction, for the reader.
#[derive(Debug, Clone, PartialEq)]
pub struct PredictionState {
    /// The reader's choice; `Some(None)` if they declined to choose.
    pub chosen: Option<Option<usize>>,
    /// The engine's answer, once the items that settle the question are over.
    pub answer: Option<EngineAnswer>,
}

/// What really happened after a prediction.
#[derive(Debug, Clone, PartialEq)]
pub struct EngineAnswer {
    /// The value of the question's query.
    pub value: ConditionValue,
    /// The index of the choice with that value, if there is one.
    pub choice: Option<usize>,
}

impl Playthrough {
    /// Returns the entries that the reader has passed.
    fn passed_entries(&self) -> &[PlayedEntry] {
        &self.log[..self.seen]
    }

    /// Returns the reader's step.
    pub fn step(&self) -> usize {
        place_after(self.passed_entries()).step
    }

    /// Returns the reader's step, or the one that they have just entered if nothing of it was shown yet.
    pub fn chosen_step(&self) -> usize {
        let mut unseen = self.log.iter().skip(self.shown.max(self.seen));
        let has_just_entered = unseen.any(|entry| matches!(entry.event, LessonEvent::Entered(_)));
        if has_just_entered { self.furthest_step() } else { self.step() }
    }

    /// Returns the last step that was entered.
    pub fn furthest_step(&self) -> usize {
        self.place().step
    }

    /// Returns the number of entries that the reader has passed.
    pub const fn entries_read(&self) -> usize {
        self.seen
    }

    /// Puts the reader after this number of entries, at this position of history.
    pub fn set_read_position(&mut self, entries: usize, position: u64) {
        self.seen = entries.clamp(1, self.log.len().max(1));
        self.followed = position;
    }

    /// Records that everything up to the reader's place has been shown.
    pub fn reveal(&mut self) {
        self.shown = self.shown.max(self.seen);
    }

    /// Returns whether the reader is at the end of the log.
    pub fn is_at_end(&self) -> bool {
        self.seen == self.log.len()
    }

    /// Returns the reason why the lesson waits, if the reader is at the end of the log.
    pub fn waiting(&self) -> Option<WaitReason> {
        let (_, waiting) = self.last_poll?;
        self.is_at_end().then_some(waiting)
    }

    /// Returns the reason why the lesson waits, if the reader has seen everything up to there, even if they
    /// have stepped back in history.
    pub fn pending_wait(&self) -> Option<WaitReason> {
        let (_, waiting) = self.last_poll?;
        let has_seen_all = self.shown.max(self.seen) >= self.log.len();
        has_seen_all.then_some(waiting)
    }

    /// Returns the entries of the reader's step that they have seen, even if they have stepped back in
    /// history.
    fn shown_entries_of_step(&self) -> &[PlayedEntry] {
        let entered = |entry: &PlayedEntry| matches!(entry.event, LessonEvent::Entered(_));
        let from = self.passed_entries().iter().rposition(entered).unwrap_or(0);
        let until = self.log.iter().skip(from + 1).position(entered);
        let until = until.map_or(self.log.len(), |more| from + 1 + more);
        let until = until.min(self.shown.max(self.seen));
        self.log.get(from..until).unwrap_or_default()
    }

    /// Returns the items of the step that the reader has seen, with their states.
    pub fn items(&self) -> Vec<(usize, ItemState)> {
        let with_state = |item: usize, usual, failure: Option<(usize, &String)>| match failure {
            Some((failed, why)) if failed == item => (item, ItemState::Failed(why.clone())),
            _ => (item, usual),
        };
        let mut items = Vec::new();
        let mut failure = None;
        for entry in self.shown_entries_of_step() {
            match &entry.event {
                LessonEvent::Failed { item, what, .. } => failure = Some((*item, what)),
                LessonEvent::Passed(item) => {
                    items.push(with_state(*item, ItemState::Over, failure))
                }
                LessonEvent::Entered(_) | LessonEvent::Answered(..) => {}
            }
        }
        let next = items.last().map_or(0, |(item, _)| item + 1);
        if self.lesson.item(ItemId { step: self.step(), item: next }).is_some() {
            items.push(with_state(next, ItemState::Current, failure));
        }
        items
    }

    /// Returns whether an open task is already done, but the reader has not seen it yet.
    pub fn is_done_unrevealed(&self, item: usize) -> bool {
        let unseen = self.log.iter().skip(self.shown.max(self.seen));
        let mut in_this_step =
            unseen.take_while(|entry| !matches!(entry.event, LessonEvent::Entered(_)));
        in_this_step.any(|entry| entry.event == LessonEvent::Passed(item))
    }

    /// Returns the item that was passed last at the reader's place.
    pub fn last_passed_item(&self) -> Option<usize> {
        place_after(self.passed_entries()).item.checked_sub(1)
    }

    /// Returns the state of a prediction in the reader's step.
    pub fn prediction_state(&self, item: usize) -> PredictionState {
        let step = self.step();
        let value = self.shown_entries_of_step().iter().find_map(|entry| match &entry.event {
            LessonEvent::Answered(answered, value) if *answered == item => Some(value.clone()),
            _ => None,
        });
        let choices = match self.lesson.part(ItemId { step, item }) {
            Some(Part::Ask(ask)) => ask.choices.as_slice(),
            _ => &[],
        };
        PredictionState {
            chosen: self.chosen.get(&ItemId { step, item }).copied(),
            answer: value.map(|value| {
                let choice = choices.iter().position(|choice| choice.value == value);
                EngineAnswer { value, choice }
            }),
        }
    }

    /// Returns its log, each entry with the step it belongs to.
    pub fn log_by_step(&self) -> impl Iterator<Item = (usize, &PlayedEntry)> {
        let mut step = 0;
        self.log.iter().map(move |entry| {
            if let LessonEvent::Entered(entered) = entry.event {
                step = entered;
            }
            (step, entry)
        })
    }

    /// Returns the items that were passed, each with its place and its entry.
    pub fn passed_items(&self) -> impl Iterator<Item = (ItemId, &Item, &PlayedEntry)> {
        self.log_by_step().filter_map(|(step, entry)| match entry.event {
            LessonEvent::Passed(item) => {
                Some((ItemId { step, item }, self.lesson.item(ItemId { step, item })?, entry))
            }
            _ => None,
        })
    }

    /// Returns the calls that the lesson has shown as code so far, each with the line of its block.
    pub fn samples(&self) -> Vec<(u32, Vec<Code>)> {
        let blocks = self.passed_items().filter_map(|(ItemId { step, .. }, item, entry)| {
            let Part::Code(snippets) = &item.part else { return None };
            let before = self.world_at_start_of(step);
            let codes =
                snippets.iter().filter_map(|snippet| samples::code(snippet, &entry.world, before));
            Some((item.line, codes.collect()))
        });
        blocks.collect()
    }

    /// Returns the reader's decisions so far, in order.
    pub fn decisions(&self) -> impl Iterator<Item = Decision> {
        self.log.iter().filter_map(|entry| entry.decision)
    }

    /// Sets the decision that follows the last entry of the log.
    pub(super) fn set_decision(&mut self, decision: Option<Decision>) {
        if let Some(last) = self.log.last_mut() {
            last.decision = decision;
        }
    }

    /// Returns the reader's choices so far, in order; nothing where they declined to choose.
    pub fn answers(&self) -> impl Iterator<Item = Option<usize>> {
        self.chosen.values().copied()
    }

    /// Returns the step and item of each question that both the reader and the engine have answered, and
    /// whether they agree. A reader who declined to choose counts as wrong.
    pub fn verdicts(&self) -> impl Iterator<Item = (ItemId, bool)> {
        self.log_by_step().filter_map(|(step, entry)| {
            let LessonEvent::Answered(item, value) = &entry.event else { return None };
            let at = ItemId { step, item: *item };
            let Part::Ask(ask) = &self.lesson.item(at)?.part else { return None };
            let choice = self.chosen.get(&at)?.and_then(|choice| ask.choices.get(choice));
            Some((at, choice.is_some_and(|choice| choice.value == *value)))
        })
    }

    /// Returns the reader's choice for each question of the lesson, where they have made one.
    pub fn saved_choices(&self) -> Vec<Option<SavedChoice>> {
        let saved = |(at, ask): (_, &Prediction)| {
            let index = (*self.chosen.get(&at)?)?;
            Some(SavedChoice { text: plain(&ask.choices.get(index)?.label), index })
        };
        self.lesson.predictions().map(saved).collect()
    }

    /// Restores the reader's choices for the questions that are over, given one for each of the lesson's.
    pub fn restore_choices(&mut self, choices: &[Option<usize>]) {
        let place = self.place();
        for ((at, ask), choice) in self.lesson.predictions().zip(choices) {
            if at < place && choice.is_some_and(|choice| choice < ask.choices.len()) {
                self.chosen.insert(at, *choice);
            }
        }
    }

    /// Chooses a prediction, or declines to. False if there is no such question or choice, or it is already
    /// answered.
    pub fn choose(&mut self, item: usize, choice: Option<usize>) -> bool {
        let step = self.step();
        let Some(Part::Ask(ask)) = self.lesson.part(ItemId { step, item }) else { return false };
        let is_valid = choice.is_none_or(|choice| choice < ask.choices.len());
        if !is_valid || self.prediction_state(item).answer.is_some() {
            return false;
        }
        self.chosen.insert(ItemId { step, item }, choice);
        self.last_poll = None;
        true
    }

    /// Goes on to the next step. If it was entered before, returns the entry to go to; at the end of the log,
    /// enters it at this moment of the world. Nothing if the step is not over yet.
    pub fn next(&mut self, world: &windtunnel_engine::world::World) -> Option<PlayedEntry> {
        let step = self.step();
        if step < self.furthest_step()
            && let Some(entry) = self.go_to(step + 1)
        {
            return Some(entry);
        }
        if self.waiting() != Some(WaitReason::Next) {
            return None;
        }
        self.last_poll = None;
        self.waits_since = None;
        self.set_decision(Some(Decision::now(world)));
        self.record(world, LessonEvent::Entered(step + 1));
        self.log.last().cloned()
    }

    /// Goes to the last entry of a step that was entered before, and returns it.
    pub fn go_to(&mut self, step: usize) -> Option<PlayedEntry> {
        let last = self.last_log_index_of(step)?;
        let entry = self.log.get(last)?.clone();
        self.followed = entry.position;
        self.seen = last + 1;
        Some(entry)
    }

    /// Returns the index in the log of the last entry of a step that was entered before.
    fn last_log_index_of(&self, step: usize) -> Option<usize> {
        let place = self.log_index_of(&LessonEvent::Entered(step))?;
        let next = self.log_index_of(&LessonEvent::Entered(step + 1)).filter(|next| *next > place);
        Some(next.unwrap_or(self.log.len()).saturating_sub(1))
    }

    /// Returns whether the reader is at the end of their step, as far as it has been played.
    pub fn has_read_step(&self) -> bool {
        self.last_log_index_of(self.step()).is_none_or(|last| self.seen > last)
    }

    /// Returns the lesson as it was at the end of the step before the reader's. Returns `None` if the
    /// reader's step is the first, is not the furthest, or has questions or tasks.
    pub fn before_step(&self) -> Option<Self> {
        let step = self.step();
        let items = &self.lesson.steps.get(step)?.items;
        let has_task_or_question =
            items.iter().any(|item| matches!(item.part, Part::Ask(_) | Part::Goal(_)));
        let place = self.log_index_of(&LessonEvent::Entered(step)).filter(|place| *place > 0)?;
        if step != self.furthest_step() || has_task_or_question {
            return None;
        }
        let mut before = self.clone();
        before.truncate_log(place);
        Some(before)
    }

    /// Returns the index of the last entry in the log with this event.
    fn log_index_of(&self, event: &LessonEvent) -> Option<usize> {
        self.log.iter().rposition(|entry| entry.event == *event)
    }

    /// Restarts the reader's step: its questions and tasks are open again, and everything later is removed.
    /// Returns the entry to go to, on a new branch.
    pub fn restart(&mut self) -> Option<PlayedEntry> {
        let step = self.step();
        let place = self.log_index_of(&LessonEvent::Entered(step))?;
        let entry = self.log.get(place)?.clone();
        self.chosen.retain(|id, _| id.step < step);
        self.truncate_log(place + 1);
        Some(entry)
    }

    /// Truncates the log to this many entries.
    pub fn truncate_log(&mut self, entries: usize) {
        self.log.truncate(entries.max(1));
        self.set_decision(None);
        let Some(last) = self.log.last() else { return };
        self.session.forget_after(last.position);
        self.followed = last.position;
        self.seen = self.log.len();
        self.shown = self.shown.min(self.seen);
        self.work = None;
        self.waits_since = None;
        self.last_poll = None;
        self.wakes = None;
        self.replicates_until = None;
        self.viewed.clear();
        self.attempt = None;
    }

    /// Copies the choices and the progress of the reader from another run of the same lesson.
    pub fn copy_progress_from(&mut self, other: &Self) {
        self.chosen.clone_from(&other.chosen);
        self.shown = other.shown.min(self.log.len());
    }

    /// Follows history to a position of the lesson's branch.
    pub fn follow_history(&mut self, position: u64) {
        // Several entries may share a position; a reader who went back to one of them stays there.
        if self.followed != position {
            self.followed = position;
            // Stops before the next step: only the reader enters a step, not a replay that reaches the end of
            // the previous one.
            let before = self.log.partition_point(|entry| entry.position < position);
            let mut later = self.log.iter().skip(before);
            let is_later = |entry: &PlayedEntry| {
                entry.position > position || matches!(entry.event, LessonEvent::Entered(_))
            };
            self.seen = later.position(is_later).map_or(self.log.len(), |n| before + n).max(1);
        }
    }

    /// Returns whether the learner may act at this position without leaving the lesson: a task is open there,
    /// and the reader has not seen it done. `has_unseen_steps` says that what follows this position has not
    /// been shown yet.
    pub fn allows_input_at(&self, position: u64, has_unseen_steps: bool) -> bool {
        let passed_count =
            self.log.partition_point(|entry| entry.position <= position).max(self.seen.min(1));
        let (passed, later) = self.log.split_at(passed_count.min(self.log.len()));
        let next = self.lesson.part(place_after(passed));
        let is_goal = matches!(next, Some(Part::Goal(goal)) if goal.exercise.is_none());
        is_goal
            && (has_unseen_steps
                || !later.iter().any(|entry| matches!(entry.event, LessonEvent::Passed(_))))
    }

    /// Removes everything in the lesson after this position, because history branches here.
    pub fn forget_after(&mut self, position: u64) {
        let kept = self.log.partition_point(|entry| entry.position <= position).max(1);
        if kept < self.log.len() {
            self.log.truncate(kept);
            self.set_decision(None);
            self.replicates_until = None;
            self.work = None;
            self.waits_since = None;
        }
        self.session.forget_after(position);
        self.seen = self.seen.min(self.log.len());
        self.shown = self.shown.min(self.log.len());
        self.last_poll = None;
    }
}
