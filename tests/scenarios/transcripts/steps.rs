//! Steps through the timeline of a figure as a reader does, and writes what each step says. Playing holds a
//! caption for a while and shows no tooltips, so it hides words that are false only for a moment.

use std::collections::{BTreeMap, BTreeSet};
use std::env;

use windtunnel_engine::kernel::Time;
use windtunnel_player::{Player, PlayerCommand};
use windtunnel_query::apps::busy::is_busy;

use super::writer::{Writer, stage_lines};

/// Returns whether a person wants to read each step beside its picture.
pub(super) fn wants_pictures() -> bool {
    env::var_os("PICTURES").is_some()
}

/// A place on the timeline.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Place {
    at: Time,
    position: u64,
}

impl Place {
    pub(super) fn of(player: &Player) -> Self {
        Self { at: player.world().now(), position: player.world().position() }
    }
}

/// The words of one step.
struct Step {
    place: Place,
    /// What a screen reader says of the step.
    announcement: String,
    /// The caption, the picture if it is wanted, and the tooltips.
    lines: Vec<Line>,
    has_traffic: bool,
}

/// Words of a step.
#[derive(PartialEq)]
struct Line {
    /// The name of the place where they stand.
    place: &'static str,
    /// The thing that they are about. A part that comes and goes, such as an ack, keeps its title.
    title: String,
    words: String,
}

/// Writes the steps of a transcript.
#[derive(Default)]
pub(super) struct Steps {
    /// The lines of each title, at the last step that had any.
    last_lines: BTreeMap<String, Vec<Line>>,
}

impl Steps {
    /// Writes the steps from `start` to the cursor. Then returns to the cursor, and plays on as before.
    pub(super) fn write_since(&mut self, start: Place, writer: &mut Writer) {
        let was_playing = writer.player.runner().is_showing();
        let end = Place::of(&writer.player);
        let mut steps = Vec::new();
        let mut command = PlayerCommand::Pause;
        loop {
            writer.player.dispatch(command);
            writer.finish_work();
            let place = Place::of(&writer.player);
            if place < start || steps.last().is_some_and(|it: &Step| it.place <= place) {
                break;
            }
            steps.push(Self::read_step(&mut writer.player));
            if place == start {
                break;
            }
            command = PlayerCommand::StepBack;
        }
        if Place::of(&writer.player) != end {
            writer.player.dispatch(PlayerCommand::SeekTime(end.at));
            writer.finish_work();
        }
        assert_eq!(Place::of(&writer.player), end, "{}", writer.text);
        if was_playing {
            writer.player.dispatch(PlayerCommand::Resume);
        }
        self.write(steps, start, writer);
    }

    fn read_step(player: &mut Player) -> Step {
        let model = player.view_model();
        let caption_place = if model.caption.fault { "caption!" } else { "caption" };
        let line = |place, title: &str, words| Line { place, title: title.to_owned(), words };
        let mut lines = vec![line(caption_place, "", model.caption.text())];
        if wants_pictures() {
            lines.push(line("beside", "", stage_lines(&model.stage, &model.motion).join(" // ")));
        }
        for tooltip in player.explanations(&model) {
            let line = line("tip", &tooltip.title, format!("{} | {}", tooltip.title, tooltip.text));
            if !lines.contains(&line) {
                lines.push(line);
            }
        }
        Step {
            place: Place::of(player),
            announcement: model.playback.step.unwrap_or_default(),
            lines,
            has_traffic: is_busy(player.world()),
        }
    }

    /// Writes `steps`, which are in reverse order, each with the lines that have changed.
    fn write(&mut self, steps: Vec<Step>, start: Place, writer: &mut Writer) {
        let mut wordings = BTreeSet::new();
        for step in steps.into_iter().rev() {
            let mut is_new = |words: &str| {
                wordings.insert(words.replace(|it: char| it.is_ascii_digit(), ""))
                    || !step.has_traffic
            };
            let is_announced = !step.announcement.is_empty() && is_new(&step.announcement);
            let is_known = |line: &Line| {
                self.last_lines.get(&line.title).is_some_and(|last| last.contains(line))
            };
            let changed: Vec<&Line> =
                step.lines.iter().filter(|line| !is_known(line) && is_new(&line.words)).collect();
            if is_announced || !changed.is_empty() {
                let millis = step.place.at.since(start.at).0 / 1_000_000;
                writer.write("step", format!("{millis} ms  {}", step.announcement));
            }
            for Line { place, words, .. } in changed {
                writer.write(&format!("  {place} "), words);
            }
            self.last_lines.retain(|title, _| step.lines.iter().all(|line| line.title != *title));
            for line in step.lines {
                self.last_lines.entry(line.title.clone()).or_default().push(line);
            }
        }
    }
}
