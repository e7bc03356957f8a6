"""Lifetimes that end, and limits and retentions that change, for stored and pending messages."""

from goldenlib.dsl import CLUSTER3, acks, case, lead, sec

SUBJECTS = {"subjects_filter": ">"}


def put(c, subject, ttl=None, **headers):
    c.req(subject, "x", headers={**({"Nats-TTL": ttl} if ttl else {}), **headers} or None)


def await_state(c, stream, **state):
    until = {"json.state." + key: value for key, value in state.items()}
    c.poll_api(f"STREAM.INFO.{stream}", SUBJECTS, until=until)


def older_value_stays(c, **cfg):
    c.connect()
    c.stream("S", ["s.*"], max_msgs_per_subject=5, subject_delete_marker_ttl=sec, **cfg)
    put(c, "s.value")
    put(c, "s.value", "1s")
    put(c, "s.deleted")
    put(c, "s.deleted", "1s", **{"KV-Operation": "DEL"})
    await_state(c, "S", messages=2)
    c.api("STREAM.MSG.GET.S", {"last_by_subj": "s.value"})
    c.note("The older message of a subject is the last to expire, and so gets the marker.")
    put(c, "s.both", "3s")
    put(c, "s.both", "1s")
    c.update("S", ["s.*"], max_msgs_per_subject=5, subject_delete_marker_ttl=600 * sec, **cfg)
    await_state(c, "S", messages=3, last_seq=6)
    await_state(c, "S", last_seq=7)
    c.api("STREAM.MSG.GET.S", {"last_by_subj": "s.both"})


@case("marker-older-value-stays", "streams", "stream")
def _(c):
    """A subject gets no delete marker when its newest message expires and an older one stays."""
    older_value_stays(c)


@case("cluster-marker-older-value-stays", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """In a replicated stream in memory, a subject gets no delete marker as long as an older message stays."""
    older_value_stays(c, num_replicas=3, storage="memory")


@case("marker-after-max-age", "streams", "stream")
def _(c):
    """When a new max_age ends several messages at once, a subject gets one delete marker. It gets none if it
    has a message that never expires, or if its last message is the marker of a purge."""
    c.connect()
    c.stream("S", ["s.*"], subject_delete_marker_ttl=600 * sec)
    put(c, "s.kept", "never")
    put(c, "s.kept")
    put(c, "s.purged")
    put(c, "s.purged", **{"KV-Operation": "PURGE"})
    put(c, "s.gone")
    put(c, "s.gone", "1h")
    c.sleep(3500)
    config = {"name": "S", "subjects": ["s.*"], "subject_delete_marker_ttl": 600 * sec, "max_age": 3 * sec}
    c.api("STREAM.UPDATE.S", config, mask={"json.state": {"$any": True}})
    await_state(c, "S", messages=2, last_seq=7)


@case("max-deliver-lowered", "consumers", "consumer")
def _(c):
    """A message that was delivered more often than a new max_deliver allows is given up with an advisory
    that has its true count: when its ack wait ends, or after a nak with the next pull."""
    c.connect()
    c.sub("advisories", "$JS.EVENT.ADVISORY.CONSUMER.MAX_DELIVERIES.>")
    c.sub("in", "in")
    c.stream("S", ["s.*"])
    c.req("s.a", "task")
    for limit in (1, 2):
        for ending in ("WAIT", "NAK"):
            name = f"{ending}{limit}"
            c.consumer("S", name, ack_policy="explicit")
            for delivery in (1, 2, 3):
                c.pull("in", "S", name, batch=1)
                c.expect("in", capture=acks(f"{name}_{delivery}"))
                if delivery < 3 or ending == "NAK":
                    c.ack(f"{name}_{delivery}", "-NAK")
            if ending == "WAIT":
                c.consumer("S", name, ack_policy="explicit", max_deliver=limit, ack_wait=sec // 2)
                c.expect("advisories")
            else:
                c.consumer("S", name, ack_policy="explicit", max_deliver=limit)
            c.pull("in", "S", name, batch=1, no_wait=True)
            c.expect("in")
            if ending == "NAK":
                c.expect("advisories")
            c.cinfo("S", name)
    c.none("advisories", 300)


def to_interest_with_copy(c, copy, **cfg):
    c.connect()
    c.stream("S", ["s.*"], **cfg)
    c.req("s.a", "1")
    c.req("s.a", "2")
    c.sleep(500)  # other servers learn of S a moment later
    c.stream("M", **copy)
    c.poll_api("STREAM.MSG.GET.M", {"seq": 2}, until={"json.message.seq": 2})
    c.update("S", ["s.*"], retention="interest", **cfg)
    c.req("s.a", "3")
    c.req("s.a", "4")
    c.poll_api("STREAM.MSG.GET.M", {"seq": 4}, until={"json.message.seq": 4})
    c.sleep(1500)
    c.info("S")
    c.note("The ack of another consumer removes a message.")
    c.consumer("S", "C", ack_policy="explicit", filter_subject="s.b", mask={"json.delivered": {"$any": True}})
    c.req("s.b", "5")
    c.sub("in", "in")
    c.pull("in", "S", "C", batch=1)
    c.expect("in", capture=acks("fifth"))
    c.ack("fifth")
    await_state(c, "S", messages=4)


@case("to-interest-with-mirror", "mirrors", "mirror")
def _(c):
    """A stream that changes to interest retention keeps the messages that only its mirror takes."""
    to_interest_with_copy(c, {"mirror": {"name": "S"}})


@case("to-interest-with-source", "mirrors", "source", topo=CLUSTER3)
def _(c):
    """A replicated stream that changes to interest retention keeps the messages that only a source takes."""
    to_interest_with_copy(c, {"sources": [{"name": "S"}]}, num_replicas=3)


@case("cluster-ack-from-next-leader", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """A message that was appended without a quorum is acknowledged when it is committed in a later term."""
    c.connect()
    c.sub("in", "in")
    c.sub("lost", "$JS.EVENT.ADVISORY.STREAM.QUORUM_LOST.S")
    c.stream("S", ["s.*"], num_replicas=3)
    lead(c, "S", "us-east-0")
    c.req("s.a", "1")
    c.sleep(500)
    c.fault("kill_server", server="us-east-1")
    c.fault("kill_server", server="us-east-2")
    c.pub("s.a", "2", reply="in")
    c.expect("lost", within=40000)
    c.none("in", 100)
    c.fault("start_server", server="us-east-1")
    c.expect("in", within=30000)


@case("cluster-pending-expires-while-down", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """When the only pending message expires while all servers are down, the ack floor moves to its last
    delivery."""
    servers = [f"us-east-{n}" for n in range(3)]
    c.connect()
    c.sub("in", "in")
    c.stream("S", ["s.*"], num_replicas=3, max_age=5 * sec)
    c.consumer("S", "C", ack_policy="explicit")
    c.req("s.a", "task")
    c.pull("in", "S", "C", batch=1)
    c.expect("in", capture=acks("first"))
    c.ack("first", "-NAK")
    c.pull("in", "S", "C", batch=1)
    c.expect("in")
    c.sleep(500)
    for server in servers:
        c.fault("stop_server", server=server)
    c.sleep(5000)
    for server in servers:
        c.fault("start_server", server=server)
    c.connect()
    c.poll_api("CONSUMER.INFO.S.C", until={"json.num_ack_pending": 0}, within=30000)


@case("to-interest-mirror-deleted", "mirrors", "mirror", topo=CLUSTER3)
def _(c):
    """The messages that a stream has kept since its change to interest retention go when the consumer of
    its deleted mirror ends by inactivity."""
    c.connect()
    c.stream("S", ["s.*"])
    c.req("s.a", "1")
    c.sleep(500)  # other servers learn of S a moment later
    c.stream("M", mirror={"name": "S"})
    c.poll_api("STREAM.MSG.GET.M", {"seq": 1}, until={"json.message.seq": 1})
    c.update("S", ["s.*"], retention="interest")
    c.api("STREAM.DELETE.M")
    c.sleep(1000)
    c.info("S")
    c.poll_api("STREAM.INFO.S", until={"json.state.messages": 0}, within=30000)


@case("marker-before-later-expiry", "streams", "stream")
def _(c):
    """Messages that expire together go in the order of their sequences, whether they leave a marker or not.
    So the rollup of a marker does not move a consumer past messages that are removed after it."""
    c.connect()
    c.stream("S", ["s.*"], subject_delete_marker_ttl=600 * sec)
    c.consumer("S", "C", ack_policy="explicit")
    put(c, "s.gone")
    put(c, "s.kept")
    put(c, "s.kept", "never")
    c.sleep(3500)
    config = {"name": "S", "subjects": ["s.*"], "subject_delete_marker_ttl": 600 * sec, "max_age": 3 * sec}
    c.api("STREAM.UPDATE.S", config, mask={"json.state": {"$any": True}})
    await_state(c, "S", first_seq=3, last_seq=4)
    c.cinfo("S", "C")


@case("rollup-above-ack-floor", "consumers", "consumer")
def _(c):
    """A rollup that replaces one pending message terminates it, also if the ack floor has reached the first
    message of the stream."""
    c.connect()
    c.sub("in", "in")
    c.stream("S", ["s.*"], allow_rollup_hdrs=True)
    for token in "abcd":
        put(c, "s." + token)
    for name, policy in (("C", "explicit"), ("ALL", "all")):
        c.consumer("S", name, ack_policy=policy)
        c.pull("in", "S", name, batch=4)
        c.expect("in", 4, capture={"0.reply": name})
        c.ack(name)
    c.req("s.c", "x", headers={"Nats-Rollup": "sub"})
    c.sleep(300)
    c.cinfo("S", "C")
    c.cinfo("S", "ALL")


@case("purge-given-up", "consumers", "consumer")
def _(c):
    """A message that was given up no longer counts as redelivered if a rollup replaces only this one, or if
    a purge moves the beginning of the stream past it."""
    c.connect()
    c.sub("in", "in")
    c.stream("S", ["s.*"], allow_rollup_hdrs=True)
    c.consumer("S", "C", ack_policy="explicit", max_deliver=2)
    for token in "abcde":
        put(c, "s." + token)
    for batch in (5, 4):
        c.pull("in", "S", "C", batch=batch)
        c.expect("in", batch, capture={f"{n}.reply": f"m{batch}_{n}" for n in range(4)})
        for n in range(4):
            c.ack(f"m{batch}_{n}", "-NAK")
    c.pull("in", "S", "C", batch=1, no_wait=True)
    c.expect("in")
    c.cinfo("S", "C")
    c.req("s.d", "x", headers={"Nats-Rollup": "sub"})
    c.cinfo("S", "C")
    c.api("STREAM.PURGE.S", {"seq": 3})
    c.cinfo("S", "C")


@case("cluster-mirror-duplicate-window", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """A cluster drops a mirror's duplicate window, so the same request does not work twice."""
    c.connect()
    mirror = {"mirror": {"name": "S"}, "duplicate_window": 60_000_000_000}
    config_only = {"mask": {"json.mirror": {"$optional": {"$any": True}}}}
    for verb in ("CREATE", "CREATE", "UPDATE"):
        c.api(f"STREAM.{verb}.M", {"name": "M", **mirror}, **config_only)
