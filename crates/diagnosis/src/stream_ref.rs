//! A reference to a stream in a diagnosis, with the commands that reach it from any region.

use std::fmt;

use windtunnel_console::{LineBuilder, console_for};
use windtunnel_engine::nats::api::StreamConfig;
use windtunnel_engine::nats::subject::{matches, overlaps};
use windtunnel_engine::world::bucket::{BucketKind, SubjectKind};
use windtunnel_engine::world::{ClientSpec, ClusterId, JetStreamId, StreamName, StreamView, World};
use windtunnel_text::capitalized;

use super::explanation::Remedy;

/// The names that a second region may get.
const NEW_REGION_NAMES: [&str; 2] = ["eu-west", "ap-south"];
/// The console of a world with one region.
const DEFAULT_CONSOLE: &str = "cli";

/// A stream that may or may not exist. It is displayed as "ORDERS", or "the bucket config in eu-west".
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StreamRef {
    /// The name of the stream.
    pub name: String,
    /// Its region, if the world has several.
    pub region: Option<String>,
    /// Its cluster; `None` if that has yet to be added.
    pub(crate) cluster: Option<ClusterId>,
    /// The client that runs commands there, if the world has several regions.
    console: Option<String>,
}

impl StreamRef {
    pub(super) fn new(world: &World, cluster: ClusterId, name: &str) -> Self {
        let region = world.past().region(cluster).map(str::to_owned);
        let console = region.as_ref().map(|_| console_for(world, cluster, DEFAULT_CONSOLE));
        Self { name: name.to_owned(), region, cluster: Some(cluster), console }
    }

    /// Returns the stream of this name in a world, if there is one.
    pub(super) fn find<'a>(&self, world: &'a World) -> Option<StreamView<'a>> {
        world.stream(self.cluster?, &self.name)
    }

    /// Returns the same reference for a later world, which may have more regions.
    pub(super) fn renewed(&self, world: &World) -> Option<Self> {
        Some(Self::new(world, self.cluster?, &self.name))
    }

    /// Returns its name for the beginning of a sentence.
    pub(super) fn capitalized(&self) -> String {
        capitalized(&self.to_string())
    }

    pub(super) fn from_view(world: &World, stream: &StreamView<'_>) -> Self {
        Self::new(world, stream.cluster, stream.name)
    }

    pub(super) fn from_name(world: &World, stream: &StreamName) -> Self {
        Self::new(world, stream.cluster, &stream.name)
    }

    /// Returns a stream in a region that has yet to be added.
    pub(super) fn in_new_region(region: &str, name: &str) -> Self {
        let console = Some(ClientSpec::console_of(region).name);
        Self { name: name.to_owned(), region: Some(region.to_owned()), cluster: None, console }
    }

    /// Returns whether the stream is neither a bucket nor an object store.
    pub(super) fn is_plain(&self) -> bool {
        BucketKind::from_stream_name(&self.name).is_none()
    }

    /// Begins the line of a command, such as `nats stream add`, that runs in its region.
    pub(super) fn line(&self, command: &str) -> LineBuilder {
        match &self.console {
            Some(console) => LineBuilder::new(&format!("{console}> {command}")),
            None => LineBuilder::new(command),
        }
    }

    /// Returns the line that sets one flag of its configuration.
    pub(super) fn edit(&self, flag: &str) -> String {
        self.line("nats stream edit").arg(&self.name).add(flag).add("--force").build()
    }

    /// Returns the line that deletes the stream.
    pub(super) fn remove(&self) -> String {
        self.line("nats stream rm").arg(&self.name).add("--force").build()
    }

    /// Returns the `nats stream info` command for the stream, as typed for a real server.
    pub(super) fn info(&self) -> String {
        LineBuilder::new("nats stream info").arg(&self.name).build()
    }

    /// Returns the remedy that creates the stream. A plain stream gets `subjects`, or `NAME.*` in lower case
    /// if there are none.
    pub(super) fn create(&self, subjects: &[String]) -> Remedy {
        let default_subjects = [format!("{}.*", self.name.to_lowercase())];
        let subjects = if subjects.is_empty() { &default_subjects } else { subjects }.join(",");
        let line = match BucketKind::from_stream_name(&self.name) {
            Some(BucketKind::Bucket(name)) => self.line("nats kv add").arg(name).build(),
            Some(BucketKind::Store(name)) => self.line("nats object add").arg(name).build(),
            None => self
                .line("nats stream add")
                .arg(&self.name)
                .flag("--subjects", &subjects)
                .add("--defaults")
                .build(),
        };
        Remedy { label: format!("Create {self}"), line }
    }

    /// Returns the remedy that stores a sample message with this subject in the stream.
    pub(super) fn publish(&self, subject: &str) -> Option<Remedy> {
        Some(match SubjectKind::parse(subject) {
            Some(SubjectKind::Key { bucket, key }) => Remedy {
                label: format!("Put a value for {key}"),
                line: self.line("nats kv put").arg(bucket).arg(key).arg("sample").build(),
            },
            None if !subject.starts_with('$') => Remedy {
                label: format!("Publish to {subject}"),
                line: self.line("nats pub -J").template_arg(subject).arg("sample").build(),
            },
            _ => return None,
        })
    }
}

impl fmt::Display for StreamRef {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&describe_stream_name(&self.name, self.region.as_deref()))
    }
}

/// Returns "the stream ORDERS", or "the bucket config in eu-west".
pub(super) fn describe_stream_name(name: &str, region: Option<&str>) -> String {
    let place = region.map(|region| format!(" in {region}")).unwrap_or_default();
    match BucketKind::from_stream_name(name) {
        Some(kind) => format!("the {} {}{place}", kind.word(), kind.name()),
        None => format!("the stream {name}{place}"),
    }
}

/// Returns whether a subject matches one of the filters, or there are none.
pub(super) fn passes_filters(filters: &[String], subject: &str) -> bool {
    filters.is_empty() || filters.iter().any(|filter| matches(filter, subject))
}

/// Returns a subject that matches a pattern: each wildcard becomes "sample".
pub(super) fn example_subject(pattern: &str) -> String {
    let tokens =
        pattern.split('.').map(|token| if matches!(token, "*" | ">") { "sample" } else { token });
    tokens.collect::<Vec<_>>().join(".")
}

/// Returns whether a stream of a JetStream has a subject that overlaps with this one.
pub(super) fn is_subject_taken(world: &World, jetstream: JetStreamId, subject: &str) -> bool {
    let streams = world.streams();
    let local = streams.iter().filter(|view| view.jetstream == jetstream);
    local.flat_map(StreamView::subjects).any(|own| overlaps(own, subject))
}

/// Returns whether two names differ only as a typing error would make them.
pub(super) fn is_misspelling(a: &str, b: &str) -> bool {
    a != b && strsim::osa_distance(&a.to_lowercase(), &b.to_lowercase()) <= 1
}

/// Returns a subject for a new stream that no stream of the JetStream has, and that matches the first filter,
/// if there is one. `is_shared` is true if other streams need a part of that filter too.
///
/// The subject follows the name where possible: ORDERS gets `orders.*`, which leaves `orders.us.>` for
/// ORDERS-US.
pub(super) fn free_subject(
    world: &World,
    jetstream: Option<JetStreamId>,
    name: &str,
    filters: &[String],
    is_shared: bool,
) -> Option<String> {
    let name = name.to_lowercase();
    let tokens: Vec<&str> = name.split(['-', '_']).filter(|token| !token.is_empty()).collect();
    let mut subjects = vec![format!("{name}.*")];
    if tokens.len() > 1 {
        subjects.insert(0, format!("{}.>", tokens.join(".")));
    }
    if let Some(filter) = filters.first() {
        let last_token = tokens.last()?;
        subjects.retain(|subject| matches(filter, &example_subject(subject)));
        if !is_shared {
            subjects.push(filter.clone());
        }
        subjects.push(filter.replace('>', &format!("{last_token}.>")).replace('*', last_token));
    }
    subjects
        .into_iter()
        .find(|subject| jetstream.is_none_or(|it| !is_subject_taken(world, it, subject)))
}

/// Returns a name that no region has, preferably `wanted`.
pub(super) fn free_region<'a>(world: &World, wanted: Option<&'a str>) -> Option<&'a str> {
    wanted.into_iter().chain(NEW_REGION_NAMES).find(|region| world.cluster_id(region).is_none())
}

/// Returns the remedy that adds a leaf region to a cluster. Both then get a domain named after themselves.
pub(super) fn add_region(
    world: &World,
    cluster: ClusterId,
    wanted: Option<&str>,
) -> Option<Remedy> {
    let region = free_region(world, wanted)?;
    let hub = &world.topology().cluster(cluster)?.name;
    let line = format!("region add {region} --link leaf --to {hub} --force");
    Some(Remedy { label: format!("Add the region {region}"), line })
}

/// Returns the remedy that gives a region this domain, or `None` if the domain looks like a typing error.
pub(super) fn add_domain(world: &World, cluster: ClusterId, domain: &str) -> Option<Remedy> {
    let is_valid_name = domain.chars().all(|it| it.is_ascii_alphanumeric() || "-_".contains(it));
    if !is_valid_name || world.topology().clusters.iter().any(|it| is_misspelling(&it.name, domain))
    {
        return None;
    }
    // A region of that name gets the domain with its first leaf link.
    add_region(world, world.cluster_id(domain).unwrap_or(cluster), Some(domain))
}

/// The number of a stream's latest messages whose subjects are compared with a filter.
const MAX_COMPARED_MESSAGES: usize = 100;

/// Returns whether a word of a filter is one letter away from the word of a subject. Short words and numbers
/// often differ that little on purpose.
pub(super) fn misses_by_typo(filter: &str, subject: &str) -> bool {
    let is_word = |token: &str| token.len() > 2 && token.chars().all(char::is_alphabetic);
    filter.split('.').zip(subject.split('.')).any(|(a, b)| is_word(a) && is_misspelling(a, b))
}

/// Returns whether the subject of one of a stream's latest messages misses a filter by a typing error.
pub(super) fn has_near_miss(view: &StreamView<'_>, filter: &str) -> bool {
    view.best().is_some_and(|replica| {
        let mut latest =
            replica.stream.store().iter_back_from(u64::MAX).take(MAX_COMPARED_MESSAGES);
        latest.any(|it| misses_by_typo(filter, &it.subject))
    })
}

/// Returns the first of the [`sample_steps`].
pub(super) fn first_sample_step(
    world: &World,
    view: &StreamView<'_>,
    filters: &[String],
) -> Option<Remedy> {
    let is_shared = false;
    sample_steps(world, view, filters, is_shared).into_iter().next()
}

/// Returns the steps that store a sample message which passes the filters: first an edit, if the stream has
/// no suitable subject, and then a publish. For `is_shared`, see [`free_subject`].
pub(super) fn sample_steps(
    world: &World,
    view: &StreamView<'_>,
    filters: &[String],
    is_shared: bool,
) -> Vec<Remedy> {
    // A mirror gets its messages through its origin.
    let mirror =
        view.mirror().filter(|it| it.filter_subject.is_empty() && it.subject_transforms.is_empty());
    let origin =
        mirror.and_then(|it| world.stream(world.origin_cluster(view.cluster, it)?, &it.name));
    let view = origin.as_ref().unwrap_or(view);
    let stream = StreamRef::from_view(world, view);
    let Some((config, replica)) = view.config().zip(view.best()) else { return Vec::new() };
    // A message on the subject of a misspelt filter would hide the typing error.
    let mut latest = replica.stream.store().iter_back_from(u64::MAX).take(MAX_COMPARED_MESSAGES);
    if !latest.any(|it| passes_filters(filters, &it.subject))
        && filters.iter().any(|filter| has_near_miss(view, filter))
    {
        return Vec::new();
    }
    // In a bucket, a new value for a known key is a clearer example than a new key.
    let last = if stream.is_plain() { None } else { replica.stream.store().last() };
    if let Some(subject) = sample_subject(config, filters, last.map(|it| it.subject.to_string())) {
        return stream.publish(&subject).into_iter().collect();
    }
    // Adding a subject for a misspelt filter would hide the typing error.
    let is_misspelt = |filter: &String| {
        let differs = |own: &String| {
            filter.split('.').zip(own.split('.')).any(|(a, b)| a.len() > 1 && is_misspelling(a, b))
        };
        config.subjects.iter().any(differs)
    };
    if filters.first().is_none_or(is_misspelt) || config.mirror.is_some() || !stream.is_plain() {
        return Vec::new();
    }
    let Some(free) = free_subject(world, Some(view.jetstream), view.name, filters, is_shared)
    else {
        return Vec::new();
    };
    let subjects = [config.subjects.as_slice(), std::slice::from_ref(&free)].concat().join(",");
    let line = stream
        .line("nats stream edit")
        .arg(&stream.name)
        .flag("--subjects", &subjects)
        .add("--force")
        .build();
    let edit = Remedy { label: format!("Add the subject {free} to {}", stream.name), line };
    [edit].into_iter().chain(stream.publish(&example_subject(&free))).collect()
}

/// Returns the remedy that stores a message in a stream which none of the filters matches.
pub(super) fn unmatched_sample(
    world: &World,
    view: &StreamView<'_>,
    filters: &[String],
) -> Option<Remedy> {
    let mut examples = view.config()?.subjects.iter().map(|pattern| example_subject(pattern));
    let subject = examples.find(|subject| !passes_filters(filters, subject))?;
    let Remedy { label, line } = StreamRef::from_view(world, view).publish(&subject)?;
    Some(Remedy { label: format!("{label} (matches no filter)"), line })
}

/// Returns a subject that a stream takes, and that passes one of the filters if there are any.
fn sample_subject(
    config: &StreamConfig,
    filters: &[String],
    preferred: Option<String>,
) -> Option<String> {
    let is_stream_subject = |subject: &str| config.subjects.iter().any(|own| matches(own, subject));
    let usable_filters =
        filters.iter().filter(|filter| config.subjects.iter().any(|own| overlaps(own, filter)));
    let examples = usable_filters.chain(&config.subjects).map(|pattern| example_subject(pattern));
    preferred
        .into_iter()
        .chain(examples)
        .find(|subject| passes_filters(filters, subject) && is_stream_subject(subject))
}
