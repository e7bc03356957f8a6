//! Tracing of messages (ADR-41): each server on the way of a message with `Nats-Trace-Dest` publishes there
//! what it did with the message. With `Nats-Trace-Only` the message is not delivered to anybody.
//!
//! A trace begins where a message is received, goes with it through [`routing`](super::routing), and is
//! published after that; if a stream gets the message, after the stream has accepted or rejected it.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::jetstream::backup::s2;
use crate::kernel::{ConnId, ProcId, Time};
use crate::nats::api::{
    FeatureFlags, SERVER_VERSION, TraceEvent, TraceStep, TracedMessage, TracingServer, to_json,
};
use crate::nats::limits::check_subject;
use crate::nats::subject::{has_empty_token, is_literal};
use crate::nats::{
    Answerer, Headers, Message, Subject, TRACE_DEST, TRACE_DISABLED, TRACE_HOP, TRACE_ONLY,
};

use super::{MessageOrigin, RouteTarget, Router};

// The kinds of connections, as nats-server's `client.go` numbers them.
const KIND_CLIENT: u32 = 0;
const KIND_ROUTE: u32 = 1;
const KIND_GATEWAY: u32 = 2;
const KIND_LEAF: u32 = 4;

/// The trace of a message on this server so far.
#[derive(Debug, Clone)]
pub(crate) struct Trace {
    /// The subject to which the trace is published.
    pub(super) dest: Subject,
    /// True if the message is only traced, and not delivered.
    pub(super) only: bool,
    /// The encodings that its sender accepts for the trace.
    accept_encoding: Option<Arc<str>>,
    /// The message as it was received, and its events on this server.
    request: TracedMessage,
    pub(super) steps: Vec<TraceStep>,
    /// The prefix of its hops: the hop by which it came, and a dot.
    hop_prefix: String,
    hops: u32,
    /// The processes to which it goes from here.
    pub(crate) to: Vec<ProcId>,
    /// The stream that is to get it, and the message for that stream.
    pub(crate) stream: Option<(Arc<str>, Message)>,
}

/// The trace of a message; `None` if the message is not traced.
pub(crate) type Traced = Option<Box<Trace>>;

/// The error for a message that is only to be traced, and cannot be.
pub(crate) struct TraceError;

impl Trace {
    /// Records the mapping of the message's subject, and the service it is for. Returns whether the message
    /// is only traced.
    pub(crate) fn record_mapping(
        &mut self,
        now: Time,
        to: &Subject,
        mapped: bool,
        service: bool,
    ) -> bool {
        if mapped {
            self.steps.push(TraceStep {
                to: Some(to.clone()),
                ..TraceStep::new(TraceStep::MAPPING, now)
            });
        }
        if service {
            self.steps.push(TraceStep {
                acc: Some("$SYS"),
                from: Some(to.clone()),
                to: Some(to.clone()),
                ..TraceStep::new(TraceStep::SERVICE, now)
            });
        }
        self.only
    }
}

/// Returns the headers of a message, each with all its values.
fn header_lists(headers: &Headers) -> BTreeMap<String, Vec<String>> {
    let mut lists = BTreeMap::<_, Vec<_>>::new();
    for (name, value) in headers.iter() {
        lists.entry(name.into()).or_default().push(value.trim_end().into());
    }
    lists
}

impl Router {
    /// Begins the trace of a message from outside, if its sender requests one.
    ///
    /// # Errors
    /// The message is only to be traced, but cannot be: then it is dropped.
    pub(crate) fn begin_trace(
        &self,
        now: Time,
        message: &Message,
        origin: MessageOrigin<'_>,
        error: Option<&str>,
    ) -> Result<Traced, TraceError> {
        let Some(headers) = &message.headers else { return Ok(None) };
        let dest = headers.get(TRACE_DEST).map(str::trim_end);
        let Some(dest) = dest.filter(|dest| *dest != TRACE_DISABLED) else { return Ok(None) };
        let step = TraceStep {
            acc: Some("$G"),
            subj: Some(message.subject.clone()),
            error: error.map(Into::into),
            ..TraceStep::new(TraceStep::INGRESS, now)
        };
        let ingress = match origin {
            MessageOrigin::Client { conn, .. } => self.with_client(step, conn),
            MessageOrigin::Route { from, .. } => self.with_link(step, &RouteTarget::Route(from)),
            MessageOrigin::Leaf { conn, .. } => self.with_link(step, &RouteTarget::Leaf(conn)),
            MessageOrigin::Gateway { conn, from, .. } => self.with_gateway(step, conn, from),
            MessageOrigin::Internal | MessageOrigin::Consumer => return Ok(None),
        };
        let only = headers.get(TRACE_ONLY).unwrap_or_default().trim_end();
        let only = ["1", "true", "on"].iter().any(|yes| only.eq_ignore_ascii_case(yes));
        if !is_literal(dest)
            || has_empty_token(dest)
            || dest.contains([' ', '\t'])
            || check_subject(TRACE_DEST, dest).is_err()
        {
            return if only { Err(TraceError) } else { Ok(None) };
        }
        let request = TracedMessage { header: header_lists(headers), msgsize: message.size() };
        let trace = Trace {
            dest: dest.into(),
            only,
            accept_encoding: headers.get("Accept-Encoding").map(Into::into),
            request,
            steps: vec![ingress],
            hop_prefix: headers.get(TRACE_HOP).map(|hop| format!("{hop}.")).unwrap_or_default(),
            hops: 0,
            to: Vec::new(),
            stream: None,
        };
        Ok(Some(Box::new(trace)))
    }

    /// Adds the client of a connection to a step.
    fn with_client(&self, step: TraceStep, conn: ConnId) -> TraceStep {
        let client = self.clients.get(&conn);
        let name = client.and_then(|client| client.options.name.as_deref()).map(Into::into);
        TraceStep { kind: Some(KIND_CLIENT), cid: client.map(|client| client.id), name, ..step }
    }

    fn with_gateway(&self, step: TraceStep, conn: ConnId, peer: ProcId) -> TraceStep {
        let name = Some(self.config.member_name(peer).into());
        TraceStep { kind: Some(KIND_GATEWAY), cid: Some(conn.0), name, ..step }
    }

    /// Adds the server at the other end of a route, leaf link or gateway to a step.
    fn with_link(&self, step: TraceStep, target: &RouteTarget) -> TraceStep {
        match target {
            RouteTarget::Route(peer) => {
                let cid = self.routes.all.get(peer).map(|route| route.conn.0);
                let name = Some(self.config.member_name(*peer).into());
                TraceStep { kind: Some(KIND_ROUTE), cid, name, ..step }
            }
            RouteTarget::Leaf(conn) => {
                let name = self.leafs.get(conn).map(|leaf| Arc::clone(&leaf.name));
                TraceStep { kind: Some(KIND_LEAF), cid: Some(conn.0), name, ..step }
            }
            RouteTarget::Gateway(cluster) => match self.routes.gateways.outbound.get(cluster) {
                Some(out) => self.with_gateway(step, out.conn, out.peer),
                None => step,
            },
            _ => step,
        }
    }

    /// Records that a traced message goes to another server, or why it does not. Returns the name of the
    /// hop.
    pub(super) fn record_hop(
        &self,
        now: Time,
        trace: &mut Traced,
        target: &RouteTarget,
        error: Option<&str>,
    ) -> Option<Arc<str>> {
        let trace = trace.as_mut()?;
        trace.hops += 1;
        let hop: Arc<str> = format!("{}{}", trace.hop_prefix, trace.hops).into();
        trace.steps.push(TraceStep {
            hop: Some(Arc::clone(&hop)),
            error: error.map(Into::into),
            ..self.with_link(TraceStep::new(TraceStep::EGRESS, now), target)
        });
        if error.is_none() {
            trace.to.extend(self.server_of(target));
        }
        Some(hop)
    }

    /// Returns a message as it is sent to another server: with the name of the hop, if it is traced.
    pub(super) fn with_hop(
        &self,
        now: Time,
        trace: &mut Traced,
        target: &RouteTarget,
        message: &Message,
    ) -> Message {
        let mut message = message.clone();
        if let Some(hop) = self.record_hop(now, trace, target, None) {
            message.headers = message.headers.map(|headers| headers.replaced(TRACE_HOP, &hop));
        }
        message
    }

    /// Records a local recipient of a traced message. Returns true if the caller must not deliver the message
    /// now: it is only traced, or a stream gets it after routing.
    pub(crate) fn trace_target(
        &self,
        now: Time,
        trace: &mut Trace,
        target: &RouteTarget,
        message: &Message,
        is_own_echo: bool,
    ) -> bool {
        match target {
            RouteTarget::Client(conn, sid) => {
                let client = self.clients.get(conn);
                let sub = client.and_then(|client| client.subs.get(sid));
                if !is_own_echo && let Some(client) = client {
                    trace.to.push(client.peer);
                }
                let error = is_own_echo.then_some("Not delivered because of no echo");
                trace.steps.push(TraceStep {
                    sub: sub.map(|sub| sub.subject.clone()),
                    queue: sub.and_then(|sub| sub.queue.clone()),
                    error: error.map(Into::into),
                    ..self.with_client(TraceStep::new(TraceStep::EGRESS, now), *conn)
                });
                trace.only
            }
            RouteTarget::Stream(stream) => {
                trace.stream = Some((Arc::clone(stream), message.clone()));
                true
            }
            _ => false,
        }
    }

    /// Returns the message that publishes a trace.
    pub(crate) fn trace_message(&mut self, now: Time, trace: &Trace) -> Message {
        let config = &self.config;
        let jetstream = config.has_jetstream();
        self.traces.published += 1;
        let server = TracingServer {
            name: &config.name,
            host: &config.settings.host,
            id: &self.id,
            cluster: config.is_clustered().then_some(&config.cluster),
            domain: config.domain.as_deref(),
            ver: SERVER_VERSION,
            tags: &config.settings.tags,
            feature_flags: FeatureFlags::default(),
            jetstream,
            // nats-server's capability bits: JetStream, binary stream snapshots, and Raft traffic in
            // accounts.
            flags: if jetstream { 7 } else { 0 },
            seq: self.traces.published,
            time: now.into(),
        };
        let event =
            TraceEvent { server, request: &trace.request, hops: trace.hops, events: &trace.steps };
        let mut message =
            Message::answer(Answerer::Trace, Arc::clone(&trace.dest), to_json(&event));
        if let Some(accept_encoding) = trace.accept_encoding.as_deref().map(str::to_ascii_lowercase)
        {
            let is_snappy = accept_encoding.contains("snappy") || accept_encoding.contains("s2");
            if is_snappy {
                let mut packed = s2::pack(&message.payload);
                // The two formats differ only in their first bytes, as long as nothing is compressed.
                if let Some(name) = packed.get_mut(4..10) {
                    name.copy_from_slice(b"sNaPpY");
                }
                message.payload = packed.into();
            }
            // Without a supported encoding, the trace is not compressed.
            let name = if is_snappy { "snappy" } else { "identity" };
            message = message.with_header("Content-Encoding", name);
        }
        message
    }
}
