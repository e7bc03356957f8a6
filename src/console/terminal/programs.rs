//! The programs around `nats` in a tutorial. The few that only supply text work; the others are explained.

use std::sync::Arc;

use crate::client::object::File;
use crate::console::line::Line;
use crate::console::parse::{Parsed, parse};
use crate::console::scripts::Verb;
use crate::console::session::{Session, new_file};

use super::block::{Command, Source, Unsupported};

/// The largest file that is printed or becomes part of a line, in bytes: a server's default `max_payload`.
const MOST_TEXT: u64 = 1 << 20;
/// The programs with which tutorials start a server.
const SERVERS: &[&str] = &["docker", "docker-compose", "gnatsd", "nats-server", "podman"];
/// The programs with which they install one, or prepare a directory.
const SETUP: &[&str] = &["apt", "apt-get", "brew", "cd", "choco", "mkdir", "scoop", "set", "yay"];
/// Other programs that they use. An unknown word may rather be a mistyped command of `nats`.
const OTHERS: &[&str] = &[
    "awk",
    "bash",
    "cargo",
    "chmod",
    "cp",
    "curl",
    "date",
    "deno",
    "git",
    "go",
    "grep",
    "head",
    "helm",
    "java",
    "jq",
    "kill",
    "kubectl",
    "less",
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
    "pkill",
    "python",
    "python3",
    "sed",
    "seq",
    "sh",
    "systemctl",
    "tail",
    "tar",
    "tee",
    "telnet",
    "touch",
    "unzip",
    "vi",
    "vim",
    "wc",
    "wget",
    "xargs",
];

/// The way to run a command.
#[derive(Debug)]
pub(super) enum Plan {
    /// The session runs this line.
    Enter(String),
    /// This is its output.
    Output(Arc<File>),
    /// It only prints these lines. It fails if one of them is an error.
    Say(Vec<Line>),
    /// It needs the file with this path first.
    Missing(String),
}

/// Returns the way to run a command.
pub(super) fn plan(command: &Command, session: &Session) -> Plan {
    if let Some(unsupported) = &command.unsupported {
        return explain(unsupported);
    }
    let mut input = match &command.input {
        None => None,
        Some(Source::Text(text)) => Some(new_file("", text.clone())),
        Some(Source::File(path)) => match session.file(path) {
            Some(file) => Some(Arc::clone(file)),
            None => return Plan::Missing(path.clone()),
        },
    };
    let Some((last, before)) = command.programs.split_last() else { return Plan::Say(Vec::new()) };
    for program in before {
        match run(program, input, session) {
            Plan::Output(output) => input = Some(output),
            Plan::Enter(_) => {
                return refuse(
                    "only echo, printf and cat can write to a pipe here",
                    format!("Run it without the pipe: `{program}`"),
                );
            }
            other => return other,
        }
    }
    if command.in_background && command.output.is_some() {
        return refuse("a command in the background cannot write to a file", "Leave out > or &.");
    }
    run(last, input, session)
}

/// Returns the way to run one program with this standard input.
fn run(program: &str, input: Option<Arc<File>>, session: &Session) -> Plan {
    let program = program.strip_prefix("sudo ").unwrap_or(program);
    let program = program.strip_prefix("./").unwrap_or(program);
    let words = shlex::split(program).unwrap_or_default();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let text = |text: String| Plan::Output(new_file("", text));
    match words.as_slice() {
        ["echo", "-n", words @ ..] => text(words.join(" ")),
        ["echo", "-e", words @ ..] => text(unescape(&words.join(" ")) + "\n"),
        ["echo", words @ ..] => text(words.join(" ") + "\n"),
        ["printf", "%s", word] => text((*word).to_owned()),
        ["printf", format] if !format.contains('%') => text(unescape(format)),
        ["printf", ..] => refuse("printf has no formats here", "Use echo."),
        ["cat"] => input.map_or_else(|| text(String::new()), Plan::Output),
        ["cat", path] => match session.file(path) {
            Some(file) => Plan::Output(Arc::clone(file)),
            None => Plan::Missing((*path).to_owned()),
        },
        ["cat", ..] => refuse("cat takes one file here", "For example: cat orders.json"),
        ["ls", ..] => text(session.files().flat_map(|file| [file.name.as_str(), "\n"]).collect()),
        ["sleep", time] => {
            let unit = if time.ends_with(char::is_alphabetic) { "" } else { "s" };
            Plan::Enter(format!("until elapsed >= {time}{unit}"))
        }
        [name, ..] if SERVERS.contains(name) => Plan::Say(vec![Line::hint(
            "Skipped: the servers on the stage are already running. `topology show` lists them.",
        )]),
        [name, ..] if SETUP.contains(name) => {
            Plan::Say(vec![Line::hint("Skipped: there is nothing to install or prepare here.")])
        }
        [name, ..] if OTHERS.contains(name) => refuse(
            &format!("{name} cannot run here"),
            "This console runs nats, and also echo, printf, cat, ls and sleep. It is not a shell.",
        ),
        _ => input.map_or_else(|| Plan::Enter(program.to_owned()), |input| feed(program, &input)),
    }
}

/// Returns the line that does what a `nats` command does with this standard input.
fn feed(line: &str, input: &File) -> Plan {
    // The session explains a wrong line.
    let Ok(Parsed::Run(command)) = parse(line) else { return Plan::Enter(line.to_owned()) };
    let before = match (command.verb, command.args.len()) {
        (Verb::ObjectPut, 1) if !input.name.is_empty() => {
            return Plan::Enter(format!("{line} {}", quote(&input.name)));
        }
        (Verb::ObjectPut, 1) => "--text=",
        (Verb::Publish | Verb::Request, 1) | (Verb::KvPut, 2) => "-- ",
        _ => {
            return refuse(
                "this command reads no input",
                "Input is the missing body or value of pub, request, kv put, kv create and object put.",
            );
        }
    };
    match text_of(input) {
        Some(text) => Plan::Enter(format!("{line} {before}{}", quote(text))),
        None => not_text(input),
    }
}

/// Returns the lines that show a program's output.
pub(super) fn print(output: &File) -> Vec<Line> {
    /// The number of lines that the page can draw at once without delay.
    const MOST: usize = 500;
    let Some(text) = text_of(output) else {
        return vec![Line::hint(format!("{} has {} bytes.", output.name, output.size))];
    };
    let more = text.lines().count().saturating_sub(MOST);
    let more = (more > 0).then(|| Line::hint(format!("… and {more} more lines.")));
    text.lines().take(MOST).map(Line::plain).chain(more).collect()
}

/// Returns a text as one word of a line.
pub(super) fn quote(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

fn text_of(file: &File) -> Option<&str> {
    str::from_utf8(file.bytes.as_ref().filter(|_| file.size <= MOST_TEXT)?).ok()
}

fn not_text(file: &File) -> Plan {
    refuse(
        "the input has to be text of up to 1 MiB here",
        format!("An object store takes any file: nats object put BUCKET {}", file.name),
    )
}

fn unescape(text: &str) -> String {
    text.replace("\\n", "\n").replace("\\t", "\t")
}

fn explain(unsupported: &Unsupported) -> Plan {
    match unsupported {
        Unsupported::Variable(word) => refuse(
            &format!("shell variables and $(…) do not work here: {word}"),
            "Type the value itself. In single quotes, $ is an ordinary character.",
        ),
        Unsupported::Placeholder(word) => {
            refuse(&format!("{word} is a placeholder"), "Type your own value in its place.")
        }
        Unsupported::Compound => refuse(
            "loops and conditions do not work here",
            "To repeat a message: `nats pub demo 'message {{Count}}' --count 10`",
        ),
    }
}

fn refuse(error: &str, hint: impl Into<String>) -> Plan {
    Plan::Say(vec![Line::own_error(error), Line::hint(hint)])
}
