"""Streams: what updates and requests do at their edges."""

from goldenlib.dsl import CLUSTER3, case, sec


def limited(c, **config):
    def update(**limits):
        c.update("S", ["s"], **config, consumer_limits=limits)

    c.consumer("S", "a", ack_policy="explicit", max_ack_pending=100, inactive_threshold=60 * sec)
    update(max_ack_pending=99)
    update(inactive_threshold=59 * sec)
    update(max_ack_pending=99, inactive_threshold=60 * sec)
    c.note("equal ones are no violation")
    update(max_ack_pending=100, inactive_threshold=60 * sec)
    update()
    c.consumer("S", "none", ack_policy="none")
    c.consumer("S", "free", ack_policy="explicit", max_ack_pending=-1)
    c.note("neither are consumers without a limit, or without acks")
    update(max_ack_pending=100)
    update()
    c.consumer("S", "usual", ack_policy="explicit")
    c.note("one that took the default has it")
    update(max_ack_pending=999)
    update(max_ack_pending=1000)
    c.note("nothing has changed by what was refused")
    c.info("S")


def many(c, create, limit):
    create("S")
    body = {
        "stream_name": "S",
        "config": {"name": "c${i}", "durable_name": "c${i}", "ack_policy": "explicit", "mem_storage": True},
    }
    c.pub("$JS.API.CONSUMER.CREATE.S.c${i}", body, times=limit)
    c.poll_api("STREAM.INFO.S", until={"json.state.consumer_count": limit}, within=60000)
    c.consumer("S", "one-more", ack_policy="explicit")


@case("stream-update-consumer-limits", "streams", "stream")
def _(c):
    """Limits for consumers that an update sets must allow those that are there."""
    c.connect()
    c.stream("S", ["s"])
    limited(c)


@case("cluster-update-consumer-limits", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """In a cluster too, limits for consumers that an update sets must allow those that are there."""
    c.connect()
    c.stream("S", ["s"], num_replicas=3)
    limited(c, num_replicas=3)


@case("stream-many-consumers", "streams", "consumer")
def _(c):
    """A stream without a limit of its own has 1,000 consumers at most."""
    c.connect()
    many(c, lambda name: c.stream(name, [name.lower()]), 1000)
    c.note("one that is there may be updated")
    c.consumer("S", "c7", ack_policy="explicit", mem_storage=True, description="changed")
    c.note("a stream's own limit counts instead")
    c.update("S", ["s"], max_consumers=1002)
    c.consumer("S", "c1001", ack_policy="explicit")
    c.consumer("S", "c1002", ack_policy="explicit")
    c.consumer("S", "c1003", ack_policy="explicit")


@case("cluster-many-consumers", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """In a cluster too, a stream without a limit of its own has 1,000 consumers at most."""
    c.connect()
    many(c, lambda name: c.stream(name, [name.lower()]), 1000)


def get_up_to_time(c, storage):
    name = "S" + storage
    s = storage[0]
    c.stream(name, [s + ".*"], storage=storage, allow_direct=True)
    c.sub("in" + s, "in." + s)

    def ask(at, **more):
        c.pub(
            "$JS.API.DIRECT.GET." + name,
            dict({"multi_last": [s + ".*"], "up_to_time": at}, **more),
            reply="in." + s,
        )

    ask("2026-01-01T00:00:00Z")
    c.expect("in" + s, 1)
    for n, subject in enumerate(("a", "b", "a", "c", "b"), 1):
        c.req(f"{s}.{subject}", f"{n}")
        c.api("STREAM.MSG.GET." + name, {"seq": n}, capture={"json.message.time": f"{s}{n}"})
        c.sleep(20)
    c.note("at the time of the first message there was nothing")
    ask(f"${{{s}1}}")
    c.expect("in" + s, 1)
    ask(f"${{{s}2}}")
    c.expect("in" + s, 2)
    ask(f"${{{s}4}}")
    c.expect("in" + s, 3)
    ask({"$time_add": [f"${{{s}4}}", 5]})
    c.expect("in" + s, 4)
    ask({"$time_add": [f"${{{s}5}}", 60000]})
    c.expect("in" + s, 4)
    c.api("STREAM.MSG.DELETE." + name, {"seq": 3})
    c.note("a message that is gone")
    ask(f"${{{s}3}}")
    c.expect("in" + s, 3)
    ask(f"${{{s}4}}")
    c.expect("in" + s, 3)
    c.api("STREAM.PURGE." + name)
    ask({"$time_add": [f"${{{s}5}}", 60000]})
    c.expect("in" + s, 1)


@case("direct-get-up-to-time", "streams", "messages")
def _(c):
    """The last messages of subjects up to a time: what was stored at that time is not among them."""
    c.connect()
    for storage in ("file", "memory"):
        get_up_to_time(c, storage)


@case("direct-get-multi", "streams", "messages")
def _(c):
    """Batches by time, and the last messages of subjects from a sequence on, in parts, and for a pattern that
    none has."""
    c.connect()
    c.stream("S", ["s.*"], allow_direct=True)
    c.sub("in", "in")
    for n, subject in enumerate("abcab", 1):
        c.req("s." + subject, f"{n}")
        c.api("STREAM.MSG.GET.S", {"seq": n}, capture={"json.message.time": f"t{n}"})
        c.sleep(20)
    late = {"$time_add": ["${t5}", 5000]}
    for count, request in (
        (3, {"batch": 2, "start_time": "${t3}"}),
        (2, {"batch": 1, "start_time": "${t3}", "next_by_subj": "s.b"}),
        (1, {"start_time": late}),
        (1, {"batch": 3, "start_time": late}),
        (3, {"multi_last": ["s.*"], "seq": 4}),
        (3, {"multi_last": ["s.*"], "batch": 2}),
        (2, {"multi_last": ["s.*"], "batch": 2, "up_to_seq": 1}),
        (1, {"multi_last": ["s.x"]}),
        (4, {"multi_last": ["s.*", "s.a"], "up_to_seq": 5}),
    ):
        c.pub("$JS.API.DIRECT.GET.S", request, reply="in")
        c.expect("in", count)
    c.api("STREAM.MSG.GET.S", {"start_time": "${t3}"})
    c.api("STREAM.MSG.GET.S", {"start_time": late})
    c.api("STREAM.MSG.GET.S", {"next_by_subj": "s.a", "start_time": "${t2}"})


def update_limits(c, storage):
    name = storage[0].upper()
    s = storage[0]

    def update(subject="*", **config):
        c.update(name, [f"{s}.{subject}"], storage=storage, **config)

    c.stream(name, [s + ".*"], storage=storage)
    for n in range(12):
        c.req(f"{s}.{'abc'[n % 3]}", f"{n}")
    c.consumer(name, "C", ack_policy="explicit")
    c.sub("in" + s, "in" + s)
    c.pull("in" + s, name, "C", batch=3)
    c.expect("in" + s, 3)
    update(max_msgs_per_subject=2)
    c.cinfo(name, "C")
    update(max_msgs=3)
    update(max_bytes=60)
    c.cinfo(name, "C")
    update(subject="x")
    c.req(s + ".x", "new")
    c.info(name, {"subjects_filter": ">"})
    update(discard="new", max_msgs=1)
    c.req(s + ".x", "new")
    update(discard="new", max_msgs=9, discard_new_per_subject=True, max_msgs_per_subject=1)
    c.req(s + ".x", "new")
    c.req(s + ".y", "new")
    update(retention="interest")
    c.info(name)
    c.cinfo(name, "C")
    update(retention="workqueue")
    update(first_seq=50)
    update(sealed=True)
    c.req(s + ".x", "new")
    update()


@case("stream-update-limits", "streams", "stream")
def _(c):
    """What updates remove, and what a consumer that was before all of it tells meanwhile."""
    c.connect()
    for storage in ("file", "memory"):
        update_limits(c, storage)


@case("stream-create-two-errors", "streams", "stream")
def _(c):
    """Which of two errors of a configuration is told."""
    c.connect()
    wrong = (
        {"allow_rollup_hdrs": True, "deny_purge": True},
        {"discard_new_per_subject": True},
        {"allow_msg_counter": True, "retention": "interest"},
        {"allow_msg_ttl": True, "subject_delete_marker_ttl": 1},
        {"allow_msg_schedules": True, "discard": "new"},
        {"max_age": 1},
        {"duplicate_window": 1},
        {"num_replicas": 9},
        {"mirror": {"name": "M"}, "first_seq": 5},
        {"subject_transform": {"src": "a", "dest": "{{x}}"}},
    )
    for n, one in enumerate(wrong):
        for other in wrong[n + 1 :]:
            c.stream("S", ["s"], **dict(one, **other))


@case("stream-update-max-age", "streams", "stream")
def _(c):
    """What a shorter max_age makes too old is gone when the update is answered."""
    c.connect()
    for storage in ("file", "memory"):
        name = "S" + storage
        s = storage[0]
        c.stream(name, [s + ".*"], storage=storage, max_age=3600 * sec)
        c.pub(f"{s}.a", "x", times=5)
        c.sleep(1500)
        c.req(f"{s}.b", "x")
        c.update(name, [s + ".*"], storage=storage, max_age=1 * sec, duplicate_window=1 * sec)
        c.info(name)
    c.stream(
        "M",
        ["k.*"],
        max_age=3600 * sec,
        allow_msg_ttl=True,
        subject_delete_marker_ttl=60 * sec,
        allow_rollup_hdrs=True,
    )
    c.req("k.a", "x")
    c.sleep(1100)
    c.req("k.b", "x")
    c.update(
        "M",
        ["k.*"],
        max_age=1 * sec,
        duplicate_window=1 * sec,
        allow_msg_ttl=True,
        subject_delete_marker_ttl=60 * sec,
        allow_rollup_hdrs=True,
    )


BROKEN = (
    "{",
    '{"name"',
    '{"name" x',
    '{"name":',
    '{"name":"S"',
    '{"name":"S" x',
    '{"name":"S",',
    '{"name":"S",}',
    '{"name":"S"} x',
    "x",
    "{oops",
    "{'name':1}",
    "[1,",
    "[1 2]",
    "[1,]",
    '{"a":tru}',
    '{"a":nul',
    '{"a":1.x}',
    '{"a":-}',
    '{"a":01}',
    '{"a":"\n"}',
    '{"a":"\\x"}',
    '{"a":"\\u00g"}',
    '{"a":"',
    '{"a":\u00e4}',
    '{"a" "b"}',
    "  ",
)


@case("api-broken-json", "streams", "stream")
def _(c):
    """What is wrong with a request that is no JSON is told in the words of Go's library."""
    c.connect()
    c.stream("S", ["s"])
    c.consumer("S", "C", ack_policy="explicit")
    for body in BROKEN:
        c.api("STREAM.CREATE.S", body, exact=True)
    c.note("later values add to the first")
    c.api("STREAM.CREATE.T", '{"name":"T"} {"subjects":["t"]}')
    c.note("a body that need not be there may be anything but half an object")
    for body in ("x", "  ", '{"offset":', '{"offset" 1}'):
        c.api("STREAM.NAMES", body, exact=True)
    c.note("some requests are read by another function, which does not tell where it stopped")
    for body in ("", "{", '{"group" x', '{"group":"g"} x', '{"group":"","other":1}'):
        c.api("CONSUMER.UNPIN.S.C", body, exact=True)
    c.sub("in", "in")
    for body in ("{", '{"batch" x', '{"batch":1,', '{"batch":1} x', '{"batch":1 2}'):
        c.pub("$JS.API.CONSUMER.MSG.NEXT.S.C", body, reply="in")
        c.expect("in", exact=True)


@case("api-wrong-types", "streams", "stream")
def _(c):
    """Values of the wrong type in requests are told in the words of Go's library, too."""
    c.connect()
    c.stream("S", ["s"])
    c.consumer("S", "C", ack_policy="explicit")
    for field in (
        '"subjects":[1]',
        '"subjects":[null]',
        '"subjects":"s"',
        '"max_age":"1s"',
        '"placement":{"tags":"x"}',
        '"mirror":{"external":{"api":5}}',
        '"mirror":{"opt_start_time":5}',
        '"mirror":{"opt_start_time":"x"}',
        '"sources":{}',
        '"sources":[{"name":"A"},{"name":5}]',
        '"sources":[1]',
        '"sources":[null]',
        '"sources":[{"name":"A","subject_transforms":[{"src":5}]}]',
        '"metadata":{"a":1}',
        '"metadata":[]',
        '"storage":5',
        '"max_msgs":1.5',
        '"max_consumers":"1"',
        '"num_replicas":"1"',
        '"max_msg_size":3000000000',
        '"first_seq":-1',
        '"consumer_limits":{"max_ack_pending":"x"}',
        '"sealed":0',
        '"x":{"y":1}',
    ):
        c.api("STREAM.CREATE.S", f'{{"name":"S",{field}}}', exact=True)
    for body in ("null", "[]", "5"):
        c.api("STREAM.CREATE.S", body, exact=True)
    for field in (
        '"backoff":["1s"]',
        '"backoff":[1.5]',
        '"backoff":5',
        '"pause_until":5',
        '"opt_start_time":"x"',
        '"filter_subjects":[5]',
        '"ack_policy":5',
        '"ack_wait":1.5',
        '"rate_limit_bps":-1',
        '"durable_name":[]',
        '"x":5',
    ):
        c.api("CONSUMER.CREATE.S.C", f'{{"stream_name":"S","config":{{{field}}}}}', exact=True)
    for path, body in (
        ("STREAM.MSG.GET.S", '{"seq":"x"}'),
        ("STREAM.MSG.GET.S", "null"),
        ("STREAM.PURGE.S", "null"),
        ("STREAM.INFO.S", '{"offset":"x"}'),
        ("STREAM.NAMES", '{"offset":1.5}'),
        ("STREAM.LIST", '{"x":5}'),
        ("CONSUMER.PAUSE.S.C", '{"pause_until":5}'),
        ("CONSUMER.LIST.S", '{"offset":"x"}'),
    ):
        c.api(path, body, exact=True)


@case("source-recreated-starts", "mirrors", "source")
def _(c):
    """An origin made anew is sourced from where the configuration says."""
    c.connect()
    c.stream("A", ["a"])
    c.pub("a", "m${i}", times=5)
    c.stream("SEQ", sources=[{"name": "A", "opt_start_seq": 4}])
    c.stream("TIME", sources=[{"name": "A", "opt_start_time": "2026-01-01T00:00:00Z"}])
    c.stream("ALL", sources=[{"name": "A"}])
    c.poll_api("STREAM.INFO.SEQ", until={"json.state.messages": 2})
    c.poll_api("STREAM.INFO.TIME", until={"json.state.messages": 5})
    c.poll_api("STREAM.INFO.ALL", until={"json.state.messages": 5})
    c.note("what a stream has lost does not matter")
    c.api("STREAM.PURGE.ALL", {"keep": 1})
    c.api("STREAM.DELETE.A")
    c.stream("A", ["a"])
    c.pub("a", "n${i}", times=6)
    c.poll_api("STREAM.INFO.SEQ", until={"json.state.messages": 5}, within=60000)
    c.poll_api("STREAM.INFO.TIME", until={"json.state.messages": 11}, within=60000)
    c.poll_api("STREAM.INFO.ALL", until={"json.state.messages": 7}, within=60000)
    c.api("STREAM.MSG.GET.SEQ", {"seq": 3})


@case("source-late-start-time", "mirrors", "source")
def _(c):
    """A stream that has messages of its own takes none from a source that are older, if the source has a
    start time."""
    c.connect()
    c.stream("A", ["a"])
    for payload in "12":
        c.req("a", payload)
    c.sleep(100)
    c.stream("TIME", ["t"])
    c.req("t", "own")
    c.sleep(100)
    c.req("a", "3")
    c.update("TIME", ["t"], sources=[{"name": "A", "opt_start_time": "2026-01-01T00:00:00Z"}])
    c.poll_api("STREAM.INFO.TIME", until={"json.state.messages": 2})
    c.note("a start sequence, or none, does not depend on that")
    c.stream("ALL", ["all"])
    c.req("all", "own")
    c.update("ALL", ["all"], sources=[{"name": "A"}])
    c.poll_api("STREAM.INFO.ALL", until={"json.state.messages": 4})
    c.stream("SEQ", ["s"])
    c.req("s", "own")
    c.update("SEQ", ["s"], sources=[{"name": "A", "opt_start_seq": 2}])
    c.poll_api("STREAM.INFO.SEQ", until={"json.state.messages": 3})


@case("cluster-message-delete", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """What deleting a message says that is gone already, or was never there, of a stream with three
    copies."""
    c.connect()
    for storage in ("file", "memory"):
        name = storage[0].upper()
        c.stream(name, [storage], num_replicas=3, storage=storage)
        c.sleep(1000)
        for n in range(8):
            c.req(storage, f"{n}")
        for seq in (3, 3, 1, 1, 2, 3, 8, 8, 9, 99, 0):
            c.api("STREAM.MSG.DELETE." + name, {"seq": seq})
        c.api("STREAM.PURGE." + name)
        for seq in (5, 8, 9):
            c.api("STREAM.MSG.DELETE." + name, {"seq": seq})


@case("batch-refused-first", "streams", "publish")
def _(c):
    """A message that is too large, and a stream that is sealed, are told before anything about its batch."""

    def send(subject, number, payload="x", **more):
        h = {"Nats-Batch-Id": "b", "Nats-Batch-Sequence": str(number)}
        c.req(
            subject, payload, headers=dict(h, **{"Nats-Batch-" + k.capitalize(): v for k, v in more.items()})
        )

    c.connect()
    c.stream("S", ["s"], max_msg_size=100)
    c.stream("A", ["a"], max_msg_size=100, allow_atomic=True)
    for subject in "sa":
        send(subject, 1, "x" * 100)
        send(subject, 1)
    c.note("a batch that goes wrong can be begun again")
    send("a", 2, commit="x")
    send("a", 1, commit="eob")
    send("a", 2)
    send("a", 1001)
    send("a", 1002)
    send("a", 1001, commit="eob")
    send("a", 1, commit="x")
    send("a", 1)
    send("a", 3, commit="x")
    send("a", 2)
    c.update("A", ["a"], sealed=True, allow_atomic=True, max_msg_size=100)
    send("a", 1, "x" * 100)


@case("batch-subject-full", "streams", "publish")
def _(c):
    """The messages of a batch count together where a subject may have only so many."""
    c.connect()
    c.stream(
        "S",
        ["s.*"],
        max_msgs=3,
        max_msgs_per_subject=2,
        discard="new",
        discard_new_per_subject=True,
        allow_atomic=True,
    )
    c.req("s.a", "x")
    for name, subjects in (("one", "aab"), ("two", "abb"), ("three", "b")):
        for n, subject in enumerate(subjects, 1):
            h = {"Nats-Batch-Id": name, "Nats-Batch-Sequence": str(n)}
            c.req(
                "s." + subject,
                "x",
                headers=dict(h, **({"Nats-Batch-Commit": "1"} if n == len(subjects) else {})),
            )


@case("cluster-purge-new", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """A purge of a stream that never had a message changes its first sequence, but not that of one with three
    copies."""
    c.connect()
    for replicas in (1, 3):
        name = f"R{replicas}"
        c.stream(name, [name], num_replicas=replicas)
        c.sleep(1000)
        c.api("STREAM.PURGE." + name)
        c.info(name)
        c.req(name, "x")
        c.req(name, "x")
        c.api("STREAM.PURGE." + name)
        c.info(name)


@case("batch-two-errors", "streams", "publish")
def _(c):
    """Which of two errors of a message behind others in its batch is told."""
    c.connect()
    c.stream("S", ["s.*"], allow_atomic=True)
    c.stream("R", ["r.*"], allow_atomic=True, allow_rollup_hdrs=True)
    wrong = (
        {"Nats-Rollup": "all"},
        {"Nats-Rollup": "sub"},
        {"Nats-Rollup": "x"},
        {"Nats-Expected-Last-Sequence": "7"},
        {"Nats-Expected-Last-Sequence": "1"},
        {"Nats-Expected-Stream": "X"},
        {"Nats-TTL": "x"},
        {"Nats-Expected-Last-Subject-Sequence": "0"},
    )
    for s in "sr":
        for n, one in enumerate(wrong):
            for other in wrong[n:]:
                h = {"Nats-Batch-Id": "b"}
                c.pub(s + ".a", "x", headers=dict(h, **{"Nats-Batch-Sequence": "1"}))
                c.req(
                    s + ".a",
                    "x",
                    headers=dict(
                        h, **{"Nats-Batch-Sequence": "2", "Nats-Batch-Commit": "1"}, **dict(one, **other)
                    ),
                )


@case("stream-pedantic-limits", "streams", "stream")
def _(c):
    """In pedantic mode, a limit below -1 is refused instead of corrected."""
    c.connect()
    for field in ["max_msgs", "max_msgs_per_subject", "max_bytes", "max_consumers", "max_msg_size"]:
        c.stream("S", pedantic=True, **{field: -2})
