//! Client connections: the operations that clients send, and the answers of the server.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Deref;
use std::sync::Arc;

use crate::kernel::{ConnId, ProcId, Time};
use crate::nats::api::{API_LEVEL, SERVER_VERSION};
use crate::nats::limits::{MAX_DELIVERIES_PER_STEP, MAX_SUBSCRIPTIONS, MAX_TOKENS};
use crate::nats::protocol::{ClientOp, ConnectOptions, ServerInfo, ServerOp, Sid};
use crate::nats::subject::{has_empty_token, is_literal, is_valid_pattern, matches, tokens};
use crate::nats::{Headers, Message, NO_RESPONDERS, Subject};

use super::domain::subject_without_domain;
use super::stream_traces::TOO_LARGE;
use super::{Context, InterestChange, InterestKey, RouteTarget, Timer};
use crate::server::{Frame, Note, ServerConfig};

/// The number of closed connections that a server remembers (nats-server: 10,000).
const MAX_CLOSED_CONNECTIONS: usize = 100;

/// A connected client as its server knows it.
#[derive(Debug, Clone)]
pub struct ClientConn {
    /// Its process.
    pub peer: ProcId,
    /// Its number on this server.
    pub id: u64,
    /// The time it connected.
    pub since: Time,
    /// The options in its `CONNECT`.
    pub options: ConnectOptions,
    /// Its subscriptions, by the IDs that the client chose.
    pub subs: BTreeMap<Sid, ClientSub>,
    /// The messages it has sent and received.
    pub traffic: Traffic,
    /// The time it last published or changed its subscriptions.
    pub active: Time,
    pub(super) pings_out: u32,
    /// True if it has got the second `INFO`, which names its account and follows its first `PING`.
    account_sent: bool,
}

/// The messages of a client, counted as nats-server's `/connz` does: bytes are those of headers and payload;
/// the 503 for a request that reached nobody does not count.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Traffic {
    /// The number of messages it published.
    pub in_msgs: u64,
    /// The size in bytes of the messages it published.
    pub in_bytes: u64,
    /// The number of messages sent to it.
    pub out_msgs: u64,
    /// The size in bytes of the messages sent to it.
    pub out_bytes: u64,
}

/// What a client asked for with `SUB`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClientSub {
    /// The subject, which may have wildcards.
    pub subject: Subject,
    /// The queue group.
    pub queue: Option<Subject>,
    /// The number of messages after which it ends.
    pub max: Option<u64>,
    /// The number of messages delivered to it.
    pub delivered: u64,
}

impl ClientSub {
    fn end(&self, conn: ConnId, sid: &Sid) -> InterestChange {
        let key = InterestKey { subject: Arc::clone(&self.subject), queue: self.queue.clone() };
        InterestChange::Unsubscribe(key, RouteTarget::Client(conn, Arc::clone(sid)))
    }
}

/// The reason why a client's message is not accepted, and the consequences.
#[derive(Debug, Default)]
pub(crate) struct Violation {
    /// The error in the message's trace.
    pub(crate) traced: Option<String>,
    /// The error that the client gets.
    error: Option<String>,
    /// True if its connection is closed.
    closes: bool,
}

/// The options of a client that apply to its accepted message.
#[derive(Debug)]
pub(crate) struct Accepted {
    /// True if the client wants a 503 when its request has no subscribers.
    pub(crate) no_responders: bool,
    /// True if the client wants its own messages back.
    pub(crate) echo: bool,
}

/// The clients of a server, by their connections.
#[derive(Debug, Clone)]
pub struct Clients {
    pub(super) config: Arc<ServerConfig>,
    server_id: Arc<str>,
    pub(super) all: BTreeMap<ConnId, ClientConn>,
    /// The number of clients that ever connected.
    pub(super) connected: u64,
    /// The last closed connections, with the times at which they were closed.
    recently_closed: VecDeque<(Time, Arc<ClientConn>)>,
    in_msgs: u64,
    in_bytes: u64,
    /// The number of messages delivered in the current step.
    step_deliveries: usize,
}

impl Deref for Clients {
    type Target = BTreeMap<ConnId, ClientConn>;

    fn deref(&self) -> &Self::Target {
        &self.all
    }
}

impl Clients {
    pub(super) fn new(config: Arc<ServerConfig>, server_id: Arc<str>) -> Self {
        Self {
            config,
            server_id,
            all: BTreeMap::new(),
            connected: 0,
            recently_closed: VecDeque::new(),
            in_msgs: 0,
            in_bytes: 0,
            step_deliveries: 0,
        }
    }

    /// Starts to count the deliveries of a new step.
    pub(crate) const fn begin_step(&mut self) {
        self.step_deliveries = 0;
    }

    pub(super) fn opened(&mut self, cx: &mut Context<'_>, conn: ConnId, peer: ProcId) {
        self.connected += 1;
        let id = self.connected;
        // Until it sends `CONNECT`, a client is treated as if it had turned `verbose` and `pedantic` off.
        let options =
            ConnectOptions { verbose: false, pedantic: false, ..ConnectOptions::default() };
        let client = ClientConn {
            peer,
            id,
            since: cx.now(),
            options,
            subs: BTreeMap::new(),
            traffic: Traffic::default(),
            active: cx.now(),
            pings_out: 0,
            account_sent: false,
        };
        self.all.insert(conn, client);
        cx.send(conn, Frame::Server(ServerOp::Info(Box::new(self.info(id)))));
        cx.set_timer(self.config.settings.ping_interval, Timer::Ping(conn));
    }

    pub(super) fn closed(&mut self, now: Time, conn: ConnId) -> Vec<InterestChange> {
        let Some(client) = self.all.remove(&conn) else { return Vec::new() };
        let changes = client.subs.iter().map(|(sid, sub)| sub.end(conn, sid)).collect();
        self.recently_closed.push_back((now, Arc::new(client)));
        if self.recently_closed.len() > MAX_CLOSED_CONNECTIONS {
            self.recently_closed.pop_front();
        }
        changes
    }

    /// Closes a client's connection.
    pub(crate) fn disconnect(&mut self, cx: &mut Context<'_>, conn: ConnId) -> Vec<InterestChange> {
        cx.close(conn);
        self.closed(cx.now(), conn)
    }

    /// Sends a new `INFO` to the clients that accept one: with the current servers, and with `ldm` if this
    /// server enters lame duck mode.
    pub(crate) fn announce(&self, cx: &mut Context<'_>, ldm: bool) {
        for (conn, client) in self.all.iter().filter(|(_, client)| client.options.protocol >= 1) {
            let info = ServerInfo { ldm, ..self.info(client.id) };
            cx.send(*conn, Frame::Server(ServerOp::Info(Box::new(info))));
        }
    }

    /// Returns the last closed connections, with the times at which they were closed, oldest first.
    pub fn closed_connections(&self) -> impl Iterator<Item = (Time, &ClientConn)> {
        self.recently_closed.iter().map(|(at, client)| (*at, &**client))
    }

    /// Returns the number of messages that clients have published here.
    pub fn in_msgs(&self) -> u64 {
        self.in_msgs
    }

    /// Returns the size of the headers and payloads that clients have published here, in bytes.
    pub fn in_bytes(&self) -> u64 {
        self.in_bytes
    }

    /// Returns the server's `INFO` for a client.
    fn info(&self, client_id: u64) -> ServerInfo {
        let config = &self.config;
        let settings = &self.config.settings;
        ServerInfo {
            server_id: self.server_id.to_string(),
            server_name: config.name.to_string(),
            version: SERVER_VERSION.to_owned(),
            proto: 1,
            go: "go1.26".to_owned(),
            host: settings.host.clone(),
            port: settings.port,
            headers: true,
            max_payload: settings.max_payload,
            jetstream: config.has_jetstream(),
            client_id,
            client_ip: "127.0.0.1".to_owned(),
            cluster: config.is_clustered().then(|| config.cluster.to_string()),
            domain: config.domain.as_ref().map(ToString::to_string),
            api_lvl: API_LEVEL.into(),
            servers: config.members.iter().map(|(id, _)| id.0).collect(),
            ..ServerInfo::default()
        }
    }

    /// Handles an operation of a client. Published messages go to [`Self::accept`].
    pub(crate) fn handle_op(
        &mut self,
        cx: &mut Context<'_>,
        conn: ConnId,
        op: ClientOp,
    ) -> Vec<InterestChange> {
        let Some(client) = self.all.get_mut(&conn) else { return Vec::new() };
        client.pings_out = 0;
        if !matches!(op, ClientOp::Ping | ClientOp::Pong) {
            client.active = cx.now();
        }
        let verbose = client.options.verbose;
        match op {
            ClientOp::Connect(options) => {
                if options.no_responders && !options.headers {
                    send_error(cx, conn, "no responders requires headers support");
                    return self.disconnect(cx, conn);
                }
                client.options = *options;
                if client.options.verbose {
                    cx.send(conn, Frame::Server(ServerOp::Ok));
                }
            }
            ClientOp::Ping => {
                cx.send(conn, Frame::Server(ServerOp::Pong));
                if client.options.protocol >= 1
                    && !std::mem::replace(&mut client.account_sent, true)
                {
                    let id = client.id;
                    let mut info = self.info(id);
                    info.connect_info = true;
                    info.remote_account = Some("$G".to_owned());
                    cx.send(conn, Frame::Server(ServerOp::Info(Box::new(info))));
                }
            }
            ClientOp::Sub { subject, queue, sid } => {
                if let Err(error) = client.check_subscription(&subject, queue.as_deref()) {
                    send_error(cx, conn, &error);
                    return Vec::new();
                }
                if verbose {
                    cx.send(conn, Frame::Server(ServerOp::Ok));
                }
                // A sid in use keeps its first subscription.
                if client.subs.contains_key(&sid) {
                    return Vec::new();
                }
                let key = InterestKey { subject: Arc::clone(&subject), queue: queue.clone() };
                let sub = ClientSub { subject, queue, max: None, delivered: 0 };
                client.subs.insert(Arc::clone(&sid), sub);
                return vec![InterestChange::Subscribe(key, RouteTarget::Client(conn, sid))];
            }
            ClientOp::Unsub { sid, max } => {
                if verbose {
                    cx.send(conn, Frame::Server(ServerOp::Ok));
                }
                match client.subs.get_mut(&sid) {
                    Some(sub) if max.is_some_and(|max| max > sub.delivered) => sub.max = max,
                    _ => return client.unsubscribe(conn, &sid),
                }
            }
            ClientOp::Pub(_) | ClientOp::Pong => {}
        }
        Vec::new()
    }

    /// Checks and counts a published message.
    ///
    /// # Errors
    /// The message is dropped; [`Self::reject`] tells the client.
    pub(crate) fn accept(
        &mut self,
        cx: &mut Context<'_>,
        conn: ConnId,
        message: &Message,
    ) -> Result<Accepted, Violation> {
        let Some(client) = self.all.get_mut(&conn) else { return Err(Violation::default()) };
        let size = message.size();
        client.pings_out = 0;
        client.active = cx.now();
        self.in_msgs += 1;
        self.in_bytes += size as u64;
        let options = &client.options;
        if size > self.config.settings.max_payload {
            let traced = Some(TOO_LARGE.to_owned());
            let error = Some("Maximum Payload Violation".to_owned());
            return Err(Violation { traced, error, closes: true });
        }
        if message.headers.is_some() && !options.headers {
            return Err(Violation { closes: true, ..Violation::default() });
        }
        client.traffic.in_msgs += 1;
        client.traffic.in_bytes += size as u64;
        if options.verbose {
            cx.send(conn, Frame::Server(ServerOp::Ok));
        }
        if let Some(reply) = &message.reply
            && ["_R_.", "$JS.ACK.", "_GR_."].iter().any(|reserved| reply.starts_with(reserved))
        {
            let text = format!("Permissions Violation for Publish with Reply of \"{reply}\"");
            return Err(Violation { traced: Some(text.clone()), error: Some(text), closes: false });
        }
        let is_valid = || is_literal(&message.subject) && !has_empty_token(&message.subject);
        if options.pedantic && !is_valid() {
            send_error(cx, conn, "Invalid Publish Subject");
        }
        Ok(Accepted { no_responders: options.no_responders, echo: options.echo })
    }

    /// Tells a client why its message was not accepted.
    pub(crate) fn reject(
        &mut self,
        cx: &mut Context<'_>,
        conn: ConnId,
        violation: &Violation,
    ) -> Vec<InterestChange> {
        if let Some(error) = &violation.error {
            send_error(cx, conn, error);
        }
        if violation.closes { self.disconnect(cx, conn) } else { Vec::new() }
    }

    /// Sends a client the status 503 (no responders), if it subscribes to the reply subject of its message.
    pub(crate) fn send_no_responders(&self, cx: &mut Context<'_>, conn: ConnId, message: &Message) {
        let Some(reply) = &message.reply else { return };
        let Some(client) = self.all.get(&conn) else { return };
        let subscription =
            client.subs.iter().find(|(_, sub)| sub.queue.is_none() && matches(&sub.subject, reply));
        let Some((sid, _)) = subscription else { return };
        let before = cx.note_as_cause(Note::NoResponders { subject: Arc::clone(&message.subject) });
        let subject = subject_without_domain(&message.subject, self.config.domain.as_deref());
        let headers = Some(Headers::status_block(NO_RESPONDERS, "", [("Nats-Subject", subject)]));
        let answer = Message { headers, ..Message::new(Arc::clone(reply), "") };
        cx.send(conn, Frame::Server(ServerOp::Msg { sid: Arc::clone(sid), message: answer }));
        cx.because(before);
    }

    /// Delivers a message to a client's subscription, which may end with it. Returns `None` if there is no
    /// such subscription.
    pub(crate) fn deliver(
        &mut self,
        cx: &mut Context<'_>,
        conn: ConnId,
        sid: &Sid,
        message: &Message,
    ) -> Option<Vec<InterestChange>> {
        let client = self.all.get_mut(&conn)?;
        let sub = client.subs.get_mut(sid)?;
        self.step_deliveries += 1;
        if self.step_deliveries > MAX_DELIVERIES_PER_STEP {
            // nats-server's `queueOutbound` also closes a connection whose backlog exceeds `max_pending`.
            send_error(cx, conn, "Slow Consumer");
            return Some(self.disconnect(cx, conn));
        }
        sub.delivered += 1;
        let ended = sub.max.is_some_and(|max| sub.delivered >= max);
        let mut message = message.clone();
        if !client.options.headers {
            message.headers = None;
        }
        client.traffic.out_msgs += 1;
        client.traffic.out_bytes += message.size() as u64;
        cx.send(conn, Frame::Server(ServerOp::Msg { sid: Arc::clone(sid), message }));
        Some(if ended { client.unsubscribe(conn, sid) } else { Vec::new() })
    }
}

impl ClientConn {
    /// Checks a new subscription. The errors are those of nats-server's `processSubEx` with
    /// `max_subscription_tokens` and `max_subscriptions`.
    fn check_subscription(&self, subject: &str, queue: Option<&str>) -> Result<(), String> {
        if !is_valid_pattern(subject) || queue == Some("_sys_") {
            return Err("Invalid Subject".to_owned());
        }
        if tokens(subject).count() > MAX_TOKENS {
            return Err(format!(
                "Permissions Violation for Subscription to {subject:?}, too many tokens"
            ));
        }
        if self.subs.len() >= MAX_SUBSCRIPTIONS {
            return Err("maximum subscriptions exceeded".to_owned());
        }
        Ok(())
    }

    fn unsubscribe(&mut self, conn: ConnId, sid: &Sid) -> Vec<InterestChange> {
        self.subs.remove(sid).map(|sub| sub.end(conn, sid)).into_iter().collect()
    }
}

/// Sends a client an error.
fn send_error(cx: &mut Context<'_>, conn: ConnId, text: &str) {
    cx.send(conn, Frame::Server(ServerOp::Err(text.into())));
}
