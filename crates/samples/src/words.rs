//! The words that options take, such as the policies of retention, by language.

use windtunnel_settings::{consumer, stream};

use super::calls::Cells;

/// One of the words that an option takes.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Word {
    /// The word in JSON.
    pub(super) json: &'static str,
    /// The word in each language. A language without one gets it from another option.
    pub(super) names: Cells<Option<&'static str>>,
}

/// Creates a word that Python writes as JSON does. The other languages lack it until they are given a name.
const fn word(json: &'static str) -> Word {
    Word { json, names: Cells { python: Some(json), ..Cells::all(None) } }
}

impl Word {
    const fn go(self, name: &'static str) -> Self {
        Self { names: Cells { go: Some(name), ..self.names }, ..self }
    }

    const fn javascript(self, name: &'static str) -> Self {
        Self { names: Cells { javascript: Some(name), ..self.names }, ..self }
    }

    const fn rust(self, name: &'static str) -> Self {
        Self { names: Cells { rust: Some(name), ..self.names }, ..self }
    }

    const fn cli(self, name: &'static str) -> Self {
        Self { names: Cells { cli: Some(name), ..self.names }, ..self }
    }
}

/// The words that an option takes.
pub(super) struct Enumeration {
    pub(super) field: &'static str,
    /// The package or type that stands before each word.
    pub(super) prefix: Cells,
    pub(super) words: &'static [Word],
}

pub(super) static ENUMERATIONS: &[Enumeration] = &[
    Enumeration {
        field: stream::RETENTION.field,
        prefix: Cells {
            python: "",
            go: "jetstream.",
            javascript: "RetentionPolicy.",
            rust: "stream::RetentionPolicy::",
            cli: "",
        },
        words: &[
            word("limits").go("LimitsPolicy").javascript("Limits").rust("Limits").cli("limits"),
            word("interest")
                .go("InterestPolicy")
                .javascript("Interest")
                .rust("Interest")
                .cli("interest"),
            word("workqueue")
                .go("WorkQueuePolicy")
                .javascript("Workqueue")
                .rust("WorkQueue")
                .cli("work"),
        ],
    },
    Enumeration {
        field: stream::DISCARD.field,
        prefix: Cells {
            python: "",
            go: "jetstream.",
            javascript: "DiscardPolicy.",
            rust: "stream::DiscardPolicy::",
            cli: "",
        },
        words: &[
            word("old").go("DiscardOld").javascript("Old").rust("Old").cli("old"),
            word("new").go("DiscardNew").javascript("New").rust("New").cli("new"),
        ],
    },
    Enumeration {
        field: stream::STORAGE.field,
        prefix: Cells {
            python: "",
            go: "jetstream.",
            javascript: "StorageType.",
            rust: "stream::StorageType::",
            cli: "",
        },
        words: &[
            word("file").go("FileStorage").javascript("File").rust("File").cli("file"),
            word("memory").go("MemoryStorage").javascript("Memory").rust("Memory").cli("memory"),
        ],
    },
    Enumeration {
        field: stream::COMPRESSION.field,
        prefix: Cells {
            python: "",
            go: "jetstream.",
            javascript: "StoreCompression.",
            rust: "stream::Compression::",
            cli: "",
        },
        words: &[
            word("none").go("NoCompression").javascript("None").rust("None").cli("none"),
            word("s2").go("S2Compression").javascript("S2").rust("S2").cli("s2"),
        ],
    },
    Enumeration {
        field: consumer::DELIVER_POLICY.field,
        prefix: Cells {
            python: "",
            go: "jetstream.",
            javascript: "DeliverPolicy.",
            rust: "consumer::DeliverPolicy::",
            cli: "",
        },
        words: &[
            word("new").go("DeliverNewPolicy").javascript("New").rust("New").cli("new"),
            word("last").go("DeliverLastPolicy").javascript("Last").rust("Last").cli("last"),
            word("last_per_subject")
                .go("DeliverLastPerSubjectPolicy")
                .javascript("LastPerSubject")
                .rust("LastPerSubject")
                .cli("subject"),
            // In Rust and for the CLI, the option for the start sequence implies this policy.
            word("by_start_sequence")
                .go("DeliverByStartSequencePolicy")
                .javascript("StartSequence"),
            word("by_start_time").javascript("StartTime"),
        ],
    },
    Enumeration {
        field: consumer::ACK_POLICY.field,
        prefix: Cells {
            python: "",
            go: "jetstream.",
            javascript: "AckPolicy.",
            rust: "consumer::AckPolicy::",
            cli: "",
        },
        words: &[
            word("explicit")
                .go("AckExplicitPolicy")
                .javascript("Explicit")
                .rust("Explicit")
                .cli("explicit"),
            word("all").go("AckAllPolicy").javascript("All").rust("All").cli("all"),
            word("none").go("AckNonePolicy").javascript("None").rust("None").cli("none"),
        ],
    },
];
