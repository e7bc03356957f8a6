//! A mirror or source and an origin whose messages get lost, arrive twice or arrive late.

use std::sync::Arc;

use super::*;
use crate::nats::{Headers, Message};

/// An origin with its messages and the number of its consumers.
struct Origin {
    /// The sequences of its messages.
    seqs: Vec<u64>,
    consumers: u64,
}

impl Origin {
    /// Creates a consumer that starts after the last message of the stream; returns its response and its
    /// deliveries.
    fn consumer(&mut self, request: &Message, after: u64) -> (Message, Vec<Message>) {
        self.consumers += 1;
        let name = format!("c{}", self.consumers);
        let remaining: Vec<u64> = self.seqs.iter().copied().filter(|seq| *seq > after).collect();
        let answer = format!(
            r#"{{"name":"{name}","delivered":{{"consumer_seq":0,"stream_seq":{after}}},"num_pending":{}}}"#,
            remaining.len()
        );
        let reply = request.reply.clone().expect("a request has a reply");
        let deliver = |(dseq, seq): (usize, &u64)| {
            let pending = remaining.len() - dseq - 1;
            let ack = format!("$JS.ACK.O.{name}.1.{seq}.{}.{}.{pending}", dseq + 1, Time::UNIX_NS);
            Message::new("o", seq.to_string()).with_reply(ack)
        };
        (Message::new(reply, answer), remaining.iter().enumerate().map(deliver).collect())
    }
}

fn sourcing(kind: SourcingKind, rng: &mut Rng) -> Sourcing {
    let source = StreamSource { name: "O".to_owned(), ..StreamSource::default() };
    let stream = Arc::from("S");
    let account = "$G";
    let owner = Owner { stream, account, domain: None, several: false };
    Sourcing::new(kind, source, owner, false, Time::ZERO, rng)
}

/// Returns the sequences of an origin, and those accepted over an unreliable connection; `None` if the stream
/// never catches up.
fn follow_over_lossy_link(kind: SourcingKind, seed: u64) -> Option<(Vec<u64>, Vec<u64>)> {
    let mut rng = Rng::new(seed);
    let mut seqs: Vec<u64> = Vec::new();
    for seq in 1..=30 {
        if rng.below(4) > 0 {
            seqs.push(seq);
        }
    }
    let mut origin = Origin { seqs: seqs.clone(), consumers: 0 };
    let mut sourcing = sourcing(kind, &mut rng);
    let mut now = Time::ZERO;
    let mut accepted = Vec::new();
    for _ in 0..500 {
        now = now.max(sourcing.deadline());
        if sourcing.tick(now, &mut rng) != Tick::Ask {
            continue;
        }
        let after = accepted.last().copied().unwrap_or(0);
        let request = sourcing.ask(now, Start::Seq(after + 1), &mut rng);
        let (answer, mut deliveries) = origin.consumer(&request, after);
        sourcing.handle_response(now, &answer, &mut rng);
        let count = deliveries.len();
        // At most one message is lost, repeated or late, so that all arrive in the end.
        let at = rng.below(deliveries.len().max(1) as u64) as usize;
        if at < count && rng.below(2) == 0 {
            match rng.below(3) {
                0 => drop(deliveries.remove(at)),
                1 => deliveries.insert(at, deliveries[at].clone()),
                _ => deliveries.swap(at, count - 1),
            }
        }
        let mut lost = false;
        for message in &deliveries {
            match sourcing.receive(now, message, &mut rng) {
                Received::Accept(incoming) => accepted.push(incoming.seq),
                Received::Lost => {
                    lost = true;
                    break;
                }
                Received::Nothing | Received::Flow(_) => {}
            }
        }
        let Phase::Following { deliver, .. } = sourcing.phase() else { return None };
        let headers = Headers::status_block(
            100,
            "Idle Heartbeat",
            [("Nats-Last-Consumer", count.to_string())],
        );
        let heartbeat = Message::new(deliver.clone(), "").with_headers(headers);
        if lost || sourcing.receive(now, &heartbeat, &mut rng) == Received::Lost {
            sourcing.retry(now, &mut rng);
            continue;
        }
        return Some((seqs, accepted));
    }
    None
}

#[test]
fn an_unreliable_link_still_yields_every_message_once_and_in_order() {
    for seed in 0..500 {
        for kind in [SourcingKind::Mirror, SourcingKind::Source] {
            let (origin_seqs, accepted) = follow_over_lossy_link(kind, seed).expect("it ends");
            assert_eq!(accepted, origin_seqs, "{kind:?}, seed {seed}");
        }
    }
}

#[test]
fn deliveries_of_an_earlier_consumer_are_ignored() {
    let mut rng = Rng::new(1);
    let mut sourcing = sourcing(SourcingKind::Mirror, &mut rng);
    let mut origin = Origin { seqs: vec![1, 2], consumers: 0 };
    let request = sourcing.ask(Time::ZERO, Start::All, &mut rng);
    let (answer, old) = origin.consumer(&request, 0);
    sourcing.handle_response(Time::ZERO, &answer, &mut rng);
    sourcing.retry(Time::ZERO, &mut rng);
    let request = sourcing.ask(Time::ZERO, Start::All, &mut rng);
    let (answer, new) = origin.consumer(&request, 0);
    assert_eq!(sourcing.receive(Time::ZERO, &old[0], &mut rng), Received::Nothing);
    sourcing.handle_response(Time::ZERO, &answer, &mut rng);
    assert_eq!(sourcing.receive(Time::ZERO, &old[0], &mut rng), Received::Nothing);
    assert!(matches!(sourcing.receive(Time::ZERO, &new[0], &mut rng), Received::Accept(_)));
}
