"""A program as a user of nats-py would write it: streams, consumers of every kind, buckets, errors.

    api_tour.py URL [SECTION...]

It prints what came of everything, without times, names and ids that servers make up, so that what it prints
over the bridge must be what it prints over the real nats-server. Every section cleans up behind itself.
"""

import asyncio
import json
import os
import random
import sys

import nats
from nats.errors import MsgAlreadyAckdError
from nats.errors import TimeoutError as NatsTimeout
from nats.js import api
from nats.js.errors import APIError, NoKeysError
from nats.js.errors import Error as JetStreamError

SECTIONS = []


def section(f):
    SECTIONS.append(f)
    return f


def report(*what):
    print("  " + " ".join(str(w) for w in what), flush=True)


async def report_outcome(what, awaitable):
    """Prints the result of a call, or its error."""
    try:
        result = await awaitable
        report(what, "->", result)
    except MsgAlreadyAckdError as e:
        report(what, "->", type(e).__name__)
    except APIError as e:
        parts = [getattr(e, part, None) for part in ("code", "err_code", "description")]
        report(what, "->", type(e).__name__, *parts)
    except (TimeoutError, NatsTimeout):
        report(what, "-> timeout")
        # The server's own clock for it may have begun a little later.
        await asyncio.sleep(0.05)
    except (nats.errors.Error, JetStreamError) as e:
        report(what, "->", type(e).__name__, e)


def text(m):
    return m.data.decode()


def describe_delivery(m):
    """Where in its stream and consumer a message is."""
    d = m.metadata
    return (
        f"{d.stream}/{d.consumer} stream {d.sequence.stream} consumer {d.sequence.consumer}"
        f" delivered {d.num_delivered} pending {d.num_pending}"
    )


def describe_consumer(info):
    """The numbers of a consumer."""
    return (
        f"delivered {info.delivered.consumer_seq}/{info.delivered.stream_seq}"
        f" floor {info.ack_floor.consumer_seq}/{info.ack_floor.stream_seq}"
        f" ack_pending {info.num_ack_pending} redelivered {info.num_redelivered}"
        f" waiting {info.num_waiting} pending {info.num_pending}"
    )


def describe_stream(info):
    s = info.state
    return (
        f"messages {s.messages} bytes {s.bytes} first {s.first_seq} last {s.last_seq}"
        f" consumers {s.consumer_count}"
    )


async def wait_until(what, ready, limit=5.0):
    """Waits for something that the server does in its own time."""
    for _ in range(int(limit / 0.05)):
        if await ready():
            return
        await asyncio.sleep(0.05)
    report("never:", what)


async def fetch_available(sub, n):
    """All that one request for n messages brings within half a second."""
    try:
        got = await sub.fetch(n, timeout=0.5)
    except NatsTimeout:
        got = []
    # The server's own clock for it may have begun a little later.
    await asyncio.sleep(0.05)
    return got


async def wait_for_acks(sub, pending=0):
    """Acknowledgements are taken in when the server has time for it."""

    async def ready():
        return (await sub.consumer_info()).num_ack_pending == pending

    await wait_until(f"{pending} pending", ready)


async def read_when_listed(read):
    """nats-py takes a bucket for empty if its entries come before it has asked how many there are."""
    for _ in range(20):
        try:
            return await read()
        except NoKeysError:
            await asyncio.sleep(0.05)
    return []


async def add_filled_stream(js, name, n, **config):
    """A stream with n messages on alternating subjects."""
    for left in reversed(range(20)):
        try:
            await js.add_stream(name=name, subjects=[name.lower() + ".>"], **config)
            break
        except APIError as e:
            # A busy real server may still be removing the folder of a stream of that name that was deleted
            # just now.
            if e.err_code != 10049 or left == 0:
                raise
            await asyncio.sleep(0.1)
    for i in range(1, n + 1):
        await js.publish(f"{name.lower()}.{'odd' if i % 2 else 'even'}", b"m%d" % i)


@section
async def connection(nc, js):
    report("version", nc.connected_server_version, "max payload", nc.max_payload)
    await nc.flush(timeout=2)
    info = await js.account_info()
    report("account", info.streams, info.consumers, info.limits.max_memory, info.limits.max_storage)
    await report_outcome("too large", nc.publish("a", b"x" * (nc.max_payload + 1)))


@section
async def core(nc, js):
    sub = await nc.subscribe("core.*.x")
    all_ = await nc.subscribe("core.>")
    await nc.publish("core.a.x", b"1", headers={"A": "b c", "Empty": ""})
    await nc.publish("core.a.y", b"2")
    for s, n in ((sub, 1), (all_, 2)):
        for _ in range(n):
            m = await s.next_msg(timeout=2)
            report(s.subject, m.subject, text(m), m.headers)
    await report_outcome("nothing more", sub.next_msg(timeout=0.1))

    async def answer(m):
        await m.respond(b"answer to " + m.data)

    service = await nc.subscribe("service", cb=answer)
    m = await nc.request("service", b"question", timeout=2)
    report(text(m))
    await service.unsubscribe()
    await report_outcome("nobody", nc.request("service", b"question", timeout=2))
    few = await nc.subscribe("few")
    await few.unsubscribe(limit=2)
    for i in range(4):
        await nc.publish("few", b"%d" % i)
    await nc.flush()
    report("few got", [text(await few.next_msg(timeout=1)) for _ in range(2)])
    await sub.unsubscribe()
    await all_.drain()
    await report_outcome("drained", all_.next_msg(timeout=0.1))


@section
async def queue_group(nc, js):
    got = []

    def member(n):
        async def receive(m):
            got.append((n, text(m)))

        return receive

    subs = [await nc.subscribe("jobs", queue="workers", cb=member(n)) for n in range(3)]
    for i in range(60):
        await nc.publish("jobs", b"%d" % i)
    await nc.flush()

    async def all_there():
        return len(got) >= 60

    await wait_until("60 jobs", all_there)
    report("each job once:", sorted(int(job) for _, job in got) == list(range(60)))
    report("every member had some:", len({n for n, _ in got}) == 3)
    for s in subs:
        await s.unsubscribe()


@section
async def streams(nc, js):
    info = await js.add_stream(name="ORDERS", subjects=["orders.>"], max_msgs=5, description="all orders")
    c = info.config
    report(
        c.name,
        c.subjects,
        c.retention,
        c.storage,
        c.discard,
        c.max_msgs,
        c.max_bytes,
        c.max_age,
        c.num_replicas,
        c.duplicate_window,
        c.allow_direct,
        c.description,
    )
    report(describe_stream(info))
    for i in range(7):
        ack = await js.publish("orders.new", b"order %d" % i)
        report(ack.stream, ack.seq, ack.duplicate)
    report(describe_stream(await js.stream_info("ORDERS")))
    ack = await js.publish("orders.new", b"once", headers={"Nats-Msg-Id": "id-1"})
    again = await js.publish("orders.new", b"once", headers={"Nats-Msg-Id": "id-1"})
    report(ack.seq, ack.duplicate, again.seq, again.duplicate)
    await report_outcome(
        "wrong sequence", js.publish("orders.new", b"", headers={"Nats-Expected-Last-Sequence": "3"})
    )
    await report_outcome("wrong stream", js.publish("orders.new", b"", stream="OTHER"))
    await report_outcome("no stream", js.publish("nowhere", b"", timeout=0.5))
    m = await js.get_msg("ORDERS", 5)
    report(m.subject, m.seq, m.data)
    m = await js.get_last_msg("ORDERS", "orders.new")
    report(m.subject, m.seq, m.data, m.headers)
    await report_outcome("no message", js.get_msg("ORDERS", 1))
    report(await js.delete_msg("ORDERS", 6), describe_stream(await js.stream_info("ORDERS")))
    await report_outcome("delete again", js.delete_msg("ORDERS", 6))
    info = await js.update_stream(
        name="ORDERS", subjects=["orders.>", "more.>"], max_msgs=3, allow_direct=True
    )
    report(info.config.subjects, info.config.max_msgs, describe_stream(info))
    m = await js.get_msg("ORDERS", 8, direct=True)
    report(m.subject, m.seq, m.data)
    report(await js.find_stream_name_by_subject("more.x"))
    report([i.config.name for i in await js.streams_info()])
    await report_outcome("overlap", js.add_stream(name="TWO", subjects=["orders.new"]))
    await report_outcome("other config", js.add_stream(name="ORDERS", subjects=["orders.x"]))
    await report_outcome(
        "storage changed", js.update_stream(name="ORDERS", subjects=["orders.>"], storage="memory")
    )
    await report_outcome("bad name", js.add_stream(name="NO", subjects=["a..b"]))
    report(await js.purge_stream("ORDERS"), describe_stream(await js.stream_info("ORDERS")))
    report(await js.delete_stream("ORDERS"))
    await report_outcome("info", js.stream_info("ORDERS"))
    await report_outcome("delete", js.delete_stream("ORDERS"))


@section
async def publish_async(nc, js):
    await js.add_stream(name="MANY", subjects=["many"])
    futures = [await js.publish_async("many", b"%d" % i) for i in range(200)]
    await js.publish_async_completed()
    report(
        [f.result().seq for f in futures] == list(range(1, 201)),
        describe_stream(await js.stream_info("MANY")),
    )
    await js.delete_stream("MANY")


@section
async def pull(nc, js):
    await add_filled_stream(js, "PULL", 10)
    sub = await js.pull_subscribe("pull.>", "worker", stream="PULL")
    info = await sub.consumer_info()
    c = info.config
    report(
        info.name,
        c.durable_name,
        c.deliver_policy,
        c.ack_policy,
        c.ack_wait,
        c.max_deliver,
        c.filter_subject,
        c.replay_policy,
        c.max_waiting,
        c.max_ack_pending,
    )
    report(describe_consumer(info))
    msgs = await sub.fetch(4, timeout=2)
    for m in msgs:
        report(m.subject, text(m), describe_delivery(m))
    await msgs[0].ack()
    await msgs[1].ack_sync(timeout=2)
    await msgs[2].nak()
    await msgs[3].term()
    await wait_for_acks(sub, 1)
    report(describe_consumer(await sub.consumer_info()))
    for m in await sub.fetch(3, timeout=2):
        report(text(m), describe_delivery(m))
        await m.in_progress()
        await m.ack_sync(timeout=2)
    await report_outcome("acked twice", m.ack())
    report(describe_consumer(await js.consumer_info("PULL", "worker")))
    rest = await fetch_available(sub, 100)
    report([text(m) for m in rest])
    for m in rest:
        await m.ack_sync(timeout=2)
    await report_outcome("nothing left", sub.fetch(1, timeout=0.3))
    report(describe_consumer(await sub.consumer_info()))
    filtered = await js.pull_subscribe("pull.even", "evens", stream="PULL")
    report([text(m) for m in await fetch_available(filtered, 10)])
    report([i.name for i in await js.consumers_info("PULL")])
    report(await js.delete_consumer("PULL", "evens"))
    await report_outcome("no consumer", js.consumer_info("PULL", "evens"))
    await report_outcome("no stream", js.consumer_info("NONE", "evens"))
    await report_outcome("fetch of it", filtered.fetch(1, timeout=0.5))
    report(describe_stream(await js.stream_info("PULL")))
    await js.delete_stream("PULL")


@section
async def redelivery(nc, js):
    await add_filled_stream(js, "AGAIN", 2)
    config = api.ConsumerConfig(ack_wait=0.3, max_deliver=3)
    sub = await js.pull_subscribe("again.>", "slow", stream="AGAIN", config=config)
    for _ in range(3):
        for m in await sub.fetch(2, timeout=2):
            report(text(m), describe_delivery(m))
        await asyncio.sleep(0.45)
    await report_outcome("given up", sub.fetch(1, timeout=0.5))
    report(describe_consumer(await sub.consumer_info()))
    await js.publish("again.odd", b"delayed")
    (m,) = await sub.fetch(1, timeout=2)
    await m.nak(delay=0.3)
    await report_outcome("too early", sub.fetch(1, timeout=0.1))
    (m,) = await sub.fetch(1, timeout=2)
    report(text(m), m.metadata.num_delivered)
    await m.ack_sync(timeout=2)
    await js.delete_stream("AGAIN")


@section
async def push(nc, js):
    await add_filled_stream(js, "PUSH", 6)
    sub = await js.subscribe("push.>", durable="pusher", manual_ack=True, stream="PUSH")
    for i in range(6):
        m = await sub.next_msg(timeout=2)
        if i == 0 or i == 5:
            report(m.subject, text(m), describe_delivery(m))
        await m.ack_sync(timeout=2)
    report(describe_consumer(await sub.consumer_info()))
    await js.publish("push.odd", b"live")
    m = await sub.next_msg(timeout=2)
    report(text(m), describe_delivery(m))
    await m.ack_sync(timeout=2)
    await report_outcome(
        "bound twice", js.subscribe("push.>", durable="pusher", manual_ack=True, stream="PUSH")
    )
    await sub.unsubscribe()
    new = await js.subscribe("push.>", deliver_policy=api.DeliverPolicy.NEW, stream="PUSH")
    last = await js.subscribe("push.odd", deliver_policy=api.DeliverPolicy.LAST, stream="PUSH")
    await js.publish("push.even", b"newest")
    report(text(await new.next_msg(timeout=2)), text(await last.next_msg(timeout=2)))
    got = []

    async def receive(m):
        got.append(text(m))

    heads = await js.subscribe(
        "push.>",
        cb=receive,
        idle_heartbeat=0.2,
        flow_control=True,
        stream="PUSH",
        config=api.ConsumerConfig(headers_only=True),
    )

    async def eight():
        return len(got) >= 8

    await wait_until("8 messages", eight)
    report(got)
    for s in (new, last, heads):
        await s.unsubscribe()
    await js.delete_stream("PUSH")


@section
async def ordered(nc, js):
    await add_filled_stream(js, "ROW", 300)
    sub = await js.subscribe("row.>", ordered_consumer=True, stream="ROW")
    got = [await sub.next_msg(timeout=2) for _ in range(300)]
    report([m.metadata.sequence.stream for m in got] == list(range(1, 301)), text(got[-1]))
    await js.publish("row.odd", b"one more")
    report(text(await sub.next_msg(timeout=2)))
    await sub.unsubscribe()
    await js.delete_stream("ROW")


@section
async def deliver_group(nc, js):
    await js.add_stream(name="TASKS", subjects=["tasks"], retention="workqueue")
    got = []

    def worker(n):
        async def receive(m):
            got.append((n, text(m)))
            await m.ack()

        return receive

    subs = [
        await js.subscribe("tasks", queue="crew", durable="crew", cb=worker(n), manual_ack=True)
        for n in range(3)
    ]
    for i in range(60):
        await js.publish("tasks", b"%d" % i)

    async def empty():
        return (await js.stream_info("TASKS")).state.messages == 0

    await wait_until("an empty stream", empty)
    report("each task once:", sorted(int(t) for _, t in got) == list(range(60)))
    report("every worker had some:", len({n for n, _ in got}) == 3)
    report(describe_consumer(await js.consumer_info("TASKS", "crew")))
    for s in subs:
        await s.unsubscribe()
    await report_outcome(
        "second consumer", js.add_consumer("TASKS", durable_name="other", ack_policy="explicit")
    )
    await js.delete_stream("TASKS")


@section
async def consumers(nc, js):
    await add_filled_stream(js, "CONS", 4)
    info = await js.add_consumer(
        "CONS",
        durable_name="a",
        ack_policy="explicit",
        deliver_policy="by_start_sequence",
        opt_start_seq=3,
        description="from the third",
    )
    report(info.name, info.config.opt_start_seq, info.config.description, describe_consumer(info))
    await report_outcome(
        "changed",
        js.add_consumer(
            "CONS", durable_name="a", ack_policy="none", deliver_policy="by_start_sequence", opt_start_seq=3
        ),
    )
    await report_outcome(
        "no such policy",
        js.add_consumer("CONS", durable_name="b", ack_policy="explicit", deliver_policy="by_start_sequence"),
    )
    await report_outcome(
        "outside", js.add_consumer("CONS", durable_name="c", filter_subjects=["cons.odd", "cons.>"])
    )
    info = await js.add_consumer("CONS", durable_name="d", ack_policy="all", max_ack_pending=2)
    sub = await js.pull_subscribe_bind("d", "CONS")
    two = await fetch_available(sub, 4)
    report([text(m) for m in two])
    await two[-1].ack_sync(timeout=2)
    report(describe_consumer(await js.consumer_info("CONS", "d")))
    report([text(m) for m in await fetch_available(sub, 4)])
    report([i.name for i in await js.consumers_info("CONS")])
    await js.delete_stream("CONS")


@section
async def interest(nc, js):
    await js.add_stream(name="NEWS", subjects=["news"], retention="interest")
    await js.publish("news", b"nobody listens")
    report(describe_stream(await js.stream_info("NEWS")))
    a = await js.pull_subscribe("news", "a")
    b = await js.pull_subscribe("news", "b")
    await js.publish("news", b"both listen")
    for sub in (a, b):
        (m,) = await sub.fetch(1, timeout=2)
        await m.ack_sync(timeout=2)
        report(text(m), describe_stream(await js.stream_info("NEWS")))
    await js.delete_stream("NEWS")


@section
async def key_value(nc, js):
    kv = await js.create_key_value(bucket="CONFIG", history=3)
    report(await kv.put("a", b"1"), await kv.put("a", b"2"), await kv.create("b.c", b"x"))
    e = await kv.get("a")
    report(e.key, e.value, e.revision, e.operation)
    report((await kv.get("a", revision=1)).value)
    report(await kv.update("a", b"3", last=2))
    await report_outcome("stale", kv.update("a", b"4", last=2))
    await report_outcome("exists", kv.create("a", b"4"))
    await report_outcome("none", kv.get("nothing"))
    report(sorted(await read_when_listed(kv.keys)))
    report([(e.revision, e.value, e.operation) for e in await read_when_listed(lambda: kv.history("a"))])
    watcher = await kv.watch("a")
    # The end of what was there, None, may be told before it: nats-py asks the server how much there is.
    seen = [await watcher.updates(timeout=2) for _ in range(2)]
    report([e.value for e in seen if e], None in seen)
    await kv.put("a", b"watched")
    report((await watcher.updates(timeout=2)).value)
    report(await kv.delete("a"))
    e = await watcher.updates(timeout=2)
    report(e.revision, e.operation)
    await watcher.stop()
    await report_outcome("deleted", kv.get("a"))
    report(await kv.create("a", b"again"))
    report(await kv.purge("a"))
    report([(e.revision, e.operation) for e in await read_when_listed(lambda: kv.history("a"))])
    s = await kv.status()
    report(s.bucket, s.values, s.history, s.ttl)
    report(await js.delete_key_value("CONFIG"))
    await report_outcome("gone", js.key_value("CONFIG"))


@section
async def object_store(nc, js):
    store = await js.create_object_store("FILES")
    data = bytes(i * 7 % 251 for i in range(300_000))
    info = await store.put("big", data)
    report(info.name, info.size, info.chunks, info.digest)
    got = await store.get("big")
    report(got.data == data)
    info = await store.put(
        "big", b"small now", meta=api.ObjectMeta(description="replaced", headers={"K": "v"})
    )
    report(info.size, info.chunks, (await store.get("big")).data, info.description, info.headers)
    await store.put("other", b"")
    report(sorted((i.name, i.size) for i in await store.list()))
    await store.delete("other")
    await report_outcome("deleted", store.get("other"))
    await report_outcome("none", store.get("never"))
    await store.seal()
    await report_outcome("sealed", store.put("more", b"x"))
    s = (await js.stream_info("OBJ_FILES")).state
    report(s.messages, "messages, last", s.last_seq)
    report(await js.delete_object_store("FILES"))


def describe_entry(e):
    return f"{e.key}={e.value} revision {e.revision} delta {e.delta} {e.operation}"


async def next_entries(watcher, n):
    """The next entries of a watch, but for the mark that all there was has been told: it may come early."""
    seen = []
    while len(seen) < n:
        e = await watcher.updates(timeout=2)
        if e:
            seen.append(describe_entry(e))
    return seen


@section
async def key_value_in_full(nc, js):
    kv = await js.create_key_value(
        bucket="FULL", history=4, description="all of it", max_value_size=100, direct=True
    )
    info = await js.stream_info("KV_FULL")
    report({k: v for k, v in info.config.as_dict().items() if k != "metadata"})
    for n in range(6):
        await kv.put("db.host", b"%d" % n)
    await kv.put("db.port", b"5432")
    await kv.put("other", b"")
    await kv.delete("other")
    report(sorted(await read_when_listed(kv.keys)))
    report([describe_entry(e) for e in await read_when_listed(lambda: kv.history("db.host"))])
    for key in ("a key", "", ".a", "a.", "*"):
        await report_outcome(f"key {key!r}", kv.put(key, b"x"))
    await report_outcome("too large", kv.put("a", b"x" * 101))
    await report_outcome("another key's revision", kv.get("db.port", revision=3))
    await report_outcome("lost revision", kv.get("db.host", revision=1))
    await report_outcome("update of nothing", kv.update("new", b"x", last=0))
    await report_outcome("update of something", kv.update("new", b"y", last=0))
    await report_outcome("delete of a revision", kv.delete("new", last=1))
    ways = {
        "all": {},
        "history": {"include_history": True},
        "no deletes": {"ignore_deletes": True},
        "meta": {"meta_only": True},
    }
    watches = {name: await kv.watchall(**way) for name, way in ways.items()}
    watches["pattern"] = await kv.watch("db.*")
    await kv.put("db.host", b"later")
    await kv.purge("db.port")
    for name, n in (("all", 6), ("history", 10), ("no deletes", 4), ("meta", 6), ("pattern", 4)):
        report(name, await next_entries(watches[name], n))
        await watches[name].stop()
    report(await kv.purge_deletes(olderthan=0), sorted(await read_when_listed(kv.keys)))
    s = await kv.status()
    report(s.values, s.history, s.ttl, s.bucket)
    wins = await asyncio.gather(*(kv.create("leader", b"%d" % n) for n in range(3)), return_exceptions=True)
    report(sorted(type(w).__name__ for w in wins))
    await js.delete_key_value("FULL")


@section
async def key_value_time_to_live(nc, js):
    kv = await js.create_key_value(bucket="TTL", ttl=1.0, history=2)
    await kv.put("a", b"1")
    report(describe_entry(await kv.get("a")))
    await asyncio.sleep(1.6)
    await report_outcome("expired", kv.get("a"))
    await js.delete_key_value("TTL")
    kv = await js.create_key_value(bucket="MARK", limit_marker_ttl=2.0)
    report(await kv.create("a", b"1", msg_ttl=1.0), await kv.create("b", b"2"))
    watcher = await kv.watchall()
    report(await next_entries(watcher, 3))
    await report_outcome("expired", kv.get("a"))
    report(await kv.purge("b", msg_ttl=1.0))
    report(await next_entries(watcher, 1))
    await watcher.stop()
    await asyncio.sleep(2.6)
    report(describe_stream(await js.stream_info("KV_MARK")))


def stable_fields(info):
    """All about an object but its time and its id."""
    return {k: v for k, v in info.as_dict().items() if k not in ("mtime", "nuid")}


@section
async def object_store_in_full(nc, js):
    store = await js.create_object_store("FULL", config=api.ObjectStoreConfig(description="all of it"))
    config = (await js.stream_info("OBJ_FULL")).config.as_dict()
    report({k: v for k, v in config.items() if k != "metadata"})
    watcher = await store.watch()
    data = bytes(i * 11 % 253 for i in range(200_000))
    meta = api.ObjectMeta(
        description="in small pieces", headers={"K": "v"}, options=api.ObjectMetaOptions(max_chunk_size=1000)
    )
    info = await store.put("file", data, meta=meta)
    report(stable_fields(info), describe_stream(await js.stream_info("OBJ_FULL")))
    report((await store.get("file")).data == data)
    await store.put("empty", b"")
    await report_outcome("put without a name", store.put("", b"x"))
    report(stable_fields(await store.get_info("empty")))
    await store.update_meta("empty", api.ObjectMeta(name="empty", description="nothing in it"))
    report(stable_fields(await store.get_info("empty")))
    # nats-py refuses every other name.
    await report_outcome("other name", store.update_meta("empty", api.ObjectMeta(name="renamed")))
    await report_outcome("never", store.get_info("never"))
    report(sorted(i.name for i in await store.list()))
    await store.delete("file")
    await report_outcome("deleted", store.get("file"))
    report(stable_fields(await store.get_info("file", show_deleted=True)))
    seen = []
    while len(seen) < 4:
        i = await watcher.updates(timeout=2)
        if i:
            seen.append((i.name, i.size, i.deleted))
    report(seen)
    await watcher.stop()
    s = await store.status()
    report(s.bucket, s.description, s.size, s.sealed, s.storage_type, s.replicas)
    await store.put("again", b"x" * 10)
    report(describe_stream(await js.stream_info("OBJ_FULL")))
    # An upload that ends half-way leaves its chunks behind.
    for n in range(3):
        await js.publish("$O.FULL.C.halfway", b"%d" % n)
    report(describe_stream(await js.stream_info("OBJ_FULL")), sorted(i.name for i in await store.list()))
    # A digest that is wrong is noticed.
    m = await js.get_last_msg("OBJ_FULL", "$O.FULL.M.YWdhaW4=")
    broken = m.data.replace(b"SHA-256=", b"SHA-256=A")
    await js.publish("$O.FULL.M.YWdhaW4=", broken, headers={"Nats-Rollup": "sub"})
    await report_outcome("wrong digest", store.get("again"))
    await store.seal()
    report((await store.status()).sealed)
    await js.delete_object_store("FULL")


async def take_backup(nc, name, **request):
    """A backup of a stream: the answer, the archive, and how it ended."""
    chunks = []
    done = asyncio.Event()
    last = []

    async def chunk(m):
        chunks.append(m.data)
        if m.reply:
            await m.respond(b"")
        if not m.data:
            last.append(m.headers)
            done.set()

    inbox = nc.new_inbox()
    sub = await nc.subscribe(inbox, cb=chunk)
    request = json.dumps({"deliver_subject": inbox, **request}).encode()
    answer = json.loads((await nc.request("$JS.API.STREAM.SNAPSHOT." + name, request)).data)
    if "error" not in answer:
        await asyncio.wait_for(done.wait(), 10)
    await sub.unsubscribe()
    return answer, b"".join(chunks), last


async def restore_backup(nc, config, state, archive, chunk=512):
    """Restores a backup; what came of it, without times."""
    request = json.dumps({"config": config, "state": state}).encode()
    answer = json.loads((await nc.request("$JS.API.STREAM.RESTORE." + config["name"], request)).data)
    if "error" in answer:
        return answer["error"]
    to = answer["deliver_subject"]
    for at in range(0, len(archive), chunk):
        m = await nc.request(to, archive[at : at + chunk], timeout=2)
        if m.data or m.headers:
            return m.data, m.headers
    done = json.loads((await nc.request(to, b"", timeout=5)).data)
    if "error" in done:
        return done["error"]
    return done["type"], done["config"], done["state"], sorted(done)


async def report_contents(js, name):
    """All that is in a stream, with the times of its messages, and its consumers."""
    info = await js.stream_info(name)
    report(describe_stream(info), "deleted", info.state.num_deleted)
    for seq in range(info.state.first_seq, info.state.last_seq + 1):
        try:
            m = await js.get_msg(name, seq)
            report(m.seq, m.subject, m.time, m.headers, m.data)
        except APIError as e:
            report(seq, e.description)
    for consumer in sorted(await js.consumers_info(name), key=lambda c: c.name):
        report(consumer.name, describe_consumer(consumer), consumer.config.as_dict())


@section
async def backup_of_the_real_server(nc, js):
    folder = os.path.join(os.path.dirname(__file__), "../../backup")
    with open(os.path.join(folder, "orders.json"), encoding="utf-8") as f:
        about = json.load(f)
    for file in ("orders.s2", "ours.s2"):
        with open(os.path.join(folder, file), "rb") as f:
            archive = f.read()
        report(file, await restore_backup(nc, about["config"], about["state"], archive))
        await report_contents(js, "ORDERS")
        sub = await js.pull_subscribe_bind("work", "ORDERS")
        for m in await fetch_available(sub, 3):
            report(describe_delivery(m), text(m))
        await report_outcome("publish", js.publish("orders.new", b"after"))
        report("again", await restore_backup(nc, about["config"], about["state"], archive))
        await js.delete_stream("ORDERS")
    other = dict(about["config"], max_msgs=5, storage="memory")
    report("other limits", await restore_backup(nc, other, about["state"], archive))
    await js.delete_stream("ORDERS")
    for what, bytes_ in (("cut off", archive[:2000]), ("nothing", b""), ("no archive", b"hello " * 9)):
        report(what, await restore_backup(nc, about["config"], about["state"], bytes_))
    report("wrong name", await restore_backup(nc, dict(about["config"], subjects=["a b"]), {}, archive))


@section
async def backup_and_restore(nc, js):
    for storage in ("file", "memory"):
        await add_filled_stream(js, "SAVED", 9, storage=storage)
        await js.publish("saved.headers", b"h", headers={"A": "b c"})
        if storage == "file":
            await js.delete_msg("SAVED", 4)
            await js.delete_msg("SAVED", 10)
        sub = await js.pull_subscribe("saved.>", "worker")
        await js.publish("saved.odd", b"one more")
        got = await fetch_available(sub, 4)
        for m in got[1:2]:
            await m.ack_sync()
        answer, archive, last = await take_backup(nc, "SAVED", chunk_size=1024 * 1024)
        report(answer["type"], sorted(answer), answer["config"]["metadata"], last)
        before = [(await js.get_msg("SAVED", m.metadata.sequence.stream)).time for m in got]
        await js.delete_stream("SAVED")
        report(*(await restore_backup(nc, answer["config"], answer["state"], archive))[:2])
        after = [(await js.get_msg("SAVED", m.metadata.sequence.stream)).time for m in got]
        report("same times", before == after)
        report(describe_consumer(await js.consumer_info("SAVED", "worker")))
        report(describe_stream(await js.stream_info("SAVED")))
        await js.delete_stream("SAVED")
    for what, body in (
        ("empty", b""),
        ("no subject", b'{"chunk_size":5}'),
        ("bad", b'{"deliver_subject":"a b"}'),
    ):
        report(what, (await nc.request("$JS.API.STREAM.SNAPSHOT.NONE", body)).data.decode())
    await add_filled_stream(js, "SAVED", 3)
    report((await nc.request("$JS.API.STREAM.SNAPSHOT.SAVED", b'{"deliver_subject":"a b"}')).data.decode())
    answer, archive, last = await take_backup(nc, "SAVED", no_consumers=True)
    report("small", answer["state"]["messages"], last)
    # Nobody takes what is sent: the transfer ends by itself.
    inbox = nc.new_inbox()
    ends = await nc.subscribe("$JS.EVENT.ADVISORY.STREAM.SNAPSHOT_COMPLETE.SAVED")
    body = json.dumps({"deliver_subject": inbox}).encode()
    await nc.request("$JS.API.STREAM.SNAPSHOT.SAVED", body)
    report("nobody", json.loads((await ends.next_msg(timeout=4)).data).get("error"))


@section
async def backup_flow(nc, js):
    """Chunks go out until as many as fit into the window wait for an acknowledgement."""
    await js.add_stream(name="SAVED", subjects=["saved.>"])
    noise = random.Random(7)
    for _ in range(8):
        await js.publish("saved.noise", noise.randbytes(1000))
    ends = await nc.subscribe("$JS.EVENT.ADVISORY.STREAM.SNAPSHOT_COMPLETE.SAVED")

    async def ask(inbox, **request):
        body = json.dumps({"deliver_subject": inbox, **request}).encode()
        answer = json.loads((await nc.request("$JS.API.STREAM.SNAPSHOT.SAVED", body)).data)
        report("asked", request, answer.get("error"), answer["state"]["messages"])

    async def rest(sub, wait):
        got = []
        try:
            while True:
                m = await sub.next_msg(timeout=wait)
                got.append((len(m.data), m.reply.split(".")[-2:] if m.reply else None, m.headers))
                wait = 0.5
        except NatsTimeout:
            return got

    for size, window in ((1024, 3072), (10, 10), (2000, 5000), (2048, 1024)):
        inbox = nc.new_inbox()
        sub = await nc.subscribe(inbox)
        await ask(inbox, chunk_size=size, window_size=window)
        report("at first", await rest(sub, 1))
        await sub.unsubscribe()
        report("ended", json.loads((await ends.next_msg(timeout=8)).data).get("error"))
    inbox = nc.new_inbox()
    sub = await nc.subscribe(inbox)
    await ask(inbox, chunk_size=1024, window_size=2048)
    m = await sub.next_msg(timeout=1)
    await m.respond(b"")
    report("after one acknowledgement", [r[1] for r in await rest(sub, 1)])
    report("never another one", await rest(sub, 7))
    report("ended", json.loads((await ends.next_msg(timeout=8)).data).get("error"))


async def main(url, only):
    for f in SECTIONS:
        if only and f.__name__ not in only:
            continue
        print("section", f.__name__, flush=True)
        nc = await nats.connect(url, allow_reconnect=False)
        try:
            await asyncio.wait_for(f(nc, nc.jetstream(timeout=2)), 30)
        except Exception as e:  # whatever it is, it is what came of this section
            report("ended by", type(e).__name__, e)
        for info in await nc.jetstream(timeout=2).streams_info():
            await nc.jetstream(timeout=2).delete_stream(info.config.name)
        await nc.close()


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1], sys.argv[2:]))
