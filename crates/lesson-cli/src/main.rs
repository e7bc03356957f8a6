//! Lessons without the page: checks them, and writes the code that they show as programs.
//!
//! It only reads and writes files and prints. The rules for lessons are in `windtunnel_lesson`, where the
//! page uses them too.
#![allow(clippy::print_stdout, reason = "this is a command-line program")]

mod programs;

use std::fs;
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;

use anyhow::{Context, Result, anyhow, ensure};
use clap::Parser;
use windtunnel_authoring::{MAX_READER_WAIT_MS, TrialOutcome, pacing, trial_run, unseen_captions};
use windtunnel_engine::kernel::block_on;
use windtunnel_lesson::attempt::{self, Attempt};
use windtunnel_lesson::{
    Autoplay, Diagnostic, Lesson, Playthrough, advice, check, design_check, prose, what_if_check,
    wrong_answers,
};

/// Works with Windtunnel's lessons without the page.
#[derive(Parser)]
#[command(name = "lesson")]
enum Cli {
    /// Play lessons to their end, with the tests of their designs and their what-ifs, and print what fails
    Check {
        /// The lessons' Markdown files
        #[arg(required = true)]
        files: Vec<String>,
        /// Also try destructive and lazy answers to every task
        #[arg(long)]
        wrong_answers: bool,
        /// Also use a playground's controls at random, and warn of captions that never appear
        #[arg(long)]
        captions: bool,
    },
    /// Write the code that lessons show as programs in every language, for the tests in tests/clients
    Programs {
        /// The folder for the programs
        folder: PathBuf,
        /// The Markdown files of lessons and chapters; of those in tests/clients, all calls count
        #[arg(required = true)]
        files: Vec<String>,
    },
}

/// The slower checks that were asked for.
#[derive(Clone, Copy)]
struct Extras {
    wrong_answers: bool,
    captions: bool,
}

fn main() -> Result<ExitCode> {
    match Cli::parse() {
        Cli::Check { files, wrong_answers, captions } => {
            let extras = Extras { wrong_answers, captions };
            let errors = files.iter().filter_map(|file| check_file(file, extras).err());
            let failed = errors.inspect(|error| println!("{error:#}")).count();
            println!("{} passed, {failed} failed", files.len() - failed);
            Ok(if failed == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE })
        }
        Cli::Programs { folder, files } => {
            programs::write(&folder, &files).map(|()| ExitCode::SUCCESS)
        }
    }
}

fn read_lesson(file: &str) -> Result<Arc<Lesson>> {
    let text = fs::read(file).and_then(|bytes| windtunnel_text::decode(&bytes));
    let text = text.with_context(|| format!("cannot read {file}"))?;
    Ok(Arc::new(Lesson::parse(file, &text)?))
}

/// Plays a lesson and prints a report.
fn check_file(file: &str, extras: Extras) -> Result<()> {
    let lesson = read_lesson(file)?;
    let mut played = check::play(&lesson).map_err(|error| anyhow!("{file}: {error}"))?;
    let misses = attempt::tasks(&played.play).into_iter().flat_map(|task| task.check_misses());
    played.report.outcomes.extend(misses);
    let progress = design_check::CheckProgress::default();
    played.report.outcomes.extend(block_on(async |meter| {
        design_check::check(&played.play, design_check::MAX_COMBINATIONS, &progress, meter).await
    }));
    if played.report.is_ok() && !lesson.what_ifs.is_empty() {
        let mut talk = Autoplay::new(&lesson)?;
        while talk.advance(&mut |_| {}) {}
        let what_ifs = block_on(async |meter| what_if_check::check(&talk, meter).await);
        played.report.outcomes.extend(what_ifs);
    }
    played.report.outcomes.sort();
    let report = &played.report;
    println!("{} ({} min)", lesson.title, lesson.minutes);
    for (n, (step, time)) in (1..).zip(lesson.steps.iter().zip(&report.step_times)) {
        println!("  {file}:{}: step {n}, {}: {time}", step.line, step.title);
    }
    let setup_failures = lesson.setup_failures()?;
    for Diagnostic { line, what } in &setup_failures {
        println!("  {file}:{line}: WRONG {what}");
    }
    for outcome in &report.outcomes {
        let mark = if outcome.is_ok { "ok    " } else { "WRONG " };
        println!("  {file}:{}: {mark}{}", outcome.line, outcome.what);
    }
    let advice =
        [advice::for_text(&lesson), advice::for_misses(&lesson), advice::for_samples(&played.play)];
    for Diagnostic { line, what } in advice.concat() {
        println!("  {file}:{line}: advice {what}");
    }
    print_trial_run(file, &lesson)?;
    println!("  {} steps of the engine, digest {:016x}", report.engine_steps, report.digest);
    let is_well_paced = print_waits(&lesson)?;
    if extras.captions {
        print_unseen_captions(file, &lesson)?;
    }
    let is_strict = !extras.wrong_answers || print_wrong_answers(file, &played.play);
    let is_true = report.is_ok() && setup_failures.is_empty();
    ensure!(is_true && is_well_paced && is_strict, "{file} does not pass");
    Ok(())
}

/// Prints the warnings of a playground's trial run.
fn print_trial_run(file: &str, lesson: &Lesson) -> Result<()> {
    match block_on(async |meter| trial_run(lesson, meter).await)? {
        TrialOutcome::Finished(warnings) => {
            for Diagnostic { line, what } in warnings {
                println!("  {file}:{line}: advice {what}");
            }
        }
        TrialOutcome::TooMuchWork => println!("  it is too busy for a trial run of its controls"),
    }
    Ok(())
}

/// Prints a warning for each caption that random presses do not bring to the screen.
fn print_unseen_captions(file: &str, lesson: &Arc<Lesson>) -> Result<()> {
    let unseen = unseen_captions(lesson).map_err(|error| anyhow!("{error}"))?;
    for Diagnostic { line, what } in &unseen {
        println!("  {file}:{line}: advice {what}");
    }
    let written = lesson.captions().map_or(0, |captions| captions.all.len());
    println!("  {} of {written} captions appeared", written - unseen.len());
    Ok(())
}

/// Prints what each wrong answer of each task leads to. Returns false if a wrong answer is accepted and makes
/// the text after it untrue.
fn print_wrong_answers(file: &str, playthrough: &Playthrough) -> bool {
    let mut is_strict = true;
    for task in attempt::tasks(playthrough) {
        for (answer, attempt) in wrong_answers::play(&task) {
            is_strict &= !matches!(attempt, Attempt::DoneButFalse(_));
            let result = match attempt {
                Attempt::Done => format!("counts {answer}"),
                Attempt::DoneButFalse(what) => format!("WRONG  {answer} counts, but then {what}"),
                Attempt::Missed(Some(why)) => {
                    format!("misses {answer}: {}", prose::plain(&why.text))
                }
                Attempt::Missed(None) => format!("misses {answer}"),
            };
            println!("  {file}:{}: {result}", task.line);
        }
    }
    is_strict
}

/// Prints how long a reader waits, and the captions shown meanwhile. Returns whether the lesson ends and no
/// wait is too long.
fn print_waits(lesson: &Arc<Lesson>) -> Result<bool> {
    // A playground has no steps to wait for, and no end.
    if lesson.is_playground {
        return Ok(true);
    }
    let pacing = pacing(lesson).map_err(|error| anyhow!("{error}"))?;
    for wait in pacing.waits.iter().filter(|wait| wait.ms > 0.0) {
        let mark = if wait.ms > MAX_READER_WAIT_MS { "TOO LONG " } else { "" };
        println!("  {mark}{:.1} s after {} in {}:", wait.ms / 1_000.0, wait.after, wait.step);
        for caption in &wait.told {
            println!("      {caption}");
        }
    }
    println!("  a reader needs {:.1} min; the lesson says {}", pacing.minutes, lesson.minutes);
    if !pacing.ended {
        println!("  WRONG played on the page, it does not finish");
    }
    Ok(pacing.ended && pacing.waits.iter().all(|wait| wait.ms <= MAX_READER_WAIT_MS))
}
