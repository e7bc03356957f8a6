//! Controls and playgrounds. A playground is the sandbox with a block of controls and a clock that runs at a
//! constant rate; a step of a lesson can have controls too.

use std::sync::Arc;

use windtunnel_lesson::controls::{Controls, Values};
use windtunnel_lesson::{Lesson, Playthrough, ShownNames};
use windtunnel_model::Pace;
use windtunnel_query::pending::Pending;

use super::Player;
use super::author_captions::ShownCaption;
use super::input::Action;
use super::modes::Mode;
use super::playback::Playback;
use super::shown;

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
    pub(super) fn controls(&self) -> Option<&Arc<Controls>> {
        if let Some(playground) = &self.playground {
            return playground.playground_controls();
        }
        let play = self.lesson.playthrough()?;
        let (last_seen, _) = play.items().pop()?;
        play.lesson().steps.get(play.step())?.controls_until(last_seen)
    }

    /// Returns the names to which the lesson's step or the controls limit the stage.
    pub(super) fn shown_names(&self) -> Option<&ShownNames> {
        let step = self.lesson.playthrough().and_then(|play| play.lesson().steps.get(play.step()));
        let of_step = step.and_then(|step| step.show.streams.as_ref());
        of_step.or_else(|| self.controls()?.shown_names(&self.choices))
    }

    /// Returns what is pending, without what the stage hides.
    pub(super) fn without_hidden(&self, mut pending: Vec<Pending>) -> Vec<Pending> {
        let world = self.world();
        shown::remove_hidden(&shown::entities(self.shown_names(), world), world, &mut pending);
        pending
    }

    /// Takes over those of these choices that the controls offer.
    pub(super) fn set_choices(&mut self, chosen: &Values) {
        self.choices = match self.controls() {
            Some(controls) if !chosen.is_empty() => controls.choices(chosen),
            _ => Values::new(),
        };
    }
}

/// The author's captions.
impl Playback {
    /// Lets their conditions count from this moment, at which the user acts.
    pub(super) fn note_press(&mut self) {
        if self.playground().is_some_and(|it| it.captions().is_some()) {
            self.author_captions.count_from_now(&self.timeline);
        }
    }

    /// Checks the conditions of the author's captions, if that is due. `is_moving` is true if time passes.
    pub(super) fn update_author_caption(&mut self, is_moving: bool) {
        if let Some(captions) = self.playground.as_ref().and_then(|it| it.captions()) {
            let screen_ms = self.feedback.screen_ms();
            self.author_captions.update(captions, &self.timeline, screen_ms, is_moving);
        }
    }

    /// Returns the author's caption, unless something comes first that its conditions do not mention: a
    /// failed press, or new harm.
    pub(super) fn author_caption(&self) -> Option<&ShownCaption> {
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

impl Player {
    /// Configures the player for a playground, which begins in real time.
    pub(super) fn set_playground(&mut self, playground: Arc<Lesson>) {
        self.view.set_draw_options(playground.draw);
        if let Some(controls) = playground.playground_controls() {
            self.view.offered = controls.main_inputs(self.playback.timeline.history().start());
        }
        self.playback.timeline.set_chart(playground.chart().cloned());
        self.playback.playground = Some(playground);
        self.playback.preferences.pace = Pace::Clock { factor: 1.0 };
    }

    /// Takes over the playground of another player, with the choices that the user has made there.
    pub(crate) fn take_playground_of(&mut self, other: &Self) {
        if let Some(playground) = other.playback.playground() {
            self.set_playground(Arc::clone(playground));
            self.playback.set_choices(&other.playback.choices);
        }
    }

    /// Moves a slider that decides what is shown.
    pub(super) fn choose(&mut self, name: String, value: String) {
        let mut chosen = self.playback.choices.clone();
        chosen.insert(name, value);
        let shown_before = self.playback.shown_names().cloned();
        self.playback.set_choices(&chosen);
        // The caption of the last press would be about a flow that is no longer in the picture.
        if self.playback.shown_names() != shown_before.as_ref() {
            self.playback.note_press();
        }
    }

    /// Starts the clock of a playground that has traffic or a countdown, unless the user has gone back in
    /// it or prefers less motion.
    pub(super) fn resume_playground(&mut self) {
        if self.playback.playground().is_some() && self.playback.policy().is_animated {
            self.play_unless_at_rest();
        }
    }

    /// Plays if the cursor is at the end of its branch, and more is to come.
    pub(super) fn play_unless_at_rest(&mut self) {
        if self.playback.timeline.at_head() && !self.playback.is_at_rest() {
            self.play();
        }
    }

    /// Uses the control with this index. If a value is wrong, nothing changes, and the control says why.
    pub(super) fn use_control(&mut self, index: usize, values: &Values) {
        let Some(controls) = self.playback.controls() else { return };
        match controls.press(index, values, self.playback.timeline.console(), self.world()) {
            Err(refusal) => {
                let world = self.playback.timeline.world();
                self.playback.presses.refuse(refusal, world);
                self.playback.recorder.note_refusal(world);
                if let Mode::Clock(clock) = &mut self.runner.mode {
                    clock.hold_answer();
                }
            }
            Ok(press) => {
                self.playback.preferences.is_by_hop = false;
                self.notice = None;
                self.keep_setting(index, values);
                self.act(Action::Press(press));
            }
        }
    }
}
