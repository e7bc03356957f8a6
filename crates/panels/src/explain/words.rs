//! The title and the sentences for each part of a picture.

use std::ops::RangeInclusive;

use windtunnel_captions::{Story, harmed_stream};
use windtunnel_diagnosis::Facts;
use windtunnel_engine::client::{Behaviour, Client};
use windtunnel_engine::kernel::ProcState;
use windtunnel_engine::world::World;
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_engine::world::results::{Count, Harm};
use windtunnel_lesson::glossary::Entry;
use windtunnel_model::{
    AppPill, Bar, Cell, CellKind, ConsumerMark, IdState, LaneMark, Packet, ServerHex, Sign,
    StreamRow,
};
use windtunnel_query::Entity;
use windtunnel_query::apps::activity;
use windtunnel_query::copies::feed::Feed;
use windtunnel_query::diagnosis::diagnose_entity;
use windtunnel_shapes::{cell_sign, entry_id};
use windtunnel_text::capitalized;

use super::spots::Part;
use crate::status::{describe_ack_wait, describe_message_id, status_lines};

/// The most sentences of an explanation, and the length beyond which it gets no second one.
const MAX_SENTENCES: usize = 2;
const MAX_CHARS: usize = 210;
const NO_ID: &str = "It has no message ID, so the stream would store a retry of it again.";
const HOLE: &str = "This chunk has been removed, but its object still needs it.";

pub(super) struct Words {
    pub(super) title: String,
    pub(super) text: String,
}

#[derive(Clone, Copy)]
pub(super) struct Explainer<'a> {
    pub(super) world: &'a World,
    pub(super) facts: &'a Facts,
}

impl Explainer<'_> {
    pub(super) fn words(self, part: Part<'_>) -> Words {
        let (title, text) = match part {
            Part::Cell { row, cell, is_unreachable } => {
                (self.cell_title(row, cell), self.cell(row, cell, is_unreachable))
            }
            Part::Bar(row, bar) => {
                (format!("{} in {}", messages(&bar.seqs), row.name.text), self.bar(row, bar))
            }
            Part::Id(row, id) => {
                let text = match id.state {
                    IdState::Absent => Some(NO_ID.to_owned()),
                    _ => self.message_id(row, id.seq),
                };
                (format!("The ID of message {}", id.seq), text)
            }
            Part::Stream(row) => (row.name.text.clone(), self.stream(row)),
            Part::Consumer(it) => (consumer_title(it), self.consumer(it)),
            Part::Pointer(it) => (consumer_title(it), Some(pointer(it))),
            Part::Mark(consumer, mark) => {
                let name = consumer_name(consumer);
                (format!("{}, for {name}", messages(&mark.seqs)), self.mark(consumer, mark))
            }
            Part::App(app) => (app.name.text.clone(), Some(self.app(app))),
            Part::AckWait(app) => {
                (app.name.text.clone(), describe_ack_wait(self.world, app.process))
            }
            Part::Server(it) => (format!("Server {}", it.name.text), Some(server(it))),
            Part::Feed(feed) => {
                let text = self.why(&feed.entity).unwrap_or_else(|| sentence(&feed.a11y));
                ("Copying".to_owned(), Some(text))
            }
            Part::Link(link) => ("Link between regions".to_owned(), Some(sentence(&link.a11y))),
            Part::Harm(region, badge) => {
                let is_here = |stream: &Entity| {
                    stream.stream().is_some_and(|(cluster, _)| *region == Entity::Cluster(cluster))
                };
                (badge.text.clone(), Some(self.harm(badge.count, is_here)))
            }
            Part::Packet(packet) => {
                let title = capitalized(&packet_name(self.world, packet));
                (title, Some(packet.class.sentence().to_owned()))
            }
        };
        Words { title, text: shortened(&text.unwrap_or_default()) }
    }

    fn stream(self, row: &StreamRow) -> Option<String> {
        let (cluster, name) = row.entity.stream()?;
        let view = self.world.stream(cluster, name)?;
        let kind = view.config().and_then(|config| BucketKind::from_config(config));
        let role = match (kind, view.mirror()) {
            (_, Some(_)) => "A mirror, which copies one other stream.",
            (Some(BucketKind::Bucket(_)), _) => "A bucket, which stores each value as a message.",
            (Some(BucketKind::Store(_)), _) => "An object store, which stores files in chunks.",
            _ if !view.sources().is_empty() => "A stream that copies messages from its sources.",
            _ => "A stream, which stores messages in order and numbers them.",
        };
        // The status of a stream that nothing reads or copies would only say what acks do.
        let is_used =
            view.origins().next().is_some() || !self.world.consumers_of(cluster, name).is_empty();
        let state = if is_used { self.state_of(&row.entity) } else { self.why(&row.entity) };
        Some(format!("{role} {}", state.unwrap_or_default()))
    }

    fn cell_title(self, row: &StreamRow, cell: &Cell) -> String {
        if let Entity::Server(server) = cell.entity {
            return format!("A message in the log of {}", self.world.short_name(server));
        }
        let harm = cell.harm.map(|it| format!(": {}", it.state())).unwrap_or_default();
        format!("Message {} in {}{harm}", cell.seq, row.name.text)
    }

    fn cell(self, row: &StreamRow, cell: &Cell, is_unreachable: bool) -> Option<String> {
        if let Some(count) = cell.harm {
            return Some(self.harm_in(row, count));
        }
        match (cell.kind, cell_sign(cell, is_unreachable)) {
            (CellKind::Hole, _) => Some(HOLE.to_owned()),
            (CellKind::Expected, _) => self.not_copied(row, cell.seq),
            (_, Some(sign @ (Sign::Removed | Sign::Current | Sign::Old | Sign::Marker))) => {
                self.status(&cell.entity).or_else(|| definition(sign))
            }
            (_, Some(sign)) => definition(sign),
            (_, None) => self.status(&cell.entity),
        }
    }

    fn bar(self, row: &StreamRow, bar: &Bar) -> Option<String> {
        if let Some(count) = bar.harm {
            return Some(self.harm_in(row, count));
        }
        let text = match bar.kind {
            CellKind::Gap => "The stream no longer has them.",
            CellKind::Expected => "The mirror has not copied them yet.",
            CellKind::Missing => "Another server has stored them, but this one has not.",
            CellKind::Appended => "They are in a server's log, but not yet stored in the stream.",
            _ => "They are stored. The length of the bar counts them.",
        };
        Some(text.to_owned())
    }

    /// Returns why a mirror has yet to copy a message of its origin.
    fn not_copied(self, row: &StreamRow, seq: u64) -> Option<String> {
        let (cluster, name) = row.entity.stream()?;
        let feeds = Feed::all(self.world);
        let feed = feeds.iter().find(|it| it.cluster == cluster && it.stream == name)?;
        let original =
            Entity::message(feed.origin_cluster?, &feed.source.name.as_str().into(), seq);
        self.status_for(&original, &feed.entity())
    }

    /// Returns the story of a kind of harm in a stream. What a copy has missed counts in its origin.
    fn harm_in(self, row: &StreamRow, count: Count) -> String {
        self.harm(count, |stream| *stream == row.entity || count == Count::Missed)
    }

    fn harm(self, count: Count, is_wanted: impl Fn(&Entity) -> bool) -> String {
        let is_meant = |harm: &&Harm| {
            harm.kind.count == count && is_wanted(&harmed_stream(self.world, &harm.kind.stream))
        };
        let harms: Vec<&Harm> = self.world.harms().filter(is_meant).collect();
        // With several causes, the story of one might be false of this message.
        let story = if harms.len() == 1 { Story::for_harm(self.world, &harms) } else { None };
        story.map_or_else(|| count.meaning().to_owned(), |story| story.caption.text())
    }

    fn message_id(self, row: &StreamRow, seq: u64) -> Option<String> {
        let (cluster, name) = row.entity.stream()?;
        describe_message_id(self.world, &self.world.stream(cluster, name)?, seq)
    }

    fn consumer(self, consumer: &ConsumerMark) -> Option<String> {
        let state = self.state_of(&consumer.entity).unwrap_or_default();
        Some(format!("It keeps track of what its apps have been sent. {state}"))
    }

    fn mark(self, consumer: &ConsumerMark, mark: &LaneMark) -> Option<String> {
        let (cluster, stream) = consumer.entity.stream()?;
        let seq = *mark.seqs.start();
        if seq == *mark.seqs.end()
            && let Some(text) =
                self.status_for(&Entity::message(cluster, stream, seq), &consumer.entity)
        {
            return Some(text);
        }
        let words = mark.state.style().words;
        Some(match mark.count {
            Some(count) => format!("{count} of them: {words}."),
            None => sentence(words),
        })
    }

    fn app(self, app: &AppPill) -> String {
        let client = self.world.client(app.process);
        let role = match client.and_then(Client::app).map(|it| &**it.behaviour()) {
            Some(Behaviour::Publisher(it)) => format!("An app that publishes on {}.", it.subject),
            Some(Behaviour::Worker(it)) => {
                format!("An app that processes messages from {}.", it.stream)
            }
            Some(Behaviour::Subscriber(_)) => "An app that receives messages.".to_owned(),
            Some(Behaviour::Kv(it)) => format!("An app that uses the bucket {}.", it.bucket),
            None => "An app that sends requests for you.".to_owned(),
        };
        let shown = app.activity.as_ref().map(|label| label.text.clone());
        let now =
            || client.and_then(activity::describe).or(shown).map(|it| format!("Status: {it}."));
        let state = match app.state {
            ProcState::Up => describe_ack_wait(self.world, app.process)
                .or_else(|| self.why(&app.entity))
                .or_else(now),
            ProcState::Down => Some("It has crashed, so it acknowledges nothing.".to_owned()),
            ProcState::Paused => Some("It is frozen.".to_owned()),
        };
        format!("{role} {}", state.unwrap_or_default())
    }

    /// Returns what is wrong with a thing, or else its status.
    fn state_of(self, entity: &Entity) -> Option<String> {
        self.why(entity).or_else(|| {
            let lines = status_lines(self.world, entity, None);
            // For a copy, that line says how far it has come.
            let origin =
                lines.iter().find(|line| matches!(line.entity, Some(Entity::Stream { .. })));
            match origin {
                Some(line) => Some(format!("{}: {}", line.title, line.text)),
                None => lines.into_iter().next().map(|line| line.text),
            }
        })
    }

    fn why(self, entity: &Entity) -> Option<String> {
        Some(diagnose_entity(self.world, self.facts, entity)?.text())
    }

    /// Returns why a message is stored or was removed.
    fn status(self, message: &Entity) -> Option<String> {
        status_lines(self.world, message, None).into_iter().next().map(|line| line.text)
    }

    /// Returns what a consumer, mirror or source has done with a message.
    fn status_for(self, message: &Entity, reader: &Entity) -> Option<String> {
        let mut lines = status_lines(self.world, message, None).into_iter();
        Some(lines.find(|line| line.entity.as_ref() == Some(reader))?.text)
    }
}

/// Returns the name of a packet: "ack from n1 to shop".
pub(super) fn packet_name(world: &World, packet: &Packet) -> String {
    let crosses_regions = world.cluster_of(packet.from) != world.cluster_of(packet.to);
    let [from, to] = [packet.from, packet.to]
        .map(|it| if crosses_regions { world.name(it) } else { world.short_name(it) });
    format!("{} from {from} to {to}", packet.class.noun())
}

fn server(server: &ServerHex) -> String {
    let timer = server.election.as_ref().and_then(|_| definition(Sign::ElectionTimer));
    timer.unwrap_or_else(|| sentence(&server.a11y))
}

fn consumer_name(consumer: &ConsumerMark) -> &str {
    match &consumer.entity {
        Entity::Consumer { name, .. } => name,
        _ => "",
    }
}

fn consumer_title(consumer: &ConsumerMark) -> String {
    format!("Consumer {}", consumer_name(consumer))
}

fn pointer(consumer: &ConsumerMark) -> String {
    match consumer.lane.as_ref().and_then(|lane| lane.next) {
        Some(next) => format!("This is its place in the stream. It delivers message {next} next."),
        None => "This is its place in the stream. No new message is waiting for it.".to_owned(),
    }
}

/// Returns "Message 7" or "Messages 7 to 9".
fn messages(seqs: &RangeInclusive<u64>) -> String {
    if seqs.start() == seqs.end() {
        format!("Message {}", seqs.start())
    } else {
        format!("Messages {} to {}", seqs.start(), seqs.end())
    }
}

fn definition(sign: Sign) -> Option<String> {
    let entry = Entry::from_id(entry_id(sign))?;
    Some(entry.definition.iter().map(|words| words.text.as_str()).collect())
}

fn sentence(words: &str) -> String {
    format!("{}.", capitalized(words))
}

/// Returns the first sentences of a text.
fn shortened(text: &str) -> String {
    let mut short = String::new();
    for next in text.split_inclusive(". ").take(MAX_SENTENCES) {
        if !short.is_empty() && short.len() + next.len() > MAX_CHARS {
            break;
        }
        short.push_str(next);
    }
    short.trim_end().to_owned()
}
