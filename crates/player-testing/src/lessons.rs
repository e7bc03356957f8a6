//! Plays lessons as a learner does, and has a small one: a prediction, an action, a goal.

use windtunnel_lesson::WaitReason;

use super::*;

/// The text of the small lesson.
pub const LESSON: &str = include_str!("../../lesson/src/sample.md");

/// Returns the parsed [`LESSON`].
pub fn small_lesson() -> Arc<Lesson> {
    parse_lesson(LESSON)
}

/// Opens the sample lesson or a variant of it, and plays up to its task.
pub fn at_the_task(text: &str) -> Player {
    let mut player = open_lesson(&parse_lesson(text));
    player.play_lesson(LessonCommand::Choose(1, Some(0)));
    player.play_lesson(LessonCommand::Next);
    player
}

/// Returns the command with which a learner goes on in a lesson that rests; none at its end.
pub fn next_command(player: &Player) -> Option<LessonCommand> {
    match player.playback().playthrough().unwrap().waiting() {
        Some(WaitReason::Choice(item)) => Some(LessonCommand::Choose(item, Some(0))),
        Some(WaitReason::Goal(_)) => Some(LessonCommand::DoIt),
        Some(WaitReason::Next) => Some(LessonCommand::Next),
        Some(WaitReason::End) => None,
        other => panic!("the lesson rests with {other:?}"),
    }
}

/// Plays the lesson of a player, and calls `check` wherever it rests.
pub fn play_to_end(mut player: Player, mut check: impl FnMut(&mut Player)) {
    loop {
        while player.tick(100.0) {}
        check(&mut player);
        let Some(command) = next_command(&player) else { return };
        player.dispatch(PlayerCommand::Lesson(command));
    }
}

/// Returns the files of all lessons and talks.
pub fn lesson_files() -> Vec<String> {
    let files = ["lessons", "talks"].into_iter().flat_map(|folder| {
        let entries =
            std::fs::read_dir(format!("{}/content/{folder}", env!("CARGO_WORKSPACE_DIR"))).unwrap();
        entries.map(move |entry| format!("{folder}/{}", entry.unwrap().file_name().display()))
    });
    files.filter(|file| file.ends_with(".md")).collect()
}
