//! The messages of a branch: which one lights up, its journey, and the one that is followed.

use std::collections::BTreeSet;
use std::sync::Arc;

use windtunnel_engine::kernel::EventId;
use windtunnel_engine::world::Input;
use windtunnel_engine::world::results::TrackedMessage;
use windtunnel_model::{CaptionSpan, Following};
use windtunnel_panels::journey::{Journey, MessageKey};
use windtunnel_query::Entity;
use windtunnel_query::events::causes::root;
use windtunnel_query::names::Names;

use super::moments::{Moment, Moments};
use super::{Cursor, Timeline};

/// A message whose moments replace those of the branch.
#[derive(Debug)]
pub(crate) struct Followed {
    key: MessageKey,
    journey: Arc<Journey>,
    moments: Moments,
    /// The first causes of its steps.
    roots: BTreeSet<EventId>,
    /// The place that the user has left to follow it.
    pub(crate) left: Cursor,
}

impl Timeline {
    /// Returns the message that is followed, or else the selected one, or else one that the user has just
    /// published by hand.
    pub(crate) fn highlighted_message(
        &self,
        selection: Option<&Entity>,
    ) -> Option<(MessageKey, Following)> {
        if let Some(followed) = &self.followed {
            return Some((followed.key.clone(), Following::Active));
        }
        if let Some(key) = selection.and_then(|entity| self.message_key(entity)) {
            return Some((key, Following::Selected));
        }
        let last = self.inputs().iter().rfind(|logged| !logged.input.is_reply())?;
        let Input::Call { client, .. } = &last.input else { return None };
        let key = MessageKey::from_only_publish(
            self.world(),
            self.world().process(client)?,
            last.position,
        )?;
        Some((key, Following::Published))
    }

    /// Returns the key of a thing, if it is a message that is stored now or later.
    pub(crate) fn message_key(&self, entity: &Entity) -> Option<MessageKey> {
        MessageKey::from_entity(self.world(), entity)
            .or_else(|| MessageKey::from_entity(self.history.head(), entity))
    }

    /// Returns all that the branch knows about a message.
    pub(crate) fn tracked(&self, key: &MessageKey) -> Option<&TrackedMessage> {
        key.tracked(self.history.head()).or_else(|| key.tracked(self.world()))
    }

    /// Returns the journey of a message, with the events around the cursor.
    pub(crate) fn journey(&self, key: &MessageKey) -> Option<Arc<Journey>> {
        if let Some(followed) = self.followed.as_ref().filter(|it| it.key == *key) {
            return Some(Arc::clone(&followed.journey));
        }
        let known = self.history.furthest_state_covering(self.world().position());
        Some(Arc::new(Journey::new(self.tracked(key)?, self.history.head(), known, self.index())))
    }

    /// Returns whether a message is being followed and this event is unrelated to it.
    pub(crate) fn is_unrelated_to_followed(&self, event: EventId) -> bool {
        self.followed
            .as_ref()
            .is_some_and(|it| !it.roots.contains(&root(Names::new(self.world()), event)))
    }

    /// Returns the message that is followed.
    pub(crate) fn followed_message(&self) -> Option<&MessageKey> {
        self.followed.as_ref().map(|followed| &followed.key)
    }

    pub(crate) const fn is_following(&self) -> bool {
        self.followed.is_some()
    }

    /// Returns the moments through which the user steps: those of the followed message, if any.
    pub(crate) fn shown_moments(&self) -> &Moments {
        self.followed.as_ref().map_or_else(|| self.moments(), |followed| &followed.moments)
    }

    /// Follows a message from the cursor on, which is at its publish or else at the beginning.
    pub(crate) fn follow(&mut self, key: MessageKey, left: Cursor) {
        let Some(journey) = self.journey(&key) else { return };
        let from = self.cursor();
        let mut steps: Vec<Moment> = Vec::new();
        for step in journey.steps.iter().filter(|step| step.moment.at >= from.at) {
            let cursor =
                Cursor { position: step.moment.position.max(from.position), at: step.moment.at };
            // Steps at the same position become one moment with both captions.
            match steps.last_mut() {
                Some(Moment { cursor: same, story: Some(story), .. })
                    if same.position == cursor.position =>
                {
                    story.caption.spans.push(CaptionSpan::Text(" ".to_owned()));
                    story.caption.spans.extend(step.story.caption.spans.iter().cloned());
                }
                previous => {
                    let leaves = previous.map_or(from.at, |previous| previous.cursor.at);
                    steps.push(Moment {
                        story: Some(step.story.clone()),
                        ..Moment::without_story(cursor, leaves)
                    });
                }
            }
        }
        let Some(to) = steps.last().map(|last| last.cursor) else { return };
        let mut moments = Moments::default();
        moments.add(from, to, &steps);
        let names = Names::new(self.history.furthest_state_covering(from.position));
        let mut positions: BTreeSet<u64> = steps.iter().map(|it| it.cursor.position).collect();
        // All events of the setup have the start position, so it would bring in unrelated ones.
        positions.remove(&self.history.start_position());
        let events = names.trace().iter().filter(|it| (from.at..=to.at).contains(&it.at));
        let own_events = events.filter(|it| positions.contains(&self.index().position_of(it.id)));
        let roots = own_events.map(|event| root(names, event.id)).collect();
        self.followed = Some(Followed { key, journey, moments, roots, left });
    }

    pub(crate) const fn stop_following(&mut self) -> Option<Followed> {
        self.followed.take()
    }
}
