//! The demonstrations: each needs only one key of a remote control, and ends with its point.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use windtunnel_engine::kernel::{ProcState, Span};
use windtunnel_engine::world::StreamView;
use windtunnel_engine::world::faults::CRASH;
use windtunnel_engine::world::results::{Count, Downtime, Measure};
use windtunnel_lesson::index::{self, DEMO_FOLDER, LessonSummary};
use windtunnel_lesson::prose::Block;
use windtunnel_lesson::{Autoplay, Lesson, Part};
use windtunnel_player::{LessonCommand, LessonStart, Player, PlayerCommand, Source};
use windtunnel_view::model::lesson::{LessonItem, NextStep};
use windtunnel_view::model::{Cell, CellKind};

use super::learner::Learner;

/// The number of presses after which a demonstration must be over.
const MAX_PRESSES: usize = 12;
/// The number of characters that the back row of an audience can read at once.
const MAX_READABLE_CHARS: usize = 170;

/// The demonstrations, in order, with the point that each ends with.
const POINTS: [(&str, &str); 11] = [
    ("leader-dies-before-the-ack", "A message can be stored even if no ack arrives."),
    ("quorum-lost", "A stream needs a majority to write. A direct get needs only one replica."),
    ("region-goes-dark", "It catches up by itself, and misses nothing."),
    ("duplicate-after-a-timeout", "With an ID, you can safely publish again within two minutes."),
    ("worker-dies", "A task stays in the queue until a worker has acknowledged it."),
    ("power-cut", "Three acknowledged orders are lost."),
    (
        "split-brain",
        "Only a leader with a majority can send an ack: no election loses an acknowledged order.",
    ),
    ("full-stream", "A full stream drops its oldest message, or rejects the new one."),
    ("two-candidates", "The key never has two owners."),
    ("poison-task", "The task is still there, but no worker gets it again."),
    ("one-ack-two-queues", "Use different names in each domain, or keep the acks off the link."),
];

fn read(name: &str) -> Arc<Lesson> {
    let file = format!("{DEMO_FOLDER}{name}.md");
    let text = fs::read_to_string(Path::new(env!("CARGO_WORKSPACE_DIR")).join(&file)).unwrap();
    Arc::new(Lesson::parse(&file, &text).unwrap_or_else(|why| panic!("{why}")))
}

/// Returns the text that is shown last, and the part of it in bold.
fn last_paragraph(learner: &mut Learner) -> (String, String) {
    let panel = learner.panel();
    let Some(LessonItem::Prose(Block::Paragraph(words))) = panel.items.last() else {
        panic!("no text, but {:?} after {:#?}", panel.items.last(), learner.did);
    };
    let bold = words.iter().filter(|words| words.strong);
    (words.iter().map(|words| &*words.text).collect(), bold.map(|words| &*words.text).collect())
}

#[test]
fn each_demonstration_makes_its_point_within_twelve_presses() {
    for (name, point) in POINTS {
        let lesson = read(name);
        let last = lesson.steps.last().unwrap();
        let checks =
            last.items.iter().any(|item| matches!(item.part, Part::Check(_) | Part::Until(_)));
        assert!(checks, "{name}: a condition must hold at the end");
        let mut learner = Learner::new(&lesson);
        let mut presses = 0;
        while learner.panel().next != NextStep::End {
            let (text, _) = last_paragraph(&mut learner);
            assert!(text.chars().count() <= MAX_READABLE_CHARS, "{name}: too long to read: {text}");
            learner.dispatch(PlayerCommand::NextPart);
            presses += 1;
            assert!(presses <= MAX_PRESSES, "{name}: not over after {MAX_PRESSES} presses");
        }
        let (text, bold) = last_paragraph(&mut learner);
        assert!(text.chars().count() <= MAX_READABLE_CHARS, "{name}: too long to read: {text}");
        assert_eq!(bold, point, "{name}");
    }
}

/// A talk shows only the last part before each stop, and its one key answers questions and does tasks.
#[test]
fn lessons_that_are_demonstrations_need_one_key_and_end_with_their_point() {
    let all = super::published();
    for lesson in all.iter().filter(|lesson| lesson.is_demonstration) {
        let name = &lesson.file;
        let mut learner = Learner::new(lesson);
        let items: usize = lesson.steps.iter().map(|step| step.items.len()).sum();
        for _ in 0..=items {
            let next = learner.panel().next;
            if !matches!(next, NextStep::Choose | NextStep::Do) {
                let (text, _) = last_paragraph(&mut learner);
                assert!(
                    text.chars().count() <= MAX_READABLE_CHARS,
                    "{name}: too long to read: {text}"
                );
            }
            if next == NextStep::End {
                break;
            }
            learner.dispatch(PlayerCommand::NextPart);
        }
        assert_eq!(learner.panel().next, NextStep::End, "{name}: one key leads to its end");
        assert_ne!(
            last_paragraph(&mut learner).1,
            "",
            "{name}: its last paragraph has its point in bold"
        );
    }
}

#[test]
fn a_demonstration_goes_on_after_a_jump_and_hops_back() {
    for (name, _) in POINTS {
        let lesson = read(name);
        let end = lesson.steps.len() - 1;
        let mut learner = Learner::new(&lesson);
        learner.lesson(LessonCommand::GoTo(end));
        assert_eq!((learner.panel().step, learner.panel().next), (end, NextStep::End), "{name}");
        let at_end = last_paragraph(&mut learner);
        for _ in 0..3 {
            learner.dispatch(PlayerCommand::HopBack);
        }
        for _ in 0..MAX_PRESSES {
            learner.dispatch(PlayerCommand::NextPart);
        }
        assert_eq!((learner.panel().step, last_paragraph(&mut learner)), (end, at_end), "{name}");
    }
}

/// With two keys, each step is shown as often as one likes, with its own sentence and its own end.
#[test]
fn two_keys_lead_back_and_forth_by_whole_steps() {
    for (name, _) in POINTS {
        let lesson = read(name);
        let mut learner = Learner::new(&lesson);
        let shown =
            |learner: &mut Learner| (last_paragraph(learner), learner.player.world().digest());
        let mut steps = vec![shown(&mut learner)];
        while learner.panel().next != NextStep::End {
            learner.dispatch(PlayerCommand::NextPart);
            steps.push(shown(&mut learner));
        }
        assert_eq!(steps.len(), lesson.steps.len(), "{name}: a press a step");
        for (n, step) in steps.iter().enumerate().rev().skip(1) {
            learner.dispatch(PlayerCommand::PreviousPart);
            assert_eq!(shown(&mut learner), *step, "{name}, back to step {}", n + 1);
        }
        // After an experiment, the talk goes on where it was left.
        learner.dispatch(PlayerCommand::ApplyInput(CRASH.at("us-east/n1")));
        learner.dispatch(PlayerCommand::NextPart);
        assert_eq!(shown(&mut learner), steps[0], "{name}, after an experiment");
        for (n, step) in steps.iter().enumerate().skip(1) {
            learner.dispatch(PlayerCommand::NextPart);
            assert_eq!(shown(&mut learner), *step, "{name}, on to step {}", n + 1);
        }
        learner.dispatch(PlayerCommand::PreviousPart);
        learner.player.dispatch(PlayerCommand::NextPart);
        assert!(learner.player.runner().is_showing(), "{name}: the last step is played again");
    }
}

/// A page that is loaded again while a step is being shown does not give its end away.
#[test]
fn a_step_begins_again_after_a_reload() {
    let lesson = read("leader-dies-before-the-ack");
    let mut learner = Learner::new(&lesson);
    for _ in 0..2 {
        learner.dispatch(PlayerCommand::NextPart);
    }
    let before = last_paragraph(&mut learner);
    learner.player.dispatch(PlayerCommand::NextPart);
    assert!(learner.player.runner().is_showing());
    let state = learner.player.save_lesson().unwrap();
    learner.player =
        Player::open(Source::Lesson(Arc::clone(&lesson), LessonStart::Saved(state, 0))).unwrap();
    assert_eq!(last_paragraph(&mut learner), before);
    learner.dispatch(PlayerCommand::NextPart);
    assert_eq!(learner.panel().next, NextStep::End);
}

#[test]
fn lost_and_uncommitted_messages_have_their_own_kinds_of_cells() {
    let after = |name: &str, presses: usize| {
        let mut learner = Learner::new(&read(name));
        for _ in 0..presses {
            learner.dispatch(PlayerCommand::NextPart);
        }
        learner.player.view_model().stage
    };
    let stage = after("power-cut", 3);
    for row in &stage.stream_rows[0].replicas {
        let lost = row.cells.iter().filter(|cell| cell.kind == CellKind::Lost).map(|cell| cell.seq);
        assert_eq!(lost.collect::<Vec<u64>>(), [5, 6, 7]);
    }
    // The order of the leader without a majority is there until that leader follows the other one.
    let payloads = |presses: usize| -> Vec<String> {
        let payload = |cell: &Cell| {
            let place = if cell.kind == CellKind::Appended { "log" } else { "stream" };
            format!("{} in its {place}", cell.content.last().unwrap().text)
        };
        let stage = after("split-brain", presses);
        stage.stream_rows[0].replicas.iter().flat_map(|row| &row.cells).map(payload).collect()
    };
    let of_majority = ["order 1 in its stream", "order 3 in its stream"];
    let of_old_leader = ["order 1 in its stream", "order 2 in its log"];
    assert_eq!(payloads(2), [of_majority, of_old_leader, of_majority].concat());
    assert_eq!(payloads(3), [of_majority; 3].concat());
    assert_eq!(
        after("leader-dies-before-the-ack", 1).stream_rows[0].replicas[0].cells[0].kind,
        CellKind::Appended
    );
}

/// The speaker crashes the leader on request. Playback then goes on until there is a new leader, if a
/// majority can elect one.
#[test]
fn a_question_from_the_audience_gets_its_whole_answer() {
    for (name, _) in POINTS {
        let lesson = read(name);
        for step in 0..lesson.steps.len() {
            let mut learner = Learner::new(&lesson);
            for _ in 0..step {
                learner.dispatch(PlayerCommand::NextPart);
            }
            let world = learner.player.world();
            let leader = world.streams().iter().find_map(StreamView::leader);
            let Some(leader) = leader.map(|leader| world.name(leader).to_owned()) else { continue };
            learner.dispatch(PlayerCommand::ApplyInput(CRASH.at(leader)));
            let world = learner.player.world();
            for stream in world.streams() {
                let up = || stream.replicas.iter().filter(|copy| copy.state == ProcState::Up);
                let can_elect = up().any(|candidate| {
                    let voters = up().filter(|it| !world.is_cut_off(candidate.server, it.server));
                    voters.count() * 2 > stream.replicas.len()
                });
                assert_eq!(stream.leader().is_some(), can_elect, "{name}, step {}", step + 1);
            }
            learner.dispatch(PlayerCommand::NextPart);
            assert!(!learner.panel().is_free, "{name}: the same key leads back");
        }
    }
}

#[test]
fn the_index_of_demonstrations_matches_their_files() {
    let path = Path::new(env!("CARGO_WORKSPACE_DIR")).join("demos/index.json");
    let listed = index::read(&fs::read_to_string(path).unwrap()).unwrap();
    let files = POINTS.iter().map(|(name, _)| {
        let lesson = read(name);
        LessonSummary {
            file: lesson.file.to_string(),
            title: lesson.title.clone(),
            summary: lesson.summary.clone(),
            order: lesson.order,
            topic: lesson.topic.clone(),
            minutes: lesson.minutes,
            demonstration: lesson.is_demonstration,
            stream_rows: index::stream_rows(&lesson).unwrap(),
        }
    });
    let files: Vec<LessonSummary> = files.collect();
    assert_eq!(listed, files, "{}", serde_json::to_string(&files).unwrap());
}

#[test]
fn the_results_show_the_point_of_each_demonstration() {
    use Count::*;
    // The counts of messages that are not zero in the end.
    let expected: [&[(Count, u64)]; 11] = [
        &[(Published, 1), (Unanswered, 1), (StoredAnyway, 1)],
        &[(Published, 4), (Acknowledged, 4)],
        &[(Published, 6), (Acknowledged, 6)],
        &[(Published, 2), (Acknowledged, 2), (StoredTwice, 1)],
        &[(Published, 1), (Acknowledged, 1), (DeliveredAgain, 1)],
        &[(Published, 7), (Acknowledged, 7), (Lost, 3)],
        &[(Published, 2), (Acknowledged, 1), (Unanswered, 1)],
        &[(Published, 8), (Acknowledged, 7), (Rejected, 1), (RemovedUnread, 1)],
        &[(Published, 6), (Acknowledged, 2), (Rejected, 4)],
        &[(Published, 1), (Acknowledged, 1), (DeliveredAgain, 1), (GivenUp, 1)],
        &[(Published, 4), (Acknowledged, 4), (Undone, 1), (DeliveredAgain, 1)],
    ];
    let mut wrong = Vec::new();
    for ((name, _), expected) in POINTS.into_iter().zip(expected) {
        let mut play = Autoplay::new(&read(name)).unwrap();
        while play.advance(&mut |_| {}) {}
        let results = play.history().cursor().results();
        let all = Count::ALL.into_iter().map(|count| (count, results.count(count)));
        let found: Vec<_> = all.filter(|(_, value)| *value > 0).collect();
        if found != expected {
            wrong.push(format!("{name}: {found:?}"));
        }
        match name {
            "quorum-lost" => assert!(results.longest(Downtime::FailedPublishes) > Span::secs(1)),
            "region-goes-dark" => assert_eq!(results.peak(Measure::TrueLag), Some(3.0)),
            _ => {}
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}
