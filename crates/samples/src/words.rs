//! The words that options take, such as the policies of retention, by language.

use super::calls::Cells;
use super::row::{Word, word};

/// The words that an option takes.
pub(super) struct Enumeration {
    pub(super) key: &'static str,
    /// The package or type that stands before each word.
    pub(super) prefix: Cells,
    pub(super) words: &'static [Word],
}

pub(super) static ENUMERATIONS: &[Enumeration] = &[
    Enumeration {
        key: "retention",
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
        key: "discard",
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
        key: "storage",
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
        key: "compression",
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
        key: "deliver_policy",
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
        key: "ack_policy",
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
