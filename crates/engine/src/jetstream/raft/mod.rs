//! Raft as implemented by nats-server: one member of one replicated log.
//!
//! A state machine without I/O. Messages and the passing of time go in, [`Output`]s come out; the owner (a
//! server) sends, applies and runs the timer. Each server has one member for the meta group, and one for each
//! replicated stream and consumer. State on disk and state in memory are separate: [`Raft::restart`] keeps
//! the first and forgets the second.
//!
//! It is ordinary Raft with nats-server's times and particularities:
//!
//! * A new leader first commits a peer-state entry of its own term and reports its leadership only then
//!   ([`Output::BecameLeader`]).
//! * Entries go to all followers at once, without waiting for answers to earlier ones. After every
//!   advance of the commit index an `Append` without entries goes out at once; it is also the
//!   heartbeat, which is sent only when nothing was appended for a second.
//! * A leader that has not heard from a majority for 10 s steps down; it checks that every 10 s.
//! * There is no pre-vote: a member that gets no messages from the others raises the term again and again.
//!
//! Reading order: `timing`, `message`, `output`, `log`, `progress`, then `member` (the state), `invariants`,
//! `members` (whose votes count), `lifecycle` (start, crash, compaction), `election`, `replication`,
//! `follower`, `view`, `damage`.

mod damage;
mod election;
mod follower;
mod invariants;
mod lifecycle;
mod log;
mod member;
mod members;
mod message;
mod output;
mod progress;
mod replication;
mod timing;
mod view;

#[cfg(test)]
mod tests;

pub use lifecycle::Config;
pub use member::{Raft, RaftRole};
pub use message::{Entries, EntryData, LogEntry, Message, PeerId};
pub use output::Output;
pub use progress::{CatchUp, Progress, quorum};
pub use replication::NotLeader;
pub use timing::{ElectionBias, Timing};
