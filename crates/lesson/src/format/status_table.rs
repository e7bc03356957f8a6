//! A status table as data: the calls of which a playground or a lesson shows whether they would work now.

use windtunnel_engine::jetstream::api::Endpoint;
use windtunnel_engine::nats::subject::{is_literal, is_valid_pattern};
use windtunnel_engine::world::{Addressee, World};

use crate::format::error::{Diagnostic, unknown};

/// A `status` block.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StatusTable {
    /// The words above it.
    pub title: String,
    /// The headings of its columns.
    pub columns: Vec<String>,
    /// Its rows, in order.
    pub rows: Vec<StatusRow>,
}

/// A row of a status table.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StatusRow {
    /// The words at its beginning.
    pub label: String,
    /// A cell for each column.
    pub cells: Vec<StatusCell>,
}

/// A request that an app could send.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StatusCell {
    /// The line of the file.
    pub line: u32,
    /// The name of the app.
    pub app: String,
    /// The subject of the request.
    pub subject: String,
    /// The kind of request, derived from the subject.
    pub kind: RequestKind,
}

/// The requests that a cell can name.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RequestKind {
    /// A publish to this subject, which has no domain prefix.
    Publish(String),
    /// A get from the leader of this stream.
    Get(String),
    /// A get from any replica of this stream.
    DirectGet(String),
    /// A pull request.
    Pull {
        /// The name of the consumer's stream.
        stream: String,
        /// The name of the consumer.
        consumer: String,
    },
}

impl RequestKind {
    /// Reads the subject of a cell.
    pub(crate) fn parse(subject: &str) -> Result<Self, &'static str> {
        if !is_valid_pattern(subject) || !is_literal(subject) {
            return Err("write a subject without wildcards or empty tokens, such as orders.new");
        }
        let (_, addressee) = Addressee::parse(subject);
        match addressee {
            Addressee::Subject(subject) => Ok(Self::Publish(subject.to_owned())),
            Addressee::DirectGet { stream, .. } => Ok(Self::DirectGet(stream.to_owned())),
            Addressee::Pull { stream, consumer } => {
                Ok(Self::Pull { stream: stream.to_owned(), consumer: consumer.to_owned() })
            }
            Addressee::Api(subject) => match Endpoint::parse(&subject) {
                Some(Endpoint::MsgGet(stream)) => Ok(Self::Get(stream.to_owned())),
                _ => Err("a cell supports only these API calls: STREAM.MSG.GET.STREAM, \
                          DIRECT.GET.STREAM and CONSUMER.MSG.NEXT.STREAM.CONSUMER"),
            },
        }
    }
}

impl StatusTable {
    /// Returns its cells, row by row.
    pub fn cells(&self) -> impl Iterator<Item = &StatusCell> {
        self.rows.iter().flat_map(|row| &row.cells)
    }

    /// Returns an error for the first cell whose app is missing in a world. A missing stream is no error,
    /// because the learner may have to create it.
    pub(crate) fn unknown_app(&self, world: &World) -> Option<Diagnostic> {
        let apps: Vec<&str> = world.apps().map(|app| world.name(app)).collect();
        let cell = self.cells().find(|cell| !apps.contains(&cell.app.as_str()))?;
        Some(Diagnostic::new(cell.line, unknown("the app", &cell.app, apps)))
    }
}
