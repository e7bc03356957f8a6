//! Picks the few moments of a stretch that are told: the effects of the user's action and the news, or else
//! the path of one message among the many that applications send.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use windtunnel_captions::{MIN_NEWS_WEIGHT, MIN_SHOWN_WEIGHT};
use windtunnel_engine::kernel::{EventId, Time};
use windtunnel_engine::world::Input;
use windtunnel_query::Entity;

use crate::player::timeline::Timeline;
use crate::player::timeline::moments::{Cursor, Moment, MomentReason};

/// The maximum number of moments for a step of a lesson.
const MAX_PER_LESSON_STEP: usize = 5;
/// The maximum number of moments for an action of the user, including the action itself.
const MAX_PER_ACTION: usize = 6;
/// The maximum number of moments for a run of the user's code, which makes many calls.
const MAX_PER_PROGRAM_RUN: usize = 16;
/// The maximum number of moments for a test of a design, which has several actions.
const MAX_PER_TEST: usize = 10;
/// The maximum number of moments for a message that an application sends by itself.
const MAX_PER_ROUTINE_MESSAGE: usize = 4;
/// The extra weight of a moment that must be told.
const WANTED_BONUS: u8 = 100;
/// The weight that a repeated story loses for each time it was told before.
const REPEAT_PENALTY: u8 = 70;
/// The least weight of a repeated story that is told again.
const MIN_REPEAT_WEIGHT: u8 = 60;

/// Returns the moments for a step of a lesson.
pub(crate) fn for_lesson(mut moments: Vec<Moment>, from: Cursor) -> Vec<Moment> {
    // The actions with which a step begins happen at once, so only the last caption would be seen. Drop an
    // action whose story weighs less than an earlier one.
    let mut max_weight = 0;
    moments.retain(|moment| {
        max_weight = max_weight.max(moment.weight());
        moment.cursor.position > from.position || moment.weight() == max_weight
    });
    pick_by_weight(moments, MAX_PER_LESSON_STEP, have_same_kind)
}

/// Returns the moments for an action of the user. `busy` is true if applications run by themselves.
pub(super) fn for_action(moments: &[Moment], busy: bool) -> Vec<Moment> {
    pick_by_weight(effects(moments, busy), MAX_PER_ACTION, have_same_kind)
}

/// Returns the moments for a run of the user's code. The user looks for each of their calls, so a put of
/// another key or value is no repeat, unless there are too many calls to tell, as in a loop.
pub(super) fn for_program_run(moments: &[Moment], busy: bool) -> Vec<Moment> {
    let effects = effects(moments, busy);
    let each_call = pick_by_weight(effects.clone(), MAX_PER_PROGRAM_RUN + 1, have_same_words);
    if each_call.len() <= MAX_PER_PROGRAM_RUN {
        return each_call;
    }
    pick_by_weight(effects, MAX_PER_PROGRAM_RUN, have_same_kind)
}

/// Returns the moments for a test of a design.
pub(crate) fn for_test(moments: &[Moment]) -> Vec<Moment> {
    pick_by_weight(effects(moments, false), MAX_PER_TEST, have_same_kind)
}

/// Returns the moments that matter, and marks those that must be told.
fn effects(moments: &[Moment], busy: bool) -> Vec<Moment> {
    let mut kept: Vec<Moment> = Vec::new();
    let mut works_until = None;
    for moment in moments.iter().filter(|moment| moment.matters(busy)) {
        // While a worker works, the caption names it and its task.
        let interrupts = works_until.is_some_and(|until| moment.cursor.at < until);
        if interrupts && !moment.is_fault() && !moment.wanted {
            continue;
        }
        let is_action = kept.is_empty()
            && moment.reason == MomentReason::Action
            && moment.weight() >= MIN_SHOWN_WEIGHT;
        let is_first_work = works_until.is_none() && moment.works_until.is_some();
        works_until = moment.works_until.or(works_until);
        kept.push(Moment { wanted: moment.wanted || is_action || is_first_work, ..moment.clone() });
    }
    kept
}

/// Returns the moments of one message. Each value of `turn` picks another message, so that all applications
/// are seen.
pub(super) fn routine(moments: &[Moment], turn: usize) -> Vec<Moment> {
    let notable = || moments.iter().filter(|moment| moment.weight() >= MIN_SHOWN_WEIGHT);
    let with_root = |root: EventId| notable().filter(move |moment| moment.root == root);
    let mut roots: Vec<EventId> = notable().map(|moment| moment.root).collect();
    roots.sort_unstable();
    roots.dedup();
    if roots.iter().any(|root| with_root(*root).count() > 1) {
        roots.retain(|root| with_root(*root).count() > 1);
    }
    let root = roots.get(turn % roots.len().max(1));
    let Some(root) = root else { return Vec::new() };
    let mut picked = pick_by_weight(
        with_root(*root).cloned().collect(),
        MAX_PER_ROUTINE_MESSAGE,
        have_same_kind,
    );
    // What went wrong stays in the caption, unless something more important follows.
    let most_important = picked.iter().enumerate().max_by_key(|(_, moment)| moment.weight());
    if let Some((n, _)) = most_important.filter(|(_, moment)| moment.is_fault()) {
        picked.truncate(n + 1);
    }
    picked
}

/// Thins out the moments after the cursor, for a run that is flooded with calls. Harm stays, and so do
/// faults, repairs and news unless they name a caller, which is an app without a behaviour of its own.
pub(crate) fn keep_news_ahead(timeline: &mut Timeline) {
    let world = timeline.world().clone();
    let faults_and_repairs =
        timeline.inputs().iter().filter(|it| !matches!(it.input, Input::Call { .. }));
    let action_times: BTreeSet<Time> = faults_and_repairs.map(|logged| logged.at).collect();
    let is_caller = |entity: &Entity| match entity {
        Entity::App(app) => world.client(*app).is_some_and(|client| client.app().is_none()),
        _ => false,
    };
    timeline.moments_mut().retain(|moment| {
        let names_caller = moment.story.iter().any(|it| it.caption.entities().any(is_caller));
        let is_news = moment.is_fault()
            || moment.reason == MomentReason::News
            || moment.weight() >= MIN_NEWS_WEIGHT
            || action_times.contains(&moment.cursor.at);
        moment.cursor.position <= world.position() || moment.is_harm() || (is_news && !names_caller)
    });
}

fn have_same_kind(a: &Moment, b: &Moment) -> bool {
    a.kind() == b.kind()
}

fn have_same_words(a: &Moment, b: &Moment) -> bool {
    let stories = a.story.as_ref().zip(b.story.as_ref());
    stories.is_none_or(|(a, b)| a.caption.spans == b.caption.spans)
}

/// Picks at most `limit` moments by weight, and keeps them in order.
///
/// A `wanted` moment gains `WANTED_BONUS`. A moment loses `REPEAT_PENALTY` for each earlier pick that it
/// `repeats`, unless it is the last `wanted` moment. Picks at the end are dropped if they are not `wanted`
/// and have less than half of the highest weight, so that a minor caption is not the one that stays.
fn pick_by_weight(
    moments: Vec<Moment>,
    limit: usize,
    repeats: fn(&Moment, &Moment) -> bool,
) -> Vec<Moment> {
    let matters = |moment: &Moment| moment.weight() >= MIN_SHOWN_WEIGHT || moment.wanted;
    let any_matters = moments.iter().any(matters);
    let last_wanted = moments.iter().rposition(|moment| moment.wanted);
    let mut picked: Vec<(u8, Moment)> = Vec::new();
    for (n, moment) in moments.into_iter().enumerate() {
        if any_matters && !matters(&moment) {
            continue;
        }
        let is_repeat_of = |earlier: &Moment| repeats(earlier, &moment);
        let repeat_count = picked.iter().filter(|(_, earlier)| is_repeat_of(earlier)).count();
        let penalty = if last_wanted == Some(n) {
            0
        } else {
            REPEAT_PENALTY.saturating_mul(repeat_count as u8)
        };
        let full_weight =
            moment.weight().saturating_add(if moment.wanted { WANTED_BONUS } else { 0 });
        let weight = full_weight.saturating_sub(penalty);
        if repeat_count == 0 || weight >= MIN_REPEAT_WEIGHT {
            picked.push((weight, moment));
        } else if !moment.wanted
            && !picked.iter().any(|(_, earlier)| earlier.wanted && is_repeat_of(earlier))
        {
            // Keep the last of several equal steps: then the picture agrees with the caption.
            picked.retain(|(_, earlier)| !is_repeat_of(earlier));
            picked.push((full_weight, moment));
        }
    }
    if picked.len() > limit {
        // Among equal weights, keep the earliest: the later ones follow from it.
        let mut order: Vec<usize> = (0..picked.len()).collect();
        order.sort_by_key(|n| (Reverse(picked.get(*n).map(|(weight, _)| *weight)), *n));
        let kept: Vec<usize> = order.into_iter().take(limit).collect();
        let mut indexes = 0..;
        picked.retain(|_| indexes.next().is_some_and(|n| kept.contains(&n)));
    }
    let max_weight = picked.iter().map(|(_, moment)| moment.weight()).max().unwrap_or(0);
    while picked.last().is_some_and(|(_, last)| !last.wanted && last.weight() < max_weight / 2) {
        picked.pop();
    }
    picked.into_iter().map(|(_, moment)| moment).collect()
}
