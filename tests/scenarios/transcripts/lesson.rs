//! The transcript of a lesson, for a learner who predicts correctly and lets the page do every task.

use std::fmt::Write;
use std::sync::Arc;

use windtunnel_lesson::prose::plain;
use windtunnel_lesson::{Lesson, Part, WaitReason};
use windtunnel_model::lesson::{ActionText, LessonItem, LessonView};
use windtunnel_player::{LessonCommand, Player, PlayerCommand};

use super::writer::Writer;

/// The screen time within which every lesson waits for its reader again, in seconds.
const MAX_WAIT_SECONDS: f64 = 60.0;

/// Plays a lesson to its end, and returns its transcript.
pub(super) fn transcribe(lesson: Lesson) -> String {
    let lesson = Arc::new(lesson);
    let mut writer = Writer::new(Player::for_lesson(Arc::clone(&lesson)).unwrap());
    writeln!(writer.text, "# {}", lesson.title).unwrap();
    for (number, step) in (1..).zip(&lesson.steps) {
        writeln!(writer.text, "\n## {number}. {}\n", step.title).unwrap();
        let mut written_items = 0;
        loop {
            let actions_at = writer.text.len();
            let model = writer.watch(MAX_WAIT_SECONDS);
            let panel = model.lesson.as_deref().unwrap();
            // The panel lists the lesson's actions only after they were shown, but they are the cause.
            writer.text.insert_str(actions_at, &actions(&panel.items[written_items..]));
            written_items = panel.items.len();
            write_remarks(&mut writer, panel);
            let (WaitReason::Choice(item) | WaitReason::Goal(item)) = wait_reason(&writer) else {
                writer.write_stage(&model);
                break;
            };
            let command = match &step.items[item].part {
                Part::Ask(ask) => {
                    let answer = plain(&ask.choices[ask.expected].label);
                    writeln!(writer.text, "> predict: {} {answer}", plain(&ask.question)).unwrap();
                    LessonCommand::Choose(item, Some(ask.expected))
                }
                Part::Goal(goal) => {
                    writeln!(writer.text, "> do it for me: {}", plain(&goal.task)).unwrap();
                    LessonCommand::DoIt
                }
                other => panic!("{} waits for {other:?}", lesson.file),
            };
            writer.player.dispatch(PlayerCommand::Lesson(command));
        }
        if number < lesson.steps.len() {
            assert_eq!(wait_reason(&writer), WaitReason::Next, "{}", writer.text);
            writer.player.dispatch(PlayerCommand::Lesson(LessonCommand::Next));
        }
    }
    assert_eq!(wait_reason(&writer), WaitReason::End, "{}", writer.text);
    writer.text
}

fn wait_reason(writer: &Writer) -> WaitReason {
    writer.player.playback().playthrough().unwrap().waiting().unwrap()
}

/// Returns a line for each action of the lesson among these items.
fn actions(items: &[LessonItem]) -> String {
    let mut lines = String::new();
    for item in items {
        let LessonItem::Actions(actions) = item else { continue };
        for ActionText::Typed(text) | ActionText::Described(text) | ActionText::Fault(text) in
            actions
        {
            writeln!(lines, "> {text}").unwrap();
        }
    }
    lines
}

/// Writes what the panel says beyond the author's text.
fn write_remarks(writer: &mut Writer, panel: &LessonView) {
    for remark in panel.changed_world.iter().chain(&panel.trouble) {
        writer.write("panel!", remark);
    }
}
