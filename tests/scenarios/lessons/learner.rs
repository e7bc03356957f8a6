//! A learner for tests: plays lessons on the page's own clock.

use std::sync::Arc;

use windtunnel_authoring::MAX_READER_WAIT_MS;
use windtunnel_lesson::limits::Limits;
use windtunnel_lesson::saved_run::SavedRun;
use windtunnel_lesson::{Lesson, Part};
use windtunnel_model::lesson::{LessonItem, LessonView, NextStep, PredictionVerdict};
use windtunnel_player::{LessonCommand, LessonStart, Player, PlayerCommand, SessionSource};

/// The time between two pictures, in milliseconds.
const TICK_MS: f64 = 50.0;

/// A learner who plays a lesson.
pub(crate) struct Learner {
    pub(crate) player: Player,
    /// The learner's actions, printed if a test fails.
    pub(crate) did: Vec<String>,
}

impl Learner {
    pub(crate) fn new(lesson: &Arc<Lesson>) -> Self {
        let player = Player::for_lesson(Arc::clone(lesson)).unwrap();
        let mut learner = Self { player, did: Vec::new() };
        learner.watch();
        learner
    }

    /// Gives a command and waits until the lesson waits again.
    pub(crate) fn dispatch(&mut self, command: PlayerCommand) {
        self.did.push(format!("{command:?}").chars().take(160).collect());
        self.player.dispatch(command);
        self.watch();
    }

    pub(crate) fn lesson(&mut self, command: LessonCommand) {
        self.dispatch(PlayerCommand::Lesson(command));
    }

    /// Returns the learner after a reload of the page.
    pub(crate) fn reloaded(&self) -> Self {
        let text = self.player.save(Limits::SAVED).encode_within(Limits::SAVED).unwrap();
        let start = LessonStart::Saved(SavedRun::decode_within(&text, Limits::SAVED).unwrap());
        let lesson = Arc::clone(self.player.playback().playthrough().unwrap().lesson());
        Self {
            player: Player::open(SessionSource::Lesson(lesson, start)).unwrap(),
            did: Vec::new(),
        }
    }

    /// Types a line at the console.
    pub(crate) fn type_line(&mut self, line: &str) {
        self.did.push(format!("> {line}"));
        self.player.enter(line);
        self.watch();
    }

    /// Watches until nothing moves. The wait must not be longer than a lesson allows; outside the lesson,
    /// where time passes at its own pace, the learner pauses instead.
    fn watch(&mut self) {
        let mut ms = 0.0;
        while self.player.runner().is_showing() {
            self.player.tick(TICK_MS);
            ms += TICK_MS;
            if ms > 2.0 * MAX_READER_WAIT_MS {
                let free = self.panel().is_free;
                assert!(free, "they wait longer than {ms} ms after {:#?}", self.did);
                self.player.dispatch(PlayerCommand::Pause);
                return;
            }
        }
    }

    pub(crate) fn panel(&mut self) -> LessonView {
        let panel = self.player.view_model().lesson.unwrap();
        assert!(panel.trouble.is_empty(), "{:?} after {:#?}", panel.trouble, self.did);
        (*panel).clone()
    }

    /// Continues as the lesson asks: reads on, predicts right, has a task done. Returns false at the end.
    pub(crate) fn go_on(&mut self) -> bool {
        let panel = self.panel();
        if panel.is_free {
            self.lesson(LessonCommand::Return);
            return true;
        }
        match panel.next {
            NextStep::End => return false,
            NextStep::Next => self.lesson(LessonCommand::Next),
            NextStep::Do => self.lesson(LessonCommand::DoIt),
            NextStep::Choose => self.predict(&panel),
            // The learner stepped back into what was shown, or paused it.
            NextStep::Engine => self.lesson(LessonCommand::Next),
        }
        true
    }

    /// Continues as the lesson asks, up to its end.
    pub(crate) fn finish(&mut self) {
        let mut steps = 0;
        while self.go_on() {
            steps += 1;
            assert!(steps < 100, "the lesson goes round in circles after {:#?}", self.did);
        }
    }

    /// Chooses the prediction that the author expects, and checks that it is marked as right.
    fn predict(&mut self, panel: &LessonView) {
        let lesson = Arc::clone(self.player.playback().playthrough().unwrap().lesson());
        let open = panel.items.iter().rev().find_map(|item| match item {
            LessonItem::Ask(ask) if ask.is_open => Some(ask.item),
            _ => None,
        });
        let item = open.unwrap_or_else(|| panic!("no open question after {:#?}", self.did));
        let Part::Ask(ask) = &lesson.steps[panel.step].items[item].part else {
            panic!("no question")
        };
        self.lesson(LessonCommand::Choose(item, Some(ask.expected)));
        let after = self.panel();
        let verdict = after.items.iter().find_map(|now| match now {
            LessonItem::Ask(now) if now.item == item => now.verdict,
            _ => None,
        });
        assert_ne!(
            verdict,
            Some(PredictionVerdict::Wrong),
            "{}, {:?}: the right answer is marked wrong after {:#?}",
            lesson.file,
            after.steps[after.step].title,
            self.did
        );
    }
}
