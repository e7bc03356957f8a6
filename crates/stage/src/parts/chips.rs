//! Messages in flight: chips with the message's colour, sequence, and subject or key.

use std::sync::Arc;

use windtunnel_engine::client::Delivery;
use windtunnel_engine::nats::api::PubAck;
use windtunnel_engine::nats::{LAST_SUBJECT_SEQUENCE, Message};
use windtunnel_engine::world::World;
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_engine::world::results::StreamAddress;
use windtunnel_model::caption_builder::inbox_owner;
use windtunnel_model::{Chip, ChipLook, Face, Point, Rect, Stage, StreamRow, Tone};
use windtunnel_query::Entity;
use windtunnel_text::short;

use super::cell_text::payload;
use super::context::Paint;
use super::{pictures, token_row};
use crate::layout::labels::chip;

/// The height of a chip.
const HEIGHT: f64 = 20.0;
/// The width that an icon adds to it.
const ICON_WIDTH: f64 = 16.0;
/// The greatest width of a token in flight, and the height of a strip. Larger ones would fill their arrows.
const MAX_TOKEN_SIDE: f64 = 28.0;
const STRIP_HEIGHT: f64 = 38.0;
/// The maximum number of characters after a chip's number.
const MAX_TEXT_CHARS: usize = 24;

/// A message in flight.
#[derive(Clone, Copy)]
pub(super) struct Carried<'a> {
    pub(super) message: &'a Message,
    /// True for a write, which still has its condition ahead of it.
    pub(super) is_publish: bool,
    /// The number of messages on the same subject that are in flight ahead of it.
    pub(super) ahead: usize,
}

/// Returns the chip of a message that comes from a stream or goes to it. If `is_brief` is true, a delivered
/// message shows only its sequence.
pub(super) fn message_chip(
    world: &World,
    stage: &Stage,
    stream_row: &StreamRow,
    Carried { message, is_publish, ahead }: Carried<'_>,
    at: Point,
    is_brief: bool,
) -> Option<Chip> {
    let Entity::Stream { cluster, name } = &stream_row.entity else { return None };
    let stream = StreamAddress {
        jetstream: world.topology().jetstream_of(*cluster),
        name: Arc::clone(name),
    };
    let delivered = Delivery::from_message(message).map(|delivery| delivery.stream_seq);
    // The reply to a direct get goes to an inbox, and names its message in headers.
    let of_get =
        |header| if is_publish || delivered.is_some() { None } else { message.header(header) };
    let seq = delivered.or_else(|| of_get("Nats-Sequence")?.parse().ok());
    let subject = of_get("Nats-Subject").unwrap_or(&message.subject);
    let topic = stage.tints.topic(world, &stream, seq, subject, &message.payload);
    let paint = Paint::new(stage.tints.get(&topic), topic);
    let tone = paint.tone;
    if let Some(SubjectKind::Chunk { nuid, .. }) = SubjectKind::parse(subject)
        && let Some(picture) = stage.tints.picture(nuid)
    {
        let face = if is_publish {
            let stored = world.stream(*cluster, name)?.best()?.stream.store().count_of(subject);
            Some(picture.strip(stored as usize + ahead, at, STRIP_HEIGHT))
        } else {
            let cell = stream_row.message_cells().find(|cell| Some(cell.seq) == seq);
            cell.and_then(|cell| cell.face?.strip_at(at, STRIP_HEIGHT))
        };
        if let Some(face) = face {
            return Some(pictures::chip(face, tone));
        }
    }
    // A token has no room for the condition of a write.
    if let Some(side) = stream_row.token_side
        && !(is_publish && condition(message).is_some())
    {
        return Some(token_row::chip(at, side.min(MAX_TOKEN_SIDE), seq, &paint, ChipLook::Solid));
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
        None if shows_only_payloads(world, stage, stream_row, subject) => payload(&message.payload),
        None if inbox_owner(subject).is_some() => "reply".to_owned(),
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
    let mut chip =
        chip(at, &text, tone, if is_solid { ChipLook::Solid } else { ChipLook::Pale }, HEIGHT);
    if !is_brief && let Some(motif) = paint.motif {
        chip = chip.moved(Point::new(ICON_WIDTH / 2.0, 0.0));
        chip.rect = Rect { x: chip.rect.x - ICON_WIDTH, w: chip.rect.w + ICON_WIDTH, ..chip.rect };
        let centre = Point::new(chip.rect.x + HEIGHT / 2.0 + 1.0, at.y);
        chip.face = Some(Face { motif, centre, size: HEIGHT - 6.0, strip: None });
    }
    let x_in_view = chip.rect.x.min(stage.bounds.right() - chip.rect.w).max(0.0);
    Some(chip.moved(Point::new(x_in_view - chip.rect.x, 0.0)))
}

/// Returns whether the cards of a figure's stream leave out this subject, because all of them have it.
fn shows_only_payloads(
    world: &World,
    stage: &Stage,
    stream_row: &StreamRow,
    subject: &str,
) -> bool {
    let Entity::Stream { cluster, name } = &stream_row.entity else { return false };
    let mut texts = stream_row.message_cells().flat_map(|cell| &cell.content).peekable();
    if !stage.is_figure || texts.peek().is_none() || texts.any(|label| label.text == subject) {
        return false;
    }
    let stream = world.stream(*cluster, name);
    let store = stream.as_ref().and_then(|it| Some(it.best()?.stream.store()));
    store.is_some_and(|it| it.num_subjects() == 1 && it.count_of(subject) > 0)
}

/// Returns the chip of a retry that a stream has recognised. It comes back with the ack, in that colour.
pub(super) fn bounced_chip(world: &World, stage: &Stage, ack: &PubAck, at: Point) -> Option<Chip> {
    let row = stage.stream_rows.iter().find(|row| row.stream_name() == ack.stream)?;
    let Entity::Stream { cluster, name } = &row.entity else { return None };
    let stream = world.stream(*cluster, name)?;
    let stored = stream.best()?.stream.store().get(ack.seq);
    let subject = stored.map_or("", |it| &it.subject);
    let topic = stage.tints.topic(world, &stream.address(), Some(ack.seq), subject, &[]);
    let side = row.token_side.map_or(MAX_TOKEN_SIDE, |side| side.min(MAX_TOKEN_SIDE));
    Some(token_row::chip(at, side, Some(ack.seq), &Paint::new(Tone::Ack, topic), ChipLook::Solid))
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
