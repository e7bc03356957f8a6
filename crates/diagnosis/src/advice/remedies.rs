//! Chooses the console commands that would remove a cause in the present world.

use windtunnel_console::LineBuilder;
use windtunnel_engine::client::Call;
use windtunnel_engine::jetstream::consumer::{DeliveryKind, Hold};
use windtunnel_engine::nats::api::Retention;
use windtunnel_engine::nats::subject::overlaps;
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_engine::world::{
    Absent, ClusterId, ConsumerView, MessageStatus, Outage, StreamView, World,
};

use crate::cause::Cause;
use crate::cause::consumer::{ConsumerCause, ConsumerReason};
use crate::cause::message::{Fate, MessageCause, Wanted};
use crate::cause::outage::OutageCause;
use crate::cause::publish::{Expected, PublishCause};
use crate::cause::sourcing::SourcingCause;
use crate::cause::stream::StreamCause;
use crate::cause::subscription::SubscriptionCause;
use crate::explanation::Remedy;
use crate::find::sourcing::region_for_mirror;
use crate::stream_ref::{
    StreamRef, add_domain, add_region, example_subject, first_sample_step, free_subject,
    has_near_miss, is_subject_taken, misses_by_typo, passes_filters, unmatched_sample,
};

/// Returns the remedies for a cause that is not resolved, the likeliest first.
pub(crate) fn remedies(cause: &Cause, world: &World) -> Vec<Remedy> {
    let first = match cause {
        Cause::Outage(OutageCause::Fault { outage, dark_region }) => {
            for_outage(outage, *dark_region, world)
        }
        Cause::Publish(cause) => for_publish(cause, world),
        Cause::Stream(cause) => for_stream(cause, world),
        Cause::Consumer(cause) => for_consumer(cause, world),
        Cause::Sourcing(cause) => for_sourcing(cause, world),
        Cause::Message(MessageCause {
            stream,
            wanted: Wanted::Subject(subject),
            fate: Fate::NotSeen,
        }) if !subject.contains(['*', '>']) => for_unseen_subject(stream, subject, world),
        Cause::Subscription(SubscriptionCause::NothingPublished { subject, .. }) => {
            let sample = example_subject(subject);
            let line = LineBuilder::new("nats pub").template_arg(&sample).arg("sample").build();
            Some(Remedy::new(format!("Publish to {sample}"), line))
        }
        _ => None,
    };
    let second =
        match cause {
            // A service that only says "ok" would hide a publish that was meant for a stream, and a
            // subscriber that does not reply.
            Cause::Publish(PublishCause::NoTaker {
                subject, expected, subscriber: None, ..
            }) if *expected != Expected::Ack && !has_plain_stream(world) => Some(Remedy::new(
                "Start a service",
                LineBuilder::new("nats reply").arg(subject).arg("ok").build(),
            )),
            Cause::Sourcing(SourcingCause::OriginEmpty { origin, filters, .. }) => {
                origin.find(world).and_then(|origin| unmatched_sample(world, &origin, filters))
            }
            _ => None,
        };
    first.into_iter().chain(second).collect()
}

/// Returns whether a world has a stream that is neither a bucket nor an object store.
fn has_plain_stream(world: &World) -> bool {
    world.streams().iter().any(|view| BucketKind::from_stream_name(view.name).is_none())
}

/// Returns the present reference to a stream, if that still exists.
fn existing(stream: &StreamRef, world: &World) -> Option<StreamRef> {
    Some(StreamRef::from_view(world, &stream.find(world)?))
}

/// Returns the remedy that publishes to `subject`, unless the stream copies with filters that exclude it, or
/// the subject looks like a typing error.
fn for_unseen_subject(stream: &StreamRef, subject: &str, world: &World) -> Option<Remedy> {
    let view = stream.find(world)?;
    let is_filtered_out = view.origins().all(|origin| {
        !passes_filters(&Vec::from_iter(origin.filters().map(str::to_owned)), subject)
    });
    if (view.subjects().is_empty() && is_filtered_out) || has_near_miss(&view, subject) {
        return None;
    }
    StreamRef::from_view(world, &view).publish(subject)
}

fn for_outage(outage: &Outage, dark_region: Option<ClusterId>, world: &World) -> Option<Remedy> {
    let region = |cluster: &ClusterId| world.past().cluster_name(*cluster);
    let heal = |a: &str, b: &str| Remedy::new("Heal the link", format!("fault heal {a} {b}"));
    let start = |name: &str| Remedy::new(format!("Start {name}"), format!("fault restart {name}"));
    let bring_back = |absent: &Absent| {
        let name = dark_region.as_ref().map_or(world.name(absent.server), region);
        if absent.is_paused {
            Remedy::new(format!("Resume {name}"), format!("fault resume {name}"))
        } else {
            start(name)
        }
    };
    Some(match outage {
        Outage::NoServer { absent, .. } | Outage::NoQuorum { absent, .. } => {
            bring_back(absent.first()?)
        }
        Outage::LeaderPaused { leader, .. } => bring_back(leader),
        Outage::LinkDown { a, b, .. } => heal(world.name(*a), world.name(*b)),
        Outage::RegionsApart { a, b, .. } => heal(region(a), region(b)),
        Outage::RegionDown { region: down, .. } => start(region(down)),
        Outage::NotLinked { from, to } => {
            Remedy::new("Link the regions", format!("region link {} {}", region(from), region(to)))
        }
        Outage::NotConnected { .. } | Outage::Electing { .. } => return None,
    })
}

fn for_publish(cause: &PublishCause, world: &World) -> Option<Remedy> {
    let edit = |label: &str, stream, flag: &str| {
        Some(Remedy::new(label, existing(stream, world)?.edit(flag)))
    };
    match cause {
        // Beside a similar stream, a new one would hide a typing error.
        PublishCause::NoTaker {
            subject,
            expected: Expected::Ack | Expected::Either,
            similar: None,
            cluster,
            ..
        } => new_stream(world, *cluster, subject),
        PublishCause::NoAck { stream, .. } => edit("Enable acks", stream, "--ack"),
        PublishCause::TooLarge { stream, size, .. } => {
            edit("Raise the limit", stream, &format!("--max-msg-size={size}"))
        }
        PublishCause::NoInterest { stream, subject } => {
            let view = stream.find(world)?;
            let consumers = world.consumers_of(view.cluster, view.name);
            let is_wanted =
                consumers.iter().filter_map(ConsumerView::config).any(|it| it.matches(subject));
            // A consumer of everything would hide the typing error in a filter.
            let mut filters =
                consumers.iter().filter_map(ConsumerView::config).flat_map(|it| it.filters());
            let is_misspelt = filters.any(|filter| misses_by_typo(filter, subject));
            if is_wanted || is_misspelt || view.config()?.retention != Retention::Interest {
                return None;
            }
            let mut names = std::iter::once("all".to_owned())
                .chain((2..).map(|number| format!("all-{number}")));
            let name = names.find(|name| consumers.iter().all(|it| **it.name != **name))?;
            Some(Remedy::new("Add a consumer", add_consumer(&existing(stream, world)?, &name)))
        }
        _ => None,
    }
}

/// Returns the remedy that creates a stream for all subjects with the same first token, if those are free.
fn new_stream(world: &World, cluster: ClusterId, subject: &str) -> Option<Remedy> {
    let (name, wildcard) = match subject.split_once('.') {
        Some((first, _)) => (first.to_uppercase(), format!("{first}.>")),
        None => (subject.to_uppercase(), subject.to_owned()),
    };
    let conflicts = |view: &StreamView<'_>| {
        **view.name == *name || view.subjects().iter().any(|own| overlaps(own, &wildcard))
    };
    let is_valid = name.chars().all(|it| it.is_ascii_alphanumeric() || "-_".contains(it));
    if !is_valid || world.streams().iter().any(conflicts) {
        return None;
    }
    Some(StreamRef::new(world, cluster, &name).create(&[wildcard]))
}

fn add_consumer(stream: &StreamRef, name: &str) -> String {
    stream
        .line("nats consumer add")
        .arg(&stream.name)
        .arg(name)
        .add("--pull")
        .add("--defaults")
        .build()
}

fn for_stream(cause: &StreamCause, world: &World) -> Option<Remedy> {
    match cause {
        StreamCause::UnknownDomain { domain, cluster, .. } => add_domain(world, *cluster, domain),
        StreamCause::Missing { stream, similar: None, subjects, .. } => {
            let jetstream = world.topology().jetstream_of(stream.cluster?);
            let mut free = subjects.clone();
            free.retain(|subject| !is_subject_taken(world, jetstream, subject));
            if free.len() < 2 {
                let is_shared = false;
                let one = free_subject(world, Some(jetstream), &stream.name, subjects, is_shared);
                free = Vec::from_iter(one);
            }
            Some(stream.renewed(world)?.create(&free))
        }
        StreamCause::Differs { stream, update: Ok(body), .. } => {
            let subject = format!("$JS.API.STREAM.UPDATE.{}", stream.name);
            let line = existing(stream, world)?
                .line("nats request")
                .template_arg(&subject)
                .template_arg(body)
                .build();
            Some(Remedy::new("Update it instead", line))
        }
        StreamCause::NoDirectGets { stream } => {
            Some(Remedy::new("Allow direct gets", existing(stream, world)?.edit("--allow-direct")))
        }
        _ => None,
    }
}

fn for_consumer(
    ConsumerCause { stream, name, reason }: &ConsumerCause,
    world: &World,
) -> Option<Remedy> {
    let view = stream.find(world)?;
    let stream = StreamRef::from_view(world, &view);
    if let ConsumerReason::Missing { similar: None, .. } | ConsumerReason::DeletedWithStream =
        reason
    {
        return Some(Remedy::new(format!("Create {name}"), add_consumer(&stream, name)));
    }
    let consumer = world.consumer(view.cluster, view.name, name)?;
    let config = consumer.config()?;
    let command =
        |verb: &str| stream.line("nats consumer").add(verb).arg(view.name).arg(name).build();
    let sample = || {
        first_sample_step(world, &view, &config.filters().map(str::to_owned).collect::<Vec<_>>())
    };
    let status = match reason {
        ConsumerReason::Empty => return sample(),
        ConsumerReason::Held { hold }
            if consumer.best()?.consumer.hold(world.now(), DeliveryKind::First) == Some(*hold) =>
        {
            MessageStatus::Waiting(Some(*hold))
        }
        ConsumerReason::Counted { tally, .. } => match &tally.notable {
            // A new message would only hide that others are stuck, lost or repeated.
            Some(it) if tally.has_open_messages() || it.is_trouble || it.redelivery.is_some() => {
                it.status
            }
            _ => return sample(),
        },
        _ => return None,
    };
    match status {
        MessageStatus::Waiting(Some(Hold::Paused(_))) => {
            Some(Remedy::new("Resume the consumer", command("resume") + " --force"))
        }
        MessageStatus::Waiting(Some(Hold::NoSubscriber)) => {
            Some(Remedy::new("Subscribe", command("sub")))
        }
        MessageStatus::AckPending { .. }
            if !config.deliver_group.is_empty() && !has_worker(world, &consumer) =>
        {
            Some(Remedy::new("Start a worker that acks", command("sub")))
        }
        _ => None,
    }
}

/// Returns whether a consumer has ever got an ack, or has a subscriber that sends them.
fn has_worker(world: &World, consumer: &ConsumerView<'_>) -> bool {
    let mut calls = world.clients().flat_map(|(.., client)| client.ops());
    consumer.best().is_some_and(|best| best.consumer.ack_floor().dseq > 0)
        || calls.any(|(_, op)| match &*op.call {
            Call::Consume { consumer: Some(name), answer: Some(_), .. } => {
                op.outcome.is_none() && **name == **consumer.name
            }
            _ => false,
        })
}

fn for_sourcing(cause: &SourcingCause, world: &World) -> Option<Remedy> {
    match cause {
        SourcingCause::MirrorsItself { stream } => {
            Some(Remedy::new("Delete the mirror", stream.remove()))
        }
        SourcingCause::WouldMirrorItself { namesake: Some(_), .. } => None,
        SourcingCause::WouldMirrorItself { stream, .. } => match stream.find(world) {
            Some(_) => mirror_elsewhere(world, stream.cluster?, &stream.name),
            None => Some(stream.renewed(world)?.create(&[])),
        },
        SourcingCause::DomainMissing { stream, domain, .. } => {
            Some(Remedy::new(format!("Mirror it from {domain}"), add_mirror(stream, domain)))
        }
        SourcingCause::OriginEmpty { origin, filters, .. } => {
            first_sample_step(world, &origin.find(world)?, filters)
        }
        SourcingCause::Counted { origin, tally, is_trouble: false, filters, .. }
            if tally.notable.as_ref()?.status == MessageStatus::FilteredOut =>
        {
            first_sample_step(world, &origin.find(world)?, filters)
        }
        _ => None,
    }
}

/// Returns the line that creates a mirror of the stream of the same name in a domain.
fn add_mirror(mirror: &StreamRef, domain: &str) -> String {
    let name = &mirror.name;
    match BucketKind::from_stream_name(name) {
        Some(BucketKind::Bucket(bucket)) => mirror
            .line("nats kv add")
            .arg(bucket)
            .flag("--mirror", bucket)
            .flag("--mirror-domain", domain)
            .build(),
        _ => {
            let external = serde_json::json!({ "api": format!("$JS.{domain}.API") });
            let origin = serde_json::json!({ "name": name, "external": external }).to_string();
            mirror
                .line("nats stream add")
                .arg(name)
                .flag("--mirror", &origin)
                .add("--defaults")
                .build()
        }
    }
}

/// Returns the next step towards a mirror of a stream in another JetStream.
fn mirror_elsewhere(world: &World, cluster: ClusterId, name: &str) -> Option<Remedy> {
    let Some(other_cluster) = region_for_mirror(world, cluster, name) else {
        return add_region(world, cluster, None);
    };
    let domain = world.topology().cluster(cluster)?.domain.as_ref()?;
    let mirror = StreamRef::new(world, other_cluster, name);
    let line = add_mirror(&mirror, domain);
    Some(Remedy { label: format!("Mirror it in {}", mirror.region.as_ref()?), line })
}
