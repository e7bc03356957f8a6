//! The author's own captions in a playground: which one is shown, and when it gives way.
//!
//! The first caption whose conditions hold is the right one. While the picture moves, it takes over only
//! after a delay, so that a passing state does not make the words flicker.

use std::collections::BTreeSet;

use windtunnel_engine::kernel::{BranchId, EventId};
use windtunnel_engine::world::World;
use windtunnel_lesson::captions::{AuthorCaption, Captions};
use windtunnel_lesson::condition::Context;
use windtunnel_lesson::prose::StyledText;
use windtunnel_model::{Caption, CaptionSpan};

use crate::player::timeline::{Cursor, Timeline};

/// The screen time between two checks of the conditions while the picture moves, in milliseconds.
const CHECK_INTERVAL_MS: f64 = 100.0;
/// The delay before a caption appears for the first time since a press, in screen milliseconds.
const FIRST_DELAY_MS: f64 = 200.0;
/// The delay before it appears again. Steady traffic repeats its states about once a second.
const RETURN_DELAY_MS: f64 = 1_500.0;

/// The last press, from which conditions count.
#[derive(Debug)]
struct LastPress {
    branch: BranchId,
    context: Context,
}

/// The author's caption that is on the screen.
#[derive(Debug)]
pub(crate) struct ShownCaption {
    /// Its index in the block.
    pub(crate) index: usize,
    pub(crate) caption: Caption,
    /// True if its conditions have found a failed call.
    pub(crate) explains_failure: bool,
}

/// The time of the latest check.
#[derive(Debug, Clone, Copy)]
struct Check {
    cursor: Cursor,
    screen_ms: f64,
    /// The step at which harm had last grown.
    harm: Option<EventId>,
}

/// The state of the author's captions.
#[derive(Debug, Default)]
pub(crate) struct AuthorCaptions {
    /// None if it is unknown, as in a run that was opened from a link.
    last_press: Option<LastPress>,
    /// None while the automatic caption is shown.
    pub(crate) shown: Option<ShownCaption>,
    /// The indices that were shown since the last press; `None` stands for the automatic caption.
    seen: BTreeSet<Option<usize>>,
    /// The screen time since which another caption has been the right one, in milliseconds.
    outdated_since_ms: Option<f64>,
    last_check: Option<Check>,
}

impl AuthorCaptions {
    /// Lets the conditions count from this moment, at which the user acts.
    pub(crate) fn count_from_now(&mut self, timeline: &Timeline) {
        let context = Context::now(timeline.world());
        let last_press = Some(LastPress { branch: timeline.branch(), context });
        *self = Self { last_press, ..Self::default() };
    }

    /// Returns whether all harm is older than the last press, to which the caption now belongs.
    pub(crate) fn is_past_all_harm(&self, world: &World) -> bool {
        self.last_press.as_ref().is_some_and(|press| {
            world.harms().all(|harm| harm.grew.position <= press.context.before.position())
        })
    }

    /// Checks the conditions, if that is due. `is_moving` is true if time passes.
    pub(crate) fn update(
        &mut self,
        captions: &Captions,
        timeline: &Timeline,
        screen_ms: f64,
        is_moving: bool,
    ) {
        // In the past, the automatic captions tell each step.
        if !timeline.at_head() {
            *self = Self { last_press: self.last_press.take(), ..Self::default() };
            return;
        }
        let cursor = timeline.cursor();
        let harm = timeline.world().harms().map(|harm| harm.step).max();
        let has_values = self.shown.as_ref().is_some_and(|it| captions.all[it.index].has_values());
        let is_current = |last: Check| {
            if is_moving {
                // A number in the caption must change together with the picture.
                let is_outdated = has_values && last.cursor.position != cursor.position;
                return screen_ms < last.screen_ms + CHECK_INTERVAL_MS
                    && last.harm == harm
                    && !is_outdated;
            }
            last.cursor == cursor && self.outdated_since_ms.is_none()
        };
        if self.last_check.is_some_and(is_current) {
            return;
        }
        self.last_check = Some(Check { cursor, screen_ms, harm });
        self.count_events(captions, timeline);

        let world = timeline.world();
        let on_branch = self.last_press.as_ref().filter(|it| it.branch == timeline.branch());
        let press = on_branch.map(|it| &it.context);
        let right = captions.first_true(world, press);
        let fill = |index: usize| match press {
            Some(press) => ShownCaption::new(index, &captions.all[index], world, press),
            None => ShownCaption::new(index, &captions.all[index], world, &Context::now(world)),
        };
        let next = right.map(fill);
        let is_other = right != self.shown.as_ref().map(|it| it.index);
        // The automatic caption about trouble would otherwise flash up before the author's.
        let is_urgent = next
            .as_ref()
            .is_some_and(|it| it.explains_failure || captions.all[it.index].is_about_harm());
        if is_other && is_moving && !is_urgent && !self.seen.is_empty() {
            let delay_ms =
                if self.seen.contains(&right) { RETURN_DELAY_MS } else { FIRST_DELAY_MS };
            if screen_ms < *self.outdated_since_ms.get_or_insert(screen_ms) + delay_ms {
                return;
            }
        }
        self.shown = next;
        self.seen.insert(right);
        self.outdated_since_ms = None;
    }

    /// Counts the latest events before the trace forgets them. If it is too late for that, or the press was
    /// taken back, the last press becomes unknown.
    fn count_events(&mut self, captions: &Captions, timeline: &Timeline) {
        if self.last_press.is_none() && timeline.inputs().is_empty() {
            let context = Context::now(timeline.history().start());
            self.last_press = Some(LastPress { branch: timeline.branch(), context });
        }
        let Some(press) = self.last_press.as_mut().filter(|it| it.branch == timeline.branch())
        else {
            return;
        };
        let trace = timeline.world().sim().trace();
        if (trace.first()..=EventId(trace.len())).contains(&press.context.event) {
            press.context.count_events(timeline.world(), captions.queries());
        } else {
            self.last_press = None;
        }
    }
}

impl ShownCaption {
    fn new(index: usize, caption: &AuthorCaption, world: &World, press: &Context) -> Self {
        let span = |words: StyledText| {
            if words.code { CaptionSpan::Code(words.text) } else { CaptionSpan::Text(words.text) }
        };
        let spans = caption.words(world, press).into_iter().map(span).collect();
        Self {
            index,
            caption: Caption { spans, ..Caption::default() },
            explains_failure: caption.mentions_failure(world, press),
        }
    }
}
