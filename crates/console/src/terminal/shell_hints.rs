//! Says what to do in the place of syntax that needs a real shell. The advice depends on the `nats` command
//! inside that syntax.

use windtunnel_samples::shell;

use super::block::Unsupported;
use crate::handlers::{Invocation, Verb};
use crate::line::Line;
use crate::parse::{Parsed, parse};

/// The advice where a command needs a variable.
const TYPE_VALUES: &str = "Run its commands one by one, and type the values in place of variables.";

/// Returns the output of a command with this text.
pub(super) fn explain(unsupported: &Unsupported, text: &str) -> Vec<Line> {
    let refuse = |error: &str, hint: &str| vec![Line::own_error(error), Line::hint(hint)];
    let inner = first_nats_command(text);
    match unsupported {
        Unsupported::Assignment => {
            let advice = match inner {
                Some(line) => format!("Run `{line}`, and read the value from its output."),
                None if text.contains("$(") => "Type the value where it is needed.".to_owned(),
                None => "You do not need them for addresses or credentials.".to_owned(),
            };
            vec![Line::hint(format!("Skipped: there are no shell variables here. {advice}"))]
        }
        Unsupported::Variable(word) => refuse(
            &format!("shell variables and $(…) do not work here: {word}"),
            "Type the value itself. In single quotes, $ is an ordinary character.",
        ),
        Unsupported::Placeholder(word) => {
            refuse(&format!("{word} is a placeholder"), "Type your own value in its place.")
        }
        Unsupported::Compound => {
            let is_loop = ["for ", "while ", "until "].iter().any(|word| text.starts_with(word));
            let advice = inner.and_then(|line| instead_of_compound(line, is_loop));
            let error = "shell loops, conditions and functions do not work here";
            refuse(error, advice.as_deref().unwrap_or(TYPE_VALUES))
        }
    }
}

/// Returns the text from the first `nats` up to the next operator, if that is a valid command.
fn first_nats_command(text: &str) -> Option<&str> {
    let line = text[text.find("nats ")?..].split([';', '|', '&', ')', '`']).next()?.trim();
    matches!(parse(line), Ok(Parsed::Run(_))).then_some(line)
}

fn instead_of_compound(line: &str, is_loop: bool) -> Option<String> {
    let Ok(Parsed::Run(command)) = parse(line) else { return None };
    Some(match command.verb {
        Verb::Publish if is_loop => {
            let subject = command.arg(0).filter(|subject| !subject.contains('$')).unwrap_or("demo");
            let subject = shell::quote(subject);
            format!("To repeat a message: `nats pub {subject} 'message {{{{Count}}}}' --count 10`")
        }
        _ if line.contains('$') => return None,
        Verb::ConsumerNext if is_loop => {
            format!(
                "For a worker that keeps pulling and acknowledging: `{}`",
                add_worker(&command)?
            )
        }
        _ => format!("Run the command by itself: `{line}`"),
    })
}

/// Returns the line that adds a worker for the consumer of `nats consumer next`.
fn add_worker(next: &Invocation) -> Option<String> {
    let stream = shell::quote(next.arg(0)?);
    let consumer = shell::quote(next.arg(1)?);
    Some(format!("app add worker --stream {stream} --set consumer={consumer}"))
}
