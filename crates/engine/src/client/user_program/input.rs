//! The inputs of a program.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::client::object::Content;
use crate::kernel::{Digest, Fold};
use crate::nats::go_json::is_default;

use super::protocol::{Language, Reply};

/// An input for a program.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ProgramInput {
    /// Runs a fragment of code.
    Run {
        /// The language: the same for all fragments of a program.
        language: Language,
        /// Source text in the program's language.
        code: Arc<str>,
        /// The files that the code can open from now on.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        files: Vec<Content>,
        /// True if it begins only when the earlier fragments have ended.
        #[serde(default, skip_serializing_if = "is_default")]
        queued: bool,
    },
    /// Interrupts it, like Ctrl+C.
    Interrupt,
    /// Ends it at once. Unlike a crash, that is no fault, and nothing starts it again.
    End {
        /// The reason, as sentences for its output.
        why: Arc<str>,
    },
    /// Ends the turn that is due, with the reply of its worker.
    Reply(Arc<Reply>),
}

impl Fold for ProgramInput {
    fn fold(&self, digest: &mut Digest) {
        digest.variant(self);
        match self {
            Self::Run { code, .. } => digest.bytes(code.as_bytes()),
            Self::Interrupt | Self::End { .. } => {}
            Self::Reply(reply) => reply.fold(digest),
        }
    }
}
