//! Writes `embed.js`, the script of the element `<wind-tunnel>`.
//!
//! Trunk copies scripts but does not bundle them, and npm's esbuild would make `cargo xtask serve` need Node.

use std::path::Path;

use anyhow::Result;
use xshell::Shell;

/// The modules in `src/js` that make up the script `embed.js`, each after those that it imports.
const ELEMENT_MODULES: [&str; 6] = [
    "embed-address.js",
    "embed-page.js",
    "embed-image.js",
    "embed-source.js",
    "embed-tick.js",
    "embed.js",
];

/// Joins the modules of the element into one file, which a page can load as a classic script or as a module.
/// Each import must be on one line.
pub(super) fn join_element(sh: &Shell, folder: &Path) -> Result<()> {
    let mut script = String::new();
    for name in ELEMENT_MODULES {
        let module = sh.read_file(Path::new("src/js").join(name))?;
        for line in module.lines().filter(|line| !line.starts_with("import ")) {
            script += line.strip_prefix("export ").unwrap_or(line);
            script.push('\n');
        }
    }
    Ok(sh.write_file(folder.join("embed.js"), format!("(() => {{\n{script}}})();\n"))?)
}
