"""What the sections of api_tour.py share: printing results, and waiting for the server."""

import asyncio

import nats
from nats.errors import MsgAlreadyAckdError
from nats.errors import TimeoutError as NatsTimeout
from nats.js.errors import APIError, NoKeysError
from nats.js.errors import Error as JetStreamError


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
    except TimeoutError, NatsTimeout:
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
