//! Sentences for the use of key-value buckets by applications.

use crate::client::KvAppEvent;
use crate::client::kv::{KvError, KvResult, Op, OpKind, Operation};
use crate::view::base::format::{count, list};
use crate::view::base::traffic_class::Class;
use crate::view::model::caption_builder::Say;

/// Adds the description of a call, to follow the client's name: " puts db.host = localhost into bucket
/// config".
pub(super) fn describe(say: Say, op: &Op) -> Say {
    let bucket = |say: Say| say.code(&op.bucket);
    let key = |say: Say| bucket(say.code(&op.key).text(" of bucket "));
    match op.act {
        OpKind::Add => bucket(say.text(" creates bucket ")),
        OpKind::Edit => bucket(say.text(" changes bucket ")),
        OpKind::Remove => bucket(say.text(" deletes bucket ")),
        OpKind::Status => bucket(say.text(" looks at bucket ")),
        OpKind::Buckets => say.text(" lists all buckets"),
        OpKind::Put => key(say.text(" puts ").code(&op.value).text(" into ")),
        OpKind::Create => {
            key(say.text(" creates ")).text(" as ").code(&op.value).text(", if it has no value yet")
        }
        OpKind::Update => {
            let last = op.revision.unwrap_or(0);
            key(say.text(" updates "))
                .text(" to ")
                .code(&op.value)
                .text(&format!(", if it is still at revision {last}"))
        }
        OpKind::Get => match op.revision {
            Some(revision) => key(say.text(&format!(" gets revision {revision} of "))),
            None => key(say.text(" gets ")),
        },
        OpKind::Delete => key(say.text(" deletes ")),
        OpKind::Purge => key(say.text(" purges ")).text(", with its history"),
        OpKind::PurgeDeletes => bucket(say.text(" cleans up the deleted keys of bucket ")),
        OpKind::Keys => bucket(say.text(" lists the keys of bucket ")),
        OpKind::Entries => bucket(say.text(" reads all values of bucket ")),
        OpKind::History => key(say.text(" reads the history of ")),
        OpKind::Watch => match op.keys.as_slice() {
            [] => bucket(say.text(" watches bucket ")),
            keys => bucket(say.text(" watches ").code(&list(keys)).text(" of bucket ")),
        },
    }
}

/// Adds the result of a call, to follow the client's name.
pub(super) fn ended(say: Say, result: &Result<KvResult, KvError>) -> Say {
    match result {
        Ok(got) => say.class(Class::ControlReply).text(" gets the answer: ").text(&text(got)),
        Err(KvError::WrongLast(error)) => say
            .fault()
            .text(" cannot update the key: it is not at that revision. The server reports ")
            .code(&error.description),
        Err(KvError::Exists(error)) => say
            .fault()
            .text(" cannot create the key: it already has a value. The server reports ")
            .code(&error.description),
        Err(why) => say.fault().text(" gets an error: ").code(&why.to_string()),
    }
}

/// Returns the kind of an application, to follow "is".
pub(super) fn kind(kind: &str) -> String {
    match kind {
        "config" => "a service that is configured by a bucket".to_owned(),
        "service" => "a service that registers in a bucket".to_owned(),
        "elector" => "a candidate for leadership".to_owned(),
        other => format!("a {other}"),
    }
}

/// Adds an event that matters to an application with a bucket, to follow its name.
pub(super) fn turn(say: Say, turn: KvAppEvent, text: &str) -> Say {
    let (say, what) = match turn {
        KvAppEvent::Leads => (say, " is the leader now: "),
        KvAppEvent::StepsDown => (say.fault(), " is no longer the leader: "),
        KvAppEvent::Reloads => (say.class(Class::Deliver), " updates its values: "),
        KvAppEvent::Loses => (say.fault(), " was too late and reads again: "),
    };
    say.text(what).text(text)
}

/// Returns the result of a call in a few words.
pub fn outcome(result: &Result<KvResult, KvError>) -> String {
    match result {
        Ok(got) => text(got),
        Err(why) => why.to_string(),
    }
}

fn text(got: &KvResult) -> String {
    match got {
        KvResult::Done => "done".to_owned(),
        KvResult::Revision(revision) => format!("revision {revision}"),
        KvResult::Entry(entry) => match entry.operation {
            Operation::Put => format!("“{}”, revision {}", entry.text(), entry.revision),
            other => format!("{}, revision {}", other.name(), entry.revision),
        },
        KvResult::Entries(entries) => format!("{} stored", count(entries.len() as u64, "value")),
        KvResult::Keys(keys) => format!("{}: {}", count(keys.len() as u64, "key"), list(keys)),
        KvResult::Bucket(info) => format!("the bucket has {}", count(info.state.messages, "value")),
        KvResult::Buckets(buckets) => count(buckets.len() as u64, "bucket"),
        KvResult::Purged(keys) => format!("{} cleaned up", count(*keys, "key")),
    }
}
