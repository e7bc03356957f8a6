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
