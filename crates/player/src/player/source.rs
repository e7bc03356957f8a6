//! The things that can be opened, and the results of opening them.

use std::sync::Arc;

use windtunnel_engine::world::{TopologyError, World};
use windtunnel_lesson::Lesson;
use windtunnel_lesson::limits::Limits;
use windtunnel_lesson::link::{Link, LinkError, SceneRef};

use super::{Player, SavedRun};

/// Something that can be opened.
#[derive(Debug, Clone)]
pub enum Source {
    /// The beginning of a scene.
    Scene(SceneRef),
    /// The moment of a share link, without its lesson.
    Link(Link),
    /// All of a session.
    Saved {
        /// A link to its end.
        link: Link,
        /// The position to show.
        shown: u64,
        /// True if it is a presentation: see [`is_presented`](super::is_presented).
        is_presented: bool,
    },
    /// A place in a lesson or a playground.
    Lesson(Arc<Lesson>, LessonStart),
}

impl Source {
    /// Returns the source that restores a run, given the lesson or playground in which it was saved.
    ///
    /// # Errors
    /// The run is damaged.
    pub fn from_saved(saved: SavedRun, lesson: Option<Arc<Lesson>>) -> Result<Self, LinkError> {
        let link = saved.link(Limits::FILE)?;
        if let Some(lesson) = lesson
            && link.lesson.is_some()
        {
            return Ok(Self::Lesson(lesson, LessonStart::Saved(saved, 0)));
        }
        let shown = saved.shown.unwrap_or(link.position);
        Ok(Self::Saved { link, shown, is_presented: saved.is_presented })
    }
}

/// The place at which a lesson opens.
#[derive(Debug, Clone)]
pub enum LessonStart {
    /// The beginning of the step with this index, in the lesson's own world.
    Step(usize),
    /// The place of a share link. If the lesson has changed since, the session is put beside it.
    Link(Link),
    /// The place where it was left. A learner's world that cannot be reproduced is replaced by the lesson's
    /// own. If the state belongs to another lesson, it opens at the step with this index.
    Saved(SavedRun, usize),
    /// The step with this index: in the learner's world if the state leads there, else in the lesson's own.
    SavedStep(SavedRun, usize),
}

/// The reason why something cannot be opened.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OpenError {
    /// The link names an unknown scene, or its world cannot be built.
    #[error(transparent)]
    Link(#[from] LinkError),
    /// The world of the scene or lesson cannot be built.
    #[error(transparent)]
    World(#[from] TopologyError),
    /// A call of its setup is invalid, for this reason.
    #[error("a setup call was rejected: {0}")]
    Setup(Arc<str>),
    /// The messages of the session do not fit into memory.
    #[error("it exceeds the {} MB memory limit for a run", World::MAX_MEMORY / 1_000_000)]
    TooLarge,
    /// The user stopped it before there was a world.
    #[error("you stopped it")]
    Stopped,
}

/// A player at its first moment.
#[derive(Debug)]
pub struct Opened {
    /// The player. Its notice says what is missing, if anything.
    pub player: Player,
    /// The scene in which its session began.
    pub scene: SceneRef,
    /// False if only a part was restored. The saved work should then not be overwritten without need.
    pub is_complete: bool,
}
