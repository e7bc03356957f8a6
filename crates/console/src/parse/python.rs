//! Tells a line of Python from a mistyped command, so that the page can offer to open it as a program.

const STATEMENT_STARTS: &[&str] = &[
    "await ", "async ", "import ", "from ", "print(", "for ", "with ", "def ", "try:", "except",
    "return ", "if ", "while ",
];

/// Returns whether a line, which is no valid command, looks like Python.
pub(super) fn is_python(line: &str) -> bool {
    let line = line.trim();
    let assigns_result = line
        .split_once(" = ")
        .is_some_and(|(name, value)| !name.contains(' ') && value.contains('('));
    STATEMENT_STARTS.iter().any(|start| line.starts_with(start))
        || assigns_result
        || calls_method(line)
}

/// Returns whether a line contains `object.method(`.
fn calls_method(line: &str) -> bool {
    let is_in_name = |c: char| c.is_ascii_alphanumeric() || c == '_';
    line.split_inclusive('(').filter_map(|part| part.strip_suffix('(')?.rsplit_once('.')).any(
        |(object, method)| {
            object.ends_with(is_in_name) && !method.is_empty() && method.chars().all(is_in_name)
        },
    )
}
