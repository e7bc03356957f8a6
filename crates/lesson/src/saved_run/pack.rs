//! Packs bytes as text, and unpacks them, within the same [`Limits`]. So whatever could be packed can be
//! unpacked.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_with_limit};

use super::limits::Limits;

/// The size in bytes up to which a text is compressed as well as possible. Beyond it, speed matters more.
const MAX_BEST_COMPRESSION_BYTES: usize = 200_000;

impl Limits {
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
