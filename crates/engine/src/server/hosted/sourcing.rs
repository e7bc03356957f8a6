//! Mirrors and sources, on the server that leads their stream.
//!
//! Everything goes over the wire: the request for a consumer, its answer, the messages from that consumer,
//! and the replies to its flow control.

use std::collections::VecDeque;
use std::ops::Deref;
use std::sync::Arc;

use crate::jetstream::sourcing::{Owner, Phase, Sourcing, SourcingKind, Start, Tick, source_id};
use crate::jetstream::stream::Stream;
use crate::kernel::Time;
use crate::nats::api::{SourceInfo, StreamSource};
use crate::nats::{Message, Subject};
use crate::server::router::{RouteTarget, resubscribe};
use crate::server::timer::{DeadlineTimer, arm, disarm};
use crate::server::{Account, Context, Note, SourcingNote, Timer};

use super::{Effect, Effects};

/// The number of messages a mirror may be behind when it begins to answer direct gets for its origin.
const MAX_CAUGHT_UP_LAG: u64 = 10;

/// A mirror or source of a stream led here.
#[derive(Debug, Clone)]
pub struct HostedSourcing {
    /// The state machine of the mirror or source.
    pub sourcing: Sourcing,
    /// The subject that this server subscribes to for it.
    listens: Option<Subject>,
    /// The index of the last log entry that stores messages from it.
    pub(super) proposed: u64,
    /// Replies to the origin's flow control, each with the index of the entry that has to be applied first.
    pub(super) flow_replies: VecDeque<(u64, Message)>,
}

/// The mirror or sources of a stream led here.
#[derive(Debug, Clone)]
pub struct Sourcings {
    /// The stream.
    pub(super) of: Arc<str>,
    pub(super) all: Vec<HostedSourcing>,
    /// The timer for the next deadline.
    timer: DeadlineTimer,
}

/// Returns the note for an event of a stream's mirror or source.
pub(super) fn note_sourcing(stream: &Arc<str>, sourcing: &Sourcing, what: SourcingNote) -> Note {
    let stream = Arc::clone(stream);
    let origin = Arc::clone(sourcing.origin());
    let source = Arc::clone(sourcing.shared_source());
    Note::Sourcing { stream, origin, source, kind: sourcing.kind(), what }
}

/// Returns the mirror and the sources that a stream is configured with.
fn configured(stream: &Stream) -> impl Iterator<Item = (SourcingKind, &StreamSource)> {
    let mirror = stream.config().mirror.iter().map(|mirror| (SourcingKind::Mirror, mirror));
    mirror.chain(stream.config().sources.iter().map(|source| (SourcingKind::Source, source)))
}

impl Deref for Sourcings {
    type Target = [HostedSourcing];

    fn deref(&self) -> &Self::Target {
        &self.all
    }
}

impl Sourcings {
    pub(super) fn new(of: Arc<str>) -> Self {
        Self { of, all: Vec::new(), timer: None }
    }

    pub(super) fn get_mut(&mut self, id: &str) -> Option<&mut HostedSourcing> {
        self.all.iter_mut().find(|hosted| **hosted.sourcing.id() == *id)
    }

    /// Returns whether a mirror has nearly all messages.
    pub(super) fn has_caught_up(&self) -> bool {
        self.iter().any(|hosted| hosted.sourcing.has_caught_up(MAX_CAUGHT_UP_LAG))
    }

    /// Returns the API's information about the mirror and the sources.
    pub(super) fn infos(
        &self,
        now: Time,
        stream: &Stream,
    ) -> (Option<SourceInfo>, Vec<SourceInfo>) {
        let mut mirror = None;
        let mut sources = Vec::new();
        for HostedSourcing { sourcing, .. } in self.iter() {
            match sourcing.kind() {
                SourcingKind::Mirror => mirror = Some(sourcing.info(now, 0)),
                SourcingKind::Source => {
                    let seq = stream.position(sourcing.id()).map_or(0, |at| at.seq);
                    sources.push(sourcing.info(now, seq));
                }
            }
        }
        (mirror, sources)
    }

    fn target(&self, id: &Arc<str>) -> RouteTarget {
        RouteTarget::Sourcing(Arc::clone(&self.of), Arc::clone(id))
    }

    /// Ends the mirror or all sources. `for_good`: no other server will continue them.
    pub(super) fn end(&mut self, cx: &mut Context<'_>, for_good: bool, effects: &mut Effects) {
        disarm(cx, &mut self.timer);
        for hosted in std::mem::take(&mut self.all) {
            effects.push(self.end_effect(&hosted, for_good));
        }
    }

    /// Returns the effect that unsubscribes an ended mirror or source, and may delete its consumer.
    fn end_effect(&self, hosted: &HostedSourcing, for_good: bool) -> Effect {
        let HostedSourcing { sourcing, listens, .. } = hosted;
        let target = self.target(sourcing.id());
        let interest = Effect::Interest(resubscribe(listens.as_slice(), &[], None, &target));
        let mut caused = vec![interest];
        // A consumer that the API shows is only deleted if no other server will continue with it.
        caused.extend(sourcing.deletion(for_good).map(Effect::Publish));
        Effect::Within(note_sourcing(&self.of, sourcing, SourcingNote::Ended), caused)
    }

    /// Subscribes to the subject a mirror or source needs now: the origin's answer, its consumer's
    /// messages, or none.
    pub(super) fn listen(&mut self, id: &Arc<str>) -> Effect {
        let target = self.target(id);
        let Some(hosted) = self.get_mut(id) else { return Effect::Interest(Vec::new()) };
        let wanted = match hosted.sourcing.phase() {
            Phase::Waiting { .. } => None,
            Phase::Asking { reply, .. } => Some(Arc::clone(reply)),
            Phase::Following { deliver, .. } => Some(Arc::clone(deliver)),
        };
        let had = std::mem::replace(&mut hosted.listens, wanted);
        let wanted = hosted.listens.as_slice();
        Effect::Interest(resubscribe(had.as_slice(), wanted, None, &target))
    }

    /// Adds the effects of a mirror or source that will ask for a new consumer, as the one it had no
    /// longer works.
    fn restart(&mut self, stale: &Sourcing, effects: &mut Effects) {
        effects.push(self.listen(stale.id()));
        effects.extend(stale.deletion(false).map(Effect::Publish));
        effects.push(Effect::ArmSourcings(Arc::clone(&self.of)));
    }

    /// Handles the timer. Returns the IDs of the mirror or all sources, each of which may be due.
    pub(crate) fn timer_fired(&mut self) -> Vec<Arc<str>> {
        self.timer = None;
        self.iter().map(|hosted| Arc::clone(hosted.sourcing.id())).collect()
    }

    /// Retries mirrors and sources whose origin may be reachable now, as a leaf link has new interest in this
    /// subject of its API.
    pub(super) fn retry_reachable_origins(
        &mut self,
        cx: &mut Context<'_>,
        subject: &str,
        effects: &mut Effects,
    ) {
        let mut restarted = Vec::new();
        for HostedSourcing { sourcing, .. } in &mut self.all {
            if !sourcing.awaits_interest(subject) {
                continue;
            }
            let stale = sourcing.clone();
            if sourcing.retry_soon(cx.now(), cx.rng()) {
                restarted.push(stale);
            }
        }
        for stale in &restarted {
            self.restart(stale, effects);
        }
    }

    /// Lets mirrors and sources that use a consumer, `<stream>.<consumer>`, retry at once. Called when the
    /// interest in the subject for its resets changes.
    pub(super) fn consumer_created(&mut self, cx: &mut Context<'_>, consumer_id: &str) {
        let mut has_new_deadline = false;
        for HostedSourcing { sourcing, .. } in &mut self.all {
            let source = sourcing.source();
            if source.external.is_some() {
                continue;
            }
            let Some(wanted) = &source.consumer else { continue };
            let id = format!("{}.{}", source.name, wanted.name);
            if id == consumer_id {
                sourcing.consumer_created(cx.now(), cx.rng());
                has_new_deadline = true;
            }
        }
        if has_new_deadline {
            self.arm(cx);
        }
    }

    /// Sets the timer to the first deadline.
    pub(crate) fn arm(&mut self, cx: &mut Context<'_>) {
        let due = self.iter().map(|hosted| hosted.sourcing.deadline()).min();
        let Some(due) = due else { return };
        let now = cx.now();
        arm(cx, &mut self.timer, now, due, || Timer::Sourcing(Arc::clone(&self.of)));
    }

    /// Ends the mirror or sources that the stream is no longer configured with.
    pub(crate) fn end_unconfigured(&mut self, stream: &Stream, effects: &mut Effects) {
        for hosted in std::mem::take(&mut self.all) {
            let own = (hosted.sourcing.kind(), hosted.sourcing.source());
            if configured(stream).any(|wanted| wanted == own) {
                self.all.push(hosted);
            } else {
                // A source whose filter has changed continues with its consumer.
                let old = hosted.sourcing.source();
                let namesakes = configured(stream).filter(|(_, new)| new.name == old.name);
                let continues = matches!(&Vec::from_iter(namesakes)[..], [(kind, new)]
                    if *kind == own.0 && new.external == old.external && new.consumer.is_none());
                let for_good = !continues || hosted.sourcing.is_one_of_several();
                effects.push(self.end_effect(&hosted, for_good));
            }
        }
    }

    /// Starts the mirror or sources that the stream is configured with, unless they run.
    pub(crate) fn start(
        &mut self,
        cx: &mut Context<'_>,
        stream: &Stream,
        replicated: bool,
        domain: Option<&Arc<str>>,
    ) {
        let config = stream.config();
        for (kind, source) in configured(stream) {
            if self.get_mut(&source_id(source)).is_some() {
                continue;
            }
            let owner = Owner {
                stream: Arc::clone(&self.of),
                account: Account::Global.name(),
                domain: domain.cloned(),
                several: config.sources.iter().filter(|s| s.name == source.name).count() > 1,
            };
            let now = cx.now();
            let sourcing = Sourcing::new(kind, source.clone(), owner, replicated, now, cx.rng());
            let flow_replies = VecDeque::new();
            self.all.push(HostedSourcing { sourcing, listens: None, proposed: 0, flow_replies });
        }
        self.arm(cx);
    }

    /// Handles the deadline of a mirror or source, if it has come.
    pub(crate) fn tick(
        &mut self,
        cx: &mut Context<'_>,
        stream: &Stream,
        id: &Arc<str>,
        effects: &mut Effects,
    ) {
        let Some(hosted) = self.get_mut(id) else { return };
        let stale = hosted.sourcing.clone();
        let (what, deletion) = match hosted.sourcing.tick(cx.now(), cx.rng()) {
            Tick::Nothing => return,
            Tick::Ask => return self.ask(cx, stream, id, effects),
            Tick::NoAnswer => (SourcingNote::NoAnswer, None),
            Tick::Stalled => (SourcingNote::Stalled, stale.deletion(false)),
        };
        let mut caused = Effects::from_iter(deletion.map(Effect::Publish));
        caused.push(self.listen(id));
        caused.push(Effect::TickSourcing(Arc::clone(&self.of), Arc::clone(id)));
        effects.push(Effect::Within(note_sourcing(&self.of, &stale, what), caused));
    }

    /// Starts a mirror or source again with a new consumer, as the old one no longer works.
    pub(super) fn retry(&mut self, cx: &mut Context<'_>, id: &Arc<str>, effects: &mut Effects) {
        let Some(hosted) = self.get_mut(id) else { return };
        let stale = hosted.sourcing.clone();
        hosted.sourcing.retry(cx.now(), cx.rng());
        self.restart(&stale, effects);
    }

    /// Asks the origin for a consumer.
    fn ask(&mut self, cx: &mut Context<'_>, stream: &Stream, id: &Arc<str>, effects: &mut Effects) {
        let stream_name = Arc::clone(&self.of);
        let Some(HostedSourcing { sourcing, .. }) = self.get_mut(id) else {
            return;
        };
        let start = match sourcing.kind() {
            SourcingKind::Mirror => stream.mirror_start(sourcing.source()),
            SourcingKind::Source if sourcing.is_origin_recreated() => {
                stream.source_start(sourcing.source(), true)
            }
            SourcingKind::Source => {
                let known = stream.position(id);
                if let Some(position) = known {
                    sourcing.set_identity(&position.identity);
                }
                match known.map_or(0, |position| position.seq).max(sourcing.seq()) {
                    0 => stream.source_start(sourcing.source(), false),
                    seq => Start::Seq(seq.saturating_add(1)),
                }
            }
        };
        let request = sourcing.ask(cx.now(), start, cx.rng());
        let note = note_sourcing(&stream_name, sourcing, SourcingNote::Asked);
        effects.push(Effect::Within(note, vec![self.listen(id), Effect::Publish(request)]));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nats::api::StreamConfig;
    use crate::server::test_host::TestHost;

    #[test]
    fn a_mirror_asks_its_origin_for_a_consumer_and_ends_with_its_subscription() {
        let mirror = Some(StreamSource { name: "O".to_owned(), ..StreamSource::default() });
        let config = StreamConfig { name: "M".to_owned(), mirror, ..StreamConfig::default() };
        let stream = Stream::new(Arc::new(config), Time::ZERO);
        let mut sourcings = Sourcings::new("M".into());
        let mut cx = TestHost::new();
        let mut effects = Effects::new();
        sourcings.start(&mut cx, &stream, false, None);
        assert_eq!(cx.timers.len(), 1);
        let id = Arc::clone(sourcings[0].sourcing.id());
        sourcings.tick(&mut cx, &stream, &id, &mut effects);
        assert!(effects.is_empty(), "it waits first");
        cx.now = sourcings[0].sourcing.deadline();
        sourcings.tick(&mut cx, &stream, &id, &mut effects);
        let [Effect::Within(Note::Sourcing { what: SourcingNote::Asked, .. }, effects)] =
            &effects[..]
        else {
            panic!("{effects:?}");
        };
        let [Effect::Interest(_), Effect::Publish(request)] = &effects[..] else {
            panic!("{effects:?}");
        };
        assert!(request.subject.starts_with("$JS.API.CONSUMER.CREATE.O"), "{}", request.subject);
        let mut effects = Effects::new();
        sourcings.end(&mut cx, true, &mut effects);
        assert_eq!(effects.len(), 1);
        assert!(sourcings.is_empty() && cx.timers.is_empty());
    }
}
