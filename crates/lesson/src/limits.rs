//! The limits of everything that enters the page, in one table, and the code that packs and unpacks within
//! them. So whatever could be packed can be unpacked. `docs/limits.md` lists them for users.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_with_limit};
use windtunnel_engine::kernel::Work;

/// The size in bytes up to which a text is compressed as well as possible. Beyond it, speed matters more.
const MAX_BEST_COMPRESSION_BYTES: usize = 200_000;

/// The most clients that a link or saved work may add. Those that are removed again stay in the world.
pub(crate) const MAX_ADDED_CLIENTS: usize = 1_000;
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
    /// Work that this browser has saved. Two of them fit into its storage. A watcher of nats-py takes four
    /// turns a second, so the turns are enough for two watchers and an hour.
    pub const SAVED: Self =
        Self { chars: 1_000_000, bytes: 8_000_000, steps: u64::MAX, turns: 30_000 };
    /// Work that is downloaded as a file, also if it is too large for the browser's storage.
    pub const FILE: Self =
        Self { chars: 30_000_000, bytes: 30_000_000, steps: u64::MAX, turns: 100_000 };
    /// The state of an embed, which must fit into `cmi.suspend_data` of SCORM 1.2.
    pub const HOST_STATE: Self = Self { chars: 4_096, ..Self::LINK };
    /// A message from the host of an embed, as JSON. It may hold a link or a lesson.
    pub const HOST_MESSAGE: Self = Self { chars: 200_000, ..Self::LINK };
    /// A third-party lesson: five times our longest one.
    pub const LESSON: Self = Self { chars: 70_000, bytes: 50_000, steps: 0, turns: 0 };

    /// Building the world of a third-party lesson, or typing its setup. All other worlds have
    /// `World::MAX_SETUP`, and every run has `World::MAX_MEMORY`.
    pub const LESSON_SETUP: Work = Work { events: 20_000, bytes: 8 << 20 };
    /// The limit for playing all steps of a third-party lesson.
    pub const LESSON_STEPS: Work = Work { events: 60_000, bytes: 24 << 20 };
    /// The limit for playing the examples of all misses of a third-party lesson.
    pub const LESSON_MISSES: Work = Work { events: 200_000, bytes: 64 << 20 };
    /// The limit for the seconds that a learner lets pass at the end of a step of a third-party lesson.
    pub const LESSON_PAUSE: Work = Work { events: 20_000, bytes: 16 << 20 };

    /// Returns content as deflated bytes in base64url, so that nothing in it needs escaping.
    ///
    /// # Errors
    /// The limit that it exceeds.
    pub fn pack(self, content: &[u8]) -> Result<String, PackError> {
        if content.len() > self.bytes {
            return Err(PackError::TooLarge { limit: self.bytes });
        }
        let text = pack(content);
        self.check_length(&text)?;
        Ok(text)
    }

    /// Reads what [`Self::pack`] has written.
    ///
    /// # Errors
    /// It is damaged, or exceeds a limit.
    pub fn unpack(self, text: &str) -> Result<Vec<u8>, PackError> {
        self.check_length(text)?;
        let packed = URL_SAFE_NO_PAD.decode(text).map_err(|_| PackError::Damaged)?;
        decompress_to_vec_with_limit(&packed, self.bytes).map_err(|why| match why.status {
            TINFLStatus::HasMoreOutput => PackError::TooLarge { limit: self.bytes },
            _ => PackError::Damaged,
        })
    }

    /// Checks the length of a text.
    ///
    /// # Errors
    /// It has too many characters.
    pub const fn check_length(self, text: &str) -> Result<(), PackError> {
        match text.len() {
            found if found > self.chars => Err(PackError::TooLong { found, limit: self.chars }),
            _ => Ok(()),
        }
    }
}

/// Does what [`Limits::pack`] does, without any limit.
pub(crate) fn pack(content: &[u8]) -> String {
    // Levels of deflate: 9 compresses best, and 2 is fast.
    let level = if content.len() <= MAX_BEST_COMPRESSION_BYTES { 9 } else { 2 };
    URL_SAFE_NO_PAD.encode(compress_to_vec(content, level))
}

/// The reason why something cannot be packed or unpacked.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum PackError {
    /// The text has too many characters.
    #[error("it is too long: it has {found} characters, and the limit is {limit}")]
    TooLong {
        /// The number of characters.
        found: usize,
        /// The most that are allowed.
        limit: usize,
    },
    /// The content has too many bytes.
    #[error("its content is too large: the limit is {} kB", limit / 1_000)]
    TooLarge {
        /// The most that are allowed.
        limit: usize,
    },
    /// It is truncated or altered.
    #[error("it is damaged")]
    Damaged,
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const TIGHT: Limits = Limits { chars: 100, bytes: 150, steps: 0, turns: 0 };

    proptest! {
        #[test]
        fn exactly_what_can_be_packed_can_be_unpacked(content in prop::collection::vec(0..9_u8, 0..200)) {
            let unpacked = TIGHT.unpack(&pack(&content));
            prop_assert_ne!(&unpacked, &Err(PackError::Damaged));
            prop_assert_eq!(unpacked.ok(), TIGHT.pack(&content).ok().map(|_| content));
        }
    }
}
