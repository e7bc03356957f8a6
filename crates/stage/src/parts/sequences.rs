//! What a stream has under each sequence: a message, a gap, or one that is lost, in a log, or still to come.
//! The same is known for each of its replicas.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use windtunnel_diagnosis::cause::removal;
use windtunnel_engine::kernel::{ProcId, Time};
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::api::Retention;
use windtunnel_engine::world::results::{Count, LostMessage, StreamHarm, StreamKey};
use windtunnel_engine::world::{ConsumerView, MessageStatus, Replica, StreamReader, StreamView};
use windtunnel_model::Cell;
use windtunnel_query::copies::flow::{Flow, FlowState};
use windtunnel_query::streams::stream_content::{self, StoredMessage, Stream, last_seq};

use super::bucket_rows::Contents;
use super::cell_notes;
use super::cell_text::{CellWords, describe, describe_plainly, payload};
use super::consumer_words::{consumers_in_use, has_lane};
use super::context::StageContext;
use super::harm::Tally;
use super::stream_health::rivals;

/// The maximum number of unacked messages that are examined for each consumer. It exceeds the number of cells
/// in a row.
const MAX_UNACKED: usize = 16;

/// The most messages of a range that are read for its words.
pub(super) const MAX_SCANNED: usize = 100;

/// The most harmed messages that are kept in view among newer ones. More are folded into a red range.
const MAX_KEPT_HARM: usize = 3;
/// The number of messages that are kept in view at the edge of a long queue, or of a copy that is far behind.
const EDGE_MESSAGES: usize = 3;

/// What a stream has at a sequence.
#[derive(Clone, Copy)]
pub(super) enum SequenceContent<'a> {
    Stored(&'a StoredMessage),
    Removed,
    /// A message that is in the log of a server, and not stored yet.
    InLog(Option<&'a Message>),
    /// A message in the log of a leader without a majority, which the stream will never get.
    WithRival(ProcId, Option<&'a Message>),
    /// A message that another replica has stored, and this one has not even in its log.
    Missing,
    /// A message that was acknowledged, and that no replica of the stream has.
    Lost,
    /// A message of its origin that a mirror will never get.
    Missed,
    /// A message that the origin of a mirror has, and the mirror has yet to copy.
    Expected {
        is_in_flight: bool,
    },
    Nothing,
}

/// The sequences of a stream, or of one of its replicas.
#[derive(Clone)]
pub(super) struct Sequences<'a> {
    cx: StageContext<'a>,
    pub(super) owner: &'a StreamView<'a>,
    /// The messages of the replica, or else of the best one.
    pub(super) stream: &'a Stream,
    /// None if it stands for the stream as a whole.
    pub(super) replica: Option<&'a Replica<'a>>,
    /// The keys or objects, if it is shown as a bucket or store.
    contents: Option<&'a Contents>,
    /// True if the stream stands among others with lanes, to be compared with them.
    pub(super) is_compared: bool,
    /// The first sequence that is not removed.
    pub(super) first: u64,
    /// The last sequence that is in the log of a server.
    last_in_log: u64,
    /// The last sequence that was acknowledged and lost, or else `last_in_log`.
    last_lost: u64,
    /// The lost messages, by the sequences that they had. The stream may have given these to others since.
    lost: BTreeMap<u64, LostMessage>,
    pub(super) harm: &'a StreamHarm,
    /// The leaders without a majority. Their log entries follow the last sequence.
    rivals: Vec<&'a Replica<'a>>,
    /// The flow and the origin, if it is a mirror.
    origin: Option<(&'a Flow<'a>, &'a Stream)>,
    /// The key of that origin.
    origin_key: Option<StreamKey>,
    /// The number of deliveries of each message that was redelivered and is not acknowledged.
    deliveries: BTreeMap<u64, u64>,
}

impl<'a> Sequences<'a> {
    pub(super) fn new(
        cx: StageContext<'a>,
        owner: &'a StreamView<'a>,
        contents: Option<&'a Contents>,
    ) -> Option<Self> {
        let world = cx.world();
        let lost =
            BTreeMap::from_iter(world.lost_messages(owner).into_iter().map(|it| (it.seq, it)));
        let stream = owner.best()?.stream;
        let rivals = rivals(owner);
        let mut last_in_log = last_seq(stream);
        let mut without_majority = Vec::new();
        for replica in &owner.replicas {
            let last_held = stream_content::last_seq_with_log(replica);
            let is_rival = rivals.contains(&replica.server);
            if is_rival && !std::ptr::eq(replica.stream, stream) {
                without_majority.push(replica);
            } else {
                last_in_log = last_in_log.max(last_held);
            }
        }
        let last_lost = lost.keys().copied().fold(last_in_log, u64::max);
        let mirror = cx.flows_into(owner).find(|flow| flow.is_mirror());
        let origin = mirror.and_then(|flow| Some((flow, flow.origin_content(cx.streams)?)));
        let origin_view = mirror.and_then(|flow| cx.streams.iter().find(|it| flow.has_origin(it)));
        Some(Self {
            cx,
            owner,
            stream,
            replica: None,
            contents,
            is_compared: cx
                .stream_row(owner.cluster, owner.name)
                .is_some_and(|(_, it)| it.is_compared),
            first: stream.store().first_seq().max(1),
            last_in_log,
            last_lost,
            lost,
            harm: world.harm_in(&owner.key()),
            rivals: without_majority,
            origin,
            origin_key: origin_view.map(StreamView::key),
            deliveries: cell_notes::deliveries(cx, owner),
        })
    }

    /// Returns the sequences as one replica has them.
    pub(super) fn on_replica(&self, replica: &'a Replica<'a>) -> Self {
        let last_in_log = self.last_in_log.max(stream_content::last_seq_with_log(replica));
        Self {
            stream: replica.stream,
            replica: Some(replica),
            first: replica.stream.store().first_seq().max(1),
            last_in_log,
            last_lost: self.last_lost.max(last_in_log),
            rivals: Vec::new(),
            ..self.clone()
        }
    }

    /// Returns the last sequence that has any content.
    pub(super) fn end(&self) -> u64 {
        self.last_with_rivals().max(self.origin.map_or(0, |(_, origin)| last_seq(origin)))
    }

    /// Returns the place of the last log entry of a leader without a majority, or else `last_lost`.
    fn last_with_rivals(&self) -> u64 {
        let entries = self.rivals.iter().map(|rival| entries_in_log(rival));
        entries.fold(self.last_lost, u64::saturating_add)
    }

    /// Returns the number of log entries with which a range begins.
    pub(super) fn leading_log_entries(&self, range: &RangeInclusive<u64>) -> u64 {
        let start = *range.start();
        if !matches!(self.at(start), SequenceContent::InLog(_) | SequenceContent::WithRival(..)) {
            return 0;
        }
        let last = match self.replica {
            Some(own) => stream_content::last_seq_with_log(own),
            // Lost messages stand between these entries and those of the rivals.
            None if start <= self.last_in_log && self.last_in_log < self.last_lost => {
                self.last_in_log
            }
            None => self.last_with_rivals(),
        };
        last.min(*range.end()).saturating_sub(start) + 1
    }

    /// Returns whether the stream has a message in a range.
    pub(super) fn has_any(&self, range: &RangeInclusive<u64>) -> bool {
        let next = self.stream.store().iter_from(*range.start()).next();
        next.is_some_and(|message| range.contains(&message.seq))
    }

    /// Returns the number of stored messages in a range that begins with removed ones or ends with lost ones,
    /// up to [`MAX_SCANNED`].
    pub(super) fn stored_among_gone(&self, range: &RangeInclusive<u64>) -> usize {
        if *range.start() >= self.first && !matches!(self.at(*range.end()), SequenceContent::Lost) {
            return 0;
        }
        let stored = self.stream.store().iter_from(*range.start()).take(MAX_SCANNED);
        stored.take_while(|message| range.contains(&message.seq)).count()
    }

    /// Returns whether it is a mirror that lacks a message among the first [`MAX_SCANNED`] of a range,
    /// although it has earlier and later ones.
    pub(super) fn is_mirror_with_gap(&self, range: &RangeInclusive<u64>) -> bool {
        let start = self.first.max(*range.start());
        let stored = self.stream.store().iter_from(start).take(MAX_SCANNED);
        self.origin.is_some()
            && stored.zip(start..=*range.end()).any(|(message, seq)| message.seq != seq)
    }

    /// Returns whether the stream has had every sequence from 1 on.
    pub(super) fn began_at_one(&self) -> bool {
        let config = self.stream.config();
        config.mirror.is_none() && config.first_seq <= 1
    }

    /// Returns the word for a gap. A mirror may never have had the message.
    pub(super) const fn gap_word(&self) -> &'static str {
        if self.origin.is_some() { "not here" } else { "removed" }
    }

    /// Returns the harmed messages from a sequence on, if they are few enough to keep a cell each.
    pub(super) fn few_harmed(&self, first: u64) -> Vec<u64> {
        let harmed = self.harm.first_within(&(first..=last_seq(self.stream)), MAX_KEPT_HARM + 1);
        if harmed.len() > MAX_KEPT_HARM { Vec::new() } else { harmed }
    }

    /// Returns the first stored messages for which a consumer waits for an ack, and in a work queue also the
    /// next ones to be delivered.
    pub(super) fn in_progress(&self) -> Vec<u64> {
        let store = self.stream.store();
        let is_queue = self.stream.config().retention == Retention::WorkQueue;
        let mut seqs = Vec::new();
        for best in
            consumers_in_use(self.cx.consumers, self.owner).iter().filter_map(|it| it.best())
        {
            let pending = best.consumer.pending().take(MAX_UNACKED).map(|it| it.sseq);
            seqs.extend(pending.filter(|seq| store.get(*seq).is_some()));
            if is_queue {
                let next = store.iter_from(best.consumer.next_sequence()).take(EDGE_MESSAGES);
                seqs.extend(next.map(|message| message.seq));
            }
        }
        seqs
    }

    /// Returns the sequences on both sides of the bookmark of each consumer with a lane.
    pub(super) fn around_bookmarks(&self) -> Vec<u64> {
        let consumers = consumers_in_use(self.cx.consumers, self.owner);
        let with_lanes = consumers.iter().filter(|it| has_lane(it)).filter_map(|it| it.best());
        let bookmarks = with_lanes.filter_map(|it| it.consumer.next_delivery(self.stream.store()));
        bookmarks.flat_map(|next| [next.saturating_sub(1), next]).collect()
    }

    /// Returns whether it is shown as a bucket or store.
    pub(super) const fn is_bucket(&self) -> bool {
        self.contents.is_some()
    }

    /// Returns the last messages of a mirror or a replica that lacks later ones. The first entry of that
    /// replica's log follows them.
    pub(super) fn before_lag(&self) -> Vec<u64> {
        let own = last_seq(self.stream);
        let replicas = if self.replica.is_some() { &self.owner.replicas[..] } else { &[] };
        let mut others =
            replicas.iter().map(|it| it.stream).chain(self.origin.map(|(_, origin)| origin));
        if others.all(|other| last_seq(other) <= own) {
            return Vec::new();
        }
        let count = if self.replica.is_some() { 1 } else { EDGE_MESSAGES };
        let last = self.stream.store().iter_back_from(u64::MAX).take(count);
        let in_log = self.replica.filter(|it| entries_in_log(it) > 0).map(|_| own + 1);
        last.map(|message| message.seq).chain(in_log).collect()
    }

    /// Returns whether it is a mirror that will never get a sequence. That harm counts in the origin, and
    /// may concern only another copy.
    fn has_missed(&self, seq: u64) -> bool {
        let world = self.cx.world();
        let Some(origin) = &self.origin_key else { return false };
        if world.harm_in(origin).at(seq).is_none()
            || self.harm.at(seq).is_some()
            || stream_content::get(self.stream, seq).is_some()
        {
            return false;
        }
        let Some((_, message)) = world.tracked_at(origin, seq, Time::MAX) else { return false };
        let own = self.owner.key();
        let created = world.stream_log(&own).map(|log| log.created);
        message.missed.iter().any(|it| it.copy == own && Some(it.copy_created) == created)
    }

    /// Returns the worst harm at a sequence.
    pub(super) fn harm_at(&self, seq: u64) -> Option<Count> {
        if self.has_missed(seq) {
            return Some(Count::Missed);
        }
        if seq > last_seq(self.stream) {
            return self.lost.get(&seq).filter(|_| seq > self.last_in_log).map(|it| it.count);
        }
        let harm = self.harm.at(seq)?;
        // A server that is down may still have an earlier message under this sequence.
        let stored_at = |stream: &Stream| stream_content::get(stream, seq).map(|it| it.at);
        if let Some(own) = stored_at(self.stream)
            && let Some(best) = self.owner.best().and_then(|best| stored_at(best.stream))
            && own != best
        {
            return None;
        }
        Some(harm)
    }

    /// Returns the harm among some sequences.
    pub(super) fn harm_within(&self, range: &RangeInclusive<u64>) -> Vec<Tally> {
        let lost = self.lost.range(range.clone()).map(|(_, it)| *it);
        let lost: Vec<LostMessage> = lost.filter(|it| it.seq > self.last_in_log).collect();
        let had = *range.start()..=last_seq(self.stream).min(*range.end());
        Tally::within(self.harm, &had, &lost)
    }

    /// Returns the sequences of lost messages that the stream has given to other messages since.
    pub(super) fn reused(&self) -> impl DoubleEndedIterator<Item = u64> + Clone {
        self.lost.range(..=self.last_in_log).map(|(seq, _)| *seq)
    }

    /// Returns the newest message if it has the sequence of a lost one, and further lost ones follow it.
    pub(super) fn newest_among_lost(&self) -> Option<u64> {
        let newest = last_seq(self.stream);
        (self.lost.contains_key(&newest) && newest < self.last_lost).then_some(newest)
    }

    /// Returns what the stream has at a sequence.
    pub(super) fn at(&self, seq: u64) -> SequenceContent<'a> {
        if let Some(message) = stream_content::get(self.stream, seq) {
            SequenceContent::Stored(message)
        } else if self.has_missed(seq) {
            SequenceContent::Missed
        } else if seq < self.first && self.origin.is_some() && self.harm.at(seq).is_none() {
            // A mirror may never have had it.
            SequenceContent::Nothing
        } else if seq <= last_seq(self.stream) {
            SequenceContent::Removed
        } else if seq <= self.last_in_log {
            self.not_stored(seq)
        } else if seq <= self.last_lost {
            if self.lost.contains_key(&seq) {
                SequenceContent::Lost
            } else {
                SequenceContent::Nothing
            }
        } else {
            self.with_rival(seq).or_else(|| self.expected(seq)).unwrap_or(SequenceContent::Nothing)
        }
    }

    /// Returns what is at a sequence after the last stored one, up to which some log reaches.
    fn not_stored(&self, seq: u64) -> SequenceContent<'a> {
        let mut replicas = self.owner.replicas.iter();
        let Some(own) = self.replica else {
            return SequenceContent::InLog(replicas.find_map(|it| stream_content::in_log(it, seq)));
        };
        if seq <= stream_content::last_seq_with_log(own) {
            SequenceContent::InLog(stream_content::in_log(own, seq))
        } else if replicas.any(|it| stream_content::get(it.stream, seq).is_some()) {
            SequenceContent::Missing
        } else {
            SequenceContent::Nothing
        }
    }

    /// Returns [`SequenceContent::WithRival`] if the entry of a leader without a majority has this place.
    fn with_rival(&self, seq: u64) -> Option<SequenceContent<'a>> {
        let mut nth = seq - self.last_lost;
        for rival in &self.rivals {
            if nth <= entries_in_log(rival) {
                let message = stream_content::in_log(rival, last_seq(rival.stream) + nth);
                return Some(SequenceContent::WithRival(rival.server, message));
            }
            nth -= entries_in_log(rival);
        }
        None
    }

    /// Returns [`SequenceContent::Expected`] if a mirror has yet to copy this sequence.
    fn expected(&self, seq: u64) -> Option<SequenceContent<'a>> {
        let (flow, origin) = self.origin?;
        let reader = StreamReader::Copy { stream: self.owner, source: flow.source };
        let status = self.cx.statuses.status(stream_content::get(origin, seq)?.into(), reader);
        let is_in_flight = flow.state == FlowState::CatchingUp && !flow.is_cut_off(self.cx.world());
        let is_expected = matches!(status, MessageStatus::Waiting(_));
        is_expected.then_some(SequenceContent::Expected { is_in_flight })
    }

    /// Returns all words for the cell of a sequence; none if it has only its number.
    pub(super) fn words(&self, seq: u64, has_room_for_notes: bool) -> Option<CellWords> {
        let Self { cx, owner, .. } = *self;
        let with_title =
            |title: &str| CellWords { title: title.to_owned(), ..CellWords::numbered(seq) };
        let words = match self.at(seq) {
            SequenceContent::Stored(message) => self.stored_words(message, has_room_for_notes),
            SequenceContent::InLog(message) if self.replica.is_some() => {
                let reaches_it = |it: &&Replica<'_>| stream_content::last_seq_with_log(it) >= seq;
                let is_alone = owner.replicas.iter().filter(reaches_it).count() < 2
                    || !rivals(owner).is_empty();
                let heading = if is_alone { "only in its log" } else { "in its log" };
                self.without_sequence(heading.to_owned(), message)
            }
            SequenceContent::WithRival(server, message) => {
                let server = cx.world().short_name(server);
                self.without_sequence(format!("only in {server}'s log"), message)
            }
            SequenceContent::Missing => with_title("missing"),
            SequenceContent::Missed => CellWords::numbered(seq),
            SequenceContent::InLog(message) => {
                let words = message.map(|it| self.describe(seq, &it.subject, &it.payload));
                CellWords {
                    note: Some("in a log".to_owned()),
                    ..words.unwrap_or_else(|| with_title(""))
                }
            }
            SequenceContent::Lost | SequenceContent::Removed => {
                self.gone_words(seq, self.harm_at(seq)?)
            }
            // In a single line, these words would push the stored messages out of view.
            SequenceContent::Expected { .. } if !has_room_for_notes => return None,
            SequenceContent::Expected { is_in_flight: true } => with_title("on its way"),
            SequenceContent::Expected { is_in_flight: false } => with_title("not copied"),
            SequenceContent::Nothing => return None,
        };
        Some(CellWords { harm: self.harm_at(seq).map(Count::state), ..words })
    }

    fn stored_words(&self, message: &StoredMessage, has_room_for_notes: bool) -> CellWords {
        let Self { cx, owner, .. } = *self;
        let seq = message.seq;
        let is_brief = cx.follows_one_flow();
        let has_relation = has_room_for_notes && !is_brief;
        let relation =
            || if has_relation { cell_notes::relation(cx, owner, message) } else { None };
        let mut words = self.describe(seq, &message.subject, &message.payload);
        match self.contents {
            Some(contents) => contents.explain(seq, &mut words),
            None => words.note = self.redelivery_note(seq).or_else(relation),
        }
        words.note = self.damage_note(seq).or(words.note);
        // In a stream with sources, the subject may show a transform.
        let is_quiet = cx.is_figure && owner.config().is_some_and(|it| it.sources.is_empty());
        let is_implied = (self.is_compared || is_quiet) && self.stream.store().num_subjects() == 1;
        // One subject is enough to show what a source's transform or filter does.
        let is_example =
            seq == self.stream.store().last_seq() && !self.stream.config().sources.is_empty();
        let is_needless = (cx.is_presented || is_implied) && !self.is_subject_decisive();
        if (is_needless || (is_brief && !is_example))
            && self.contents.is_none()
            && !message.payload.is_empty()
        {
            words.title.clear();
        }
        words
    }

    /// Returns whether a filter or a transform looks at the subjects of the stream's messages.
    fn is_subject_decisive(&self) -> bool {
        let Self { cx, owner, .. } = *self;
        let config = self.stream.config();
        let mut flows =
            cx.flows.iter().filter(|it| it.has_origin(owner) || it.has_destination(owner));
        let has_filter = |consumer: &&ConsumerView<'_>| {
            let filters = consumer.config().into_iter().flat_map(|it| it.filters());
            let filters: Vec<&str> = filters.collect();
            has_lane(consumer) && !filters.is_empty() && config.subjects != filters
        };
        config.subject_transform.is_some()
            || flows.any(|flow| flow.describe_filter().is_some())
            || consumers_in_use(cx.consumers, owner).iter().any(has_filter)
    }

    /// Returns the words for a harmed message that is no longer stored.
    fn gone_words(&self, seq: u64, harm: Count) -> CellWords {
        let mut words = CellWords::numbered(seq);
        // Streams are compared for their rules, so the reason matters more than the payload.
        if self.is_compared && harm == Count::RemovedUnread {
            words.note = self.removal_label(seq);
        }
        if words.note.is_none() {
            let tracked = self.cx.world().tracked_at(&self.owner.key(), seq, Time::MAX);
            words.detail = tracked.map(|(_, it)| payload(&it.excerpt)).unwrap_or_default();
        }
        // The names of these harms do not say that the message is gone.
        if !Cell::means_gone(harm) {
            "removed".clone_into(&mut words.title);
        }
        words
    }

    /// Returns the words for the outline of a message that was removed without harm, if its reason is known.
    /// A bucket has no outlines, because it removes a message with nearly every write.
    pub(super) fn outline_words(&self, seq: u64) -> Option<CellWords> {
        if self.contents.is_some()
            || !matches!(self.at(seq), SequenceContent::Removed)
            || self.harm_at(seq).is_some()
        {
            return None;
        }
        let reason = self.removal_label(seq)?;
        Some(CellWords {
            number: format!("#{seq} removed"),
            note: Some(reason),
            is_outline: true,
            ..CellWords::default()
        })
    }

    /// Returns why the stream removed a message; none if that is not recorded.
    fn removal_label(&self, seq: u64) -> Option<String> {
        let world = self.cx.world();
        let stream = self.owner.key();
        let (id, tracked) = world.tracked_at(&stream, seq, Time::MAX)?;
        let removed = tracked.placement(&stream, id)?.removal.as_deref()?;
        // An earlier stream of the same name may have used this sequence.
        if removed.moment.at < world.stream_log(&stream)?.created {
            return None;
        }
        Some(removal::label(removed.cause).to_owned())
    }

    /// Returns the words for a log entry, which gets its sequence only when it is stored.
    fn without_sequence(&self, heading: String, message: Option<&Message>) -> CellWords {
        let detail = message.map(|it| self.describe(0, &it.subject, &it.payload).detail);
        CellWords { number: heading, detail: detail.unwrap_or_default(), ..CellWords::default() }
    }

    fn describe(&self, seq: u64, subject: &str, bytes: &[u8]) -> CellWords {
        match self.contents {
            Some(_) => describe(seq, subject, bytes),
            None => describe_plainly(seq, subject, bytes),
        }
    }

    /// Returns the words that even a narrow cell shows: for harm, damage or a redelivery.
    pub(super) fn trouble_words(&self, seq: u64) -> Option<CellWords> {
        if let Some(harm) = self.harm_at(seq) {
            return Some(CellWords { harm: Some(harm.state()), ..CellWords::numbered(seq) });
        }
        let note = self.damage_note(seq).or_else(|| self.redelivery_note(seq))?;
        Some(CellWords { note: Some(note), ..CellWords::numbered(seq) })
    }

    fn damage_note(&self, seq: u64) -> Option<String> {
        stream_content::is_damaged(self.replica?.stream, seq).then(|| "damaged".to_owned())
    }

    fn redelivery_note(&self, seq: u64) -> Option<String> {
        stream_content::get(self.stream, seq)?;
        Some(format!("delivered {}×", self.deliveries.get(&seq)?))
    }
}

/// Returns the number of messages that a replica has in its log, and not in its stream.
fn entries_in_log(replica: &Replica<'_>) -> u64 {
    stream_content::last_seq_with_log(replica).saturating_sub(last_seq(replica.stream))
}
