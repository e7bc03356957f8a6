//! Conformance: the engine answers like a real nats-server 2.15.1.
//!
//! The cases in `tests/conformance/cases` were recorded from the real server and are replayed here against
//! the engine in virtual time.
#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    reason = "what goes wrong here is to stop the test"
)]

use windtunnel_testing::conformance::{Case, replay};
use windtunnel_testing::{files_in, read_text};

/// Returns the cases whose names contain the pattern, of which there must be at least one.
fn cases_matching(pattern: &str) -> Vec<(String, String)> {
    let mut cases = Vec::new();
    for path in files_in("tests/conformance/cases", ".json") {
        let name = path.file_stem().unwrap().to_string_lossy().into_owned();
        if name.contains(pattern) {
            cases.push((name, read_text(path)));
        }
    }
    assert!(!cases.is_empty(), "no case in tests/conformance/cases has {pattern:?} in its name");
    cases
}

#[test]
#[should_panic(expected = "no case")]
fn a_case_name_that_matches_nothing_fails() {
    cases_matching("msg-get-delte");
}

#[test]
fn the_engine_answers_as_the_real_server_did() {
    let only = std::env::var("CASE").unwrap_or_default();
    let mut wrong = Vec::new();
    for (name, text) in cases_matching(&only) {
        let case: Case = Case::parse(&text).unwrap_or_else(|error| panic!("{name}: {error}"));
        if let Err(why) = replay(&case) {
            wrong.push(format!("{name}: {why}"));
        }
    }
    assert!(wrong.is_empty(), "{} cases are wrong:\n{}", wrong.len(), wrong.join("\n"));
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn altered_expectations_are_noticed() {
    for (name, text) in cases_matching("") {
        for (n, altered) in Case::parse(&text).unwrap().altered(5).iter().enumerate() {
            assert!(replay(altered).is_err(), "{name}: alteration {n} was not noticed");
        }
    }
}

/// The search for differences passes over those in `known.json`, so users must be told of each.
#[test]
fn each_difference_that_the_search_accepts_is_documented() {
    let text = read_text("tests/conformance/known.json");
    let known: Vec<serde_json::Value> = serde_json::from_str(&text).unwrap();
    let document = read_text("docs/simplified.md");
    for bug in known {
        let about = bug["about"].as_str().unwrap();
        assert!(document.contains(about), "docs/simplified.md lacks: {about}");
    }
}
