//! Calls on consumers, and answers to their messages.

use super::{Call, Cells};

pub(crate) static CALLS: &[&Call] = &[&CREATE, &UPDATE, &PAUSE, &RESUME, &INFO, &DELETE, &WORK];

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
    javascript: "msg.nak($millis);",
    rust: "msg.ack_with(AckKind::Nak(Some($delay))).await?;",
    cli: "--nak",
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
    cli: "--ack",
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
        python: "await js.pause_consumer($stream, $consumer, pause_until=$until)",
        go: "until, err := time.Parse(time.RFC3339, $until)?\n\
             _, err = js.PauseConsumer(ctx, $stream, $consumer, until)?",
        javascript: "await jsm.consumers.pause($stream, $consumer, new Date($until));",
        rust: "let until = async_nats::datetime::parse_rfc3339($until)?;\n\
               let stream = js.get_stream($stream).await?;\n\
               stream.pause_consumer($consumer, until).await?;",
        cli: "nats consumer pause $stream $consumer $until --force",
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
