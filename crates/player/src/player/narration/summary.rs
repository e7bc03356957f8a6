//! Captions in a playground, which answer the user's latest action.
//!
//! One caption sums up the action: its result, and an effect elsewhere. The steps on the way are told only if
//! the user goes back to them. Nothing but news replaces that summary.

use std::collections::BTreeSet;

use windtunnel_captions::{MIN_NEWS_WEIGHT, Story, StoryRole, Topic};
use windtunnel_engine::client;
use windtunnel_engine::kernel::{EventId, EventKind, LoggedInput, Time};
use windtunnel_engine::world::{Event, Input, Note, World};
use windtunnel_model::CaptionSpan;
use windtunnel_query::apps::busy::is_busy;
use windtunnel_query::events::causes::causes;

use crate::player::policy::Policy;
use crate::player::timeline::moments::{Moment, MomentReason};

/// The maximum number of characters in two captions that become one: they fill two lines.
const MAX_JOINED_LENGTH: usize = 132;
/// The number of consecutive tasks of a worker through which an event is traced back to its input.
const MAX_TASKS_TRACED: usize = 8;
/// The maximum number of links that are followed in a chain of causes.
pub(super) const MAX_CAUSES: usize = 200;

/// The action of the user whose effects are summarised.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Cause {
    /// The first event that can follow from it.
    pub(crate) first_event: EventId,
    /// The time from which on its effects are summed up.
    pub(crate) at: Time,
    /// True if it is a call of a client, rather than a fault or a change of a setting.
    pub(crate) is_call: bool,
    /// True if applications run by themselves, before or after it.
    pub(super) has_traffic: bool,
}

impl Cause {
    /// Notes a further input of the same press. Calls in a row share one answer. But a fault or a setting is
    /// its own result, which a later command may undo, so the summary then begins anew.
    pub(super) fn continue_with(&mut self, logged: &LoggedInput<Input>) {
        let is_call = matches!(logged.input, Input::Call { .. });
        if logged.at > self.at && !(is_call && self.is_call) && !logged.input.is_reply() {
            (self.at, self.is_call) = (logged.at, is_call);
        }
    }

    /// Returns whether a moment follows from it.
    pub(crate) fn causes(self, moment: &Moment) -> bool {
        match moment.origin {
            Some(origin) => origin >= self.first_event,
            // A copy may have waited for a timer, which hides its cause.
            None => {
                !self.has_traffic
                    && moment.reason == MomentReason::Routine
                    && moment.role() == StoryRole::Effect
            }
        }
    }

    /// Returns whether `moment` gets a caption of its own after `summary`.
    ///
    /// Only a later result or effect can. If the action caused `moment`, it must also weigh at least
    /// `MIN_NEWS_WEIGHT`, and must not be a result of the user's call.
    pub(super) fn is_sequel(self, summary: &Moment, moment: &Moment) -> bool {
        if moment.cursor.position <= summary.cursor.position || !moment.is_outcome() {
            return false;
        }
        let is_answer = self.is_call && moment.role() == StoryRole::Result;
        !self.causes(moment) || (!is_answer && moment.weight() >= MIN_NEWS_WEIGHT)
    }

    /// Returns the moment that sums up the action; none if none of these moments follows from it.
    pub(super) fn sum_up(self, moments: &[Moment]) -> Option<Moment> {
        let is_told = |it: &&Moment| it.story.is_some() && it.cursor.at >= self.at;
        let caused: Vec<&Moment> =
            moments.iter().filter(is_told).filter(|it| self.causes(it)).collect();
        let answer = self.answer(&caused, moments)?;
        if let Some(both) = crash_and_restart(answer, &caused) {
            return Some(both);
        }
        if answer.is_fault() {
            return Some(answer.clone());
        }
        let effects = || {
            caused.iter().filter(|it| it.role() == StoryRole::Effect && it.kind() != answer.kind())
        };
        let Some(effect) = effects().max_by_key(|it| it.weight()) else {
            return Some(answer.clone());
        };
        // If streams keep or remove the message in two different ways, those two effects say more than the
        // ack.
        if answer.topic() == Some(Topic::Ack) && is_about_retention(effect) {
            let others =
                effects().filter(|it| is_about_retention(it) && it.kind() != effect.kind());
            if let Some(other) = others.filter(|it| fit(effect, it)).max_by_key(|it| it.weight()) {
                return Some(joined(effect, other));
            }
        }
        if fit(answer, effect) {
            return Some(joined(answer, effect));
        }
        // A plain ack or a new setting can go, because the controls show it too.
        let is_shown = matches!(answer.topic(), Some(Topic::Ack | Topic::Reconfigured));
        Some(Moment::clone(if is_shown { effect } else { answer }))
    }

    /// Returns the result of the action, or its beginning until it has one.
    fn answer<'a>(self, caused: &[&'a Moment], all: &'a [Moment]) -> Option<&'a Moment> {
        let caused = || caused.iter().copied();
        if !self.is_call {
            // A fault or a setting is its own result.
            return caused().filter(|it| it.cursor.at == self.at).max_by_key(|it| it.weight());
        }
        let last = caused().next_back()?;
        // A command that expects a lookup to fail sends its next request at once. So if the failed lookup is
        // still the last moment, the error is the command's result.
        if last.topic() == Some(Topic::LookupFails) {
            return Some(last);
        }
        let result =
            caused().filter(|it| it.role() == StoryRole::Result).max_by_key(|it| it.weight());
        // The first election of a new stream begins with a timer, which hides its cause.
        let ready = all.iter().find(|it| it.topic() == Some(Topic::FirstLeader));
        let beginning = caused().find(|it| it.role() != StoryRole::Detail);
        Some(result.or(ready).or(beginning).unwrap_or(last))
    }
}

/// Decides which moments may have a caption, given the user's latest action.
#[derive(Debug, Default)]
pub(crate) struct Attention {
    action: Option<Cause>,
    /// The kinds of trouble that have been news since the last fault or change of a setting.
    known: BTreeSet<Topic>,
}

impl Attention {
    /// Turns to a new action.
    pub(super) fn turn_to(&mut self, action: Cause) {
        self.action = Some(action);
        if !action.is_call {
            self.known.clear();
        }
    }

    /// Returns whether `moment`, from the world's latest step, may have a caption: it follows from the
    /// action, or is news. If not, the recorder drops the moment's story.
    pub(super) fn admits(&mut self, world: &World, moment: &Moment, policy: Policy) -> bool {
        let is_asked_for = self.action.is_some_and(|action| action.causes(moment));
        if !policy.tells_routine && !is_asked_for && is_routine(world, moment) {
            return false;
        }
        let (Some(action), Some(story)) = (self.action, &moment.story) else { return true };
        let is_important = story.caption.fault || story.weight >= MIN_NEWS_WEIGHT;
        if action.causes(moment) {
            // Traffic that a setting has started is routine from its first message on.
            return action.is_call
                || !action.has_traffic
                || moment.cursor.at == action.at
                || is_important;
        }
        if moment.reason == MomentReason::Routine || (moment.origin.is_some() && !is_important) {
            return false;
        }
        let Some(event) = story.caption.event.and_then(|id| world.past().event(id)) else {
            return true;
        };
        // The result of an app's own call would be mistaken for that of the user's.
        if action.is_call && call_of(world, event).is_some_and(|call| call.own) {
            return false;
        }
        let recurs =
            action.has_traffic && (story.caption.fault || world.client(event.place).is_some());
        !recurs || self.known.insert(story.topic)
    }
}

/// Returns whether a moment belongs to the usual course of things: the traffic of apps, the expiries that it
/// brings, or the cleanup of a consumer that its reader has left behind.
fn is_routine(world: &World, moment: &Moment) -> bool {
    match moment.reason {
        MomentReason::Routine | MomentReason::Expiry => is_busy(world) && !moment.is_harm(),
        MomentReason::Action | MomentReason::News => {
            moment.topic() == Some(Topic::ConsumerInactive)
        }
    }
}

/// Returns the call that an event starts, retries or ends.
fn call_of<'a>(world: &'a World, event: &Event) -> Option<&'a client::OpRecord> {
    use client::Note::{OpEnded, OpStarted, Retried};
    match &event.kind {
        EventKind::Note(Note::Client(
            OpStarted { op, .. } | Retried { op, .. } | OpEnded { op, .. },
        )) => world.client(event.place)?.op(*op),
        _ => None,
    }
}

/// Traces `event` back to the input that caused it, and returns an event of that input. Returns `None` if no
/// input is found, as for a heartbeat, which begins with a timer.
pub(crate) fn origin(world: &World, event: EventId) -> Option<EventId> {
    let event = world.past().event(event)?;
    // A call of the user belongs to its input, even if a timeout or another fault ends it.
    if let Some(call) = call_of(world, event).filter(|call| !call.own) {
        let since_start = world.sim().trace().iter().rev().take_while(|it| it.at >= call.started);
        let of_call =
            since_start.filter(|it| call_of(world, it).is_some_and(|it| std::ptr::eq(it, call)));
        return of_call.last().map(|start| start.id);
    }
    let ends_first_delivery = |event: &&Event| match &event.kind {
        EventKind::Note(Note::Client(client::Note::WorkEnded { task, .. })) => task.deliveries <= 1,
        _ => false,
    };
    let mut effect = event.id;
    for _ in 0..MAX_TASKS_TRACED {
        let chain: Vec<&Event> = causes(world.past(), effect).take(MAX_CAUSES).collect();
        let root = chain.last()?;
        if !matches!(root.kind, EventKind::Timer(_)) {
            return Some(root.id);
        }
        // A timer ends the work on a task, which has the same origin as its delivery.
        if !chain.iter().any(ends_first_delivery) {
            return None;
        }
        effect = root.cause?;
    }
    None
}

/// Tells of a crash together with a restart that follows it in the same action. The outage that the crash has
/// caused is left out, because the restart may have ended it.
fn crash_and_restart(crash: &Moment, caused: &[&Moment]) -> Option<Moment> {
    if crash.topic() != Some(Topic::CrashCausesOutage) {
        return None;
    }
    let restart = caused.iter().rfind(|it| {
        it.cursor.position > crash.cursor.position
            && matches!(it.topic(), Some(Topic::Starts | Topic::SeveralBack | Topic::ClusterBack))
    })?;
    let mut crash = crash.clone();
    let story = crash.story.as_mut()?;
    story.caption.spans = vec![CaptionSpan::Text(format!("{}.", story.label))];
    Some(joined(&crash, restart))
}

/// Returns whether a moment tells that a stream keeps or removes a message.
fn is_about_retention(moment: &Moment) -> bool {
    matches!(
        moment.topic(),
        Some(Topic::RemovedByLimit | Topic::NoInterestLeft | Topic::Dequeued | Topic::KeptForOther)
    )
}

/// Returns whether the captions of two moments are short enough to be joined.
fn fit(one: &Moment, other: &Moment) -> bool {
    let stories = one.story.iter().chain(&other.story);
    stories.map(|story| story.caption.text().chars().count()).sum::<usize>() <= MAX_JOINED_LENGTH
}

/// Returns a moment with the words of both, at the place of the later one.
fn joined(first: &Moment, second: &Moment) -> Moment {
    let mut both = Moment { origin: first.origin, ..second.clone() };
    if first.cursor.position > second.cursor.position {
        both.cursor = first.cursor;
    }
    if let (Some(before), Some(story)) = (&first.story, &mut both.story) {
        let space = CaptionSpan::Text(" ".to_owned());
        story.caption.spans.splice(..0, before.caption.spans.iter().cloned().chain([space]));
        story.caption.fault |= before.caption.fault;
        if before.weight > story.weight {
            *story = Story { caption: story.caption.clone(), role: story.role, ..before.clone() };
        }
    }
    both
}
