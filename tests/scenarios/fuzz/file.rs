//! Uses a stranger's file like the page does: reviews it, and then plays it as a figure, or asks a what-if.

use std::sync::Arc;

use windtunnel_engine::kernel::Rng;
use windtunnel_lesson::Lesson;
use windtunnel_lesson::controls::Values;
use windtunnel_lesson::third_party::{Audience, Review, ReviewVerdict};
use windtunnel_model::{LayoutHints, ViewModel};
use windtunnel_panels::explain::Pointer;
use windtunnel_player::RandomUse;
use windtunnel_player::{LessonStart, Player, PlayerCommand, SessionSource};

use super::look::{draw, open_source, view_after};
use super::work::bounded;

/// The width of a figure, in pixels.
const WIDTH: f64 = 640.0;
/// The screen time of a tick, in milliseconds.
const TICK_MS: f64 = 100.0;
/// The number of ticks for which a reader watches: enough for a call and its answer.
const WATCHED_TICKS: usize = 6;
/// The highest number of controls that are used.
const MAX_PRESSES: usize = 3;

/// Reviews a text slice by slice.
pub(super) fn review(text: &str, audience: Audience) -> ReviewVerdict {
    let mut review = bounded("beginning the review", || Review::new(text, audience));
    while bounded("a slice of the review", || review.advance()) {}
    bounded("the verdict", || review.finish())
}

/// Returns the source that opens a lesson or playground at its beginning.
pub(super) const fn beginning_of(lesson: Arc<Lesson>) -> SessionSource {
    SessionSource::Lesson(lesson, LessonStart::Step(0))
}

/// A figure whose clock has started without a press, as with `start=auto`.
pub(super) struct Figure {
    player: Player,
}

impl Figure {
    /// Opens a playground as a figure, unless it is refused.
    pub(super) fn open(playground: Arc<Lesson>) -> Option<Self> {
        let mut player = open_source(beginning_of(playground))?.player;
        let height = bounded("the height", || player.figure_height(WIDTH));
        let hints = LayoutHints { width: WIDTH, height, is_figure: true, ..LayoutHints::default() };
        view_after(&mut player, PlayerCommand::SetHints(hints));
        let mut figure = Self { player };
        figure.watch_after(PlayerCommand::Resume);
        Some(figure)
    }

    /// Uses some controls, at random with the seed `choice`, then the timeline and the tooltips.
    pub(super) fn explore(&mut self, choice: usize) {
        let mut rng = Rng::new(choice as u64);
        for _ in 0..MAX_PRESSES {
            let Some(view) = self.player.view_model().controls else { return };
            let Some(chosen) = RandomUse::pick(&view, &mut rng) else { break };
            for command in chosen.commands(&view) {
                match command {
                    PlayerCommand::UseControl { index, values } => _ = self.press(index, values),
                    choice => _ = view_after(&mut self.player, choice),
                }
            }
        }
        for command in [
            PlayerCommand::StepBack,
            PlayerCommand::SeekFraction(0.5),
            PlayerCommand::StepForward,
            PlayerCommand::Ask(Pointer::Next),
            PlayerCommand::Ask(Pointer::Down),
            PlayerCommand::Ask(Pointer::Previous),
            PlayerCommand::Toggle,
        ] {
            view_after(&mut self.player, command);
            bounded("a tick", || self.player.tick(TICK_MS));
        }
    }

    /// Uses a control, and returns what the figure shows a little later.
    pub(super) fn press(&mut self, index: usize, values: Values) -> ViewModel {
        self.watch_after(PlayerCommand::UseControl { index, values })
    }

    fn watch_after(&mut self, command: PlayerCommand) -> ViewModel {
        view_after(&mut self.player, command);
        for _ in 0..WATCHED_TICKS {
            bounded("a tick", || self.player.tick(TICK_MS));
        }
        let model = bounded("the view", || self.player.view_model());
        draw(&model);
        model
    }
}
