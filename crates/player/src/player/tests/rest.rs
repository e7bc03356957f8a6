//! What the page says about the future is true. The judge is a clone that simply runs on for some minutes.
//!
//! `cargo xtask search future` tries other seeds.

use std::task::Poll;

use windtunnel_engine::client;
use windtunnel_engine::kernel::{EventId, Time, block_on};
use windtunnel_engine::server::{self, ConsumerNote, Removal};
use windtunnel_engine::world::{Event, EventKind, NodeTimer, Note};
use windtunnel_lesson::WaitReason;
use windtunnel_lesson::playground;
use windtunnel_query::apps::busy::is_busy;
use windtunnel_query::pending::{Due, Pending, PendingThing};

use super::*;
use crate::testing::visitor::{Action, Visitor, visit_all, visitors};

/// The time for which the judge runs on.
const JUDGED_TIME: Span = Span::secs(180);
/// The number of things that a visitor does.
const ACTIONS: usize = 6;
/// The longest screen time for which a visitor watches an action, in milliseconds.
const MAX_WATCH_MS: usize = 12_000;

/// Returns whether an event stores, delivers, copies or removes a message, other than by expiry.
fn moves_a_message(world: &World, event: &Event) -> bool {
    let leads = |stream: &str| {
        world.server(event.place).and_then(|it| it.stream(stream)).is_some_and(|it| it.leading)
    };
    let moves = match &event.kind {
        EventKind::Note(Note::Server(note)) => match note {
            server::Note::Stored { stream, .. } => leads(stream),
            server::Note::Removed { stream, reason, .. } => {
                leads(stream) && *reason != Removal::Age
            }
            server::Note::Consumer { what, .. } => {
                matches!(what, ConsumerNote::Delivered(_) | ConsumerNote::Redelivered { .. })
            }
            _ => false,
        },
        EventKind::Note(Note::Client(client::Note::Received { .. })) => true,
        _ => false,
    };
    let is_expiry = || {
        let mut causes = world.sim().trace().causes(event.id);
        let timer = causes.find(|cause| matches!(cause.kind, EventKind::Timer(_)));
        timer.is_some_and(|it| {
            matches!(it.kind, EventKind::Timer(NodeTimer::Server(server::Timer::Expire(_))))
        })
    };
    moves && !is_expiry()
}

/// Returns the first event that moves a message if a world runs on.
fn next_move(world: &World) -> Option<String> {
    let mut clone = world.clone().without_results();
    while clone.next_at().is_some_and(|next| next <= world.now() + JUDGED_TIME) {
        let first = EventId(clone.sim().trace().len());
        clone.step();
        if let Some(event) = clone.sim().trace().since(first).find(|it| moves_a_message(&clone, it))
        {
            return Some(format!("after {}: {:?}", event.at.since(world.now()), event.kind));
        }
    }
    None
}

/// Returns what is pending, and the line below the caption.
fn forecast(player: &mut Player) -> (Vec<Pending>, Option<String>) {
    loop {
        player.playback.begin_slice();
        if let Poll::Ready(pending) = player.playback.pending() {
            return (pending, player.view_model().playback.outlook);
        }
    }
}

/// Checks that all work which is said to be in progress has ended by its time.
fn check_work_ends(world: &World, pending: &[Pending]) -> Result<(), String> {
    let mut due: Vec<(Time, _)> = Vec::new();
    for one in pending {
        if let (PendingThing::Work(work), Some(at)) = (&one.awaited, one.due.time())
            && at <= world.now() + JUDGED_TIME
        {
            due.push((at, work));
        }
    }
    let mut clone = world.clone().without_results();
    // A timer of a server may fire a little late.
    let margin = Span::millis(1_100);
    while let Some((at, work)) = due.iter().min_by_key(|(at, _)| *at) {
        if clone.now() > *at + margin {
            return Err(format!("{work:?} has not ended {} later", clone.now().since(world.now())));
        }
        clone.step();
        if clone.now() + margin >= *at {
            let unfinished = clone.unfinished();
            due.retain(|(_, work)| unfinished.contains(work));
        }
    }
    Ok(())
}

/// Checks what a player says about the future at the end of its branch.
fn check_outlook(player: &mut Player) -> Result<(), String> {
    let (pending, line) = forecast(player);
    let world = player.world();
    check_work_ends(world, &pending)?;
    if player.runner.is_showing() || is_busy(world) {
        return Ok(());
    }
    let is_blocked = |it: &Pending| it.due == Due::Blocked;
    let is_expiry = |it: &Pending| matches!(it.awaited, PendingThing::Expiry { .. });
    let names_more = line.is_some() && !pending.iter().all(|it| is_blocked(it) || is_expiry(it));
    match next_move(world) {
        Some(event) if !names_more => {
            Err(format!("it rests with {line:?} and {pending:?}, but {event}"))
        }
        _ => Ok(()),
    }
}

/// Checks that no caption predicts anything. A fault that is armed says what it is set to do.
fn check_captions(player: &Player) -> Result<(), String> {
    for story in player.playback.timeline.moments().all().iter().filter_map(|it| it.story.as_ref())
    {
        let is_armed = matches!(
            story.topic,
            Topic::AckLossSet | Topic::FaultSet | Topic::ConditionChanges | Topic::DiskChanges
        );
        if !is_armed && story.caption.text().contains(" will ") {
            return Err(format!("a caption predicts: {}", story.caption.text()));
        }
    }
    Ok(())
}

/// Checks that the counts of a settled world do not change any more, unless something is still open.
fn check_settling(world: &World) -> Result<(), String> {
    let settled = block_on(async |meter| world.settled(meter).await);
    let has_far_deadline = settled.world.unfinished().iter().any(|work| work.deadline().is_some());
    if settled.has_reached_limit || has_far_deadline {
        return Ok(());
    }
    if let Some(event) = next_move(&settled.world) {
        return Err(format!("it has settled, but {event}"));
    }
    let mut later = settled.world.clone();
    later.run_until(later.now() + JUDGED_TIME);
    let [now, then] = [&settled.world, &later].map(World::results);
    // An expiry can make a copy miss a message, and removes what only unreachable servers have.
    let counts =
        Count::ALL.into_iter().filter(|it| !matches!(it, Count::Missed | Count::Unreachable));
    match counts.into_iter().find(|count| now.count(*count) != then.count(*count)) {
        Some(count) => Err(format!("it has settled, but {count:?} changes later")),
        None => Ok(()),
    }
}

fn check_visit(visitor: &mut Visitor) -> Result<(), String> {
    if visitor.below(2) == 0 {
        visitor.log.push("highlights".to_owned());
        visitor.player.dispatch(PlayerCommand::SetPace(Pace::default()));
    }
    // Playback never rests in steady traffic.
    if is_busy(visitor.player.world()) && visitor.below(3) > 0 {
        visitor.log.push("no traffic".to_owned());
        visitor.player.enter("app set shop per-second 0");
    }
    for _ in 0..ACTIONS {
        visitor.do_one_of(&[Action::Fault, Action::Press]);
        visitor.player.runner.end_highlights(&mut visitor.player.playback);
        visitor.pass_one_of(&[500, 3_000, MAX_WATCH_MS, MAX_WATCH_MS]);
        if visitor.player.playback.timeline.at_head() {
            check_outlook(&mut visitor.player)?;
        }
    }
    check_captions(&visitor.player)?;
    check_settling(visitor.player.world())
}

#[test]
fn visitors_are_told_the_truth_about_what_is_to_come() {
    visit_all(visitors(&playground::ALL.map(|it| it.file), 0..10), check_visit);
    // A mirror has two leaders, one of which is paused.
    visit_all([Visitor::in_file("playgrounds/mirror.md", 2408)], check_visit);
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn many_more_visitors_are_told_the_truth() {
    visit_all(visitors(&playground::ALL.map(|it| it.file), seeds::chosen_or(10..50)), check_visit);
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn the_end_of_each_lesson_and_talk_names_what_is_still_to_come() {
    let mut failures = Vec::new();
    for file in lesson_files() {
        play_to_end(open_lesson(&read_lesson(&file)), |player| {
            player.dispatch(PlayerCommand::SetReducedMotion(true));
            if player.playback.playthrough().unwrap().waiting() == Some(WaitReason::End) {
                let result = check_outlook(player).and_then(|()| check_captions(player));
                failures.extend(result.err().map(|why| format!("{file}: {why}")));
            }
        });
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
