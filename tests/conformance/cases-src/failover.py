"""Failing over to a mirror in another domain, and back: the requests that the page's buttons send."""

from goldenlib.dsl import HUB_EDGE, case

PATIENCE = 60000
ANY = {"$any": True}
# how far a copy has come, and whether the origin still counts its consumer, is chance
MOVING = {"json.state": ANY, "json.mirror": {"$optional": ANY}, "json.sources": {"$optional": ANY}}


def origin(name, domain, **more):
    return dict(name=name, external={"api": f"$JS.{domain}.API"}, **more)


def configure(c, conn, verb, name, **config):
    c.api(f"STREAM.{verb}.{name}", dict(name=name, **config), conn=conn, mask=MOVING, within=PATIENCE)


def await_message(c, conn, name, seq):
    c.poll_api(
        "STREAM.MSG.GET." + name, {"seq": seq}, until={"json.message.seq": seq}, conn=conn, within=PATIENCE
    )


def await_link(c, conn, domain):
    """Waits until the other side's API is known here, and with it what that side subscribed to before."""
    c.poll_api("STREAM.NAMES", until={"json.total": 1}, domain=domain, conn=conn, within=PATIENCE)


@case("domain-fail-over-and-back", "mirrors", "domain", topo=HUB_EDGE)
def _(c):
    """A mirror that lacks a message is promoted, and gives its sequence to another one. The old origin is
    fenced, and sourced from that sequence on. Then it is replaced by a mirror of the promoted stream, which
    is promoted in turn."""
    c.connect("h", "hub")
    c.connect("e", "edge")
    configure(c, "h", "CREATE", "ORDERS", subjects=["orders.>"])
    await_link(c, "e", "hub")
    configure(c, "e", "CREATE", "COPY", mirror=origin("ORDERS", "hub"))
    c.req("orders.new", "copied", conn="h")
    await_message(c, "e", "COPY", 1)

    c.note("Fail over.")
    c.fault("cut_link", frm="edge", to="hub")
    c.req("orders.new", "left behind", conn="h")
    configure(c, "e", "UPDATE", "COPY", subjects=["orders.>"])
    c.req("orders.new", "after the promotion", conn="e")

    c.note("Fence, and recover.")
    configure(c, "h", "UPDATE", "ORDERS", subjects=["fenced.orders.>"])
    c.fault("restore_link", frm="edge", to="hub")
    await_link(c, "e", "hub")
    configure(
        c, "e", "UPDATE", "COPY", subjects=["orders.>"], sources=[origin("ORDERS", "hub", opt_start_seq=2)]
    )
    await_message(c, "e", "COPY", 3)
    configure(c, "e", "UPDATE", "COPY", subjects=["orders.>"])

    c.note("Fail back.")
    c.api("STREAM.DELETE.ORDERS", conn="h")
    await_link(c, "h", "edge")
    configure(c, "h", "CREATE", "ORDERS", mirror=origin("COPY", "edge"))
    await_message(c, "h", "ORDERS", 3)
    configure(c, "e", "UPDATE", "COPY", subjects=["fenced.orders.>"])
    configure(c, "h", "UPDATE", "ORDERS", subjects=["orders.>"])
    c.req("orders.new", "home again", conn="h")
    for seq in (1, 2, 4):
        c.api("STREAM.MSG.GET.ORDERS", {"seq": seq}, conn="h")
    c.api("STREAM.MSG.GET.COPY", {"seq": 4}, conn="e")


BUCKET = {
    "max_msgs_per_subject": 5,
    "discard": "new",
    "deny_delete": True,
    "allow_rollup_hdrs": True,
    "allow_direct": True,
}


def get(c, bucket, key, conn):
    c.poll_api(
        f"DIRECT.GET.KV_{bucket}.$KV.{bucket}.{key}",
        until={"headers.Nats-Stream": "KV_" + bucket},
        conn=conn,
        within=PATIENCE,
    )


@case("domain-bucket-promotion", "mirrors", "domain", topo=HUB_EDGE)
def _(c):
    """A mirror that has the name of its bucket takes puts once it is promoted, and has the old keys and
    revisions. One with another name has the old keys under the old name, so a get does not find them, until
    it sources them from itself and renames them. That is no cycle if the source has a filter, and the stream
    has the transform."""
    c.connect("h", "hub")
    c.connect("e", "edge")
    configure(c, "h", "CREATE", "KV_config", subjects=["$KV.config.>"], **BUCKET)
    c.req("$KV.config.host", "db-1", conn="h")
    await_link(c, "e", "hub")
    for name in ("KV_config", "KV_copy"):
        configure(c, "e", "CREATE", name, mirror=origin("KV_config", "hub"), mirror_direct=True, **BUCKET)
        await_message(c, "e", name, 1)
    c.fault("cut_link", frm="edge", to="hub")
    c.req("$KV.config.host", "too early", conn="e")

    configure(c, "e", "UPDATE", "KV_copy", subjects=["$KV.copy.>"], **BUCKET)
    c.api("DIRECT.GET.KV_copy.$KV.copy.host", conn="e")
    rename = {"src": "$KV.config.>", "dest": "$KV.copy.>"}
    own = dict(name="KV_copy", subjects=["$KV.copy.>"], **BUCKET)
    c.api(
        "STREAM.UPDATE.KV_copy",
        dict(own, sources=[{"name": "KV_copy", "subject_transforms": [rename]}]),
        conn="e",
    )
    configure(
        c,
        "e",
        "UPDATE",
        **own,
        sources=[{"name": "KV_copy", "filter_subject": rename["src"]}],
        subject_transform=rename,
    )
    get(c, "copy", "host", "e")
    c.req("$KV.copy.host", "db-3", conn="e")
    get(c, "copy", "host", "e")

    configure(c, "e", "UPDATE", "KV_config", subjects=["$KV.config.>"], **BUCKET)
    get(c, "config", "host", "e")
    c.req("$KV.config.host", "db-2", headers={"Nats-Expected-Last-Subject-Sequence": "1"}, conn="e")
    get(c, "config", "host", "e")
