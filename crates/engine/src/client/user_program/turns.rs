//! The record of a program's turns. A new worker gets the same requests again, and so comes to the same
//! state.

use std::hash::Hash;
use std::sync::Arc;

use crate::kernel::{Digest, Fold};

use super::library::{Library, LibraryChange};
use super::protocol::{Reply, Request};

/// The number of turns in a block that clones share.
const TURNS_PER_BLOCK: usize = 64;

/// A turn of a program.
#[derive(Debug, Clone)]
pub struct Turn {
    /// What the worker is sent.
    pub request: Arc<Request>,
    /// The digest of the request and of all turns before it. It differs between kinds of machines.
    pub lineage: u64,
    /// The digest of the reply; none while that is due.
    reply: Option<u64>,
    /// The library with which the program has connected in this turn, if it has.
    library: Option<Arc<Library>>,
}

impl Turn {
    /// Returns whether a reply matches the recorded one, apart from the version of the client library; true
    /// if none is recorded yet.
    pub(crate) fn allows(&self, reply: &Reply) -> bool {
        self.reply.is_none_or(|recorded| recorded == digest_of(reply))
    }

    /// Returns both libraries if a reply connects with another one than the recorded reply did.
    pub(crate) fn library_change(&self, reply: &Reply) -> Option<LibraryChange> {
        LibraryChange::between(self.library.as_ref()?, &reply.library()?)
    }
}

/// The turns since a program started. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct Turns {
    /// The complete blocks of earlier turns.
    full: Arc<Vec<Arc<[Turn]>>>,
    /// The latest turns; empty only if there are none at all.
    latest: Vec<Turn>,
}

impl Turns {
    /// Returns the number of turns, including one whose reply is due.
    pub fn count(&self) -> usize {
        self.full.len() * TURNS_PER_BLOCK + self.latest.len()
    }

    /// Returns a turn by its index.
    pub fn get(&self, index: usize) -> Option<&Turn> {
        match self.full.get(index / TURNS_PER_BLOCK) {
            Some(block) => block.get(index % TURNS_PER_BLOCK),
            None => self.latest.get(index - self.full.len() * TURNS_PER_BLOCK),
        }
    }

    /// Returns whether the latest turn was taken only because a timer was due.
    pub(crate) fn ends_with_timer(&self) -> bool {
        self.latest.last().is_some_and(|turn| turn.request.events.is_empty())
    }

    /// Returns the turn whose reply is due.
    pub fn due(&self) -> Option<&Turn> {
        self.latest.last().filter(|turn| turn.reply.is_none())
    }

    /// Begins a turn.
    pub(super) fn ask(&mut self, request: Request) {
        let last = self.latest.last();
        let mut digest = Digest::new(last.map_or(0, |turn| turn.lineage));
        digest.word(last.and_then(|turn| turn.reply).unwrap_or(0));
        request.hash(&mut digest);
        if self.latest.len() == TURNS_PER_BLOCK {
            Arc::make_mut(&mut self.full).push(std::mem::take(&mut self.latest).into());
        }
        let request = Arc::new(request);
        self.latest.push(Turn { request, lineage: digest.value(), reply: None, library: None });
    }

    /// Ends the turn that is due. Returns false if none is.
    pub(super) fn answer(&mut self, reply: &Reply) -> bool {
        let due = self.latest.last_mut().filter(|turn| turn.reply.is_none());
        let Some(turn) = due else { return false };
        turn.reply = Some(digest_of(reply));
        turn.library = reply.library().map(Arc::new);
        true
    }
}

fn digest_of(reply: &Reply) -> u64 {
    let mut digest = Digest::new(0);
    reply.without_library_version().fold(&mut digest);
    digest.value()
}
