//! The run that a what-if repeats, and where it comes from.

use std::sync::Arc;

use crate::lesson::Autoplay;
use crate::lesson::index::DEMOS;
use crate::lesson::link::{Link, SceneRef};
use crate::view::player::Player;
use crate::world::Input;
use crate::world::what_if::Run;

/// The name of a run that has no change.
const ORIGINAL: &str = "original";
/// The reason why a run with a user's program is not repeated. Its recorded replies would not fit.
const HAS_PROGRAM: &str = "It has a program of yours. To see what that does in another situation, step \
     back and change something there.";

/// A run, with its name and its scene.
#[derive(Debug, Clone)]
pub(super) struct Source {
    pub(super) name: String,
    pub(super) run: Arc<Run>,
    scene: SceneRef,
}

impl Source {
    /// Returns a run that belongs to no scene.
    pub(super) fn new(name: String, run: Run) -> Self {
        let scene = SceneRef::Own(Box::new(run.topology.clone()));
        Self { name, run: Arc::new(run), scene }
    }

    /// Returns the current branch of a player, to its end. For a demonstration that is all of it, however
    /// much was shown: "what if it were R1?" can be asked at any time.
    pub(super) fn of_player(scene: &SceneRef, player: &Player) -> Result<Self, String> {
        let lesson = player.playthrough().map(|play| play.lesson());
        let has_left =
            || player.link(scene.clone()).lesson.is_some_and(|place| place.left.is_some());
        if let Some(demonstration) = lesson.filter(|one| one.file.starts_with(DEMOS) && !has_left())
        {
            let run = Autoplay::whole_run(demonstration).map_err(|why| why.to_string())?;
            return Ok(Self::new(ORIGINAL.to_owned(), run));
        }
        match player.positions() {
            (start, end) if start == end => Err("Nothing has happened yet.".to_owned()),
            (_, end) => Self::of_link(&Link::up_to(scene.clone(), player.inputs(), end)),
        }
    }

    pub(super) fn of_link(link: &Link) -> Result<Self, String> {
        let run = Arc::new(link.run().map_err(|why| why.to_string())?);
        if run.inputs.iter().any(|logged| matches!(logged.input, Input::Program { .. })) {
            return Err(HAS_PROGRAM.to_owned());
        }
        Ok(Self { name: ORIGINAL.to_owned(), run, scene: link.scene.clone() })
    }

    /// Returns a link to its end.
    pub(super) fn link(&self) -> Link {
        Link::up_to(self.scene.clone(), &self.run.inputs, self.run.end)
    }

    /// Returns whether it has a change already.
    pub(super) fn is_changed(&self) -> bool {
        self.name != ORIGINAL
    }

    /// Returns whether it begins in this scene.
    pub(super) fn is_in(&self, scene: &SceneRef) -> bool {
        self.scene == *scene
    }

    /// Returns whether a player has its inputs and no others. The last one tells: whoever acts, in the past
    /// too, adds one.
    pub(super) fn is_played_by(&self, player: &Player) -> bool {
        let (own, its) = (&self.run.inputs, player.inputs());
        own.len() == its.len() && own.last() == its.last()
    }
}
