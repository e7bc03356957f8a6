//! The one saved form of a run: share links, reloads, downloads and the states of embeds all hold it.
//!
//! A run is its starting world, its inputs and the position at which it ends; the engine reproduces the rest.
//! It also has the digest of the world at that position, so that a page whose engine behaves differently
//! notices. Its text is deflated JSON in base64url, so that nothing in it needs escaping.

pub mod limits;
pub mod link;
mod pack;
pub mod place;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize, Serializer};

use windtunnel_engine::client::user_program::ProgramInput;
use windtunnel_engine::kernel::{LoggedInput, Time};
use windtunnel_engine::nats::go_json::is_default;
use windtunnel_engine::nats::limits::{LimitError, check_count};
use windtunnel_engine::world::{Input, JetStreamId, Role, Topology, World};
use windtunnel_what_if::{Change, RecordedRun};

use crate::format::controls::Values;
use limits::{Limits, MAX_ADDED_CLIENTS, MAX_WIRE_BYTES};
pub use pack::PackError;
use pack::pack;
use place::Place;

/// The version of the format that this page writes, and the only one that it reads. Each text begins with it
/// and a dot.
pub const VERSION: u32 = 6;

/// A run, and the user's place in it.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SavedRun {
    /// The world in which it begins. The state of an embed may leave that to its lesson or playground.
    #[serde(rename = "s", skip_serializing_if = "Option::is_none")]
    pub start: Option<Box<Topology>>,
    /// The inputs, in order.
    #[serde(rename = "i", default, skip_serializing_if = "Vec::is_empty")]
    inputs: Vec<InputDelta>,
    /// The position up to which it is replayed. Only a presentation has inputs after it.
    #[serde(rename = "p")]
    pub position: u64,
    /// The digest of the world there, in hexadecimal; empty if the world is not to be compared.
    #[serde(rename = "d")]
    digest: String,
    /// The position that is shown; none stands for `position`.
    #[serde(rename = "o", skip_serializing_if = "Option::is_none")]
    pub shown: Option<u64>,
    /// True if it is a prepared presentation, which the speaker plays part by part.
    #[serde(rename = "t", default, skip_serializing_if = "is_default")]
    pub is_presented: bool,
    /// The place in its lesson or playground, if it has one.
    #[serde(rename = "l", skip_serializing_if = "Option::is_none")]
    pub place: Option<Place>,
    /// The what-if that it is compared with, if any.
    #[serde(rename = "w", skip_serializing_if = "Option::is_none")]
    pub what_if: Option<LinkedWhatIf>,
    /// True if the run of its programs was left out: see [`SavedRun::without_program_run_if_over`].
    #[serde(rename = "c", default, skip_serializing_if = "is_default")]
    pub has_only_code: bool,
    /// The message that is followed, if any.
    #[serde(rename = "f", skip_serializing_if = "Option::is_none")]
    pub followed: Option<FollowedMessage>,
    /// The user's choices in a playground, which decide the controls and streams that are shown.
    #[serde(rename = "v", default, skip_serializing_if = "is_default")]
    pub choices: Values,
}

/// A message that a link follows, by one of its copies.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FollowedMessage {
    /// The stream's JetStream.
    pub jetstream: JetStreamId,
    /// The stream's name.
    pub stream: String,
    /// The copy's sequence.
    pub seq: u64,
    /// The time at which it was stored: a stream that is created again uses its sequences again.
    pub stored: Time,
    /// The position that is shown.
    pub position: u64,
}

/// A what-if in a link. The link does not hold the second run: the page makes it from the first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LinkedWhatIf {
    /// The change.
    #[serde(rename = "c")]
    pub change: Change,
    /// True if the changed run is on the stage.
    #[serde(rename = "b")]
    pub shows_changed: bool,
    /// The position that is shown, in the run on the stage; none for both outcomes side by side.
    #[serde(rename = "p")]
    pub position: Option<u64>,
}

/// An input with its position and time in nanoseconds, both relative to the input before.
#[derive(Debug, Clone, PartialEq, Deserialize)]
struct InputDelta {
    steps: u64,
    nanos: u64,
    input: Input,
}

impl Serialize for InputDelta {
    /// Serializes it as an array, which is shorter; the derived `Deserialize` reads that too.
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        (self.steps, self.nanos, &self.input).serialize(serializer)
    }
}

/// The reason why a run cannot be written or read, as a clause.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FormatError {
    /// It has another version, or none.
    #[error(
        "its format is unknown to this version of Windtunnel; open it on the site where it was made"
    )]
    Unknown,
    /// It exceeds a limit of size.
    #[error(transparent)]
    TooLarge(PackError),
    /// An input has a name, subject or list that is too large.
    #[error(transparent)]
    Limit(#[from] LimitError),
    /// It is truncated or altered.
    #[error("it is damaged, or only a part of it was copied")]
    Damaged,
    /// It has too many steps.
    #[error("it has {found} steps, and the limit is {limit}")]
    TooFar {
        /// The number of steps.
        found: u64,
        /// The most that are allowed.
        limit: u64,
    },
}

impl From<PackError> for FormatError {
    fn from(error: PackError) -> Self {
        match error {
            PackError::Damaged => Self::Damaged,
            PackError::TooLong { .. } | PackError::TooLarge { .. } => Self::TooLarge(error),
        }
    }
}

/// Returns a value as text: the version, a dot, and its packed JSON.
///
/// # Errors
/// The limit that it exceeds.
pub fn to_text(value: &impl Serialize, limits: Limits) -> Result<String, FormatError> {
    let json = serde_json::to_vec(value).map_err(|_| FormatError::Damaged)?;
    let text = format!("{VERSION}.{}", limits.pack(&json)?);
    limits.check_length(&text)?;
    Ok(text)
}

/// Reads what [`to_text`] has written. A run in the value must then pass [`SavedRun::check`].
///
/// # Errors
/// The text has an unknown format, is damaged, or exceeds a limit.
pub fn from_text<T: DeserializeOwned>(text: &str, limits: Limits) -> Result<T, FormatError> {
    let body = text.strip_prefix(&format!("{VERSION}.")).ok_or(FormatError::Unknown)?;
    serde_json::from_slice(&limits.unpack(body)?).map_err(|_| FormatError::Damaged)
}

impl SavedRun {
    /// Creates the run up to a moment: `world` is the world at that moment, and `inputs` are all inputs of
    /// its branch. Later ones are left out.
    pub fn new(start: &Topology, inputs: &[LoggedInput<Input>], world: &World) -> Self {
        Self { digest: digest_text(world), ..Self::up_to(start, inputs, world.position()) }
    }

    /// Creates the run up to a position, without a digest to compare the world with.
    pub fn up_to(start: &Topology, inputs: &[LoggedInput<Input>], position: u64) -> Self {
        let mut previous_position = 0;
        let mut previous_nanos = 0;
        let delta = |logged: &LoggedInput<Input>| {
            let steps = logged.position - previous_position;
            let nanos = logged.at.0.saturating_sub(previous_nanos);
            previous_position = logged.position;
            previous_nanos = logged.at.0;
            InputDelta { steps, nanos, input: logged.input.clone() }
        };
        let earlier = inputs.iter().take_while(|logged| logged.position < position);
        let inputs = earlier.map(delta).collect();
        Self { start: Some(Box::new(start.clone())), inputs, position, ..Self::default() }
    }

    /// Returns the same run, opened at an earlier position. It is a presentation if inputs follow from there.
    #[must_use]
    pub fn from_start(self, start: u64) -> Self {
        let is_presented = !self.inputs.is_empty() && start <= self.last_input_position();
        Self { position: start, digest: String::new(), shown: None, is_presented, ..self }
    }

    /// Returns the run unchanged if it is within the limits or has no program. Otherwise, returns a run that
    /// ends where the first program is about to start, and has the code of all programs in place of what they
    /// did.
    #[must_use]
    pub fn without_program_run_if_over(self, limits: Limits) -> Self {
        let is_reply = |delta: &InputDelta| delta.input.is_reply();
        let Some(first_reply) = self.inputs.iter().position(is_reply) else { return self };
        let replies = self.inputs.iter().filter(|delta| is_reply(delta)).count();
        if replies <= limits.turns && self.encode_within(limits).is_ok() {
            return self;
        }
        let mut inputs = self.inputs;
        let later = inputs.split_off(first_reply);
        let mut steps = later.first().map_or(0, |reply| reply.steps);
        let mut nanos = later.first().map_or(0, |reply| reply.nanos);
        let mut position = inputs.iter().map(|delta| delta.steps).sum::<u64>() + steps;
        for InputDelta { mut input, .. } in later {
            match &mut input {
                Input::Program { does: ProgramInput::Run { queued, .. }, .. } => *queued = true,
                Input::AddClient(spec) if spec.role == Role::Program => {}
                Input::RemoveClient { .. } => {}
                _ => continue,
            }
            // The inputs that are kept follow each other at once, one position apart.
            inputs.push(InputDelta { steps, nanos, input });
            steps = 1;
            nanos = 0;
            position += 1;
        }
        Self {
            inputs,
            position,
            digest: String::new(),
            shown: self.shown.filter(|shown| *shown < position),
            what_if: None,
            followed: None,
            has_only_code: true,
            ..self
        }
    }

    /// Returns the same run with a place in a lesson or playground.
    #[must_use]
    pub fn at_place(self, place: Option<Place>) -> Self {
        Self { place, ..self }
    }

    /// Returns its text, whatever its size. A share link has that after `#s=`.
    pub fn encode(&self) -> String {
        format!("{VERSION}.{}", pack(&serde_json::to_vec(self).unwrap_or_default()))
    }

    /// Returns its text, after checking that it can be decoded within these limits.
    ///
    /// # Errors
    /// Why it could not be opened.
    pub fn encode_within(&self, limits: Limits) -> Result<String, FormatError> {
        let text = to_text(self, limits)?;
        Self::decode_within(&text, limits)?;
        Ok(text)
    }

    /// Returns its text, if that is within the limits of a share link.
    ///
    /// # Errors
    /// A sentence that names the limit that it exceeds.
    pub fn shareable(&self) -> Result<String, String> {
        let text = self.encode_within(Limits::LINK);
        text.map_err(|why| format!("This run is too large for a link: {why}."))
    }

    /// Parses the text of a share link.
    ///
    /// # Errors
    /// Why it cannot be opened.
    pub fn decode(text: &str) -> Result<Self, FormatError> {
        Self::decode_within(text, Limits::LINK)
    }

    /// Parses the text of a run within these limits.
    ///
    /// # Errors
    /// Why it cannot be opened.
    pub fn decode_within(text: &str, limits: Limits) -> Result<Self, FormatError> {
        let run: Self = from_text(text, limits)?;
        run.check(limits)?;
        Ok(run)
    }

    /// Checks the size of its inputs, and the number of its steps.
    ///
    /// # Errors
    /// The limit that it exceeds.
    pub fn check(&self, limits: Limits) -> Result<(), FormatError> {
        let mut added_clients = 0;
        for delta in &self.inputs {
            delta.input.check_limits()?;
            if let Input::Bytes { bytes, .. } = &delta.input {
                check_count("an input from a connection", bytes.len(), MAX_WIRE_BYTES, "bytes")?;
            }
            added_clients += usize::from(matches!(delta.input, Input::AddClient(_)));
        }
        check_count("a session", added_clients, MAX_ADDED_CLIENTS, "added apps")?;
        let found = self.position.max(self.last_input_position()).max(self.shown.unwrap_or(0));
        if found > limits.steps {
            return Err(FormatError::TooFar { found, limit: limits.steps });
        }
        Ok(())
    }

    fn last_input_position(&self) -> u64 {
        self.inputs.iter().fold(0, |sum: u64, delta| sum.saturating_add(delta.steps))
    }

    /// Returns the topology of the world in which it begins.
    ///
    /// # Errors
    /// It has left that to a lesson or playground.
    pub fn topology(&self) -> Result<Topology, FormatError> {
        self.start.as_deref().cloned().ok_or(FormatError::Damaged)
    }

    /// Returns the run that a what-if repeats.
    ///
    /// # Errors
    /// It has no starting world.
    pub fn run(&self) -> Result<RecordedRun, FormatError> {
        Ok(RecordedRun { topology: self.topology()?, inputs: self.inputs(), end: self.position })
    }

    /// Returns whether saving this in place of an earlier run would lose some of that one, as after an action
    /// in the past. What was tried beside a lesson, such as a test, does not count.
    pub fn drops_part_of(&self, earlier: &Self) -> bool {
        self.start != earlier.start
            || (self.has_only_code && !earlier.has_only_code)
            || !self.actions().starts_with(&earlier.actions())
    }

    /// Returns the inputs without the replies of programs, up to where the run left its lesson.
    fn actions(&self) -> Vec<LoggedInput<Input>> {
        let left = self.place.as_ref().and_then(|place| place.left).unwrap_or(u64::MAX);
        let mut inputs = self.inputs();
        inputs.retain(|logged| !logged.input.is_reply() && logged.position < left);
        inputs
    }

    /// Returns the inputs, in order.
    pub fn inputs(&self) -> Vec<LoggedInput<Input>> {
        let mut position = 0u64;
        let mut at = Time::ZERO;
        let logged = |InputDelta { steps, nanos, input }: &InputDelta| {
            position = position.saturating_add(*steps);
            at = Time(at.0.saturating_add(*nanos));
            LoggedInput { position, at, input: input.clone() }
        };
        self.inputs.iter().map(logged).collect()
    }

    /// Returns whether a world at its position is the one that was saved.
    pub fn is_reproduced_by(&self, world: &World) -> bool {
        let is_same = self.digest.is_empty() || self.digest == digest_text(world);
        self.position == world.position() && is_same
    }
}

fn digest_text(world: &World) -> String {
    format!("{:016x}", world.digest())
}

#[cfg(test)]
mod corpus;
#[cfg(test)]
mod tests;
