//! The runner: the one loop that advances the player's world, a slice at a time.
//!
//! Only a [`Mode`] simulates. A request does little by itself: it sets a mode, and uses [`Runner::then`] to
//! queue the steps that follow when the mode has ended. So any request can take as many slices as it needs,
//! and can be stopped between two of them.

use std::collections::VecDeque;
use std::fmt;

use windtunnel_engine::world::World;
use windtunnel_model::Busy;

use super::Player;
use super::command::Request;
use super::modes::{AtTurn, Mode};
use super::policy::Telling;
use super::retries::AutoSkip;

/// The screen time after which the progress of work is shown, in milliseconds.
const PROGRESS_DELAY_MS: f64 = 200.0;

/// A part of a request that waits for the end of the mode.
struct Continuation {
    /// Its purpose, for `Debug`.
    name: &'static str,
    run: Box<dyn FnOnce(&mut Player)>,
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

    /// Returns the number of requests that wait for the current one.
    pub(super) fn waiting_requests(&self) -> usize {
        self.requests.len()
    }

    /// Queues the next step of the running step, like a call in a function: it comes before the steps that
    /// were waiting already. It runs when the work that was begun before is done.
    pub(super) fn then(&mut self, name: &'static str, run: impl FnOnce(&mut Player) + 'static) {
        self.steps.insert(self.newly_queued, Continuation { name, run: Box::new(run) });
        self.newly_queued += 1;
    }

    /// Counts screen time, in milliseconds.
    pub(super) fn count_wait_time(&mut self, ms: f64) {
        self.waited_ms = if self.is_working() { self.waited_ms + ms } else { 0.0 };
    }
}

impl Player {
    /// Takes a request of the user, and works for one slice.
    pub(super) fn submit(&mut self, request: Request) {
        self.playback.begin_slice();
        self.fresh_start.note_request();
        // A file only answers a question, or is kept for later.
        if !matches!(request, Request::File(_)) {
            self.interrupt_optional_work(&request);
        }
        self.runner.requests.push_back(request);
        self.run_slice();
    }

    /// Works on the mode, then on the steps, then on the requests, until the slice is used up or nothing is
    /// left.
    pub(super) fn run_slice(&mut self) {
        loop {
            self.runner.newly_queued = 0;
            if self.runner.mode.is_work() {
                if !self.continue_mode() {
                    return;
                }
            } else if let Some(step) = self.runner.steps.pop_front() {
                (step.run)(self);
            } else if self.world().meter().admits_more()
                && let Some(request) = self.runner.requests.pop_front()
            {
                self.begin(request);
            } else {
                return;
            }
        }
    }

    /// Replaces the mode, after storing the moments that the previous mode has recorded as a part.
    pub(super) fn set_mode(&mut self, mode: Mode) {
        // A summary needs an action and the effects that the clock brings in one part.
        let continues_part =
            matches!(mode, Mode::Clock(_)) && self.playback.policy().telling == Telling::Summary;
        if !continues_part {
            self.playback.flush_moments();
        }
        self.playback.recorder.purpose = mode.purpose();
        self.runner.mode = mode;
    }

    /// Lets virtual time stand still.
    pub(super) fn pause(&mut self) {
        self.set_mode(Mode::Paused);
        self.runner.plays_on = false;
        self.runner.is_held = false;
    }

    /// Works on the mode for the rest of the slice. Returns whether it has ended.
    pub(super) fn continue_mode(&mut self) -> bool {
        let playback = &mut self.playback;
        let at_turn = if self.runner.requests.is_empty() { AtTurn::Wait } else { AtTurn::End };
        let has_ended = match &mut self.runner.mode {
            Mode::Paused | Mode::Stopped => false,
            Mode::Clock(clock) => clock.run(playback),
            Mode::Highlights(highlights) => highlights.run(playback),
            Mode::Run(run) => run.run(playback),
            Mode::Lookahead(lookahead) => lookahead.run(playback, at_turn),
            Mode::Seek(seek) => seek.run(&mut playback.timeline),
            Mode::Prepare(until) => playback.lesson.play_ahead(*until, playback.timeline.filter()),
            Mode::Test(testing) => testing.run(playback),
        };
        let makes_new_events =
            matches!(self.runner.mode, Mode::Clock(_) | Mode::Run(_) | Mode::Lookahead(_));
        if !has_ended && makes_new_events && self.playback.is_out_of_memory() {
            self.stop_for_memory();
            return true;
        }
        if !has_ended {
            return false;
        }
        match std::mem::take(&mut self.runner.mode) {
            Mode::Highlights(highlights) => self.end_highlights_at(highlights.end()),
            Mode::Run(run) => self.end_run(*run),
            Mode::Lookahead(lookahead) => self.end_lookahead(*lookahead),
            Mode::Seek(_) => {
                self.playback.feedback.forget_harm(self.playback.timeline.world());
                self.playback.show_arrival();
            }
            // The clock ends only at rest, where there is nothing to play on to.
            Mode::Clock(_) => self.runner.plays_on = false,
            Mode::Paused | Mode::Stopped | Mode::Prepare(_) | Mode::Test(_) => {}
        }
        true
    }

    /// Ends the work that a new request need not wait for.
    fn interrupt_optional_work(&mut self, request: &Request) {
        let is_queue_empty = self.runner.requests.is_empty();
        match &mut self.runner.mode {
            Mode::Seek(seek) if seek.can_be_given_up() && is_queue_empty => self.stop_work(),
            Mode::Run(run) if run.awaits_condition() => self.pause(),
            Mode::Lookahead(lookahead) if lookahead.is_live() && !request.waits_for_console() => {
                lookahead.cut_short()
            }
            // The search for the next thing that happens by itself may take long.
            Mode::Lookahead(lookahead) if lookahead.is_search() => self.give_up_lookahead(),
            _ => {}
        }
    }

    /// Ends all work at the moment that is on screen, and drops the requests that wait.
    pub(super) fn stop_work(&mut self) {
        self.give_up_lookahead();
        self.stop_here();
    }

    /// Ends all work at the cursor, and says that the memory is used up.
    pub(super) fn stop_for_memory(&mut self) {
        self.stop_here();
        self.runner.mode = Mode::Stopped;
        let megabytes = World::MAX_MEMORY / 1_000_000;
        self.notice = Some(if self.world().memory() > World::MAX_MEMORY {
            format!(
                "Paused: this run has used up its {megabytes} MB of memory. You can step back to an \
                 earlier moment and try something different."
            )
        } else {
            format!(
                "Paused: this run and the others that you tried have used up {} MB of memory. Reload \
                 the page to keep only this one.",
                2 * megabytes
            )
        });
    }

    fn stop_here(&mut self) {
        self.runner.steps.clear();
        self.runner.newly_queued = 0;
        self.runner.requests.clear();
        if let Mode::Lookahead(lookahead) = std::mem::take(&mut self.runner.mode) {
            lookahead.keep(&mut self.playback);
        }
        self.pause();
    }

    /// Returns the progress of the work that the user waits for, if the wait is long enough to notice.
    pub(super) fn progress(&self) -> Option<Busy> {
        let waited_ms = self.runner.waited_ms;
        match &self.runner.mode {
            Mode::Run(run) => Some(run.progress(self.world())),
            Mode::Seek(seek) => seek.progress(),
            Mode::Test(testing) => Some(testing.progress()),
            Mode::Lookahead(_) | Mode::Prepare(_) if waited_ms < PROGRESS_DELAY_MS => None,
            Mode::Lookahead(lookahead) => lookahead.progress(self.world(), waited_ms),
            Mode::Prepare(_) => {
                Some(Busy { what: "Playing the lesson up to that point".to_owned(), done: None })
            }
            Mode::Paused | Mode::Stopped | Mode::Clock(_) | Mode::Highlights(_) => None,
        }
    }
}
