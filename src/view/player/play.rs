//! Playing: converts screen time to virtual time.

use crate::kernel::{Span, Time};
use crate::view::Pace;
use crate::view::base::pace::{DWELL_MS, flow_rate, idle_rate};
use crate::view::events::step_index::Hop;
use crate::view::layout::Slots;
use crate::view::query::files;
use crate::view::stage::motion::{self, Flight};
use crate::world::Input;

use super::Player;
use super::idle::{is_broken, is_quiet, sourcings_are};
use super::lookahead::Until;
use super::playback::{Goal, Mode, Playback, Run};
use super::sight::{is_out_of_sight, next_in_sight};
use super::timeline::Timeline;

/// The most engine steps per tick.
const SLICE: u32 = 2_000;
/// The idle time after which nothing more is expected to happen …
const PATIENCE: Span = Span::secs(90);
/// … and after which the effects of a call are over. What happens later, such as the end of an ack wait or of
/// a time to live, waits for the user.
const CALL_PATIENCE: Span = Span::secs(5);
/// The shortest skipped stretch whose length is shown.
const WORTH_TELLING: Span = Span::millis(50);
/// The speed-up for events inside folded clusters, which cannot be followed by eye.
const OUT_OF_SIGHT: f64 = 12.0;

/// The progress since the cursor came to its position.
#[derive(Debug, Default)]
pub(super) struct Clock {
    /// The remaining time for which the picture rests after a hop.
    pub(super) dwell_ms: f64,
    /// The screen time since anything shown was in flight …
    pub(super) idle_ms: f64,
    /// … and the virtual time at which that began.
    pub(super) idle_since: Option<Time>,
    /// The fraction of a nanosecond that is still to pass.
    pub(super) carry_ns: f64,
    /// The shown frames in flight; none if they must be computed again.
    pub(super) flights: Option<Vec<Flight>>,
}

impl Clock {
    /// Returns the shown frames in flight.
    pub(super) fn flights(&mut self, timeline: &Timeline) -> &[Flight] {
        self.flights.get_or_insert_with(|| motion::flights(timeline.world(), &timeline.filter))
    }

    /// Returns the latency of the shown frame that arrives next; none if none is in flight.
    pub(super) fn next_flight(&mut self, timeline: &Timeline) -> Option<Span> {
        let flights = self.flights(timeline).iter();
        let first = flights.filter(|f| f.arrives < Time::MAX).min_by_key(|f| f.arrives);
        let latency = first.map(|flight| flight.arrives.since(flight.leaves));
        if latency.is_none() && self.idle_since.is_none() {
            self.idle_since = Some(timeline.world().now());
            self.idle_ms = 0.0;
        }
        latency
    }

    fn is_idle_for(&self, patience: Span, timeline: &Timeline) -> bool {
        let now = timeline.world().now();
        // Known hops are worth waiting for.
        let known = timeline.hop_number() < timeline.hops().len();
        !known && self.idle_since.is_some_and(|since| now.since(since) > patience)
    }

    /// Returns the whole nanoseconds; the rest is carried over to the next call.
    pub(super) fn whole_nanos(&mut self, nanos: f64) -> Span {
        self.carry_ns += nanos;
        let whole = self.carry_ns.floor().clamp(0.0, 1e18);
        self.carry_ns -= whole;
        Span(whole as u64)
    }
}

impl Player {
    /// Plays on from here. In a lesson, it shows known events again, and skips idle time.
    pub(super) fn start(&mut self) {
        self.playback.is_stepping = false;
        self.playback.acted = None;
        if !self.playback.lesson.tells_story() {
            self.playback.before_time_passes();
            return self.playback.play();
        }
        if self.play_known() {
            return;
        }
        if self.playback.lesson.is_calm(&self.playback.timeline) {
            return self.watch();
        }
        self.unfold(Until::Calm, |_| {});
    }
}

impl Playback {
    pub(super) fn play(&mut self) {
        self.at_rest = false;
        self.mode = Mode::Play;
        // With a fixed pace, time passes even if nothing is to come.
        if matches!(self.pace, Pace::Flow { .. }) && self.nothing_to_come() {
            self.come_to_rest();
        }
    }

    /// Plays the effects of an action. However long that lasts, the next step is the first one after the
    /// action.
    pub(super) fn play_effects(&mut self) {
        // After Play was pressed, steps go on from where the picture is.
        if self.mode != Mode::Play || self.acted.is_some() {
            self.play();
            self.acted = Some(self.timeline.world().position());
        }
    }

    pub(super) fn rest(&mut self) {
        self.mode = Mode::Rest;
        self.acted = None;
        self.clock.dwell_ms = 0.0;
    }

    /// Stops, because nothing more happens by itself, or not soon.
    pub(super) fn come_to_rest(&mut self) {
        let acted = self.acted;
        self.rest();
        self.acted = acted;
        self.at_rest = true;
        self.signals.announce("Everything is at rest.".to_owned());
    }

    /// Advances by one position. Returns the hop there, if it is one; the outer option is none if nothing
    /// is left to do.
    pub(super) fn advance(&mut self) -> Option<Option<Hop>> {
        let events = self.timeline.world().sim().trace().len();
        if !self.timeline.history.forward() {
            return None;
        }
        self.clock.flights = None;
        let new = self.timeline.record();
        // Events that are not shown may have a story too: a message has reached a majority, or a mirror
        // is up to date.
        let timeline = &self.timeline;
        if self.scenes.is_some()
            && let Some(hop) = new.or_else(|| timeline.strand().track.newest(timeline.world()))
        {
            self.add_scene(hop);
        }
        let position = self.timeline.world().position();
        self.follow_lesson();
        if self.timeline.console_is_stirred(events) {
            self.follow_console();
        }
        Some(new.or_else(|| self.timeline.hop().filter(|hop| hop.position == position)))
    }

    /// Plays for this many milliseconds; `places` knows the folded clusters.
    pub(super) fn play_on(&mut self, ms: f64, places: &Slots) {
        match self.pace {
            Pace::Clock { factor } if self.mode == Mode::Play => self.play_clock(ms, factor),
            Pace::Clock { .. } => self.play_flow(ms, 1.0, places),
            Pace::Flow { speed } => self.play_flow(ms, speed.clamp(0.05, 20.0), places),
        }
    }

    fn play_clock(&mut self, ms: f64, factor: f64) {
        let rate = factor.clamp(0.000_1, 100.0) * 1_000_000.0;
        let mut steps = SLICE;
        let until = self.timeline.world().now() + self.clock.whole_nanos(rate * ms);
        while let Some(next) = self.timeline.history.next_at()
            && next <= until
        {
            if steps == 0 {
                return;
            }
            steps -= 1;
            match self.advance() {
                Some(Some(hop)) => self.happened(hop),
                Some(None) => {}
                None => return,
            }
        }
        self.timeline.history.idle_until(until);
    }

    fn play_flow(&mut self, ms: f64, speed: f64, places: &Slots) {
        let mut left = ms;
        let mut steps = SLICE;
        while left > 0.0 && steps > 0 && matches!(self.mode, Mode::Play | Mode::Hop) {
            if self.clock.dwell_ms > 0.0 {
                let rest = self.clock.dwell_ms.min(left);
                self.clock.dwell_ms -= rest;
                left -= rest;
                continue;
            }
            let Some(next) = self.timeline.history.next_at() else { return self.come_to_rest() };
            let rate = match self.clock.next_flight(&self.timeline) {
                Some(latency) => {
                    self.awake();
                    let flights = self.clock.flights(&self.timeline);
                    match next_in_sight(self.timeline.world(), places, flights) {
                        Some(latency) => flow_rate(latency, speed),
                        None => flow_rate(latency, speed * OUT_OF_SIGHT),
                    }
                }
                None => {
                    if self.is_past_patience() || self.nothing_to_come() {
                        return self.come_to_rest();
                    }
                    idle_rate(self.clock.idle_ms) * speed
                }
            };
            let idle = self.clock.idle_since.is_some();
            let now = self.timeline.world().now();
            let gap = (next.since(now).0 as f64 - self.clock.carry_ns).max(0.0);
            let needed = if rate.is_finite() { gap / rate } else { 0.0 };
            if needed > left {
                let nanos = self.clock.whole_nanos(rate * left);
                self.timeline.history.idle_until(now + nanos);
                self.clock.idle_ms += if idle { left } else { 0.0 };
                return;
            }
            left -= needed;
            self.clock.idle_ms += if idle { needed } else { 0.0 };
            self.clock.carry_ns = 0.0;
            steps -= 1;
            match self.advance() {
                Some(Some(hop)) => {
                    self.happened(hop);
                    let unseen = is_out_of_sight(self.timeline.world(), places, hop);
                    self.clock.dwell_ms = if unseen { 0.0 } else { DWELL_MS / speed };
                }
                Some(None) if idle && !rate.is_finite() => self.skip(&mut steps),
                Some(None) => {}
                None => return self.come_to_rest(),
            }
        }
    }

    /// Advances until there is something to see.
    fn skip(&mut self, steps: &mut u32) {
        let seen = |playback: &Self| {
            let timeline = &playback.timeline;
            timeline.strand().track.seen(timeline.world().sim().trace().len())
        };
        let before = seen(self);
        while *steps > 0 && seen(self) == before && !self.is_past_patience() {
            *steps -= 1;
            match self.advance() {
                Some(Some(hop)) => return self.happened(hop),
                Some(None) => {}
                None => return,
            }
        }
    }

    /// Ends an idle stretch: something is in flight again.
    fn awake(&mut self) {
        self.clock.idle_ms = 0.0;
        if let Some(since) = self.clock.idle_since.take() {
            let span = self.timeline.world().now().since(since);
            if span >= WORTH_TELLING {
                self.signals.skipped = Some((span, self.signals.screen_ms));
            }
        }
    }

    /// Returns whether nothing shown will happen by itself.
    pub(super) fn nothing_to_come(&mut self) -> bool {
        let timeline = &self.timeline;
        if self.expected.is_some_and(|at| at > timeline.world().now())
            || self.lesson.waits(timeline)
            || timeline.hop_number() < timeline.hops().len()
            || self.clock.next_flight(timeline).is_some()
        {
            return false;
        }
        timeline.history.at_head() && is_quiet(timeline.world(), &timeline.filter)
    }

    /// Returns whether nothing has happened for so long that playing stops.
    fn is_past_patience(&self) -> bool {
        let last = self.timeline.inputs().last().filter(|_| self.acted.is_some());
        let is_call = last.is_some_and(|last| matches!(last.input, Input::Call { .. }));
        // The ack wait of a message that waits for an answer by hand should not pass meanwhile.
        let mut clients = self.timeline.world().clients();
        let patience = match is_call {
            true if clients.any(|(.., client)| !client.unanswered().is_empty()) => Span::ZERO,
            true => CALL_PATIENCE,
            false => PATIENCE,
        };
        self.clock.is_idle_for(patience, &self.timeline)
    }

    /// Shows and announces a hop that has just happened.
    pub(super) fn happened(&mut self, hop: Hop) {
        self.awake();
        self.show_hop(hop);
        if self.mode == Mode::Hop {
            self.rest();
        }
    }

    /// Starts a run towards a goal, with a first slice at once.
    pub(super) fn run(&mut self, goal: Goal, limit: Span) {
        let from = self.timeline.world().now();
        self.at_rest = false;
        let run = Run { goal, from, limit: from + limit };
        self.mode = Mode::Run(run);
        self.run_on(run);
    }

    /// Continues a run for one slice.
    pub(super) fn run_on(&mut self, run: Run) {
        // A transfer has large messages, which take longer than others, especially if each of them is
        // hashed.
        let slice = match run.goal {
            Goal::Op(client, op) if files::is_get(self.timeline.world(), client, op) => SLICE / 50,
            Goal::Op(..) => SLICE / 20,
            _ => SLICE,
        };
        for _ in 0..slice {
            if self.is_reached(run) {
                return self.run_ended(run);
            }
            match self.timeline.history.next_at() {
                Some(next) if next <= run.limit => {}
                _ => return self.run_ended(run),
            }
            if let (Goal::Hop, None) = (run.goal, self.clock.flights.as_ref())
                && self.nothing_to_come()
            {
                return self.run_ended(run);
            }
            let Some(hop) = self.advance() else { return self.run_ended(run) };
            match (hop, run.goal) {
                (Some(_), Goal::Hop) => return self.run_ended(run),
                (Some(hop), Goal::OpEnd) if self.timeline.ends_an_operation(hop) => {
                    return self.run_ended(run);
                }
                _ => {}
            }
        }
    }

    fn is_reached(&mut self, run: Run) -> bool {
        match run.goal {
            Goal::Time(at) => self.timeline.history.next_at().is_none_or(|next| next > at),
            Goal::Idle => {
                let world = self.timeline.world();
                // Before the end of the branch, recorded inputs are still to come.
                self.timeline.history.at_head()
                    && world.open_ops() == 0
                    && self.clock.next_flight(&self.timeline).is_none()
                    && !self.timeline.strand().console.is_running(world)
                    && (is_broken(world) || sourcings_are(world))
            }
            Goal::Op(client, op) => {
                let record = self.timeline.world().client(client).and_then(|client| client.op(op));
                record.is_none_or(|record| record.outcome.is_some())
            }
            Goal::Condition => self.is_met(),
            Goal::Hop | Goal::OpEnd => false,
        }
    }

    fn run_ended(&mut self, run: Run) {
        if let Goal::Time(at) = run.goal {
            self.timeline.history.idle_until(at);
        }
        self.rest();
        let stood_still = self.timeline.world().now() == run.from;
        self.moved();
        match self.timeline.hop() {
            Some(_) if stood_still && self.nothing_to_come() => self.come_to_rest(),
            Some(hop) => self.show_hop(hop),
            None if self.nothing_to_come() => self.come_to_rest(),
            None => {}
        }
    }
}
