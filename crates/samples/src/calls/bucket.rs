//! Calls on key-value buckets.

use super::{Call, Cells};

pub(crate) static CALLS: &[&Call] = &[
    &CREATE_BUCKET,
    &DELETE_BUCKET,
    &PUT,
    &GET,
    &CREATE,
    &UPDATE,
    &DELETE,
    &PURGE,
    &HISTORY,
    &WATCH,
    &KEYS,
];

pub(crate) static OPEN: Cells = Cells {
    python: "kv = await js.key_value($bucket)",
    go: "kv, err := js.KeyValue(ctx, $bucket)?",
    javascript: "const kv = await new Kvm(nc).open($bucket);",
    rust: "let kv = js.get_key_value($bucket).await?;",
    cli: "",
};

pub(crate) static CREATE_BUCKET: Call = Call {
    title: "Create a bucket",
    opens: None,
    success_message: "The bucket is ready.",
    cells: Cells {
        // nats-py needs no edits, and no call turns its `allow_msg_ttl` off again.
        python: "~edits:~~withoutKeyTtl:# nats-py also allows a TTL for each key.\n~\
                 kv = await js.create_key_value(bucket=$bucket, $fields)",
        go: "_, err = js.CreateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: $bucket, $fields})?\
             ~edits:\nstream, err := js.Stream(ctx, $stream)?\n\
             config := stream.CachedInfo().Config\n\
             $changes\n\
             _, err = js.UpdateStream(ctx, config)?~",
        javascript: "const kv = await new Kvm(nc).create($bucket, { $fields });\n\
                     // The other clients deny deletes by themselves.\n\
                     await jsm.streams.update($stream, { deny_delete: true~edits:, $edits~ });",
        rust: "js.create_key_value(kv::Config { bucket: $bucket.into(), $fields, ..Default::default() }).await?;\
               ~edits:\nlet stream = js.get_stream($stream).await?;\n\
               let mut config = stream.cached_info().config.clone();\n\
               $changes\n\
               js.update_stream(config).await?;~",
        cli: "nats kv add $bucket $fields",
    },
};

pub(crate) static DELETE_BUCKET: Call = Call {
    title: "Delete a bucket",
    opens: None,
    success_message: "The bucket is deleted.",
    cells: Cells {
        python: "await js.delete_key_value($bucket)",
        go: "err = js.DeleteKeyValue(ctx, $bucket)?",
        javascript: "const kv = await new Kvm(nc).open($bucket);\n\
                     await kv.destroy();",
        rust: "js.delete_key_value($bucket).await?;",
        cli: "nats kv del $bucket --force",
    },
};

pub(crate) static PUT: Call = Call {
    title: "Put a value",
    opens: Some(&OPEN),
    success_message: "",
    cells: Cells {
        python: "revision = await kv.put($key, $value)\n\
                 print(revision)",
        go: "revision, err := kv.Put(ctx, $key, $value)?\n\
             fmt.Println(revision)",
        javascript: "const revision = await kv.put($key, $value);\n\
                     console.log(revision);",
        rust: "let revision = kv.put($key, $value).await?;\n\
               println!(\"{revision}\");",
        cli: "nats kv put $bucket $key $value",
    },
};

pub(crate) static GET: Call = Call {
    title: "Get a value",
    opens: Some(&OPEN),
    success_message: "",
    cells: Cells {
        python: "entry = await kv.get($key~revision:, revision=$revision~)\n\
                 print(entry.value.decode(), entry.revision)",
        go: "entry, err := kv.Get~revision:Revision~(ctx, $key~revision:, $revision~)?\n\
             fmt.Println(string(entry.Value()), entry.Revision())",
        javascript: "const entry = await kv.get($key~revision:, { revision: $revision }~);\n\
                     console.log(entry?.string(), entry?.revision);",
        rust: "let entry = kv.entry~revision:_for_revision~($key~revision:, $revision~).await?;\n\
               if let Some(entry) = entry {\n\
               \tprintln!(\"{:?} {}\", entry.value, entry.revision);\n\
               }",
        cli: "nats kv get $bucket $key~revision: --revision $revision~",
    },
};

pub(crate) static CREATE: Call = Call {
    title: "Put a value if the key has none",
    opens: Some(&OPEN),
    success_message: "",
    cells: Cells {
        python: "try:\n\
                 \trevision = await kv.create($key, $value~ttl:, msg_ttl=$ttl~)\n\
                 except KeyWrongLastSequenceError:\n\
                 \tprint(\"the key exists already\")",
        go: "_, err = kv.Create(ctx, $key, $value~ttl:, jetstream.KeyTTL($ttl)~)\n\
             if errors.Is(err, jetstream.ErrKeyExists) {\n\
             \tfmt.Println(\"the key exists already\")\n\
             } else if err != nil {\n\
             \treturn err\n\
             }",
        javascript: "try {\n\
                     \tawait kv.create($key, $value~ttl:, $text~);\n\
                     } catch (error) {\n\
                     \tif (!/wrong last sequence/.test(error.message)) {\n\t\tthrow error;\n\t}\n\
                     \tconsole.log(\"the key exists already\");\n\
                     }",
        rust: "let created = kv.create~ttl:_with_ttl~($key, $value~ttl:, $ttl~).await;\n\
               match created {\n\
               \tOk(revision) => println!(\"{revision}\"),\n\
               \tErr(error) => println!(\"{error}\"),\n\
               }",
        cli: "nats kv create $bucket $key~ttl: --ttl $ttl~ $value",
    },
};

pub(crate) static UPDATE: Call = Call {
    title: "Put a value if the key has not changed",
    opens: Some(&OPEN),
    success_message: "",
    cells: Cells {
        python: "try:\n\
                 \trevision = await kv.update($key, $value, last=$revision)\n\
                 except KeyWrongLastSequenceError:\n\
                 \tprint(\"the key has changed: read it again\")",
        go: "_, err = kv.Update(ctx, $key, $value, $revision)\n\
             if errors.Is(err, jetstream.ErrKeyRevisionMismatch) {\n\
             \tfmt.Println(\"the key has changed: read it again\")\n\
             } else if err != nil {\n\
             \treturn err\n\
             }",
        javascript: "try {\n\
                     \tawait kv.update($key, $value, $revision);\n\
                     } catch (error) {\n\
                     \tif (!/wrong last sequence/.test(error.message)) {\n\t\tthrow error;\n\t}\n\
                     \tconsole.log(\"the key has changed: read it again\");\n\
                     }",
        rust: "match kv.update($key, $value, $revision).await {\n\
               \tOk(revision) => println!(\"{revision}\"),\n\
               \tErr(error) => println!(\"read it again: {error}\"),\n\
               }",
        cli: "nats kv update $bucket $key $value $revision",
    },
};

pub(crate) static DELETE: Call = Call {
    title: "Delete a key",
    opens: Some(&OPEN),
    success_message: "The key is deleted.",
    cells: Cells {
        python: "await kv.delete($key~revision:, last=$revision~)",
        go: "err = kv.Delete(ctx, $key~revision:, jetstream.LastRevision($revision)~)?",
        javascript: "await kv.delete($key~revision:, { previousSeq: $revision }~);",
        rust: "kv.delete~revision:_expect_revision~($key~revision:, Some($revision)~).await?;",
        cli: "nats kv del $bucket $key --force",
    },
};

pub(crate) static PURGE: Call = Call {
    title: "Delete a key and its history",
    opens: Some(&OPEN),
    success_message: "The key and its history are deleted.",
    cells: Cells {
        python: "await kv.purge($key~ttl:, msg_ttl=$ttl~)",
        go: "err = kv.Purge(ctx, $key~ttl:, jetstream.PurgeTTL($ttl)~)?",
        javascript: "await kv.purge($key~ttl:, { ttl: $text }~);",
        rust: "kv.purge~ttl:_with_ttl~($key~ttl:, $ttl~).await?;",
        cli: "nats kv purge $bucket $key~ttl: --ttl $ttl~ --force",
    },
};

pub(crate) static HISTORY: Call = Call {
    title: "Get a key's history",
    opens: Some(&OPEN),
    success_message: "",
    cells: Cells {
        python: "for entry in await kv.history($key):\n\
                 \tprint(entry.revision, entry.operation, entry.value)",
        go: "entries, err := kv.History(ctx, $key)?\n\
             for _, entry := range entries {\n\
             \tfmt.Println(entry.Revision(), entry.Operation(), string(entry.Value()))\n\
             }",
        javascript: "const history = await kv.history({ key: $key });\n\
                     for await (const entry of history) {\n\
                     \tconsole.log(entry.revision, entry.operation, entry.string());\n\
                     }",
        rust: "let mut history = kv.history($key).await?;\n\
               while let Some(entry) = history.try_next().await? {\n\
               \tprintln!(\"{} {:?}\", entry.revision, entry.value);\n\
               }",
        cli: "nats kv history $bucket $key",
    },
};

pub(crate) static WATCH: Call = Call {
    title: "Watch keys",
    opens: Some(&OPEN),
    success_message: "",
    cells: Cells {
        python: "watcher = await kv.watch($key~history:, include_history=$history~\
                 ~ignoreDeletes:, ignore_deletes=$ignoreDeletes~)\n\
                 async for entry in watcher:\n\
                 \tif entry:  # None ends the current values.\n\
                 \t\tprint(entry.key, entry.revision, entry.value)",
        go: "watcher, err := kv.Watch(ctx, $key~history:, jetstream.IncludeHistory()~\
             ~updatesOnly:, jetstream.UpdatesOnly()~~ignoreDeletes:, jetstream.IgnoreDeletes()~\
             ~revision:, jetstream.ResumeFromRevision($revision)~)?\n\
             for entry := range watcher.Updates() {\n\
             \tif entry != nil { // nil ends the current values.\n\
             \t\tfmt.Println(entry.Key(), entry.Revision(), string(entry.Value()))\n\
             \t}\n\
             }",
        javascript: "const watcher = await kv.watch({ key: $key~history:, include: \"history\"~\
                     ~updatesOnly:, include: \"updates\"~~ignoreDeletes:, ignoreDeletes: true~\
                     ~revision:, resumeFromRevision: $revision~ });\n\
                     for await (const entry of watcher) {\n\
                     \tconsole.log(entry.key, entry.revision, entry.string());\n\
                     }",
        rust: "let mut watcher = kv.watch~current:_with_history~~updatesOnly:~\
               ~revision:_from_revision~($key~revision:, $revision~).await?;\n\
               while let Some(entry) = watcher.try_next().await? {\n\
               \tprintln!(\"{} {} {:?}\", entry.key, entry.revision, entry.value);\n\
               }",
        cli: "nats kv watch $bucket $key~history: --history~~updatesOnly: --updates~\
              ~ignoreDeletes: --no-deletes~~revision: --revision $revision~",
    },
};

pub(crate) static KEYS: Call = Call {
    title: "List the keys",
    opens: Some(&OPEN),
    success_message: "",
    cells: Cells {
        // The filters of `keys` are substrings, and not patterns.
        python: "~all:print(await kv.keys())~\
                 ~filter:watcher = await kv.watch($filter, ignore_deletes=True, meta_only=True)\n\
                 async for entry in watcher:\n\
                 \tif entry is None:\n\
                 \t\tbreak\n\
                 \tprint(entry.key)\n\
                 await watcher.stop()~",
        go: "keys, err := kv.ListKeys~filter:Filtered~(ctx~filter:, $filter~)?\n\
             for key := range keys.Keys() {\n\
             \tfmt.Println(key)\n\
             }",
        javascript: "for await (const key of await kv.keys(~filter:$filter~)) {\n\
                     \tconsole.log(key);\n\
                     }",
        rust: "let mut keys = kv.keys().await?;\n\
               while let Some(key) = keys.try_next().await? {\n\
               \tprintln!(\"{key}\");\n\
               }",
        cli: "nats kv ls $bucket~filter: $filter~",
    },
};
