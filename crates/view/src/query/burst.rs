//! Bursts: many messages for one call, which are shown as they are stored, and told as one moment.

use crate::model::Busy;
use windtunnel_engine::world::World;

/// A burst under way.
pub(crate) struct Burst;

impl Burst {
    pub(crate) fn find(_: &World) -> Option<Self> {
        None
    }

    pub(crate) fn progress(&self) -> Busy {
        Busy { what: String::new(), done: None }
    }
}
