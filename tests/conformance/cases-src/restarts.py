"""What a stream remembers, above all after a restart: ids of messages, consumers, damaged messages."""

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
