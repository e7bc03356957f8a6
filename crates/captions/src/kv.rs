//! Sentences for the use of key-value buckets by applications.

use windtunnel_diagnosis::cause::state::SWITCHED_OFF;
use windtunnel_engine::client::kv::{KvError, KvResult, Op, OpKind, Operation};
use windtunnel_engine::client::{KvAppEvent, StepDown};
use windtunnel_model::caption_builder::CaptionBuilder;
use windtunnel_model::traffic_class::Class;
use windtunnel_text::{count, list};

/// Adds the description of a call, to follow the client's name: " puts db.host = localhost into bucket
/// config".
pub(crate) fn describe(out: CaptionBuilder, op: &Op) -> CaptionBuilder {
    let bucket = |out: CaptionBuilder| out.code(&op.bucket);
    let key = |out: CaptionBuilder| bucket(out.code(&op.key).text(" in bucket "));
    match op.act {
        OpKind::Add => bucket(out.text(" creates bucket ")),
        OpKind::Edit => bucket(out.text(" updates the settings of bucket ")),
        OpKind::Remove => bucket(out.text(" deletes bucket ")),
        OpKind::Status => bucket(out.text(" checks the status of bucket ")),
        OpKind::Buckets => out.text(" lists all buckets"),
        OpKind::Put => key(out.text(" puts ").code(&op.value).text(" into ")),
        OpKind::Create => {
            key(out.text(" creates ")).text(" as ").code(&op.value).text(" if it has no value yet")
        }
        OpKind::Update => {
            let last = op.revision.unwrap_or(0);
            key(out.text(" updates "))
                .text(" to ")
                .code(&op.value)
                .text(&format!(" if it is still at revision {last}"))
        }
        OpKind::Get => match op.revision {
            Some(revision) => key(out.text(&format!(" gets revision {revision} of "))),
            None => key(out.text(" gets ")),
        },
        OpKind::Delete => key(out.text(" deletes ")),
        OpKind::Purge => key(out.text(" purges ")).text(", including its history"),
        OpKind::PurgeDeletes => bucket(out.text(" cleans up the deleted keys in bucket ")),
        OpKind::Keys => bucket(out.text(" lists the keys in bucket ")),
        OpKind::Entries => bucket(out.text(" reads all values in bucket ")),
        OpKind::History => key(out.text(" reads the history of ")),
        OpKind::Watch => match op.keys.as_slice() {
            [] => bucket(out.text(" watches bucket ")),
            keys => bucket(out.text(" watches ").code(&list(keys)).text(" in bucket ")),
        },
    }
}

/// Adds the result of a call, to follow the client's name.
pub(crate) fn ended(out: CaptionBuilder, result: &Result<KvResult, KvError>) -> CaptionBuilder {
    match result {
        Ok(got) => out.class(Class::ControlReply).text(" gets the reply: ").text(&result_text(got)),
        Err(KvError::WrongLast(error)) => out
            .fault()
            .text(" cannot update the key: it is not at that revision. The server reports ")
            .code(&error.description),
        Err(KvError::Exists(error)) => out
            .fault()
            .text(" cannot create the key: it already has a value. The server reports ")
            .code(&error.description),
        Err(why) => out.fault().text(" gets an error: ").code(&why.to_string()),
    }
}

/// Returns the kind of an application, to follow "is".
pub(crate) fn kind(kind: &str) -> String {
    match kind {
        "config" => "a service that is configured by a bucket".to_owned(),
        "service" => "a service that registers in a bucket".to_owned(),
        "elector" => "a candidate for leadership".to_owned(),
        other => format!("a {other}"),
    }
}

/// Adds an event that matters to an application with a bucket, to follow its name.
pub(crate) fn app_event(out: CaptionBuilder, event: &KvAppEvent) -> CaptionBuilder {
    match event {
        KvAppEvent::Leads { revision } => {
            out.text(&format!(" becomes the leader: its key is at revision {revision}"))
        }
        KvAppEvent::StepsDown(why) => {
            out.fault().text(" is no longer the leader: ").text(&match why {
                StepDown::SwitchedOff => format!("it is {SWITCHED_OFF}"),
                StepDown::NotRenewed(span) => format!("it could not renew its key for {span}"),
                StepDown::Rejected(error) => error.to_string(),
            })
        }
        KvAppEvent::Loaded { values } => {
            out.class(Class::Deliver).text(&format!(" starts with {}", count(*values, "value")))
        }
        KvAppEvent::Changed { key, value } => {
            out.class(Class::Deliver).text(" updates its values: ").text(&match value {
                Some(value) => format!("{key} = {value}"),
                None => format!("{key} is gone"),
            })
        }
        KvAppEvent::Loses(error) => {
            out.fault().text(" loses the race and reads the key again: ").text(error)
        }
    }
}

/// Describes the result of a call to a bucket in a few words, such as "revision 3".
pub fn result_text(got: &KvResult) -> String {
    match got {
        KvResult::Done => "done".to_owned(),
        KvResult::Revision(revision) => format!("revision {revision}"),
        KvResult::Entry(entry) => match entry.operation {
            Operation::Put => format!("“{}”, revision {}", entry.text(), entry.revision),
            other => format!("{}, revision {}", other.name(), entry.revision),
        },
        KvResult::Entries(entries) => format!("{} stored", count(entries.len() as u64, "value")),
        KvResult::Keys(keys) => format!("{}: {}", count(keys.len() as u64, "key"), list(keys)),
        KvResult::Bucket(info) => {
            format!("the bucket holds {}", count(info.state.messages, "value"))
        }
        KvResult::Buckets(buckets) => count(buckets.len() as u64, "bucket"),
        KvResult::Purged(keys) => format!("{} cleaned up", count(*keys, "key")),
    }
}
