//! Lessons without a page: `check FILE…` plays each to its end and tells what did not come as it says. `cargo
//! xtask lesson check FILE` runs this. `programs FOLDER FILE…` writes the calls they show as programs.
#![allow(clippy::print_stdout, clippy::print_stderr, reason = "telling is what it is for")]

mod programs;

use std::process::ExitCode;
use std::sync::Arc;

use windtunnel::lesson::{Lesson, advice, check};
use windtunnel::view::{LONGEST_WAIT_MS, pacing};

fn main() -> ExitCode {
    let words: Vec<String> = std::env::args().skip(1).collect();
    match words.split_first() {
        Some((task, files)) if task == "check" && !files.is_empty() => {
            let failed = files.iter().filter(|file| !check_file(file)).count();
            println!("{} passed, {failed} failed", files.len() - failed);
            if failed == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE }
        }
        Some((task, [folder, files @ ..])) if task == "programs" && !files.is_empty() => {
            let lessons = files.iter().map(|file| Some((file.clone(), read(file)?)));
            let lessons: Option<Vec<_>> = lessons.collect();
            match lessons.is_some_and(|lessons| programs::write(folder, &lessons)) {
                true => ExitCode::SUCCESS,
                false => ExitCode::FAILURE,
            }
        }
        _ => {
            println!("usage: lesson check FILE… | lesson programs FOLDER FILE…");
            ExitCode::from(2)
        }
    }
}

fn read(file: &str) -> Option<Arc<Lesson>> {
    let text = std::fs::read_to_string(file);
    let text = text.map_err(|why| eprintln!("{file}: {why}")).ok()?;
    Lesson::parse(file, &text).map_err(|why| eprintln!("{why}")).ok().map(Arc::new)
}

/// Plays a lesson and tells how it went.
fn check_file(file: &str) -> bool {
    let Some(lesson) = read(file) else { return false };
    let played = match check::play(&lesson) {
        Ok(played) => played,
        Err(why) => {
            println!("{file}: {why}");
            return false;
        }
    };
    let report = &played.report;
    println!("{}. {} ({} min)", lesson.order, lesson.title, lesson.minutes);
    for (n, (step, (title, time))) in lesson.steps.iter().zip(&report.steps).enumerate() {
        println!("  {file}:{}: step {}, {title}: {time}", step.line, n + 1);
    }
    for outcome in &report.outcomes {
        let mark = if outcome.fine { "ok    " } else { "WRONG " };
        println!("  {file}:{}: {mark}{}", outcome.line, outcome.what);
    }
    for (line, what) in advice::written(&lesson).into_iter().chain(advice::shown(&played.play)) {
        println!("  {file}:{line}: advice {what}");
    }
    println!("  {} steps of the engine, digest {:016x}", report.engine_steps, report.digest);
    report.is_fine() & tell_waits(&lesson)
}

/// Tells how long a reader of the lesson waits, and what they are told meanwhile. False if it is too long.
fn tell_waits(lesson: &Arc<Lesson>) -> bool {
    let Ok(pacing) = pacing(lesson) else { return false };
    for wait in pacing.waits.iter().filter(|wait| wait.ms > 0.0) {
        let mark = if wait.ms > LONGEST_WAIT_MS { "TOO LONG " } else { "" };
        println!("  {mark}{:.1} s after {} in {}:", wait.ms / 1_000.0, wait.after, wait.step);
        wait.told.iter().for_each(|told| println!("      {told}"));
    }
    println!("  a reader needs {:.1} min; the lesson says {}", pacing.minutes, lesson.minutes);
    if !pacing.ended {
        println!("  WRONG played on the page, it does not come to its end");
    }
    pacing.ended && pacing.waits.iter().all(|wait| wait.ms <= LONGEST_WAIT_MS)
}
