//! The built-in apps that write to a bucket, as programs.

use super::bucket::OPEN;
use super::{Call, Cells};

pub(crate) static CALLS: &[&Call] = &[&SERVICE, &ELECTOR, &COUNTER];

pub(crate) static SERVICE: Call = Call {
    title: "Renew a key at an interval",
    opens: Some(&OPEN),
    success_message: "",
    cells: Cells {
        python: r#"while True:
    try:
        print(await kv.put($key, $value))
    except nats.errors.Error as error:
        print(error)
    await asyncio.sleep($every)"#,
        go: r#"for {
    fmt.Println(kv.Put(ctx, $key, $value))
    time.Sleep($every)
}"#,
        javascript: r#"while (true) {
    try {
        console.log(await kv.put($key, $value));
    } catch (error) {
        console.log(error.message);
    }
    await delay($every);
}"#,
        rust: r#"loop {
    let revision = kv.put($key, $value).await;
    println!("{revision:?}");
    sleep($every).await;
}"#,
        cli: "",
    },
};

pub(crate) static ELECTOR: Call = Call {
    title: "Compete for a key, and renew it",
    opens: Some(&OPEN),
    success_message: "",
    cells: Cells {
        python: r#"revision = 0  # Only the leader has one.
~ttl:renewed = time.monotonic()
~while True:
~ttl:    if time.monotonic() - renewed > $ttl:
        revision = 0
~    try:
        if revision:
            revision = await kv.update($key, $value, last=revision)
        else:
            revision = await kv.create($key, $value)
~ttl:        renewed = time.monotonic()
~    except KeyWrongLastSequenceError:
        revision = 0
    except nats.errors.Error as error:
        print(error)
    print("leader:", revision > 0)
    await asyncio.sleep($every)"#,
        go: r#"var revision uint64 // Only the leader has one.
~ttl:renewed := time.Now()
~for {
~ttl:    if time.Since(renewed) > $ttl {
        revision = 0
    }
~    var next uint64
    if revision > 0 {
        next, err = kv.Update(ctx, $key, $value, revision)
    } else {
        next, err = kv.Create(ctx, $key, $value)
    }
    if err == nil {
        revision = next
~ttl:        renewed = time.Now()
~    } else if errors.Is(err, jetstream.ErrKeyRevisionMismatch) {
        revision = 0
    }
    fmt.Println("leader:", revision > 0)
    time.Sleep($every)
}"#,
        javascript: r#"let revision = 0; // Only the leader has one.
~ttl:let renewed = Date.now();
~while (true) {
~ttl:    if (Date.now() - renewed > $ttl) {
        revision = 0;
    }
~    try {
        if (revision > 0) {
            revision = await kv.update($key, $value, revision);
        } else {
            revision = await kv.create($key, $value);
        }
~ttl:        renewed = Date.now();
~    } catch (error) {
        if (/wrong last sequence/.test(error.message)) {
            revision = 0;
        }
    }
    console.log("leader:", revision > 0);
    await delay($every);
}"#,
        rust: r#"let mut revision = 0; // Only the leader has one.
~ttl:let mut renewed = Instant::now();
~loop {
~ttl:    if renewed.elapsed() > $ttl {
        revision = 0;
    }
~    let next = if revision > 0 {
        let next = kv.update($key, $value, revision).await;
        let lost = kv::UpdateErrorKind::WrongLastRevision;
        if next.as_ref().is_err_and(|it| it.kind() == lost) {
            revision = 0;
        }
        next.ok()
    } else {
        kv.create($key, $value).await.ok()
    };
    if let Some(next) = next {
        revision = next;
~ttl:        renewed = Instant::now();
~    }
    println!("leader: {}", revision > 0);
    sleep($every).await;
}"#,
        cli: "",
    },
};

pub(crate) static COUNTER: Call = Call {
    title: "Read a number, and write the next",
    opens: Some(&OPEN),
    success_message: "",
    cells: Cells {
        python: r#"written = 0
while ~limit:written < $limit~~endless:True~:
    try:
        try:
            entry = await kv.get($key)
            number = int(entry.value)
        except KeyNotFoundError:
            entry, number = None, 0
        await asyncio.sleep($think)
        value = str(number + 1).encode()
~safe:        if entry:
            await kv.update($key, value, last=entry.revision)
        else:
            await kv.create($key, value)
~~unsafe:        await kv.put($key, value)
~        written += 1
        print(number + 1)
~safe:    except KeyWrongLastSequenceError:
        continue  # Another app was first.
~    except nats.errors.Error as error:
        print(error)
    await asyncio.sleep($rest)"#,
        go: r#"for written := 0; ~limit:written < $limit~; {
    number := 0
    entry, err := kv.Get(ctx, $key)
    if err == nil {
        number, _ = strconv.Atoi(string(entry.Value()))
    } else if !errors.Is(err, jetstream.ErrKeyNotFound) {
        fmt.Println(err)
        time.Sleep($every)
        continue
    }
    time.Sleep($think)
    value := []byte(strconv.Itoa(number + 1))
~safe:    if err == nil {
        _, err = kv.Update(ctx, $key, value, entry.Revision())
    } else {
        _, err = kv.Create(ctx, $key, value)
    }
    if errors.Is(err, jetstream.ErrKeyRevisionMismatch) || errors.Is(err, jetstream.ErrKeyExists) {
        continue // Another app was first.
    }
~~unsafe:    _, err = kv.Put(ctx, $key, value)
~    if err == nil {
        written++
    }
    fmt.Println(number+1, err)
    time.Sleep($rest)
}"#,
        javascript: r#"for (let written = 0; ~limit:written < $limit~; ) {
    try {
        const entry = await kv.get($key);
        const exists = entry?.operation === "PUT";
        const number = exists ? Number(entry.string()) : 0;
        await delay($think);
        const value = String(number + 1);
~safe:        if (exists) {
            await kv.update($key, value, entry.revision);
        } else {
            await kv.create($key, value);
        }
~~unsafe:        await kv.put($key, value);
~        written++;
        console.log(value);
    } catch (error) {
~safe:        if (/wrong last sequence/.test(error.message)) {
            continue; // Another app was first.
        }
~        console.log(error.message);
    }
    await delay($rest);
}"#,
        rust: r#"let mut written = 0;
~limit:while written < $limit~~endless:loop~ {
    let Ok(entry) = kv.entry($key).await else {
        sleep($every).await;
        continue;
    };
    let entry = entry.filter(|it| it.operation == kv::Operation::Put);
    let number: u64 = match &entry {
        Some(entry) => str::from_utf8(&entry.value)?.parse()?,
        None => 0,
    };
    sleep($think).await;
    let next = number + 1;
    let value = next.to_string().into();
~safe:    let is_written = match entry {
        Some(entry) => match kv.update($key, value, entry.revision).await {
            // Another app was first.
            Err(error) if error.kind() == kv::UpdateErrorKind::WrongLastRevision => {
                continue;
            }
            result => result.is_ok(),
        },
        None => match kv.create($key, value).await {
            Err(error) if error.kind() == kv::CreateErrorKind::AlreadyExists => {
                continue;
            }
            result => result.is_ok(),
        },
    };
~~unsafe:    let is_written = kv.put($key, value).await.is_ok();
~    if is_written {
        written += 1;
        println!("{next}");
    }
    sleep($rest).await;
}"#,
        cli: "",
    },
};
