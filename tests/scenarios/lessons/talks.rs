//! The talks: each needs only one key of a remote control, asks for a prediction, and ends with
//! its takeaway.

use std::sync::Arc;

use windtunnel_engine::kernel::{ProcState, Span, block_on};
use windtunnel_engine::world::StreamView;
use windtunnel_engine::world::faults::CRASH;
use windtunnel_engine::world::results::{Count, Downtime, Measure};
use windtunnel_lesson::index::TALK_FOLDER;
use windtunnel_lesson::prose::Block;
use windtunnel_lesson::{Autoplay, Lesson, Part, what_if_check};
use windtunnel_model::lesson::{LessonItem, NextStep, Slide};
use windtunnel_model::{Cell, CellKind, LayoutHints};
use windtunnel_player::{Direction, LessonCommand, PlayerCommand};

use super::learner::Learner;

/// The number of presses after which a short talk must be over.
const MAX_PRESSES: usize = 13;
/// The number of characters that the back row of an audience can read at once.
const MAX_READABLE_CHARS: usize = 170;

/// The stage of a presentation in a window of 1280 by 720.
const TALK_STAGE: LayoutHints = LayoutHints {
    width: 1_280.0,
    height: 505.0,
    diagram_width: 0.0,
    diagram_height: 0.0,
    timeline_width: 400.0,
    is_presented: true,
    is_figure: false,
};
/// The size of the smallest text on a stage that is not enlarged, in pixels.
const SMALLEST_TEXT: f64 = 11.0;

/// The talks that show one failure, in order.
const SHORT: [&str; 18] = [
    "leader-dies-before-the-ack",
    "quorum-lost",
    "region-goes-dark",
    "duplicate-after-a-timeout",
    "worker-dies",
    "power-cut",
    "split-brain",
    "full-stream",
    "two-candidates",
    "poison-task",
    "one-ack-two-queues",
    "workers-away",
    "slow-worker",
    "broken-upload",
    "replace-a-server",
    "abandoned-consumer",
    "fail-over",
    "fail-back",
];
/// The talks that take several minutes and have tasks, in order. They are checked as lessons are, and have
/// too many slides for the limits of the short ones.
pub(super) const LONG: [&str; 2] = ["a-rolling-upgrade", "leaf-links-or-gateways"];

fn read(name: &str) -> Arc<Lesson> {
    super::open(&format!("{TALK_FOLDER}{name}.md"))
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

/// The screen that an audience sees between two presses.
#[derive(Debug, PartialEq)]
struct Screen {
    step: usize,
    slide: Shown,
    digest: u64,
}

#[derive(Debug, PartialEq)]
enum Shown {
    Text(String),
    Question,
    Answer,
    Task,
    Commands(Vec<String>),
    Takeaway,
}

fn screen(learner: &mut Learner) -> Screen {
    let model = learner.player.view_model();
    let lesson = model.lesson.unwrap();
    let slide = match model.slide {
        Some(Slide::Takeaway) => Shown::Takeaway,
        Some(Slide::Commands) => Shown::Commands(lesson.commands.clone().unwrap().lines),
        Some(Slide::Item(n)) => match &lesson.items[n] {
            LessonItem::Prose(Block::Paragraph(words)) => {
                Shown::Text(words.iter().map(|words| &*words.text).collect())
            }
            LessonItem::Ask(ask) if ask.choices.iter().all(|it| it.right.is_none()) => {
                Shown::Question
            }
            LessonItem::Ask(_) => Shown::Answer,
            LessonItem::Goal(_) => Shown::Task,
            other => panic!("{}: {other:?}", lesson.file),
        },
        other => panic!("{}: {other:?} after {:#?}", lesson.file, learner.did),
    };
    Screen { step: lesson.step, slide, digest: learner.player.world().digest() }
}

/// Presses a key until the presentation has no further step, and returns every screen, the first included.
fn walk(learner: &mut Learner, direction: Direction) -> Vec<Screen> {
    let mut screens = vec![screen(learner)];
    while learner.player.has_presentation_step(direction) {
        learner.dispatch(PlayerCommand::Presentation(direction));
        screens.push(screen(learner));
        assert!(screens.len() <= MAX_PRESSES, "not over after {MAX_PRESSES} presses: {screens:#?}");
    }
    screens
}

#[test]
fn each_short_talk_asks_before_its_event_and_ends_with_its_takeaway() {
    for name in SHORT {
        let lesson = read(name);
        let last = lesson.steps.last().unwrap();
        let checks =
            last.items.iter().any(|item| matches!(item.part, Part::Check(_) | Part::Until(_)));
        assert!(checks, "{name}: a condition must hold at the end");
        let mut screens = walk(&mut Learner::new(&lesson), Direction::Next);
        screens.retain(|it| !matches!(it.slide, Shown::Commands(_)));
        let asked = screens.iter().position(|it| it.slide == Shown::Question).expect(name);
        let [before, question, answer] = &screens[asked - 1..=asked + 1] else { panic!() };
        assert_eq!(before.digest, question.digest, "{name}: nothing happens before the question");
        assert_ne!(question.digest, answer.digest, "{name}: the event comes with the answer");
        assert_eq!(answer.slide, Shown::Answer, "{name}");
        assert_eq!(screens.last().unwrap().slide, Shown::Takeaway, "{name}");
        for Screen { slide, .. } in &screens {
            let Shown::Text(text) = slide else { continue };
            assert!(text.chars().count() <= MAX_READABLE_CHARS, "{name}: too long to read: {text}");
            assert!(text.matches(". ").count() < 2, "{name}: more than two sentences: {text}");
        }
    }
}

#[test]
fn an_operators_command_is_shown_one_press_before_its_effect() {
    let screens = walk(&mut Learner::new(&read("abandoned-consumer")), Direction::Next);
    let shown = |screen: &Screen| matches!(screen.slide, Shown::Commands(_));
    assert_eq!(screens.iter().filter(|it| shown(it)).count(), 1, "the shop is no operator");
    let at = screens.iter().position(shown).unwrap();
    let [before, command, effect] = &screens[at - 1..=at + 1] else { panic!() };
    let line = "nats consumer rm ORDERS old-reports -f".to_owned();
    assert_eq!(command.slide, Shown::Commands(vec![line]));
    assert_eq!(before.digest, command.digest);
    assert_ne!(command.digest, effect.digest);
}

#[test]
fn nothing_happens_in_a_talk_before_the_first_press() {
    for name in SHORT.into_iter().chain(LONG) {
        let lesson = read(name);
        let start = lesson.initial_world().unwrap().digest();
        assert_eq!(screen(&mut Learner::new(&lesson)).digest, start, "{name}");
    }
}

#[test]
fn no_slide_has_a_command_with_json() {
    for Screen { slide, .. } in walk(&mut Learner::new(&read("fail-over")), Direction::Next) {
        let Shown::Commands(lines) = slide else { continue };
        assert!(!lines.concat().contains('{'), "{lines:?}");
    }
}

#[test]
fn each_talk_has_one_to_three_prepared_what_ifs_and_they_are_true() {
    for name in SHORT.into_iter().chain(LONG) {
        let lesson = read(name);
        assert!((1..=3).contains(&lesson.what_ifs.len()), "{name}");
        let mut talk = Autoplay::new(&lesson).unwrap();
        while talk.advance(&mut |_| {}) {}
        let mut outcomes = block_on(async |meter| what_if_check::check(&talk, meter).await);
        outcomes.retain(|outcome| !outcome.is_ok);
        assert_eq!(outcomes, [], "{name}");
    }
}

#[test]
fn a_question_stays_unmarked_while_its_event_is_played() {
    let mut learner = Learner::new(&read("split-brain"));
    while screen(&mut learner).slide != Shown::Question {
        learner.dispatch(PlayerCommand::Presentation(Direction::Next));
    }
    learner.player.dispatch(PlayerCommand::Presentation(Direction::Next));
    let mut frames = 0;
    while learner.player.runner().is_showing() {
        assert_eq!(screen(&mut learner).slide, Shown::Question, "frame {frames}");
        learner.player.tick(100.0);
        frames += 1;
    }
    assert!(frames > 10);
    assert_eq!(screen(&mut learner).slide, Shown::Answer);
}

#[test]
fn the_stage_of_a_talk_can_be_read_from_the_last_row() {
    for name in SHORT {
        let mut learner = Learner::new(&read(name));
        learner.dispatch(PlayerCommand::SetHints(TALK_STAGE));
        loop {
            let stage = learner.player.view_model().stage;
            let at = format!("{name}, {:?}", screen(&mut learner));
            let wanted = if stage.clusters.len() > 1 { 14.0 } else { 18.0 };
            assert!(SMALLEST_TEXT * TALK_STAGE.width / stage.bounds.w >= wanted, "{at}");
            assert!(stage.bounds.h <= stage.window.h, "{at}: a part is out of view");
            if !learner.player.has_presentation_step(Direction::Next) {
                break;
            }
            learner.dispatch(PlayerCommand::Presentation(Direction::Next));
        }
    }
}

/// A presentation shows only the last part before each stop. Its one key answers questions and does tasks.
#[test]
fn long_talks_and_the_first_lesson_need_one_key_and_end_with_their_point() {
    // The outline for a class begins by presenting this lesson.
    let first_lesson = super::named("a-first-stream");
    for lesson in LONG.map(read).iter().chain([&first_lesson]) {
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
fn a_talk_goes_on_after_a_jump_and_hops_back() {
    for name in SHORT {
        let lesson = read(name);
        let end = lesson.steps.len() - 1;
        let mut learner = Learner::new(&lesson);
        learner.lesson(LessonCommand::GoTo(end));
        if learner.panel().next == NextStep::Choose {
            learner.dispatch(PlayerCommand::NextPart);
        }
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

/// With two keys, each slide is shown as often as one likes, and a question is open whenever one comes to it.
#[test]
fn two_keys_lead_through_the_same_slides_in_both_directions() {
    for name in SHORT {
        let mut learner = Learner::new(&read(name));
        let forwards = walk(&mut learner, Direction::Next);
        for round in 1..=2 {
            let mut backwards = walk(&mut learner, Direction::Previous);
            backwards.reverse();
            assert_eq!(backwards, forwards, "{name}, backwards in round {round}");
            // After an experiment, the presentation goes on where it was left.
            learner.dispatch(PlayerCommand::ApplyInput(CRASH.at("us-east/n1")));
            learner.dispatch(PlayerCommand::Presentation(Direction::Next));
            assert_eq!(walk(&mut learner, Direction::Next), forwards, "{name}, round {round}");
        }
    }
}

/// A page that is loaded again while a step is being shown does not give its end away.
#[test]
fn a_step_begins_again_after_a_reload() {
    let lesson = read("full-stream");
    let mut learner = Learner::new(&lesson);
    for _ in 0..2 {
        learner.dispatch(PlayerCommand::NextPart);
    }
    let before = last_paragraph(&mut learner);
    learner.player.dispatch(PlayerCommand::NextPart);
    assert!(learner.player.runner().is_showing());
    let mut learner = learner.reloaded();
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
    let of_majority = ["order 1 in its stream", "order S in its stream"];
    let of_old_leader = ["order 1 in its stream", "order W in its log"];
    assert_eq!(payloads(2), [of_majority, of_old_leader, of_majority].concat());
    assert_eq!(payloads(5), [of_majority; 3].concat());
    assert_eq!(
        after("leader-dies-before-the-ack", 1).stream_rows[0].replicas[0].cells[0].kind,
        CellKind::Appended
    );
}

/// The speaker crashes the leader on request. Playback then goes on until there is a new leader, if a
/// majority can elect one.
#[test]
fn a_question_from_the_audience_gets_its_whole_answer() {
    for name in SHORT {
        let lesson = read(name);
        for step in 0..lesson.steps.len() {
            let mut learner = Learner::new(&lesson);
            while learner.panel().step < step || learner.panel().next == NextStep::Choose {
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
fn the_index_of_talks_matches_their_files() {
    assert_eq!(
        SHORT.len() + LONG.len(),
        super::files_in("talks").len(),
        "each talk is in one list"
    );
    super::check_index("talks", SHORT.into_iter().chain(LONG).map(read));
}

#[test]
fn the_results_show_the_point_of_each_short_talk() {
    use Count::*;
    // The counts of messages that are not zero in the end.
    let expected: [&[(Count, u64)]; SHORT.len()] = [
        &[(Published, 1), (Acknowledged, 1), (StoredTwice, 1)],
        &[(Published, 4), (Acknowledged, 4)],
        &[(Published, 6), (Acknowledged, 6)],
        &[(Published, 2), (Acknowledged, 2), (StoredTwice, 1)],
        &[(Published, 1), (Acknowledged, 1), (DeliveredAgain, 1)],
        &[(Published, 7), (Acknowledged, 7), (Lost, 3)],
        &[(Published, 3), (Acknowledged, 2), (Unanswered, 1)],
        &[(Published, 8), (Acknowledged, 7), (Rejected, 1), (RemovedUnread, 1)],
        &[(Published, 6), (Acknowledged, 2), (Rejected, 4)],
        &[(Published, 1), (Acknowledged, 1), (DeliveredAgain, 1), (GivenUp, 1)],
        &[(Published, 4), (Acknowledged, 4), (Undone, 1), (DeliveredAgain, 1)],
        &[(Published, 5), (Acknowledged, 5), (RemovedUnread, 2)],
        &[(Published, 2), (Acknowledged, 2), (DeliveredAgain, 1), (DoneTwice, 1)],
        &[(Published, 5), (Acknowledged, 4), (Unanswered, 1), (StoredAnyway, 1)],
        &[(Published, 4), (Acknowledged, 4)],
        &[(Published, 5), (Acknowledged, 4), (Rejected, 1)],
        &[(Published, 4), (Acknowledged, 4), (Diverged, 1), (Repeated, 3)],
        &[(Published, 4), (Acknowledged, 4)],
    ];
    for (name, expected) in SHORT.into_iter().zip(expected) {
        let mut play = Autoplay::new(&read(name)).unwrap();
        while play.advance(&mut |_| {}) {}
        let results = play.history().cursor().results();
        let all = Count::ALL.into_iter().map(|count| (count, results.count(count)));
        let found: Vec<_> = all.filter(|(_, value)| *value > 0).collect();
        assert_eq!(found, expected, "{name}");
        match name {
            "quorum-lost" => assert!(results.longest(Downtime::FailedPublishes) > Span::secs(1)),
            "region-goes-dark" => assert_eq!(results.peak(Measure::TrueLag), Some(3.0)),
            _ => {}
        }
    }
}
