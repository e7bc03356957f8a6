//! Captures why a read has returned less than its caller expects: a pull, a get, or a new ordered consumer.

use serde_json::Value;
use windtunnel_engine::jetstream::consumer::PullRefusal;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::api::{AckPolicy, ConsumerInfo, MsgGetRequest};
use windtunnel_engine::world::results::{Answered, OutcomeReason};
use windtunnel_engine::world::{Addressee, StreamView};

use super::asked::{Asked, Finding};
use crate::cause::Cause;
use crate::cause::consumer::{ConsumerCause, ConsumerReason};
use crate::cause::message::{Fate, Wanted};
use crate::cause::surprise::Surprise;
use crate::explanation::Found;
use crate::find::{self, consumer, message, subscription};
use crate::stream_ref::StreamRef;

impl Asked<'_> {
    /// Returns why a consumer ends a pull request.
    pub(super) fn pull(self, answered: &Answered<'_>, stream: &str, name: &str) -> Option<Finding> {
        let Some(OutcomeReason::PullEnded { code, text, refusal }) = &answered.reason else {
            return None;
        };
        let world = self.world();
        let view = world.consumer(self.cluster, stream, name);
        let groups =
            view.as_ref().and_then(|it| it.config()).map_or(&[][..], |it| &it.priority_groups);
        let reason = match refusal {
            Some(PullRefusal::BadRequest(_)) if self.lacks_group(groups) => {
                ConsumerReason::NeedsGroup { groups: groups.to_vec() }
            }
            Some(refusal) if *refusal != PullRefusal::NoMessages => {
                ConsumerReason::RefusedPull { refusal: refusal.clone() }
            }
            _ if *code == 409 => ConsumerReason::EndedPull { text: text.to_string() },
            _ => return Some(Finding::not_found(consumer::empty_wait(world, &view?)?)),
        };
        let cause = self.consumer_cause(stream, name, reason);
        Some(Finding::failure(Found { cause, moment: answered.shown_by }))
    }

    pub(super) fn consumer_cause(self, stream: &str, name: &str, reason: ConsumerReason) -> Cause {
        let stream = StreamRef::new(self.world(), self.cluster, stream);
        Cause::Consumer(ConsumerCause { stream, name: name.to_owned(), reason })
    }

    fn lacks_group(self, groups: &[String]) -> bool {
        let body: Value = serde_json::from_slice(&self.request.message.payload).unwrap_or_default();
        !groups.is_empty() && groups.iter().all(|group| body["group"] != **group)
    }

    /// Returns why a get finds no value, or an old one. Without `subject`, the body names the message.
    pub(super) fn get(
        self,
        answered: &Answered<'_>,
        stream: &str,
        subject: Option<&str>,
    ) -> Option<Finding> {
        let wanted = match subject {
            Some(subject) => Wanted::Subject(subject.to_owned()),
            None => match MsgGetRequest::decode(&self.request.message.payload).ok()? {
                MsgGetRequest { next_by_subj, .. } if !next_by_subj.is_empty() => return None,
                MsgGetRequest { seq: seq @ 1.., .. } => Wanted::Seq(seq),
                request => Wanted::Subject(Some(request.last_by_subj).filter(|it| !it.is_empty())?),
            },
        };
        if let Some(finding) = self.stale(self.answering_server(answered), stream, Some(&wanted)) {
            return Some(finding);
        }
        let world = self.world();
        let view = world.stream(self.cluster, stream)?;
        let found = match wanted {
            // A client rejects a revision that it has got only if that is of another key.
            Wanted::Seq(seq) if let Some(cause) = message::other_key(world, &view, seq) => {
                Found::in_state(Cause::Message(cause))
            }
            wanted => find::missing_message(world, &view, wanted)?,
        };
        Some(Finding::not_found(found))
    }

    /// Returns the server that has decided. Another one may hand its answer to the client.
    pub(super) fn answering_server(self, answered: &Answered<'_>) -> ProcId {
        let note = answered.shown_by.and_then(|event| self.world().past().event(event));
        note.map_or(self.place(), |note| note.place)
    }

    /// Returns the finding if the copy of a stream on a server lacks a newer message that a read wants.
    pub(super) fn stale(
        self,
        server: ProcId,
        name: &str,
        wanted: Option<&Wanted>,
    ) -> Option<Finding> {
        let world = self.world();
        let host = world.server(server)?;
        // A mirror can answer direct gets for its origin.
        let mut replicas = host.streams().map(|(_, hosted)| hosted);
        let local = host.stream(name).or_else(|| {
            replicas.find(|it| it.stream.config().mirror.as_ref().is_some_and(|it| it.name == name))
        })?;
        let local = local.as_read_by(&self.request.message, world.now());
        let newer_in = |view: &StreamView<'_>| {
            let store = view.best()?.stream.store();
            let message = match wanted {
                Some(Wanted::Seq(seq)) => store.get(*seq),
                Some(Wanted::Subject(subject)) => store.load_last(subject),
                None => store.last(),
            };
            message.filter(|it| it.seq > local.store().last_seq()).cloned()
        };
        let view = world.stream(world.cluster_of(server)?, &local.config().name)?;
        let stream = StreamRef::from_view(world, &view);
        let wanted = wanted.cloned();
        let surprise = if let Some(newer) = newer_in(&view) {
            let is_direct = matches!(self.addressee(), Addressee::DirectGet { .. });
            Surprise::StaleReplica { stream, server, wanted, newer: newer.seq, is_direct }
        } else {
            let mirror = local.config().mirror.as_ref()?;
            let origin = world.stream(world.origin_cluster(view.cluster, mirror)?, &mirror.name)?;
            let newer = newer_in(&origin)
                .filter(|it| mirror.matches(&it.subject) && !mirror.starts_after(it.seq, it.at))?;
            let origin = StreamRef::from_view(world, &origin);
            Surprise::StaleMirror { stream, origin, wanted, newer: newer.seq }
        };
        Some(Finding::short_read(Found::in_state(Cause::Surprise(surprise))))
    }

    /// Returns why a new consumer will deliver nothing, or less than its reader expects.
    pub(super) fn new_reader(self, info: &ConsumerInfo) -> Option<Finding> {
        let ConsumerInfo { stream_name, name, config, num_pending, .. } = info;
        let world = self.world();
        if *num_pending == 0
            && let Some(cause) = config.filters().find_map(subscription::partial_wildcard)
        {
            return Some(Finding::short_read(Found::in_state(Cause::Subscription(cause))));
        }
        if !config.is_push() || config.ack_policy != AckPolicy::None {
            return None;
        }
        let filter = config.filters().next()?;
        let wanted = Wanted::Subject(filter.to_owned());
        // A list of keys ends with what its replica has, whereas a watch gets the rest later.
        if config.headers_only
            && let Some(server) =
                world.consumer(self.cluster, stream_name, name).and_then(|it| it.leader())
            && let Some(finding) = self.stale(server, stream_name, Some(&wanted))
        {
            return Some(finding);
        }
        let view = world.stream(self.cluster, stream_name)?;
        let found = message::missing(world, &view, wanted)?;
        let is_surprising = match found.cause.fate {
            Fate::Marked { .. } => view.best()?.stream.store().count_of(filter) == 1,
            Fate::OtherSubject { .. } => true,
            _ => false,
        };
        is_surprising.then(|| Finding::short_read(found.map(Cause::Message)))
    }
}
