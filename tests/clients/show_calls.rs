//! Reads a JSON list of calls, and writes the code that the page shows for each, by language. A call that the
//! engine refuses has only the console's line. `python/hostile.py` runs the code.

use std::collections::BTreeMap;
use std::error::Error;
use std::io::{stdin, stdout};

use windtunnel_console::command_for;
use windtunnel_engine::client::Call;
use windtunnel_engine::world::{Input, World};
use windtunnel_samples::{Language, latest_of};
use windtunnel_testing::worlds;

const CLIENT: &str = "cli";

fn main() -> Result<(), Box<dyn Error>> {
    let calls: Vec<Call> = serde_json::from_reader(stdin().lock())?;
    let start = World::new(worlds::one_order())?;
    let client = start.process(CLIENT).ok_or("the world has no console")?;
    let mut shown = Vec::new();
    for call in calls {
        let input = Input::Call { client: CLIENT.to_owned(), call };
        let mut texts = BTreeMap::new();
        texts.extend(command_for(&input, &start).map(|line| ("console", line)));
        let mut world = start.clone();
        if world.try_apply_input(&input).is_ok()
            && let Some(code) = latest_of(&world, client)
        {
            texts.extend(Language::ALL.map(|language| (language.name(), code.text(language))));
        }
        shown.push(texts);
    }
    Ok(serde_json::to_writer(stdout().lock(), &shown)?)
}
