//! The apps of applications that use a key-value bucket.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::client::app_config::{
    Activity, AppTimer, Behaviour, Counters, Job, KvApp, KvAppData, KvAppEvent, KvStatus, StepDown,
};
use crate::client::consume::RETRY_DELAY;
use crate::client::kv::{KvEntry, KvError, KvResult, Op, OpKind, Operation};
use crate::client::{Call, CallOutcome, Context, Note, OpId};
use crate::kernel::Time;

use super::{AppEvent, PendingTimer, Running};

/// The state of an application that uses a key-value bucket.
#[derive(Debug, Clone, Default)]
pub(super) struct KvAppState {
    /// The open call or watch.
    open: Option<OpId>,
    /// The timer of the next write or retry.
    next: Option<PendingTimer>,
    /// The timer of the thinking time between reading a number and writing the next.
    think_timer: Option<PendingTimer>,
    /// The current problem, in words.
    problem: Option<Arc<str>>,
    /// The configuration.
    values: BTreeMap<String, String>,
    /// True if the initial values have arrived: what follows is new.
    is_live: bool,
    /// For a leader: the revision of its key, and the time at which that was confirmed.
    leads: Option<(u64, Time)>,
    /// For a counter: the number it has read, and its revision.
    seen: Option<(u64, Option<u64>)>,
    /// For a counter: the last number it wrote.
    wrote: u64,
}

impl KvAppState {
    pub(super) fn kv_data(&self) -> KvAppData<'_> {
        KvAppData { values: &self.values, leads: self.leads, seen: self.seen }
    }

    /// Returns whether it watches a configuration whose initial values have yet to arrive.
    pub(super) fn awaits_values(&self, settings: &KvApp) -> bool {
        settings.job == Job::Config && self.open.is_some() && !self.is_live
    }

    pub(super) fn activity(&self, settings: &KvApp, counters: &Counters) -> Activity {
        if settings.is_done(counters) && self.open.is_none() {
            return Activity::Done;
        }
        if !settings.running {
            return Activity::Off;
        }
        if let Some(why) = &self.problem {
            return Activity::Preparing { why: Arc::clone(why) };
        }
        Activity::Kv(match settings.job {
            Job::Config => match self.values.first_key_value() {
                None => KvStatus::Unconfigured,
                Some((key, value)) => KvStatus::Configured {
                    key: key.clone(),
                    value: value.clone(),
                    others: self.values.len() - 1,
                },
            },
            Job::Service => KvStatus::Renews { every: settings.every },
            Job::Elector => match self.leads {
                Some((revision, _)) => KvStatus::Leads { revision },
                None => KvStatus::Follows,
            },
            Job::Counter => match self.seen {
                Some((number, _)) => KvStatus::Read(number),
                None => KvStatus::Wrote(self.wrote),
            },
        })
    }
}

/// An application with a key-value bucket that handles an event.
pub(super) type RunningKvApp<'a> = Running<'a, KvAppState, KvApp>;

impl RunningKvApp<'_> {
    fn reconfigure(&mut self, cx: &mut Context<'_>, before: Option<&Behaviour>) {
        let before = match before {
            Some(Behaviour::Kv(before)) => Some(before),
            _ => None,
        };
        let has_other_target = before.is_some_and(|before| {
            (before.job, &before.bucket, &before.key)
                != (self.settings.job, &self.settings.bucket, &self.settings.key)
        });
        PendingTimer::cancel(&mut self.state.next, cx);
        if has_other_target || !self.settings.running {
            PendingTimer::cancel(&mut self.state.think_timer, cx);
            let KvAppState { open, leads, .. } = std::mem::take(self.state);
            if let Some(op) = open {
                self.client.cancel(cx, op);
            }
            if let Some(before) = before.filter(|before| before.running) {
                self.delete_own_key(cx, before, leads);
            }
        }
        self.write_or_watch(cx);
    }

    /// Deletes the key of a service or leader that is switched off or reconfigured.
    fn delete_own_key(&mut self, cx: &mut Context<'_>, before: &KvApp, leads: Option<(u64, Time)>) {
        let key = before.own_key(self.client.name());
        let op = Op::key(OpKind::Delete, &before.bucket, &key);
        match (before.job, leads) {
            (Job::Service, _) => drop(self.client.call_for_app(cx, Call::Kv(Box::new(op)))),
            (Job::Elector, Some((revision, _))) => {
                self.note_event(cx, KvAppEvent::StepsDown(StepDown::SwitchedOff));
                self.client.call_for_app(cx, Call::Kv(Box::new(op.revision(revision))));
            }
            _ => {}
        }
    }

    fn note_event(&mut self, cx: &mut Context<'_>, event: KvAppEvent) {
        cx.note_as_cause(Note::KvAppEvent(event));
    }

    /// Writes again, or starts the watch.
    fn write_or_watch(&mut self, cx: &mut Context<'_>) {
        let now = cx.now();
        let is_watching = self.settings.job == Job::Config && self.state.open.is_some();
        if !self.settings.running || is_watching || self.settings.is_done(self.counters) {
            return;
        }
        if self.settings.job != Job::Config {
            self.state.next = Some(self.timers.set(cx, self.settings.every, AppTimer::Publish));
        }
        // Skip this turn: the previous call is unanswered, or a counter is between its read and its write.
        if self.state.open.is_some() || self.state.seen.is_some() {
            return;
        }
        let leads = self.state.leads;
        if let (Some((_, since)), Some(ttl)) = (leads, self.settings.ttl)
            && now.since(since) > ttl
        {
            self.state.leads = None;
            let why = StepDown::NotRenewed(now.since(since));
            return self.note_event(cx, KvAppEvent::StepsDown(why));
        }
        let key = self.settings.own_key(self.client.name());
        let op = |act| Op::key(act, &self.settings.bucket, &key);
        let op = match self.settings.job {
            Job::Config => {
                // A new watch delivers all values again.
                self.state.values = BTreeMap::new();
                self.state.is_live = false;
                Op {
                    keys: vec![self.settings.key.clone()],
                    ..Op::new(OpKind::Watch, &self.settings.bucket)
                }
            }
            Job::Service => op(OpKind::Put).value(&self.settings.value),
            Job::Elector => match leads {
                Some((revision, _)) => {
                    op(OpKind::Update).value(self.client.name()).revision(revision)
                }
                None => op(OpKind::Create).value(self.client.name()),
            },
            Job::Counter => op(OpKind::Get),
        };
        self.begin(cx, op);
    }

    fn begin(&mut self, cx: &mut Context<'_>, op: Op) {
        if !matches!(op.act, OpKind::Get | OpKind::Watch) {
            self.counters.published += 1;
        }
        self.state.open = Some(self.client.call_for_app(cx, Call::Kv(Box::new(op))));
    }

    pub(super) fn on_event(&mut self, cx: &mut Context<'_>, event: &AppEvent) {
        match event {
            AppEvent::Configured(before) => self.reconfigure(cx, before.as_deref()),
            AppEvent::Message { op, message } if self.state.open == Some(*op) => {
                let is_live = self.state.is_live;
                if let Some(entry) = KvEntry::from_delivery(&self.settings.bucket, message) {
                    self.apply_entry(cx, &entry, is_live);
                }
            }
            AppEvent::CaughtUp if self.settings.job == Job::Config => {
                let values = self.state.values.len() as u64;
                self.state.is_live = true;
                self.state.problem = None;
                self.note_event(cx, KvAppEvent::Loaded { values });
            }
            AppEvent::Ended { op, outcome } if self.state.open == Some(*op) => {
                self.state.open = None;
                self.on_reply(cx, outcome);
            }
            AppEvent::AppTimer(AppTimer::Publish | AppTimer::Again, number)
                if PendingTimer::fired(&mut self.state.next, *number) =>
            {
                self.write_or_watch(cx);
            }
            AppEvent::AppTimer(AppTimer::WorkDone, number)
                if PendingTimer::fired(&mut self.state.think_timer, *number) =>
            {
                self.write_next(cx);
            }
            _ => {}
        }
    }

    /// Applies a configuration value from the watch.
    fn apply_entry(&mut self, cx: &mut Context<'_>, entry: &KvEntry, is_live: bool) {
        self.counters.received += 1;
        let value = match entry.operation {
            Operation::Put => {
                self.state.values.insert(entry.key.clone(), entry.text());
                Some(entry.text().into())
            }
            _ => {
                self.state.values.remove(&entry.key);
                None
            }
        };
        if is_live {
            self.note_event(cx, KvAppEvent::Changed { key: entry.key.as_str().into(), value });
        }
    }

    /// Handles the outcome of a call.
    fn on_reply(&mut self, cx: &mut Context<'_>, outcome: &CallOutcome) {
        let now = cx.now();
        let was_leader = self.state.leads.is_some();
        self.state.problem = None;
        match outcome {
            CallOutcome::Kv(Ok(KvResult::Entry(entry))) => {
                let number = entry.text().parse().unwrap_or(0);
                self.state.seen = Some((number, Some(entry.revision)));
                self.start_think_time(cx);
            }
            CallOutcome::Kv(Err(KvError::KeyNotFound))
                if self.settings.job == Job::Counter && self.state.seen.is_none() =>
            {
                self.state.seen = Some((0, None));
                self.start_think_time(cx);
            }
            CallOutcome::Kv(Ok(KvResult::Revision(revision))) => {
                if self.settings.job == Job::Elector {
                    self.state.leads = Some((*revision, now));
                }
                if let Some((number, _)) = self.state.seen.take() {
                    self.state.wrote = number.saturating_add(1);
                }
                self.counters.acked += 1;
                if self.settings.job == Job::Elector && !was_leader {
                    self.note_event(cx, KvAppEvent::Leads { revision: *revision });
                }
            }
            // Another client wrote first. After a failed create, reading that client's key may even give
            // `KeyNotFound`.
            CallOutcome::Kv(Err(
                why @ (KvError::Exists(_) | KvError::WrongLast(_) | KvError::KeyNotFound),
            )) => {
                let text = match why {
                    KvError::Exists(error) | KvError::WrongLast(error) => &*error.description,
                    _ => "key not found",
                };
                self.state.leads = None;
                let has_lost_race = self.state.seen.take().is_some();
                if was_leader {
                    self.note_event(cx, KvAppEvent::StepsDown(StepDown::Rejected(text.into())));
                }
                if has_lost_race {
                    self.note_event(cx, KvAppEvent::Loses(text.into()));
                    // It reads again immediately.
                    let key = self.settings.own_key(self.client.name());
                    let op = Op::key(OpKind::Get, &self.settings.bucket, &key);
                    if self.settings.running {
                        self.begin(cx, op);
                    }
                }
            }
            outcome => {
                self.state.seen = None;
                let why = match outcome {
                    CallOutcome::Kv(Err(KvError::BucketNotFound)) => {
                        format!("no bucket {}", self.settings.bucket)
                    }
                    CallOutcome::Kv(Err(why)) => why.to_string(),
                    CallOutcome::TimedOut { .. } => "timed out".to_owned(),
                    CallOutcome::NoResponders => "no responders".to_owned(),
                    _ => "trying again".to_owned(),
                };
                if !was_leader {
                    self.state.problem = Some(why.into());
                }
                if self.settings.job == Job::Config {
                    self.state.next = Some(self.timers.set(cx, RETRY_DELAY, AppTimer::Again));
                }
            }
        }
    }

    /// Starts the thinking time after reading a number.
    fn start_think_time(&mut self, cx: &mut Context<'_>) {
        self.state.think_timer = Some(self.timers.set(cx, self.settings.think, AppTimer::WorkDone));
    }

    /// Writes the number after the one it has read.
    fn write_next(&mut self, cx: &mut Context<'_>) {
        let Some((number, revision)) = self.state.seen else { return };
        let key = self.settings.own_key(self.client.name());
        let op = |act| {
            Op::key(act, &self.settings.bucket, &key).value(&number.saturating_add(1).to_string())
        };
        let op = match revision {
            _ if !self.settings.safe => op(OpKind::Put),
            Some(revision) => op(OpKind::Update).revision(revision),
            None => op(OpKind::Create),
        };
        self.begin(cx, op);
    }
}
