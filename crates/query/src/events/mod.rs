//! Single events of the trace: their causes, their notes, and the messages that they are about.

pub mod causes;
pub mod notes;
pub mod told_message;
