//! The contents of a stream, as they are read from its message store.

use std::sync::Arc;

use windtunnel_engine::jetstream::consumer::ConsumerCommand;
use windtunnel_engine::jetstream::raft::{EntryData, LogEntry};
use windtunnel_engine::jetstream::stream::{Publication, StreamCommand};
use windtunnel_engine::kernel::ProcState;
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::api::{Storage, StreamState};
use windtunnel_engine::server::GroupEntry;
use windtunnel_engine::world::{Replica, World};
use windtunnel_text::count;

pub use windtunnel_engine::jetstream::store::StoredMessage;
pub use windtunnel_engine::jetstream::stream::Stream;

/// Returns the message with this sequence.
pub fn get(stream: &Stream, seq: u64) -> Option<&Arc<StoredMessage>> {
    stream.store().get(seq)
}

/// Returns all messages, newest first.
pub fn newest(stream: &Stream) -> impl Iterator<Item = &Arc<StoredMessage>> {
    stream.store().iter_back_from(u64::MAX)
}

/// Returns the numbers of messages, bytes and so on.
pub fn state(stream: &Stream) -> StreamState {
    stream.store().state()
}

/// Returns the highest sequence assigned so far.
pub fn last_seq(stream: &Stream) -> u64 {
    stream.store().last_seq()
}

/// Returns whether a message cannot be read on disk.
pub fn is_damaged(stream: &Stream, seq: u64) -> bool {
    stream.store().is_damaged(seq)
}

/// Returns the number of messages that cannot be read on disk.
pub fn damaged(stream: &Stream) -> u64 {
    stream.store().damaged().iter().len() as u64
}

/// Describes a command in a stream's log in a few words.
pub fn command_text(command: &StreamCommand) -> String {
    match command {
        StreamCommand::Publish(publication) => format!("publish {}", publication.message.subject),
        StreamCommand::Batch(batch) => {
            let messages = count(batch.messages.len() as u64, "message");
            format!("publish batch {}: {messages}", batch.id)
        }
        StreamCommand::Copy { publication, seq } => {
            format!("copy {} as sequence {seq}", publication.message.subject)
        }
        StreamCommand::Skip { to } => format!("skip to after sequence {to}"),
        StreamCommand::Expire { seqs } => {
            format!("remove {} over max_age", count(seqs.len() as u64, "message"))
        }
        StreamCommand::Delete { seq } => format!("delete sequence {seq}"),
        StreamCommand::Purge(_) => "purge".to_owned(),
        StreamCommand::Unneeded { seqs } => {
            format!("remove {} no consumer needs", count(seqs.len() as u64, "message"))
        }
    }
}

/// Returns the last sequence that a replica has, in its stream or in its Raft log. Log entries count towards
/// the leader's quorum, and are applied once the replica learns that they are committed.
pub fn last_seq_with_log(replica: &Replica<'_>) -> u64 {
    unapplied(replica).fold(last_seq(replica.stream), |last, command| last_after(command, last))
}

/// Returns how many of a replica's last sequences are not on its server's disk yet.
pub fn unsynced(world: &World, replica: &Replica<'_>) -> u64 {
    let server = world.server(replica.server);
    let hosted = server.and_then(|it| it.stream(&replica.stream.config().name));
    server.zip(hosted).map_or(0, |(server, hosted)| server.unsynced(world.now(), hosted))
}

/// Returns the message that a server has in its log and will store under a sequence, unless that is in a
/// batch.
pub fn in_log<'a>(replica: &Replica<'a>, wanted: u64) -> Option<&'a Message> {
    let mut last = last_seq(replica.stream);
    unapplied(replica).find_map(|command| {
        last = last_after(command, last);
        if last == wanted { message_in(command) } else { None }
    })
}

/// Returns the message that an entry of a stream's log adds, unless it adds a batch.
pub fn published_in(entry: &LogEntry<GroupEntry>) -> Option<&Message> {
    let EntryData::Normal(GroupEntry::Stream(command)) = &entry.data else { return None };
    message_in(command)
}

fn message_in(command: &StreamCommand) -> Option<&Message> {
    match command {
        StreamCommand::Publish(it) | StreamCommand::Copy { publication: it, .. } => {
            Some(&it.message)
        }
        _ => None,
    }
}

/// Returns whether a replica's log was in the memory of a server that is down. The engine clears such a log
/// only when the server restarts.
pub fn has_lost_log(replica: &Replica<'_>) -> bool {
    replica.state == ProcState::Down && replica.stream.config().storage == Storage::Memory
}

/// Returns the commands in a server's log that it has not applied to its stream yet.
fn unapplied<'a>(replica: &Replica<'a>) -> impl Iterator<Item = &'a StreamCommand> {
    let raft = if has_lost_log(replica) { None } else { replica.raft };
    raft.into_iter().flat_map(|raft| {
        let entries =
            (raft.applied() + 1..=raft.last_index()).filter_map(|index| raft.entry(index));
        entries.filter_map(|entry| match &entry.data {
            EntryData::Normal(GroupEntry::Stream(command)) => Some(&**command),
            _ => None,
        })
    })
}

/// Returns a stream's last sequence after a command.
fn last_after(command: &StreamCommand, last: u64) -> u64 {
    let after =
        |last: u64, it: &Publication| it.seq.map_or(last.wrapping_add(1), |seq| seq.max(last));
    match command {
        StreamCommand::Publish(publication) => after(last, publication),
        StreamCommand::Batch(batch) => batch.messages.iter().fold(last, after),
        StreamCommand::Copy { seq, .. } | StreamCommand::Skip { to: seq } => last.max(*seq),
        _ => last,
    }
}

/// Describes a command in a consumer's log in a few words.
pub fn consumer_command_text(command: &ConsumerCommand) -> String {
    match command {
        ConsumerCommand::Started { sseq } => format!("start at sequence {sseq}"),
        ConsumerCommand::Delivered { sseq, deliveries: 1, .. } => {
            format!("deliver sequence {sseq}")
        }
        ConsumerCommand::Delivered { sseq, deliveries, .. } => {
            format!("deliver sequence {sseq}, delivery {deliveries}")
        }
        ConsumerCommand::Touched { sseq, .. } => format!("restart the ack wait of sequence {sseq}"),
        ConsumerCommand::Exceeded { sseq, .. } => format!("stop delivering sequence {sseq}"),
        ConsumerCommand::Acked { sseq, .. } => format!("acknowledge sequence {sseq}"),
        ConsumerCommand::Skipped { sseq } => format!("skip to sequence {sseq}"),
        ConsumerCommand::Purged { delivered, .. } => {
            format!("purged: continue after sequence {}", delivered.sseq)
        }
        ConsumerCommand::PullWaits { reply } => format!("pull request from {reply} waits"),
        ConsumerCommand::PullEnded { reply } => format!("pull request from {reply} ends"),
        ConsumerCommand::Reset { sseq, .. } | ConsumerCommand::Restarted { sseq } => {
            format!("start again at sequence {sseq}")
        }
    }
}

/// Returns whether a message marks a deletion: in a key-value bucket, or in a stream with delete markers.
pub fn is_tombstone(message: &StoredMessage) -> bool {
    message.header("KV-Operation").is_some_and(|op| op != "PUT")
        || message.header("Nats-Marker-Reason").is_some()
}
