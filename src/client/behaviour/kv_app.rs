//! Applications that use a key-value bucket: a configured service, a registered service, a candidate for
//! leadership, and a counter.

use crate::kernel::Span;
use crate::nats::json::{self, Fields, Object, Writer, one_of};

/// The kind of an application that uses a key-value bucket.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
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

    /// Returns the job with this name.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|job| job.name() == name)
    }
}

/// The settings of an application with a key-value bucket; each job uses some of them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KvApp {
    /// The job.
    pub job: Job,
    /// True if it is switched on.
    pub running: bool,
    /// The bucket.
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

/// The fields in a lesson or a link, without the job, which is in `does`.
struct Knobs<'a>(&'a mut KvApp);

impl Fields for Knobs<'_> {
    fn fields(&mut self, object: &mut Object<'_>) {
        let app = &mut *self.0;
        object.has("running", &mut app.running);
        object.has("bucket", &mut app.bucket);
        object.has("key", &mut app.key);
        if app.job == Job::Service {
            object.has("value", &mut app.value);
        }
        if app.job != Job::Config {
            object.has("every", &mut app.every);
        }
        if app.job == Job::Counter {
            object.has("think", &mut app.think);
            object.has("safe", &mut app.safe);
            object.has("limit", &mut app.limit);
        }
        if app.job == Job::Elector {
            object.has("ttl", &mut app.ttl);
        }
    }
}

impl KvApp {
    /// Returns an application with this job and its default settings.
    pub fn of(job: Job) -> Self {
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

    /// Reads the application of this name; `known` are the names of the other behaviours.
    pub(super) fn read(
        name: &str,
        object: &mut Object<'_>,
        known: &[&'static str],
    ) -> json::Result<Self> {
        let Some(job) = Job::named(name) else {
            let jobs = Job::ALL.iter().map(|job| job.name());
            let known: Vec<&str> = known.iter().copied().chain(jobs).collect();
            return Err(one_of("variant", name, &known));
        };
        let mut app = Self::of(job);
        Knobs(&mut app).fields(object);
        Ok(app)
    }

    /// Writes its name and the fields that its job uses.
    pub(super) fn write_fields(&self, to: &mut Writer) {
        let job = self.job;
        to.field("does", &job.name());
        to.field("running", &self.running).field("bucket", &self.bucket).field("key", &self.key);
        if job == Job::Service {
            to.field("value", &self.value);
        }
        if job != Job::Config {
            to.field("every", &self.every);
        }
        if job == Job::Counter {
            to.field("think", &self.think).field("safe", &self.safe).field("limit", &self.limit);
        }
        if job == Job::Elector {
            to.field("ttl", &self.ttl);
        }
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

    /// Returns the key that it writes.
    pub(in crate::client) fn own_key(&self, name: &str) -> String {
        match self.job {
            Job::Service => {
                let plain = |c: char| if c.is_ascii_alphanumeric() { c } else { '-' };
                format!("{}.{}", self.key, name.chars().map(plain).collect::<String>())
            }
            _ => self.key.clone(),
        }
    }
}
