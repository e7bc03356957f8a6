"""Every field of a stream's and a consumer's configuration, and every `Nats-*` header, with values to draw.

Each has two lists: values that make sense at least somewhere, and values that make none. Times are either
refused or so long that they never run out in a history. test_versus.py checks that nothing that the engine
knows is missing."""

from .dsl import ms, sec

LONG = 600 * sec
LONGER = 3600 * sec
PAST = "2020-01-01T00:00:00Z"
FUTURE = "2035-01-01T00:00:00Z"
FLAG = [True, True, True, False], ["yes"]
METADATA = [{"k": "v"}, {"k": "w", "l": ""}], [{"_nats.mine": "x"}, {"": "x"}, {}]


def limit(*values):
    return list(values), [0, -1, -2]


# of a mirror or a source
ORIGIN = {
    "name": (["S"], ["NONE", "M", "", "a.b"]),
    "opt_start_seq": ([1, 3], [0]),
    "opt_start_time": ([PAST], ["soon"]),
    "filter_subject": (["s.a", "s.*"], ["x.y", "s..a", ">"]),
    "subject_transforms": (
        [
            [{"src": "s.a", "dest": "u.a"}],
            [{"src": "s.*", "dest": "u.{{wildcard(1)}}"}],
            [{"src": "s.a", "dest": ""}, {"src": "s.b", "dest": "u.b"}],
        ],
        [
            [{"src": "s.*", "dest": "u"}, {"src": "s.a", "dest": "v"}],
            [{"src": "s.a", "dest": "u.*"}],
            [{"src": "", "dest": "u.>"}],
            [{"src": "s..a", "dest": "u"}],
            [None],
            [],
        ],
    ),
    "external": (
        [{"api": "$JS.far.API"}],
        [
            {"api": ""},
            {"api": "$JS.API"},
            {"api": "$JS.far.API", "deliver": "s.a"},
            {"api": "a.*"},
            {"api": "$JS.far.API", "deliver": "d.*"},
        ],
    ),
    "consumer": (
        [{"name": "K", "deliver_subject": "k"}],
        [
            {"name": "K"},
            {"deliver_subject": "k"},
            {"name": "a.b", "deliver_subject": "k"},
            {"name": "K", "deliver_subject": "k.*"},
            {},
        ],
    ),
}

STREAM = {
    "name": ([], ["OTHER", "", "a.b"]),
    "description": (["d", "e"], ["d" * 4097]),
    "subjects": (
        [["s.*"], ["s.>"], ["s.a", "s.b"], ["t.*"]],
        [[], ["s.a", "s.a"], ["s.*", "s.a"], ["s..a"], ["$JS.API.x"], ["$SYS.x"], [""], ["s a"]],
    ),
    "retention": (["limits", "interest", "workqueue"], ["forever"]),
    "max_consumers": limit(1, 2),
    "max_msgs": limit(1, 3, 10),
    "max_bytes": ([1, 200, 1000], [0, -1, -2, 2**60]),
    "max_age": ([LONG, LONGER], [-1, ms]),
    "max_msgs_per_subject": limit(1, 2),
    "max_msg_size": ([5, 100], [0, -2, 2**31 - 1, 2**31]),
    "discard": (["new", "new", "old"], ["all"]),
    "storage": (["file", "memory"], ["tape"]),
    "num_replicas": ([1, 2, 3], [0, -1, 4, 6]),
    "no_ack": ([False], [True]),
    "duplicate_window": ([LONG, LONGER], [0, -1, ms]),
    "placement": (
        [{"cluster": "us-east"}],
        [{}, {"cluster": "mars"}, {"tags": ["ssd"]}, {"preferred": "us-east-1"}],
    ),
    # these two are drawn from ORIGIN, too
    "mirror": ([], [{}, {"name": "NONE"}]),
    "sources": ([], [[], [None], [{"name": "NONE"}], [{"name": "NONE"}, {"name": "NONE"}]]),
    "compression": (["s2", "none"], ["zip"]),
    "first_seq": ([1, 7], [0, -1]),
    "subject_transform": (
        [{"src": "s.a", "dest": "s.z"}, {"src": "s.*", "dest": "z.{{wildcard(1)}}"}, {"dest": "z.>"}],
        [
            {},
            {"src": "s.*", "dest": "z.*"},
            {"src": "x.y", "dest": "z"},
            {"src": "s..a", "dest": "z"},
            {"src": "s.a"},
        ],
    ),
    "republish": (
        [{"src": ">", "dest": "r.>"}, {"src": "s.a", "dest": "r.a", "headers_only": True}, {"dest": "r.>"}],
        # not without a destination (docs/simplified.md)
        [{"src": ">", "dest": ">"}, {"src": "x.y", "dest": "r.y"}, {"src": "s.*", "dest": "r.*"}],
    ),
    "allow_direct": FLAG,
    "mirror_direct": FLAG,
    "discard_new_per_subject": FLAG,
    "sealed": ([False], [True]),
    "deny_delete": FLAG,
    "deny_purge": FLAG,
    "allow_rollup_hdrs": FLAG,
    "consumer_limits": (
        [{"max_ack_pending": 2}, {"inactive_threshold": LONG}],
        [{"max_ack_pending": -1}, {"max_ack_pending": -5}, {"inactive_threshold": -1}],
    ),
    "allow_msg_ttl": FLAG,
    "subject_delete_marker_ttl": ([LONG], [-1, ms]),
    "allow_msg_counter": FLAG,
    "allow_atomic": FLAG,
    "allow_msg_schedules": FLAG,
    "persist_mode": (["async", "default"], ["never", ""]),
    "allow_batched": FLAG,
    "metadata": METADATA,
    "pedantic": FLAG,
}

CONSUMER = {
    "durable_name": ([], ["OTHER", "a.b"]),
    "name": ([""], ["OTHER", "a.b"]),
    "description": (["d", "e"], ["d" * 4097]),
    "deliver_policy": (
        ["all", "new", "last", "last_per_subject", "by_start_sequence", "by_start_time"],
        ["some"],
    ),
    "opt_start_seq": ([1], [0, -1]),
    "opt_start_time": ([PAST], ["soon"]),
    "ack_policy": (["explicit", "all", "none"], ["flow_control", "some"]),
    "ack_wait": ([LONG, LONGER], [-1]),
    "max_deliver": limit(1, 2, 5),
    "backoff": ([[LONG], [LONG, LONGER]], [[], [-1], [LONG] * 6]),
    "filter_subject": (["s.a", "s.b", "s.*"], ["x.y", ">", "s..a"]),
    "filter_subjects": ([["s.a", "s.b"], ["s.c"]], [["s.a", "s.*"], ["s.a", "s.a"], [""], ["s..a"]]),
    "replay_policy": (["instant", "original"], ["slow"]),
    "rate_limit_bps": ([10**9], [-1]),
    "sample_freq": (["100", "50%"], ["x", "-1", "200", " 5"]),
    "max_waiting": limit(1, 2),
    "max_ack_pending": limit(1, 2, 5),
    "flow_control": FLAG,
    "headers_only": FLAG,
    "max_batch": limit(1, 2),
    "max_expires": ([LONG, LONGER], [-1, 1000]),
    "max_bytes": limit(100, 1000),
    "deliver_subject": (["in.P"], ["s.a", "in.*", "in..P"]),
    "deliver_group": (["g"], ["a b"]),
    "idle_heartbeat": ([LONG], [-1, ms]),
    "inactive_threshold": ([LONG, LONGER], [-1]),
    "num_replicas": ([0, 1, 3], [-1, 2, 6]),
    "mem_storage": FLAG,
    "direct": FLAG,
    "sourcing": FLAG,
    "metadata": METADATA,
    "pause_until": ([PAST, FUTURE], ["soon", "0001-01-01T00:00:00Z"]),
    "priority_groups": ([["g"], ["g", "h"]], [[], [""], ["a b"], ["g" * 17]]),
    "priority_policy": (["overflow", "pinned_client", "prioritized"], ["none", "first"]),
    "priority_timeout": ([LONG], [-1]),
}

NUMBER = ["0", "1", "2", "3"], ["", "x", "-1", "1.5", "9" * 20]
TTL = ["1h", "300", "never"], ["", "0", "x", "-1s", "1ms", "NEVER"]
SUBJECT = ["s.a", "s.b"], ["", "s.*", "x.y", "s..a"]

# Those that only a server writes are sent as well: nothing keeps a client from it.
HEADERS = {
    "Nats-Msg-Id": (["p", "q", "r"], ["", ["p", "q"]]),
    "Nats-Expected-Stream": (["S"], ["T", "", "s"]),
    "Nats-Expected-Last-Sequence": NUMBER,
    "Nats-Expected-Last-Subject-Sequence": NUMBER,
    "Nats-Expected-Last-Subject-Sequence-Subject": SUBJECT,
    "Nats-Expected-Last-Msg-Id": (["p", "q"], [""]),
    "Nats-Rollup": (["sub", "all"], ["", "SUB", "some"]),
    "Nats-TTL": TTL,
    "Nats-Incr": (["+1", "-2", "5"], ["", "x", "1.5", "+0", "9" * 30]),
    "Nats-Counter-Sources": (['{"T":{"t.a":"1"}}'], ["", "x", "{}"]),
    "Nats-Batch-Id": (["b"], ["", "b" * 65]),
    "Nats-Batch-Sequence": NUMBER,
    "Nats-Batch-Commit": (["1", "eob"], ["", "0", "x"]),
    "Nats-Required-Api-Level": (["0", "1"], ["", "99", "x", "-1"]),
    "Nats-Schedule": (
        ["@at " + FUTURE, "@every 1h", "0 0 0 1 7 *", "@yearly"],
        ["", "x", "@every 1ms", "* * *", "@at x"],
    ),
    "Nats-Schedule-Target": SUBJECT,
    "Nats-Schedule-Source": SUBJECT,
    "Nats-Schedule-TTL": TTL,
    "Nats-Schedule-Time-Zone": (["UTC"], ["", "Mars/Olympus"]),
    "Nats-Schedule-Rollup": (["sub"], ["", "all", "x"]),
    "Nats-Schedule-Next": (["purge"], ["", FUTURE, "x"]),
    "Nats-Scheduler": SUBJECT,
    "Nats-Marker-Reason": (["MaxAge", "Purge", "Remove"], ["", "x"]),
    "Nats-Stream-Source": (["T 5 > > t.a"], ["", "x", "T x"]),
    "Nats-Stream-Identity": (["abcdefgh"], [""]),
    "Nats-Stream": (["T"], [""]),
    "Nats-Subject": SUBJECT,
    "Nats-Sequence": NUMBER,
    "Nats-Last-Sequence": NUMBER,
    "Nats-Time-Stamp": ([PAST], ["x"]),
    "Nats-Num-Pending": NUMBER,
    "Nats-UpTo-Sequence": NUMBER,
    "Nats-Msg-Size": NUMBER,
    "Nats-Last-Consumer": NUMBER,
    "Nats-Last-Stream": NUMBER,
    "Nats-Consumer-Stalled": (["x.y"], [""]),
    "Nats-Pending-Messages": NUMBER,
    "Nats-Pending-Bytes": NUMBER,
    "Nats-Pin-Id": (["pin"], [""]),
    "Nats-Wrong-Pin-Id": (["pin"], [""]),
    "Nats-Request-Info": (["{}"], ["", "x"]),
    "Nats-Response-Type": (["Stream"], [""]),
    "Nats-Trace-Dest": (["trace"], ["", "a.*"]),
    "Nats-Trace-Only": (["false"], ["true", "x"]),
    "Nats-Trace-Hop": NUMBER,
    "Nats-Trace-Origin-Account": (["A"], [""]),
}
