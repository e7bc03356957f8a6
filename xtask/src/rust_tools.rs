//! The pinned tools that are written in Rust. Compiling one takes minutes, so a ready-made one comes first.

use std::path::Path;

use anyhow::{Result, ensure};
use xshell::{Cmd, Shell, cmd};

use crate::tools::{self, prepend_to_path};
use crate::util::has_version;

/// A program from crates.io.
pub(crate) struct RustTool {
    package: &'static str,
    program: &'static str,
    version: &'static str,
    is_on_conda_forge: bool,
    /// The dependencies in which it spends its time. Optimising the others would only delay the first start.
    hot_crates: &'static [&'static str],
    /// The time to compile it on two cores.
    minutes: u32,
}

pub(crate) const TRUNK: RustTool = RustTool {
    package: "trunk",
    program: "trunk",
    version: "0.21.14",
    is_on_conda_forge: true,
    hot_crates: &["seahash"],
    minutes: 4,
};

pub(crate) const WASM_BINDGEN: RustTool = RustTool {
    package: "wasm-bindgen-cli",
    program: "wasm-bindgen",
    version: "0.2.130",
    is_on_conda_forge: false,
    hot_crates: &[
        "walrus",
        "wasmparser",
        "wasm-encoder",
        "rustc-demangle",
        "wasm-bindgen-cli-support",
    ],
    minutes: 2,
};

pub(crate) const WASM_TEST_RUNNER: RustTool =
    RustTool { program: "wasm-bindgen-test-runner", ..WASM_BINDGEN };

impl RustTool {
    /// Puts the program on the shell's PATH. Unless it is there already, it is downloaded or, failing that,
    /// compiled into `target/tools`.
    pub(crate) fn install(&self, sh: &Shell) -> Result<()> {
        let is_installed = || has_version(sh, self.program, self.version);
        if is_installed() {
            return Ok(());
        }
        let folder = tools::folder().join(self.program);
        prepend_to_path(sh, &folder.join("bin"))?;
        if is_installed() {
            return Ok(());
        }
        for download in self.downloads(sh, &folder) {
            // Conda refuses a folder that another installer has used.
            sh.remove_path(&folder)?;
            // A downloaded program may not run here, for example with an older C library.
            if download.run().is_ok() && is_installed() {
                return Ok(());
            }
        }
        self.compile(sh, &folder)?;
        ensure!(is_installed(), "{} was compiled, but does not run", self.program);
        Ok(())
    }

    /// Returns the commands with which this machine can download the program.
    fn downloads<'a>(&self, sh: &'a Shell, folder: &Path) -> Vec<Cmd<'a>> {
        let Self { package, version, .. } = self;
        let mut commands = Vec::new();
        if which::which("cargo-binstall").is_ok() {
            let binstall = cmd!(sh, "cargo binstall {package}@{version} --root {folder}");
            commands.push(binstall.args(["--no-confirm", "--disable-strategies=compile"]));
        }
        if self.is_on_conda_forge
            && let Ok(conda) = which::which("micromamba").or_else(|_| which::which("conda"))
        {
            let create = cmd!(sh, "{conda} create {package}={version} --prefix {folder}");
            commands.push(create.args([
                "--yes",
                "--quiet",
                "--override-channels",
                "--channel=conda-forge",
            ]));
        }
        commands
    }

    fn compile(&self, sh: &Shell, folder: &Path) -> Result<()> {
        let Self { package, program, version, minutes, .. } = self;
        println!(
            "Compiling {program} {version}: only once, and about {minutes} minutes on two cores"
        );
        let off = ["debug", "debug-assertions", "overflow-checks", "incremental"];
        let off = off.iter().map(|setting| format!("--config=profile.dev.{setting}=false"));
        let optimised = self
            .hot_crates
            .iter()
            .map(|name| format!("--config=profile.dev.package.{name}.opt-level=2"));
        let profile: Vec<String> = off.chain(optimised).collect();
        // The default features are for downloads.
        let install = || {
            cmd!(sh, "cargo install {package}@{version} --bin {program} --root {folder}")
                .args(["--debug", "--force", "--no-default-features"])
                .args(&profile)
        };
        if install().arg("--locked").run().is_err() {
            // A mirror of the registry may lack one of the locked versions.
            println!("Trying again with other compatible versions of its dependencies");
            install().run()?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::util::root;

    /// npm installs it, and Trunk checks it.
    const WASM_OPT: &str = "132";

    /// If they disagree, Trunk ignores the tools that it is given and tries to download others.
    #[test]
    fn all_files_pin_the_same_versions() {
        let trunk = TRUNK.version;
        let bindgen = WASM_BINDGEN.version;
        for (file, pin) in [
            ("Trunk.toml", format!("trunk-version = \">={trunk}\"")),
            ("Trunk.toml", format!("wasm_bindgen = \"{bindgen}\"")),
            ("Trunk.toml", format!("wasm_opt = \"version_{WASM_OPT}\"")),
            ("Cargo.lock", format!("name = \"wasm-bindgen\"\nversion = \"{bindgen}\"")),
            ("package.json", format!("\"binaryen\": \"{WASM_OPT}.")),
        ] {
            let text = std::fs::read_to_string(root().join(file)).unwrap();
            assert!(text.contains(&pin), "{file} lacks {pin}");
        }
    }
}
