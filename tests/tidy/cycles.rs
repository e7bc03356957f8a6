//! Finds modules of a layer that import each other in a cycle: none of them can be read, tested or moved
//! without the others.

use std::collections::{BTreeMap, BTreeSet};

use super::paths::{NamedPath, paths_in};
use super::{ENGINE, File, LAYERS};

/// The modules directly below a layer, each with those of them that it imports.
type Imports = BTreeMap<String, BTreeSet<String>>;

/// The folders outside the engine whose modules are checked.
const OTHER_LAYERS: &[&str] = &[
    "crates/authoring/src/",
    "crates/comparison/src/",
    "crates/console/src/",
    "crates/lesson/src/",
    "crates/lesson/src/check/",
    "crates/lesson/src/format/",
    "crates/lesson/src/play/",
    "crates/panels/src/",
    "crates/player/src/",
    "crates/player/src/player/",
    "crates/player/src/player/dispatch/",
    "crates/player/src/player/lessons/",
    "crates/player/src/player/narration/",
    "crates/player/src/player/playback/",
    "crates/player/src/player/playground/",
    "crates/player/src/player/runner/",
    "crates/player/src/player/saving/",
    "crates/player/src/player/timeline/",
    "crates/player/src/player/view_state/",
    "crates/samples/src/",
    "crates/stage/src/",
    "crates/testing/src/conformance/",
    "src/",
];

/// Returns the modules of each layer that are in a cycle.
pub(crate) fn findings(files: &[File]) -> Vec<String> {
    let of_engine = LAYERS.iter().map(|layer| format!("{ENGINE}{layer}/"));
    let folders = of_engine.chain(OTHER_LAYERS.iter().map(ToString::to_string));
    let findings = folders.flat_map(|folder| {
        let found = in_cycles(&imports(files, &folder)).into_iter();
        found.map(move |module| format!("{folder}{module} is in a cycle of imports"))
    });
    findings.collect()
}

/// Returns the modules that import themselves through others.
fn in_cycles(imports: &Imports) -> BTreeSet<String> {
    let reaches_itself = |module: &&String| {
        let mut seen = BTreeSet::new();
        let mut next: Vec<&String> = imports[*module].iter().collect();
        while let Some(other) = next.pop() {
            if seen.insert(other) {
                next.extend(&imports[other]);
            }
        }
        seen.contains(module)
    };
    imports.keys().filter(reaches_itself).cloned().collect()
}

/// Returns the imports of each module in a layer, without its tests.
fn imports(files: &[File], folder: &str) -> Imports {
    let in_crate = folder.split_terminator('/').skip_while(|part| *part != "src").skip(1);
    let layer: Vec<&str> = std::iter::once("crate").chain(in_crate).collect();
    let sources = files.iter().filter_map(|file| Some((file.path.strip_prefix(folder)?, file)));
    let sources: Vec<(Vec<&str>, Vec<NamedPath>)> = sources
        .filter(|(path, _)| path.ends_with(".rs") && !path.contains("test"))
        .map(|(path, file)| {
            let path = path.trim_end_matches(".rs").trim_end_matches("/mod");
            let named = paths_in(file).into_iter().filter(|named| !named.is_in_tests);
            (path.split('/').collect(), named.collect())
        })
        .collect();
    let is_root = |path: &[&str]| matches!(path, ["mod" | "lib" | "main"]);
    let modules = sources.iter().filter(|(path, _)| !is_root(path));
    let mut imports: Imports =
        modules.map(|(path, _)| (path[0].to_owned(), BTreeSet::new())).collect();
    // An item that the layer itself re-exports belongs to its original module.
    let mut re_exports = BTreeMap::new();
    for (_, paths) in sources.iter().filter(|(path, _)| is_root(path)) {
        for path in paths.iter().filter(|path| path.is_import) {
            if let [module, .., name] = path.segments.as_slice() {
                re_exports.insert(name.clone(), module.clone());
            }
        }
    }
    for (module, paths) in sources.iter().filter(|(path, _)| !is_root(path)) {
        let supers = vec!["super"; module.len()];
        for path in paths {
            let Some([name, ..]) = path.after(&layer).or(path.after(&supers)) else { continue };
            let target = if imports.contains_key(name) { Some(name) } else { re_exports.get(name) };
            if let Some(target) =
                target.filter(|target| **target != module[0] && imports.contains_key(*target))
            {
                let target = target.clone();
                imports.entry(module[0].to_owned()).or_default().insert(target);
            }
        }
    }
    imports
}

#[test]
fn a_cycle_is_noticed_whichever_way_it_is_written() {
    let file = |path: &str, text: &str| File { path: path.to_owned(), text: text.to_owned() };
    let found = |files: &[File]| findings(files).len();
    let one = || file("crates/engine/src/world/one.rs", "use super::two::Two;");
    let two = |text: &str| file("crates/engine/src/world/two/mod.rs", text);
    assert_eq!(found(&[one(), two("use crate::kernel::Time;")]), 0);
    assert_eq!(found(&[one(), two("use crate::world::{Token, one::One};")]), 2);
    assert_eq!(found(&[one(), two("fn f() { super::one::One::new() }")]), 2);
    assert_eq!(
        found(&[one(), two("#[cfg(test)]\nmod tests {\n    use crate::world::one::One;\n}")]),
        0
    );
    let deep = file("crates/engine/src/world/two/deep.rs", "use super::super::one::One;");
    assert_eq!(found(&[one(), two(""), deep]), 2);
    let root = file("crates/engine/src/world/mod.rs", "pub use one::One;");
    assert_eq!(found(&[one(), root, two("use crate::world::One;")]), 2, "passed on by the layer");
    let in_a_crate = [file("src/one.rs", "use crate::two;"), file("src/two.rs", "use crate::one;")];
    assert_eq!(found(&in_a_crate), 2);
}
