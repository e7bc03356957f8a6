//! The input log: the file in the store directory from which a world is rebuilt.
//!
//! Its first line names the version. Every other line is a CRC-32C in eight hexadecimal digits, a space and
//! the JSON that it covers: first the [`Topology`], then an [`InputRecord`] for each input.

use std::borrow::Cow;
use std::fs::{self, File, OpenOptions, TryLockError};
use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};

use anyhow::{Context, Error, Result, anyhow, bail};
use crc::{CRC_32_ISCSI, Crc, Table};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use windtunnel_engine::kernel::{InputReplayer, Machine, RecordedMoment, Replayed, Span, Time};
use windtunnel_engine::world::{Input, InputError, Topology, World};

pub(crate) const FILE_NAME: &str = "inputs.log";
/// The beginning of the first line.
const MAGIC: &str = "windtunnel bridge input log, ";
/// The rest of the first line. A change of the engine needs no new version: a log is replayed by its times.
const VERSION: &str = "format 2";

/// The length of the checksum at the start of a line, with the space after it.
const CHECKSUM_LENGTH: usize = 9;

static CRC: Crc<u32, Table<16>> = Crc::<u32, Table<16>>::new(&CRC_32_ISCSI);

/// A moment that a world has reached, and the input that was applied then.
#[derive(Debug, Serialize, Deserialize)]
struct InputRecord<'a> {
    /// The number of its line, which reveals a missing line. Version 2.1 and earlier wrote none.
    line: Option<u64>,
    position: u64,
    at: Time,
    /// True if all steps of the instant had been taken.
    #[serde(default)]
    ends_instant: bool,
    /// None if the entry only says how far the world has come.
    input: Option<Cow<'a, Input>>,
}

/// A log that is locked, and read as far as its topology. Nothing is written to it in this state.
pub(crate) struct StoredLog {
    path: PathBuf,
    reader: BufReader<File>,
    /// The number of complete lines that were read.
    lines: u64,
    /// The length of these lines, in bytes.
    length: u64,
    topology: Option<Topology>,
}

impl StoredLog {
    /// Opens the log in a folder; both are created if they are missing.
    ///
    /// # Errors
    /// It cannot be opened, another bridge has it, or its beginning is damaged or of another version.
    pub(crate) fn open(folder: &Path) -> Result<Self> {
        let path = folder.join(FILE_NAME);
        let mut options = OpenOptions::new();
        options.read(true).append(true).create(true);
        // Only the owner may read the log: it holds all that clients send, which can include passwords.
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
        let file = fs::create_dir_all(folder)
            .and_then(|()| options.open(&path))
            .with_context(|| format!("{} cannot be opened", path.display()))?;
        match file.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => bail!(
                "{} is in use by another bridge. Stop that one, or use another store directory",
                path.display()
            ),
            Err(TryLockError::Error(error)) => {
                bail!("{} cannot be locked: {error}", path.display())
            }
        }
        let reader = BufReader::new(file);
        let mut log = Self { path, reader, lines: 0, length: 0, topology: None };
        let line = log.read_line()?;
        // A file that ends within this line was cut off while it was created.
        if !first_line().as_bytes().starts_with(&line) {
            return Err(match line.strip_prefix(MAGIC.as_bytes()) {
                Some(other) => log.refusal(&format!(
                    "is from another version of the bridge ({}; this is {VERSION})",
                    String::from_utf8_lossy(other).trim_end()
                )),
                None => log.refusal("is damaged, or is no input log"),
            });
        }
        log.topology = log.read()?;
        Ok(log)
    }

    /// Returns the topology of the earlier runs, if there were any.
    pub(crate) fn topology(&self) -> Option<&Topology> {
        self.topology.as_ref()
    }

    /// Returns the error for a log that cannot be used; `why` continues a sentence about the file.
    pub(crate) fn refusal(&self, why: &str) -> Error {
        anyhow!(
            "{} {why}. It is left as it is. To start without its streams, delete it or use another \
             store directory",
            self.path.display()
        )
    }

    /// Brings a new world of [`Self::topology`] to the state of the last complete entry.
    ///
    /// # Errors
    /// An entry is damaged or missing, or its input is rejected.
    pub(crate) fn replay(&mut self, world: &mut World) -> Result<()> {
        // The steps that this engine has taken more than the one that wrote the log.
        let mut drift = 0i64;
        while let Some(entry) = self.read::<InputRecord<'_>>()? {
            let number = self.lines;
            if entry.line.is_some_and(|line| line != number) {
                return Err(
                    self.refusal(&format!("lacks lines: the replay differs at line {number}"))
                );
            }
            let position = entry.position.saturating_add_signed(drift);
            let end = RecordedMoment { position, at: Some(entry.at), is_tied: !entry.ends_instant };
            let mut replayer = InputReplayer::<Input>::for_recording([], end);
            while replayer.advance(world) == Replayed::Step {}
            world.idle_until(entry.at);
            drift = world.position().wrapping_sub(entry.position).cast_signed();
            if let Some(input) = &entry.input
                && let Err(why) = world.try_apply_input(input)
            {
                return Err(self.refusal(&format!(
                    "has a request that this version rejects, at line {number}: {why}"
                )));
            }
        }
        Ok(())
    }

    /// Drops a last line that was cut off, and continues the log. It must be new or replayed.
    pub(crate) fn into_writer(self, topology: &Topology) -> InputLog {
        let settings = topology.clusters.iter().flat_map(|cluster| cluster.settings.values());
        let mut jetstreams = settings.filter_map(|settings| settings.jetstream.as_ref());
        let sync = jetstreams.any(|jetstream| jetstream.sync_interval == Span::ZERO);
        let file = self.reader.into_inner();
        let lines = self.lines;
        let mut log =
            InputLog { path: self.path, file, sync, lines, pending: Vec::new(), error: None };
        let mut length = self.length;
        if self.topology.is_none() {
            length = 0;
            log.pending = first_line().into_bytes();
            log.lines = 1;
            log.push(topology);
        }
        // On Windows, a file that is open for appending cannot be shortened.
        let shortened = OpenOptions::new().write(true).open(&log.path);
        log.error = log.error.or(shortened.and_then(|file| file.set_len(length)).err());
        log
    }

    /// Reads a line with its line break. A line without one is the end of the file.
    fn read_line(&mut self) -> Result<Vec<u8>> {
        let mut line = Vec::new();
        let read = self.reader.read_until(b'\n', &mut line);
        read.with_context(|| format!("{} cannot be read", self.path.display()))?;
        if line.ends_with(b"\n") {
            self.lines += 1;
            self.length += line.len() as u64;
        }
        Ok(line)
    }

    /// Reads the value of the next line; none at the end of the file, or if the line was cut off.
    fn read<T: DeserializeOwned>(&mut self) -> Result<Option<T>> {
        let number = self.lines + 1;
        let line = self.read_line()?;
        let Some((last, rest)) = line.split_last() else { return Ok(None) };
        match (*last == b'\n', verified_json(rest)) {
            (false, None) => Ok(None),
            (true, Some(json)) => serde_json::from_slice(json).map(Some).map_err(|error| {
                let why = format!("is from another version of the bridge (line {number}: {error})");
                self.refusal(&why)
            }),
            // Truncation explains neither a complete line with a wrong checksum, nor a valid entry that is
            // followed by anything but a line break.
            (true, None) | (false, Some(_)) => {
                Err(self.refusal(&format!("is damaged at line {number}")))
            }
        }
    }
}

fn first_line() -> String {
    format!("{MAGIC}{VERSION}\n")
}

fn checksum(json: &[u8]) -> String {
    format!("{:08x} ", CRC.checksum(json))
}

/// Returns the JSON of a line, if its checksum is right.
fn verified_json(line: &[u8]) -> Option<&[u8]> {
    let (sum, json) = line.split_at_checked(CHECKSUM_LENGTH)?;
    (!json.is_empty() && sum == checksum(json).as_bytes()).then_some(json)
}

/// A log to which inputs are added.
pub(crate) struct InputLog {
    path: PathBuf,
    file: File,
    /// True if every write is flushed to the disk, as `sync_interval: always` asks.
    sync: bool,
    /// The number of its lines, with those that are pending.
    lines: u64,
    /// The lines that are not written yet.
    pending: Vec<u8>,
    /// The first failure. Nothing is written after it, since the log would have a gap.
    error: Option<std::io::Error>,
}

impl InputLog {
    /// Applies an input to a world and, if it is valid, adds it for the next [`Self::commit`].
    ///
    /// # Errors
    /// The reason why the input is invalid.
    pub(crate) fn apply(&mut self, world: &mut World, input: &Input) -> Result<(), InputError> {
        let ends_instant = world.next_at() != Some(world.now());
        let entry = InputRecord { ends_instant, ..self.record(world, Some(input)) };
        world.try_apply_input(input)?;
        self.push(&entry);
        Ok(())
    }

    /// Records how far a world has run, so that a replay gets as far.
    pub(crate) fn mark(&mut self, world: &World) {
        self.push(&self.record(world, None));
    }

    fn record<'a>(&self, world: &World, input: Option<&'a Input>) -> InputRecord<'a> {
        InputRecord {
            line: Some(self.lines + 1),
            position: world.position(),
            at: world.now(),
            ends_instant: false,
            input: input.map(Cow::Borrowed),
        }
    }

    /// Writes what was added. From then on it survives the end of the process.
    ///
    /// # Errors
    /// This write or an earlier one has failed.
    pub(crate) fn commit(&mut self) -> Result<()> {
        if self.error.is_none() && !self.pending.is_empty() {
            let written = self.file.write_all(&self.pending);
            let synced =
                written.and_then(|()| if self.sync { self.file.sync_data() } else { Ok(()) });
            self.error = synced.err();
            self.pending.clear();
        }
        match &self.error {
            Some(error) => bail!("{} cannot be written: {error}", self.path.display()),
            None => Ok(()),
        }
    }

    fn push(&mut self, value: &impl Serialize) {
        match serde_json::to_vec(value) {
            Ok(json) => {
                self.pending.extend_from_slice(checksum(&json).as_bytes());
                self.pending.extend_from_slice(&json);
                self.pending.push(b'\n');
                self.lines += 1;
            }
            Err(error) => self.error = Some(error.into()),
        }
    }
}
