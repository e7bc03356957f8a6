//! Prints messages as the CLI does.

use windtunnel_engine::nats::{Headers, Message};

use super::HandlerRun;

/// Prints a body followed by two blank lines, as the CLI does; `nil body` if it is empty.
pub(super) fn print_body(run: &mut HandlerRun<'_>, text: &str) {
    if text.is_empty() {
        run.print("nil body");
        run.print("");
        return;
    }
    run.print_all(text.trim_end_matches('\n').split('\n').map(str::to_owned));
    run.print("");
    if !text.ends_with('\n') {
        run.print("");
    }
}

/// Prints a message that a subscription received: headers and body.
pub(super) fn print_received(run: &mut HandlerRun<'_>, message: &Message, headers_only: bool) {
    let headers = header_lines(message.headers.as_ref());
    if !headers.is_empty() {
        run.print_all(headers);
        run.print("");
    }
    if !headers_only {
        let text = message.text();
        run.print_all(text.trim_end_matches('\n').split('\n').map(str::to_owned));
        run.print("");
    }
}

/// Returns the headers, one per line. As in Go's client, a status becomes the headers `Status` and
/// `Description`.
pub(super) fn header_lines(headers: Option<&Headers>) -> Vec<String> {
    let Some(headers) = headers else {
        return Vec::new();
    };
    let mut lines: Vec<String> =
        headers.iter().map(|(name, value)| format!("{name}: {value}")).collect();
    if let Some((status, description)) = headers.status() {
        lines.push(format!("Status: {status}"));
        if !description.is_empty() {
            lines.push(format!("Description: {description}"));
        }
    }
    lines
}
