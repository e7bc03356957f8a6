"""Consumers: what purges, rollups, updates and replication do to their state."""

from goldenlib.dsl import CLUSTER3, acks, case, sec


@case("rollup-consumers", "streams", "publish")
def _(c):
    """For consumers a message that replaces others is a purge, and on a stream that does not store it,
    too."""
    c.connect()
    c.stream("S", ["s.*"], allow_rollup_hdrs=True)
    c.consumer("S", "A", ack_policy="explicit", filter_subject="s.a")
    c.consumer("S", "B", ack_policy="explicit", filter_subject="s.b")
    c.consumer("S", "ALL", ack_policy="explicit")
    names = ("A", "B", "ALL")

    def roll(subject, what):
        c.req(subject, "x", headers={"Nats-Rollup": what})
        for name in names:
            c.cinfo("S", name)

    for subject in ("s.a", "s.b", "s.c", "s.a"):
        c.req(subject, "x")
    c.sub("in", "in")
    for name in names:
        c.pull("in", "S", name, batch=1)
        c.expect("in")
    roll("s.b", "sub")
    roll("s.c", "sub")
    roll("s.a", "all")
    c.info("S", {"subjects_filter": ">"})
    c.stream("I", ["i.*"], allow_rollup_hdrs=True, retention="interest")
    c.consumer("I", "A", ack_policy="explicit", filter_subject="i.a")
    c.req("i.a", "x")
    c.note("nobody wants it, but it replaces the one before")
    c.req("i.b", "x", headers={"Nats-Rollup": "all"})
    c.info("I")
    c.cinfo("I", "A")


@case("rollup-pending", "streams", "publish")
def _(c):
    """A delivered message that a rollup replaces moves the ack floor of its consumer, as with a purge."""
    c.connect()
    for name, storage in (("F", "file"), ("M", "memory")):
        subject = name.lower()
        c.stream(name, [subject + ".*"], storage=storage, max_msgs_per_subject=3, allow_rollup_hdrs=True)
        c.sub("in." + name, "in." + name)
        for token in "aab":
            c.req(f"{subject}.{token}", "x")
        c.consumer(name, "P", ack_policy="explicit", deliver_subject="in." + name)
        c.expect("in." + name, 3)
        c.req(subject + ".b", "x", headers={"Nats-Rollup": "sub"})
        c.cinfo(name, "P")
        c.note("the first one goes by the limit")
        for _ in range(2):
            c.req(subject + ".a", "x")
            c.cinfo(name, "P")


@case("stream-to-interest", "streams", "retention")
def _(c):
    """When a stream begins to keep messages for its consumers, what they are done with goes, and what none
    wanted stays."""
    c.connect()
    for name in ("S", "NONE"):
        c.stream(name, [name + ".*"])
        for n in range(6):
            c.req(f"{name}.{'abc'[n % 3]}", f"{n}")
    c.consumer("S", "A", ack_policy="explicit", filter_subject="S.a")
    c.consumer("S", "B", ack_policy="explicit", filter_subject="S.b")
    c.sub("in", "in")
    c.pull("in", "S", "A", batch=1)
    c.expect("in", capture=acks("a"))
    c.ack("a")
    c.pull("in", "S", "B", batch=2)
    c.expect("in", 2, capture=acks("b1", "b2"))
    c.ack("b2")
    c.update("S", ["S.*"], retention="interest")
    c.update("NONE", ["NONE.*"], retention="interest")
    c.sleep(300)
    for name in ("S", "NONE"):
        c.info(name, {"subjects_filter": ">"})
    for name in "AB":
        c.cinfo("S", name)


@case("cluster-consumer-quorum-lost", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """What the leader of a consumer tells of it when the other servers are gone."""
    c.connect()
    c.stream("S", ["s"], num_replicas=3)
    c.stream("T", ["t"], num_replicas=3)
    c.pub("s", "${i}", times=4)
    c.pub("t", "${i}", times=4)
    c.api("STREAM.PURGE.S", {"seq": 2})
    starts = {
        "all": {},
        "new": {"deliver_policy": "new"},
        "last": {"deliver_policy": "last"},
        "seq": {"deliver_policy": "by_start_sequence", "opt_start_seq": 3},
        "had": {},
    }
    for name, start in starts.items():
        c.consumer("S", name, ack_policy="explicit", **start)
    c.consumer("T", "all", ack_policy="explicit")
    c.sleep(1000)
    known = ["S." + name for name in starts] + ["T.all"]
    for name in known:
        c.pub("$JS.API.CONSUMER.LEADER.STEPDOWN." + name, {"placement": {"preferred": "us-east-0"}})
        c.poll_api(
            "CONSUMER.INFO." + name,
            until={"json.cluster.leader": "us-east-0"},
            mask={"json.cluster.leader": "us-east-0"},
        )
    c.sub("in", "in")
    c.pull("in", "S", "had", batch=1)
    c.expect("in", capture=acks("first"))
    c.ack("first")
    c.sleep(1000)
    c.fault("stop_server", server="us-east-1")
    c.fault("stop_server", server="us-east-2")
    for name in known:
        c.api("CONSUMER.INFO." + name, mask={"json.cluster": {"$any": True}})
    c.note("what cannot be agreed on is not delivered, and does not count as delivered")
    for name in known:
        c.pub("$JS.API.CONSUMER.MSG.NEXT." + name, {"batch": 1}, reply="in")
    c.none("in", 200)
    for name in known:
        c.api("CONSUMER.INFO." + name, mask={"json.cluster": {"$any": True}})


@case("consumer-purge-filters", "consumers", "consumer")
def _(c):
    """A purge of some subjects moves a consumer with several filters only if all of them are among those."""
    c.connect()
    c.stream("S", ["s.*", "t.*"])
    filters = {"E": ["s.a", "t.a"], "F": ["s.a", "s.b"], "G": ["s.*", "t.a"], "H": ["s.c", "s.b"]}
    for name, subjects in filters.items():
        c.consumer("S", name, ack_policy="explicit", filter_subjects=subjects)

    def purge(subject):
        c.api("STREAM.PURGE.S", {"filter": subject})
        for name in filters:
            c.cinfo("S", name)

    for subject in ("s.c", "s.a", "t.a", "s.b", "t.b"):
        c.req(subject, "x")
    purge("s.a")
    c.sub("in", "in")
    c.pull("in", "S", "E", batch=1)
    c.expect("in")
    purge("t.*")
    purge("s.*")


@case("consumer-filter-updated-pending", "consumers", "consumer")
def _(c):
    """A consumer is not told when a message goes that it had delivered before an update of its filter."""
    c.connect()
    c.stream("S", ["s.*"])
    c.stream("I", ["i.*"], retention="interest")
    for name, s in (("S", "s"), ("I", "i")):
        c.consumer(name, "C", ack_policy="explicit", ack_wait=3 * sec)
        for subject in ".a", ".b", ".c":
            c.req(s + subject, "x")
        c.sub(s, "in." + s)
        c.pull("in." + s, name, "C", batch=3)
        c.expect(s, 3)
        c.consumer(name, "C", ack_policy="explicit", ack_wait=3 * sec, filter_subject=s + ".c")
        c.cinfo(name, "C")
        c.info(name)
    for seq in (1, 3):
        c.api("STREAM.MSG.DELETE.S", {"seq": seq})
    c.sleep(200)
    c.cinfo("S", "C")
    c.note("until it is to be delivered again")
    c.sleep(5000)
    c.cinfo("S", "C")
    c.cinfo("I", "C")


@case("cluster-full-unwanted", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """A stream with three copies refuses what it has no room for, even if no consumer wants it."""
    c.connect()
    for replicas in (1, 3):
        name = f"R{replicas}"
        c.stream(name, [name], num_replicas=replicas, retention="interest", discard="new", max_bytes=100)
        c.sleep(1000)
        c.req(name, ("x", 100))
        c.req(name, "x")


@case("interest-consumer-updated", "consumers", "retention")
def _(c):
    """An update of a consumer lets messages go that nobody needs only if it changes the filter, and only from
    there on."""
    c.connect()
    c.stream("S", ["s.*"], retention="interest")
    start = {"ack_policy": "explicit", "deliver_policy": "by_start_sequence", "opt_start_seq": 4}
    c.consumer("S", "C", **start)
    for n in range(6):
        c.req(f"s.{n % 2}", "x")
    for changed in ({}, {"description": "d"}, {"filter_subject": "s.1"}, {"filter_subject": "s.0"}):
        c.consumer("S", "C", **dict(start, **changed))
        c.sleep(200)
        c.info("S", {"subjects_filter": ">"})
    c.consumer("S", "D", ack_policy="explicit")
    c.sleep(200)
    c.cinfo("S", "D")
    c.info("S")


@case("cluster-pull-bytes-left", "cluster", "consumer", topo=CLUSTER3)
def _(c):
    """That a batch is complete is told before its messages, where those wait for the other copies of the
    consumer."""
    c.connect()
    for replicas in (1, 3):
        name = f"R{replicas}"
        c.stream(name, [name], num_replicas=replicas)
        c.consumer(name, "C", ack_policy="explicit")
        c.consumer(name, "N", ack_policy="none")
        c.sleep(1000)
        c.pub(name, "x", times=3)
        c.sub(name, "in." + name)
        for consumer in "CN":
            c.pull("in." + name, name, consumer, batch=2, max_bytes=1000)
            c.expect(name, 3)


@case("cluster-push-nothing-yet", "cluster", "consumer", topo=CLUSTER3)
def _(c):
    """Where a consumer says it is that has looked through a stream and found nothing depends on where it
    keeps its state."""
    c.connect()
    for storage in ("file", "memory"):
        s = storage[0]
        c.stream(s, [s + ".*"], num_replicas=3, storage=storage)
        c.req(s + ".a", "x")
        c.sleep(1000)
        c.sub(s, "in." + s)
        c.consumer(s, "P", ack_policy="explicit", filter_subject=s + ".z", deliver_subject="in." + s)
        c.sleep(1000)
        c.cinfo(s, "P")


@case("consumer-purge-ack-floor", "consumers", "consumer")
def _(c):
    """A purge does not put an ack floor back that is further already."""
    c.connect()
    c.stream("S", ["s.*"])
    c.consumer("S", "E", ack_policy="explicit", filter_subject="s.c")
    for subject in "bccba":
        c.req("s." + subject, "x")
    c.sub("in", "in")
    c.pull("in", "S", "E", batch=5)
    c.expect("in", 2)
    c.req("s.c", "x")
    c.expect("in")
    c.api("STREAM.PURGE.S", {"seq": 5})
    c.cinfo("S", "E")


@case("interest-purge-ack-all", "consumers", "retention")
def _(c):
    """A purge of one subject leaves what is out of the others, also where an ack stands for all before it."""
    c.connect()
    c.stream("S", ["s.*"], retention="interest")
    c.sub("in.P", "in.P")
    c.consumer("S", "P", ack_policy="all", deliver_subject="in.P")
    for token in "abc":
        c.req("s." + token, "x")
    c.expect("in.P", 3, capture=acks("a"))
    c.api("STREAM.PURGE.S", {"filter": "s.b"})
    c.cinfo("S", "P")
    c.info("S", {"subjects_filter": ">"})
    c.ack("a")
    c.sleep(200)
    c.cinfo("S", "P")
    c.info("S", {"subjects_filter": ">"})
    c.req("s.b", "x")
    c.api("STREAM.PURGE.S", {"filter": "s.b"})
    c.cinfo("S", "P")
    c.api("STREAM.PURGE.S")
    c.cinfo("S", "P")


@case("update-limit-pending", "consumers", "consumer")
def _(c):
    """All that goes for a new limit is gone before room for the next delivery is found."""
    c.connect()
    c.stream("S", ["s.*"])
    for token in "baca":
        c.req("s." + token, "x")
    c.consumer("S", "C", max_ack_pending=2, ack_policy="all")
    c.sub("in", "in")
    c.pull("in", "S", "C", batch=3)
    for token in "ccb":
        c.req("s." + token, "x")
    c.update("S", ["s.*"], max_msgs_per_subject=1)
    c.expect("in", 3)
    c.sleep(200)
    c.cinfo("S", "C")
