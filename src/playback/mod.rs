//! The caption and the playback bar, which are below the stage in playground, lesson, presentation and embed.

mod bar;
mod caption;
mod menu;
mod timeline;

pub(crate) use bar::PlaybackBar;
pub(crate) use caption::{Caption, SkipButton};
pub(crate) use timeline::Timeline;
