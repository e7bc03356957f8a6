//! The things that stay in the picture when the stage does not show the whole world.

pub mod acted_on;
pub mod flows;
pub mod in_use;
pub mod shown;
