//! The entries of an archive: a header of five numbers, a name and a payload.

use super::{BackupError, Result};

/// The first bytes of an archive.
pub(super) const MAGIC: &[u8; 8] = b"NATSARC1";

const MAX_NAME_BYTES: u64 = 1 << 20;

/// An entry. An entirely empty one ends the archive.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(super) struct ArchiveEntry<'a> {
    /// Its name; for a message, the subject.
    pub(super) name: &'a str,
    /// The time at which it was written, in nanoseconds since 1970.
    pub(super) at: i64,
    /// The sequence of a message.
    pub(super) seq: u64,
    /// The header block of a message.
    pub(super) headers: &'a [u8],
    /// The payload of a message, or the JSON of the stream's state or of a consumer.
    pub(super) payload: &'a [u8],
}

impl<'a> ArchiveEntry<'a> {
    /// Returns an entry that is not a message.
    pub(super) fn metadata(name: &'a str, at: i64, payload: &'a [u8]) -> Self {
        Self { name, at, payload, ..Self::default() }
    }
}

pub(super) fn write_entry(out: &mut Vec<u8>, entry: &ArchiveEntry<'_>) {
    let ArchiveEntry { name, at, seq, headers, payload } = entry;
    // Zigzag encoding: the sign is the lowest bit.
    let zigzag_time = (*at << 1 ^ *at >> 63) as u64;
    for number in [name.len() as u64, zigzag_time, *seq, headers.len() as u64, payload.len() as u64]
    {
        write_uvarint(out, number);
    }
    for part in [name.as_bytes(), headers, payload] {
        out.extend_from_slice(part);
    }
}

fn write_uvarint(out: &mut Vec<u8>, mut number: u64) {
    while number >= 0x80 {
        out.push(number as u8 | 0x80);
        number >>= 7;
    }
    out.push(number as u8);
}

/// Reads an unsigned varint and advances `rest`. Returns `None` if it is cut off or exceeds 64 bits.
pub(super) fn uvarint(rest: &mut &[u8]) -> Option<u64> {
    let mut number = 0;
    for shift in (0..64).step_by(7) {
        let byte = rest.split_off_first()?;
        let digit = u64::from(byte & 0x7f);
        if digit << shift >> shift != digit {
            return None;
        }
        number |= digit << shift;
        if byte & 0x80 == 0 {
            return Some(number);
        }
    }
    None
}

/// Reads the entries of an unpacked archive in order.
#[derive(Debug)]
pub(super) struct Reader<'a> {
    rest: &'a [u8],
}

impl<'a> Reader<'a> {
    pub(super) fn new(archive: &'a [u8]) -> Result<Self> {
        match archive.split_at_checked(MAGIC.len()) {
            Some((magic, rest)) if magic == MAGIC => Ok(Self { rest }),
            // nats-server's `processStreamRestore` tries to read it as a tar file, the older format, and
            // fails with this text.
            _ => Err(BackupError("EOF".to_owned())),
        }
    }

    /// Reads the next entry. Running out of bytes is an error, because an archive ends with an empty entry.
    pub(super) fn next(&mut self) -> Result<ArchiveEntry<'a>> {
        if self.rest.is_empty() {
            return Err(BackupError("EOF".to_owned()));
        }
        self.read_entry().ok_or_else(|| BackupError("archive: invalid archive stream".to_owned()))
    }

    fn read_entry(&mut self) -> Option<ArchiveEntry<'a>> {
        let name_len = uvarint(&mut self.rest).filter(|length| *length <= MAX_NAME_BYTES)?;
        let zigzag_time = uvarint(&mut self.rest)?;
        let at = (zigzag_time >> 1) as i64 ^ -((zigzag_time & 1) as i64);
        let seq = uvarint(&mut self.rest)?;
        let headers_len = uvarint(&mut self.rest)?;
        let payload_len = uvarint(&mut self.rest)?;
        let name = std::str::from_utf8(self.take(name_len)?).ok()?;
        Some(ArchiveEntry {
            name,
            at,
            seq,
            headers: self.take(headers_len)?,
            payload: self.take(payload_len)?,
        })
    }

    fn take(&mut self, length: u64) -> Option<&'a [u8]> {
        self.rest.split_off(..usize::try_from(length).ok()?)
    }
}
