//! A target without tests or doctests turns them off in its `Cargo.toml`, so that `cargo test` prints no
//! empty run for it. Cargo would silently skip one that is added later, so this finds it.

use super::File;

/// The words after a code fence with which rustdoc still takes the block for Rust.
const RUST_FENCES: &[&str] = &["", "rust", "no_run", "should_panic", "compile_fail", "ignore"];

/// Returns the targets whose settings do not fit their tests.
pub(crate) fn findings(files: &[File]) -> Vec<String> {
    let mut findings = Vec::new();
    for manifest in files {
        let Some(folder) = manifest.path.strip_suffix("Cargo.toml") else { continue };
        let library = format!("{folder}src/lib.rs");
        if files.iter().any(|file| file.path == library) {
            let table = tables(manifest, "[lib]").next().unwrap_or_default();
            findings.extend(check_doctests(manifest, table, &sources(files, &library)));
            // A package in this folder runs the library's tests in its place.
            let test_package = format!("{folder}unit-tests/Cargo.toml");
            if !files.iter().any(|file| file.path == test_package) {
                findings.extend(check_tests(manifest, table, &sources(files, &library)));
            }
        }
        for table in tables(manifest, "[[bin]]") {
            let path = value(table, "path").unwrap_or("src/main.rs");
            findings.extend(check_tests(
                manifest,
                table,
                &sources(files, &format!("{folder}{path}")),
            ));
        }
    }
    findings
}

fn check_doctests(manifest: &File, table: &str, sources: &[&File]) -> Option<String> {
    let is_off = value(table, "doctest") == Some("false");
    let what = match sources.iter().find(|file| has_doctest(&file.text)) {
        Some(file) if is_off => format!("`doctest = false` skips the doctest in {}", file.path),
        None if !is_off => "has no doctest, and needs `doctest = false` in [lib]".to_owned(),
        _ => return None,
    };
    Some(manifest.finding(1, &what))
}

fn check_tests(manifest: &File, table: &str, sources: &[&File]) -> Option<String> {
    if value(table, "test") != Some("false") {
        return None;
    }
    let is_test =
        |line: &str| ["#[test]", "#[tokio::test"].iter().any(|it| line.trim().starts_with(it));
    let file = sources.iter().find(|file| file.text.lines().any(is_test))?;
    Some(manifest.finding(1, &format!("`test = false` skips the tests in {}", file.path)))
}

/// Returns the text of each table with this header.
fn tables<'a>(manifest: &'a File, header: &'a str) -> impl Iterator<Item = &'a str> {
    manifest.text.split(header).skip(1).filter_map(|rest| rest.split("\n[").next())
}

fn value<'a>(table: &'a str, key: &str) -> Option<&'a str> {
    let value = table.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix(" = "))?;
    Some(value.trim_matches('"'))
}

/// Returns the files of a target: all in the folder of a `lib.rs` or `main.rs`, or else its root alone.
fn sources<'a>(files: &'a [File], root: &str) -> Vec<&'a File> {
    let prefix = root.trim_end_matches("lib.rs").trim_end_matches("main.rs");
    files.iter().filter(|file| file.is_rust() && file.path.starts_with(prefix)).collect()
}

/// Returns whether a doc comment has a block of Rust, fenced or indented, or includes a file that may.
fn has_doctest(text: &str) -> bool {
    let mut is_in_fence = false;
    let mut follows_blank = false;
    for line in text.lines().map(str::trim) {
        if line.starts_with('#') && line.contains("doc = include_str!") {
            return true;
        }
        let Some(doc) = line.strip_prefix("///").or(line.strip_prefix("//!")) else { continue };
        if let Some(info) = doc.trim().strip_prefix("```") {
            let mut words = info.trim_start_matches('`').split(',');
            if !is_in_fence && words.any(|word| RUST_FENCES.contains(&word.trim())) {
                return true;
            }
            is_in_fence = !is_in_fence;
        } else if !is_in_fence && follows_blank && doc.starts_with("     ") {
            return true;
        }
        follows_blank = doc.is_empty();
    }
    false
}

fn found(manifest: &str, path: &str, text: &str) -> usize {
    let file = |path: &str, text: &str| File { path: format!("a/{path}"), text: text.to_owned() };
    findings(&[file("Cargo.toml", manifest), file("src/lib.rs", ""), file(path, text)]).len()
}

#[test]
fn a_skipped_doctest_is_noticed() {
    let found = |text: &str| found("[lib]\ndoctest = false\n", "src/b/c.rs", text);
    assert_eq!(found("/// ```\n/// f();\n/// ```"), 1);
    assert_eq!(found("//! ```no_run\n//! f();\n//! ```"), 1);
    assert_eq!(found("/// Like this:\n///\n///     f();"), 1);
    assert_eq!(found("/// ```text\n///\n///     f();\n/// ```"), 0);
}

#[test]
fn an_empty_run_of_doctests_is_noticed() {
    assert_eq!(found("[package]\n", "src/b.rs", "/// Words."), 1);
    assert_eq!(found("[package]\n", "src/b.rs", "/// ```\n/// f();\n/// ```"), 0);
}

#[test]
fn a_skipped_test_is_noticed() {
    let test = "    #[test]\n    fn f() {}";
    let manifest = "[lib]\ndoctest = false\n\n[[bin]]\npath = \"src/bin/b.rs\"\ntest = false\n";
    assert_eq!(found(manifest, "src/bin/b.rs", test), 1);
    assert_eq!(found(manifest, "src/b.rs", test), 0);
    assert_eq!(found("[lib]\ndoctest = false\ntest = false\n", "src/b.rs", test), 1);
}
