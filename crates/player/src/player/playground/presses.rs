//! The presses of controls that are under way. Each runs its own commands in order, concurrently with the
//! other presses.

use std::collections::{BTreeMap, VecDeque};

use windtunnel_engine::kernel::{BranchId, Time};
use windtunnel_engine::world::Input;
use windtunnel_lesson::controls::{Controls, Values};
use windtunnel_lesson::{Press, PressError};

use crate::player::timeline::presses::PressStart;
use crate::player::timeline::{Cursor, Timeline};

/// The most snapshots that are kept. Each press in one holds a world.
const MAX_SNAPSHOTS: usize = 200;

/// The presses that were running from one moment on.
#[derive(Debug)]
struct Snapshot {
    from: Cursor,
    running: Vec<Press>,
}

/// The presses that have not ended, and the error of the last one.
#[derive(Debug, Default)]
pub(crate) struct Presses {
    /// The presses, the latest last.
    running: Vec<Press>,
    /// Their earlier states, oldest first, so that a branch from the past can complete them.
    snapshots: VecDeque<Snapshot>,
    /// The branch at whose end they run.
    branch: Option<BranchId>,
    refusal: Option<PressError>,
    /// The time of the last press.
    last_at: Option<Time>,
    /// The start of the latest press, while that is running.
    latest: Option<PressStart>,
    /// The latest values of the controls that were used while they were busy, by their indices.
    postponed: BTreeMap<usize, Values>,
}

impl Presses {
    /// Adds a press on the current branch.
    pub(crate) fn start(&mut self, press: Press, timeline: &Timeline) {
        self.forget_other_branch(timeline);
        self.branch = Some(timeline.branch());
        self.refusal = None;
        self.last_at = Some(timeline.world().now());
        self.latest = Some(PressStart::now(timeline.world()));
        self.running.push(press);
    }

    /// Notes why a control has done nothing.
    pub(crate) fn refuse(&mut self, refusal: PressError, timeline: &mut Timeline) {
        self.latest = None;
        if timeline.at_head() {
            timeline.add_failure(PressStart::now(timeline.world()), &refusal);
        }
        self.refusal = Some(refusal);
    }

    /// Returns whether the control with this index conflicts with a press that is running.
    pub(crate) fn is_busy(&self, controls: &Controls, index: usize, timeline: &Timeline) -> bool {
        let conflicts =
            |it: &Press| it.conflicts_with(controls, index, timeline.console(), timeline.world());
        self.running_at_cursor(timeline).iter().any(conflicts)
    }

    /// Returns the presses that are running at the cursor, which may be in the past.
    pub(crate) fn running_at_cursor(&self, timeline: &Timeline) -> &[Press] {
        if self.branch != Some(timeline.branch()) {
            return &[];
        }
        if timeline.at_head() {
            return &self.running;
        }
        let snapshot = self.snapshots.iter().rfind(|it| it.from <= timeline.cursor());
        snapshot.map_or(&[], |it| &it.running)
    }

    /// Remembers the state of the presses, if they have applied inputs, or one has begun or ended.
    pub(crate) fn take_snapshot(&mut self, timeline: &Timeline, has_applied_inputs: bool) {
        let count_before = self.snapshots.back().map_or(0, |it| it.running.len());
        if !has_applied_inputs && count_before == self.running.len() {
            return;
        }
        if self.snapshots.len() == MAX_SNAPSHOTS {
            self.snapshots.pop_front();
        }
        self.snapshots
            .push_back(Snapshot { from: timeline.cursor(), running: self.running.clone() });
    }

    /// Continues on the new branch of a timeline what was running when that left the branch `before`.
    pub(crate) fn continue_on_fork(&mut self, before: BranchId, timeline: &Timeline) {
        let Self { mut snapshots, branch, .. } = std::mem::take(self);
        if branch == Some(before) {
            snapshots.retain(|it| it.from <= timeline.cursor());
            self.running = snapshots.back().map(|it| it.running.clone()).unwrap_or_default();
            self.snapshots = snapshots;
            self.branch = Some(timeline.branch());
        }
    }

    /// Ends the presses that wait for a condition which a use of this control could meet in their place.
    pub(crate) fn end_waits(&mut self, controls: &Controls, index: usize, timeline: &Timeline) {
        self.running.retain(|it| {
            !it.awaits_condition()
                || !it.conflicts_with(controls, index, timeline.console(), timeline.world())
        });
    }

    /// Keeps the values of a busy control, in place of any that it had before.
    pub(crate) fn postpone(&mut self, index: usize, values: Values) {
        self.postponed.insert(index, values);
    }

    /// Takes the index and the values of a postponed control that is no longer busy.
    pub(crate) fn take_postponed(
        &mut self,
        controls: &Controls,
        timeline: &Timeline,
    ) -> Option<(usize, Values)> {
        let mut indices = self.postponed.keys().copied();
        let index = indices.find(|index| !self.is_busy(controls, *index, timeline))?;
        self.postponed.remove_entry(&index)
    }

    /// Returns whether a control has yet to be used.
    pub(crate) fn has_postponed(&self) -> bool {
        !self.postponed.is_empty()
    }

    /// Returns the reason why the last press did nothing, or failed.
    pub(crate) const fn refusal(&self) -> Option<&PressError> {
        self.refusal.as_ref()
    }

    /// Takes the error of the last press if no control shows it, as for an offer.
    pub(crate) fn take_error_without_control(&mut self) -> Option<PressError> {
        self.refusal.take_if(|refusal| refusal.control.is_none())
    }

    /// Returns the time of the last press.
    pub(crate) const fn last_at(&self) -> Option<Time> {
        self.last_at
    }

    /// Forgets all presses, because the user has left the moment at which they ran.
    pub(crate) fn clear(&mut self) {
        *self = Self::default();
    }

    /// Returns whether a press has yet to end.
    pub(crate) fn is_running(&self, timeline: &Timeline) -> bool {
        !self.running.is_empty() && self.branch == Some(timeline.branch())
    }

    /// Returns whether a press has to be polled after every event.
    pub(crate) fn awaits_condition(&self) -> bool {
        self.running.iter().any(Press::awaits_condition)
    }

    /// Returns the earliest time for which a press waits.
    pub(crate) fn wakes_at(&self) -> Option<Time> {
        self.running.iter().filter_map(Press::wakes_at).min()
    }

    /// Returns the inputs of the next command that is due; none if there is none.
    pub(crate) fn poll(&mut self, timeline: &mut Timeline) -> Vec<Input> {
        self.forget_other_branch(timeline);
        let (console, world) = timeline.console_mut();
        let mut inputs = Vec::new();
        let mut failure = None;
        let count = self.running.len();
        for (index, press) in self.running.iter_mut().enumerate() {
            match press.poll(console, world) {
                Ok(due) => inputs = due,
                Err(refusal) => {
                    if index + 1 == count && refusal.control.is_some() {
                        failure = self.latest.map(|start| (start, refusal.clone()));
                    }
                    self.refusal = Some(refusal);
                }
            }
            if !inputs.is_empty() {
                break;
            }
        }
        if let Some((start, refusal)) = failure {
            timeline.add_failure(start, &refusal);
            // The chart must not show a value that the world has refused.
            timeline.remove_chart_mark();
        }
        if self.running.last().is_none_or(Press::is_over) {
            self.latest = None;
        }
        self.running.retain(|press| !press.is_over());
        inputs
    }

    fn forget_other_branch(&mut self, timeline: &Timeline) {
        if self.branch != Some(timeline.branch()) {
            self.running.clear();
            self.snapshots.clear();
            self.postponed.clear();
        }
    }
}
