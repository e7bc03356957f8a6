//! The settings that samples write for each kind of thing, and the syntax of those that are objects.

use windtunnel_settings::{Name, Setting, ValueType, bucket, consumer, store, stream};

use super::calls::Cells;
use super::value::ObjectSyntax;

/// The options of one kind of thing.
pub(super) struct Table {
    pub(super) settings: &'static [Setting],
    /// The JSON fields that are never shown: those that the call names anyway, and those that the clients set
    /// themselves.
    pub(super) unshown_fields: &'static [&'static str],
}

impl Table {
    /// Returns the settings that have samples.
    pub(super) fn rows(&self) -> impl Iterator<Item = &'static Setting> + use<> {
        self.settings.iter().filter(|setting| setting.has_sample)
    }
}

pub(super) static STREAM: Table = Table { settings: stream::ALL, unshown_fields: &["name"] };
pub(super) static CONSUMER: Table = Table {
    settings: consumer::ALL,
    // An update does not change a pause, and a new consumer with one has no sample.
    unshown_fields: &["name", "durable_name", consumer::PAUSE_UNTIL.field],
};
pub(super) static BUCKET: Table = Table { settings: bucket::ALL, unshown_fields: SET_BY_CLIENTS };
pub(super) static STORE: Table = Table { settings: store::ALL, unshown_fields: SET_BY_CLIENTS };

/// The settings that clients make themselves in the stream of a bucket or a store.
const SET_BY_CLIENTS: &[&str] = &[
    "name",
    stream::SUBJECTS.field,
    stream::RETENTION.field,
    stream::DISCARD.field,
    stream::DENY_DELETE.field,
    stream::ALLOW_ROLLUP.field,
    stream::ALLOW_MSG_TTL.field,
    stream::ALLOW_DIRECT.field,
    stream::MIRROR_DIRECT.field,
    stream::DUPLICATE_WINDOW.field,
];

/// Stands for a JSON field that has no sample, and so no name in any language.
pub(super) static UNNAMED: Setting =
    Setting { names: [Name::Missing; 4], ..Setting::new("", ValueType::Text, "") };

pub(super) static SOURCE: ObjectSyntax = ObjectSyntax {
    opening: Cells {
        python: "StreamSource(",
        go: "&jetstream.StreamSource{",
        javascript: "{",
        rust: "stream::Source {",
        cli: "",
    },
    needs_defaults_in_rust: true,
};
pub(super) static EXTERNAL: ObjectSyntax = ObjectSyntax {
    opening: Cells {
        python: "ExternalStream(",
        go: "&jetstream.ExternalStream{",
        javascript: "{",
        rust: "stream::External {",
        cli: "",
    },
    needs_defaults_in_rust: true,
};
pub(super) static TRANSFORM: ObjectSyntax = ObjectSyntax {
    opening: Cells {
        python: "SubjectTransform(",
        go: "&jetstream.SubjectTransformConfig{",
        javascript: "{",
        rust: "stream::SubjectTransform {",
        cli: "",
    },
    needs_defaults_in_rust: false,
};
pub(super) static PLACEMENT: ObjectSyntax = ObjectSyntax {
    opening: Cells {
        python: "Placement(",
        go: "&jetstream.Placement{",
        javascript: "{",
        rust: "stream::Placement {",
        cli: "",
    },
    needs_defaults_in_rust: true,
};
pub(super) static REPUBLISH: ObjectSyntax = ObjectSyntax {
    opening: Cells {
        python: "RePublish(",
        go: "&jetstream.RePublish{",
        javascript: "{",
        rust: "stream::Republish {",
        cli: "",
    },
    needs_defaults_in_rust: false,
};
