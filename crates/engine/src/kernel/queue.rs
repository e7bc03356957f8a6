//! The queue of future events, ordered by time, and at equal times by the order in which they were queued.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::Time;

/// An item's time, its order and its index in `items`. The heap sorts only these: items are large, and
/// moving them up and down with their entries would cost more than all the rest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct HeapKey {
    at: Time,
    order: u64,
    index: usize,
}

/// A queue with a total order.
#[derive(Debug)]
pub(super) struct Queue<T> {
    heap: BinaryHeap<Reverse<HeapKey>>,
    items: Vec<Option<T>>,
    /// Indexes in `items` that are empty.
    free: Vec<usize>,
    /// The number of items pushed so far, which gives each item its `order`.
    pushes: u64,
}

impl<T: Clone> Clone for Queue<T> {
    /// Copies the queued items without the free slots, of which there may be many after a burst.
    fn clone(&self) -> Self {
        let mut items = Vec::with_capacity(self.heap.len());
        let mut entries = Vec::with_capacity(self.heap.len());
        for Reverse(entry) in &self.heap {
            entries.push(Reverse(HeapKey { index: items.len(), ..*entry }));
            items.push(self.items.get(entry.index).cloned().flatten());
        }
        Self { heap: entries.into(), items, free: Vec::new(), pushes: self.pushes }
    }
}

impl<T> Queue<T> {
    pub(super) fn new() -> Self {
        Self { heap: BinaryHeap::new(), items: Vec::new(), free: Vec::new(), pushes: 0 }
    }

    /// Queues an item for the time `at`, behind everything already queued for that time.
    pub(super) fn push(&mut self, at: Time, item: T) {
        self.pushes += 1;
        let index = self.free.pop().unwrap_or(self.items.len());
        match self.items.get_mut(index) {
            Some(empty) => *empty = Some(item),
            None => self.items.push(Some(item)),
        }
        self.heap.push(Reverse(HeapKey { at, order: self.pushes, index }));
    }

    /// Returns the first item and the time when it is due.
    pub(super) fn peek(&self) -> Option<(Time, &T)> {
        let Reverse(entry) = self.heap.peek()?;
        Some((entry.at, self.items.get(entry.index)?.as_ref()?))
    }

    /// Removes the first item and returns it with its time.
    pub(super) fn pop(&mut self) -> Option<(Time, T)> {
        let Reverse(entry) = self.heap.pop()?;
        Some((entry.at, self.take(entry.index)?))
    }

    fn take(&mut self, index: usize) -> Option<T> {
        self.free.push(index);
        self.items.get_mut(index)?.take()
    }

    /// Keeps only the items that are still wanted, and returns their number.
    pub(super) fn retain(&mut self, wanted: impl Fn(&T) -> bool) -> usize {
        for entry in self.unlink(|item| !wanted(item)) {
            self.take(entry.index);
        }
        self.heap.len()
    }

    /// Returns all items, in no particular order.
    pub(super) fn items(&self) -> impl Iterator<Item = &T> {
        self.heap.iter().filter_map(|Reverse(entry)| self.items.get(entry.index)?.as_ref())
    }

    /// Returns the items that are due by a time, in no particular order.
    pub(super) fn due(&self, at: Time) -> impl Iterator<Item = &T> {
        let due = self.heap.iter().filter(move |Reverse(entry)| entry.at <= at);
        due.filter_map(|Reverse(entry)| self.items.get(entry.index)?.as_ref())
    }

    /// Returns all items with their times, in order.
    pub(super) fn sorted(&self) -> Vec<(Time, &T)> {
        let mut entries: Vec<_> = self.heap.iter().map(|Reverse(entry)| *entry).collect();
        entries.sort();
        let item = |entry: HeapKey| Some((entry.at, self.items.get(entry.index)?.as_ref()?));
        entries.into_iter().filter_map(item).collect()
    }

    /// Removes the items that `wanted` picks, and returns them in order.
    pub(super) fn extract(&mut self, wanted: impl Fn(&T) -> bool) -> Vec<T> {
        let mut entries = self.unlink(wanted);
        entries.sort();
        entries.into_iter().filter_map(|entry| self.take(entry.index)).collect()
    }

    /// Removes the entries of the items that `wanted` picks, and returns them in no particular order.
    fn unlink(&mut self, wanted: impl Fn(&T) -> bool) -> Vec<HeapKey> {
        let heap = &mut self.heap;
        let items = &self.items;
        let mut removed = Vec::new();
        heap.retain(|Reverse(entry)| {
            let is_picked = items.get(entry.index).and_then(Option::as_ref).is_some_and(&wanted);
            if is_picked {
                removed.push(*entry);
            }
            !is_picked
        });
        removed
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn the_queue_behaves_like_an_ordered_map(
            steps in prop::collection::vec((0..8_u8, 0..40_u64), 1..200),
        ) {
            let mut queue = Queue::new();
            let mut model: BTreeMap<(Time, u64), u64> = BTreeMap::new();
            for (order, (operation, n)) in steps.into_iter().enumerate() {
                match operation {
                    0..4 => {
                        queue.push(Time(n), n);
                        model.insert((Time(n), order as u64), n);
                    }
                    4..6 => {
                        let first = model.pop_first().map(|((at, _), n)| (at, n));
                        prop_assert_eq!(queue.pop(), first);
                    }
                    6 => {
                        let wanted = |m: &u64| m % 7 == n % 7;
                        let taken: Vec<u64> = model.values().copied().filter(wanted).collect();
                        model.retain(|_, m| !wanted(m));
                        prop_assert_eq!(queue.extract(wanted), taken);
                    }
                    _ => queue = queue.clone(),
                }
                let rest: Vec<(Time, u64)> = model.iter().map(|((at, _), n)| (*at, *n)).collect();
                let sorted = queue.sorted().into_iter().map(|(at, n)| (at, *n));
                let sorted: Vec<(Time, u64)> = sorted.collect();
                prop_assert_eq!(&sorted, &rest);
                let first = queue.peek().map(|(at, n)| (at, *n));
                prop_assert_eq!(first, sorted.first().copied());
            }
        }

        #[test]
        fn a_clone_has_no_free_slots(pushed in 1..100_usize, kept in 0..10_usize) {
            let mut queue = Queue::new();
            for n in 0..pushed {
                queue.push(Time(n as u64), n);
            }
            while queue.sorted().len() > kept {
                queue.pop();
            }
            prop_assert_eq!(queue.clone().items.len(), kept.min(pushed));
        }
    }
}
