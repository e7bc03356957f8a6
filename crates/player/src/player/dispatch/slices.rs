//! The one loop that advances the player's world, a slice at a time, and what follows each tick or command.

use windtunnel_engine::kernel::Span;

use crate::player::Player;
use crate::player::command::Request;
use crate::player::console::is_command_due;
use crate::player::notice::Notice;
use crate::player::playback::Playback;
use crate::player::runner::Step;
use crate::player::runner::modes::Mode;

/// The longest time a tick can advance. A longer gap does not mean a slow machine: the page was hidden.
pub(crate) const MAX_TICK_MS: f64 = 100.0;
/// The most virtual time by which a long block advances before the player looks at it again.
const HURRIED_STEP: Span = Span::secs(1);

impl Player {
    /// Lets screen time pass, and works for a slice. Returns true if there is more to come: then call it
    /// again with the next animation frame, and draw each time.
    pub fn tick(&mut self, screen_ms: f64) -> bool {
        let ms = if screen_ms.is_finite() { screen_ms.clamp(0.0, MAX_TICK_MS) } else { 0.0 };
        self.playback.begin_slice();
        self.playback.feedback.pass(ms);
        self.reading.pass(ms, &self.playback);
        self.runner.count_wait_time(ms);
        self.programs.count_worker_wait(ms, &self.playback);
        if !self.runner.is_working() {
            self.play_for(ms);
            self.runner.then("react", Self::react);
            self.runner.then("start due work", Self::start_due_work);
        }
        self.run_slice();
        self.use_postponed_controls();
        self.start_afresh_if_due(ms);
        if self.playback.is_forecasting() {
            _ = self.playback.pending();
        }
        self.playback.feedback.fade();
        self.reading.update(&self.playback, self.runner.is_showing());
        self.is_active()
    }

    /// Returns whether the player needs animation frames: it is playing or working, or something on the
    /// screen is still fading.
    pub fn is_active(&self) -> bool {
        let needs_preparing =
            self.is_preparing_presentation() || self.playback.lesson.needs_playing_ahead();
        let is_preparing_lesson = self.runner.is_resting() && needs_preparing;
        self.runner.is_showing()
            || self.is_fading()
            || is_command_due(&self.playback, &self.runner)
            || self.playback.is_forecasting()
            || is_preparing_lesson
    }

    fn is_fading(&self) -> bool {
        self.playback.feedback.is_active(!self.playback.policy().is_animated)
    }

    /// Lets the lesson and the console react to a command or a tick, and notes what the user sees now.
    pub(in crate::player) fn react(&mut self) {
        if self.runner.is_resting() {
            self.leave_failed_world();
        }
        self.runner.then("continue the lesson", Self::poll_and_continue_lesson);
        self.runner.then("mark as seen", Self::mark_as_seen);
    }

    /// Notes that the user sees the current moment.
    fn mark_as_seen(&mut self) {
        let Playback { timeline, lesson, recorder, .. } = &mut self.playback;
        lesson.mark_as_read(timeline);
        recorder.mark_seen(timeline);
        self.playback.poll_terminal();
        if self.playback.timeline.at_head()
            && let Some(error) = self.playback.presses.take_error_without_control()
        {
            self.notice =
                Some(Notice::Text(format!("The commands stopped at an error: {}", error.why)));
        }
        self.view.select_successor(self.playback.world());
        self.playback.note_caption();
        self.reading.update(&self.playback, self.runner.is_showing());
    }

    /// Starts the next command of a pasted block, or else uses the idle time to play the lesson ahead.
    fn start_due_work(&mut self) {
        if is_command_due(&self.playback, &self.runner) {
            self.start_next_command();
            self.runner.then("react", Self::react);
        } else if self.runner.is_resting() && !self.is_fading() {
            self.prepare_lesson();
        }
        if self.playback.policy().hurries_block {
            self.runner.then("hurry", Self::hurry_long_block);
        }
    }

    /// Goes on to the next line of a long block within the same frame. Drawing after each line would take
    /// most of the time.
    fn hurry_long_block(&mut self) {
        if !self.playback.policy().hurries_block || !self.world().meter().admits_more() {
            return;
        }
        if !is_command_due(&self.playback, &self.runner) {
            let Mode::Clock(clock) = &mut self.runner.mode else { return };
            if !self.playback.is_playing_block() || self.playback.timeline.waits_for_worker() {
                return;
            }
            clock.jump_to(self.playback.world().now() + HURRIED_STEP);
            self.continue_mode();
            self.runner.then("react", Self::react);
        }
        self.runner.then("start due work", Self::start_due_work);
    }

    /// Takes a request of the user, and works for one slice.
    pub(super) fn submit(&mut self, request: Request) {
        self.playback.begin_slice();
        self.fresh_start.note_request();
        self.runner.submit(request, &mut self.playback);
        self.run_slice();
    }

    /// Works on the mode, then on the steps, then on the requests, until the slice is used up or nothing is
    /// left.
    pub(in crate::player) fn run_slice(&mut self) {
        loop {
            self.runner.begin_step();
            if self.runner.mode.is_work() {
                if !self.continue_mode() {
                    return;
                }
            } else if let Some(step) = self.runner.next_step() {
                match step {
                    Step::Runner(run) => run(&mut self.runner, &mut self.playback),
                    Step::Player(run) => run(self),
                }
            } else if self.world().meter().admits_more()
                && let Some(request) = self.runner.next_request()
            {
                self.begin(request);
            } else {
                return;
            }
        }
    }

    /// Works on the mode for the rest of the slice. Returns whether it has ended.
    pub(super) fn continue_mode(&mut self) -> bool {
        let has_ended = self.runner.run_mode(&mut self.playback);
        if !has_ended && self.runner.mode.makes_new_events() && self.playback.is_out_of_memory() {
            self.stop_for_memory();
            return true;
        }
        if !has_ended {
            return false;
        }
        match std::mem::take(&mut self.runner.mode) {
            Mode::Highlights(highlights) => {
                self.runner.end_highlights_at(highlights.end(), &mut self.playback)
            }
            Mode::Run(run) => self.end_run(*run),
            Mode::Lookahead(lookahead) => self.end_lookahead(*lookahead),
            Mode::Seek(_) => {
                // What has happened on the way was not shown, so there is nothing to read.
                self.reading.update(&self.playback, false);
                self.playback.show_arrival();
            }
            // The clock ends only at rest, where there is nothing to play on to.
            Mode::Clock(_) => self.runner.plays_on = false,
            Mode::Paused | Mode::Stopped | Mode::Prepare(_) | Mode::Test(_) => {}
        }
        true
    }

    /// Ends all work at the cursor, and says that the memory is used up.
    pub(super) fn stop_for_memory(&mut self) {
        self.runner.stop_here(&mut self.playback);
        self.runner.mode = Mode::Stopped;
        self.notice = Some(Notice::out_of_memory(self.world()));
    }
}
