//! The first settings of an application that is added: they suit the place where it is added and the streams
//! that exist.

use windtunnel_engine::client::app_config::{Job, Source};
use windtunnel_engine::client::{Behaviour, Deliver};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::{Retention, StreamConfig};
use windtunnel_engine::nats::subject::tokens;
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_engine::world::{ClientSpec, ClusterId, Role, StreamView, World};

/// Returns a new application of this kind (one of [`Behaviour::KINDS`]) in a cluster. It works with the
/// stream of this name, if it is there.
pub fn new_app(
    world: &World,
    kind: &str,
    cluster: ClusterId,
    selected: Option<&str>,
) -> Option<ClientSpec> {
    let mut streams = world.streams();
    streams.retain(|stream| stream.jetstream == world.topology().jetstream_of(cluster));
    // In a super-cluster, those of its own cluster come first.
    streams.sort_by_key(|stream| stream.cluster != cluster);
    let named = |name: &str| streams.iter().find(|stream| **stream.name == *name);
    let stream = selected.and_then(named);
    let config = |stream: Option<&StreamView<'_>>| stream.and_then(StreamView::config).cloned();
    let is_plain = |view: &&StreamView<'_>| BucketKind::from_stream_name(view.name).is_none();
    let first_plain = || streams.iter().find(is_plain);
    // Publishers and workers need a plain stream, not that of a bucket or an object store.
    let chosen = stream.filter(is_plain);
    let stream_config = config(chosen.or_else(first_plain));
    let subject = stream_config.as_ref().and_then(|config| config.subjects.first()).cloned();
    let mut behaviour = Behaviour::from_kind(kind).ok()?;
    match &mut behaviour {
        Behaviour::Publisher(settings) => {
            if let Some(subject) = subject {
                settings.subject = example_subject(&subject);
            }
        }
        Behaviour::Worker(settings) => {
            let is_queue = |config: &StreamConfig| config.retention == Retention::WorkQueue;
            let queue = || streams.iter().find(|view| view.config().is_some_and(|c| is_queue(c)));
            if let Some(view) = chosen.or_else(queue).or_else(first_plain) {
                settings.stream = view.name.to_string();
            }
        }
        Behaviour::Kv(settings) => {
            let mut candidates = stream.into_iter().chain(&streams);
            if let Some(bucket) = candidates.find_map(|view| view.name.strip_prefix("KV_")) {
                bucket.clone_into(&mut settings.bucket);
            }
            // Thinking for more than half of each interval makes two counters overlap, whenever each of them
            // started.
            if settings.job == Job::Counter {
                settings.think = Span(settings.every.0 / 5 * 4);
            }
        }
        Behaviour::Subscriber(settings) => {
            // It reads the selected stream in order, or subscribes to the subject of the first one.
            if let Some(config) = config(stream) {
                settings.source = Source::Ordered {
                    stream: config.name.clone(),
                    filters: Vec::new(),
                    deliver: Deliver::All,
                    pull: false,
                };
            } else if let Some(subject) = subject {
                settings.source = Source::Core { subject, queue: None };
            }
        }
    }
    let cluster = &world.topology().cluster(cluster)?.name;
    let spec = ClientSpec::new(&free_name(world, kind), cluster, Role::Publisher);
    Some(ClientSpec { behaviour: Some(behaviour), ..spec })
}

/// Returns a subject that a pattern matches: `orders.>` becomes `orders.new`.
pub fn example_subject(pattern: &str) -> String {
    let parts: Vec<&str> = tokens(pattern)
        .map(|token| if matches!(token, "*" | ">") { "new" } else { token })
        .collect();
    parts.join(".")
}

/// Returns the first free name: `worker-1`, `worker-2` …
fn free_name(world: &World, kind: &str) -> String {
    let free = |name: &String| world.process(name).is_none();
    (1..).map(|n: u32| format!("{kind}-{n}")).find(free).unwrap_or_else(|| kind.to_owned())
}
