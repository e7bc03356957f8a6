"""What clients see when servers stop and return: who leads then, what is offline, open pulls and direct
reads."""

from goldenlib.dsl import CLUSTER3, case, lead, sec

# the real server goes on counting what a server had that is gone
GONE = {"json.storage": {"$int": True}}


def settled(cluster, leader, replicas):
    others = cluster.get("replicas") or []
    return (
        len(others) == replicas - 1
        and cluster.get("leader") == leader
        and "desired" not in cluster
        and all(other["current"] for other in others)
    )


def await_leader(c, name):
    c.poll_api(
        "STREAM.INFO." + name,
        until={"json.cluster.leader": bool},
        mask={"json.cluster.replicas": {"$any": True}},
        within=30000,
    )


def stream_on(c, name, server, replicas, **cfg):
    """A stream led by `server`, with so many copies."""
    subjects = [name.lower() + ".*"]
    c.stream(name, subjects, num_replicas=3, **cfg)
    lead(c, name, server)
    if replicas < 3:
        c.update(name, subjects, num_replicas=replicas, **cfg)
        c.poll_api(
            "STREAM.INFO." + name,
            until={"json.cluster": lambda cluster: settled(cluster, server, replicas)},
            mask={"json.cluster.leader": server},
        )


@case("cluster-stop-no-majority", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """A server that stops gives its vote to nobody: without a majority there is no leader at once."""
    c.connect(server=0)
    stream_on(c, "S", "us-east-1", 2)
    c.consumer("S", "C", ack_policy="explicit")
    lead(c, "S.C", "us-east-1")
    c.req("s.a", "before")
    c.sleep(10000)
    c.fault("stop_server", server="us-east-1")
    c.sleep(500)
    c.req("s.a", "lost")
    c.sub("in", "in")
    c.pull("in", "S", "C", batch=1)
    c.expect("in")
    c.poll_api("STREAM.INFO.S", until={"json.state.messages": 1}, mask={"json.cluster": {"$any": True}})
    c.poll_api("CONSUMER.INFO.S.C", until={"json.error.err_code": 10008})
    c.api("STREAM.PURGE.S")
    c.api("STREAM.MSG.GET.S", {"seq": 1})
    c.sleep(5000)
    c.req("s.a", "lost")
    c.fault("start_server", server="us-east-1")
    await_leader(c, "S")
    c.req("s.a", "after")


@case("cluster-stop-offline", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """What is known to be offline is reported at once."""
    c.connect(server=0)
    stream_on(c, "S", "us-east-1", 1)
    c.consumer("S", "C", ack_policy="explicit")
    c.stream("T", ["t.*"], num_replicas=3)
    c.req("s.a", "x")
    c.sleep(10000)
    c.fault("stop_server", server="us-east-1")
    c.sleep(1000)
    c.req("s.a", "x")
    c.info("S")
    c.update("S", ["s.*", "more"])
    c.api("STREAM.CREATE.S", {"name": "S", "subjects": ["s.*"]}, no_reply=True, within=1500)
    c.stream("S", ["s.*"], max_msgs=5)
    c.cinfo("S", "C")
    c.consumer("S", "C", ack_policy="explicit", description="changed")
    c.consumer("S", "D", ack_policy="explicit")
    c.api("STREAM.NAMES")
    c.api("STREAM.LIST", within=2000)
    c.api("CONSUMER.NAMES.S")
    c.api("CONSUMER.LIST.S", within=2000)
    c.api("INFO", within=2000, mask=GONE)
    c.api("STREAM.PURGE.S", no_reply=True, within=1500)
    c.api("STREAM.MSG.GET.S", {"seq": 1}, no_reply=True, within=1500)
    c.api(
        "CONSUMER.PAUSE.S.C",
        {"pause_until": "2100-01-01T00:00:00Z"},
        mask={"json.pause_remaining": {"$int": True}},
    )
    c.api("CONSUMER.DELETE.S.C")
    c.api("CONSUMER.NAMES.S")
    c.api("STREAM.DELETE.S")
    c.api("STREAM.NAMES")


@case("cluster-pulls-at-stop", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """Open pull requests hear that the server of their consumer shuts down."""
    c.connect(server=0)
    stream_on(c, "S", "us-east-1", 3)
    stream_on(c, "O", "us-east-1", 1)
    c.consumer("S", "usual", ack_policy="explicit")
    lead(c, "S.usual", "us-east-1")
    c.consumer("S", "three", ack_policy="explicit", num_replicas=3)
    lead(c, "S.three", "us-east-1")
    c.consumer("O", "one", ack_policy="explicit")
    for stream, name in (("S", "usual"), ("S", "three"), ("O", "one")):
        c.sub(name, name)
        c.pull(name, stream, name, batch=5, expires=60 * sec)
    c.sleep(100)
    c.fault("stop_server", server="us-east-1")
    c.note("from the old leader, where the consumer did not ask for copies of its own, then from the new one")
    c.expect("usual", 2)
    c.expect("one")
    c.expect("three")
    c.none(["usual", "one", "three"], 2000)


@case("pulls-at-stop", "consumers", "consumer")
def _(c):
    """Open pull requests hear that the server shuts down, and what is left of them."""
    c.connect()
    c.stream("S", ["s"])
    c.consumer("S", "C", ack_policy="explicit")
    c.sub("a", "a")
    c.sub("b", "b")
    c.pull("a", "S", "C", batch=5, max_bytes=1000, expires=60 * sec)
    c.pull("b", "S", "C", batch=3, expires=60 * sec, idle_heartbeat=20 * sec)
    c.req("s", "x")
    c.req("s", "x")
    c.expect("a", 1)
    c.fault("stop_server", server="main-0")
    c.expect("a", 1)
    c.expect("b", 2)


@case("cluster-stop-second", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """When a second of three servers stops, the last one leads nothing, and nothing is stored."""
    c.connect(server=0)
    stream_on(c, "S", "us-east-1", 3)
    c.consumer("S", "C", ack_policy="explicit")
    lead(c, "S.C", "us-east-1")
    c.req("s.a", "before")
    c.sleep(10000)
    c.fault("stop_server", server="us-east-2")
    c.sleep(2000)
    c.fault("stop_server", server="us-east-1")
    c.sleep(500)
    c.req("s.a", "lost")
    c.sub("in", "in")
    c.pull("in", "S", "C", batch=1)
    c.expect("in")
    c.poll_api("STREAM.INFO.S", until={"json.state.messages": 1}, mask={"json.cluster": {"$any": True}})
    c.poll_api("CONSUMER.INFO.S.C", until={"json.error.err_code": 10008})
    c.sleep(5000)
    c.req("s.a", "lost")
    c.fault("start_server", server="us-east-2")
    await_leader(c, "S")
    c.req("s.a", "after")


@case("cluster-crash-offline", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """After a crash nobody knows yet what is offline: requests wait in vain."""
    c.connect(server=0)
    stream_on(c, "S", "us-east-1", 1)
    c.consumer("S", "C", ack_policy="explicit")
    c.stream("T", ["t.*"], num_replicas=3)
    c.req("s.a", "x")
    c.sleep(10000)
    c.fault("kill_server", server="us-east-1")
    c.sleep(12000)
    c.req("s.a", "x")
    c.info("S", no_reply=True, within=1500)
    c.api("STREAM.UPDATE.S", {"name": "S", "subjects": ["s.*", "more"]}, no_reply=True, within=1500)
    c.api("STREAM.CREATE.S", {"name": "S", "subjects": ["s.*", "more"]}, no_reply=True, within=1500)
    c.cinfo("S", "C", no_reply=True, within=1500)
    c.api(
        "CONSUMER.CREATE.S.D",
        {"stream_name": "S", "config": {"name": "D", "ack_policy": "explicit"}},
        no_reply=True,
        within=1500,
    )
    c.api("STREAM.NAMES")
    c.api("STREAM.LIST", no_reply=True, within=3000)
    c.api("STREAM.LIST", within=6000)
    c.api("CONSUMER.LIST.S", no_reply=True, within=3000)
    c.api("CONSUMER.LIST.S", within=6000)
    c.api("INFO", within=2000, mask=GONE)
    c.api("CONSUMER.DELETE.S.C", no_reply=True, within=1500)
    c.api("CONSUMER.NAMES.S")
    c.fault("start_server", server="us-east-1")
    c.sleep(2000)
    c.info("S")
    c.api("CONSUMER.LIST.S")


@case("cluster-direct-new", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """The followers of a new stream answer direct reads only after two seconds."""
    c.connect(server=0)
    c.api(
        "STREAM.CREATE.S",
        {"name": "S", "subjects": ["s.*"], "num_replicas": 3, "allow_direct": True},
        capture={"json.cluster.leader": "leader", "json.cluster.replicas.0.name": "other"},
    )
    c.connect("d", server="${other}")
    c.req("s.a", "1", conn="d")
    c.fault("kill_server", server="${leader}")
    c.req("$JS.API.DIRECT.GET.S.s.a", conn="d")
    c.sleep(2500)
    c.req("$JS.API.DIRECT.GET.S.s.a", conn="d")


@case("cluster-direct-return", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """A server that returns answers no direct reads before it has caught up."""
    c.connect(server=0)
    stream_on(c, "S", "us-east-1", 3, allow_direct=True)
    c.sleep(2500)
    c.req("s.a", "1")
    c.fault("stop_server", server="us-east-2")
    c.req("s.a", "2")
    c.req("s.b", "new")
    c.fault("start_server", server="us-east-2")
    c.connect("d", server=2)
    c.sub("in", "in", conn="d")
    c.pub("$JS.API.DIRECT.GET.S.s.a", reply="in", times=20, conn="d")
    c.expect("in", 20)
    c.pub("$JS.API.DIRECT.GET.S.s.b", reply="in", times=20, conn="d")
    c.expect("in", 20)
    c.fault("stop_server", server="us-east-2")
    c.req("s.a", "3")
    c.fault("stop_server", server="us-east-1")
    c.fault("stop_server", server="us-east-0")
    c.fault("start_server", server="us-east-2")
    c.connect("d", server=2)
    c.req("$JS.API.DIRECT.GET.S.s.a", conn="d")
    c.sleep(4000)
    c.req("$JS.API.DIRECT.GET.S.s.a", conn="d")
    c.fault("start_server", server="us-east-1")
    c.poll("$JS.API.DIRECT.GET.S.s.a", until={"headers.Nats-Sequence": "4"}, conn="d")
    c.sub("in", "in", conn="d")
    c.pub("$JS.API.DIRECT.GET.S.s.a", reply="in", times=20, conn="d")
    c.expect("in", 20)


@case("cluster-last-time", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """A new copy learns from messages when the last one was stored: not from one that is gone."""
    c.connect()
    for name in ("P", "D"):
        stream_on(c, name, "us-east-1", 1)
        for _ in range(3):
            c.req(name.lower() + ".a", "x")
    c.api("STREAM.PURGE.P")
    c.api("STREAM.MSG.DELETE.D", {"seq": 3})
    c.info("P", capture={"json.state.last_ts": "purged"})
    c.api("STREAM.MSG.GET.D", {"seq": 2}, capture={"json.message.time": "second"})
    for name in ("P", "D"):
        c.api(
            "STREAM.UPDATE." + name,
            {"name": name, "subjects": [name.lower() + ".*"], "num_replicas": 3},
            mask={"json.cluster": {"$any": True}},
        )
        c.sleep(3000)
        lead(c, name, "us-east-0")
        c.info(name)
        c.req(name.lower() + ".a", "x")
        c.info(name)


@case("cluster-consumer-next-leader", "cluster", "consumer", topo=CLUSTER3)
def _(c):
    """The next leader of a consumer knows where it began and what was delivered, but hears of no purge."""
    c.connect()
    names = ("ALL", "NEW", "A")
    for stream, purge in (("K", None), ("P", {}), ("Q", {"filter": "q.b"}), ("R", {"seq": 3})):
        subject = stream.lower()
        c.stream(stream, [subject + ".*"], num_replicas=3)
        c.sleep(500)
        c.consumer(stream, "ALL", ack_policy="explicit")
        c.consumer(stream, "NEW", ack_policy="explicit", deliver_policy="new")
        c.consumer(stream, "A", ack_policy="explicit", filter_subject=subject + ".a")
        for name in names:
            lead(c, f"{stream}.{name}", "us-east-1")
        for token in "abcabc":
            c.req(f"{subject}.{token}", "x")
        c.sub("in", "in")
        c.pull("in", stream, "ALL", batch=4)
        c.expect("in", 4)
        if purge is not None:
            c.api("STREAM.PURGE." + stream, purge)
            c.sleep(300)
            for name in names:
                c.cinfo(stream, name)
        for name in names:
            lead(c, f"{stream}.{name}", "us-east-0")
        c.req(subject + ".a", "x")
        for name in names:
            c.cinfo(stream, name)


@case("cluster-pull-next-leaders", "cluster", "consumer", topo=CLUSTER3)
def _(c):
    """Every server that did not lead a consumer when a pull request came says once, when it does, that the
    request is lost."""
    c.connect()
    c.stream("S", ["s.*"], num_replicas=3)
    c.sleep(500)
    c.consumer("S", "C", ack_policy="explicit")
    lead(c, "S.C", "us-east-0")
    c.sub("in", "in")
    c.pull("in", "S", "C", batch=2, expires=600 * sec)
    for server, is_notified in ((1, True), (0, False), (2, True), (1, False), (0, False), (2, False)):
        lead(c, "S.C", f"us-east-{server}")
        if is_notified:
            c.expect("in")
        c.none("in", 300)


@case("cluster-consumer-looked-on", "cluster", "consumer", topo=CLUSTER3)
def _(c):
    """What a later leader has only looked at does not count as delivered."""
    c.connect()
    c.stream("S", ["s.*"], num_replicas=3)
    c.sleep(500)
    c.req("s.c", "x")
    c.consumer("S", "C", ack_policy="explicit", filter_subject="s.b")
    for server in ("us-east-1", "us-east-2"):
        lead(c, "S.C", server)
        c.sub("in", "in." + server)
        c.pull("in." + server, "S", "C", batch=9, expires=600 * sec)
        c.sleep(300)
        c.cinfo("S", "C")


@case("cluster-peer-remove-dead", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """Streams of two copies go on when their dead server is removed, whether it led them or only a
    consumer."""
    c.connect(server=0)
    for name in "ST":
        stream_on(c, name, "us-east-1", 2)
        c.consumer(name, "C", ack_policy="explicit")
        lead(c, name + ".C", "us-east-1")
        c.req(name.lower() + ".a", "before")
    c.api("STREAM.LEADER.STEPDOWN.T")
    c.sleep(2000)
    c.fault("kill_server", server="us-east-1")
    c.sleep(20000)
    c.poll_api("STREAM.NAMES", until={"json.total": 2}, within=30000)
    for name in "ST":
        c.api("STREAM.PEER.REMOVE." + name, {"peer": "us-east-1"})
    c.sub("in", "in")
    for name in "ST":
        for info in ("STREAM.INFO.%s", "CONSUMER.INFO.%s.C"):
            c.poll_api(
                info % name,
                within=60000,
                until={
                    "json.cluster": lambda cluster: (
                        cluster.get("leader") and settled(cluster, cluster["leader"], 2)
                    )
                },
            )
        c.req(name.lower() + ".a", "after")
        c.pull("in", name, "C", batch=2)
        c.expect("in", 2)
        c.api("STREAM.PEER.REMOVE." + name, {"peer": "us-east-1"})
