//! The two runs of a comparison, each drawn by the ordinary stage in half of its room.

use windtunnel_engine::world::World;
use windtunnel_lesson::ShownNames;
use windtunnel_model::{LayoutHints, Motion, Stage};
use windtunnel_stage::camera::Camera;
use windtunnel_stage::parts::countdowns::countdowns;

use crate::player::ViewState;

/// The least width of a picture, in pixels.
const MIN_WIDTH: f64 = 400.0;
/// The least factor to which a picture is shrunk. Below it, its text would be too small.
const MIN_ZOOM: f64 = 0.7;
/// The height of the line above each picture, in pixels.
const HEADING_HEIGHT: f64 = 44.0;

/// The picture of a run at one moment.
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
    let pictures = draw(worlds, view, half, None);
    let fits = |Still { stage, .. }: &Still| {
        Camera::FIT.viewport(stage).zoom * half.width / stage.window.w >= MIN_ZOOM
    };
    if pictures.iter().all(fits) { Some(pictures) } else { None }
}

/// Returns the pictures of both worlds, each laid out by `hints`.
pub(super) fn draw(
    worlds: [&World; 2],
    view: &ViewState,
    hints: LayoutHints,
    shown: Option<&ShownNames>,
) -> [Still; 2] {
    let [original, changed] = view.stills(worlds, hints, shown);
    [Still::new(original, worlds[0]), Still::new(changed, worlds[1])]
}
