"""When a server frees a consumer or a message, and when it has no more room."""

from goldenlib.dsl import CLUSTER3, case, sec

SMALL = {"clusters": [{"name": "main", "servers": 1, "max_store": 1 << 20}]}
SMALL_CLUSTER = {"clusters": [{"name": "us-east", "servers": 3, "max_store": 1 << 20}]}


@case("consumer-inactive-after-expired-pull", "consumers", "consumer")
def _(c):
    """The inactive threshold counts from the end of a pull request that has expired."""
    c.connect()
    c.stream("S", ["s"])
    c.consumer("S", "C", durable=False, ack_policy="explicit", inactive_threshold=4 * sec)
    c.sub("in", "in")
    c.pull("in", "S", "C", batch=1, expires=4 * sec)
    c.expect("in", within=8000)
    c.sleep(2000)
    c.pull("in", "S", "C", batch=1, no_wait=True)
    c.expect("in")


@case("publish-beyond-server-storage", "streams", "publish", topo=SMALL)
def _(c):
    """A server that has exceeded its storage refuses publishes to all streams of that kind of storage."""
    c.connect()
    for storage in ("file", "memory"):
        c.stream(storage, [storage], storage=storage)
        c.stream(f"{storage}2", [f"{storage}2"], storage=storage)
        c.req(storage, ("x", 600_000), headers={"Nats-Msg-Id": "1"})
        c.req(storage, ("x", 600_000))
        c.req(storage, ("x", 600_000))
        c.req(f"{storage}2", "small")
        c.req(storage, "again", headers={"Nats-Msg-Id": "1"})
    c.api("STREAM.PURGE.file")
    c.req("file2", "small")


def reset_to_third(c, **cfg):
    """A wants all three messages, and B the second. A is reset past the first two."""
    c.connect()
    c.stream("S", ["s.*"], retention="interest", **cfg)
    c.consumer("S", "A", ack_policy="explicit")
    c.consumer("S", "B", ack_policy="explicit", filter_subject="s.b")
    for subject in ("s.a", "s.b", "s.a"):
        c.req(subject, "x")
    for consumer, first in (("A", 2), ("B", 3)):
        c.api(f"CONSUMER.RESET.S.{consumer}", {"seq": 3}, mask={"json": {"$any": True}})
        c.poll_api("STREAM.INFO.S", until={"json.state.first_seq": first}, within=10000)


@case("consumer-reset-releases-interest", "consumers", "retention")
def _(c):
    """With interest retention, a reset removes the skipped messages that no other consumer needs."""
    reset_to_third(c)


@case("cluster-reset-releases-interest", "cluster", "retention", topo=CLUSTER3)
def _(c):
    """So does the reset of a replicated consumer."""
    reset_to_third(c, num_replicas=3)


def reservations(c, settle=0, **cfg):
    """Each server has 1 MiB of each kind of storage."""
    c.connect()
    for storage in ("file", "memory"):
        first, second = f"{storage}1", f"{storage}2"
        c.stream(first, storage=storage, max_bytes=900 * 10**12, **cfg)
        c.stream(first, storage=storage, max_bytes=600_000, **cfg)
        if settle:
            c.sleep(settle)
        c.note("two reservations that only together exceed the storage")
        c.stream(second, storage=storage, max_bytes=600_000, **cfg)
        c.stream(second, storage=storage, max_bytes=400_000, **cfg)
        c.update(second, storage=storage, max_bytes=600_000, **cfg)
        c.update(first, storage=storage, max_bytes=300_000, **cfg)
        c.update(second, storage=storage, max_bytes=600_000, **cfg)


@case("reserve-beyond-storage", "streams", "stream", topo=SMALL)
def _(c):
    """A server refuses a max_bytes that exceeds what the other streams have left of its storage."""
    reservations(c)


@case("cluster-reserve-beyond-storage", "cluster", "cluster", topo=SMALL_CLUSTER)
def _(c):
    """A cluster finds no servers for such a stream, and refuses such an update as a single server does."""
    reservations(c, settle=3000, num_replicas=3)


@case("cluster-reserve-per-server", "cluster", "cluster", topo=SMALL_CLUSTER)
def _(c):
    """A stream reserves storage only on its own servers, and gets more replicas only where there is room."""
    c.connect()
    for name in ("A", "B", "C", "D"):
        c.stream(name, max_bytes=600_000)
        # the meta leader learns of reservations from the servers' reports
        c.sleep(3000)
    c.update("A", max_bytes=600_000, num_replicas=2)
    c.update("A", max_bytes=900 * 10**12)
    c.stream("UNLIMITED", num_replicas=3)
