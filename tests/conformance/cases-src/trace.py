"""Message tracing (ADR-41): what servers tell of the way of a message with `Nats-Trace-Dest`."""

from goldenlib.dsl import CLUSTER3, HUB_EDGE, case

DEST = {"Nats-Trace-Dest": "trace.1"}
ONLY = dict(DEST, **{"Nats-Trace-Only": "true"})
NUMBER = {"$pattern": "{int}"}


def named(name):
    return {"name": name}


@case("trace-subscribers", "trace", "trace")
def _(c):
    """Who gets a message: subscribers and one of a queue group; with trace only it is not delivered."""
    c.connect(options=named("sender"))
    c.connect("w", options=named("worker"))
    c.sub("t", "trace.>")
    c.sub("a", "orders.*", conn="w")
    c.sub("q", "orders.new", queue="workers", conn="w")
    c.pub("orders.new", "one", headers=DEST)
    c.expect("t")
    c.expect(["a", "q"], 2, order="any")
    c.pub("orders.new", "two", headers=ONLY)
    c.expect("t")
    c.none(["a", "q"], 200)
    for value in ["1", "on", "TRUE", "yes"]:
        c.pub("orders.old", "three", headers=dict(DEST, **{"Nats-Trace-Only": value}))
        c.expect("t")
    c.expect("a")
    c.none("a", 200)


@case("trace-nobody", "trace", "trace")
def _(c):
    """Nobody wants the message, or its sender does not want its own ones back."""
    c.connect(options={"echo": False})
    c.connect("t")
    c.sub("t", "trace.>", conn="t")
    c.pub("nobody", "one", headers=DEST)
    c.expect("t")
    c.req("nobody", "two", headers=ONLY)
    c.expect("t")
    c.sub("own", "own")
    c.pub("own", "three", headers=DEST)
    c.expect("t")
    c.none("own", 200)


@case("trace-headers", "trace", "trace")
def _(c):
    """Which headers begin a trace, and how it is packed."""
    c.connect()
    c.sub("t", "trace.>")
    c.sub("a", "a")
    c.pub("a", "one", headers={"nats-trace-dest": "trace.1"})
    c.pub("a", "two", headers={"Nats-Trace-Dest": "trace disabled"})
    c.pub("a", "three", headers={"Nats-Trace-Dest": "trace.*"})
    c.pub("a", "four", headers={"Nats-Trace-Only": "true"})
    c.pub("a", "five", headers={"Nats-Trace-Dest": "trace.*", "Nats-Trace-Only": "true"})
    c.pub("a", "six", headers={"traceparent": "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"})
    c.expect("a", 5)
    c.none(["a", "t"], 200)
    c.pub(
        "a",
        "seven",
        headers={"X": ["1", "2"], "x": "3", "Accept-Encoding": "deflate", "Nats-Trace-Dest": "trace.1"},
    )
    c.expect("a")
    c.expect("t")


@case("trace-stream", "trace", "trace")
def _(c):
    """A stream stores a traced message without the trace's destination; with trace only it does not."""
    c.connect(options=named("sender"))
    c.sub("t", "trace.>")
    c.sub("a", "s.*")
    c.stream("S", ["s.*"])
    c.req("s.a", "one", headers=DEST)
    c.expect("t")
    c.expect("a")
    c.req("s.a", "two", headers=ONLY, no_reply=True, within=300)
    c.expect("t")
    c.none("a", 100)
    c.info("S")
    c.api("STREAM.MSG.GET.S", {"seq": 1})
    c.consumer("S", "C", ack_policy="explicit")
    c.sub("in", "in")
    c.pull("in", "S", "C", batch=1)
    c.expect("in")
    c.none("t", 100)


@case("trace-stream-unwanted", "trace", "trace")
def _(c):
    """A stream by interest takes a message that no consumer wants."""
    c.connect()
    c.sub("t", "trace.>")
    c.stream("S", ["s.*"], retention="interest")
    c.req("s.a", "one", headers=ONLY, no_reply=True, within=300)
    c.expect("t")
    c.req("s.a", "two", headers=DEST)
    c.expect("t")


@case("trace-stream-refused", "trace", "trace")
def _(c):
    """A stream refuses a traced message."""
    c.connect()
    c.sub("t", "trace.>")
    c.stream("S", ["s.*"], max_msg_size=400)
    for headers in (DEST, ONLY):
        c.req("s.a", ("x", 500), headers=headers)
        c.expect("t")
        c.req("s.a", "x", headers=dict(headers, **{"Nats-Expected-Last-Sequence": "7"}))
        c.expect("t")
        c.req("s.a", "x", headers=dict(headers, **{"Nats-Expected-Last-Subject-Sequence": "7"}))
        c.expect("t")
        c.req("s.a", "x", headers=dict(headers, **{"Nats-Expected-Last-Msg-Id": "7"}))
        c.expect("t")
        c.req("s.a", "x", headers=dict(headers, **{"Nats-Expected-Stream": "T"}))
        c.expect("t")
        c.req("s.a", "x", headers=dict(headers, **{"Nats-Rollup": "sub"}))
        c.expect("t")
        c.req("s.a", "x", headers=dict(headers, **{"Nats-TTL": "5s"}))
        c.expect("t")
    c.req("s.a", "x", headers={"Nats-Msg-Id": "1"})
    for headers in (DEST, ONLY):
        c.req("s.a", "x", headers=dict(headers, **{"Nats-Msg-Id": "1"}))
        c.expect("t")
    c.stream("F", ["f"], max_msgs=1, discard="new")
    c.req("f", "x")
    c.req("f", "x", headers=DEST)
    c.expect("t")
    c.req("f", "x", headers=ONLY, no_reply=True, within=300)
    c.expect("t")
    c.stream("L", ["l"], sealed=False)
    c.update("L", ["l"], sealed=True)
    c.req("l", "x", headers=DEST)
    c.expect("t")


@case("trace-ingress-error", "trace", "trace")
def _(c):
    """A client sends what it may not."""
    c.connect("t")
    c.sub("t", "trace.>", conn="t")
    c.connect()
    c.pub("a", "x", headers=DEST, reply="_R_.x")
    c.err()
    c.expect("t")


@case("trace-api", "trace", "trace")
def _(c):
    """A traced request to the JetStream API."""
    c.connect()
    c.sub("t", "trace.>")
    c.stream("S", ["s.*"])
    c.req("$JS.API.STREAM.NAMES", None, headers=DEST)
    c.expect("t")
    c.pub("$JS.API.STREAM.NAMES", None, headers=ONLY)
    c.expect("t")
    c.consumer("S", "C", ack_policy="explicit")
    c.sub("in", "in")
    c.pub("$JS.API.CONSUMER.MSG.NEXT.S.C", {"batch": 1, "no_wait": True}, reply="in", headers=DEST)
    c.expect("t")
    c.expect("in")
    c.pub("$JS.API.CONSUMER.MSG.NEXT.S.C", {"batch": 1, "no_wait": True}, reply="in", headers=ONLY)
    c.expect("t")
    c.expect("in")


@case("trace-route", "trace", "trace", topo=CLUSTER3)
def _(c):
    """Over a route: each server tells its part, and the hop is in a header."""
    c.connect(server=0, options=named("sender"))
    c.connect("w", server=1, options=named("worker"))
    c.sub("t", "trace.>")
    c.sub("a", "orders.*", conn="w")
    c.sleep(300)
    c.pub("orders.new", "one", headers=DEST)
    c.expect("t", 2, order="any")
    c.expect("a")
    c.pub("orders.new", "two", headers=ONLY)
    c.expect("t", 2, order="any")
    c.none("a", 200)
    c.connect("v", server=2, options=named("other"))
    c.sub("b", "orders.new", queue="workers", conn="v")
    c.sleep(300)
    c.pub("orders.new", "three", headers=DEST)
    # which of the two is the first hop is chance
    hop = "json.request.header.Nats-Trace-Hop.0"
    c.expect("t", 3, order="any", mask={"0." + hop: NUMBER, "1." + hop: NUMBER})
    c.expect(["a", "b"], 2, order="any", mask={f"{n}.headers.Nats-Trace-Hop": NUMBER for n in range(2)})


@case("trace-route-stream", "trace", "trace", topo=CLUSTER3)
def _(c):
    """A replicated stream is led by another server."""
    c.connect(server=0, options=named("sender"))
    c.sub("t", "trace.>")
    c.stream("S", ["s.*"], num_replicas=3, max_msg_size=400)
    c.sleep(1000)
    c.pub("$JS.API.STREAM.LEADER.STEPDOWN.S", {"placement": {"preferred": "us-east-1"}})
    c.poll_api(
        "STREAM.INFO.S", until={"json.cluster.leader": "us-east-1"}, mask={"json.cluster.leader": "us-east-1"}
    )
    c.sleep(300)
    c.req("s.a", "one", headers=DEST)
    c.expect("t", 2, order="any")
    c.req("s.a", "two", headers=ONLY, no_reply=True, within=300)
    c.expect("t", 2, order="any")
    c.req("s.a", "three", headers=dict(DEST, **{"Nats-Expected-Last-Sequence": "7"}))
    c.expect("t", 2, order="any")
    c.req("s.a", ("x", 500), headers=DEST)
    c.expect("t", 2, order="any")
    c.api("STREAM.MSG.GET.S", {"seq": 1})


@case("trace-leaf", "trace", "trace", topo=HUB_EDGE)
def _(c):
    """Over a leaf link, to a subscriber and to the API of the other domain."""
    c.connect(cluster="edge", options=named("sender"))
    c.connect("w", cluster="hub", options=named("worker"))
    c.sub("t", "trace.>")
    c.sub("a", "orders.*", conn="w")
    c.sleep(300)
    c.pub("orders.new", "one", headers=DEST)
    c.expect("t", 2, order="any")
    c.expect("a")
    c.pub("orders.new", "two", headers=ONLY)
    c.expect("t", 2, order="any")
    c.none("a", 200)
    c.req("$JS.hub.API.STREAM.NAMES", headers=DEST)
    c.expect("t", 2, order="any")
