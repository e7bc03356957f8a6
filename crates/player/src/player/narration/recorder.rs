//! Records the moments of new events, wherever they come from: a lookahead, a run, the clock, or a session
//! that is replayed. So every stretch of a branch has its captions.

use windtunnel_captions::{MIN_NEWS_WEIGHT, Story};
use windtunnel_engine::client;
use windtunnel_engine::client::user_program::ProgramInput;
use windtunnel_engine::kernel::{BranchId, EventId, EventKind, LoggedInput, Span};
use windtunnel_engine::server::{self, ConsumerNote, Removal};
use windtunnel_engine::world::results::Harm;
use windtunnel_engine::world::{Event, Input, Note, World};
use windtunnel_events::routine::{is_retry, is_routine};
use windtunnel_events::step_index::Hop;
use windtunnel_lesson::{ShownNames, WaitReason};
use windtunnel_query::apps::busy::is_busy;
use windtunnel_query::events::causes::causes;
use windtunnel_query::names::Names;

use super::retries::untold_wait;
use super::summary::{Attention, Cause, MAX_CAUSES, origin};
use super::{pick_moments, shown};
use crate::player::lessons::LessonRunner;
use crate::player::policy::{Policy, Telling};
use crate::player::timeline::moments::{Moment, MomentReason, departure_time};
use crate::player::timeline::{Cursor, Timeline};

/// The most routine moments in a recording. Writing a caption for each would cost more than the simulation
/// itself.
const MAX_ROUTINE_MOMENTS: usize = 100;
/// The number of recent moments that are searched for a repeat, which does not count as news.
const RECENT_MOMENTS: usize = 8;
/// The longest part that is recorded in one go, and the time for which a fault explains the news.
const MAX_PART_DURATION: Span = Span::secs(60);
/// The time within which more of the same harm is no new moment, among steady traffic or in a burst.
const HARM_REPEAT_TIME: Span = Span::secs(30);

/// The reason why moments are recorded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) enum Purpose {
    /// The user watches them happen.
    #[default]
    Watching,
    /// A run to a goal. Its last moment is the reason why it stops, so that moment is always told.
    Run,
    /// A run until a condition holds, which may be about any moment, so none is skipped.
    Condition,
    /// A lookahead, which collects all moments at its end.
    Lookahead,
}

/// The moments since the last part.
#[derive(Debug)]
struct Recording {
    from: Cursor,
    moments: Vec<Moment>,
    /// True if applications run by themselves.
    busy: bool,
    /// True once a burst has begun. The routine steps of its messages then get no captions.
    has_burst: bool,
    /// The user's action that `summary` sums up; none unless the policy is `Telling::Summary`.
    action: Option<Cause>,
    /// The outcome of that action so far.
    summary: Option<Moment>,
}

impl Recording {
    /// Returns whether further routine moments are left out.
    fn is_full(&self) -> bool {
        let max_moments = if self.has_burst { 1 } else { MAX_ROUTINE_MOMENTS };
        (self.busy || self.has_burst) && self.moments.len() >= max_moments
    }

    /// Adds a moment, and brings the summary up to date.
    fn push(&mut self, moment: Moment) {
        let has_story = moment.story.is_some();
        self.moments.push(moment);
        if has_story && let Some(action) = self.action {
            self.summary = action.sum_up(&self.moments);
        }
    }

    /// Returns the moments to keep for a playground's part that ends at `to`.
    ///
    /// If the recording has an action with a summary, returns the action's steps, the summary, and any
    /// sequels (see `Cause::is_sequel`). Otherwise returns a selection of the recorded results and effects.
    fn outcomes(mut self, to: Cursor) -> Vec<Moment> {
        let (Some(action), Some(summary)) = (self.action, self.summary) else {
            self.moments.retain(Moment::is_outcome);
            return pick_moments::for_action(&self.moments, self.busy);
        };
        self.moments.retain(|moment| moment.story.is_some());
        let later: Vec<Moment> =
            self.moments.extract_if(.., |it| action.is_sequel(&summary, it)).collect();
        if !later.is_empty() {
            let busy = self.busy;
            let until = summary.cursor;
            self.moments.retain(|moment| moment.cursor.position <= until.position);
            let mut steps = Self { summary: Some(summary), ..self }.outcomes(until);
            steps.extend(pick_moments::for_action(&later, busy));
            return steps;
        }
        let mut steps = pick_moments::for_action(&self.moments, self.busy);
        if let Some(same) = steps.iter().position(|step| step.story == summary.story) {
            steps.truncate(same + 1);
            return steps;
        }
        // The summary replaces the last step if that step is at `to`, or at the summary's own cursor.
        let replaced = steps
            .pop_if(|last| last.cursor.position == to.position || last.cursor == summary.cursor);
        let mut summary = Moment { cursor: to, leaves: to.at, ..summary };
        // The timeline keeps the mark of that step.
        if let (Some(story), Some(replaced)) =
            (&mut summary.story, replaced.and_then(|it| it.story))
        {
            story.label = replaced.label;
        }
        steps.push(summary);
        steps
    }
}

/// Records moments, and makes parts of them.
#[derive(Debug, Default)]
pub(crate) struct Recorder {
    pub(crate) purpose: Purpose,
    /// True if the routine of applications has no captions, because the user does not watch them.
    pub(crate) hides_routine: bool,
    recording: Option<Recording>,
    attention: Attention,
    /// True if applications ran by themselves before the latest input.
    pub(crate) had_traffic: bool,
    /// The branch whose end was run ahead last, and the furthest position of it that the user has seen.
    unseen: Option<(BranchId, u64)>,
}

/// Recording.
impl Recorder {
    /// Returns the moments that were recorded so far.
    pub(crate) fn recorded(&self) -> &[Moment] {
        self.recording.as_ref().map_or(&[], |recording| &recording.moments)
    }

    /// Returns the outcome so far of the action with which the recording begins, in a playground.
    pub(crate) fn summary(&self) -> Option<&Moment> {
        self.recording.as_ref()?.summary.as_ref()
    }

    /// Returns whether a burst has begun during the recording.
    pub(crate) fn has_burst(&self) -> bool {
        self.recording.as_ref().is_some_and(|recording| recording.has_burst)
    }

    /// Returns the place at which the recording begins.
    pub(crate) fn start(&self) -> Option<Cursor> {
        self.recording.as_ref().map(|recording| recording.from)
    }

    /// Ends a lookahead, and returns its moments.
    pub(crate) fn take(&mut self) -> Vec<Moment> {
        self.purpose = Purpose::Watching;
        self.recording.take().map(|recording| recording.moments).unwrap_or_default()
    }

    /// Returns whether one of the recorded moments should replace the caption.
    pub(crate) fn has_news(&self) -> bool {
        let Some(recording) = &self.recording else { return false };
        recording.moments.iter().any(|moment| match (recording.action, &recording.summary) {
            (Some(action), Some(summary)) => action.is_sequel(summary, moment),
            _ => moment.matters(recording.busy),
        })
    }

    /// Notes a press that was refused. Like a call, it has an answer that routine events must not replace.
    pub(crate) fn note_refusal(&mut self, world: &World) {
        let first_event = EventId(world.sim().trace().len());
        let has_traffic = is_busy(world);
        self.attention.turn_to(Cause { first_event, at: world.now(), is_call: true, has_traffic });
    }

    /// Picks the moments to show. `busy` is true if applications run by themselves.
    pub(crate) fn pick(&self, timeline: &Timeline, moments: &[Moment], busy: bool) -> Vec<Moment> {
        let effects = match timeline.last_action() {
            Some(Input::Program { does: ProgramInput::Run { .. }, .. }) => {
                pick_moments::for_program_run(moments, busy)
            }
            _ => pick_moments::for_action(moments, busy),
        };
        if !effects.is_empty() || !busy {
            return effects;
        }
        let mut routine = pick_moments::routine(moments, timeline.moments().parts().len());
        if self.hides_routine {
            for moment in &mut routine {
                moment.story = None;
            }
        }
        routine
    }

    /// Ends the recording, and adds its chosen moments to the timeline as a new part. Does nothing during a
    /// lookahead, which gets its moments from `take`.
    pub(crate) fn flush(&mut self, timeline: &mut Timeline, telling: Telling) {
        let purpose = self.purpose;
        if purpose == Purpose::Lookahead {
            return;
        }
        let Some(mut recording) = self.recording.take() else { return };
        let to = timeline.cursor();
        if let Some(last) = recording.moments.last_mut() {
            last.wanted |= purpose != Purpose::Watching && last.cursor.position == to.position;
        }
        if telling == Telling::Summary && purpose != Purpose::Condition {
            let from = recording.from;
            return timeline.moments_mut().add(from, to, &recording.outcomes(to));
        }
        let mut moments = self.pick(timeline, &recording.moments, recording.busy);
        if moments.iter().all(|moment| !moment.matters(recording.busy)) {
            // This is only routine traffic that was not shown step by step, so its last moment is enough.
            moments.drain(..moments.len().saturating_sub(1));
        }
        timeline.moments_mut().add(recording.from, to, &moments);
    }

    /// Records the step that has led from `before` to the cursor. `names` are the streams and apps to which
    /// the stage is limited, if it is.
    pub(crate) fn record(
        &mut self,
        timeline: &mut Timeline,
        lesson: &LessonRunner,
        policy: Policy,
        names: Option<&ShownNames>,
        before: Cursor,
        step: Hop,
    ) {
        let world = timeline.world();
        let recording = self.recording.get_or_insert_with(|| Recording {
            from: before,
            moments: Vec::new(),
            busy: is_busy(world),
            has_burst: world.burst().is_some(),
            action: None,
            summary: None,
        });
        let sums_up = policy.telling == Telling::Summary;
        // For an input, the caller passes the cursor after the input as `before`, so equal positions mean
        // that this step is an input.
        let input =
            if before.position == world.position() { timeline.inputs().last() } else { None };
        let mut new_action = None;
        if let Some(LoggedInput { input, .. }) = input
            && sums_up
            && recording.action.is_none()
            && !input.is_reply()
        {
            let is_call = matches!(input, Input::Call { .. });
            let has_traffic = self.had_traffic || is_busy(world);
            let action = Cause { first_event: step.first, at: world.now(), is_call, has_traffic };
            recording.action = Some(action);
            self.attention.turn_to(action);
            new_action = Some(input);
        }
        if let (Some(logged), Some(action)) = (input, &mut recording.action) {
            action.continue_with(logged);
        }
        // Asking every app is slow, and most steps involve only servers.
        if !recording.has_burst && step.events(world).any(|it| world.server(it.place).is_none()) {
            recording.has_burst = world.burst().is_some();
        }
        if step.input || step.fault {
            recording.busy = is_busy(world);
        }
        if lesson.is_building_design(timeline) {
            return;
        }
        let harms: Vec<&Harm> = world.harms().filter(|harm| harm.step >= step.first).collect();
        if input.is_none() && harms.is_empty() {
            let wait = untold_wait(timeline, &recording.moments, names, step);
            // A step has only one caption, so the wait is told only if the step has no story of its own.
            if wait.is_some() && windtunnel_captions::story(Names::new(world), &step).is_none() {
                return recording.moments.extend(wait);
            }
        }
        // A lesson or a condition may be about any moment, so neither skips routine ones.
        let skips_routine =
            recording.is_full() && !policy.tells_lesson_topic && self.purpose != Purpose::Condition;
        let is_routine_step = || step.events(world).all(|event| is_routine(world, event));
        if skips_routine && harms.is_empty() && is_routine_step() {
            return;
        }
        let is_wanted = || policy.tells_lesson_topic && lesson.is_about(timeline, step);
        let is_repeat =
            |harm: &&Harm| harm.grew_before.is_some_and(|at| world.now() < at + HARM_REPEAT_TIME);
        // More of the same harm needs no moment for each message: the caption reads its number from the
        // world.
        if (recording.busy || recording.has_burst)
            && !harms.is_empty()
            && harms.iter().all(is_repeat)
            && input.is_none()
            && !is_wanted()
        {
            return;
        }
        let is_new_harm = !harms.iter().all(is_repeat);
        let redundant = match input {
            Some(logged) if sums_up => Story::for_redundant_input(world, step, &logged.input),
            _ => None,
        };
        let story = redundant.or_else(|| windtunnel_captions::story(Names::new(world), &step));
        let story = match Story::for_harm(world, &harms) {
            Some(mut harm) => {
                harm.caption.event = story.and_then(|it| it.caption.event);
                Some(harm)
            }
            None => story,
        };
        // Without a story, the caption of the action before would seem to be the result of this one.
        let Some(story) = story.or_else(|| new_action.map(Story::for_input)) else { return };
        let wanted = is_wanted();
        let is_scripted = match policy.telling {
            Telling::LessonStep => {
                matches!(lesson.wait_reason(timeline), None | Some(WaitReason::Engine))
            }
            Telling::Test => true,
            Telling::Highlights | Telling::Summary => false,
        };
        if is_scripted && !wanted && story.only_confirms() {
            return;
        }
        let event = story.caption.event.unwrap_or(step.first);
        // The setup of a playground is no action of the user.
        let setup_events = timeline.history().start().sim().trace().len();
        let since = EventId(if sums_up { setup_events } else { 0 });
        let mut new = make_moment(timeline, step, story, recording.busy, since);
        new.wanted = wanted || is_new_harm;
        let may_skip = input.is_none() && !wanted && self.purpose != Purpose::Condition;
        if may_skip
            && let Some(story) = &new.story
            && !shown::is_always_told(timeline, &new)
            && shown::hides_caption(&shown::entities(names, world), world, &story.caption)
        {
            return;
        }
        if sums_up {
            new.origin = if input.is_some() { Some(step.first) } else { origin(world, event) };
            let is_filtered = matches!(self.purpose, Purpose::Watching | Purpose::Run);
            if is_filtered && !self.attention.admits(world, &new, policy) {
                // It still counts towards the limit of routine moments.
                new = Moment::without_story(new.cursor, new.leaves);
            }
            if let Some(story) = &new.story {
                timeline.add_press_story(story);
            }
        }
        recording.push(new);
        if timeline.world().now() > recording.from.at + MAX_PART_DURATION {
            self.flush(timeline, policy.telling);
        }
    }
}

/// Tracking of events that were not shown yet.
impl Recorder {
    /// Notes that the events after a position of a branch were run ahead, and not shown yet.
    pub(crate) const fn hide_after(&mut self, branch: BranchId, position: u64) {
        self.unseen = Some((branch, position));
    }

    /// Returns the position of the current branch after which nothing was shown yet.
    pub(crate) fn seen_until(&self, timeline: &Timeline) -> u64 {
        let unseen = self.unseen.filter(|(branch, _)| *branch == timeline.branch());
        unseen.map_or(u64::MAX, |(_, seen)| seen)
    }

    /// Returns whether the events after the cursor were run ahead, and never shown.
    pub(crate) fn is_rest_unseen(&self, timeline: &Timeline) -> bool {
        timeline.world().position() >= self.seen_until(timeline)
    }

    /// Notes that the user sees the current moment.
    pub(crate) fn mark_seen(&mut self, timeline: &Timeline) {
        if self.is_rest_unseen(timeline) {
            self.hide_after(timeline.branch(), timeline.world().position());
        }
    }
}

/// Creates the moment for the latest step, with `story` as its story. Events before `since`, such as the
/// setup of a playground, do not count as actions of the user.
fn make_moment(timeline: &Timeline, step: Hop, story: Story, busy: bool, since: EventId) -> Moment {
    let names = Names::new(timeline.world());
    let event = story.caption.event.unwrap_or(step.first);
    let chain: Vec<&Event> = causes(names, event).take(MAX_CAUSES).collect();
    let reason = match reason(names, &chain, &story, since) {
        MomentReason::News | MomentReason::Expiry if busy && is_usual(timeline, &story) => {
            MomentReason::Routine
        }
        reason => reason,
    };
    let works_until = chain.first().and_then(|event| match &event.kind {
        EventKind::Note(Note::Client(client::Note::WorkStarted { takes, .. })) => {
            Some(event.at + *takes).filter(|until| *until > event.at)
        }
        _ => None,
    });
    Moment {
        cursor: timeline.cursor(),
        leaves: departure_time(names, step),
        story: Some(story),
        reason,
        root: chain.last().map_or(event, |root| root.id),
        origin: None,
        works_until,
        wanted: false,
    }
}

/// Returns whether a story of the same kind was told recently, and no fault has been injected lately.
fn is_usual(timeline: &Timeline, story: &Story) -> bool {
    let now = timeline.world().now();
    let mut recent_inputs =
        timeline.inputs().iter().rev().take_while(|logged| now < logged.at + MAX_PART_DURATION);
    let mut recent_moments = timeline.moments().all().iter().rev().take(RECENT_MOMENTS);
    recent_moments.any(|moment| moment.kind() == Some(story.kind()))
        && recent_inputs
            .all(|logged| matches!(logged.input, Input::Call { .. }) || logged.input.is_reply())
}

/// Returns the reason to tell the story of an event. `chain` is that event, followed by its causes.
fn reason(names: Names<'_>, chain: &[&Event], story: &Story, since: EventId) -> MomentReason {
    let (Some(event), Some(root)) = (chain.first(), chain.last()) else {
        return MomentReason::Routine;
    };
    let counts_as_action = |event: &Event| event.id >= since && counts_as_action(names, event);
    let follows_from_action = match &event.kind {
        EventKind::Note(Note::Server(server::Note::Removed { reason: Removal::Age, .. })) => {
            return MomentReason::Expiry;
        }
        // The end of the work has the same reason as its beginning.
        EventKind::Note(Note::Client(client::Note::WorkEnded { .. })) => root
            .cause
            .is_some_and(|began| causes(names, began).take(MAX_CAUSES).any(counts_as_action)),
        _ => chain.iter().copied().any(counts_as_action),
    };
    if follows_from_action {
        MomentReason::Action
    } else if story.caption.fault
        || story.weight >= MIN_NEWS_WEIGHT
        || !is_routine(names.world(), event)
    {
        MomentReason::News
    } else {
        MomentReason::Routine
    }
}

/// Returns whether an event counts as an action whose effects are told: it comes from outside, or is a retry.
fn counts_as_action(names: Names<'_>, event: &Event) -> bool {
    match &event.kind {
        EventKind::Note(Note::Client(client::Note::OpStarted { op, .. })) => {
            is_retry(names.world(), event.place, *op)
        }
        EventKind::Timer(_) => false,
        EventKind::Note(
            Note::Client(client::Note::Retried { .. })
            | Note::Server(server::Note::Consumer { what: ConsumerNote::Redelivered { .. }, .. }),
        ) => true,
        _ => event.cause.is_none(),
    }
}
