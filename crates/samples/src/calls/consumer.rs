//! Calls on consumers, and answers to their messages.

use super::{Call, Cells};

pub(crate) static CALLS: &[&Call] =
    &[&CREATE, &UPDATE, &PAUSE, &RESUME, &INFO, &DELETE, &WORK, &READ];

/// The answers to a message, for [`WORK`].
pub(crate) static ACK: Cells = Cells {
    python: "await msg.ack()",
    go: "err = msg.Ack()?",
    javascript: "msg.ack();",
    rust: "msg.ack().await?;",
    cli: "--ack",
};

pub(crate) static NAK: Cells = Cells {
    python: "await msg.nak()",
    go: "err = msg.Nak()?",
    javascript: "msg.nak();",
    rust: "msg.ack_with(AckKind::Nak(None)).await?;",
    cli: "--nak",
};

pub(crate) static NAK_LATER: Cells = Cells {
    python: "await msg.nak(delay=$delay)",
    go: "err = msg.NakWithDelay($delay)?",
    javascript: "msg.nak($delay);",
    rust: "msg.ack_with(AckKind::Nak(Some($delay))).await?;",
    cli: "",
};

pub(crate) static TERM: Cells = Cells {
    python: "await msg.term()",
    go: "err = msg.Term()?",
    javascript: "msg.term();",
    rust: "msg.ack_with(AckKind::Term).await?;",
    cli: "--term",
};

/// No answer yet.
pub(crate) static LATER: Cells = Cells {
    python: "# Later: await msg.ack()",
    go: "// Later: msg.Ack()",
    javascript: "// Later: msg.ack();",
    rust: "// Later: msg.ack().await?;",
    cli: "--no-ack",
};

pub(crate) static IN_PROGRESS: Cells = Cells {
    python: "# Every few seconds, while the work continues:\nawait msg.in_progress()\n# When it is \
             done:\nawait msg.ack()",
    go: "// Every few seconds, while the work continues:\nerr = msg.InProgress()?\n// When it is \
         done:\nerr = msg.Ack()?",
    javascript: "// Every few seconds, while the work continues:\nmsg.working();\n// When it is \
                 done:\nmsg.ack();",
    rust: "// Every few seconds, while the work continues:\nmsg.ack_with(AckKind::Progress).await?;\n// \
           When it is done:\nmsg.ack().await?;",
    cli: "",
};

/// One in-progress signal, and no answer yet.
pub(crate) static SIGNAL: Cells = Cells {
    python: "await msg.in_progress()",
    go: "err = msg.InProgress()?",
    javascript: "msg.working();",
    rust: "msg.ack_with(AckKind::Progress).await?;",
    cli: "",
};

pub(crate) static CREATE: Call = Call {
    title: "Create a consumer",
    opens: None,
    success_message: "The consumer is ready.",
    cells: Cells {
        python: "await js.add_consumer($stream, durable_name=$consumer, $fields)",
        go: "config := jetstream.ConsumerConfig{Durable: $consumer, $fields}\n\
             _, err = js.CreateConsumer(ctx, $stream, config)?",
        javascript: "await jsm.consumers.add($stream, { durable_name: $consumer, $fields });",
        rust: "let stream = js.get_stream($stream).await?;\n\
               stream.create_consumer(pull::Config { durable_name: Some($consumer.into()), $fields, ..Default::default() }).await?;",
        cli: "nats consumer add $stream $consumer --pull $fields --defaults",
    },
};

pub(crate) static UPDATE: Call = Call {
    title: "Change a consumer",
    opens: None,
    success_message: "The consumer is changed.",
    cells: Cells {
        python: "info = await js.consumer_info($stream, $consumer)\n\
                 # add_consumer also updates a consumer.\n\
                 await js.add_consumer($stream, info.config, $fields)",
        go: "consumer, err := js.Consumer(ctx, $stream, $consumer)?\n\
             config := consumer.CachedInfo().Config\n\
             $changes\n\
             _, err = js.UpdateConsumer(ctx, $stream, config)?",
        javascript: "await jsm.consumers.update($stream, $consumer, { $fields });",
        rust: "let stream = js.get_stream($stream).await?;\n\
               let mut config = stream.consumer_info($consumer).await?.config;\n\
               $changes\n\
               stream.update_consumer(config).await?;",
        cli: "nats consumer edit $stream $consumer $fields --force",
    },
};

pub(crate) static PAUSE: Call = Call {
    title: "Pause a consumer",
    opens: None,
    success_message: "The consumer is paused.",
    cells: Cells {
        python: "pause = timedelta(seconds=$pause)\n\
                 until = datetime.now(timezone.utc) + pause\n\
                 await js.pause_consumer($stream, $consumer, pause_until=until.isoformat())",
        go: "until := time.Now().Add($pause)\n\
             _, err = js.PauseConsumer(ctx, $stream, $consumer, until)?",
        javascript: "const until = new Date(Date.now() + $pause);\n\
                     await jsm.consumers.pause($stream, $consumer, until);",
        rust: "let until = SystemTime::now() + $pause;\n\
               let stream = js.get_stream($stream).await?;\n\
               stream.pause_consumer($consumer, until.into()).await?;",
        cli: "nats consumer pause $stream $consumer $pause --force",
    },
};

pub(crate) static RESUME: Call = Call {
    title: "Resume a consumer",
    opens: None,
    success_message: "The consumer continues.",
    cells: Cells {
        python: "await js.resume_consumer($stream, $consumer)",
        go: "_, err = js.ResumeConsumer(ctx, $stream, $consumer)?",
        javascript: "await jsm.consumers.resume($stream, $consumer);",
        rust: "let stream = js.get_stream($stream).await?;\n\
               stream.resume_consumer($consumer).await?;",
        cli: "nats consumer resume $stream $consumer --force",
    },
};

pub(crate) static INFO: Call = Call {
    title: "Get consumer info",
    opens: None,
    success_message: "",
    cells: Cells {
        python: "info = await js.consumer_info($stream, $consumer)\n\
                 print(info.num_pending, info.num_ack_pending)",
        go: "consumer, err := js.Consumer(ctx, $stream, $consumer)?\n\
             info := consumer.CachedInfo()\n\
             fmt.Println(info.NumPending, info.NumAckPending)",
        javascript: "const info = await jsm.consumers.info($stream, $consumer);\n\
                     console.log(info.num_pending, info.num_ack_pending);",
        rust: "let stream = js.get_stream($stream).await?;\n\
               let info = stream.consumer_info($consumer).await?;\n\
               println!(\"{} {}\", info.num_pending, info.num_ack_pending);",
        cli: "nats consumer info $stream $consumer",
    },
};

pub(crate) static DELETE: Call = Call {
    title: "Delete a consumer",
    opens: None,
    success_message: "The consumer is deleted.",
    cells: Cells {
        python: "await js.delete_consumer($stream, $consumer)",
        go: "err = js.DeleteConsumer(ctx, $stream, $consumer)?",
        javascript: "await jsm.consumers.delete($stream, $consumer);",
        rust: "let stream = js.get_stream($stream).await?;\n\
               stream.delete_consumer($consumer).await?;",
        cli: "nats consumer rm $stream $consumer --force",
    },
};

pub(crate) static WORK: Call = Call {
    title: "Fetch a message and respond",
    opens: None,
    success_message: "",
    cells: Cells {
        python: "tasks = await js.pull_subscribe_bind(consumer=$consumer, stream=$stream)\n\
                 for msg in await tasks.fetch(1, timeout=5):\n\
                 \tprint(msg.data, msg.metadata.num_delivered)\n\
                 \t$answer",
        go: "tasks, err := js.Consumer(ctx, $stream, $consumer)?\n\
             msg, err := tasks.Next(jetstream.FetchMaxWait(5 * time.Second))?\n\
             fmt.Println(string(msg.Data()))\n\
             $answer",
        javascript: "const tasks = await js.consumers.get($stream, $consumer);\n\
                     const msg = await tasks.next({ expires: 5000 });\n\
                     if (msg) {\n\
                     \tconsole.log(msg.string(), msg.info.deliveryCount);\n\
                     \t$answer\n\
                     }",
        rust: "let stream = js.get_stream($stream).await?;\n\
               let tasks: PullConsumer = stream.get_consumer($consumer).await?;\n\
               let mut batch = tasks.batch().max_messages(1).messages().await?;\n\
               while let Some(msg) = batch.try_next().await? {\n\
               \tprintln!(\"{:?} {}\", msg.payload, msg.info()?.delivered);\n\
               \t$answer\n\
               }",
        cli: "nats consumer next $stream $consumer $answer",
    },
};

/// It is also the lower-level call of a watch, which is why it can skip the markers of deleted keys.
pub(crate) static READ: Call = Call {
    title: "Read a stream in order",
    opens: None,
    success_message: "",
    cells: Cells {
        python: r#"config = ConsumerConfig($fields)
sub = await js.subscribe($subject, stream=$stream, ordered_consumer=True, config=config)
async for msg in sub.messages:
~ignoreDeletes:    markers = {"KV-Operation", "Nats-Marker-Reason"}
    if markers.intersection(msg.headers or []):
        continue
~    print(msg.subject, msg.data)"#,
        go: r#"config := jetstream.OrderedConsumerConfig{FilterSubjects: []string{$subject}, $fields}
reader, err := js.OrderedConsumer(ctx, $stream, config)?
messages, err := reader.Messages()?
for {
    msg, err := messages.Next()?
    fmt.Println(msg.Subject(), string(msg.Data()))
}"#,
        javascript: r#"const reader = await js.consumers.get($stream, { filter_subjects: $subject, $fields });
for await (const msg of await reader.consume()) {
    console.log(msg.subject, msg.string());
}"#,
        rust: r#"let stream = js.get_stream($stream).await?;
let config = pull::OrderedConfig { filter_subject: $subject.into(), $fields, ..Default::default() };
let reader = stream.create_consumer(config).await?;
let mut messages = reader.messages().await?;
while let Some(msg) = messages.try_next().await? {
~ignoreDeletes:    let headers = msg.headers.clone().unwrap_or_default();
    let marker = headers.get("Nats-Marker-Reason");
    if marker.or(headers.get("KV-Operation")).is_some() {
        continue;
    }
~    println!("{} {:?}", msg.subject, msg.payload);
}"#,
        cli: "nats sub $subject --stream $stream~all: --all~~last: --last~~new: --new~\
              ~each: --last-per-subject~~sequence: --start-sequence $sequence~",
    },
};
