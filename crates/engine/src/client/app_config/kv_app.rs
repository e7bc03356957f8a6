//! Applications that use a key-value bucket: a configured service, a registered service, a candidate for
//! leadership, and a counter.

use serde::{Deserialize, Serialize, Serializer, de};
use serde_json::{Map, Value, json};

use crate::kernel::Span;

/// The kind of an application that uses a key-value bucket.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub enum Job {
    /// It watches keys, and applies changes without a restart.
    #[default]
    Config,
    /// It renews its key regularly; when it stops, the key expires by the bucket's TTL.
    Service,
    /// It wants to be the leader: it creates a key, and updates it as long as nobody else has.
    Elector,
    /// It reads a number and writes the next one; two of these apps race.
    Counter,
}

impl Job {
    /// All jobs.
    pub const ALL: [Self; 4] = [Self::Config, Self::Service, Self::Elector, Self::Counter];

    /// Returns the name of an application with this job.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Config => "config",
            Self::Service => "service",
            Self::Elector => "elector",
            Self::Counter => "counter",
        }
    }

    /// Returns the fields of [`KvApp`] that it uses.
    const fn settings(self) -> &'static [&'static str] {
        match self {
            Self::Config => &["running", "bucket", "key"],
            Self::Service => &["running", "bucket", "key", "value", "every"],
            Self::Elector => &["running", "bucket", "key", "every", "ttl"],
            Self::Counter => &["running", "bucket", "key", "every", "think", "safe", "limit"],
        }
    }

    /// Returns the job with this name.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|job| job.name() == name)
    }
}

/// The settings of an application with a key-value bucket; each job uses some of them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct KvApp {
    /// What it does with the bucket; decides which of the other settings apply.
    pub job: Job,
    /// True if it is switched on.
    pub running: bool,
    /// The bucket's name, without the `KV_` of its stream.
    pub bucket: String,
    /// The key it writes. For a configured service, the pattern it watches; for a registered service, the
    /// prefix of its key, which its name follows.
    pub key: String,
    /// The value that a registered service writes.
    pub value: String,
    /// The interval between its writes.
    pub every: Span,
    /// The time between reading a number and writing the next.
    pub think: Span,
    /// The time without a renewal after which a leader stops considering itself the leader, if ever: the
    /// bucket's TTL.
    pub ttl: Option<Span>,
    /// True if it writes only if the key is unchanged since it read it (`update` with `last=`); false if it
    /// always writes (`put`).
    pub safe: bool,
    /// The number of writes after which it stops; `None`: it goes on.
    pub limit: Option<u64>,
}

impl KvApp {
    /// Returns an application with this job and its default settings.
    pub fn new(job: Job) -> Self {
        let (bucket, key) = match job {
            Job::Config => ("config", ">"),
            Job::Service => ("services", "svc"),
            Job::Elector => ("locks", "leader"),
            Job::Counter => ("numbers", "count"),
        };
        Self {
            job,
            running: true,
            bucket: bucket.to_owned(),
            key: key.to_owned(),
            value: "up".to_owned(),
            every: if job == Job::Counter { Span::secs(1) } else { Span::secs(2) },
            think: Span::millis(200),
            ttl: Some(Span::secs(6)),
            safe: true,
            limit: None,
        }
    }

    /// Returns an application with this job and some settings changed.
    pub(super) fn with_settings(
        job: Job,
        settings: Map<String, Value>,
    ) -> serde_json::Result<Self> {
        let mut fields = serde_json::to_value(Self::new(job))?;
        for (name, value) in settings {
            if !job.settings().contains(&name.as_str()) {
                return Err(de::Error::unknown_field(&name, job.settings()));
            }
            fields[name] = value;
        }
        serde_json::from_value(fields)
    }

    /// Serializes it as a [`super::Behaviour`]: its job, and the settings that the job uses.
    pub(super) fn serialize_settings<S: Serializer>(
        &self,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        let job = json!(self.job.name());
        let fields = json!(self);
        let settings = self.job.settings().iter().map(|&name| (name, &fields[name]));
        serializer.collect_map([("does", &job)].into_iter().chain(settings))
    }

    pub(super) fn check(&self) -> Result<(), String> {
        use crate::client::Dialect;
        use crate::client::kv::names;
        names::bucket(&self.bucket)?;
        match self.job {
            Job::Config => names::pattern(&self.key)?,
            _ => names::key(&self.key, Dialect::Python)?,
        }
        if self.every < Span::millis(10) {
            return Err("use at least 10ms".to_owned());
        }
        Ok(())
    }

    /// Returns whether it has reached its limit.
    pub(in crate::client) fn is_done(&self, counters: &super::Counters) -> bool {
        self.job == Job::Counter && self.limit.is_some_and(|limit| counters.acked >= limit)
    }

    /// Returns the key that the application with this name writes.
    pub fn own_key(&self, name: &str) -> String {
        match self.job {
            Job::Service => {
                let to_key_char = |c: char| if c.is_ascii_alphanumeric() { c } else { '-' };
                format!("{}.{}", self.key, name.chars().map(to_key_char).collect::<String>())
            }
            _ => self.key.clone(),
        }
    }
}
