//! Mirrors and sources: the flows between streams, and the steps of a failover.

pub mod fence;
pub mod flow;
pub mod promotion;
