//! The consumers that a server runs: it passes events to them and executes their outputs in order.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::jetstream::consumer::{Consumer, ConsumerContext, Output, StoreEvent};
use crate::kernel::Span;
use crate::nats::api::response::Response;
use crate::nats::api::{ConsumerAdvisory, ConsumerResetResponse};
use crate::nats::{Answerer, Message};

use super::hosted::{ConsumerId, Effect, LocalConsumer, ReplicaRemoval};
use super::meta::MetaCommand;
use super::raft_member::GroupEntry;
use super::router::MessageOrigin;
use super::{ConsumerNote, Context, Delivery, HostedConsumer, Server};

impl Server {
    /// Calls a consumer that has a replica here, and executes its outputs.
    pub(super) fn call_consumer(
        &mut self,
        cx: &mut Context<'_>,
        id: &ConsumerId,
        call: impl FnOnce(&mut Consumer, &mut ConsumerContext<'_>),
    ) {
        let Some(mut local) = self.streams.consumer(id) else { return };
        let ((), outputs) = local.call(cx, &self.cluster, call);
        if outputs.is_empty() {
            local.hosted.arm(cx);
        } else {
            self.execute_consumer_outputs(cx, id, outputs);
        }
    }

    /// Handles the timer for a consumer's deadlines.
    pub(super) fn tick_consumer(&mut self, cx: &mut Context<'_>, id: &ConsumerId) {
        let Some(mut local) = self.streams.consumer(id) else { return };
        let Some((cause, outputs)) = local.tick(cx, &self.cluster) else { return };
        let before = cx.because(cause);
        self.execute_consumer_outputs(cx, id, outputs);
        cx.because(before);
        if let Some(local) = self.streams.consumer(id) {
            local.hosted.end_tick(cx.now());
        }
    }

    /// Calls every consumer of a stream that is led here, and executes their outputs.
    pub(super) fn with_consumers_led(
        &mut self,
        cx: &mut Context<'_>,
        stream: &Arc<str>,
        mut call: impl FnMut(&mut Consumer, &mut ConsumerContext<'_>),
    ) {
        let Some(hosted) = self.streams.get(stream) else { return };
        let led: Vec<ConsumerId> = hosted.led_consumers().map(HostedConsumer::id).collect();
        for id in led {
            self.call_consumer(cx, &id, &mut call);
        }
    }

    /// Lets the consumers that have waited for the end of a stream's burst deliver.
    pub(super) fn end_burst(&mut self, cx: &mut Context<'_>, name: &Arc<str>) {
        let Some(stream) = self.streams.get_mut(name) else { return };
        stream.burst.end(cx);
        self.with_consumers_led(cx, name, |consumer, cx| {
            consumer.store_changed(cx, &StoreEvent::BurstEnd)
        });
        let Some(stream) = self.streams.get_mut(name) else { return };
        for hosted in stream.consumers.values_mut() {
            hosted.forget_burst(cx.now());
        }
    }

    /// Executes a consumer's outputs in order, and sets its timer.
    pub(super) fn execute_consumer_outputs(
        &mut self,
        cx: &mut Context<'_>,
        id: &ConsumerId,
        outputs: Vec<Output>,
    ) {
        let before = cx.cause();
        let mut queue = VecDeque::from(outputs);
        while let Some(output) = queue.pop_front() {
            let Some(LocalConsumer { hosted, .. }) = self.streams.consumer(id) else { break };
            let cause = cx.cause();
            match output {
                Output::Deliver { to, message, sseq: seq, stored, dseq, deliveries } => {
                    let subject = Arc::clone(&message.subject);
                    hosted.record_delivery(
                        cx,
                        Delivery { seq, stored, dseq, deliveries, subject, to: Arc::clone(&to) },
                    );
                    let recipients = self.route(cx, &to, &message, MessageOrigin::Consumer);
                    cx.because(cause);
                    if recipients == 0
                        && let Some(mut consumer) = self.streams.consumer(id)
                    {
                        let ((), outputs) = consumer.call(cx, &self.cluster, |consumer, cx| {
                            consumer.on_delivery_failed(cx, &to, seq);
                        });
                        queue.extend(outputs);
                    }
                }
                Output::Status { to, headers, reply, refusal } => {
                    // A status that ends a pull request is recorded in the trace. Status 100 is a heartbeat
                    // or flow control, and ends nothing.
                    if let Some((code, text)) = headers.status().filter(|(code, _)| *code != 100) {
                        let reply = Arc::clone(&to);
                        let text = text.into();
                        let what = ConsumerNote::PullEnded { reply, code, text, refusal };
                        cx.note_as_cause(hosted.note(what));
                    }
                    let headers = Some(headers);
                    self.publish(cx, &Message { reply, headers, ..Message::new(to, "") });
                    cx.because(cause);
                }
                Output::Propose(command) => {
                    let Some((group, _)) = &hosted.group else { continue };
                    cx.because(hosted.cause_of(&command).unwrap_or(cause));
                    let group = Arc::clone(group);
                    self.propose(cx, &group, GroupEntry::Consumer(Arc::new(command)));
                    cx.because(cause);
                }
                Output::Answer { to } => self.publish(cx, &Message::new(to, "")),
                Output::WasReset { sseq: reset_seq, reply, info } => {
                    let Some(reply) = reply else { continue };
                    let info = Some(hosted.complete(cx.now(), &self.cluster, *info));
                    let reset = ConsumerResetResponse { info, reset_seq };
                    let answer = Response::new("consumer_reset", reset).to_json();
                    self.publish(cx, &Message::answer(Answerer::Api, reply, answer));
                }
                Output::Released { first, last } => {
                    self.with_led_stream(cx, &id.stream, |led, cx, cluster, effects| {
                        led.remove_released(cx, cluster, &id.name, first, last, effects);
                    });
                }
                Output::Advise(advisory)
                    if hosted.is_hidden() && !matches!(advisory, ConsumerAdvisory::Deleted) => {}
                Output::Advise(advisory) => {
                    self.execute(cx, vec![Effect::AdviseConsumer(id.clone(), advisory)]);
                }
                Output::Inactive if hosted.is_hidden() => {
                    self.remove_consumer(cx, id, ReplicaRemoval::Deleted);
                    self.with_led_stream(cx, &id.stream, |led, cx, cluster, effects| {
                        led.sweep_unwanted(cx, cluster, 0, effects);
                    });
                }
                Output::Inactive => {
                    let threshold =
                        Span(hosted.consumer.config().inactive_threshold.unsigned_abs());
                    cx.note_as_cause(hosted.note(ConsumerNote::Inactive { threshold }));
                    let ConsumerId { stream, name: consumer } = id.clone();
                    let requester = None;
                    let command = MetaCommand::DeleteConsumer { stream, consumer, requester };
                    self.forward_meta(cx, command);
                }
                Output::Event(consumer_event) => {
                    let cause = hosted.record_event(cx, consumer_event);
                    cx.because(cause);
                }
            }
        }
        cx.because(before);
        if let Some(consumer) = self.streams.consumer(id) {
            consumer.hosted.arm(cx);
        }
    }
}
