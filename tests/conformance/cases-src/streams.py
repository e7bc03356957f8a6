"""Streams: which messages count as duplicates, and what updates and requests do at their edges."""

from goldenlib.dsl import CLUSTER3, acks, case, sec


def publish(c, subject, msg_id, **kw):
    return c.req(subject, "x", headers={"Nats-Msg-Id": msg_id}, **kw)


def lone_restart(c, stop):
    c.fault(stop, server="main-0")
    c.fault("start_server", server="main-0")
    c.connect()


def dedupe_after(c, stop):
    orderly = stop == "stop_server"
    c.connect()
    c.stream("Q", ["q"], retention="workqueue")
    c.stream("L", ["l.*"], max_msgs_per_subject=1, allow_rollup_hdrs=True)
    c.consumer("Q", "W", ack_policy="explicit")
    for name in ("t1", "t2"):
        publish(c, "q", name)
    c.sub("in", "in.w")
    c.pull("in.w", "Q", "W", batch=1)
    c.expect("in", 1, capture=acks("done"))
    c.ack("done")
    for subject, name in (("l.a", "a1"), ("l.a", "a2"), ("l.b", "b1"), ("l.c", "c1"), ("l.d", "d1")):
        publish(c, subject, name)
    c.api("STREAM.MSG.DELETE.L", {"seq": 3})
    c.api("STREAM.PURGE.L", {"filter": "l.c"})
    c.note("the server remembers all of them, whatever became of the messages")
    publish(c, "q", "t1")
    for subject, name in (("l.a", "a1"), ("l.b", "b1"), ("l.c", "c1")):
        publish(c, subject, name)
    c.req("l.e", "x", headers={"Nats-Expected-Last-Msg-Id": "d1", "Nats-Msg-Id": "e1"})
    if orderly:  # a crash now would show a fault of the real server: it loses the time of the last message
        c.api("STREAM.MSG.DELETE.L", {"seq": 6})
    lone_restart(c, stop)
    c.note("the ids of messages that are still there are known, the others are not")
    publish(c, "q", "t2")
    publish(c, "l.a", "a2")
    publish(c, "l.d", "d1")
    if orderly:
        c.note("nor is the id of the last message, if that is gone")
        c.req("l.e", "x", headers={"Nats-Expected-Last-Msg-Id": "e1"})
    publish(c, "q", "t1")
    publish(c, "q", "t1")
    for subject, name in (("l.a", "a1"), ("l.b", "b1"), ("l.c", "c1"), ("l.e", "e1")):
        publish(c, subject, name)
    c.info("L")
    c.info("Q")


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


def consumers_after(c, stop):
    c.connect()
    c.stream("S", ["s.*"])
    c.stream("M", ["m"], storage="memory")
    c.consumer("S", "C", ack_policy="explicit", ack_wait=8 * sec)
    c.consumer("S", "A", ack_policy="all", ack_wait=60 * sec)
    c.consumer("S", "N", ack_policy="none")
    c.consumer("S", "mem", ack_policy="explicit", mem_storage=True)
    c.consumer("S", "eph", durable=False, ack_policy="explicit", inactive_threshold=60 * sec)
    names = ("C", "A", "N", "mem", "eph")
    for n in range(6):
        c.req(f"s.{n}", f"{n}")
    c.sub("in", "in")
    for name, count in zip(names, (4, 3, 3, 3, 2), strict=True):
        c.pull("in", "S", name, batch=count)
        c.expect("in", count, capture=acks(name + "1", name + "2"))
    c.ack("C1")
    c.ack("C2", '-NAK {"delay": 60000000000}')
    for ref in ("A2", "mem1", "eph1"):
        c.ack(ref)
    c.note("what consumers know reaches the disk a moment later")
    c.sleep(1000)
    lone_restart(c, stop)
    c.api("CONSUMER.NAMES.S")
    c.info("S")
    c.info("M")
    for name in names:
        c.cinfo("S", name)
    c.sub("in", "in")
    c.pull("in", "S", "C", batch=1)
    c.expect("in")
    c.sleep(9000)
    c.cinfo("S", "C")
    c.pull("in", "S", "C", batch=5, expires=1 * sec)
    c.expect("in", 4)
    for name in ("N", "A"):
        c.pull("in", "S", name, batch=1)
        c.expect("in")


@case("dedupe-after-restart", "streams", "publish")
def _(c):
    """After an orderly restart a server knows the ids of the messages that it still has, and no others."""
    dedupe_after(c, "stop_server")


@case("dedupe-after-crash", "streams", "publish")
def _(c):
    """After a crash a server knows the ids of the messages that it still has, and no others."""
    dedupe_after(c, "kill_server")


@case("dedupe-last-id-after-restart", "streams", "publish")
def _(c):
    """The id of the last message is known after a restart if the message is still there and in the window."""
    c.connect()
    c.stream("S", ["s"])
    c.stream("W", ["w"], duplicate_window=3 * sec)
    publish(c, "s", "s1")
    publish(c, "w", "w1")
    lone_restart(c, "stop_server")
    c.sleep(3000)
    c.req("s", "x", headers={"Nats-Expected-Last-Msg-Id": "s1"})
    c.req("w", "x", headers={"Nats-Expected-Last-Msg-Id": "other"})
    publish(c, "w", "w1")
    publish(c, "s", "s1")


@case("dedupe-window-updated", "streams", "publish")
def _(c):
    """An id that no longer counts does not count again when an update makes the duplicate window longer."""
    c.connect()
    c.stream("S", ["s"], duplicate_window=1 * sec)
    publish(c, "s", "a")
    c.sleep(2500)
    c.update("S", ["s"], duplicate_window=60 * sec)
    publish(c, "s", "a")
    publish(c, "s", "b")
    c.sleep(1500)
    c.update("S", ["s"], duplicate_window=1 * sec)
    c.sleep(500)
    c.update("S", ["s"], duplicate_window=60 * sec)
    publish(c, "s", "b")
    publish(c, "s", "b")
    c.update("S", ["s"], duplicate_window=0)
    publish(c, "s", "b")


@case("consumers-after-restart", "consumers", "consumer")
def _(c):
    """What consumers of a lone server know after an orderly restart, and what they deliver."""
    consumers_after(c, "stop_server")


@case("consumers-after-crash", "consumers", "consumer")
def _(c):
    """What consumers of a lone server know after a crash, and what they deliver."""
    consumers_after(c, "kill_server")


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


@case("cluster-dedupe-after-restart", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """Each server has a memory of ids of its own; one that was restarted knows only those of the messages it
    has."""
    c.connect()
    c.stream("Q", ["q"], num_replicas=3)

    def lead(server):
        # the answer is chance: perhaps it leads already
        c.pub("$JS.API.STREAM.LEADER.STEPDOWN.Q", {"placement": {"preferred": server}})
        c.poll_api(
            "STREAM.INFO.Q", until={"json.cluster.leader": server}, mask={"json.cluster.leader": server}
        )
        c.sleep(500)

    lead("us-east-0")
    for name in ("t1", "t2"):
        publish(c, "q", name)
    c.api("STREAM.MSG.DELETE.Q", {"seq": 1})
    c.sleep(500)
    c.fault("stop_server", server="us-east-2")
    c.fault("start_server", server="us-east-2")
    c.sleep(1000)
    c.note("the leader was not restarted")
    publish(c, "q", "t1")
    lead("us-east-2")
    publish(c, "q", "t2")
    publish(c, "q", "t1")
    lead("us-east-1")
    publish(c, "q", "t1")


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


@case("interest-after-restart", "consumers", "retention")
def _(c):
    """Messages that only a consumer in memory wanted are still there when a restart has ended it; new ones
    are not kept."""
    c.connect()
    c.stream("S", ["s"], retention="interest")
    c.consumer("S", "E", ack_policy="explicit", mem_storage=True)
    c.req("s", "1")
    lone_restart(c, "stop_server")
    c.info("S")
    c.req("s", "2")
    c.info("S")
    c.consumer("S", "F", ack_policy="explicit")
    c.cinfo("S", "F")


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


def corrupt(c, stop, indexed):
    """A crash after the stream was created and an orderly restart, so that there is no index of its files or
    an old one."""
    c.connect()
    c.stream("S", ["s.*"], allow_direct=True)
    for n in range(10):
        c.req(f"s.{n % 3}", f"{n}")
    c.consumer("S", "C", ack_policy="explicit")
    c.consumer("S", "late", ack_policy="none")
    c.sub("in", "in")
    c.pull("in", "S", "C", batch=7)
    c.expect("in", 7)
    c.sleep(1000)
    if indexed:
        lone_restart(c, "stop_server")
        c.req("s.0", "11")
        c.sub("in", "in")
    c.fault(stop, server="main-0")
    c.fault("corrupt_message", server="main-0", stream="S")
    c.fault("start_server", server="main-0")
    c.connect()
    c.info("S", {"deleted_details": True})
    for seq in (4, 5, 6):
        c.api("STREAM.MSG.GET.S", {"seq": seq})
    c.api("STREAM.MSG.GET.S", {"seq": 3, "next_by_subj": "s.1"})
    c.req("$JS.API.DIRECT.GET.S", {"seq": 5})
    c.cinfo("S", "C")
    c.req("s.1", "new")
    c.sub("in", "in")
    c.pull("in", "S", "late", batch=20, no_wait=True)
    c.expect("in", 11 if stop == "stop_server" else 6)
    c.cinfo("S", "late")


@case("corrupt-message-after-restart", "streams", "stream")
def _(c):
    """A message with a flipped bit counts but cannot be read or deleted. Consumers pass over it."""
    corrupt(c, "stop_server", False)
    c.api("STREAM.MSG.DELETE.S", {"seq": 5})
    c.info("S")
    c.api("STREAM.PURGE.S")
    c.info("S")


@case("corrupt-message-after-crash", "streams", "stream")
def _(c):
    """After a crash, a stream ends before the message with a flipped bit."""
    corrupt(c, "kill_server", False)


@case("corrupt-message-after-both", "streams", "stream")
def _(c):
    """After an orderly shutdown and a crash, it still knows its last sequence at the shutdown."""
    corrupt(c, "kill_server", True)


@case("stream-pedantic-limits", "streams", "stream")
def _(c):
    """In pedantic mode, a limit below -1 is refused instead of corrected."""
    c.connect()
    for field in ["max_msgs", "max_msgs_per_subject", "max_bytes", "max_consumers", "max_msg_size"]:
        c.stream("S", pedantic=True, **{field: -2})
