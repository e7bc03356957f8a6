"""Schedules and times to live that end before the deadline that a stream is waiting for."""

from goldenlib.dsl import CLUSTER3, case, sec


def schedule(c, subject, pattern, target, more=None):
    c.req(subject, "x", headers={"Nats-Schedule": pattern, "Nats-Schedule-Target": target, **(more or {})})


def await_last_seq(c, stream, seq):
    c.poll_api(f"STREAM.INFO.{stream}", until={"json.state.last_seq": seq}, within=5000)


# A time in the past is due at once, and unlike one in the near future it is the same in every run.
AT_ONCE = "@at 2020-01-01T00:00:00Z"


def earlier_schedule(c, replicas):
    c.connect()
    c.stream("S", ["s.*"], allow_msg_schedules=True, num_replicas=replicas)
    schedule(c, "s.late", "@every 1h", "s.second")
    schedule(c, "s.early", AT_ONCE, "s.first")
    await_last_seq(c, "S", 3)
    c.api("STREAM.MSG.GET.S", {"seq": 3})


@case("schedule-before-another", "streams", "stream")
def _(c):
    """A schedule does not wait for a later one that was stored before it."""
    earlier_schedule(c, 1)


@case("cluster-schedule-before-another", "cluster", "cluster", topo=CLUSTER3)
def _(c):
    """In a replicated stream, a schedule does not wait for a later one that was stored before it."""
    earlier_schedule(c, 3)


@case("schedule-before-max-age", "streams", "stream")
def _(c):
    """A schedule does not wait until an older message expires."""
    c.connect()
    c.stream("S", ["s.*"], allow_msg_schedules=True, max_age=3600 * sec)
    c.req("s.plain", "x")
    schedule(c, "s.early", AT_ONCE, "s.first")
    await_last_seq(c, "S", 3)
    c.api("STREAM.MSG.GET.S", {"seq": 3})


@case("max-age-before-schedule", "streams", "stream")
def _(c):
    """A message expires by its age while the stream waits for a later schedule that never expires."""
    c.connect()
    c.stream("S", ["s.*"], allow_msg_schedules=True, allow_msg_ttl=True, max_age=sec)
    schedule(c, "s.late", "@every 1h", "s.second", {"Nats-TTL": "never"})
    c.req("s.plain", "x")
    c.poll_api("STREAM.INFO.S", until={"json.state.messages": 1}, within=5000)


@case("mirror-allows-ttl-later", "mirrors", "mirror")
def _(c):
    """A mirror ignores the TTLs of its copies until it allows TTLs. Then they count from the time at which
    the messages were stored, in files and in memory."""
    c.connect()
    c.stream("S", ["s.*"], allow_msg_ttl=True)
    mirrors = {"F": "file", "M": "memory"}
    for name, storage in mirrors.items():
        c.stream(name, mirror={"name": "S"}, storage=storage)
    c.req("s.plain", "x")
    c.req("s.long", "x", headers={"Nats-TTL": "1h"})
    for name in mirrors:
        await_last_seq(c, name, 2)
    c.req("s.short", "x", headers={"Nats-TTL": "1s"})
    c.sleep(1500)
    for name, storage in mirrors.items():
        c.api(f"STREAM.MSG.GET.{name}", {"seq": 3})
        c.note("The answer may come before or after the message has gone.")
        c.api(
            f"STREAM.UPDATE.{name}",
            {"name": name, "mirror": {"name": "S"}, "storage": storage, "allow_msg_ttl": True},
            mask={"json.state": {"$any": True}, "json.mirror": {"$any": True}},
        )
        c.poll_api(f"STREAM.INFO.{name}", until={"json.state.messages": 2}, within=5000)


@case("schedule-without-interest", "streams", "stream")
def _(c):
    """A repeating schedule stops when its message is not stored because no consumer wants it. It goes on
    when it is published again."""
    c.connect()
    c.stream("S", ["s.*"], allow_msg_schedules=True, retention="interest")
    c.consumer("S", "C", ack_policy="explicit", filter_subject="s.timer")
    schedule(c, "s.timer", "@every 1s", "s.target")
    await_last_seq(c, "S", 2)
    c.sleep(1500)
    c.api("STREAM.INFO.S")
    schedule(c, "s.timer", "@every 1s", "s.target")
    await_last_seq(c, "S", 4)
