//! The set-up that the tests of this crate share: opening something, acting as a user, and reading the page.

pub(crate) use std::sync::Arc;

pub(crate) use windtunnel_captions::Topic;
pub(crate) use windtunnel_console::CommandState;
pub(crate) use windtunnel_engine::kernel::Span;
pub(crate) use windtunnel_engine::world::faults::CRASH;
pub(crate) use windtunnel_engine::world::results::Count;
pub(crate) use windtunnel_engine::world::{ClusterId, Input, World};
pub(crate) use windtunnel_lesson::Lesson;
pub(crate) use windtunnel_lesson::limits::Limits;
pub(crate) use windtunnel_lesson::saved_run::SavedRun;
pub(crate) use windtunnel_model::lesson::{LessonItem, LessonView, NextStep};
pub(crate) use windtunnel_model::{Class, LayoutHints, Pace};
pub(crate) use windtunnel_model::{Rect, Stage, StreamRow};
pub(crate) use windtunnel_query::Entity;
pub(crate) use windtunnel_testing::worlds;

pub(crate) use crate::{LessonCommand, LessonStart, Player, PlayerCommand, SessionSource};

use std::collections::BTreeMap;
use std::sync::{Mutex, OnceLock};

use windtunnel_console::{Form, Output, Session};
use windtunnel_engine::client::{Call, Draft};
use windtunnel_engine::jetstream::store::MessageStore;
use windtunnel_engine::world::Topology;
use windtunnel_what_if::{Change, Value, kinds};

/// The first three regions of a world.
pub(crate) const US: ClusterId = ClusterId(0);
pub(crate) const EU: ClusterId = ClusterId(1);
pub(crate) const AP: ClusterId = ClusterId(2);

/// The captions that were shown, each with its screen time in milliseconds.
pub(crate) type ShownCaptions = Vec<(String, f64)>;

/// The screen time between two looks at the caption, in milliseconds.
const FRAME_MS: u32 = 50;

/// The topics of a crash.
pub(crate) const CRASHES: &[Topic] =
    &[Topic::Crashes, Topic::CrashCausesOutage, Topic::SeveralCrash, Topic::ClusterCrashes];

/// Opens a test world without a playground, as the link of a third party's playground does.
pub(crate) fn open_world(name: &str) -> Player {
    Player::open(SessionSource::World(Box::new(worlds::named(name).expect(name)))).unwrap()
}

/// Opens a test world with reduced motion, so that an action goes straight to its outcome.
pub(crate) fn open_still(name: &str) -> Player {
    let mut player = open_world(name);
    player.dispatch(PlayerCommand::SetReducedMotion(true));
    player
}

pub(crate) fn open_playground(name: &str) -> Player {
    let mut player = open_paused(&format!("playgrounds/{name}.md"));
    player.dispatch(PlayerCommand::Resume);
    player
}

/// Opens a figure of a chapter, with its clock running.
pub(crate) fn open_figure(name: &str) -> Player {
    let mut player = open_paused(&format!("figures/{name}.md"));
    player.dispatch(PlayerCommand::Resume);
    player
}

/// Returns the files of all figures of the chapters.
pub(crate) fn figure_files() -> Vec<String> {
    let paths = windtunnel_testing::files_in("content/figures", ".md");
    paths.iter().map(|path| format!("figures/{}", path.file_name().unwrap().display())).collect()
}

/// Returns the files of all listed playgrounds, and then those of all figures.
pub(crate) fn playground_and_figure_files() -> Vec<String> {
    let listed = windtunnel_lesson::playground::ALL.map(|it| it.file.to_owned());
    listed.into_iter().chain(figure_files()).collect()
}

/// Opens a playground with reduced motion, so that an action goes straight to its outcome.
pub(crate) fn open_still_playground(name: &str) -> Player {
    let mut player = open_paused(&format!("playgrounds/{name}.md"));
    player.dispatch(PlayerCommand::SetReducedMotion(true));
    player
}

/// Opens *The whole picture* with all streams in view.
pub(crate) fn open_whole_picture() -> Player {
    let mut player = open_playground("whole-picture");
    player.show_all_flows();
    player
}

/// Opens *The whole picture* with all streams in view, and starts its shops and desks at the same instant.
pub(crate) fn open_busy_whole_picture() -> Player {
    let mut player = open_whole_picture();
    player.open_all_shops();
    player
}

/// Returns the world of *The whole picture*, with its shops and desks just started.
pub(crate) fn busy_whole_picture() -> World {
    let mut world = playground_world("whole-picture");
    for input in opening_of_all_shops() {
        world.try_apply_input(&input).unwrap();
    }
    world
}

/// Returns the inputs that start the shops and desks of *The whole picture*.
fn opening_of_all_shops() -> [Input; 6] {
    ["shop-us", "desk-us", "shop-eu", "desk-eu", "shop-ap", "desk-ap"].map(|app| {
        Input::ChangeSetting { client: app.into(), setting: "running".into(), value: "yes".into() }
    })
}

/// Opens each listed playground in turn, with all streams in view. Each comes with its file.
pub(crate) fn open_listed_playgrounds() -> impl Iterator<Item = (&'static str, Player)> {
    windtunnel_lesson::playground::ALL.into_iter().map(|published| {
        let mut player = open_paused(published.file);
        player.show_all_flows();
        (published.file, player)
    })
}

/// Returns the world in which a playground begins.
pub(crate) fn playground_world(name: &str) -> World {
    initial_world(&format!("playgrounds/{name}.md"))
}

/// Returns the world in which the playground in this file begins. The lines of its setup are slow, so they
/// are typed only once. The world itself is not kept: its clones would share one meter between tests.
fn initial_world(file: &str) -> World {
    static TOPOLOGIES: Mutex<BTreeMap<String, Arc<OnceLock<Topology>>>> =
        Mutex::new(BTreeMap::new());
    let cached = Arc::clone(TOPOLOGIES.lock().unwrap().entry(file.to_owned()).or_default());
    let topology =
        cached.get_or_init(|| read_lesson(file).initial_world().unwrap().topology().clone());
    World::new(topology.clone()).unwrap()
}

/// Opens the playground in this file, without starting its clock.
fn open_paused(file: &str) -> Player {
    let mut player = Player::new(initial_world(file));
    player.set_playground(read_lesson(file));
    player
}

pub(crate) fn open_lesson(lesson: &Arc<Lesson>) -> Player {
    Player::for_lesson(Arc::clone(lesson)).unwrap()
}

pub(crate) fn open_link(link: SavedRun) -> Player {
    Player::open(SessionSource::Link(link)).unwrap()
}

/// Parses a lesson, talk or playground of the repository.
pub(crate) fn read_lesson(file: &str) -> Arc<Lesson> {
    Arc::new(Lesson::parse(file, &windtunnel_testing::read_content(file)).unwrap())
}

pub(crate) fn parse_lesson(text: &str) -> Arc<Lesson> {
    Arc::new(Lesson::parse("test.md", text).unwrap())
}

/// Returns a what-if that applies to every run with a stream in us-east.
pub(crate) fn sync_always() -> Change {
    kinds::SYNC_INTERVAL.change("us-east", Value::Number(0))
}

pub(crate) fn stream_in(cluster: ClusterId, name: &str) -> Entity {
    Entity::Stream { cluster, name: name.into() }
}

/// Returns the messages of a stream's best replica.
pub(crate) fn store_of<'a>(world: &'a World, cluster: ClusterId, name: &str) -> &'a MessageStore {
    world.stream(cluster, name).expect(name).best().unwrap().stream.store()
}

/// Returns the fault that kills the leader of ORDERS.
pub(crate) fn leader_crash(world: &World) -> Input {
    CRASH.at(world.name(world.stream(US, "ORDERS").unwrap().leader().unwrap()))
}

/// Enters a value into the field with this label.
pub(crate) fn fill_in(form: &mut Form, label: &str, value: &str) {
    let index = form.fields.iter().position(|it| !it.is_fixed && it.label() == label);
    form.set(index.expect(label), value.to_owned());
}

#[track_caller]
pub(crate) fn assert_contains(text: &str, words: &str) {
    assert!(text.contains(words), "no {words:?} in {text:?}");
}

#[track_caller]
pub(crate) fn assert_has_caption(captions: &ShownCaptions, words: &str) {
    assert!(captions.iter().any(|(text, _)| text.contains(words)), "no {words:?}: {captions:#?}");
}

/// Checks that captions with these words appear in this order, possibly with others between them, and that no
/// caption follows the last.
#[track_caller]
pub(crate) fn assert_captions_end_with(captions: &ShownCaptions, words: &[&str]) {
    let mut rest = captions.iter();
    for words in words {
        assert!(rest.any(|(text, _)| text.contains(words)), "no {words:?} in time: {captions:#?}");
    }
    assert_eq!(rest.next(), None, "{captions:#?}");
}

/// Types lines, and lets a second pass after each.
pub(crate) fn type_lines(world: &mut World, lines: &[&str]) {
    for line in lines {
        // Only the terminal knows this program.
        if let Some(seconds) = line.strip_prefix("sleep ") {
            pass(world, seconds.parse().unwrap());
            continue;
        }
        let mut session = Session::new("cli");
        for input in session.enter(line, world) {
            world.try_apply_input(&input).expect(line);
        }
        session.run(world, Span::secs(20));
        let output = session.render(session.entries().last().unwrap(), world);
        assert_ne!(output.state, CommandState::Failed, "{line}: {output:?}");
        pass(world, 1);
    }
}

pub(crate) fn pass(world: &mut World, seconds: u64) {
    world.run_until(world.now() + Span::secs(seconds));
}

/// Acting, without waiting for the effects.
impl Player {
    pub(crate) fn apply(&mut self, input: Input) {
        self.dispatch(PlayerCommand::ApplyInput(input));
    }

    pub(crate) fn publish(&mut self, app: &str) {
        self.dispatch(PlayerCommand::Publish(self.world().process(app).unwrap()));
    }

    /// Lets checkout publish an order in *Replicas* or *Mirror*. There it has no button, so
    /// [`Self::publish`] would do nothing.
    pub(crate) fn publish_order(&mut self) {
        let message =
            Draft { subject: "orders.new".into(), text: "tea".into(), ..Draft::default() };
        let call = Call::JsPublish { message, count: 1, retries: 0, timeout: None };
        self.apply(Input::Call { client: "checkout".to_owned(), call });
    }

    pub(crate) fn click(&mut self, entity: Entity) {
        self.dispatch(PlayerCommand::Select(Some(entity)));
    }

    /// Moves the slider *Show* of *The whole picture* to *All*. Other playgrounds ignore this choice.
    fn show_all_flows(&mut self) {
        self.dispatch(PlayerCommand::Choose { name: "flow".to_owned(), value: "All".to_owned() });
    }

    /// Starts the shops and desks of *The whole picture*.
    pub(crate) fn open_all_shops(&mut self) {
        for input in opening_of_all_shops() {
            self.apply(input);
        }
    }

    /// Draws messages as tokens, as if the file asked for that.
    pub(crate) fn draw_tokens(&mut self) {
        let draw = windtunnel_lesson::DrawOptions { tokens: true, ..Default::default() };
        self.view.set_draw_options(&draw);
    }

    pub(crate) fn resize(&mut self, width: f64, height: f64) {
        self.dispatch(PlayerCommand::SetHints(LayoutHints { width, height, ..self.view.hints }));
    }

    /// Presses a button of a thing, and enters values into the fields with these labels.
    pub(crate) fn open_form(&self, on: &Entity, button: &str, values: &[(&str, &str)]) -> Form {
        let found = self.playback.menu_actions(on).into_iter().find(|(label, _)| label == button);
        let mut form = self.playback.form(found.expect(button).1, on).unwrap();
        for (label, value) in values {
            fill_in(&mut form, label, value);
        }
        assert!(form.fields.iter().all(|field| field.error().is_none()), "{form:?}");
        form
    }
}

/// Waiting for effects.
impl Player {
    /// Lets a player finish the work for its commands, without any screen time.
    pub(crate) fn finish_work(&mut self) {
        while self.runner.is_working() {
            self.tick(0.0);
        }
    }

    /// Executes a command, without any screen time.
    pub(crate) fn complete(&mut self, command: PlayerCommand) {
        self.dispatch(command);
        self.finish_work();
    }

    /// Executes a command, and ticks until the player needs no more frames.
    pub(crate) fn play_out(&mut self, command: PlayerCommand) {
        self.dispatch(command);
        while self.tick(100.0) {}
    }

    /// Gives the lesson a command, and ticks until the player needs no more frames.
    pub(crate) fn play_lesson(&mut self, command: LessonCommand) {
        self.play_out(PlayerCommand::Lesson(command));
    }

    /// Enters a line, and ticks until the player needs no more frames.
    pub(crate) fn play_line(&mut self, line: &str) {
        self.enter(line);
        while self.tick(100.0) {}
    }

    /// Lets virtual time pass at once.
    pub(crate) fn wait(&mut self, seconds: u64) {
        self.finish_work();
        self.dispatch(PlayerCommand::SeekTime(self.world().now() + Span::secs(seconds)));
        while self.runner.is_showing() {
            self.tick(0.0);
        }
    }

    /// Enters a line that must succeed, and returns its captions.
    #[track_caller]
    pub(crate) fn run_ok(&mut self, line: &str) -> ShownCaptions {
        self.enter(line);
        let captions = self.watch_seconds(60);
        let output = self.last_output();
        assert_eq!(output.state, CommandState::Done, "{line}: {output:?}");
        captions
    }

    /// Fills in a form and runs it. Returns its command line.
    #[track_caller]
    pub(crate) fn submit_form(
        &mut self,
        on: &Entity,
        button: &str,
        values: &[(&str, &str)],
    ) -> String {
        let line = self.open_form(on, button, values).line();
        self.run_ok(&line);
        line
    }

    /// Plays until the player rests, but at most for this much screen time. Returns the captions shown.
    pub(crate) fn watch_seconds(&mut self, seconds: u32) -> ShownCaptions {
        let mut captions = ShownCaptions::new();
        for _ in 0..seconds * 1_000 / FRAME_MS {
            let story = self.story();
            let text = if self.runner.is_working() {
                None
            } else {
                story.map(|story| story.caption.text())
            };
            match (captions.last_mut(), text) {
                (Some((last, ms)), Some(text)) if *last == text => *ms += f64::from(FRAME_MS),
                (_, text) => captions.extend(text.map(|text| (text, 0.0))),
            }
            if !self.runner.is_showing() {
                break;
            }
            self.tick(f64::from(FRAME_MS));
        }
        captions
    }

    pub(crate) fn watch(&mut self) -> ShownCaptions {
        let captions = self.watch_seconds(30);
        assert!(!self.runner.is_showing(), "it never rests: {captions:#?}");
        captions
    }

    /// Types lines, each when the one before is over. Returns the captions of the last line.
    pub(crate) fn run(&mut self, lines: &[&str]) -> ShownCaptions {
        let mut captions = ShownCaptions::new();
        for line in lines {
            self.enter(line);
            captions = self.watch();
        }
        captions
    }
}

/// Reading.
impl Player {
    /// Returns whether a branch has a moment with one of these topics. Unlike a search for words, this cannot
    /// pass just because a sentence has changed.
    pub(crate) fn has_told(&self, topics: &[Topic]) -> bool {
        let moments = self.playback.timeline.moments().all().iter();
        moments.filter_map(|it| it.story.as_ref()).any(|story| topics.contains(&story.topic))
    }

    /// Returns the line below the caption.
    pub(crate) fn outlook(&mut self) -> String {
        self.view_model().playback.outlook.unwrap_or_default()
    }

    pub(crate) fn caption(&mut self) -> String {
        self.view_model().caption.text()
    }

    /// Returns the captions of all moments of the branch, one on each line.
    pub(crate) fn all_captions(&self) -> String {
        let stories = self.playback.timeline.moments().all().iter().flat_map(|it| &it.story);
        stories.map(|story| story.caption.text() + "\n").collect()
    }

    pub(crate) fn stage(&mut self) -> Arc<Stage> {
        self.view_model().stage
    }

    pub(crate) fn stream_row(&mut self, name: &str) -> StreamRow {
        self.stage().stream_rows.iter().find(|row| row.stream_name() == name).expect(name).clone()
    }

    pub(crate) fn panel(&mut self) -> Arc<LessonView> {
        self.view_model().lesson.unwrap()
    }

    pub(crate) fn last_output(&self) -> Output {
        self.playback.console_output().pop().unwrap().1
    }

    /// Returns the player of a lesson or playground after a reload of the page.
    pub(crate) fn reloaded(&self) -> Self {
        let text = self.save(Limits::SAVED).encode_within(Limits::SAVED).unwrap();
        let start = LessonStart::Saved(SavedRun::decode_within(&text, Limits::SAVED).unwrap());
        let lesson = Arc::clone(self.playback.lesson_or_playground().unwrap());
        Self::open(SessionSource::Lesson(lesson, start)).unwrap()
    }
}
