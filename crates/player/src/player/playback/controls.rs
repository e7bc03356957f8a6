//! The controls that are in view, the user's choices among them, and the author's captions. A playground is
//! a world with a block of controls; a step of a lesson can have controls too.

use std::sync::Arc;

use windtunnel_lesson::controls::{ControlState, Controls, Values};
use windtunnel_lesson::{Lesson, Playthrough, ShownNames};
use windtunnel_query::pending::Pending;

use super::Playback;
use crate::player::narration::shown;
use crate::player::playground::author_captions::ShownCaption;

impl Playback {
    /// Returns the playground that is being played, if any.
    pub const fn playground(&self) -> Option<&Arc<Lesson>> {
        self.playground.as_ref()
    }

    /// Returns the lesson or playground that is being played, if there is one.
    pub fn lesson_or_playground(&self) -> Option<&Arc<Lesson>> {
        self.playthrough().map(Playthrough::lesson).or(self.playground())
    }

    /// Returns the controls that are in view.
    pub(crate) fn controls(&self) -> Option<&Arc<Controls>> {
        if let Some(playground) = &self.playground {
            return playground.playground_controls();
        }
        let play = self.lesson.playthrough()?;
        let (last_seen, _) = play.items().pop()?;
        play.lesson().steps.get(play.step())?.controls_until(last_seen)
    }

    /// Returns the names to which the lesson's step or the controls limit the stage.
    pub(crate) fn shown_names(&self) -> Option<&ShownNames> {
        let step = self.lesson.playthrough().and_then(|play| play.lesson().steps.get(play.step()));
        let of_step = step.and_then(|step| step.show.streams.as_ref());
        of_step.or_else(|| self.controls()?.shown_names(&self.choices))
    }

    /// Returns `pending` without the entries about streams and apps that the stage hides.
    pub(crate) fn without_hidden(&self, mut pending: Vec<Pending>) -> Vec<Pending> {
        let world = self.world();
        shown::remove_hidden(&shown::entities(self.shown_names(), world), world, &mut pending);
        pending
    }

    /// Moves a slider that decides what is shown.
    pub(crate) fn choose(&mut self, name: String, value: String) {
        let mut chosen = self.choices.clone();
        chosen.insert(name, value);
        let shown_before = self.shown_names().cloned();
        self.set_choices(&chosen);
        // The caption of the last press would be about a flow that is no longer in the picture.
        if self.shown_names() != shown_before.as_ref() {
            self.note_press();
        }
    }

    /// Returns the state of the control with this index, if it is a switch that is shown.
    pub(crate) fn switch_state(&self, index: usize) -> Option<ControlState> {
        let states = self.controls()?.states(self.world(), &self.choices);
        states.into_iter().nth(index).filter(|state| matches!(state, ControlState::Switch(_)))
    }

    /// Sets `choices` from `chosen`, keeping only the sliders on which other controls depend. If `chosen` is
    /// empty or no controls are in view, clears `choices`.
    pub(crate) fn set_choices(&mut self, chosen: &Values) {
        self.choices = match self.controls() {
            Some(controls) if !chosen.is_empty() => controls.choices(chosen),
            _ => Values::new(),
        };
    }
}

/// The author's captions.
impl Playback {
    /// Notes that the user acts now, so that the conditions of the author's captions count from this moment.
    pub(crate) fn note_press(&mut self) {
        if self.playground().is_some_and(|it| it.captions().is_some()) {
            self.author_captions.count_from_now(&self.timeline);
        }
    }

    /// Checks the conditions of the author's captions, if that is due. `is_moving` is true if time passes.
    pub(crate) fn update_author_caption(&mut self, is_moving: bool) {
        if let Some(captions) = self.playground.as_ref().and_then(|it| it.captions()) {
            let screen_ms = self.feedback.screen_ms();
            self.author_captions.update(captions, &self.timeline, screen_ms, is_moving);
        }
    }

    /// Returns the author's caption, or `None` if the automatic caption should be shown.
    ///
    /// A failed press or new harm takes precedence, unless the conditions of the author's caption mention it.
    /// For example, a caption that does not ask for the count of lost messages cannot hide a new loss.
    pub(crate) fn author_caption(&self) -> Option<&ShownCaption> {
        let shown = self.author_captions.shown.as_ref()?;
        if self.policy().tells_hops() || self.timeline.is_following() {
            return None;
        }
        if let Some(failure) = self.failed_press()
            && (failure.error.is_none() || !shown.explains_failure)
        {
            return None;
        }
        let written = self.playground()?.captions()?.all.get(shown.index)?;
        if !self.author_captions.is_past_all_harm(self.world())
            && let Some(harm) = self.harm_news()
            && !harm.counts.iter().all(|count| written.mentions(*count))
        {
            return None;
        }
        Some(shown)
    }

    /// Returns the line of the author's caption that is shown; none if the caption is an automatic one.
    pub fn author_caption_line(&self) -> Option<u32> {
        let captions = self.playground()?.captions()?;
        Some(captions.all.get(self.author_caption()?.index)?.line)
    }
}
