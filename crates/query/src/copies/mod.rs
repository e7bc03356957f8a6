//! Mirrors and sources: the feeds between streams, and the steps of a failover.

pub mod feed;
pub mod fence;
pub mod lag;
pub mod promotion;
