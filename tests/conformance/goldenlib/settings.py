"""Random histories that draw from every configuration field and header (fields.py), whether they fit or
not."""

from .dsl import CLUSTER3, SINGLE
from .fields import CONSUMER, HEADERS, LONG, ORIGIN, PAST, STREAM
from .moves import MOVING, SUBJECTS, Moves, call

# What a field or a header needs beside it to be accepted. Mostly it gets that.
STREAM_NEEDS = {"discard_new_per_subject": {"discard": "new", "max_msgs_per_subject": 2}}
CONSUMER_NEEDS = {
    "opt_start_seq": {"deliver_policy": "by_start_sequence"},
    "opt_start_time": {"deliver_policy": "by_start_time"},
    "flow_control": {"idle_heartbeat": LONG},
    "priority_groups": {"priority_policy": "overflow"},
    "priority_policy": {"priority_groups": ["g"]},
    "priority_timeout": {"priority_policy": "pinned_client", "priority_groups": ["g"]},
}
SCHEDULE = {"Nats-Schedule": "@yearly", "Nats-Schedule-Target": "s.z"}
HEADER_NEEDS = {
    **{name: SCHEDULE for name in HEADERS if name.startswith("Nats-Schedule")},
    **{
        name: {"Nats-Batch-Id": "b", "Nats-Batch-Sequence": "1", "Nats-Batch-Commit": "1"}
        for name in HEADERS
        if name.startswith("Nats-Batch")
    },
    "Nats-Schedule-Next": {"Nats-Scheduler": "s.a"},
    "Nats-Scheduler": {"Nats-Schedule-Next": "purge"},
    "Nats-Expected-Last-Subject-Sequence-Subject": {"Nats-Expected-Last-Subject-Sequence": "0"},
}
# The headers that a field of the stream gives a meaning.
UNLOCKS = {
    "allow_msg_counter": "Nats-Incr",
    "allow_msg_schedules": "Nats-Schedule",
    "allow_atomic": "Nats-Batch",
    "allow_msg_ttl": "Nats-TTL",
    "allow_rollup_hdrs": "Nats-Rollup",
}
# With these, what a consumer delivers or how long it lives is a matter of time. Only X gets them, which is
# deleted at once.
TIMED = ("replay_policy", "direct", "sourcing")


class Settings(Moves):
    """S takes the messages. M may copy it, T is any other stream, and X is never there."""

    def __init__(self, seed):
        super().__init__("settings", seed)
        self.three = self.chance(0.2)
        self.topo = CLUSTER3 if self.three else SINGLE
        # Copies take their time, so only some histories have them.
        self.copying = self.chance(0.3)
        self.asked = {}  # every field that S was ever to have
        self.filtered = set()  # the consumers that were ever to have a filter
        self.moves = [
            [
                call("connect"),
                *(call("sub", "in." + name, "in." + name) for name in ("C", "D", "P", "get")),
                call("sub", "in.r", "r.>"),
            ]
        ]
        feature = self.r.choice([{}] + [{name: True} for name in UNLOCKS])
        self.asked.update(feature)
        for count in (5, 2, 0):  # until one is accepted
            config = {"name": "S", "subjects": ["s.*"], **feature, **self.stream_fields("S", count, odd=0.05)}
            self.moves.append([call("api", "STREAM.CREATE.S", config), self.let_settle(500)])
        moves = [
            (self.publish, 25),
            (self.create, 8),
            (self.update, 8),
            (self.consumer, 12),
            (self.update_consumer, 6),
            (self.pull, 8),
            (self.ack, 5),
            (self.read, 10),
            (self.remove, 3),
            (self.request, 2),
            (self.update_missing, 8),
        ]
        for _ in range(50):
            self.moves.append(self.pick(moves + [(self.copy, 5 * self.copying)]))
        self.moves += [[self.let_settle(), call("info", name, {"subjects_filter": ">"})] for name in "SM"]

    def draw(self, table, count, odd, needs=None, without=()):
        """So many fields of a table; `odd` is the probability of a value that makes no sense."""
        out = {}
        for name in self.r.sample([name for name in table if name not in without], count):
            values = table[name][self.chance(odd)]
            if values:
                out[name] = self.r.choice(values)
                if self.chance(0.8):
                    out = {**(needs or {}).get(name, {}), **out}
        return out

    def let_settle(self, cluster_ms=100):
        """Lets other servers hear of a change, and copies take and acknowledge what is new."""
        return call("sleep", 2200 if self.copying else cluster_ms * self.three)

    # -- streams ---------------------------------------------------------------
    def stream_fields(self, name, count, odd=0.25):
        # Whether S can be copied must not depend on when it is created or updated.
        fields = self.draw(
            STREAM, count, odd, STREAM_NEEDS, without=("mirror", "sources") if name == "S" else ()
        )
        if self.three and "allow_msg_counter" in {**self.asked, **fields}:
            fields.pop(
                "subject_delete_marker_ttl", None
            )  # only a real cluster refuses that (docs/simplified.md)
        if name == "S":
            self.asked.update(fields)
        return fields

    def create(self):
        config = {"name": "T", "subjects": ["t.*"], **self.stream_fields("T", self.r.randint(1, 6))}
        if self.chance(0.4):
            origin = {"name": "NONE", **self.draw(ORIGIN, self.r.randint(1, 3), 0.4, without=("name",))}
            config.update(self.r.choice(({"mirror": origin, "subjects": []}, {"sources": [origin]})))
        return [
            call("api", "STREAM.CREATE.T", config, mask=MOVING),
            call("sleep", 300 * self.three),
            self.change("T", self.stream_fields("T", 2), mask=MOVING),
            call("api", "STREAM.DELETE.T"),
        ]

    def copy(self):
        origin = {
            "name": "S",
            **self.draw(ORIGIN, self.r.randint(0, 2), 0.15, without=("external", "consumer")),
        }
        config = {
            "name": "M",
            **self.stream_fields("M", self.r.randint(0, 3), 0.1),
            **self.some({name: True for name in UNLOCKS if name in self.asked}, 0.5),
            **self.r.choice(({"mirror": origin}, {"sources": [origin]})),
        }
        return [call("api", "STREAM.CREATE.M", config, mask=MOVING), self.let_settle()]

    def update_missing(self):
        return [self.change("X", self.stream_fields("X", self.r.randint(1, 8), 0.1))]

    def update(self):
        name = self.r.choice("SSS" + "MM" * self.copying)
        fields = self.stream_fields(name, self.r.randint(1, 2))
        if self.chance(0.2):
            fields[self.r.choice(sorted(self.asked) + ["mirror", "sources"])] = None
        fields.pop("first_seq", None)  # deletes everything at the next restart (docs/simplified.md)
        if name == "S" and fields.get("retention") in ("limits", "interest", None):
            fields.pop("retention", None)  # consumers without acks go by the old one (docs/simplified.md)
        moving = MOVING if self.three or name == "M" else None
        out = [self.let_settle(), self.change(name, fields, mask=moving), self.let_settle()]
        if self.three and {"num_replicas", "placement"} & set(fields):
            out += [call("sleep", 1500), *(call("look", asset) for asset in ("S", "S.C", "S.D", "S.P"))]
        return out

    def headers(self):
        # a stream with replicas can stop answering (docs/simplified.md)
        without = ("Nats-Expected-Last-Msg-Id",) * self.three
        if {"max_msg_size", "max_bytes"} & set(
            self.asked
        ):  # here it counts towards them (docs/simplified.md)
            without += ("Nats-Request-Info",)
        meant = {
            name: values
            for name, values in HEADERS.items()
            if any(field in self.asked and name.startswith(prefix) for field, prefix in UNLOCKS.items())
        }
        return {
            **self.draw(meant, min(len(meant), self.r.randint(0, 2)), 0.2, HEADER_NEEDS),
            **self.draw(HEADERS, self.r.choice((0, 1, 1, 2, 3)), 0.3, HEADER_NEEDS, without),
        } or None

    def publish(self):
        payload = (
            ""
            if "allow_msg_counter" in self.asked and self.chance(0.8)
            else self.r.choice(("", "x", "x" * 50))
        )
        return [call("req", self.r.choice(SUBJECTS), payload, headers=self.headers(), within=1500)]

    def read(self):
        name = self.r.choice("SM" if self.copying else "S")
        body = self.r.choice(({"seq": self.r.randint(1, 8)}, {"last_by_subj": self.r.choice(SUBJECTS)}))
        reads = [
            [call("info", name, {"subjects_filter": ">"})],
            [call("api", "STREAM.MSG.GET." + name, body)],
            [call("cinfo", "S", self.r.choice("CDP"))],
            [self.take("r")],
        ]
        if not self.copying:  # whether a mirror or its origin answers is chance
            reads.append([call("pub", "$JS.API.DIRECT.GET.S", body, reply="in.get"), self.take("get")])
        return [self.let_settle(), *self.r.choice(reads)]

    def remove(self):
        return [
            self.let_settle(),
            self.r.choice(
                (
                    call("api", "STREAM.MSG.DELETE.S", {"seq": self.r.randint(1, 8)}),
                    call("api", "STREAM.PURGE.S"),
                    call("api", "STREAM.PURGE.S", {"filter": "s.a"}),
                    call("api", "CONSUMER.DELETE.S." + self.r.choice("CDP")),
                )
            ),
            call("sleep", 100),
        ]

    def request(self):
        """Headers on a request to the API."""
        # a cluster looks for the consumer before it reads the API level (docs/simplified.md)
        path = self.r.choice(
            ("STREAM.INFO.S", "STREAM.NAMES", "STREAM.DELETE.X") + ("CONSUMER.INFO.S.C",) * (not self.three)
        )
        headers = self.draw(HEADERS, 2, 0.3, without=("Nats-Trace-Only",))
        headers.update(
            self.some({"Nats-Required-Api-Level": sum(HEADERS["Nats-Required-Api-Level"], [])}, 0.5)
        )
        return [self.let_settle(), call("settle"), call("api", path, headers=headers)]

    # -- consumers ---------------------------------------------------------------
    def consumer_fields(self, name, count):
        without = () if name == "X" else TIMED + ("deliver_subject",)
        fields = self.draw(CONSUMER, count, 0.25 if name == "X" else 0.1, CONSUMER_NEEDS, without)
        if fields.get("deliver_policy") == "by_start_time" and self.chance(0.8):
            fields.setdefault("opt_start_time", PAST)
        if name != "X" and fields.get("priority_policy") == "pinned_client":
            fields["priority_policy"] = "prioritized"  # the ID of a pin is chance
        if self.three or fields.get("direct"):  # these are answered as servers expect it (docs/simplified.md)
            fields.pop("sourcing", None)
        if any(key.startswith("filter") for key in fields):
            self.filtered.add(name)
        return fields

    def consumer(self):
        name = self.r.choice("CDPXXX")
        config = {"durable_name": name, "ack_policy": "explicit", "ack_wait": LONG}
        if name == "X":
            config = self.r.choice((config, {"durable_name": name}, {"name": name}))
        if name == "P" or name == "X" and self.chance(0.4):
            config["deliver_subject"] = "in.P" if name == "P" else "nobody"
        config.update(self.consumer_fields(name, self.r.randint(1, 5 if name == "X" else 3)))
        if name in self.filtered - {"X"} and "filter_subjects" not in config:
            config.setdefault("filter_subject", "s.*")  # without, it gets nothing (docs/simplified.md)
        if name == "X" and config.get("deliver_subject") == "in.P":
            config["deliver_subject"] = "nobody"
        body = {
            "stream_name": "S",
            "config": config,
            **self.some({"action": ["create", "update"], "pedantic": True, "stream_name": ["T", ""]}, 0.07),
        }
        path = self.r.choice(("CREATE",) * 4 + ("DURABLE.CREATE",))
        # one that pushes may have begun when the answer is made
        mask = (
            {
                "json." + key: {"$optional": {"$any": True}}
                for key in ("delivered", "ack_floor", "num_ack_pending", "num_pending", "push_bound")
            }
            if name == "P"
            else None
        )
        out = [
            self.let_settle(),
            call("settle"),
            call("api", f"CONSUMER.{path}.S.{name}", body, mask=mask),
            call("sleep", 100 * self.three),
        ]
        if name == "X":
            out += [self.change("S.X", self.consumer_fields("X", 1))] * self.chance(0.5)
            out.append(call("api", "CONSUMER.DELETE.S.X"))
        return out

    def update_consumer(self):
        name = self.r.choice("CD")
        fields = self.consumer_fields(name, self.r.randint(1, 2))
        return [
            call("settle"),
            self.change("S." + name, fields, mask=MOVING if self.three else None),
            call("sleep", (1500 if "num_replicas" in fields else 100) * self.three),
        ]

    def pull(self):
        name = self.r.choice("CDP")
        if name == "P":
            return [call("settle"), self.take("P")]
        request = {
            "batch": self.r.randint(1, 3),
            "no_wait": True,
            **self.some(
                {"group": ["g", "x"], "max_bytes": [200], "min_pending": [2], "priority": [1, 10]}, 0.1
            ),
        }
        return [call("pull", "in." + name, "S", name, **request), self.take(name)]
