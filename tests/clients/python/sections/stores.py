"""The sections of api_tour.py about key-value buckets and object stores."""

import asyncio

from nats.js import api

from .support import (
    describe_stream,
    read_when_listed,
    report,
    report_outcome,
)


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
