//! The playback: moves the cursor of the timeline, and does what follows each move. The lesson and the
//! console may apply new inputs, and the user gets feedback.
//!
//! Others can read its timeline, but only the playback changes it.

mod feedback;
mod highlights;
mod lesson;
mod play;
mod programs;
mod recompute;
mod recording;
mod run;
mod seek;
mod until;
mod view;

use std::sync::Arc;

use crate::base::entity::Entity;
use crate::base::names::Names;
use crate::base::traffic_class::Class;
use crate::caption;
use crate::events::filter::Filter;
use crate::events::step_index::Hop;
use crate::model::Pace;
use crate::stage::motion::{self, Flight};
use windtunnel_console::{Session, TRACES};
use windtunnel_engine::client::Note as ClientNote;
use windtunnel_engine::client::object::File;
use windtunnel_engine::kernel::{BranchId, EventId, EventKind, LoggedInput, Time};
use windtunnel_engine::world::{Input, Note, World};

use super::highlights::Highlights;
use super::lesson_runner::LessonRunner;
use super::timeline::Timeline;
use feedback::Feedback;
use recompute::Jump;
use recording::Recording;
use run::Run;
use seek::UndoEntry;
use until::AwaitedCondition;

#[cfg(test)]
pub(super) use feedback::ANNOUNCE_MS;
pub(super) use until::CONDITION_LIMIT;
pub(super) use view::Standstill;

/// The most operations of a console command that can begin at the same moment.
const AT_ONCE: u32 = 8;
/// The speed of the clock from which on a frame between two servers arrives within one picture.
const FAST_CLOCK: f64 = 0.1;

/// The playback's current activity.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Mode {
    /// Virtual time stands still.
    Paused,
    /// Playing by the clock.
    Clock,
    /// Running as fast as possible.
    Run(Run),
    /// Computing a forgotten stretch again, to jump there.
    Recompute,
    /// Recording moments for a lookahead.
    Lookahead,
    /// Showing highlights.
    Highlights,
}

/// Moves the current moment.
#[derive(Debug)]
pub(crate) struct Playback {
    timeline: Timeline,
    lesson: LessonRunner,
    /// The shown frames in flight; none if they must be computed again.
    flights: Option<Vec<Flight>>,
    feedback: Feedback,
    mode: Mode,
    pace: Pace,
    /// The highlights that were shown last.
    shown: Option<Highlights>,
    /// True if more highlights follow those.
    keeps_playing: bool,
    /// True if the routine of applications has captions.
    captions_routine: bool,
    /// True while the user goes from hop to hop: then their clicks are not played.
    is_stepping: bool,
    /// The branch whose end was run ahead last, and the furthest position of it that the user has seen.
    unseen: Option<(BranchId, u64)>,
    /// The position of the caption that was announced last …
    announced: Option<u64>,
    /// … and the screen time since then, in milliseconds.
    caption_ms: f64,
    /// The screen time since the last part was made while the clock runs, in milliseconds.
    recording_ms: f64,
    /// The time that the running clock shows. The world is behind while it waits for a worker.
    clock: Time,
    /// The condition that the current run waits for.
    awaited: Option<AwaitedCondition>,
    /// The next time at which the console must be polled, even if nothing happens until then.
    wake_at: Option<Time>,
    /// The moments of the latest events, until they become a part.
    recording: Option<Recording>,
    /// The jump that waits for a forgotten stretch.
    jump: Option<Box<Jump>>,
    undo: Vec<UndoEntry>,
    /// The position to which the last undo has led, and a sentence about the input that it took back.
    undone: Option<(u64, String)>,
}

impl Playback {
    pub(super) fn new(world: World) -> Self {
        Self::with_timeline(Timeline::new(world))
    }

    pub(super) fn with_timeline(timeline: Timeline) -> Self {
        Self {
            timeline,
            lesson: LessonRunner::default(),
            flights: None,
            feedback: Feedback::new(),
            mode: Mode::Paused,
            pace: Pace::default(),
            shown: None,
            keeps_playing: false,
            captions_routine: true,
            is_stepping: false,
            unseen: None,
            announced: None,
            caption_ms: 0.0,
            recording_ms: 0.0,
            clock: Time::ZERO,
            awaited: None,
            wake_at: None,
            recording: None,
            jump: None,
            undo: Vec::new(),
            undone: None,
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
        let is_fast = self.mode == Mode::Clock && factor >= FAST_CLOCK;
        is_fast.then(|| (self.timeline.world().now().0 as f64 / (factor * 1e8)) as u64)
    }

    /// Returns the shown frames in flight.
    pub(super) fn flights(&mut self) -> &[Flight] {
        let timeline = &self.timeline;
        self.flights.get_or_insert_with(|| motion::flights(timeline.world(), timeline.filter()))
    }

    /// Returns whether a shown frame is on its way and will arrive.
    pub(super) fn has_flights(&mut self) -> bool {
        self.flights().iter().any(|flight| flight.arrives < Time::MAX)
    }

    /// Makes the current branch that of a talk, or no branch.
    pub(super) fn set_talk(&mut self, talk: bool) {
        self.timeline.set_talk(talk);
    }

    /// Shows or hides a class of traffic.
    pub(super) fn show_class(&mut self, class: Class, shown: bool) {
        self.timeline.show_classes(&[class], shown);
        self.flights = None;
    }

    /// Shows all messages of Raft and all heartbeats, or only the usual ones if all are shown.
    pub(super) fn toggle_inner(&mut self) {
        let shows_all = !self.timeline.filter().shows_inner();
        let usual = Filter::for_clusters(self.timeline.world().topology().clusters.len());
        let (shown, hidden): (Vec<Class>, Vec<Class>) =
            Class::INNER.into_iter().partition(|class| shows_all || usual.shows(*class));
        self.timeline.show_classes(&shown, true);
        self.timeline.show_classes(&hidden, false);
        self.flights = None;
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
        let first = EventId(self.timeline.world().sim().trace().len());
        let before = self.timeline.cursor();
        let is_new = self.timeline.at_head();
        self.timeline.advance()?;
        self.flights = None;
        let position = self.timeline.world().position();
        let hop = self.timeline.hop().filter(|hop| hop.position == position);
        if is_new || self.mode == Mode::Lookahead {
            // Events that are not shown may have a story too: a message has reached a majority, or a
            // mirror is up to date.
            self.record(before, hop.unwrap_or_else(|| Hop::hidden(self.timeline.world(), first)));
        }
        self.poll_lesson();
        if concerns_console(self.timeline.world(), first) {
            self.poll_console();
        }
        Some(hop)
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
        let unseen = self.is_rest_unseen() && !self.timeline.is_on_talk();
        self.pause();
        if !self.lesson.accept_input(&self.timeline, unseen) {
            self.leave_lesson();
        }
        self.push_undo();
        if self.timeline.at_head() && !self.timeline.is_on_talk() {
            return;
        }
        if unseen {
            return self.cut();
        }
        let before = self.timeline.branch();
        self.timeline.fork();
        self.lesson.forget_later(&self.timeline, before);
    }

    /// Applies an input to the world, and records it.
    pub(super) fn apply_input(&mut self, input: Input) {
        let first = EventId(self.timeline.world().sim().trace().len());
        let hop = self.timeline.apply_input(input);
        self.flights = None;
        let step = hop.unwrap_or_else(|| Hop::hidden(self.timeline.world(), first));
        // A part begins after its action.
        self.record(self.timeline.cursor(), step);
    }

    /// Applies a recorded input at its time. It begins a part, unless it is the next request of a command,
    /// or the reply of a program.
    pub(super) fn replay_input(&mut self, logged: &LoggedInput<Input>) {
        let before = self.timeline.inputs().last().map(|before| &before.input);
        let has_same_caller = match (before, &logged.input) {
            (Some(Input::Call { client: one, .. }), Input::Call { client: other, .. }) => {
                one == other
            }
            _ => false,
        };
        let continues = has_same_caller && logged.at <= self.timeline.world().now();
        if !continues && !logged.input.is_reply() {
            self.flush_moments();
        }
        self.captions_routine = false;
        self.timeline.idle_until(logged.at);
        if self.timeline.is_on_talk() {
            self.echo(&logged.input);
        }
        self.apply_input(logged.input.clone());
    }

    /// Writes the equivalent command line of a click into the console, and returns it.
    pub(super) fn echo(&mut self, input: &Input) -> Option<String> {
        let (console, world) = self.timeline.console_mut();
        console.echo(input, world)
    }

    /// Returns the console of the current branch, and the world that it works on.
    pub(super) fn console_mut(&mut self) -> (&mut Session, &World) {
        self.timeline.console_mut()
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
        self.caption_ms += ms;
    }

    /// Ends the feedback whose time is over.
    pub(super) fn fade_feedback(&mut self) {
        self.feedback.fade();
    }

    /// Discards the events that were run ahead of this moment.
    fn cut(&mut self) {
        self.timeline.cut();
        self.lesson.forget_later(&self.timeline, self.timeline.branch());
        self.flights = None;
    }

    /// Announces the caption if it has changed; while the user goes from hop to hop, the exact sentence.
    pub(super) fn announce_caption(&mut self) {
        let hop = self.timeline.hop().filter(|_| self.is_stepping);
        let moment = self.current_moment();
        let position = hop.map(|hop| hop.position).or(moment.map(|moment| moment.cursor.position));
        if position == self.announced {
            return;
        }
        let text = match (hop, moment.and_then(|moment| moment.story.as_ref())) {
            (Some(hop), _) => caption::hop(Names::new(self.timeline.world()), &hop).text(),
            (None, Some(story)) => story.caption.text(),
            (None, None) if self.lesson.is_active() => String::new(),
            (None, None) => "The beginning.".to_owned(),
        };
        (self.announced, self.caption_ms) = (position, 0.0);
        self.feedback.announce(text);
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
