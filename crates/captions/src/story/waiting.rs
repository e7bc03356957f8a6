//! The story of mirrors and sources that are only waiting to retry. No event marks the beginning of that
//! wait, so the player asks for this story from time to time. Its words must stay true during the retry.

use windtunnel_engine::world::SourcingView;
use windtunnel_events::step_index::Hop;
use windtunnel_query::names::Names;
use windtunnel_query::outages::retry::long_waits;

use super::template::{Template, tell};
use super::words::Word;
use super::{Context, HopEvents, Story, Topic, write};

impl Story {
    /// Returns the story of the long waits after a world's latest step; none if there are none. It leaves
    /// out the copies that `is_hidden` accepts.
    pub fn for_long_waits(
        names: Names<'_>,
        hop: &Hop,
        is_hidden: impl Fn(&SourcingView<'_>) -> bool,
    ) -> Option<Self> {
        let mut waits = long_waits(names.world());
        waits.retain(|wait| !is_hidden(&wait.copy));
        waits.dedup_by_key(|wait| (wait.copy.cluster, wait.copy.stream));
        let template = match waits.as_slice() {
            [] => None,
            [only] => {
                let origin = only.copy.origin(names.world())?;
                tell!(
                    Topic::WaitsToRetry,
                    "{} can now reach {}, but does not retry at once",
                    Word::Stream(only.copy.cluster, only.copy.stream),
                    Word::Stream(origin.cluster, origin.name)
                )
            }
            several => tell!(
                Topic::WaitsToRetry,
                "{} streams can now reach their origins, but do not retry at once",
                Word::Spelled(several.len() as u64)
            ),
        }?;
        let step = HopEvents { past: names.into(), first: hop.first, end: hop.end };
        let event = step.events().next()?;
        let mut story = write(&Context { names, step, event }, template, hop);
        // The step itself is about something else.
        story.caption.event = None;
        story.caption.class = None;
        Some(story)
    }
}
