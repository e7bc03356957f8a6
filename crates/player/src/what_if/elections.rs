//! The history of the keys for which built-in electors compete. Their rejected writes are no trouble: those
//! are how a candidate learns that another app leads.

use std::collections::BTreeMap;
use std::sync::Arc;

use windtunnel_engine::client::Behaviour;
use windtunnel_engine::client::app_config::Job;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::World;
use windtunnel_engine::world::results::{Count, PublishOutcome, Results, TrackedMessage};

/// The writes of the electors of a run.
#[derive(Debug, Default)]
pub(super) struct Elections {
    /// The number of those that were rejected.
    pub(super) rejected: u64,
    /// True if there were any.
    pub(super) has_writes: bool,
    /// The first time that a key went from one app to another.
    pub(super) takeover: Option<Takeover>,
    /// The first app whose renewal of its key was rejected.
    pub(super) failed_renewal: Option<Arc<str>>,
}

/// An app's first write to a key that another app had.
#[derive(Debug)]
pub(super) struct Takeover {
    pub(super) app: Arc<str>,
    /// The time since the other app's last write.
    pub(super) after: Span,
}

impl Elections {
    pub(super) fn new(world: &World, results: &Results) -> Self {
        let mut elections = Self::default();
        let messages: Vec<&TrackedMessage> =
            results.entries(Count::Published).map(|it| it.message).collect();
        let mut last_writes: BTreeMap<&str, &TrackedMessage> = BTreeMap::new();
        let mut own_writes: BTreeMap<Arc<str>, &TrackedMessage> = BTreeMap::new();
        for message in messages.into_iter().rev() {
            let Some(app) = message.client.clone().filter(|app| is_elector(world, app)) else {
                continue;
            };
            elections.has_writes = true;
            let last = last_writes.get(&*message.subject).copied();
            let own = own_writes.insert(Arc::clone(&app), message);
            match message.outcome {
                PublishOutcome::Rejected(_) => {
                    elections.rejected += 1;
                    if own
                        .is_some_and(|own| own.is_acknowledged() && is_removed_before(own, message))
                    {
                        elections.failed_renewal.get_or_insert(app);
                    }
                }
                PublishOutcome::Acknowledged => {
                    if let Some(last) = last.filter(|last| last.client != message.client) {
                        let after = message.published.at.since(last.published.at);
                        elections.takeover.get_or_insert(Takeover { app, after });
                    }
                    last_writes.insert(&message.subject, message);
                }
                PublishOutcome::Sent | PublishOutcome::Unanswered => {}
            }
        }
        elections
    }
}

fn is_removed_before(write: &TrackedMessage, next: &TrackedMessage) -> bool {
    write.originals().filter_map(|it| it.removal.as_ref()).any(|it| it.moment < next.answered)
}

fn is_elector(world: &World, name: &str) -> bool {
    let app = world.process(name).and_then(|process| world.client(process)?.app());
    app.is_some_and(|app| matches!(&**app.behaviour(), Behaviour::Kv(it) if it.job == Job::Elector))
}
