//! Messages in flight: chips with the message's colour, sequence, and subject or key.

use std::sync::Arc;

use windtunnel_engine::client::Delivery;
use windtunnel_engine::nats::{LAST_SUBJECT_SEQUENCE, Message};
use windtunnel_engine::world::World;
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_engine::world::results::StreamKey;
use windtunnel_model::{Chip, ChipLook, Point, Stage, StreamRow};
use windtunnel_query::Entity;
use windtunnel_text::short;

use super::cell_text::payload;
use super::token_row;
use crate::layout::labels::chip;

/// The height of a chip.
const HEIGHT: f64 = 20.0;
/// The maximum number of characters after a chip's number.
const MAX_TEXT_CHARS: usize = 24;

/// Returns the chip of a message that comes from a stream or goes to it. If `is_brief` is true, a delivered
/// message shows only its sequence. A write that `is_publish` still has its condition ahead of it.
pub(super) fn message_chip(
    world: &World,
    stage: &Stage,
    stream_row: &StreamRow,
    message: &Message,
    at: Point,
    is_brief: bool,
    is_publish: bool,
) -> Option<Chip> {
    let Entity::Stream { cluster, name } = &stream_row.entity else { return None };
    let stream =
        StreamKey { jetstream: world.topology().jetstream_of(*cluster), name: Arc::clone(name) };
    let delivered = Delivery::from_message(message).map(|delivery| delivery.stream_seq);
    // The reply to a direct get goes to an inbox, and names its message in headers.
    let of_get =
        |header| if is_publish || delivered.is_some() { None } else { message.header(header) };
    let seq = delivered.or_else(|| of_get("Nats-Sequence")?.parse().ok());
    let subject = of_get("Nats-Subject").unwrap_or(&message.subject);
    let topic = stage.tints.topic(world, &stream, seq, subject, &message.payload);
    let tone = stage.tints.get(&topic);
    // A token has no room for the condition of a write.
    if let Some(side) = stream_row.token_side
        && !(is_publish && condition(message).is_some())
    {
        return Some(token_row::chip(at, side, seq, tone, ChipLook::Solid));
    }
    let content = match SubjectKind::parse(subject) {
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
        None => subject.to_owned(),
    };
    let content = short(&content, MAX_TEXT_CHARS);
    let text = match seq {
        Some(seq) if is_brief => format!("#{seq}"),
        Some(seq) => format!("#{seq} {content}"),
        None if is_publish && let Some(condition) = condition(message) => {
            format!("{content} if {condition}")
        }
        None => content,
    };
    let entity = seq.map(|seq| Entity::Message { cluster: *cluster, stream: stream.name, seq });
    let is_solid = entity.is_some_and(|entity| stage.solid.contains(&entity))
        || (stage.is_figure && is_publish);
    let chip =
        chip(at, &text, tone, if is_solid { ChipLook::Solid } else { ChipLook::Pale }, HEIGHT);
    let x_in_view = chip.rect.x.min(stage.bounds.right() - chip.rect.w).max(0.0);
    Some(chip.moved(Point::new(x_in_view - chip.rect.x, 0.0)))
}

/// Returns the condition under which a stream stores a message, in words that follow "if": "rev 1".
pub(super) fn condition(message: &Message) -> Option<String> {
    let number = |header: &str| message.header(header)?.trim().parse::<u64>().ok();
    let is_key = matches!(SubjectKind::parse(&message.subject), Some(SubjectKind::Key { .. }));
    let other_subject = message.header("Nats-Expected-Last-Subject-Sequence-Subject");
    let other_subject = other_subject.map(|subject| short(subject, MAX_TEXT_CHARS));
    let of_subject = number(LAST_SUBJECT_SEQUENCE).map(|seq| match (seq, other_subject) {
        (0, None) => "new".to_owned(),
        (0, Some(subject)) => format!("{subject} is new"),
        (_, None) if is_key => format!("rev {seq}"),
        (_, None) => format!("subject at #{seq}"),
        (_, Some(subject)) => format!("{subject} at #{seq}"),
    });
    let of_stream = number("Nats-Expected-Last-Sequence").map(|seq| match seq {
        0 => "first".to_owned(),
        _ => format!("last is #{seq}"),
    });
    let last_id = message.header("Nats-Expected-Last-Msg-Id");
    let of_id = last_id.map(|id| format!("last ID is {}", short(id, MAX_TEXT_CHARS)));
    let conditions: Vec<String> = [of_subject, of_stream, of_id].into_iter().flatten().collect();
    (!conditions.is_empty()).then(|| conditions.join(", "))
}

#[cfg(test)]
mod tests {
    use windtunnel_engine::nats::Headers;

    use super::*;

    #[test]
    fn each_expectation_of_a_write_has_words() {
        for (subject, header, words) in [
            ("$KV.prices.mug", "Last-Subject-Sequence: 1", Some("rev 1")),
            ("$KV.prices.mug", "Last-Subject-Sequence: 0", Some("new")),
            ("order", "Last-Subject-Sequence: 4", Some("subject at #4")),
            ("order", "Last-Sequence: 3", Some("last is #3")),
            ("order", "Last-Sequence: 0", Some("first")),
            ("order", "Last-Msg-Id: a7", Some("last ID is a7")),
            ("order", "Stream: ORDERS", None),
        ] {
            let block = format!("NATS/1.0\r\nNats-Expected-{header}\r\n\r\n");
            let headers = Some(Headers::from_block(block));
            let message = Message { headers, ..Message::new(subject, "x") };
            assert_eq!(condition(&message).as_deref(), words, "{header}");
        }
    }
}
