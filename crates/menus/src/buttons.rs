//! The actions of two buttons on the stage: *Publish* on an application, and *Delete* on a message.

use std::sync::Arc;

use serde_json::json;
use windtunnel_engine::client::{Call, Draft};
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::{ClusterId, Input, World};
use windtunnel_model::{Action, InspectorActionKind};
use windtunnel_query::stores::files::client_of;

/// The offset of the numbers in messages from an application's *Publish* button. The ID of the client's next
/// operation is added to it, so the numbers begin at 101, and skip one for each other operation.
const COUNT_FROM: u64 = 100;
/// The number of retries, so that a stream still gets the message if it is just electing a leader.
const RETRIES: u32 = 2;

/// Returns the input that an application's *Publish* button gives now.
pub fn publish(world: &World, process: ProcId) -> Option<Input> {
    let spec = world.client_spec(process)?;
    let (subject, text) = spec.publishes.as_ref()?;
    // A second app that publishes the same begins at 201, so that its messages do not look like duplicates.
    let earlier = world.topology().clients.iter().take_while(|other| other.name != spec.name);
    let twins = earlier.filter(|other| other.publishes == spec.publishes).count() as u64;
    let number = (COUNT_FROM * (1 + twins) + world.client(process)?.next_op().0).to_string();
    let message = Draft {
        subject: subject.replace("{{Count}}", &number),
        text: text.replace("{{Count}}", &number),
        ..Draft::default()
    };
    let call = Call::JsPublish { message, count: 1, retries: RETRIES, timeout: None };
    Some(Input::Call { client: world.name(process).to_owned(), call })
}

/// Returns an application's *Publish* button as an action for the menu and the inspector.
pub fn publish_action(world: &World, process: ProcId) -> Option<Action> {
    let input = publish(world, process)?;
    Some(Action::new("Publish", InspectorActionKind::Publish, input))
}

/// Returns the action that deletes a message, like `nats stream rmm`; none if the stream denies deletes.
pub fn delete_action(
    world: &World,
    cluster: ClusterId,
    stream: &Arc<str>,
    seq: u64,
) -> Option<Action> {
    let config = world.stream(cluster, stream)?.config()?;
    if config.deny_delete || config.sealed {
        return None;
    }
    let client = client_of(world, cluster)?.name;
    let subject = format!("$JS.API.STREAM.MSG.DELETE.{stream}");
    let call = Call::Api { subject, body: json!({ "seq": seq }).to_string() };
    let input = Input::Call { client, call };
    let label = format!("Delete message {seq}");
    Some(Action::new(label, InspectorActionKind::Remove, input))
}
