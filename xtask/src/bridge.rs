//! Building and testing the bridge: it must pass the tests that a real nats-server passes.

use std::fs;
use std::path::PathBuf;

use crate::failure::Failure;
use crate::place::{Place, files_in};
use crate::run::{Call, file_name};

/// Builds the bridge for tests. Returns its path.
pub(crate) fn build(place: &Place) -> Result<PathBuf, Failure> {
    build_example(place, "bridge", "test")
}

/// Builds an example with the engine as the native tests (`test`) or the benches (`bench`) have compiled it.
/// Returns its path.
pub(crate) fn build_example(place: &Place, name: &str, profile: &str) -> Result<PathBuf, Failure> {
    let what =
        ["build", "--profile", profile, "--no-default-features", "--features=cli", "--bin", name];
    Call::cargo(place).args(what).run()?;
    let folder = if profile == "bench" { "release" } else { "debug" };
    Ok(place.file("target").join(folder).join(file_name(name)))
}

/// Plays the recorded cases over the bridge: all except those that need missing features, which are on the
/// list in `tests/conformance.rs`.
pub(crate) fn conformance(place: &Place) -> Result<(), Failure> {
    let bridge = build(place)?;
    let list = place.file("tests/conformance.rs");
    let text = fs::read_to_string(&list).map_err(Failure::file(&list))?;
    let waiting = not_yet(&text)
        .ok_or_else(|| Failure::Absent(format!("{} has no list NOT_YET", list.display())))?;
    let mut cases = files_in(&place.file("tests/conformance/cases"))?;
    let name = |path: &PathBuf| path.file_stem().map(|name| name.to_string_lossy().into_owned());
    cases.retain(|path| name(path).is_some_and(|name| !waiting.contains(&name)));
    println!("{} cases, without {} that need missing features", cases.len(), waiting.len());
    let bridge = bridge.display();
    Call::python("tests/conformance/check.py", place)
        .arg("--spawn")
        .arg(format!("'{bridge}' --topology {{topology}}"))
        .args(["--ready", "READY", "--fault-cmd"])
        .arg(format!(
            "'{bridge}' fault {{topology}} {{kind}} {{server}} {{from}} {{to}} {{stream}}"
        ))
        // On a busy machine, a case may miss its times here, as it may on the real server. In `native`, the
        // same cases have one attempt: there, time is simulated.
        .args(["--jobs", "4", "--attempts", "2"])
        .args(cases)
        .run()
}

/// Returns the names on the list of cases that are not expected to pass.
fn not_yet(text: &str) -> Option<Vec<String>> {
    let (_, list) = text.split_once("const NOT_YET: &[&str] = &[")?;
    let (list, _) = list.split_once(']')?;
    let names = list.split(',').map(|name| name.trim().trim_matches('"').to_string());
    Some(names.filter(|name| !name.is_empty()).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_the_list_of_waiting_cases() {
        let text =
            "/// Cases.\nconst NOT_YET: &[&str] = &[\n    \"a-b\",\n    \"c\",\n];\nfn x() {}\n";
        assert_eq!(not_yet(text), Some(vec!["a-b".to_string(), "c".to_string()]));
        assert_eq!(not_yet("const NOT_YET: &[&str] = &[];"), Some(vec![]));
        assert_eq!(not_yet("fn x() {}"), None);
    }

    #[test]
    fn the_list_of_this_repository_is_found() {
        let place = Place::find().expect("the repository");
        let text = fs::read_to_string(place.file("tests/conformance.rs")).expect("the test");
        assert!(not_yet(&text).is_some());
    }
}
