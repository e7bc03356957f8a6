//! The settings of a worker.

use crate::client::ConsumerDraft;

use super::super::Worker;
use super::super::value::{self, TextValue};
use super::steps::{CHANCES, COUNTS, LIMITS, OPTIONAL_TIMES, TIMES};
use super::{AppSetting, SettingAccess, SettingKind};

pub(super) static WORKER: &[SettingAccess<Worker>] = &[
    setting!("running", "Running", SettingKind::Switch, "Switches the app on or off.", running),
    setting!(
        "stream",
        "Stream",
        SettingKind::Text,
        "The stream that the worker receives messages from.",
        stream
    ),
    setting!(
        "consumer",
        "Consumer",
        SettingKind::Text,
        "The consumer that this worker shares with the other workers.",
        consumer
    ),
    setting!(
        "processing",
        "Processing time",
        TIMES,
        "How long the worker takes to process one message.",
        processing
    ),
    setting!(
        "crash",
        "Crash before ack",
        CHANCES,
        "The chance that the worker crashes after processing a message, before it sends the ack.",
        crash
    ),
    setting!(
        "crash-on",
        "Crash on",
        SettingKind::Text,
        "The worker crashes on every message that has this text in its subject or payload.",
        crash_on
    ),
    setting!(
        "nak",
        "Nak",
        CHANCES,
        "The chance that the worker rejects a message (-NAK). The message is redelivered.",
        nak
    ),
    setting!(
        "nak-delay",
        "Nak delay",
        OPTIONAL_TIMES,
        "How long a message waits after a nak before it is redelivered.",
        nak_delay
    ),
    setting!(
        "term",
        "Term",
        CHANCES,
        "The chance that the worker terminates a message (+TERM). The message is not redelivered.",
        term
    ),
    setting!(
        "restart",
        "Restart delay",
        OPTIONAL_TIMES,
        "How long the worker takes to restart after crashing on its own. If you kill the worker, it \
         stays down.",
        restart
    ),
    setting!(
        "mode",
        "Mode",
        SettingKind::Choice(&["pull", "queue"]),
        "With pull, the worker asks for messages. With queue, the consumer pushes them to a queue group.",
        mode
    ),
    setting!(
        "batch",
        "Batch size",
        COUNTS,
        "How many messages the worker asks for at a time.",
        batch
    ),
    setting!(
        "max-in-flight",
        "Max in flight",
        COUNTS,
        "How many messages the worker may hold at once, including the one it is working on.",
        max_in_hand
    ),
    setting!(
        "in-progress",
        "Send in progress every",
        OPTIONAL_TIMES,
        "How often the worker reports that it is still working (+WPI). This restarts the ack wait.",
        in_progress
    ),
    setting!(
        "create",
        "Create consumer",
        SettingKind::Switch,
        "Creates the consumer if it does not exist.",
        |settings| settings.create.is_some().write(),
        |settings, text| {
            let create = bool::read(text)?;
            settings.create = create.then(|| settings.create.take().unwrap_or_default());
            Ok(())
        }
    ),
    setting!(
        "filter",
        "… filter subjects",
        SettingKind::List,
        "The filter subjects of the consumer that the worker creates. Leave this empty for all subjects.",
        create.filters
    ),
    setting!(
        "ack-wait",
        "… ack wait",
        OPTIONAL_TIMES,
        "If the worker creates the consumer: how long the consumer waits for an ack. The default is 30s.",
        create.ack_wait
    ),
    setting!(
        "max-deliver",
        "… max deliver",
        LIMITS,
        "If the worker creates the consumer: the maximum number of deliveries of a message.",
        create.max_deliver
    ),
    setting!(
        "max-ack-pending",
        "… max ack pending",
        LIMITS,
        "If the worker creates the consumer: how many messages may wait for an ack. The default is 1000.",
        create.max_ack_pending
    ),
    setting!(
        "backoff",
        "… backoff",
        SettingKind::List,
        "If the worker creates the consumer: the delays before redeliveries, such as 1s,5s,10s.",
        create.backoff
    ),
];

/// Returns the configuration of the consumer that a worker creates, to change it.
fn consumer_draft(worker: &mut Worker) -> &mut ConsumerDraft {
    worker.create.get_or_insert_default()
}
