//! The trie of the interest index: one node per pattern, one edge per token. Nothing here recurses, so the
//! depth of a pattern cannot overflow the stack.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::nats::Subject;
use crate::nats::subject::{next_token, tokens};

#[derive(Debug, Clone)]
pub(super) struct InterestNode<T> {
    /// The children for literal tokens. Keys are shared between clones, so that copying a node allocates
    /// little.
    literal: BTreeMap<Arc<str>, Arc<Self>>,
    /// The child for the token `*`.
    any: Option<Arc<Self>>,
    /// The child for the token `>`.
    rest: Option<Arc<Self>>,
    pub(super) plain: Vec<T>,
    pub(super) queues: BTreeMap<Subject, Vec<T>>,
}

impl<T> Default for InterestNode<T> {
    fn default() -> Self {
        Self {
            literal: BTreeMap::new(),
            any: None,
            rest: None,
            plain: Vec::new(),
            queues: BTreeMap::new(),
        }
    }
}

impl<T> InterestNode<T> {
    fn take_children(&mut self) -> impl Iterator<Item = Arc<Self>> + use<T> {
        std::mem::take(&mut self.literal)
            .into_values()
            .chain(self.any.take())
            .chain(self.rest.take())
    }
}

impl<T> Drop for InterestNode<T> {
    fn drop(&mut self) {
        let mut orphans: Vec<_> = self.take_children().collect();
        while let Some(orphan) = orphans.pop() {
            if let Some(mut node) = Arc::into_inner(orphan) {
                orphans.extend(node.take_children());
            }
        }
    }
}

impl<T: Clone + Ord> InterestNode<T> {
    pub(super) fn child(&self, token: &str) -> Option<&Arc<Self>> {
        match token {
            "*" => self.any.as_ref(),
            ">" => self.rest.as_ref(),
            _ => self.literal.get(token),
        }
    }

    pub(super) fn child_mut(&mut self, token: &str) -> &mut Self {
        let child = match token {
            "*" => self.any.get_or_insert_default(),
            ">" => self.rest.get_or_insert_default(),
            _ => self.literal.entry(token.into()).or_default(),
        };
        Arc::make_mut(child)
    }

    /// Returns whether it has more than one child or subscription, so that it outlives the loss of one.
    fn has_several_uses(&self) -> bool {
        let children = self.literal.len() + self.any.iter().len() + self.rest.iter().len();
        children + self.plain.len() + self.queues.values().flatten().take(2).count() > 1
    }

    /// Calls `found` with every node whose pattern matches the subject, until it returns true. Returns
    /// whether it did.
    pub(super) fn visit<'a>(
        &'a self,
        subject: &str,
        found: &mut impl FnMut(&'a Self) -> bool,
    ) -> bool {
        // Each node comes with the part of the subject that is not matched yet. Only a fork allocates.
        let mut next = Some((self, Some(subject)));
        let mut forks = Vec::new();
        while let Some((node, unmatched)) = next.take().or_else(|| forks.pop()) {
            let Some(unmatched) = unmatched else {
                if !(node.plain.is_empty() && node.queues.is_empty()) && found(node) {
                    return true;
                }
                continue;
            };
            if node.rest.as_ref().is_some_and(|child| found(child)) {
                return true;
            }
            let (token, rest) = next_token(unmatched);
            for child in node.any.iter().chain(node.literal.get(token)) {
                forks.extend(next.replace((child, rest)));
            }
        }
        false
    }

    /// Removes a subscription that exists, and the nodes it leaves empty.
    pub(super) fn remove(&mut self, pattern: &str, queue: Option<&str>, value: &T) {
        let kept_depth = self.depth_with_other_uses(pattern);
        let mut path = tokens(pattern);
        let node = path.by_ref().take(kept_depth).fold(self, Self::child_mut);
        match path.next() {
            Some("*") => node.any = None,
            Some(">") => node.rest = None,
            Some(token) => drop(node.literal.remove(token)),
            None => node.remove_value(queue, value),
        }
    }

    /// Returns the depth of the last node on a subscription's path that is needed without it.
    fn depth_with_other_uses(&self, pattern: &str) -> usize {
        let mut deepest = 0;
        let mut node = self;
        for (index, token) in tokens(pattern).enumerate() {
            let Some(child) = node.child(token) else { break };
            if child.has_several_uses() {
                deepest = index + 1;
            }
            node = child;
        }
        deepest
    }

    fn remove_value(&mut self, queue: Option<&str>, value: &T) {
        let values = match queue {
            None => &mut self.plain,
            Some(queue) => self.queues.entry(queue.into()).or_default(),
        };
        if let Ok(at) = values.binary_search(value) {
            values.remove(at);
        }
        if values.is_empty()
            && let Some(queue) = queue
        {
            self.queues.remove(queue);
        }
    }

    /// Collects all subscriptions at and below this node, whose pattern is `path`.
    #[cfg(test)]
    pub(super) fn entries<'a>(
        &'a self,
        path: &mut String,
        entries: &mut Vec<(Subject, Option<&'a Subject>, &'a T)>,
    ) {
        if !(self.plain.is_empty() && self.queues.is_empty()) {
            let pattern = Subject::from(path.as_str());
            let plain = self.plain.iter().map(|value| (Arc::clone(&pattern), None, value));
            entries.extend(plain);
            for (queue, members) in &self.queues {
                let members =
                    members.iter().map(|value| (Arc::clone(&pattern), Some(queue), value));
                entries.extend(members);
            }
        }
        let wild = [("*", self.any.as_ref()), (">", self.rest.as_ref())];
        let wild = wild.into_iter().filter_map(|(token, child)| Some((token, child?)));
        let literal = self.literal.iter().map(|(token, child)| (&**token, child));
        for (token, child) in wild.chain(literal) {
            let len = path.len();
            if len > 0 {
                path.push('.');
            }
            path.push_str(token);
            child.entries(path, entries);
            path.truncate(len);
        }
    }
}
