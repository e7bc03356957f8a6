//! Everyday names for messages: an order, a task, a change of a key, a chunk of an object.

use windtunnel_engine::world::bucket::SubjectKind;

/// The everyday name of a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Noun {
    Order,
    Task,
    Change,
    Description,
    Chunk,
    Message,
}

impl Noun {
    /// Returns the name of a message with this subject.
    pub(super) fn from_subject(subject: &str) -> Self {
        let known = |token| match token {
            "orders" | "order" => Some(Self::Order),
            "tasks" | "task" => Some(Self::Task),
            // `orders.paid` is news of an order, and not another order.
            "paid" | "refund" => Some(Self::Message),
            _ => None,
        };
        match SubjectKind::parse(subject) {
            Some(SubjectKind::Key { .. }) => Self::Change,
            Some(SubjectKind::Meta { .. }) => Self::Description,
            Some(SubjectKind::Chunk { .. }) => Self::Chunk,
            None => subject.rsplit('.').find_map(known).unwrap_or(Self::Message),
        }
    }
}

/// Returns the word for a message with this subject: "order", "change", "chunk".
pub fn noun(subject: &str) -> &'static str {
    match Noun::from_subject(subject) {
        Noun::Order => "order",
        Noun::Task => "task",
        Noun::Change => "change",
        Noun::Description => "description",
        Noun::Chunk => "chunk",
        Noun::Message => "message",
    }
}

/// Returns whether a message with this subject is a chunk of an object.
pub(super) fn is_chunk(subject: &str) -> bool {
    matches!(SubjectKind::parse(subject), Some(SubjectKind::Chunk { .. }))
}

/// Returns the name of a message with its number: "task 3", "revision 3", "message 3".
pub(super) fn numbered(subject: &str, seq: u64) -> String {
    match Noun::from_subject(subject) {
        Noun::Task => format!("task {seq}"),
        Noun::Change => format!("revision {seq}"),
        _ => format!("message {seq}"),
    }
}
