//! The two settled outcomes of a comparison, each drawn by the ordinary stage in half of its room.

use windtunnel_engine::world::World;
use windtunnel_view::LayoutHints;
use windtunnel_view::model::{Motion, Stage};
use windtunnel_view::stage::camera::Camera;
use windtunnel_view::stage::parts::countdowns::countdowns;

use crate::player::ViewState;

/// The least width of a picture, in pixels.
const MIN_WIDTH: f64 = 400.0;
/// The least factor to which a picture is shrunk. Below it, its text would be too small.
const MIN_ZOOM: f64 = 0.7;
/// The height of the line above each picture, in pixels.
const HEADING_HEIGHT: f64 = 44.0;

/// The picture of a settled run.
#[derive(Debug, PartialEq)]
pub struct Still {
    /// Its topology.
    pub stage: Stage,
    /// The countdowns above that, which also label the marks of messages that wait for an ack.
    pub motion: Motion,
}

impl Still {
    fn new(stage: Stage, world: &World) -> Self {
        let reduced_motion = true;
        let countdowns = countdowns(world.now(), &stage, reduced_motion);
        Self { stage, motion: Motion { countdowns, ..Motion::default() } }
    }
}

/// Returns the pictures of both worlds; none if they do not fit beside each other on this view's stage.
pub(super) fn pictures(worlds: [&World; 2], view: &ViewState) -> Option<[Still; 2]> {
    let whole = view.hints();
    let half =
        LayoutHints { width: whole.width / 2.0, height: whole.height - HEADING_HEIGHT, ..whole };
    if half.width < MIN_WIDTH || half.height < HEADING_HEIGHT {
        return None;
    }
    let [original, changed] = view.stills(worlds, half);
    let fits = |picture: &Stage| {
        Camera::FIT.viewport(picture).zoom * half.width / picture.window.w >= MIN_ZOOM
    };
    if !fits(&original) || !fits(&changed) {
        return None;
    }
    Some([Still::new(original, worlds[0]), Still::new(changed, worlds[1])])
}
