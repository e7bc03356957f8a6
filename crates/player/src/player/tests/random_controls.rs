//! The controls of each playground in random order, with extreme and hostile values.

use windtunnel_captions::StoryRole;
use windtunnel_engine::kernel::{EventId, EventKind};
use windtunnel_engine::{client, world};
use windtunnel_lesson::controls::{ControlKind, ControlState, Values};
use windtunnel_lesson::playground;
use windtunnel_query::apps::last_call::CallAnswer;

use super::*;
use crate::testing::visitor::Visitor;

/// The label of the button that ends all faults, in a playground whose faults are buttons.
const REPAIR_BUTTON: &str = "Restart and reconnect";

/// The number of things that a visitor does in one run.
const ACTIONS: usize = 40;

impl Visitor {
    fn states(&mut self) -> Vec<ControlState> {
        self.player.view_model().controls.unwrap().states.clone()
    }

    /// Lets the commands of all presses end.
    fn finish_presses(&mut self) {
        for _ in 0..1_200 {
            if !self.player.playback.is_command_running() {
                return;
            }
            self.pass(100);
        }
        panic!("a command never ends: {:#?}", self.log);
    }

    /// Makes the choices with which a control is shown.
    fn reveal(&mut self, index: usize) {
        for choice in self.controls.all[index].required_choices() {
            let (name, value) = (choice.name.clone(), choice.values[0].clone());
            self.player.dispatch(PlayerCommand::Choose { name, value });
        }
    }

    /// Uses a random control, and checks that it agrees with the world.
    fn use_random_control(&mut self) {
        let Some((index, values)) = self.choose_control() else { return };
        let controls = Arc::clone(&self.controls);
        let control = &controls.all[index];
        let shows_world = self.states()[index] != ControlState::Local;
        if shows_world && self.player.playback.timeline.at_head() {
            // Its result is compared below, so no earlier press may change the same.
            self.finish_presses();
        }
        let before = self.states().swap_remove(index);
        let digest = self.player.world().digest();
        self.use_control(index, values.clone());
        let view = self.player.view_model().controls.unwrap();
        if view.refusal.as_ref().is_some_and(|refusal| !refusal.is_answer) {
            assert_eq!(self.player.world().digest(), digest, "{:#?}", self.log);
            return;
        }
        if !shows_world {
            return;
        }
        self.finish_presses();
        let after = self.states().swap_remove(index);
        let has_failed = self.player.playback.presses.refusal().is_some();
        let agrees = match (&control.kind, &after) {
            _ if has_failed => true,
            (ControlKind::Switch(_), _) => after != before,
            (ControlKind::Slider(steps), ControlState::Value(now)) => {
                steps.position(now) == steps.position(&values[&control.name])
            }
            (_, now) => *now == ControlState::Value(values[&control.name].clone()),
        };
        assert!(agrees, "{before:?} became {after:?}: {:#?}", self.log);
    }

    fn act(&mut self) {
        let command = match self.below(12) {
            0 => PlayerCommand::Undo,
            1 => PlayerCommand::Skip,
            2 => PlayerCommand::StepBack,
            3 => PlayerCommand::Pause,
            _ => {
                self.use_random_control();
                return self.pass_one_of(&[0, 100, 1_000, 4_000]);
            }
        };
        self.log.push(format!("{command:?}"));
        self.player.complete(command);
        self.player.dispatch(PlayerCommand::Play);
    }

    /// Uses a random control, and checks that the caption is about it until its answer can have been read.
    fn check_answer(&mut self) {
        let Some((index, values)) = self.choose_control() else { return };
        let first_event = EventId(self.player.world().sim().trace().len());
        self.use_control(index, values);
        self.check_caption(first_event);
        self.finish_presses();
        for _ in 0..5 {
            self.check_caption(first_event);
            self.pass(500);
        }
    }

    /// Checks that the caption is about the press that began with this event.
    fn check_caption(&mut self, first_event: EventId) {
        let model = self.player.view_model();
        let playback = &self.player.playback;
        let world = playback.world();
        let context = format!("{:?} after {:#?}", model.caption.text(), self.log);
        assert!(!model.caption.text().starts_with("nats:"), "only an error: {context}");
        if let Some(refusal) = playback.presses.refusal() {
            let is_shown = match refusal.client {
                Some(_) => model.playback.outlook.is_some_and(|line| line.contains(&refusal.why)),
                None => model.caption.text().contains(&refusal.why),
            };
            assert!(is_shown, "{refusal:?} is not shown: {context}");
            return;
        }
        let moment = playback.current_moment().expect(&context);
        let is_caused = match moment.origin {
            Some(origin) => origin >= first_event,
            None => {
                moment.role() == StoryRole::Effect || moment.topic() == Some(Topic::FirstLeader)
            }
        };
        assert!(is_caused, "not about the press: {context}");
        let Some(event) = model.caption.event.and_then(|id| world.past().event(id)) else { return };
        assert!(event.id >= first_event, "older than the press: {context}");
        if let EventKind::Note(world::Note::Client(client::Note::OpEnded { op, .. })) = event.kind {
            let call = world.client(event.place).and_then(|client| client.op(op));
            assert!(call.is_none_or(|call| !call.own), "about an app's own call: {context}");
        }
    }

    /// Checks that a link leads to the same world, with the same states of the controls.
    fn check_link(&mut self) {
        let link = self.player.playback.link();
        let link = SavedRun::decode(&link.shareable().unwrap()).unwrap();
        assert_eq!(link.place.as_ref().unwrap().file, *self.playground.file);
        let source = SessionSource::Lesson(Arc::clone(&self.playground), LessonStart::Link(link));
        let mut other = Player::open(source).unwrap();
        assert_eq!(other.world().digest(), self.player.world().digest(), "{:#?}", self.log);
        assert_eq!(other.view_model().controls.unwrap().states, self.states());
    }

    /// Checks that the controls alone lead back to a world in which the first button works.
    fn check_recoverable(&mut self) {
        self.player.complete(PlayerCommand::Last);
        for index in 0..self.controls.all.len() {
            self.reveal(index);
            if self.states()[index] == ControlState::Switch(true) {
                self.use_control(index, Values::new());
            }
        }
        if let Some(repair) = self.controls.all.iter().position(|it| it.label == REPAIR_BUTTON) {
            self.use_control(repair, Values::new());
        }
        self.player.dispatch(PlayerCommand::Play);
        self.pass(30_000);
        // Only *Reset* brings back a stream whose disks were all wiped.
        let has_wiped = self.log.iter().any(|pressed| pressed.starts_with("Wipe"));
        if has_wiped && self.player.world().streams().is_empty() {
            return;
        }
        let first = self.controls.all.iter().position(|it| it.kind == ControlKind::Button).unwrap();
        self.use_control(first, Values::new());
        self.finish_presses();
        let view = self.player.view_model().controls.unwrap();
        let answer = view.last_call.as_ref().map(|call| &call.answer);
        let works = view.refusal.is_none() && matches!(answer, Some(CallAnswer::Value(_)));
        assert!(works, "{answer:?} {:?}: {:#?}", view.refusal, self.log);
    }
}

fn check_for_dead_ends(seeds: Range<u64>) {
    for seed in seeds {
        for published in playground::ALL {
            let mut visitor = Visitor::new(published, seed);
            for _ in 0..ACTIONS {
                visitor.act();
            }
            visitor.check_link();
            // There, the first button adds a stream, which rightly fails if it exists.
            if !published.file.contains("empty") {
                visitor.check_recoverable();
            }
        }
    }
}

#[test]
fn random_presses_lead_to_no_dead_end_and_their_link_replays_them() {
    check_for_dead_ends(0..1);
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn random_presses_lead_to_no_dead_end_with_many_more_seeds() {
    check_for_dead_ends(seeds::chosen_or(1..windtunnel_testing::sweep_size(20)));
}

#[test]
fn the_caption_answers_each_press_and_stays_until_it_is_read() {
    for published in playground::ALL {
        let mut visitor = Visitor::new(published, 1);
        for _ in 0..ACTIONS / 2 {
            visitor.check_answer();
        }
    }
}
