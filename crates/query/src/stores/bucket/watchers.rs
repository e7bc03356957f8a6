//! The consumers that clients create to watch a bucket or to read from an object store, in words.

use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::api::ConsumerConfig;
use windtunnel_engine::world::ConsumerView;
use windtunnel_engine::world::bucket::SubjectKind;

use crate::names::Names;

/// A consumer of a bucket or store.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Watcher {
    /// The application that receives its messages; none if it has stopped: then the server removes the
    /// consumer after a while.
    pub app: Option<ProcId>,
    /// Its purpose: "watches", or "reads" for an object's chunks.
    pub(crate) does: &'static str,
    /// The keys or objects it reads: "db.*", ">".
    pub what: String,
}

impl Watcher {
    /// Describes a consumer. Returns none for a durable one, whose name says enough, and for one of a mirror
    /// or source.
    pub fn from_consumer(names: Names<'_>, consumer: &ConsumerView<'_>) -> Option<Self> {
        let config: &ConsumerConfig =
            consumer.config().filter(|config| !config.is_durable() && !config.sourcing)?;
        let reader = names.reader(&config.deliver_subject);
        let mut does =
            if reader.is_some_and(|reader| !reader.keeps_reading) { "reads" } else { "watches" };
        let mut what: Vec<String> = Vec::new();
        for filter in config.filters() {
            what.push(match SubjectKind::parse(filter) {
                Some(SubjectKind::Key { key, .. }) => key.to_owned(),
                Some(SubjectKind::Meta { object, .. }) => object,
                Some(SubjectKind::Chunk { .. }) => {
                    does = "reads";
                    "chunks".to_owned()
                }
                None => filter.to_owned(),
            });
        }
        let what = if what.is_empty() { ">".to_owned() } else { what.join(", ") };
        Some(Self { app: reader.map(|reader| reader.app), does, what })
    }

    /// Returns a short text: "api watches db.*".
    pub fn text(&self, names: Names<'_>) -> String {
        let who = self.app.map(|app| format!("{} ", names.name(app)));
        let what = if self.what == ">" { "everything" } else { &self.what };
        format!("{}{} {what}", who.unwrap_or_default(), self.does)
    }
}
