//! Sorting that is compiled only once.
//!
//! The standard sort is compiled again for each closure, and for each iterator that is collected into a
//! `BTreeMap`. A copy has about 4 kB, and the page would have more than 150 of them. The standard sort remains
//! the better choice for plain numbers and strings, whose copies are shared, and for very long lists.

use std::cmp::Ordering;
use std::collections::BTreeMap;

/// Stable sorts with the same results as those of the standard library.
pub trait OrderBy<T> {
    /// Sorts like [`slice::sort_by`].
    fn order_by(&mut self, compare: impl Fn(&T, &T) -> Ordering);

    /// Sorts like [`slice::sort_by_key`].
    fn order_by_key<K: Ord>(&mut self, key: impl Fn(&T) -> K) {
        self.order_by(|a, b| key(a).cmp(&key(b)));
    }
}

impl<T> OrderBy<T> for [T] {
    fn order_by(&mut self, compare: impl Fn(&T, &T) -> Ordering) {
        let swaps = plan_swaps(self.len(), &|a, b| compare(&self[a], &self[b]));
        for (index, other) in swaps.into_iter().enumerate() {
            self.swap(index, other);
        }
    }
}

/// Returns, for each index in turn, the index to swap it with. A sorted list needs no swap or allocation.
fn plan_swaps(len: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    if (1..len).all(|index| compare(index - 1, index).is_le()) {
        return Vec::new();
    }
    let mut sources: Vec<usize> = (0..len).collect();
    sources.sort_by(|a, b| compare(*a, *b));
    for index in 0..len {
        // Earlier swaps have moved the items that began before this index.
        while sources[index] < index {
            sources[index] = sources[sources[index]];
        }
    }
    sources
}

/// Collects pairs into a map without sorting them first.
pub trait CollectMap<K: Ord, V>: Iterator<Item = (K, V)> + Sized {
    /// Returns the same map as [`Iterator::collect`], in which the last value of a key wins.
    fn collect_map(self) -> BTreeMap<K, V> {
        let mut map = BTreeMap::new();
        map.extend(self);
        map
    }
}

impl<K: Ord, V, I: Iterator<Item = (K, V)>> CollectMap<K, V> for I {}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn the_order_is_that_of_the_standard_stable_sort(mut numbers: Vec<u8>) {
            let mut expected = numbers.clone();
            expected.sort_by_key(|number| number % 8);
            numbers.order_by_key(|number| number % 8);
            prop_assert_eq!(numbers, expected);
        }
    }
}
