//! Actions: inputs, and the buttons on applications.

use crate::view::actions::add_app::new_app;
use crate::view::base::entity::Entity;
use crate::world::Input;

use super::Player;
use super::lookahead::Until;
use super::playback::{Mode, Playback};

impl Player {
    /// Gives the world an input, now. In the past that starts a new branch.
    pub(super) fn act(&mut self, input: Input) {
        if let Err(error) = self.world().check(&input) {
            self.notice = Some(error.to_string());
            return;
        }
        self.notice = None;
        self.playback.begin_to_act();
        self.playback.timeline.echo(&input);
        if self.playback.lesson.course.is_some() {
            return self.unfold(Until::Effects, |player| player.playback.give(input));
        }
        self.playback.give(input);
        // Play, so that the effect is visible, unless the user steps.
        if self.view.reduced_motion || self.playback.is_stepping {
            self.playback.rest();
        } else {
            self.playback.play_effects();
        }
    }

    /// Gives the world an input, or shows a notice if it is no longer possible.
    pub(super) fn give_checked(&mut self, input: Input) {
        match self.world().check(&input) {
            Ok(()) => self.playback.give(input),
            Err(why) => self.notice = Some(why.to_string()),
        }
    }

    /// Adds an application and selects it.
    pub(super) fn add_app(&mut self, kind: &str) {
        let spec = new_app(self.world(), kind, self.view.selection.as_ref());
        let Some(spec) = spec else { return };
        let name = spec.name.clone();
        self.act(Input::AddClient(spec));
        if let Some(process) = self.world().process(&name) {
            self.view.selection = Some(Entity::App(process));
        }
    }
}

impl Playback {
    /// Prepares for an action at this moment. The action replaces events that were run ahead and not
    /// shown yet; events that were shown are kept as another branch.
    pub(super) fn begin_to_act(&mut self) {
        // A talk is kept, whatever is tried out beside it.
        let unseen = self.mode == Mode::Highlights && self.timeline.script.is_none();
        self.before_learner_acts(unseen);
        self.remember();
        if self.timeline.history.at_head() && !self.timeline.is_on_script() {
            return;
        }
        if unseen {
            self.rest();
            return self.cut();
        }
        let before = self.timeline.history.current();
        self.timeline.fork();
        self.lesson.forget_later(&self.timeline, before);
    }

    /// Discards the events that were run ahead of this moment.
    pub(super) fn cut(&mut self) {
        self.timeline.cut();
        self.lesson.forget_later(&self.timeline, self.timeline.history.current());
        self.moved();
    }

    /// Gives the world an input and records it.
    pub(super) fn give(&mut self, input: Input) {
        self.timeline.act(input);
        self.moved();
        if let Some(hop) = self.timeline.record() {
            // While looking ahead, it is kept for the film.
            match self.scenes {
                Some(_) => self.add_scene(hop),
                None => self.show_hop(hop),
            }
        }
    }
}
