"""Random histories: what one client, and whoever starts and stops servers, does to streams, from a seed.

A history is a list of moves. A move is a list of calls of the language of cases (dsl.py) that belong
together, each (method, arguments, named arguments), so that a history can lose moves and be printed as a
case."""

from .copies import Copies
from .dsl import CLUSTER3, SINGLE, sec
from .faults import Faults
from .moves import PULL, SUBJECTS, Moves, call
from .stores import Stores

IDS = "pqrst"
# What an update of a stream may not take away, and one of a consumer not change.
FOR_EVER = ("allow_msg_ttl", "deny_delete", "deny_purge")
FIXED = ("ack_policy", "deliver_policy", "opt_start_seq", "max_waiting", "mem_storage")


def allowed(config):
    """The same configuration of a stream without what excludes each other."""
    out = dict(config)
    if out.get("discard") != "new" or "max_msgs_per_subject" not in out:
        out.pop("discard_new_per_subject", None)
    if out.get("allow_rollup_hdrs"):
        out.pop("deny_purge", None)
    return out


class History(Moves, Faults, Copies, Stores):
    """Makes the moves of one seed. It remembers what it has made, so that most of what it asks for makes
    sense."""

    def __init__(self, seed):
        super().__init__("history", seed)
        self.three = self.r.random() < 0.2
        self.topo = CLUSTER3 if self.three else SINGLE
        self.removed = False
        self.consumers = {}
        self.stale = set()
        self.ids = list(IDS)
        self.config = {}
        self.copies = set()
        self.only = None  # the server with the only copy, if that is to stop
        self.leader = None  # the server that leads everything until there is a fault
        self.moves = [self.connect()]
        theme = self.r.choice(
            (self.stream_theme, self.stream_theme, self.stream_theme, self.bucket_theme, self.object_theme)
        )
        self.all = theme()
        if self.three:  # other servers learn of the stream a moment later
            self.moves.append([call("sleep", 500)])
        self.faults = self.chance(0.6) and (self.three or self.config["storage"] == "file")
        self.pulls = self.any_pulls = [
            {"no_wait": True},
            {"expires": 600 * sec},
            {"expires": 600 * sec, "max_bytes": 100},
        ]
        if self.three and self.faults:
            # open pulls end with a leader
            self.pulls = [{"no_wait": True}]
            self.leader = self.r.randrange(3)
            if self.config["num_replicas"] == 1:
                self.only = self.leader
                self.leader = None
                self.moves.append(self.gather(self.only))
        for _ in range(self.r.choice((20, 40, 60))):
            if self.faults and self.chance(0.06 if self.three else 0.04):
                self.moves += self.cluster_fault() if self.three else self.restart()
            else:
                self.moves.append(self.pick(self.all))
        self.moves.append([call("info", "S", {"subjects_filter": ">", "deleted_details": True})])
        self.moves += [[call("cinfo", "S", name)] for name in PULL]
        if self.copies:
            self.moves += [[call("sleep", 1500)]] + [
                [call("info", name, {"subjects_filter": ">"})] for name in sorted(self.copies)
            ]

    # -- streams ---------------------------------------------------------------
    def stream_theme(self):
        r = self.r
        can_copy = not self.three and self.chance(0.3)
        # a mirror takes what is consumed from other streams at its own pace, and answers direct gets for its
        # origin
        self.never = ("allow_direct",) if can_copy else ()
        self.config = {
            "storage": r.choice(("file", "memory")),
            "retention": "limits" if can_copy else r.choice(("limits", "limits", "interest", "workqueue")),
        }
        if self.three:
            self.config["num_replicas"] = r.choice((1, 3))
        self.config = allowed(dict(self.config, **self.some(self.stream_options(), 0.25)))
        self.moves.append([call("stream", "S", ["s.*"], **self.config)])
        self.quick = [(self.publish, 20), (self.delete, 3), (self.get, 3), (self.info, 3)]
        copying = [(self.copy, 5), (self.read_copy, 8), (self.publish_copy, 2)] if can_copy else []
        return (
            self.quick
            + copying
            + [
                (self.publish_many, 2),
                (self.batch, 2),
                (self.update, 4),
                (self.purge, 2),
                (self.direct, 3),
                (self.consumer, 8),
                (self.consumer_info, 4),
                (self.drop_consumer, 1),
                (self.pull, 12),
                (self.ack, 12),
                (self.names, 1),
                (self.pause, 0.5),
                (self.expire, 0.6),
                # how soon a copy finds that its origin is another one now is chance
                (self.drop_stream, 0 if can_copy else 0.3),
            ]
        )

    def stream_options(self):
        options = {
            "max_msgs": [2, 3, 5, 10],
            "max_msgs_per_subject": [1, 2, 3],
            "max_bytes": [100, 200, 400],
            "discard": "new",
            "allow_rollup_hdrs": True,
            "allow_direct": True,
            "allow_msg_ttl": True,
            "allow_atomic": True,
            "max_msg_size": [5, 60],
            "subject_transform": {"src": "s.a", "dest": "s.z"},
            "republish": {"src": ">", "dest": "r.>"},
            "max_consumers": [1, 2, 3],
            "duplicate_window": [60 * sec],
            "consumer_limits": {"max_ack_pending": 5},
            "description": ["d", "e"],
            "metadata": {"k": "v"},
            "discard_new_per_subject": True,
            "deny_delete": True,
            "deny_purge": True,
            "first_seq": [7],
            "max_age": [3600 * sec],
        }
        return {name: value for name, value in options.items() if name not in self.never}

    def update(self):
        """An update changes one or two things, as people do."""
        options = self.stream_options()
        del options["first_seq"]  # deletes everything at the next restart (docs/simplified.md)
        if self.config["retention"] == "interest":
            del options["duplicate_window"]  # IDs can be forgotten (docs/simplified.md)
        # what had to go can come back after a crash, too
        self.removed |= any(name.startswith("max_") for name in self.config)
        for name in self.r.sample(sorted(options), self.r.randint(1, 2)):
            if name in self.config:
                if name not in FOR_EVER or self.chance(0.1):
                    del self.config[name]
            else:
                value = options[name]
                self.config[name] = self.r.choice(value) if isinstance(value, list) else value
        if self.chance(0.95):
            self.config = allowed(self.config)
        # not the retention: consumers without acks go by the old one (docs/simplified.md)
        return [call("update", "S", ["s.*"], **self.config)]

    def expire(self):
        """Lets all that is there grow too old: by a limit for the stream, or one message by its own."""
        self.removed = True
        if self.config.get("allow_msg_ttl") and self.chance(0.7):
            return [
                call("req", self.r.choice(SUBJECTS), "x", headers={"Nats-TTL": "1s"}),
                call("sleep", 3000),
            ]
        if self.config["retention"] == "interest":  # the duplicate window would change, too
            return self.info()
        return [
            call("sleep", 1500),
            call("update", "S", ["s.*"], **dict(self.config, max_age=sec)),
            call("sleep", 500),
            call("info", "S"),
            call("update", "S", ["s.*"], **self.config),
        ]

    def headers(self):
        h = self.some({"Nats-Msg-Id": self.ids}, 0.4)
        h.update(
            self.some(
                {
                    "Nats-Rollup": ["sub", "all"],
                    "Nats-Expected-Last-Sequence": [str(n) for n in range(9)],
                    "Nats-Expected-Last-Subject-Sequence": [str(n) for n in range(9)],
                    "Nats-Expected-Stream": ["S", "T"],
                    "Nats-TTL": ["never", "60s", "1h", "x"],
                    "X": ["1", ["1", "2"]],
                },
                0.05,
            )
        )
        if not self.three:  # a stream with copies can stop answering (docs/simplified.md)
            h.update(self.some({"Nats-Expected-Last-Msg-Id": self.ids}, 0.05))
        self.removed |= "Nats-Rollup" in h
        return h or None

    def payload(self):
        return "x" * self.r.choice((0, 1, 9, 50))

    def publish(self):
        return [call("req", self.r.choice(SUBJECTS), self.payload(), headers=self.headers())]

    def publish_many(self):
        return [call("req", self.r.choice(SUBJECTS), f"m{n}") for n in range(self.r.randint(2, 6))]

    def batch(self):
        """An atomic batch; now and then one that cannot be."""
        name = f"b{self.r.randrange(1000)}"
        count = self.r.randint(1, 4)
        out = []
        for n in range(1, count + 1):
            h = {"Nats-Batch-Id": name, "Nats-Batch-Sequence": str(n + (self.chance(0.03)))}
            if n == count:
                h["Nats-Batch-Commit"] = "1"
            out.append(
                call(
                    "req", self.r.choice(SUBJECTS), self.payload(), headers=dict(h, **(self.headers() or {}))
                )
            )
        return out

    def delete(self):
        self.removed = True
        return [
            call(
                "api",
                "STREAM.MSG.DELETE.S",
                {"seq": self.r.randint(1, 20), **self.some({"no_erase": True}, 0.3)},
            )
        ]

    def purge(self):
        # not keep alone: pending counts can be wrong then (docs/simplified.md)
        request = self.r.choice(
            (
                None,
                {"filter": "s.a"},
                {"seq": 5},
                {"seq": 9},
                {"filter": "s.b", "keep": 1},
                {"filter": "s.c", "seq": 9},
                {"filter": "s.*"},
            )
        )
        self.removed = True
        # consumers, which may be led elsewhere, hear of it a moment later
        return [call("api", "STREAM.PURGE.S", request), call("sleep", 100 * self.three)]

    def get(self):
        return [
            call(
                "api",
                "STREAM.MSG.GET.S",
                self.r.choice(
                    (
                        {"seq": self.r.randint(1, 20)},
                        {"last_by_subj": self.r.choice(SUBJECTS)},
                        {"seq": self.r.randint(0, 12), "next_by_subj": self.r.choice(SUBJECTS + ("s.*",))},
                    )
                ),
            )
        ]

    def direct(self):
        r = self.r
        request = r.choice(
            (
                {"seq": r.randint(1, 20)},
                {"last_by_subj": r.choice(SUBJECTS)},
                {"seq": r.randint(1, 9), "next_by_subj": "s.*"},
                {"batch": r.randint(1, 5), "seq": r.randint(1, 9)},
                {"batch": 3, "next_by_subj": "s.*"},
                {"multi_last": ["s.*"]},
                {"multi_last": ["s.a", "s.b"], "batch": 1},
                {"batch": 5, "max_bytes": 50},
            )
        )
        return [
            call("settle"),
            call("pub", "$JS.API.DIRECT.GET.S", request, reply="in.get"),
            self.take("get"),
        ]

    def info(self):
        return [call("info", "S", self.r.choice((None, {"subjects_filter": ">"}, {"deleted_details": True})))]

    def names(self):
        return [
            call("settle"),
            call(
                "api", self.r.choice(("CONSUMER.NAMES.S", "STREAM.NAMES", "CONSUMER.LIST.S", "STREAM.LIST"))
            ),
        ]

    def drop_stream(self):
        if self.only is not None:  # a new one may be elsewhere
            return self.info()
        self.consumers = {}
        return [
            call("api", "STREAM.DELETE.S"),
            call("stream", "S", ["s.*"], **self.config),
            call("sleep", 500 * self.three),
        ]

    # -- consumers ---------------------------------------------------------------
    def consumer(self):
        """A new consumer, or an update of one that is there; most change only what may change."""
        r = self.r
        name = self.r.choice(PULL + ("P",))
        config = self.some(
            {
                "max_ack_pending": [1, 2, 5],
                "max_deliver": [1, 2, 5],
                "headers_only": True,
                "description": "d",
                "inactive_threshold": [600 * sec],
                "metadata": {"k": "v"},
            },
            0.12,
        )
        # one that had a filter keeps one: without, it would receive nothing (docs/simplified.md)
        filters = [
            {"filter_subject": r.choice(SUBJECTS)},
            {"filter_subjects": ["s.a", "s.b"]},
            {"filter_subject": "s.*"},
        ]
        had = self.consumers.get(name, {})
        if not any(k.startswith("filter") for k in had):
            filters += [{}] * 4
        config.update(r.choice(filters))
        if had and self.chance(0.9):
            config.update({k: had[k] for k in FIXED if k in had})
        else:
            config.update(self.some({"max_waiting": [1, 2], "max_batch": [2], "mem_storage": True}, 0.12))
            # not last_per_subject, which pauses at a message that was deleted, nor a start that is yet to
            # come: a restart forgets it, purges count what lies before it, and it can cost a stream its
            # messages (docs/simplified.md)
            config.update(
                r.choice(
                    ({},) * 5
                    + (
                        {"deliver_policy": "new"},
                        {"deliver_policy": "last"},
                        {"deliver_policy": "by_start_sequence", "opt_start_seq": 1},
                    )
                )
            )
            config["ack_policy"] = r.choice(("explicit", "explicit", "all", "none"))
        if self.config.get("retention") == "workqueue" and (self.three or self.chance(0.9)):
            config = {k: v for k, v in config.items() if not k.startswith(("filter", "deliver", "opt"))}
            config.update(
                ack_policy="explicit", filter_subject={"C": "s.a", "D": "s.b", "E": "s.c", "P": "s.z"}[name]
            )
        if name == "P":
            config["deliver_subject"] = "in.P"
            config.pop("max_waiting", 0)
            config.pop("max_batch", 0)
        self.consumers[name] = config
        if name in self.stale:
            self.stale.remove(name)
            config = dict(config, mask={"json": {"$any": True}})
        # its replicas agree on where it begins a moment later
        out = [call("consumer", "S", name, **config), call("sleep", 100 * self.three)]
        if self.leader is not None and name != "P" and not had:
            # only who leads hears of purges
            out.append(call("lead", "S." + name, f"us-east-{self.leader}"))
        return out

    def consumer_info(self):
        return [call("cinfo", "S", self.r.choice(PULL + ("P",)))]

    def drop_consumer(self):
        name = self.r.choice(PULL + ("P",))
        self.consumers.pop(name, None)
        return [call("api", "CONSUMER.DELETE.S." + name)]

    def pause(self):
        until = self.r.choice(({"pause_until": "2035-01-01T00:00:00Z"}, None))
        return [call("api", "CONSUMER.PAUSE.S." + self.r.choice(PULL), until)]

    def pull(self):
        name = self.r.choice(PULL + ("P",))
        if name == "P":
            return [call("settle"), self.take("P")]
        request = dict(self.r.choice(self.pulls), batch=self.r.randint(1, 5))
        return [call("pull", "in." + name, "S", name, **request), self.take(name)]
