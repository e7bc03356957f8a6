//! The presses of controls that are under way. Each runs its own commands in order, concurrently with the
//! other presses.

use std::ops::Range;

use windtunnel_captions::StoryRole;
use windtunnel_engine::kernel::{BranchId, EventId, ProcId, Time};
use windtunnel_engine::world::{Input, World};
use windtunnel_lesson::{Press, PressError};
use windtunnel_model::Caption;

use crate::player::timeline::Timeline;
use crate::player::timeline::moments::Moment;

/// The point of a branch at which a control was used.
#[derive(Debug, Clone, Copy)]
struct Start {
    position: u64,
    event: EventId,
}

impl Start {
    fn now(world: &World) -> Self {
        Self { position: world.position(), event: EventId(world.sim().trace().len()) }
    }
}

/// A press that was refused, or whose command has failed.
#[derive(Debug)]
pub(crate) struct Failure {
    /// The position at which the control was used.
    position: u64,
    /// The events from then until the failure.
    events: Range<EventId>,
    /// The caption, unless one of those events has a story about it.
    pub(crate) caption: Caption,
    /// The client's error; none if no command has run.
    pub(crate) error: Option<String>,
    /// The app that should have run the command, if it had no server.
    pub(crate) stranded_app: Option<ProcId>,
}

impl Failure {
    fn new(start: Start, refusal: &PressError, world: &World) -> Self {
        let app = refusal.client.as_deref().and_then(|name| world.process(name));
        Self {
            position: start.position,
            events: start.event..Start::now(world).event,
            caption: windtunnel_captions::failed_press(world, app, &refusal.why),
            error: app.map(|_| refusal.why.clone()),
            stranded_app: app.filter(|app| world.app_outage(*app).is_some()),
        }
    }

    /// Returns whether the press came after a moment.
    pub(crate) const fn follows(&self, moment: &Moment) -> bool {
        moment.cursor.position <= self.position
    }

    /// Returns whether a moment results from the press.
    pub(crate) fn includes(&self, moment: &Moment) -> bool {
        moment.origin.is_some_and(|origin| self.events.contains(&origin))
    }

    /// Returns whether a moment's story already says what came of the press.
    pub(crate) fn is_told_by(&self, moment: &Moment) -> bool {
        self.includes(moment)
            && !moment.is_harm()
            && (moment.is_fault() || moment.role() == StoryRole::Result)
    }

    /// Returns the first event after the failure.
    pub(crate) const fn end(&self) -> EventId {
        self.events.end
    }
}

/// The presses that have not ended, and the error of the last one.
#[derive(Debug, Default)]
pub(crate) struct Presses {
    /// The presses, the latest last.
    running: Vec<Press>,
    /// The branch at whose end they run.
    branch: Option<BranchId>,
    refusal: Option<PressError>,
    /// The time of the last press.
    last_at: Option<Time>,
    /// The start of the latest press, while that is running.
    latest: Option<Start>,
    /// The failure of the latest press. `refusal` may be that of an earlier one.
    failure: Option<Failure>,
}

impl Presses {
    /// Adds a press on the current branch.
    pub(crate) fn start(&mut self, press: Press, timeline: &Timeline) {
        self.forget_other_branch(timeline);
        self.branch = Some(timeline.branch());
        self.refusal = None;
        self.last_at = Some(timeline.world().now());
        self.latest = Some(Start::now(timeline.world()));
        self.failure = None;
        self.running.push(press);
    }

    /// Notes why a control has done nothing.
    pub(crate) fn refuse(&mut self, refusal: PressError, world: &World) {
        self.latest = None;
        self.failure = Some(Failure::new(Start::now(world), &refusal, world));
        self.refusal = Some(refusal);
    }

    /// Returns the reason why the last press did nothing, or failed.
    pub(crate) const fn refusal(&self) -> Option<&PressError> {
        self.refusal.as_ref()
    }

    /// Returns the failure of the latest use of a control.
    pub(crate) const fn failure(&self) -> Option<&Failure> {
        self.failure.as_ref()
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
        let count = self.running.len();
        for (index, press) in self.running.iter_mut().enumerate() {
            match press.poll(console, world) {
                Ok(due) => inputs = due,
                Err(refusal) => {
                    if let Some(start) = self.latest
                        && index + 1 == count
                        && refusal.control.is_some()
                    {
                        self.failure = Some(Failure::new(start, &refusal, world));
                    }
                    self.refusal = Some(refusal);
                }
            }
            if !inputs.is_empty() {
                break;
            }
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
        }
    }
}
