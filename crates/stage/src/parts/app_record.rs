//! The past of an app on its card: the publishes that have failed, and the tasks that a worker did.

use windtunnel_engine::client::{Behaviour, Call, Client};
use windtunnel_engine::world::results::{Count, FinishedTask};
use windtunnel_model::{Anchor, AppPill, Chip, ChipLook, Label, Point, TextStyle, Tone};
use windtunnel_text::grouped;

use super::app_words::last_call;
use super::context::StageContext;
use crate::layout::TWO_LINE_CARD_HEIGHT;
use crate::layout::labels::chip;

/// The space at the right of a card's first line.
const PAD: f64 = 10.0;
/// The space between two things in that line.
const GAP: f64 = 4.0;
/// The height of the chip of a finished task.
const CHIP_HEIGHT: f64 = 16.0;

/// Adds the number of an app's publishes that failed or got no answer: beside its name, or else in
/// place of its activity, and to its description.
pub(super) fn add_failed_publishes(cx: StageContext<'_>, card: &mut AppPill) {
    let world = cx.world();
    let app = world.client(card.process).and_then(Client::app);
    // An election or a counter works by having writes rejected.
    let expects_rejections = app.is_some_and(|app| matches!(**app.behaviour(), Behaviour::Kv(_)));
    let mut parts = Vec::new();
    let mut total = 0;
    for count in [Count::Rejected, Count::Unanswered] {
        let messages = world.count_of(card.process, count);
        if messages > 0 && !(count == Count::Rejected && expects_rejections) {
            parts.push(format!("{} {}", grouped(messages), count.state()));
            total += messages;
        }
    }
    if parts.is_empty() {
        return;
    }
    let text = parts.join(", ");
    // The answer to a call of a bucket says more than this count, which includes the first try of a create
    // that succeeds after a delete. So figures and the narrow cards of one flow leave it out.
    let call = world.client(card.process).and_then(last_call);
    if (cx.is_figure || cx.follows_one_flow())
        && call.is_some_and(|op| !op.own && matches!(*op.call, Call::Kv(_)))
    {
        return;
    }
    card.details.push(format!("publishes so far: {text}"));
    let right = card.button.as_ref().map_or(card.rect.right() - PAD, |button| button.rect.x - GAP);
    let at = Point::new(right, card.name.at.y);
    let label = |text| Label::new(text, at, TextStyle::Strong, Tone::Deliver).anchored(Anchor::End);
    let name_end = card.name.rect().right() + GAP;
    let texts =
        [text, format!("{} not acked", grouped(total)), format!("{} unacked", grouped(total))];
    let beside_name = texts.iter().take(2).cloned().map(label).find(|it| it.rect().x > name_end);
    match (beside_name, &mut card.activity) {
        (Some(label), _) if card.words.is_empty() && card.chips.is_empty() => {
            card.words.push(label)
        }
        (_, Some(activity)) if card.rect.h <= TWO_LINE_CARD_HEIGHT => {
            let mut labels = texts.into_iter().map(|text| Label {
                at: activity.at,
                anchor: Anchor::Start,
                ..label(text)
            });
            if let Some(label) = labels.find(|it| it.rect().right() <= right) {
                *activity = label;
            }
        }
        _ => {}
    }
}

/// Adds the latest tasks that a worker did, after the word "did", at the right of the label `beside`. If none
/// fits, their number takes the place. `finished` is the number of its acks.
pub(super) fn add_finished_tasks(
    cx: StageContext<'_>,
    finished: u64,
    beside: &Label,
    card: &mut AppPill,
) {
    let world = cx.world();
    let is_done_twice = |task: &FinishedTask| {
        let harm = world.harm_in(&task.consumer.stream);
        harm.has(Count::DoneTwice, task.id.seq) || harm.has(Count::Repeated, task.id.seq)
    };
    // A crash at the end of the work shows only once the task has turned out to be done twice.
    let tasks: Vec<&FinishedTask> =
        world.finished_by(card.process).filter(|it| !it.has_crashed || is_done_twice(it)).collect();
    let acked = tasks.iter().filter(|task| !task.has_crashed).count() as u64;
    let words = |text: String, right: f64| {
        Label::new(text, Point::new(right, beside.at.y), TextStyle::Small, Tone::Muted)
            .anchored(Anchor::End)
    };
    let chip_before = |task: &FinishedTask, right: f64| {
        let (tone, look) = if is_done_twice(task) {
            (Tone::Fault, ChipLook::Solid)
        } else {
            let tracked = world.tracked_as(&task.consumer.stream, task.id);
            let subject = tracked
                .and_then(|it| it.placement(&task.consumer.stream, task.id))
                .map_or("", |it| &it.subject);
            (
                cx.paint(&task.consumer.stream.address(), Some(task.id.seq), subject, &[]).tone,
                ChipLook::Pale,
            )
        };
        let at = Point::new(0.0, beside.at.y - 4.0);
        let chip = chip(at, &format!("#{}", task.id.seq), tone, look, CHIP_HEIGHT);
        chip.moved(Point::new(right - chip.rect.right(), 0.0))
    };
    let name_end = beside.rect().right() + GAP;
    for shown in (0..=tasks.len()).rev() {
        let mut right = card.rect.right() - PAD;
        let mut chips: Vec<Chip> = Vec::new();
        for task in tasks.iter().rev().take(shown) {
            chips.insert(0, chip_before(task, right));
            right = chips[0].rect.x - GAP;
        }
        let text = match shown {
            0 if finished == 0 => return,
            0 => format!("{} done", grouped(finished)),
            _ if shown == tasks.len() && acked >= finished => "done".to_owned(),
            _ => "done …".to_owned(),
        };
        let label = words(text, right);
        if label.rect().x > name_end {
            card.words.push(label);
            card.chips.extend(chips);
            return;
        }
    }
}
