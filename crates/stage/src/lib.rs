//! The stage: `layout` assigns places, `parts` puts the state of a world into them, and `camera` says which
//! part of the picture is in view.
//!
//! The result is plain data of the view model. This crate must never know SVG, the captions, the menus or the
//! player: it is given a world, a size and the things that have the user's attention.

pub mod camera;
pub mod layout;
pub mod parts;
#[cfg(test)]
mod tests;
