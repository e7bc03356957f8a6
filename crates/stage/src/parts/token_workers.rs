//! Workers on a stage with tokens: a low card with the tokens that it holds. The only worker of a region
//! stands below its message, so that its distance from the newest one shows how far it is behind.

use std::collections::BTreeMap;
use std::sync::Arc;

use windtunnel_engine::client::Task;
use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::world::results::StreamAddress;
use windtunnel_model::{
    AppPill, ChipLook, Column, Point, Rect, StreamRow, TextStyle, TimerLook, Tone,
};
use windtunnel_query::Entity;
use windtunnel_query::apps::holding::Holding;

use super::context::StageContext;
use super::pieces::CELL_GAP;
use super::places::AppPlace;
use super::token_row::{self, TokenSize};
use crate::layout::Layout;
use crate::layout::labels::{fit, in_row};

/// The space around the tokens of a card.
const PAD: f64 = 8.0;
const TOKEN_GAP: f64 = 3.0;
/// The width of a token with a number of two digits, on a low card.
const MIN_TOKEN_SIDE: f64 = 17.0;
/// The distance of an arrow from the ends of its card at which the card moves.
const ARROW_MARGIN: f64 = 12.0;

/// A worker whose card follows its message.
#[derive(Debug, Clone, Copy)]
pub(super) struct Follower {
    pub(super) process: ProcId,
    /// The x of the arrow from its message.
    pub(super) arrow_x: f64,
}

/// Returns the workers that follow their messages and, if there are any, the layout with their cards moved.
///
/// Messages move left and a worker goes on to the right, so a card that was always centred would tremble. It
/// stays at its x in `last_xs` as long as the arrow meets it.
pub(super) fn follow(
    cx: StageContext<'_>,
    apps: &[AppPlace],
    stream_rows: &[StreamRow],
    last_xs: &mut BTreeMap<ProcId, f64>,
) -> (Vec<Follower>, Option<Layout>) {
    let mut followers = Vec::new();
    let mut moved: Option<Layout> = None;
    let Some(size) = cx.tokens else { return (followers, moved) };
    for (stream_row, placed) in stream_rows.iter().zip(cx.placed) {
        let stream = placed.stream;
        let region = &cx.layout.clusters[stream.cluster];
        let frame = stream_row.rect;
        let is_origin = cx.feeds.iter().any(|feed| feed.has_origin(stream));
        let is_alone = region.folded && region.stream_rows.len() == 1 && !is_origin;
        let mut below = region.cards().filter(|card| card.y > frame.bottom());
        let (Some(card), None) = (below.next(), below.next()) else { continue };
        let Some(group) = region.apps.iter().position(|it| it.cards == [card]) else { continue };
        let is_its_app = |app: &&AppPlace| {
            app.cluster == stream.cluster && region.apps[group].slots == [app.slot]
        };
        if is_alone
            && stream_row.token_side.is_some()
            && let Some(app) = apps.iter().find(is_its_app)
            && let Some(consumer) = app.consumer_in(stream)
            && let Some(x) = message_x(app, consumer, stream_row, size)
        {
            let arrow_x = x.min(frame.right() - ARROW_MARGIN).max(frame.x + ARROW_MARGIN);
            let last_x = last_xs.get(&app.process).copied();
            let x = card_x(last_x, card.w, arrow_x, size).min(frame.right() - card.w).max(frame.x);
            last_xs.insert(app.process, x);
            let layout = moved.get_or_insert_with(|| cx.layout.clone());
            layout.clusters[stream.cluster].apps[group].cards = vec![Rect { x, ..card }];
            followers.push(Follower { process: app.process, arrow_x });
        }
    }
    (followers, moved)
}

/// Returns the x of a card that an arrow is to meet. If the card has to move, it moves a column further than
/// it must.
fn card_x(last_x: Option<f64>, width: f64, arrow_x: f64, size: TokenSize) -> f64 {
    let leftmost = arrow_x + ARROW_MARGIN - width;
    let rightmost = arrow_x - ARROW_MARGIN;
    match last_x {
        None => arrow_x - width / 2.0,
        Some(x) if x < leftmost => leftmost + size.pitch,
        Some(x) if x > rightmost => rightmost - size.pitch,
        Some(x) => x,
    }
}

/// Returns the x of the message that an app works on, or else of the one before its consumer's bookmark.
fn message_x(
    app: &AppPlace,
    consumer: &Arc<str>,
    stream_row: &StreamRow,
    size: TokenSize,
) -> Option<f64> {
    let is_its = |it: &Entity| matches!(it, Entity::Consumer { name, .. } if name == consumer);
    let lane = stream_row.consumers.iter().find(|it| is_its(&it.entity))?.lane.as_ref()?;
    if let Some(Holding::Tasks { tasks, .. }) = &app.holding
        && let Some(task) = tasks.first()
        && let Some(column) = stream_row.columns.iter().find(|it| it.seqs.contains(&task.seq))
    {
        return Some(column.rect.centre().x);
    }
    let is_before = |column: &&Column| lane.pointer.is_some_and(|it| column.rect.x < it.x);
    let previous =
        stream_row.columns.iter().rfind(is_before).map_or(size.pitch, |it| it.rect.w + CELL_GAP);
    Some(lane.pointer?.x - previous.min(size.pitch) / 2.0)
}

/// Adds a worker's tasks at the right of its card, the current one first, and the number of those that do not
/// fit. While it works, its bar takes the place of its activity.
pub(super) fn add_tasks(
    cx: StageContext<'_>,
    place: &AppPlace,
    tasks: &[Arc<Task>],
    size: TokenSize,
    card: &mut AppPill,
) {
    let rect = card.rect;
    let side = size.side().min(0.66 * rect.h).max(MIN_TOKEN_SIDE);
    let pitch = side + TOKEN_GAP;
    let right = rect.right() - PAD.min((rect.h - side) / 2.0);
    let room = right - card.name.rect().right();
    let more = |shown: usize| format!("+{}", tasks.len() - shown);
    let width = |shown: usize| {
        let for_count =
            if shown < tasks.len() { TextStyle::Small.width(&more(shown)) } else { 0.0 };
        shown as f64 * pitch + for_count
    };
    let most = tasks.len().min((room / pitch) as usize);
    let shown = (0..=most).rfind(|shown| width(*shown) <= room);
    let left = right + TOKEN_GAP - shown.map_or(0.0, width);
    let jetstream = cx.world().jetstream_of(place.process);
    for (n, task) in tasks.iter().take(shown.unwrap_or(0)).enumerate() {
        let stream = StreamAddress { jetstream, name: Arc::clone(&task.stream) };
        let paint = cx.paint(&stream, Some(task.seq), &task.subject, &[]);
        let look = match n {
            // A crashed worker no longer has its tasks.
            _ if card.state == ProcState::Down => ChipLook::Dashed,
            0 => ChipLook::Solid,
            _ => ChipLook::Pale,
        };
        let at = Point::new(left + n as f64 * pitch + side / 2.0, rect.centre().y);
        card.chips.push(token_row::chip(at, side, Some(task.seq), &paint, look));
    }
    if let Some(shown) = shown.filter(|shown| *shown < tasks.len()) {
        let x = left + shown as f64 * pitch - 1.0;
        card.words.push(in_row(more(shown), rect, x, TextStyle::Small, Tone::Muted));
    }
    let end = left - PAD;
    if let Some(timer) = &mut card.timer {
        // An idle worker in a figure has its name in the middle, and that must not jump with each task.
        if cx.is_figure && !cx.draw.status {
            card.name.at.y = rect.centre().y + 4.0;
        }
        let x = card.name.at.x;
        let y = if card.activity.take().is_some() { card.name.at.y + 8.0 } else { timer.bar.y };
        timer.bar = Rect::new(x, y, (end - x).max(0.0), 3.0);
        if card.slides {
            timer.look = TimerLook::SlidingBar;
        }
    } else if let Some(activity) = &mut card.activity
        && !tasks.is_empty()
    {
        let text = if card.state == ProcState::Down { "crashed" } else { &activity.text };
        activity.text = fit(text, activity.style, end - activity.at.x);
    }
}
