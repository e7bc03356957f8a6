//! The settings of streams, consumers, buckets and object stores. Each is defined once, as a [`Setting`], and
//! the console, the samples, what-ifs and conditions refer to that constant.
//!
//! A row only describes its setting. The engine validates configurations, and this crate's tests compare each
//! row's default, range and editability with it.

pub mod bucket;
pub mod consumer;
mod flag;
pub mod parts;
mod row;
pub mod store;
pub mod stream;
#[cfg(test)]
mod tests;
mod value;

pub use flag::{CliEdit, Flag};
pub use row::{Editable, Library, Name, Setting};
pub use value::{DefaultValue, ValueType};

/// Returns whether the numbers in this field of a stream's or consumer's configuration are nanoseconds.
pub fn is_duration(field: &str) -> bool {
    let mut settings = stream::ALL.iter().chain(consumer::ALL);
    settings.any(|setting| setting.field == field && setting.value_type == ValueType::Duration)
}
