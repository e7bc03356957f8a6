//! Answers that need information from other servers: the meta leader asks the leaders of streams and
//! consumers that it does not lead itself (`$JSC.SI.<account>.<stream>`,
//! `$JSC.CI.<account>.<stream>.<consumer>`), and answers when all have responded or at a timeout.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;

use crate::jetstream::api::{ConsumerCall, Endpoint};
use crate::jetstream::consumer::SavedConsumer;
use crate::kernel::{ProcId, Time};
use crate::nats::Message;
use crate::nats::api::response::{LIST_LIMIT, StreamCreateResponse, StreamListResponse};
use crate::nats::api::{
    API_LEVEL, AccountInfo, ApiError, ApiStats, ConsumerInfo, ConsumerListRequest,
    ConsumerListResponse, SnapshotRequest, Storage, StreamInfo, StreamListRequest, limit,
    remove_version, to_json,
};
use crate::nats::subject::is_valid_subject;
use crate::server::Timer;
use crate::server::answer::{ApiAnswer, answer, page, refusal};
use crate::server::cluster::Cluster;
use crate::server::hosted::{Effect, Streams};
use crate::server::meta::Requester;

use super::{ApiAction, Call, Result};

/// An answer that is being gathered.
#[derive(Debug, Clone)]
pub(in crate::server) struct Gather {
    what: GatherKind,
    pub(in crate::server) requester: Requester,
    /// The names of the streams or consumers whose leaders have not responded yet.
    missing: BTreeSet<Arc<str>>,
    streams: BTreeMap<Arc<str>, StreamInfo>,
    consumers: BTreeMap<Arc<str>, ConsumerInfo>,
    /// The names of the streams or consumers that are offline.
    offline: Vec<Arc<str>>,
    /// The information that is known about the offline consumers.
    offline_consumers: Vec<ConsumerInfo>,
}

#[derive(Debug, Clone)]
enum GatherKind {
    /// The information about the account.
    Account,
    /// The answer to a request to create a stream that exists already.
    Existing(Arc<str>),
    /// A page of the list of streams: their total number, and the offset.
    Streams(u64, u64),
    /// A page of the list of a stream's consumers: the stream, their total number, and the offset.
    Consumers(Arc<str>, u64, u64),
    /// The backup of a stream, with the body of the request for it. It begins when all leaders have
    /// responded.
    Snapshot(Arc<str>, Bytes),
}

impl Call<'_> {
    pub(super) fn account_info(&self) -> ApiAction {
        self.gather_streams(GatherKind::Account, self.cluster.assignments.names_matching(""))
    }

    /// Asks the leader of an existing stream for the answer to a request to create it. `known` is the answer
    /// if the leader stays silent.
    pub(super) fn gather_existing(&self, known: StreamInfo) -> ApiAction {
        let name: Arc<str> = known.config.name.as_str().into();
        let mut gather = self.new_gather(GatherKind::Existing(Arc::clone(&name)));
        gather.missing.insert(Arc::clone(&name));
        gather.streams.insert(name, known);
        self.answer_or_gather(gather)
    }

    pub(super) fn stream_list(&self) -> Result<ApiAction> {
        let request = StreamListRequest::decode(self.body)?;
        let names = self.cluster.assignments.names_matching(&request.subject);
        let total = names.len() as u64;
        let (page, offset) = page(names, request.offset, LIST_LIMIT);
        Ok(self.gather_streams(GatherKind::Streams(total, offset), page))
    }

    pub(super) fn consumer_list(&self, stream: &str) -> Result<ApiAction> {
        let request = ConsumerListRequest::decode(self.body)?;
        let names: Vec<_> = self.assignment(stream)?.listed_consumers().cloned().collect();
        let total = names.len() as u64;
        let (page, offset) = page(names, request.offset, LIST_LIMIT);
        let gather = self.gather_consumers(
            GatherKind::Consumers(stream.into(), total, offset),
            stream,
            page,
        );
        Ok(self.answer_or_gather(gather))
    }

    /// Handles a request for a stream's backup. In a cluster, the state of each consumer is first gathered
    /// from its leader.
    pub(super) fn send_stream(&self, name: &str) -> Result<ApiAction> {
        let request = SnapshotRequest::decode(self.body)?;
        let hosted = self.stream(name)?;
        if !is_valid_subject(&request.deliver_subject) {
            return Err(ApiError::SNAPSHOT_DELIVER_SUBJECT_INVALID);
        }
        let last_seq = hosted.stream.store().last_seq();
        if self.cluster.config.is_clustered() && !request.no_consumers {
            let names = self.assignment(name)?.listed_consumers().cloned().collect();
            let what = GatherKind::Snapshot(name.into(), Bytes::copy_from_slice(self.body));
            let gather = self.gather_consumers(what, name, names);
            if gather.missing.is_empty() {
                return Ok(ApiAction::Send(gather.saved_consumers(last_seq)));
            }
            return Ok(ApiAction::Gather(Box::new(gather)));
        }
        if request.no_consumers {
            return Ok(ApiAction::Send(Vec::new()));
        }
        let visible = hosted.consumers.values().filter(|hosted| !hosted.is_hidden());
        let saved = visible.map(|hosted| hosted.consumer.saved(last_seq));
        Ok(ApiAction::Send(saved.collect()))
    }

    fn new_gather(&self, what: GatherKind) -> Gather {
        Gather {
            what,
            requester: self.requester.clone(),
            missing: BTreeSet::new(),
            streams: BTreeMap::new(),
            consumers: BTreeMap::new(),
            offline: Vec::new(),
            offline_consumers: Vec::new(),
        }
    }

    /// Returns the answer if nothing is missing, and otherwise the action that asks other servers.
    fn answer_or_gather(&self, gather: Gather) -> ApiAction {
        if !gather.missing.is_empty() {
            return ApiAction::Gather(Box::new(gather));
        }
        let answer = gather.answer(self.cluster, self.stats);
        ApiAction::Effects(vec![Effect::Respond(self.requester.clone(), answer)])
    }

    /// Collects what this server knows about these streams.
    fn gather_streams(&self, what: GatherKind, names: Vec<Arc<str>>) -> ApiAction {
        // For the account's information any replica will do, and the answer does not wait for servers that
        // are not online.
        let is_for_account = matches!(what, GatherKind::Account);
        let now = self.now;
        let router = &self.cluster.router;
        let mut gather = self.new_gather(what);
        for name in names {
            let is_away = |peers: &[ProcId]| {
                router.routes.are_gone(peers, now)
                    || (is_for_account && !router.routes.is_any_online(peers))
            };
            let known = self.cluster.assignments.get(&name);
            if let Some(hosted) = self.streams.get(&name).filter(|it| it.leading || is_for_account)
            {
                gather.streams.insert(name, hosted.info(now, self.cluster));
            } else if let Some(known) = known.filter(|known| is_away(&known.peers)) {
                let info = self.cluster.offline_stream(known, now);
                gather.streams.insert(Arc::clone(&name), info);
                gather.offline.push(name);
            } else {
                gather.missing.insert(name);
            }
        }
        self.answer_or_gather(gather)
    }

    /// Collects what this server knows about these consumers.
    fn gather_consumers(&self, what: GatherKind, stream: &str, names: Vec<Arc<str>>) -> Gather {
        let is_for_list = matches!(what, GatherKind::Consumers(..));
        let mut gather = self.new_gather(what);
        for name in names {
            let known = self.cluster.assignments.consumer(stream, &name).filter(|known| {
                is_for_list && self.cluster.router.routes.are_gone(&known.peers, self.now)
            });
            if let Some(info) =
                led_consumer_info(self.streams, self.cluster, self.now, stream, &name)
            {
                gather.consumers.insert(name, info);
            } else if let Some(known) = known {
                gather.offline.push(name);
                gather.offline_consumers.push(self.cluster.offline_consumer(known, self.now));
            } else {
                gather.missing.insert(name);
            }
        }
        gather
    }
}

impl Gather {
    /// Returns the requests to the servers that may lead what is missing, and the timeout for them.
    pub(in crate::server) fn requests(
        &self,
        cluster: &Cluster,
        id: u64,
    ) -> (Vec<(ProcId, Message)>, Timer) {
        let (stream_of_consumers, timer) = match &self.what {
            GatherKind::Account | GatherKind::Existing(_) | GatherKind::Streams(..) => {
                (None, Timer::Gather(id))
            }
            GatherKind::Consumers(stream, ..) | GatherKind::Snapshot(stream, _) => {
                (Some(stream), Timer::GatherConsumers(id))
            }
        };
        // `Front::handle_system_message` recognises a response by this letter in its subject.
        let kind = if stream_of_consumers.is_some() { 'C' } else { 'G' };
        let reply = format!("_R_.{}.{kind}.{id}", &cluster.router.id()[1..9]);
        let mut requests = Vec::new();
        for name in &self.missing {
            let (peers, subject) = match stream_of_consumers {
                None => (
                    cluster.assignments.get(name).map(|known| &known.peers),
                    format!("$JSC.SI.$G.{name}"),
                ),
                Some(stream) => (
                    cluster.assignments.consumer(stream, name).map(|known| &known.peers),
                    format!("$JSC.CI.$G.{stream}.{name}"),
                ),
            };
            let others = peers.into_iter().flatten().filter(|peer| **peer != cluster.config.me);
            requests.extend(others.map(|peer| {
                (*peer, Message::new(subject.as_str(), "").with_reply(reply.as_str()))
            }));
        }
        (requests, timer)
    }

    /// Handles another server's response. Returns whether it was the last one.
    pub(in crate::server) fn add_response(&mut self, response: &[u8]) -> bool {
        let name: Arc<str> = match self.what {
            GatherKind::Account | GatherKind::Existing(_) | GatherKind::Streams(..) => {
                let Ok(info) = serde_json::from_slice::<StreamInfo>(response) else { return false };
                let name: Arc<str> = info.config.name.as_str().into();
                self.streams.insert(Arc::clone(&name), info);
                name
            }
            GatherKind::Consumers(..) | GatherKind::Snapshot(..) => {
                let Ok(info) = serde_json::from_slice::<ConsumerInfo>(response) else {
                    return false;
                };
                let name: Arc<str> = info.name.as_str().into();
                self.consumers.insert(Arc::clone(&name), info);
                name
            }
        };
        self.missing.remove(&name);
        self.missing.is_empty()
    }

    /// Returns the stream to send and the request for that, if this gathers for a backup and nothing is
    /// missing.
    pub(in crate::server) fn snapshot(&self) -> Option<(Arc<str>, Bytes)> {
        match &self.what {
            GatherKind::Snapshot(stream, body) if self.missing.is_empty() => {
                Some((Arc::clone(stream), body.clone()))
            }
            _ => None,
        }
    }

    /// Returns the consumers for a backup whose last message has the sequence `last_seq`.
    pub(in crate::server) fn saved_consumers(&self, last_seq: u64) -> Vec<SavedConsumer> {
        self.consumers.values().map(|info| SavedConsumer::from_info(info, last_seq)).collect()
    }

    /// Returns the answer, with the names of the streams or consumers whose leaders have not responded.
    pub(in crate::server) fn answer(self, cluster: &Cluster, stats: &ApiStats) -> ApiAnswer {
        let missing = self.offline.iter().chain(self.missing.iter());
        let missing: Vec<String> = missing.map(ToString::to_string).collect();
        match self.what {
            GatherKind::Account => answer(Endpoint::AccountInfo, self.account(cluster, stats)),
            GatherKind::Existing(name) => {
                let info = self.streams.into_values().next();
                answer(
                    Endpoint::StreamCreate(&name),
                    StreamCreateResponse { info, did_create: false },
                )
            }
            GatherKind::Streams(total, offset) => {
                let streams = self.streams.into_values().map(|mut info| {
                    remove_version(&mut Arc::make_mut(&mut info.config).metadata);
                    if !cluster.config.is_clustered() {
                        info.cluster = None;
                    }
                    info
                });
                let streams = Some(streams.collect());
                let list = StreamListResponse {
                    total,
                    offset,
                    limit: LIST_LIMIT,
                    streams,
                    missing,
                    ..StreamListResponse::default()
                };
                answer(Endpoint::StreamList, list)
            }
            GatherKind::Consumers(stream, total, offset) => {
                // Offline consumers come first: nats-server's `jsClusteredConsumerListRequest` sorts by name,
                // and leaves their names empty.
                let consumers =
                    self.offline_consumers.into_iter().chain(self.consumers.into_values());
                let consumers = consumers.map(|mut info| {
                    remove_version(&mut Arc::make_mut(&mut info.config).metadata);
                    info
                });
                let consumers = consumers.collect();
                let limit = LIST_LIMIT;
                let rest = ConsumerListResponse::default();
                let list =
                    ConsumerListResponse { total, offset, limit, consumers, missing, ..rest };
                answer(Endpoint::Consumer { stream: &stream, call: ConsumerCall::List }, list)
            }
            GatherKind::Snapshot(stream, _) => {
                let name = missing.first().map_or("", String::as_str);
                let why = format!("could not get the state of consumer \"{name}\"");
                refusal(Endpoint::StreamSnapshot(&stream), ApiError::snapshot_failed(why))
            }
        }
    }

    fn account(&self, cluster: &Cluster, stats: &ApiStats) -> AccountInfo {
        let consumers =
            cluster.assignments.streams().map(|(_, a)| a.listed_consumers().count() as u64);
        let mut account = AccountInfo {
            streams: (self.streams.len() + self.missing.len()) as u64,
            consumers: consumers.sum(),
            domain: cluster.config.domain.clone(),
            api: ApiStats { level: API_LEVEL, ..*stats },
            ..AccountInfo::default()
        };
        for info in self.streams.values() {
            let reserved = limit(info.config.max_bytes).unwrap_or(0);
            let (used, promised) = match info.config.storage {
                Storage::Memory => (&mut account.memory, &mut account.reserved_memory),
                Storage::File => (&mut account.storage, &mut account.reserved_storage),
            };
            *used = used.saturating_add(info.state.bytes);
            *promised = promised.saturating_add(reserved);
        }
        account
    }
}

/// Returns the API's information about a consumer, if this server leads it.
fn led_consumer_info(
    streams: &Streams,
    cluster: &Cluster,
    now: Time,
    stream: &str,
    name: &str,
) -> Option<ConsumerInfo> {
    if !streams.leads(stream, Some(name)) {
        return None;
    }
    streams.get(stream)?.consumer_info(now, cluster, name)
}

/// Returns the response to another server that asks about a stream or consumer, if this server leads it.
pub(in crate::server) fn info_response(
    streams: &Streams,
    cluster: &Cluster,
    now: Time,
    subject: &str,
) -> Option<Bytes> {
    if let Some(name) = subject.strip_prefix("$JSC.SI.$G.") {
        let stream = streams.get(name).filter(|stream| stream.leading)?;
        return Some(to_json(&stream.info(now, cluster)));
    }
    let (stream, name) = subject.strip_prefix("$JSC.CI.$G.")?.split_once('.')?;
    led_consumer_info(streams, cluster, now, stream, name).map(|info| to_json(&info))
}
