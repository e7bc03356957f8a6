//! The timeline: all branches of history, each with its hops, console and films, and the current moment.

use crate::client::Note as ClientNote;
use crate::console::{LineHistory, Session};
use crate::kernel::{BranchId, EventKind, LoggedInput};
use crate::view::events::filter::Filter;
use crate::view::events::step_index::{Hop, Track};
use crate::world::{History, Input, KEYFRAME_INTERVAL, Note, World};

use super::film::{Cursor, Highlights};

/// The console's default client, for lines that name no other.
const CONSOLE: &str = "cli";

/// The player's state for a branch.
#[derive(Debug, Clone)]
pub(super) struct BranchState {
    pub(super) track: Track,
    pub(super) console: Session,
    pub(super) films: Vec<Highlights>,
}

impl BranchState {
    /// Creates the state of a branch with these hops and an empty console.
    pub(super) fn of(track: Track) -> Self {
        Self { track, console: Session::new(CONSOLE), films: Vec::new() }
    }

    /// Returns the state of a branch that leaves this one at a position.
    fn fork(&self, position: u64) -> Self {
        let mut fork = Self { track: self.track.fork(position), ..self.clone() };
        fork.console.forget_after(position);
        fork.films.retain(|film| film.to.position <= position);
        fork
    }
}

/// The branches of history, and the current moment on one of them.
#[derive(Debug)]
pub struct Timeline {
    pub(crate) history: History,
    /// The state of each branch.
    pub(super) strands: Vec<BranchState>,
    /// The lines typed before, on any branch.
    pub(super) lines: LineHistory,
    /// The classes of traffic that are shown, and count as hops.
    pub(super) filter: Filter,
    /// The index of the shown film of this branch.
    pub(super) shown: usize,
    /// The branch of a talk that was prepared. Its steps are the speaker's, not those of applications.
    pub(super) script: Option<BranchId>,
}

impl Timeline {
    pub(super) fn new(world: World) -> Self {
        Self {
            strands: vec![BranchState::of(Track::new(&world))],
            lines: LineHistory::default(),
            filter: Filter::for_clusters(world.topology().clusters.len()),
            history: History::new(world, KEYFRAME_INTERVAL),
            shown: 0,
            script: None,
        }
    }

    /// Returns the world at the current moment.
    pub fn world(&self) -> &World {
        self.history.cursor()
    }

    /// Makes the current branch that of a talk, or no branch.
    pub(super) fn set_script(&mut self, talk: bool) {
        self.script = talk.then(|| self.history.current());
    }

    /// Returns whether the current branch is that of a talk. It stays as it is, whatever the speaker does.
    pub(super) fn is_on_script(&self) -> bool {
        self.script == Some(self.history.current())
    }

    /// Returns whether the speaker has left the branch of the talk, to try something out.
    pub(super) fn is_off_script(&self) -> bool {
        self.script.is_some_and(|script| script != self.history.current())
    }

    /// Returns the current moment.
    pub(super) fn spot(&self) -> Cursor {
        Cursor { position: self.world().position(), at: self.world().now() }
    }

    /// Goes to a moment of this branch.
    pub(super) fn go_to(&mut self, spot: Cursor) {
        self.history.seek(spot.position);
        self.history.idle_until(spot.at);
    }

    /// Switches to another branch, at the same position if it has one.
    pub(super) fn switch(&mut self, branch: BranchId) {
        self.history.switch(branch);
        self.refilter();
    }

    /// Returns the state of the current branch.
    pub(super) fn strand(&self) -> &BranchState {
        // There is a strand for every branch; the first is always there.
        let current = self.history.current().0.min(self.strands.len() - 1);
        &self.strands[current]
    }

    pub(super) fn strand_mut(&mut self) -> Option<&mut BranchState> {
        self.strands.get_mut(self.history.current().0)
    }

    /// Gives the world an input, now. In the past that starts a new branch.
    pub(super) fn act(&mut self, input: Input) {
        let (before, position) = (self.history.current(), self.world().position());
        self.history.apply_input(input);
        self.copy_strand(before, position);
    }

    /// Starts a new branch at this moment.
    pub(super) fn fork(&mut self) {
        let (before, position) = (self.history.current(), self.world().position());
        self.history.fork();
        self.copy_strand(before, position);
    }

    /// Copies the state of the former branch if history has left it at this position.
    fn copy_strand(&mut self, before: BranchId, position: u64) {
        let after = self.history.current();
        if after != before
            && let Some(strand) = self.strands.get(before.0)
        {
            let fork = strand.fork(position);
            self.strands.truncate(after.0);
            self.strands.push(fork);
        }
    }

    /// Discards the events after this moment.
    pub(super) fn cut(&mut self) {
        let position = self.world().position();
        self.history.cut();
        if let Some(strand) = self.strand_mut() {
            *strand = strand.fork(position);
        }
    }

    /// Returns the inputs of the current branch.
    pub fn inputs(&self) -> &[LoggedInput<Input>] {
        let branch = self.history.branches().get(self.history.current().0);
        branch.map_or(&[], |branch| &branch.inputs)
    }

    /// Returns the hops of the current branch.
    pub fn hops(&self) -> &[Hop] {
        self.strand().track.hops()
    }

    /// Returns the number of the current hop: the number of hops up to the cursor.
    pub(super) fn hop_number(&self) -> usize {
        self.strand().track.hops_until(self.world().position())
    }

    /// Returns the current hop.
    pub(super) fn hop(&self) -> Option<Hop> {
        self.hop_number().checked_sub(1).and_then(|n| self.hops().get(n)).copied()
    }

    /// Records the cursor's position in the track of its branch.
    pub(super) fn record(&mut self) -> Option<Hop> {
        let current = self.history.current().0;
        let (world, filter) = (self.history.cursor(), &self.filter);
        self.strands.get_mut(current)?.track.record(world, filter, self.script.is_some())
    }

    /// Updates the current branch's track if the filter has changed since.
    pub(super) fn refilter(&mut self) {
        let current = self.history.current().0;
        let (head, filter) = (self.history.head(), &self.filter);
        if let Some(strand) = self.strands.get_mut(current) {
            strand.track.refilter(head, filter);
        }
    }

    /// Returns whether an operation ends with this hop.
    pub(super) fn ends_an_operation(&self, hop: Hop) -> bool {
        let trace = self.history.head().sim().trace();
        let mut events = trace.since(hop.first).take_while(|event| event.id < hop.end);
        events.any(|event| {
            matches!(&event.kind, EventKind::Note(Note::Client(ClientNote::OpEnded { .. })))
        })
    }

    /// Adds a film to those of this branch, and removes those that end after it begins.
    pub(super) fn keep(&mut self, film: Highlights) {
        let Some(strand) = self.strand_mut() else { return };
        strand.films.retain(|kept| kept.to.position <= film.from.position);
        strand.films.push(film);
        self.shown = strand.films.len() - 1;
    }

    /// Returns the films since a position that have moments, in order, with their numbers. In the others,
    /// time only passes. One that ends there, because its only moment was immediate, belongs to what was
    /// before.
    pub(super) fn films_since(
        &self,
        position: u64,
    ) -> impl DoubleEndedIterator<Item = (usize, &Highlights)> {
        let is_since = move |film: &Highlights| {
            film.has_moments() && film.from.position >= position && film.to.position > position
        };
        self.strand().films.iter().enumerate().filter(move |(_, film)| is_since(film))
    }

    /// Returns the shown film.
    pub(super) fn film_mut(&mut self) -> Option<&mut Highlights> {
        let shown = self.shown;
        self.strand_mut()?.films.get_mut(shown)
    }
}
