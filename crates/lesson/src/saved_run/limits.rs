//! The limits of links, saved work and the messages of a host. `docs/limits.md` lists them for users.

use crate::format::size::MAX_BYTES;

/// The most clients that a link or saved work may add. Those that are removed again stay in the world.
pub(crate) const MAX_ADDED_CLIENTS: usize = 1_000;
/// The most bytes of the label of a press. It is compared at each step of a replay.
pub(crate) const MAX_LABEL_BYTES: usize = 1_000;
/// The most bytes that a connection from outside gets in one input of a link. They are all parsed at once.
pub(crate) const MAX_WIRE_BYTES: usize = 64 << 10;

/// The limits of one kind of text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Limits {
    /// The most characters of the packed text.
    pub chars: usize,
    /// The most bytes of its content.
    pub bytes: usize,
    /// The most steps of the session in it.
    pub steps: u64,
    /// The most turns of programs in it. More would take long to compress, so a longer session keeps only the
    /// programs' code.
    pub turns: usize,
}

impl Limits {
    /// A share link, which must pass through browsers, mail and chat.
    pub const LINK: Self = Self { chars: 65_536, bytes: 4_000_000, steps: 2_000_000, turns: 2_000 };
    /// Work in the browser or in a download. A watcher of nats-py takes four turns a second, so the turns are
    /// enough for two watchers and three hours.
    pub const SAVED: Self =
        Self { chars: 30_000_000, bytes: 30_000_000, steps: u64::MAX, turns: 100_000 };
    /// The state of an embed, which must fit into `cmi.suspend_data` of SCORM 1.2.
    pub const HOST_STATE: Self = Self { chars: 4_096, ..Self::LINK };
    /// The state of an embed whose host keeps more. It must fit into a message.
    pub const LONG_HOST_STATE: Self = Self { chars: 190_000, ..Self::LINK };
    /// A message from the host of an embed, as JSON. It may hold a link or a lesson.
    pub const HOST_MESSAGE: Self = Self { chars: 200_000, ..Self::LINK };
    /// A third-party lesson in a link.
    pub const LESSON: Self = Self { chars: 70_000, bytes: MAX_BYTES, steps: 0, turns: 0 };
}
