"""Makes on a server what a sample of the page expects to find.

snippets.py uses it with the real server, and tests/programs/samples.mjs in Pyodide, with the engine.
"""

import asyncio
import base64
import contextlib
import json
import time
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


def own_streams(snippet: dict, target: Target, moment: str) -> list[dict]:
    """The engine's streams in the cluster of a snippet, `before` it or as it shows them (`streams`)."""
    return [stream for stream in snippet[moment] if stream["cluster"] == cluster_of(snippet, target)]


def creatable_config(config):
    """A configuration without what the server adds by itself, and without the seal: no stream can be created
    with it."""
    metadata = {k: v for k, v in config.get("metadata", {}).items() if not k.startswith("_nats.")}
    return {k: v for k, v in config.items() if k not in ("sealed", "pause_until")} | {"metadata": metadata}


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


async def create(nc: nats.NATS, stream: dict, with_consumers: bool = True) -> dict:
    """Creates one of the engine's streams without its messages. Returns its configuration."""
    config = creatable_config(stream["config"])
    await api(nc, "STREAM.CREATE." + config["name"], config)
    for consumer in stream["consumers"] if with_consumers else []:
        if not consumer.get("durable_name"):
            continue  # one that a library made for itself
        body = {"stream_name": config["name"], "config": creatable_config(consumer)}
        if pause := stream["pauses"].get(consumer["name"]):
            until = time.gmtime(time.time() + pause / 1e9)
            body["config"]["pause_until"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", until)
        await api(nc, f"CONSUMER.CREATE.{config['name']}.{consumer['name']}", body)
    return config


async def publish(
    js: nats.js.JetStreamContext, subject: str, data: bytes, headers: dict
) -> nats.js.api.PubAck:
    """Publishes to a new stream. On a busy machine, our server hears of its subjects late."""
    for _ in range(5):
        with contextlib.suppress(nats.js.errors.NoStreamResponseError):
            return await js.publish(subject, data, headers=headers or None)
        await asyncio.sleep(0.05)
    return await js.publish(subject, data, headers=headers or None)


async def set_up(nc, js, snippet, target):
    """The streams of the lesson's world; of what the snippet itself makes, only what it needs."""
    if target.kind in ("Stream", "Bucket", "Store", "Consumer") and snippet["title"].startswith("Change "):
        for stream in own_streams(snippet, target, "before"):
            await create(nc, stream)
        return
    if target.kind in ("Stream", "Bucket", "Store"):
        return
    # A call that a client made finds what was there before it.
    for stream in own_streams(snippet, target, "before" if target.kind in ("Call", "App") else "streams"):
        config = await create(nc, stream, target.kind != "Consumer")
        # What a mirror or source brought comes from elsewhere, and a publish needs an ack.
        stays_empty = config.get("mirror") or config.get("sources") or config.get("no_ack")
        last = 0
        for message in stream["messages"] if not stays_empty else []:
            # A message has the sequence that it has in the lesson, and a key its revision: others come before
            # it, if the stream takes any subject.
            filler = config["subjects"][0].replace(">", "filler").replace("*", "filler")
            if message["seq"] > last + 1 and filler != config["subjects"][0]:
                for _ in range(last + 1, message["seq"]):
                    await publish(js, filler, b"", {})
                await api(nc, "STREAM.PURGE." + config["name"], {"filter": filler})
            last = message["seq"]
            data = base64.b64decode(message["data"])
            # What was expected of the stream when it was published, it need not be any more.
            headers = {k: v for k, v in message["headers"] if not k.startswith("Nats-Expected-")}
            if target.kind == "Publish":
                # The snippet is to store its message, which would otherwise be a duplicate.
                headers.pop("Nats-Msg-Id", None)
            try:
                ack = await publish(js, message["subject"], data, headers)
            except nats.js.errors.NoStreamResponseError:
                # The stream has stored it under a subject that it has given up since.
                update = "STREAM.UPDATE." + config["name"]
                await api(nc, update, config | {"subjects": [*config["subjects"], message["subject"]]})
                ack = await publish(js, message["subject"], data, headers)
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
