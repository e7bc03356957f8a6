//! Decides whether an action is over. Every mode asks [`Playback::action_state`], and so does the view.
//!
//! The answer comes from a forecast, which is kept for as long as the world gets no input.

use std::task::Poll;

use windtunnel_engine::kernel::{BranchId, EventKind, LoggedInput, Span};
use windtunnel_engine::world::Input;
use windtunnel_engine::world::forecast::Forecast;
use windtunnel_model::traffic_class::Class;
use windtunnel_query::apps::busy::is_busy;
use windtunnel_query::events::causes::causes;
use windtunnel_query::names::Names;
use windtunnel_query::pending::{Due, Pending, pending};

use super::Playback;
use crate::player::timeline::Timeline;

/// The longest time for which frames count as effects of an action. It is needed because some chains of
/// effects never end.
const MAX_SPREADING_TIME: Span = Span::secs(5);

/// How far the latest action has come, in the order in which an action passes these states.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ActionState {
    /// Its command runs, or frames that follow from it are on their way.
    Spreading,
    /// Other frames that are shown are on their way, and no app runs by itself.
    InFlight,
    /// The forecast needs another slice.
    Unknown,
    /// More happens soon, such as an election or a redelivery.
    Unsettled,
    /// It is over, but more happens if the user lets the time pass: an expiry, or steady traffic.
    Settled,
    /// Nothing more happens.
    AtRest,
}

impl ActionState {
    /// Returns whether the action has had all its effects.
    pub(crate) fn is_over(self) -> bool {
        self >= Self::Settled
    }
}

impl Playback {
    /// Returns how far the latest action has come at the cursor. May use the rest of the slice.
    pub(crate) fn action_state(&self) -> ActionState {
        self.action_state_with(|| self.pending())
    }

    /// Returns the same as [`Self::action_state`], but gets the pending work from `pending`. That work is
    /// slow to find, so a caller that already has it can pass it in.
    pub(crate) fn action_state_with(
        &self,
        pending: impl FnOnce() -> Poll<Vec<Pending>>,
    ) -> ActionState {
        let world = self.world();
        if self.is_command_running() || self.is_spreading() {
            return ActionState::Spreading;
        }
        let busy = is_busy(world);
        if !busy && self.timeline.has_flights() {
            return ActionState::InFlight;
        }
        let Poll::Ready(pending) = pending() else { return ActionState::Unknown };
        let goes_on = busy
            || self.is_console_asleep()
            || self.lesson.waits_for_engine(&self.timeline)
            || self.timeline.filter().shows(Class::Heartbeat);
        match pending.first().map(|first| first.due) {
            Some(Due::Soon(_)) => ActionState::Unsettled,
            Some(Due::Later(_)) => ActionState::Settled,
            Some(Due::Blocked) | None if goes_on => ActionState::Settled,
            Some(Due::Blocked) | None => ActionState::AtRest,
        }
    }

    /// Returns whether *Play* has nothing more to show: the action is at rest, a lesson keeps time still, or
    /// the journey of a followed message has ended.
    pub(crate) fn is_at_rest(&self) -> bool {
        let timeline = &self.timeline;
        if timeline.is_following() {
            return timeline.shown_moments().after(self.world().position()).is_empty();
        }
        timeline.at_head()
            && (self.lesson.waits_for_learner(timeline)
                || self.action_state() == ActionState::AtRest)
    }

    /// Returns what is still to come at the cursor, if the rest of the slice is enough to find out.
    pub(crate) fn pending(&self) -> Poll<Vec<Pending>> {
        self.forecast.borrow_mut().pending(&self.timeline)
    }

    /// Returns whether the last call of `pending` ran out of its slice. If so, the player asks for another
    /// animation frame, and continues the forecast then.
    pub fn is_forecasting(&self) -> bool {
        self.forecast.borrow().is_unfinished
    }

    /// Returns whether the latest action still has frames in flight, for at most `MAX_SPREADING_TIME`.
    ///
    /// A frame counts if its root cause is not a timer, and is no older than the action. Hidden frames count
    /// too, because they can have visible effects.
    fn is_spreading(&self) -> bool {
        let world = self.world();
        let mut inputs = self.timeline.inputs_before(world.position()).iter();
        let Some(action) = inputs.rfind(|it| !it.input.is_reply()) else { return false };
        let follows_action = |sent| {
            let root = causes(Names::new(world), sent).last();
            root.is_some_and(|it| it.at >= action.at && !matches!(it.kind, EventKind::Timer(_)))
        };
        world.now() < action.at + MAX_SPREADING_TIME && world.sim().arriving().any(follows_action)
    }
}

/// The latest forecast.
#[derive(Debug, Default)]
pub(crate) struct ForecastCache {
    forecast: Option<Forecast>,
    /// The branch and the last input of the world from which it was made.
    made_after: Option<(BranchId, Option<LoggedInput<Input>>)>,
    is_unfinished: bool,
    /// The number of calls of `pending` that ran out of their slice. The playback bar has this number in its
    /// cache key, so that it is built again while the forecast is unfinished.
    pub(crate) interruptions: u64,
}

impl ForecastCache {
    fn pending(&mut self, timeline: &Timeline) -> Poll<Vec<Pending>> {
        let world = timeline.world();
        let is_kept = self.applies_to(timeline);
        if !is_kept {
            self.forecast = None;
        }
        let answer = pending(world, &mut self.forecast);
        if !is_kept && self.forecast.is_some() {
            let last_input = timeline.inputs_before(world.position()).last().cloned();
            self.made_after = Some((timeline.branch(), last_input));
        }
        self.is_unfinished = answer.is_pending();
        self.interruptions += u64::from(self.is_unfinished);
        answer
    }

    /// Returns whether the cached forecast can be reused at the cursor: it covers the world there, on the
    /// same branch, and no input has made it outdated.
    fn applies_to(&self, timeline: &Timeline) -> bool {
        let world = timeline.world();
        let (Some(forecast), Some((branch, last_input))) = (&self.forecast, &self.made_after)
        else {
            return false;
        };
        if *branch != timeline.branch() || !forecast.covers(world) {
            return false;
        }
        let earlier = timeline.inputs_before(forecast.start().position);
        let later = &timeline.inputs_before(world.position())[earlier.len()..];
        // A busy program replies all the time. Its replies do not invalidate the forecast, which is then
        // asked only about the work of the servers.
        let is_unchanged =
            later.is_empty() || (is_busy(world) && later.iter().all(|it| it.input.is_reply()));
        is_unchanged && earlier.last() == last_input.as_ref()
    }
}
