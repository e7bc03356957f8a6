"""Numbers at the limits of Go's types: what the server refuses, changes, or counts on with."""

from goldenlib.dsl import case

MAX = 2**63 - 1
MIN = -(2**63)
LAST = 2**64 - 1


@case("numbers-sequences", "numbers", "stream")
def _(c):
    """After the largest sequence comes 0; a purge may go as far."""
    c.connect()
    c.stream("S", ["s.*"], first_seq=LAST - 1)
    c.req("s.a", "1")
    c.req("s.a", "2")
    c.info("S")
    c.req("s.a", "3")
    c.stream("P", ["p.*"])
    c.req("p.a", "1")
    c.api("STREAM.PURGE.P", {"keep": LAST})
    c.api("STREAM.PURGE.P", {"seq": LAST})
    c.info("P")
    c.req("p.a", "2", headers={"Nats-Expected-Last-Sequence": str(LAST - 1)})
    c.req("p.a", "3", headers={"Nats-Expected-Last-Sequence": str(LAST)})


@case("numbers-stream-config", "numbers", "stream")
def _(c):
    """The limits of a stream at the ends of their types."""
    c.connect()
    for n, field in enumerate(
        ["max_msgs", "max_age", "max_msgs_per_subject", "max_consumers", "duplicate_window"]
    ):
        for m, value in enumerate([MAX, MIN, -2]):
            name = f"S{n}{m}"
            c.stream(name, [f"s{n}{m}.*"], **{field: value})
            c.req(f"s{n}{m}.a", "1")
    c.stream("B", ["b.*"], max_bytes=MAX)


@case("numbers-consumer-config", "numbers", "consumer")
def _(c):
    """The limits of a consumer at the ends of their types."""
    c.connect()
    c.stream("S", ["s.*"])
    fields = [
        "max_deliver",
        "max_waiting",
        "max_ack_pending",
        "max_batch",
        "max_expires",
        "max_bytes",
        "inactive_threshold",
        "ack_wait",
        "rate_limit_bps",
    ]
    for n, field in enumerate(fields):
        for m, value in enumerate([MAX, MIN]):
            c.consumer("S", f"C{n}{m}", ack_policy="explicit", **{field: value})


@case("numbers-pull", "numbers", "pull")
def _(c):
    """Pull requests with the largest and smallest numbers: a batch below zero is one message, but the
    smallest number is followed by the largest."""
    c.connect()
    c.stream("S", ["s.*"])
    for n in range(3):
        c.req("s.a", str(n))
    c.sub("in", "in.*")
    for n, (req, count) in enumerate(
        [
            ({"batch": -1}, 1),
            ({"batch": MIN, "no_wait": True}, 4),
            ({"batch": MAX, "no_wait": True}, 4),
            ({"batch": 3, "max_bytes": MAX}, 4),
            ({"batch": 3, "max_bytes": MIN}, 3),
            ({"batch": 5, "expires": MIN}, 1),
            ({"batch": 3, "expires": MAX, "idle_heartbeat": MAX // 2}, 3),
            ({"batch": LAST, "no_wait": True}, 1),
        ]
    ):
        c.consumer("S", f"C{n}", ack_policy="explicit")
        c.pull(f"in.{n}", "S", f"C{n}", **req)
        c.expect("in", count)


@case("numbers-ack-wait", "numbers", "ack")
def _(c):
    """The longest ack wait and delay do not end; a delay below zero is none."""
    c.connect()
    c.stream("S", ["s.*"])
    c.req("s.a", "1")
    c.sub("in", "in.*")
    c.consumer("S", "W", ack_policy="explicit", ack_wait=MAX)
    c.pull("in.w", "S", "W", batch=2)
    c.expect("in", 1)
    c.none("in", 1500)
    for n, delay in enumerate([MAX, -1]):
        c.consumer("S", f"N{n}", ack_policy="explicit")
        c.pull(f"in.{n}", "S", f"N{n}", batch=2)
        c.expect("in", 1, capture={"0.reply": f"a{n}"})
        c.ack_nowait(f"a{n}", f'-NAK {{"delay": {delay}}}')
        if delay > 0:
            c.none("in", 500)
        else:
            c.expect("in", 1)


@case("numbers-as-written", "numbers", "api")
def _(c):
    """A number that does not fit is named as it was written, however large it is."""
    c.connect()
    c.stream("S", ["s"])
    c.consumer("S", "C", ack_policy="explicit")
    c.sub("in", "in")
    for number in (
        "1e3",
        "1E3",
        "1.0",
        "0.10e1",
        "-0.0",
        "1e400",
        "-1e400",
        "1e-3",
        "18446744073709551616",
        "123456789012345678901234567890",
        "9007199254740993.0",
    ):
        for field in ("max_msgs", "first_seq", "max_msg_size", "description"):
            c.api("STREAM.CREATE.T", f'{{"name":"T","description":"e 1","{field}":{number}}}', exact=True)
        c.api("STREAM.PURGE.S", f'{{"keep":{number}}}', exact=True)
        c.api("CONSUMER.CREATE.S.C", f'{{"stream_name":"S","config":{{"backoff":[1,{number}]}}}}', exact=True)
        c.api("CONSUMER.UNPIN.S.C", f'{{"group":{number}}}', exact=True)
        c.pub("$JS.API.CONSUMER.MSG.NEXT.S.C", f'{{"batch":{number}}}', reply="in")
        c.expect("in", exact=True)
