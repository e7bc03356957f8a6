//! A world that a test changes and draws again and again, with the places that its things have got.

use std::sync::Arc;

use windtunnel_console::{CommandState, Session};
use windtunnel_engine::kernel::{ProcId, Span};
use windtunnel_engine::world::{Input, World};
use windtunnel_lesson::{Lesson, playground};
use windtunnel_model::{LayoutHints, Stage, StreamRow};
use windtunnel_query::Entity;
use windtunnel_testing::{read_content, worlds};

use crate::layout::{Slots, Unfolding};
use crate::parts::{Attention, build};

/// A world, and all else that its stage depends on.
pub(super) struct Scene {
    pub(super) world: World,
    slots: Slots,
    hints: LayoutHints,
    selection: Option<Entity>,
    /// The calls of a playground's main controls.
    offered: Vec<Input>,
    /// The app that got the last input.
    actor: Option<ProcId>,
    console: Session,
}

/// Parses a lesson, talk or playground of the repository.
pub(super) fn read_lesson(file: &str) -> Arc<Lesson> {
    Arc::new(Lesson::parse(file, &read_content(file)).unwrap())
}

/// Returns each listed playground with its file.
pub(super) fn listed_playgrounds() -> impl Iterator<Item = (&'static str, Scene)> {
    playground::ALL.into_iter().map(|it| (it.file, Scene::from_file(it.file)))
}

impl Scene {
    pub(super) fn new(world: World) -> Self {
        Self {
            world,
            slots: Slots::default(),
            hints: LayoutHints::default(),
            selection: None,
            offered: Vec::new(),
            actor: None,
            console: Session::new("cli"),
        }
    }

    /// Starts one of the [`worlds`].
    pub(super) fn named(name: &str) -> Self {
        Self::new(World::new(worlds::named(name).expect(name)).unwrap())
    }

    /// Starts a playground with all its streams in view, drawn as its file asks.
    pub(super) fn playground(name: &str) -> Self {
        Self::from_file(&format!("playgrounds/{name}.md"))
    }

    pub(super) fn from_file(file: &str) -> Self {
        let playground = read_lesson(file);
        let mut scene = Self::new(playground.initial_world().unwrap());
        scene.slots.draw = playground.draw.clone();
        if playground.draw.servers {
            scene.slots.unfolding = Unfolding::Always;
        }
        if let Some(controls) = playground.playground_controls() {
            scene.offered = controls.main_inputs(&scene.world);
        }
        scene
    }

    pub(super) fn apply(&mut self, input: Input) {
        self.world.try_apply_input(&input).unwrap();
        self.actor = match &input {
            Input::Call { client, .. } => self.world.process(client),
            _ => None,
        };
    }

    /// Enters a line, and runs the world just until the command ends. Returns how it ended.
    pub(super) fn enter(&mut self, line: &str) -> CommandState {
        for input in self.console.enter(line, &self.world) {
            self.apply(input);
        }
        self.console.run(&mut self.world, Span::secs(20));
        self.console.render(self.console.entries().last().unwrap(), &self.world).state
    }

    /// Enters a line that must succeed, and gives replicas and watchers a second to follow.
    #[track_caller]
    pub(super) fn run(&mut self, line: &str) {
        assert_eq!(self.enter(line), CommandState::Done, "{line}");
        self.wait(1);
    }

    pub(super) fn wait(&mut self, seconds: u64) {
        self.world.run_until(self.world.now() + Span::secs(seconds));
    }

    pub(super) fn select(&mut self, entity: Entity) {
        self.selection = Some(entity);
    }

    pub(super) const fn resize(&mut self, width: f64, height: f64) {
        self.hints = LayoutHints { width, height, ..self.hints };
    }

    pub(super) fn stage(&mut self) -> Stage {
        let attention = Attention {
            selection: self.selection.as_ref(),
            offered: &self.offered,
            actor: self.actor,
            ..Attention::default()
        };
        build(&self.world, &mut self.slots, self.hints, attention)
    }

    pub(super) fn stream_row(&mut self, name: &str) -> StreamRow {
        self.stage().stream_rows.into_iter().find(|row| row.stream_name() == name).expect(name)
    }
}
