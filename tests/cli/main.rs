//! Writes a case for each distinct use of a `nats` command that the site shows: the state that it needs, its
//! line, and what the console makes of it. `tests/conformance/cli.py` gives the same to the real CLI.
//!
//! The arguments are the files of lessons, playgrounds, figures, chapters and guides.
//!
//! * `command`: a line as words, and what makes two lines the same combination.
//! * `shown`: finds the lines, each with a world in which it is shown.
//! * `state`: what a world stores, and the requests that store the same on other servers.
//! * `case`: runs a line in such a copy.

mod case;
mod command;
mod shown;
mod state;

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;
use std::io::stdout;

use serde_json::json;

use case::{Case, Outcome};
use shown::{Expectation, Shown, Site};

/// The number of worlds in which a line is tried until it has the outcome that the site shows.
const MAX_TRIES: usize = 12;

fn main() -> Result<(), Box<dyn Error>> {
    let site = Site::read(std::env::args().skip(1))?;
    let mut errors = site.errors.clone();
    let mut exceptions = BTreeSet::new();
    let mut combinations: BTreeMap<String, Vec<&Shown>> = BTreeMap::new();
    for shown in &site.shown {
        let own = shown.command.own_parts();
        if shown.is_for_copying && !own.is_empty() {
            errors.push(format!("{}: the real CLI has no `{}`", shown.at, own.join("`, `")));
        }
        exceptions.extend(own.iter().map(|part| format!("{part}: only the console has it")));
        // Only an object's content has a stand-in. Other commands are pointless without their own flags.
        if own.iter().all(|part| part.starts_with("object put --") || part.ends_with(" --as")) {
            combinations.entry(shown.combination()).or_default().push(shown);
        }
    }
    let mut cases = Vec::new();
    for (combination, uses) in &mut combinations {
        uses.sort_by_key(|shown| shown.cost);
        let found = cases_of(uses);
        let must_succeed = uses.iter().find(|shown| shown.expectation == Expectation::Succeeds);
        if let Some(shown) = must_succeed
            && found.iter().all(|case| case.outcome == Outcome::Failed)
        {
            let output = found.first().map_or("", |case| &case.output);
            errors.push(format!("{}: `{combination}` fails in the console: {output}", shown.at));
        }
        cases.extend(found);
    }
    let covered: BTreeSet<String> = site.shown.iter().map(|it| it.command.outline()).collect();
    for (at, command) in &site.templates {
        if !covered.contains(&command.outline()) {
            errors.push(format!("{at}: no use of its control runs `{}`", command.outline()));
        }
    }
    errors.dedup();
    let all = json!({ "cases": cases, "exceptions": exceptions, "errors": errors });
    Ok(serde_json::to_writer(stdout().lock(), &all)?)
}

/// Returns the cases for the uses of one combination: a success, and each error that the site shows. An error
/// that comes from a fault does not recur on healthy servers, and so has no case.
fn cases_of(uses: &[&Shown]) -> Vec<Case> {
    let (failing, others): (Vec<&Shown>, Vec<&Shown>) =
        uses.iter().partition(|shown| matches!(shown.expectation, Expectation::Fails(_)));
    let mut cases: Vec<Case> = Vec::new();
    let mut first_failure = None;
    let mut tried = BTreeSet::new();
    let mut others: Vec<&Shown> =
        others.into_iter().filter(|it| tried.insert((&it.command.words, it.cost))).collect();
    others.sort_by_key(|shown| shown.expectation != Expectation::Succeeds);
    for shown in others.into_iter().take(MAX_TRIES) {
        let case = Case::run(shown);
        if case.outcome != Outcome::Failed {
            cases.push(case);
            break;
        }
        first_failure.get_or_insert(case);
    }
    // Prose may only name a command, as in "see `nats stream get`".
    if cases.is_empty() && uses.iter().any(|shown| !shown.command.args.is_empty()) {
        cases.extend(first_failure);
    }
    let mut errors = BTreeSet::new();
    for shown in failing {
        if errors.insert(&shown.expectation) {
            let case = Case::run(shown);
            if cases.iter().all(|it| (it.outcome, it.err_code) != (case.outcome, case.err_code)) {
                cases.push(case);
            }
        }
    }
    cases
}
