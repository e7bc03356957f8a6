//! The hops of each branch: the steps whose traffic the filter shows, and the frames in flight between them.

use windtunnel_diagnosis::Facts;
use windtunnel_engine::client::Note as ClientNote;
use windtunnel_engine::kernel::BranchId;
use windtunnel_engine::world::{EventKind, Note};
use windtunnel_events::filter::Filter;
use windtunnel_events::step_index::{Hop, StepIndex};
use windtunnel_model::traffic_class::Class;
use windtunnel_stage::parts::motion::{self, Flight};

use super::Timeline;

impl Timeline {
    /// Returns the hops and visible events of the current branch.
    pub(crate) fn index(&self) -> &StepIndex {
        &self.branches[self.branch().0].index
    }

    /// Returns the facts of the current branch.
    pub(crate) fn facts(&self) -> &Facts {
        self.index().facts()
    }

    /// Returns the hops of the current branch.
    pub(crate) fn hops(&self) -> &[Hop] {
        self.index().hops()
    }

    /// Returns the known hops after the cursor.
    pub(crate) fn later_hops(&self) -> &[Hop] {
        self.hops().get(self.hop_number()..).unwrap_or_default()
    }

    /// Returns the number of the current hop: the number of hops up to the cursor.
    pub(crate) fn hop_number(&self) -> usize {
        self.index().hops_until(self.world().position())
    }

    /// Returns the current hop.
    pub(crate) fn hop(&self) -> Option<Hop> {
        self.hop_number().checked_sub(1).and_then(|n| self.hops().get(n)).copied()
    }

    /// Returns the current hop if the cursor is exactly at its position.
    pub(crate) fn exact_hop(&self) -> Option<Hop> {
        self.hop().filter(|hop| hop.position == self.world().position())
    }

    /// Returns whether an operation ends with a known hop.
    pub(crate) fn ends_an_operation(&self, hop: Hop) -> bool {
        hop.events(self.history.furthest_state_covering(hop.position)).any(|event| {
            matches!(&event.kind, EventKind::Note(Note::Client(ClientNote::OpEnded { .. })))
        })
    }

    /// Returns the shown frames in flight.
    pub(crate) fn flights(&mut self) -> &[Flight] {
        self.flights.get_or_insert_with(|| motion::flights(self.history.cursor(), &self.filter))
    }

    /// Returns whether a shown frame is on its way and will arrive.
    pub(crate) fn has_flights(&self) -> bool {
        let trace = self.world().sim().trace();
        let mut classes = self
            .world()
            .sim()
            .arriving()
            .filter_map(|sent| Class::from_event(trace, trace.get(sent)?));
        classes.any(|class| self.filter.shows(class))
    }

    /// Shows or hides classes of traffic.
    pub(crate) fn show_classes(&mut self, classes: &[Class], shown: bool) {
        let mut changed = false;
        for class in classes {
            changed |= self.filter.set(*class, shown);
        }
        if changed {
            self.filter_version += 1;
            self.refilter();
        }
    }

    /// Shows all messages of Raft and all heartbeats, or, if all are shown already, only those that are shown
    /// by default.
    pub(crate) fn toggle_inner(&mut self) {
        let shows_all = !self.filter.shows_inner();
        let usual = Filter::for_clusters(self.world().topology().clusters.len());
        let (shown, hidden): (Vec<Class>, Vec<Class>) =
            Class::INNER.into_iter().partition(|class| shows_all || usual.shows(*class));
        self.show_classes(&shown, true);
        self.show_classes(&hidden, false);
    }

    /// Records the cursor's position in the index of its branch.
    pub(super) fn record(&mut self) -> Option<Hop> {
        self.flights = None;
        let index = &mut self.branches[self.history.current().0].index;
        index.forget_until(self.history.known_from(self.history.current()).unwrap_or(0));
        index.record(self.history.cursor(), &self.filter)
    }

    /// Rebuilds the current branch's index if the filter has changed since it was made.
    pub(super) fn refilter(&mut self) {
        self.flights = None;
        self.forget();
        let state = &mut self.branches[self.history.current().0];
        if state.filtered.replace(self.filter_version) != Some(self.filter_version) {
            state.index.refilter(&self.history, &self.filter);
        }
    }

    /// Lets the indexes of all branches forget what history has forgotten.
    pub(super) fn forget(&mut self) {
        for (branch, state) in self.branches.iter_mut().enumerate() {
            state.index.forget_until(self.history.known_from(BranchId(branch)).unwrap_or(u64::MAX));
        }
    }
}
