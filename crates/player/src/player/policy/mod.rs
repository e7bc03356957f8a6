//! The [`Policy`] of playback: how time passes, what is told, and by which rule playback rests.
//!
//! Only this module knows what a lesson, a presentation, a playground and the user's preferences mean for
//! these three. The modes, the recorder and the view read the result; it knows none of them.

pub(super) mod timing;

use windtunnel_engine::kernel::Span;
use windtunnel_model::Pace;

use timing::Timing;

/// The highest speed of highlights that the page offers.
const HIGHEST_SPEED: f64 = 4.0;
/// The most lines of a pasted block that may wait while the current one is played for the user to watch.
const MAX_WATCHED_LINES: usize = 20;
/// The pace of the lines before those. The player puts its clock forward as far as each frame allows.
const HURRIED_PACE: Pace = Pace::Clock { factor: 1.0 };

/// The content of the current branch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum BranchContent {
    /// The user's own actions.
    FreePlay,
    Lesson,
    /// A lesson whose open task is a design.
    Design,
    /// The test of a learner's program.
    LessonTest,
    /// The run of a test of a learner's design, which they have asked to watch.
    DesignTest,
    /// A recorded run that a speaker presents.
    Presentation,
}

/// The user's choices about playback.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Preferences {
    pub(super) pace: Pace,
    /// True while the user goes from hop to hop.
    pub(super) is_by_hop: bool,
    pub(super) reduced_motion: bool,
}

/// Everything on which the policy depends.
#[derive(Debug, Clone, Copy)]
pub(super) struct Situation {
    pub(super) content: BranchContent,
    pub(super) is_playground: bool,
    /// True if the playground has captions by its author.
    pub(super) is_directed: bool,
    /// True while the user follows one message.
    pub(super) is_following: bool,
    /// The number of pasted lines that have not started.
    pub(super) waiting_lines: usize,
    pub(super) preferences: Preferences,
}

/// The way in which the effects of an action are played.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Effects {
    /// They are run ahead, and then shown as highlights.
    Highlights,
    /// They are run ahead, and the user steps through them.
    Hops,
    /// They happen as the clock runs.
    Clock,
    /// Like [`Self::Clock`], but a typed line first runs to its answer, because the clock may be very slow.
    AnswerThenClock,
}

/// The choice of moments that get a caption.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Telling {
    /// The most important effects of an action, and the news.
    Highlights,
    /// The few moments of a lesson's step. Its outcome stays hidden until they were shown.
    LessonStep,
    /// The faults of a test, and what they lead to.
    Test,
    /// One caption for an action and all its effects.
    Summary,
}

/// The rule by which playback comes to rest.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Rest {
    /// Highlights go on while applications are busy, and a clock runs until it is paused.
    OnPause,
    /// The clock also stops by itself when nothing is under way, and names long waits until then.
    WhenIdle,
    /// Playback stops after each action, and waits for the learner.
    ForLearner,
}

/// The rules of playback in a situation.
#[derive(Debug, Clone, Copy)]
pub(super) struct Policy {
    // How time passes.
    pub(super) pace: Pace,
    pub(super) effects: Effects,
    /// True if the lines of a block follow each other within one frame, because no one can watch so many.
    pub(super) hurries_block: bool,
    pub(super) timing: Timing,
    /// False if highlights jump to their end, and no action starts an endless animation.
    pub(super) is_animated: bool,
    /// True if a burst or a transfer is shown while it runs, instead of as highlights afterwards.
    pub(super) shows_work_live: bool,
    /// The screen time between two drawings of the stage while the clock runs fast.
    pub(super) redraw_interval: Span,

    // What is told.
    pub(super) telling: Telling,
    /// True if the events that the lesson's step is about are always told.
    pub(super) tells_lesson_topic: bool,
    /// False if routine events that do not follow from the user's action get no caption.
    pub(super) tells_routine: bool,
    /// True if an author has chosen the actions, and the times between them.
    pub(super) is_guided: bool,
    /// True if the stage keeps in view what the user's command or program works with.
    pub(super) shows_things_in_use: bool,
    /// False if frames that are still in flight after the last caption are hidden.
    pub(super) shows_leftover_frames: bool,

    // When playback rests.
    pub(super) rest: Rest,
}

impl Policy {
    /// Returns the policy for a situation.
    pub(super) fn new(situation: Situation) -> Self {
        let Preferences { pace, is_by_hop, reduced_motion } = situation.preferences;
        let hurries_block = situation.content == BranchContent::FreePlay
            && situation.waiting_lines > MAX_WATCHED_LINES;
        let pace = if hurries_block { HURRIED_PACE } else { pace };
        let is_by_clock = matches!(pace, Pace::Clock { .. });
        let free_play = Self {
            pace,
            hurries_block,
            effects: if is_by_clock { Effects::AnswerThenClock } else { Effects::Highlights },
            timing: Timing::FREE,
            is_animated: !reduced_motion,
            shows_work_live: true,
            redraw_interval: Span::millis(100),
            telling: Telling::Highlights,
            tells_lesson_topic: false,
            tells_routine: !situation.is_directed,
            is_guided: false,
            shows_things_in_use: !situation.is_following,
            shows_leftover_frames: is_by_clock || is_by_hop || situation.is_following,
            rest: Rest::OnPause,
        };
        let mut policy = match situation.content {
            BranchContent::FreePlay => free_play,
            BranchContent::Presentation => Self { is_guided: true, ..free_play },
            BranchContent::LessonTest => Self { tells_lesson_topic: true, ..free_play },
            BranchContent::DesignTest => Self {
                timing: Timing::TEST,
                telling: Telling::Test,
                tells_lesson_topic: true,
                is_guided: true,
                ..free_play
            },
            BranchContent::Lesson | BranchContent::Design => Self {
                effects: Effects::Highlights,
                timing: Timing::LESSON,
                shows_work_live: false,
                telling: Telling::LessonStep,
                tells_lesson_topic: true,
                is_guided: true,
                shows_things_in_use: false,
                rest: Rest::ForLearner,
                ..free_play
            },
        };
        if situation.content == BranchContent::Design {
            // A change takes effect at once. While it was being shown, the next would cut its commands off.
            policy.is_animated = false;
        }
        if situation.is_playground {
            policy.effects = if is_by_clock { Effects::Clock } else { Effects::Highlights };
            // A message that lands has to be in its cell at once.
            policy.redraw_interval = Span::millis(30);
            policy.telling = Telling::Summary;
            policy.rest = Rest::WhenIdle;
        }
        if is_by_hop {
            policy.effects = Effects::Hops;
        }
        policy
    }

    /// Returns whether the user goes from hop to hop, and reads the exact sentence of each.
    pub(super) fn tells_hops(&self) -> bool {
        self.effects == Effects::Hops
    }

    /// Returns whether the user may skip to a retry, or to the end of a program. In lessons, tests and
    /// presentations, the author decides how much time passes.
    pub(super) fn may_skip_waits(&self) -> bool {
        !self.is_guided && !self.tells_lesson_topic && !self.tells_hops()
    }

    /// Returns whether the calls that a program makes without a pause are run ahead together, like those of
    /// a command. At lower speeds, the user wants to watch such a loop, and to act while it runs.
    pub(super) fn runs_loops_ahead(&self) -> bool {
        let is_fastest = matches!(self.pace, Pace::Highlights { speed } if speed >= HIGHEST_SPEED);
        is_fastest && self.may_skip_waits()
    }

    /// Returns whether more highlights may follow those of an action, without the user's request.
    pub(super) fn may_play_on(&self) -> bool {
        self.rest != Rest::ForLearner && !self.tells_hops()
    }
}
