//! Paths and small helpers that several tasks share.

use std::env::consts::EXE_SUFFIX;
use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};
use xshell::{Cmd, Shell, cmd};

/// Returns the root of the repository.
pub(crate) fn root() -> &'static Path {
    let xtask = Path::new(env!("CARGO_MANIFEST_DIR"));
    xtask.parent().unwrap_or(xtask)
}

/// Returns the path of a program in a folder.
pub(crate) fn executable(folder: &Path, name: &str) -> PathBuf {
    folder.join(format!("{name}{EXE_SUFFIX}"))
}

/// Returns a cargo command for the engine and its programs, without the page. Tasks share these features so
/// that they share one build of the library.
pub(crate) fn cargo<'a>(sh: &'a Shell, subcommand: &str) -> Cmd<'a> {
    cmd!(sh, "cargo {subcommand} --locked")
}

/// Builds a program of `src/bin` and returns its path. With the profile `test` or `bench` it reuses the
/// engine that the tests or the benchmarks have compiled.
pub(crate) fn build_binary(sh: &Shell, name: &str, profile: &str) -> Result<PathBuf> {
    // With an example, the dependencies get the features of the tests; else the engine compiles twice.
    cargo(sh, "build").args(["--profile", profile, "--bin", name, "--example", "console"]).run()?;
    Ok(executable(&target(sh).join(if profile == "bench" { "release" } else { "debug" }), name))
}

/// Returns the folder in which Cargo builds.
fn target(sh: &Shell) -> PathBuf {
    root().join(sh.var_os("CARGO_TARGET_DIR").unwrap_or_else(|| "target".into()))
}

/// Returns the files in a folder whose names end in `suffix`, sorted.
pub(crate) fn files_ending_in(sh: &Shell, folder: &Path, suffix: &str) -> Result<Vec<PathBuf>> {
    let mut files = sh.read_dir(folder)?;
    files.retain(|file| file.to_string_lossy().ends_with(suffix));
    ensure!(!files.is_empty(), "{} has no file *{suffix}", folder.display());
    Ok(files)
}

/// Returns the output of a command, or `None` if the program is missing or fails.
pub(crate) fn probe(command: Cmd<'_>) -> Option<String> {
    command.quiet().ignore_stderr().read().ok()
}

/// Combines the results of checks that have all run, so that one failure does not hide another.
pub(crate) fn all<E: Into<anyhow::Error>>(
    results: impl IntoIterator<Item = Result<(), E>>,
) -> Result<()> {
    let errors = results.into_iter().filter_map(Result::err);
    let errors: Vec<String> = errors.map(|error| format!("{:#}", error.into())).collect();
    ensure!(errors.is_empty(), errors.join("\n"));
    Ok(())
}
