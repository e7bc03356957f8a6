//! The interest index: finds the subscribers of a subject.
//!
//! A trie over the tokens of the patterns, with a cache of results, because the same few subjects are
//! published to again and again. Members of a queue group are found by the group's name across all patterns,
//! as in nats-server's `addNodeToResults`.
//!
//! Clones share everything: a change copies only the nodes on its path through the trie.

mod cache;
mod node;

use std::collections::BTreeMap;
use std::sync::Arc;

use self::cache::Cache;
use self::node::InterestNode;
use super::Subject;
use super::subject::{has_empty_token, is_valid_pattern, tokens};

/// The subscribers that match a subject.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Subscribers<T> {
    /// Subscribers that each get the message. Sorted; a value is listed once per subscription.
    pub plain: Vec<T>,
    /// Queue groups of which one member each gets the message. Sorted by name, members sorted.
    pub queues: Vec<(Subject, Vec<T>)>,
}

impl<T> Subscribers<T> {
    /// Returns whether there are no subscribers.
    pub(crate) const fn is_empty(&self) -> bool {
        self.plain.is_empty() && self.queues.is_empty()
    }

    /// Returns whether a value is a plain subscriber or a member of a queue group.
    pub(crate) fn contains(&self, value: &T) -> bool
    where
        T: PartialEq,
    {
        self.plain.contains(value) || self.queues.iter().any(|(_, members)| members.contains(value))
    }
}

/// The interest index. Its values identify subscribers; a value may be in it several times.
#[derive(Debug, Clone)]
pub(crate) struct Interest<T> {
    root: Arc<InterestNode<T>>,
    cache: Cache<T>,
    /// The number of changes so far.
    pub(crate) version: u64,
}

impl<T> Default for Interest<T> {
    fn default() -> Self {
        Self { root: Arc::default(), cache: Cache::default(), version: 0 }
    }
}

impl<T: Clone + Ord> Interest<T> {
    /// Adds a subscription. Returns false and does nothing if the pattern is not valid.
    pub(crate) fn insert(&mut self, pattern: &str, queue: Option<&str>, value: T) -> bool {
        if !is_valid_pattern(pattern) {
            return false;
        }
        let mut node = Arc::make_mut(&mut self.root);
        for token in tokens(pattern) {
            node = node.child_mut(token);
        }
        let values = match queue {
            None => &mut node.plain,
            Some(queue) => node.queues.entry(queue.into()).or_default(),
        };
        let at = values.partition_point(|other| *other <= value);
        values.insert(at, value);
        self.version += 1;
        self.cache.clear();
        true
    }

    /// Removes one subscription with this pattern, queue group and value. Returns false if there is none.
    pub(crate) fn remove(&mut self, pattern: &str, queue: Option<&str>, value: &T) -> bool {
        // Looking first keeps a clone's trie shared when there is nothing to remove.
        if !self.contains(pattern, queue, value) {
            return false;
        }
        Arc::make_mut(&mut self.root).remove(pattern, queue, value);
        self.version += 1;
        self.cache.clear();
        true
    }

    /// Changes the number of times that a value is in the index for this pattern and queue group.
    pub(crate) fn change(
        &mut self,
        pattern: &str,
        queue: Option<&str>,
        value: &T,
        before: u32,
        after: u32,
    ) {
        for _ in before..after {
            self.insert(pattern, queue, value.clone());
        }
        for _ in after..before {
            self.remove(pattern, queue, value);
        }
    }

    /// Returns whether the index has this value for this pattern and queue group.
    pub(crate) fn contains(&self, pattern: &str, queue: Option<&str>, value: &T) -> bool {
        self.values(pattern, queue).is_some_and(|values| values.binary_search(value).is_ok())
    }

    /// Returns the subscribers for a message on this subject, which is taken literally. Caches the result
    /// until a subscription changes.
    pub(crate) fn matches(&mut self, subject: &Subject) -> Arc<Subscribers<T>> {
        let hash = Cache::<T>::hash(subject);
        if let Some(subscribers) = self.cache.get(hash, subject) {
            return Arc::clone(subscribers);
        }
        let subscribers = Arc::new(self.look_up(subject));
        self.cache.put(hash, subject, &subscribers);
        subscribers
    }

    /// Returns the subscribers for a message on this subject, without using the cache.
    pub(crate) fn look_up(&self, subject: &str) -> Subscribers<T> {
        let mut plain = Vec::new();
        let mut queues: BTreeMap<&Subject, Vec<T>> = BTreeMap::new();
        if !has_empty_token(subject) {
            self.root.visit(subject, &mut |node| {
                plain.extend_from_slice(&node.plain);
                for (queue, members) in &node.queues {
                    queues.entry(queue).or_default().extend_from_slice(members);
                }
                // Does not stop the search: all matching nodes are needed.
                false
            });
        }
        plain.sort();
        let mut queues: Vec<_> =
            queues.into_iter().map(|(queue, members)| (Arc::clone(queue), members)).collect();
        for (_, members) in &mut queues {
            members.sort();
        }
        Subscribers { plain, queues }
    }

    /// Returns whether anybody subscribes to this subject, by any pattern.
    pub(crate) fn has_interest(&self, subject: &str) -> bool {
        !has_empty_token(subject) && self.root.visit(subject, &mut |_| true)
    }

    /// Returns whether anybody has subscribed to exactly this pattern, as a member of this queue group or
    /// without one.
    pub(crate) fn has_exactly(&self, pattern: &str, queue: Option<&str>) -> bool {
        self.values(pattern, queue).is_some_and(|values| !values.is_empty())
    }

    fn values(&self, pattern: &str, queue: Option<&str>) -> Option<&Vec<T>> {
        let node = tokens(pattern).try_fold(&self.root, |node, token| node.child(token))?;
        match queue {
            None => Some(&node.plain),
            Some(queue) => node.queues.get(queue),
        }
    }
}

#[cfg(test)]
impl<T: Clone + Ord> Interest<T> {
    /// Returns all subscriptions as pattern, queue group and value, in a fixed order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (Subject, Option<&Subject>, &T)> {
        let mut entries = Vec::new();
        self.root.entries(&mut String::new(), &mut entries);
        entries.into_iter()
    }

    /// Returns the number of subscriptions.
    pub(crate) fn len(&self) -> usize {
        self.iter().count()
    }

    /// Returns whether there is no subscription at all.
    pub(crate) fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

#[cfg(test)]
mod tests;
