"""Random histories in which limits, retention and lifetimes change while messages await their acks.

Real time cannot be compared closely. So a wait or a lifetime is either short or outlasts the history, and a
move that may have begun a short one sleeps until that is over."""

from .dsl import CLUSTER3, SINGLE, ms, sec
from .moves import MOVING, SUBJECTS, Moves, call

SHORT = 1 * sec
LONG = 600 * sec
# C and D are pulled, P pushes. These are their filters in a work queue.
FILTERS = {"C": "s.a", "D": "s.b", "P": "s.c"}
ADVISORIES = ("MAX_DELIVERIES", "MSG_TERMINATED")
# The answer to an update may come before or after its effects.
CHANGING = {
    "json." + key: {"$optional": {"$any": True}}
    for key in ("delivered", "ack_floor", "num_ack_pending", "num_redelivered", "num_pending")
}


class InFlight(Moves):
    """The consumers of S take many messages, and acknowledge few."""

    def __init__(self, seed):
        super().__init__("in-flight", seed)
        self.three = self.chance(0.25)
        self.topo = CLUSTER3 if self.three else SINGLE
        self.retention = self.r.choice(("limits", "limits", "interest", "workqueue"))
        self.consumers = [name for name in FILTERS if name == "C" or self.chance(0.5)]
        self.hurried = set()  # the consumers that may have a short ack wait
        self.has_ack_all = False
        self.starts_without_history = False  # whether S is created with one message per subject
        self.advisories = ADVISORIES  # those that are compared
        self.mask = None  # for the info of a consumer
        self.moves = [self.connect(), self.stream(), *map(self.consumer, self.consumers)]
        self.moves += [self.publish(), self.pull()]
        moves = [
            (self.publish, 7),
            (self.pull, 9),
            (self.answer, 5),
            (self.retry, 3),
            (self.change_limits, 6),
            (self.change_waits, 4),
            (self.exhaust_pushed, 1 * ("P" in self.consumers)),
            (self.change_retention, 2.5 * (self.retention != "workqueue")),
            (self.change_ttls, 1.5),
            (self.change_size, 1.5),
            (self.expire_by_ttl, 3),
            (self.expire_by_age, 1.5),
            (self.look, 2),
        ]
        for _ in range(25):
            self.moves.append(self.pick(moves))
        self.moves.append(self.look())

    def connect(self):
        return [
            call("connect"),
            *(call("sub", "in." + name, "in." + name) for name in FILTERS),
            *(call("sub", name, f"$JS.EVENT.ADVISORY.CONSUMER.{name}.>") for name in ADVISORIES),
        ]

    def look(self):
        out = [call("sleep", 200), call("info", "S", {"subjects_filter": ">", "deleted_details": True})]
        out += [call("cinfo", "S", name, mask=self.mask) for name in self.consumers]
        if "P" in self.consumers:
            out.append(self.take("P"))
        # the real server goes through pending messages in the order of a hash map
        return out + [call("take", name, name, quiet=100, order="any") for name in self.advisories]

    def let_waits_end(self):
        return call("sleep", 1600 if self.hurried else 100)

    # -- the stream --------------------------------------------------------------
    def stream(self):
        config = self.some(
            {
                "storage": "memory",
                "max_msgs_per_subject": [1, 2, 5],
                "subject_delete_marker_ttl": [SHORT, LONG],
            },
            0.4,
        )
        config.update(self.some({"allow_msg_ttl": True}, 0.7))
        # not discard new: a full stream refuses markers, and its messages stay (docs/simplified.md)
        config.update(self.some({"max_msgs": [4, 8]}, 0.15))
        self.starts_without_history = config.get("max_msgs_per_subject") == 1
        replicas = 3 if self.three else 1
        return [
            call("stream", "S", ["s.*"], retention=self.retention, num_replicas=replicas, **config),
            call("sleep", 500 * self.three),
        ]

    def update(self, **fields):
        return self.change("S", fields, mask=MOVING)

    def change_retention(self):
        self.retention = "limits" if self.retention == "interest" else "interest"
        return [self.update(retention=self.retention), self.let_waits_end(), *self.look()]

    def change_markers(self):
        return self.update(subject_delete_marker_ttl=self.r.choice((SHORT, LONG, None)))

    def change_ttls(self):
        return [self.change_markers() if self.chance(0.7) else self.update(allow_msg_ttl=True), *self.look()]

    def before_removal(self):
        """The real server terminates removed messages concurrently (docs/simplified.md). Their order decides
        where ack floors end, which messages P gets as it makes room, and the advisories of ack policy all."""
        self.mask = {"json.ack_floor": {"$any": True}}
        if self.has_ack_all:
            self.advisories = ("MAX_DELIVERIES",)
        return [self.unlimit_pushed(), call("sleep", 200)] if "P" in self.consumers else []

    def change_size(self):
        limit = self.r.choice(("max_msgs", "max_msgs_per_subject"))
        size = self.r.choice((1, 2, 5, -1))
        if self.has_ack_all and (limit, size) == ("max_msgs_per_subject", 1):
            size = 2  # see `consumer`
        change = self.update(**{limit: size})
        return [*self.before_removal(), change, self.let_waits_end(), *self.look()]

    def message(self, ttl=None):
        headers = self.some({"KV-Operation": ["DEL", "PURGE"]}, 0.05)
        if ttl:
            headers["Nats-TTL"] = ttl
        return call("req", self.r.choice(SUBJECTS), "x", headers=headers or None)

    def publish(self):
        ttls = (None,) * 8 + ("never", "1h")
        return [self.message(self.r.choice(ttls)) for _ in range(self.r.randint(1, 4))] + [
            self.let_waits_end()
        ]

    def meanwhile(self):
        """What is done before a short lifetime ends. A short ack wait would end at the same time."""
        name = self.puller()
        out = self.fetch(name) if self.chance(0.7) and name not in self.hurried else []
        return out + [self.change_markers()] * self.chance(0.3)

    def expire_by_ttl(self):
        """Messages end by their own TTLs, and so may their markers."""
        out = [self.message(self.r.choice(("1s", "1s", "2s", None))) for _ in range(self.r.randint(1, 3))]
        return [*self.before_removal(), *out, *self.meanwhile(), call("sleep", 4200), *self.look()]

    def expire_by_age(self):
        """The stream has a short `max_age` for a while. New messages may outlast that."""
        out = [*self.before_removal(), call("sleep", 2300)]
        out += [self.message() for _ in range(self.r.randint(0, 2))] + self.meanwhile()
        out += [
            self.update(max_age=2 * sec, duplicate_window=None),
            call("sleep", self.r.choice((300, 5500))),
        ]
        return [*out, self.update(max_age=self.r.choice((0, LONG))), call("sleep", 2000), *self.look()]

    # -- consumers -----------------------------------------------------------------
    def consumer(self, name):
        config = {"ack_policy": "explicit", "ack_wait": LONG}
        config.update(self.some({"max_deliver": [1, 2, 3], "max_ack_pending": [1, 2, 4]}, 0.25))
        if self.retention == "workqueue" or self.chance(0.25):
            config["filter_subject"] = FILTERS[name]
        # not without acks: such a consumer goes by the old retention (docs/simplified.md)
        # not all with one message per subject: what a marker acknowledges is a race (docs/simplified.md)
        if self.retention != "workqueue" and self.chance(0.2) and not self.starts_without_history:
            config["ack_policy"] = "all"
            self.has_ack_all = True
        if name == "P":
            config["deliver_subject"] = "in.P"
        return [call("consumer", "S", name, **config), call("sleep", 500 * self.three)]

    def puller(self):
        return self.r.choice([name for name in self.consumers if name != "P"])

    def fetch(self, name):
        # with no_wait, it would stay open while max_ack_pending is reached
        request = {"batch": self.r.randint(1, 4), "expires": 50 * ms}
        return [call("pull", "in." + name, "S", name, **request), self.take(name, 200)]

    def pull(self):
        return [*self.fetch(self.puller()), self.let_waits_end()]

    def answer(self):
        if self.chance(0.15):
            return [call("ack", f"{self.takes[-1]}_0", f'-NAK {{"delay": {SHORT}}}'), call("sleep", 1600)]
        return [*self.ack(), self.let_waits_end()]

    def retry(self):
        """A message is delivered several times."""
        name = self.puller()
        out = self.fetch(name)
        for _ in range(self.r.randint(1, 3)):
            out += [call("ack", f"{self.takes[-1]}_0", "-NAK"), self.let_waits_end(), *self.fetch(name)]
        return [*out, self.let_waits_end()]

    def change_limits(self):
        limits = {"max_deliver": [1, 2, 3, 5, -1], "max_ack_pending": [1, 2, 4, -1]}
        field = self.r.choice(("max_deliver", "max_deliver", "max_ack_pending"))
        fields = {field: self.r.choice(limits[field])}
        asset = "S." + self.r.choice(self.consumers)
        return [self.change(asset, fields, mask=CHANGING), self.let_waits_end(), *self.look()]

    def change_waits(self):
        name = self.puller()
        fields = self.r.choice(
            (
                {"ack_wait": SHORT, "backoff": None},
                {"ack_wait": SHORT, "backoff": None},
                {"ack_wait": LONG, "backoff": None},
                {"ack_wait": LONG, "backoff": None},
                {"backoff": self.r.choice(([SHORT], [SHORT, LONG], [LONG, SHORT], [SHORT, SHORT, LONG]))},
            )
        )
        self.hurried.add(name)
        # all that is pending is overdue together
        out = [call("sleep", 1200), self.change("S." + name, fields, mask=CHANGING), self.let_waits_end()]
        if fields.get("ack_wait") == LONG:
            self.hurried.remove(name)
        return out + self.look()

    def unlimit_pushed(self):
        return self.change("S.P", {"max_ack_pending": -1}, mask=CHANGING)

    def exhaust_pushed(self):
        """P has a short ack wait until it has given up its messages. It gets no others meanwhile."""
        fields = {"ack_wait": SHORT, "max_deliver": self.r.randint(1, 3)}
        return [
            self.unlimit_pushed(),
            call("sleep", 1200),
            self.change("S.P", fields, mask=CHANGING),
            call("sleep", 3200),
            self.change("S.P", {"ack_wait": LONG}, mask=CHANGING),
            *self.look(),
        ]
