//! A presentation: two keys lead through a lesson, slide by slide, or through a recorded run, part by part.
//!
//! Wherever a lesson waits, it has one or more slides ([`LessonView::slides`]). The keys go through these
//! first, and only then move the lesson. The [`Presentation`] owns the slide that is shown, and never moves
//! the lesson or the cursor itself.

pub(super) mod improvising;

use windtunnel_model::lesson::{LessonItem, LessonView, NextStep, Slide};

use crate::player::command::Direction;
use crate::player::playback::Playback;
use crate::player::runner::Runner;
use crate::player::timeline::Timeline;

/// The place of a presentation in a lesson that waits.
struct Stop {
    slides: Vec<Slide>,
    /// The index of the slide that is shown.
    index: usize,
    is_first_step: bool,
    is_end: bool,
    /// True if the step has a question whose outcome has been played.
    has_answer: bool,
}

/// The slide that a presentation shows where its lesson waits.
#[derive(Debug, Clone, Copy)]
enum WantedSlide {
    Index(usize),
    Last,
}

/// The place of a presentation among the slides of its lesson.
#[derive(Debug)]
pub(super) struct Presentation {
    slide: WantedSlide,
}

impl Default for Presentation {
    fn default() -> Self {
        Self { slide: WantedSlide::Index(0) }
    }
}

impl Presentation {
    /// Returns whether a presentation can go on in a direction.
    pub(super) fn has_step(
        &self,
        direction: Direction,
        playback: &Playback,
        runner: &Runner,
    ) -> bool {
        if !playback.lesson.is_active() {
            return has_recorded_part(direction, &playback.timeline);
        }
        let Some(stop) = self.current_stop(playback, runner) else { return true };
        match direction {
            Direction::Next => !stop.is_end || stop.index + 1 < stop.slides.len(),
            Direction::Previous => !stop.is_first_step || stop.index > 0 || stop.has_answer,
        }
    }

    /// Goes on or back by one slide. Returns false if the lesson or the recorded run has to move instead.
    pub(super) fn turn_slide(
        &mut self,
        direction: Direction,
        playback: &Playback,
        runner: &Runner,
    ) -> bool {
        match (direction, self.current_stop(playback, runner)) {
            (Direction::Next, Some(stop)) if stop.index + 1 < stop.slides.len() => {
                self.slide = WantedSlide::Index(stop.index + 1);
            }
            (Direction::Previous, Some(stop)) if stop.index > 0 => {
                self.slide = WantedSlide::Index(stop.index - 1)
            }
            (Direction::Previous, Some(stop)) if stop.is_first_step && !stop.has_answer => {}
            _ => return false,
        }
        true
    }

    /// Shows the first slide of the place where the lesson waits next.
    pub(super) const fn show_first_slide(&mut self) {
        self.slide = WantedSlide::Index(0);
    }

    /// Shows the last slide of the place where the lesson waits, as after arriving from behind.
    pub(super) const fn show_last_slide(&mut self) {
        self.slide = WantedSlide::Last;
    }

    /// Returns the slide for this view of the lesson. A question stays while its outcome is played.
    pub(super) fn shown_slide(
        &self,
        lesson: &LessonView,
        playback: &Playback,
        runner: &Runner,
    ) -> Option<Slide> {
        match self.stop(lesson, playback, runner) {
            Some(stop) => stop.slides.get(stop.index).copied(),
            None if lesson.is_free => None,
            None => lesson.unanswered_question().map(Slide::Item),
        }
    }

    fn current_stop(&self, playback: &Playback, runner: &Runner) -> Option<Stop> {
        let lesson = playback.lesson.view(&playback.timeline)?;
        self.stop(&lesson, playback, runner)
    }

    /// Returns the place of the presentation; none while something plays, or the presenter is elsewhere in
    /// history.
    fn stop(&self, lesson: &LessonView, playback: &Playback, runner: &Runner) -> Option<Stop> {
        let ends_part = playback.timeline.moments().ends_part(playback.world().position());
        if lesson.is_free || lesson.next == NextStep::Engine || !ends_part || runner.is_playing() {
            return None;
        }
        let slides = lesson.slides();
        Some(Stop {
            index: match self.slide {
                WantedSlide::Index(index) if index < slides.len() => index,
                _ => slides.len() - 1,
            },
            slides,
            is_first_step: lesson.step == 0,
            is_end: lesson.next == NextStep::End,
            has_answer: has_played_question(lesson),
        })
    }
}

/// Returns whether the step has a question that no longer waits for a choice.
pub(super) fn has_played_question(lesson: &LessonView) -> bool {
    lesson.items.iter().any(|item| match item {
        LessonItem::Ask(ask) => ask.declined || ask.choices.iter().any(|choice| choice.chosen),
        _ => false,
    })
}

/// Returns whether a recorded run has a further part. A playground has none.
fn has_recorded_part(direction: Direction, timeline: &Timeline) -> bool {
    if !timeline.is_on_presentation() {
        return timeline.is_off_presentation();
    }
    match direction {
        Direction::Next => !timeline.at_head(),
        Direction::Previous => timeline.world().position() > 0,
    }
}
