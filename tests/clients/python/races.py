"""Races that a program can lose on three healthy servers: a burst against its readers, and a direct get
against the write before it.

    races.py NATS_SERVER BRIDGE

The numbers differ from run to run, so both programs are held to the same ranges: what is true of every round,
and what happens in some. A race is repeated until that has happened, so a busy machine only takes longer.
"""

import asyncio
import json
import shlex
import sys
from collections.abc import Awaitable, Callable
from functools import partial

import nats
from nats.aio.client import Client
from nats.aio.subscription import Subscription
from nats.js.api import AckPolicy, ConsumerConfig, StreamSource

from fixtures import api
from goldenlib.dsl import CLUSTER3, at_rest, sec
from goldenlib.real_servers import RealServers
from goldenlib.servers import Servers, SpawnedServers

BURST = 100
MAX_BURSTS = 50
# The gets are counted in rounds of this many.
GETS = 200
MAX_ROUNDS_OF_GETS = 100
# The seconds after which an answer or a message counts as missing.
PATIENCE = 60


async def add_stream(nc: Client, name: str, **config: object) -> None:
    """Creates a stream, and waits until it has its replicas and follows its origin."""
    await nc.jetstream(timeout=PATIENCE).add_stream(name=name, **config)
    async with asyncio.timeout(PATIENCE):
        while not at_rest(await api(nc, f"STREAM.INFO.{name}")):
            await asyncio.sleep(0.05)


async def store(nc: Client, subject: str, value: int) -> int:
    """Publishes a message and returns its sequence. The server may not know of a new stream yet."""
    async with asyncio.timeout(PATIENCE):
        while True:
            try:
                return (await nc.jetstream(timeout=PATIENCE).publish(subject, b"%d" % value)).seq
            except nats.js.errors.NoStreamResponseError:
                await asyncio.sleep(0.05)


async def watcher(nc: Client, name: str) -> Subscription:
    """Follows a stream as a watcher does."""
    return await nc.jetstream(timeout=PATIENCE).subscribe(name, stream=name, ordered_consumer=True)


async def waiting_pull(nc: Client, name: str) -> Subscription:
    """Follows a stream with a pull request that has room for all messages."""
    js = nc.jetstream(timeout=PATIENCE)
    await js.add_consumer(name, ConsumerConfig(durable_name="C", ack_policy=AckPolicy.NONE))
    sub = await nc.subscribe(nc.new_inbox())
    request = json.dumps({"batch": 2 * BURST * MAX_BURSTS, "expires": 3600 * sec}).encode()
    async with asyncio.timeout(PATIENCE):
        # Our server may not know of the consumer yet.
        while not (await js.consumer_info(name, "C")).num_waiting:
            await nc.publish(f"$JS.API.CONSUMER.MSG.NEXT.{name}.C", request, reply=sub.subject)
            await asyncio.sleep(0.1)
    return sub


async def mirror(nc: Client, name: str) -> Subscription:
    """Follows a mirror of a stream. It has no limit, so its reader gets all that it has copied."""
    await add_stream(nc, f"{name}-copy", mirror=StreamSource(name=name))
    return await nc.jetstream(timeout=PATIENCE).subscribe(name, stream=f"{name}-copy", ordered_consumer=True)


async def take(sub: Subscription) -> int:
    """Returns the stream sequence of the next message, after any statuses."""
    while not (message := await sub.next_msg(PATIENCE)).reply:
        pass
    return message.metadata.sequence.stream


async def burst(nc: Client, follow: Callable[[Client, str], Awaitable[Subscription]], replicas: int) -> str:
    """A reader of a stream that keeps one message gets the last of each burst, and misses some others."""
    name = f"{follow.__name__}-{replicas}"
    await add_stream(nc, name, subjects=[name], max_msgs_per_subject=1, num_replicas=replicas)
    sub = await follow(nc, name)
    last = await store(nc, name, 0)
    assert await take(sub) == last, "a lone message was missed"
    for _ in range(MAX_BURSTS):
        for n in range(BURST):
            await nc.publish(name, b"%d" % n)
        last += BURST
        got = [await take(sub)]
        while got[-1] < last:
            got.append(await take(sub))
        assert got == sorted(set(got)), f"out of order: {got}"
        if len(got) < BURST:
            return f"{len(got)} of {BURST} messages"
    raise AssertionError(f"{name} got every message of {MAX_BURSTS} bursts")


async def read_own_write(nc: Client, name: str) -> str:
    """Some direct gets that follow the ack have an earlier value. The leader always has the new one."""
    await add_stream(nc, name, subjects=[name], max_msgs_per_subject=1, num_replicas=3, allow_direct=True)
    js = nc.jetstream(timeout=PATIENCE)
    await store(nc, name, 0)
    # Followers begin to answer direct gets two seconds after they have heard of their leader.
    await asyncio.sleep(2.5)
    for n in range(GETS):
        seq = await store(nc, name, n)
        assert (await js.get_last_msg(name, name)).seq == seq, "the leader has answered with an old value"
    for _ in range(MAX_ROUNDS_OF_GETS):
        old = 0
        for n in range(GETS):
            seq = await store(nc, name, n)
            answer = await nc.request(f"$JS.API.DIRECT.GET.{name}.{name}", timeout=PATIENCE)
            found = int(answer.headers.get("Nats-Sequence", 0))
            assert found <= seq
            old += found < seq
        assert old < GETS, "no direct get had the new value"
        if old > 0:
            return f"{old} of {GETS} values were old"
    raise AssertionError("no direct get had an old value")


async def run(what: str, servers: Servers) -> None:
    host, port = servers.address(None, 0)
    races = {
        f"{follow.__name__}, R{replicas}": partial(burst, follow=follow, replicas=replicas)
        for follow in (watcher, waiting_pull, mirror)
        for replicas in (1, 3)
    }
    races["direct get, R3"] = partial(read_own_write, name="direct")
    for title, race in races.items():
        nc = await nats.connect(f"nats://{host}:{port}", allow_reconnect=False)
        print(f"{what}: {title}: {await race(nc)}", flush=True)
        await nc.close()


def main(nats_server: str, bridge: str) -> None:
    for what, make in (
        ("nats-server", partial(RealServers, CLUSTER3, nats_server)),
        (
            "bridge",
            partial(SpawnedServers, CLUSTER3, shlex.quote(bridge) + " --topology {topology}", ready="READY"),
        ),
    ):
        servers = make()
        try:
            servers.start()
            asyncio.run(run(what, servers))
        finally:
            servers.stop()


if __name__ == "__main__":
    main(*sys.argv[1:])
