//! The steps of `cargo xtask test`. Within a lane, quick ones that fail often come first. A step stops at
//! its first failure, so that its output ends with the reason.

use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};
use clap::builder::{PossibleValue, PossibleValuesParser};
use xshell::{Shell, cmd};

use crate::requirements;
use crate::requirements::Requirement::{
    self, Browser, Firefox, Linters, MkDocs, Node, Python, WasmTarget, WebKit,
};
use crate::util::{build_binary, cargo, files_ending_in, is_full, playwright, root};
use crate::{clients, conformance, page, samples, tools};

/// The name of the step whose result the rest of its lane needs.
pub(crate) const BUILD_PAGE: &str = "page";

/// The steps of a lane run one after the other, and the lanes in parallel: while one waits for a server or a
/// browser, another compiles.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Lane {
    /// The engine, compiled for this machine.
    Engine,
    /// The page. The step [`BUILD_PAGE`] builds it, and the others test it.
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
    /// Returns why it cannot run on an operating system, whatever is installed there.
    pub(crate) fn why_unavailable(&self, os: &str) -> Option<&'static str> {
        self.requires.iter().find_map(|requirement| requirement.why_unavailable(os))
    }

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
            cmd!(sh, "cargo fmt --all --check").run()?;
            Ok(cmd!(sh, "cargo fmt --check --manifest-path tests/clients/rust/Cargo.toml").run()?)
        },
    },
    Step {
        name: "lint-scripts",
        about: "Biome, TypeScript and Ruff accept all JavaScript, CSS and Python",
        lane: Lane::Engine,
        requires: &[Node, Python],
        run: lint_scripts,
    },
    Step {
        name: "native",
        about: "plain `cargo test` passes",
        lane: Lane::Engine,
        requires: &[],
        run: |sh| Ok(cargo(sh, "test").arg("--quiet").run()?),
    },
    Step {
        name: "lint-rust",
        about: "Clippy accepts all Rust code",
        lane: Lane::Engine,
        requires: &[Linters],
        run: |sh| Ok(cargo(sh, "clippy").args(["--all-targets", "--", "-D", "warnings"]).run()?),
    },
    Step {
        name: "doc",
        about: "`cargo doc` has no warnings",
        lane: Lane::Engine,
        requires: &[],
        run: |sh| Ok(cargo(sh, "doc").arg("--no-deps").env("RUSTDOCFLAGS", "-D warnings").run()?),
    },
    Step {
        name: "bridge-conformance",
        about: "the recorded cases hold for the bridge",
        lane: Lane::Servers,
        requires: &[Python],
        run: conformance::bridge,
    },
    Step {
        name: "versus",
        about: "in twenty random histories the engine answers as the real nats-server does",
        lane: Lane::Servers,
        requires: &[Python],
        run: |sh| {
            let python = tools::python(sh)?;
            cmd!(sh, "{python} -m unittest discover tests/conformance").run()?;
            conformance::versus(sh, &conformance::fixed_histories())
        },
    },
    Step {
        name: "clients-python",
        about: "nats-py does the same on the bridge and on the real nats-server",
        lane: Lane::Servers,
        requires: &[Python],
        run: clients::python,
    },
    Step {
        name: "clients-node",
        about: "nats.js does the same on the bridge and on the real nats-server",
        lane: Lane::Servers,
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
        name: BUILD_PAGE,
        about: "Trunk builds the page; with --full, for publishing",
        lane: Lane::Page,
        requires: &[WasmTarget, Node],
        run: |sh| if is_full(sh) { page::build(sh) } else { page::build_for_tests(sh) },
    },
    Step {
        name: "end-to-end",
        about: "the built page works in Chromium and Firefox: alone, in course pages and as SCORM",
        lane: Lane::Page,
        requires: &[Node, Browser, Firefox, MkDocs],
        run: end_to_end,
    },
    Step {
        name: "webkit",
        about: "lessons, links, embeds, SCORM and programs work in WebKitGTK",
        lane: Lane::Page,
        requires: &[Node, Python, Browser, WebKit],
        run: webkit,
    },
];

/// The steps that `--full` adds.
const FULL_STEPS: &[Step] = &[Step {
    name: "conformance",
    about: "the recorded cases still hold for the real nats-server",
    lane: Lane::Servers,
    requires: &[Python],
    run: conformance::real_server,
}];

fn all_steps() -> impl Iterator<Item = &'static Step> {
    STEPS.iter().chain(FULL_STEPS)
}

/// Returns the parser for the names of steps and groups.
pub(crate) fn names() -> PossibleValuesParser {
    let steps = all_steps().map(|step| PossibleValue::new(step.name).help(step.about));
    let groups = all_steps().map(|step| PossibleValue::new(step.group()).hide(true));
    PossibleValuesParser::new(steps.chain(groups))
}

/// Returns the steps with these names or in these groups. Without a name, it returns those of a whole run.
pub(crate) fn select(names: &[String], is_full: bool) -> Vec<&'static Step> {
    let is_named =
        |step: &&Step| names.iter().any(|name| name == step.name || name == step.group());
    match names {
        [] if is_full => all_steps().collect(),
        [] => STEPS.iter().collect(),
        _ => all_steps().filter(is_named).collect(),
    }
}

/// Runs the tests for daily work.
pub(crate) fn quick(sh: &Shell) -> Result<()> {
    let targets = ["--lib", "--test=tidy", "--test=determinism", "--test=conformance"];
    Ok(cargo(sh, "test").arg("--quiet").args(targets).run()?)
}

fn lint_scripts(sh: &Shell) -> Result<()> {
    let npm = tools::npm()?;
    let ruff = tools::ruff(sh)?;
    cmd!(sh, "{npm} run lint").run()?;
    cmd!(sh, "{ruff} check").run()?;
    Ok(cmd!(sh, "{ruff} format --check").run()?)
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

/// Returns the folder of the site that the step [`BUILD_PAGE`] has built.
fn built_site(sh: &Shell) -> Result<PathBuf> {
    let site = root().join(if is_full(sh) { "dist" } else { page::TEST_SITE });
    ensure!(site.join("index.html").exists(), "there is no page; the step `page` makes it");
    Ok(site)
}

fn end_to_end(sh: &Shell) -> Result<()> {
    playwright(sh, "page")
        .env("DIST", built_site(sh)?)
        .env("CHROMIUM", requirements::browser()?)
        .env("FIREFOX", requirements::firefox()?)
        .env("PYTHON", tools::python(sh)?)
        .env("PYTHONPATH", tools::mkdocs(sh)?)
        .run()?;
    Ok(())
}

fn webkit(sh: &Shell) -> Result<()> {
    playwright(sh, "webkit")
        .env("DIST", built_site(sh)?)
        .env("CHROMIUM", requirements::browser()?)
        .env("WEBKIT_DRIVER", requirements::webkit_driver()?)
        .env("PYTHON", tools::python(sh)?)
        .run()?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn selected(name: &str) -> Vec<&'static str> {
        select(&[name.to_owned()], false).iter().map(|step| step.name).collect()
    }

    #[test]
    fn a_name_selects_one_step_or_a_group() {
        assert_eq!(selected("clients"), ["clients-python", "clients-node", "clients-rust"]);
        for step in all_steps() {
            assert_eq!(selected(step.name), [step.name]);
        }
    }
}
