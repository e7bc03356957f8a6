//! All tests in their order: quick ones that fail often come first. Steps of different lanes run at the same
//! time.

use std::path::{Path, PathBuf};
use std::time::Instant;

use crate::bridge;
use crate::clients;
use crate::failure::Failure;
use crate::lanes;
use crate::needs::{self, Need};
use crate::page;
use crate::place::{Place, files_in};
use crate::report::Report;
use crate::run::Call;
use crate::tools;
use crate::trunk;
use crate::versus;

/// The steps of a lane run one after the other, the lanes at the same time. They take about equally long.
/// Cargo makes a step wait while another lane compiles into the same folder; their order makes that rare.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Lane {
    /// The engine, compiled for this machine.
    Engine,
    /// The page, compiled for browsers.
    Page,
    /// Steps that mostly wait for real servers, and one that has to wait for the page's folder.
    Servers,
}

/// One step of the test.
pub(crate) struct Step {
    /// Its name for `--only`.
    pub(crate) name: &'static str,
    /// A description, for the heading and the help.
    pub(crate) about: &'static str,
    /// Its lane.
    pub(crate) lane: Lane,
    /// Its requirements.
    needs: &'static [Need],
    perform: fn(&Place) -> Result<(), Failure>,
}

impl Step {
    /// Returns whether it starts servers, for which the tests need Python.
    pub(crate) fn has_servers(&self) -> bool {
        self.needs.contains(&Need::Python)
    }

    /// Returns whether this is the step with that name, or in the group with that name.
    pub(crate) fn is_named(&self, name: &str) -> bool {
        self.name == name || self.name.split_once('-').is_some_and(|(group, _)| group == name)
    }
}

/// All steps, in order.
pub(crate) const STEPS: &[Step] = &[
    Step {
        name: "format",
        about: "all Rust code is formatted",
        lane: Lane::Engine,
        needs: &[Need::RustTools],
        perform: |place| {
            Call::cargo(place).args(["fmt", "--all", "--check"]).run()?;
            let apart = place.file("tests/clients/rust/Cargo.toml");
            Call::cargo(place).args(["fmt", "--check", "--manifest-path"]).arg(apart).run()
        },
    },
    Step {
        name: "lint-engine",
        about: "clippy on the engine, its tests, benches and examples",
        lane: Lane::Engine,
        needs: &[Need::RustTools],
        perform: |place| clippy(place, &["--no-default-features", "--all-targets"]).run(),
    },
    Step {
        name: "lint-helper",
        about: "clippy on cargo xtask itself",
        lane: Lane::Engine,
        needs: &[Need::RustTools],
        perform: |place| {
            clippy(place, &["--package", "xtask", "--package", "bindgen", "--all-targets"]).run()
        },
    },
    Step {
        name: "native",
        about: "unit tests, integration tests and documented examples of the engine",
        lane: Lane::Engine,
        needs: &[],
        perform: native,
    },
    Step {
        name: "helper",
        about: "unit tests of cargo xtask itself",
        lane: Lane::Engine,
        needs: &[],
        // With the profile of `cargo xtask`, whose crates are compiled already.
        perform: |place| {
            Call::cargo(place).args(["test", "--profile", "dev", "--package", "xtask"]).run()
        },
    },
    Step {
        name: "bridge-conformance",
        about: "the recorded cases over the bridge, by a client outside",
        lane: Lane::Engine,
        needs: &[Need::Python],
        perform: bridge::conformance,
    },
    Step {
        name: "versus",
        about: "twenty random histories: the engine answers as the real nats-server does",
        lane: Lane::Engine,
        needs: &[Need::Python],
        perform: versus::fixed,
    },
    Step {
        name: "clients-python",
        about: "nats-py does the same over the bridge and over the real nats-server",
        lane: Lane::Engine,
        needs: &[Need::Python],
        perform: clients::python,
    },
    Step {
        name: "conformance",
        about: "the recorded cases still hold for the real nats-server",
        lane: Lane::Servers,
        needs: &[Need::Python],
        perform: conformance,
    },
    Step {
        name: "lessons",
        about: "the programs that lessons show do on the real nats-server what they say",
        lane: Lane::Servers,
        needs: &[Need::Python, Need::Node],
        perform: clients::samples,
    },
    Step {
        name: "clients-rust",
        about: "async-nats does the same over the bridge and over the real nats-server",
        lane: Lane::Servers,
        needs: &[Need::Python],
        perform: clients::rust,
    },
    Step {
        name: "clients-node",
        about: "NATS's client for JavaScript does the same with buckets and object stores over both",
        lane: Lane::Engine,
        needs: &[Need::Python, Need::Node],
        perform: clients::node,
    },
    Step {
        name: "page",
        about: "the published page builds and is small enough",
        lane: Lane::Page,
        needs: &[Need::WasmTarget, Need::Node],
        perform: page::build,
    },
    Step {
        name: "end-to-end",
        about: "the published page on a static host, driven in a browser",
        lane: Lane::Page,
        needs: &[Need::Node, Need::Browser],
        perform: end_to_end,
    },
    Step {
        name: "trunk",
        about: "Trunk, where it is on the PATH, builds the same page",
        lane: Lane::Page,
        needs: &[Need::Node, Need::Browser],
        perform: trunk::compare,
    },
    Step {
        name: "lint-page",
        about: "clippy on the page, for the browser",
        lane: Lane::Servers,
        needs: &[Need::RustTools, Need::WasmTarget],
        perform: |place| {
            // With the profile of the published page, whose macros are compiled already.
            let what = ["--release", "--target", needs::WASM, "--lib", "--bins"];
            clippy(place, &what).env("CARGO_TARGET_DIR", place.page_target()).run()
        },
    },
];

/// Runs the tests for daily work, after a small change: unit tests, recorded cases and the rules for the
/// code, compiled without optimisation. The steps contain them all.
pub(crate) fn run_quick(place: &Place) -> Result<(), Failure> {
    Call::cargo(place)
        .args(["test", "--quiet", "--profile", "dev", "--no-default-features", "--lib"])
        .args(["--test", "tidy", "--test", "determinism", "--test", "conformance"])
        .run()
}

/// Runs the steps named by `only`, or all of them, and stops when one fails.
pub(crate) fn run(place: &Place, only: &[String]) -> Result<(), Failure> {
    let chosen: Vec<&'static Step> = STEPS
        .iter()
        .filter(|step| only.is_empty() || only.iter().any(|name| step.is_named(name)))
        .collect();
    let needs: Vec<Need> = chosen.iter().flat_map(|step| step.needs.iter().copied()).collect();
    needs::ensure(&needs, place)?;
    let mut report = Report::new(chosen.len());
    let lanes = [Lane::Engine, Lane::Page, Lane::Servers]
        .map(|lane| chosen.iter().copied().filter(|step| step.lane == lane).collect());
    let failed = if lanes.iter().any(|lane: &Vec<_>| lane.len() == chosen.len()) {
        one_by_one(place, &chosen, &mut report)
    } else {
        // Several lanes need them, and two would install them at the same time.
        if needs.contains(&Need::Node) {
            tools::ensure_node_packages(place)?;
        }
        if needs.contains(&Need::Python) {
            tools::ensure_nats_server(place)?;
            tools::ensure_nats_py(place)?;
        }
        lanes::run(place, &lanes, &mut report)
    };
    print!("{}", report.summary());
    failed.map_or(Ok(()), |step| Err(Failure::Step(step)))
}

/// Runs steps with live output. Returns the name of the one that failed.
fn one_by_one(place: &Place, steps: &[&Step], report: &mut Report) -> Option<&'static str> {
    for step in steps {
        report.begin(step.name, step.about);
        let begun = Instant::now();
        let result = (step.perform)(place);
        let failed = result.is_err();
        report.end(step.name, begun.elapsed(), result);
        if failed {
            return Some(step.name);
        }
    }
    None
}

/// Performs one step: [`lanes`] starts it in its own process.
pub(crate) fn perform(place: &Place, name: &str) -> Result<(), Failure> {
    let step = STEPS.iter().find(|step| step.name == name);
    let step = step.ok_or_else(|| Failure::Usage(format!("there is no step {name:?}")))?;
    (step.perform)(place)
}

/// Runs the engine's tests. Unit tests are short: compiling them without optimisation saves more time than it
/// costs.
fn native(place: &Place) -> Result<(), Failure> {
    let test = || Call::cargo(place).args(["test", "--no-default-features"]);
    test().args(["--profile", "dev", "--lib"]).run()?;
    test().args(["--test", "*", "--features=cli", "--bins"]).run()?;
    test().arg("--doc").run()
}

fn clippy(place: &Place, what: &[&str]) -> Call {
    Call::cargo(place).arg("clippy").args(what).args(["--", "-D", "warnings"])
}

fn end_to_end(place: &Place) -> Result<(), Failure> {
    if !place.dist().join("index.html").is_file() {
        return Err(Failure::Absent(
            "there is no built page; cargo xtask build makes it".to_string(),
        ));
    }
    let mut files = files_in(&place.file("tests/e2e"))?;
    files.retain(|path| path.to_string_lossy().ends_with(".test.mjs"));
    drive(place, &place.dist(), &files)
}

/// Runs end-to-end tests on the built page in a folder.
pub(crate) fn drive(place: &Place, page: &Path, tests: &[PathBuf]) -> Result<(), Failure> {
    tools::ensure_node_packages(place)?;
    Call::new("node", place)
        .args(["--test", "--test-reporter=spec", "--test-concurrency=3"])
        .args(tests)
        .env("DIST", page)
        .env("CHROMIUM", needs::browser()?)
        .run()
}

/// Checks the recordings against the real server. A wrong one fails in every attempt; on a busy machine, the
/// real server is sometimes slower than a case waits for, and then the case is played again, on fresh
/// servers.
fn conformance(place: &Place) -> Result<(), Failure> {
    let server = tools::ensure_nats_server(place)?;
    Call::python("tests/conformance/check.py", place)
        .arg("--nats-server")
        .arg(server)
        .args(["--jobs", "4", "--attempts", "3"])
        .run()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chosen(name: &str) -> Vec<&'static str> {
        STEPS.iter().filter(|step| step.is_named(name)).map(|step| step.name).collect()
    }

    #[test]
    fn a_name_means_a_step_or_a_group() {
        assert_eq!(chosen("native"), ["native"]);
        assert_eq!(chosen("lint"), ["lint-engine", "lint-helper", "lint-page"]);
        assert_eq!(chosen("lint-page"), ["lint-page"]);
        assert_eq!(chosen("page"), ["page"]);
        assert_eq!(chosen("lint-"), [""; 0]);
        assert_eq!(chosen(""), [""; 0]);
    }

    #[test]
    fn a_whole_name_means_only_that_step() {
        for step in STEPS {
            assert_eq!(chosen(step.name), [step.name]);
        }
    }

    #[test]
    fn no_two_steps_share_a_name() {
        for step in STEPS {
            assert_eq!(
                STEPS.iter().filter(|other| other.name == step.name).count(),
                1,
                "{}",
                step.name
            );
        }
    }
}
