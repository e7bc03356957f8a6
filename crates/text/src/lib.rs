//! Helpers for English text, such as counts, lists and excerpts. They know nothing of NATS or of a world, so
//! that every crate can use them.

mod excerpt;
mod numbers;
mod words;

pub use excerpt::{escaped, short};
pub use numbers::{comma, count, grouped, spelled, times};
pub use words::{capitalized, list};
