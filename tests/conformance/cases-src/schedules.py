"""Message schedules and counters: which time zones, times and increments are accepted."""

from goldenlib.dsl import case


def schedule(c, pattern, zone=None):
    headers = {"Nats-Schedule": pattern, "Nats-Schedule-Target": "s.target"}
    if zone is not None:
        headers["Nats-Schedule-Time-Zone"] = zone
    c.req("s.schedule", "x", headers=headers)


@case("schedule-time-zones", "streams", "stream")
def _(c):
    """A schedule takes any zone of the IANA database, by its exact name. The real server reads them from the
    system (tzdata)."""
    c.connect()
    c.stream("S", ["s.*"], allow_msg_schedules=True)
    for zone in (
        "UTC",
        "Local",
        "Europe/Berlin",
        "Africa/Cairo",
        "Asia/Kathmandu",
        "Australia/Lord_Howe",
        "America/Argentina/Ushuaia",
        "Antarctica/Troll",
        "Etc/GMT+5",
        "europe/berlin",
        "EUROPE/BERLIN",
        "utc",
        "local",
        "Europe",
        "Berlin",
        "CEST",
        "+01:00",
        "Etc/Unknown",
        "CET-1CEST,M3.5.0,M10.5.0/3",
        "../Europe/Berlin",
        "Mars/Olympus",
    ):
        schedule(c, "0 0 0 29 2 *", zone)
    schedule(c, "@every 1h", "Asia/Kathmandu")


@case("schedule-times", "streams", "stream")
def _(c):
    """The time of a single scheduled message is RFC 3339, and nothing else of ISO 8601."""
    c.connect()
    c.stream("S", ["s.*"], allow_msg_schedules=True)
    for time in (
        "2200-01-01T00:00:00Z",
        "2200-01-01T00:00:00,5+05:45",
        "2200-01-01T00:00:00.1234567891Z",
        "2200-01-01T00:00:00+24:00",
        "2200-01-01T00:00:00+25:00",
        "2200-01-01T00:00:00+0100",
        "2200-01-01T00:00:00",
        "2200-01-01T00:00:00.Z",
        "2200-01-01T00:00:60Z",
        "2200-02-29T00:00:00Z",
        "2200-01-01t00:00:00z",
        "2200-01-01 00:00:00Z",
        "22000101T000000Z",
        "2200-01-01T00:00:00Z[UTC]",
    ):
        schedule(c, "@at " + time)


@case("counter-increments", "streams", "stream")
def _(c):
    """A counter adds integers of any size, written with at most one sign and decimal digits."""
    c.connect()
    c.stream("C", ["c"], allow_msg_counter=True)
    for increment in (
        "+18446744073709551615",
        "007",
        "-0",
        "-340282366920938463463374607431768211456",
        "1_000",
        "-+1",
        "+-1",
        "++1",
        "-",
        "0x10",
        "1.5",
    ):
        c.req("c", headers={"Nats-Incr": increment})
