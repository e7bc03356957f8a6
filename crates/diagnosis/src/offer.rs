//! The buttons below a program's diagnosis. One press sets up everything that is known to be missing, and
//! then runs the program again, so that it creates its own streams.

use std::slice;

use windtunnel_engine::jetstream::api::Endpoint;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::api::{StreamConfig, StreamSource};
use windtunnel_engine::nats::subject::overlaps;
use windtunnel_engine::world::{ClusterId, JetStreamId, Role, StreamView, World};
use windtunnel_text::count;

use super::cause::Cause;
use super::cause::stream::StreamCause;
use super::diagnosis::Diagnosis;
use super::explanation::Remedy;
use super::find::sourcing::{filters, is_own_origin, namesake_mirror, origins, region_for_mirror};
use super::find::stream::similar_stream;
use super::stream_ref::{
    StreamRef, add_domain, add_region, example_subject, free_region, free_subject, passes_filters,
    sample_steps,
};

/// A button that runs several commands in order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Offer {
    /// The label of its button.
    pub label: String,
    /// The commands.
    pub steps: Vec<Remedy>,
    /// The region in which the program's last fragment runs again after them, if it does.
    pub rerun_in: Option<String>,
}

impl Offer {
    fn new(steps: Vec<Remedy>, rerun_in: Option<String>) -> Self {
        let label = match (steps.as_slice(), &rerun_in) {
            ([only], None) => only.label.clone(),
            (_, None) => "Set it up".to_owned(),
            (_, Some(_)) => "Set it up and run again".to_owned(),
        };
        Self { label, steps, rerun_in }
    }
}

impl From<Remedy> for Offer {
    fn from(remedy: Remedy) -> Self {
        Self::new(vec![remedy], None)
    }
}

/// Returns the offers for the diagnosis of the last fragment of a program.
pub fn offers(world: &World, program: ProcId, diagnosis: &Diagnosis) -> Vec<Offer> {
    let cause = &diagnosis.cause;
    let last_fragment = world.program(program).and_then(|it| it.fragments().last());
    // Recovery from an outage takes time, so an immediate rerun would fail again.
    let should_rerun =
        last_fragment.is_some_and(|it| it.error.is_some()) && !matches!(cause, Cause::Outage(_));
    let rerun_in = should_rerun.then(|| world.cluster_name(program));
    match set_up_stream(world, program, cause, rerun_in.clone()) {
        Some(offer) if offer.steps.is_empty() && offer.rerun_in == rerun_in => Vec::new(),
        Some(offer) => vec![offer],
        None => {
            let remedies = diagnosis.remedies.iter().cloned();
            let steps = |remedy| [vec![remedy], restarts_after_update(world, cause)].concat();
            remedies.map(|remedy| Offer::new(steps(remedy), rerun_in.clone())).collect()
        }
    }
}

/// Returns the steps that restart the apps whose gets would fail once a bucket no longer allows direct gets.
/// nats-py looks up that setting only once.
fn restarts_after_update(world: &World, cause: &Cause) -> Vec<Remedy> {
    let Cause::Stream(StreamCause::Differs { stream, requested, update: Ok(_), .. }) = cause else {
        return Vec::new();
    };
    if requested.allow_direct || !stream.name.starts_with("KV_") {
        return Vec::new();
    }
    let mut steps = Vec::new();
    for spec in world.topology().clients.iter().filter(|it| it.role != Role::Console) {
        let name = &spec.name;
        let Some(app) = world.process(name) else { continue };
        if world.cluster_of(app) == stream.cluster
            && world.client(app).is_some_and(|it| it.expects_direct_gets(&stream.name))
        {
            let stop = format!("Stop {name}, which still uses the old settings");
            steps.push(Remedy::new(stop, format!("fault crash {name}")));
            steps.push(Remedy::new(format!("Start {name} again"), format!("fault restart {name}")));
        }
    }
    steps
}

/// Returns the offer that sets up the stream that a program has last requested, if the cause concerns it.
fn set_up_stream(
    world: &World,
    program: ProcId,
    cause: &Cause,
    rerun_in: Option<String>,
) -> Option<Offer> {
    let config =
        requested_stream(world, program).filter(|config| concerns_stream(cause, config))?;
    let cluster = world.cluster_of(program)?;
    let existing = world.stream(cluster, &config.name);
    let mut setup = Setup { world, cluster, config: &config, deleted: None, steps: Vec::new() };
    let is_in_wrong_region = is_own_origin(world, cluster, &config)
        || origins(&config)
            .any(|it| unknown_domain(world, it) == Some(&world.cluster_name(program)));
    if !is_in_wrong_region {
        if matches!(cause, Cause::Stream(StreamCause::Differs { .. })) {
            setup.delete(&existing?, "which has different settings");
        }
        for source in origins(&config) {
            setup.provide_origin(source);
        }
        return Some(Offer::new(setup.steps, rerun_in));
    }
    // Without the domain of its origin, the code would fail in another region too.
    if origins(&config).all(|it| it.external.is_none()) {
        return Some(Offer::new(Vec::new(), rerun_in));
    }
    // A stream of that name is either the origin, or the copy that the code has made in the wrong region.
    if let Some(copy) = existing.filter(|view| view.origins().any(|it| it.external.is_some())) {
        setup.delete(&copy, "which belongs in another region");
    }
    for source in origins(&config) {
        setup.provide_origin(source);
    }
    if let Some(mirror) = namesake_mirror(world, cluster, &config.name) {
        setup.delete(&mirror, "which the code creates again");
        let region = world.topology().cluster(mirror.cluster)?.name.clone();
        return Some(Offer::new(setup.steps, Some(region)));
    }
    let region = match region_for_mirror(world, cluster, &config.name) {
        Some(other_cluster) => &world.topology().cluster(other_cluster)?.name,
        None => {
            setup.add(add_region(world, cluster, None)?);
            free_region(world, None)?
        }
    };
    Some(Offer::new(setup.steps, Some(region.to_owned())))
}

/// Returns the configuration in a program's latest request to create or update a stream.
fn requested_stream(world: &World, program: ProcId) -> Option<StreamConfig> {
    let request = world.traffic_of(program)?.requests.iter().rfind(|request| {
        let endpoint = Endpoint::parse(&request.message.subject);
        matches!(endpoint, Some(Endpoint::StreamCreate(_) | Endpoint::StreamUpdate(_)))
    })?;
    serde_json::from_slice(&request.message.payload).ok()
}

/// Returns whether a cause calls for replacing a stream, or for setting up its origins.
fn concerns_stream(cause: &Cause, config: &StreamConfig) -> bool {
    match cause {
        Cause::Sourcing(_) => origins(config).next().is_some(),
        // The remedy updates such a stream. Deleting it would lose its messages and strand its readers.
        Cause::Stream(StreamCause::Differs { update: Ok(_), .. })
            if origins(config).next().is_none() =>
        {
            false
        }
        Cause::Stream(StreamCause::Differs { stream, .. }) => stream.name == config.name,
        Cause::Stream(StreamCause::Missing { stream, similar: None, .. }) => {
            origins(config).any(|it| it.name == stream.name)
        }
        Cause::Stream(StreamCause::UnknownDomain { domain, .. }) => {
            origins(config).any(|it| domain_of(it) == Some(domain))
        }
        _ => false,
    }
}

fn domain_of(source: &StreamSource) -> Option<&str> {
    source.external.as_ref()?.domain()
}

/// Returns the domain of a mirror or source, if no region has it.
fn unknown_domain<'a>(world: &World, source: &'a StreamSource) -> Option<&'a str> {
    domain_of(source).filter(|domain| world.cluster_with_domain(domain).is_none())
}

/// Collects the commands that a requested stream needs before it can work.
struct Setup<'a> {
    world: &'a World,
    /// The cluster of the program.
    cluster: ClusterId,
    config: &'a StreamConfig,
    /// The JetStream in which a step deletes the stream with the name in `config`.
    deleted: Option<JetStreamId>,
    steps: Vec<Remedy>,
}

impl Setup<'_> {
    fn add(&mut self, step: Remedy) {
        if !self.steps.contains(&step) {
            self.steps.push(step);
        }
    }

    fn delete(&mut self, view: &StreamView<'_>, why: &str) {
        let stream = StreamRef::from_view(self.world, view);
        let mut label = format!("Delete {stream}, {why}");
        if let Some(messages @ 1..) = view.best().map(|it| it.stream.store().len()) {
            label += &format!(", and its {}", count(messages, "message"));
        }
        self.add(Remedy { label, line: stream.remove() });
        self.deleted = Some(view.jetstream);
    }

    /// Adds what a mirror or source lacks: the region of its origin, that stream, and a message to copy.
    /// Returns `None` if the steps cannot be determined, or would hide a typing error.
    fn provide_origin(&mut self, source: &StreamSource) -> Option<()> {
        let world = self.world;
        let Some(domain) = unknown_domain(world, source) else {
            return self.provide_origin_in(world.origin_cluster(self.cluster, source)?, source);
        };
        let add_domain_step = add_domain(world, self.cluster, domain)?;
        let Some(cluster) = world.cluster_id(domain) else {
            self.add(add_domain_step);
            return self.create(&StreamRef::in_new_region(domain, &source.name), None, source);
        };
        // The program's own region gets its domain later, with the region in which the code runs again.
        if cluster != self.cluster {
            self.add(add_domain_step);
        }
        self.provide_origin_in(cluster, source)
    }

    /// Like [`Self::provide_origin`], for an origin whose cluster exists.
    fn provide_origin_in(&mut self, cluster: ClusterId, source: &StreamSource) -> Option<()> {
        let world = self.world;
        let jetstream = world.topology().jetstream_of(cluster);
        let is_deleted = self.deleted == Some(jetstream) && source.name == self.config.name;
        let existing = if is_deleted { None } else { world.stream(cluster, &source.name) };
        let Some(origin) = existing else {
            let similar = similar_stream(world, jetstream, &source.name);
            let is_in_config = |name: &str| {
                name == self.config.name || origins(self.config).any(|it| it.name == name)
            };
            if similar.is_some_and(|it| !is_in_config(&it.name)) {
                return None;
            }
            let origin = StreamRef::new(world, cluster, &source.name);
            return self.create(&origin, Some(jetstream), source);
        };
        let filters = filters(source);
        let store = origin.best()?.stream.store();
        if !store.iter_from(0).any(|it| passes_filters(&filters, &it.subject)) {
            for step in sample_steps(world, &origin, &filters, self.is_shared(source)) {
                self.add(step);
            }
        }
        Some(())
    }

    /// Adds the steps that create an origin with a message. A new region has no `jetstream` yet.
    fn create(
        &mut self,
        origin: &StreamRef,
        jetstream: Option<JetStreamId>,
        source: &StreamSource,
    ) -> Option<()> {
        let filters = filters(source);
        let is_shared = self.is_shared(source);
        let subject = free_subject(self.world, jetstream, &source.name, &filters, is_shared)?;
        let Remedy { label, line } = origin.create(slice::from_ref(&subject));
        self.add(Remedy { label: format!("{label} as an origin"), line });
        if origin.is_plain() {
            self.add(origin.publish(&example_subject(&subject))?);
        }
        Some(())
    }

    /// Returns whether the filter of a source overlaps with that of another, so that their origins have to
    /// share its subjects.
    fn is_shared(&self, source: &StreamSource) -> bool {
        let own_filters = filters(source);
        let mut others = origins(self.config).filter(|it| it.name != source.name).flat_map(filters);
        others.any(|other| own_filters.iter().any(|filter| overlaps(filter, &other)))
    }
}
