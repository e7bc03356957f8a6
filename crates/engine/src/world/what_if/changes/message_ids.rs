//! Message IDs, for everything that is published to a stream during the run: by apps, buttons and commands.
//!
//! Publishes that were the same message stay the same message, so that the counts keep their meaning.

use crate::client::{Behaviour, Call};
use crate::jetstream::stream::MSG_ID;
use crate::world::results::APP_MSG_ID;

use super::kind::{ChangeKind, Visitor, check_switch};
use super::plan::Plan;

/// Switches message IDs on (value 1) or off (value 0). The only target is the empty string.
pub(super) static MESSAGE_IDS: ChangeKind = ChangeKind {
    name: "message_ids",
    title: "Message IDs",
    caveat: |_| "A built-in publisher with message IDs also sends each message until it gets an ack.",
    ready: &[1, 0],
    format: |value| if value == 1 { "on" } else { "off" }.to_owned(),
    label: |value| if value == 1 { "with message IDs" } else { "without message IDs" }.to_owned(),
    subject: |_, _| "all publishers".to_owned(),
    parse: None,
    check: check_switch,
    visit,
};

fn visit(plan: &mut Plan, visitor: &mut Visitor<'_>) {
    // Only a publisher that has its IDs switched on or off is an action that the change overrides.
    let mut earlier_settings: Vec<(String, bool)> = Vec::new();
    plan.for_each_behaviour(|place, behaviour| {
        let Behaviour::Publisher(publisher) = behaviour else { return };
        let before = earlier_settings.iter().rev().find(|(client, _)| client == place.client);
        let is_toggled = before.is_some_and(|(_, had_ids)| *had_ids != publisher.message_ids);
        let action = if is_toggled { place.action } else { None };
        earlier_settings.push((place.client.to_owned(), publisher.message_ids));
        if let Some(value) = visitor.visit("", action, publisher.message_ids.into()) {
            publisher.message_ids = value == 1;
        }
    });
    let first_tries = plan.first_tries.clone();
    plan.for_each_call(|place, call| {
        let Some(action) = place.action else { return };
        let (Call::JsPublish { message, .. } | Call::JsPublishAll { message, atomic: false, .. }) =
            call
        else {
            return;
        };
        let is_id = |(name, _): &(String, String)| name == MSG_ID;
        match visitor.visit("", None, message.headers.iter().any(is_id).into()) {
            Some(1) => {
                let first_try = first_tries.get(&action).unwrap_or(&action);
                let id = format!("{}-{first_try}-{{{{Count}}}}", place.client);
                message.headers.push((MSG_ID.to_owned(), id));
            }
            Some(_) => {
                for (name, _) in message.headers.iter_mut().filter(|header| is_id(header)) {
                    APP_MSG_ID.clone_into(name);
                }
            }
            None => {}
        }
    });
}
