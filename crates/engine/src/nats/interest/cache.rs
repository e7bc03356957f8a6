//! The cache of the interest index.

use std::sync::Arc;

use super::Subscribers;
use crate::nats::Subject;

/// The number of cached results at which the table stops growing.
const MAX_RESULTS: usize = 1024;

/// The number of slots that are probed for a result, starting at the slot of its hash.
const PROBES: usize = 4;

/// A hash table from subjects to results. A result that finds its slots taken replaces another one. The
/// cache never changes a result, only the time it takes.
#[derive(Debug)]
pub(super) struct Cache<T> {
    /// The slots; their number is a power of two, or zero. Grows with use.
    slots: Vec<Option<CachedMatch<T>>>,
    /// The number of results of this generation.
    used: usize,
    /// The current generation. Results of earlier ones are outdated; counting is quicker than clearing.
    generation: u64,
}

#[derive(Debug)]
struct CachedMatch<T> {
    generation: u64,
    subject: Subject,
    subscribers: Arc<Subscribers<T>>,
}

impl<T> Default for Cache<T> {
    fn default() -> Self {
        Self { slots: Vec::new(), used: 0, generation: 0 }
    }
}

impl<T> Clone for Cache<T> {
    /// Returns an empty cache: cloning a world must be cheap.
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl<T> Cache<T> {
    /// Returns the hash of a subject: FNV-1a, eight bytes at a time.
    pub(super) fn hash(subject: &str) -> usize {
        const PRIME: u64 = 0x0100_0000_01b3;
        let mut hash = 0xcbf2_9ce4_8422_2325_u64;
        let (words, rest) = subject.as_bytes().as_chunks::<8>();
        for &word in words {
            hash = (hash ^ u64::from_be_bytes(word)).wrapping_mul(PRIME);
            hash ^= hash >> 32;
        }
        for &byte in rest {
            hash = (hash ^ u64::from(byte)).wrapping_mul(PRIME);
        }
        (hash ^ hash >> 32) as usize
    }

    /// Returns the cached result for a subject with this hash.
    pub(super) fn get(&self, hash: usize, subject: &str) -> Option<&Arc<Subscribers<T>>> {
        let mask = self.slots.len().checked_sub(1)?;
        probes(hash, mask)
            .filter_map(|slot| self.slots.get(slot)?.as_ref())
            .find(|entry| entry.generation == self.generation && *entry.subject == *subject)
            .map(|entry| &entry.subscribers)
    }

    /// Caches a result that [`get`](Self::get) did not find.
    pub(super) fn put(
        &mut self,
        hash: usize,
        subject: &Subject,
        subscribers: &Arc<Subscribers<T>>,
    ) {
        if self.used * 2 >= self.slots.len() && self.used < MAX_RESULTS {
            self.grow();
        }
        let entry = CachedMatch {
            generation: self.generation,
            subject: Arc::clone(subject),
            subscribers: Arc::clone(subscribers),
        };
        self.place(hash, entry);
    }

    /// Invalidates all cached results.
    pub(super) const fn clear(&mut self) {
        self.used = 0;
        self.generation += 1;
    }

    fn is_free(&self, slot: usize) -> bool {
        self.slots[slot].as_ref().is_none_or(|entry| entry.generation != self.generation)
    }

    fn place(&mut self, hash: usize, entry: CachedMatch<T>) {
        let mask = self.slots.len() - 1;
        let slot = match probes(hash, mask).find(|&slot| self.is_free(slot)) {
            Some(slot) => {
                self.used += 1;
                slot
            }
            None => hash & mask,
        };
        self.slots[slot] = Some(entry);
    }

    fn grow(&mut self) {
        let len = (self.slots.len() * 2).max(16);
        let old = std::mem::take(&mut self.slots);
        self.slots.resize_with(len, || None);
        self.used = 0;
        for entry in old.into_iter().flatten() {
            if entry.generation == self.generation {
                self.place(Self::hash(&entry.subject), entry);
            }
        }
    }
}

/// Returns the slots that a result may be in.
fn probes(hash: usize, mask: usize) -> impl Iterator<Item = usize> {
    (0..PROBES).map(move |n| hash.wrapping_add(n) & mask)
}
