//! Opens the playgrounds, figures and lessons of the repository, and the test worlds.

use std::collections::BTreeMap;
use std::sync::{Mutex, OnceLock};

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
    read_set_up_playground(&format!("playgrounds/{name}.md")).initial_world().unwrap()
}

/// Reads a playground whose setup is already a part of its topology. The lines of a setup are slow, so they
/// are typed only once. The world itself is not kept: its clones would share one meter between tests.
fn read_set_up_playground(file: &str) -> Arc<Lesson> {
    static PLAYGROUNDS: Mutex<BTreeMap<String, Arc<OnceLock<Arc<Lesson>>>>> =
        Mutex::new(BTreeMap::new());
    let cached = Arc::clone(PLAYGROUNDS.lock().unwrap().entry(file.to_owned()).or_default());
    let set_up = || {
        let playground = Arc::unwrap_or_clone(read_lesson(file));
        let topology = playground.initial_world().unwrap().topology().clone();
        Arc::new(Lesson { topology, setup: Vec::new(), ..playground })
    };
    Arc::clone(cached.get_or_init(set_up))
}

/// Opens the playground in this file, without starting its clock.
fn open_paused(file: &str) -> Player {
    open_lesson(&read_set_up_playground(file))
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
