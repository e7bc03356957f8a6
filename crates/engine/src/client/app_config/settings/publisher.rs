//! The settings of a publisher.

use crate::kernel::Span;
use crate::nats::time::parse_duration;

use super::super::Publisher;
use super::super::value::{self, TextValue};
use super::steps::{INTERVALS, LIMITS};
use super::{AppSetting, SettingAccess, SettingKind};

/// The setting that is another way to write `every` and `running` together. The page does not list it.
pub const PER_SECOND: &str = "per-second";

/// A second, in nanoseconds.
const SECOND: u64 = 1_000_000_000;

pub(super) static PUBLISHER: &[SettingAccess<Publisher>] = &[
    setting!("running", "Running", SettingKind::Switch, "Switches the app on or off.", running),
    setting!(
        "subject",
        "Subject",
        SettingKind::Text,
        "The subject that the app publishes to. You can use {{Count}}, {{Cycle a b}}, {{Random 1 9}} and \
         {{Name}}.",
        subject
    ),
    setting!("every", "Publish every", INTERVALS, "The shortest time between messages.", every),
    setting!(
        "ack",
        "Wait for ack",
        SettingKind::Switch,
        "Whether the app waits until the stream has acknowledged the message.",
        acknowledged
    ),
    setting!(
        "retries",
        "Retries",
        SettingKind::Number(&["0", "1", "2", "5"]),
        "How many times the app retries a publish if no ack arrives. With message IDs, it retries until \
         an ack arrives.",
        retries
    ),
    setting!(
        "message-ids",
        "Message IDs",
        SettingKind::Switch,
        "Gives each message an ID (Nats-Msg-Id), so that the stream ignores duplicates.",
        message_ids
    ),
    setting!(
        "text",
        "Text",
        SettingKind::Text,
        "The text of each message. You can use the same placeholders as in the subject.",
        text
    ),
    setting!(
        "size",
        "Minimum size",
        SettingKind::Number(&["0", "16", "128", "1024", "8192", "65536", "1048576"]),
        "Pads shorter payloads to this many bytes.",
        size
    ),
    setting!(
        "limit",
        "Limit",
        LIMITS,
        "How many messages the app publishes before it stops.",
        limit
    ),
    setting!(
        "per-second",
        "Messages per second",
        SettingKind::Text,
        "The number of messages per second, such as 0.5. The value 0 switches the app off.",
        rate,
        set_rate
    ),
];

/// Returns the number of messages in a second, with at most three decimals.
fn rate(publisher: &Publisher) -> String {
    if !publisher.running {
        return "0".to_owned();
    }
    let every = publisher.every.0.max(1);
    let thousandths = (1_000 * SECOND + every / 2) / every;
    let text = format!("{}.{:03}", thousandths / 1_000, thousandths % 1_000);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

fn set_rate(publisher: &mut Publisher, text: &str) -> Result<(), String> {
    let invalid = || format!("a number such as 2 or 0.5, not {text:?}");
    if !text.chars().all(|it| it.is_ascii_digit() || it == '.') {
        return Err(invalid());
    }
    // Parsing the rate as a duration in seconds gives it in billionths, without floating point.
    let billionths = parse_duration(&format!("{text}s")).ok_or_else(invalid)?;
    publisher.running = billionths > 0;
    if let Some(every) = (SECOND * SECOND).checked_div(billionths) {
        publisher.every = Span(every);
    }
    Ok(())
}
