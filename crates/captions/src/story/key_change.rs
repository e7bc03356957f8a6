//! Stories about the reads and writes of keys by applications.

use windtunnel_engine::client::Draft;
use windtunnel_engine::client::kv::{Op, OpKind, Operation};
use windtunnel_engine::nats::{LAST_SUBJECT_SEQUENCE, Message};
use windtunnel_engine::world::bucket::SubjectKind;

use super::Topic;
use super::template::{Template, tell};
use super::words::Word;

/// A read or write of a key by an application.
#[derive(Clone, Copy)]
pub(super) struct KeyChange<'a> {
    pub(crate) act: OpKind,
    key: Word<'a>,
    value: Word<'a>,
    /// The expected revision.
    expected_revision: u64,
}

impl<'a> KeyChange<'a> {
    /// Returns the change that a call makes.
    pub(super) fn from_op(op: &'a Op) -> Self {
        let key = Word::Code(&op.key);
        let value = Word::Value(op.value.as_bytes());
        Self { act: op.act, key, value, expected_revision: op.revision.unwrap_or(0) }
    }

    /// Returns the change that a message published by hand makes; none if it is not for a key.
    pub(super) fn from_draft(draft: &'a Draft) -> Option<Self> {
        let header = |name: &str| {
            let found = draft.headers.iter().find(|(other, _)| other == name);
            found.map(|(_, value)| value.as_str())
        };
        Self::from_publish(&draft.subject, header, draft.text.as_bytes())
    }

    /// Returns the change that a message on the wire makes; `None` if it is not for a key.
    pub(super) fn from_message(message: &'a Message) -> Option<Self> {
        Self::from_publish(&message.subject, |name| message.header(name), &message.payload)
    }

    fn from_publish(
        subject: &'a str,
        header: impl Fn(&str) -> Option<&'a str>,
        payload: &'a [u8],
    ) -> Option<Self> {
        let SubjectKind::Key { key, .. } = SubjectKind::parse(subject)? else { return None };
        let expected_revision = header(LAST_SUBJECT_SEQUENCE).and_then(|text| text.parse().ok());
        let act = match (Operation::read(header("KV-Operation"), None), expected_revision) {
            (Operation::Delete, _) => OpKind::Delete,
            (Operation::Purge, _) => OpKind::Purge,
            (_, None) => OpKind::Put,
            (_, Some(0)) => OpKind::Create,
            _ => OpKind::Update,
        };
        let value = Word::Value(payload);
        Some(Self {
            act,
            key: Word::Code(key),
            value,
            expected_revision: expected_revision.unwrap_or(0),
        })
    }

    /// Returns the story of the start of the read or write.
    pub(super) fn begins(self) -> Option<Template<'a>> {
        let Self { key, value, expected_revision, .. } = self;
        match self.act {
            OpKind::Put => tell!(Topic::KeyPut, "{me} sets {} to {}", key, value),
            OpKind::Create => tell!(Topic::KeyCreate, "{me} tries to create {}", key),
            OpKind::Update => tell!(
                Topic::KeyUpdate,
                "{me} tries to update {} to {}, expecting revision {}",
                key,
                value,
                Word::Number(expected_revision)
            ),
            OpKind::Delete => tell!(Topic::KeyDelete, "{me} deletes {}", key),
            OpKind::Purge => tell!(Topic::KeyPurge, "{me} purges {}", key),
            OpKind::Get => tell!(Topic::KeyRead, "{me} reads {}", key),
            OpKind::History => tell!(Topic::KeyRead, "{me} reads the history of {}", key),
            _ => None,
        }
    }

    /// Returns the story of a repeated change, with a low weight: it is told only if nothing else
    /// happens.
    pub(super) fn repeated(self) -> Option<Template<'a>> {
        match self.act {
            OpKind::Put | OpKind::Update => tell!(Topic::KeyRenewal, "{me} renews {}", self.key),
            _ => None,
        }
    }

    /// Returns the story of a successful write.
    pub(super) fn succeeded(self) -> Option<Template<'a>> {
        let key = self.key;
        match self.act {
            OpKind::Delete => tell!(Topic::Ack, "{me} gets the ack: {} is deleted", key),
            OpKind::Purge => tell!(Topic::Ack, "{me} gets the ack: {} is purged", key),
            _ => tell!(Topic::Ack, "{me} gets the ack: {} is now {}", key, self.value),
        }
    }
}
