//! Sessions and talks that are restored from links.

use super::*;
use windtunnel_engine::world::faults::CRASH;
use windtunnel_engine::world::scenes;
use windtunnel_lesson::link::{Link, SceneRef};

/// Returns a player in whose session a message was published and stored.
fn session() -> Player {
    let mut player = Player::new(World::new(scenes::work_queue()).unwrap());
    player.enter("nats pub -J tasks.new mine");
    player.dispatch(PlayerCommand::SeekTime(player.world().now() + Span::secs(60)));
    while player.tick(16.0) {}
    player
}

fn link_of(player: &Player) -> Link {
    let timeline = player.playback.timeline();
    Link::new(
        SceneRef::Named("work-queue".to_owned()),
        timeline.inputs(),
        timeline.history().head(),
    )
}

#[test]
fn a_restored_session_keeps_what_follows_the_shown_moment() {
    let mut player = session();
    let link = link_of(&player);
    let end = player.world().digest();
    player.dispatch(PlayerCommand::First);
    let mut again = Player::restore(&link, player.world().position(), false).unwrap();
    assert!(again.is_restoring(), "it takes more than a slice");
    while again.tick(16.0) {}
    assert_eq!(again.world().digest(), player.world().digest());
    again.dispatch(PlayerCommand::Last);
    assert_eq!(again.world().digest(), end);
    assert_eq!(again.view_model().notice, None);
}

#[test]
fn page_down_leads_back_to_a_talk() {
    let mut player = session();
    player.enter("nats pub -J tasks.new last");
    let link = link_of(&player).from_start(0);
    let mut player = Player::replay(link.world().unwrap(), &link.inputs(), Some(link.position));
    player.dispatch(PlayerCommand::StepForward);
    let position = player.world().position();
    let text = player.view_model().caption.text();
    assert_eq!(text, "cli publishes a task.");
    player.dispatch(PlayerCommand::ApplyInput(CRASH.at("worker-1")));
    while player.tick(16.0) {}
    assert!(player.view_model().notice.is_some_and(|notice| notice.contains("Page down")));
    let (kept, left) = player.playback.interrupted_talk().unwrap();
    assert_eq!((kept, left), (&*link.inputs(), position));
    player.dispatch(PlayerCommand::NextPart);
    assert_eq!((player.world().position(), player.view_model().notice), (position, None));
    // So it does after the last thing that was prepared, and there the talk ends.
    for _ in 0..2 {
        player.dispatch(PlayerCommand::Last);
        player.dispatch(PlayerCommand::NextPart);
        while player.tick(16.0) {}
    }
    let end = player.world().position();
    player.dispatch(PlayerCommand::ApplyInput(CRASH.at("worker-2")));
    while player.tick(16.0) {}
    assert!(player.view_model().notice.is_some() && player.world().position() > end);
    player.dispatch(PlayerCommand::NextPart);
    assert_eq!((player.world().position(), player.view_model().notice), (end, None));
}

#[test]
fn restoring_can_be_stopped_and_notices_another_engine() {
    let session = session();
    let link = link_of(&session);
    let mut player = Player::restore(&link, 0, true).unwrap();
    player.dispatch(PlayerCommand::Cancel);
    assert!(!player.is_restoring() && player.playback.timeline().talk().is_none());
    assert!(player.world().position() < link.position);
    // The world at the end had an input.
    let other = Link::new(link.scene, &[], session.playback.timeline().history().head());
    let mut player = Player::restore(&other, 0, false).unwrap();
    while player.tick(16.0) {}
    assert!(player.view_model().notice.unwrap().contains("another version"));
}
