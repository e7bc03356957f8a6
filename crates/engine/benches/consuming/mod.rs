//! A consumer alone, without servers and links.

use std::sync::Arc;

use windtunnel_engine::jetstream::consumer::{
    AdmissionContext, Consumer, ConsumerContext, Output, admit,
};
use windtunnel_engine::jetstream::store::{MessageStore, StoredMessage, Ttl};
use windtunnel_engine::kernel::{Rng, Time};
use windtunnel_engine::nats::Subject;
use windtunnel_engine::nats::api::{ConsumerCreateRequest, Storage, StreamConfig};

/// A pull consumer over a stream full of messages.
#[derive(Clone)]
pub(crate) struct PullBench {
    stream: StreamConfig,
    store: MessageStore,
    consumer: Consumer,
    rng: Rng,
}

/// The number of messages in a pull request.
const BATCH: u64 = 100;

/// Returns a consumer on a stream with this many messages, none of them delivered yet.
pub(crate) fn consuming(messages: u64) -> PullBench {
    let stream = StreamConfig { num_replicas: 1, ..StreamConfig::new("S", ["s.>"]) };
    let body = br#"{"stream_name":"S","config":{"durable_name":"C","ack_policy":"explicit"}}"#;
    let request = ConsumerCreateRequest::decode(body).expect("a request");
    let context = AdmissionContext {
        stream: &stream,
        existing: None,
        others: &[],
        is_bound: false,
        max_consumers: -1,
    };
    let config = admit(request, context).expect("a consumer that can be");
    let consumer = Consumer::new("S".into(), "C".into(), Arc::new(config), Time::ZERO);
    let mut store = MessageStore::new(Storage::File, 0);
    let subject: Subject = "s.a".into();
    for seq in 1..=messages {
        store.store(StoredMessage {
            seq,
            at: Time(seq),
            subject: subject.clone(),
            headers: None,
            payload: "two teapots".into(),
            ttl: Ttl::Unset,
        });
    }
    let mut consuming = PullBench { stream, store, consumer, rng: Rng::new(1) };
    consuming.with_consumer(Time(0), |consumer, cx| {
        consumer.lead(cx, false, false);
    });
    consuming
}

impl PullBench {
    fn with_consumer(
        &mut self,
        now: Time,
        act: impl FnOnce(&mut Consumer, &mut ConsumerContext<'_>),
    ) -> Vec<Output> {
        let mut out = Vec::new();
        let store = &self.store;
        let stream = &self.stream;
        let rng = &mut self.rng;
        let interest = &|_: &str| true;
        let cx =
            &mut ConsumerContext { now, store, stream, rng, interest, more: false, out: &mut out };
        act(&mut self.consumer, cx);
        out
    }

    /// Pulls all messages and acknowledges each.
    pub(crate) fn consume(mut self) -> Self {
        let reply: Subject = "_INBOX.x.1".into();
        let body = format!(r#"{{"batch":{BATCH},"expires":30000000000}}"#);
        let mut now = Time(1_000_000_000);
        loop {
            let outputs = self.with_consumer(now, |consumer, cx| {
                consumer.pull(cx, &reply, None, body.as_bytes())
            });
            let mut has_delivered = false;
            for output in outputs {
                let Output::Deliver { message, .. } = output else { continue };
                has_delivered = true;
                now.0 += 1_000;
                let ack = message.reply.expect("an ack subject");
                self.with_consumer(now, |consumer, cx| consumer.ack(cx, &ack, None, b"+ACK"));
            }
            if !has_delivered {
                assert_eq!(self.consumer.ack_floor().sseq, self.store.last_seq());
                return self;
            }
        }
    }
}
