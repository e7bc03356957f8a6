//! Parses the calls that a `code` block shows.

use crate::format::error::{find_named, unknown};
use windtunnel_engine::nats::subject::is_valid_pattern;
use windtunnel_samples::{KeyCall, ObjectCall, Snippet, WorkAnswer};

const SNIPPETS: &[&str] = &[
    "stream",
    "consumer",
    "work",
    "publish",
    "subscribe",
    "get",
    "info",
    "bucket",
    "key",
    "store",
    "object",
];

/// Parses a line of a `code` block, such as `key prices mug put`.
///
/// # Errors
/// Returns a message that says what is wrong with it, and what would be right.
pub fn read(line: &str) -> Result<Snippet, String> {
    let words: Vec<&str> = line.split_whitespace().collect();
    // A cluster that is left out is empty.
    let path = |path: &str| match path.split('/').collect::<Vec<_>>()[..] {
        [cluster, name] => Ok((cluster.to_owned(), name.to_owned())),
        [name] => Ok((String::new(), name.to_owned())),
        _ => Err(format!("{path:?} does not have the form CLUSTER/STREAM")),
    };
    let consumer_path = |at: &str| match at.rsplit_once('/') {
        Some((stream, name)) => {
            path(stream).map(|(cluster, stream)| (cluster, stream, name.to_owned()))
        }
        None => Err(format!("{at:?} does not have the form CLUSTER/STREAM/CONSUMER")),
    };
    let subject = |subject: &str| {
        if is_valid_pattern(subject) {
            return Ok(subject.to_owned());
        }
        Err(format!("{subject:?} is not a subject"))
    };
    match words.as_slice() {
        ["stream", at] => path(at).map(|(cluster, name)| Snippet::Stream { cluster, name }),
        ["consumer", at] => {
            let (cluster, stream, name) = consumer_path(at)?;
            Ok(Snippet::Consumer { cluster, stream, name })
        }
        ["work", at, answer @ ..] => {
            let (_, stream, consumer) = consumer_path(at)?;
            let answer = answer.first().copied().unwrap_or("ack");
            let answer = find_named("answer", answer, WorkAnswer::ALL)?;
            Ok(Snippet::Work { stream, consumer, answer })
        }
        ["publish", pattern] => Ok(Snippet::Publish { subject: subject(pattern)? }),
        ["subscribe", pattern] => Ok(Snippet::Subscribe { subject: subject(pattern)? }),
        ["get", at, sequence] => {
            let (cluster, stream) = path(at)?;
            let sequence =
                sequence.parse().map_err(|_| format!("{sequence:?} is not a sequence number"))?;
            Ok(Snippet::Get { cluster, stream, sequence })
        }
        ["info", at] => path(at).map(|(cluster, stream)| Snippet::Info { cluster, stream }),
        ["bucket", at] => path(at).map(|(cluster, bucket)| Snippet::Bucket { cluster, bucket }),
        ["key", at, key, "get", revision] => {
            let (cluster, bucket) = path(at)?;
            let wrong = |_| format!("{revision:?} is not a revision");
            let call = KeyCall::GetRevision(revision.parse().map_err(wrong)?);
            Ok(Snippet::Key { cluster, bucket, key: (*key).to_owned(), call })
        }
        ["key", at, key, call] => {
            let (cluster, bucket) = path(at)?;
            let call = find_named("call of a bucket", call, KeyCall::ALL)?;
            Ok(Snippet::Key { cluster, bucket, key: (*key).to_owned(), call })
        }
        ["store", at] => path(at).map(|(cluster, store)| Snippet::Store { cluster, store }),
        ["object", at, name, call] => {
            let (cluster, store) = path(at)?;
            let call = find_named("call of a store", call, ObjectCall::ALL)?;
            Ok(Snippet::Object { cluster, store, name: (*name).to_owned(), call })
        }
        [word, ..] if SNIPPETS.contains(word) => {
            Err(format!("{line:?} is not complete; see the guide under Format"))
        }
        [word, ..] => Err(unknown("call", word, SNIPPETS.iter().copied())),
        [] => Err("a call is missing".to_owned()),
    }
}
