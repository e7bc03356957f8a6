//! A publisher that waits for an ack. It still holds its message, and a ring runs down to its timeout.

use windtunnel_engine::client::{Activity, Client};
use windtunnel_engine::world::results::StreamAddress;
use windtunnel_model::{
    AppPill, ChipLook, Label, Point, Rect, TextStyle, Timer, TimerKind, TimerLook, Tone,
};
use windtunnel_query::apps::awaited_ack::AwaitedAck;

use super::context::{Paint, StageContext};
use super::places::AppPlace;
use super::token_row;
use crate::layout::labels::LabelPlacer;

/// The width and height of the message, and the radius of the ring.
const TOKEN_SIZE: f64 = 28.0;
const RING_RADIUS: f64 = 8.0;
/// The space around each of them.
const GAP: f64 = 6.0;
/// The width of both together.
const WIDTH: f64 = TOKEN_SIZE + 2.0 * RING_RADIUS + 2.0 * GAP;

/// Adds the message and the ring of an app that writes. Their room is kept while it does not wait, so that no
/// label moves with each publish.
pub(super) fn add(
    cx: StageContext<'_>,
    placer: &mut LabelPlacer,
    place: &AppPlace,
    card: &mut AppPill,
) {
    if place.holding.is_some() {
        return;
    }
    let Some(stream) = place.uses.writes.first() else { return };
    let Some(room) = room(cx, placer, place, card) else { return };
    let world = cx.world();
    let Some(client) = world.client(place.process) else { return };
    let Some(AwaitedAck { message, wait }) = AwaitedAck::find(world, place.process) else { return };
    let key = StreamAddress { jetstream: world.jetstream_of(place.process), name: stream.clone() };
    let tints = cx.tints.borrow();
    let topic = tints.topic(world, &key, None, &message.subject, message.text.as_bytes());
    let paint = Paint::new(tints.get(&topic), topic);
    let y = room.centre().y;
    let side = TOKEN_SIZE.min(room.h);
    let token_at = Point::new(room.right() - TOKEN_SIZE / 2.0, y);
    card.held = Some(token_row::chip(token_at, side, None, &paint, ChipLook::Pale));
    card.timer = Some(Timer {
        owner: card.entity.clone(),
        kind: TimerKind::Timeout,
        look: TimerLook::Ring,
        bar: Rect::around(Point::new(room.x + GAP + RING_RADIUS, y), RING_RADIUS),
        during: wait.during,
        text: take_status(client, card, room),
    });
}

/// Returns the room beside a card, or else at its right end.
fn room(
    cx: StageContext<'_>,
    placer: &mut LabelPlacer,
    place: &AppPlace,
    card: &AppPill,
) -> Option<Rect> {
    let region = &cx.layout.clusters[place.cluster];
    let h = TOKEN_SIZE.min(card.rect.h - 4.0);
    let at = |x: f64| Rect::new(x, card.rect.centre().y - h / 2.0, WIDTH, h);
    // The links of an unfolded region pass beside the cards, and so do the arrows to compared streams.
    let has_free_sides = region.folded && region.stream_rows.iter().all(|it| !it.is_compared);
    for beside in [at(card.rect.right() + 1.0), at(card.rect.x - WIDTH - GAP)] {
        let is_clear = region.cards().all(|other| !other.overlaps(&beside));
        if has_free_sides && is_clear && region.panel.contains(&beside) && placer.try_take(beside) {
            return Some(beside);
        }
    }
    let inside = at(card.button.as_ref().map_or(card.rect.right(), |it| it.rect.x) - WIDTH - GAP);
    let mut words = card.words.iter().chain(&card.activity).chain([&card.name]);
    words.all(|label| label.rect().right() <= inside.x + GAP).then_some(inside)
}

/// Turns the status line of a built-in publisher into the words of its ring, if they fit.
fn take_status(client: &Client, card: &mut AppPill, room: Rect) -> Option<Label> {
    let Some(Activity::Publishing { will_retry, .. }) = client.activity() else { return None };
    let text = if will_retry { "retries in" } else { "gives up in" };
    let right = if card.rect.contains(&room) { room.x } else { card.rect.right() };
    let style = TextStyle::Strong;
    let status =
        card.activity.take_if(|it| it.at.x + style.width(&format!("{text} 99 s")) <= right)?;
    Some(Label { text: text.to_owned(), style, tone: Tone::Deliver, ..status })
}
