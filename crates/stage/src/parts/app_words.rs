//! What the card of an app says about it: its icon, and its activity in a few words.

use windtunnel_diagnosis::cause::state::SWITCHED_OFF;
use windtunnel_engine::client::app_config::Job;
use windtunnel_engine::client::kv::{KvError, KvResult, OpKind};
use windtunnel_engine::client::object::{self, ObjectResult};
use windtunnel_engine::client::{
    Activity, Behaviour, Call, CallOutcome, Client, Delivery, OpRecord,
};
use windtunnel_engine::jetstream::consumer::Consumer;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_engine::world::{ClientSpec, Role, World};
use windtunnel_model::caption_builder::inbox_owner;
use windtunnel_model::{Icon, ProgramState, TextStyle, Tone};
use windtunnel_query::apps::activity;
use windtunnel_query::format::size;
use windtunnel_query::names::Names;
use windtunnel_text::{count, escaped};

use super::plain_traffic;

/// The maximum number of characters that are shown of a value.
const MAX_VALUE_CHARS: usize = 24;

/// Returns the icon of an app.
pub(super) fn icon(
    names: Names<'_>,
    process: ProcId,
    client: Option<&Client>,
    leads: bool,
) -> Icon {
    let behaviour = client.and_then(Client::app).map(|program| &**program.behaviour());
    let button = names.spec(process).and_then(|spec| spec.publishes.as_ref());
    let subject = match behaviour {
        Some(Behaviour::Publisher(app)) => Some(&app.subject),
        _ => button.map(|(subject, _)| subject),
    };
    // A publisher that writes to a bucket or an object store does not get the shopping cart.
    if subject.is_some_and(|subject| SubjectKind::parse(subject).is_some()) {
        return Icon::Prompt;
    }
    match behaviour {
        Some(Behaviour::Kv(app)) => match app.job {
            Job::Config => Icon::Sliders,
            Job::Service => Icon::Beat,
            Job::Elector if leads => Icon::Crown,
            Job::Elector => Icon::Ballot,
            Job::Counter => Icon::Tally,
        },
        _ => match role(names, process) {
            // Without a behaviour or a button, it only runs commands that are typed for it.
            Role::Publisher if behaviour.is_none() && button.is_none() => Icon::Prompt,
            Role::Publisher => Icon::Cart,
            Role::Subscriber => Icon::Chart,
            Role::Worker => Icon::Cog,
            Role::Console => Icon::Prompt,
            Role::Wire => Icon::Plug,
            Role::Program => Icon::Code,
        },
    }
}

/// Returns an app's activity, formatted for a line of this width.
pub(super) fn activity_line(names: Names<'_>, process: ProcId, width: f64) -> String {
    let world = names.world();
    let spec = names.spec(process);
    let max_chars = (width / TextStyle::Small.width("0")) as usize;
    let text = program_state_text(world, process).unwrap_or_else(|| {
        let held = held_words(&held_by_hand(world, process));
        activity_text(spec, role(names, process), world.client(process), held, max_chars)
    });
    // The end of a subject tells more than its beginning.
    match spec.and_then(|spec| spec.publishes.as_ref()) {
        Some((subject, _)) if *subject == text => match SubjectKind::parse(subject) {
            Some(SubjectKind::Key { key, .. }) => key.to_owned(),
            _ => subject_tail(subject, width),
        },
        _ => text,
    }
}

/// Returns the role in which an app is shown.
pub(super) fn role(names: Names<'_>, process: ProcId) -> Role {
    names.spec(process).map_or(Role::Publisher, ClientSpec::shown_role)
}

/// Returns as many of a subject's last tokens as fit.
fn subject_tail(subject: &str, width: f64) -> String {
    let mut rest = subject;
    let mut text = subject.to_owned();
    while TextStyle::Small.width(&text) > width
        && let Some((_, shorter)) = rest.split_once('.')
    {
        rest = shorter;
        text = format!("….{rest}");
    }
    text
}

/// Returns an app's activity in a few words, for a card with room for `max_chars` characters.
fn activity_text(
    spec: Option<&ClientSpec>,
    role: Role,
    client: Option<&Client>,
    held: Option<String>,
    max_chars: usize,
) -> String {
    if let Some(held) = held
        && client.is_some_and(|it| it.app().is_none() && has_fetched(it))
    {
        return held;
    }
    let is_used_by_hand = client.is_some_and(|it| it.activity() == Some(Activity::Off));
    if is_used_by_hand && let Some(words) = client.and_then(last_call_text) {
        return words;
    }
    if let Some(words) = client.and_then(|client| activity::short_description(client, max_chars)) {
        return words;
    }
    if matches!(role, Role::Publisher | Role::Console)
        && let Some(words) = client.and_then(last_call_text)
    {
        return words;
    }
    if let Some((subject, _)) = spec.and_then(|spec| spec.publishes.as_ref()) {
        return subject.clone();
    }
    let has_published = client.is_some_and(has_published);
    client.and_then(subscription_text).unwrap_or_else(|| {
        match role {
            Role::Publisher | Role::Console if client.is_some_and(|it| it.open_ops() > 0) => {
                "waiting"
            }
            // A command with `--sleep` may only be pausing between two messages.
            Role::Publisher | Role::Console if has_published => "published",
            Role::Publisher | Role::Console => "idle",
            Role::Subscriber => "subscriber",
            Role::Worker => "worker",
            Role::Wire => "external",
            Role::Program => "program",
        }
        .to_owned()
    })
}

/// Returns whether a client has no open call, subscription or result to show.
pub(super) fn is_idle(client: &Client) -> bool {
    client.open_ops() == 0
        && !has_published(client)
        && last_call_text(client).is_none()
        && subscription_text(client).is_none()
}

/// Returns whether a client's status would be only its role, its subject or "idle".
pub(super) fn has_no_result(world: &World, app: ProcId) -> bool {
    let Some(client) = world.client(app) else { return true };
    if has_fetched(client) { held_by_hand(world, app).is_empty() } else { is_idle(client) }
}

fn has_fetched(client: &Client) -> bool {
    last_call(client).is_some_and(|op| is_fetch_or_answer(&op.call))
}

const fn is_fetch_or_answer(call: &Call) -> bool {
    matches!(call, Call::Next { .. } | Call::Answer { .. })
}

fn has_published(client: &Client) -> bool {
    last_call(client).is_some_and(|op| {
        matches!(*op.call, Call::Publish { .. })
            && matches!(op.outcome.as_deref(), Some(CallOutcome::Sent { .. }))
    })
}

/// Returns what a client subscribes to or watches.
fn subscription_text(client: &Client) -> Option<String> {
    let mut subjects = client.subscriptions().map(|(_, subject)| subject);
    let subject = subjects.find(|subject| inbox_owner(subject).is_none());
    subject.map(str::to_owned).or_else(|| watch_text(client))
}

/// Returns the state of a user's program in a few words.
fn program_state_text(world: &World, process: ProcId) -> Option<String> {
    let program = world.program(process)?;
    Some(match (ProgramState::new(program, world.sim().state(process)?), program.waiting_line()) {
        (ProgramState::Running, _) if program.is_stalled(world.now()) => {
            ProgramState::Dormant.label().to_owned()
        }
        (ProgramState::Running, Some(source)) => format!("at line {}", source.line),
        (state, _) => state.label().to_owned(),
    })
}

pub(super) fn last_call(client: &Client) -> Option<&OpRecord> {
    // After a fetch without a message, the CLI asks the consumer for the reason.
    let is_lookup = |call: &Call| matches!(call, Call::Request { message, .. } if message.subject.contains(".API.CONSUMER.INFO."));
    client.ops().rev().map(|(_, op)| op).find(|op| op.part_of.is_none() && !is_lookup(&op.call))
}

/// Returns the colour of an app's activity.
pub(super) fn tone(client: &Client) -> Tone {
    let publish = last_call(client).filter(|op| matches!(*op.call, Call::JsPublish { .. }));
    match (client.activity(), publish.map(|op| op.outcome.as_deref())) {
        (Some(Activity::Crashed { .. }), _) => Tone::Fault,
        (Some(Activity::Working { .. }), _) => Tone::Text,
        (None | Some(Activity::Off), _) if last_call(client).and_then(failed_write).is_some() => {
            Tone::Fault
        }
        (None | Some(Activity::Off), Some(Some(outcome @ CallOutcome::Acked { .. })))
            if outcome.error().is_none() =>
        {
            Tone::Ack
        }
        (None, None) if last_call(client).is_some_and(has_stored_revision) => Tone::Ack,
        (None | Some(Activity::Off), Some(None | Some(CallOutcome::TimedOut { .. }))) => {
            Tone::Deliver
        }
        _ => Tone::Muted,
    }
}

fn has_stored_revision(op: &OpRecord) -> bool {
    matches!(op.outcome.as_deref(), Some(CallOutcome::Kv(Ok(KvResult::Revision(_)))))
}

/// Returns the words for a rejected publish or update, or a put without success; none for any other call.
pub(super) fn failed_write(op: &OpRecord) -> Option<&'static str> {
    match (&*op.call, op.outcome.as_deref()?) {
        (Call::JsPublish { .. }, CallOutcome::NoResponders) => Some("no responders"),
        (Call::JsPublish { .. }, outcome) if outcome.error().is_some() => Some("rejected"),
        (Call::Kv(_), CallOutcome::Kv(Err(KvError::WrongLast(_)))) => Some("wrong revision"),
        (Call::Kv(_), CallOutcome::Kv(Err(KvError::Exists(_)))) => Some("key exists"),
        (Call::Kv(call), CallOutcome::TimedOut { .. }) if call.act == OpKind::Put => {
            Some("put timed out")
        }
        (Call::Kv(call), CallOutcome::NoResponders | CallOutcome::Kv(Err(_)))
            if call.act == OpKind::Put =>
        {
            Some("put failed")
        }
        _ => None,
    }
}

/// Returns the sequences that an app has fetched by hand and not answered, unless their consumer is done
/// with them.
fn held_by_hand(world: &World, app: ProcId) -> Vec<u64> {
    let (Some(client), Some(cluster)) = (world.client(app), world.cluster_of(app)) else {
        return Vec::new();
    };
    let mut held = Vec::new();
    for deliveries in client.unanswered().chunk_by(|a, b| a.op == b.op) {
        let Delivery { stream, consumer, .. } = &deliveries[0].delivery;
        let view = world.consumer(cluster, stream, consumer);
        let best = view.as_ref().and_then(|it| it.best());
        let seqs = deliveries.iter().map(|it| it.delivery.stream_seq);
        for seq in seqs {
            // After max deliver, a late ack still counts.
            let is_open = |it: &Consumer| it.pending_ack(seq).is_some() || it.has_given_up(seq);
            if best.is_none_or(|it| is_open(it.consumer)) {
                held.push(seq);
            }
        }
    }
    held
}

/// Returns "holds #2, #3".
fn held_words(seqs: &[u64]) -> Option<String> {
    match *seqs {
        [] => None,
        [only] => Some(format!("holds #{only}")),
        [first, second] => Some(format!("holds #{first}, #{second}")),
        _ => Some(format!("holds {} messages", seqs.len())),
    }
}

/// Returns ever shorter words for the state of a reader whose card has no line for its activity.
pub(super) fn brief_states(world: &World, app: ProcId) -> Vec<String> {
    match world.client(app).and_then(Client::activity) {
        Some(Activity::Idle) => vec!["idle".to_owned()],
        Some(Activity::Preparing { .. }) => vec!["not ready".to_owned(), "waiting".to_owned()],
        Some(Activity::Off) => vec![SWITCHED_OFF.to_owned(), "off".to_owned()],
        _ => {
            let held = held_by_hand(world, app);
            held_words(&held).map_or_else(Vec::new, |it| vec![it, format!("{} held", held.len())])
        }
    }
}

/// Returns the value that an app has just read, with the server that has answered: "got mug = 12 from n1".
pub(super) fn value_with_server(names: Names<'_>, app: ProcId, width: f64) -> Option<String> {
    let world = names.world();
    let outcome = last_call(world.client(app)?)?.outcome.as_deref()?;
    let CallOutcome::Kv(Ok(KvResult::Entry(entry))) = outcome else { return None };
    let server = world.short_name(plain_traffic::last_answerer(names, app)?);
    let text = format!("{} from {server}", escaped(&entry.value, MAX_VALUE_CHARS));
    let key = &entry.key;
    let texts = [format!("got {key} = {text}"), format!("got {text}"), text];
    texts.into_iter().find(|text| TextStyle::Small.width(text) <= width)
}

/// Returns what an app's last call waits for, or its answer.
fn last_call_text(client: &Client) -> Option<String> {
    let op = last_call(client)?;
    if is_fetch_or_answer(&op.call) && client.app().is_none() {
        return Some("idle".to_owned());
    }
    if let Some(words) = failed_write(op) {
        return Some(words.to_owned());
    }
    let asks_for = match &*op.call {
        Call::JsPublish { .. } => "ack",
        Call::Request { .. } => "reply",
        Call::Kv(call) if !call.runs_until_cancelled() => "reply",
        Call::Object(call) if call.act == object::OpKind::Info => "reply",
        _ => return None,
    };
    Some(match op.outcome.as_deref() {
        None => format!("no {asks_for} yet"),
        Some(outcome) if outcome.error().is_some() => "failed".to_owned(),
        Some(CallOutcome::Acked { .. }) => "got ack".to_owned(),
        Some(CallOutcome::Kv(Ok(KvResult::Revision(revision)))) => format!("revision {revision}"),
        Some(CallOutcome::Kv(Ok(KvResult::Entry(entry)))) => {
            format!("got {} = {}", entry.key, escaped(&entry.value, MAX_VALUE_CHARS))
        }
        Some(CallOutcome::Kv(Ok(KvResult::Entries(entries)))) => {
            format!("got {}", count(entries.len() as u64, "revision"))
        }
        Some(CallOutcome::Object(Ok(ObjectResult::Info(info, _)))) => {
            format!("{} in {}", size(info.size), count(info.chunks, "chunk"))
        }
        Some(CallOutcome::Kv(Err(_)) | CallOutcome::Object(Err(_))) => "failed".to_owned(),
        Some(CallOutcome::Replies(replies)) => format!("got {}", replies.first()?.text()),
        Some(CallOutcome::TimedOut { .. }) => format!("no {asks_for}"),
        Some(CallOutcome::NoResponders) => "no responders".to_owned(),
        _ => return None,
    })
}

/// Returns the keys that an app watches in a bucket: "watches db.>".
fn watch_text(client: &Client) -> Option<String> {
    client.ops().find_map(|(_, op)| match &*op.call {
        Call::Kv(watch) if op.outcome.is_none() && watch.runs_until_cancelled() => {
            Some(match watch.keys.as_slice() {
                [] => format!("watches {}", watch.bucket),
                [all] if all == ">" => format!("watches {}", watch.bucket),
                keys => format!("watches {}", keys.join(", ")),
            })
        }
        _ => None,
    })
}

/// Returns the number of messages that an app's subscriptions have received.
pub(super) fn received(client: &Client) -> Option<u64> {
    if let Some(program) = client.app() {
        return Some(program.counters().received).filter(|received| *received > 0);
    }
    let counts = client.ops().filter_map(|(_, op)| {
        let listens = match &*op.call {
            Call::Subscribe { .. } => true,
            Call::Kv(watch) => watch.runs_until_cancelled(),
            _ => false,
        };
        listens.then_some(op.received_total)
    });
    counts.reduce(|a, b| a + b)
}
