//! The steps of `cargo xtask test`. Within a lane, quick ones that fail often come first.

use std::env;
use std::path::Path;

use anyhow::{Result, ensure};
use clap::builder::{PossibleValue, PossibleValuesParser};
use xshell::{Shell, cmd};

use crate::requirements;
use crate::requirements::Requirement::{
    self, Browser, Firefox, Linters, MkDocs, Node, Python, WasmTarget,
};
use crate::util::{all, build_binary, cargo, files_ending_in};
use crate::{clients, conformance, page, samples, tools};

/// The steps of a lane run one after the other, and the lanes in parallel: while one waits for a server or a
/// browser, another compiles.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Lane {
    /// The engine, compiled for this machine.
    Engine,
    /// The page. Each step uses the result of the one before it.
    Page,
    /// Steps that mostly wait for real servers.
    Servers,
}

/// A step of the tests.
pub(crate) struct Step {
    /// The name for `--only`. The part before a `-` names its group.
    pub(crate) name: &'static str,
    /// The statement that the step checks.
    pub(crate) about: &'static str,
    pub(crate) lane: Lane,
    pub(crate) requires: &'static [Requirement],
    pub(crate) run: fn(&Shell) -> Result<()>,
}

impl Step {
    fn group(&self) -> &'static str {
        self.name.split_once('-').map_or(self.name, |(group, _)| group)
    }
}

const STEPS: &[Step] = &[
    Step {
        name: "format",
        about: "all Rust code is formatted",
        lane: Lane::Engine,
        requires: &[Linters],
        run: |sh| {
            all([
                cmd!(sh, "cargo fmt --all --check").run(),
                cmd!(sh, "cargo fmt --check --manifest-path tests/clients/rust/Cargo.toml").run(),
            ])
        },
    },
    Step {
        name: "lint",
        about: "Clippy accepts all code, that of the page too",
        lane: Lane::Engine,
        requires: &[Linters],
        run: |sh| {
            Ok(cmd!(
                sh,
                "cargo clippy --locked --all-features --workspace --all-targets -- -D warnings"
            )
            .run()?)
        },
    },
    Step {
        name: "native",
        about: "all that plain `cargo test` runs, and the tests of the bridge",
        lane: Lane::Engine,
        requires: &[],
        run: native,
    },
    Step {
        name: "xtask",
        about: "the unit tests of xtask pass",
        lane: Lane::Engine,
        requires: &[],
        // With the profile of `cargo xtask`, whose dependencies are compiled already.
        run: |sh| Ok(cmd!(sh, "cargo test --locked --profile dev --package xtask").run()?),
    },
    Step {
        name: "bridge-conformance",
        about: "the recorded cases hold for the bridge",
        lane: Lane::Engine,
        requires: &[Python],
        run: conformance::bridge,
    },
    Step {
        name: "versus",
        about: "in twenty random histories the engine answers as the real nats-server does",
        lane: Lane::Engine,
        requires: &[Python],
        run: |sh| {
            let python = tools::python(sh)?;
            all([
                cmd!(sh, "{python} -m unittest discover tests/conformance")
                    .run()
                    .map_err(Into::into),
                conformance::versus(sh, &conformance::fixed_histories()),
            ])
        },
    },
    Step {
        name: "clients-python",
        about: "nats-py does the same on the bridge and on the real nats-server",
        lane: Lane::Engine,
        requires: &[Python],
        run: clients::python,
    },
    Step {
        name: "clients-node",
        about: "nats.js does the same on the bridge and on the real nats-server",
        lane: Lane::Engine,
        requires: &[Python, Node],
        run: clients::node,
    },
    Step {
        name: "programs",
        about: "Python and JavaScript programs run against the engine, in virtual time",
        lane: Lane::Engine,
        requires: &[Python, Node],
        run: programs,
    },
    Step {
        name: "conformance",
        about: "the recorded cases still hold for the real nats-server",
        lane: Lane::Servers,
        requires: &[Python],
        run: conformance::real_server,
    },
    Step {
        name: "lessons",
        about: "the code that lessons show does what they say on the real nats-server",
        lane: Lane::Servers,
        requires: &[Python, Node, Browser],
        run: samples::check,
    },
    Step {
        name: "clients-rust",
        about: "async-nats does the same on the bridge and on the real nats-server",
        lane: Lane::Servers,
        requires: &[Python],
        run: clients::rust,
    },
    Step {
        name: "page",
        about: "Trunk builds the page for publishing",
        lane: Lane::Page,
        requires: &[WasmTarget, Node],
        run: page::build,
    },
    Step {
        name: "end-to-end",
        about: "the built page works in Chromium and Firefox: alone, in course pages and as SCORM",
        lane: Lane::Page,
        requires: &[Node, Browser, Firefox, MkDocs],
        run: end_to_end,
    },
];

/// Returns the parser for the names of steps and groups.
pub(crate) fn names() -> PossibleValuesParser {
    let steps = STEPS.iter().map(|step| PossibleValue::new(step.name).help(step.about));
    let groups = STEPS.iter().map(|step| PossibleValue::new(step.group()).hide(true));
    PossibleValuesParser::new(steps.chain(groups))
}

/// Returns the steps with these names or in these groups; all of them if there is no name.
pub(crate) fn select(names: &[String]) -> Vec<&'static Step> {
    let is_named = |step: &Step| names.iter().any(|name| name == step.name || name == step.group());
    STEPS.iter().filter(|step| names.is_empty() || is_named(step)).collect()
}

/// Runs the tests for daily work, compiled without optimisation.
pub(crate) fn quick(sh: &Shell) -> Result<()> {
    cmd!(
        sh,
        "cargo test --locked --no-default-features --quiet --no-fail-fast --profile dev --lib"
    )
    .args(["--test=tidy", "--test=determinism", "--test=conformance"])
    .run()?;
    Ok(())
}

/// Runs all that plain `cargo test` runs, and the tests of the bridge, with two builds of the library. The
/// unit tests have the default features, and are so short that optimising would cost more time than it saves.
/// The other tests do not use the page, and share their optimised build with the steps that need a program.
fn native(sh: &Shell) -> Result<()> {
    let optimised = || cargo(sh, "test").arg("--no-fail-fast");
    all([
        cmd!(sh, "cargo test --locked --profile dev --lib").run(),
        optimised().args(["--test", "*", "--bin", "bridge", "--bin", "site", "--examples"]).run(),
        optimised().arg("--doc").run(),
    ])
}

/// Runs the runtimes under Node. The tests find the engine, `tests/programs/program.rs`, in `$PROGRAM`.
fn programs(sh: &Shell) -> Result<()> {
    let engine = build_binary(sh, "program", "test")?;
    let tests = files_ending_in(sh, Path::new("tests/programs"), ".test.mjs")?;
    cmd!(sh, "node --test --test-reporter=spec --test-concurrency=1 {tests...}")
        .env("PROGRAM", engine)
        .run()?;
    Ok(())
}

fn end_to_end(sh: &Shell) -> Result<()> {
    ensure!(sh.path_exists("dist/index.html"), "there is no page; `cargo xtask build` makes it");
    let tests = files_ending_in(sh, Path::new("tests/e2e"), ".test.mjs")?;
    cmd!(sh, "node --test --test-reporter=spec --test-concurrency=3 {tests...}")
        .env("CHROMIUM", requirements::browser()?)
        .env("FIREFOX", requirements::firefox()?)
        .env("PYTHON", tools::python(sh)?)
        .env("PYTHONPATH", tools::mkdocs(sh)?)
        .env("XTASK", env::current_exe()?)
        .run()?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn selected(name: &str) -> Vec<&'static str> {
        select(&[name.to_owned()]).iter().map(|step| step.name).collect()
    }

    #[test]
    fn a_name_selects_one_step_or_a_group() {
        assert_eq!(selected("clients"), ["clients-python", "clients-node", "clients-rust"]);
        for step in STEPS {
            assert_eq!(selected(step.name), [step.name]);
        }
    }
}
