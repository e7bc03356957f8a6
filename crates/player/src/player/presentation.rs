//! A presentation: two keys lead through a lesson, slide by slide, or through a recorded run, part by part.
//!
//! Wherever a lesson waits, it has one or more slides ([`LessonView::slides`]). The keys go through these
//! first, and only then move the lesson.

use windtunnel_model::lesson::{LessonItem, LessonView, NextStep, Slide};

use super::Player;
use super::command::{Direction, LessonCommand};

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
pub(super) enum WantedSlide {
    Index(usize),
    Last,
}

impl Player {
    /// Returns whether a presentation can go on in a direction. If not, the key belongs to what surrounds the
    /// presentation.
    pub fn has_presentation_step(&self, direction: Direction) -> bool {
        if !self.playback.lesson.is_active() {
            return self.has_recorded_part(direction);
        }
        let Some(stop) = self.current_stop() else { return true };
        match direction {
            Direction::Next => !stop.is_end || stop.index + 1 < stop.slides.len(),
            Direction::Previous => !stop.is_first_step || stop.index > 0 || stop.has_answer,
        }
    }

    /// Goes on or back by one slide.
    pub(super) fn move_presentation(&mut self, direction: Direction) {
        match (direction, self.current_stop()) {
            (Direction::Next, Some(stop)) if stop.index + 1 < stop.slides.len() => {
                self.slide = WantedSlide::Index(stop.index + 1);
            }
            (Direction::Next, _) => self.next_part(),
            (Direction::Previous, Some(stop)) if stop.index > 0 => {
                self.slide = WantedSlide::Index(stop.index - 1)
            }
            (Direction::Previous, Some(stop)) if stop.is_first_step && !stop.has_answer => {}
            (Direction::Previous, _) => self.go_to_previous_stop(),
        }
    }

    /// Shows the last slide of the place where the lesson waits, as after arriving from behind.
    pub(super) const fn show_last_slide(&mut self) {
        self.slide = WantedSlide::Last;
    }

    /// Returns the slide for this view of the lesson. A question stays while its outcome is played.
    pub(super) fn shown_slide(&self, lesson: &LessonView) -> Option<Slide> {
        match self.stop(lesson) {
            Some(stop) => stop.slides.get(stop.index).copied(),
            None if lesson.is_free => None,
            None => lesson.unanswered_question().map(Slide::Item),
        }
    }

    /// Opens the question of this step again, if it has been played, or else goes to the step before.
    fn go_to_previous_stop(&mut self) {
        let was_in_lesson = self.playback.is_in_lesson();
        let lesson = self.playback.lesson.view(&self.playback.timeline);
        if was_in_lesson && lesson.is_some_and(|lesson| has_played_question(&lesson)) {
            self.dispatch_lesson(LessonCommand::Again);
        } else {
            self.previous_part();
        }
        if was_in_lesson {
            self.show_last_slide();
        }
    }

    fn current_stop(&self) -> Option<Stop> {
        let lesson = self.playback.lesson.view(&self.playback.timeline)?;
        self.stop(&lesson)
    }

    /// Returns the place of the presentation; none while something plays, or the presenter is elsewhere in
    /// history.
    fn stop(&self, lesson: &LessonView) -> Option<Stop> {
        let ends_part = self.playback.timeline.moments().ends_part(self.world().position());
        if lesson.is_free
            || lesson.next == NextStep::Engine
            || !ends_part
            || self.runner.is_playing()
        {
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

    /// Returns whether a recorded run has a further part. A playground has none.
    fn has_recorded_part(&self, direction: Direction) -> bool {
        let timeline = &self.playback.timeline;
        if !timeline.is_on_presentation() {
            return timeline.is_off_presentation();
        }
        match direction {
            Direction::Next => !timeline.at_head(),
            Direction::Previous => self.world().position() > 0,
        }
    }
}

/// Returns whether the step has a question that no longer waits for a choice.
fn has_played_question(lesson: &LessonView) -> bool {
    lesson.items.iter().any(|item| match item {
        LessonItem::Ask(ask) => ask.declined || ask.choices.iter().any(|choice| choice.chosen),
        _ => false,
    })
}
