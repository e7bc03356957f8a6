//! Takes many steps, a slice at a time. The [`Runner`] owns the mode and the queue of work, and borrows the
//! playback that it moves. It knows nothing of the view, the notice, or the meaning of a command.
//!
//! Only a [`Mode`] simulates. A request does little by itself: it sets a mode, and uses [`Runner::then`] to
//! queue the steps that follow when the mode has ended. So any request can take as many slices as it needs,
//! and can be stopped between two of them.
//!
//! Such a step may need any part of the player, so [`Player`] is the type of its argument. The runner only
//! keeps these steps: the loop that runs them is in `dispatch`.

mod catch_up;
mod lesson_moves;
pub(super) mod modes;
mod moves;
mod showing;
mod skip;

use std::collections::VecDeque;
use std::fmt;

use windtunnel_model::{Busy, Pace};

use crate::player::Player;
use crate::player::command::Request;
use crate::player::playback::Playback;
use crate::player::policy::{Effects, Telling};
use modes::{AtTurn, Clock, Mode};
use skip::AutoSkip;

/// The screen time after which the progress of work is shown, in milliseconds.
const PROGRESS_DELAY_MS: f64 = 200.0;

/// A step that only moves the cursor or changes the mode.
type OwnStep = dyn FnOnce(&mut Runner, &mut Playback);

/// The code of a queued step, by the parts that it needs.
pub(super) enum Step {
    Runner(Box<OwnStep>),
    Player(Box<dyn FnOnce(&mut Player)>),
}

/// A part of a request that waits for the end of the mode.
struct Continuation {
    /// Its purpose, for `Debug`.
    name: &'static str,
    step: Step,
}

impl fmt::Debug for Continuation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}

/// The current mode, and the steps and requests that wait for it.
#[derive(Debug, Default)]
pub struct Runner {
    pub(super) mode: Mode,
    /// True if more highlights follow those that are shown, as long as there is something to see.
    pub(super) plays_on: bool,
    /// True if the page has paused so that the user can act. It plays on after that action.
    pub(super) is_held: bool,
    /// Set if waits for a retry are skipped without a press.
    pub(super) auto_skip: Option<AutoSkip>,
    /// The remaining steps of the current request, in order.
    steps: VecDeque<Continuation>,
    /// The number of steps that the running step or mode has queued. They come before the older ones.
    newly_queued: usize,
    /// The requests that wait for the current one.
    requests: VecDeque<Request>,
    /// The screen time for which the user has waited for work, in milliseconds.
    waited_ms: f64,
}

impl Runner {
    /// Returns whether a request has yet to be finished. Ticks go on with it, even if no time passes in them.
    pub fn is_working(&self) -> bool {
        self.mode.is_work() || !self.steps.is_empty() || !self.requests.is_empty()
    }

    /// Returns whether the player is showing or computing the next events, so that the user has to wait.
    pub fn is_showing(&self) -> bool {
        !self.mode.is_paused() || self.plays_on || !self.requests.is_empty()
    }

    /// Returns whether time stands still, and may go on by itself if a lesson needs that.
    pub(super) fn is_resting(&self) -> bool {
        matches!(self.mode, Mode::Paused) && !self.plays_on
    }

    /// Returns whether highlights are being shown.
    pub(super) const fn shows_highlights(&self) -> bool {
        matches!(self.mode, Mode::Highlights(_))
    }

    /// Returns whether highlights are being shown, and no more follow them.
    pub(super) const fn shows_last_highlights(&self) -> bool {
        self.shows_highlights() && !self.plays_on
    }

    /// Returns whether the picture moves, or is about to.
    pub(super) fn is_playing(&self) -> bool {
        self.plays_on
            || matches!(self.mode, Mode::Clock(_) | Mode::Highlights(_) | Mode::Lookahead(_))
    }

    /// Returns the texts for the console among the requests that wait.
    pub(super) fn waiting_texts(&self) -> impl Iterator<Item = &str> {
        self.requests.iter().filter_map(|request| match request {
            Request::Line(text) | Request::Text(text) => Some(text.as_str()),
            Request::Command(_) | Request::File(_) => None,
        })
    }

    /// Returns the number of requests that wait for the current one.
    pub(super) fn waiting_requests(&self) -> usize {
        self.requests.len()
    }

    /// Queues the next step of the running step, like a call in a function: it comes before the steps that
    /// were waiting already. It runs when the work that was begun before is done.
    pub(super) fn then(&mut self, name: &'static str, run: impl FnOnce(&mut Player) + 'static) {
        self.queue(Continuation { name, step: Step::Player(Box::new(run)) });
    }

    /// Like [`Self::then`], for a step that needs only the runner and the playback.
    pub(super) fn then_own(
        &mut self,
        name: &'static str,
        run: impl FnOnce(&mut Self, &mut Playback) + 'static,
    ) {
        self.queue(Continuation { name, step: Step::Runner(Box::new(run)) });
    }

    fn queue(&mut self, continuation: Continuation) {
        self.steps.insert(self.newly_queued, continuation);
        self.newly_queued += 1;
    }

    /// Puts the steps that are queued from now on before all that are waiting.
    pub(super) const fn begin_step(&mut self) {
        self.newly_queued = 0;
    }

    /// Takes the next step of the current request.
    pub(super) fn next_step(&mut self) -> Option<Step> {
        self.steps.pop_front().map(|next| next.step)
    }

    /// Queues a request of the user.
    pub(super) fn submit(&mut self, request: Request, playback: &mut Playback) {
        // A file only answers a question, or is kept for later.
        if !matches!(request, Request::File(_)) {
            self.interrupt_optional_work(&request, playback);
        }
        self.requests.push_back(request);
    }

    /// Takes the request that has waited longest.
    pub(super) fn next_request(&mut self) -> Option<Request> {
        self.requests.pop_front()
    }

    /// Counts screen time, in milliseconds.
    pub(super) fn count_wait_time(&mut self, ms: f64) {
        self.waited_ms = if self.is_working() { self.waited_ms + ms } else { 0.0 };
    }
}

/// Changing the mode.
impl Runner {
    /// Works on the mode for the rest of the slice. Returns whether it has ended.
    pub(super) fn run_mode(&mut self, playback: &mut Playback) -> bool {
        let at_turn = if self.requests.is_empty() { AtTurn::Wait } else { AtTurn::End };
        if self.mode.makes_new_events() {
            playback.resume_waits();
        }
        match &mut self.mode {
            Mode::Paused | Mode::Stopped => false,
            Mode::Clock(clock) => clock.run(playback),
            Mode::Highlights(highlights) => highlights.run(playback),
            Mode::Run(run) => run.run(playback),
            Mode::Lookahead(lookahead) => lookahead.run(playback, at_turn),
            Mode::Seek(seek) => seek.run(&mut playback.timeline),
            Mode::Prepare(until) => playback.lesson.play_ahead(*until, playback.timeline.filter()),
            Mode::Test(testing) => testing.run(playback),
        }
    }

    /// Replaces the mode, after storing the moments that the previous mode has recorded as a part.
    pub(super) fn set_mode(&mut self, mode: Mode, playback: &mut Playback) {
        // A summary needs an action and the effects that the clock brings in one part.
        let continues_part =
            matches!(mode, Mode::Clock(_)) && playback.policy().telling == Telling::Summary;
        if !continues_part {
            playback.flush_moments();
        }
        playback.recorder.purpose = mode.purpose();
        self.mode = mode;
    }

    /// Lets virtual time stand still.
    pub(super) fn pause(&mut self, playback: &mut Playback) {
        self.set_mode(Mode::Paused, playback);
        self.plays_on = false;
        self.is_held = false;
    }

    /// Lets virtual time pass at the rate of the clock.
    pub(super) fn play_by_clock(&mut self, playback: &mut Playback) {
        self.set_mode(Mode::Clock(Clock::default()), playback);
    }

    /// Sets the pace. Running playback continues at the new pace.
    pub(super) fn set_pace(&mut self, pace: Pace, playback: &mut Playback) {
        playback.preferences.pace = pace;
        match (playback.policy().effects, pace, &self.mode) {
            (Effects::Clock | Effects::AnswerThenClock, _, Mode::Highlights(_)) => {
                self.play_by_clock(playback)
            }
            (_, Pace::Highlights { .. }, Mode::Clock(_)) => {
                self.pause(playback);
                self.plays_on = true;
            }
            _ => {}
        }
    }

    /// Ends the work that a new request need not wait for.
    fn interrupt_optional_work(&mut self, request: &Request, playback: &mut Playback) {
        let is_queue_empty = self.requests.is_empty();
        match &mut self.mode {
            Mode::Seek(seek) if seek.can_be_given_up() && is_queue_empty => {
                self.stop_work(playback)
            }
            Mode::Run(run) if run.is_open_ended() => self.pause(playback),
            Mode::Lookahead(lookahead) if lookahead.is_live() && !request.waits_for_console() => {
                lookahead.cut_short()
            }
            // The search for the next thing that happens by itself may take long.
            Mode::Lookahead(lookahead) if lookahead.is_search() => self.give_up_lookahead(playback),
            _ => {}
        }
    }

    /// Ends all work at the moment that is on screen, and drops the requests that wait.
    pub(super) fn stop_work(&mut self, playback: &mut Playback) {
        self.give_up_lookahead(playback);
        self.stop_here(playback);
    }

    /// Ends all work at the cursor, and drops the requests that wait.
    pub(super) fn stop_here(&mut self, playback: &mut Playback) {
        self.steps.clear();
        self.newly_queued = 0;
        self.requests.clear();
        if let Mode::Lookahead(lookahead) = std::mem::take(&mut self.mode) {
            lookahead.keep(playback);
        }
        self.pause(playback);
    }

    /// Discards a lookahead, as if it had never begun. A lookahead that the user has seen, or in which a
    /// program has taken turns, ends where it is instead, because a worker cannot undo its turns.
    fn give_up_lookahead(&mut self, playback: &mut Playback) {
        let Mode::Lookahead(lookahead) = &mut self.mode else { return };
        let from = lookahead.start();
        if lookahead.is_live() || playback.timeline.has_turns_since(from.position) {
            return lookahead.cut_short();
        }
        self.mode = Mode::Paused;
        let mut moments = playback.recorder.take();
        playback.discard_after(from);
        moments.retain(|moment| moment.cursor.position <= from.position);
        playback.timeline.moments_mut().add(from, from, &moments);
    }

    /// Returns the progress of the work that the user waits for, if the wait is long enough to notice.
    pub(super) fn progress(&self, playback: &Playback) -> Option<Busy> {
        let waited_ms = self.waited_ms;
        match &self.mode {
            Mode::Run(run) => Some(run.progress(playback.world())),
            Mode::Seek(seek) => seek.progress(),
            Mode::Test(testing) => Some(testing.progress()),
            Mode::Lookahead(_) | Mode::Prepare(_) if waited_ms < PROGRESS_DELAY_MS => None,
            Mode::Lookahead(lookahead) => lookahead.progress(playback.world(), waited_ms),
            Mode::Prepare(_) => {
                Some(Busy { what: "Playing the lesson up to that point".to_owned(), done: None })
            }
            Mode::Paused | Mode::Stopped | Mode::Clock(_) | Mode::Highlights(_) => None,
        }
    }
}
