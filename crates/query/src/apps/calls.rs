//! The calls that a developer would write for the selected thing, and the last one that was made.

use windtunnel_engine::client::{Call, kv, object};
use windtunnel_engine::world::World;
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_engine::world::{ClusterId, Input};
use windtunnel_samples::{self as samples, Code, KeyCall, ObjectCall, Snippet, WorkAnswer};

use crate::Entity;

/// Calls to show as code.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Calls {
    /// Calls for the selected thing, the most important one first.
    pub thing: Vec<Code>,
    /// The last call that a person made.
    pub action: Option<Code>,
}

/// Returns the code samples for the selection and the user's last call. The result is never empty.
pub fn calls(world: &World, selection: Option<&Entity>) -> Calls {
    let mut thing = selection.map(|thing| samples_for(world, thing)).unwrap_or_default();
    let action = samples::latest(world);
    if thing.is_empty() && action.is_none() {
        let stream = world.streams().into_iter().next();
        let entity =
            stream.map(|view| Entity::Stream { cluster: view.cluster, name: view.name.clone() });
        thing = entity.map(|entity| samples_for(world, &entity)).unwrap_or_default();
        if thing.is_empty() {
            thing.push(Code::default());
        }
    }
    Calls { thing, action }
}

/// Returns whether an input only asks for the state of a stream, a consumer or a bucket.
pub fn is_lookup(input: &Input) -> bool {
    match input {
        Input::Call { call: Call::Api { subject, .. }, .. } => {
            // A stream may have such a name too, so only the tokens that name the request count.
            let request = subject.split_once(".API.").map_or("", |(_, request)| request);
            let tokens: Vec<&str> = request.split('.').collect();
            matches!(tokens[..], ["INFO"] | ["STREAM" | "CONSUMER", "INFO" | "NAMES" | "LIST", ..])
        }
        Input::Call { call: Call::Kv(op), .. } => op.act == kv::OpKind::Status,
        Input::Call { call: Call::Object(op), .. } => op.act == object::OpKind::Status,
        _ => false,
    }
}

/// Returns whether an input is a lookup, or reads messages without a consumer that outlasts it.
pub fn only_reads(input: &Input) -> bool {
    let Input::Call { call, .. } = input else { return false };
    let gets_message = |subject: &str| {
        let request = subject.split_once(".API.").map_or("", |(_, request)| request);
        request.starts_with("STREAM.MSG.GET.") || request.starts_with("DIRECT.GET.")
    };
    let reads_messages = match call {
        Call::Api { subject, .. } => gets_message(subject),
        Call::Request { message, .. } => gets_message(&message.subject),
        Call::Kv(op) => {
            use kv::OpKind::{Buckets, Entries, Get, History, Keys};
            matches!(op.act, Buckets | Entries | Get | History | Keys)
        }
        Call::Object(op) => {
            matches!(op.act, object::OpKind::Get | object::OpKind::Info | object::OpKind::List)
        }
        _ => false,
    };
    reads_messages || is_lookup(input)
}

fn samples_for(world: &World, thing: &Entity) -> Vec<Code> {
    let mut stored = None;
    let snippets = match thing {
        Entity::Stream { cluster, name } | Entity::Feed { cluster, stream: name, .. } => {
            stream_snippets(world, *cluster, name)
        }
        Entity::Message { cluster, stream, seq } => {
            let view = world.stream(*cluster, stream);
            let best = view.as_ref().and_then(|view| view.best());
            let message = best.and_then(|best| best.stream.store().get(*seq));
            let subject = message.map(|message| &*message.subject).unwrap_or_default();
            let cluster = world.past().cluster_name(*cluster).to_owned();
            let last = best.and_then(|best| best.stream.store().last_of(subject));
            let old_revision = last.is_some_and(|last| last.seq != *seq).then_some(*seq);
            match entry_snippets(&cluster, stream, subject, old_revision) {
                Some(snippets) => snippets,
                None => {
                    stored = message.and_then(|message| samples::stored(message));
                    vec![Snippet::Get { cluster, stream: stream.to_string(), sequence: *seq }]
                }
            }
        }
        Entity::Consumer { cluster, stream, name } => {
            let view = world.consumer(*cluster, stream, name);
            let is_push = view.as_ref().and_then(|it| it.config()).is_some_and(|it| it.is_push());
            let stream = stream.to_string();
            let name = name.to_string();
            let work = Snippet::Work {
                stream: stream.clone(),
                consumer: name.clone(),
                answer: WorkAnswer::Ack,
            };
            let cluster = world.past().cluster_name(*cluster).to_owned();
            let consumer = Snippet::Consumer { cluster, stream, name };
            if is_push { vec![consumer] } else { vec![consumer, work] }
        }
        Entity::App(process) => {
            let mut codes = samples::of_app(world, *process);
            codes.extend(samples::latest_of(world, *process));
            return codes;
        }
        Entity::Cluster(_) | Entity::Server(_) | Entity::Link(..) | Entity::Event(_) => Vec::new(),
    };
    // Stops at the first snippet without code: a consumer that cannot be shown belongs to a library, so the
    // snippet that reads from it is dropped too.
    let codes = snippets.iter().map_while(|snippet| samples::code(snippet, world, None));
    codes.chain(stored).collect()
}

fn stream_snippets(world: &World, index: ClusterId, name: &str) -> Vec<Snippet> {
    let cluster = world.past().cluster_name(index).to_owned();
    if let Some(bucket) = name.strip_prefix("KV_") {
        let mut snippets = on_key(&cluster, bucket, ">", &[KeyCall::Watch, KeyCall::Keys]);
        snippets.insert(0, Snippet::Bucket { cluster, bucket: bucket.to_owned() });
        return snippets;
    }
    if let Some(store) = name.strip_prefix("OBJ_") {
        let mut snippets = on_object(&cluster, store, "", &[ObjectCall::List]);
        snippets.insert(0, Snippet::Store { cluster, store: store.to_owned() });
        return snippets;
    }
    let mut snippets = vec![
        Snippet::Stream { cluster: cluster.clone(), name: name.to_owned() },
        Snippet::Info { cluster, stream: name.to_owned() },
    ];
    let view = world.stream(index, name);
    if let Some(subject) = view.and_then(|view| view.config()?.subjects.first().cloned()) {
        snippets.push(Snippet::Publish { subject });
    }
    snippets
}

/// Returns the calls for a message that is the value of a key, or says what an object is. `old_revision` is
/// the revision of the message, if the key has a newer one.
fn entry_snippets(
    cluster: &str,
    stream: &str,
    subject: &str,
    old_revision: Option<u64>,
) -> Option<Vec<Snippet>> {
    let key = subject.strip_prefix("$KV.").and_then(|rest| rest.split_once('.'));
    if stream.starts_with("KV_")
        && let Some((bucket, key)) = key
    {
        let get = old_revision.map_or(KeyCall::Get, KeyCall::GetRevision);
        let calls = [get, KeyCall::Update, KeyCall::History, KeyCall::Delete];
        return Some(on_key(cluster, bucket, key, &calls));
    }
    let SubjectKind::Meta { store, object } = SubjectKind::parse(subject)? else { return None };
    let calls = [ObjectCall::Get, ObjectCall::Info, ObjectCall::Put, ObjectCall::Delete];
    Some(on_object(cluster, store, &object, &calls))
}

/// Returns these calls on a key.
fn on_key(cluster: &str, bucket: &str, key: &str, calls: &[KeyCall]) -> Vec<Snippet> {
    let snippet = |call: &KeyCall| Snippet::Key {
        cluster: cluster.to_owned(),
        bucket: bucket.to_owned(),
        key: key.to_owned(),
        call: *call,
    };
    calls.iter().map(snippet).collect()
}

/// Returns these calls on an object.
fn on_object(cluster: &str, store: &str, name: &str, calls: &[ObjectCall]) -> Vec<Snippet> {
    let snippet = |call: &ObjectCall| Snippet::Object {
        cluster: cluster.to_owned(),
        store: store.to_owned(),
        name: name.to_owned(),
        call: *call,
    };
    calls.iter().map(snippet).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stream_with_the_name_of_a_request_does_not_make_a_lookup() {
        let request = |subject: &str| Input::Call {
            client: "cli".to_owned(),
            call: Call::Api { subject: subject.to_owned(), body: String::new() },
        };
        assert!(is_lookup(&request("$JS.API.STREAM.INFO.INFO")));
        assert!(!is_lookup(&request("$JS.API.STREAM.CREATE.INFO")));
    }
}
