"""Mirrors and sources whose own limits, or those of their server, reject a message of the origin."""

from goldenlib.dsl import CLUSTER3, Builder, case

SMALL = {"clusters": [{"name": "main", "servers": 1, "max_store": 1 << 20}]}
SMALL_CLUSTER = {"clusters": [{"name": "us-east", "servers": 3, "max_store": 1 << 20}]}
LARGE = "x" * 200
FULL = {
    "MSGS": {"max_msgs": 2, "discard": "new"},
    "BYTES": {"max_bytes": 80, "discard": "new"},
    "SUBJECT": {"max_msgs_per_subject": 2, "discard": "new", "discard_new_per_subject": True},
}
# Longer than a mirror or source waits before it asks for another consumer.
RETRY_MS = 3000


def publish(c: Builder, *payloads: str, subject: str = "o.a") -> None:
    for payload in payloads:
        c.req(subject, payload)
        c.sleep(200)


def read(c: Builder, stream: str, *seqs: int) -> None:
    for seq in seqs:
        c.api(f"STREAM.MSG.GET.{stream}", {"seq": seq})


def reach(c: Builder, stream: str, seq: int) -> None:
    c.poll_api(f"STREAM.MSG.GET.{stream}", {"seq": seq}, until={"json.message.seq": seq}, within=15000)


def reach_sourced(c: Builder, stream: str, seq: int) -> None:
    # its header has a hash of the time at which the origin was created
    mask = {"json.message.hdrs": {"$any": True}}
    until = {"json.message.seq": seq}
    c.poll_api(f"STREAM.MSG.GET.{stream}", {"seq": seq}, until=until, mask=mask, within=15000)


def fill_and_purge(c: Builder, replicas: int) -> None:
    """Each mirror has room for two of four messages. It is purged before the fifth."""
    c.connect()
    c.stream("O", ["o.*"], num_replicas=replicas)
    for name, limits in FULL.items():
        c.stream(name, num_replicas=replicas, mirror={"name": "O"}, **limits)
    publish(c, "m1")
    for name in FULL:
        reach(c, name, 1)
    publish(c, "m2", "m3", "m4")
    c.sleep(500)
    for name in FULL:
        read(c, name, 2, 3, 4)
        c.api(f"STREAM.PURGE.{name}")
    publish(c, "m5")
    c.sleep(500)
    for name in FULL:
        read(c, name, 3, 4, 5)


@case("mirror-full-drops", "mirrors", "mirror")
def _(c: Builder) -> None:
    """A full mirror with discard new drops messages, and gives their sequences to later ones."""
    fill_and_purge(c, 1)


@case("cluster-mirror-ignores-limits", "mirrors", "mirror", topo=CLUSTER3)
def _(c: Builder) -> None:
    """A replicated mirror stores messages beyond discard new and max_msg_size."""
    fill_and_purge(c, 3)
    c.stream("SIZE", mirror={"name": "O"}, max_msg_size=100, num_replicas=3)
    publish(c, LARGE, "m7")
    reach(c, "SIZE", 7)
    read(c, "SIZE", 6)


@case("mirror-full-restart", "mirrors", "mirror")
def _(c: Builder) -> None:
    """After a dropped message, a mirror stalls at a gap. After a restart, it copies a message twice."""
    c.connect()
    c.stream("O", ["o.*"])
    c.stream("M", mirror={"name": "O", "filter_subject": "o.a"}, **FULL["MSGS"])
    publish(c, "m1")
    reach(c, "M", 1)
    publish(c, "m2", "m3")
    c.update("M", mirror={"name": "O", "filter_subject": "o.a"})
    publish(c, "m4")
    publish(c, "m5", subject="o.b")
    publish(c, "m6")
    c.sleep(RETRY_MS)
    read(c, "M", 3, 4, 5, 6)
    c.close()
    c.fault("stop_server", "main-0")
    c.fault("start_server", "main-0")
    c.connect()
    reach(c, "M", 6)
    read(c, "M", 3, 4, 5)


@case("mirror-message-too-large", "mirrors", "mirror")
def _(c: Builder) -> None:
    """An empty mirror skips a message over max_msg_size. Later, it stalls until the limit is raised."""
    c.connect()
    c.stream("O", ["o.*"])
    c.stream("M", mirror={"name": "O"}, max_msg_size=100)
    c.sleep(1000)
    publish(c, LARGE, "m2")
    reach(c, "M", 2)
    publish(c, LARGE, "m4")
    c.sleep(RETRY_MS)
    read(c, "M", 1, 3, 4)
    c.update("M", mirror={"name": "O"})
    reach(c, "M", 4)
    read(c, "M", 1, 3)


def source_waits(c: Builder, replicas: int) -> None:
    c.connect()
    c.stream("O", ["o.*"], num_replicas=replicas)
    limits = {"MSGS": FULL["MSGS"], "SUBJECT": FULL["SUBJECT"], "SIZE": {"max_msg_size": 150}}
    for name, limit in limits.items():
        c.stream(name, sources=[{"name": "O"}], num_replicas=replicas, **limit)
    publish(c, "m1", "m2", LARGE, "m4")
    for name in limits:
        reach_sourced(c, name, 2)
    c.sleep(500)
    for name in limits:
        read(c, name, 3)
        c.update(name, sources=[{"name": "O"}], num_replicas=replicas)
    for name in limits:
        reach_sourced(c, name, 4)


@case("source-waits-for-room", "mirrors", "source")
def _(c: Builder) -> None:
    """A source loses nothing to its limits: it asks for the rejected message again."""
    source_waits(c, 1)


@case("cluster-source-waits-for-room", "mirrors", "source", topo=CLUSTER3)
def _(c: Builder) -> None:
    """So does a replicated one."""
    source_waits(c, 3)


@case("copies-beyond-server-storage", "mirrors", "mirror", topo=SMALL)
def _(c: Builder) -> None:
    """A full server stops copying. With room, a source goes on at once, and a mirror at the next message."""
    c.connect()
    c.stream("O", ["o.*"], storage="memory")
    c.stream("F", ["f"])
    c.stream("M", mirror={"name": "O"})
    c.stream("S", sources=[{"name": "O"}])
    publish(c, "m1")
    reach(c, "M", 1)
    c.sleep(500)
    c.req("f", ("x", 600_000))
    c.req("f", ("x", 600_000))
    publish(c, "m2")
    read(c, "M", 2)
    read(c, "S", 2)
    c.api("STREAM.PURGE.F")
    reach_sourced(c, "S", 2)
    c.sleep(RETRY_MS)
    read(c, "M", 2)
    publish(c, "m3")
    reach(c, "M", 3)
    read(c, "M", 2)


@case("cluster-beyond-server-storage", "cluster", "cluster", topo=SMALL_CLUSTER)
def _(c: Builder) -> None:
    """A full leader rejects a publish and steps down. No full server takes over, so nobody listens."""
    c.connect()
    c.stream("F", ["f"], num_replicas=3)
    c.req("f", ("x", 600_000))
    c.req("f", ("x", 600_000))
    c.sleep(2500)
    c.req("f", "small")
    c.sleep(11000)
    c.req("f", "small")
    c.api("STREAM.DELETE.F")
    c.stream("G", ["g"], num_replicas=3)
    c.req("g", "small")


@case("source-refiltered-work-queue", "mirrors", "source")
def _(c: Builder) -> None:
    """With another filter, the source of a work queue continues where it was: older messages stay behind."""
    c.connect()
    c.stream("O", ["o.*"], retention="workqueue")
    c.stream("S", sources=[{"name": "O", "filter_subject": "o.a"}])
    publish(c, "b1", subject="o.b")
    publish(c, "a2")
    c.poll_api("STREAM.INFO.O", until={"json.state.messages": 1}, within=15000)
    c.update("S", sources=[{"name": "O", "filter_subject": "o.b"}])
    c.sleep(RETRY_MS)
    publish(c, "b3", subject="o.b")
    reach_sourced(c, "S", 2)
    c.sleep(RETRY_MS)
    read(c, "S", 3)
    read(c, "O", 1, 3)


@case("mirror-deleted-releases-interest", "mirrors", "mirror")
def _(c: Builder) -> None:
    """A stream that has changed to interest retention removes its messages some time after its mirror."""
    c.connect()
    c.stream("O", ["o.*"])
    c.stream("M", mirror={"name": "O"})
    publish(c, "m1")
    reach(c, "M", 1)
    c.update("O", ["o.*"], retention="interest")
    publish(c, "m2")
    c.api("STREAM.DELETE.M")
    c.sleep(2000)
    read(c, "O", 1, 2)
    c.poll_api("STREAM.INFO.O", until={"json.state.messages": 0}, within=20000)
