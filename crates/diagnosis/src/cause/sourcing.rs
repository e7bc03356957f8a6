//! Explains why a mirror or source does not copy from a reachable origin, or has itself as its origin.

use windtunnel_engine::kernel::Time;

use super::tally::Tally;
use crate::explanation::Explanation;
use crate::stream_ref::StreamRef;

/// The reason why a mirror or source lacks some or all messages of its origin. `filters` are its own.
#[derive(Debug, Clone, PartialEq, Eq)]
#[cfg_attr(test, derive(strum::IntoStaticStr, strum::VariantNames))]
#[expect(missing_docs, reason = "the sentences in `explain` say what the fields mean")]
pub enum SourcingCause {
    /// A mirror has the name of its origin, in the same JetStream.
    MirrorsItself { stream: StreamRef },
    /// A mirror of itself was requested, and was not created. `namesake` is the mirror of that name which
    /// another domain already had, with the time of its creation.
    WouldMirrorItself { stream: StreamRef, has_origin: bool, namesake: Option<(StreamRef, Time)> },
    /// A mirror names no domain, but its origin of the same name is in another.
    DomainMissing { stream: StreamRef, origin: StreamRef, domain: String },
    /// The origin lacks the consumer that the mirror or source is to use.
    NoConsumer { stream: StreamRef, origin: StreamRef, name: String },
    /// The origin has refused to create the consumer for the mirror or source.
    Refused { stream: StreamRef, origin: StreamRef, error: String },
    /// The mirror or source works, and `tally` counts the origin's messages by status.
    Counted { origin: StreamRef, tally: Box<Tally>, is_trouble: bool, filters: Vec<String> },
    /// The origin has no messages.
    OriginEmpty { stream: StreamRef, origin: StreamRef, filters: Vec<String> },
}

impl SourcingCause {
    pub(super) fn explain(&self) -> Explanation {
        let says = |text: String| Explanation::new(text);
        match self {
            Self::MirrorsItself { stream } => says(format!(
                "{} names itself as its origin. A mirror can share its origin's name only in another \
                 JetStream domain.",
                stream.capitalized()
            )),
            Self::WouldMirrorItself { stream, namesake: Some((mirror, _)), .. } => says(format!(
                "The request went to the domain of its origin, {stream}. A mirror with the same name must \
                 be created in another domain, as {mirror} was."
            )),
            Self::WouldMirrorItself { stream, has_origin, namesake: None } => says(format!(
                "A mirror with the same name as its origin must be in another JetStream domain. It \
                 must also name the domain of its origin, {stream}{}.",
                if *has_origin { "" } else { ", which did not exist yet" }
            )),
            Self::DomainMissing { origin, domain, .. } => says(format!(
                "No domain was given, so the mirror would have been its own origin. To mirror {origin}, use \
                 the JetStream domain `{domain}`."
            )),
            Self::NoConsumer { stream, origin, name } => says(format!(
                "{} copies through the consumer {name}, which does not exist on {origin}.",
                stream.capitalized()
            )),
            Self::Refused { stream, origin, error } => {
                says(format!("{} refused to deliver to {stream}: {error}.", origin.capitalized()))
                    .clue(stream.info(), "Error")
            }
            Self::Counted { origin, tally, .. } => says(tally.explain(origin)),
            Self::OriginEmpty { stream, origin, .. } => says(format!(
                "{} has nothing to copy from {origin}, which is empty.",
                stream.capitalized()
            )),
        }
    }
}
