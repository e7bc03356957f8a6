"""Fields and headers where they make little sense, or beside others. Random histories found these."""

from goldenlib.dsl import CLUSTER3, HUB_EDGE, at_rest, case, sec

YEARLY = {"Nats-Schedule": "@yearly", "Nats-Schedule-Target": "s.z"}


def ending(scheduler):
    return {"Nats-Schedule-Next": "purge", "Nats-Scheduler": scheduler}


def batch(number, **more):
    return {"Nats-Batch-Id": "b", "Nats-Batch-Sequence": str(number), **more}


@case("odd-schedule-headers", "streams", "stream")
def _(c):
    """Only a schedule can be ended, not an ordinary message purged. Without a pattern, only a time zone is
    checked."""
    c.connect()
    c.stream("S", ["s.*"], allow_msg_schedules=True, allow_atomic=True)
    c.stream("T", ["t.*"])
    c.req("s.a", "ordinary")
    c.req("s.b", headers=YEARLY)
    for subject in ("s.c", "t.c"):
        for headers in (
            ending("s.a"),
            ending(subject),
            ending("s.b"),
            {"Nats-Scheduler": "s.b"},
            {"Nats-Schedule-Next": "purge"},
            {"Nats-Schedule-Target": "s.*", "Nats-Schedule-TTL": "x"},
            {"Nats-Schedule-Time-Zone": "UTC"},
            {"Nats-Schedule-Time-Zone": "Mars/Olympus"},
            {**YEARLY, "Nats-Schedule-Time-Zone": ""},
        ):
            c.req(subject, headers=headers)
    c.note("the same for a message that is not stored yet")
    for first in ({}, YEARLY):
        c.req("s.d", headers=batch(1, **first))
        c.req("s.c", headers=batch(2, **ending("s.d"), **{"Nats-Batch-Commit": "1"}))
    c.info("S", {"subjects_filter": ">"})
    c.note("for a consumer, the end of a schedule is a purge")
    c.stream("U", ["u.*"], allow_msg_schedules=True)
    c.consumer("U", "C", ack_policy="explicit")
    c.req("u.a", headers=dict(YEARLY, **{"Nats-Schedule-Target": "u.z"}))
    c.req("u.b", headers=ending("u.a"))
    c.cinfo("U", "C")


@case("odd-headers", "streams", "stream")
def _(c):
    """An API level is checked in a batch, and may be negative. Neither it nor Nats-Request-Info is stored."""
    c.connect()
    c.stream("S", ["s.*"], allow_atomic=True)
    c.api("STREAM.NAMES", headers={"Nats-Required-Api-Level": "-1"})
    c.req("s.a", headers=batch(1, **{"Nats-Batch-Commit": ""}))
    c.req("s.a", headers=batch(0, **{"Nats-Batch-Commit": "eob"}))
    for level in ("99", "1"):
        c.req("s.a", headers=batch(1, **{"Nats-Required-Api-Level": level}))
        c.req("s.a", headers=batch(2, **{"Nats-Batch-Commit": "1"}))
    c.req("s.a", headers={"Nats-Request-Info": "{}"})
    c.req("s.a", headers={"Nats-Request-Info": "{}", "Nats-Required-Api-Level": "99"})
    for seq in (1, 3, 4):
        c.api("STREAM.MSG.GET.S", {"seq": seq})
    c.note("the ack of a batch has no total")
    c.stream("N", ["n"], allow_atomic=True, allow_msg_counter=True)
    c.req("n", headers=batch(1, **{"Nats-Batch-Commit": "1", "Nats-Incr": "+2"}))
    c.consumer(
        "S",
        "D",
        durable=False,
        direct=True,
        deliver_subject="d",
        mask={"headers.Nats-Stream-Identity": {"$str": True}},
    )
    for _ in range(2):
        c.api("CONSUMER.DELETE.S.D")
    c.api(
        "CONSUMER.DURABLE.CREATE.S.E", {"stream_name": "S", "config": {"durable_name": "E", "name": "OTHER"}}
    )


@case("odd-stream-fields", "streams", "stream")
def _(c):
    """Which of two errors a configuration gets, what is refused as pedantic, and republishing after a
    transform."""
    wrong = {"api": "a.*", "deliver": "d.*"}
    both = [{"src": "s.*.a", "dest": ""}, {"src": "s.a.*", "dest": ""}]
    transformed = {
        "subject_transform": {"src": "t.*", "dest": "u.{{wildcard(1)}}"},
        "republish": {"src": ">", "dest": ">"},
    }
    whole = dict(transformed, subject_transform={"src": "t.>", "dest": "u.>"})
    c.connect()
    c.stream("S", ["s.>"], allow_direct=True)
    c.stream("M", mirror={"name": "S"}, first_seq=7, subject_delete_marker_ttl=60 * sec)
    c.stream("M", mirror={"name": ""}, subject_delete_marker_ttl=60 * sec)
    c.stream("M", mirror={"name": "S"}, pedantic=True)
    c.stream("M", mirror={"name": "S", "external": wrong})
    c.stream("M", mirror={"name": "S", "subject_transforms": both})
    c.stream("M", sources=[{"name": "", "external": {"api": "$JS.far.API"}}])
    c.stream("M", sources=[{"name": "S", "external": wrong}, {"name": ""}])
    c.note("the filters of a source may overlap, unless one contains the other")
    c.update("M", sources=[{"name": "S", "subject_transforms": both}])
    for name, wrong_too in (("T", {"max_age": -1}), ("T", {"num_replicas": 2}), ("S", {}), ("T", {})):
        c.stream(name, ["s.>"], max_bytes=2**60, **wrong_too)
    c.update("S", ["s.>"], allow_msg_counter=True, subject_delete_marker_ttl=60 * sec)
    c.stream("T", ["t.*"], republish={"dest": "r.>"}, pedantic=True)
    c.stream("T", ["t.*"], republish={"dest": "t.>"}, placement={"preferred": "main-0"})
    c.stream("T", ["t.*"], **transformed)
    c.api("STREAM.DELETE.T")
    c.stream("T", ["t.>"], **whole, pedantic=True)
    c.stream("T", ["t.>"], **whole)
    c.sub("again", "u.>")
    c.req("t.a", "x")
    c.expect("again")


@case("counter-with-sources", "mirrors", "source")
def _(c):
    """A counter adds the totals of its sources, also if they have kept only their last message."""

    def total(value):
        c.poll_api(
            "DIRECT.GET.ALL.n",
            until={"json.val": value},
            mask={"headers.Nats-Sequence": {"$str": True}},
            within=30000,
        )

    c.connect()
    for name in "AB":
        c.stream(name, [name.lower()], allow_msg_counter=True, max_msgs_per_subject=1)
        for increment in ("+5", "+2"):
            c.req(name.lower(), headers={"Nats-Incr": increment})
    sources = [{"name": name, "subject_transforms": [{"src": name.lower(), "dest": "n"}]} for name in "AB"]
    config = {"name": "ALL", "subjects": ["n"], "allow_msg_counter": True, "allow_direct": True}
    moving = {"json.sources": {"$any": True}, "json.state": {"$any": True}}
    c.api("STREAM.CREATE.ALL", dict(config, sources=sources[:1]), mask=moving)
    total("7")
    c.api("STREAM.UPDATE.ALL", dict(config, sources=sources), mask=moving)
    total("14")
    c.req("n", headers={"Nats-Incr": "+100"})
    total("114")
    c.req("a", headers={"Nats-Incr": "-3"})
    total("111")


@case("copy-from-own-domain", "mirrors", "mirror", topo=HUB_EDGE)
def _(c):
    """A mirror that names its own domain copies nothing, and reports no error."""
    c.connect()
    c.stream("S", ["s.*"])
    c.req("s.a", "x")
    c.stream("M", mirror={"name": "S", "external": {"api": "$JS.hub.API"}})
    c.sleep(1500)
    c.info("M")


@case("copy-is-no-consumer", "mirrors", "mirror")
def _(c):
    """The consumer that serves a mirror does not count towards max_consumers."""
    c.connect()
    c.stream("Q", ["q.*"], retention="workqueue", max_consumers=1)
    c.stream("M", mirror={"name": "Q"})
    c.poll_api("STREAM.INFO.Q", until={"json.state.consumer_count": 1}, within=30000)
    c.consumer("Q", "A", ack_policy="explicit", filter_subject="q.a")
    c.consumer("Q", "B", ack_policy="explicit", filter_subject="q.b")
    c.consumer(
        "Q", "C", ack_policy="explicit", sourcing=True, mask={"headers.Nats-Stream-Identity": {"$str": True}}
    )


@case("cluster-consumers-follow-retention", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """With interest retention, a consumer of one replica gets as many as its stream: when that is scaled up,
    and when it gets that retention."""

    def has_three(info):
        return len(info.get("cluster", {}).get("replicas", [])) == 2 and at_rest(info)

    c.connect()
    for name, before in (("S", {"retention": "interest"}), ("T", {"num_replicas": 3})):
        c.stream(name, **before)
        c.look(name)
        c.consumer(name, "C", ack_policy="explicit", num_replicas=1)
        c.api(
            "STREAM.UPDATE." + name,
            {"name": name, "retention": "interest", "num_replicas": 3},
            mask={
                "json.cluster": {"$any": True},
                "json.state": {"$any": True},
                "json.config.retention": {"$str": True},
            },
        )
        c.poll_api(f"CONSUMER.INFO.{name}.C", until={"json": has_three}, within=60000)
    c.consumer("S", "D", durable=False, direct=True, deliver_subject="d", num_replicas=3)
