//! Explains a stream that does not exist, or whose configuration conflicts with a request.

use windtunnel_console::LineBuilder;
use windtunnel_engine::nats::api::StreamConfig;
use windtunnel_engine::world::ClusterId;
use windtunnel_text::count;

use crate::explanation::{Explanation, Tense};
use crate::stream_ref::StreamRef;

/// The maximum number of differing fields that an explanation names.
const MAX_NAMED_FIELDS: usize = 3;
/// The maximum combined length, in bytes, of the two values of a field that an explanation shows.
const MAX_SHOWN_VALUE_BYTES: usize = 80;

/// A field in which two configurations differ. The values are JSON, except for durations.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Difference {
    /// The field's name in the API.
    pub field: String,
    /// The value in the existing configuration.
    pub existing: String,
    /// The value in the requested configuration.
    pub requested: String,
}

/// The reason why a request conflicts with the existing streams.
#[derive(Debug, Clone, PartialEq, Eq)]
#[cfg_attr(test, derive(strum::IntoStaticStr, strum::VariantNames))]
#[expect(missing_docs, reason = "the sentences in `explain` say what the fields mean")]
pub enum StreamCause {
    /// No region has the domain.
    UnknownDomain { domain: String, known: Vec<String>, cluster: ClusterId },
    /// The stream does not exist. `subjects` are those that it would need.
    Missing {
        stream: StreamRef,
        similar: Option<StreamRef>,
        was_deleted: bool,
        subjects: Vec<String>,
    },
    /// The stream exists only in another JetStream domain.
    Elsewhere { stream: StreamRef, region: String, domain: Option<String> },
    /// The stream exists with another configuration. `update` is the body of an update request that would
    /// apply the new one, or the reason why the server would refuse that.
    Differs {
        stream: StreamRef,
        differences: Vec<Difference>,
        requested: Box<StreamConfig>,
        update: Result<String, String>,
    },
    /// Another stream has one of the subjects.
    SubjectOverlap { subject: String, other: StreamRef, other_subject: String },
    /// A subject overlaps with those on which servers answer.
    ReservedSubject { subject: String, reserved: &'static str },
    /// Fewer servers are eligible than the stream is to have replicas.
    TooFewServers { servers: u64, replicas: u64 },
    /// A stream has copied messages on a subject that is not among its own subjects.
    OnlyCopies { stream: StreamRef, subject: String },
    /// The stream answers no direct gets.
    NoDirectGets { stream: StreamRef },
}

impl StreamCause {
    pub(super) fn explain(&self, tense: Tense) -> Explanation {
        let says = Explanation::new;
        let is_missing = tense.pick("does not exist", "did not exist");
        let exists = tense.pick("exists", "existed");
        let has = tense.pick("has", "had");
        match self {
            Self::UnknownDomain { domain, known, .. } => {
                let known = if known.is_empty() {
                    "Regions get domains only when you add a second region.".to_owned()
                } else {
                    format!("Known domains: {}.", known.join(", "))
                };
                says(format!("No region {has} the JetStream domain {domain}. {known}"))
            }
            Self::Missing { stream, similar, was_deleted, .. } => {
                let state = if *was_deleted { "was deleted" } else { is_missing };
                let hint = similar.as_ref().map(|it| format!(" Hint: {it} {has} a similar name."));
                says(format!("{} {state}.{}", stream.capitalized(), hint.unwrap_or_default()))
            }
            Self::Elsewhere { stream, region, domain: Some(domain) } => says(format!(
                "{} {is_missing}, but one with that name {exists} in {region}. To reach it, \
                 specify the JetStream domain `{domain}`.",
                stream.capitalized()
            )),
            Self::Elsewhere { stream, region, domain: None } => says(format!(
                "{} {is_missing}. One with that name {exists} in {region}, which {has} a separate JetStream.",
                stream.capitalized()
            )),
            Self::Differs { stream, differences, update, .. } => {
                let differences = describe_differences(differences);
                let mut text =
                    format!("{} already existed with different settings: \
                        {differences}.", stream.capitalized());
                if let Err(why) = update {
                    text.push_str(&format!(" An update would have been rejected too: {why}."));
                }
                says(text).clue(format!("{} --json", stream.info()), "config")
            }
            Self::SubjectOverlap { subject, other, other_subject } => says(format!(
                "`{subject}` overlaps with `{other_subject}`, which belonged to {other}. A subject can \
                 belong to only one stream. To copy that stream's messages, use it as a source."
            ))
            .clue(LineBuilder::new("nats stream ls --subject").arg(subject).build(), "Name"),
            Self::ReservedSubject { subject, reserved } => {
                let mut text = format!(
                    "`{subject}` overlaps with `{reserved}`, where the servers receive requests. The \
                     stream would answer those requests with its acks."
                );
                if subject.starts_with(['*', '>']) {
                    text.push_str(" A wildcard also matches a token that begins with `$`, so start the \
                        subject with a literal token.");
                }
                says(text)
            }
            Self::TooFewServers { servers, replicas } => says(format!(
                "Each replica needs its own server, but the stream had only {} available for {replicas} \
                 replicas.",
                count(*servers, "server")
            )),
            Self::OnlyCopies { stream, subject } => says(format!(
                "{} contained messages on `{subject}` but was not listening on that subject, so a lookup \
                 by subject could not find it. Specify the stream by name.",
                stream.capitalized()
            ))
            .clue(stream.info(), "Subjects"),
            Self::NoDirectGets { stream } => says(format!(
                "{} did not answer direct gets because `allow_direct` was off.",
                stream.capitalized()
            ))
            .clue(stream.info(), "Direct Get"),
        }
    }
}

/// Returns the first differences as part of a sentence.
pub(super) fn describe_differences(differences: &[Difference]) -> String {
    let describe = |it: &Difference| match it.existing.len() + it.requested.len() {
        ..=MAX_SHOWN_VALUE_BYTES => {
            format!("`{}` was `{}`, not `{}`", it.field, it.existing, it.requested)
        }
        _ => format!("`{}` differed", it.field),
    };
    let named =
        differences.iter().take(MAX_NAMED_FIELDS).map(describe).collect::<Vec<_>>().join("; ");
    match differences.len().saturating_sub(MAX_NAMED_FIELDS) {
        0 => named,
        more => format!("{named}, and {more} more"),
    }
}
