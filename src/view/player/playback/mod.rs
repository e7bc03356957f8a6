//! The playback: moves the cursor of the timeline, and does what follows each move. The lesson and the
//! console may apply new inputs, and the user gets feedback.
//!
//! Others can read its timeline, but only the playback changes it.

mod clock;
mod feedback;
mod folded;
mod highlights;
mod lesson;
mod play;
mod recompute;
mod run;
mod seek;
mod until;
mod view;

use std::sync::Arc;

use crate::client::Note as ClientNote;
use crate::client::object::File;
use crate::console::{Session, TRACES};
use crate::kernel::{EventId, EventKind, LoggedInput, Time};
use crate::view::base::entity::Entity;
use crate::view::base::names::Names;
use crate::view::base::traffic_class::Class;
use crate::view::caption;
use crate::view::events::step_index::Hop;
use crate::view::model::Pace;
use crate::view::stage::motion::Flight;
use crate::world::{Input, Note, World};

use super::highlights::Moment;
use super::lesson_runner::LessonRunner;
use super::timeline::Timeline;
use clock::Clock;
use feedback::Feedback;
use recompute::Jump;
use run::Run;
use seek::UndoEntry;
use until::AwaitedCondition;

#[cfg(test)]
pub(super) use feedback::ANNOUNCE_MS;
pub(super) use until::CONDITION_LIMIT;

/// The most operations of a console command that can begin at the same moment.
const AT_ONCE: u32 = 8;
/// The speed of the clock from which on a frame between two servers arrives within one picture.
const FAST_CLOCK: f64 = 0.1;

/// The playback's current activity.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Mode {
    /// Nothing.
    Paused,
    /// Playing.
    Play,
    /// Playing up to the next hop.
    Hop,
    /// Running as fast as possible.
    Run(Run),
    /// Computing a forgotten stretch again, to jump there.
    Recompute,
    /// Recording moments for a lookahead.
    Lookahead,
    /// Showing the highlights of the current branch that have this index.
    Highlights(usize),
}

/// Moves the current moment.
#[derive(Debug)]
pub(crate) struct Playback {
    timeline: Timeline,
    lesson: LessonRunner,
    clock: Clock,
    feedback: Feedback,
    mode: Mode,
    pace: Pace,
    /// True if it has stopped by itself, because nothing more happens.
    at_rest: bool,
    /// True while the user goes from step to step: then nothing else starts the clock.
    is_stepping: bool,
    /// The position of the action that started the clock, until the user stops it or steps.
    last_action: Option<u64>,
    /// The condition that the current run waits for.
    awaited: Option<AwaitedCondition>,
    /// The next time at which the console must be polled, even if nothing happens until then.
    wake_at: Option<Time>,
    /// The moments for the next highlights, during a lookahead.
    recording: Option<Vec<Moment>>,
    /// The jump that waits for a forgotten stretch.
    jump: Option<Box<Jump>>,
    undo: Vec<UndoEntry>,
}

impl Playback {
    pub(super) fn new(world: World) -> Self {
        Self::with_timeline(Timeline::new(world))
    }

    pub(super) fn with_timeline(timeline: Timeline) -> Self {
        Self {
            timeline,
            lesson: LessonRunner::default(),
            clock: Clock::default(),
            feedback: Feedback::new(),
            mode: Mode::Paused,
            pace: Pace::default(),
            at_rest: false,
            is_stepping: false,
            last_action: None,
            awaited: None,
            wake_at: None,
            recording: None,
            jump: None,
            undo: Vec::new(),
        }
    }

    pub(super) const fn timeline(&self) -> &Timeline {
        &self.timeline
    }

    pub(super) const fn feedback(&self) -> &Feedback {
        &self.feedback
    }

    pub(super) const fn mode(&self) -> Mode {
        self.mode
    }

    /// Returns the number of the tenth of a second of screen time that the clock is in, while it runs too
    /// fast to follow each step by eye.
    pub(super) fn clock_slice(&self) -> Option<u64> {
        let Pace::Clock { factor } = self.pace else { return None };
        let is_fast = self.mode == Mode::Play && factor >= FAST_CLOCK;
        is_fast.then(|| (self.timeline.world().now().0 as f64 / (factor * 1e8)) as u64)
    }

    /// Returns the shown frames in flight.
    pub(super) fn flights(&mut self) -> &[Flight] {
        self.clock.flights(&self.timeline)
    }

    /// Returns whether a shown frame is on its way and will arrive.
    pub(super) fn has_flights(&mut self) -> bool {
        self.clock.next_flight(&self.timeline).is_some()
    }

    /// Makes the current branch that of a talk, or no branch.
    pub(super) fn set_talk(&mut self, talk: bool) {
        self.timeline.set_talk(talk);
    }

    /// Shows or hides classes of traffic.
    pub(super) fn show_classes(&mut self, classes: &[Class], shown: bool) {
        if self.timeline.show_classes(classes, shown) {
            self.clock.forget_flights();
            self.at_rest = false;
        }
    }

    /// Records that the user selected something: a task may be about it, and the console follows a client.
    pub(super) fn record_selection(&mut self, entity: &Entity) {
        self.lesson.record_selection(&self.timeline, entity);
        if let Entity::App(process) = entity {
            self.timeline.set_console_client(self.timeline.world().name(*process).to_owned());
        }
    }

    /// Advances by one position. Returns the hop there, if it is one; the outer option is none if nothing
    /// is left to do.
    pub(super) fn advance(&mut self) -> Option<Option<Hop>> {
        let events = self.timeline.world().sim().trace().len();
        let new = self.timeline.advance()?;
        self.clock.forget_flights();
        // Events that are not shown may have a story too: a message has reached a majority, or a mirror
        // is up to date.
        if self.recording.is_some()
            && let Some(hop) = new.or_else(|| self.timeline.index().newest(self.timeline.world()))
        {
            self.record_moment(hop);
        }
        let position = self.timeline.world().position();
        self.poll_lesson();
        if concerns_console(self.timeline.world(), EventId(events)) {
            self.poll_console();
        }
        Some(new.or_else(|| self.timeline.hop().filter(|hop| hop.position == position)))
    }

    /// Advances to the next event, or to the next time at which the lesson or the console must be polled.
    /// Returns false if there is neither.
    pub(super) fn advance_or_wake(&mut self) -> bool {
        let world = self.timeline.world();
        let times = [self.lesson.wakes_at(&self.timeline), self.timeline.console().wakes_at(world)];
        let wake = times.into_iter().flatten().filter(|at| *at > world.now()).min();
        if self.timeline.next_at().is_some_and(|next| wake.is_none_or(|wake| next <= wake)) {
            return self.advance().is_some();
        }
        let Some(wake) = wake else { return false };
        self.timeline.idle_until(wake);
        self.poll_lesson();
        self.poll_console();
        true
    }

    /// Prepares for an input of the user at this moment. It replaces events that were run ahead and not
    /// shown yet; events that were shown are kept as another branch.
    pub(super) fn prepare_for_input(&mut self) {
        // A talk is kept, whatever is tried out beside it.
        let unseen = self.shows_highlights() && self.timeline.talk().is_none();
        if !self.lesson.accept_input(&self.timeline, unseen) {
            self.leave_lesson();
        }
        self.push_undo();
        if self.timeline.at_head() && !self.timeline.is_on_talk() {
            return;
        }
        if unseen {
            self.pause();
            return self.cut();
        }
        let before = self.timeline.branch();
        self.timeline.fork();
        self.lesson.forget_later(&self.timeline, before);
    }

    /// Applies an input to the world, and shows it.
    pub(super) fn apply_input(&mut self, input: Input) {
        let hop = self.timeline.apply_input(input);
        self.reset_clock();
        match hop {
            Some(hop) if self.recording.is_some() => self.record_moment(hop),
            Some(hop) => self.show_hop(hop),
            None => {}
        }
    }

    /// Applies a recorded input at its time, without showing it.
    pub(super) fn replay_input(&mut self, logged: &LoggedInput<Input>) {
        self.timeline.idle_until(logged.at);
        self.timeline.apply_input(logged.input.clone());
    }

    /// Writes the equivalent command line of a click into the console, and returns it.
    pub(super) fn echo(&mut self, input: &Input) -> Option<String> {
        let (console, world) = self.timeline.console_mut();
        console.echo(input, world)
    }

    /// Replaces the console of the current branch.
    pub(super) fn set_console(&mut self, console: Session) {
        *self.timeline.console_mut().0 = console;
    }

    /// Gives the console a file that its lines can name.
    pub(super) fn add_file(&mut self, file: &Arc<File>) {
        self.timeline.add_file(file);
    }

    /// Applies the next inputs of the console's running commands.
    pub(super) fn poll_console(&mut self) {
        if !self.timeline.at_head() {
            return;
        }
        // An operation may end at once, or go on while the next one begins.
        for _ in 0..AT_ONCE {
            let (console, world) = self.timeline.console_mut();
            let inputs = console.poll(world);
            self.wake_at = console.wakes_at(world);
            if inputs.is_empty() {
                return;
            }
            for input in inputs {
                self.apply_input(input);
            }
        }
    }

    /// Polls the console if the time that it waits for has come.
    pub(super) fn wake_console(&mut self) {
        if self.wake_at.is_some_and(|at| at <= self.timeline.world().now()) {
            self.poll_console();
        }
    }

    /// Lets screen time pass for the feedback.
    pub(super) fn pass_screen_time(&mut self, ms: f64) {
        self.feedback.pass(ms);
    }

    /// Ends the feedback whose time is over.
    pub(super) fn fade_feedback(&mut self) {
        self.feedback.fade();
    }

    /// Discards the events that were run ahead of this moment.
    fn cut(&mut self) {
        self.timeline.cut();
        self.lesson.forget_later(&self.timeline, self.timeline.branch());
        self.reset_clock();
    }

    /// Resets everything that was computed for the cursor's former position.
    fn reset_clock(&mut self) {
        self.clock = Clock::default();
        self.at_rest = false;
    }

    /// Shows and announces a hop.
    fn show_hop(&mut self, hop: Hop) {
        self.feedback.pulse(&self.timeline, hop);
        self.announce_hop(hop);
    }

    /// Announces the sentence of a hop; in a lesson, only the story of its moment, if it has one.
    fn announce_hop(&mut self, hop: Hop) {
        let text = if self.lesson.tells_story() {
            let highlights = self.lesson_highlights();
            let highlights = highlights.filter(|one| one.positions().any(|p| p == hop.position));
            highlights.and_then(|one| one.story_at(hop.position)).map(|story| story.caption.text())
        } else {
            Some(caption::hop(Names::new(self.timeline.world()), &hop).text())
        };
        self.feedback.announce(text.unwrap_or_default());
    }
}

/// Returns whether something that a console command may wait for is among the events since this one.
fn concerns_console(world: &World, first: EventId) -> bool {
    world.sim().trace().since(first).any(|event| match &event.kind {
        EventKind::Note(Note::Client(ClientNote::OpEnded { .. })) => true,
        EventKind::Note(Note::Client(ClientNote::Received { subject, .. })) => {
            subject.starts_with(TRACES)
        }
        _ => false,
    })
}

#[cfg(test)]
mod tests;
