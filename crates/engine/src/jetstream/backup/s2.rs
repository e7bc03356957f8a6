//! The s2 compression format, an extension of snappy. This module decompresses it, but writes only
//! uncompressed chunks.
//!
//! A stream is a chain of chunks, each with a kind, a length and a checksum of its data. A compressed chunk
//! holds literals, and copies of earlier data: from a distance, or from the distance of the previous copy
//! ("repeat", which snappy does not have). Any reader of snappy or s2 can read what is written here.

use crc::{CRC_32_ISCSI, Crc};

/// CRC-32C (Castagnoli).
static CRC_32C: Crc<u32> = Crc::<u32>::new(&CRC_32_ISCSI);

/// The reason why bytes are not a valid s2 stream, in the words of the real server's library.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum S2Error {
    /// The format is invalid.
    #[error("s2: corrupt input")]
    Corrupt,
    /// The data of a chunk does not match its checksum.
    #[error("s2: corrupt input, crc mismatch")]
    Checksum,
    /// A chunk has an unknown kind, and may not be skipped.
    #[error("s2: unsupported input")]
    Unsupported,
    /// The unpacked data would exceed `MAX_UNPACKED_SIZE`.
    #[error("insufficient resources")]
    TooLarge,
}

/// The first bytes of every stream.
const STREAM_HEADER: &[u8] = b"\xff\x06\x00\x00S2sTwO";
/// The size of the chunks written here; those that are read may have up to `MAX_CHUNK_SIZE`.
const WRITTEN_CHUNK_SIZE: usize = 1 << 16;
const MAX_CHUNK_SIZE: usize = 4 << 20;
/// The maximum size of the unpacked data, in bytes. It guards against decompression bombs.
const MAX_UNPACKED_SIZE: usize = 256 << 20;

// The kinds of chunks.
const COMPRESSED: u8 = 0x00;
const PLAIN: u8 = 0x01;
const FIRST_SKIPPABLE: u8 = 0x80;
const IDENTIFIER: u8 = 0xff;

/// Packs bytes into a stream.
pub fn pack(bytes: &[u8]) -> Vec<u8> {
    let mut stream = STREAM_HEADER.to_vec();
    for part in bytes.chunks(WRITTEN_CHUNK_SIZE) {
        // A length has three bytes, and includes the four of the checksum.
        let length = (part.len() as u32 + 4).to_le_bytes();
        stream.push(PLAIN);
        stream.extend_from_slice(&length[..3]);
        stream.extend_from_slice(&checksum(part).to_le_bytes());
        stream.extend_from_slice(part);
    }
    stream
}

/// Unpacks the bytes of a stream.
///
/// # Errors
/// The reason why it is invalid.
pub fn unpack(stream: &[u8]) -> Result<Vec<u8>, S2Error> {
    let mut unpacked = Vec::new();
    let mut rest = stream;
    while let Some((head, after)) = rest.split_at_checked(4) {
        let length = usize::from(head[1]) | usize::from(head[2]) << 8 | usize::from(head[3]) << 16;
        let (chunk, after) = after.split_at_checked(length).ok_or(S2Error::Corrupt)?;
        let is_first = rest.len() == stream.len();
        rest = after;
        let kind = head[0];
        match kind {
            IDENTIFIER if matches!(chunk, b"S2sTwO" | b"sNaPpY") => continue,
            // Nothing may come before the identifier.
            _ if is_first => return Err(S2Error::Corrupt),
            COMPRESSED | PLAIN => {}
            IDENTIFIER => return Err(S2Error::Corrupt),
            FIRST_SKIPPABLE.. => continue,
            _ => return Err(S2Error::Unsupported),
        }
        let (expected_checksum, data) = chunk.split_at_checked(4).ok_or(S2Error::Corrupt)?;
        let chunk_start = unpacked.len();
        if kind == PLAIN {
            unpacked.extend_from_slice(data);
        } else {
            unpack_block(data, &mut unpacked)?;
        }
        if unpacked.len() > MAX_UNPACKED_SIZE {
            return Err(S2Error::TooLarge);
        }
        if checksum(&unpacked[chunk_start..]).to_le_bytes() != *expected_checksum {
            return Err(S2Error::Checksum);
        }
    }
    if rest.is_empty() { Ok(unpacked) } else { Err(S2Error::Corrupt) }
}

/// Unpacks the block of a compressed chunk.
fn unpack_block(block: &[u8], out: &mut Vec<u8>) -> Result<(), S2Error> {
    let mut rest = block;
    let size = usize::try_from(super::archive::uvarint(&mut rest).ok_or(S2Error::Corrupt)?);
    let size = size.ok().filter(|size| *size <= MAX_CHUNK_SIZE).ok_or(S2Error::Corrupt)?;
    let begin = out.len();
    let end = begin + size;
    let mut distance = 0;
    while let Some(tag) = rest.split_off_first() {
        let tag_high_bits = usize::from(tag >> 2);
        // The two low bits of a tag say which kind of element follows.
        let length = match tag & 3 {
            // A literal. From 60 on, the tag says how many bytes its length has.
            0 => {
                let length = match tag_high_bits {
                    60..=63 => read_number(&mut rest, tag_high_bits - 59)?.saturating_add(1),
                    short => short + 1,
                };
                out.extend_from_slice(rest.split_off(..length).ok_or(S2Error::Corrupt)?);
                if out.len() > end {
                    return Err(S2Error::Corrupt);
                }
                continue;
            }
            // A copy with a distance of 11 bits.
            1 => {
                let new_distance = usize::from(tag >> 5) << 8 | read_number(&mut rest, 1)?;
                match (new_distance, tag_high_bits & 7) {
                    // Distance 0 repeats the previous distance; 5 to 7 announce a longer length.
                    (0, 5) => 8 + read_number(&mut rest, 1)?,
                    (0, 6) => 4 + (1 << 8) + read_number(&mut rest, 2)?,
                    (0, 7) => 4 + (1 << 16) + read_number(&mut rest, 3)?,
                    (0, short) => 4 + short,
                    (new_distance, short) => {
                        distance = new_distance;
                        4 + short
                    }
                }
            }
            // A copy with a distance of two bytes.
            2 => {
                distance = read_number(&mut rest, 2)?;
                1 + tag_high_bits
            }
            // A copy with a distance of four bytes.
            _ => {
                distance = read_number(&mut rest, 4)?;
                1 + tag_high_bits
            }
        };
        let fits = length <= end.saturating_sub(out.len());
        if distance == 0 || distance > out.len() - begin || !fits {
            return Err(S2Error::Corrupt);
        }
        // Byte by byte, because a copy may overlap its own output.
        for _ in 0..length {
            out.push(out[out.len() - distance]);
        }
    }
    if out.len() == end { Ok(()) } else { Err(S2Error::Corrupt) }
}

/// Reads a little-endian number of this many bytes.
fn read_number(rest: &mut &[u8], bytes: usize) -> Result<usize, S2Error> {
    let digits = rest.split_off(..bytes).ok_or(S2Error::Corrupt)?;
    Ok(digits.iter().rev().fold(0, |number, digit| number << 8 | usize::from(*digit)))
}

/// Returns the checksum that precedes the data of a chunk, masked as snappy's framing format prescribes.
fn checksum(data: &[u8]) -> u32 {
    CRC_32C.checksum(data).rotate_right(15).wrapping_add(0xa282_ead8)
}
