//! Steps that matter: from one milestone to the next, and back. While the user steps, time stands still
//! between the presses, whatever is done to the world.

use std::collections::BTreeSet;

use crate::kernel::EventId;
use crate::view::base::names::Names;
use crate::view::caption;
use crate::view::events::step_index::Hop;
use crate::view::query::causes::causes;

use super::Player;
use super::film::{Cursor, Scene};
use super::lookahead::Until;
use super::timeline::Timeline;

impl Player {
    /// Goes to the next milestone. What leads to it is shown as a short film.
    pub(super) fn step_forward(&mut self) {
        self.playback.is_stepping = true;
        if self.playback.lesson.course.is_some() {
            return self.playback.hop_forward(self.view.reduced_motion);
        }
        self.end_film();
        if let Some(action) = self.playback.acted {
            self.playback.seek(action);
        }
        let known = self.playback.timeline.hops().get(self.playback.timeline.hop_number()..);
        let next = known.and_then(|hops| hops.iter().find(|hop| hop.milestone)).copied();
        if let Some(next) = next {
            return self.playback.seek(next.position);
        }
        if self.playback.nothing_to_come() {
            return self.playback.come_to_rest();
        }
        self.unfold(Until::Milestone, |_| {});
    }

    /// Goes back to the milestone before this moment, or to the beginning.
    pub(super) fn step_back(&mut self) {
        self.playback.is_stepping = true;
        if self.playback.lesson.course.is_some() {
            return self.playback.hop_back();
        }
        let timeline = &self.playback.timeline;
        let here = timeline.spot();
        let is_before =
            |hop: &&Hop| hop.milestone && (hop.position, hop.at) < (here.position, here.at);
        let before = timeline.hops().iter().rfind(is_before).map(|hop| hop.position);
        self.playback.seek(before.unwrap_or(0));
    }

    /// Returns the sentence for the hop at a position of this branch, for its mark on the timeline.
    pub fn story_of(&self, position: u64) -> Option<String> {
        let timeline = &self.playback.timeline;
        let hop = timeline.hops().iter().find(|hop| hop.position == position)?;
        Some(caption::hop(Names::new(timeline.history.head()), hop).text())
    }
}

impl Timeline {
    /// Returns whether the current moment is a milestone that was reached after `from`.
    pub(super) fn is_at_milestone(&self, from: Cursor) -> bool {
        let here = self.world().position();
        here > from.position && self.hop().is_some_and(|hop| hop.milestone && hop.position == here)
    }

    /// Keeps only the scenes that lead to the last one.
    pub(super) fn keep_causes(&self, scenes: &mut Vec<Scene>) {
        let names = Names::new(self.world());
        let Some(last) = scenes.last().map(|scene| scene.hop) else { return };
        let events = (last.first.0..last.end.0).map(EventId);
        let all: BTreeSet<EventId> =
            events.flat_map(|event| causes(names, event)).map(|event| event.id).collect();
        scenes.retain(|Scene { hop, .. }| {
            let is_hop = hop.class.is_some() || hop.milestone;
            is_hop && all.iter().any(|id| hop.first <= *id && *id < hop.end)
        });
    }
}
