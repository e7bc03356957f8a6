//! `nats sub` on a stream: through a consumer of its own, through a named one, or with direct gets.

use serde_json::json;
use windtunnel_engine::client::{Answer, Call, CallOutcome, Deliver, Delivery};
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::api::AckPolicy;
use windtunnel_engine::nats::time::{parse_rfc3339, utc, utc_unix};

use super::received::{NumberedMessage, end_with_subscription, limit, numbered_messages};
use super::run::describe_failure;
use super::stream::stream_names;
use super::{HandlerResult, HandlerRun, Invocation, consumer, stream};
use crate::echo::LineBuilder;
use crate::format::{date_time, quoted};

/// The flags with which `nats sub` reads a stream.
pub(super) const FLAGS: [&str; 8] =
    ["stream", "durable", "direct", "all", "new", "last", "last-per-subject", "start-sequence"];

/// The number of messages that Go's client requests at once.
const PULL_BATCH: u32 = 500;
/// The most direct gets of one line: a client remembers only its latest operations.
const MAX_DIRECT_GETS: u64 = 200;
/// The status of a direct get that finds no message.
const NOT_FOUND: u16 = 404;

/// Reads the stream that the line names, or the one that stores its subject.
pub(super) fn subscribe(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let durable = invocation.text("durable");
    if durable.is_some() && invocation.arg(0).is_some() {
        return Err(run.fail("cannot specify both subjects and a durable consumer"));
    }
    if durable.is_some() && invocation.is_on("direct") {
        return Err(run.fail("cannot use direct get when a durable name is supplied"));
    }
    if invocation.has_flag("queue") {
        return Err(run.fail("queue group subscriptions are not supported with JetStream"));
    }
    let stream = stream_name(run, invocation)?;
    if invocation.is_on("direct") {
        return get_directly(run, invocation, &stream);
    }
    let call = match durable {
        Some(name) => named_consumer(run, invocation, stream, name)?,
        None => own_consumer(run, invocation, stream)?,
    };
    let view = run.start_op(call)?;
    let mut is_at_end = false;
    for received in numbered_messages(run, view) {
        let Some(delivery) = Delivery::from_message(received.message) else { continue };
        let heading = format!(
            "Received JetStream message: stream: {} seq: {} / pending: {} / subject: {} / time: {}",
            delivery.stream,
            delivery.stream_seq,
            delivery.pending,
            received.message.subject,
            date_time(utc(delivery.stored))
        );
        received.print(run, invocation, view.started, &heading);
        is_at_end |= delivery.pending == 0;
    }
    if is_at_end && invocation.is_on("terminate-at-end") {
        run.await_op(Call::Cancel { op: view.id })?;
    }
    end_with_subscription(run, view)
}

fn stream_name(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult<String> {
    if let Some(name) = invocation.text("stream") {
        return Ok(name.to_owned());
    }
    let names = stream_names(run, "", &json!({ "subject": invocation.arg(0) }).to_string())?;
    let Some(name) = names.into_iter().next() else {
        return Err(run.fail("nats: no stream matches subject"));
    };
    if !invocation.is_on("raw") {
        run.hint(format!("That subject belongs to the stream {name}."));
    }
    Ok(name)
}

/// Returns the start that the flags choose.
fn start(invocation: &Invocation) -> Deliver {
    match invocation.unsigned("start-sequence") {
        Some(seq @ 1..) => Deliver::Sequence(seq),
        _ if invocation.is_on("last") => Deliver::Last,
        _ if invocation.is_on("new") => Deliver::New,
        _ if invocation.is_on("last-per-subject") => Deliver::LastPerSubject,
        _ => Deliver::All,
    }
}

fn announce(run: &mut HandlerRun<'_>, invocation: &Invocation, what: &str) {
    if !invocation.is_on("raw") {
        run.log(format!("Subscribing to {what}"));
    }
}

/// Returns the call that reads a stream without acknowledgements.
fn own_consumer(
    run: &mut HandlerRun<'_>,
    invocation: &Invocation,
    stream: String,
) -> HandlerResult<Call> {
    let deliver = start(invocation);
    if invocation.is_on("terminate-at-end") {
        let info = stream::info(run, &stream)?;
        let has_messages = run.check("", info)?.state.messages > 0;
        expect_end(run, has_messages && deliver != Deliver::New);
    }
    let from = match deliver {
        Deliver::Sequence(seq) => format!("starting at sequence {seq}"),
        Deliver::Last => "from last received message".to_owned(),
        Deliver::New => "for new messages".to_owned(),
        Deliver::LastPerSubject => "for last message per subject".to_owned(),
        Deliver::All => "from first received message".to_owned(),
    };
    announce(run, invocation, &format!("subject {} {from}", invocation.arg(0).unwrap_or(">")));
    let filters = Vec::from_iter(invocation.arg(0).map(str::to_owned));
    Ok(Call::Ordered {
        stream,
        filters,
        deliver,
        pull: false,
        how: None,
        domain: None,
        max: limit(invocation),
    })
}

/// Returns the call that reads an existing consumer. As in the CLI, the ack policy decides about acks,
/// whatever `--ack` says.
fn named_consumer(
    run: &mut HandlerRun<'_>,
    invocation: &Invocation,
    stream: String,
    name: &str,
) -> HandlerResult<Call> {
    let info = consumer::load(run, &stream, name)?.map_err(|why| {
        let stop = run.fail(format!("error loading durable consumer {}: {why}", quoted(name)));
        let add = LineBuilder::new("nats consumer add")
            .arg(&stream)
            .arg(name)
            .add("--pull")
            .add("--defaults")
            .build();
        run.hint("If the consumer is missing, the real CLI creates a temporary one without acks.");
        run.hint(format!("Here, create it first: `{add}`"));
        stop
    })?;
    if info.config.filters().count() > 1 {
        return Err(run.fail("cannot subscribe to multi filter consumers"));
    }
    let kind = if info.config.is_push() { "push" } else { "pull" };
    let what = format!(
        "JetStream Stream {} using existing {kind} consumer {}",
        quoted(&stream),
        quoted(name)
    );
    announce(run, invocation, &what);
    if invocation.is_on("terminate-at-end") {
        expect_end(run, info.num_pending > 0);
    }
    Ok(Call::Consume {
        stream,
        consumer: Some(name.to_owned()),
        create: None,
        queue: None,
        answer: (info.config.ack_policy != AckPolicy::None).then_some(Answer::Ack),
        domain: None,
        batch: PULL_BATCH,
        max: limit(invocation),
    })
}

/// Lets the next command of a block wait for this one, unless no message is there to end it.
fn expect_end(run: &mut HandlerRun<'_>, has_messages: bool) {
    if has_messages {
        run.listens = Some(false);
    } else {
        run.hint(
            "No message is waiting, so the command will end after the next one arrives. Ctrl+C \
            stops it.",
        );
    }
}

/// Reads one message after the other, without a consumer.
fn get_directly(run: &mut HandlerRun<'_>, invocation: &Invocation, stream: &str) -> HandlerResult {
    let info = stream::info(run, stream)?;
    let info = run.check("", info)?;
    if !info.config.allow_direct {
        let why = format!("allow_direct is not set to true for stream {stream}");
        return Err(run.fail(format!("cannot enable direct gets: {why}")));
    }
    let (mut seq, from) = match start(invocation) {
        Deliver::Sequence(seq) => (seq, format!("sequence {seq}")),
        Deliver::Last => (info.state.last_seq, "the last message received".to_owned()),
        Deliver::All => (info.state.first_seq, "the first message received".to_owned()),
        Deliver::New | Deliver::LastPerSubject => {
            return Err(run.fail("here, --new and --last-per-subject work only without --direct"));
        }
    };
    let subjects = invocation.arg(0).map_or_else(|| info.config.subjects.join(", "), str::to_owned);
    let what = format!(
        "JetStream Stream (direct) holding messages with subject {subjects} starting with {from}"
    );
    announce(run, invocation, &what);
    let began = run.now();
    for number in 1..=MAX_DIRECT_GETS {
        let request = json!({ "seq": seq, "next_by_subj": invocation.arg(0).unwrap_or(">") });
        let message = match run.request(&format!("DIRECT.GET.{stream}"), request.to_string())? {
            CallOutcome::Replies(replies) if !replies.is_empty() => &replies[0],
            other => return Err(run.fail(describe_failure(other))),
        };
        match message.status() {
            Some((NOT_FOUND, _)) => {
                run.hint("There are no more messages. The real CLI keeps asking for new ones.");
                return Ok(());
            }
            Some((_, words)) => return Err(run.fail(format!("nats: {words}"))),
            None => {}
        }
        let found = message.header("Nats-Sequence").and_then(|it| it.parse().ok()).unwrap_or(seq);
        let heading = direct_heading(stream, found, message);
        NumberedMessage { number, at: run.now(), message }.print(run, invocation, began, &heading);
        if limit(invocation) == Some(number) {
            return Ok(());
        }
        seq = found.saturating_add(1);
    }
    run.hint(format!("At most {MAX_DIRECT_GETS} messages. For more, add --start-sequence {seq}."));
    Ok(())
}

fn direct_heading(stream: &str, seq: u64, reply: &Message) -> String {
    let subject = reply.header("Nats-Subject").unwrap_or_default();
    let stored = reply.header("Nats-Time-Stamp").and_then(parse_rfc3339);
    let time = stored.map(|nanos| date_time(utc_unix(nanos))).unwrap_or_default();
    format!(
        "Received JetStream message (direct): stream: {stream} seq {seq} / subject: {subject} / time: {time}"
    )
}
