//! Takes one step or applies one input, and handles the consequences: the `Recorder` records the moment, and
//! the lesson and the console may apply new inputs.
//!
//! The [`Playback`] owns the timeline and everything that reacts to its cursor. It has no loop and knows
//! nothing of the runner's modes, which decide how many steps are taken, and when.

pub(super) mod action_state;
mod block;
mod controls;
mod drive;
mod flow_offers;
pub(super) mod flows;
mod programs;
mod queries;
pub(super) mod undo;

use std::cell::RefCell;
use std::sync::Arc;

use windtunnel_console::{Drive, Terminal};
use windtunnel_engine::client::Call;
use windtunnel_engine::kernel::{EventId, Time};
use windtunnel_engine::world::{Input, World};
use windtunnel_events::step_index::Hop;
use windtunnel_lesson::controls::{Controls, Values};
use windtunnel_lesson::{Lesson, Playthrough, Press};
use windtunnel_query::apps::busy::is_busy;

use crate::player::lessons::LessonRunner;
use crate::player::narration::feedback::Feedback;
use crate::player::narration::recorder::Recorder;
use crate::player::playground::presses::Presses;
use crate::player::policy::{BranchContent, Policy, Preferences, Situation};
use crate::player::timeline::moments::Moment;
use crate::player::timeline::presses::Failure;
use crate::player::timeline::{Cursor, Destination, Timeline};
use action_state::{ActionState, ForecastCache};
use flows::FlowSelector;
use undo::{UndoEntry, UndoStack};

/// A timeline, with everything that reacts when its cursor moves.
#[derive(Debug)]
pub struct Playback {
    pub(super) timeline: Timeline,
    pub(super) lesson: LessonRunner,
    pub(super) recorder: Recorder,
    pub(super) feedback: Feedback,
    pub(super) undo: UndoStack,
    pub(super) presses: Presses,
    /// The typed commands that ask or wait. They are the same on all branches.
    pub(super) terminal: Terminal,
    pub(super) preferences: Preferences,
    /// The playground, if one is played.
    pub(super) playground: Option<Arc<Lesson>>,
    /// The latest values of the sliders that decide what is shown; empty until the user has moved one.
    latest_choices: Values,
    /// The controls in which `latest_choices` were made. In a lesson, another block starts afresh.
    chosen_in: Option<Arc<Controls>>,
    /// True if the user has chosen in the past, to look at it differently. Until their next action,
    /// `latest_choices` then apply to every moment.
    has_chosen_in_past: bool,
    /// The flow that is shown of a world that is too large for the stage.
    pub(super) flows: FlowSelector,
    /// The latest forecast. It is in a `RefCell` because queries that take `&self` fill the cache.
    pub(super) forecast: RefCell<ForecastCache>,
    /// The next time at which the console must be polled, even if nothing happens until then. It is
    /// kept because asking the console runs its commands again, which is too slow for each step.
    wake_at: Option<Time>,
}

/// Reading.
impl Playback {
    pub(super) fn new(timeline: Timeline, lesson: LessonRunner) -> Self {
        Self {
            timeline,
            lesson,
            recorder: Recorder::default(),
            feedback: Feedback::default(),
            undo: UndoStack::default(),
            presses: Presses::default(),
            terminal: Terminal::default(),
            preferences: Preferences::default(),
            playground: None,
            latest_choices: Values::new(),
            chosen_in: None,
            has_chosen_in_past: false,
            flows: FlowSelector::default(),
            forecast: RefCell::default(),
            wake_at: None,
        }
    }

    /// Returns the world at the cursor.
    pub(super) fn world(&self) -> &World {
        self.timeline.world()
    }

    /// Returns the policy for the current branch.
    pub(super) fn policy(&self) -> Policy {
        let content = if self.is_in_lesson() {
            let is_design = self.lesson.is_designing(&self.timeline);
            if is_design { BranchContent::Design } else { BranchContent::Lesson }
        } else if self.lesson.watched_test(&self.timeline).is_some() {
            BranchContent::DesignTest
        } else if self.lesson.shows_test(&self.timeline) {
            BranchContent::LessonTest
        } else if self.timeline.is_on_presentation() {
            BranchContent::Presentation
        } else {
            BranchContent::FreePlay
        };
        Policy::new(Situation {
            content,
            is_playground: self.playground.is_some(),
            is_directed: self.captions().is_some(),
            is_following: self.timeline.is_following(),
            waiting_lines: self.terminal.waiting(),
            preferences: self.preferences,
        })
    }

    /// Begins a new slice of work.
    pub(super) fn begin_slice(&self) {
        self.world().meter().begin_slice();
    }

    /// Returns whether the slice and the memory have room for another step.
    pub(super) fn admits_more(&self) -> bool {
        self.timeline.world().meter().admits_more() && !self.is_out_of_memory()
    }

    /// Returns whether the next step would be a new one, for which there is no memory.
    pub(super) fn is_out_of_memory(&self) -> bool {
        self.timeline.at_head() && self.timeline.is_full()
    }

    /// Returns whether the current branch is that of a lesson.
    pub(super) fn is_in_lesson(&self) -> bool {
        self.lesson.is_on_branch(&self.timeline)
    }

    /// Returns the moment that the caption tells of.
    pub(super) fn current_moment(&self) -> Option<&Moment> {
        self.recorder.summary().or_else(|| self.lesson.current_moment(&self.timeline))
    }

    /// Returns the failure of the latest press, unless a later moment has been told.
    pub(super) fn current_failure(&self) -> Option<&Failure> {
        let failure = self.timeline.last_failure()?;
        let is_current =
            self.current_moment().is_none_or(|it| failure.follows(it) || failure.includes(it));
        is_current.then_some(failure)
    }

    /// Returns whether a typed command, a block or the press of a control has yet to end.
    pub(super) fn is_command_running(&self) -> bool {
        self.presses.is_running(&self.timeline)
            || self.is_playing_block()
            || self.timeline.console().is_running(self.timeline.world())
    }

    /// Returns whether no hop follows this moment, unless the user acts.
    pub(super) fn has_no_more_hops(&self) -> bool {
        self.timeline.later_hops().is_empty() && self.action_state() == ActionState::AtRest
    }

    /// Returns whether a command of the console waits for a later time.
    pub(super) fn is_console_asleep(&self) -> bool {
        self.wake_at.is_some_and(|at| at > self.world().now())
    }
}

/// Steps and inputs.
impl Playback {
    /// Applies an input to the world, and records it.
    pub(super) fn apply_input(&mut self, input: Input) {
        // With reduced motion, the ring of the last ack would otherwise stay in a region that has just died.
        if matches!(input, Input::Fault(_)) {
            self.feedback.clear_pulses();
        }
        let first = EventId(self.timeline.world().sim().trace().len());
        self.recorder.had_traffic = is_busy(self.timeline.world());
        let is_action = !input.is_reply();
        let hop = self.timeline.apply_input(input);
        if is_action {
            self.update_shown_flow();
        }
        self.look_at_captions(first);
        let step = hop.unwrap_or_else(|| Hop::hidden(self.timeline.world(), first));
        // A part begins after its action.
        self.record(self.timeline.cursor(), step);
    }

    /// Applies inputs in order.
    pub(super) fn apply_inputs(&mut self, inputs: Vec<Input>) {
        for input in inputs {
            self.apply_input(input);
        }
    }

    fn record(&mut self, before: Cursor, step: Hop) {
        let policy = self.policy();
        let shown = self.shown_names().cloned();
        let Self { recorder, timeline, lesson, .. } = self;
        recorder.record(timeline, lesson, policy, shown.as_ref(), before, step);
    }

    /// Marks the exercise as passed, if the lesson is waiting for it.
    pub(super) fn pass_exercise(&mut self) {
        if self.lesson.playthrough().is_some_and(Playthrough::waits_for_exercise) {
            self.lesson.do_task(self.timeline.world());
            self.poll_lesson();
        }
    }

    /// Marks the design task as done, if the lesson is waiting for it.
    pub(super) fn accept_design(&mut self) {
        self.lesson.accept_design(&self.timeline);
        self.poll_lesson();
    }

    /// Starts the press of a control, and applies its first inputs.
    pub(super) fn start_press(&mut self, press: Press) {
        if let Some(change) = press.change() {
            self.timeline.add_chart_mark(change);
        }
        self.presses.start(press, &self.timeline);
        self.poll_new_press();
    }

    /// Prepares the timed waits for steps from the cursor, which may have jumped or changed its branch. A
    /// step looks only at later wake times, so a wait that has ended by now is handled here.
    pub(super) fn resume_waits(&mut self) {
        if !self.timeline.at_head() {
            return;
        }
        let wake = self.wake_at.into_iter().chain(self.presses.wakes_at()).min();
        if wake.is_some_and(|at| at <= self.timeline.world().now()) {
            self.poll_console();
        }
        self.update_wake_time();
    }

    fn update_wake_time(&mut self) {
        self.wake_at = self.timeline.console().wakes_at(self.timeline.world());
    }

    /// Adds the recorded moments to the timeline as a new part, except during a lookahead. Must be called
    /// before the cursor leaves the end of its branch.
    pub(super) fn flush_moments(&mut self) {
        let telling = self.policy().telling;
        self.recorder.flush(&mut self.timeline, telling);
    }

    /// Notes which moment or hop the caption is about, so that its time on the screen is known.
    pub(super) fn note_caption(&mut self) {
        let hop = if self.policy().tells_hops() { self.timeline.hop() } else { None };
        let moment = self.current_moment().map(|moment| moment.cursor.position);
        self.feedback.note_caption(hop.map(|hop| hop.position).or(moment));
    }

    /// Shows what has happened at the moment to which the cursor has jumped.
    pub(super) fn show_arrival(&mut self) {
        self.feedback.clear_pulses();
        if let Some(hop) = self.timeline.exact_hop() {
            self.feedback.pulse(&self.timeline, hop);
        }
    }
}

/// Branches.
impl Playback {
    /// Prepares for an input of the user at the cursor. If the events after the cursor were run ahead and
    /// never shown, they are discarded. Otherwise they are kept, and the input goes on a new branch.
    pub(super) fn prepare_for_input(&mut self) {
        self.timeline.stop_following();
        self.latest_choices = self.choices().clone();
        // The rest of a presentation counts as seen, so that an experiment forks the branch instead of
        // cutting it.
        let is_rest_unseen =
            self.recorder.is_rest_unseen(&self.timeline) && !self.timeline.is_on_presentation();
        self.flush_moments();
        if !self.lesson.accept_input(&self.timeline, is_rest_unseen) {
            self.leave_lesson();
        }
        if self.timeline.at_head() && !self.timeline.is_on_presentation() {
            return self.undo.push(UndoEntry::here(&self.timeline));
        }
        let previous_branch = self.timeline.branch();
        if is_rest_unseen {
            self.undo.push(UndoEntry::here(&self.timeline));
            self.timeline.cut();
        } else {
            self.undo.push(UndoEntry::leaving(&self.timeline));
            self.timeline.fork();
        }
        self.presses.continue_on_fork(previous_branch, &self.timeline);
        self.lesson.forget_later(&self.timeline, previous_branch);
    }

    /// Goes back to a moment that is remembered, and discards the events after it.
    pub(super) fn discard_after(&mut self, cursor: Cursor) {
        self.timeline.go_to(self.timeline.branch(), Destination::Cursor(cursor));
        self.timeline.cut();
        self.lesson.forget_later(&self.timeline, self.timeline.branch());
    }

    /// Starts a branch beside the lesson's.
    pub(super) fn leave_lesson(&mut self) {
        self.undo.push(UndoEntry::leaving(&self.timeline));
        self.flush_moments();
        self.lesson.leave(&mut self.timeline);
    }

    /// Leaves the lesson's branch before time passes: its own time stands still while it waits for the
    /// reader.
    pub(super) fn leave_waiting_lesson(&mut self) {
        if self.lesson.waits_for_learner(&self.timeline) && self.timeline.at_head() {
            self.leave_lesson();
        }
    }

    /// Remembers this moment for undo, before the lesson takes another branch.
    pub(super) fn remember_lesson(&mut self) {
        let lesson = self.lesson.snapshot();
        self.undo.push(UndoEntry { lesson, ..UndoEntry::leaving(&self.timeline) });
    }

    /// Cancels the publishes of a burst that is under way. Otherwise they would resume as soon as the next
    /// command lets time pass.
    pub(super) fn end_burst(&mut self) {
        let timeline = &self.timeline;
        if !timeline.at_head() || timeline.is_full() || !self.policy().shows_work_live {
            return;
        }
        if let Some(input) = cancel_burst(self.world()) {
            self.prepare_for_input();
            self.apply_input(input);
            self.poll_console();
            self.flush_moments();
        }
    }
}

/// Returns the input that cancels the call of a burst, if one is under way.
fn cancel_burst(world: &World) -> Option<Input> {
    let burst = world.burst()?;
    let op = burst.call?.op;
    Some(Input::Call { client: world.name(burst.process).to_owned(), call: Call::Cancel { op } })
}

#[cfg(test)]
mod tests {
    use windtunnel_engine::kernel::Span;

    #[test]
    fn playback_is_not_at_rest_before_the_console_wakes() {
        let mut playback = crate::testing::open_playground("streams").playback;
        assert!(playback.is_at_rest());
        playback.wake_at = Some(playback.timeline.world().now() + Span::secs(2));
        assert!(!playback.is_at_rest());
    }
}
