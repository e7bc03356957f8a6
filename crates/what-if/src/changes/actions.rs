//! One action comes at another time, or is left out. The target is the index of its input.

use serde::Deserialize;
use windtunnel_engine::client::{Answer, Call, Draft, kv, object};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::Input;

use super::kind::{ChangeKind, Scope, Visitor, Wording};
use super::plan::{Plan, api_subject};
use super::thing::Thing;
use super::value::{Value, ValueType};

/// The word for an action that does not wait.
const NO_WAIT: &str = "no wait";
/// The number of the latest actions that the menu offers.
const MAX_OFFERED: usize = 30;

/// Sets the time between an action and the one before it.
pub static ACTION_GAP: ChangeKind = ChangeKind {
    name: "action_gap",
    title: "Wait before an action",
    value_type: ValueType::Time { range: Span::millis(1)..=Span::secs(600), zero: Some(NO_WAIT) },
    ready: &[NO_WAIT, "30 s", "3 min"],
    label: Wording::Text("with {} before that action"),
    question: Wording::Computed(|value| match value {
        NO_WAIT => "{thing} had come without a wait".to_owned(),
        _ => format!("{{thing}} had come after a wait of {value}"),
    }),
    note: "",
    scope: Scope::Run { thing: Thing::Action, visit: set_gap },
};

/// Leaves out an action that is not a fault.
pub static ACTION: ChangeKind = ChangeKind {
    name: "action",
    title: "Action",
    value_type: ValueType::Choice(&["left out"]),
    ready: &["left out"],
    label: Wording::Text("without that action"),
    question: Wording::Text("{thing} had been left out"),
    note: "Only the run's own actions are repeated. If this one guards against something that does not \
        happen in this run, the numbers cannot show why it is needed.",
    scope: Scope::Run { thing: Thing::Action, visit: leave_out },
};

fn set_gap(plan: &mut Plan, visitor: &mut Visitor<'_>) {
    for action in offered(plan) {
        let first = first_input(plan, action);
        let current = match plan.original_gap(first).map(Span::as_millis) {
            Some(millis) if millis > 0 => Value::Number(Span::millis(millis).0),
            _ => Value::AsRecorded,
        };
        if let Some(Value::Number(nanos)) = visitor.visit_value(&action.to_string(), None, &current)
        {
            plan.gaps.insert(first, Span(*nanos));
        }
    }
}

/// Returns the input with which an action begins. A command may look things up before it acts, and then the
/// first lookup is what waits.
fn first_input(plan: &Plan, action: usize) -> usize {
    let [Input::Call { client: actor, .. }] = &plan.inputs[action][..] else { return action };
    let asks_for_info = |inputs: &&Vec<Input>| {
        let [Input::Call { client, call }] = &inputs[..] else { return false };
        client == actor
            && api_subject(call).is_some_and(|(_, endpoint)| endpoint.contains(".INFO."))
    };
    action - plan.inputs[..action].iter().rev().take_while(asks_for_info).count()
}

/// Returns whether an input only asks the JetStream API about something.
pub fn is_lookup(input: &Input) -> bool {
    matches!(input, Input::Call { call, .. } if is_lookup_call(call))
}

pub(crate) fn is_lookup_call(call: &Call) -> bool {
    let Some((_, endpoint)) = api_subject(call) else { return false };
    matches!(
        endpoint.split('.').collect::<Vec<_>>()[..],
        ["INFO"]
            | [_, "INFO" | "NAMES" | "LIST", ..]
            | ["DIRECT", "GET", ..]
            | ["STREAM", "MSG", "GET", ..]
    )
}

fn leave_out(plan: &mut Plan, visitor: &mut Visitor<'_>) {
    for action in offered(plan) {
        let is_fault = matches!(plan.inputs[action][..], [Input::Fault(_)]);
        if !is_fault && visitor.visit_value(&action.to_string(), None, &Value::AsRecorded).is_some()
        {
            plan.inputs[action].clear();
        }
    }
}

/// Returns the indexes of the actions that the menu offers, in order.
fn offered(plan: &Plan) -> Vec<usize> {
    let has_words = |action: &usize| plan.inputs[*action].first().and_then(describe).is_some();
    let mut latest: Vec<usize> =
        (0..plan.inputs.len()).rev().filter(has_words).take(MAX_OFFERED).collect();
    latest.reverse();
    latest
}

/// Returns an action in a few words. Returns none for one that a viewer would not take for a step of the
/// story, such as the lookup with which a command begins.
pub(super) fn describe(input: &Input) -> Option<String> {
    let switched = |client: &str, is_on: bool| {
        format!("{client} {}", if is_on { "is set to run" } else { "is switched off" })
    };
    Some(match input {
        Input::Call { client, call } => format!("{client} {}", describe_call(call)?),
        Input::SetBehaviour { client, behaviour } => switched(client, behaviour.is_running()),
        Input::ChangeSetting { client, setting, value } => {
            format!("{client} gets {setting}={value}")
        }
        Input::Fault(fault) => fault.sentence(),
        Input::Restart { process } => format!("{process} restarts"),
        Input::Resume { process } => format!("{process} resumes"),
        Input::Heal { a, b } => format!("the link {a} – {b} is healed"),
        Input::HealAll => "all faults are healed".to_owned(),
        _ => return None,
    })
}

fn describe_call(call: &Call) -> Option<String> {
    Some(match call {
        Call::Publish { message, .. } | Call::JsPublish { message, .. } => {
            format!("publishes to {}", message.subject)
        }
        Call::Next { consumer, .. } => format!("fetches from {consumer}"),
        Call::Answer { answer: Answer::Ack, .. } => "sends an ack".to_owned(),
        Call::Answer { answer: Answer::Nak { .. }, .. } => "sends a nak".to_owned(),
        Call::Kv(op) => match op.act {
            kv::OpKind::Put | kv::OpKind::Create | kv::OpKind::Update => {
                format!("writes {}", op.key)
            }
            kv::OpKind::Get | kv::OpKind::History => format!("reads {}", op.key),
            kv::OpKind::Delete | kv::OpKind::Purge => format!("deletes {}", op.key),
            _ => return None,
        },
        Call::Object(op) if op.act == object::OpKind::Get => format!("reads {}", op.name),
        _ => match api_subject(call)?.1.split('.').collect::<Vec<_>>()[..] {
            ["STREAM", "UPDATE", stream] => match subjects_in(call) {
                Some(subjects) => format!("edits {stream}, with the subjects {subjects}"),
                None => format!("edits {stream}"),
            },
            ["STREAM", "PURGE", stream] => format!("purges {stream}"),
            ["STREAM", "DELETE", name] | ["CONSUMER", "DELETE", _, name] => {
                format!("deletes {name}")
            }
            _ => return None,
        },
    })
}

/// Returns the subjects of the stream that a request configures, if it has any. They tell a fence from a
/// promotion.
fn subjects_in(call: &Call) -> Option<String> {
    #[derive(Deserialize)]
    struct Config {
        subjects: Vec<String>,
    }
    let (Call::Api { body, .. } | Call::Request { message: Draft { text: body, .. }, .. }) = call
    else {
        return None;
    };
    let Config { subjects } = serde_json::from_str(body).ok()?;
    if subjects.is_empty() { None } else { Some(subjects.join(" ")) }
}
