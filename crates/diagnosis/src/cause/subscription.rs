//! Explains why a core NATS subscription gets nothing, or why a plain publish does not reach it.

use windtunnel_engine::nats::subject::matches;

use crate::explanation::{Explanation, Tense};

/// The reason why a subscription gets nothing.
#[derive(Debug, Clone, PartialEq, Eq)]
#[cfg_attr(test, derive(strum::IntoStaticStr, strum::VariantNames))]
#[expect(missing_docs, reason = "the sentences in `explain` say what the fields mean")]
pub enum SubscriptionCause {
    /// Nothing was published since the subscription was made. `stored_in` is a stream with earlier matching
    /// messages.
    NothingPublished { subject: String, stored_in: Option<String> },
    /// The subscription was made after a matching message, which no stream has stored.
    CameLater { subject: String },
    /// A token of a pattern has a wildcard among other characters.
    PartialWildcard { token: String },
    /// Another member of its queue group has got messages.
    OtherMember { queue: String, app: String },
    /// A publish has a subject that the subscription of `app` nearly matches.
    NoMatch { subject: String, app: String, pattern: String },
}

impl SubscriptionCause {
    pub(super) fn explain(&self, tense: Tense) -> Explanation {
        match self {
            Self::NothingPublished { subject, stored_in } => {
                let earlier = stored_in.as_ref().map(|stream| {
                    format!(
                        " A core NATS subscription does not receive earlier messages; use a consumer to \
                         read them from {stream}."
                    )
                });
                let nothing = tense
                    .pick("Nothing arrives until a message is published", "No new message arrived");
                Explanation::new(format!(
                    "{nothing} on `{subject}`.{}",
                    earlier.unwrap_or_default()
                ))
            }
            Self::CameLater { subject } => Explanation::new(format!(
                "A message on `{subject}` was published before this subscription existed. Without a \
                 stream, NATS keeps nothing for later."
            )),
            Self::PartialWildcard { token } => Explanation::new(format!(
                "`{token}` matches only itself. A wildcard must be a whole dot-separated token."
            )),
            Self::OtherMember { queue, app } => Explanation::new(format!(
                "Each message goes to only one member of the queue group `{queue}`, and {app} \
                 {} also a member.",
                tense.pick("is", "was")
            )),
            Self::NoMatch { subject, app, pattern } => {
                let rule = if has_token(subject, "*") || has_token(subject, ">") {
                    " Wildcards work only in subscriptions, not when publishing."
                } else if pattern.strip_suffix(".>").is_some_and(|prefix| matches(prefix, subject))
                {
                    " `>` needs at least one more token."
                } else if has_token(pattern, "*")
                    && !has_token(pattern, ">")
                    && pattern.split('.').count() != subject.split('.').count()
                {
                    " `*` matches exactly one token."
                } else {
                    ""
                };
                Explanation::new(format!(
                    "Hint: {app} {} to `{pattern}`, which does not match `{subject}`.{rule}",
                    tense.pick("is subscribed", "was subscribed")
                ))
            }
        }
    }
}

fn has_token(subject: &str, wanted: &str) -> bool {
    subject.split('.').any(|token| token == wanted)
}
