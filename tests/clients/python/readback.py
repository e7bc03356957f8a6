"""Compares what a real server holds after a sample with what the engine holds, and checks what it printed."""

import base64
import json
import re
from typing import Any

from nats.aio.client import Client

from fixtures import ApiError, Target, api, objects, own_streams

Json = dict[str, Any]
Message = tuple[str, str, list[list[str]]]

# nats-py turns `allow_msg_ttl` on in each bucket, and no call turns it off. Its sample says so.
KEY_TTL_COMMENT = "# nats-py also allows a TTL for each key."
# How much sooner a pause may end than in the engine, because the test takes time, in nanoseconds.
PAUSE_TOLERANCE = 120 * 10**9


def assert_equal(what: str, real: object, engine: object) -> None:
    if real != engine:
        raise AssertionError(f"{what}: the server has {real!r}, the engine {engine!r}")


def assert_same_config(what: str, real: Json, engine: Json, ignored: tuple[str, ...] = ()) -> None:
    """Compares all settings that either has, except the metadata in which a server names its version."""

    def setting(config: Json, key: str) -> object:
        if key != "metadata":
            return config.get(key)
        return {name: text for name, text in config.get(key, {}).items() if not name.startswith("_nats.")}

    for key in sorted((real.keys() | engine.keys()) - set(ignored)):
        assert_equal(f"{key} of {what}", setting(real, key), setting(engine, key))


async def check_stream(nc: Client, stream: Json, program: str) -> None:
    name = stream["config"]["name"]
    real = (await api(nc, "STREAM.INFO." + name))["config"]
    ignored = ("allow_msg_ttl",) if KEY_TTL_COMMENT in program else ()
    assert_same_config(name, real, stream["config"], ignored)


async def check_consumer(nc: Client, stream: Json, consumer: Json) -> None:
    name = consumer["name"]
    real = await api(nc, f"CONSUMER.INFO.{stream['config']['name']}.{name}")
    # The two have different clocks, so a pause is compared by its length.
    assert_same_config(name, real["config"], consumer, ("pause_until",))
    pause, real_pause = stream["pauses"].get(name, 0), real.get("pause_remaining", 0)
    if bool(pause) != bool(real_pause) or abs(pause - real_pause) > PAUSE_TOLERANCE:
        raise AssertionError(f"{name} is paused for {real_pause} ns, in the engine for {pause}")


def seconds(ttl: str) -> str:
    """A TTL, which clients write as a number of seconds or as `1h0m0s`, as such a number."""
    parts = re.findall(r"(\d+)([hms])", ttl)
    return str(sum(int(n) * {"h": 3600, "m": 60, "s": 1}[unit] for n, unit in parts)) if parts else ttl


def comparable(message: Json, keeps_conditions: bool = False) -> Message:
    """A message without what differs between clients or servers that mean the same."""
    subject, data = message["subject"], base64.b64decode(message["data"]).decode("latin-1")
    if subject.startswith("$JS.ACK."):
        # The rest of the subject has times, and an empty answer is an ack.
        return ".".join(subject.split(".")[:4]), data.replace(" ", "") or "+ACK", []
    headers = [
        [name, seconds(text) if name == "Nats-TTL" else text]
        for name, text in message["headers"]
        if keeps_conditions or not name.startswith("Nats-Expected-")
    ]
    return subject, data, sorted(headers)


async def stored_messages(nc: Client, stream: str) -> list[Json]:
    """The messages of a stream, in the form of the engine's."""
    state = (await api(nc, "STREAM.INFO." + stream))["state"]
    found = []
    for sequence in range(max(state["first_seq"], 1), state["last_seq"] + 1):
        try:
            message = (await api(nc, "STREAM.MSG.GET." + stream, {"seq": sequence}))["message"]
        except ApiError:
            continue  # It is deleted.
        lines = base64.b64decode(message.get("hdrs", "")).decode().split("\r\n")[1:]
        headers = [[part.strip() for part in line.split(":", 1)] for line in lines if line]
        found.append({"data": "", **message, "headers": headers})
    return found


def comparable_objects(stream: Json) -> Json:
    """The objects of a store without their times and random IDs."""
    keys = ("size", "chunks", "digest", "description", "headers", "metadata", "deleted")
    return {
        name: {"deleted": True} if meta.get("deleted") else {key: meta[key] for key in keys if meta.get(key)}
        for name, (meta, _) in objects(stream).items()
    }


async def check_messages(nc: Client, snippet: Json, stream: Json) -> None:
    config, name = stream["config"], stream["config"]["name"]
    if config.get("mirror") or config.get("sources"):
        return  # It follows in its own time.
    found = await stored_messages(nc, name)
    if name.startswith("OBJ_"):
        return assert_equal(name, comparable_objects({"messages": found}), comparable_objects(stream))
    old = [m for it in snippet["before"] if it["config"]["name"] == name for m in it["messages"]]
    # `set_up` leaves a stream without acks empty, and publishes the others' messages without conditions.
    expected = [m for m in stream["messages"] if not (config.get("no_ack") and m in old)]
    if (snippet["answer"] or {}).get("goes_on"):
        found = found[: len(expected)]
    assert_equal(name, [comparable(m) for m in found], [comparable(m) for m in expected])
    for real, message in zip(found, expected, strict=True):
        if message not in old and snippet["shows"]["kind"] == "App":
            assert_equal(name, comparable(real, True), comparable(message, True))


async def check_everything(nc: Client, snippet: Json, streams: dict[str, Json], program: str) -> None:
    """Compares all streams with their settings, consumers and messages."""
    assert_equal("streams", sorted((await api(nc, "STREAM.NAMES"))["streams"] or []), sorted(streams))
    for name, stream in streams.items():
        await check_stream(nc, stream, program)
        # A watch leaves a consumer of its own behind.
        listed = (await api(nc, "CONSUMER.LIST." + name))["consumers"] or []
        real = sorted(it["name"] for it in listed if it["config"].get("durable_name"))
        own = [consumer for consumer in stream["consumers"] if consumer.get("durable_name")]
        assert_equal(f"consumers of {name}", real, sorted(consumer["name"] for consumer in own))
        for consumer in own:
            await check_consumer(nc, stream, consumer)
        # The apps of a figure go on publishing while a command runs.
        if snippet["at"].startswith("tests/") or not snippet["title"].startswith("Change "):
            await check_messages(nc, snippet, stream)


async def check_key(nc: Client, stream: Json, call: str, last_before: int) -> None:
    name = stream["config"]["name"]
    added = (await api(nc, "STREAM.INFO." + name))["state"]["last_seq"] - last_before
    if call != "Create":
        assert_equal(f"new messages in {name}", added, int(call in ("Put", "Update", "Delete", "Purge")))
    if added:
        subject, data, headers = comparable((await stored_messages(nc, name))[-1])
        marks = {
            "Delete": [["KV-Operation", "DEL"]],
            "Purge": [["KV-Operation", "PURGE"], ["Nats-Rollup", "sub"]],
        }.get(call, [])
        values = [m[1] for m in map(comparable, stream["messages"]) if m[0] == subject and not m[2]]
        assert_equal(subject, (data, headers), ("" if marks else values[-1], marks))


async def check_result(nc: Client, snippet: Json, target: Target, last: dict[str, int], program: str) -> None:
    """Checks that the server has what a program makes. `last` has each stream's last sequence before it."""
    kind, names = target
    streams = {stream["config"]["name"]: stream for stream in own_streams(snippet, target, "streams")}
    if kind in ("Call", "App"):
        await check_everything(nc, snippet, streams, program)
    elif kind in ("Stream", "Bucket", "Store"):
        prefix, field = {"Stream": ("", "name"), "Bucket": ("KV_", "bucket"), "Store": ("OBJ_", "store")}[
            kind
        ]
        await check_stream(nc, streams[prefix + names[field]], program)
    elif kind == "Consumer":
        stream = streams[names["stream"]]
        await check_consumer(
            nc, stream, next(it for it in stream["consumers"] if it["name"] == names["name"])
        )
    elif kind == "Key" and names["call"] != "Watch":
        await check_key(nc, streams["KV_" + names["bucket"]], names["call"], last["KV_" + names["bucket"]])
    elif kind == "Object" and names["call"] in ("Put", "Delete"):
        name = "OBJ_" + names["store"]
        real = comparable_objects({"messages": await stored_messages(nc, name)})[names["name"]]
        put = comparable_objects(streams[name])[names["name"]]
        assert_equal(names["name"], real, put if names["call"] == "Put" else {"deleted": True})
    elif kind == "Publish":
        after = {name: (await api(nc, "STREAM.INFO." + name))["state"]["last_seq"] for name in last}
        assert_equal("messages", sum(after.values()), sum(last.values()) + 1)
        name = next(name for name in last if after[name] != last[name])
        found = comparable((await stored_messages(nc, name))[-1])
        if found not in map(comparable, streams[name]["messages"]):
            raise AssertionError(f"it stores {found!r}, which the engine does not have")
    elif kind == "Work":
        info = await api(nc, f"CONSUMER.INFO.{names['stream']}.{names['consumer']}")
        counts = info["delivered"]["consumer_seq"], info["num_ack_pending"]
        assert_equal("delivered and unacknowledged", counts, (1, int(names["answer"] == "Nak")))


def check_output(snippet: Json, output: str) -> None:
    """Checks that a program has printed what the engine's call got, and nothing else of that stream."""
    answer = snippet["answer"] or {}
    expected = answer.get("prints", [])
    for text in expected:
        if text not in output and json.dumps(text) not in output:
            raise AssertionError(f"it does not print {text!r}")
    # Only the tests' own texts are sure to occur nowhere else.
    if "sample-settings" not in snippet["at"]:
        return
    for stream in snippet["streams"]:
        if stream["config"]["name"] != answer.get("reads"):
            continue
        messages = [comparable(message) for message in stream["messages"]]
        others = {data for _, data, _ in messages if data}
        if snippet["title"] == "List the keys":
            others = {subject.split(".", 2)[2] for subject, _, _ in messages}
        elif "--no-deletes" in snippet["cli"]:
            others |= {subject.split(".", 2)[2] for subject, data, _ in messages if not data}
        for text in others.difference(expected):
            if text in output:
                raise AssertionError(f"it prints {text!r}")
