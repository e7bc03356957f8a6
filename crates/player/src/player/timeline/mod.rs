//! All branches of history, each with its hops, console, moments and presses, and the cursor. The
//! [`Timeline`] owns them.
//!
//! It knows nothing of lessons that are being played, of modes or of screen time.

mod hops;
mod journeys;
pub(super) mod moments;
pub(super) mod presses;
mod recompute;
mod samples;
pub(super) mod scale;
pub(super) mod track;
pub(super) mod transcript;
mod turns;

use std::sync::Arc;

use windtunnel_console::{Session, SessionSettings};
use windtunnel_engine::client::object::File;
use windtunnel_engine::kernel::{BranchId, LoggedInput, ProcId, Time};
use windtunnel_engine::world::{
    Gate, Growth, History, Input, KEYFRAME_INTERVAL, Role, Workers, World,
};
use windtunnel_events::filter::Filter;
use windtunnel_events::step_index::{Hop, StepIndex};
use windtunnel_lesson::chart::Chart;
use windtunnel_model::traffic_class::Class;
use windtunnel_query::Entity;
use windtunnel_query::focus::in_use::in_use;
use windtunnel_stage::parts::motion::Flight;

use moments::Moments;
use presses::PressLog;
use transcript::TranscriptEntry;

pub(super) use moments::Cursor;
pub(super) use recompute::{Destination, Recompute};

/// The console's default client, for lines that name no other.
const DEFAULT_CONSOLE_CLIENT: &str = "cli";

/// A position that stands for the end of any branch, because going to a position stops at the end.
pub(super) const END_OF_BRANCH: u64 = u64::MAX;

/// The player's state for a branch.
#[derive(Debug, Clone)]
struct BranchState {
    index: StepIndex,
    /// The version of the filter with which the index was made, if it is known.
    filtered: Option<u64>,
    console: Session,
    restored_transcript: Vec<TranscriptEntry>,
    moments: Moments,
    presses: PressLog,
    samples: samples::Samples,
    /// The latest time from which the cursor has gone back. It may lie after the last event.
    left_at: Time,
    /// The memory that it shares with the branch that it has left, in bytes.
    shared_memory: u64,
    /// The time at which it left its parent branch.
    forked_at: Time,
    /// The positions of the inputs that came after all steps of their instant, in order.
    untied_inputs: Vec<u64>,
}

impl BranchState {
    /// Creates the state of a branch with these hops and an empty console.
    fn new(index: StepIndex) -> Self {
        let console = Session::new(DEFAULT_CONSOLE_CLIENT);
        Self {
            index,
            filtered: None,
            console,
            restored_transcript: Vec::new(),
            moments: Moments::default(),
            presses: PressLog::default(),
            samples: samples::Samples::default(),
            left_at: Time::default(),
            shared_memory: 0,
            forked_at: Time::default(),
            untied_inputs: Vec::new(),
        }
    }

    /// Returns the state of a branch that leaves this one at a place, after these inputs.
    fn fork(&self, end: Cursor, inputs: &[LoggedInput<Input>]) -> Self {
        let position = end.position;
        let mut fork = Self { index: self.index.fork(position), left_at: end.at, ..self.clone() };
        fork.console.forget_after(position);
        transcript::truncate(&mut fork.restored_transcript, inputs);
        fork.restored_transcript.retain(|entry| entry.printed_by <= Some(end.at));
        fork.moments.truncate(end);
        fork.presses.truncate(end);
        fork.samples.truncate(end);
        fork.untied_inputs.retain(|input| *input < position);
        fork
    }

    fn restore_console(&mut self, settings: &SessionSettings, files: &[Arc<File>], world: &World) {
        self.console.restore_settings(settings.clone(), world);
        for file in files {
            self.console.add_file(Arc::clone(file));
        }
    }
}

/// The branches of history, and the current moment on one of them.
#[derive(Debug)]
pub(crate) struct Timeline {
    history: History,
    /// The state of each branch of `history`, in the same order.
    branches: Vec<BranchState>,
    /// The classes of traffic that are shown, and count as hops.
    filter: Filter,
    /// The number of changes of the filter.
    filter_version: u64,
    /// The branch of a presentation that was prepared.
    presentation: Option<BranchId>,
    /// The workers of the programs. While a turn is due, the end of a branch does not move.
    workers: Workers,
    /// The shown frames in flight; none if they must be computed again.
    flights: Option<Vec<Flight>>,
    /// The message that is followed, until the branch changes.
    followed: Option<journeys::Followed>,
    /// The chart whose value is sampled as time passes.
    chart: Option<Arc<Chart>>,
}

/// Reading.
impl Timeline {
    pub(super) fn new(world: World) -> Self {
        Self::with_interval(world, KEYFRAME_INTERVAL)
    }

    /// Creates a timeline with a keyframe after each `interval` of effort. With a shorter interval, it
    /// forgets old events sooner.
    pub(super) fn with_interval(world: World, interval: u64) -> Self {
        Self {
            branches: vec![BranchState::new(StepIndex::new(&world))],
            filter: Filter::for_clusters(world.topology().clusters.len()),
            filter_version: 0,
            history: History::new(world, interval),
            presentation: None,
            workers: Workers::default(),
            flights: None,
            followed: None,
            chart: None,
        }
    }

    /// Returns a timeline with only the current branch up to its end, without its console and its presses.
    /// It shares the worlds of this one. Returns `None` if the end would have to be computed again.
    pub(super) fn copy_branch(&self) -> Option<Self> {
        let end = Destination::Position(self.end().position);
        if !self.remembers(end) {
            return None;
        }
        let BranchState { index, filtered, moments, samples, untied_inputs, .. } =
            self.branches[self.branch().0].clone();
        let state =
            BranchState { filtered, moments, samples, untied_inputs, ..BranchState::new(index) };
        let mut copy = Self {
            history: self.history.with_only_current_branch(),
            branches: vec![state],
            filter: self.filter.clone(),
            filter_version: self.filter_version,
            ..Self::new(self.history.start().clone())
        };
        copy.go_to(BranchId(0), end);
        copy.cut();
        Some(copy)
    }

    pub(super) const fn history(&self) -> &History {
        &self.history
    }

    /// Returns the world at the current moment.
    pub(super) fn world(&self) -> &World {
        self.history.cursor()
    }

    /// Returns the current moment.
    pub(super) fn cursor(&self) -> Cursor {
        Cursor { position: self.world().position(), at: self.world().now() }
    }

    /// Returns the furthest moment of the current branch.
    pub(super) fn end(&self) -> Cursor {
        let head = self.history.head();
        Cursor { position: head.position(), at: head.now() }
    }

    /// Returns the latest time that the current branch has reached, wherever the cursor is now.
    pub(super) fn furthest_time(&self) -> Time {
        self.end().at.max(self.branches[self.branch().0].left_at)
    }

    /// Returns whether the user has seen a later moment of this branch, even if no event lies in between.
    pub(super) fn is_in_past(&self) -> bool {
        !self.at_head() || self.world().now() < self.furthest_time()
    }

    /// Returns whether there is no memory to go on from here: for this run, or for all branches together.
    pub(super) fn is_full(&self) -> bool {
        let branches = self.history.branches().iter().zip(&self.branches).enumerate();
        let others = branches.filter(|(n, _)| BranchId(*n) != self.branch());
        let others =
            others.map(|(_, (it, state))| it.head().memory().saturating_sub(state.shared_memory));
        let own = self.world().memory();
        own > World::MAX_MEMORY || own + others.sum::<u64>() > World::MAX_MEMORY * 2
    }

    /// Returns the current branch.
    pub(super) fn branch(&self) -> BranchId {
        self.history.current()
    }

    /// Returns whether the cursor is at the end of its branch.
    pub(super) fn at_head(&self) -> bool {
        self.history.at_head()
    }

    pub(super) const fn filter(&self) -> &Filter {
        &self.filter
    }

    /// Returns a number that grows whenever the filter changes.
    pub(super) const fn filter_version(&self) -> u64 {
        self.filter_version
    }

    /// Returns the inputs of the current branch.
    pub(super) fn inputs(&self) -> &[LoggedInput<Input>] {
        &self.history.branches()[self.branch().0].inputs
    }

    /// Returns the inputs of the current branch that lead to a position.
    pub(super) fn inputs_before(&self, position: u64) -> &[LoggedInput<Input>] {
        &self.inputs()[..self.inputs().partition_point(|logged| logged.position < position)]
    }

    /// Returns the positions of a branch's inputs that came after all steps of their instant.
    pub(super) fn untied_inputs(&self, branch: BranchId) -> &[u64] {
        self.branches.get(branch.0).map_or(&[], |state| &state.untied_inputs)
    }

    /// Returns the branch that a branch has left, and the moment at which it did.
    pub(super) fn parent_of(&self, branch: BranchId) -> Option<(BranchId, Cursor)> {
        let (parent, position) = self.history.branches().get(branch.0)?.parent?;
        Some((parent, Cursor { position, at: self.branches.get(branch.0)?.forked_at }))
    }

    /// Returns the last input of the current branch that is not a worker's reply.
    pub(super) fn last_action(&self) -> Option<&Input> {
        self.inputs().iter().map(|logged| &logged.input).rfind(|input| !input.is_reply())
    }

    /// Returns the things that the user's program or command works with while a caption names these.
    pub(super) fn in_use(&self, in_caption: &[Entity]) -> Vec<Entity> {
        let world = self.world();
        let actor = self.actor();
        let is_at_work = match actor.and_then(|actor| world.program(actor)) {
            Some(program) => program.is_running(),
            None => self.console().is_running(world),
        };
        in_use(world, in_caption, actor, is_at_work)
    }

    /// Returns the application that got the last input.
    pub(super) fn actor(&self) -> Option<ProcId> {
        match self.last_action()? {
            Input::Call { client, .. } | Input::Program { client, .. } => {
                self.world().process(client)
            }
            _ => None,
        }
    }

    /// Returns the number of programs whose code the user has allowed to run.
    pub(super) fn approved_programs(&self) -> usize {
        self.world().programs().filter(|(.., program)| self.workers.may_run(program)).count()
    }

    /// Returns the console of the current branch.
    pub(super) fn console(&self) -> &Session {
        &self.branches[self.branch().0].console
    }

    /// Returns the moments of the current branch.
    pub(super) fn moments(&self) -> &Moments {
        &self.branches[self.branch().0].moments
    }

    /// Returns the branch of the presentation, if there is one.
    pub(super) const fn presentation(&self) -> Option<BranchId> {
        self.presentation
    }

    /// Returns whether the current branch is that of a presentation. It stays as it is, whatever the speaker
    /// does.
    pub(super) fn is_on_presentation(&self) -> bool {
        self.presentation == Some(self.branch())
    }

    /// Returns whether the speaker has left the branch of the presentation, to try something out.
    pub(super) fn is_off_presentation(&self) -> bool {
        self.presentation.is_some_and(|presentation| presentation != self.branch())
    }
}

/// Moving the cursor, and changing branches.
impl Timeline {
    /// Returns the time of the next event, turn or recorded input.
    pub(super) fn next_at(&mut self) -> Option<Time> {
        if self.is_turn_due() { Some(self.world().now()) } else { self.history.next_at() }
    }

    /// Advances by one position. Returns false if nothing is left to do, or a worker has to reply first.
    pub(super) fn advance(&mut self) -> bool {
        let gate = self.gate();
        if gate == Gate::Open {
            self.sample_until_next();
        }
        match gate {
            Gate::Open if self.history.forward() => self.record(),
            Gate::Answered(input) => self.apply_input(input),
            Gate::Open | Gate::Closed => return false,
        };
        true
    }

    /// See [`History::set_skips_keyframes`].
    pub(super) fn set_skips_keyframes(&mut self, skips: bool) {
        self.history.set_skips_keyframes(skips);
    }

    /// Lets time pass up to `at`, but not beyond the next event or turn.
    pub(super) fn idle_until(&mut self, at: Time) {
        if !self.is_turn_due() {
            self.sample_until(at);
            self.history.idle_until(at);
        }
    }

    /// Goes to a moment that a branch remembers, at most to its end. That takes the steps since a keyframe.
    pub(super) fn go_to(&mut self, branch: BranchId, destination: Destination) {
        if branch != self.branch() {
            self.followed = None;
        }
        self.state_mut().left_at = self.furthest_time();
        let index = &self.branches[branch.0].index;
        let position = match destination {
            Destination::Position(position) | Destination::Cursor(Cursor { position, .. }) => {
                position
            }
            Destination::Event(event) => index.position_of(event),
            Destination::Time(_) => self.world().position(),
        };
        let is_there = branch == self.branch() && destination == Destination::Cursor(self.cursor());
        let is_forward = branch == self.branch() && position > self.world().position();
        if is_there {
            return;
        }
        match destination {
            Destination::Time(at) => self.history.seek_time(at),
            _ if is_forward => self.history.seek(position),
            // Unlike `seek`, `switch_at` also takes back the time that has passed at this position.
            _ => _ = self.history.switch_at(branch, position),
        }
        if let Destination::Cursor(cursor) = destination {
            self.history.idle_until(cursor.at);
        }
        self.refilter();
    }

    /// Applies an input to the world, now, and returns its hop. In the past that starts a new branch.
    pub(super) fn apply_input(&mut self, input: Input) -> Option<Hop> {
        let has_one_cluster = self.world().topology().clusters.len() == 1;
        if has_one_cluster
            && matches!(input, Input::Grow(Growth::AddRegion { .. }))
            && !self.filter.shows_inner()
        {
            // Raft's traffic would drown out the rest, so hide it, as in a world that begins with several
            // clusters.
            self.show_classes(&Class::INNER, false);
        }
        let before = self.branch();
        let left = self.cursor();
        let memory = self.world().memory();
        // In the past, `next_at` may be that of a recorded input, which says nothing of the steps before it.
        let is_untied = self.at_head() && self.history.next_at() != Some(left.at);
        self.history.apply_input(input);
        self.copy_state(before, left, memory);
        if is_untied {
            self.state_mut().untied_inputs.push(left.position);
        }
        // More time may have passed at this position before the user went back to it.
        self.state_mut().samples.forget_values_after(left.at);
        self.state_mut().left_at = left.at;
        self.record()
    }

    /// Starts a new branch at this moment.
    pub(super) fn fork(&mut self) {
        let before = self.branch();
        let left = self.cursor();
        self.history.fork();
        self.copy_state(before, left, self.world().memory());
    }

    /// Adds the branch of another history with the same beginning. The cursor stays where it is.
    pub(super) fn adopt(&mut self, other: &History, index: StepIndex) -> BranchId {
        self.branches.push(BranchState::new(index));
        self.history.adopt(other)
    }

    /// Discards the events after this moment.
    pub(super) fn cut(&mut self) {
        let end = self.cursor();
        self.history.cut();
        *self.state_mut() = self.branches[self.branch().0].fork(end, self.inputs());
    }

    /// Marks the current branch as a prepared presentation, or removes the mark.
    pub(super) fn set_presentation(&mut self, is_presented: bool) {
        self.presentation = is_presented.then(|| self.branch());
    }

    pub(super) fn moments_mut(&mut self) -> &mut Moments {
        &mut self.state_mut().moments
    }

    /// Returns the console of the current branch, and the world that it works on.
    pub(super) fn console_mut(&mut self) -> (&mut Session, &World) {
        (&mut self.branches[self.history.current().0].console, self.history.cursor())
    }

    /// Makes a client the console's default for later lines, if it has the console role.
    pub(super) fn set_console_client(&mut self, name: String) {
        let (console, world) = self.console_mut();
        let mut clients = world.topology().clients.iter();
        if clients.any(|spec| spec.name == name && spec.role == Role::Console) {
            console.set_client(name);
        }
    }

    /// Gives the consoles of all branches a file from the user's disk, which their lines can name.
    pub(super) fn add_file(&mut self, file: &Arc<File>) {
        for branch in &mut self.branches {
            branch.console.add_dropped_file(Arc::clone(file));
        }
    }

    /// Tells the consoles of all branches that a file has come from the user's disk.
    pub(super) fn note_own_file(&mut self, name: &str) {
        for branch in &mut self.branches {
            branch.console.note_own_file(name);
        }
    }

    /// Gives the consoles of all branches these settings and files.
    pub(super) fn restore_consoles(&mut self, settings: &SessionSettings, files: &[Arc<File>]) {
        for branch in &mut self.branches {
            branch.restore_console(settings, files, self.history.head());
        }
    }

    /// Gives the console of the branch `to` the settings and files that the branch `from` has.
    pub(super) fn copy_console_settings(&mut self, from: BranchId, to: BranchId) {
        let console = &self.branches[from.0].console;
        let (settings, files) = (console.settings(), Vec::from_iter(console.files().cloned()));
        self.branches[to.0].restore_console(&settings, &files, self.history.head());
    }

    fn state_mut(&mut self) -> &mut BranchState {
        &mut self.branches[self.history.current().0]
    }

    /// If history has just forked from the branch `before` at `left`, copies that branch's state for the new
    /// one.
    fn copy_state(&mut self, before: BranchId, left: Cursor, shared_memory: u64) {
        if self.branch() != before {
            let fork = self.branches[before.0].fork(left, self.inputs_before(left.position));
            self.branches.push(BranchState { shared_memory, forked_at: left.at, ..fork });
            self.forget();
        }
    }
}

#[cfg(test)]
mod tests {
    use windtunnel_engine::world::faults::CRASH;
    use windtunnel_menus::buttons;
    use windtunnel_testing::worlds::one_order;

    use super::*;

    /// Returns a timeline on which a message was published and acknowledged.
    fn published() -> Timeline {
        let world = World::new(one_order()).unwrap();
        let publish = buttons::publish(&world, world.process("checkout").unwrap()).unwrap();
        let mut timeline = Timeline::new(world);
        timeline.apply_input(publish);
        while timeline.world().open_ops() > 0 {
            assert!(timeline.advance());
        }
        timeline
    }

    #[test]
    fn an_input_in_the_past_starts_a_branch_with_the_hops_before_it() {
        let mut timeline = published();
        let old = timeline.hops().to_vec();
        timeline.go_to(BranchId(0), Destination::Position(old[1].position));
        let crash = timeline.apply_input(CRASH.at("us-east/n3")).unwrap();
        assert_eq!(
            (timeline.branch(), timeline.hops()),
            (BranchId(1), &[old[0], old[1], crash][..])
        );
        timeline.go_to(BranchId(0), Destination::Position(END_OF_BRANCH));
        assert_eq!(timeline.hops(), old);
    }

    #[test]
    fn a_filter_applies_to_other_branches_too() {
        let mut timeline = published();
        let hops = timeline.hops().len();
        timeline.fork();
        timeline.show_classes(&Class::INNER, false);
        timeline.go_to(BranchId(0), Destination::Position(END_OF_BRANCH));
        assert!(timeline.hops().len() < hops);
    }
}
