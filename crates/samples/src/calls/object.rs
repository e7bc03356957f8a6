//! Calls on object stores.

use super::{Call, Cells};

pub(crate) static CALLS: &[&Call] =
    &[&CREATE_STORE, &DELETE_STORE, &SEAL, &PUT, &GET, &INFO, &LIST, &WATCH, &DELETE];

static OPEN: Cells = Cells {
    python: "obj = await js.object_store($bucket)",
    go: "obj, err := js.ObjectStore(ctx, $bucket)?",
    javascript: "const obj = await new Objm(nc).open($bucket);",
    rust: "let obj = js.get_object_store($bucket).await?;",
    cli: "",
};

pub(crate) static CREATE_STORE: Call = Call {
    title: "Create an object store",
    opens: None,
    success_message: "The store is ready.",
    cells: Cells {
        python: "obj = await js.create_object_store($bucket, $fields)",
        go: "_, err = js.CreateObjectStore(ctx, jetstream.ObjectStoreConfig{Bucket: $bucket, $fields})?",
        javascript: "const obj = await new Objm(nc).create($bucket, { $fields });",
        rust: "js.create_object_store(object_store::Config { bucket: $bucket.into(), $fields, ..Default::default() }).await?;",
        cli: "nats object add $bucket $fields",
    },
};

pub(crate) static DELETE_STORE: Call = Call {
    title: "Delete an object store",
    opens: None,
    success_message: "The store is deleted.",
    cells: Cells {
        python: "await js.delete_object_store($bucket)",
        go: "err = js.DeleteObjectStore(ctx, $bucket)?",
        javascript: "const obj = await new Objm(nc).open($bucket);\n\
                     await obj.destroy();",
        rust: "js.delete_object_store($bucket).await?;",
        cli: "nats object del $bucket --force",
    },
};

pub(crate) static SEAL: Call = Call {
    title: "Seal an object store",
    opens: Some(&OPEN),
    success_message: "The store is now read-only.",
    cells: Cells {
        python: "await obj.seal()",
        go: "err = obj.Seal(ctx)?",
        javascript: "await obj.seal();",
        rust: "let mut obj = obj;\n\
               obj.seal().await?;",
        cli: "nats object seal $bucket --force",
    },
};

pub(crate) static PUT: Call = Call {
    title: "Put a file",
    opens: Some(&OPEN),
    success_message: "",
    cells: Cells {
        python: "~meta:meta = ObjectMeta(~~description:description=$description,~\
                 ~headers:headers={$lists},~\
                 ~chunk:options=ObjectMetaOptions(max_chunk_size=$chunk)~~meta:)\n~\
                 with open($file, \"rb\") as file:\n\
                 \tinfo = await obj.put($name, file~meta:, meta=meta~)\n\
                 print(info.size, info.chunks, info.digest)",
        go: "~plain:info, err := obj.PutFile(ctx, $file)?\n~\
             ~meta:file, err := os.Open($file)?\n\
             defer file.Close()\n\
             meta := jetstream.ObjectMeta{Name: $name,~~description:Description: $description,~\
             ~headers:Headers: nats.Header{$lists},~~metadata:Metadata: map[string]string{$metadata},~\
             ~chunk:Opts: &jetstream.ObjectMetaOptions{ChunkSize: $chunk}~~meta:}\n\
             info, err := obj.Put(ctx, meta, file)?\n~\
             fmt.Println(info.Size, info.Chunks, info.Digest)",
        javascript: "const file = await readFile($file);\n\
                     ~headers:const header = headers();\n$headers\n~\
                     const meta = { name: $name,~description:description: $description,~\
                     ~headers:headers: header,~~metadata:metadata: { $metadata },~\
                     ~chunk:options: { max_chunk_size: $chunk }~ };\n\
                     const info = await obj.putBlob(meta, file);\n\
                     console.log(info.size, info.chunks, info.digest);",
        rust: "let mut file = tokio::fs::File::open($file).await?;\n\
               ~headers:let mut headers = async_nats::HeaderMap::new();\n$headers\n~\
               ~meta:let meta = object_store::ObjectMetadata { name: $name.into(),~\
               ~description:description: Some($description.into()),~~headers:headers: Some(headers),~\
               ~metadata:metadata: [$metadata].into(),~~chunk:chunk_size: Some($chunk),~\
               ~meta:..Default::default() };\n~\
               let info = obj.put(~plain:$name~~meta:meta~, &mut file).await?;\n\
               println!(\"{} {} {:?}\", info.size, info.chunks, info.digest);",
        cli: "nats object put $bucket $file~renamed: --name $name~\
              ~description: --description $description~~headers: $headers~\
              ~chunk: --chunk-size $chunk~ --force",
    },
};

pub(crate) static GET: Call = Call {
    title: "Get an object",
    opens: Some(&OPEN),
    success_message: "",
    cells: Cells {
        python: "result = await obj.get($name)\n\
                 print(len(result.data), result.info.digest)",
        go: "data, err := obj.GetBytes(ctx, $name)?\n\
             fmt.Println(len(data))",
        javascript: "const data = await obj.getBlob($name);\n\
                     console.log(data?.length);",
        // Not `read_to_end`: in a debug build, it panics at a wrong digest.
        rust: "let mut data = Vec::new();\n\
               tokio::io::copy(&mut obj.get($name).await?, &mut data).await?;\n\
               println!(\"{}\", data.len());",
        cli: "nats object get $bucket $name~renamed: --output $file~",
    },
};

pub(crate) static INFO: Call = Call {
    title: "Get object info",
    opens: Some(&OPEN),
    success_message: "",
    cells: Cells {
        python: "info = await obj.get_info($name)\n\
                 print(info.size, info.chunks, info.digest)",
        go: "info, err := obj.GetInfo(ctx, $name)?\n\
             fmt.Println(info.Size, info.Chunks, info.Digest)",
        javascript: "const info = await obj.info($name);\n\
                     console.log(info?.size, info?.chunks, info?.digest);",
        rust: "let info = obj.info($name).await?;\n\
               println!(\"{} {} {:?}\", info.size, info.chunks, info.digest);",
        cli: "nats object info $bucket $name",
    },
};

pub(crate) static LIST: Call = Call {
    title: "List the objects",
    opens: Some(&OPEN),
    success_message: "",
    cells: Cells {
        python: "for info in await obj.list(ignore_deletes=True):\n\
                 \tprint(info.name, info.size)",
        go: "list, err := obj.List(ctx)?\n\
             for _, info := range list {\n\
             \tfmt.Println(info.Name, info.Size)\n\
             }",
        javascript: "for (const info of await obj.list()) {\n\
                     \tconsole.log(info.name, info.size);\n\
                     }",
        rust: "let mut list = obj.list().await?;\n\
               while let Some(info) = list.try_next().await? {\n\
               \tprintln!(\"{} {}\", info.name, info.size);\n\
               }",
        cli: "nats object ls $bucket",
    },
};

pub(crate) static WATCH: Call = Call {
    title: "Watch objects",
    opens: Some(&OPEN),
    success_message: "",
    cells: Cells {
        python: "async for info in await obj.watch():\n\
                 \tif info:  # None ends the current objects.\n\
                 \t\tprint(info.name, info.size, info.deleted)",
        go: "watcher, err := obj.Watch(ctx)?\n\
             for info := range watcher.Updates() {\n\
             \tif info != nil { // nil ends the current objects.\n\
             \t\tfmt.Println(info.Name, info.Size, info.Deleted)\n\
             \t}\n\
             }",
        javascript: "const watcher = await obj.watch();\n\
                     for await (const info of watcher) {\n\
                     \tconsole.log(info?.name, info?.size, info?.deleted);\n\
                     }",
        rust: "let mut watcher = obj.watch_with_history().await?;\n\
               while let Some(info) = watcher.try_next().await? {\n\
               \tprintln!(\"{} {} {}\", info.name, info.size, info.deleted);\n\
               }",
        cli: "nats object watch $bucket",
    },
};

pub(crate) static DELETE: Call = Call {
    title: "Delete an object",
    opens: Some(&OPEN),
    success_message: "The object is deleted.",
    cells: Cells {
        python: "await obj.delete($name)",
        go: "err = obj.Delete(ctx, $name)?",
        javascript: "await obj.delete($name);",
        rust: "obj.delete($name).await?;",
        cli: "nats object del $bucket $name --force",
    },
};
