//! Stories about calls that fail. They say what has failed, and name a dead region that was in the way. Other
//! causes are left to the diagnosis below the caption.

use windtunnel_engine::client::{Call, CallOutcome, kv, object};
use windtunnel_engine::nats::api::ApiError;
use windtunnel_engine::world::results::{CallId, OutcomeReason};
use windtunnel_engine::world::{ClusterId, Group, Obstacle, Outage};
use windtunnel_query::outages::partition::is_region_down;

use super::call::AppCall;
use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic};

/// Returns the story of a call that has ended with an error.
pub(super) fn describe_call<'a>(
    cx: &Context<'a>,
    call: AppCall<'a>,
    outcome: &'a CallOutcome,
) -> Option<Template<'a>> {
    let (verb, object) = attempt(&call.op.call);
    let verb = Word::Said(verb);
    let topic = Topic::CallFails;
    match outcome {
        CallOutcome::NoResponders | CallOutcome::TimedOut { .. }
            if let Some(region) = dead_region(cx, call) =>
        {
            tell!(
                if matches!(outcome, CallOutcome::NoResponders) {
                    Topic::NoResponders
                } else {
                    topic
                },
                "{me} tries to {} {}, but the request must reach {}, which is down",
                verb,
                object,
                Word::Cluster(region)
            )
        }
        CallOutcome::NoResponders => {
            tell!(Topic::NoResponders, "{me} cannot {} {}: there are no responders", verb, object)
        }
        CallOutcome::TimedOut { after, .. } => tell!(
            topic,
            "{me} tries to {} {} but gets no reply within {}",
            verb,
            object,
            Word::Wait(*after)
        ),
        CallOutcome::ConnectionLost => {
            tell!(topic, "{me} loses its connection while trying to {} {}", verb, object)
        }
        CallOutcome::Invalid(why) => {
            tell!(topic, "{me} cannot {} {}: {}", verb, object, Word::Error(why))
        }
        CallOutcome::Replies(replies) => {
            let error = outcome.error()?;
            if error.err_code == ApiError::source_transform("").err_code {
                return tell!(
                    topic,
                    "The server rejects the transform. The destination must be a valid subject and end \
                     in {} if the source does",
                    Word::Code(">")
                );
            }
            // A client often looks for a thing before it creates it.
            let topic = if error.code == 404 { Topic::LookupFails } else { Topic::ApiError };
            // Which app sent the request is beside the point.
            tell!(topic, "The server rejects the request: {}", Word::Refusal(replies.last()?))
        }
        CallOutcome::Object(Err(object::ObjectError::NotFound)) => {
            tell!(topic, "{me} finds no object named {}", object)
        }
        CallOutcome::Kv(Err(kv::KvError::Api(error)))
        | CallOutcome::Object(Err(
            object::ObjectError::Refused(error) | object::ObjectError::Api(error),
        )) => tell!(topic, "{me} cannot {} {}: {}", verb, object, Word::Code(&error.description)),
        _ => tell!(topic, "{me} cannot {} {}", verb, object),
    }
}

/// Returns the remote region whose outage has stopped the last request of a call, if it is still down.
fn dead_region(cx: &Context<'_>, call: AppCall<'_>) -> Option<ClusterId> {
    let world = cx.world();
    let requests = &world.traffic_of(call.by)?.requests;
    let request = requests.iter().rfind(|it| it.call == Some(CallId::Op(call.id)))?;
    let Some(OutcomeReason::Obstacle(Obstacle::Outage(outage))) = &request.reason else {
        return None;
    };
    let region = match outage {
        Outage::RegionDown { region, .. } => *region,
        Outage::NoQuorum { group: Group::Stream(stream), .. } => stream.cluster,
        _ => return None,
    };
    (region != cx.cluster() && is_region_down(world, region)).then_some(region)
}

/// Returns a verb and an object for what a call tries to do.
fn attempt(call: &Call) -> (&'static str, Word<'_>) {
    match call {
        Call::Publish { message, .. } | Call::JsPublish { message, .. } => {
            ("publish", Word::The(&message.subject))
        }
        Call::Next { consumer, .. } => ("fetch from", Word::Code(consumer)),
        Call::Kv(op) => match op.act {
            kv::OpKind::Add => ("create", Word::Code(&op.bucket)),
            kv::OpKind::Edit => ("update", Word::Code(&op.bucket)),
            _ if op.key.is_empty() => ("use", Word::Said("the bucket")),
            kv::OpKind::Get | kv::OpKind::History => ("read", Word::Code(&op.key)),
            kv::OpKind::Delete => ("delete", Word::Code(&op.key)),
            kv::OpKind::Purge => ("purge", Word::Code(&op.key)),
            _ => ("write", Word::Code(&op.key)),
        },
        Call::Object(op) => match op.act {
            _ if op.name.is_empty() => ("use", Word::Said("the object store")),
            object::OpKind::Put => ("upload", Word::Code(&op.name)),
            object::OpKind::Get => ("download", Word::Code(&op.name)),
            object::OpKind::Delete => ("delete", Word::Code(&op.name)),
            _ => ("access", Word::Code(&op.name)),
        },
        Call::Api { .. } => ("reach", Word::Said("the JetStream API")),
        _ => ("complete", Word::Said("its request")),
    }
}
