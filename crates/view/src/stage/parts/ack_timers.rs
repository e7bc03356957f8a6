//! The messages waiting for an ack at a moment, with the part of their ack wait that is left.

use std::sync::Arc;

use windtunnel_engine::jetstream::consumer::PendingView;
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::world::{ConsumerView, World};

use crate::base::entity::Entity;
use crate::base::palette::Token;
use crate::events::related::Related;
use crate::model::{AckTimer, Anchor, Countdown, Label, Point, Stage, Tape, TextStyle};

/// Returns the rings around cells of the stage: for the selected consumer, or else for all. If several
/// consumers wait for the same message, the ring shows the shortest time left.
pub fn rings(world: &World, stage: &Stage, selected: &Related) -> Vec<AckTimer> {
    if stage.tapes.iter().all(|tape| tape.consumers.is_empty()) {
        return Vec::new();
    }
    let consumers = world.consumers();
    stage.tapes.iter().flat_map(|tape| of_tape(world.now(), tape, &consumers, selected)).collect()
}

fn of_tape(
    now: Time,
    tape: &Tape,
    consumers: &[ConsumerView<'_>],
    selected: &Related,
) -> Vec<AckTimer> {
    let Entity::Stream { cluster, name } = &tape.entity else { return Vec::new() };
    let own = consumers.iter().filter(|c| c.cluster == *cluster && *c.stream == *name);
    let entity = |consumer: &ConsumerView<'_>| Entity::Consumer {
        cluster: *cluster,
        stream: Arc::clone(name),
        name: Arc::clone(consumer.name),
    };
    let one = own.clone().find(|consumer| selected.is_focus(&entity(consumer)));
    let mut rings: Vec<(u64, AckTimer)> = Vec::new();
    for consumer in own.filter(|c| one.is_none_or(|one| one.name == c.name)) {
        for pending in consumer.pending() {
            let Some(cell) = tape.cells.iter().find(|cell| cell.seq == pending.sseq) else {
                continue;
            };
            let ring = AckTimer {
                message: cell.entity.clone(),
                rect: cell.rect,
                left: left(now, &pending),
                queued: pending.queued,
            };
            match rings.iter_mut().find(|(seq, _)| *seq == pending.sseq) {
                Some((_, other)) if other.left > ring.left => *other = ring,
                Some(_) => {}
                None => rings.push((pending.sseq, ring)),
            }
        }
    }
    rings.into_iter().map(|(_, ring)| ring).collect()
}

/// Returns a bar with the time left for each row of a bucket or store that expires. If `still` is true
/// (reduced motion), a bar shrinks in a few steps.
pub fn expiries(now: Time, stage: &Stage, still: bool) -> Vec<Countdown> {
    let rows = stage.tapes.iter().flat_map(|tape| tape.card.iter().flat_map(|card| &card.rows));
    rows.filter_map(|row| row.expiry.as_ref())
        .map(|expiry| {
            let over = expiry.at.since(now);
            let left = (over.0 as f64 / expiry.span.0.max(1) as f64).clamp(0.0, 1.0);
            Countdown {
                message: expiry.message.clone(),
                bar: expiry.bar,
                left: if still { (left * 8.0).ceil() / 8.0 } else { left },
                label: Label {
                    text: in_one_unit(over),
                    at: Point::new(expiry.bar.right() + 5.0, expiry.bar.y + 5.5),
                    anchor: Anchor::Start,
                    style: TextStyle::SmallMono,
                    tone: Token::Muted,
                },
            }
        })
        .collect()
}

/// Returns the part of its ack wait that is left, 0 to 1.
fn left(now: Time, pending: &PendingView) -> f64 {
    if pending.queued {
        return 0.0;
    }
    let Some(deadline) = pending.deadline else { return 1.0 };
    let whole = deadline.since(pending.since).0.max(1) as f64;
    (deadline.since(now).0 as f64 / whole).clamp(0.0, 1.0)
}

/// Returns a time that is left, rounded up to one unit, so that it fits beside its bar: "90 s", "59 min".
fn in_one_unit(left: Span) -> String {
    match left.as_nanos().div_ceil(1_000_000_000) {
        seconds @ ..120 => format!("{seconds} s"),
        seconds @ 120..=5_940 => format!("{} min", seconds.div_ceil(60)),
        seconds @ 5_941..=172_800 => format!("{} h", seconds.div_ceil(3_600)),
        seconds => format!("{} d", seconds.div_ceil(86_400)),
    }
}
