//! A playground as a figure in an article. The text around it must not move, so its height is fixed at the
//! start. It has no panels, so its caption also says why a press has failed.

use windtunnel_captions::Topic;
use windtunnel_diagnosis::Ending;
use windtunnel_model::{Caption, CaptionSpan, LayoutHints};
use windtunnel_query::diagnosis;
use windtunnel_stage::layout::{Slots, Unfolding};
use windtunnel_stage::parts::{self, Attention};

use super::ViewState;
use crate::player::narration::shown;
use crate::player::playback::Playback;

/// The widths at which the height of a figure changes, in pixels. A static page has a still for each.
pub const FIGURE_WIDTHS: [f64; 6] = [300.0, 358.0, 460.0, 560.0, 640.0, 760.0];

/// The most characters for which the caption of a figure has room.
const MAX_CAPTION_CHARS: usize = 165;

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
            slots.draw = playback.playground().map(|it| it.draw).unwrap_or_default();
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

/// Adds the reason for a failed press to a caption that gives none, if there is room for it.
pub(super) fn add_reason(caption: &mut Caption, playback: &Playback) {
    if let Some(reason) = missing_reason(caption, playback)
        && caption.text().chars().count() + reason.chars().count() < MAX_CAPTION_CHARS
    {
        caption.spans.push(CaptionSpan::Text(format!(" {reason}")));
    }
}

fn missing_reason(caption: &Caption, playback: &Playback) -> Option<String> {
    let failure = playback.failed_press()?;
    let Some(moment) = playback.current_moment().filter(|it| failure.is_told_by(it)) else {
        let error = failure.error.as_ref()?;
        return failure.stranded_app.is_none().then(|| format!("Error: {error}"));
    };
    if !matches!(moment.topic()?, Topic::NoResponders | Topic::PublishTimesOut) {
        return None;
    }
    let facts = playback.timeline.facts();
    Some(
        diagnosis::diagnose_event(playback.world(), facts, caption.event?, Ending::Failed)?
            .plain_text(),
    )
}
