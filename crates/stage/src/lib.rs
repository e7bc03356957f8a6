//! The stage: `layout` assigns places, `parts` puts the state of a world into them, and `camera` says which
//! part of the picture is in view.

pub mod camera;
pub mod layout;
pub mod parts;
