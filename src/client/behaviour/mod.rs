//! The behaviours of simulated applications: publish, process tasks, subscribe.
//!
//! A behaviour is plain data, the settings of a small program. The program uses the client library as any
//! program does, through [`super::Call`]s, and knows only what the library tells it. Settings can be changed
//! while it runs.

mod activity;
mod knobs;
mod kv_app;
pub mod publisher;
mod subscriber;
mod task;
mod value;
pub mod worker;

use crate::nats::json::tagged;

pub use activity::{Activity, Counters, KvAppData, KvAppEvent, ProgramTimer};
pub use knobs::{Knob, KnobKind, describe_changes};
pub use kv_app::{Job, KvApp};
pub use publisher::Publisher;
pub use subscriber::{Source, Subscriber};
pub use task::Task;
pub use worker::{Worker, WorkerMode};

/// An application's behaviour, with its settings.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Behaviour {
    /// It publishes messages repeatedly.
    Publisher(Box<Publisher>),
    /// It processes the messages of a consumer.
    Worker(Box<Worker>),
    /// It subscribes to subjects, or reads a stream.
    Subscriber(Box<Subscriber>),
    /// It uses a key-value bucket.
    Kv(Box<KvApp>),
}

tagged! {
    Behaviour, "does";
    "publisher" Publisher(settings) strict,
    "worker" Worker(settings) strict,
    "subscriber" Subscriber(settings) strict;
    else Kv(KvApp) strict
}

impl Default for Behaviour {
    fn default() -> Self {
        Self::Publisher(Box::default())
    }
}

impl Behaviour {
    /// Returns whether it is switched on.
    pub const fn is_running(&self) -> bool {
        match self {
            Self::Publisher(publisher) => publisher.running,
            Self::Worker(worker) => worker.running,
            Self::Subscriber(subscriber) => subscriber.running,
            Self::Kv(app) => app.running,
        }
    }

    /// Returns the same behaviour, switched on or off.
    #[must_use]
    pub fn with_running(mut self, running: bool) -> Self {
        match &mut self {
            Self::Publisher(publisher) => publisher.running = running,
            Self::Worker(worker) => worker.running = running,
            Self::Subscriber(subscriber) => subscriber.running = running,
            Self::Kv(app) => app.running = running,
        }
        self
    }

    /// Returns its name: one of [`Self::KINDS`].
    pub const fn kind(&self) -> &'static str {
        match self {
            Self::Publisher(_) => "publisher",
            Self::Worker(_) => "worker",
            Self::Subscriber(_) => "subscriber",
            Self::Kv(app) => app.job.name(),
        }
    }

    /// Checks the settings.
    ///
    /// # Errors
    /// The text says what is wrong with one of them, and what would be right.
    pub fn check(&self) -> Result<(), String> {
        match self {
            Self::Publisher(publisher) => publisher.check(),
            Self::Worker(worker) => worker.check(),
            Self::Subscriber(subscriber) => subscriber.check(),
            Self::Kv(app) => app.check(),
        }
    }
}
