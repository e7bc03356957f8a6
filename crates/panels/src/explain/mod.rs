//! Explains the part of the stage that a reader points at. The words phrase the facts that the part carries.
//! This module gets no world, so it cannot answer another question than the picture has asked.

mod message_words;
mod spots;
mod words;

use windtunnel_engine::kernel::Time;
use windtunnel_model::{Explanation, Motion, Point, Rect, Stage};
use windtunnel_query::Entity;
use windtunnel_text::list;

use spots::Spot;
use words::{Explainer, packet_name};

pub use spots::SpotId;

/// The distance from a part within which a finger still means it.
const REACH: f64 = 8.0;
/// The most packets that are named for a screen reader.
const MAX_NAMED_PACKETS: usize = 4;

/// The way in which the reader chooses a part.
#[derive(Debug, Clone, PartialEq)]
pub enum Pointer {
    /// The part at a point of the stage.
    At(Point),
    /// The part that stands for a thing, or else the first part.
    Of(Entity),
    /// The next part in reading order.
    Next,
    /// The part before it.
    Previous,
    /// The nearest part further up.
    Up,
    /// The nearest part further down.
    Down,
    /// No part.
    Away,
}

/// Returns the part that a pointer chooses. `current` is the one that is explained now.
pub fn find(
    stage: &Stage,
    motion: &Motion,
    current: Option<&SpotId>,
    pointer: Pointer,
) -> Option<SpotId> {
    let all = spots::all(stage, motion);
    let index = all.iter().position(|spot| Some(&spot.id) == current);
    let found = match (pointer, index) {
        (Pointer::Away, _) => None,
        (Pointer::At(point), _) => at(&all, point),
        (Pointer::Of(thing), _) => all.iter().find(|it| it.id.is_whole_of(&thing)).or(all.first()),
        (Pointer::Previous | Pointer::Up, None) => all.last(),
        (Pointer::Next | Pointer::Down, None) => all.first(),
        (Pointer::Next, Some(index)) => all.get((index + 1) % all.len()),
        (Pointer::Previous, Some(index)) => all.get((index + all.len() - 1) % all.len()),
        (Pointer::Up, Some(index)) => {
            let from = &all[index];
            Some(nearest(&all, from, |it| it.centre().y < from.rect.y))
        }
        (Pointer::Down, Some(index)) => {
            let from = &all[index];
            Some(nearest(&all, from, |it| it.centre().y > from.rect.bottom()))
        }
    };
    Some(found?.id.clone())
}

/// Returns the smallest part below a point, or else the nearest within reach.
fn at<'a>(all: &'a [Spot<'a>], point: Point) -> Option<&'a Spot<'a>> {
    let within =
        |reach: f64| all.iter().filter(move |it| it.rect.overlaps(&Rect::around(point, reach)));
    let area = |spot: &Spot<'_>| spot.rect.w * spot.rect.h;
    let distance = |spot: &Spot<'_>| spot.rect.centre().distance(point);
    let below = within(0.1).min_by(|a, b| area(a).total_cmp(&area(b)));
    below.or_else(|| within(REACH).min_by(|a, b| distance(a).total_cmp(&distance(b))))
}

/// Returns the nearest part in a direction, or `from` if there is none.
fn nearest<'a>(
    all: &'a [Spot<'a>],
    from: &'a Spot<'a>,
    is_in_direction: impl Fn(Rect) -> bool,
) -> &'a Spot<'a> {
    let distance = |spot: &Spot<'_>| spot.rect.centre().distance(from.rect.centre());
    let candidates = all.iter().filter(|it| is_in_direction(it.rect));
    candidates.min_by(|a, b| distance(a).total_cmp(&distance(b))).unwrap_or(from)
}

/// Explains a part; none if the picture no longer has it.
pub fn explain(stage: &Stage, motion: &Motion, now: Time, id: &SpotId) -> Option<Explanation> {
    let spot = spots::all(stage, motion).into_iter().find(|spot| spot.id == *id)?;
    Some(Explainer { stage, now }.explain(&spot))
}

/// Explains all parts, in reading order.
pub fn explain_all(stage: &Stage, motion: &Motion, now: Time) -> Vec<Explanation> {
    spots::all(stage, motion).iter().map(|spot| Explainer { stage, now }.explain(spot)).collect()
}

/// Returns the sentence that names the packets in flight; none if there are none.
pub fn in_flight(stage: &Stage, motion: &Motion) -> Option<String> {
    let packets = motion.packets.iter().rev().take(MAX_NAMED_PACKETS);
    let mut names: Vec<String> = packets.map(|packet| packet_name(stage, packet)).collect();
    if motion.packets.len() > names.len() {
        names.push(format!("{} more", motion.packets.len() - names.len()));
    }
    (!names.is_empty()).then(|| format!("In flight: {}.", list(&names)))
}
