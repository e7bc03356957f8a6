//! The body of an app's card: a worker's task and buffer, a watcher's values, or the chunks of an object that
//! the app writes or reads.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use windtunnel_engine::client::{Activity, Client, Task};
use windtunnel_engine::kernel::{ProcState, Time};
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_engine::world::results::StreamAddress;
use windtunnel_lesson::LookOf;
use windtunnel_model::{
    Anchor, AppPill, Chip, ChipLook, Label, Picture, Point, Rect, TextStyle, Timer, TimerKind,
    TimerLook, Tone,
};
use windtunnel_query::Entity;
use windtunnel_query::apps::holding::{Holding, ObjectTransfer, TransferProgress};
use windtunnel_query::format::size;
use windtunnel_query::streams::stream_content::get;
use windtunnel_text::{count, escaped, grouped};

use super::app_record::add_finished_tasks;
use super::app_words::brief_states;
use super::chunk_bar::runs;
use super::context::StageContext;
use super::pieces::range_text;
use super::places::AppPlace;
use super::{pictures, plain, token_workers};
use crate::layout::labels::{centred, chip, fit};
use crate::layout::{TWO_LINE_CARD_HEIGHT, VALUE_LINE_HEIGHT};

/// The room at the right of a low card for the number of its task.
pub(super) const LOW_CARD_TASK_WIDTH: f64 = 38.0;
/// The space at the left and right of a card's body.
const PAD: f64 = 10.0;
/// The distance from a card's top to its body.
const BODY_TOP: f64 = 28.0;
/// The space above and below the picture of an object.
const PICTURE_MARGIN: f64 = 7.0;
/// The space between two tasks.
const CHIP_GAP: f64 = 4.0;
/// The width that is reserved for the remaining time and the word "left".
const TIME_LEFT_WIDTH: f64 = 56.0;

/// Adds an app's tasks, values or chunks to its card as far as they fit, and to its accessible description.
pub(super) fn add(cx: StageContext<'_>, place: &AppPlace, card: &mut AppPill) {
    let has_body = card.rect.h > TWO_LINE_CARD_HEIGHT;
    match &place.holding {
        Some(Holding::Tasks { tasks, work }) => add_tasks(cx, place, tasks, work.clone(), card),
        Some(Holding::Values { pattern, values }) if has_body => {
            add_values(cx, pattern, values, card)
        }
        Some(Holding::Object(transfer)) => add_transfer(cx, transfer, card),
        _ if card.activity.is_some() && !cx.follows_one_flow() => {
            let texts =
                |count| ["received", "got"].map(|verb| format!("{verb} {}", grouped(count)));
            add_summary(card.received.into_iter().flat_map(texts), card);
        }
        _ => {}
    }
    let has_consumer = place.uses.reads.as_ref().is_some_and(|it| it.consumer.is_some());
    if has_consumer
        && card.rect.h < TWO_LINE_CARD_HEIGHT
        && card.chips.is_empty()
        && card.state == ProcState::Up
        && !plain::hides_status(cx, place)
    {
        add_summary(brief_states(cx.world(), place.process), card);
        if card.is_off
            && let Some(state) = card.words.last_mut()
        {
            state.tone = Tone::Deliver;
        }
    }
}

/// Adds the first of some texts that fits at the right of the name.
fn add_summary(texts: impl IntoIterator<Item = String>, card: &mut AppPill) {
    let x = card.button.as_ref().map_or(card.rect.right() - PAD, |button| button.rect.x - CHIP_GAP);
    let at = Point::new(x, card.name.at.y);
    let label = |text| Label::new(text, at, TextStyle::Small, Tone::Muted).anchored(Anchor::End);
    let name_end = card.name.rect().right() + CHIP_GAP;
    card.words.extend(texts.into_iter().map(label).find(|label| label.rect().x > name_end));
}

/// Returns a line of a card's body, with its base line this far below the card's top.
fn body_line(card: &AppPill, text: &str, y: f64, style: TextStyle, tone: Tone) -> Label {
    let at = Point::new(card.rect.x + PAD, card.rect.y + y);
    Label::new(fit(text, style, card.rect.w - 2.0 * PAD), at, style, tone)
}

/// Adds the keys and values that an app watches, one per line.
fn add_values(
    cx: StageContext<'_>,
    pattern: &str,
    values: &BTreeMap<String, String>,
    card: &mut AppPill,
) {
    let lines = ((card.rect.h - BODY_TOP) / VALUE_LINE_HEIGHT) as usize;
    let y = |n: usize| BODY_TOP + 10.0 + n as f64 * VALUE_LINE_HEIGHT;
    // If there are no values, the activity takes their place and says why.
    let activity = if values.is_empty() { card.activity.take() } else { None };
    card.activity = activity
        .map(|activity| body_line(card, &activity.text, y(0), activity.style, activity.tone));
    let what = if pattern == ">" { "all keys" } else { pattern };
    add_summary([format!("watches {what}"), what.to_owned(), "watches".to_owned()], card);
    let shown = if values.len() > lines { lines - 1 } else { lines };
    for (n, (key, value)) in values.iter().take(shown).enumerate() {
        let text = format!("{key} = {}", escaped(value.as_bytes(), 60));
        let tone = if is_solid(cx, key, value) { cx.key_paint(key).tone } else { Tone::Text };
        card.words.push(body_line(card, &text, y(n), TextStyle::SmallMono, tone));
    }
    if values.len() > shown {
        let more = format!("+{} more", values.len() - shown);
        card.words.push(body_line(card, &more, y(shown), TextStyle::Small, Tone::Muted));
    }
}

/// Returns whether the highlighted (solid) message set this key to this value.
fn is_solid(cx: StageContext<'_>, key: &str, value: &str) -> bool {
    cx.attention.solid().iter().any(|entity| {
        let Entity::Message { cluster, stream, seq } = entity else { return false };
        let stream = cx.stream_row(*cluster, stream).and_then(|(stream, _)| stream.best());
        stream.and_then(|best| get(best.stream, *seq)).is_some_and(|message| {
            let kind = SubjectKind::parse(&message.subject);
            *message.payload == *value.as_bytes()
                && matches!(kind, Some(SubjectKind::Key { key: own, .. }) if own == key)
        })
    })
}

/// Adds the messages that a worker holds, and the progress of its work on the first.
fn add_tasks(
    cx: StageContext<'_>,
    place: &AppPlace,
    tasks: &[Arc<Task>],
    work: Option<Range<Time>>,
    card: &mut AppPill,
) {
    let rect = card.rect;
    let client = cx.world().client(place.process);
    let work = if card.state == ProcState::Up { work } else { None };
    let inner = Rect { x: rect.x + PAD, w: rect.w - 2.0 * PAD, ..rect };
    let bar = Rect { y: rect.bottom() - (rect.h / 8.0).min(5.0), h: 2.5, ..inner };
    let owner = card.entity.clone();
    card.timer = work.map(|during| Timer {
        owner,
        kind: TimerKind::Work,
        look: TimerLook::Bar,
        bar,
        during,
        text: None,
    });
    if let Some(size) = cx.tokens {
        return token_workers::add_tasks(cx, place, tasks, size, card);
    }
    let finished = client.and_then(Client::app).map_or(0, |app| app.counters().finished);
    if rect.h <= TWO_LINE_CARD_HEIGHT {
        // A card without a body shows its first few tasks beside its name, and those that it did below them.
        let free = card.name.rect().right() + CHIP_GAP..rect.right() - CHIP_GAP;
        let y = (card.name.at.y - 14.0).max(rect.y + 1.5);
        let row = Rect::new(free.start, y, free.end - free.start, 16.0);
        add_chips(cx, place, tasks, row, card);
        let unused = card.chips.last().map_or(0.0, |last| free.end - last.rect.right());
        card.chips = card.chips.iter().map(|it| it.moved(Point::new(unused, 0.0))).collect();
        if let Some(mut activity) = card.activity.take() {
            let text = match client.and_then(Client::activity) {
                Some(Activity::Idle) => Some("idle"),
                Some(Activity::Crashed { tasks }) if !tasks.is_empty() => {
                    Some("crashed before its ack")
                }
                _ => None,
            };
            let room = rect.right() - PAD - activity.at.x;
            if let Some(text) = text.filter(|text| activity.style.width(text) <= room) {
                text.clone_into(&mut activity.text);
            }
            add_finished_tasks(cx, finished, &activity, card);
            card.activity = Some(activity);
        }
        return;
    }
    add_finished_tasks(cx, finished, &card.name.clone(), card);
    add_chips(cx, place, tasks, Rect { y: rect.y + BODY_TOP - 1.0, h: 20.0, ..inner }, card);
    add_work_status(client, tasks, card);
}

/// Turns the activity of a tall card into the line below its tasks.
fn add_work_status(client: Option<&Client>, tasks: &[Arc<Task>], card: &mut AppPill) {
    let rect = card.rect;
    let Some(activity) = card.activity.take() else { return };
    let mut timer = card.timer.take();
    // Without a task, the state takes its place.
    let status_y = if tasks.is_empty() { BODY_TOP + 18.0 } else { rect.h - 12.0 };
    let status = |text: &str| body_line(card, text, status_y, activity.style, activity.tone);
    let long_or_short = |long: &str, short: &str| {
        status(if activity.style.width(long) <= rect.w - 2.0 * PAD { long } else { short })
    };
    match (&mut timer, client.and_then(Client::activity)) {
        (Some(timer), _) => {
            timer.bar = Rect { y: rect.bottom() - 7.5, h: 3.5, ..timer.bar };
            let with_buffer =
                (tasks.len() > 1).then(|| format!("Working, {} in its buffer,", tasks.len() - 1));
            let mut words = with_buffer.into_iter().chain(["Working,".to_owned()]);
            let fits =
                |text: &String| activity.style.width(text) + TIME_LEFT_WIDTH <= rect.w - 2.0 * PAD;
            let label = status(&words.find(fits).unwrap_or_default());
            timer.text = Some(label);
        }
        (_, Some(Activity::Idle)) => card.activity = Some(long_or_short("Waiting", "Idle")),
        (_, Some(Activity::Crashed { tasks })) if !tasks.is_empty() => {
            card.activity = Some(long_or_short("Crashed before its ack", "Crashed"));
        }
        _ => card.activity = Some(status(&activity.text)),
    }
    card.timer = timer;
}

/// Adds a chip for each task that fits into a row, the first with its subject if there is room, and the
/// number of the others.
fn add_chips(
    cx: StageContext<'_>,
    place: &AppPlace,
    tasks: &[Arc<Task>],
    row: Rect,
    card: &mut AppPill,
) {
    let jetstream = cx.world().jetstream_of(place.process);
    let chip_at = |text: &str, x: f64, tone: Tone, look: ChipLook| {
        let chip = chip(Point::new(0.0, row.centre().y), text, tone, look, row.h);
        chip.moved(Point::new(x - chip.rect.x, 0.0))
    };
    let width = |text: &str| chip_at(text, 0.0, Tone::Edge, ChipLook::Pale).rect.w + CHIP_GAP;
    let mut x = row.x;
    for (n, task) in tasks.iter().enumerate() {
        let later_tasks = tasks.len() - n - 1;
        let number = format!("#{}", task.seq);
        let room = row.right() + CHIP_GAP - x;
        let long = format!("{number} {}", task.subject);
        let has_subject =
            n == 0 && row.h >= 20.0 && width(&long) + later_tasks as f64 * width(&number) <= room;
        let text = if has_subject { long } else { number };
        let for_count = || if later_tasks > 0 { width(&format!("+{later_tasks}")) } else { 0.0 };
        if n > 0 && width(&text) + for_count() > room {
            let more = chip_at(&format!("+{}", later_tasks + 1), x, Tone::Edge, ChipLook::Pale);
            card.chips.extend(Some(more).filter(|more| more.rect.right() <= row.right()));
            return;
        }
        let stream = StreamAddress { jetstream, name: Arc::clone(&task.stream) };
        let tone = cx.paint(&stream, Some(task.seq), &task.subject, &[]).tone;
        let message =
            Entity::Message { cluster: place.cluster, stream: stream.name, seq: task.seq };
        // A crashed worker no longer has its tasks.
        let look = if card.state == ProcState::Down {
            ChipLook::Dashed
        } else if cx.attention.solid().contains(&message) {
            ChipLook::Solid
        } else {
            ChipLook::Pale
        };
        card.chips.push(chip_at(&text, x, tone, look));
        x += width(&text);
    }
}

/// Adds the object that an app sends or receives, as a bar of chunks.
fn add_transfer(cx: StageContext<'_>, transfer: &ObjectTransfer, card: &mut AppPill) {
    let ObjectTransfer { name, progress, .. } = transfer;
    let total_size = size(transfer.size);
    let verb = match progress {
        TransferProgress::Sending => "sends",
        TransferProgress::Sent => "sent",
        TransferProgress::NotSent => "could not send",
        TransferProgress::Receiving(_) => "gets",
        TransferProgress::DigestMatches => "got",
        TransferProgress::DigestDiffers | TransferProgress::NotReceived => "could not get",
    };
    let chunks = count(transfer.chunks.len() as u64, "chunk");
    let (brief, second_clause, tone) = match progress {
        TransferProgress::Sending | TransferProgress::Sent => {
            (format!("{total_size} in {chunks}"), ", then the metadata", Tone::Muted)
        }
        TransferProgress::Receiving(bytes) => (
            format!("{} of {total_size}", size(*bytes)),
            ", then it checks the digest",
            Tone::Muted,
        ),
        TransferProgress::DigestMatches => ("The digest matches".to_owned(), "", Tone::Ack),
        TransferProgress::DigestDiffers => {
            ("The digest does not match".to_owned(), "", Tone::Fault)
        }
        TransferProgress::NotSent => {
            let acked = transfer.chunks.iter().filter(|has_ack| **has_ack).count();
            (format!("Acks for {acked} of {chunks}"), "", Tone::Fault)
        }
        TransferProgress::NotReceived => ("Failed".to_owned(), "", Tone::Fault),
    };
    let status = format!("{brief}{second_clause}");
    card.details.push(format!("{verb} {name}: {status}"));
    let Some(activity) = card.activity.take() else { return };
    if card.rect.h <= TWO_LINE_CARD_HEIGHT {
        let is_checked =
            matches!(progress, TransferProgress::DigestMatches | TransferProgress::DigestDiffers);
        let text = if is_checked { brief } else { format!("{verb} {name}") };
        let room = card.rect.right() - activity.at.x - PAD;
        card.activity = Some(Label { text: fit(&text, activity.style, room), tone, ..activity });
        return;
    }
    let tint = match transfer.nuid.as_str() {
        "" => Tone::Edge,
        nuid => cx.upload_tone(nuid),
    };
    let lacking =
        if *progress == TransferProgress::DigestDiffers { Tone::Fault } else { Tone::Edge };
    let motif = cx.draw.looks.find(LookOf::Object, name).motif;
    if let Some(picture) = motif.and_then(|motif| Picture::new(motif, transfer.chunks.len())) {
        let h = card.rect.h - 2.0 * PICTURE_MARGIN;
        let w = Picture::width(h);
        let place = Rect::new(card.rect.right() - PAD - w, card.rect.y + PICTURE_MARGIN, w, h);
        card.chips = pictures::joined(picture, &transfer.chunks, place, tint, lacking);
        let line = |text: &str, y: f64, tone: Tone| {
            let text = fit(text, activity.style, place.x - card.rect.x - PAD - CHIP_GAP);
            Label::new(text, Point::new(card.rect.x + PAD, card.rect.y + y), activity.style, tone)
        };
        card.words.push(line(&format!("{verb} {name}"), BODY_TOP + 14.0, Tone::Muted));
        card.activity = Some(line(&brief, card.rect.h - 12.0, tone));
        return;
    }
    add_summary([format!("{verb} {name}"), verb.to_owned()], card);
    // If the whole status does not fit, only its first clause is shown.
    let fits = activity.style.width(&status) <= card.rect.w - 2.0 * PAD;
    let shown = if fits { &status } else { &brief };
    card.activity = Some(body_line(card, shown, card.rect.h - 10.0, activity.style, tone));
    let bar = Rect::new(card.rect.x + PAD, card.rect.y + BODY_TOP, card.rect.w - 2.0 * PAD, 18.0);
    for run in runs(&transfer.chunks, bar, bar.w / 3.0) {
        let (tone, look) =
            if run.is_there { (tint, ChipLook::Pale) } else { (lacking, ChipLook::Dashed) };
        let numbers = range_text(&(run.chunks.start as u64 + 1..=run.chunks.end as u64));
        let style = TextStyle::Small;
        let fits = |text: &String| style.width(text) + 6.0 <= run.rect.w;
        let text = [format!("chunk {numbers}"), numbers].into_iter().find(fits);
        let label = text.map(|text| centred(text, run.rect, style, Tone::Muted));
        card.chips.push(Chip { rect: run.rect, label, face: None, tone, look });
    }
}
