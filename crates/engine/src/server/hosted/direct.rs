//! Direct gets: any replica of a stream that allows them answers.
//!
//! The leader's replica answers at once. A follower's answers once it has caught up; this is checked two
//! seconds after it first heard of a leader, and then repeatedly until it has. From then on it answers as
//! long as its process lives, even if it falls behind or is cut off.
//!
//! A real follower stores a committed message on a goroutine of its own, which a direct get can overtake. So
//! now and then a follower's last message is hidden from direct gets for a moment: see [`SlowWrite`].

use std::sync::Arc;

use crate::jetstream::api::check_api_level;
use crate::jetstream::stream::{DirectReply, Stream, StreamCommand};
use crate::kernel::{Rng, Span, Time};
use crate::nats::api::DirectGetRequest;
use crate::nats::{Message, ProgramGet, Subject};
use crate::server::raft_member::Member;
use crate::server::router::{RouteTarget, resubscribe, subject_without_domain};
use crate::server::{Context, Timer};

use super::{Effect, Effects, HostedStream};

/// The interval at which a follower checks whether it has caught up (nats-server: 2 s).
const CHECK_INTERVAL: Span = Span::secs(2);

/// One in so many of a follower's writes is slow. Followers answer two of three gets, so about a tenth of
/// those that follow the ack at once are out of date (nats-server on one machine: 2 to 21 %).
const WRITES_PER_SLOW_ONE: u64 = 6;
/// The time that a slow write takes. After a pause this long, nats-server has the new value almost always.
pub(crate) const SLOW_WRITE_TIME: Span = Span::millis(2);

/// A write that direct gets do not see yet. The next write ends it.
#[derive(Debug)]
pub(super) struct SlowWrite {
    /// The replica as it was.
    before: Stream,
    until: Time,
}

fn direct_subjects(name: &str) -> [Subject; 2] {
    [format!("$JS.API.DIRECT.GET.{name}").into(), format!("$JS.API.DIRECT.GET.{name}.>").into()]
}

impl HostedStream {
    /// Decides whether the write of a command is slow. Called before it is applied, with its log index.
    pub(crate) fn begin_write(
        &mut self,
        cx: &mut Context<'_>,
        command: &StreamCommand,
        index: u64,
    ) {
        let may_be_slow =
            !self.leading && !self.offers.is_empty() && !command.publications().is_empty();
        // A fork draws nothing from the server's generator, so a run without such gets is not affected.
        let is_slow = may_be_slow
            && Rng::new(cx.rng().fork(&self.name).next_u64() ^ index).below(WRITES_PER_SLOW_ONE)
                == 0;
        self.slow_write = is_slow.then(|| {
            Arc::new(SlowWrite { before: self.stream.clone(), until: cx.now() + SLOW_WRITE_TIME })
        });
    }

    /// Returns the state of the replica that a request reads.
    pub fn as_read_by(&self, request: &Message, now: Time) -> &Stream {
        let overtakes = |write: &&SlowWrite| match request.program_get {
            // Playgrounds slow their links down to show the messages, which must not decide this race.
            Some(ProgramGet::AfterAck) => true,
            Some(ProgramGet::Other) => now < write.until,
            None => false,
        };
        let write = self.slow_write.as_deref().filter(|_| !self.leading).filter(overtakes);
        write.map_or(&self.stream, |write| &write.before)
    }

    /// Answers a direct get.
    pub(crate) fn direct_get(
        &self,
        now: Time,
        request: &Message,
        domain: Option<&str>,
        effects: &mut Effects,
    ) {
        let Some(reply) = &request.reply else { return };
        let subject = subject_without_domain(&request.subject, domain);
        let replies = Self::replies(self.as_read_by(request, now), &subject, request);
        for DirectReply { headers, payload } in replies {
            let message = Message { headers, ..Message::new(Arc::clone(reply), payload) };
            effects.push(Effect::Publish(message));
        }
    }

    fn replies(stream: &Stream, subject: &str, request: &Message) -> Vec<DirectReply> {
        if check_api_level(request.headers.as_ref()).is_err() {
            return vec![DirectReply::api_level()];
        }
        // The name may be that of the origin for which a mirror answers.
        let name = subject.strip_prefix("$JS.API.DIRECT.GET.").unwrap_or_default();
        let last_by_subject = name.split_once('.').map(|(_, last_by_subject)| last_by_subject);
        let decoded = match &request.payload[..] {
            [] => Ok(DirectGetRequest::default()),
            body => DirectGetRequest::decode_direct(body),
        };
        match (decoded, last_by_subject) {
            (Err(_), _) => vec![DirectReply::malformed()],
            (Ok(decoded), Some(subject)) => vec![stream.direct_last(subject, &decoded)],
            (Ok(decoded), None) => stream.direct_get(&decoded),
        }
    }

    /// Lets the replica answer direct gets, if the stream allows it; the replica of a mirror also those for
    /// its origin.
    pub(crate) fn offer_direct(&mut self) -> Effect {
        // A server that joins has no messages to answer with yet.
        let joins = |(_, member): &(_, Member)| !member.raft.is_member(member.raft.id());
        let mut wanted = Vec::new();
        if self.is_readable && !self.group.as_ref().is_some_and(joins) {
            let config = self.stream.config();
            if config.allow_direct {
                wanted.extend(direct_subjects(&self.name));
            }
            if config.mirror_direct
                && let Some(mirror) = &config.mirror
            {
                let subjects = direct_subjects(&mirror.name);
                // A mirror that has caught up once keeps answering, even if it falls behind.
                if self.offers.contains(&subjects[0]) || self.has_caught_up() {
                    wanted.extend(subjects);
                }
            }
        }
        self.offer(wanted)
    }

    /// Returns whether a mirror has nearly all messages. A follower only checks that it has any.
    fn has_caught_up(&self) -> bool {
        if self.leading {
            self.sourcings.has_caught_up()
        } else {
            self.stream.store().last_seq() > 0
        }
    }

    /// Returns the effect that changes the subjects of direct gets that the replica answers to `wanted`.
    pub(super) fn offer(&mut self, wanted: Vec<Subject>) -> Effect {
        let had = std::mem::replace(&mut self.offers, wanted);
        let target = RouteTarget::Direct(Arc::clone(&self.name));
        Effect::Interest(resubscribe(&had, &self.offers, Some(&"_sys_".into()), &target))
    }

    /// Returns whether a mirror may answer direct gets for its origin and does not yet.
    pub(super) fn may_offer_origin_gets(&self) -> bool {
        let config = self.stream.config();
        // `direct_subjects` returns two subjects for each stream.
        let own_subjects = if config.allow_direct { 2 } else { 0 };
        config.mirror.is_some() && config.mirror_direct && self.offers.len() <= own_subjects
    }

    /// Sets the timer to check whether the replica has caught up and can answer direct gets. Called when
    /// another server leads the stream.
    pub(crate) fn arm_caught_up_check(&mut self, cx: &mut Context<'_>) {
        let config = self.stream.config();
        let wanted = config.allow_direct || config.mirror_direct;
        if wanted && !self.is_readable && self.caught_up_timer.is_none() {
            self.caught_up_timer =
                Some(cx.set_timer(CHECK_INTERVAL, Timer::Direct(Arc::clone(&self.name))));
        }
    }

    /// Checks whether the replica has caught up.
    pub(crate) fn check_caught_up(&mut self, cx: &mut Context<'_>, effects: &mut Effects) {
        self.caught_up_timer = None;
        let caught_up = |(_, member): &(_, Member)| member.raft.is_nearly_up_to_date();
        self.is_readable |= self.group.as_ref().is_none_or(caught_up);
        if self.is_readable {
            effects.push(self.offer_direct());
        } else {
            self.arm_caught_up_check(cx);
        }
    }
}
