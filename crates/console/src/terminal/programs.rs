//! The programs around `nats` in a tutorial. The few that only supply text work; the others are explained.

use std::sync::Arc;

use crate::handlers::Verb;
use crate::line::Line;
use crate::parse::{Parsed, parse, typography};
use crate::session::{Session, new_file};
use windtunnel_engine::client::object::File;
use windtunnel_samples::shell;

use super::block::{Command, StandardInput, Unsupported};
use super::{script, shell_hints};

/// The largest file that is printed or becomes part of a line, in bytes: a server's default `max_payload`.
const MAX_TEXT_BYTES: u64 = 1 << 20;
/// The programs with which tutorials start a server.
const SERVER_PROGRAMS: &[&str] = &["docker", "docker-compose", "gnatsd", "nats-server", "podman"];
/// The programs with which tutorials install a server, or prepare a directory.
const SETUP_PROGRAMS: &[&str] =
    &["apt", "apt-get", "brew", "cd", "choco", "mkdir", "scoop", "set", "source", "unset", "yay"];
/// The programs that only show a part of their input, or show it in another way.
const FILTERS: &[&str] =
    &["awk", "cut", "grep", "head", "jq", "less", "more", "sed", "sort", "tail", "tr", "wc"];
/// Other programs that tutorials use. A word that is not listed is more likely a mistyped `nats` command.
const OTHER_PROGRAMS: &[&str] = &[
    "bash",
    "cargo",
    "chmod",
    "cp",
    "curl",
    "date",
    "deno",
    "git",
    "go",
    "helm",
    "java",
    "kubectl",
    "mv",
    "nano",
    "nats-top",
    "nc",
    "nk",
    "node",
    "npm",
    "npx",
    "nsc",
    "openssl",
    "pip",
    "pip3",
    "psql",
    "python",
    "python3",
    "seq",
    "sh",
    "systemctl",
    "tar",
    "tee",
    "telnet",
    "touch",
    "unzip",
    "vi",
    "vim",
    "watch",
    "wget",
    "xargs",
];

/// The way to run a command.
#[derive(Debug)]
pub(super) enum Plan {
    /// The session runs this line. The remarks say how it differs from the command.
    Enter(String, Vec<Line>),
    /// This is its output.
    Output(Arc<File>),
    /// It only prints these lines. It fails if one of them is an error.
    Print(Vec<Line>),
    /// It needs the file with this path first.
    Missing(String),
    /// The commands of this text run next.
    Script(String),
}

/// Returns the way to run a command.
pub(super) fn plan(command: &Command, session: &Session) -> Plan {
    if let [program] = &command.programs[..]
        && let Some(path) = script::path(program)
        && !command.is_from_script
    {
        let Some(file) = session.file(&path) else {
            return refuse(
                &format!("there is no file {path} here"),
                "Drop it on the console first.",
            );
        };
        if file.size > MAX_TEXT_BYTES {
            return refuse("a script can have up to 1 MiB here", "Split it.");
        }
        return match windtunnel_text::decode(file.bytes.as_deref().unwrap_or_default()) {
            Ok(text) => Plan::Script(text),
            Err(why) => refuse(&format!("{path} cannot run: {why}"), "Then drop the file again."),
        };
    }
    match (
        &command.unsupported,
        command.programs.first().and_then(|first| unavailable_program(first)),
    ) {
        // A program's variables do not matter if it cannot run here anyway.
        (Some(Unsupported::Variable(_)), Some(plan)) => return plan,
        (Some(unsupported), _) => {
            return Plan::Print(shell_hints::explain(unsupported, &command.text));
        }
        (None, _) => {}
    }
    let mut programs = &command.programs[..];
    let mut notes = Vec::new();
    if !command.wrapper.is_empty() {
        notes.push(Line::hint(format!("That ran here, without `{}`.", command.wrapper)));
    }
    let last_non_filter = programs.iter().rposition(|program| !is_filter(program));
    if let Some((kept, filters @ [_, ..])) = last_non_filter.map(|at| programs.split_at(at + 1))
        && command.output.is_none()
    {
        let filters = filters.join(" | ");
        notes.push(Line::hint(format!("The output is not filtered: `{filters}` cannot run here.")));
        programs = kept;
    }
    match plan_pipe(command, programs, session) {
        Plan::Enter(line, _) => {
            notes.extend(typography_note(&line));
            Plan::Enter(line, notes)
        }
        Plan::Output(output) if !notes.is_empty() => Plan::Print([print(&output), notes].concat()),
        other => other,
    }
}

/// Returns the remark for a valid line whose payload has characters that may have been meant as syntax.
fn typography_note(line: &str) -> Option<Line> {
    let corrected = typography::corrected(line)?;
    parse(line).ok()?;
    Some(Line::hint(format!(
        "Typographic quotes and dashes count as part of the text. With plain ones: `{corrected}`"
    )))
}

/// Returns whether a program only changes how the output before it is shown.
pub(super) fn is_filter(program: &str) -> bool {
    program.split(' ').next().is_some_and(|name| FILTERS.contains(&name))
}

/// Returns the way to run these programs of a command.
fn plan_pipe(command: &Command, programs: &[String], session: &Session) -> Plan {
    let mut input = match &command.input {
        None => None,
        Some(StandardInput::Text(text)) => Some(new_file("", text.clone())),
        Some(StandardInput::File(path)) => match session.file(path) {
            Some(file) => Some(Arc::clone(file)),
            None => return Plan::Missing(path.clone()),
        },
    };
    let Some((last, before)) = programs.split_last() else { return Plan::Print(Vec::new()) };
    for program in before {
        match plan_program(program, input, session) {
            Plan::Output(output) => input = Some(output),
            Plan::Enter(..) => {
                return refuse(
                    "here, a pipe must begin with echo, printf or cat",
                    format!("Run it without the pipe: `{program}`"),
                );
            }
            other => return other,
        }
    }
    if command.in_background && command.output.is_some() {
        return refuse("a command in the background cannot write to a file", "Leave out > or &.");
    }
    plan_program(last, input, session)
}

/// Returns the way to run one program with this standard input.
fn plan_program(program: &str, input: Option<Arc<File>>, session: &Session) -> Plan {
    if let Some(plan) = unavailable_program(program) {
        return plan;
    }
    let program = without_prefix(program);
    let words = shell::split(program).unwrap_or_default();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let text = |text: String| Plan::Output(new_file("", text));
    match words.as_slice() {
        ["echo", "-n", words @ ..] => text(words.join(" ")),
        ["echo", "-e", words @ ..] => text(unescape(&words.join(" ")) + "\n"),
        ["echo", words @ ..] => text(words.join(" ") + "\n"),
        ["printf", format, words @ ..]
            if format.matches('%').count() == 1 && format.contains("%s") =>
        {
            text(words.iter().map(|word| unescape(format).replace("%s", word)).collect())
        }
        ["printf", format] if !format.contains('%') => text(unescape(format)),
        ["printf", ..] => refuse("printf takes only a single %s here", "Use echo."),
        ["cat"] => input.map_or_else(|| text(String::new()), Plan::Output),
        ["cat", path] => match session.file(path) {
            Some(file) => Plan::Output(Arc::clone(file)),
            None => Plan::Missing((*path).to_owned()),
        },
        ["cat", ..] => refuse("cat takes one file here", "For example: cat orders.json"),
        ["ls", ..] => text(session.files().flat_map(|file| [file.name.as_str(), "\n"]).collect()),
        ["sleep", time] => {
            let unit = if time.ends_with(char::is_alphabetic) { "" } else { "s" };
            enter(format!("until elapsed >= {time}{unit}"))
        }
        ["true" | ":" | "wait" | "clear", ..] => text(String::new()),
        _ => match input {
            Some(input) => with_stdin(program, &input),
            None => enter(program.to_owned()),
        },
    }
}

/// Returns the answer to a program that does not run here; none for any other.
fn unavailable_program(program: &str) -> Option<Plan> {
    let skip = |why: &str| Some(Plan::Print(vec![Line::hint(format!("Skipped: {why}"))]));
    let program = without_prefix(program);
    match program.split(' ').next()? {
        // Python's usual name for a connection, and not netcat.
        "nc" if program.starts_with("nc = ") => None,
        name if SERVER_PROGRAMS.contains(&name) || program.starts_with("nats server run") => {
            skip("the servers on the stage are already running. `topology show` lists them.")
        }
        name if SETUP_PROGRAMS.contains(&name) => {
            skip("there is nothing to install or prepare here.")
        }
        "kill" | "pkill" => {
            skip("Ctrl+C stops a command that is listening, and `fault crash` stops a server.")
        }
        name if OTHER_PROGRAMS.contains(&name)
            || FILTERS.contains(&name)
            || name.rsplit('.').next() == Some("sh") =>
        {
            Some(refuse(
                &format!("{name} cannot run here"),
                "This console runs nats, and also echo, printf, cat, ls and sleep. It is not a shell.",
            ))
        }
        _ => None,
    }
}

/// Returns a program without what may stand before its name.
fn without_prefix(program: &str) -> &str {
    let program = program.strip_prefix("sudo ").unwrap_or(program);
    program.strip_prefix("./").unwrap_or(program)
}

const fn enter(line: String) -> Plan {
    Plan::Enter(line, Vec::new())
}

/// Returns the line that does what a `nats` command does with this standard input.
fn with_stdin(line: &str, input: &File) -> Plan {
    // The session explains a wrong line.
    let Ok(Parsed::Run(command)) = parse(line) else { return enter(line.to_owned()) };
    let name = shell::quote(&input.name);
    // The input replaces the argument that follows the given ones.
    let value_prefix = match (command.verb, command.args.len()) {
        (Verb::ObjectPut, 1) if !input.name.is_empty() => return enter(format!("{line} {name}")),
        (Verb::ObjectPut, 1) => "--text=",
        (Verb::Publish | Verb::Request, 1) | (Verb::KvPut, 2) => "-- ",
        _ => {
            return refuse(
                "this command reads no input",
                "Only pub, request, kv put, kv create and object put read input, in place of a missing \
                 body or value.",
            );
        }
    };
    match text_of(input) {
        Some(text) => enter(format!("{line} {value_prefix}{}", shell::quote(text))),
        None => refuse(
            "the input has to be text of up to 1 MiB here",
            format!("An object store accepts any file: nats object put BUCKET {name}"),
        ),
    }
}

/// Returns the lines that show a program's output.
pub(super) fn print(output: &File) -> Vec<Line> {
    /// The number of lines that the page can draw at once without delay.
    const MAX_LINES: usize = 500;
    let Some(text) = text_of(output) else {
        return vec![Line::hint(format!("{} has {} bytes.", output.name, output.size))];
    };
    let more = text.lines().count().saturating_sub(MAX_LINES);
    let more = (more > 0).then(|| Line::hint(format!("… and {more} more lines.")));
    text.lines().take(MAX_LINES).map(Line::plain).chain(more).collect()
}

fn text_of(file: &File) -> Option<&str> {
    if file.size > MAX_TEXT_BYTES {
        return None;
    }
    str::from_utf8(file.bytes.as_ref()?).ok()
}

fn unescape(text: &str) -> String {
    text.replace("\\n", "\n").replace("\\t", "\t")
}

fn refuse(error: &str, hint: impl Into<String>) -> Plan {
    Plan::Print(vec![Line::own_error(error), Line::hint(hint)])
}
