//! A builder for sentences of words, names and code.

use windtunnel_engine::kernel::{EventId, ProcId};
use windtunnel_engine::server::META;
use windtunnel_engine::world::ClusterId;
use windtunnel_engine::world::results::{GroupOwner, Past};
use windtunnel_query::Entity;
use windtunnel_query::names::{process_entity, process_name};
use windtunnel_text::short;

use super::{Caption, CaptionSpan};
use crate::traffic_class::Class;

/// The most characters that are added at once. Only a quoted payload or name is that long.
const MAX_PIECE_CHARS: usize = 1_000;

/// Returns the owner of a generated inbox, whose name means nothing to people; none for other subjects.
pub fn inbox_owner(subject: &str) -> Option<&'static str> {
    if subject.starts_with("_INBOX.") || subject.starts_with("_R_.") {
        Some("a client")
    } else if subject.starts_with("$JSC.R.") {
        Some("a server")
    } else if subject.starts_with("$JS.M.") {
        Some("a mirror")
    } else if subject.starts_with("$JS.S.") {
        Some("a stream with sources")
    } else {
        None
    }
}

/// A sentence being built.
#[derive(Debug, Clone, Default)]
pub struct CaptionBuilder {
    caption: Caption,
}

impl CaptionBuilder {
    /// Creates an empty sentence about an event.
    pub fn about(event: EventId) -> Self {
        Self { caption: Caption { event: Some(event), ..Caption::default() } }
    }

    /// Adds words.
    #[must_use]
    pub fn text(mut self, text: &str) -> Self {
        let text = short(text, MAX_PIECE_CHARS);
        // Adjacent texts are merged into one span.
        if let Some(CaptionSpan::Text(last)) = self.caption.spans.last_mut() {
            last.push_str(&text);
        } else if !text.is_empty() {
            self.caption.spans.push(CaptionSpan::Text(text));
        }
        self
    }

    /// Adds code.
    #[must_use]
    pub fn code(mut self, code: &str) -> Self {
        self.caption.spans.push(CaptionSpan::Code(short(code, MAX_PIECE_CHARS)));
        self
    }

    /// Adds text in which code stands between backticks.
    #[must_use]
    pub fn text_with_code(mut self, text: &str) -> Self {
        for (index, part) in text.split('`').enumerate() {
            self = if index % 2 == 0 { self.text(part) } else { self.code(part) };
        }
        self
    }

    /// Adds the subject of a subscription. A generated inbox is described by its owner.
    #[must_use]
    pub fn subject(self, subject: &str) -> Self {
        match inbox_owner(subject) {
            Some(owner) => self.text("the inbox of ").text(owner),
            None => self.code(subject),
        }
    }

    /// Adds a message, by its subject.
    #[must_use]
    pub fn message(self, subject: &str) -> Self {
        match inbox_owner(subject) {
            Some("a client" | "a server") => self.text("a reply"),
            // Copied messages keep their own subject, so only heartbeats have that of the inbox.
            Some(owner) => self.text("a heartbeat for ").text(owner),
            None => self.code(subject),
        }
    }

    /// Adds the name of a thing.
    #[must_use]
    pub fn entity(mut self, entity: Entity, name: &str) -> Self {
        self.caption.spans.push(CaptionSpan::Entity { entity, text: short(name, MAX_PIECE_CHARS) });
        self
    }

    /// Adds the name of a process.
    #[must_use]
    pub fn process<'a>(self, past: impl Into<Past<'a>>, process: ProcId) -> Self {
        let past = past.into();
        self.entity(process_entity(past, process), &process_name(past, process))
    }

    /// Adds text with the name of a process in the place of each `{}`.
    #[must_use]
    pub fn naming(mut self, past: Past<'_>, text: &'static str, ids: &[ProcId]) -> Self {
        let mut parts = text.split("{}");
        for (id, before) in ids.iter().zip(&mut parts) {
            self = self.text(before).process(past, *id);
        }
        parts.fold(self, Self::text)
    }

    /// Adds several processes: `n2`, `n2 and n3`.
    #[must_use]
    pub fn processes<'a>(mut self, past: impl Into<Past<'a>>, processes: &[ProcId]) -> Self {
        let past = past.into();
        for (n, process) in processes.iter().enumerate() {
            let separator = match n {
                0 => "",
                n if n + 1 == processes.len() => " and ",
                _ => ", ",
            };
            self = self.text(separator).process(past, *process);
        }
        self
    }

    /// Adds a stream.
    #[must_use]
    pub fn stream(self, cluster: ClusterId, name: &std::sync::Arc<str>) -> Self {
        let entity = Entity::Stream { cluster, name: std::sync::Arc::clone(name) };
        self.entity(entity, name)
    }

    /// Adds the owner of a Raft group: a stream's name, a consumer's, or "the meta group".
    #[must_use]
    pub fn group(self, past: Past<'_>, group: &str, member: ProcId) -> Self {
        let cluster = past.cluster_of(member);
        match past.group_owner(group) {
            Some(GroupOwner { stream, consumer: None }) => self.stream(cluster, stream),
            Some(GroupOwner { stream, consumer: Some(name) }) => {
                self.text("consumer ").code(name).text(" of ").stream(cluster, stream)
            }
            None if group == META => self.text("the meta group"),
            None => self.text("the group ").code(group),
        }
    }

    /// Returns whether the next word begins a sentence.
    pub fn begins_sentence(&self) -> bool {
        match self.caption.spans.last() {
            Some(CaptionSpan::Text(text)) => text.ends_with(". "),
            Some(_) => false,
            None => true,
        }
    }

    /// Sets its class of traffic.
    #[must_use]
    pub fn class(mut self, class: Class) -> Self {
        self.caption.class = Some(class);
        self
    }

    /// Marks the caption as describing a fault.
    #[must_use]
    pub fn fault(mut self) -> Self {
        self.caption.fault = true;
        self
    }

    /// Returns the sentence, with a full stop.
    pub fn build(self) -> Caption {
        let has_end_mark = self.caption.text().ends_with(['.', '!', '?', '…']);
        if has_end_mark { self.caption } else { self.text(".").caption }
    }
}
