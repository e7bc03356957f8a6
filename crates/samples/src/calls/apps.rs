//! The built-in publishers and workers as programs. The CLI has no loops, so it has none of them.

use super::{Call, Cells};

pub(crate) static CALLS: &[&Call] = &[&PUBLISHER, &CORE_PUBLISHER, &WORKER];

pub(crate) static PUBLISHER: Call = Call {
    title: "Publish to a stream at an interval",
    opens: None,
    success_message: "",
    cells: Cells {
        python: r#"due = time.monotonic()
for count in ~limit:range(1, $end)~~endless:itertools.count(1)~:
    subject = $subject
    data = $value~size:.ljust($size, b".")~
~id:    headers = {"Nats-Msg-Id": $id}
~~retries:    retries = $retries
~    while True:
        await asyncio.sleep(due - time.monotonic())
        due = time.monotonic() + $every
        try:
            ack = await js.publish(subject, data~id:, headers=headers~~timeout:, timeout=$timeout~)
            print(ack.stream, ack.seq)
        except NoStreamResponseError:
            continue  # It is not stored.
        except asyncio.TimeoutError:
            print("no ack")  # It may be stored.
~insists:            continue
~~retries:            if retries > 0:
                retries -= 1
                continue
~        except APIError as error:
            print("rejected:", error)
        break"#,
        go: r#"~timeout:js, err = jetstream.New(nc, jetstream.WithDefaultTimeout($timeout))?
~due := time.Now()
for count := 1; ~limit:count <= $limit~; count++ {
    subject := $subject
    data := $value
~size:    for len(data) < $size {
        data = append(data, '.')
    }
~~id:    id := jetstream.WithMsgID($id)
~~retries:    retries := $retries
~    for {
        time.Sleep(time.Until(due))
        due = time.Now().Add($every)
        ack, err := js.Publish(ctx, subject, data~id:, id~)
        if errors.Is(err, jetstream.ErrNoStreamResponse) {
            continue // It is not stored.
        } else if errors.Is(err, context.DeadlineExceeded) {
            fmt.Println("no ack") // It may be stored.
~insists:            continue
~~retries:            if retries > 0 {
                retries--
                continue
            }
~        } else if err != nil {
            fmt.Println("rejected:", err)
        } else {
            fmt.Println(ack.Stream, ack.Sequence)
        }
        break
    }
}"#,
        javascript: r#"let due = Date.now();
for (let count = 1; ~limit:count <= $limit~; count++) {
    const subject = $subject;
    ~size:let~~unpadded:const~ data = $value;
~size:    data = data.padEnd($size, ".");
~~options:    const options = {~~id:msgID: $id,~~timeout:timeout: $timeout~~options:};
~~retries:    let retries = $retries;
~    while (true) {
        await delay(Math.max(0, due - Date.now()));
        due = Date.now() + $every;
        try {
            const ack = await js.publish(subject, data~options:, options~);
            console.log(ack.stream, ack.seq);
        } catch (error) {
            if (error.name === "JetStreamNotEnabled") {
                continue; // It is not stored.
            } else if (error.name === "JetStreamApiError") {
                console.log("rejected:", error.message);
            } else {
                console.log("no ack"); // It may be stored.
~insists:                continue;
~~retries:                if (retries-- > 0) {
                    continue;
                }
~            }
        }
        break;
    }
}"#,
        rust: r#"~timeout:let mut js = js;
js.set_timeout($timeout);
~let mut due = Instant::now();
for count in 1..~limit:=$limit~ {
    let subject = $subject;
    let ~size:mut ~data: Vec<u8> = $value;
~size:    data.resize(data.len().max($size), b'.');
~    let message = PublishMessage::build().payload(data.into());
~id:    let message = message.message_id($id);
~~retries:    let mut retries = $retries;
~    loop {
        sleep_until(due).await;
        due = Instant::now() + $every;
        let sent = js.send_publish(subject.to_owned(), message.clone()).await?;
        match sent.await.map_err(|error| (error.kind(), error)) {
            Ok(ack) => println!("{} {}", ack.stream, ack.sequence),
            // It is not stored.
            Err((PublishErrorKind::StreamNotFound, _)) => {
                continue;
            }
            Err((PublishErrorKind::TimedOut, _)) => {
                println!("no ack"); // It may be stored.
~insists:                continue;
~~retries:                if retries > 0 {
                    retries -= 1;
                    continue;
                }
~            }
            Err((_, error)) => {
                println!("rejected: {error}");
            }
        }
        break;
    }
}"#,
        cli: "",
    },
};

pub(crate) static CORE_PUBLISHER: Call = Call {
    title: "Publish at an interval, without acks",
    opens: None,
    success_message: "",
    cells: Cells {
        python: r#"for count in ~limit:range(1, $end)~~endless:itertools.count(1)~:
    data = $value~size:.ljust($size, b".")~
    await nc.publish($subject, data~id:, headers={"Nats-Msg-Id": $id}~)
    await asyncio.sleep($every)"#,
        go: r#"for count := 1; ~limit:count <= $limit~; count++ {
    message := nats.NewMsg($subject)
    message.Data = $value
~size:    for len(message.Data) < $size {
        message.Data = append(message.Data, '.')
    }
~~id:    message.Header.Add("Nats-Msg-Id", $id)
~    err = nc.PublishMsg(message)?
    time.Sleep($every)
}"#,
        javascript: r#"for (let count = 1; ~limit:count <= $limit~; count++) {
    const data = $value;
~id:    const header = headers();
    header.append("Nats-Msg-Id", $id);
~    nc.publish($subject, data~size:.padEnd($size, ".")~~id:, { headers: header }~);
    await delay($every);
}"#,
        rust: r#"for count in 1..~limit:=$limit~ {
    let ~size:mut ~data: Vec<u8> = $value;
~size:    data.resize(data.len().max($size), b'.');
~~id:    let mut headers = async_nats::HeaderMap::new();
    headers.append("Nats-Msg-Id", $id);
~    client.publish~id:_with_headers~($subject, ~id:headers, ~data.into()).await?;
    sleep($every).await;
}"#,
        cli: "",
    },
};

pub(crate) static WORKER: Call = Call {
    title: "Work on a consumer's messages",
    opens: None,
    success_message: "",
    cells: Cells {
        python: r#"tasks = await js.pull_subscribe_bind(consumer=$consumer, stream=$stream)
while True:
    try:
~fields:        try:
            await js.consumer_info($stream, $consumer)
        except NotFoundError:
            await js.add_consumer($stream, durable_name=$consumer, $fields)
~        while True:
            for msg in await tasks.fetch($batch, timeout=30):
                $answer
    except asyncio.TimeoutError:
        pass  # There was nothing to do.
    except nats.errors.Error as error:
        print(error)
        await asyncio.sleep(1)"#,
        go: r#"work := func() error {
    tasks, err := js.Consumer(ctx, $stream, $consumer)
~fields:    if errors.Is(err, jetstream.ErrConsumerNotFound) {
        config := jetstream.ConsumerConfig{Durable: $consumer, $fields}
        tasks, err = js.CreateConsumer(ctx, $stream, config)
    }
~    if err != nil {
        return err
    }
    for {
        batch, err := tasks.Fetch($batch)?
        for msg := range batch.Messages() {
            $answer
        }
        err = batch.Error()?
    }
}
for {
    fmt.Println(work())
    time.Sleep(time.Second)
}"#,
        javascript: r#"while (true) {
    try {
~fields:        try {
            await jsm.consumers.info($stream, $consumer);
        } catch (error) {
            if (error.name !== "ConsumerNotFoundError") {
                throw error;
            }
            await jsm.consumers.add($stream, { durable_name: $consumer, $fields });
        }
~        const tasks = await js.consumers.get($stream, $consumer);
        while (true) {
            const batch = await tasks.fetch({ max_messages: $batch });
            for await (const msg of batch) {
                $answer
            }
        }
    } catch (error) {
        console.log(error.message);
        await delay(1000);
    }
}"#,
        rust: r#"loop {
    let ended: Result<(), async_nats::Error> = async {
        let stream = js.get_stream($stream).await?;
~fields:        let durable_name = Some($consumer.into());
        let config = pull::Config { durable_name, $fields, ..Default::default() };
~        let tasks: PullConsumer = stream.get_~fields:or_create_~consumer($consumer~fields:, config~).await?;
        loop {
            let request = tasks.batch().max_messages($batch);
            let request = request.expires(Duration::from_secs(30));
            let mut batch = request.messages().await?;
            while let Some(msg) = batch.try_next().await? {
                $answer
            }
        }
    }.await;
    println!("{ended:?}");
    sleep(Duration::from_secs(1)).await;
}"#,
        cli: "",
    },
};

/// The code with which a [`WORKER`] handles a message. A sleep stands for the work.
pub(crate) static PROCESS: Cells = Cells {
    python: r#"print(msg.data)
~signals:for _ in range($signals):
    await asyncio.sleep($interval)
    await msg.in_progress()
~await asyncio.sleep($rest)  # The work.
~crashes:# A fault can crash the app here.
~~nak:if random.random() < $nak:
    await msg.nak(~~delay:delay=$delay~~nak:)
    continue
~~term:if random.random() < $term:
    await msg.term()
    continue
~await msg.ack()"#,
    go: r#"fmt.Println(string(msg.Data()))
~signals:for range $signals {
    time.Sleep($interval)
    err = msg.InProgress()?
}
~time.Sleep($rest) // The work.
~crashes:// A fault can crash the app here.
~~nak:if rand.Float64() < $nak {
    err = msg.Nak~~delay:WithDelay~~nak:(~~delay:$delay~~nak:)?
    continue
}
~~term:if rand.Float64() < $term {
    err = msg.Term()?
    continue
}
~err = msg.Ack()?"#,
    javascript: r#"console.log(msg.string());
~signals:for (let n = 0; n < $signals; n++) {
    await delay($interval);
    msg.working();
}
~await delay($rest); // The work.
~crashes:// A fault can crash the app here.
~~nak:if (Math.random() < $nak) {
    msg.nak(~~delay:$delay~~nak:);
    continue;
}
~~term:if (Math.random() < $term) {
    msg.term();
    continue;
}
~msg.ack();"#,
    rust: r#"println!("{:?}", msg.payload);
~signals:for _ in 0..$signals {
    sleep($interval).await;
    msg.ack_with(AckKind::Progress).await?;
}
~// The work.
sleep($rest).await;
~crashes:// A fault can crash the app here.
~~nak:if rand::random_bool($nak) {
    msg.ack_with(AckKind::Nak(~~delay:Some($delay)~~immediate:None~~nak:)).await?;
    continue;
}
~~term:if rand::random_bool($term) {
    msg.ack_with(AckKind::Term).await?;
    continue;
}
~msg.ack().await?;"#,
    cli: "",
};
