//! The small pictures of the start page's topics. Each is a moment of a figure from the topic's chapter,
//! drawn by the stage.

use std::sync::Arc;

use anyhow::{Context, Result};
use maud::{Html, html};
use windtunnel_lesson::Lesson;
use windtunnel_lesson::playground::FIGURE_FOLDER;
use windtunnel_model::LayoutHints;
use windtunnel_player::{Player, PlayerCommand};

use crate::catalog::Catalog;
use crate::picture::{drawing, still};

/// The size for which a picture is laid out, in pixels.
const WIDTH: f64 = 360.0;
const HEIGHT: f64 = 300.0;
/// The length of a frame in which a figure is played, in milliseconds.
const FRAME_MS: f64 = 100.0;

/// The moment that stands for a topic.
struct Moment {
    topic: &'static str,
    /// The name of the figure's file, without its extension.
    figure: &'static str,
    /// The number of frames for which it has played.
    frames: u32,
}

const MOMENTS: [Moment; 9] = [
    Moment { topic: "streams", figure: "streams-bookmarks", frames: 0 },
    Moment { topic: "retention", figure: "retention-backlog", frames: 45 },
    Moment { topic: "key-value", figure: "key-value-watch", frames: 0 },
    Moment { topic: "objects", figure: "objects-room", frames: 0 },
    Moment { topic: "work-queue", figure: "work-queue-crash", frames: 40 },
    Moment { topic: "mirror", figure: "mirror-link", frames: 0 },
    Moment { topic: "sources", figure: "sources-order", frames: 0 },
    Moment { topic: "replicas", figure: "replicas-backup", frames: 0 },
    Moment { topic: "regions", figure: "regions-orders", frames: 0 },
];

/// Returns the picture for the topic with this name.
///
/// # Errors
/// The topic has no moment here, or its figure does not exist.
pub(crate) fn picture(topic: &str, catalog: &Catalog) -> Result<Html> {
    let moment = MOMENTS.iter().find(|it| it.topic == topic);
    let moment = moment.with_context(|| format!("add {topic} to MOMENTS"))?;
    let figure = catalog.figure(&format!("{FIGURE_FOLDER}{}.md", moment.figure))?;
    let mut figure = Lesson::clone(figure);
    // So small a picture has no room for the words on cards.
    figure.draw.tokens = true;
    let mut player = Player::for_lesson(Arc::new(figure))?;
    let hints = LayoutHints { width: WIDTH, height: HEIGHT, is_figure: true, ..Default::default() };
    player.dispatch(PlayerCommand::SetHints(hints));
    if moment.frames > 0 {
        player.dispatch(PlayerCommand::Resume);
    }
    for _ in 0..moment.frames {
        player.tick(FRAME_MS);
    }
    let picture = drawing(&still(player.view_model()));
    Ok(
        html! { div .topic__picture.needs-styles aria-hidden="true" translate="no" hidden { (picture) } },
    )
}
