//! The run that a what-if repeats, and where it comes from.

use std::sync::Arc;

use windtunnel_engine::client::user_program::ProgramInput;
use windtunnel_engine::kernel::{Meter, RecordedMoment, Time};
use windtunnel_engine::world::{Input, Workers, World};
use windtunnel_lesson::saved_run::SavedRun;
use windtunnel_player::Player;
use windtunnel_what_if::RecordedRun;

/// The reason why a run without steps cannot be repeated.
const NOTHING_YET: &str =
    "Nothing has happened yet. Publish a message or kill a server, then come back.";

/// A run, with and without the replies of its programs.
#[derive(Debug, Clone)]
pub(crate) struct RunSource {
    /// The run without the replies of programs. A change refers to this one.
    pub(crate) run: Arc<RecordedRun>,
    /// The run including the replies of programs.
    pub(crate) with_replies: Arc<RecordedRun>,
    /// The time at its end, if that is known.
    end_time: Option<Time>,
    /// The link that it comes from, until [`Self::in_this_engine`] has replayed that.
    link: Option<Arc<SavedRun>>,
}

impl RunSource {
    /// Creates the source of a run, whatever its size.
    pub(crate) fn new(run: RecordedRun) -> Self {
        Self {
            run: Arc::new(run.without_replies()),
            with_replies: Arc::new(run),
            end_time: None,
            link: None,
        }
    }

    /// Adds the time at its end, which a link needs.
    pub(crate) fn ending_at(self, end: Time) -> Self {
        Self { end_time: Some(end), ..self }
    }

    /// Returns the source with the positions that this engine gives the run of a link, which another engine
    /// may have made.
    pub(crate) async fn in_this_engine(self, meter: &Meter) -> Result<Self, String> {
        let Some(link) = &self.link else { return Ok(self) };
        let start = World::build(self.run.topology.clone(), meter, World::MAX_SETUP).await;
        let (run, end) = link.replayed(&start.map_err(|why| why.to_string())?, meter).await;
        Ok(Self::new(run).ending_at(end.now()))
    }

    /// Returns the player's current branch, up to its end. For a presentation, returns the complete run
    /// however much of it has been shown, so that "what if it were R1?" can be asked at any time.
    pub(crate) fn from_player(player: &Player) -> Result<Self, String> {
        if let Some(story) = player.complete_story() {
            return Ok(Self::new(story.run()).ending_at(story.history().cursor().now()));
        }
        let (start, end) = player.playback().positions();
        if start == end {
            return Err(NOTHING_YET.to_owned());
        }
        let topology = player.playback().start_topology().clone();
        let inputs = player.playback().inputs().iter().take_while(|logged| logged.position < end);
        let source =
            Self::original(RecordedRun { topology, inputs: inputs.cloned().collect(), end })?;
        let last = player.playback().last_world();
        Ok(if last.position() == end { source.ending_at(last.now()) } else { source })
    }

    pub(crate) fn from_link(link: &SavedRun) -> Result<Self, String> {
        let source = Self::original(link.run().map_err(|why| why.to_string())?)?;
        Ok(Self { end_time: link.end.at, link: Some(Arc::new(link.clone())), ..source })
    }

    fn original(run: RecordedRun) -> Result<Self, String> {
        run.check_size().map_err(|why| why.to_string())?;
        Ok(Self::new(run))
    }

    /// Returns whether the user has approved the code of every program in this run.
    pub(crate) fn is_approved(&self, workers: &Workers) -> bool {
        self.run.inputs.iter().all(|logged| match &logged.input {
            Input::Program { does: ProgramInput::Run { code, .. }, .. } => {
                workers.is_approved(code)
            }
            _ => true,
        })
    }

    /// Returns a link to its end.
    pub(crate) fn link(&self) -> SavedRun {
        let end = match self.end_time {
            Some(at) => RecordedMoment::timed(self.run.end, at),
            None => RecordedMoment::untimed(self.run.end),
        };
        SavedRun::up_to(&self.run.topology, &self.with_replies.inputs, end)
    }

    /// Returns whether a player has exactly the inputs of this run. It compares only their number and the
    /// last one, because any action, even in the past, becomes the last input.
    pub(crate) fn is_played_by(&self, player: &Player) -> bool {
        let mut inputs =
            player.playback().inputs().iter().filter(|logged| !logged.input.is_reply());
        // Positions do not count, because those of a link may be another engine's.
        self.run.inputs.len() == inputs.clone().count()
            && self.run.inputs.last().map(|it| (it.at, &it.input))
                == inputs.next_back().map(|it| (it.at, &it.input))
    }
}
