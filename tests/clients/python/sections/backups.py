"""The sections of api_tour.py about backing up and restoring streams."""

import asyncio
import json
import os
import random

from nats.errors import TimeoutError as NatsTimeout
from nats.js.errors import APIError

from .support import (
    add_filled_stream,
    describe_consumer,
    describe_delivery,
    describe_stream,
    fetch_available,
    report,
    report_outcome,
    text,
)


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


async def backup_of_the_real_server(nc, js):
    folder = os.path.join(os.path.dirname(__file__), "../../../backup")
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
