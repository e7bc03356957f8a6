//! The parts of the picture that belong to controls and playgrounds.

use std::collections::BTreeSet;
use std::sync::Arc;

use windtunnel_engine::kernel::Time;
use windtunnel_lesson::PressError;
use windtunnel_lesson::controls::{ControlState, Controls, Values};
use windtunnel_model::controls::{ControlsView, PlaygroundView};
use windtunnel_panels::lesson_panel;
use windtunnel_query::apps::last_call::{CallAnswer, last_call};

use super::ViewState;
use super::cache::WorldKey;
use crate::player::playback::Playback;

#[derive(Debug, PartialEq)]
pub(super) struct ControlsKey {
    world: WorldKey,
    controls: Arc<Controls>,
    chosen: Values,
    is_figure: bool,
    /// The time from which calls are the user's, if there is one.
    since: Option<Time>,
}

impl ViewState {
    /// Returns the text of the playground, if one is played.
    pub(super) fn playground(&mut self, playback: &Playback) -> Option<Arc<PlaygroundView>> {
        let playground = playback.playground.as_ref()?;
        let start = playback.timeline.history().start();
        let view = || Arc::new(lesson_panel::playground(playground, start));
        Some(Arc::clone(self.playground.get_or_insert_with(view)))
    }

    /// Returns the controls that are in view, with their states.
    pub(super) fn controls(&mut self, playback: &Playback) -> Option<Arc<ControlsView>> {
        let controls = playback.controls()?;
        let Playback { timeline, presses, .. } = playback;
        // The calls of a setup or of a lesson are not the user's.
        let start = timeline.history().start().now();
        let since = if playback.playground.is_some() { Some(start) } else { presses.last_at() };
        let key = ControlsKey {
            world: WorldKey::exact(timeline),
            controls: Arc::clone(controls),
            chosen: playback.choices().clone(),
            is_figure: self.hints.is_figure,
            since: if self.hints.is_figure { None } else { since },
        };
        let view = self.controls.get(key, timeline.world(), |key, world| {
            let mut states = key.controls.states(world, &key.chosen);
            if key.is_figure {
                let kept = key.controls.in_figure();
                for (index, state) in states.iter_mut().enumerate() {
                    if !kept.contains(&index) {
                        *state = ControlState::Hidden;
                    }
                }
            }
            Arc::new(ControlsView {
                controls: Arc::clone(&key.controls),
                states,
                choices: key.controls.choices(&key.chosen),
                refusal: None,
                is_running: false,
                busy: BTreeSet::new(),
                is_spent: key.is_figure && key.controls.is_spent(world),
                last_call: key.since.and_then(|since| last_call(world, since)),
            })
        });
        // The presses change without an event, so what they say is not cached.
        let has_failed =
            view.last_call.iter().any(|call| matches!(call.answer, CallAnswer::Error(_)));
        // A button's error is not repeated if the panel of the last call shows it already.
        let is_in_last_call = |refusal: &PressError| {
            let control = refusal.control.and_then(|index| controls.all.get(index));
            has_failed && refusal.is_answer && control.is_some_and(|it| it.kind.is_button())
        };
        let refusal = presses.refusal().filter(|refusal| !is_in_last_call(refusal)).cloned();
        let is_running = !presses.running_at_cursor(timeline).is_empty() || presses.has_postponed();
        let mut busy = BTreeSet::new();
        // In the past, a control can be used at any moment, and waits for its turn.
        if self.hints.is_figure && is_running && !timeline.is_in_past() {
            let shown = view.shown().map(|(index, _)| index);
            busy.extend(shown.filter(|index| presses.is_busy(controls, *index, timeline)));
        }
        // The press that uses the experiment up is still a part of it.
        let is_spent = view.is_spent && !is_running;
        Some(Arc::new(ControlsView { refusal, is_running, busy, is_spent, ..(*view).clone() }))
    }
}
