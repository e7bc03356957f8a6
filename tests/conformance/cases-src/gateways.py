"""Super-clusters: what crosses a gateway, one meta group for all clusters, and the loss of a region.

Interest and assignments reach other clusters in their own time, and a busy machine may cost the meta group
its leader. So whatever can be asked twice is polled, with limits that are reached only if a case fails.
"""

from goldenlib.dsl import HUB_TWO, case, regions

PATIENCE = 60000
ANY = {"$any": True}

TWO = regions(us=1, eu=1)
THREE = regions(us=1, eu=1, ap=1)


def connect(c, *clusters):
    """One connection to each cluster, named after it."""
    for cluster in clusters:
        c.connect(cluster, cluster)


def ask(c, conn, path, body=None, until=None, mask=None):
    """Asks the API until the reply is as `until` says; by default, until it is no error."""
    until = until or {"json.type": bool, "json.error": "__absent__"}
    c.poll_api(path, body, until=until, mask=mask, conn=conn, within=PATIENCE)


def create(c, conn, name, **config):
    # how far a copy has come is chance
    moving = {"json." + key: {"$optional": ANY} for key in ("mirror", "sources") if key in config}
    if moving:
        moving["json.state"] = ANY
    ask(
        c,
        conn,
        "STREAM.CREATE." + name,
        dict(name=name, **config),
        mask={"json.did_create": {"$optional": True}, **moving},
    )


def refused(c, conn, verb, name, code, **config):
    ask(c, conn, f"STREAM.{verb}.{name}", dict(name=name, **config), until={"json.error.err_code": code})


def holds(c, conn, name, messages):
    ask(c, conn, "STREAM.INFO." + name, until={"json.state.messages": messages})


def store(c, conn, subject, text):
    """Publishes to a stream on the server of the connection."""
    c.req(subject, text, conn=conn, within=PATIENCE)


def store_remotely(c, conn, subject, text):
    """Publishes to a stream in another cluster, whose interest may be on its way. The ID keeps it to one
    message."""
    c.poll(
        subject,
        text,
        headers={"Nats-Msg-Id": text},
        until={"json.duplicate": True},
        conn=conn,
        within=PATIENCE,
        mask={"json.duplicate": {"$optional": True}},
    )


def await_interest(c, of, at, mark):
    """Waits until cluster `at` knows the subscriptions of cluster `of`: it learns of them in order, so it
    does once it reaches a stream that was created after them."""
    create(c, of, mark, subjects=[mark.lower()])
    store_remotely(c, at, mark.lower(), "mark")


def read_from(c, conn, stream, answering):
    """Reads the first message of `stream` directly, until the stream `answering` is the one that answers."""
    c.poll_api(
        "DIRECT.GET." + stream,
        {"seq": 1},
        until={"headers.Nats-Stream": answering},
        conn=conn,
        within=PATIENCE,
    )


def origin_and_mirror(c):
    """ORDERS in us with one message, and its mirror COPY in eu, which answers direct gets for it."""
    create(c, "us", "ORDERS", subjects=["orders.*"], allow_direct=True)
    store(c, "us", "orders.1", "one")
    create(c, "eu", "COPY", mirror={"name": "ORDERS"}, allow_direct=True, mirror_direct=True)
    read_from(c, "eu", "ORDERS", "COPY")


def kill(c, cluster):
    servers = next(one["servers"] for one in c.topo["clusters"] if one["name"] == cluster)
    c.close(cluster)
    for number in range(servers):
        c.fault("kill_server", server=f"{cluster}-{number}")


def stays_leaderless(c, conn):
    """Waits for 10008, and then for longer than an election takes: an election that succeeds begins with
    10008, too."""
    ask(c, conn, "STREAM.NAMES", until={"json.error.err_code": 10008})
    c.sleep(10000)


@case("gateway-interest-only", "gateways", "gateways", topo=TWO)
def _(c):
    """A message crosses a gateway only while the other cluster has a subscription for it."""

    def stays_at_home():
        c.req("news.a", "anyone?", conn="us", within=PATIENCE)
        c.note("no egress and no hops")
        c.pub("news.a", "traced", headers={"Nats-Trace-Dest": "trace"}, conn="us")
        c.expect("trace", within=PATIENCE)

    connect(c, "us", "eu")
    c.sub("trace", "trace", conn="us")
    stays_at_home()
    c.sub("news", "news.*", conn="eu")
    await_interest(c, "eu", "us", "SUBSCRIBED")
    c.pub("news.a", "wanted", conn="us")
    c.expect("news", within=PATIENCE)
    c.req("sport.a", "not wanted", conn="us", within=PATIENCE)
    c.unsub("news")
    await_interest(c, "eu", "us", "UNSUBSCRIBED")
    stays_at_home()


@case("gateway-queue-prefers-own-cluster", "gateways", "gateways", topo=TWO)
def _(c):
    """A queue group is served in the cluster of the publisher, and in another only if it has no member there.
    A plain subscription in the other cluster gets everything."""
    connect(c, "us", "eu")
    c.sub("us-worker", "jobs", queue="workers", conn="us")
    c.sub("eu-worker", "jobs", queue="workers", conn="eu")
    c.sub("eu-audit", "jobs", conn="eu")
    await_interest(c, "eu", "us", "EU")
    await_interest(c, "us", "eu", "US")
    for cluster in ("us", "eu"):
        c.pub("jobs", cluster + " ${i}", times=8, conn=cluster)
        c.expect(cluster + "-worker", 8, within=PATIENCE)
        c.expect("eu-audit", 8, within=PATIENCE)
    c.none(["us-worker", "eu-worker"], 100)
    c.unsub("us-worker")
    c.pub("jobs", "left over ${i}", times=2, conn="us")
    c.expect("eu-worker", 2, within=PATIENCE)


@case("gateway-one-meta-group", "gateways", "gateways", topo=TWO)
def _(c):
    """All clusters share one JetStream: a stream is listed, written, consumed and deleted from another
    cluster, without a domain."""
    connect(c, "us", "eu")
    create(c, "us", "A", subjects=["a"])
    create(c, "eu", "B", subjects=["b"])
    for conn in ("us", "eu"):
        ask(c, conn, "STREAM.NAMES", until={"json.total": 2})
    store_remotely(c, "eu", "a", "one")
    holds(c, "eu", "A", 1)
    c.note("the consumer lives with its stream")
    ask(
        c,
        "eu",
        "CONSUMER.CREATE.A.C",
        {"stream_name": "A", "config": {"durable_name": "C", "ack_policy": "explicit"}},
    )
    await_interest(c, "us", "eu", "MARK")
    c.api("CONSUMER.MSG.NEXT.A.C", {"batch": 1}, conn="eu", within=PATIENCE)
    c.api("STREAM.DELETE.A", conn="eu", within=PATIENCE)
    ask(c, "us", "STREAM.NAMES", until={"json.streams": ["B", "MARK"]})


@case("gateway-names-and-subjects-unique", "gateways", "gateways", topo=TWO)
def _(c):
    """The name (10058) and the subjects (10065) of a stream are taken in all clusters. The same
    configuration, sent from another cluster, finds the stream where it is."""
    connect(c, "us", "eu")
    create(c, "us", "ORDERS", subjects=["orders.*"])
    refused(c, "eu", "CREATE", "ORDERS", 10058, subjects=["eu.orders.*"])
    refused(c, "eu", "CREATE", "ORDERS", 10058, subjects=["orders.*"], placement={"cluster": "eu"})
    refused(c, "eu", "CREATE", "OTHER", 10065, subjects=["orders.eu"])
    create(c, "eu", "ORDERS", subjects=["orders.*"])
    create(c, "eu", "OTHER", subjects=["other"])
    refused(c, "eu", "UPDATE", "OTHER", 10065, subjects=["other", "orders.eu"])


@case("gateway-placement-by-cluster", "gateways", "gateways", topo=regions(us=1, eu=2))
def _(c):
    """A stream goes to the cluster that its placement names, else to that of the client, else to one with
    enough servers. Its replicas never span clusters."""
    connect(c, "us", "eu")
    create(c, "us", "HOME-US")
    create(c, "eu", "HOME-EU")
    create(c, "us", "AWAY", placement={"cluster": "eu"})
    ask(
        c,
        "us",
        "STREAM.CREATE.PAIR",
        {"name": "PAIR", "num_replicas": 2},
        mask={"json.did_create": {"$optional": True}, "json.cluster": {"$partial": {"name": "eu"}}},
    )
    refused(c, "us", "CREATE", "NO", 10005, num_replicas=2, placement={"cluster": "us"})
    refused(c, "us", "CREATE", "NO", 10005, placement={"cluster": "mars"})
    refused(c, "us", "CREATE", "NO", 10005, num_replicas=3)


@case("gateway-placement-by-tags", "gateways", "gateways", topo=regions(us=1, eu=2))
def _(c):
    """A stream goes to a server that has all the tags of its placement, in whichever cluster and letter
    case."""
    connect(c, "us")
    create(c, "us", "REGION", placement={"tags": ["region:eu"]})
    create(c, "us", "CAPITALS", placement={"tags": ["REGION:EU"]})
    for name, server in (("FIRST", "eu-0"), ("SECOND", "eu-1")):
        create(c, "us", name, placement={"tags": ["region:eu", "server:" + server]})
        ask(c, "us", "STREAM.INFO." + name, mask={"json.cluster.leader": server})
    refused(c, "us", "CREATE", "NO", 10005, placement={"tags": ["ssd"]})
    refused(c, "us", "CREATE", "NO", 10005, placement={"cluster": "us", "tags": ["region:eu"]})


@case("gateway-move-stream", "gateways", "gateways", topo=TWO)
def _(c):
    """An update of the placement moves a stream to another cluster, with its messages, its consumer and what
    that has had acknowledged."""

    def arrived(cluster):
        return cluster.get("leader") == "eu-0" and not {"replicas", "desired"} & set(cluster)

    connect(c, "us", "eu")
    create(c, "us", "S", subjects=["s.*"], placement={"cluster": "us"})
    ask(
        c,
        "us",
        "CONSUMER.CREATE.S.C",
        {"stream_name": "S", "config": {"durable_name": "C", "ack_policy": "explicit"}},
    )
    store(c, "us", "s.1", "one")
    store(c, "us", "s.2", "two")
    ask(c, "us", "CONSUMER.INFO.S.C", until={"json.num_pending": 2})
    c.api("CONSUMER.MSG.NEXT.S.C", {"batch": 1}, conn="us", within=PATIENCE, capture={"reply": "first"})
    c.req("${first}", "+ACK", conn="us", within=PATIENCE)
    c.api(
        "STREAM.UPDATE.S",
        {"name": "S", "subjects": ["s.*"], "placement": {"cluster": "eu"}},
        conn="us",
        within=PATIENCE,
        mask={"json.cluster": ANY, "json.state": ANY},
    )
    ask(c, "eu", "STREAM.INFO.S", until={"json.cluster": arrived}, mask={"json.cluster.leader": "eu-0"})
    ask(c, "eu", "CONSUMER.INFO.S.C", until={"json.cluster": arrived}, mask={"json.cluster.leader": "eu-0"})
    c.api("CONSUMER.MSG.NEXT.S.C", {"batch": 1}, conn="eu", within=PATIENCE)
    store_remotely(c, "us", "s.3", "three")


def regional_orders(c, clusters):
    """A stream with one message in each cluster, and ALL in the first, which names them as sources without a
    domain."""
    connect(c, *clusters)
    names = ["ORDERS-" + cluster.upper() for cluster in clusters]
    for cluster, name in zip(clusters, names, strict=True):
        create(c, cluster, name, subjects=["orders." + cluster])
        store(c, cluster, "orders." + cluster, "from " + cluster)
    create(c, clusters[0], "ALL", sources=[{"name": name} for name in names])


@case("gateway-copies-by-name", "gateways", "gateways", topo=THREE)
def _(c):
    """Sources and mirrors find streams in other clusters by their names alone."""
    regional_orders(c, ["us", "eu", "ap"])
    create(c, "ap", "COPY", mirror={"name": "ORDERS-EU"})
    holds(c, "us", "ALL", 3)
    holds(c, "ap", "COPY", 1)
    store(c, "eu", "orders.eu", "later")
    holds(c, "us", "ALL", 4)
    holds(c, "ap", "COPY", 2)
    ask(c, "us", "STREAM.MSG.GET.ALL", {"seq": 4})


@case("leaf-copies-by-name", "gateways", "gateways", topo=HUB_TWO)
def _(c):
    """Over leaf links, a name alone means a stream of the own domain: the other two sources and a mirror
    report 10059."""

    def not_found(sources):
        return sum(source.get("error", {}).get("err_code") == 10059 for source in sources) == 2

    regional_orders(c, ["hub", "east", "west"])
    create(c, "west", "COPY", mirror={"name": "ORDERS-EAST"})
    ask(c, "hub", "STREAM.INFO.ALL", until={"json.state.messages": 1, "json.sources": not_found})
    ask(c, "west", "STREAM.INFO.COPY", until={"json.mirror.error.err_code": 10059})


@case("gateway-direct-get-nearest", "gateways", "gateways", topo=TWO)
def _(c):
    """A direct get is answered in the cluster of the client, by the origin or by its mirror, and each client
    finds its own cluster first among the alternates. STREAM.MSG.GET goes to the origin."""
    connect(c, "us", "eu")
    origin_and_mirror(c)
    await_interest(c, "eu", "us", "MARK")
    for conn in ("eu", "us"):
        for _ in range(5):
            c.api("DIRECT.GET.ORDERS", {"seq": 1}, conn=conn, within=PATIENCE)
        ask(
            c,
            conn,
            "STREAM.INFO.ORDERS",
            until={"json.alternates.0.cluster": conn},
            mask={"json.state.consumer_count": {"$int": [0, 1]}},
        )


@case("gateway-lose-one-of-two", "gateways", "gateways", topo=TWO)
def _(c):
    """Two equal regions lose their meta leader with either of them. The survivor's streams take messages and
    its mirror answers direct gets, but the API says 10008, so the mirror cannot be promoted."""
    connect(c, "us", "eu")
    origin_and_mirror(c)
    create(c, "eu", "LOCAL", subjects=["local"])
    kill(c, "us")
    stays_leaderless(c, "eu")
    refused(c, "eu", "UPDATE", "COPY", 10008, subjects=["orders.*"], allow_direct=True)
    store(c, "eu", "local", "still taken")
    read_from(c, "eu", "ORDERS", "COPY")
    c.poll("orders.2", "nobody", until={"status": 503}, conn="eu", within=PATIENCE)


@case("gateway-lose-one-of-three", "gateways", "gateways", topo=THREE)
def _(c):
    """Two of three regions keep a meta leader. A mirror cannot be promoted while its dead origin owns the
    subjects (10065). An update that takes them away gets no reply but takes effect, and the origin obeys it
    when it returns."""
    promoted = {"subjects": ["orders.*"], "allow_direct": True}
    connect(c, "us", "eu")
    origin_and_mirror(c)
    kill(c, "us")
    refused(c, "eu", "UPDATE", "COPY", 10065, **promoted)
    c.api(
        "STREAM.UPDATE.ORDERS",
        {"name": "ORDERS", "subjects": ["fenced"], "allow_direct": True},
        conn="eu",
        no_reply=True,
        within=2000,
    )
    ask(c, "eu", "STREAM.UPDATE.COPY", dict(name="COPY", **promoted))
    store(c, "eu", "orders.2", "two")
    c.fault("start_server", server="us-0")
    connect(c, "us")
    ask(
        c,
        "us",
        "STREAM.INFO.ORDERS",
        until={"json.config.subjects": ["fenced"]},
        mask={"json.state.consumer_count": {"$int": [0, 1]}},
    )
    store_remotely(c, "us", "orders.3", "three")


def lose_us(c):
    connect(c, "us", "ap")
    create(c, "ap", "OLD", subjects=["old"])
    kill(c, "us")


@case("gateway-servers-vote-3-1-1", "gateways", "gateways", topo=regions(us=3, eu=1, ap=1))
def _(c):
    """Servers vote, not regions: two regions of three live, but only two servers of five. No stream can be
    created (10008); one that exists takes messages."""
    lose_us(c)
    stays_leaderless(c, "ap")
    refused(c, "ap", "CREATE", "NEW", 10008, subjects=["new"])
    store(c, "ap", "old", "still taken")


@case("gateway-servers-vote-3-3-1", "gateways", "gateways", topo=regions(us=3, eu=3, ap=1))
def _(c):
    """Servers vote, not regions: four servers of seven live, so streams can be created and take messages."""
    lose_us(c)
    create(c, "ap", "NEW", subjects=["new"])
    store(c, "ap", "new", "taken")
    store(c, "ap", "old", "still taken")


@case("gateway-trace", "gateways", "gateways", topo=TWO)
def _(c):
    """A traced message that crosses a gateway: each server tells its part."""
    connect(c, "us", "eu")
    c.sub("trace", "trace", conn="us")
    c.sub("news", "news.*", conn="eu")
    await_interest(c, "eu", "us", "EU")
    await_interest(c, "us", "eu", "US")
    c.pub("news.a", "traced", headers={"Nats-Trace-Dest": "trace"}, conn="us")
    c.expect("trace", 2, order="any", within=PATIENCE)
    c.expect("news", within=PATIENCE)


@case("gateway-placement-changes", "gateways", "gateways", topo=regions(us=1, eu=2))
def _(c):
    """A tag with ! excludes servers. More replicas are looked for in the stream's own cluster and by its
    tags, and a stream cannot move and get more replicas at once (10123)."""
    connect(c, "us")
    create(c, "us", "AWAY", placement={"tags": ["!region:us", "!server:eu-0"]})
    refused(c, "us", "CREATE", "NO", 10005, placement={"cluster": "us", "tags": ["!region:us"]})
    refused(
        c, "us", "UPDATE", "AWAY", 10005, num_replicas=2, placement={"tags": ["!region:us", "!server:eu-0"]}
    )
    create(c, "us", "HOME")
    refused(c, "us", "UPDATE", "HOME", 10005, num_replicas=2)
    refused(c, "us", "UPDATE", "HOME", 10123, num_replicas=2, placement={"cluster": "eu"})
    refused(c, "us", "UPDATE", "HOME", 10005, placement={"cluster": "mars"})


WITH_LEAF = {
    "clusters": [
        {"name": name, "servers": 1, "domain": domain}
        for name, domain in (("us", "hub"), ("eu", "hub"), ("edge", "edge"))
    ],
    "links": TWO["links"] + [{"kind": "leafnode", "from": "edge", "to": "us"}],
}


@case("gateway-with-leaf", "gateways", "gateways", topo=WITH_LEAF)
def _(c):
    """A leaf of one cluster publishes to a stream in the other and mirrors it, and is mirrored there in
    turn."""

    def created(conn, **config):
        # a cluster of the engine names its domain here: see docs/simplified.md
        masks = {"json." + key: {"$optional": ANY} for key in ("domain", "mirror", "did_create")}
        ask(c, conn, "STREAM.CREATE." + config["name"], config, mask={"json.state": ANY, **masks})

    connect(c, "eu", "edge")
    created("eu", name="S", subjects=["s"])
    store_remotely(c, "edge", "s", "one")
    created("edge", name="DOWN", mirror={"name": "S", "external": {"api": "$JS.hub.API"}})
    created("eu", name="UP", mirror={"name": "DOWN", "external": {"api": "$JS.edge.API"}})
    holds(c, "eu", "UP", 1)
