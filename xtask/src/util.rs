//! Paths and small helpers that several tasks share.

use std::env::consts::EXE_SUFFIX;
use std::path::{Path, PathBuf};
use std::time::Instant;

use anyhow::{Context, Result, ensure};
use xshell::{Cmd, Shell, cmd};

/// The unoptimised Cargo profile, for the programs that `cargo xtask serve` needs.
pub(crate) const DEV_PROFILE: &str = "dev";
/// The Cargo profile of the tests, and of the programs that they start.
pub(crate) const TEST_PROFILE: &str = "test";
/// The Cargo profile of the benchmarks.
pub(crate) const BENCH_PROFILE: &str = "bench";

/// Returns the root of the repository.
pub(crate) fn root() -> &'static Path {
    let xtask = Path::new(env!("CARGO_MANIFEST_DIR"));
    xtask.parent().unwrap_or(xtask)
}

/// Returns the path of a program in a folder.
pub(crate) fn executable(folder: &Path, name: &str) -> PathBuf {
    folder.join(format!("{name}{EXE_SUFFIX}"))
}

/// Returns a Cargo command for the whole workspace. Tasks choose targets and not packages, because another
/// choice of packages gives dependencies other features, and everything is compiled again.
pub(crate) fn cargo<'a>(sh: &'a Shell, subcommand: &str) -> Cmd<'a> {
    let features = is_full(sh).then_some("--all-features");
    cmd!(sh, "cargo {subcommand} --locked {features...}")
}

/// Builds a program of the workspace and returns its path. With the profile `test` or `bench` it reuses the
/// crates that the tests or the benchmarks have compiled.
pub(crate) fn build_binary(sh: &Shell, name: &str, profile: &str) -> Result<PathBuf> {
    cargo(sh, "build").args(["--profile", profile, "--bin", name]).run()?;
    Ok(executable(
        &target(sh).join(if profile == BENCH_PROFILE { "release" } else { "debug" }),
        name,
    ))
}

/// Runs a phase of a build, and prints its name before and its duration after it.
pub(crate) fn phase<T>(name: &str, run: impl FnOnce() -> Result<T>) -> Result<T> {
    println!("... {name}");
    let start = Instant::now();
    let result = run();
    let outcome = if result.is_ok() { "done" } else { "failed" };
    println!("... {name}: {outcome} after {} s", start.elapsed().as_secs());
    result
}

/// Returns whether the tests run with `--full`. The flag is passed in `$FULL`, so that tests in any language
/// can read it.
pub(crate) fn is_full(sh: &Shell) -> bool {
    sh.var("FULL").is_ok_and(|value| value == "1")
}

/// Returns the command that runs a project of `tests/playwright.config.js`.
pub(crate) fn playwright<'a>(sh: &'a Shell, project: &str) -> Cmd<'a> {
    let filter = (!is_full(sh)).then_some("--grep-invert=@full");
    cmd!(
        sh,
        "node node_modules/@playwright/test/cli.js test -c tests --project={project} {filter...}"
    )
}

/// Returns the folder in which Cargo keeps what it downloads.
pub(crate) fn cargo_home() -> Result<PathBuf> {
    let usual = || Some(std::env::home_dir()?.join(".cargo"));
    std::env::var_os("CARGO_HOME")
        .map(PathBuf::from)
        .or_else(usual)
        .context("there is no home folder")
}

/// Returns the folder in which Cargo builds.
pub(crate) fn target(sh: &Shell) -> PathBuf {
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

/// Returns whether a program runs and has this version.
pub(crate) fn has_version(sh: &Shell, program: impl AsRef<Path>, version: &str) -> bool {
    probe(sh.cmd(program).arg("--version"))
        .is_some_and(|output| output.split_whitespace().any(|word| word == version))
}
