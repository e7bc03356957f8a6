//! The facts of one branch of history: what came of each request, in the words that were true then.

use std::collections::BTreeMap;
use std::sync::Arc;

use windtunnel_engine::kernel::{EventId, ProcId};
use windtunnel_engine::nats::Subject;
use windtunnel_engine::world::World;
use windtunnel_engine::world::results::{AtEvent, CallId, Request};

use crate::cause::Cause;
use crate::explanation::{Explanation, Found, Tense};

/// The number of calls of people whose outcomes are kept when their events are forgotten.
const MAX_LASTING_FACTS: usize = 100;

/// A cause, as it was found at its event.
#[derive(Debug)]
pub(crate) struct Fact {
    pub(crate) cause: Cause,
    /// The event that shows the cause, or else that of the request.
    pub(crate) moment: Option<EventId>,
    pub(crate) app: ProcId,
    /// The request that it explains; `None` for a subscription or a plain publish.
    pub(crate) request: Option<SentRequest>,
    /// True if a call can well succeed after it: a client looks for a thing before it creates it.
    pub(crate) is_lookup: bool,
    pub(crate) explanation: Explanation,
}

/// Identifies a request.
#[derive(Debug)]
pub(crate) struct SentRequest {
    pub(crate) event: EventId,
    pub(crate) subject: Subject,
}

impl Fact {
    /// Puts a cause into words, at its event.
    pub(crate) fn new(
        at: AtEvent<'_>,
        app: ProcId,
        request: Option<&Request>,
        found: Found<Cause>,
    ) -> Self {
        Self {
            explanation: found.cause.explain(at.world().past(), Tense::Past),
            moment: found.moment.or(request.map(|it| it.event)),
            cause: found.cause,
            app,
            request: request
                .map(|it| SentRequest { event: it.event, subject: it.message.subject.clone() }),
            is_lookup: false,
        }
    }
}

/// The role of a fact in its call.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum FactRole {
    /// Why a server has answered the request of this event as it did. The answer can still get lost.
    Answer(EventId),
    /// Why the call has ended without what it asked for.
    Failure,
    /// Something that is worth knowing even if the call succeeds.
    Surprise,
    /// Likewise, but nothing is wrong.
    Remark,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Key {
    app: ProcId,
    call: CallId,
    role: FactRole,
    captured: EventId,
}

/// A recorded entry for a call.
#[derive(Debug, Clone)]
pub(crate) struct Entry {
    /// `None` for a failure whose error explains itself.
    pub(crate) fact: Option<Arc<Fact>>,
    /// True if the page shows its call for as long as the user leaves it there.
    is_lasting: bool,
}

/// The facts of a branch. Like the trace, they are forgotten after a while.
#[derive(Debug, Clone, Default)]
pub struct Facts(BTreeMap<Key, Entry>);

impl Facts {
    pub(crate) fn add(
        &mut self,
        at: AtEvent<'_>,
        app: ProcId,
        call: CallId,
        role: FactRole,
        fact: Option<Arc<Fact>>,
    ) {
        let is_lasting =
            !matches!(role, FactRole::Answer(_)) && !call.is_automatic(at.world(), app);
        let key = Key { app, call, role, captured: at.event().id };
        self.0.entry(key).or_insert(Entry { fact, is_lasting });
    }

    /// Returns the latest entry with a role for a call, up to the moment of a world.
    pub(crate) fn entry(
        &self,
        world: &World,
        app: ProcId,
        call: CallId,
        role: FactRole,
    ) -> Option<&Entry> {
        let first = Key { app, call, role, captured: EventId(0) };
        let end = Key { captured: EventId(world.sim().trace().len()), ..first };
        self.0.range(first..end).next_back().map(|(_, entry)| entry)
    }

    /// Returns why a server has answered a request as it did.
    pub(crate) fn answer(
        &self,
        world: &World,
        app: ProcId,
        request: &Request,
    ) -> Option<&Arc<Fact>> {
        self.entry(world, app, request.call?, FactRole::Answer(request.event))?.fact.as_ref()
    }

    /// Drops the facts from an event on, for a branch that leaves there.
    pub fn truncate(&mut self, end: EventId) {
        self.0.retain(|key, _| key.captured < end);
    }

    /// Forgets the facts before an event, except the outcomes of the latest calls of people.
    pub fn forget_before(&mut self, first: EventId) {
        // Only the latest fact of each role is ever shown.
        let mut latest = BTreeMap::new();
        for (key, _) in
            self.0.iter().filter(|(key, entry)| key.captured < first && entry.is_lasting)
        {
            latest.insert(Key { captured: first, ..*key }, key.captured);
        }
        let mut kept: Vec<EventId> = latest.into_values().collect();
        kept.sort_unstable();
        let kept = &kept[kept.len().saturating_sub(MAX_LASTING_FACTS)..];
        self.0.retain(|key, _| key.captured >= first || kept.binary_search(&key.captured).is_ok());
    }

    /// Replaces the details with those of a stretch that was computed again.
    pub fn restore(&mut self, stretch: Self) {
        self.forget_before(EventId(u64::MAX));
        self.0.extend(stretch.0);
    }
}
