//! The app of a worker: it finds or creates its consumer, fetches, processes one message at a time, and
//! answers, or crashes before that.

use std::collections::VecDeque;
use std::sync::Arc;

use serde_json::Map;

use crate::client::app_config::{Activity, AppTimer, Behaviour, Task, Worker, WorkerMode};
use crate::client::consume::{CONSUMER_EXISTS_CODES, PULL_EXPIRES, PULL_HEARTBEAT, RETRY_DELAY};
use crate::client::consumer::CreateRequest;
use crate::client::{Answer, Call, CallOutcome, Context, Note, OpId};
use crate::kernel::Time;
use crate::nats::api::ApiError;
use crate::nats::{Message, Subject};

use super::{AppEvent, PendingTimer, Running};

/// The state of a worker.
#[derive(Debug, Clone, Default)]
pub(super) struct WorkerState {
    lookup: ConsumerLookup,
    retry_timer: Option<PendingTimer>,
    /// The operation that delivers messages: a fetch, or the subscription of a queue group.
    source: Option<OpId>,
    /// The messages it holds; it processes the first.
    held: VecDeque<HeldMessage>,
    work: Option<Work>,
    still_working: Option<PendingTimer>,
}

/// The state of the search for its consumer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
enum ConsumerLookup {
    /// Not started.
    #[default]
    Unknown,
    /// It has requested the consumer's info.
    LookingUp(OpId),
    /// It is creating the consumer.
    Creating(OpId),
    /// The consumer exists.
    Found,
}

/// A message that the worker holds.
#[derive(Debug, Clone)]
struct HeldMessage {
    task: Arc<Task>,
    /// The reply subject.
    reply: Subject,
    /// True if the worker will crash on it.
    is_poison: bool,
}

/// The processing of the first message.
#[derive(Debug, Clone)]
struct Work {
    since: Time,
    until: Time,
    done: Option<PendingTimer>,
}

impl WorkerState {
    /// Returns the messages it holds, the one it processes first.
    pub(super) fn tasks(&self) -> Vec<Arc<Task>> {
        self.held.iter().map(|held| Arc::clone(&held.task)).collect()
    }

    pub(super) fn activity(&self, settings: &Worker) -> Activity {
        if let (Some(first), Some(work)) = (self.held.front(), &self.work) {
            return Activity::Working {
                task: Arc::clone(&first.task),
                since: work.since,
                until: work.until,
                in_hand: self.held.len(),
            };
        }
        if !settings.running {
            return Activity::Off;
        }
        let why = match self.lookup {
            _ if self.retry_timer.is_some() => "waiting for its consumer",
            ConsumerLookup::LookingUp(_) => "looking for its consumer",
            ConsumerLookup::Creating(_) => "creating its consumer",
            ConsumerLookup::Unknown | ConsumerLookup::Found => return Activity::Idle,
        };
        Activity::Preparing { why: why.into() }
    }
}

/// A worker that handles an event.
pub(super) type RunningWorker<'a> = Running<'a, WorkerState, Worker>;

impl RunningWorker<'_> {
    /// Starts it, or applies changed settings.
    fn reconfigure(&mut self, cx: &mut Context<'_>, before: Option<&Behaviour>) {
        PendingTimer::cancel(&mut self.state.retry_timer, cx);
        let has_other_consumer = match before {
            Some(Behaviour::Worker(before)) => {
                (&before.stream, &before.consumer, before.mode)
                    != (&self.settings.stream, &self.settings.consumer, self.settings.mode)
            }
            _ => false,
        };
        if has_other_consumer || !self.settings.running {
            self.state.lookup = ConsumerLookup::Unknown;
            if let Some(op) = self.state.source.take() {
                self.client.cancel(cx, op);
            }
        }
        self.request_more(cx);
    }

    /// Takes the next step to get more messages, if it can hold more.
    fn request_more(&mut self, cx: &mut Context<'_>) {
        if !self.settings.running || self.state.retry_timer.is_some() {
            return;
        }
        match (self.settings.mode, self.state.lookup) {
            (WorkerMode::Queue, _) if self.state.source.is_none() => {
                self.state.source = Some(self.client.call_for_app(cx, self.settings.join_call()));
            }
            (WorkerMode::Pull, ConsumerLookup::Unknown) => {
                self.state.lookup = ConsumerLookup::LookingUp(
                    self.client.call_for_app(cx, self.settings.info_call()),
                );
            }
            (WorkerMode::Pull, ConsumerLookup::Found) if self.state.source.is_none() => {
                let room = self.settings.max_in_hand.saturating_sub(self.state.held.len() as u32);
                // It asks for a whole batch at a time, as large as it can hold.
                let batch = self.settings.batch.min(self.settings.max_in_hand);
                if room >= batch {
                    self.state.source =
                        Some(self.client.call_for_app(cx, self.settings.fetch(batch)));
                }
            }
            _ => {}
        }
    }

    pub(super) fn on_event(&mut self, cx: &mut Context<'_>, event: &AppEvent) {
        match event {
            AppEvent::Configured(before) => self.reconfigure(cx, before.as_deref()),
            AppEvent::CaughtUp => {}
            AppEvent::Message { message, .. } => self.hold(cx, message),
            AppEvent::Ended { op, outcome } => self.on_call_ended(cx, *op, outcome),
            AppEvent::AppTimer(kind, number) => match kind {
                AppTimer::Again if PendingTimer::fired(&mut self.state.retry_timer, *number) => {
                    self.request_more(cx);
                }
                AppTimer::WorkDone => {
                    let work = self.state.work.as_mut();
                    if work.is_some_and(|work| PendingTimer::fired(&mut work.done, *number)) {
                        self.work_done(cx);
                    }
                }
                AppTimer::StillWorking
                    if PendingTimer::fired(&mut self.state.still_working, *number) =>
                {
                    self.report_in_progress(cx);
                }
                _ => {}
            },
        }
    }

    /// Handles the end of one of its calls.
    fn on_call_ended(&mut self, cx: &mut Context<'_>, op: OpId, outcome: &CallOutcome) {
        if self.state.source == Some(op) {
            self.state.source = None;
            if self.settings.mode == WorkerMode::Pull && may_ask_again_at_once(outcome) {
                return self.request_more(cx);
            }
            // Whatever went wrong, the consumer may have changed.
            return self.look_up_later(cx);
        }
        // `None`: no answer came. `Some(None)`: the answer is not an error.
        let error = match outcome {
            CallOutcome::Replies(replies) => {
                replies.first().map(|answer| ApiError::in_response(&answer.payload))
            }
            _ => None,
        };
        let was_creating = match self.state.lookup {
            ConsumerLookup::LookingUp(awaited) if awaited == op => false,
            ConsumerLookup::Creating(awaited) if awaited == op => true,
            _ => return,
        };
        self.state.lookup = match error {
            Some(None) => ConsumerLookup::Found,
            Some(Some(error))
                if was_creating && CONSUMER_EXISTS_CODES.contains(&error.err_code) =>
            {
                ConsumerLookup::Unknown
            }
            Some(Some(error))
                if !was_creating && error.err_code == ApiError::CONSUMER_NOT_FOUND.err_code =>
            {
                let Some(call) = self.settings.create_consumer() else {
                    return self.look_up_later(cx);
                };
                ConsumerLookup::Creating(self.client.call_for_app(cx, call))
            }
            _ => return self.look_up_later(cx),
        };
        self.request_more(cx);
    }

    /// Looks up its consumer again after a while.
    fn look_up_later(&mut self, cx: &mut Context<'_>) {
        self.state.lookup = ConsumerLookup::Unknown;
        self.state.retry_timer = Some(self.timers.set(cx, RETRY_DELAY, AppTimer::Again));
    }

    /// Adds a message to those it holds.
    fn hold(&mut self, cx: &mut Context<'_>, message: &Message) {
        let (Some(task), Some(reply)) = (Task::from_message(message), message.reply.clone()) else {
            return;
        };
        self.counters.received += 1;
        let is_poison = self.settings.is_poison(&task.subject, &message.payload);
        self.state.held.push_back(HeldMessage { task: Arc::new(task), reply, is_poison });
        self.start_work(cx);
        self.request_more(cx);
    }

    /// Starts to process the first message, unless it is already busy.
    fn start_work(&mut self, cx: &mut Context<'_>) {
        let (None, Some(first)) = (&self.state.work, self.state.held.front()) else { return };
        let takes = self.settings.processing;
        let before = cx.note_as_cause(Note::WorkStarted { task: Arc::clone(&first.task), takes });
        let done = Some(self.timers.set(cx, takes, AppTimer::WorkDone));
        let in_progress_timer = self.settings.in_progress.filter(|every| *every < takes);
        let in_progress_timer =
            in_progress_timer.map(|every| self.timers.set(cx, every, AppTimer::StillWorking));
        let since = cx.now();
        let until = cx.now() + takes;
        self.state.work = Some(Work { since, until, done });
        self.state.still_working = in_progress_timer;
        cx.because(before);
    }

    /// Reports that the message is still in progress.
    fn report_in_progress(&mut self, cx: &mut Context<'_>) {
        let Some(first) = self.state.held.front() else { return };
        let reply = Some(Arc::clone(&first.reply));
        cx.note(Note::StillWorking { task: Arc::clone(&first.task) });
        self.client.connection.answer(cx, reply, Some(&Answer::InProgress));
        if let Some(every) = self.settings.in_progress {
            self.state.still_working = Some(self.timers.set(cx, every, AppTimer::StillWorking));
        }
    }

    /// Answers the message that is processed, or crashes before that.
    fn work_done(&mut self, cx: &mut Context<'_>) {
        self.state.work = None;
        PendingTimer::cancel(&mut self.state.still_working, cx);
        let is_poison = self.state.held.front().is_some_and(|held| held.is_poison);
        if cx.rng().chance(self.settings.crash) || is_poison {
            cx.note_as_cause(Note::WorkerCrashes { tasks: self.state.tasks() });
            self.counters.crashes += 1;
            match self.settings.restart {
                Some(after) => cx.exit_and_start_again(after),
                None => cx.exit(),
            }
            return;
        }
        let answer = if cx.rng().chance(self.settings.nak) {
            Answer::Nak { delay: self.settings.nak_delay }
        } else if cx.rng().chance(self.settings.term) {
            Answer::Term { reason: None }
        } else {
            Answer::Ack
        };
        let Some(HeldMessage { task, reply, .. }) = self.state.held.pop_front() else { return };
        match answer {
            Answer::Nak { .. } => self.counters.naks += 1,
            Answer::Term { .. } => self.counters.terminated += 1,
            Answer::Ack | Answer::InProgress => self.counters.finished += 1,
        }
        let before = cx.note_as_cause(Note::WorkEnded { task, answer: answer.clone() });
        self.client.connection.answer(cx, Some(reply), Some(&answer));
        cx.because(before);
        self.start_work(cx);
        self.request_more(cx);
    }
}

/// Returns whether another fetch may follow this one immediately.
fn may_ask_again_at_once(outcome: &CallOutcome) -> bool {
    match outcome {
        CallOutcome::Fetched { status: None, .. } | CallOutcome::ConnectionLost => true,
        CallOutcome::Fetched { status: Some((code, text)), .. } => {
            *code == 408 || matches!(&**text, "Leadership Change" | "Batch Completed")
        }
        _ => false,
    }
}

impl Worker {
    /// Returns the call that requests the consumer's info.
    fn info_call(&self) -> Call {
        let subject = format!("$JS.API.CONSUMER.INFO.{}.{}", self.stream, self.consumer);
        Call::Api { subject, body: String::new() }
    }

    /// Returns the call that creates the consumer, if the worker may.
    fn create_consumer(&self) -> Option<Call> {
        let CreateRequest { subject, body } =
            self.create.as_ref()?.pull(&self.stream, &self.consumer);
        Some(Call::Api { subject, body })
    }

    /// Returns the call that fetches messages.
    fn fetch(&self, batch: u32) -> Call {
        Call::Next {
            stream: self.stream.clone(),
            consumer: self.consumer.clone(),
            batch,
            expires: Some(PULL_EXPIRES),
            no_wait: false,
            heartbeat: Some(PULL_HEARTBEAT),
            max_bytes: None,
            domain: None,
            more: Map::new(),
            answer: None,
        }
    }

    /// Returns the call that subscribes as a member of the queue group.
    fn join_call(&self) -> Call {
        Call::Consume {
            stream: self.stream.clone(),
            consumer: Some(self.consumer.clone()),
            create: self.create.clone(),
            queue: Some(self.consumer.clone()),
            answer: None,
            domain: None,
            batch: 1,
            max: None,
        }
    }
}
