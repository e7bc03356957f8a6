//! The vocabulary of this layer: entities, names, colours, classes of traffic, number formats.

pub mod entity;
mod entity_id;
pub mod format;
pub mod names;
pub(crate) mod notes;
pub(crate) mod pace;
pub(crate) mod palette;
pub(crate) mod tints;
pub mod traffic_class;
