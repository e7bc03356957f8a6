//! Sessions and presentations that are restored from links.

use windtunnel_engine::kernel::RecordedMoment;
use windtunnel_lesson::place::LearnerRecord;

use super::*;

/// Returns a player in whose session a message was published and stored.
fn session() -> Player {
    let mut player = open_world("work-queue");
    player.enter("nats pub -J tasks.new mine");
    player.play_out(PlayerCommand::SeekTime(player.world().now() + Span::secs(120)));
    player
}

fn link_of(player: &Player) -> SavedRun {
    player.save(Limits::SAVED)
}

#[test]
fn a_restored_session_keeps_what_follows_the_shown_moment() {
    let mut player = session();
    let end = player.world().digest();
    player.dispatch(PlayerCommand::First);
    let mut opening = Opening::new(SessionSource::Saved(link_of(&player)));
    let mut progress = Vec::new();
    let mut again = loop {
        match opening.run_slice() {
            Some(opened) => break opened.unwrap().player,
            None => progress.extend(opening.progress().done),
        }
    };
    assert!(progress.len() > 1 && progress.is_sorted(), "{progress:?}");
    assert_eq!(again.world().digest(), player.world().digest());
    again.complete(PlayerCommand::Last);
    assert_eq!(again.world().digest(), end);
    assert_eq!(again.view_model().notice, None);
}

#[test]
fn page_down_leads_back_to_a_presentation() {
    let mut player = session();
    player.enter("nats pub -J tasks.new last");
    let link = link_of(&player).from_start(0);
    let mut player = open_link(link.clone());
    player.dispatch(PlayerCommand::StepForward);
    let position = player.world().position();
    let text = player.caption();
    assert_eq!(text, "cli publishes a task.");
    player.play_out(PlayerCommand::ApplyInput(CRASH.at("worker-1")));
    assert!(player.view_model().notice.is_some_and(|notice| notice.contains("Page down")));
    let (kept, left) = player.playback.interrupted_presentation().unwrap();
    assert_eq!((kept, left.position), (&*link.inputs(), position));
    player.dispatch(PlayerCommand::NextPart);
    assert_eq!(player.world().position(), position);
    assert!(player.view_model().notice.is_some_and(|notice| notice.contains("worker-1")));
    // So it does after the last thing that was prepared, and there the presentation ends.
    for _ in 0..2 {
        player.dispatch(PlayerCommand::Last);
        player.play_out(PlayerCommand::NextPart);
    }
    let end = player.world().position();
    player.play_out(PlayerCommand::ApplyInput(CRASH.at("worker-2")));
    assert!(player.view_model().notice.is_some() && player.world().position() > end);
    player.dispatch(PlayerCommand::NextPart);
    assert_eq!(player.world().position(), end);
    assert!(player.view_model().notice.is_some_and(|notice| notice.contains("worker-2")));
}

#[test]
fn restoring_can_be_stopped_and_notices_another_engine() {
    let session = session();
    let link = link_of(&session);
    let mut presented = link.clone();
    presented.shown = Some(RecordedMoment::untimed(0));
    presented.is_presented = true;
    let mut opening = Opening::new(SessionSource::Saved(presented));
    while opening.progress().done.is_none_or(|done| done < 0.1) {
        assert!(opening.run_slice().is_none());
    }
    opening.stop();
    let mut player = opening.run_slice().unwrap().unwrap().player;
    assert!(
        player.playback.timeline.presentation().is_none() && !player.playback.inputs().is_empty()
    );
    assert!(player.world().position() < link.end.position);
    assert!(player.view_model().notice.unwrap().contains("You stopped"));
    // The world at the end had an input.
    let other =
        SavedRun::new(&link.topology().unwrap(), &[], session.playback.timeline.history().head());
    let mut player = Player::open(SessionSource::Saved(other)).unwrap();
    assert!(player.view_model().notice.unwrap().contains("another version"));
}

#[test]
fn a_session_that_is_shown_before_its_last_input_is_a_presentation() {
    let link = link_of(&session());
    let last = link.inputs().last().unwrap().position;
    for (shown, is_presented) in [(last, true), (last + 9, false)] {
        let player = open_link(link.clone().from_start(shown));
        let timeline = &player.playback.timeline;
        assert_eq!(
            (timeline.world().position(), timeline.presentation().is_some()),
            (shown, is_presented)
        );
        assert_eq!(timeline.inputs(), link.inputs());
    }
}

#[test]
fn a_link_from_beside_a_lesson_leads_beside_it_and_back() {
    let mut player = at_the_task(LESSON);
    let step = player.panel().step;
    player.playback.leave_lesson();
    player.apply(CRASH.at("us-east/n3"));
    player.dispatch(PlayerCommand::HopForward);
    let link = LessonStart::Link(SavedRun::decode(&player.playback.link().encode()).unwrap());
    let mut again = Player::open(SessionSource::Lesson(small_lesson(), link)).unwrap();
    assert_eq!(again.world().digest(), player.world().digest());
    assert!(again.panel().is_free);
    again.play_lesson(LessonCommand::Return);
    let back = again.panel();
    assert!(!back.is_free);
    assert_eq!((back.step, back.next), (step, NextStep::Do));
    assert_eq!(store_of(again.world(), US, "ORDERS").len(), 2);
}

#[test]
fn a_link_passes_no_exercise_and_answers_no_question() {
    let mut player = open_lesson(&small_lesson());
    player.play_lesson(LessonCommand::Choose(1, Some(0)));
    assert_eq!(player.playback.link().place.unwrap().record, LearnerRecord::default());

    let mut forged = player.save(Limits::LINK);
    forged.place.as_mut().unwrap().record.has_passed = true;
    let opened =
        Player::open(SessionSource::Lesson(small_lesson(), LessonStart::Link(forged))).unwrap();
    assert_eq!(opened.save(Limits::LINK).place.unwrap().record.choices, [None]);
    assert!(!opened.playback.lesson.has_passed_test());
}
