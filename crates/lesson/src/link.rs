//! Share links: a whole session in the fragment of a URL.
//!
//! A session is its scene, the inputs so far and the position that is shown; the engine reproduces the rest.
//! A link also has the digest of the world at that position, so that a page whose engine behaves differently
//! notices. Its text is `<version>.<body>`; the body is deflated JSON in base64url, so that nothing in it
//! needs escaping.

use serde::{Deserialize, Serialize, Serializer};

use windtunnel_engine::client::user_program::ProgramInput;
use windtunnel_engine::kernel::{LoggedInput, Time};
use windtunnel_engine::nats::go_json::is_default;
use windtunnel_engine::nats::limits::{LimitError, check_count};
use windtunnel_engine::world::what_if::{Change, Run};
use windtunnel_engine::world::{Input, JetStreamId, Role, Topology, TopologyError, World, scenes};

use super::controls::Values;
use super::limits::{Limits, MAX_ADDED_CLIENTS, MAX_WIRE_BYTES, PackError, pack};

/// The version of links that this page writes, and the only one that it reads.
pub const VERSION: u32 = 5;

/// The content of a link.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Link {
    /// The scene it begins with.
    #[serde(rename = "s")]
    pub scene: SceneRef,
    /// The inputs, in order.
    #[serde(rename = "i", default, skip_serializing_if = "Vec::is_empty")]
    inputs: Vec<InputDelta>,
    /// The position that is shown.
    #[serde(rename = "p")]
    pub position: u64,
    /// The digest of the world there, in hexadecimal; empty if the world is not to be compared.
    #[serde(rename = "d")]
    digest: String,
    /// The place in the lesson in which it was made, if any.
    #[serde(rename = "l", skip_serializing_if = "Option::is_none")]
    pub lesson: Option<LessonPosition>,
    /// The what-if that the session is compared with, if any. The session then ends at `position`.
    #[serde(rename = "w", skip_serializing_if = "Option::is_none")]
    pub what_if: Option<LinkedWhatIf>,
    /// True if the run of its programs was left out: see [`Link::without_program_run_if_over`].
    #[serde(rename = "c", default, skip_serializing_if = "is_default")]
    pub has_only_code: bool,
    /// The message that is followed, if any. The session then ends at `position`.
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

/// A place in a lesson.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
pub struct LessonPosition {
    /// The lesson's file.
    pub file: String,
    /// The number of entries of its log that the reader has passed (see [`super::Playthrough::log`]).
    pub marks: usize,
    /// The position at which the session left the lesson, if it did.
    #[serde(default)]
    pub left: Option<u64>,
    /// The positions at which the tasks with a design were done. Their tests leave no inputs.
    #[serde(default)]
    pub designs: Vec<u64>,
    /// The learner's decisions, in order; none in a playground, and up to version 1.3.
    #[serde(default)]
    pub decisions: Option<Vec<Decision>>,
}

/// The moment at which a learner let a waiting lesson go on without an input of their own: they pressed
/// Next, answered a question, had a task done, or did it by looking at something.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Decision {
    /// The position of history.
    #[serde(rename = "p")]
    pub position: u64,
    /// The virtual time.
    #[serde(rename = "t")]
    pub at: Time,
    /// True if they did a task by looking at something.
    #[serde(rename = "l", default, skip_serializing_if = "is_default")]
    pub has_looked: bool,
}

impl Decision {
    /// Returns the decision to go on at this moment of a world.
    pub fn now(world: &World) -> Self {
        Self { position: world.position(), at: world.now(), has_looked: false }
    }
}

impl Serialize for LessonPosition {
    /// Serializes it as an array, which is shorter; the derived `Deserialize` reads that too.
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { file, marks, left, designs, decisions } = self;
        if left.is_none() && designs.is_empty() && decisions.is_none() {
            return (file, marks).serialize(serializer);
        }
        (file, marks, left, designs, decisions).serialize(serializer)
    }
}

/// The world in which a session begins.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum SceneRef {
    /// One of [`scenes`], by name.
    Named(String),
    /// A world that belongs to no scene.
    Own(Box<Topology>),
}

impl SceneRef {
    /// Returns its topology.
    ///
    /// # Errors
    /// The scene is unknown.
    pub fn topology(&self) -> Result<Topology, LinkError> {
        match self {
            Self::Named(name) => {
                scenes::named(name).ok_or_else(|| LinkError::UnknownScene(name.clone()))
            }
            Self::Own(topology) => Ok((**topology).clone()),
        }
    }
}

impl Default for SceneRef {
    fn default() -> Self {
        Self::Named(String::new())
    }
}

/// An input with its position and time in nanoseconds, both relative to the input before.
#[derive(Debug, Clone, PartialEq, Deserialize)]
struct InputDelta {
    steps: u64,
    nanos: u64,
    input: Input,
}

impl Serialize for InputDelta {
    /// Serializes it as an array, like [`LessonPosition`].
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        (self.steps, self.nanos, &self.input).serialize(serializer)
    }
}

/// The reason why a link cannot be opened.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LinkError {
    /// Its version is no longer read.
    #[error(
        "this link was made by an older version ({0}; this page reads only version {VERSION}); \
         ask for a new link"
    )]
    OlderVersion(u32),
    /// It has an unknown version.
    #[error(
        "this link was made by a newer version ({found:?}; this page reads only version \
         {VERSION}); open it on the page it came from"
    )]
    OtherVersion {
        /// The text in place of the version.
        found: String,
    },
    /// It exceeds a limit of size.
    #[error(transparent)]
    TooLarge(PackError),
    /// An input has a name, subject or list that is too large.
    #[error(transparent)]
    Limit(#[from] LimitError),
    /// It is truncated or altered.
    #[error("this link is damaged; copy the whole link, from beginning to end")]
    Damaged,
    /// It names an unknown scene.
    #[error("this link needs the scene {0:?}, which does not exist here")]
    UnknownScene(String),
    /// Its own world is invalid.
    #[error("this link's simulation cannot be built: {0}")]
    Topology(#[from] TopologyError),
    /// It has too many steps.
    #[error("it has {found} steps, and the limit is {limit}")]
    TooFar {
        /// The number of steps.
        found: u64,
        /// The most that are allowed.
        limit: u64,
    },
}

impl From<PackError> for LinkError {
    fn from(error: PackError) -> Self {
        match error {
            PackError::Damaged => Self::Damaged,
            PackError::TooLong { .. } | PackError::TooLarge { .. } => Self::TooLarge(error),
        }
    }
}

impl Link {
    /// Creates the link of a session at a moment: `world` is the world at that moment, `inputs` are all
    /// inputs of its branch. Later ones are left out.
    pub fn new(scene: SceneRef, inputs: &[LoggedInput<Input>], world: &World) -> Self {
        Self { digest: digest_text(world), ..Self::up_to(scene, inputs, world.position()) }
    }

    /// Creates the link of a session up to a position, without a digest to compare the world with.
    pub fn up_to(scene: SceneRef, inputs: &[LoggedInput<Input>], position: u64) -> Self {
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
        Self { scene, inputs, position, ..Self::default() }
    }

    /// Returns the link to the beginning of the same session, with everything that follows.
    #[must_use]
    pub fn from_start(self, start: u64) -> Self {
        Self { position: start, digest: String::new(), ..self }
    }

    /// Returns the link unchanged if it is within the limits or has no program. Otherwise, returns a link
    /// that ends where the first program is about to run, and has the code of all programs in place of what
    /// they did.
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
            what_if: None,
            followed: None,
            has_only_code: true,
            ..self
        }
    }

    /// Returns the same link with a place in a lesson.
    #[must_use]
    pub fn in_lesson(mut self, place: Option<LessonPosition>) -> Self {
        self.lesson = place;
        self
    }

    /// Returns the text of the link, to be put after `#s=`.
    pub fn encode(&self) -> String {
        format!("{VERSION}.{}", pack(&serde_json::to_vec(self).unwrap_or_default()))
    }

    /// Returns the text of the link, after checking that it can be decoded within these limits.
    ///
    /// # Errors
    /// Why it could not be opened.
    pub fn encode_within(&self, limits: Limits) -> Result<String, LinkError> {
        let json = serde_json::to_vec(self).map_err(|_| LinkError::Damaged)?;
        let text = format!("{VERSION}.{}", limits.pack(&json)?);
        Self::decode_within(&text, limits)?;
        Ok(text)
    }

    /// Returns the text of the link, if it is within the limits of a share link.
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
    pub fn decode(text: &str) -> Result<Self, LinkError> {
        Self::decode_within(text, Limits::LINK)
    }

    /// Parses the text of a link within these limits.
    ///
    /// # Errors
    /// Why it cannot be opened.
    pub fn decode_within(text: &str, limits: Limits) -> Result<Self, LinkError> {
        let (version, body) = text.split_once('.').ok_or(LinkError::Damaged)?;
        if let Ok(older @ 1..VERSION) = version.parse() {
            return Err(LinkError::OlderVersion(older));
        }
        if version != VERSION.to_string() {
            let found = version.chars().take(20).collect();
            return Err(LinkError::OtherVersion { found });
        }
        let link: Self =
            serde_json::from_slice(&limits.unpack(body)?).map_err(|_| LinkError::Damaged)?;
        link.check_inputs()?;
        let last_input_position =
            link.inputs.iter().fold(0, |sum: u64, delta| sum.saturating_add(delta.steps));
        match link.position.max(last_input_position) {
            found if found > limits.steps => Err(LinkError::TooFar { found, limit: limits.steps }),
            _ => Ok(link),
        }
    }

    fn check_inputs(&self) -> Result<(), LimitError> {
        let mut added_clients = 0;
        for delta in &self.inputs {
            delta.input.check_limits()?;
            if let Input::Bytes { bytes, .. } = &delta.input {
                check_count("an input from a connection", bytes.len(), MAX_WIRE_BYTES, "bytes")?;
            }
            added_clients += usize::from(matches!(delta.input, Input::AddClient(_)));
        }
        check_count("a session", added_clients, MAX_ADDED_CLIENTS, "added apps")
    }

    /// Returns the session up to the position that is shown, as a run.
    ///
    /// # Errors
    /// The scene is unknown.
    pub fn run(&self) -> Result<Run, LinkError> {
        Ok(Run { topology: self.scene.topology()?, inputs: self.inputs(), end: self.position })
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

    /// Returns whether a world at the link's position is the one that was shared.
    pub fn is_reproduced_by(&self, world: &World) -> bool {
        let is_same = self.digest.is_empty() || self.digest == digest_text(world);
        self.position == world.position() && is_same
    }
}

fn digest_text(world: &World) -> String {
    format!("{:016x}", world.digest())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use windtunnel_engine::world::faults::CRASH;

    use super::*;
    use crate::link_tests::open;
    use windtunnel_engine::client::{Call, Draft};
    use windtunnel_engine::kernel::Span;
    use windtunnel_engine::world::History;

    fn session() -> History {
        let mut history = History::new(World::new(scenes::one_order()).unwrap(), 500);
        for n in 0..20 {
            let message = Draft {
                subject: "orders.new".to_owned(),
                text: serde_json::json!({ "id": n }).to_string(),
                ..Draft::default()
            };
            let call = Call::JsPublish { message, count: 1, retries: 2, timeout: None };
            history.apply_input(Input::Call { client: "checkout".to_owned(), call });
            for _ in 0..40 {
                history.forward();
            }
            let process = "us-east/n2".to_owned();
            history.apply_input(match n % 2 {
                0 => CRASH.at(process),
                _ => Input::Restart { process },
            });
            let until = history.cursor().now() + Span::millis(300);
            while history.next_at().is_some_and(|next| next <= until) && history.forward() {}
        }
        history
    }

    fn link_of(history: &History) -> Link {
        let inputs = &history.branches()[history.current().0].inputs;
        Link::new(SceneRef::Named("one-order".to_owned()), inputs, history.cursor())
    }

    #[test]
    fn a_session_opens_where_it_was_shared() {
        let mut history = session();
        history.seek(history.end_position() - 77);
        let link = link_of(&history);
        let text = link.encode();
        assert!(text.len() <= 1_000, "40 inputs make {} characters", text.len());
        assert!(text.chars().all(|c| c.is_ascii_graphic() && !"\"<>`#".contains(c)), "{text}");
        let read = Link::decode(&text).unwrap();
        assert_eq!(read, link);
        assert!(read.is_reproduced_by(&open(&read)));
    }

    #[test]
    fn a_replay_that_diverges_is_noticed() {
        let history = session();
        let mut link = link_of(&history);
        link.inputs.remove(3);
        assert!(!link.is_reproduced_by(&open(&link)));
    }

    #[test]
    fn a_link_can_lead_into_a_lesson() {
        let link = link_of(&session());
        for left in [None, Some(1_234)] {
            let place = LessonPosition {
                file: "work-queue.md".to_owned(),
                marks: 7,
                left,
                ..LessonPosition::default()
            };
            let text = link.clone().in_lesson(Some(place.clone())).encode();
            assert_eq!(Link::decode(&text).unwrap().lesson, Some(place));
        }
    }

    #[test]
    fn another_digest_is_noticed() {
        let link = link_of(&session());
        let other = Link { digest: "0".repeat(16), ..link.clone() };
        let world = open(&link);
        assert!(!Link::decode(&other.encode()).unwrap().is_reproduced_by(&world));
    }

    #[test]
    fn a_link_of_an_older_version_is_refused() {
        let body = pack(&serde_json::to_vec(&link_of(&session())).unwrap());
        for version in [1, 2] {
            let error = Link::decode(&format!("{version}.{body}")).unwrap_err();
            assert_eq!(error, LinkError::OlderVersion(version));
            assert!(error.to_string().contains("made by an older version"), "{error}");
        }
    }

    #[test]
    fn what_cannot_be_opened_says_why() {
        let text = link_of(&session()).encode();
        let body = text.split_once('.').unwrap().1;
        let other = Link::decode(&format!("7.{body}")).unwrap_err();
        assert_eq!(other, LinkError::OtherVersion { found: "7".to_owned() });
        assert!(other.to_string().contains("this page reads only version 5"), "{other}");
        let cut = &text[..text.len() / 2];
        assert_eq!(Link::decode(cut).unwrap_err(), LinkError::Damaged);
        assert_eq!(Link::decode("nonsense").unwrap_err(), LinkError::Damaged);
        let long = format!("{VERSION}.") + &"A".repeat(Limits::LINK.chars + 1);
        assert!(Link::decode(&long).unwrap_err().to_string().ends_with("the limit is 65536"));
        let mut link = link_of(&session());
        link.scene = SceneRef::Named("nowhere".to_owned());
        assert!(matches!(link.scene.topology(), Err(LinkError::UnknownScene(_))));
        let limit = Limits::LINK.steps;
        link.position = limit + 1;
        assert_eq!(
            Link::decode(&link.encode()).unwrap_err(),
            LinkError::TooFar { found: limit + 1, limit }
        );
        link.scene = SceneRef::Own(Box::new(Topology::single("a b", &["n1"])));
        assert!(World::new(link.scene.topology().unwrap()).is_err());
    }

    proptest! {
        #[test]
        fn decoding_arbitrary_text_does_not_panic(text in ".{0,300}", body in "[A-Za-z0-9_-]{0,300}") {
            let _ = Link::decode(&text);
            let _ = Link::decode(&format!("{VERSION}.{body}"));
        }
    }
}
