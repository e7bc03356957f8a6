//! The settings of a publisher.

use super::super::Publisher;
use super::super::value::{self, Value};
use super::steps::{LIMITS, TIMES};
use super::{Knob, KnobAccess, KnobKind};

pub(super) static PUBLISHER: &[KnobAccess<Publisher>] = &[
    knob!("running", "Running", KnobKind::Switch, "Switches the app on or off.", running),
    knob!(
        "subject",
        "Subject",
        KnobKind::Text,
        "The subject it publishes to. You can use {{Count}}, {{Cycle a b}}, {{Random 1 9}} and {{Name}}.",
        subject
    ),
    knob!("every", "One every", TIMES, "The time between two messages.", every),
    knob!(
        "ack",
        "Waits for the ack",
        KnobKind::Switch,
        "Whether it waits until the stream has acknowledged the message.",
        acknowledged
    ),
    knob!(
        "retries",
        "Retries",
        KnobKind::Number(&["0", "1", "2", "5"]),
        "How often it publishes a message again if no ack comes. With message IDs, it does so until one comes.",
        retries
    ),
    knob!(
        "message-ids",
        "Message IDs",
        KnobKind::Switch,
        "Gives each message an ID (Nats-Msg-Id), so that the stream ignores duplicates.",
        message_ids
    ),
    knob!(
        "text",
        "Text",
        KnobKind::Text,
        "The text of each message. You can use the same placeholders as in the subject.",
        text
    ),
    knob!(
        "size",
        "Minimum size",
        KnobKind::Number(&["0", "16", "128", "1024", "8192", "65536", "1048576"]),
        "Fills up shorter payloads to this many bytes.",
        size
    ),
    knob!("limit", "Limit", LIMITS, "How many messages it publishes before it stops.", limit),
];
