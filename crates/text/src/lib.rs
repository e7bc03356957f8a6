//! Helpers for English text, such as counts, lists and excerpts, and the decoding of files. They know nothing
//! of NATS or of a world, so that every crate can use them.

mod encoding;
mod excerpt;
mod numbers;
mod words;

pub use encoding::decode;
pub use excerpt::{escaped, short};
pub use numbers::{comma, count, grouped, spelled, times};
pub use words::{capitalized, list};
