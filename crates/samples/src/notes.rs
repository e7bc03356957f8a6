//! Forms of a call that are often printed, and fail: with the right one, and the reason. They are lines of
//! Python, and `tests/clients/python/notes.py` runs them.

use super::calls::{Call, bucket, consumer, object, stream};

/// The client and its version for which the notes hold.
const CLIENT: &str = "nats-py 2.17";

/// A wrong form of a call that tutorials often show, with its correction.
#[derive(Debug, PartialEq, Eq)]
pub struct Note {
    pub(super) call: &'static Call,
    /// The form that fails.
    pub wrong: &'static str,
    /// The form that works.
    pub right: &'static str,
    /// The reason, to follow "because".
    pub reason: &'static str,
}

impl Note {
    /// Returns the title of the call.
    pub fn title(&self) -> &'static str {
        self.call.title
    }

    /// Returns the client with its version.
    pub const fn client(&self) -> &'static str {
        CLIENT
    }
}

const fn note(
    call: &'static Call,
    wrong: &'static str,
    right: &'static str,
    reason: &'static str,
) -> Note {
    Note { call, wrong, right, reason }
}

const fn source_domain(call: &'static Call) -> Note {
    note(
        call,
        "StreamSource(name=\"ORDERS\", domain=\"us-east\")",
        "StreamSource(name=\"ORDERS\", external=ExternalStream(api=\"$JS.us-east.API\"))",
        "nats-py has no argument for the domain",
    )
}

/// The mistakes that are listed beside calls in Python.
pub static NOTES: [Note; 22] = [
    note(
        &bucket::CREATE_BUCKET,
        "await js.create_key_value(\"config\")",
        "await js.create_key_value(bucket=\"config\", direct=True)",
        "the first positional argument is a KeyValueConfig; with direct, all replicas answer reads",
    ),
    note(
        &bucket::PUT,
        "await kv.put(\"db.host\", \"localhost\")",
        "await kv.put(\"db.host\", b\"localhost\")",
        "a value is bytes",
    ),
    note(
        &bucket::PUT,
        "await kv.put(\"db.host\", b\"db-2\")  # to a mirror in another region",
        "origin = await nc.jetstream(domain=\"us-east\").key_value(\"config\")\n\
         await origin.put(\"db.host\", b\"db-2\")",
        "nats-py does not send a write to the origin of a mirrored bucket",
    ),
    note(
        &bucket::GET,
        "if await kv.get(\"db.user\") is None: pass",
        "try: await kv.get(\"db.user\")\nexcept KeyNotFoundError: pass",
        "a missing key raises an error",
    ),
    note(
        &bucket::GET,
        "(await kv.get(\"db.host\")).created",
        "(await kv.history(\"db.host\"))[-1].created",
        "only watch and history fill in the time and the operation",
    ),
    note(
        &bucket::UPDATE,
        "(await kv.update(\"db.host\", b\"db-2\", last=1)).revision",
        "await kv.update(\"db.host\", b\"db-2\", last=1)",
        "update returns the new revision, a number",
    ),
    note(
        &bucket::UPDATE,
        "await kv.update(\"db.port\", b\"5433\", last=1)  # its first value",
        "await kv.update(\"db.port\", b\"5433\", last=entry.revision)",
        "revisions count all writes in the bucket, not those of one key",
    ),
    note(
        &bucket::DELETE,
        "await kv.delete(\"db.host\")  # with its old values",
        "await kv.purge(\"db.host\")",
        "delete keeps the history and adds a marker",
    ),
    note(
        &bucket::HISTORY,
        "async for entry in kv.history(\"db.host\"): pass",
        "for entry in await kv.history(\"db.host\"): pass",
        "history returns a list",
    ),
    note(
        &bucket::WATCH,
        "async for entry in kv.watchall(): break",
        "async for entry in await kv.watchall(): break",
        "watchall must be awaited",
    ),
    note(
        &bucket::WATCH,
        "async for entry in watcher: print(entry.key)",
        "async for entry in watcher:\n    if entry is None: break\n    print(entry.key)",
        "a None follows the current values, and the loop never ends on its own",
    ),
    note(
        &bucket::WATCH,
        "entry.operation == \"PUT\"",
        "entry.operation is None",
        "only deletions have an operation, DEL or PURGE",
    ),
    note(
        &bucket::KEYS,
        "await kv.keys(filters=[\"db.*\"])",
        "await kv.keys(filters=[\"db.\"])",
        "a filter is a substring of the key, without wildcards",
    ),
    note(
        &object::CREATE_STORE,
        "js.create_object_store(\"assets\").put",
        "(await js.create_object_store(\"assets\")).put",
        "create_object_store must be awaited",
    ),
    note(
        &object::PUT,
        "await obj.put(\"logo.png\", \"logo.png\")",
        "await obj.put(\"logo.png\", open(\"logo.png\", \"rb\"))",
        "a string is stored as the content, not treated as a file path",
    ),
    note(
        &object::PUT,
        "await obj.put(\"logo.png\", file, meta=ObjectMeta(headers={\"Type\": \"png\"}))",
        "await obj.put(\"logo.png\", file, meta=ObjectMeta(headers={\"Type\": [\"png\"]}))",
        "other clients can read only lists of values",
    ),
    note(
        &object::GET,
        "obj.get(\"logo.png\").data",
        "(await obj.get(\"logo.png\")).data",
        "get must be awaited",
    ),
    note(
        &object::INFO,
        "await obj.info(\"logo.png\")",
        "await obj.get_info(\"logo.png\")",
        "the method has a different name",
    ),
    note(
        &object::LIST,
        "async for info in obj.list(): pass",
        "for info in await obj.list(): pass",
        "list returns a list that includes deleted objects",
    ),
    note(
        &consumer::WORK,
        "await js.subscribe(\"tasks.>\", queue=\"workers\", durable=\"task-processor\")",
        "await js.subscribe(\"tasks.>\", queue=\"workers\", durable=\"workers\")",
        "queue and durable must have the same name",
    ),
    source_domain(&stream::CREATE),
    source_domain(&stream::UPDATE_SOURCES),
];
