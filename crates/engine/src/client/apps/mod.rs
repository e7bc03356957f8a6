//! The apps that execute behaviours: they react to the outcomes of their calls with new calls.

mod kv;
mod publisher;
mod subscriber;
mod worker;

use std::sync::Arc;

use crate::client::app_config::{Activity, AppTimer, Behaviour, Counters, KvAppData, Task};
use crate::client::{CallOutcome, Client, Context, Note, OpId, Timer};
use crate::kernel::{Span, TimerId};
use crate::nats::Message;

/// An event for an app.
#[derive(Debug, Clone)]
pub(in crate::client) enum AppEvent {
    /// The app starts (`None`), or its behaviour has changed; this is the previous one.
    Configured(Option<Arc<Behaviour>>),
    /// A message arrived for one of its calls.
    Message { op: OpId, message: Message },
    /// One of its calls has ended.
    Ended { op: OpId, outcome: Arc<CallOutcome> },
    /// One of its watches has delivered all initial values.
    CaughtUp,
    /// A timer fired: its kind, and its number (see [`PendingTimer`]).
    AppTimer(AppTimer, u64),
}

/// A behaviour and its state.
#[derive(Debug, Clone)]
pub struct App {
    behaviour: Arc<Behaviour>,
    state: AppState,
    counters: Counters,
    timers: Timers,
    /// The messages it held when it crashed; `None` if it runs.
    held_at_crash: Option<Vec<Arc<Task>>>,
}

/// The state of an app.
#[derive(Debug, Clone)]
enum AppState {
    Publisher(publisher::PublisherState),
    Worker(worker::WorkerState),
    Subscriber(subscriber::SubscriberState),
    Kv(kv::KvAppState),
}

impl AppState {
    fn new(behaviour: &Behaviour) -> Self {
        match behaviour {
            Behaviour::Publisher(_) => Self::Publisher(publisher::PublisherState::default()),
            Behaviour::Worker(_) => Self::Worker(worker::WorkerState::default()),
            Behaviour::Subscriber(_) => Self::Subscriber(subscriber::SubscriberState::default()),
            Behaviour::Kv(_) => Self::Kv(kv::KvAppState::default()),
        }
    }
}

impl App {
    fn new(behaviour: Behaviour) -> Self {
        Self {
            state: AppState::new(&behaviour),
            behaviour: Arc::new(behaviour),
            counters: Counters::default(),
            timers: Timers(0),
            held_at_crash: None,
        }
    }

    /// Returns its current settings, which survive a crash.
    pub fn behaviour(&self) -> &Arc<Behaviour> {
        &self.behaviour
    }

    /// Returns the counts of its actions.
    pub fn counters(&self) -> &Counters {
        &self.counters
    }

    /// Returns the data it has read, if it uses a key-value bucket.
    pub fn kv_data(&self) -> Option<KvAppData<'_>> {
        match &self.state {
            AppState::Kv(state) => Some(state.kv_data()),
            _ => None,
        }
    }

    /// Returns the messages that a worker holds, the one it is processing first.
    pub fn held_tasks(&self) -> Vec<Arc<Task>> {
        match &self.state {
            AppState::Worker(state) => state.tasks(),
            AppState::Publisher(_) | AppState::Subscriber(_) | AppState::Kv(_) => Vec::new(),
        }
    }

    /// Returns its current activity.
    fn activity(&self) -> Option<Activity> {
        if let Some(tasks) = &self.held_at_crash {
            return Some(Activity::Crashed { tasks: tasks.clone() });
        }
        Some(match (&self.state, &*self.behaviour) {
            (AppState::Publisher(state), Behaviour::Publisher(settings)) => {
                state.activity(settings, &self.counters)
            }
            (AppState::Worker(state), Behaviour::Worker(settings)) => state.activity(settings),
            (AppState::Subscriber(state), Behaviour::Subscriber(settings)) => {
                state.activity(settings)
            }
            (AppState::Kv(state), Behaviour::Kv(settings)) => {
                state.activity(settings, &self.counters)
            }
            _ => return None,
        })
    }

    /// Resets the state when the process crashes; the behaviour and the counts stay.
    pub(in crate::client) fn crash(&mut self) {
        if self.held_at_crash.is_none() {
            self.held_at_crash = Some(self.held_tasks());
        }
        self.state = AppState::new(&self.behaviour);
    }

    fn on_event(&mut self, client: &mut Client, cx: &mut Context<'_>, event: &AppEvent) {
        if let AppEvent::Configured(before) = event
            && before.as_ref().is_none_or(|before| before.kind() != self.behaviour.kind())
        {
            let own = client.ops.iter().filter(|(_, op)| op.own && op.outcome.is_none());
            for op in own.map(|(id, _)| *id).collect::<Vec<_>>() {
                client.cancel(cx, op);
            }
            self.state = AppState::new(&self.behaviour);
            self.held_at_crash = None;
        }
        let counters = &mut self.counters;
        let timers = &mut self.timers;
        match (&mut self.state, &*self.behaviour) {
            (AppState::Publisher(state), Behaviour::Publisher(settings)) => {
                publisher::RunningPublisher { state, settings, client, counters, timers }
                    .on_event(cx, event);
            }
            (AppState::Worker(state), Behaviour::Worker(settings)) => {
                worker::RunningWorker { state, settings, client, counters, timers }
                    .on_event(cx, event);
            }
            (AppState::Subscriber(state), Behaviour::Subscriber(settings)) => {
                subscriber::RunningSubscriber { state, settings, client, counters, timers }
                    .on_event(cx, event);
            }
            (AppState::Kv(state), Behaviour::Kv(settings)) => {
                kv::RunningKvApp { state, settings, client, counters, timers }.on_event(cx, event);
            }
            _ => {}
        }
    }
}

/// An app that handles an event, with the client it uses.
struct Running<'a, State, Settings> {
    state: &'a mut State,
    settings: &'a Settings,
    client: &'a mut Client,
    counters: &'a mut Counters,
    timers: &'a mut Timers,
}

impl Client {
    /// Returns its current activity, if it has a behaviour.
    pub fn activity(&self) -> Option<Activity> {
        Some(match self.app()?.activity()? {
            Activity::Idle | Activity::Kv(_) | Activity::Preparing { .. }
                if self.connection.connected_to().is_none() =>
            {
                Activity::Preparing { why: "not connected".into() }
            }
            activity => activity,
        })
    }

    /// Returns whether it has a behaviour whose first requests are still open.
    pub(crate) fn is_getting_ready(&self) -> bool {
        let Some(app) = self.app() else { return false };
        if let (AppState::Kv(state), Behaviour::Kv(settings)) = (&app.state, &*app.behaviour)
            && state.awaits_values(settings)
        {
            return true;
        }
        matches!(self.activity(), Some(Activity::Preparing { .. }))
    }

    /// Changes its behaviour, and applies the change.
    pub(in crate::client) fn apply_behaviour(
        &mut self,
        cx: &mut Context<'_>,
        behaviour: Behaviour,
    ) {
        let before = self.set_behaviour(behaviour);
        let Some(app) = self.app.as_deref() else { return };
        let behaviour = Arc::clone(&app.behaviour);
        let changes =
            before.as_ref().map_or_else(Vec::new, |before| before.changed_settings(&behaviour));
        let cause = cx.note_as_cause(Note::BehaviourChanged { behaviour, changes });
        self.run_app(cx, &AppEvent::Configured(before));
        cx.because(cause);
    }

    /// Sets its behaviour without applying it, and returns the previous one.
    pub(crate) fn set_behaviour(&mut self, behaviour: Behaviour) -> Option<Arc<Behaviour>> {
        let Some(app) = &mut self.app else {
            self.app = Some(Box::new(App::new(behaviour)));
            return None;
        };
        Some(std::mem::replace(&mut app.behaviour, Arc::new(behaviour)))
    }

    /// Lets the app handle an event. It is taken out of the client meanwhile, so that it can use the
    /// client.
    pub(in crate::client) fn run_app(&mut self, cx: &mut Context<'_>, event: &AppEvent) {
        let Some(mut app) = self.app.take() else { return };
        app.on_event(self, cx, event);
        self.app = Some(app);
    }
}

/// The number of timers that an app has set so far, to number them.
#[derive(Debug, Clone)]
struct Timers(u64);

impl Timers {
    /// Sets a timer. The caller keeps its number: only the last timer of a kind counts.
    fn set(&mut self, cx: &mut Context<'_>, after: Span, kind: AppTimer) -> PendingTimer {
        self.0 += 1;
        let timer = cx.set_timer(after, Timer::App(kind, self.0));
        PendingTimer { number: self.0, timer }
    }
}

/// A timer that has not fired yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct PendingTimer {
    number: u64,
    timer: TimerId,
}

impl PendingTimer {
    /// Returns whether `pending` is the timer with this number, and if so clears it.
    fn fired(pending: &mut Option<Self>, number: u64) -> bool {
        let fires = pending.is_some_and(|pending| pending.number == number);
        if fires {
            *pending = None;
        }
        fires
    }

    /// Cancels a timer.
    fn cancel(pending: &mut Option<Self>, cx: &mut Context<'_>) {
        if let Some(pending) = pending.take() {
            cx.cancel_timer(pending.timer);
        }
    }
}
