"""The engine's own client and nats-py on the same key-value buckets and object stores, over the bridge.

    interop.py BRIDGE

Each writes what the other reads: values, histories, markers, watches; objects, with their digests. A
simulated application types command lines ('app> nats kv …', see 'bridge type'): it speaks as nats-py; 'cli'
speaks as Go's client, of which the CLI is made. Everything is checked here; the first thing that is wrong
ends the program.
"""

import asyncio
import base64
import hashlib
import json
import os
import subprocess
import sys
import tempfile

import nats
from nats.js.api import ObjectMeta
from nats.js.errors import KeyNotFoundError, KeyWrongLastSequenceError, ObjectNotFoundError

from goldenlib.ports import free_port


class Bridge:
    """A bridge of three servers, and lines typed in it."""

    def __init__(self, program, folder):
        self.program = program
        self.topology = os.path.join(folder, "topology.json")
        servers = [{"name": f"n{n}", "host": "127.0.0.1", "port": free_port()} for n in (1, 2, 3)]
        with open(self.topology, "w", encoding="utf-8") as f:
            json.dump({"clusters": [{"name": "c1", "servers": servers}]}, f)
        self.url = f"nats://127.0.0.1:{servers[0]['port']}"
        self.process = subprocess.Popen(
            [program, "--topology", self.topology], stdout=subprocess.PIPE, encoding="utf-8"
        )
        for line in self.process.stdout:
            if line.strip() == "READY":
                break

    async def run_command(self, line):
        child = await asyncio.create_subprocess_exec(
            self.program, "type", self.topology, line, stdout=asyncio.subprocess.PIPE
        )
        out, _ = await child.communicate()
        assert child.returncode == 0, line
        return out.decode().rstrip("\n")

    def end(self):
        self.process.kill()
        self.process.wait()


def assert_equal(what, found, expected):
    if found != expected:
        sys.exit(f"{what}:\n  found    {found!r}\n  expected {expected!r}")
    print("  " + what, flush=True)


def entry(e):
    return (e.key, (e.value or b"").decode(), e.revision, e.operation)


async def snapshot(watcher):
    """What a watch has to begin with."""
    found = []
    async for e in watcher:
        if e is None:
            return found
        found.append(entry(e))


async def engine_writes(bridge, js, who, bucket):
    """The engine's client makes a bucket and writes; nats-py reads, history and watch included."""
    print(f"section {who} writes, nats-py reads", flush=True)
    made = await bridge.run_command(f"{who} nats kv add {bucket} --history 5 --replicas 3")
    assert_equal("a bucket is made", "History Kept: 5" in made, True)
    kv = await js.key_value(bucket)
    status = await kv.status()
    assert_equal("nats-py binds it", (status.history, status.stream_info.config.num_replicas), (5, 3))
    live = await kv.watchall()
    assert_equal("nothing is in it", await snapshot(live), [])
    for line in (
        "put %s db.host localhost",
        "create %s db.port 5432",
        "update %s db.host db1 1",
        "del %s db.port -f",
        "put %s mail 'a b'",
        "purge %s mail -f",
        "create %s mail again",
    ):
        await bridge.run_command(f"{who} nats kv {line % bucket}")
    found = [entry(await asyncio.wait_for(live.__anext__(), 5)) for _ in range(7)]
    assert_equal(
        "nats-py's watch sees all of it",
        found,
        [
            ("db.host", "localhost", 1, None),
            ("db.port", "5432", 2, None),
            ("db.host", "db1", 3, None),
            ("db.port", "", 4, "DEL"),
            ("mail", "a b", 5, None),
            ("mail", "", 6, "PURGE"),
            ("mail", "again", 7, None),
        ],
    )
    await live.stop()
    got = await kv.get("db.host")
    assert_equal("nats-py gets a value", (got.value, got.revision), (b"db1", 3))
    old = await kv.get("db.host", revision=1)
    assert_equal("nats-py gets an old one", old.value, b"localhost")
    try:
        await kv.get("db.port")
        sys.exit("a deleted key has a value")
    except KeyNotFoundError:
        assert_equal("nats-py finds no deleted key", True, True)
    assert_equal(
        "nats-py reads a history",
        [entry(e) for e in await kv.history("db.port")],
        [("db.port", "5432", 2, None), ("db.port", "", 4, "DEL")],
    )
    assert_equal(
        "nats-py reads a purged one",
        [entry(e) for e in await kv.history("mail")],
        [("mail", "", 6, "PURGE"), ("mail", "again", 7, None)],
    )
    assert_equal("nats-py lists the keys", await kv.keys(), ["db.host", "mail"])
    try:
        await kv.update("db.host", b"late", last=1)
        sys.exit("an update with an old revision is taken")
    except KeyWrongLastSequenceError as e:
        assert_equal("nats-py loses against the engine", str(e), "nats: wrong last sequence: 3")


async def python_writes(bridge, js, who, bucket):
    """nats-py makes a bucket and writes; the engine's client reads."""
    print(f"section nats-py writes, {who} reads", flush=True)
    kv = await js.create_key_value(bucket=bucket, history=5)
    watching = asyncio.ensure_future(bridge.run_command(f"{who} nats kv watch {bucket}"))
    for _ in range(100):
        if (await js.stream_info("KV_" + bucket)).state.consumer_count:
            break
        await asyncio.sleep(0.02)
    await kv.put("db.host", b"localhost")
    await kv.create("db.port", b"5432")
    await kv.update("db.host", b"db1", last=1)
    await kv.delete("db.port")
    await kv.put("mail", b"m1")
    await kv.purge("mail")
    lines = [line.split("] ", 1)[-1] for line in (await watching).split("\n")]
    assert_equal(
        "its watch sees all of it",
        lines,
        [
            what % bucket
            for what in (
                "PUT %s > db.host: localhost",
                "PUT %s > db.port: 5432",
                "PUT %s > db.host: db1",
                "DELETE %s > db.port",
                "PUT %s > mail: m1",
                "PURGE %s > mail",
            )
        ],
    )

    async def run_cli(line):
        return await bridge.run_command(f"{who} nats kv {line}")

    assert_equal("it gets a value", await run_cli(f"get {bucket} db.host --raw"), "db1")
    assert_equal("it gets an old one", await run_cli(f"get {bucket} db.host --revision 1 --raw"), "localhost")
    assert_equal(
        "it finds no deleted key", await run_cli(f"get {bucket} db.port"), "nats: error: nats: key not found"
    )
    assert_equal("it lists the keys", await run_cli(f"ls {bucket}"), "db.host")
    history = [
        line.split("│")[1:4]
        for line in (await run_cli(f"history {bucket} db.port")).split("\n")
        if "db.port │" in line
    ]
    assert_equal(
        "it reads a history",
        [[cell.strip() for cell in row] for row in history],
        [["db.port", "2", "PUT"], ["db.port", "4", "DELETE"]],
    )
    assert_equal("it creates over nats-py's marker", await run_cli(f"create {bucket} db.port 6543"), "6543")
    got = await kv.get("db.port")
    assert_equal("nats-py reads that", (got.value, got.revision), (b"6543", 7))
    late = await run_cli(f"update {bucket} db.host late 1")
    assert_equal("it loses against nats-py", "wrong last sequence: 3" in late, True)


def digest_of(data):
    """A digest as a meta has it, and as the CLI prints it."""
    sha = hashlib.sha256(data)
    return "SHA-256=" + base64.urlsafe_b64encode(sha.digest()).decode(), sha.hexdigest()


async def engine_puts(bridge, js, who, bucket):
    """The engine's client makes a store and puts objects; nats-py gets them."""
    print(f"section {who} puts objects, nats-py gets them", flush=True)
    made = await bridge.run_command(f"{who} nats object add {bucket} --replicas 3")
    assert_equal("a store is made", f"JetStream Stream: OBJ_{bucket}" in made, True)
    store = await js.object_store(bucket)
    live = await store.watch()
    assert_equal("nothing is in it", await asyncio.wait_for(live.updates(), 5), None)
    await bridge.run_command(
        f"{who} nats object put {bucket} hello.txt --text hello --description 'A greeting' -H 'A: b'"
    )
    got = await store.get("hello.txt")
    assert_equal(
        "nats-py gets a text",
        (got.data, got.info.description, got.info.headers),
        (b"hello", "A greeting", {"A": ["b"]}),
    )
    assert_equal("its digest", got.info.digest, digest_of(b"hello")[0])
    output = await bridge.run_command(f"{who} nats object put {bucket} blob.bin --size 300000")
    got = await store.get("blob.bin")
    assert_equal(
        "nats-py gets three chunks", (len(got.data), got.info.chunks, got.info.size), (300000, 3, 300000)
    )
    stored, printed = digest_of(got.data)
    assert_equal(
        "their digest is the one of the meta, and the one printed",
        (got.info.digest, printed in output),
        (stored, True),
    )
    await bridge.run_command(
        f"{who} nats object put {bucket} blob.bin --size 1000 --seed 9 --chunk-size 300 -f"
    )
    got = await store.get("blob.bin")
    assert_equal("nats-py gets what replaced it", (len(got.data), got.info.chunks), (1000, 4))
    await bridge.run_command(f"{who} nats object rm {bucket} hello.txt -f")
    try:
        await store.get("hello.txt")
        sys.exit("a deleted object is got")
    except ObjectNotFoundError:
        assert_equal("nats-py gets no deleted object", True, True)
    listed = [(info.name, info.deleted) for info in await store.list()]
    assert_equal("nats-py lists them", listed, [("blob.bin", False), ("hello.txt", True)])
    seen = [await asyncio.wait_for(live.updates(), 5) for _ in range(4)]
    assert_equal(
        "nats-py's watch sees all of it",
        [(info.name, info.size, info.deleted) for info in seen],
        [
            ("hello.txt", 5, False),
            ("blob.bin", 300000, False),
            ("blob.bin", 1000, False),
            ("hello.txt", 0, True),
        ],
    )
    assert_equal("with the digests", [info.digest for info in seen[:2]], [digest_of(b"hello")[0], stored])
    await live.stop()
    state = (await js.stream_info("OBJ_" + bucket)).state
    assert_equal("nothing else is left", state.messages, 6)


async def python_puts(bridge, js, who, bucket):
    """nats-py makes a store and puts objects; the engine's client gets them."""
    print(f"section nats-py puts objects, {who} gets them", flush=True)
    store = await js.create_object_store(bucket)

    async def run_cli(line):
        return await bridge.run_command(f"{who} nats object {line}")

    watching = asyncio.ensure_future(run_cli(f"watch {bucket}"))
    for _ in range(100):
        if (await js.stream_info("OBJ_" + bucket)).state.consumer_count:
            break
        await asyncio.sleep(0.02)
    await store.put("small", b"x")
    lines = [line.split("] ", 1)[-1] for line in (await watching).split("\n")]
    assert_equal("its watch sees what comes", lines, [f"PUT {bucket} > small: 1 B bytes in 1 chunks"])
    await store.delete("small")
    data = bytes(n * 7 % 251 for n in range(300000))
    await store.put("blob.bin", data, meta=ObjectMeta(description="Bytes", headers={"A": ["b"]}))
    assert_equal(
        "it gets three chunks",
        (await run_cli(f"get {bucket} blob.bin")).startswith("Wrote: 293 KiB to blob.bin in "),
        True,
    )
    output = await run_cli(f"info {bucket} blob.bin")
    found = [
        what in output for what in ("Description: Bytes", "Chunks: 3", digest_of(data)[1], "Headers: A: b")
    ]
    assert_equal("it reads the meta, digest included", found, [True] * 4)
    assert_equal("it lists it", (await run_cli(f"ls {bucket} -n")).split("\n")[-1], "blob.bin")
    chunk = (await js.get_last_msg("OBJ_" + bucket, f"$O.{bucket}.C.>")).seq
    await js.delete_msg("OBJ_" + bucket, chunk)
    assert_equal(
        "it finds that a chunk is missing",
        "digests do not match" in await run_cli(f"get {bucket} blob.bin"),
        True,
    )
    await store.put("blob.bin", b"")
    assert_equal(
        "it gets an empty object", (await run_cli(f"get {bucket} blob.bin")).startswith("Wrote: 0 B to"), True
    )
    await store.delete("blob.bin")
    assert_equal(
        "it gets no deleted object",
        (await run_cli(f"get {bucket} blob.bin")).split("\n")[0],
        "nats: error: nats: object not found"
        if who == "app>"
        else "nats: error: nats: object-store meta information invalid",
    )


async def main(program):
    with tempfile.TemporaryDirectory() as folder:
        bridge = Bridge(program, folder)
        try:
            nc = await nats.connect(bridge.url)
            js = nc.jetstream()
            for n, who in enumerate(("app>", "cli>")):
                await engine_writes(bridge, js, who, f"config-{n}")
                await python_writes(bridge, js, who, f"services-{n}")
                await engine_puts(bridge, js, who, f"files-{n}")
                await python_puts(bridge, js, who, f"assets-{n}")
            await nc.close()
        finally:
            bridge.end()


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1]))
