//! A playground as a figure in an article. The text around it must not move, so its height is fixed at the
//! start.

use windtunnel_model::LayoutHints;
use windtunnel_stage::layout::{Slots, Unfolding};
use windtunnel_stage::parts::{self, Attention};

use super::ViewState;
use crate::player::narration::shown;
use crate::player::playback::Playback;

/// The widths at which the height of a figure changes, in pixels. A static page has a still for each.
pub const FIGURE_WIDTHS: [f64; 6] = [300.0, 358.0, 460.0, 560.0, 640.0, 760.0];

impl ViewState {
    /// Returns the height of the stage in a figure of this width, in whole pixels. It depends only on the
    /// starting world, which is drawn once for each flow that the reader can choose.
    pub(crate) fn figure_height(&self, width: f64, playback: &Playback) -> f64 {
        let width =
            FIGURE_WIDTHS.into_iter().rfind(|step| *step <= width).unwrap_or(FIGURE_WIDTHS[0]);
        let world = playback.timeline.history().start();
        let hints = LayoutHints { width, is_figure: true, ..LayoutHints::default() };
        let views = playback.controls().map_or_else(|| vec![None], |it| it.figure_views());
        let height = |names| {
            let mut slots = Slots::default();
            slots.draw = playback.playground().map(|it| it.draw.clone()).unwrap_or_default();
            if slots.draw.servers {
                slots.unfolding = Unfolding::Always;
            }
            let shown = shown::entities(names, world);
            let attention =
                Attention { shown: &shown, offered: &self.offered, ..Attention::default() };
            parts::build(world, &mut slots, hints, attention);
            slots.figure_height(width)
        };
        views.into_iter().map(height).fold(0.0, f64::max)
    }
}
