//! Looking ahead: the effects of an action are run at once, up to the next decision of the user, then
//! shown as a [`Highlights`]. So the user does not wait for heartbeats, and the film can be chosen by the outcome.
//!
//! Events that were run ahead and not shown yet are provisional: an action in the middle of a film
//! replaces them.

use crate::client::Outcome;
use crate::kernel::{EventKind, Span, Time};
use crate::lesson::Playthrough;
use crate::view::base::names::Names;
use crate::view::caption::{self, Story};
use crate::view::events::step_index::Hop;
use crate::view::model::ViewModel;
use crate::view::query::causes::causes;
use crate::world::{Input, World};

use super::Player;
use super::film::{Cursor, Highlights, Pace, Scene};
use super::idle::{is_quiet, is_spreading};
use super::playback::{Mode, Playback};
use super::timeline::Timeline;

/// The most engine steps per tick while looking ahead.
const SLICE: u32 = 1_500;
/// The longest time a lesson is run until it waits for the user.
const LESSON: Span = Span::secs(600);
/// The longest time an awaited command is run at once.
const COMMAND: Span = Span::secs(300);
/// The longest time for things to come to rest after an action, if nothing else is awaited.
const CALM: Span = Span::secs(60);
/// The time after which the user can act at the first lull, if things never come to rest.
const LULL: Span = Span::secs(5);
/// The least weight of a story that matters after a call although it does not follow from an input.
const MATTERS: u8 = 60;
/// The number of steps between two checks whether things have come to rest.
const LOOK: u32 = 16;

/// The reason for looking ahead, which decides where it stops.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Until {
    /// The lesson waits for the user.
    Stop,
    /// The same, or everything is at rest.
    Calm,
    /// The typed line has its answer.
    Answer,
    /// As [`Self::Calm`], to show the effects of an action, and not only that time passes.
    Effects,
    /// The next milestone.
    Milestone,
}

impl Until {
    /// Returns the number of moments shown.
    const fn moments(self) -> usize {
        match self {
            Self::Stop | Self::Calm | Self::Effects => 5,
            Self::Answer | Self::Milestone => 2,
        }
    }
}

/// The state while looking ahead.
#[derive(Debug)]
pub(super) struct Ahead {
    until: Until,
    from: Cursor,
    steps: u32,
    /// The length of the lesson's log at the start.
    marks: usize,
    /// The picture shown meanwhile.
    pub(super) picture: Box<ViewModel>,
    /// A moment after [`LULL`] with no open operation and nothing in flight: the first one at which the most
    /// streams have a leader, with their number.
    lull: Option<(Cursor, usize)>,
}

impl Ahead {
    /// Returns whether it has come to where it stops.
    fn is_far_enough(&mut self, playback: &mut Playback) -> bool {
        let Playback { timeline, lesson, clock, .. } = playback;
        let (world, from) = (timeline.world(), self.from.at);
        let now = world.now();
        if !timeline.history.at_head() {
            return false;
        }
        if self.until == Until::Milestone && timeline.is_at_milestone(self.from) {
            return true;
        }
        if timeline.strand().console.is_running(world) {
            return now > from + COMMAND;
        }
        let answered = self.until == Until::Answer && !is_sending(timeline);
        if answered || lesson.is_at_stop(timeline) || lesson.has_failed(self.marks) {
            return true;
        }
        if lesson.waits(timeline) {
            return now > from + LESSON;
        }
        let goes_on = lesson.marks() > self.marks;
        if (self.until == Until::Stop || goes_on) && lesson.is_on_course(timeline) {
            return true;
        }
        if !self.steps.is_multiple_of(LOOK) {
            return false;
        }
        let lull = !is_busy(world) && clock.next_flight(timeline).is_none();
        if lull && is_quiet(world, &timeline.filter) {
            return true;
        }
        if self.until == Until::Milestone {
            return now > from + LESSON;
        }
        if lull && now > from + LULL {
            let led = world.streams().iter().filter(|stream| stream.leader().is_some()).count();
            if self.lull.is_none_or(|(_, before)| led > before) {
                self.lull = Some((timeline.spot(), led));
            }
        }
        now > from + CALM
    }

    /// Returns the film of these steps, which ends at the current moment.
    fn film(&self, playback: &Playback, mut scenes: Vec<Scene>) -> Highlights {
        let (from, to, timeline) = (self.from, playback.timeline.spot(), &playback.timeline);
        scenes.retain(|scene| scene.hop.position <= to.position);
        let pace = Pace::reading(self.until.moments());
        if playback.lesson.course.is_some() {
            // After a call, what happens by itself would only replace its caption. After a fault, it is the
            // effect.
            let last = timeline.inputs().last();
            if self.until == Until::Effects
                && last.is_some_and(|last| matches!(last.input, Input::Call { .. }))
            {
                let matters = |story: &Story| matters(timeline.world(), story);
                scenes.retain(|scene| scene.wanted || scene.story.as_ref().is_some_and(matters));
            }
            let told = Highlights::pick(scenes, self.until.moments());
            return Highlights::new(from, to, told, pace);
        }
        if self.until == Until::Milestone {
            timeline.keep_causes(&mut scenes);
        }
        // Outside of lessons all steps are shown, as quickly as necessary.
        let each_ms = pace.most_ms / scenes.len().max(self.until.moments()) as f64;
        Highlights::new(from, to, scenes, Pace { each_ms, most_ms: 0.0 })
    }
}

/// Returns whether messages are on their way because of the latest command, which only sends or listens.
fn is_sending(timeline: &Timeline) -> bool {
    let world = timeline.world();
    let Some(entry) = timeline.strand().console.entries().last() else { return false };
    let client = world.process(&entry.client).and_then(|client| world.client(client));
    let last = client.and_then(|client| client.ops().next_back());
    let answered = last.and_then(|(_, op)| op.outcome.as_deref());
    matches!(answered, None | Some(Outcome::Sent { .. })) && is_spreading(world, entry.at)
}

/// Returns whether a call is in progress. One without a connection is not: it waits for as long as there
/// is none.
fn is_busy(world: &World) -> bool {
    let mut connected =
        world.clients().filter(|(.., client)| client.connection().connected_to().is_some());
    connected.any(|(.., client)| client.open_ops() > 0)
}

/// Returns whether a story matters after a call: it has weight, or follows from an input.
fn matters(world: &World, story: &Story) -> bool {
    let names = Names::new(world);
    let mut causes = story.caption.event.into_iter().flat_map(|event| causes(names, event));
    story.weight >= MATTERS || causes.any(|cause| matches!(cause.kind, EventKind::Input(_)))
}

impl Player {
    /// Performs an action and shows its effects.
    pub(super) fn unfold(&mut self, until: Until, begin: impl FnOnce(&mut Self)) {
        if self.ahead.is_some() {
            return begin(self);
        }
        self.ahead = Some(Ahead {
            until,
            from: self.playback.timeline.spot(),
            steps: 0,
            marks: self.playback.lesson.marks(),
            picture: Box::new(self.show()),
            lull: None,
        });
        self.playback.scenes = Some(Vec::new());
        self.playback.at_rest = false;
        self.playback.mode = Mode::Ahead;
        begin(self);
        // The action itself stays, even if another one interrupts the film.
        if let Some(ahead) = &mut self.ahead {
            ahead.from = self.playback.timeline.spot();
        }
        self.look_ahead();
    }

    /// Looks ahead for one slice.
    pub(super) fn look_ahead(&mut self) {
        for _ in 0..SLICE {
            let Some(ahead) = &mut self.ahead else { return };
            if ahead.is_far_enough(&mut self.playback) || !self.playback.step_on() {
                return self.look_back();
            }
            ahead.steps += 1;
        }
    }

    /// Ends looking ahead, and shows the film of it from its beginning.
    fn look_back(&mut self) {
        let Some(ahead) = self.ahead.take() else { return };
        let playback = &mut self.playback;
        let scenes = playback.scenes.take().unwrap_or_default();
        let calm = playback.timeline.world().now() <= ahead.from.at + CALM;
        if !calm
            && let Some((lull, _)) = ahead.lull
            && !playback.lesson.is_at_stop(&playback.timeline)
        {
            // It never comes to rest: let the user act at the first lull.
            playback.timeline.go_to(lull);
            playback.cut();
        }
        if ahead.until == Until::Milestone && !playback.timeline.is_at_milestone(ahead.from) {
            // Nothing that matters happens any more: no time is lost with it.
            playback.timeline.go_to(ahead.from);
            playback.cut();
            playback.moved();
            return playback.come_to_rest();
        }
        match playback.changes_world(ahead.marks, ahead.from) {
            Some(true) => return self.do_goal(),
            Some(false) => return self.continue_lesson(),
            None => {}
        }
        let film = ahead.film(playback, scenes);
        playback.mode = Mode::Rest;
        self.goes_on = ahead.until == Until::Answer;
        if film.is_empty() {
            // In a lesson, even an immediate effect is told.
            let in_lesson = playback.lesson.course.is_some();
            if in_lesson && film.has_moments() {
                playback.timeline.keep(film);
            }
            playback.moved();
            playback.lesson.reveal(&playback.timeline);
            // A fault is answered at once, but its effects are still to come.
            self.goes_on &= in_lesson;
            return self.film_ended();
        }
        playback.timeline.keep(film);
        self.show_film();
    }

    /// Shows the last film of this branch that has moments again.
    pub(super) fn watch(&mut self) {
        self.end_film();
        let timeline = &mut self.playback.timeline;
        if let Some(last) = timeline.strand().films.iter().rposition(Highlights::has_moments) {
            timeline.shown = last;
            self.show_film();
        }
    }

    /// Shows a film from its beginning, or only its end with reduced motion.
    pub(super) fn show_film(&mut self) {
        let playback = &mut self.playback;
        let Some(film) = playback.timeline.film_mut() else { return };
        film.rewind();
        let from = film.from;
        playback.mode = Mode::Highlights;
        if self.view.reduced_motion {
            return self.end_film();
        }
        playback.timeline.go_to(from);
        playback.moved();
        playback.signals.pulses.clear();
        playback.follow_lesson();
    }

    /// Shows known events again: the film of this moment from here on. Returns false if there is none.
    pub(super) fn play_known(&mut self) -> bool {
        let timeline = &mut self.playback.timeline;
        let position = timeline.world().position();
        let mut films = timeline.strand().films.iter();
        let Some(next) = films.position(|film| position < film.to.position) else { return false };
        timeline.shown = next;
        match timeline.film_mut() {
            Some(film) if film.from.position < position => {
                film.go_to(position);
                self.playback.mode = Mode::Highlights;
            }
            _ => self.show_film(),
        }
        true
    }

    /// Jumps to the end of the film, if one is shown.
    pub(super) fn end_film(&mut self) {
        if self.playback.mode == Mode::Highlights {
            if let Some(film) = self.playback.timeline.film_mut() {
                film.end();
            }
            self.film_on(0.0);
        }
    }

    /// Shows the film for this many milliseconds.
    pub(super) fn film_on(&mut self, ms: f64) {
        if self.playback.film_on(ms) {
            self.film_ended();
        }
    }

    fn film_ended(&mut self) {
        self.playback.follow_lesson();
        if !std::mem::take(&mut self.goes_on) {
            return;
        }
        // The typed line has its answer; its effects go on.
        if self.playback.lesson.course.is_some() {
            self.unfold(Until::Effects, |_| {});
        } else if !self.view.reduced_motion && !self.playback.is_stepping {
            self.playback.play_effects();
        }
    }
}

impl Playback {
    /// Shows the film for this many milliseconds. Returns whether it has ended.
    fn film_on(&mut self, ms: f64) -> bool {
        let Some(film) = self.timeline.film_mut() else {
            self.rest();
            return false;
        };
        film.pass(ms);
        let (shot, over, to) = (film.shot(), film.is_over(), film.to);
        let mut landed = None;
        while self.timeline.world().position() < shot.floor
            || (self.timeline.world().position() < shot.ceiling
                && self.timeline.history.next_at().is_some_and(|next| next <= shot.at))
        {
            match self.advance() {
                Some(hop) => landed = hop.or(landed),
                None => break,
            }
        }
        self.timeline.history.idle_until(shot.at);
        if let Some(hop) = landed.filter(|_| shot.passing.is_none()) {
            self.show_hop(hop);
        }
        if over {
            self.mode = Mode::Rest;
            self.timeline.history.idle_until(to.at);
        }
        over
    }

    /// Records a step for the film.
    pub(super) fn add_scene(&mut self, hop: Hop) {
        let wanted = self.lesson.is_about(&self.timeline, hop);
        let Some(scenes) = &mut self.scenes else { return };
        let names = Names::new(self.timeline.world());
        let arrives = names.trace().since(hop.first).take_while(|event| event.id < hop.end);
        let sent = arrives.filter_map(|event| match event.kind {
            EventKind::Arrived { sent, .. } => names.event(sent),
            _ => None,
        });
        let leaves = sent.map(|event| event.at).min().unwrap_or(hop.at);
        // Only lessons tell stories.
        let story = self.lesson.course.as_ref().and_then(|_| caption::story(names, &hop));
        scenes.push(Scene { hop, leaves, story, wanted });
    }

    /// Advances to the next event, or to the next time at which the lesson or the console must be asked.
    pub(super) fn step_on(&mut self) -> bool {
        let wake = self.wakes_at();
        match self.timeline.history.next_at() {
            Some(next) if wake.is_none_or(|wake| next <= wake) => self.advance().is_some(),
            _ => {
                let Some(wake) = wake else { return false };
                self.timeline.history.idle_until(wake);
                self.follow_lesson();
                self.follow_console();
                true
            }
        }
    }

    /// Returns the next time at which the lesson or the console must be asked, even if nothing happens
    /// until then.
    fn wakes_at(&self) -> Option<Time> {
        let now = self.timeline.world().now();
        let lesson =
            self.lesson.course.as_ref().filter(|_| self.lesson.is_on_course(&self.timeline));
        let lesson = lesson.and_then(|course| course.play.wakes_at());
        let console = self.timeline.strand().console.wakes_at(self.timeline.world());
        lesson.into_iter().chain(console).filter(|at| *at > now).min()
    }

    /// Goes to the told moment before or after this one. Returns false if there is none.
    pub(super) fn step_moment(&mut self, forward: bool) -> bool {
        self.rest();
        let here = self.timeline.world().position();
        let films = &self.timeline.strand().films;
        let ends = films.iter().flat_map(|film| [film.from.position, film.to.position]);
        let told = films.iter().flat_map(Highlights::positions).chain(ends);
        let next = match forward {
            true => told.filter(|position| *position > here).min(),
            false => told.filter(|position| *position < here).max(),
        };
        // A step begins with the last moment of the one before.
        let step = self.lesson.play().map_or(0, Playthrough::step);
        if !forward && step > 0 && next.is_none_or(|next| next <= self.lesson.began()) {
            self.go_to_step(step - 1);
            return true;
        }
        next.inspect(|position| self.seek(*position)).is_some()
    }
}
