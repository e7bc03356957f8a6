//! The notice to the user. One on which the player acts later has a variant of its own, so that its
//! wording can change freely.

use windtunnel_engine::world::World;
use windtunnel_what_if::Change;

/// A message to the user, which stays until it is dismissed or replaced.
#[derive(Debug)]
pub(super) enum Notice {
    /// A text that is only shown.
    Text(String),
    /// The speaker is trying something out beside a presentation. It ends when they return.
    Experimenting,
    /// A presentation goes on without the speaker's actions.
    DroppedActions {
        text: String,
        /// The edit of a setting among them, which is offered as a what-if.
        edit: Option<Change>,
    },
}

impl Notice {
    /// Returns the notice that a run cannot go on from this world, for lack of memory.
    pub(super) fn out_of_memory(world: &World) -> Self {
        let megabytes = World::MAX_MEMORY / 1_000_000;
        Self::Text(if world.memory() > World::MAX_MEMORY {
            format!(
                "Paused: this run has used up its {megabytes} MB of memory. You can step back to an \
                 earlier moment and try something different."
            )
        } else {
            format!(
                "Paused: this run and the others that you tried have used up {} MB of memory. Reload \
                 the page to keep only this one.",
                2 * megabytes
            )
        })
    }

    /// Returns the words that the user reads.
    pub(super) fn text(&self) -> &str {
        match self {
            Self::Text(text) | Self::DroppedActions { text, .. } => text,
            Self::Experimenting => {
                "You are experimenting. Press Page down to return to the presentation."
            }
        }
    }

    /// Returns the what-if that it offers, if it offers one.
    pub(super) const fn what_if(&self) -> Option<&Change> {
        match self {
            Self::DroppedActions { edit, .. } => edit.as_ref(),
            Self::Text(_) | Self::Experimenting => None,
        }
    }
}
