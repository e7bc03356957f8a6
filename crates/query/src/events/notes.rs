//! The notes in events, whose patterns would otherwise be nested three deep.

use windtunnel_engine::kernel::EventKind;
use windtunnel_engine::world::{Event, Note};
use windtunnel_engine::{client, server};

/// Returns what a server reports in an event; `None` for any other event.
pub const fn server_note(event: &Event) -> Option<&server::Note> {
    if let EventKind::Note(Note::Server(note)) = &event.kind { Some(note) } else { None }
}

/// Returns what a client reports in an event; `None` for any other event.
pub const fn client_note(event: &Event) -> Option<&client::Note> {
    if let EventKind::Note(Note::Client(note)) = &event.kind { Some(note) } else { None }
}
