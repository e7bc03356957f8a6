//! The timeline of a figure. One step is one thing that the reader can see: a mark of the track, or a message
//! halfway along its arrow.

use windtunnel_engine::kernel::{Span, Time};
use windtunnel_stage::parts::flight_steps::{self, Search};

use crate::player::Player;
use crate::player::command::PlayerCommand;
use crate::player::runner::modes::{ActiveRun, Goal, Mode};
use crate::player::timeline::Destination;

/// The time within which two things are one step.
const MIN_STEP: Span = Span::millis(30);
/// The time that is simulated before each look for the next step, and the most that one step lets pass.
const SEARCH_STRIDE: Span = Span::millis(100);
const MAX_SEARCH: Span = Span::secs(60);

impl Player {
    /// Executes a command that means something else in a figure. Returns any other command.
    pub(super) fn execute_in_figure(&mut self, command: PlayerCommand) -> Option<PlayerCommand> {
        if !self.view.hints.is_figure {
            return Some(command);
        }
        match command {
            PlayerCommand::StepBack => self.step_back_in_figure(),
            PlayerCommand::StepForward => self.step_forward_in_figure(),
            PlayerCommand::SeekFraction(place) if place.is_finite() => {
                let track = self.view.track(&self.playback.timeline);
                self.go_in_figure(track.destination(place.clamp(0.0, 1.0)));
            }
            PlayerCommand::Toggle if self.is_figure_over() => {
                self.go_in_figure(self.view.track(&self.playback.timeline).beginning());
                self.runner.then("play it again", Self::play);
            }
            other => return Some(other),
        }
        None
    }

    /// Returns whether the last press has been played to its end, and nothing follows it.
    fn is_figure_over(&self) -> bool {
        let timeline = &self.playback.timeline;
        timeline.press_number() > 0 && !timeline.is_in_past() && self.playback.is_at_rest()
    }

    fn go_in_figure(&mut self, destination: Destination) {
        self.runner.seek_on(self.playback.timeline.branch(), destination, &mut self.playback);
    }

    fn step_back_in_figure(&mut self) {
        let timeline = &self.playback.timeline;
        let here = timeline.cursor();
        let earliest = self.view.track(timeline).earliest_step();
        let press = timeline.press_stretches().filter_map(|it| it.press).rfind(|it| *it < here);
        let step = self.nearest_step(Search::Before(here.at - MIN_STEP));
        let destination = match (step, press, earliest) {
            (_, _, Some(earliest)) => Destination::Time(earliest.max(step.unwrap_or(earliest))),
            (Some(at), _, _) if press.is_none_or(|press| press.at <= at) => Destination::Time(at),
            (_, Some(press), _) => Destination::Cursor(press),
            _ => Destination::Position(0),
        };
        self.go_in_figure(destination);
    }

    fn step_forward_in_figure(&mut self) {
        let timeline = &self.playback.timeline;
        let here = timeline.cursor();
        if timeline.press_stretch().press == Some(here) && !timeline.at_head() {
            return self.go_in_figure(Destination::Time(here.at));
        }
        self.runner.pause(&mut self.playback);
        self.search_step_after(here.at);
    }

    /// Goes to the first step after a time. Simulates on, a little at a time, until that is known.
    fn search_step_after(&mut self, from: Time) {
        let furthest = self.playback.timeline.furthest_time();
        if let Some(at) = self.nearest_step(Search::After(from + MIN_STEP))
            && at <= furthest
        {
            return self.go_in_figure(Destination::Time(at));
        }
        self.go_in_figure(Destination::Time(furthest));
        self.runner.then("simulate on", move |player| {
            player.playback.resume_waits();
            if furthest >= from + MAX_SEARCH || player.playback.is_at_rest() {
                return;
            }
            let goal = Goal::FigureStep(furthest + SEARCH_STRIDE);
            let run = ActiveRun::new(goal, &player.playback.timeline);
            player.runner.set_mode(Mode::Run(Box::new(run)), &mut player.playback);
            player.runner.then("look for the step", move |player| player.search_step_after(from));
        });
    }

    /// Returns the time of the nearest known step. That of a message in flight may not have come yet.
    fn nearest_step(&self, search: Search) -> Option<Time> {
        let timeline = &self.playback.timeline;
        let marks = timeline.press_stretches().flat_map(|it| it.marks).map(|mark| mark.at);
        let world = timeline.history().furthest_state_covering(timeline.world().position());
        let flight = self
            .view
            .last_stage()
            .and_then(|stage| flight_steps::nearest(world, stage, timeline.filter(), search));
        search.nearest(marks.chain(flight))
    }
}
