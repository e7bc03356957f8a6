//! Calls that publish and subscribe.

use super::{Call, Cells};

pub(crate) static CALLS: &[&Call] = &[
    &PUBLISH,
    &PUBLISH_WITH_HEADERS,
    &PUBLISH_TO_ANYONE,
    &PUBLISH_TO_ANYONE_WITH_HEADERS,
    &REQUEST,
    &SUBSCRIBE,
    &ROUND_TRIP,
];

/// A header, for calls that send some.
pub(crate) static HEADER: Cells = Cells {
    python: "$name: $text",
    go: "message.Header.Add($name, $text)",
    javascript: "header.append($name, $text);",
    rust: "headers.append($name, $text);",
    cli: "",
};

/// The first line of the loop around a call that publishes several messages.
pub(crate) static LOOP: Cells = Cells {
    python: "for count in range(1, $end):",
    go: "for count := 1; count <= $messages; count++ {",
    javascript: "for (let count = 1; count <= $messages; count++) {",
    rust: "for count in 1..=$messages {",
    cli: "",
};

pub(crate) static PUBLISH: Call = Call {
    title: "Publish to a stream",
    opens: None,
    success_message: "",
    cells: Cells {
        python: "ack = await js.publish($subject, $value)\n\
                 print(ack.stream, ack.seq)",
        go: "ack, err := js.Publish(ctx, $subject, $value)?\n\
             fmt.Println(ack.Stream, ack.Sequence)",
        javascript: "const ack = await js.publish($subject, $value);\n\
                     console.log(ack.stream, ack.seq);",
        rust: "let ack = js.publish($subject, $value).await?.await?;\n\
               println!(\"{} {}\", ack.stream, ack.sequence);",
        cli: "nats pub -J $subject $value~messages: --count $messages~",
    },
};

pub(crate) static PUBLISH_WITH_HEADERS: Call = Call {
    title: "Publish to a stream, with headers",
    opens: None,
    success_message: "",
    cells: Cells {
        python: "ack = await js.publish($subject, $value, headers={$headers})\n\
                 print(ack.stream, ack.seq)",
        go: "message := nats.NewMsg($subject)\n\
             message.Data = $value\n\
             $headers\n\
             ack, err := js.PublishMsg(ctx, message)?\n\
             fmt.Println(ack.Stream, ack.Sequence)",
        javascript: "const header = headers();\n\
                     $headers\n\
                     const ack = await js.publish($subject, $value, { headers: header });\n\
                     console.log(ack.stream, ack.seq);",
        rust: "let mut headers = async_nats::HeaderMap::new();\n\
               $headers\n\
               let ack = js.publish_with_headers($subject, headers, $value).await?.await?;\n\
               println!(\"{} {}\", ack.stream, ack.sequence);",
        cli: "nats pub -J $subject $value $headers~messages: --count $messages~",
    },
};

pub(crate) static PUBLISH_TO_ANYONE: Call = Call {
    title: "Publish without waiting for an ack",
    opens: None,
    success_message: "Published.",
    cells: Cells {
        python: "await nc.publish($subject, $value~reply:, reply=$reply~)",
        go: "err = nc.Publish~reply:Request~($subject~reply:, $reply~, $value)?",
        javascript: "nc.publish($subject, $value~reply:, { reply: $reply }~);",
        rust: "client.publish~reply:_with_reply~($subject~reply:, $reply~, $value).await?;",
        cli: "nats pub $subject $value~reply: --reply $reply~~messages: --count $messages~",
    },
};

pub(crate) static PUBLISH_TO_ANYONE_WITH_HEADERS: Call = Call {
    title: "Publish with headers, without waiting for an ack",
    opens: None,
    success_message: "Published.",
    cells: Cells {
        python: "await nc.publish($subject, $value~reply:, reply=$reply~, headers={$headers})",
        go: "message := nats.NewMsg($subject)\n\
             message.Data = $value\n\
             $headers\n\
             ~reply:message.Reply = $reply\n~\
             err = nc.PublishMsg(message)?",
        javascript: "const header = headers();\n\
                     $headers\n\
                     nc.publish($subject, $value, { headers: header~reply:, reply: $reply~ });",
        rust: "let mut headers = async_nats::HeaderMap::new();\n\
               $headers\n\
               client.publish_with_~reply:reply_and_~headers($subject~reply:, $reply~, headers, $value).await?;",
        cli: "nats pub $subject $value $headers~reply: --reply $reply~~messages: --count $messages~",
    },
};

pub(crate) static REQUEST: Call = Call {
    title: "Send a request",
    opens: None,
    success_message: "",
    cells: Cells {
        python: "reply = await nc.request($subject, $value, timeout=$timeout\
                 ~headers:, headers={$headers}~)\n\
                 print(reply.data)",
        go: "message := nats.NewMsg($subject)\n\
             message.Data = $value\n\
             $headers\n\
             reply, err := nc.RequestMsg(message, $timeout)?\n\
             fmt.Println(string(reply.Data))",
        javascript: "~headers:const header = headers();\n$headers\n~\
                     const reply = await nc.request($subject, $value, \
                     { timeout: $timeout~headers:, headers: header~ });\n\
                     console.log(reply.string());",
        rust: "~headers:let mut headers = async_nats::HeaderMap::new();\n$headers\n~\
               let request = Request::new().payload($value);\n\
               ~headers:let request = request.headers(headers);\n~\
               let request = request.timeout(Some($timeout));\n\
               let reply = client.send_request($subject, request).await?;\n\
               println!(\"{:?}\", reply.payload);",
        cli: "nats request $subject $value~headers: $headers~~patience: --timeout $timeout~",
    },
};

pub(crate) static SUBSCRIBE: Call = Call {
    title: "Subscribe",
    opens: None,
    success_message: "",
    cells: Cells {
        python: "sub = await nc.subscribe($subject~queue:, queue=$queue~~count:, max_msgs=$count~)\n\
                 async for msg in sub.messages:\n\
                 \tprint(msg.subject, msg.data.decode())",
        go: "sub, err := nc.~queue:Queue~SubscribeSync($subject~queue:, $queue~)?\n\
             for ~count:n := 0; n < $count; n++ ~{\n\
             \tmsg, err := sub.NextMsgWithContext(ctx)?\n\
             \tfmt.Println(msg.Subject, string(msg.Data))\n\
             }",
        javascript: "const sub = nc.subscribe($subject~options:, {~~queue:queue: $queue,~\
                     ~count:max: $count~~options:}~);\n\
                     for await (const msg of sub) {\n\
                     \tconsole.log(msg.subject, msg.string());\n\
                     }",
        rust: "let mut sub = client.~queue:queue_~subscribe($subject~queue:, $queue.into()~).await?;\n\
               ~count:sub.unsubscribe_after($count).await?;\n~\
               while let Some(msg) = sub.next().await {\n\
               \tprintln!(\"{} {:?}\", msg.subject, msg.payload);\n\
               }",
        cli: "nats sub $subject~queue: --queue $queue~~count: --count $count~",
    },
};

pub(crate) static ROUND_TRIP: Call = Call {
    title: "Make a round trip to the server",
    opens: None,
    success_message: "The server answers.",
    cells: Cells {
        python: "await nc.flush()",
        go: "err = nc.Flush()?",
        javascript: "await nc.flush();",
        rust: "client.flush().await?;",
        cli: "nats rtt",
    },
};
