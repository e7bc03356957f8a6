//! What the streams and apps of a world depend on, whether they have it, and the diagnosis if they do not.

use std::sync::Arc;

use windtunnel_diagnosis::{Diagnosis, diagnose_obstacle, diagnose_source, diagnose_subject};
use windtunnel_engine::client::Behaviour;
use windtunnel_engine::client::app_config::Source;
use windtunnel_engine::nats::api::StreamSource;
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_engine::world::{ClusterId, Obstacle, StreamName, World};

/// The number of a publisher's messages whose subjects are tried. One that a stream takes is enough.
const SUBJECTS: u64 = 6;

/// Something without which a stream or an app cannot work.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Need {
    /// The cluster of its owner.
    cluster: ClusterId,
    /// The name of the stream or app that has the need.
    pub(super) owner: String,
    target: Target,
}

#[derive(Debug, Clone, PartialEq)]
enum Target {
    /// The origin of a mirror or source.
    Origin { source: Box<StreamSource>, is_mirror: bool },
    /// The stream of an app, which may be that of a bucket.
    Stream(Arc<str>),
    /// The consumer of a worker that does not create it.
    Consumer { stream: Arc<str>, name: Arc<str> },
    /// A stream for the subjects of a publisher that waits for acks.
    Subjects(Vec<String>),
}

/// Returns the needs of all streams and apps in a world.
pub(super) fn needs_in(world: &World) -> Vec<Need> {
    let mut needs = Vec::new();
    for view in world.streams() {
        for source in view.origins() {
            let is_mirror = view.mirror().is_some();
            let target = Target::Origin { source: Box::new(source.clone()), is_mirror };
            needs.push(Need { cluster: view.cluster, owner: view.name.to_string(), target });
        }
    }
    for app in world.apps() {
        let Some(cluster) = world.cluster_of(app) else { continue };
        let Some(running) = world.client(app).and_then(|client| client.app()) else { continue };
        let name = world.name(app);
        for target in targets_of(name, running.behaviour()) {
            needs.push(Need { cluster, owner: name.to_owned(), target });
        }
    }
    needs
}

fn targets_of(app: &str, behaviour: &Behaviour) -> Vec<Target> {
    match behaviour {
        Behaviour::Publisher(it) if it.acknowledged => {
            vec![Target::Subjects(it.first_subjects(app, SUBJECTS).collect())]
        }
        Behaviour::Publisher(_) => Vec::new(),
        Behaviour::Worker(it) => {
            let stream: Arc<str> = it.stream.as_str().into();
            let mut targets = vec![Target::Stream(Arc::clone(&stream))];
            if it.create.is_none() {
                targets.push(Target::Consumer { stream, name: it.consumer.as_str().into() });
            }
            targets
        }
        Behaviour::Subscriber(it) => match &it.source {
            Source::Ordered { stream, .. } | Source::Ephemeral { stream, .. } => {
                vec![Target::Stream(stream.as_str().into())]
            }
            Source::Core { .. } => Vec::new(),
        },
        Behaviour::Kv(it) => vec![Target::Stream(format!("KV_{}", it.bucket).into())],
    }
}

impl Need {
    /// Returns whether another need has the same owner, and is of the same kind.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        (self.cluster, &self.owner) == (other.cluster, &other.owner)
            && std::mem::discriminant(&self.target) == std::mem::discriminant(&other.target)
    }

    /// Returns whether it is met in a world.
    pub(super) fn is_met(&self, world: &World) -> bool {
        match &self.target {
            Target::Origin { source, .. } => world.sourcings().iter().any(|it| {
                (it.cluster, &**it.stream) == (self.cluster, &*self.owner)
                    && it.sourcing.source() == &**source
                    && it.consumer().is_some()
            }),
            Target::Stream(name) => world.stream(self.cluster, name).is_some(),
            Target::Consumer { stream, name } => {
                world.consumer(self.cluster, stream, name).is_some()
            }
            Target::Subjects(subjects) => world.process(&self.owner).is_some_and(|app| {
                let mut obstacles = subjects.iter().map(|subject| world.obstacle(app, subject));
                obstacles.any(|it| matches!(it, None | Some(Obstacle::NoAck(_))))
            }),
        }
    }

    /// Returns whether the origin of a mirror or source exists; `None` for the need of an app.
    pub(super) fn has_origin(&self, world: &World) -> Option<bool> {
        let Target::Origin { source, .. } = &self.target else { return None };
        let cluster = world.origin_cluster(self.cluster, source);
        Some(cluster.is_some_and(|cluster| world.stream(cluster, &source.name).is_some()))
    }

    /// Returns why it is not met in a world, if a diagnosis says so.
    pub(super) fn diagnose(&self, world: &World) -> Option<Diagnosis> {
        let cluster = self.cluster;
        let named = |name: &Arc<str>| StreamName { cluster, name: Arc::clone(name) };
        let diagnosis = match &self.target {
            Target::Origin { source, .. } => {
                diagnose_source(world, &world.stream(cluster, &self.owner)?, source)
            }
            Target::Stream(name) => {
                diagnose_obstacle(world, cluster, Obstacle::NoStream(named(name)))
            }
            Target::Consumer { stream, name } => diagnose_obstacle(
                world,
                cluster,
                Obstacle::NoConsumer(named(stream), Arc::clone(name)),
            ),
            Target::Subjects(subjects) => {
                let subject = subjects.first()?;
                match world.obstacle(world.process(&self.owner)?, subject)? {
                    Obstacle::NoStreamForSubject => Some(diagnose_subject(world, cluster, subject)),
                    obstacle => diagnose_obstacle(world, cluster, obstacle),
                }
            }
        };
        diagnosis.filter(|it| !it.cause.is_idle())
    }

    /// Says that it was never met, with the cause if there is one. Returns `None` if another need says it.
    pub(super) fn warning(&self, cause: Option<&Diagnosis>) -> Option<String> {
        let failure = match &self.target {
            Target::Origin { source, is_mirror: true } => {
                format!("reached its origin {}", source.name)
            }
            Target::Origin { source, .. } => format!("reached its source {}", source.name),
            Target::Stream(name) => match BucketKind::from_stream_name(name) {
                Some(BucketKind::Bucket(_)) => "found its bucket".to_owned(),
                _ => "found its stream".to_owned(),
            },
            // There is a diagnosis as soon as the consumer's stream exists.
            Target::Consumer { .. } if cause.is_none() => return None,
            Target::Consumer { .. } => "found its consumer".to_owned(),
            Target::Subjects(_) => "found a stream for its messages".to_owned(),
        };
        let cause = cause.map(|it| format!(" {}", it.plain_text())).unwrap_or_default();
        Some(format!("{} never {failure} in a trial run.{cause}", self.owner))
    }
}
