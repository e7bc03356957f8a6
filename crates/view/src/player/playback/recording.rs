//! Records the moments of new events, wherever they come from: a lookahead, a run, the clock, or a session
//! that is replayed. So every stretch of a branch has its captions.

use crate::base::names::Names;
use crate::caption::{self, Story};
use crate::events::routine::{is_busy, is_retry, is_routine};
use crate::events::step_index::Hop;
use crate::player::highlights::Cursor;
use crate::player::moments::{Moment, Reason};
use crate::player::pick_moments;
use crate::query::causes::causes;
use windtunnel_engine::client;
use windtunnel_engine::client::user_program::ProgramInput;
use windtunnel_engine::kernel::{EventKind, Span, Time};
use windtunnel_engine::server::{self, ConsumerNote, Removal};
use windtunnel_engine::world::{Event, Input, Note};

use super::{Mode, Playback};

/// The most routine moments in a recording. Words for all would cost more than the simulation.
const MOST_ROUTINE: usize = 100;
/// The least weight of a story that is news, whatever its event.
const NEWS: u8 = 86;
/// The number of the latest moments among which news is no news any more.
const RECENT: usize = 8;
/// The most causes that are followed.
const CAUSES: usize = 200;
/// The longest part that is recorded in one go, and the time for which a fault explains the news.
const LONGEST: Span = Span::secs(60);

/// The moments since the last part.
#[derive(Debug)]
pub(super) struct Recording {
    from: Cursor,
    moments: Vec<Moment>,
    /// True if applications run by themselves.
    busy: bool,
}

impl Playback {
    /// Begins a lookahead: from now on, moments are recorded without being shown.
    pub(crate) fn start_recording(&mut self) {
        self.flush_moments();
        self.mode = Mode::Lookahead;
    }

    /// Begins a lookahead that adds to what was recorded before. Returns the place at which that began.
    pub(crate) fn continue_recording(&mut self) -> Cursor {
        self.mode = Mode::Lookahead;
        self.recording.as_ref().map_or(self.timeline.cursor(), |recording| recording.from)
    }

    /// Returns the moments that were recorded so far.
    pub(crate) fn recorded(&self) -> &[Moment] {
        self.recording.as_ref().map_or(&[], |recording| &recording.moments)
    }

    /// Ends the lookahead, and returns its moments.
    pub(crate) fn stop_recording(&mut self) -> Vec<Moment> {
        self.mode = Mode::Paused;
        self.recording.take().map(|recording| recording.moments).unwrap_or_default()
    }

    /// Returns whether one of the recorded moments is worth a caption at once.
    pub(super) fn has_news(&self) -> bool {
        let recording = self.recording.as_ref();
        recording.is_some_and(|all| all.moments.iter().any(|moment| moment.matters(all.busy)))
    }

    /// Sets whether the user watches the applications: then their routine has captions.
    pub(crate) const fn set_captions_routine(&mut self, tells: bool) {
        self.captions_routine = tells;
    }

    /// Returns those of these moments that are shown. `busy`: applications run by themselves.
    pub(crate) fn pick(&self, moments: &[Moment], busy: bool) -> Vec<Moment> {
        let effects = pick_moments::effects(moments, busy, self.follows_run());
        if !effects.is_empty() || !busy {
            return effects;
        }
        let mut routine = pick_moments::routine(moments, self.timeline.moments().parts().len());
        if !self.captions_routine {
            routine.iter_mut().for_each(|moment| moment.story = None);
        }
        routine
    }

    /// Makes a part of what was recorded outside a lookahead. It must be called before the cursor leaves the
    /// end of its branch.
    pub(crate) fn flush_moments(&mut self) {
        let mode = self.mode;
        let Some(mut recording) = self.recording.take_if(|_| mode != Mode::Lookahead) else {
            return;
        };
        let to = self.timeline.cursor();
        if let Some(last) = recording.moments.last_mut() {
            // A run has stopped because of it.
            last.wanted |= matches!(mode, Mode::Run(_)) && last.cursor.position == to.position;
        }
        let mut moments = self.pick(&recording.moments, recording.busy);
        if moments.iter().all(|moment| !moment.matters(recording.busy)) {
            // No one has followed the message, so its end is enough.
            moments.drain(..moments.len().saturating_sub(1));
        }
        self.timeline.moments_mut().add(recording.from, to, &moments);
    }

    /// Records the step that has led from `before` to the cursor.
    pub(super) fn record(&mut self, before: Cursor, step: Hop) {
        let world = self.timeline.world();
        let recording = self.recording.get_or_insert_with(|| Recording {
            from: before,
            moments: Vec::new(),
            busy: is_busy(world),
        });
        if step.input || step.fault {
            recording.busy = is_busy(world);
        }
        let busy = recording.busy;
        let is_full = recording.moments.len() >= MOST_ROUTINE;
        let is_long = world.now() > recording.from.at + LONGEST;
        // A lesson or a condition may be about any of them.
        let skips = busy && is_full && !self.is_explained_by_lesson() && self.awaited.is_none();
        let names = Names::new(world);
        if !(skips && events(names, step).all(|event| is_routine(world, event)))
            && let Some(story) = caption::story(names, &step)
        {
            let moment = self.moment(step, story, busy);
            if let Some(recording) = &mut self.recording {
                recording.moments.push(moment);
            }
            if is_long {
                self.flush_moments();
            }
        }
    }

    /// Returns the moment of a step with this story.
    fn moment(&self, step: Hop, story: Story, busy: bool) -> Moment {
        let names = Names::new(self.timeline.world());
        let event = story.caption.event.unwrap_or(step.first);
        let chain: Vec<&Event> = causes(names, event).take(CAUSES).collect();
        let reason = match reason(names, &chain, &story) {
            Reason::News | Reason::Expiry if busy && self.is_usual(&story) => Reason::Routine,
            reason => reason,
        };
        let works_until = chain.first().and_then(|event| match &event.kind {
            EventKind::Note(Note::Client(client::Note::WorkStarted { takes, .. })) => {
                Some(event.at + *takes).filter(|until| *until > event.at)
            }
            _ => None,
        });
        Moment {
            cursor: self.timeline.cursor(),
            leaves: leaves(names, step),
            story: Some(story),
            reason,
            root: chain.last().map_or(event, |root| root.id),
            works_until,
            wanted: self.is_explained_by_lesson() && self.lesson.is_about(&self.timeline, step),
        }
    }

    /// Returns whether the same was told a short while ago, and no fault has been injected since.
    fn is_usual(&self, story: &Story) -> bool {
        let now = self.timeline.world().now();
        let inputs = self.timeline.inputs().iter().rev();
        let mut recent = inputs.take_while(|logged| now < logged.at + LONGEST);
        let mut told = self.timeline.moments().all().iter().rev().take(RECENT);
        told.any(|moment| moment.label() == story.label)
            && recent
                .all(|logged| matches!(logged.input, Input::Call { .. }) || logged.input.is_reply())
    }

    /// Returns whether the user's last action was to run code.
    fn follows_run(&self) -> bool {
        let action = self.timeline.last_action();
        matches!(action, Some(Input::Program { does: ProgramInput::Run { .. }, .. }))
    }
}

fn events(names: Names<'_>, step: Hop) -> impl Iterator<Item = &Event> {
    names.trace().since(step.first).take_while(move |event| event.id < step.end)
}

/// Returns the time at which the frame that arrives in a step was sent; the step's own time if none does.
pub(super) fn leaves(names: Names<'_>, step: Hop) -> Time {
    let sent = events(names, step).filter_map(|event| match event.kind {
        EventKind::Arrived { sent, .. } => names.event(sent),
        _ => None,
    });
    sent.map(|event| event.at).min().unwrap_or(step.at)
}

/// Returns the reason to tell the story of an event, which is the first of these causes.
fn reason(names: Names<'_>, chain: &[&Event], story: &Story) -> Reason {
    let (Some(event), Some(root)) = (chain.first(), chain.last()) else { return Reason::Routine };
    let is_followed = |event: &Event| is_followed(names, event);
    let follows = match &event.kind {
        EventKind::Note(Note::Server(server::Note::Removed { reason: Removal::Age, .. })) => {
            return Reason::Expiry;
        }
        // The end of the work has the same reason as its beginning.
        EventKind::Note(Note::Client(client::Note::WorkEnded { .. })) => {
            root.cause.is_some_and(|began| causes(names, began).take(CAUSES).any(is_followed))
        }
        _ => chain.iter().copied().any(is_followed),
    };
    if follows {
        Reason::Action
    } else if story.caption.fault || story.weight >= NEWS || !is_routine(names.world(), event) {
        Reason::News
    } else {
        Reason::Routine
    }
}

/// Returns whether the effects of an event are followed: it comes from outside, or is a second try.
fn is_followed(names: Names<'_>, event: &Event) -> bool {
    match &event.kind {
        EventKind::Note(Note::Client(client::Note::OpStarted { op, .. })) => {
            is_retry(names.world(), event.place, *op)
        }
        EventKind::Timer(_) => false,
        EventKind::Note(
            Note::Client(client::Note::Retried { .. })
            | Note::Server(server::Note::Consumer { what: ConsumerNote::Redelivered { .. }, .. }),
        ) => true,
        _ => event.cause.is_none(),
    }
}
