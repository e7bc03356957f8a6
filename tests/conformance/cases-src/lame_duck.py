"""Lame duck mode: what clients see between SIGUSR2 and the end of the server."""

from goldenlib.dsl import CLUSTER3, case, lead


@case("lame-duck-alone", "cluster", "cluster")
def _(c):
    """JetStream stops at once, core NATS works until the clients are closed, and SIGTERM does not hurry
    that."""
    c.connect()
    c.stream("S", ["s.*"], allow_direct=True)
    c.consumer("S", "C", ack_policy="explicit")
    c.sub("in", "in")
    c.pull("in", "S", "C", batch=1, expires=30_000_000_000)
    c.stream("T", ["t.*"])
    c.req("t.a", "before")
    c.fault("lame_duck_server", server="main-0")
    c.req("t.a", "refused")
    c.api("DIRECT.GET.S", {"seq": 1})
    c.api("CONSUMER.MSG.NEXT.S.C", {"batch": 1})
    c.api("STREAM.INFO.S", no_reply=True, within=1000)
    c.pub("in", "core")
    c.expect("in")
    c.fault("stop_server", server="main-0")
    c.closed()
    c.fault("start_server", server="main-0")
    c.connect()
    c.req("t.a", "after")


@case("lame-duck-cluster", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """Leaders move at once and the server counts as offline, but its clients still reach the other
    servers."""
    c.connect(server=1)
    c.stream("S", ["s.*"], num_replicas=3)
    c.consumer("S", "C", ack_policy="explicit")
    lead(c, "S", "us-east-1")
    lead(c, "S.C", "us-east-1")
    c.stream("ONE", ["one.*"], num_replicas=3)
    lead(c, "ONE", "us-east-1")
    c.update("ONE", ["one.*"], num_replicas=1)
    c.poll_api(
        "STREAM.INFO.ONE",
        until={"json.cluster": lambda cluster: not {"replicas", "desired"} & set(cluster)},
        mask={"json.cluster.leader": "us-east-1"},
    )
    c.sub("in", "in")
    c.pull("in", "S", "C", batch=1, expires=30_000_000_000)
    c.sleep(500)
    c.fault("lame_duck_server", server="us-east-1")
    c.expect("in")
    c.sleep(2000)
    c.req("s.a", "through the lame duck")
    c.req("one.a", "refused")
    c.api("STREAM.INFO.ONE")
    c.api("STREAM.CREATE.NEW", {"name": "NEW", "num_replicas": 3})
    c.fault("stop_server", server="us-east-1")
    c.closed()
    c.connect(server=0)
    c.req("s.a", "without it")
