//! Message IDs, for everything that is published to a stream during the run: by apps, buttons and commands.
//!
//! Publishes that were the same message stay the same message, so that the counts keep their meaning.

use std::collections::BTreeMap;

use windtunnel_engine::client::{Behaviour, Call};
use windtunnel_engine::jetstream::stream::MSG_ID;
use windtunnel_engine::world::results::APP_MSG_ID;

use super::kind::{ChangeKind, Scope, Visitor, Wording};
use super::plan::Plan;
use super::thing::Thing;
use super::value::ValueType;

/// Switches message IDs on (value 1) or off (value 0). The only target is the empty string.
pub static MESSAGE_IDS: ChangeKind = ChangeKind {
    name: "message_ids",
    title: "Message IDs",
    value_type: ValueType::Choice(&["off", "on"]),
    ready: &["on", "off"],
    label: Wording::Computed(|value| {
        if value == "on" { "with message IDs" } else { "without message IDs" }.to_owned()
    }),
    question: Wording::ByChoice(&["no message had an ID", "every message had an ID"]),
    note: "With an ID, a stream recognises a retry within its duplicate window. An ID neither triggers \
        retries nor prevents redelivery.",
    scope: Scope::Run { thing: Thing::All("publishers"), visit },
};

fn visit(plan: &mut Plan, visitor: &mut Visitor<'_>) {
    // Only a publisher that has its IDs switched on or off is an action that the change overrides.
    let mut had_ids: BTreeMap<String, bool> = BTreeMap::new();
    plan.for_each_behaviour(|place, behaviour| {
        let Behaviour::Publisher(publisher) = behaviour else { return };
        let before = had_ids.insert(place.client.to_owned(), publisher.message_ids);
        let is_toggled = before.is_some_and(|before| before != publisher.message_ids);
        let action = if is_toggled { place.action } else { None };
        // Otherwise the IDs would get the credit for the retries that come with them.
        if !visitor.is_read_only() {
            publisher.retries_until_ack.get_or_insert(publisher.message_ids);
        }
        if let Some(value) = visitor.visit("", action, publisher.message_ids.into()) {
            publisher.message_ids = value == 1;
        }
    });
    let first_tries = plan.first_tries.clone();
    plan.for_each_call(|place, call| {
        let Some(action) = place.action else { return };
        let Call::JsPublish { message, .. } = call else { return };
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
