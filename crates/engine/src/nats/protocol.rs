//! The client protocol as values: the operations of clients and servers, and the two JSON bodies.
//!
//! Inside the simulation these are sent as they are; `codec` turns them into bytes and back.

use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize};

use super::{Message, Subject};
use crate::nats::go_json::is_default;

/// A subscription's id, chosen by the client and unique on its connection.
pub type Sid = Arc<str>;

/// An operation that a client sends.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ClientOp {
    /// `CONNECT`: the client's name, credentials and options.
    Connect(Box<ConnectOptions>),
    /// `PUB`, or `HPUB` if the message has headers.
    Pub(Message),
    /// `SUB`: subscribes to `subject`, alone or as a member of `queue`.
    Sub {
        /// The subject or pattern.
        subject: Subject,
        /// The queue group, if any.
        queue: Option<Subject>,
        /// The subscription's id.
        sid: Sid,
    },
    /// `UNSUB`: ends a subscription, at once or after `max` deliveries counted since `SUB`.
    Unsub {
        /// The subscription's id.
        sid: Sid,
        /// The number of deliveries; `None` means at once.
        max: Option<u64>,
    },
    /// `PING`: asks the other side for a `PONG`.
    Ping,
    /// `PONG`: the answer to a `PING`.
    Pong,
}

impl ClientOp {
    /// Returns the verb as it is on the wire.
    pub const fn verb(&self) -> &'static str {
        match self {
            Self::Connect(_) => "CONNECT",
            Self::Pub(message) => match message.headers {
                Some(_) => "HPUB",
                None => "PUB",
            },
            Self::Sub { .. } => "SUB",
            Self::Unsub { .. } => "UNSUB",
            Self::Ping => "PING",
            Self::Pong => "PONG",
        }
    }
}

/// An operation that a server sends to a client.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ServerOp {
    /// `INFO`: the first operation on every connection, and again when something changed.
    Info(Box<ServerInfo>),
    /// `MSG`, or `HMSG` if the message has headers.
    Msg {
        /// The subscription it is for.
        sid: Sid,
        /// Subject, reply subject, headers and payload.
        message: Message,
    },
    /// `+OK`, in verbose mode only.
    Ok,
    /// `-ERR`: the text between the quotes.
    Err(Arc<str>),
    /// `PING`: asks the other side for a `PONG`.
    Ping,
    /// `PONG`: the answer to a `PING`.
    Pong,
}

impl ServerOp {
    /// Returns the verb as it is on the wire.
    pub const fn verb(&self) -> &'static str {
        match self {
            Self::Info(_) => "INFO",
            Self::Msg { message, .. } => match message.headers {
                Some(_) => "HMSG",
                None => "MSG",
            },
            Self::Ok => "+OK",
            Self::Err(_) => "-ERR",
            Self::Ping => "PING",
            Self::Pong => "PONG",
        }
    }
}

/// The body of `CONNECT`. [`Default`] has the values the server assumes for absent fields, so a bare
/// `CONNECT {}` is verbose and pedantic; [`ConnectOptions::client`] has what libraries send.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConnectOptions {
    /// True if the server answers every operation with `+OK`.
    #[serde(deserialize_with = "true_if_null")]
    pub verbose: bool,
    /// True if the server checks publish subjects.
    #[serde(deserialize_with = "true_if_null")]
    pub pedantic: bool,
    /// A user JWT.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub jwt: Option<String>,
    /// A public NKey.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub nkey: Option<String>,
    /// The signed nonce.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sig: Option<String>,
    /// A user name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// The user's password.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pass: Option<String>,
    /// The secret for token authentication.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub auth_token: Option<String>,
    /// True if the client requires TLS.
    pub tls_required: bool,
    /// The connection's name, for people.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The client library's language.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<String>,
    /// The client library's version.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// 1 if the client understands further `INFO`s; the server allows 0 and 1.
    pub protocol: i32,
    /// True if the connection gets its own messages too.
    #[serde(deserialize_with = "true_if_null")]
    pub echo: bool,
    /// True if the client understands headers.
    pub headers: bool,
    /// True if the client wants a 503 when nobody receives a request. Requires `headers`.
    pub no_responders: bool,
}

/// Deserializes an option that is on by default: in Go, null leaves a field as it is.
fn true_if_null<'de, D: Deserializer<'de>>(deserializer: D) -> Result<bool, D::Error> {
    Ok(Option::deserialize(deserializer)?.unwrap_or(true))
}

impl Default for ConnectOptions {
    fn default() -> Self {
        Self {
            verbose: true,
            pedantic: true,
            jwt: None,
            nkey: None,
            sig: None,
            user: None,
            pass: None,
            auth_token: None,
            tls_required: false,
            name: None,
            lang: None,
            version: None,
            protocol: 0,
            echo: true,
            headers: false,
            no_responders: false,
        }
    }
}

impl ConnectOptions {
    /// Returns the options that a present-day client library sends.
    pub fn client(name: &str) -> Self {
        Self {
            verbose: false,
            pedantic: false,
            name: Some(name.to_owned()),
            protocol: 1,
            headers: true,
            no_responders: true,
            ..Self::default()
        }
    }
}

/// The fields of `INFO` that are simulated, in nats-server's field order; empty and false options are
/// omitted.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct ServerInfo {
    /// The server's id, new with every start.
    pub server_id: String,
    /// The server's name; without one of its own, its id.
    pub server_name: String,
    /// The server's version.
    pub version: String,
    /// The protocol version, 1.
    pub proto: u32,
    /// The Go version it was built with.
    pub go: String,
    /// The address it listens on.
    pub host: String,
    /// The port it listens on.
    pub port: u16,
    /// True if headers are supported.
    pub headers: bool,
    /// The greatest size of headers and payload together, in bytes.
    pub max_payload: usize,
    /// True if JetStream is enabled.
    #[serde(skip_serializing_if = "is_default")]
    pub jetstream: bool,
    /// The connection's number on this server.
    #[serde(skip_serializing_if = "is_default")]
    pub client_id: u64,
    /// The client's address as the server sees it.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub client_ip: String,
    /// The name of the server's cluster.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    /// The JetStream domain.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub domain: Option<String>,
    /// The addresses of the cluster's servers, to which a client may connect as well.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub connect_urls: Vec<String>,
    /// The simulated counterpart of `connect_urls`: the numbers of the cluster's servers.
    #[serde(skip)]
    pub servers: Vec<u32>,
    /// True in lame duck mode: the server will soon close its connections.
    #[serde(skip_serializing_if = "is_default")]
    pub ldm: bool,
    /// True if this `INFO` answers the client's `CONNECT`.
    #[serde(skip_serializing_if = "is_default")]
    pub connect_info: bool,
    /// The account the client is in; only with `connect_info`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub remote_account: Option<String>,
    /// The level of the JetStream API.
    #[serde(skip_serializing_if = "is_default")]
    pub api_lvl: u64,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bare_connect_is_verbose_and_pedantic() {
        let options: ConnectOptions = crate::nats::go_json::from_slice(b"{}").unwrap();
        assert_eq!(options, ConnectOptions::default());
        assert!(options.verbose && options.pedantic && options.echo);
        assert!(!options.headers && !options.no_responders);
    }

    #[test]
    fn unknown_and_null_options_do_no_harm() {
        let text = r#"{"verbose":false,"jwt":null,"echo":null,"name":"x","whatever":[1]}"#;
        let options: ConnectOptions = crate::nats::go_json::from_slice(text.as_bytes()).unwrap();
        assert_eq!((options.verbose, options.jwt, options.name), (false, None, Some("x".into())));
        assert!(options.echo);
    }

    #[test]
    fn info_has_the_servers_field_order_and_omissions() {
        let info = ServerInfo {
            server_id: "ID".into(),
            server_name: "n1".into(),
            version: "2.15.1".into(),
            proto: 1,
            go: "go1.26".into(),
            host: "0.0.0.0".into(),
            port: 4222,
            headers: true,
            max_payload: 1_048_576,
            jetstream: true,
            client_id: 5,
            api_lvl: 5,
            ..ServerInfo::default()
        };
        assert_eq!(
            serde_json::to_string(&info).unwrap(),
            concat!(
                r#"{"server_id":"ID","server_name":"n1","version":"2.15.1","proto":1,"#,
                r#""go":"go1.26","host":"0.0.0.0","port":4222,"headers":true,"#,
                r#""max_payload":1048576,"jetstream":true,"client_id":5,"api_lvl":5}"#
            )
        );
    }
}
