//! The data of the playback bar: the state of its buttons, the time, and the branches.

use std::sync::Arc;
use std::task::Poll;

use windtunnel_captions::describe_input;
use windtunnel_captions::pending::{Invitation, describe, describe_wait, waits_for_run};
use windtunnel_engine::kernel::{BranchId, Span};
use windtunnel_engine::world::forecast::Unfinished;
use windtunnel_engine::world::{Input, Role};
use windtunnel_lesson::{ShownNames, WaitReason};
use windtunnel_model::{BranchInfo, Pace, PlaybackView, TimelineEvent};
use windtunnel_panels::journey::MessageKey;
use windtunnel_query::apps::busy::is_busy;
use windtunnel_query::format::{brief, clock};
use windtunnel_query::outages::retry::long_waits;
use windtunnel_query::pending::{Due, PendingThing};

use super::ViewState;
use super::cache::{Cached, WorldKey};
use crate::player::caption::diagnosis_line;
use crate::player::lessons::LessonVersion;
use crate::player::playback::Playback;
use crate::player::runner::Runner;
use crate::player::runner::modes::{Goal, Mode};
use crate::player::timeline::scale::Scale;
use crate::player::timeline::{Cursor, Timeline};

/// The speed of the clock from which on a frame between two servers arrives within one picture.
const MIN_FAST_CLOCK_FACTOR: f64 = 0.1;
/// The screen time between two view models of a running overview. Its messages move in every frame.
const OVERVIEW_REDRAW_INTERVAL: Span = Span::millis(200);
/// The virtual time between two drawings while a program is skipped. Each drawing delays its worker's turns.
const SKIP_REDRAW_INTERVAL: Span = Span::secs(10);
/// The line below the caption after the last part of a presentation.
const END_OF_PRESENTATION: &str = "That was the last part of this presentation.";

/// The last parts of the bar.
#[derive(Debug, Default)]
pub(super) struct BarCache {
    marks: Cached<MarksKey, Arc<Vec<TimelineEvent>>>,
    /// The time that is shown during a slice of a fast clock.
    clock: Cached<WorldKey, String>,
    has_long_wait: Cached<WorldKey, bool>,
    paused: Cached<PausedKey, PausedStatus>,
}

/// Identifies the moments on the timeline.
#[derive(Debug, Clone, PartialEq)]
struct MomentsKey {
    branch: BranchId,
    followed: Option<MessageKey>,
    version: u64,
}

#[derive(Debug, PartialEq)]
struct MarksKey {
    moments: MomentsKey,
    /// The number of moments up to the cursor.
    passed: usize,
    /// The number of moments that the user has seen.
    seen: usize,
    width: f64,
}

#[derive(Debug, PartialEq)]
struct PausedKey {
    world: WorldKey,
    /// The cursor and the end of the branch.
    extent: [Cursor; 2],
    moments: MomentsKey,
    lesson: Option<LessonVersion>,
    shown: Option<ShownNames>,
    approved_programs: usize,
    /// Changes while the forecast is unfinished.
    interruptions: u64,
    /// The sentence about the undo that has led here.
    undone: Option<String>,
}

impl ViewState {
    pub(super) fn playback_bar(
        &mut self,
        playback: &Playback,
        runner: &Runner,
        is_playing: bool,
    ) -> PlaybackView {
        let timeline = &playback.timeline;
        let here = timeline.world().position();
        let shown = timeline.shown_moments();
        let followed = timeline.followed_message().cloned();
        let moments = MomentsKey { branch: timeline.branch(), followed, version: shown.version() };
        let key = MarksKey {
            moments: moments.clone(),
            passed: shown.until(here).len(),
            seen: shown.until(playback.recorder.seen_until(timeline)).len(),
            width: self.hints.timeline_width,
        };
        let marks = self.bar.marks.get(key, timeline, |key, timeline| {
            Arc::new(Scale::new(timeline).events(key.passed, key.seen, key.width))
        });
        let key = self.world_key(timeline);
        let skips_to_retry = playback.may_skip_waits()
            && self
                .bar
                .has_long_wait
                .get(key, timeline.world(), |_, it| !long_waits(it).is_empty());
        if !runner.mode.is_paused() || is_playing {
            let mut bar = build(playback, runner, marks, PausedStatus::default(), skips_to_retry);
            if self.hints.is_figure && !skips_to_retry && awaits_routine_expiry(playback, runner) {
                bar.can_skip = false;
            }
            if self.slice.is_some() {
                bar.clock =
                    self.bar.clock.get(key, timeline.world(), |_, world| clock(world.now()));
            }
            return PlaybackView { playing: is_playing, ..bar };
        }
        let key = PausedKey {
            world: WorldKey::exact(timeline),
            extent: [timeline.cursor(), timeline.end()],
            moments,
            lesson: playback.lesson.version(),
            shown: playback.shown_names().cloned(),
            approved_programs: timeline.approved_programs(),
            interruptions: playback.forecast.borrow().interruptions,
            undone: playback.undo.undone_at(here).map(str::to_owned),
        };
        let paused = self.bar.paused.get(key, playback, PausedStatus::new);
        build(playback, runner, marks, paused, skips_to_retry)
    }
}

/// The status of the playback bar while it is paused.
#[derive(Debug, Clone, Default)]
struct PausedStatus {
    /// True if nothing more happens by itself.
    at_rest: bool,
    /// The line below the caption: what is still to come, or why something has failed.
    outlook: Option<String>,
}

impl PausedStatus {
    /// Computes the status that the bar shows while playback is paused at this moment.
    fn new(key: &PausedKey, playback: &Playback) -> Self {
        let Playback { timeline, lesson, .. } = playback;
        let here = timeline.world().position();
        let is_task = matches!(lesson.wait_reason(timeline), Some(WaitReason::Goal(_)));
        let outlook = if timeline.is_following() {
            let moments = timeline.shown_moments();
            let passed = moments.until(here).len();
            let count = moments.all().len();
            let invitation = if passed == 1 && count > 1 { " Press Play or →." } else { "" };
            Some(format!("Following one message: moment {passed} of {count}.{invitation}"))
        } else if timeline.is_on_presentation() {
            timeline.moments().after(here).is_empty().then(|| END_OF_PRESENTATION.to_owned())
        } else if let Some(undone) = &key.undone {
            Some(undone.clone())
        } else if let Some(verdict) = lesson.watched_verdict(timeline).filter(|it| !it.has_passed) {
            // The picture may show no fault: the servers do not know what the design should have done.
            let reason: String = verdict.text.iter().map(|words| words.text.as_str()).collect();
            Some(format!("This test has failed: {reason}"))
        } else if lesson.is_at_end_of_test(timeline) {
            Some("The test is over.".to_owned())
        } else if let Some((program, ..)) = timeline.world().programs().find(|(.., it)| {
            timeline.at_head()
                && it.is_awake(timeline.world().now())
                && !timeline.workers().may_run(it)
        }) {
            Some(format!("{}.", waits_for_run(timeline.world().name(program))))
        } else if let Some(moment) = playback.current_moment()
            && (is_task || !playback.is_in_lesson())
        {
            match diagnosis_line(timeline, moment) {
                Some(why) => match coming_effects(playback) {
                    Some(effects) => Some(format!("{why} {effects}")),
                    None => Some(why),
                },
                None => pending_line(playback),
            }
        } else if lesson.wait_reason(timeline) == Some(WaitReason::End) {
            coming_effects(playback)
        } else {
            // A lesson's text says what is to come, or asks the reader for it.
            None
        };
        Self { at_rest: playback.is_at_rest(), outlook }
    }
}

/// Returns the line about what is still to come, once the forecast knows that.
fn pending_line(playback: &Playback) -> Option<String> {
    let Poll::Ready(mut pending) = playback.pending() else { return None };
    let timeline = &playback.timeline;
    if !timeline.at_head() {
        // The timeline shows what happens next.
        pending.retain(|it| !matches!(it.awaited, PendingThing::Effect));
    }
    let is_time_still = playback.lesson.waits_for_learner(timeline);
    let invitation = if is_time_still { Invitation::None } else { Invitation::Play };
    describe(timeline.world(), timeline.facts(), &playback.without_hidden(pending), invitation)
}

/// Returns the line about the effects that are still to come, for places where a diagnosis or the text of a
/// lesson explains the blocked work.
fn coming_effects(playback: &Playback) -> Option<String> {
    let Poll::Ready(mut pending) = playback.pending() else { return None };
    pending.retain(|it| {
        let is_background = matches!(
            it.awaited,
            PendingThing::Expiry { .. } | PendingThing::Work(Unfinished::MetaElection(_))
        );
        it.due != Due::Blocked && !is_background
    });
    if !playback.timeline.at_head() {
        return None;
    }
    let pending = playback.without_hidden(pending);
    describe(playback.world(), playback.timeline.facts(), &pending, Invitation::None)
}

/// Returns whether the clock only waits for a message to expire, as some always will under steady traffic.
fn awaits_routine_expiry(playback: &Playback, runner: &Runner) -> bool {
    let Mode::Clock(clock) = &runner.mode else { return false };
    clock.wait().is_some_and(|wait| matches!(wait.awaited, PendingThing::Expiry { .. }))
        && is_busy(playback.world())
        && playback.world().faults().is_empty()
}

/// Returns the state of the playback bar, without the work under way.
fn build(
    playback: &Playback,
    runner: &Runner,
    events: Arc<Vec<TimelineEvent>>,
    paused: PausedStatus,
    skips_to_retry: bool,
) -> PlaybackView {
    let timeline = &playback.timeline;
    let history = timeline.history();
    let world = timeline.world();
    let policy = playback.policy();
    let highlights =
        if let Mode::Highlights(highlights) = &runner.mode { Some(highlights) } else { None };
    let wait = match &runner.mode {
        // The line must not name a wait other than the one that is skipped.
        Mode::Clock(clock) if !skips_to_retry => clock.wait(),
        _ => None,
    };
    PlaybackView {
        playing: runner.is_playing(),
        can_pause: false,
        can_skip: skips_to_retry
            || wait.is_some()
            || runner.can_skip_programs(playback)
            || (runner.shows_last_highlights() && !policy.tells_hops()),
        skipped: runner.auto_skip.as_ref().and_then(|it| it.report(world.now())),
        passing: highlights.and_then(|highlights| highlights.passing()).map(brief),
        working: runner.is_working(),
        busy: None,
        clock: clock(world.now()),
        now: world.now(),
        position: world.position(),
        start: history.start_position(),
        end: history.end_position(),
        hops: timeline.hops().len(),
        fraction: Scale::new(timeline).fraction(world.position()),
        at_head: history.at_head(),
        ends_part: timeline.moments().ends_part(world.position()),
        can_back: world.position() > history.start_position(),
        can_forward: !paused.at_rest,
        step: None,
        can_undo: !playback.undo.is_empty(),
        can_redo: playback.undo.can_redo(),
        pace: playback.preferences.pace,
        events,
        branches: branches(playback),
        at_rest: paused.at_rest,
        outlook: wait.and_then(|wait| describe_wait(world, wait)).or(paused.outlook),
        shows_output: is_command_of_presentation(timeline),
    }
}

/// Returns the number of the short slice of screen time that the clock is in, while it runs too fast
/// to follow each step by eye, or a program is skipped.
pub(super) fn clock_slice(playback: &Playback, runner: &Runner, is_overview: bool) -> Option<u64> {
    let now = playback.timeline.world().now();
    if let Mode::Run(run) = &runner.mode
        && matches!(run.goal, Goal::EndOfPrograms)
    {
        return Some(now.0 / SKIP_REDRAW_INTERVAL.0);
    }
    let policy = playback.policy();
    let (Mode::Clock(_), Pace::Clock { factor }) = (&runner.mode, policy.pace) else { return None };
    let interval = if is_overview { OVERVIEW_REDRAW_INTERVAL } else { policy.redraw_interval };
    let slice_ns = interval.0 as f64;
    (factor >= MIN_FAST_CLOCK_FACTOR).then(|| (now.0 as f64 / (factor * slice_ns)) as u64)
}

/// Returns whether the speaker of a presentation last typed a command at a console.
fn is_command_of_presentation(timeline: &Timeline) -> bool {
    let world = timeline.world();
    let last = timeline.inputs_before(world.position()).last();
    let Some(Input::Call { client, .. }) = last.map(|last| &last.input) else {
        return false;
    };
    let mut specs = world.topology().clients.iter();
    timeline.is_on_presentation()
        && specs.any(|spec| spec.name == *client && spec.role == Role::Console)
}

/// Returns the runs that the menu lists.
fn branches(playback: &Playback) -> Vec<BranchInfo> {
    let timeline = &playback.timeline;
    let mut listed = Vec::new();
    for (n, branch) in timeline.history().branches().iter().enumerate() {
        let id = BranchId(n);
        let current = id == timeline.branch();
        let first = branch.parent.and_then(|(_, position)| {
            branch.inputs.get(branch.inputs.partition_point(|logged| logged.position < position))
        });
        let name = match (branch.parent, first) {
            (None, _) => "The first run".to_owned(),
            (_, Some(first)) => describe_input(&first.input),
            (_, None) if !playback.undo.has_forked(id) => "Time passes".to_owned(),
            (_, None) if current => "Without the undone action".to_owned(),
            // Each undo would add a row, although its parent has all of that branch's actions.
            (_, None) => continue,
        };
        listed.push(BranchInfo { id, name, from: first.map(|first| first.at), current });
    }
    listed
}
