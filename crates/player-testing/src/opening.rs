//! Opens the playgrounds, figures and lessons of the repository, and the test worlds.

use std::collections::BTreeMap;
use std::sync::{Mutex, OnceLock};

use windtunnel_engine::kernel::RecordedMoment;
use windtunnel_engine::world::Topology;

use super::*;

/// Opens a test world without a playground, as the link of a third party's playground does.
pub fn open_world(name: &str) -> Player {
    Player::open(SessionSource::World(Box::new(worlds::named(name).expect(name)))).unwrap()
}

/// Opens a test world with reduced motion, so that an action goes straight to its outcome.
pub fn open_still(name: &str) -> Player {
    let mut player = open_world(name);
    player.dispatch(PlayerCommand::SetReducedMotion(true));
    player
}

/// Opens a listed playground, with its clock running.
pub fn open_playground(name: &str) -> Player {
    let mut player = open_paused(&format!("playgrounds/{name}.md"));
    player.dispatch(PlayerCommand::Resume);
    player
}

/// Opens a figure of a chapter, with its clock running.
pub fn open_figure(name: &str) -> Player {
    let mut player = open_paused(&format!("figures/{name}.md"));
    player.dispatch(PlayerCommand::Resume);
    player
}

/// Returns the files of all figures of the chapters.
pub fn figure_files() -> Vec<String> {
    let paths = windtunnel_testing::files_in("content/figures", ".md");
    paths.iter().map(|path| format!("figures/{}", path.file_name().unwrap().display())).collect()
}

/// Returns the files of all listed playgrounds, and then those of all figures.
pub fn playground_and_figure_files() -> Vec<String> {
    let listed = windtunnel_lesson::playground::ALL.map(|it| it.file.to_owned());
    listed.into_iter().chain(figure_files()).collect()
}

/// Opens a playground with reduced motion, so that an action goes straight to its outcome.
pub fn open_still_playground(name: &str) -> Player {
    let mut player = open_paused(&format!("playgrounds/{name}.md"));
    player.dispatch(PlayerCommand::SetReducedMotion(true));
    player
}

/// Opens *The whole picture* with all streams in view.
pub fn open_whole_picture() -> Player {
    let mut player = open_playground("whole-picture");
    show_all_flows(&mut player);
    player
}

/// Opens *The whole picture* with all streams in view, and starts its shops and desks at the same instant.
pub fn open_busy_whole_picture() -> Player {
    let mut player = open_whole_picture();
    open_all_shops(&mut player);
    player
}

/// Returns the world of *The whole picture*, with its shops and desks just started.
pub fn busy_whole_picture() -> World {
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
pub fn open_listed_playgrounds() -> impl Iterator<Item = (&'static str, Player)> {
    windtunnel_lesson::playground::ALL.into_iter().map(|published| {
        let mut player = open_paused(published.file);
        show_all_flows(&mut player);
        (published.file, player)
    })
}

/// Returns the world in which a playground begins.
pub fn playground_world(name: &str) -> World {
    World::new(initial_topology(&format!("playgrounds/{name}.md"))).unwrap()
}

/// Returns the topology with which the playground in this file begins. The lines of its setup are slow, so
/// they are typed only once. The world itself is not kept: its clones would share one meter between tests.
fn initial_topology(file: &str) -> Topology {
    static TOPOLOGIES: Mutex<BTreeMap<String, Arc<OnceLock<Topology>>>> =
        Mutex::new(BTreeMap::new());
    let cached = Arc::clone(TOPOLOGIES.lock().unwrap().entry(file.to_owned()).or_default());
    cached.get_or_init(|| read_lesson(file).initial_world().unwrap().topology().clone()).clone()
}

/// Opens the playground in this file, without starting its clock. A link brings its own world, which saves
/// typing the setup again.
fn open_paused(file: &str) -> Player {
    let start = SavedRun::up_to(&initial_topology(file), &[], RecordedMoment::untimed(0));
    Player::open(SessionSource::Lesson(read_lesson(file), LessonStart::Link(start))).unwrap()
}

/// Opens a lesson at its first step, or a playground with its clock paused.
pub fn open_lesson(lesson: &Arc<Lesson>) -> Player {
    Player::for_lesson(Arc::clone(lesson)).unwrap()
}

/// Opens a share link.
pub fn open_link(link: SavedRun) -> Player {
    Player::open(SessionSource::Link(link)).unwrap()
}

/// Parses a lesson, talk or playground of the repository.
pub fn read_lesson(file: &str) -> Arc<Lesson> {
    Arc::new(Lesson::parse(file, &windtunnel_testing::read_content(file)).unwrap())
}

/// Parses the text of a lesson, talk or playground.
pub fn parse_lesson(text: &str) -> Arc<Lesson> {
    Arc::new(Lesson::parse("test.md", text).unwrap())
}

/// Moves the slider *Show* of *The whole picture* to *All*. Other playgrounds ignore this choice.
fn show_all_flows(player: &mut Player) {
    choose(player, "flow", "All");
}

/// Starts the shops and desks of *The whole picture*.
pub fn open_all_shops(player: &mut Player) {
    for input in opening_of_all_shops() {
        player.apply(input);
    }
}

/// Returns a size times the variable `SCALE`, which makes a run longer for a profile.
pub fn scaled(size: u64) -> u64 {
    size * std::env::var("SCALE").map_or(1, |scale| scale.parse().unwrap())
}

/// Returns *The whole picture*, some time after its shops have opened.
pub fn lecture() -> Player {
    let mut player = open_busy_whole_picture();
    player.wait(scaled(20));
    player
}
