//! Messages to be redelivered: first in, first out, each at most once.

use crate::jetstream::cow::CowMap;

/// The redelivery queue. It finds, adds and removes a message without scanning.
#[derive(Debug, Clone, Default)]
pub(super) struct RedeliveryQueue {
    /// The stream sequences, by position in the queue.
    by_position: CowMap<u64, u64>,
    /// The positions in the queue, by stream sequence.
    positions: CowMap<u64, u64>,
    /// The position of the next message that is added.
    next_position: u64,
}

impl RedeliveryQueue {
    pub(super) fn len(&self) -> usize {
        self.by_position.len()
    }

    pub(super) fn contains(&self, sseq: u64) -> bool {
        self.positions.get(&sseq).is_some()
    }

    /// Returns the sequences, the next one first.
    pub(super) fn iter(&self) -> impl Iterator<Item = u64> {
        self.by_position.iter().map(|(_, sseq)| *sseq)
    }

    /// Adds a message at the end, if it is not in the queue.
    pub(super) fn push(&mut self, sseq: u64) {
        if self.contains(sseq) {
            return;
        }
        self.by_position.insert(self.next_position, sseq);
        self.positions.insert(sseq, self.next_position);
        self.next_position += 1;
        debug_assert_eq!(
            self.by_position.len(),
            self.positions.len(),
            "each queued message has one position, or its ack could not take it out of the queue"
        );
    }

    /// Removes and returns the first message.
    pub(super) fn pop(&mut self) -> Option<u64> {
        let (_, &sseq) = self.by_position.first()?;
        self.remove(sseq);
        Some(sseq)
    }

    /// Removes a message, wherever it is.
    pub(super) fn remove(&mut self, sseq: u64) {
        if let Some(position) = self.positions.remove(&sseq) {
            self.by_position.remove(&position);
        }
    }

    pub(super) fn clear(&mut self) {
        self.by_position = CowMap::default();
        self.positions = CowMap::default();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_queue_is_first_in_first_out_without_duplicates() {
        let mut queue = RedeliveryQueue::default();
        for sseq in [3, 1, 3, 2] {
            queue.push(sseq);
        }
        queue.remove(1);
        queue.remove(7);
        queue.push(1);
        assert_eq!((queue.len(), queue.contains(1), queue.contains(7)), (3, true, false));
        let by_position: Vec<u64> = queue.by_position.iter().map(|(_, sseq)| *sseq).collect();
        assert_eq!(by_position, [3, 2, 1]);
        assert_eq!(
            [queue.pop(), queue.pop(), queue.pop(), queue.pop()],
            [Some(3), Some(2), Some(1), None]
        );
        assert_eq!(queue.len(), 0);
    }
}
