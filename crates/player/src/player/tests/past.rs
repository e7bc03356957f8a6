//! After random later commands, edits and faults, each statement about a past event is unchanged.
//!
//! `cargo xtask search past` tries other seeds.

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_diagnosis::About;
use windtunnel_engine::kernel::{EventId, Rng, Time};
use windtunnel_engine::world::results::{Placement, StreamKey};
use windtunnel_engine::world::{MessageStatus, StreamReader, StreamView, Topology};
use windtunnel_model::{CellKind, MarkState};
use windtunnel_panels::journey::MessageKey;
use windtunnel_panels::status::status_lines;

use super::*;

/// The number of random lines in a run.
const ACTIONS: usize = 24;
/// The first lines of a run. In all lines, one of the `<alternatives|in|brackets>` is chosen.
const SETUP: [&str; 4] = [
    "stream add S --subjects s.* --replicas <1|3> --retention <limits|limits|work|interest> --defaults",
    "consumer add S c --pull --wait 2s --max-deliver <1|2|-1> <|--filter s.a> --defaults",
    "<kv add b --history 2|stream add M <--mirror|--source> S --defaults>",
    "pub -J s.<a|b> first --count 2",
];
/// Calls that succeed or fail by what came before.
const CALLS: [&str; 9] = [
    "pub -J s.<a|b> x",
    "pub -J s.<a|b> x -H <Nats-Msg-Id:1|Nats-Msg-Id:1|Nats-Expected-Last-Sequence:1>",
    "<pub -J|request --timeout 1s> t.a x",
    "consumer next S c --timeout 1s <|--no-ack|--nak|--term>",
    "consumer next S <c|d> --timeout 1s <|--no-ack>",
    "answer <ack|nak --delay 3s|term>",
    "stream get S <1|2|5>",
    "kv <put b k v|create b k v|get b k|del b k -f|purge b k -f|ls b>",
    "stream add T --subjects <t.*|s.a> <|--no-ack|--max-msgs 1> --defaults",
];
/// Edits and faults, after which a statement that reads the present would change.
const CHANGES: [&str; 12] = [
    "stream edit S -f <--max-msgs <1|2|9>|--discard <new|old>|--dupe-window <1s|1m>|--max-msg-size <1|99>>",
    "stream edit S -f <--no-ack|--ack|--subjects <s.a|s.*>|--replicas <1|3>|--max-age 5s --dupe-window 1s>",
    "stream <purge S|purge S --subject s.a|rmm S <1|2|3>|rm T|rm <S|M|KV_b>> -f",
    "consumer edit S c -f --filter s.<a|b|*>",
    "consumer edit S c -f <--wait <1s|1m>|--max-deliver <1|5>|--max-pending <1|9>>",
    "consumer <pause S c 5s|resume S c|rm S <c|d>> -f",
    "consumer add S <c|d> --pull --deliver <all|new|last|2> --ack <explicit|all|none> --defaults",
    r#"request '$JS.API.CONSUMER.RESET.S.c' '{"seq":<1|2|4>}'"#,
    "<stream cluster step-down S|consumer cluster step-down S c>",
    "fault <crash|pause> us-east/n<1|3>",
    "fault <lose-ack cli|cut us-east/n1 us-east/n2|power-cut us-east/n1>",
    "fault heal all",
];

/// The places at which the page speaks of the past.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    Why,
    Status,
    Journey,
    Diagram,
    Cell,
    Lane,
}

/// A line in the status of a message.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct StatusKey {
    seq: u64,
    stored: Time,
    title: String,
    /// The time at which its reader was created. Another one may have had its name.
    created: Time,
}

/// All that the page has said about the past, and what it has said differently since.
#[derive(Default)]
struct Statements {
    /// The *Why* of each console line, by its position.
    whys: BTreeMap<u64, String>,
    statuses: BTreeMap<StatusKey, String>,
    /// The reason in the outline of each removed message, by the event and sequence of its removal.
    cells: BTreeMap<(EventId, u64), String>,
    marks: BTreeMap<StatusKey, &'static str>,
    journeys: Vec<(MessageKey, Vec<String>)>,
    captions: BTreeMap<EventId, String>,
    /// The places at which a statement was compared with an earlier one.
    compared: BTreeSet<Place>,
    /// The first change at each place.
    changes: BTreeMap<Place, String>,
}

impl Statements {
    fn compare(&mut self, place: Place, is_kept: bool, before: &str, after: &str) {
        self.compared.insert(place);
        if !is_kept {
            self.changes.entry(place).or_insert_with(|| format!("{before:?} became {after:?}"));
        }
    }

    fn read_why(&mut self, player: &Player) {
        let Some((line, found)) = player.playback.console_diagnosis() else { return };
        if found.about != About::Request {
            // The page calls it "Now", unless the line is still running.
            return;
        }
        let text = found.statement;
        if let Some(before) = self.whys.insert(line, text.clone()) {
            self.compare(Place::Why, before == text, &before, &text);
        }
    }

    /// Reads the captions of the diagram from an event on.
    fn read_captions(&mut self, player: &Player, first: EventId) {
        let past = player.world().past();
        let items = player.playback.timeline.index().items().iter();
        for event in items.filter(|it| it.event >= first).filter_map(|it| past.event(it.event)) {
            let text = windtunnel_captions::event(past, event).text();
            if let Some(before) = self.captions.insert(event.id, text.clone()) {
                self.compare(Place::Diagram, before == text, &before, &text);
            }
        }
    }

    fn read_journey(&mut self, player: &Player, key: MessageKey) {
        let journey = player.playback.timeline.journey(&key).unwrap();
        // A journey also lists what has been simulated ahead of the present, which the next line replaces.
        let steps =
            journey.steps.iter().filter(|it| it.moment.position <= player.world().position());
        let steps: Vec<String> = steps.map(|it| it.story.caption.text()).collect();
        if let Some(index) = self.journeys.iter().position(|(known, _)| *known == key) {
            for before in self.journeys.remove(index).1 {
                self.compare(Place::Journey, steps.contains(&before), &before, &steps.join(" "));
            }
        }
        self.journeys.push((key, steps));
    }

    /// Reads the first sentence of each final status. Those after it may be about the present.
    fn read_statuses(&mut self, world: &World, view: &StreamView<'_>, message: &Placement) {
        for line in status_lines(world, &entity_of(message), None) {
            let (created, is_final) = match &line.entity {
                Some(Entity::Consumer { name, .. }) => consumer_state(world, name, message),
                Some(Entity::Feed { stream, .. }) => copy_state(world, stream, message),
                _ => (view.best().unwrap().stream.created(), line.title == "Removed"),
            };
            let key = StatusKey {
                seq: message.id.seq,
                stored: message.id.at,
                title: line.title,
                created,
            };
            // A reader can go back after a reset or a fault, and so can the stream after a fault.
            let is_back = message.removal.is_some()
                && view.best().unwrap().stream.store().get(message.id.seq).is_some();
            // A copy that has gone back can miss at once what it had copied.
            let has_lost_copy = line.text.contains("lost its copy");
            if !is_final || is_back || has_lost_copy {
                self.statuses.remove(&key);
                continue;
            }
            let first_sentence = line.text.split_inclusive(". ").next().unwrap().trim();
            let before =
                self.statuses.entry(key).or_insert_with(|| first_sentence.to_owned()).clone();
            self.compare(Place::Status, line.text.contains(&before), &before, &line.text);
        }
    }

    /// Reads why a message was removed, and its final mark in each lane.
    fn read_stage(&mut self, world: &World, row: &StreamRow, message: &Placement) {
        let seq = message.id.seq;
        let outline = row
            .message_cells()
            .find(|it| it.seq == seq && it.kind == CellKind::Gap && it.harm.is_none());
        if let Some(removal) = &message.removal
            && let Some(note) = outline.and_then(|it| it.note.as_ref())
            && let Some(before) = self.cells.insert((removal.event, seq), note.text.clone())
        {
            self.compare(Place::Cell, before == note.text, &before, &note.text);
        }
        for drawn in &row.consumers {
            let Entity::Consumer { name, .. } = &drawn.entity else { continue };
            let Some(lane) = drawn.lane.as_ref() else { continue };
            let (created, is_final) = consumer_state(world, name, message);
            let key = StatusKey { seq, stored: message.id.at, title: name.to_string(), created };
            let before = self.marks.remove(&key);
            let Some(mark) = lane.mark(seq).filter(|it| it.count.is_none()) else { continue };
            // A late answer can still settle a message that has reached max deliver.
            if !is_final || matches!(mark.state, MarkState::GivenUp | MarkState::Passed) {
                continue;
            }
            let words = mark.state.style().words;
            self.marks.insert(key, words);
            // Processing a message again is a new event, and so is a worker that changes its consumer.
            if let Some(before) = before
                && !matches!(mark.state, MarkState::DoneTwice | MarkState::Skipped)
            {
                self.compare(Place::Lane, before == words, before, words);
            }
        }
    }

    fn read_messages(&mut self, player: &mut Player, rng: &mut Rng) {
        let stage = player.stage();
        let row = stage.stream_rows.iter().find(|row| row.stream_name() == "S");
        let world = player.world();
        let Some(view) = world.stream(ClusterId::FIRST, "S") else { return };
        let key: StreamKey = view.key();
        let is_latest =
            |it: &&Placement| world.tracked_at(&key, it.id.seq, Time::MAX).unwrap().0 == it.id;
        let messages: Vec<&Placement> = world.placements(&key).filter(is_latest).collect();
        for message in &messages {
            self.read_statuses(world, &view, message);
            if let Some(row) = row {
                self.read_stage(world, row, message);
            }
        }
        // A journey searches the whole trace, so only one is read each time.
        if let Some(message) = messages.get(rng.below(3) as usize) {
            self.read_journey(player, MessageKey::from_entity(world, &entity_of(message)).unwrap());
        }
    }
}

fn entity_of(message: &Placement) -> Entity {
    let stream = message.stream.name.clone();
    Entity::Message { cluster: ClusterId::FIRST, stream, seq: message.id.seq }
}

/// Returns when a consumer was created, and whether it is through with a message in a known way.
fn consumer_state(world: &World, name: &str, message: &Placement) -> (Time, bool) {
    let view = world.consumer(ClusterId::FIRST, "S", name).unwrap();
    let consumer = view.best().unwrap().consumer;
    let seq = message.id.seq;
    let has_passed = consumer.has_passed(seq) && consumer.pending_ack(seq).is_none();
    let status = world.statuses().status(message.into(), StreamReader::Consumer(&view));
    (consumer.created(), (has_passed || message.removal.is_some()) && status != MessageStatus::Done)
}

/// Returns when a mirror or aggregate was created, and whether it is through with a message.
fn copy_state(world: &World, name: &str, message: &Placement) -> (Time, bool) {
    let view = world.stream(ClusterId::FIRST, name).unwrap();
    let config = view.config().unwrap();
    let source = config.mirror.iter().chain(&config.sources).next().unwrap();
    let status =
        world.statuses().status(message.into(), StreamReader::Copy { stream: &view, source });
    (view.best().unwrap().stream.created(), !matches!(status, MessageStatus::Waiting(_)))
}

/// Plays a random run.
fn play_random(seed: u64) -> (Statements, Vec<String>) {
    let mut rng = Rng::new(seed);
    let mut patterns = SETUP.to_vec();
    for _ in 0..ACTIONS {
        let kind: &[&str] = if rng.below(2) == 0 { &CALLS } else { &CHANGES };
        patterns.push(kind[rng.below(kind.len() as u64) as usize]);
    }
    play(seed, &patterns, rng)
}

/// Plays a line for each pattern. Returns what was said, and the lines up to the first change.
fn play(seed: u64, patterns: &[&str], mut rng: Rng) -> (Statements, Vec<String>) {
    let mut player = Player::new(World::new(Topology { seed, ..worlds::one_order() }).unwrap());
    player.dispatch(PlayerCommand::SetPace(Pace::Clock { factor: 1.0 }));
    let mut said = Statements::default();
    let mut log = Vec::new();
    for pattern in patterns {
        let line = choose_alternatives(pattern, &mut rng);
        let pause = Span::millis([100, 100, 1_500, 6_000][rng.below(4) as usize]);
        let first_event = EventId(player.world().sim().trace().len());
        assert!(
            player.playback.timeline.console().clone().submit(&line, player.world()).is_ok(),
            "{line}"
        );
        player.enter(&line);
        player.complete(PlayerCommand::Skip);
        player.complete(PlayerCommand::SeekTime(player.world().now() + pause));
        if said.changes.is_empty() {
            log.push(format!("{line} ({pause})"));
        }
        said.read_why(&player);
        said.read_messages(&mut player, &mut rng);
        said.read_captions(&player, first_event);
    }
    said.read_captions(&player, EventId(0));
    for (key, _) in said.journeys.clone() {
        said.read_journey(&player, key);
    }
    (said, log)
}

#[test]
fn a_new_filter_does_not_change_the_stage_words_for_a_removed_message() {
    let lines = [
        "stream add S --subjects s.* --retention interest --defaults",
        "consumer add S c --pull --filter s.a --defaults",
        "pub -J s.a x",
        "consumer next S c",
        "consumer edit S c -f --filter s.b",
    ];
    let (said, _) = play(0, &lines, Rng::new(0));
    assert_eq!(said.changes, BTreeMap::new());
    assert!(said.compared.is_superset(&[Place::Cell, Place::Lane].into()), "{:?}", said.compared);
}

#[test]
fn statements_about_the_past_never_change() {
    let mut compared = BTreeSet::new();
    let mut failures = Vec::new();
    for seed in seeds::chosen_or(0..6) {
        let (said, log) = play_random(seed);
        compared.extend(said.compared);
        for (place, change) in said.changes {
            failures.push(format!("seed {seed}, {place:?}: {change}\n  {}", log.join("; ")));
        }
    }
    assert!(failures.is_empty(), "{} failures:\n{}", failures.len(), failures.join("\n"));
    if seeds::are_default() {
        assert_eq!(
            compared,
            [Place::Why, Place::Status, Place::Journey, Place::Diagram, Place::Cell, Place::Lane]
                .into()
        );
    }
}
