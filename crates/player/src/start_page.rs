//! The world on the start page: the playground *Mirror*, with its publisher switched on and three of its
//! controls.

use std::sync::Arc;

use windtunnel_lesson::controls::Control;
use windtunnel_lesson::playground::Published;
use windtunnel_lesson::{Lesson, LessonError};

/// The labels of the controls that the start page offers.
const CONTROLS: [&str; 3] = ["Latency", "Cut the link", "Kill us-east"];

/// Returns the playground, in which the shop publishes an order every second.
///
/// # Errors
/// The playground's file is faulty.
pub fn playground() -> Result<Arc<Lesson>, LessonError> {
    let file = "playgrounds/mirror.md";
    let text = Published::find(file).map_or("", |mirror| mirror.text);
    let last_of_setup = "\n  app set checkout per-second 1\n---\n";
    let text = match text.split_once("\n---\n") {
        Some((front_matter, rest)) => [front_matter, last_of_setup, rest].concat(),
        None => text.to_owned(),
    };
    Lesson::parse(file, &text).map(Arc::new)
}

/// Returns whether the start page offers a control of that playground.
pub fn shows(control: &Control) -> bool {
    CONTROLS.contains(&control.label.as_str())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Player, PlayerCommand};

    #[test]
    fn it_has_three_controls_and_an_order_every_second() {
        let playground = playground().unwrap();
        let controls = playground.playground_controls().unwrap();
        assert_eq!(controls.all.iter().filter(|control| shows(control)).count(), CONTROLS.len());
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
