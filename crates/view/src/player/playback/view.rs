//! The data of the playback bar: the state of its buttons, the time, and the branches.

use std::sync::Arc;

use crate::base::format::{brief, clock};
use crate::caption::describe_input;
use crate::model::{BranchInfo, PlaybackView, TimelineEvent};
use crate::player::timeline::Timeline;
use crate::player::timeline_scale::Scale;
use crate::player::under_way::describe;
use windtunnel_engine::kernel::BranchId;
use windtunnel_engine::world::{Input, Role};
use windtunnel_lesson::WaitReason;

use super::{Mode, Playback};

/// The line below the caption after the last part of a talk.
const END_OF_TALK: &str = "That was the last part of this talk.";

/// What the page says while time stands still.
#[derive(Debug, Clone, Default)]
pub(crate) struct Standstill {
    /// True if nothing more happens by itself.
    at_rest: bool,
    outlook: Option<String>,
}

impl Playback {
    /// Returns whether the picture moves, or is about to.
    pub(crate) const fn is_playing(&self) -> bool {
        self.keeps_playing || matches!(self.mode, Mode::Clock | Mode::Highlights | Mode::Lookahead)
    }

    /// Returns the state of the playback bar.
    pub(crate) fn view(&self, events: Arc<Vec<TimelineEvent>>, still: Standstill) -> PlaybackView {
        let timeline = &self.timeline;
        let history = self.timeline.history();
        let world = timeline.world();
        let shown = self.shown.as_ref().filter(|_| self.shows_highlights());
        PlaybackView {
            playing: self.is_playing(),
            can_skip: shown.is_some() && !self.keeps_playing && !self.is_stepping,
            passing: shown.and_then(|shown| shown.target().passing).map(brief),
            busy: if let Mode::Run(run) = self.mode {
                Some(run.progress(world))
            } else {
                self.jump_progress()
            },
            clock: clock(world.now()),
            now: world.now(),
            position: world.position(),
            start: history.start_position(),
            end: history.end_position(),
            hop: timeline.hop_number(),
            hops: timeline.hops().len(),
            fraction: Scale::of(timeline).fraction(world.position()),
            at_head: history.at_head(),
            ends_part: timeline.moments().ends_part(world.position()),
            can_back: world.position() > history.start_position(),
            can_undo: !self.undo.is_empty(),
            pace: self.pace,
            events,
            branches: branches(timeline),
            at_rest: still.at_rest,
            outlook: still.outlook,
            shows_output: self.is_command_of_talk(),
        }
    }

    /// Returns what the page says if time stands still at this moment.
    pub(crate) fn standstill(&self) -> Standstill {
        let timeline = &self.timeline;
        let here = self.timeline.world().position();
        let is_task = matches!(self.lesson.wait_reason(timeline), Some(WaitReason::Goal(_)));
        let outlook = if timeline.is_on_talk() {
            timeline.moments().after(here).is_empty().then(|| END_OF_TALK.to_owned())
        } else if let Some((_, undone)) = self.undone.as_ref().filter(|(at, _)| *at == here) {
            Some(undone.clone())
        } else if self.lesson.is_at_end_of_test(timeline) {
            Some("The test is over.".to_owned())
        } else if self.current_moment().is_some() && (is_task || !self.is_in_lesson()) {
            describe(timeline.world())
        } else {
            // A lesson's text says what is to come, or asks the reader for it.
            None
        };
        Standstill { at_rest: self.is_at_rest(), outlook }
    }

    /// Returns the position after which the moments have no labels yet, because they were never shown.
    pub(crate) fn seen_until(&self) -> u64 {
        let unseen = self.unseen.filter(|(branch, _)| *branch == self.timeline.branch());
        unseen.map_or(u64::MAX, |(_, seen)| seen)
    }

    /// Returns whether the speaker of a talk last typed a command at a console.
    fn is_command_of_talk(&self) -> bool {
        let inputs = self.timeline.inputs();
        let world = self.timeline.world();
        let applied = inputs.partition_point(|logged| logged.position < world.position());
        let Some(Input::Call { client, .. }) = inputs[..applied].last().map(|last| &last.input)
        else {
            return false;
        };
        let mut specs = world.topology().clients.iter();
        self.timeline.is_on_talk()
            && specs.any(|spec| spec.name == *client && spec.role == Role::Console)
    }
}

fn branches(timeline: &Timeline) -> Vec<BranchInfo> {
    let branches = timeline.history().branches().iter().enumerate();
    branches
        .map(|(n, branch)| {
            let first = branch.parent.and_then(|(_, position)| {
                branch
                    .inputs
                    .get(branch.inputs.partition_point(|logged| logged.position < position))
            });
            BranchInfo {
                id: BranchId(n),
                name: match (branch.parent, first) {
                    (None, _) => "The first run".to_owned(),
                    (_, None) => "Time passes".to_owned(),
                    (_, Some(first)) => describe_input(&first.input),
                },
                from: first.map(|first| first.at),
                current: BranchId(n) == timeline.branch(),
            }
        })
        .collect()
}
