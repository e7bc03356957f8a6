//! What a design does for its users, and how a test finds out whether each of these things works.

use std::sync::Arc;

use windtunnel_diagnosis::diagnose_obstacle;
use windtunnel_engine::client::object::ObjectInfo;
use windtunnel_engine::client::{API_TIMEOUT, Call, CallOutcome, Draft};
use windtunnel_engine::nats::api::ApiError;
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_engine::world::results::StreamAddress;
use windtunnel_engine::world::{ClusterId, ConsumerView, Obstacle, Outage, SourcingView, World};
use windtunnel_lesson::status_table::{RequestKind, StatusCell};
use windtunnel_query::outages::availability::probes::{self, stream_label};
use windtunnel_query::outages::availability::{Answer, Availability, answer, feed};

/// One thing that a design does.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Service {
    pub(super) kind: ServiceKind,
    /// The name of its stream, consumer or region.
    pub(super) name: String,
    /// The key of its stream, and the name as `REGION/STREAM`, if it has a stream.
    pub(super) stream: Option<(StreamAddress, String)>,
    pub(super) check: Check,
}

/// The kinds of services, in the order of the report.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ServiceKind {
    Write,
    Read,
    Copy,
    Consumer,
    Management,
}

/// How a service is checked.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Check {
    /// The test's client in a region makes a real call. It is local if the stream is in that region.
    Call { from: String, is_local: bool, cell: StatusCell },
    /// A stream is in contact with all its origins.
    Feed(StreamAddress),
    /// A consumer has a leader with a quorum.
    Consumer(StreamAddress, Arc<str>),
    /// A server of a region has a meta leader, or needs none.
    Meta(ClusterId),
}

/// Returns the consumers that outlast their clients. The others are replaced under a new name after a fault.
pub(super) fn durable_consumers(world: &World) -> Vec<ConsumerView<'_>> {
    let mut consumers = world.consumers();
    consumers.retain(|it| {
        it.serves().is_none() && it.config().is_some_and(|config| config.is_durable())
    });
    consumers
}

/// Returns all services of a world. `testers` has the name of the test's client in each region.
pub(super) fn list(world: &World, testers: &[String]) -> Vec<Service> {
    let streams = world.streams();
    let consumers = durable_consumers(world);
    let regions: Vec<_> = world.topology().clusters_with_ids().zip(testers).collect();
    let mut services = Vec::new();
    for stream in &streams {
        let name = stream_label(world, &streams, stream);
        let path = format!("{}/{}", world.past().cluster_name(stream.cluster), stream.name);
        let mut add = |kind, name: &str, check| {
            services.push(Service {
                kind,
                name: name.to_owned(),
                stream: Some((stream.address(), path.clone())),
                check,
            });
        };
        for &((region, cluster), tester) in &regions {
            let is_local = region == stream.cluster;
            let call = |cell| Check::Call { from: cluster.name.clone(), is_local, cell };
            if let Some(cell) = probes::write(world, tester, region, stream) {
                add(ServiceKind::Write, &name, call(cell));
            }
            if is_local && let Some(cell) = probes::read(world, tester, region, stream) {
                add(ServiceKind::Read, &name, call(cell));
            }
        }
        if stream.origins().next().is_some() {
            add(ServiceKind::Copy, &name, Check::Feed(stream.address()));
        }
        for consumer in &consumers {
            if (consumer.jetstream, consumer.stream) == (stream.jetstream, stream.name) {
                let check = Check::Consumer(stream.address(), Arc::clone(consumer.name));
                add(ServiceKind::Consumer, &format!("{} of {name}", consumer.name), check);
            }
        }
    }
    for ((region, cluster), _) in regions {
        let (kind, name) = (ServiceKind::Management, cluster.name.clone());
        services.push(Service { kind, name, stream: None, check: Check::Meta(region) });
    }
    services
}

impl Check {
    /// Returns whether the service works in a world, and why not, without making a call.
    pub(super) fn look(&self, world: &World, sourcings: &[SourcingView<'_>]) -> Answer {
        let fails = |cluster, obstacle| {
            Answer::new(Availability::Fails, diagnose_obstacle(world, cluster, obstacle))
        };
        let unless = |cluster, outage: Option<Outage>| match outage {
            Some(outage) => fails(cluster, Obstacle::Outage(outage)),
            None => Availability::Works.into(),
        };
        match self {
            Self::Call { cell, .. } => answer(world, sourcings, cell),
            Self::Feed(key) => match world.stream_at(key) {
                Some(copy) => feed(world, sourcings, &copy, copy.origins()),
                None => Availability::Fails.into(),
            },
            Self::Consumer(key, name) => {
                match world.consumer(key.jetstream.first_cluster(), &key.name, name) {
                    Some(consumer) => unless(consumer.cluster, world.consumer_outage(&consumer)),
                    None => Availability::Fails.into(),
                }
            }
            &Self::Meta(region) => {
                let running = world.processes_of(region).filter(|it| world.is_up(*it));
                let outages = running.map(|server| world.meta_outage(server));
                let down = Some(Outage::RegionDown { region, affected: None });
                unless(region, outages.min_by_key(Option::is_some).unwrap_or(down))
            }
        }
    }
}

/// Returns the call of a cell in the round with this number.
pub(super) fn call(cell: &StatusCell, round: u64) -> Call {
    let message = |text| Draft { subject: cell.subject.clone(), text, ..Draft::default() };
    let RequestKind::Publish(stored) = &cell.kind else {
        let message = message(r#"{"seq":1}"#.to_owned());
        return Call::Request { message, timeout: API_TIMEOUT, replies: 1 };
    };
    // Each round has another payload, or the results would take it for a retry.
    let text = match SubjectKind::parse(stored) {
        Some(SubjectKind::Meta { store, object }) => {
            let empty = ObjectInfo {
                name: object,
                bucket: store.to_owned(),
                nuid: format!("test{round}"),
                ..ObjectInfo::default()
            };
            serde_json::to_string(&empty).unwrap_or_default()
        }
        _ => format!("test {round}"),
    };
    Call::JsPublish { message: message(text), count: 1, retries: 0, timeout: None }
}

/// Returns whether a [`call`] has succeeded. For a read, it is enough that the stream's leader has looked.
pub(super) fn is_success(outcome: &CallOutcome) -> bool {
    matches!(outcome, CallOutcome::Acked { .. } | CallOutcome::Replies(_))
        && outcome.error().is_none_or(|it| it.err_code == ApiError::NO_MESSAGE_FOUND.err_code)
}
