//! Runs test steps in parallel lanes and reports on them. A step that fails or cannot run stops no other,
//! but fails the whole run, unless it is not available on this operating system.

use std::env::{self, consts::OS};
use std::path::Path;
use std::process::Command;
use std::sync::LazyLock;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use xshell::Shell;

use crate::log::{Echo, Log};
use crate::requirements::{self, Requirement};
use crate::search;
use crate::steps::{BUILD_PAGE, Lane, TestStep};

/// The result of a step.
#[derive(Debug, PartialEq)]
enum StepResult {
    Passed(Duration),
    Failed(String),
    NotRun(String),
    /// The step needs something that does not exist for this operating system.
    NotAvailable(&'static str),
}

impl StepResult {
    fn is_failure(&self) -> bool {
        matches!(self, Self::Failed(_) | Self::NotRun(_))
    }

    /// Returns the line of the summary for the step with this name.
    fn summary(&self, name: &str) -> String {
        let (result, details) = match self {
            Self::Passed(time) => ("ok", format!("{} s", time.as_secs())),
            Self::Failed(why) => ("FAILED", why.clone()),
            Self::NotRun(why) => ("NOT RUN", why.clone()),
            Self::NotAvailable(why) => ("skipped", format!("not available: {why}")),
        };
        format!("{result:<8} {name:<20} {details}")
    }
}

/// Installs what the steps need, runs them, and prints the output of those that failed and a summary.
pub(crate) fn run(sh: &Shell, steps: &[&'static TestStep], is_full: bool) -> Result<()> {
    let required = required(steps, OS);
    requirements::install_packages(sh, &required);
    // The first step that needs a tool installs them all. Meanwhile, the native tests already compile.
    let tools_sh = sh.clone();
    let unmet = LazyLock::new(move || requirements::install_tools(&tools_sh, &required));
    let why_unmet =
        |requirement: Requirement| unmet.get(&requirement).map(|error| format!("{error:#}"));
    let xtask = env::current_exe()?;
    // The output of parallel steps would be mixed up, so each is printed when it ends.
    let echo = if steps.len() > 1 { Echo::Off } else { Echo::On };
    let execute = |step: &TestStep| run_step(&xtask, step, echo, is_full);
    let outcomes: Vec<(&TestStep, StepResult)> = thread::scope(|scope| {
        let lanes = [Lane::Engine, Lane::Servers, Lane::Page].map(|lane| {
            let steps = steps.iter().copied().filter(move |step| step.lane == lane);
            scope.spawn(|| run_lane(steps, OS, why_unmet, execute))
        });
        let results = lanes.into_iter().map(|lane| lane.join());
        results
            .flat_map(|lane| lane.unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
            .collect()
    });

    // The output of failed steps comes late, where people look first.
    for (step, outcome) in &outcomes {
        if echo == Echo::Off && matches!(outcome, StepResult::Failed(_)) {
            print_log(step);
        }
    }
    println!();
    for (step, outcome) in &outcomes {
        println!("{}", outcome.summary(step.name));
    }
    check_outcomes(&outcomes)
}

/// Returns the requirements of the steps that are available on this operating system.
fn required(steps: &[&TestStep], os: &str) -> Vec<Requirement> {
    let available = steps.iter().filter(|step| step.why_unavailable(os).is_none());
    available.flat_map(|step| step.requires).copied().collect()
}

/// Fails if a step has failed or has not run.
fn check_outcomes(outcomes: &[(&TestStep, StepResult)]) -> Result<()> {
    let failures = outcomes.iter().filter(|(_, outcome)| outcome.is_failure()).count();
    ensure!(failures == 0, "{failures} of {} steps failed or did not run", outcomes.len());
    Ok(())
}

/// Runs steps one after the other, except those whose requirements are not met or whose page did not build.
fn run_lane<'a>(
    steps: impl Iterator<Item = &'a TestStep>,
    os: &str,
    why_unmet: impl Fn(Requirement) -> Option<String>,
    execute: impl Fn(&TestStep) -> Result<()>,
) -> Vec<(&'a TestStep, StepResult)> {
    let mut outcomes: Vec<(&TestStep, StepResult)> = Vec::new();
    for step in steps {
        let lacks_page = step.lane == Lane::Page
            && outcomes
                .iter()
                .any(|(step, outcome)| step.name == BUILD_PAGE && outcome.is_failure());
        let outcome = if let Some(why) = step.why_unavailable(os) {
            StepResult::NotAvailable(why)
        } else if let Some(why) = step.requires.iter().copied().find_map(&why_unmet) {
            StepResult::NotRun(why)
        } else if lacks_page {
            StepResult::NotRun(format!("it needs the step {BUILD_PAGE}"))
        } else {
            let start = Instant::now();
            match execute(step) {
                Ok(()) => StepResult::Passed(start.elapsed()),
                Err(error) => StepResult::Failed(format!("{error:#}")),
            }
        };
        outcomes.push((step, outcome));
    }
    outcomes
}

/// Runs a step in a child process, so that the output of all its programs can go to one file.
fn run_step(xtask: &Path, step: &TestStep, echo: Echo, is_full: bool) -> Result<()> {
    println!("... {}: {}", step.name, step.about);
    let mut command = Command::new(xtask);
    // Steps that start servers (all of which need Python) have timeouts, so the others get a lower priority.
    if cfg!(unix) && !step.requires.contains(&Requirement::Python) {
        command = Command::new("nice");
        command.arg(xtask);
    }
    command.args(["step", step.name]);
    // With other seeds than their default ones, tests check less.
    command.env_remove(search::COUNT_VARIABLE).env_remove(search::FIRST_VARIABLE);
    if is_full {
        command.env("FULL", "1");
    } else {
        command.env_remove("FULL");
    }
    let status = Log::new(step.name).record(command, echo)?;
    if echo == Echo::Off && status.success() {
        print_log(step);
    } else if echo == Echo::Off {
        println!("... {} FAILED; its output comes last, and is in target/steps", step.name);
    }
    ensure!(status.success(), "{status}");
    Ok(())
}

fn print_log(step: &TestStep) {
    println!("\n=== {}: {}\n{}", step.name, step.about, Log::new(step.name).text());
}

#[cfg(test)]
mod tests {
    use anyhow::anyhow;

    use super::*;
    use crate::steps::named;

    /// Runs the named steps, of which one fails, on a machine that lacks something.
    fn run_on(
        os: &str,
        lacking: Requirement,
        names: &[&str],
        failing: &str,
    ) -> Vec<(&'static TestStep, StepResult)> {
        let names: Vec<String> = names.iter().map(|name| name.to_string()).collect();
        let why_unmet =
            |requirement: Requirement| (requirement == lacking).then(|| "not installed".to_owned());
        let execute =
            |step: &TestStep| if step.name == failing { Err(anyhow!("broken")) } else { Ok(()) };
        run_lane(named(&names).into_iter(), os, why_unmet, execute)
    }

    /// Runs the named steps, of which one fails, on Linux without linters.
    fn outcomes(names: &[&str], failing: &str) -> Vec<StepResult> {
        let outcomes = run_on("linux", Requirement::Linters, names, failing);
        outcomes.into_iter().map(|(_, outcome)| outcome).collect()
    }

    #[test]
    fn a_failure_or_a_missing_tool_stops_no_other_step() {
        let outcomes = outcomes(&["format", "native", "doc"], "native");
        assert!(matches!(
            outcomes[..],
            [StepResult::NotRun(_), StepResult::Failed(_), StepResult::Passed(_)]
        ));
    }

    #[test]
    fn an_old_page_is_not_tested_when_the_new_one_does_not_build() {
        let outcomes = outcomes(&["page", "end-to-end", "webkit"], "page");
        let not_run = || StepResult::NotRun("it needs the step page".to_owned());
        assert_eq!(outcomes[1..], [not_run(), not_run()]);
    }

    #[test]
    fn a_failure_in_one_browser_does_not_stop_the_next() {
        let outcomes = outcomes(&["page", "end-to-end", "webkit"], "end-to-end");
        assert!(matches!(outcomes[1..], [StepResult::Failed(_), StepResult::Passed(_)]));
    }

    #[test]
    fn without_webkitgtk_for_the_system_the_step_is_listed_and_is_no_failure() {
        for os in ["macos", "windows"] {
            let outcomes = run_on(os, Requirement::WebKit, &["page", "webkit"], "webkit");
            let (step, outcome) = &outcomes[1];
            assert!(outcome.summary(step.name).contains("not available"));
            assert!(check_outcomes(&outcomes).is_ok());
            assert_eq!(required(&[step], os), []);
        }
    }

    #[test]
    fn on_linux_a_missing_webkitgtk_is_a_failure() {
        let outcomes = run_on("linux", Requirement::WebKit, &["webkit"], "");
        assert!(check_outcomes(&outcomes).is_err());
        assert!(required(&[outcomes[0].0], "linux").contains(&Requirement::WebKit));
    }
}
