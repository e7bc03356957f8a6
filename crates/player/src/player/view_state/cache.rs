//! A cache for the parts of the last picture. Each part has a key, and is computed from that key by a
//! function that captures nothing. So a part reads only its key and the source that is passed beside it.
//!
//! The key must name the state of that source. The stage's source also has the remembered places, which only
//! the stage itself and folding change; folding empties the cache.

use windtunnel_engine::kernel::BranchId;
use windtunnel_query::Entity;

use crate::player::timeline::Timeline;

/// The moment that a part of the picture shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum DrawnAt {
    /// This position.
    Position(u64),
    /// Some position within this slice of the running clock. A press ends a slice, because its caption is
    /// shown at once.
    Slice { number: u64, last_action: Option<u64> },
}

/// Identifies the world that a part shows, and the traffic that is shown of it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct WorldKey {
    pub(super) branch: BranchId,
    pub(super) at: DrawnAt,
    filter_version: u64,
}

impl WorldKey {
    /// Returns the key of the world at the cursor.
    pub(super) fn exact(timeline: &Timeline) -> Self {
        let at = DrawnAt::Position(timeline.world().position());
        Self { branch: timeline.branch(), at, filter_version: timeline.filter_version() }
    }

    /// Returns a key that stays the same during a slice of the clock, if it has one. While the clock runs
    /// fast, something happens in every frame; a part that takes long is then drawn once per slice.
    pub(super) fn within(self, slice: Option<u64>, timeline: &Timeline) -> Self {
        let Some(number) = slice else { return self };
        let inputs = timeline.inputs_before(timeline.world().position());
        let last_action = inputs.iter().rfind(|it| !it.input.is_reply()).map(|it| it.position);
        Self { at: DrawnAt::Slice { number, last_action }, ..self }
    }
}

/// The things that the user has selected and points at.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Focus {
    pub(super) selection: Option<Entity>,
    pub(super) hover: Option<Entity>,
}

/// A part of the picture, with the key from which it was computed.
#[derive(Debug)]
pub(super) struct Cached<K, V>(Option<(K, V)>);

impl<K, V> Default for Cached<K, V> {
    fn default() -> Self {
        Self(None)
    }
}

impl<K: PartialEq, V: Clone> Cached<K, V> {
    /// Returns the key of the cached part.
    pub(super) fn key(&self) -> Option<&K> {
        self.0.as_ref().map(|(key, _)| key)
    }

    /// Returns the cached part.
    pub(super) fn last(&self) -> Option<&V> {
        self.0.as_ref().map(|(_, part)| part)
    }

    /// Returns the part for a key, and computes it unless it is cached. `source` is the data that the key
    /// identifies, such as the timeline for a [`WorldKey`].
    pub(super) fn get<S>(&mut self, key: K, source: S, compute: fn(&K, S) -> V) -> V {
        if let Some((cached, part)) = &self.0
            && *cached == key
        {
            return part.clone();
        }
        let part = compute(&key, source);
        self.0 = Some((key, part.clone()));
        part
    }
}
