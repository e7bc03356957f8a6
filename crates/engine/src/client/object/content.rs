//! The content of an object: small texts as they are, larger data as a description, to keep the input log and
//! links short.

use std::fmt;
use std::sync::Arc;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::digest::Hasher;
use crate::nats::go_json::is_default;

/// The largest size of an object in bytes: it is held in memory.
pub const MAX_SIZE: u64 = 64 << 20;

/// The content of an object to put.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "ContentJson", into = "ContentJson")]
pub enum Content {
    /// Literal content, in UTF-8.
    Text(Arc<str>),
    /// Pseudorandom bytes.
    Generated {
        /// The number of bytes.
        size: u64,
        /// The same seed gives the same bytes.
        seed: u64,
    },
    /// A file from outside. In JSON it has only its name, size and digest, so one read from JSON lacks its
    /// bytes.
    File(Arc<File>),
}

/// A file from outside. Two are equal if their names, sizes and digests are.
#[derive(Clone)]
pub struct File {
    /// Its name.
    pub name: String,
    /// Its size in bytes.
    pub size: u64,
    /// Its digest, as an object's metadata has it: `SHA-256=` and base64url.
    pub digest: String,
    /// Its bytes, if available: a single buffer, which all copies share.
    pub bytes: Option<Bytes>,
}

impl PartialEq for File {
    fn eq(&self, other: &Self) -> bool {
        (&self.name, self.size, &self.digest) == (&other.name, other.size, &other.digest)
    }
}

impl Eq for File {}

impl fmt::Debug for File {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "File({:?}, {} bytes, {})", self.name, self.size, self.digest)
    }
}

impl File {
    /// Creates a file with its bytes and its known digest.
    pub fn new(name: &str, bytes: Bytes, digest: String) -> Self {
        let size = bytes.len() as u64;
        Self { name: name.to_owned(), size, digest, bytes: Some(bytes) }
    }
}

impl Default for Content {
    fn default() -> Self {
        Self::Text("".into())
    }
}

impl Content {
    /// Creates a file with these bytes, and computes its digest.
    pub fn file(name: &str, bytes: impl Into<Bytes>) -> Self {
        let bytes = bytes.into();
        let mut hasher = Hasher::default();
        hasher.update(&bytes);
        Self::File(Arc::new(File::new(name, bytes, hasher.finish())))
    }

    /// Returns the size in bytes.
    pub fn size(&self) -> u64 {
        match self {
            Self::Text(text) => text.len() as u64,
            Self::Generated { size, .. } => *size,
            Self::File(file) => file.size,
        }
    }

    /// Returns at most `max_len` bytes from `offset` on. A file's memory is shared, not copied. If a file
    /// lacks its bytes, returns as many generated ones instead.
    pub fn piece(&self, offset: u64, max_len: u64) -> Bytes {
        let size = self.size();
        let from = offset.min(size);
        let to = offset.saturating_add(max_len).min(size);
        let cut = |bytes: &Bytes| {
            let end = bytes.len() as u64;
            bytes.slice(from.min(end) as usize..to.min(end) as usize)
        };
        match self {
            Self::Text(text) => {
                Bytes::copy_from_slice(&text.as_bytes()[from as usize..to as usize])
            }
            Self::Generated { seed, .. } => generated(*seed, from, to),
            Self::File(file) => match &file.bytes {
                Some(bytes) => cut(bytes),
                None => generated(file.size, from, to),
            },
        }
    }

    /// Returns the file, if its bytes are missing.
    pub fn missing(&self) -> Option<&File> {
        match self {
            Self::File(file) if file.bytes.is_none() => Some(file),
            _ => None,
        }
    }
}

/// Generates bytes `from` to `to` for a seed. Each group of eight depends only on the seed and its position
/// (SplitMix64), so that any part can be generated without the others.
fn generated(seed: u64, from: u64, to: u64) -> Bytes {
    let mut bytes = Vec::with_capacity((to - from) as usize + 16);
    let first = from / 8;
    for place in first..to.div_ceil(8) {
        let mut z = seed.wrapping_add(place.wrapping_add(1).wrapping_mul(0x9e37_79b9_7f4a_7c15));
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        bytes.extend_from_slice(&(z ^ (z >> 31)).to_le_bytes());
    }
    let start = (from - first * 8) as usize;
    let bytes = Bytes::from(bytes);
    bytes.slice(start..start + (to - from) as usize)
}

/// The forms of [`Content`] in JSON.
#[derive(Serialize, Deserialize)]
#[serde(untagged, deny_unknown_fields, expecting = "content is one of 'text', 'generated', 'file'")]
enum ContentJson {
    Text {
        text: Arc<str>,
    },
    Generated {
        generated: u64,
        #[serde(default, skip_serializing_if = "is_default")]
        seed: u64,
    },
    File {
        file: String,
        size: u64,
        digest: String,
    },
}

impl From<Content> for ContentJson {
    fn from(content: Content) -> Self {
        match content {
            Content::Text(text) => Self::Text { text },
            Content::Generated { size, seed } => Self::Generated { generated: size, seed },
            Content::File(file) => {
                Self::File { file: file.name.clone(), size: file.size, digest: file.digest.clone() }
            }
        }
    }
}

impl From<ContentJson> for Content {
    fn from(json: ContentJson) -> Self {
        match json {
            ContentJson::Text { text } => Self::Text(text),
            ContentJson::Generated { generated, seed } => Self::Generated { size: generated, seed },
            ContentJson::File { file, size, digest } => {
                Self::File(Arc::new(File { name: file, size, digest, bytes: None }))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::super::digest::digest;
    use super::*;

    #[test]
    fn a_file_is_described_in_json_and_comes_back_without_its_bytes() {
        let content = Content::file("a.txt", "hello");
        let text = serde_json::to_string(&content).unwrap();
        assert_eq!(
            text,
            r#"{"file":"a.txt","size":5,"digest":"SHA-256=LPJNul-wow4m6DsqxbninhsWHlwfp0JecwQzYpOLmCQ="}"#
        );
        let read: Content = serde_json::from_str(&text).expect("readable");
        assert_eq!(read.missing().map(|file| file.name.as_str()), Some("a.txt"));
        assert_eq!((read.size(), read.piece(0, 100).len()), (5, 5));
        assert!(content.missing().is_none());
        assert_eq!(serde_json::to_string(&read).unwrap(), text);
    }

    #[test]
    fn other_contents_come_back_unchanged() {
        for text in [r#"{"text":"hi"}"#, r#"{"generated":300000,"seed":7}"#, r#"{"generated":1}"#] {
            let content: Content = serde_json::from_str(text).expect(text);
            assert_eq!(serde_json::to_string(&content).unwrap(), text);
        }
        for wrong in ["{}", r#"{"text":"a","file":"b"}"#, r#"{"text":"a","colour":1}"#, "1"] {
            assert!(serde_json::from_str::<Content>(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn a_piece_of_a_file_is_no_copy() {
        let bytes = Bytes::from(vec![7u8; 1000]);
        let content = Content::file("f", bytes.clone());
        assert_eq!(content.piece(100, 50).as_ptr(), bytes[100..].as_ptr());
    }

    proptest! {
        #[test]
        fn pieces_of_any_size_make_the_same_content(
            size in 0..500u64, seed in any::<u64>(), step in 1..60u64
        ) {
            let file = Content::file("f", Content::Generated { size, seed }.piece(0, size));
            for content in [Content::Generated { size, seed }, file] {
                let pieces: Vec<Bytes> =
                    (0..size.div_ceil(step)).map(|n| content.piece(n * step, step)).collect();
                prop_assert_eq!(pieces.iter().map(Bytes::len).sum::<usize>() as u64, size);
                prop_assert_eq!(digest(&pieces), digest(&[content.piece(0, size)]));
                prop_assert!(content.piece(size, step).is_empty());
            }
        }
    }
}
