//! The words on a cell: number, subject, payload and a note, in as many lines as its height allows.

use crate::base::format::{escaped, size};
use crate::model::{Anchor, Cell, Label, Point, TextStyle};
use crate::query::stream_content::StoredMessage;
use crate::stage::layout::labels::{fit, fit_name};

/// The largest widths of a subject and of a payload.
const SUBJECT: f64 = 190.0;
const PAYLOAD: f64 = 150.0;
/// The number of characters of a payload that are read.
const HEAD: usize = 24;
/// The space at the ends of a line and between its words, and the height of a line.
const PAD: f64 = 5.0;
const BETWEEN: f64 = 7.0;
const LINE: f64 = 14.0;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    Number,
    Subject,
    Payload,
    Note,
}

struct Word {
    role: Role,
    text: String,
    line: usize,
}

/// The words of a cell, in lines.
pub(super) struct CellText(Vec<Word>);

impl CellText {
    /// Arranges them for a cell of this height. Without a message, there are only number and note.
    pub(super) fn new(
        seq: u64,
        message: Option<&StoredMessage>,
        note: Option<String>,
        height: f64,
    ) -> Self {
        let last = ((height / LINE) as usize).saturating_sub(1);
        let mut words = Vec::new();
        let mut add =
            |role, text, line: usize| words.push(Word { role, text, line: line.min(last) });
        add(Role::Number, format!("#{seq}"), usize::from(message.is_some()));
        if let Some(message) = message {
            add(Role::Subject, fit_name(&message.subject, TextStyle::Mono, SUBJECT), 0);
            add(Role::Payload, payload(message), 1);
        }
        if let Some(note) = note {
            add(Role::Note, format!("({note})"), if message.is_some() { 2 } else { 1 });
        }
        words.retain(|word| !word.text.is_empty());
        Self(words)
    }

    /// Returns the width that they need.
    pub(super) fn width(&self) -> f64 {
        let line = |line: usize| {
            let words = self.0.iter().filter(|word| word.line == line);
            words.map(|word| TextStyle::Mono.width(&word.text) + BETWEEN).sum::<f64>()
        };
        (0..self.lines()).map(line).fold(0.0, f64::max) - BETWEEN + 2.0 * PAD
    }

    /// Writes them on a cell, as far as they fit.
    pub(super) fn write(self, cell: &mut Cell) {
        let mut ends = vec![cell.rect.x + PAD; self.lines()];
        let top = cell.rect.centre().y + 4.0 - (ends.len() - 1) as f64 * LINE / 2.0;
        for Word { role, text, line } in self.0 {
            let style = if matches!(role, Role::Number | Role::Subject) {
                TextStyle::Mono
            } else {
                TextStyle::SmallMono
            };
            let at = Point::new(ends[line], top + line as f64 * LINE);
            let text = fit(&text, style, cell.rect.right() - at.x - 1.0);
            ends[line] += style.width(&text) + BETWEEN;
            let label = Label { text, at, anchor: Anchor::Start, style, tone: cell.label.tone };
            match role {
                Role::Number => cell.label = label,
                _ if label.text.is_empty() => {}
                Role::Note => cell.note = Some(label),
                Role::Subject | Role::Payload => cell.content.push(label),
            }
        }
    }

    fn lines(&self) -> usize {
        self.0.iter().map(|word| word.line + 1).max().unwrap_or(1)
    }
}

/// Returns the beginning of a payload, or its size if it is no text.
fn payload(message: &StoredMessage) -> String {
    match escaped(&message.payload, HEAD) {
        binary if binary.contains("\\x") => size(message.payload.len() as u64),
        // After the sequence, a bare number would read as a part of it.
        number if number.starts_with(|it: char| it.is_ascii_digit()) => {
            fit(&format!("\"{number}\""), TextStyle::SmallMono, PAYLOAD)
        }
        text => fit(&text, TextStyle::SmallMono, PAYLOAD),
    }
}
