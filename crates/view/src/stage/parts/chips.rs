//! Messages in flight: chips with the message's colour, sequence, and subject or key.

use std::sync::Arc;

use windtunnel_engine::client::Delivery;
use windtunnel_engine::nats::Message;
use windtunnel_engine::world::World;
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_engine::world::results::StreamKey;

use super::cell_text::payload;
use crate::base::entity::Entity;
use crate::base::format::short;
use crate::model::{Chip, ChipLook, Point, Stage, StreamRow};
use crate::stage::layout::labels::chip;

/// The height of a chip.
const HEIGHT: f64 = 20.0;
/// The maximum number of characters after a chip's number.
const MAX_TEXT_CHARS: usize = 24;

/// Returns the chip of a message that comes from a stream or goes to it. If `is_brief` is true, a delivered
/// message shows only its sequence.
pub(super) fn message_chip(
    world: &World,
    stage: &Stage,
    stream_row: &StreamRow,
    message: &Message,
    at: Point,
    is_brief: bool,
) -> Option<Chip> {
    let Entity::Stream { cluster, name } = &stream_row.entity else { return None };
    let stream =
        StreamKey { jetstream: world.topology().jetstream_of(*cluster), name: Arc::clone(name) };
    let seq = Delivery::from_message(message).map(|delivery| delivery.stream_seq);
    let topic = stage.tints.topic(world, &stream, seq, &message.subject, &message.payload);
    let tone = stage.tints.get(&topic);
    let content = match SubjectKind::parse(&message.subject) {
        Some(SubjectKind::Key { key, .. }) if message.payload.is_empty() => key.to_owned(),
        Some(SubjectKind::Key { key, .. }) => format!("{key} = {}", payload(&message.payload)),
        Some(SubjectKind::Meta { .. }) => "metadata".to_owned(),
        Some(SubjectKind::Chunk { .. }) => {
            // Its cell knows which of the object's chunks it is.
            let cell = stream_row
                .message_cells()
                .find(|cell| Some(cell.seq) == seq && stream_row.card.is_some());
            cell.and_then(|cell| cell.content.first()).map_or("chunk", |it| &it.text).to_owned()
        }
        None => message.subject.to_string(),
    };
    let content = short(&content, MAX_TEXT_CHARS);
    let text = match seq {
        Some(seq) if is_brief => format!("#{seq}"),
        Some(seq) => format!("#{seq} {content}"),
        None => content,
    };
    let entity = seq.map(|seq| Entity::Message { cluster: *cluster, stream: stream.name, seq });
    let is_solid = entity.is_some_and(|entity| stage.solid.contains(&entity));
    let chip =
        chip(at, &text, tone, if is_solid { ChipLook::Solid } else { ChipLook::Pale }, HEIGHT);
    let x_in_view = chip.rect.x.min(stage.bounds.right() - chip.rect.w).max(0.0);
    Some(chip.moved(Point::new(x_in_view - chip.rect.x, 0.0)))
}
