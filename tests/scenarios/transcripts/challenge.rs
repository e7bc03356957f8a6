//! The transcript of a challenge: each of its tests is run and watched, for the start and for the solution.

use std::fmt::Write;
use std::sync::Arc;

use windtunnel_lesson::Lesson;
use windtunnel_model::ViewModel;
use windtunnel_model::lesson::{TestState, WordsView};
use windtunnel_player::{LessonCommand, Player, PlayerCommand};

use super::writer::Writer;

/// The screen time within which every run is shown, in seconds.
const MAX_RUN_SECONDS: f64 = 30.0;

/// Returns the transcript of a challenge.
pub(super) fn transcribe(lesson: Lesson) -> String {
    let mut text = format!("# {}\n", lesson.title);
    let lesson = Arc::new(lesson);
    for (heading, is_solved) in [("The start", false), ("The solution", true)] {
        let mut writer = Writer::new(Player::for_lesson(Arc::clone(&lesson)).unwrap());
        writeln!(writer.text, "\n## {heading}\n").unwrap();
        writer.watch(MAX_RUN_SECONDS);
        if is_solved {
            press(&mut writer, "show a solution", LessonCommand::ShowSolution);
        }
        // The first failure plays by itself. Its run is written below, with the others.
        writeln!(writer.text, "> run the tests").unwrap();
        writer.player.dispatch(PlayerCommand::Lesson(LessonCommand::RunTests));
        writer.player.dispatch(PlayerCommand::Lesson(LessonCommand::Return));
        while writer.player.runner().is_working() {
            writer.player.tick(0.0);
        }
        let model = writer.watch(MAX_RUN_SECONDS);
        let tests = model.lesson.unwrap().design.clone().unwrap().tests;
        for (index, test) in tests.iter().enumerate() {
            writeln!(writer.text).unwrap();
            writer.forget_timeline();
            let model =
                press(&mut writer, &format!("watch: {}", test.name), LessonCommand::Watch(index));
            writer.write_stage(&model);
            match &test.state {
                TestState::Passed(why) => writer.write("passed", plain(why)),
                TestState::Failed(why) => writer.write("failed", plain(why)),
                other => panic!("{}: {other:?}", test.name),
            }
        }
        text += &writer.text;
    }
    text
}

fn press(writer: &mut Writer, action: &str, command: LessonCommand) -> ViewModel {
    writeln!(writer.text, "> {action}").unwrap();
    writer.player.dispatch(PlayerCommand::Lesson(command));
    writer.watch(MAX_RUN_SECONDS)
}

fn plain(words: &[WordsView]) -> String {
    words.iter().map(|words| words.text.as_str()).collect()
}
