//! Messages for mirrors and sources: the answers of origins, the messages of their streams, and their flow
//! control.

use std::sync::Arc;

use crate::jetstream::sourcing::{Incoming, Phase, Received, ResponseOutcome, SourcingKind};
use crate::jetstream::stream::{Arrival, StreamCommand};
use crate::nats::Message;
use crate::nats::api::ApiError;
use crate::server::cluster::Cluster;
use crate::server::raft_member::GroupCall;
use crate::server::{Context, SourcingNote};

use super::retention::may_be_wanted;
use super::sourcing::{HostedSourcing, Sourcings, note_sourcing};
use super::{Effect, Effects, HostedStream, LedStream};

impl LedStream<'_> {
    /// Handles a message for a mirror or source.
    pub(crate) fn sourcing_message(
        &mut self,
        cx: &mut Context<'_>,
        cluster: &Cluster,
        id: &Arc<str>,
        message: &Message,
        is_server_full: bool,
        effects: &mut Effects,
    ) {
        let HostedStream { name, stream, group, sourcings, .. } = &mut *self.0;
        let Some(hosted) = sourcings.get_mut(id) else { return };
        if let Phase::Asking { .. } = hosted.sourcing.phase() {
            return sourcings.handle_response(cx, stream.store().last_seq(), id, message, effects);
        }
        match hosted.sourcing.receive(cx.now(), message, cx.rng()) {
            Received::Nothing => {}
            Received::Flow(reply) => {
                let applied = group.as_ref().map_or(u64::MAX, |(_, member)| member.raft.applied());
                // The origin continues as soon as everything it sent before is in the stream.
                if hosted.proposed <= applied {
                    effects.push(Effect::Publish(reply));
                } else {
                    hosted.flow_replies.push_back((hosted.proposed, reply));
                }
            }
            Received::Lost => {
                let note = note_sourcing(name, &hosted.sourcing, SourcingNote::Lost);
                let mut caused = Effects::new();
                sourcings.retry(cx, id, &mut caused);
                effects.push(Effect::Within(note, caused));
            }
            Received::Accept(incoming) => {
                self.check_from_origin(cx, cluster, id, &incoming, is_server_full, effects)
            }
        }
    }

    /// Lets the stream decide on a message from an origin, and proposes it if it is to be stored.
    fn check_from_origin(
        &mut self,
        cx: &mut Context<'_>,
        cluster: &Cluster,
        id: &Arc<str>,
        incoming: &Incoming,
        is_server_full: bool,
        effects: &mut Effects,
    ) {
        let next_index = self.next_index();
        let HostedStream { name, stream, group, leader, consumers, sourcings, .. } = &mut *self.0;
        let Some(HostedSourcing { sourcing, proposed, .. }) = sourcings.get_mut(id) else {
            return;
        };
        let wanted = may_be_wanted(cluster, cx.now(), name, consumers);
        let now = cluster.clock_time(cx.now());
        let domain = cluster.domain();
        let replicated = next_index.is_some();
        let arrival = Arrival { now, replicated, domain, wanted: &wanted };
        if replicated {
            sourcing.end_shift();
        }
        let shift = sourcing.shift();
        let mut decision = match sourcing.kind() {
            SourcingKind::Mirror => {
                stream.check_mirrored(leader, incoming, shift, arrival, cx.rng()).map(Some)
            }
            SourcingKind::Source => stream.check_sourced(leader, incoming, arrival, cx.rng()),
        };
        let mut caused = Effects::new();
        let mut step_down = None;
        if is_server_full && matches!(decision, Ok(Some(_))) {
            decision = Err(ApiError::INSUFFICIENT_RESOURCES);
            // A source takes the path of a publish, but a mirror keeps its leader (observed).
            step_down = group.as_ref().filter(|_| sourcing.kind() == SourcingKind::Source);
        }
        let seq = incoming.seq;
        let mut retries = false;
        let what = match decision {
            Ok(Some(command)) => {
                *proposed = next_index.unwrap_or(*proposed);
                caused.push(Effect::ProposeStream(Arc::clone(name), command));
                SourcingNote::Accepted { seq, shift }
            }
            Ok(None) => {
                sourcing.drop_duplicate(seq);
                SourcingNote::Duplicate { seq }
            }
            Err(error) => {
                retries = sourcing.reject(seq, &error, replicated);
                // The sequences that the origin has left out are used up before the message is checked.
                if !retries && incoming.previous_seq < seq - 1 {
                    let skip = StreamCommand::Skip { to: seq - 1 };
                    caused.push(Effect::ProposeStream(Arc::clone(name), skip));
                }
                SourcingNote::NotAccepted { seq, error }
            }
        };
        let note = note_sourcing(name, sourcing, what);
        if retries {
            sourcings.retry(cx, id, &mut caused);
        }
        if let Some((group, _)) = step_down {
            caused.push(Effect::Group(Arc::clone(group), GroupCall::StepDown(None)));
        }
        effects.push(Effect::Within(note, caused));
    }
}

impl Sourcings {
    /// Handles the origin's answer to the request for a consumer. `last_seq` is the last sequence of the
    /// stream.
    fn handle_response(
        &mut self,
        cx: &mut Context<'_>,
        last_seq: u64,
        id: &Arc<str>,
        message: &Message,
        effects: &mut Effects,
    ) {
        let stream = Arc::clone(&self.of);
        let Some(hosted) = self.get_mut(id) else { return };
        let (what, skips_to) = match hosted.sourcing.handle_response(cx.now(), message, cx.rng()) {
            ResponseOutcome::Nothing => return,
            ResponseOutcome::Refused(error) => {
                let err_code = error.err_code;
                let description = (&*error.description).into();
                (SourcingNote::Refused { err_code, description }, None)
            }
            ResponseOutcome::Following { consumer, after } => {
                // A mirror skips the sequences up to `after`: the origin no longer has those messages, or was
                // not asked for them.
                let skips = hosted.sourcing.kind() == SourcingKind::Mirror && after > last_seq;
                (SourcingNote::Following { consumer, after }, skips.then_some(after))
            }
        };
        let follows = matches!(what, SourcingNote::Following { .. });
        let note = note_sourcing(&stream, &hosted.sourcing, what);
        let mut caused = vec![self.listen(id)];
        if let Some(to) = skips_to {
            caused.push(Effect::ProposeStream(Arc::clone(&stream), StreamCommand::Skip { to }));
        }
        if follows {
            caused.push(Effect::OfferDirect(Arc::clone(&stream)));
        }
        caused.push(Effect::ArmSourcings(stream));
        effects.push(Effect::Within(note, caused));
    }

    /// Sends the replies to origins that have waited for an entry of the stream's log to be applied.
    pub(super) fn release_flow_replies(&mut self, index: u64, effects: &mut Effects) {
        for hosted in &mut self.all {
            while let Some((_, reply)) = hosted.flow_replies.pop_front_if(|(at, _)| *at <= index) {
                effects.push(Effect::Publish(reply));
            }
        }
    }
}
