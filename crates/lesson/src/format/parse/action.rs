//! Parses actions: lines typed at the console, new apps, faults.

use crate::format::condition::Condition;
use crate::format::error::{AtLine, Diagnostic, ParseResult, bail, unknown};
use crate::format::model::{ActionKind, LessonAction};
use windtunnel_console::commands::{NATS, fault_for_label};
use windtunnel_console::form::Template;
use windtunnel_console::{self as console, UsageHint, WorldChange};
use windtunnel_engine::world::Input;

use super::app;

/// Parses a line `do:` of a goal or a test. As in a control, it is a line of the console, or `until …`. It
/// may also be the name of a block and a line of that block: `run …`, `app …`, `set …` or `fault …`.
pub(crate) fn any(line_number: u32, line: &str) -> ParseResult<LessonAction> {
    let (kind, rest) = line.split_once(' ').unwrap_or((line, ""));
    let in_block = parse_in_block(kind, line_number, rest.trim(), None);
    let is_console_line = match kind {
        "app" => {
            // A mistake after `app add` or `app set` needs the console's error, not that of the short form.
            let is_meant = rest.starts_with("add ") || rest.starts_with("set ");
            in_block.is_err()
                && (is_meant || matches!(console::parse(line), Ok(console::Parsed::Run(_))))
        }
        _ => matches!(kind, "nats" | "link" | "region") || kind.ends_with('>'),
    };
    if is_console_line { typed(line_number, &confirmed(line), None) } else { in_block }
}

/// Returns a console line with the `-f` that it needs, since no one is there to confirm it.
fn confirmed(line: &str) -> String {
    let template = Template::parse(line).ok().filter(|it| it.placeholders().is_empty());
    let filled = template.and_then(|template| template.fill(&[]).ok());
    // A line that needs nothing stays as its author wrote it.
    filled
        .filter(|it| it.contains(" --force") && !line.ends_with(" &"))
        .unwrap_or_else(|| line.to_owned())
}

/// Parses a line of a block of this kind.
pub(super) fn parse_in_block(
    kind: &str,
    line_number: u32,
    line: &str,
    console_client: Option<&str>,
) -> ParseResult<LessonAction> {
    let kind = match kind {
        "run" => return typed(line_number, line, console_client),
        "app" => app::app(line).map(Input::AddClient).map(ActionKind::Input),
        "set" => app::setting_changes(line),
        "fault" => fault(line),
        "until" => Condition::parse(line, line_number).map(ActionKind::Await),
        other => Err(unknown(
            "what is done",
            other,
            ["run", "app", "set", "fault", "until", "nats", "link"],
        )),
    };
    Ok(LessonAction { line: line_number, kind: kind.at_line(line_number)? })
}

/// Parses a console line. The client is the one that the block names, unless the line names one.
pub(super) fn typed(
    line_number: u32,
    line: &str,
    console_client: Option<&str>,
) -> ParseResult<LessonAction> {
    let background_line = line.strip_suffix(" &");
    let command = background_line.unwrap_or(line);
    let names_client = match console::parse(command) {
        Err(why) => return Err(Diagnostic::new(line_number, usage_error(&why))),
        Ok(console::Parsed::Run(invocation)) => invocation.client.is_some(),
        Ok(_) => bail!(line_number, "{line:?} does nothing"),
    };
    let line = match console_client {
        Some(console_client) if !names_client => format!("{console_client}> {command}"),
        _ => command.to_owned(),
    };
    let kind = ActionKind::Type { line, is_background: background_line.is_some() };
    Ok(LessonAction { line: line_number, kind })
}

/// Returns the error of a console line for an author. The error's hint is meant for someone at a console, so
/// it is reworded.
pub(super) fn usage_error(why: &console::UsageError) -> String {
    // The author has no console at hand, so the usage comes with the error.
    let error = match why.usage() {
        Some(usage) => format!("{why}; {usage}"),
        None => why.to_string(),
    };
    match why.hint() {
        Some(UsageHint::Help(command)) => {
            format!("{error} (For help, open a playground's Console and type '{command}'.)")
        }
        Some(UsageHint::Text(hint)) => format!("{error} ({hint})"),
        None => error,
    }
}

/// Parses `crash us-east/n1`, `crash leader us-east/ORDERS`, `cut A B`, `heal all`, `link A B latency=84ms`.
/// These are the console's commands, and its parser reads them; flags may be written without dashes.
fn fault(line: &str) -> Result<ActionKind, String> {
    let mut words = line.split_whitespace();
    let group = NATS.sub("fault");
    let verb = words.next().ok_or("a fault is missing")?;
    if let Some(meant) = fault_for_label(verb) {
        return fault(&line.replacen(verb, meant, 1));
    }
    let command = group.and_then(|group| group.sub(verb));
    if command.is_none() && verb != "link" {
        let known = group.into_iter().flat_map(|group| group.subs).map(|sub| sub.name);
        return Err(unknown("fault", verb, known.chain(["link"])));
    }
    let mut typed = if verb == "link" { verb.to_owned() } else { format!("fault {verb}") };
    for word in words {
        let needs_dashes = command
            .is_some_and(|command| command.flags().any(|flag| flag.name == word))
            || (word.contains('=') && !word.starts_with('-'));
        typed.push_str(if needs_dashes { " --" } else { " " });
        typed.push_str(word);
    }
    let change = match console::parse(&typed) {
        Ok(console::Parsed::Run(line)) => WorldChange::read(&line),
        Ok(_) => None,
        Err(why) => return Err(format!("{line:?}: {why}")),
    };
    match change {
        Some(Ok(WorldChange::Input(input))) => Ok(ActionKind::Input(input)),
        Some(Ok(change)) => Ok(ActionKind::Change(change)),
        Some(Err(why)) => Err(format!("{line:?}: {why}")),
        None => Err(format!("{line:?} does nothing")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_runs_as_the_client_of_its_block_unless_it_names_another() {
        for (written, wanted) in [
            ("nats pub a 'x --as y'", "shop> nats pub a 'x --as y'"),
            ("nats pub a x --as web", "nats pub a x --as web"),
            ("web> nats pub a x", "web> nats pub a x"),
        ] {
            let wanted = ActionKind::Type { line: wanted.to_owned(), is_background: false };
            assert_eq!(typed(1, written, Some("shop")).map(|action| action.kind), Ok(wanted));
        }
    }
}
