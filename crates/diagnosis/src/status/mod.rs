//! Describes the status of messages: why a message is still stored or was removed, what each reader has done
//! with it, and the counts for a whole stream.

mod at_consumer;
mod at_copy;
mod copied_removals;
mod reader;
mod storage;
mod tally;

pub use crate::cause::removal::describe_removal;
pub use crate::cause::status::describe_max_deliver;
pub use crate::cause::tally::{ReaderStatus, Tally};
pub use at_consumer::{DELETED_BEFORE_ACK, is_done_late, is_left_behind};
pub use copied_removals::describe_removals_at_origin;
pub use reader::status;
pub(crate) use storage::is_deleted_object;
pub use storage::{describe_storage, describe_stream};
pub use tally::tally;
