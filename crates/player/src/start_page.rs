//! The world on the start page: the mug shop and its mirror, directed like the figure of a chapter.

use std::sync::Arc;

use windtunnel_lesson::{Lesson, LessonError};

/// Returns the playground, in which the shop publishes an order every second.
///
/// # Errors
/// The playground's file is faulty.
pub fn playground() -> Result<Arc<Lesson>, LessonError> {
    let text = include_str!("../../../content/playgrounds/start-page.md");
    Lesson::parse("playgrounds/mirror.md", text).map(Arc::new)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Player, PlayerCommand};

    #[test]
    fn it_has_two_controls_and_an_order_every_second() {
        let playground = playground().unwrap();
        let controls = playground.playground_controls().unwrap();
        assert_eq!(controls.all.len(), 2);
        let mut player = Player::for_lesson(playground).unwrap();
        let published =
            |player: &Player| player.world().streams()[0].replicas[0].stream.store().last_seq();
        let before = published(&player);
        player.dispatch(PlayerCommand::Resume);
        for _ in 0..100 {
            player.tick(100.0);
        }
        assert!((9..=11).contains(&(published(&player) - before)));
    }
}
