//! What is below the stage in sandbox, lesson, talk and embed: the caption, and the playback bar with its
//! timeline and its menu.

mod bar;
mod caption;
mod menu;
mod timeline;

pub(crate) use bar::PlaybackBar;
pub(crate) use caption::Caption;
