//! The identity of a stream, by which mirrors and sources notice that another stream has the name of their
//! origin now.

use crate::jetstream::api::{ConsumerCall, Endpoint};
use crate::jetstream::sourcing::stream_identity;
use crate::nats::Headers;
use crate::nats::api::{ApiError, ConsumerConfig};

use super::Cluster;

/// The header with the identity of the origin stream.
const IDENTITY: &str = "Nats-Stream-Identity";

impl Cluster {
    /// Checks that a stream has the identity that the request's header expects, if it has that header.
    ///
    /// # Errors
    /// 10225 if another stream has its name now.
    pub(crate) fn check_identity(
        &self,
        endpoint: Endpoint<'_>,
        headers: Option<&Headers>,
    ) -> Result<(), ApiError> {
        let Endpoint::Consumer { stream, call: ConsumerCall::Create { .. } } = endpoint else {
            return Ok(());
        };
        let expected = headers.and_then(|headers| headers.get(IDENTITY)).unwrap_or_default();
        let Some(known) = self.assignments.get(stream) else {
            return Ok(());
        };
        let actual = stream_identity(known.created);
        if expected.is_empty() || actual == expected {
            return Ok(());
        }
        Err(ApiError::stream_identity(format!("expected {expected}, is {actual}")))
    }

    /// Returns the header with the stream's identity, for the answer to a request for a consumer that serves
    /// a mirror or source.
    pub(crate) fn identity_of(&self, stream: &str, config: &ConsumerConfig) -> Option<Headers> {
        if !config.sourcing && !config.direct {
            return None;
        }
        let known = self.assignments.get(stream)?;
        Some(Headers::new([(IDENTITY, stream_identity(known.created))]))
    }
}
