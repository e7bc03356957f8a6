"""What a work queue or a stream of interest keeps when a consumer goes, while another stream copies it."""

from goldenlib.dsl import CLUSTER3, acks, case, sec

MIRROR = {"mirror": {"name": "Q"}}
SOURCE = {"sources": [{"name": "Q"}]}


def copied(c, retention, copy, wait=0, **cfg):
    """Q has a message that its consumer W still needs, and that M has copied."""
    c.connect()
    c.stream("Q", ["q.*"], retention=retention, **cfg)
    c.consumer("Q", "W", ack_policy="explicit", filter_subject="q.a")
    c.stream("M", **copy)
    holds(c, 0, consumers=2)
    if wait:
        c.sleep(wait)
    c.req("q.a", "job")
    c.poll_api("STREAM.MSG.GET.M", {"seq": 1}, until={"json.message.seq": 1}, within=30000)
    # the copy is acknowledged with the next heartbeat
    c.sleep(2500)


def holds(c, messages, consumers):
    c.poll_api(
        "STREAM.INFO.Q",
        until={"json.state.messages": messages, "json.state.consumer_count": consumers},
        within=30000,
    )


def restart(c):
    c.fault("stop_server", server="main-0")
    c.fault("start_server", server="main-0")
    c.connect()
    c.sleep(1500)


def next_worker(c):
    """The message is still there, and goes when the next worker has done it."""
    c.sleep(1500)
    holds(c, 1, consumers=1)
    c.consumer("Q", "NEXT", ack_policy="explicit", filter_subject="q.a")
    c.sub("in", "in")
    c.pull("in", "Q", "NEXT", batch=1)
    c.expect("in", capture=acks("job"))
    c.ack("job")
    holds(c, 0, consumers=2)


@case("worker-deleted-mirror", "mirrors", "mirror")
def _(c):
    """A work queue keeps the message of a deleted worker, although its mirror has it."""
    copied(c, "workqueue", MIRROR)
    c.api("CONSUMER.DELETE.Q.W")
    next_worker(c)


@case("worker-deleted-restart", "mirrors", "mirror")
def _(c):
    """The message of a deleted worker outlasts later ones that only the mirror takes, and a restart."""
    copied(c, "workqueue", MIRROR)
    c.api("CONSUMER.DELETE.Q.W")
    c.req("q.b", "only copied")
    holds(c, 1, consumers=1)
    restart(c)
    holds(c, 1, consumers=1)


@case("worker-deleted-cluster", "mirrors", "source", topo=CLUSTER3)
def _(c):
    """A work queue of three copies keeps the message of a deleted worker, although a stream has sourced
    it."""
    # the real server loses it if it checks its consumers, as it does some seconds after their start
    # (docs/simplified.md)
    copied(c, "workqueue", SOURCE, wait=12000, num_replicas=3)
    c.api("CONSUMER.DELETE.Q.W")
    next_worker(c)


@case("worker-inactive-source", "mirrors", "source")
def _(c):
    """A work queue keeps the message of a worker that is removed for inactivity."""
    copied(c, "workqueue", SOURCE)
    c.consumer("Q", "W", ack_policy="explicit", filter_subject="q.a", inactive_threshold=sec)
    holds(c, 1, consumers=1)
    next_worker(c)


@case("worker-refiltered-mirror", "mirrors", "mirror")
def _(c):
    """A work queue keeps a message that its worker no longer asks for, also when that worker is deleted."""
    copied(c, "workqueue", MIRROR)
    c.consumer("Q", "W", ack_policy="explicit", filter_subject="q.b")
    c.sleep(500)
    holds(c, 1, consumers=2)
    c.api("CONSUMER.DELETE.Q.W")
    next_worker(c)


@case("worker-deleted-interest", "mirrors", "mirror")
def _(c):
    """A stream of interest gives up the message of a deleted consumer if its mirror has it."""
    copied(c, "interest", MIRROR)
    holds(c, 1, consumers=2)
    c.api("CONSUMER.DELETE.Q.W")
    holds(c, 0, consumers=1)


@case("ack-after-refilter", "consumers", "consumer")
def _(c):
    """A work queue gives up an acknowledged message, also if its worker has got another filter since the
    delivery."""
    c.connect()
    c.stream("Q", ["q.*"], retention="workqueue")
    c.consumer("Q", "W", ack_policy="explicit", filter_subject="q.a")
    c.req("q.a", "job")
    c.sub("in", "in")
    c.pull("in", "Q", "W", batch=1)
    c.expect("in", capture=acks("job"))
    c.consumer("Q", "W", ack_policy="explicit", filter_subject="q.b")
    holds(c, 1, consumers=1)
    c.ack("job")
    holds(c, 0, consumers=1)


@case("worker-widened-restart", "consumers", "retention")
def _(c):
    """A work queue keeps a message that its worker has skipped, also after a wider filter and a restart."""
    c.connect()
    c.stream("Q", ["q.*"], retention="workqueue")
    c.consumer("Q", "W", ack_policy="explicit", filter_subject="q.a")
    c.req("q.b", "skipped")
    c.req("q.a", "job")
    c.sub("in", "in")
    c.pull("in", "Q", "W", batch=1)
    c.expect("in", capture=acks("job"))
    c.ack("job")
    holds(c, 1, consumers=1)
    c.consumer("Q", "W", ack_policy="explicit", filter_subject="q.*")
    restart(c)
    c.info("Q")
    c.cinfo("Q", "W")


@case("interest-unwanted-restart", "consumers", "retention")
def _(c):
    """A restart removes nothing from a stream with interest retention, even if no consumer needs it."""
    c.connect()
    c.stream("Q", ["q.*"])
    c.consumer("Q", "W", ack_policy="explicit", filter_subject="q.a")
    c.req("q.b", "wanted by nobody")
    c.update("Q", ["q.*"], retention="interest")
    c.consumer("Q", "MEMORY", ack_policy="explicit", filter_subject="q.c", mem_storage=True)
    c.req("q.c", "wanted by a consumer that ends with its server")
    restart(c)
    c.info("Q")
