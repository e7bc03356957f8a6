//! Picks a learner's design out of all that they have done in a task: the successful commands that create,
//! edit or delete streams, buckets and consumers, and the changes of apps or links that its controls offer.

use windtunnel_engine::client::{Call, CallOutcome, Client, OpId, kv, object};
use windtunnel_engine::kernel::{InputReplayer, LoggedInput, Machine, Meter, ProcId, Replayed};
use windtunnel_engine::nats::api::ApiError;
use windtunnel_engine::world::{Input, Role, World};

/// The endpoints of the JetStream API that change a design.
const CHANGING_ENDPOINTS: [&str; 6] = [
    "STREAM.CREATE.",
    "STREAM.UPDATE.",
    "STREAM.DELETE.",
    "CONSUMER.CREATE.",
    "CONSUMER.DURABLE.CREATE.",
    "CONSUMER.DELETE.",
];
/// The endpoints with which the CLI looks things up before and after a change.
const READING_ENDPOINTS: [&str; 5] =
    ["INFO", "STREAM.INFO.", "STREAM.NAMES", "CONSUMER.INFO.", "CONSUMER.NAMES."];

/// The changes that make a design.
#[derive(Debug, Default)]
pub(crate) struct Changes {
    /// The inputs that repeat them, in order.
    pub(crate) inputs: Vec<Input>,
    /// True if another input was left out that may have changed the world.
    pub(crate) has_others: bool,
}

/// A call that has been made.
#[derive(Clone, Copy)]
pub(crate) struct MadeCall {
    client: ProcId,
    op: OpId,
}

impl MadeCall {
    /// Returns the call that an input will make in a world, if it makes one.
    pub(crate) fn expected(input: &Input, world: &World) -> Option<Self> {
        let Input::Call { client, .. } = input else { return None };
        let client = world.process(client)?;
        Some(Self { client, op: world.client(client)?.next_op() })
    }

    /// Returns whether it has succeeded; none while it has no outcome.
    pub(crate) fn has_succeeded(self, world: &World) -> Option<bool> {
        let Some(op) = world.client(self.client).and_then(|client| client.op(self.op)) else {
            return Some(false);
        };
        Some(match op.outcome.as_deref()? {
            CallOutcome::Replies(replies) => {
                replies.first().is_some_and(|it| ApiError::in_answer(it).is_none())
            }
            outcome => matches!(outcome, CallOutcome::Kv(Ok(_)) | CallOutcome::Object(Ok(_))),
        })
    }
}

/// An input that is part of the design, unless it is a call that fails.
struct Candidate {
    input: Input,
    /// Its call, while that has no outcome.
    open: Option<MadeCall>,
}

impl Changes {
    /// Plays the inputs that a world got up to the position `end` again, because only that shows which have
    /// succeeded. `offered` are the inputs of the task's controls.
    pub(crate) async fn find(
        start: &World,
        inputs: &[LoggedInput<Input>],
        end: u64,
        offered: &[Input],
        meter: &Meter,
    ) -> Self {
        let mut world = start.clone();
        let inputs = inputs.iter().filter(|it| (start.position()..end).contains(&it.position));
        let mut replayer = InputReplayer::new(inputs.cloned(), end);
        let mut candidates: Vec<Candidate> = Vec::new();
        let mut has_others = false;
        while replayer.peek().is_some() || candidates.iter().any(|it| it.open.is_some()) {
            meter.pause().await;
            match replayer.advance(&mut world) {
                Replayed::Step => {}
                Replayed::Input(LoggedInput { input, .. }) => {
                    if world.check(&input).is_ok() {
                        let own = Self::in_input(&input, &world, start, offered);
                        let open = MadeCall::expected(&input, &world);
                        candidates
                            .extend(own.inputs.into_iter().map(|input| Candidate { input, open }));
                        has_others |= own.has_others;
                    }
                    world.apply_input(&input);
                }
                Replayed::End => break,
            }
            candidates.retain_mut(|candidate| {
                let has_succeeded = candidate.open.and_then(|call| call.has_succeeded(&world));
                if has_succeeded.is_some() {
                    candidate.open = None;
                }
                has_succeeded != Some(false)
            });
        }
        let succeeded = candidates.into_iter().filter(|it| it.open.is_none());
        Self { inputs: succeeded.map(|it| it.input).collect(), has_others }
    }

    /// Returns the part of the design in an input that a world is about to get.
    fn in_input(input: &Input, world: &World, start: &World, offered: &[Input]) -> Self {
        let is_offered = |input: &Input| offered.iter().any(|offer| is_alike(input, offer, start));
        let only = |input: Input| Self { inputs: vec![input], has_others: false };
        match input {
            Input::Call { client, call } if changes_design(call) => only(Input::Call {
                client: caller(client, world, start).to_owned(),
                call: call.clone(),
            }),
            Input::Call { call, .. } if only_reads(call) => Self::default(),
            // The inspector and a line `set` replace all settings at once.
            Input::SetBehaviour { client, behaviour } => {
                let app =
                    world.process(client).and_then(|it| world.client(it)).and_then(Client::app);
                let Some(mut current) = app.map(|app| (**app.behaviour()).clone()) else {
                    return Self { inputs: Vec::new(), has_others: true };
                };
                let mut inputs = Vec::new();
                for offer in offered {
                    let Input::ChangeSetting { setting, .. } = offer else { continue };
                    let Ok(value) = behaviour.get(setting) else { continue };
                    let is_new = current.get(setting).is_ok_and(|old| old != value);
                    let change = Input::ChangeSetting {
                        client: client.clone(),
                        setting: setting.clone(),
                        value: value.clone(),
                    };
                    if is_new && is_offered(&change) && current.set(setting, &value).is_ok() {
                        inputs.push(change);
                    }
                }
                Self { inputs, has_others: current != *behaviour }
            }
            _ if is_offered(input) => only(input.clone()),
            _ => Self { inputs: Vec::new(), has_others: true },
        }
    }
}

/// Returns whether an input changes the same thing of an app or a link as one that a control offers.
fn is_alike(input: &Input, offer: &Input, start: &World) -> bool {
    match (input, offer) {
        (
            Input::ChangeSetting { client, setting, .. },
            Input::ChangeSetting { client: app, setting: offered, .. },
        ) => setting == offered && (client == app || start.process(client).is_none()),
        (Input::RemoveClient { client }, Input::RemoveClient { client: app })
        | (Input::MoveClient { client, .. }, Input::MoveClient { client: app, .. }) => {
            client == app
        }
        (Input::AddClient(added), Input::AddClient(offered)) => added.role == offered.role,
        // What can be added can be taken back.
        (Input::RemoveClient { client }, Input::AddClient(_)) => start.process(client).is_none(),
        (Input::Link { a, b, .. }, Input::Link { a: x, b: y, .. }) => {
            (a, b) == (x, y) || (a, b) == (y, x)
        }
        _ => false,
    }
}

/// Returns the console of the starting world that can repeat a client's call. The client itself may have been
/// added or moved since.
fn caller<'a>(client: &'a str, world: &World, start: &'a World) -> &'a str {
    let cluster = world.process(client).and_then(|it| world.cluster_of(it));
    let mut consoles = start.topology().clients.iter().filter(|spec| spec.role == Role::Console);
    consoles
        .find(|spec| start.cluster_id(&spec.cluster) == cluster)
        .map_or(client, |spec| &spec.name)
}

/// Returns whether a call goes to one of these endpoints of the JetStream API, in any domain.
fn goes_to(call: &Call, endpoints: &[&str]) -> bool {
    let subject = match call {
        Call::Api { subject, .. } => subject,
        Call::Request { message, .. } => &message.subject,
        _ => return false,
    };
    let endpoint = subject.strip_prefix("$JS").and_then(|rest| rest.split_once(".API."));
    endpoint.is_some_and(|(_, endpoint)| endpoints.iter().any(|known| endpoint.starts_with(known)))
}

fn changes_design(call: &Call) -> bool {
    match call {
        Call::Kv(op) => matches!(op.act, kv::OpKind::Add | kv::OpKind::Edit | kv::OpKind::Remove),
        Call::Object(op) => {
            matches!(op.act, object::OpKind::Add | object::OpKind::Remove | object::OpKind::Seal)
        }
        _ => goes_to(call, &CHANGING_ENDPOINTS),
    }
}

fn only_reads(call: &Call) -> bool {
    match call {
        Call::Kv(op) => matches!(op.act, kv::OpKind::Status | kv::OpKind::Buckets),
        Call::Object(op) => op.act == object::OpKind::Status,
        Call::Flush => true,
        _ => goes_to(call, &READING_ENDPOINTS),
    }
}
