//! Turns the design of a world into files: for real servers, and as a playground for the editor.
//!
//! A design is the topology with its streams and durable consumers. Messages and faults are not part of it.
//!
//! * `names`: unique names for files and servers.
//! * `assets`: the streams and consumers, in an order in which they can be created.
//! * `servers`: the servers with their ports, and `server_config`: the configuration file of each.
//! * `setup`: the script that creates the assets, on real servers and in the console.
//! * `front_matter`: a topology in the format of lessons, and `playground`: a design as such a file.
//!
//! The test step `export` starts these files on real servers.

mod assets;
mod front_matter;
mod names;
mod playground;
mod server_config;
mod servers;
mod setup;

use windtunnel_engine::client::user_program::Language;
use windtunnel_engine::world::World;

pub use front_matter::{app_definition, starting_world};
use names::UniqueNames;
pub use playground::playground;
pub use servers::{DEFAULT_PORT, client_url};

/// A file of an export.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExportFile {
    /// Its path. The last part is unique too, because the console has no folders.
    pub path: String,
    /// Its content.
    pub text: String,
}

/// A program that the user has written.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OwnProgram {
    /// The name from which that of its file is made.
    pub name: String,
    /// The language of `code`.
    pub language: Language,
    /// Its source text.
    pub code: String,
}

/// Returns the files of a world's design, the README first. `first_port` is the client port of the first
/// server; all other ports follow from it. `drafts` is code that may not have run in the world.
pub fn files(world: &World, drafts: &[OwnProgram], first_port: u16) -> Vec<ExportFile> {
    let file = |path: &str, text: String| ExportFile { path: path.to_owned(), text };
    let servers = servers::all(world, first_port);
    let assets = assets::all(world);
    let addresses = world.topology().clusters.iter().map(|cluster| {
        let url = client_url(world, &cluster.name, first_port);
        format!("| `{}` | `{url}` |\n", cluster.name)
    });
    let readme = include_str!("readme.txt")
        .replace("$ADDRESSES\n", &addresses.collect::<String>())
        .replace("$FIRST_PORT", &first_port.to_string());
    let mut files = vec![
        file("README.md", readme),
        file("servers.sh", include_str!("servers.sh").to_owned()),
        file("setup.sh", setup::script(world, &assets, first_port)),
    ];
    for server in &servers {
        let text = server_config::text(server, &servers, world.topology());
        files.push(file(&format!("servers/{}.conf", server.name), text));
    }
    files.extend(assets.iter().map(|asset| file(&asset.path, asset.json.clone())));
    let mut names = UniqueNames::default();
    for OwnProgram { name, language, code } in programs(world, drafts) {
        let extension = match language {
            Language::Python => "py",
            Language::JavaScript => "mjs",
        };
        files.push(file(&format!("programs/{}.{extension}", names.take(&name)), code));
    }
    files.push(file("playground.md", playground(world)));
    files
}

/// Returns each different piece of code once: the drafts, then the fragments that programs have run.
fn programs(world: &World, drafts: &[OwnProgram]) -> Vec<OwnProgram> {
    let mut all = drafts.to_vec();
    for (process, _, program) in world.programs() {
        all.extend(program.fragments().iter().map(|fragment| OwnProgram {
            name: world.name(process).to_owned(),
            language: program.language(),
            code: fragment.code.to_string(),
        }));
    }
    let mut seen = std::collections::BTreeSet::new();
    all.retain(|program| !program.code.trim().is_empty() && seen.insert(program.code.clone()));
    all
}
