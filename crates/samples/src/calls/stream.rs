//! Calls on streams and their messages.

use super::{Call, Cells};

pub(crate) static CALLS: &[&Call] = &[
    &CREATE,
    &UPDATE,
    &UPDATE_BUCKET,
    &UPDATE_STORE,
    &INFO,
    &MIRROR_INFO,
    &PURGE,
    &DELETE,
    &GET_MESSAGE,
    &DELETE_MESSAGE,
];

pub(crate) static CREATE: Call = Call {
    title: "Create a stream",
    opens: None,
    success_message: "The stream is ready.",
    cells: Cells {
        python: "await js.add_stream(name=$stream, $fields)",
        go: "_, err = js.CreateStream(ctx, jetstream.StreamConfig{Name: $stream, $fields})?",
        javascript: "await jsm.streams.add({ name: $stream, $fields });",
        rust: "js.create_stream(stream::Config { name: $stream.into(), $fields, ..Default::default() }).await?;",
        cli: "nats stream add $stream $flags --defaults",
    },
};

/// The server takes a complete configuration: missing fields would return to their defaults.
pub(crate) static UPDATE: Call = Call {
    title: "Change a stream",
    opens: None,
    success_message: "The stream is changed.",
    cells: Cells {
        python: "info = await js.stream_info($stream)\n\
                 await js.update_stream(info.config, $fields)",
        go: "stream, err := js.Stream(ctx, $stream)?\n\
             config := stream.CachedInfo().Config\n\
             $changes\n\
             _, err = js.UpdateStream(ctx, config)?",
        javascript: "await jsm.streams.update($stream, { $fields });",
        rust: "let stream = js.get_stream($stream).await?;\n\
               let mut config = stream.cached_info().config.clone();\n\
               $changes\n\
               js.update_stream(config).await?;",
        cli: "nats stream edit $stream $fields --force",
    },
};

/// The client libraries change a bucket or a store through its stream.
pub(crate) static UPDATE_BUCKET: Call = Call {
    title: "Change a bucket",
    opens: None,
    success_message: "",
    cells: Cells { cli: "nats kv edit $bucket $fields", ..Cells::all("") },
};

pub(crate) static UPDATE_STORE: Call = Call {
    title: "Change an object store",
    opens: None,
    success_message: "",
    cells: Cells { cli: "nats object edit $bucket $fields", ..Cells::all("") },
};

pub(crate) static INFO: Call = Call {
    title: "Get stream info",
    opens: None,
    success_message: "",
    cells: Cells {
        python: "info = await js.stream_info($stream)\n\
                 state = info.state\n\
                 print(state.messages, state.first_seq, state.last_seq)",
        go: "stream, err := js.Stream(ctx, $stream)?\n\
             state := stream.CachedInfo().State\n\
             fmt.Println(state.Msgs, state.FirstSeq, state.LastSeq)",
        javascript: "const { state } = await jsm.streams.info($stream);\n\
                     console.log(state.messages, state.first_seq, state.last_seq);",
        rust: "let stream = js.get_stream($stream).await?;\n\
               let state = &stream.cached_info().state;\n\
               println!(\"{} {}\", state.messages, state.last_sequence);",
        cli: "nats stream info $stream",
    },
};

pub(crate) static MIRROR_INFO: Call = Call {
    title: "Get a mirror's lag",
    opens: None,
    success_message: "",
    cells: Cells {
        python: "info = await js.stream_info($stream)\n\
                 mirror = info.mirror\n\
                 print(\"lag:\", mirror.lag)\n\
                 print(\"last seen:\", mirror.active / 1e9, \"seconds ago\")",
        go: "stream, err := js.Stream(ctx, $stream)?\n\
             mirror := stream.CachedInfo().Mirror\n\
             fmt.Println(\"lag:\", mirror.Lag)\n\
             fmt.Println(\"last seen:\", mirror.Active, \"ago\")",
        javascript: "const { mirror } = await jsm.streams.info($stream);\n\
                     console.log(\"lag:\", mirror.lag);\n\
                     console.log(\"last seen:\", mirror.active / 1e9, \"seconds ago\");",
        rust: "let stream = js.get_stream($stream).await?;\n\
               if let Some(mirror) = &stream.cached_info().mirror {\n\
               \tprintln!(\"lag: {}\", mirror.lag);\n\
               \tprintln!(\"last seen: {:?} ago\", mirror.active);\n\
               }",
        cli: "nats stream info $stream",
    },
};

pub(crate) static PURGE: Call = Call {
    title: "Purge a stream",
    opens: None,
    success_message: "The messages are deleted.",
    cells: Cells {
        python: "await js.purge_stream($stream~subject:, subject=$subject~~keep:, keep=$keep~~seq:, seq=$seq~)",
        go: "stream, err := js.Stream(ctx, $stream)?\n\
             err = stream.Purge(ctx~subject:, jetstream.WithPurgeSubject($subject)~\
             ~keep:, jetstream.WithPurgeKeep($keep)~~seq:, jetstream.WithPurgeSequence($seq)~)?",
        javascript: "await jsm.streams.purge($stream~only:, {~~subject:filter: $subject,~\
                     ~keep:keep: $keep,~~seq:seq: $seq~~only:}~);",
        rust: "js.get_stream($stream).await?.purge()\
               ~subject:.filter($subject)~~keep:.keep($keep)~~seq:.sequence($seq)~.await?;",
        cli: "nats stream purge $stream~subject: --subject $subject~~keep: --keep $keep~~seq: --seq $seq~ --force",
    },
};

pub(crate) static DELETE: Call = Call {
    title: "Delete a stream",
    opens: None,
    success_message: "The stream is deleted.",
    cells: Cells {
        python: "await js.delete_stream($stream)",
        go: "err = js.DeleteStream(ctx, $stream)?",
        javascript: "await jsm.streams.delete($stream);",
        rust: "js.delete_stream($stream).await?;",
        cli: "nats stream rm $stream --force",
    },
};

pub(crate) static GET_MESSAGE: Call = Call {
    title: "Get a message",
    opens: None,
    success_message: "",
    cells: Cells {
        python: "msg = await js~sequence:.get_msg($stream, $sequence)~~last:.get_last_msg($stream, $last)~\n\
                 print(msg.subject, msg.data.decode())",
        go: "stream, err := js.Stream(ctx, $stream)?\n\
             msg, err := stream.Get~sequence:Msg(ctx, $sequence)~~last:LastMsgForSubject(ctx, $last)~?\n\
             fmt.Println(msg.Subject, string(msg.Data))",
        javascript: "const msg = await jsm.streams.getMessage($stream, {~sequence:seq: $sequence~~last:last_by_subj: $last~});\n\
                     console.log(msg?.subject, msg?.string());",
        rust: "let stream = js.get_stream($stream).await?;\n\
               let msg = stream.get_~sequence:raw_message($sequence)~\
               ~last:last_raw_message_by_subject($last)~.await?;\n\
               println!(\"{} {:?}\", msg.subject, msg.payload);",
        cli: "nats stream get $stream~sequence: $sequence~~last: --last-for $last~",
    },
};

pub(crate) static DELETE_MESSAGE: Call = Call {
    title: "Delete a message",
    opens: None,
    success_message: "The message is deleted.",
    cells: Cells {
        python: "await js.delete_msg($stream, $sequence)",
        go: "stream, err := js.Stream(ctx, $stream)?\n\
             err = stream.DeleteMsg(ctx, $sequence)?",
        javascript: "await jsm.streams.deleteMessage($stream, $sequence);",
        rust: "let stream = js.get_stream($stream).await?;\n\
               stream.delete_message($sequence).await?;",
        cli: "nats stream rmm $stream $sequence --force",
    },
};
