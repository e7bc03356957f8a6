//! The advisory that servers publish about requests to the API, on `$JS.EVENT.ADVISORY.API`.

use bytes::Bytes;
use serde::Serialize;

use super::{ServerTime, to_json};

/// An API request and its response.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ApiAudit<'a> {
    /// The type: [`ApiAudit::TYPE`].
    pub r#type: &'static str,
    /// Its unique id.
    pub id: &'a str,
    /// The time of the response.
    pub timestamp: ServerTime,
    /// The server that responded.
    pub server: &'a str,
    /// The client that sent the request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<AuditedClient<'a>>,
    /// The subject of the request.
    pub subject: &'a str,
    /// The body of the request.
    #[serde(skip_serializing_if = "str::is_empty")]
    pub request: &'a str,
    /// The body of the response.
    pub response: &'a str,
    /// The domain of the server, if it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub domain: Option<&'a str>,
}

/// The client that sent a request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct AuditedClient<'a> {
    /// The time when it connected.
    pub start: ServerTime,
    /// Its address.
    pub host: &'a str,
    /// Its connection's number on its server.
    pub id: u64,
    /// Its account.
    pub acc: &'a str,
    /// Its connection's name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<&'a str>,
    /// The language of its client library.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<&'a str>,
    /// The version of its client library.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ver: Option<&'a str>,
    /// The server it is connected to.
    pub server: &'a str,
    /// The kind of connection: `Client`.
    pub kind: &'a str,
    /// The protocol: `nats`.
    pub client_type: &'a str,
}

impl ApiAudit<'_> {
    /// The subject on which it is published.
    pub const SUBJECT: &'static str = "$JS.EVENT.ADVISORY.API";

    /// Its type.
    pub const TYPE: &'static str = "io.nats.jetstream.advisory.v1.api_audit";

    /// Returns its JSON.
    pub fn to_json(&self) -> Bytes {
        to_json(self)
    }
}
