//! Runs test steps in parallel lanes and reports on them. A step that fails or cannot run stops no other,
//! but fails the whole run.

use std::collections::BTreeMap;
use std::env;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Error, Result, ensure};
use xshell::Shell;

use crate::requirements::{self, Requirement};
use crate::steps::{Lane, Step};
use crate::util::root;

/// The result of a step.
#[derive(Debug, PartialEq)]
enum Outcome {
    Passed(Duration),
    Failed(String),
    NotRun(String),
}

/// Installs what the steps need, runs them, and prints a summary and then the output of those that failed.
pub(crate) fn run(sh: &Shell, steps: &[&'static Step], is_full: bool) -> Result<()> {
    let required: Vec<_> = steps.iter().flat_map(|step| step.requires).copied().collect();
    let unmet = requirements::install(sh, &required);
    let xtask = env::current_exe()?;
    // The output of parallel steps would be mixed up, so it goes to files first.
    let to_files = steps.len() > 1;
    let execute = |step: &Step| run_step(&xtask, step, to_files, is_full);
    let outcomes: Vec<(&Step, Outcome)> = thread::scope(|scope| {
        let lanes = [Lane::Engine, Lane::Servers, Lane::Page].map(|lane| {
            let steps = steps.iter().copied().filter(move |step| step.lane == lane);
            scope.spawn(|| run_lane(steps, &unmet, execute))
        });
        let results = lanes.into_iter().map(|lane| lane.join());
        results
            .flat_map(|lane| lane.unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
            .collect()
    });

    println!();
    for (Step { name, .. }, outcome) in &outcomes {
        match outcome {
            Outcome::Passed(time) => println!("ok       {name:<20} {} s", time.as_secs()),
            Outcome::Failed(why) => println!("FAILED   {name:<20} {why}"),
            Outcome::NotRun(why) => println!("NOT RUN  {name:<20} {why}"),
        }
    }
    // The output of failed steps comes last, where people look first.
    for (step, outcome) in &outcomes {
        if to_files && matches!(outcome, Outcome::Failed(_)) {
            print_log(step);
        }
    }
    let passed =
        outcomes.iter().filter(|(_, outcome)| matches!(outcome, Outcome::Passed(_))).count();
    ensure!(passed == steps.len(), "only {passed} of {} steps passed", steps.len());
    Ok(())
}

/// Runs steps one after the other, except those that lack something.
fn run_lane<'a>(
    steps: impl Iterator<Item = &'a Step>,
    unmet: &BTreeMap<Requirement, Error>,
    execute: impl Fn(&Step) -> Result<()>,
) -> Vec<(&'a Step, Outcome)> {
    let mut outcomes: Vec<(&Step, Outcome)> = Vec::new();
    for step in steps {
        let start = Instant::now();
        let outcome = if let Some(error) = step.requires.iter().find_map(|one| unmet.get(one)) {
            Outcome::NotRun(format!("{error:#}"))
        } else if step.lane == Lane::Page
            && let Some((previous, Outcome::Failed(_) | Outcome::NotRun(_))) = outcomes.last()
        {
            Outcome::NotRun(format!("it needs the step {}", previous.name))
        } else {
            match execute(step) {
                Ok(()) => Outcome::Passed(start.elapsed()),
                Err(error) => Outcome::Failed(format!("{error:#}")),
            }
        };
        outcomes.push((step, outcome));
    }
    outcomes
}

/// Runs a step in a child process, so that the output of all its programs can go to one file.
fn run_step(xtask: &Path, step: &Step, to_file: bool, is_full: bool) -> Result<()> {
    println!("... {}: {}", step.name, step.about);
    let mut command = Command::new(xtask);
    // Steps with servers have timeouts, and a compiler can wait.
    if cfg!(unix) && !step.requires.contains(&Requirement::Python) {
        command = Command::new("nice");
        command.arg(xtask);
    }
    command.args(["step", step.name]).stdin(Stdio::null());
    if is_full {
        command.env("FULL", "1");
    } else {
        command.env_remove("FULL");
    }
    if to_file {
        fs::create_dir_all(root().join("target/steps"))?;
        let log = File::create(log_path(step))?;
        command.stdout(log.try_clone()?).stderr(log);
    }
    let status = command.status()?;
    if to_file && status.success() {
        print_log(step);
    } else if to_file {
        println!("... {} FAILED; its output comes last, and is in target/steps", step.name);
    }
    ensure!(status.success(), "{status}");
    Ok(())
}

fn print_log(step: &Step) {
    let log = fs::read(log_path(step)).unwrap_or_default();
    println!("\n=== {}: {}\n{}", step.name, step.about, String::from_utf8_lossy(&log));
}

fn log_path(step: &Step) -> PathBuf {
    root().join(format!("target/steps/{}.log", step.name))
}

#[cfg(test)]
mod tests {
    use anyhow::anyhow;

    use super::*;
    use crate::steps::select;

    /// Runs the named steps, of which one fails, on a machine without linters.
    fn outcomes(names: &[&str], failing: &str) -> Vec<Outcome> {
        let names: Vec<String> = names.iter().map(|name| name.to_string()).collect();
        let unmet = BTreeMap::from([(Requirement::Linters, anyhow!("no Clippy"))]);
        let execute =
            |step: &Step| if step.name == failing { Err(anyhow!("broken")) } else { Ok(()) };
        let outcomes = run_lane(select(&names, false).into_iter(), &unmet, execute);
        outcomes.into_iter().map(|(_, outcome)| outcome).collect()
    }

    #[test]
    fn a_failure_or_a_missing_tool_stops_no_other_step() {
        let outcomes = outcomes(&["format", "native", "doc"], "native");
        assert!(matches!(
            outcomes[..],
            [Outcome::NotRun(_), Outcome::Failed(_), Outcome::Passed(_)]
        ));
    }

    #[test]
    fn an_old_page_is_not_tested_when_the_new_one_does_not_build() {
        let outcomes = outcomes(&["page", "end-to-end"], "page");
        assert_eq!(outcomes[1], Outcome::NotRun("it needs the step page".to_owned()));
    }
}
