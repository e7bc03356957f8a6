//! The things that a change applies to, in the words of the menu and in those of a line.

use windtunnel_engine::world::bucket::BucketKind;

use super::configs::Owner;
use super::field::{self, ConfigTarget};
use super::latency;
use super::outline::Outline;

/// The sort of thing that a change applies to, such as a stream, a consumer or a link. Each variant says how
/// the change's target names the thing.
#[derive(Debug, Clone, Copy)]
pub(super) enum Thing {
    /// A stream or consumer of one of these kinds. The target is a [`ConfigTarget`].
    Configured(&'static [Owner]),
    /// The app whose name is the target.
    App,
    /// The cluster whose name is the target.
    Cluster,
    /// A link. The target is the names of its ends, with a space between.
    Link,
    /// A fault. The target is the index of its first input.
    Fault,
    /// An action. The target is the index of its input.
    Action,
    /// All things of this name, such as `workers`. The target is empty.
    All(&'static str),
}

impl Thing {
    /// Returns the words with which a line about such a thing can begin.
    pub(super) fn nouns(self) -> Vec<&'static str> {
        match self {
            Self::Configured(owners) => owners.iter().map(|owner| noun_of(*owner)).collect(),
            Self::App => vec!["app"],
            Self::Cluster => vec!["cluster"],
            Self::Link => vec!["link"],
            Self::Fault => vec!["fault"],
            Self::Action => vec!["action"],
            Self::All(noun) => vec![noun],
        }
    }

    /// Returns the number of words that follow the noun to say which thing is meant.
    pub(super) const fn name_count(self) -> usize {
        match self {
            Self::All(_) => 0,
            Self::Link => 2,
            _ => 1,
        }
    }

    /// Returns a target in the words of the menu: "between the servers of us-east".
    pub(super) fn subject(self, outline: &Outline<'_>, target: &str) -> String {
        match self {
            Self::Configured(_) => field::subject(outline, target),
            Self::App | Self::Cluster => target.to_owned(),
            Self::Link => latency::subject(target),
            Self::Fault => outline.fault_label(target),
            Self::Action => outline.action_label(target),
            Self::All(noun) => format!("all {noun}"),
        }
    }

    /// Returns a target in the words of a question: "the consumer billing".
    pub(super) fn noun_phrase(self, outline: &Outline<'_>, target: &str) -> String {
        match self {
            Self::Configured(_) => configured_noun_phrase(outline, target),
            Self::Fault => outline.fault_noun(target),
            Self::Action => format!("the step “{}”", outline.action_label(target)),
            _ => self.subject(outline, target),
        }
    }

    /// Returns the ways in which a line can name a target, the shortest first: `stream ORDERS`, `fault 2`.
    pub(super) fn addresses(self, outline: &Outline<'_>, target: &str) -> Vec<String> {
        let numbered = |noun: &str, number: Option<usize>| {
            number.map(|number| format!("{noun} {number}")).into_iter().collect()
        };
        match self {
            Self::Configured(_) => configured_addresses(outline, target),
            Self::App => vec![format!("app {target}")],
            Self::Cluster => vec![format!("cluster {target}")],
            Self::Link => {
                let (a, b) = target.split_once(' ').unwrap_or_default();
                vec![format!("link {a} {b}"), format!("link {b} {a}")]
            }
            Self::Fault => numbered("fault", outline.fault_number(target)),
            Self::Action => numbered("action", outline.action_number(target)),
            Self::All(noun) => vec![noun.to_owned()],
        }
    }
}

/// Returns the word by which conditions name such an owner too.
const fn noun_of(owner: Owner) -> &'static str {
    match owner {
        Owner::Stream => "stream",
        Owner::Bucket => "bucket",
        Owner::ObjectStore => "store",
        Owner::Consumer => "consumer",
    }
}

fn configured_noun_phrase(outline: &Outline<'_>, target: &str) -> String {
    let Some(ConfigTarget { cluster, stream, consumer }) = ConfigTarget::parse(target) else {
        return String::new();
    };
    let name = match (consumer, BucketKind::from_stream_name(stream)) {
        (Some(consumer), _) => format!("the consumer {consumer}"),
        (None, Some(BucketKind::Bucket(name))) => format!("the bucket {name}"),
        (None, Some(BucketKind::Store(name))) => format!("the object store {name}"),
        (None, None) => stream.to_owned(),
    };
    if outline.regions.clusters.len() == 1 { name } else { format!("{name} in {cluster}") }
}

fn configured_addresses(outline: &Outline<'_>, target: &str) -> Vec<String> {
    let Some(ConfigTarget { cluster, stream, consumer }) = ConfigTarget::parse(target) else {
        return Vec::new();
    };
    let (owner, name) = match (consumer, BucketKind::from_stream_name(stream)) {
        (Some(consumer), _) => (Owner::Consumer, format!("{stream}/{consumer}")),
        (None, Some(BucketKind::Bucket(name))) => (Owner::Bucket, name.to_owned()),
        (None, Some(BucketKind::Store(name))) => (Owner::ObjectStore, name.to_owned()),
        (None, None) => (Owner::Stream, stream.to_owned()),
    };
    let noun = noun_of(owner);
    let full = format!("{noun} {cluster}/{name}");
    if outline.regions.clusters.len() > 1 {
        return vec![full];
    }
    vec![format!("{noun} {name}"), full]
}
