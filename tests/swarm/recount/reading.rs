//! Lets a world settle, and reads all its streams through the JetStream API, as a client would.

use std::collections::BTreeMap;

use base64::prelude::*;
use serde_json::{Value, json};
use windtunnel_engine::client::CallOutcome;
use windtunnel_engine::kernel::{EventId, Span};
use windtunnel_engine::nats::{Headers, Message};
use windtunnel_engine::world::{ClientSpec, Input, Role, World};
use windtunnel_testing::check::{has_recovered, sourcings_have_caught_up};

use super::assets::{Assets, StreamIndex};
use super::publishes::{MessageIndex, Publishes};
use crate::cluster::{Cluster, api};

/// The time in which a mirror or source notices that its consumer is gone, and all calls end.
const MIN_SETTLE_TIME: Span = Span::secs(30);
/// The time in which a mirror or source asks its origin again after many failures.
const MAX_SETTLE_TIME: Span = Span::secs(200);
/// The most tries of a request. A link may have stayed lossy.
const MAX_TRIES: usize = 10;

/// A stream as a client reads it.
pub(super) struct Reading {
    /// Its messages, by sequence.
    pub(super) messages: BTreeMap<u64, MessageIndex>,
    pub(super) is_mirror: bool,
    /// True if its mirror or all its sources are active, and report no error and no lag.
    pub(super) is_caught_up: bool,
}

/// Returns a clone in which all faults have ended, and mirrors and sources have caught up if they can.
pub(super) fn settled(world: &World) -> World {
    let mut clone = world.clone();
    clone.try_apply_input(&Input::HealAll).unwrap();
    clone.run_until(world.now() + MIN_SETTLE_TIME);
    while clone.now() < world.now() + MAX_SETTLE_TIME
        && (has_recovered(&clone).is_err() || sourcings_have_caught_up(&clone).is_err())
    {
        clone.run_until(clone.now() + Span::secs(10));
    }
    clone
}

/// Reads the streams that exist.
pub(super) fn read_streams(
    world: &World,
    assets: &Assets,
    publishes: &Publishes,
) -> BTreeMap<StreamIndex, Reading> {
    let mut cluster = Cluster::with_servers(1);
    cluster.world = world.clone();
    let mut readings = BTreeMap::new();
    for view in world.streams() {
        let region = &world.topology().clusters[view.cluster].name;
        let reader = format!("reader-{region}");
        if cluster.world.process(&reader).is_none() {
            cluster.apply_input(&Input::AddClient(ClientSpec::new(
                &reader,
                region,
                Role::Publisher,
            )));
        }
        let mut ask = |verb: &str, body: Value| {
            let call = api(&format!("STREAM.{verb}.{}", view.name), &body.to_string());
            for _ in 0..MAX_TRIES {
                if let CallOutcome::Replies(replies) = cluster.client(&reader).call(call.clone()) {
                    return serde_json::from_slice::<Value>(&replies[0].payload).unwrap();
                }
            }
            panic!("{reader} gets no answer to {call:?}");
        };
        let info = ask("INFO", json!({}));
        assert!(info["error"].is_null(), "{reader} cannot read {}: {info}", view.name);
        let mut messages = BTreeMap::new();
        let mut next = 1;
        while let Some(found) =
            ask("MSG.GET", json!({ "seq": next, "next_by_subj": ">" })).get("message")
        {
            let bytes =
                |key: &str| BASE64_STANDARD.decode(found[key].as_str().unwrap_or("")).unwrap();
            let message =
                Message::new("", bytes("data")).with_headers(Headers::from_block(bytes("hdrs")));
            let seq = found["seq"].as_u64().unwrap();
            messages.insert(seq, publishes.identify(&message));
            next = seq + 1;
        }
        assert_eq!(info["state"]["messages"], messages.len(), "{reader} reads {}", view.name);
        let sources = info["sources"].as_array().into_iter().flatten();
        let is_caught_up = sources.chain(info.get("mirror")).all(|feed| {
            let is_active = feed["active"].as_u64().is_some_and(|it| Span(it) < Span::secs(5));
            is_active && feed["error"].is_null() && feed["lag"] == 0
        });
        let stream = assets.stream_at(view.jetstream, view.name, EventId(u64::MAX)).unwrap();
        readings.insert(
            stream,
            Reading { messages, is_mirror: info["mirror"].is_object(), is_caught_up },
        );
    }
    readings
}
