"""What is certain about messages that are stored together, and batches that an update ends.

Which messages of a burst a reader misses is a race: see `tests/clients/python/races.py`.
"""

from goldenlib.dsl import CLUSTER3, SINGLE, Builder, case

ANY = {"$any": True}


def batch(name: str, number: int, is_last: bool = False) -> dict[str, str]:
    headers = {"Nats-Batch-Id": name, "Nats-Batch-Sequence": str(number)}
    return headers | {"Nats-Batch-Commit": "1"} if is_last else headers


for suffix, folder, topology, replicas in (("", "streams", SINGLE, 1), ("-r3", "cluster", CLUSTER3, 3)):

    @case("burst-readers" + suffix, folder, "consumer", topo=topology)
    def _(c: Builder, replicas: int = replicas) -> None:
        """A reader gets all of a burst or an atomic batch that the limits keep, in order. A mirror ends at
        the last message of a burst, whatever it has missed."""
        c.connect()
        c.stream("S", ["s.*"], max_msgs_per_subject=5, allow_atomic=True, num_replicas=replicas)
        c.stream("M", mirror={"name": "S"}, max_msgs_per_subject=1)
        c.sub("in", "in")
        c.consumer("S", "C", ack_policy="none", deliver_subject="in", filter_subject="s.a")
        c.look("M")
        c.sleep(500)
        c.note("the pending count in the ack subjects is a race")
        c.pub("s.a", "burst ${i}", times=5)
        c.expect("in", 5, mask={f"{n}.reply": ANY for n in range(5)})
        for number in (1, 2, 3):
            c.req("s.a", f"batch {number}", headers=batch("b", number, number == 3))
        c.expect("in", 3, mask={f"{n}.reply": ANY for n in range(3)})
        c.pub("s.b", "burst ${i}", times=100)
        c.poll_api("STREAM.MSG.GET.M", {"last_by_subj": "s.b"}, until={"json.message.seq": 108})
        c.api("STREAM.MSG.GET.S", {"next_by_subj": "s.b"})
        c.none("in", 200)

    @case("batch-turned-off" + suffix, folder, "stream", topo=topology)
    def _(c: Builder, replicas: int = replicas) -> None:
        """An update that forbids a kind of batch drops the open ones, without an advisory. Other updates
        keep them."""

        def allow(atomic: bool, fast: bool) -> None:
            c.update("S", ["s"], allow_atomic=atomic, allow_batched=fast, num_replicas=replicas)

        c.connect()
        c.stream("S", ["s"], allow_atomic=True, allow_batched=True, num_replicas=replicas)
        c.look("S")
        c.sub("advisories", "$JS.EVENT.ADVISORY.STREAM.BATCH_ABANDONED.>")
        c.sub("in", "in.>")
        for name, atomic, fast in (("a", False, True), ("b", True, False)):
            c.req("s", "atomic 1", headers=batch(name, 1))
            c.pub("s", "fast 1", reply=f"in.{name}.10.fail.1.0.$FI")
            c.expect("in")
            c.sleep(200)
            allow(atomic, fast)
            allow(True, True)
            c.req("s", "atomic 2", headers=batch(name, 2, True))
            c.pub("s", "fast 2", reply=f"in.{name}.10.fail.2.2.$FI")
            c.expect("in")
        c.none("advisories", 200)
        c.look("S")


@case("msg-get-direct-fields", "streams", "stream")
def _(c: Builder) -> None:
    """STREAM.MSG.GET ignores multi_last, up_to_seq and up_to_time, but rejects batch and max_bytes."""
    c.connect()
    c.stream("S", ["s.*"])
    for subject in ("s.a", "s.b", "s.a"):
        c.req(subject, "text")
    for field in (
        {"multi_last": ["s.a"]},
        {"up_to_seq": 1},
        {"up_to_time": "2020-01-01T00:00:00Z"},
        {"batch": 1},
        {"max_bytes": 1000},
    ):
        for criterion in ({}, {"seq": 2}, {"last_by_subj": "s.a"}):
            c.api("STREAM.MSG.GET.S", criterion | field)
