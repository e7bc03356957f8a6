//! The chart of a playground, at the moment that the stage shows.

use std::sync::Arc;

use windtunnel_engine::kernel::{Span, Time};
use windtunnel_model::ChartView;

use super::ViewState;
use super::cache::WorldKey;
use crate::player::timeline::Timeline;

/// The virtual time by which the chart moves at once: about half a pixel of a figure.
const STEP: Span = Span::millis(50);
/// The least width of the chart below the controls of a playground, in pixels.
const COLUMN_WIDTH: f64 = 240.0;

#[derive(Debug, PartialEq)]
pub(super) struct ChartKey {
    world: WorldKey,
    now: Time,
    /// The time at the end of its line.
    end: Time,
    width: f64,
    /// False if the value is too slow to look up for every picture of a running clock.
    is_exact: bool,
}

impl ViewState {
    /// Returns the chart of the playground, if it has one.
    pub(super) fn chart(
        &mut self,
        timeline: &Timeline,
        is_playing: bool,
    ) -> Option<Arc<ChartView>> {
        let is_quick = timeline.chart()?.is_quick();
        // The badge and the caption have the new count of harm at once, and the chart must agree.
        let now = timeline.world().now();
        let has_new_harm =
            timeline.world().harms().any(|it| now < it.grew.at + ChartView::INTERVAL);
        let end = if self.hints.is_figure { timeline.furthest_time() } else { now };
        let [now, end] = [now, end].map(|at| Time(at.0 / STEP.0 * STEP.0));
        let key = ChartKey {
            world: WorldKey::exact(timeline),
            now,
            end,
            width: if self.hints.is_figure { self.hints.width } else { COLUMN_WIDTH },
            is_exact: is_quick || has_new_harm || !is_playing,
        };
        self.chart.get(key, timeline, |key, timeline| {
            timeline.chart_view(key.now, key.end, key.width, key.is_exact).map(Arc::new)
        })
    }
}
