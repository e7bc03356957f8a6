//! Messages from an origin: a mirror keeps their sequences and times, a stream with sources assigns its own.

use std::sync::Arc;

use crate::jetstream::sourcing::{
    Incoming, SourcePosition, SourcingKind, Start, parse_source_header,
};
use crate::kernel::Rng;
use crate::nats::api::{ApiError, StreamSource};
use crate::nats::{Headers, Message};

use super::check::Candidate;
use super::headers::KnownHeaders;
use super::leader::{Inflight, Leader};
use super::publish::Arrival;
use super::{Applied, Publication, Stream, StreamCommand};

impl Stream {
    /// Checks a message of the mirrored stream, and returns the command that stores it. For `shift`, see
    /// [`crate::jetstream::sourcing::Sourcing::shift`].
    ///
    /// # Errors
    /// The reason why it cannot be stored.
    pub(crate) fn check_mirrored(
        &self,
        leader: &Leader,
        incoming: &Incoming,
        shift: u64,
        arrival: Arrival<'_>,
        rng: &mut Rng,
    ) -> Result<StreamCommand, ApiError> {
        let message = self.transformed(incoming.message()?, rng)?.into_owned();
        let candidate = self.candidate(&leader.inflight, &message, arrival);
        candidate.check_copied()?;
        let wanted = candidate.is_wanted();
        // A replicated mirror proposes its messages without a look at its limits (observed).
        if !arrival.replicated {
            self.check_in_step(incoming, shift)?;
            candidate.check_message_size(None)?;
            if wanted {
                candidate.check_discard_new(arrival.replicated)?;
            }
        }
        let Incoming { seq, at, .. } = *incoming;
        let publication = Publication { message: Arc::new(message), at, wanted, seq: Some(seq) };
        Ok(StreamCommand::Copy { publication, seq: seq.saturating_sub(shift) })
    }

    /// Checks that a mirror with one replica has accounted for the message before this one. It has not if
    /// that was too large, or if a new consumer begins at a shifted sequence. A mirror that has never had a
    /// message can begin anywhere, and a shifted one cannot skip sequences.
    fn check_in_step(&self, incoming: &Incoming, shift: u64) -> Result<(), ApiError> {
        let last_seq = self.store.last_seq();
        let follows = incoming.previous_seq == last_seq.saturating_add(shift);
        let is_in_step = match shift {
            0 => follows || last_seq == 0,
            _ => follows && incoming.seq - 1 == incoming.previous_seq,
        };
        if is_in_step { Ok(()) } else { Err(ApiError::STREAM_SEQUENCE_NOT_MATCH) }
    }

    /// Checks a message of a source, and returns the command that stores it. None if it was stored before.
    ///
    /// # Errors
    /// The reason why it cannot be stored.
    pub(crate) fn check_sourced(
        &self,
        leader: &Leader,
        incoming: &Incoming,
        arrival: Arrival<'_>,
        rng: &mut Rng,
    ) -> Result<Option<StreamCommand>, ApiError> {
        let message = &*self.transformed(incoming.message()?, rng)?;
        let candidate = self.candidate(&leader.inflight, message, arrival);
        candidate.check_copied()?;
        candidate.check_message_size(None)?;
        if candidate.duplicate_of().is_some() || candidate.check_no_duplicate_in_flight().is_err() {
            return Ok(None);
        }
        let total = candidate.total()?;
        let wanted = candidate.is_wanted();
        if wanted {
            candidate.check_discard_new(arrival.replicated)?;
        }
        let publication = self.publication(message, &candidate.known, arrival.now, wanted, total);
        Ok(Some(StreamCommand::Publish(publication)))
    }

    pub(super) fn candidate<'a>(
        &'a self,
        inflight: &'a Inflight,
        message: &'a Message,
        arrival: Arrival<'a>,
    ) -> Candidate<'a> {
        let Arrival { now, wanted, .. } = arrival;
        let known = KnownHeaders::from_message(message);
        Candidate { stream: self, message, known, now, inflight, earlier: &[], wanted }
    }

    pub(super) fn store_copy(&mut self, publication: &Publication, seq: u64) -> Applied {
        if seq <= self.store.last_seq() {
            return Applied::Passed;
        }
        self.store_under(publication, seq)
    }

    /// Records the position in a source if a message comes from one.
    pub(super) fn record_position(&mut self, headers: Option<&Headers>) {
        if self.config.sources.is_empty() {
            return;
        }
        let header = headers.and_then(|headers| headers.get("Nats-Stream-Source"));
        if let Some((id, position)) = header.and_then(parse_source_header) {
            Arc::make_mut(&mut self.positions).insert(id.into(), position);
        }
    }

    /// Returns its position in a source, by [`crate::jetstream::sourcing::source_id`].
    pub fn position(&self, id: &str) -> Option<&SourcePosition> {
        self.positions.get(id)
    }

    /// Returns the origin's sequence of the last message that the mirror, or the source with this ID, has
    /// copied; 0 if there is none.
    pub fn last_copied(&self, kind: SourcingKind, id: &str) -> u64 {
        match kind {
            SourcingKind::Mirror => self.store().last_seq(),
            SourcingKind::Source => self.position(id).map_or(0, |position| position.seq),
        }
    }

    /// Returns the message of its origin with which a mirror continues.
    pub(crate) fn mirror_start(&self, mirror: &StreamSource) -> Start {
        match self.store.last_seq() {
            0 => configured_start(mirror).unwrap_or(Start::All),
            last_seq => Start::Seq(last_seq.saturating_add(1)),
        }
    }

    /// Returns the first message to request from a source without a position: if the configuration has a
    /// start time, never one before the stream's last message. If the origin `is_recreated`, all its messages
    /// are new.
    pub(crate) fn source_start(&self, source: &StreamSource, is_recreated: bool) -> Start {
        // If the stream has removed messages, some may have come from this source and must not be fetched
        // again.
        let has_removed_messages = self.store.first_seq() > 1 && !is_recreated;
        match (configured_start(source), self.store.last_at()) {
            (Some(Start::Time(moment)), Some(last_at)) if moment.at() < last_at => {
                Start::Time(last_at.into())
            }
            (Some(start), _) => start,
            (None, Some(last_at)) if has_removed_messages => Start::Time(last_at.into()),
            (None, _) => Start::All,
        }
    }
}

fn configured_start(source: &StreamSource) -> Option<Start> {
    match (source.opt_start_seq, &source.opt_start_time) {
        (0, None) => None,
        (0, Some(moment)) => Some(Start::Time(moment.clone())),
        (seq, _) => Some(Start::Seq(seq)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::jetstream::backup::Backup;
    use crate::jetstream::store::{StoredMessage, Ttl};
    use crate::kernel::Time;
    use crate::nats::api::StreamConfig;

    #[test]
    fn a_restored_stream_knows_how_far_it_was_with_its_sources() {
        let message = |seq: u64, header: &str| StoredMessage {
            seq,
            at: Time(seq),
            subject: "a".into(),
            headers: Some(Headers::new([("Nats-Stream-Source", header)])),
            payload: "".into(),
            ttl: Ttl::Unset,
        };
        let messages = vec![message(1, "A 7 > > a"), message(2, "A 9 > > a")];
        let backup = Backup { messages, ..Backup::default() };
        let source = StreamSource { name: "A".to_owned(), ..StreamSource::default() };
        let config = StreamConfig { sources: vec![source], ..StreamConfig::default() };
        let stream = Stream::restored(config.into(), Time::ZERO, &backup);
        assert_eq!(stream.position("A > >").map(|position| position.seq), Some(9));
        assert_eq!(stream.position("B > >"), None);
    }
}
