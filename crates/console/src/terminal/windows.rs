//! The ways in which PowerShell and cmd.exe write a command: prompts, continued lines and paths.

/// The prompts with which PowerShell and cmd.exe ask for the rest of a command.
const CONTINUATION_PROMPTS: [&str; 2] = [">> ", "More? "];

/// Returns the rest of a line that begins with a prompt such as `PS C:\Users\me>` or `C:\>`.
pub(super) fn after_prompt(line: &str) -> Option<&str> {
    let (prompt, rest) = line.trim_start().split_once('>')?;
    // Python puts the name of its environment first, as in `(venv) `.
    let environment = prompt.strip_prefix('(').and_then(|it| it.split_once(") "));
    let prompt = environment.map_or(prompt, |(_, prompt)| prompt);
    let is_drive = matches!(prompt.as_bytes(), [b'A'..=b'Z' | b'a'..=b'z', b':', b'\\', ..]);
    (is_drive || prompt == "PS" || prompt.starts_with("PS ")).then_some(rest)
}

/// Returns whether a word at the end of a line continues the command. `^` can also be a payload.
pub(super) fn continues(word: char, next_line: Option<&str>) -> bool {
    let is_rest = |line: &str| {
        let first = line.split_whitespace().next();
        first.is_some_and(|first| !is_nats(first)) && after_prompt(line).is_none()
    };
    word == '`' || word == '^' && next_line.is_some_and(is_rest)
}

/// Returns a continued line without its prompt, if it has one.
pub(super) fn after_continuation_prompt(line: &str) -> Option<&str> {
    CONTINUATION_PROMPTS.iter().find_map(|prompt| line.strip_prefix(prompt))
}

/// Returns whether a word names the CLI, also as `nats.exe`, `.\nats` or `"C:\My Tools\nats.exe"`.
pub(super) fn is_nats(word: &str) -> bool {
    let path = word.trim_matches(['"', '\'']);
    let name = path.rsplit(['\\', '/']).next().unwrap_or(path);
    name.eq_ignore_ascii_case("nats.exe") || path.rsplit('\\').next() == Some("nats")
}

/// Returns a path such as `.\conf\a.json` with slashes. A POSIX shell would drop its backslashes.
pub(super) fn with_slashes(word: &str) -> Option<String> {
    let is_path =
        word.starts_with(".\\") || word.starts_with("..\\") || word.get(1..3) == Some(":\\");
    is_path.then(|| word.replace('\\', "/"))
}
