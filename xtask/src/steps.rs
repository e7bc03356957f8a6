//! The steps of `cargo xtask test`. Within a lane, quick ones that fail often come first. A step stops at
//! its first failure, so that its output ends with the reason.

use std::path::Path;

use anyhow::{Result, ensure};
use clap::ValueEnum;
use clap::builder::{PossibleValue, PossibleValuesParser};
use xshell::{Cmd, Shell, cmd};

use crate::requirements;
use crate::requirements::Requirement::{
    self, Browser, Firefox, Linters, MkDocs, Node, Python, Unix, WasmTarget, WebKit,
};
use crate::util::{
    TEST_PROFILE, build_binary, cargo, files_ending_in, is_full, playwright, root, target,
};
use crate::{clients, conformance, page, samples, tools};

/// The Markdown that mdformat wraps. Lessons and guides are left alone, because programs read them.
const MAINTAINER_DOCS: &[&str] = &[
    "ARCHITECTURE.md",
    "CONTRIBUTING.md",
    "style/fonts/README.md",
    "tests/backup/README.md",
    "tests/conformance/FORMAT.md",
    "tests/conformance/README.md",
    "tests/transcripts/README.md",
];

/// Parts of the names of the sweeps that only `--full` runs. Each repeats a test of CI with more inputs.
const LONG_SWEEPS: &[&str] =
    &["::large_worlds::", "many_more", "::many_random_", "of_the_other_talks"];

/// The name of the step whose result the rest of its lane needs.
pub(crate) const BUILD_PAGE: &str = "page";

/// The steps of a lane run one after the other, and the lanes in parallel: while one waits for a server or a
/// browser, another compiles.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum Lane {
    /// The engine, compiled for this machine.
    Engine,
    /// The page, which the first step builds and the others test.
    Page,
    /// Steps that mostly wait for real servers, and the scripts' checks, for which this lane has time left.
    Servers,
}

/// A set of steps that one command runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Suite {
    /// `cargo xtask test`: the tests for daily work.
    Main,
    /// `--extended`: the slower checks, which CI runs after the main suite.
    Extended,
    /// `--full`: all steps, before publishing.
    Full,
}

/// A step of the tests.
pub(crate) struct TestStep {
    /// The name for `--only`. The part before a `-` names its group.
    pub(crate) name: &'static str,
    /// The statement that the step checks.
    pub(crate) about: &'static str,
    /// The suite that it belongs to. [`Suite::Full`] also runs the steps of the other suites.
    suite: Suite,
    pub(crate) lane: Lane,
    pub(crate) requires: &'static [Requirement],
    pub(crate) run: fn(&Shell) -> Result<()>,
}

impl TestStep {
    /// Returns why it cannot run on an operating system, whatever is installed there.
    pub(crate) fn why_unavailable(&self, os: &str) -> Option<&'static str> {
        self.requires.iter().find_map(|requirement| requirement.why_unavailable(os))
    }

    fn group(&self) -> &'static str {
        self.name.split_once('-').map_or(self.name, |(group, _)| group)
    }
}

const STEPS: &[TestStep] = &[
    TestStep {
        name: "format",
        about: "all Rust code is formatted",
        suite: Suite::Extended,
        lane: Lane::Engine,
        requires: &[Linters],
        run: |sh| {
            cmd!(sh, "cargo fmt --all --check").run()?;
            Ok(cmd!(sh, "cargo fmt --check --manifest-path tests/clients/rust/Cargo.toml").run()?)
        },
    },
    TestStep {
        name: "lint-scripts",
        about: "Biome, TypeScript, Ruff and mdformat accept scripts, CSS and Markdown",
        suite: Suite::Extended,
        lane: Lane::Servers,
        requires: &[Node, Python],
        run: lint_scripts,
    },
    TestStep {
        name: "native",
        about: "plain `cargo test` passes",
        suite: Suite::Main,
        lane: Lane::Engine,
        requires: &[],
        run: |sh| Ok(cargo(sh, "test").arg("--quiet").run()?),
    },
    TestStep {
        name: "sweeps",
        about: "the native tests pass that try many worlds, lessons or inputs",
        suite: Suite::Extended,
        lane: Lane::Engine,
        requires: &[],
        run: |sh| {
            let skipped = if is_full(sh) { &[] } else { LONG_SWEEPS };
            Ok(cargo(sh, "test")
                .args(["--quiet", "--tests", "--no-fail-fast", "--", "--ignored"])
                .args(skipped.iter().map(|name| format!("--skip={name}")))
                .run()?)
        },
    },
    // After the sweeps, because it holds Cargo's lock, which the servers' lane needs early on.
    TestStep {
        name: "lint-rust",
        about: "Clippy accepts all Rust code",
        suite: Suite::Extended,
        lane: Lane::Engine,
        requires: &[Linters],
        run: lint_rust,
    },
    TestStep {
        name: "doc",
        about: "`cargo doc` has no warnings",
        suite: Suite::Full,
        lane: Lane::Engine,
        requires: &[],
        run: |sh| Ok(cargo(sh, "doc").arg("--no-deps").env("RUSTDOCFLAGS", "-D warnings").run()?),
    },
    TestStep {
        name: "bridge-conformance",
        about: "the recorded cases hold for the bridge",
        suite: Suite::Extended,
        lane: Lane::Servers,
        requires: &[Python, Unix],
        run: conformance::bridge,
    },
    TestStep {
        name: "versus",
        about: "in twenty random histories the engine answers as the real nats-server does",
        suite: Suite::Extended,
        lane: Lane::Servers,
        requires: &[Python, Unix],
        run: |sh| {
            let python = tools::python(sh)?;
            cmd!(sh, "{python} -m unittest discover tests/conformance").run()?;
            conformance::versus(sh, conformance::FIXED_HISTORIES)
        },
    },
    TestStep {
        name: "clients-python",
        about: "nats-py does the same on the bridge and on the real nats-server",
        suite: Suite::Main,
        lane: Lane::Servers,
        requires: &[Python],
        run: clients::python,
    },
    TestStep {
        name: "bridge-process",
        about: "the bridge takes options and signals, and loses races, as the real nats-server does",
        suite: Suite::Main,
        lane: Lane::Servers,
        requires: &[Python, Unix],
        run: clients::process,
    },
    TestStep {
        name: "clients-node",
        about: "nats.js does the same on the bridge and on the real nats-server",
        suite: Suite::Extended,
        lane: Lane::Servers,
        requires: &[Python, Node],
        run: clients::node,
    },
    // Before the long steps of its lane, after which it would wait for Clippy to release Cargo's lock.
    TestStep {
        name: "clients-rust",
        about: "async-nats does the same on the bridge and on the real nats-server",
        suite: Suite::Full,
        lane: Lane::Servers,
        requires: &[Python],
        run: clients::rust,
    },
    TestStep {
        name: "programs",
        about: "Python and JavaScript programs run against the engine, in virtual time",
        suite: Suite::Full,
        lane: Lane::Servers,
        requires: &[Python, Node],
        run: programs,
    },
    TestStep {
        name: "small-stack",
        about: "our native programs run with a stack of 1 MiB, as on Windows",
        suite: Suite::Extended,
        lane: Lane::Servers,
        requires: &[Python, Unix],
        run: small_stack,
    },
    TestStep {
        name: "lessons",
        about: "the code that lessons show does what they say on the real nats-server",
        suite: Suite::Full,
        lane: Lane::Servers,
        requires: &[Python, Node, Browser, Unix],
        run: samples::check,
    },
    TestStep {
        name: "cli",
        about: "the commands that the site shows do the same in the real `nats` CLI",
        suite: Suite::Full,
        lane: Lane::Servers,
        requires: &[Python, Unix],
        run: conformance::real_cli,
    },
    TestStep {
        name: "export",
        about: "exported designs run on real servers, by their own scripts",
        suite: Suite::Full,
        lane: Lane::Servers,
        requires: &[Python, Unix],
        run: exports,
    },
    TestStep {
        name: BUILD_PAGE,
        about: "Trunk builds the page; with --full, for publishing",
        suite: Suite::Main,
        lane: Lane::Page,
        requires: &[WasmTarget, Node],
        run: |sh| if is_full(sh) { page::build(sh) } else { page::build_for_tests(sh) },
    },
    TestStep {
        name: "main-tasks",
        about: "a learner, an author and an instructor can do their main tasks in Chromium",
        suite: Suite::Main,
        lane: Lane::Page,
        requires: &[Node, Python, Browser],
        run: |sh| Ok(site_tests(sh, "main-tasks")?.run()?),
    },
    TestStep {
        name: "end-to-end",
        about: "the rest of the page works in Chromium and Firefox: alone, in course pages and as SCORM",
        suite: Suite::Extended,
        lane: Lane::Page,
        requires: &[Node, Browser, Firefox, MkDocs],
        run: end_to_end,
    },
    TestStep {
        name: "webkit",
        about: "lessons, links, embeds, SCORM and programs work in WebKitGTK",
        suite: Suite::Extended,
        lane: Lane::Page,
        requires: &[Node, Python, Browser, WebKit],
        run: webkit,
    },
    TestStep {
        name: "conformance",
        about: "the recorded cases still hold for the real nats-server",
        suite: Suite::Full,
        lane: Lane::Servers,
        requires: &[Python, Unix],
        run: conformance::real_server,
    },
];

/// Returns the parser for the names of steps and groups.
pub(crate) fn names() -> PossibleValuesParser {
    let steps = STEPS.iter().map(|step| PossibleValue::new(step.name).help(step.about));
    let groups = STEPS.iter().map(|step| PossibleValue::new(step.group()).hide(true));
    PossibleValuesParser::new(steps.chain(groups))
}

/// Returns the steps with these names or in these groups.
pub(crate) fn named(names: &[String]) -> Vec<&'static TestStep> {
    let is_named =
        |step: &&TestStep| names.iter().any(|name| name == step.name || name == step.group());
    STEPS.iter().filter(is_named).collect()
}

impl Suite {
    /// Returns its steps.
    pub(crate) fn steps(self) -> Vec<&'static TestStep> {
        STEPS.iter().filter(|step| self == Self::Full || step.suite == self).collect()
    }
}

fn lint_rust(sh: &Shell) -> Result<()> {
    // This runs once before a pull request, so writing incremental caches would only cost time.
    let clippy = cargo(sh, "clippy").env("CARGO_INCREMENTAL", "0");
    Ok(clippy.args(["--all-targets", "--", "-D", "warnings"]).run()?)
}

fn lint_scripts(sh: &Shell) -> Result<()> {
    let npm = tools::npm()?;
    let ruff = tools::ruff(sh)?;
    cmd!(sh, "{npm} run lint").run()?;
    cmd!(sh, "{ruff} check").run()?;
    cmd!(sh, "{ruff} format --check").run()?;
    let python = tools::python(sh)?;
    let check = cmd!(sh, "{python} -m mdformat --check {MAINTAINER_DOCS...}");
    Ok(check.env("PYTHONPATH", tools::mdformat(sh)?).run()?)
}

/// Runs the runtimes under Node. The tests find the engine, `tests/programs/program.rs`, in `$PROGRAM`.
fn programs(sh: &Shell) -> Result<()> {
    let engine = build_binary(sh, "program", TEST_PROFILE)?;
    let tests = files_ending_in(sh, Path::new("tests/programs"), ".test.mjs")?;
    cmd!(sh, "node --test --test-reporter=spec --test-concurrency=1 {tests...}")
        .env("PROGRAM", engine)
        .run()?;
    Ok(())
}

fn small_stack(sh: &Shell) -> Result<()> {
    for name in ["site", "lesson", "bridge", "program"] {
        build_binary(sh, name, TEST_PROFILE)?;
    }
    let python = tools::python(sh)?;
    let folder = target(sh).join("debug");
    Ok(cmd!(sh, "{python} tests/small_stack.py {folder}").run()?)
}

fn exports(sh: &Shell) -> Result<()> {
    let python = tools::python(sh)?;
    let designs = build_binary(sh, "export-designs", TEST_PROFILE)?;
    let (server, cli) = (tools::nats_server(sh)?, tools::nats_cli(sh)?);
    Ok(cmd!(sh, "{python} tests/export/real_servers.py {designs} {server} {cli}").run()?)
}

/// Returns the command that runs a Playwright project on the site that the step [`BUILD_PAGE`] has built.
fn site_tests<'a>(sh: &'a Shell, project: &str) -> Result<Cmd<'a>> {
    let site = root().join(if is_full(sh) { "dist" } else { page::TEST_SITE });
    ensure!(
        site.join("index.html").exists(),
        "there is no page; `cargo xtask test --only page` makes it"
    );
    Ok(playwright(sh, project)
        .env("DIST", site)
        .env("CHROMIUM", requirements::browser()?)
        .env("PYTHON", tools::python(sh)?))
}

fn end_to_end(sh: &Shell) -> Result<()> {
    site_tests(sh, "page")?
        .env("FIREFOX", requirements::firefox()?)
        .env("PYTHONPATH", tools::mkdocs(sh)?)
        .run()?;
    Ok(())
}

fn webkit(sh: &Shell) -> Result<()> {
    Ok(site_tests(sh, "webkit")?.env("WEBKIT_DRIVER", requirements::webkit_driver()?).run()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn selected(name: &str) -> Vec<&'static str> {
        named(&[name.to_owned()]).iter().map(|step| step.name).collect()
    }

    #[test]
    fn a_name_selects_one_step_or_a_group() {
        assert_eq!(selected("clients"), ["clients-python", "clients-node", "clients-rust"]);
        for step in STEPS {
            assert_eq!(selected(step.name), [step.name]);
        }
    }

    #[test]
    fn the_main_suite_needs_one_browser_and_no_site_generator() {
        for step in Suite::Main.steps() {
            for requirement in [Firefox, WebKit, MkDocs] {
                assert!(!step.requires.contains(&requirement), "{}", step.name);
            }
        }
    }

    #[test]
    fn the_main_suite_lacks_one_step_on_windows_and_none_on_macos() {
        let unavailable = |os| -> Vec<&str> {
            let mut steps = Suite::Main.steps();
            steps.retain(|step| step.why_unavailable(os).is_some());
            steps.iter().map(|step| step.name).collect()
        };
        assert_eq!(unavailable("windows"), ["bridge-process"]);
        assert!(unavailable("macos").is_empty() && unavailable("linux").is_empty());
    }

    #[test]
    fn the_workflow_has_a_job_for_each_lane() {
        let names = Lane::value_variants().iter().filter_map(ValueEnum::to_possible_value);
        let names: Vec<String> = names.map(|name| name.get_name().to_owned()).collect();
        let workflow = include_str!("../../.github/workflows/ci.yml");
        assert!(workflow.contains(&format!("lane: [{}]", names.join(", "))));
    }

    /// A label such as `ubuntu-latest` moves to an image with other packages.
    #[test]
    fn the_workflows_name_the_versions_of_their_images() {
        for file in std::fs::read_dir(root().join(".github/workflows")).unwrap() {
            let path = file.unwrap().path();
            let workflow = std::fs::read_to_string(&path).unwrap();
            assert!(!workflow.contains("-latest"), "{}", path.display());
        }
    }

    #[test]
    fn ci_runs_each_step_once_except_rustdoc_and_the_slowest() {
        let left_out =
            ["doc", "clients-rust", "programs", "lessons", "cli", "export", "conformance"];
        let in_ci = [Suite::Main.steps(), Suite::Extended.steps()].concat();
        for step in Suite::Full.steps() {
            let runs = in_ci.iter().filter(|other| other.name == step.name).count();
            assert_eq!(runs, usize::from(!left_out.contains(&step.name)), "{}", step.name);
        }
    }
}
