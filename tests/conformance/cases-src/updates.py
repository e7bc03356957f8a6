"""Where the checks of a stream's update differ from those of its creation."""

from goldenlib.dsl import case


@case("update-mirror-direct", "mirrors", "mirror")
def _(c):
    """Only a new stream needs a mirror for mirror_direct: a promoted mirror may keep the setting."""
    c.connect()
    c.stream("S", ["s.*"], allow_direct=True)
    c.req("s.a", "one")
    c.stream("M", mirror={"name": "S"})
    c.poll_api("STREAM.MSG.GET.M", {"seq": 1}, until={"json.message.seq": 1}, within=30000)
    c.update("M", mirror_direct=True)
    c.req("M", "two")
    c.api("DIRECT.GET.M", {"seq": 1})
    c.stream("M", mirror_direct=True)
    c.update("S", ["s.*"], mirror_direct=True)
    c.update("X", mirror_direct=True)
    c.stream("X", mirror_direct=True)
    c.stream("X", mirror_direct=True, max_age=-1)
    c.stream("X", ["x..y"], mirror_direct=True)
    c.stream("X", mirror_direct=True, num_replicas=2)
    c.stream("X", mirror_direct=True, sealed=True)


@case("update-order-of-checks", "streams", "stream")
def _(c):
    """An update is checked by itself, then for its name and its stream, and only then against the server."""
    too_much = 2**60
    c.connect()
    c.stream("S", ["s.*"])
    c.stream("T", ["t.*"])
    for name in ("X", "S"):
        c.update(name, num_replicas=2)
        c.update(name, num_replicas=6)
        c.update(name, num_replicas=2, max_age=-1)
        c.update(name, num_replicas=2, storage="memory")
        c.update(name, max_bytes=too_much)
        c.update(name, max_bytes=too_much, max_age=-1)
        c.update(name, max_bytes=too_much, num_replicas=2)
        c.update(name, max_bytes=too_much, retention="workqueue")
        c.update(name, ["t.*"], max_bytes=too_much)
        c.api("STREAM.UPDATE." + name, {"name": "T", "num_replicas": 2})
