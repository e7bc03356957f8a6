//! Finds the stream that an input is about, so that the stage can follow the user's actions.

use windtunnel_engine::client::Call;
use windtunnel_engine::world::{Input, StreamView, World};

use super::in_use::{addressed_stream, jetstream_for};
use crate::apps::app_streams::Uses;
use crate::names::Names;

/// Returns the one of a world's `streams` that a call addresses, or that an added or changed app uses.
pub fn acted_on<'a, 'w>(
    world: &World,
    streams: &'a [StreamView<'w>],
    input: &Input,
) -> Option<&'a StreamView<'w>> {
    let (client, call) = match input {
        Input::Call { client, call } => (client, Some(call)),
        Input::AddClient(spec) => (&spec.name, None),
        Input::SetBehaviour { client, .. }
        | Input::ChangeSetting { client, .. }
        | Input::MoveClient { client, .. } => (client, None),
        _ => return None,
    };
    let app = world.process(client)?;
    let named = |name: &str, domain: Option<&str>| {
        let jetstream = jetstream_for(world, app, domain);
        streams.iter().filter(|it| **it.name == *name).min_by_key(|it| it.jetstream != jetstream)
    };
    let Some(call) = call else {
        return named(Uses::anywhere(Names::new(world), app, streams).names().next()?, None);
    };
    match call {
        Call::Publish { message, .. }
        | Call::JsPublish { message, .. }
        | Call::Request { message, .. } => addressed_stream(world, streams, app, &message.subject),
        Call::Api { subject, .. } => addressed_stream(world, streams, app, subject),
        Call::Upload(upload) => addressed_stream(world, streams, app, &upload.subject),
        Call::Next { stream, domain, .. }
        | Call::Consume { stream, domain, .. }
        | Call::Ordered { stream, domain, .. }
        | Call::Backup { stream, domain, .. } => named(stream, domain.as_deref()),
        Call::Kv(op) => named(&format!("KV_{}", op.bucket), op.domain.as_deref()),
        Call::Object(op) => named(&format!("OBJ_{}", op.bucket), op.domain.as_deref()),
        _ => None,
    }
}
