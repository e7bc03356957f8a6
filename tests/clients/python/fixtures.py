"""Makes on a server what a sample of the page expects to find, and checks what the sample has made.

snippets.py uses it with the real server, and tests/programs/samples.mjs in Pyodide, with the engine.
"""

import asyncio
import base64
import json
import re
from typing import NamedTuple

import nats.js.errors


class ApiError(Exception):
    """An error of the JetStream API."""


async def api(nc, subject, body=None):
    """A call of the JetStream API, whatever nats-py knows of it."""
    answer = await nc.request("$JS.API." + subject, json.dumps(body).encode() if body else b"", timeout=10)
    answer = json.loads(answer.data)
    if "error" in answer:
        raise ApiError(f"{subject}: {answer['error']}")
    return answer


def cluster_of(snippet, target):
    """The cluster that a snippet is about."""
    return target.fields.get("cluster", snippet["home"])


def creatable_config(config):
    """A configuration without what the server adds by itself, and without the seal: no stream can be created
    with it."""
    return {k: v for k, v in config.items() if k not in ("metadata", "sealed")}


async def delete_streams(*connections):
    """Deletes all streams, in the clusters of these connections at the same time."""
    await asyncio.gather(*map(_delete_streams, connections))


async def _delete_streams(nc):
    # A busy cluster may name a stream once more that is being deleted, or not yet one that was just made.
    quiet = 0
    while True:
        names = (await api(nc, "STREAM.NAMES"))["streams"] or []
        quiet = 0 if names else quiet + 1
        if quiet == 3:
            return
        for name in names:
            answer = await nc.request("$JS.API.STREAM.DELETE." + name, b"", timeout=10)
            if json.loads(answer.data).get("error", {}).get("code", 404) != 404:
                raise RuntimeError(f"{name} is not deleted: {answer.data}")
        await asyncio.sleep(0.05)


async def set_up_change(nc, snippet, target):
    """The streams and consumers as the step found them: the snippet changes one of them."""
    for stream in snippet["before"]:
        if stream["cluster"] != cluster_of(snippet, target):
            continue
        config = creatable_config(stream["config"])
        await api(nc, "STREAM.CREATE." + config["name"], config)
        for consumer in stream["consumers"]:
            if consumer.get("durable_name"):
                body = {"stream_name": config["name"], "config": creatable_config(consumer)}
                await api(nc, f"CONSUMER.CREATE.{config['name']}.{consumer['name']}", body)


async def set_up(nc, js, snippet, target):
    """The streams of the lesson's world; of what the snippet itself makes, only what it needs."""
    if target.kind in ("Stream", "Bucket", "Store", "Consumer") and snippet["title"].startswith("Change "):
        return await set_up_change(nc, snippet, target)
    if target.kind in ("Stream", "Bucket", "Store"):
        return
    # A call that a client made finds what was there before it.
    for stream in snippet["before" if target.kind == "Call" else "streams"]:
        if stream["cluster"] != cluster_of(snippet, target):
            continue
        config = creatable_config(stream["config"])
        await api(nc, "STREAM.CREATE." + config["name"], config)
        for consumer in stream["consumers"] if target.kind != "Consumer" else []:
            if not consumer.get("durable_name"):
                continue  # one that a library made for itself
            body = {"stream_name": config["name"], "config": creatable_config(consumer)}
            await api(nc, f"CONSUMER.CREATE.{config['name']}.{consumer['name']}", body)
        # What a mirror or source brought comes from elsewhere.
        copies = config.get("mirror") or config.get("sources")
        last = 0
        for message in stream["messages"] if not copies else []:
            # A message has the sequence that it has in the lesson, and a key its revision: others come before
            # it, if the stream takes any subject.
            filler = config["subjects"][0].replace(">", "filler").replace("*", "filler")
            if message["seq"] > last + 1 and filler != config["subjects"][0]:
                for _ in range(last + 1, message["seq"]):
                    await js.publish(filler, b"")
                await api(nc, "STREAM.PURGE." + config["name"], {"filter": filler})
            last = message["seq"]
            data = base64.b64decode(message["data"])
            # What was expected of the stream when it was published, it need not be any more.
            headers = {k: v for k, v in message["headers"] if not k.startswith("Nats-Expected-")}
            if target.kind == "Publish":
                # The snippet is to store its message, which would otherwise be a duplicate.
                headers.pop("Nats-Msg-Id", None)
            try:
                ack = await js.publish(message["subject"], data, headers=headers or None)
            except nats.js.errors.NoStreamResponseError:
                # The stream has stored it under a subject that it has given up since.
                update = "STREAM.UPDATE." + config["name"]
                await api(nc, update, config | {"subjects": [*config["subjects"], message["subject"]]})
                ack = await js.publish(message["subject"], data, headers=headers or None)
                await api(nc, update, config)
            if target.kind == "Get" and ack.seq != message["seq"]:
                raise RuntimeError("the world's messages are not numbered without gaps")
        if target.kind == "Work" and config["name"] == target.fields["stream"]:
            consumer = next(c for c in stream["consumers"] if c["name"] == target.fields["consumer"])
            pattern = consumer.get("filter_subject") or config["subjects"][0]
            await js.publish(pattern.replace(">", "x").replace("*", "x"), b"something to do")


def objects(stream):
    """The objects of a store's stream: what their meta messages say, and their data."""
    found = {}
    chunks = {}
    for message in stream["messages"]:
        data = base64.b64decode(message["data"])
        tokens = message["subject"].split(".")
        if tokens[2] == "M":
            meta = json.loads(data)
            found[meta["name"]] = (meta, b"".join(chunks.get(meta["nuid"], [])))
        else:
            chunks.setdefault(tokens[3], []).append(data)
    return found


def is_broken(snippet, target):
    """Whether the snippet gets an object of which something is missing: then it must fail, as in the
    lesson."""
    if target.kind != "Object" or target.fields["call"] != "Get":
        return False
    store = next(s for s in snippet["streams"] if s["config"]["name"] == "OBJ_" + target.fields["store"])
    meta, data = objects(store)[target.fields["name"]]
    return len(data) != meta["size"]


def assert_same(shown, real, keys):
    for key in keys:
        if shown.get(key) != real.get(key):
            raise AssertionError(f"{key} is {real.get(key)!r}, the lesson has {shown.get(key)!r}")


async def live_objects(store):
    """The objects of a store that are not deleted."""
    try:
        return await store.list(ignore_deletes=True)
    except nats.js.errors.NotFoundError:
        return []


# What nats-py sets in the stream of a bucket, and others do not, or the other way round.
SET_BY_PYTHON = ["allow_direct", "deny_delete", "duplicate_window", "allow_msg_ttl"]

# What the CLI sets in each stream, and the server in all.
SET_BY_CLI_OR_SERVER = ["allow_direct", "mirror_direct", "metadata"]


def omitted_options(snippet):
    """The options that the program in Python names in a comment, as it cannot have them."""
    return re.findall(r"# Not included: (\w+)", snippet["python"])


async def stored_messages(nc, stream):
    """The messages of a stream: subject, payload and headers, in order."""
    state = (await api(nc, "STREAM.INFO." + stream))["state"]
    found = []
    for sequence in range(state["first_seq"], state["last_seq"] + 1):
        try:
            message = (await api(nc, "STREAM.MSG.GET." + stream, {"seq": sequence}))["message"]
        except ApiError:
            continue  # It is deleted.
        lines = base64.b64decode(message.get("hdrs", "")).decode().split("\r\n")[1:]
        headers = [[part.strip() for part in line.split(":", 1)] for line in lines if line]
        found.append(comparable_message(message["subject"], message.get("data", ""), headers))
    return found


def comparable_message(subject, data, headers):
    """A message without what the clients expected of the stream."""
    headers = [
        [k, seconds(v) if k == "Nats-TTL" else v] for k, v in headers if not k.startswith("Nats-Expected-")
    ]
    return subject, data, sorted(headers)


def seconds(ttl):
    """A TTL, which clients write as a number of seconds or as `1h0m0s`, as such a number."""
    parts = re.findall(r"(\d+)([hms])", ttl)
    return str(sum(int(n) * {"h": 3600, "m": 60, "s": 1}[unit] for n, unit in parts)) if parts else ttl


def lesson_messages(stream):
    """The messages of a stream in the lesson's world."""
    return [comparable_message(m["subject"], m["data"], m["headers"]) for m in stream["messages"]]


async def check_result(nc, snippet, target, before, language):
    """Whether the server has what the snippet makes."""
    kind, names = target
    own = [stream for stream in snippet["streams"] if stream["cluster"] == cluster_of(snippet, target)]
    streams = {stream["config"]["name"]: stream for stream in own}
    if kind in ("Bucket", "Call") and language == "python" and "mirror" in omitted_options(snippet):
        return
    if kind in ("Bucket", "Store"):
        name = "KV_" + names["bucket"] if kind == "Bucket" else "OBJ_" + names["store"]
        real = (await api(nc, "STREAM.INFO." + name))["config"]
        keys = [
            "name",
            "subjects",
            "max_msgs_per_subject",
            "max_age",
            "max_bytes",
            "discard",
            "storage",
            "num_replicas",
            "allow_direct",
            "allow_rollup_hdrs",
            "subject_delete_marker_ttl",
            "mirror",
        ]
        keys += ["deny_delete", "max_msg_size"] if kind == "Bucket" else []
        assert_same(
            streams[name]["config"],
            real,
            [key for key in keys if language == "python" or key not in SET_BY_PYTHON],
        )
    elif kind == "Call":
        names = (await api(nc, "STREAM.NAMES"))["streams"] or []
        if sorted(names) != sorted(streams):
            raise AssertionError(f"the streams are {names!r}, the lesson has {list(streams)!r}")
        for name, stream in streams.items():
            real = (await api(nc, "STREAM.INFO." + name))["config"]
            assert_same(
                stream["config"],
                real,
                ["subjects", "max_msgs", "max_age", "max_msgs_per_subject", "num_replicas"],
            )
            # A watch leaves a consumer of its own behind.
            consumers = [
                consumer["name"]
                for consumer in (await api(nc, "CONSUMER.LIST." + name))["consumers"] or []
                if consumer["config"].get("durable_name")
            ]
            own = [consumer for consumer in stream["consumers"] if consumer.get("durable_name")]
            if sorted(consumers) != sorted(consumer["name"] for consumer in own):
                raise AssertionError(f"the consumers of {name} are {consumers!r}")
            for consumer in own:
                real = (await api(nc, f"CONSUMER.INFO.{name}.{consumer['name']}"))["config"]
                assert_same(consumer, real, ["ack_wait", "max_deliver"])
            # Objects have random names below, and a mirror follows in its own time.
            if not name.startswith("OBJ_") and not stream["config"].get("mirror"):
                found = await stored_messages(nc, name)
                expected = lesson_messages(stream)
                if found != expected:
                    raise AssertionError(f"{name} has {found[-2:]!r}, the lesson has {expected[-2:]!r}")
    elif kind == "Key":
        info = await api(nc, "STREAM.INFO.KV_" + names["bucket"])
        writes = {"Put": 1, "Update": 1, "Delete": 1, "Purge": 1, "Create": None}.get(names["call"], 0)
        after = info["state"]["last_seq"] - before["KV_" + names["bucket"]]
        if writes is not None and after != writes:
            raise AssertionError(f"it stores {after} messages in the bucket")
        if after:
            subject, data, headers = (await stored_messages(nc, "KV_" + names["bucket"]))[-1]
            marks = {
                "Delete": [["KV-Operation", "DEL"]],
                "Purge": [["KV-Operation", "PURGE"], ["Nats-Rollup", "sub"]],
            }.get(names["call"], [])
            values = [
                m[1]
                for m in lesson_messages(streams["KV_" + names["bucket"]])
                if m[0] == subject and not m[2]
            ]
            if headers != marks or data != ("" if marks else values[-1]):
                raise AssertionError(f"it stores {data!r} with {headers!r}")
    elif kind == "Object":
        store = await nc.jetstream().object_store(names["store"])
        if names["call"] == "Put":
            real = await store.get_info(names["name"])
            (meta, _) = objects(streams["OBJ_" + names["store"]])[names["name"]]
            if (real.size, real.chunks, real.digest) != (meta["size"], meta["chunks"], meta["digest"]):
                raise AssertionError(f"it puts {real!r}, the lesson has {meta!r}")
            # Not through nats-py, which does not know all fields.
            request = {"last_by_subj": f"$O.{names['store']}.M.>"}
            message = (await api(nc, "STREAM.MSG.GET.OBJ_" + names["store"], request))["message"]
            said = json.loads(base64.b64decode(message["data"]))
            keys = [key for key in ("description", "headers", "metadata") if meta.get(key)]
            assert_same(
                meta,
                said,
                [key for key in keys if language != "python" or key not in omitted_options(snippet)],
            )
        elif names["call"] == "Delete" and any(
            info.name == names["name"] for info in await live_objects(store)
        ):
            raise AssertionError("the object is still there")
    elif kind == "Stream":
        real = (await api(nc, "STREAM.INFO." + names["name"]))["config"]
        shown = streams[names["name"]]["config"]
        # The server sets no window for duplicates if messages come from other streams; the CLI does.
        copies = shown.get("mirror") or shown.get("sources")
        skipped = SET_BY_CLI_OR_SERVER + omitted_options(snippet) + (["duplicate_window"] if copies else [])
        assert_same(shown, real, [key for key in shown if key not in skipped])
    elif kind == "Consumer":
        real = (await api(nc, f"CONSUMER.INFO.{names['stream']}.{names['name']}"))["config"]
        shown = next(c for c in streams[names["stream"]]["consumers"] if c["name"] == names["name"])
        assert_same(
            shown, real, [key for key in shown if key not in SET_BY_CLI_OR_SERVER + omitted_options(snippet)]
        )
    elif kind == "Publish":
        after = {name: (await api(nc, "STREAM.INFO." + name))["state"]["last_seq"] for name in streams}
        if sum(after.values()) != sum(before.values()) + 1:
            raise AssertionError(f"it stores {after!r} after {before!r}")
        name = next(name for name in streams if after[name] != before[name])
        found = (await stored_messages(nc, name))[-1]
        if found not in lesson_messages(streams[name]):
            raise AssertionError(f"it stores {found!r}, which the lesson does not have")
    elif kind == "Work":
        # An acknowledgement is not answered; the server may need a moment.
        for _ in range(50):
            info = await api(nc, f"CONSUMER.INFO.{names['stream']}.{names['consumer']}")
            if info["num_ack_pending"] == 0 or names["answer"] == "Nak":
                return
            await asyncio.sleep(0.1)
        raise AssertionError(f"the message is still out: {info!r}")


class Target(NamedTuple):
    """What a snippet is about: a kind such as `Stream`, and fields such as its name."""

    kind: str
    fields: dict[str, str]


def parse(shows):
    """Splits `{"kind": "Stream", "name": "TASKS"}` into its kind and its other fields.

    Of a variant with a value, such as `{"GetRevision": 2}`, only the name is kept.
    """
    fields = {name: next(iter(value)) if isinstance(value, dict) else value for name, value in shows.items()}
    return Target(fields.pop("kind"), fields)


async def answer(msg):
    """Answers the requests that a program sends."""
    await msg.respond(b"an answer")
