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

const fn source_domain(call: &'static Call) -> Note {
    Note {
        call,
        wrong: "StreamSource(name=\"ORDERS\", domain=\"us-east\")",
        right: "StreamSource(name=\"ORDERS\", external=ExternalStream(api=\"$JS.us-east.API\"))",
        reason: "nats-py has no argument for the domain",
    }
}

/// The mistakes that are listed beside calls in Python.
pub static NOTES: [Note; 22] = [
    Note {
        call: &bucket::CREATE_BUCKET,
        wrong: "await js.create_key_value(\"config\")",
        right: "await js.create_key_value(bucket=\"config\", direct=True)",
        reason: "the first positional argument is a KeyValueConfig; with direct, all replicas answer reads",
    },
    Note {
        call: &bucket::PUT,
        wrong: "await kv.put(\"db.host\", \"localhost\")",
        right: "await kv.put(\"db.host\", b\"localhost\")",
        reason: "a value is bytes",
    },
    Note {
        call: &bucket::PUT,
        wrong: "await kv.put(\"db.host\", b\"db-2\")  # to a mirror in another region",
        right: "origin = await nc.jetstream(domain=\"us-east\").key_value(\"config\")\n\
                await origin.put(\"db.host\", b\"db-2\")",
        reason: "nats-py does not send a write to the origin of a mirrored bucket",
    },
    Note {
        call: &bucket::GET,
        wrong: "if await kv.get(\"db.user\") is None: pass",
        right: "try: await kv.get(\"db.user\")\nexcept KeyNotFoundError: pass",
        reason: "a missing key raises an error",
    },
    Note {
        call: &bucket::GET,
        wrong: "(await kv.get(\"db.host\")).created",
        right: "(await kv.history(\"db.host\"))[-1].created",
        reason: "only watch and history fill in the time and the operation",
    },
    Note {
        call: &bucket::UPDATE,
        wrong: "(await kv.update(\"db.host\", b\"db-2\", last=1)).revision",
        right: "await kv.update(\"db.host\", b\"db-2\", last=1)",
        reason: "update returns the new revision, a number",
    },
    Note {
        call: &bucket::UPDATE,
        wrong: "await kv.update(\"db.port\", b\"5433\", last=1)  # its first value",
        right: "await kv.update(\"db.port\", b\"5433\", last=entry.revision)",
        reason: "revisions count all writes in the bucket, not those of one key",
    },
    Note {
        call: &bucket::DELETE,
        wrong: "await kv.delete(\"db.host\")  # with its old values",
        right: "await kv.purge(\"db.host\")",
        reason: "delete keeps the history and adds a marker",
    },
    Note {
        call: &bucket::HISTORY,
        wrong: "async for entry in kv.history(\"db.host\"): pass",
        right: "for entry in await kv.history(\"db.host\"): pass",
        reason: "history returns a list",
    },
    Note {
        call: &bucket::WATCH,
        wrong: "async for entry in kv.watchall(): break",
        right: "async for entry in await kv.watchall(): break",
        reason: "watchall must be awaited",
    },
    Note {
        call: &bucket::WATCH,
        wrong: "async for entry in watcher: print(entry.key)",
        right: "async for entry in watcher:\n    if entry is None: break\n    print(entry.key)",
        reason: "a None follows the current values, and the loop never ends on its own",
    },
    Note {
        call: &bucket::WATCH,
        wrong: "entry.operation == \"PUT\"",
        right: "entry.operation is None",
        reason: "only deletions have an operation, DEL or PURGE",
    },
    Note {
        call: &bucket::KEYS,
        wrong: "await kv.keys(filters=[\"db.*\"])",
        right: "await kv.keys(filters=[\"db.\"])",
        reason: "a filter is a substring of the key, without wildcards",
    },
    Note {
        call: &object::CREATE_STORE,
        wrong: "js.create_object_store(\"assets\").put",
        right: "(await js.create_object_store(\"assets\")).put",
        reason: "create_object_store must be awaited",
    },
    Note {
        call: &object::PUT,
        wrong: "await obj.put(\"logo.png\", \"logo.png\")",
        right: "await obj.put(\"logo.png\", open(\"logo.png\", \"rb\"))",
        reason: "a string is stored as the content, not treated as a file path",
    },
    Note {
        call: &object::PUT,
        wrong: "await obj.put(\"logo.png\", file, meta=ObjectMeta(headers={\"Type\": \"png\"}))",
        right: "await obj.put(\"logo.png\", file, meta=ObjectMeta(headers={\"Type\": [\"png\"]}))",
        reason: "other clients can read only lists of values",
    },
    Note {
        call: &object::GET,
        wrong: "obj.get(\"logo.png\").data",
        right: "(await obj.get(\"logo.png\")).data",
        reason: "get must be awaited",
    },
    Note {
        call: &object::INFO,
        wrong: "await obj.info(\"logo.png\")",
        right: "await obj.get_info(\"logo.png\")",
        reason: "the method has a different name",
    },
    Note {
        call: &object::LIST,
        wrong: "async for info in obj.list(): pass",
        right: "for info in await obj.list(): pass",
        reason: "list returns a list that includes deleted objects",
    },
    Note {
        call: &consumer::WORK,
        wrong: "await js.subscribe(\"tasks.>\", queue=\"workers\", durable=\"task-processor\")",
        right: "await js.subscribe(\"tasks.>\", queue=\"workers\", durable=\"workers\")",
        reason: "queue and durable must have the same name",
    },
    source_domain(&stream::CREATE),
    source_domain(&stream::UPDATE),
];
