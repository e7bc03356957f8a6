"""Random histories of what an operator does to a stream in use: scaling, replacing servers, copying it to
another region and promoting the copy, deleting consumers."""

from .dsl import CLUSTER3, HUB_EDGE, SINGLE, regions
from .fields import LONGER
from .moves import MOVING, SUBJECTS, Moves, call

WORKERS = {"C": "s.a", "D": "s.b"}
# the server that is removed; the client stays with another
VICTIM = "us-east-1"


class Operations(Moves):
    """S has the workers C and D. M mirrors it or has it as a source. Each region has a connection of its
    name."""

    kind = "operations"
    topologies = (SINGLE, CLUSTER3, CLUSTER3)

    def __init__(self, seed):
        super().__init__(self.kind, seed)
        self.topo = self.r.choice(self.topologies)
        self.regions = [cluster["name"] for cluster in self.topo["clusters"]]
        self.home = self.r.choice(self.regions)
        self.away = self.r.choice(self.regions)
        if self.chance(0.8):
            self.away = self.regions[self.regions.index(self.home) - 1]
        self.three = self.topo == CLUSTER3
        self.retention = self.r.choice(("limits", "interest", "workqueue"))
        self.replicas = self.r.randint(1, 3) if self.three else 1
        self.copied = None  # "mirror" or "sources"
        self.was_copied = False
        self.ids = 0
        self.filters = dict(WORKERS) if self.retention == "workqueue" else {"D": WORKERS["D"]}
        self.answer = MOVING  # the mask for the answer to an update of a worker
        self.moves = [[call("connect", name, name) for name in self.regions] + self.connect()]
        config = self.some(
            {"storage": "memory", "allow_direct": True, "max_msgs": [5], "max_msgs_per_subject": [2]}, 0.25
        )
        self.durable = "storage" not in config
        self.moves.append(
            [
                call("stream", "S", ["s.*"], retention=self.retention, num_replicas=self.replicas, **config),
                call("sleep", 500),
            ]
        )
        self.moves += [self.worker(name) for name in WORKERS if self.chance(0.8)]
        self.everyday = [
            (self.publish, 12),
            (self.pull, 7),
            (self.ack, 7),
            (self.worker, 2),
            (self.drop_worker, 2.5),
            (self.read, 3),
        ]
        self.can_fail = self.chance(0.4)
        for _ in range(30):
            self.moves.append(self.pick(self.everyday + self.operations()))
        self.moves.append(self.look())

    def operations(self):
        return [
            (self.copy, 1 if self.copied else 3),
            (self.promote, 1 * bool(self.copied)),
            (self.trim, 1),
            (self.retain, 1),
            (self.refilter, 1),
            (self.edit_copy, 2 * bool(self.copied)),
            (self.consume_copy, 2 * bool(self.copied)),
            (self.scale, 4 * self.three),
            (self.scale_worker, 1.5 * self.three),
            (self.step_down, 1 * self.three),
            (self.remove_peer, 1.5 * self.three),
            (self.restart, 1 * (self.topo == SINGLE and self.can_fail)),
        ]

    def connect(self):
        """The connection of the workers."""
        return [
            call("connect", "c", self.home),
            *(call("sub", "in." + name, "in." + name) for name in (*WORKERS, "W")),
        ]

    def let_settle(self):
        """Lets a copy take what is new, and acknowledge it with its next heartbeat."""
        return call("sleep", 200 if not self.copied else 500 if self.retention == "limits" else 2500)

    def look(self):
        return [
            self.let_settle(),
            *(call("look", asset) for asset in ("S", "S.C", "S.D")),
            call("look", "M", conn=self.away),
        ]

    # -- clients -----------------------------------------------------------------
    def publish(self):
        self.ids += 1
        headers = self.some({"Nats-Msg-Id": [f"m{self.ids}", f"m{self.ids - 1}"]}, 0.3)
        return [
            call(
                "req",
                self.r.choice(SUBJECTS),
                f"m{self.ids}",
                headers=headers or None,
                conn=self.publisher(),
            )
        ]

    def publisher(self):
        return self.r.choice(self.regions)

    def worker(self, name=None):
        name = name or self.r.choice("CD")
        config = {"filter_subject": self.filters[name]} if name in self.filters else {}
        if self.retention != "workqueue":
            config.update(self.some({"ack_policy": "all", "deliver_policy": "new"}, 0.15))
        config.update(
            self.some({"max_deliver": [1, 2], "num_replicas": self.replicas if self.chance(0.5) else 1}, 0.2)
        )
        config = {"ack_policy": "explicit", "ack_wait": LONGER, **config}
        return [
            self.let_settle(),
            call("consumer", "S", name, mask=self.answer, **config),
            call("look", "S." + name),
        ]

    def refilter(self):
        name = self.r.choice("CD")
        subject = self.r.choice(SUBJECTS)
        self.filters.setdefault(
            name, subject
        )  # without one from now on, it would receive nothing (docs/simplified.md)
        return [
            self.let_settle(),
            self.change("S." + name, {"filter_subject": subject}, mask=self.answer),
            call("sleep", 500),
            call("look", "S." + name),
            call("look", "S"),
        ]

    def retain(self):
        """Another retention or limit. Not after a copy: its consumer is made for the old retention, and
        outlives it."""
        fields = {"max_msgs": self.r.choice((1, 3, -1))}
        if not self.was_copied and self.retention != "workqueue" and self.chance(0.7):
            self.retention = "limits" if self.retention == "interest" else "interest"
            fields = {"retention": self.retention}
        return [self.let_settle(), self.change("S", fields, mask=MOVING), call("sleep", 1000), *self.look()]

    def drop_worker(self):
        return [
            self.let_settle(),
            call("api", "CONSUMER.DELETE.S." + self.r.choice("CD")),
            call("sleep", 500),
            call("look", "S"),
        ]

    def pull(self):
        name = self.r.choice("CD")
        return [
            call("pull", "in." + name, "S", name, batch=self.r.randint(1, 3), no_wait=True),
            self.take(name, 300),
        ]

    def read(self):
        return [
            self.let_settle(),
            self.r.choice(
                (
                    call("look", "S"),
                    call("look", "S." + self.r.choice("CD")),
                    call("look", "M", conn=self.away),
                    call("api", "STREAM.MSG.GET.M", {"seq": self.r.randint(1, 4)}, conn=self.away),
                )
            ),
        ]

    def trim(self):
        return [
            self.let_settle(),
            self.r.choice(
                (
                    call("api", "STREAM.MSG.DELETE.S", {"seq": self.r.randint(1, 6)}),
                    call("api", "STREAM.PURGE.S", {"filter": "s.c"}),
                )
            ),
            call("sleep", 200),
        ]

    # -- copies ------------------------------------------------------------------
    def origin(self):
        return {"name": "S", **self.some({"filter_subject": ["s.a", "s.c"]}, 0.2)}

    def copy(self):
        if self.copied:
            out = [self.let_settle()]
            self.copied = None
            return out + [call("api", "STREAM.DELETE.M", conn=self.away), call("sleep", 1000)]
        self.copied = self.r.choice(("mirror", "mirror", "sources"))
        self.was_copied = True
        config = {"name": "M", self.copied: self.origin() if self.copied == "mirror" else [self.origin()]}
        config.update(
            self.some({"retention": ["interest", "workqueue"], "storage": "memory", "max_msgs": [2]}, 0.15)
        )
        self.copy_keeps = "retention" not in config
        self.durable &= "storage" not in config
        if self.three:
            config["num_replicas"] = self.r.choice((1, 3))
        return [
            call("api", "STREAM.DELETE.M", conn=self.away),
            call("api", "STREAM.CREATE.M", config, conn=self.away, mask=MOVING),
            call("sleep", 1000),
            *self.look(),
        ]

    def edit_copy(self):
        # not without a filter: a consumer that loses its own receives nothing (docs/simplified.md)
        origin = dict(self.origin(), filter_subject=self.r.choice(("s.a", "s.b", "s.*")))
        fields = {self.copied: origin if self.copied == "mirror" else [origin]}
        if self.three and self.chance(0.6):
            fields = {"num_replicas": self.r.randint(1, 3)}
        elif self.copied == "sources" and not self.copy_keeps:
            fields = {}  # with another filter, it could copy its last message again (docs/simplified.md)
        edit = self.change("M", fields, conn=self.away, mask=MOVING)
        purge = call("api", "STREAM.PURGE.M", conn=self.away)
        return [self.let_settle(), edit if self.chance(0.7) else purge, call("sleep", 2000), *self.look()]

    def consume_copy(self):
        return [
            self.let_settle(),
            call("consumer", "M", "W", ack_policy="explicit", ack_wait=LONGER, conn=self.away, mask=MOVING),
            call("look", "M.W", conn=self.away),
            call("pull", "in.W", "M", "W", batch=2, no_wait=True, conn=self.away),
            self.take("W", 300),
        ]

    def promote(self):
        """M stops copying and takes messages itself: on subjects of its own, or on those that S still has."""
        subjects = self.r.choice((None, ["m.*"], ["m.*"], self.contested()))
        out = [
            self.let_settle(),
            self.change("M", {self.copied: None, "subjects": subjects}, conn=self.away, mask=MOVING),
            call("sleep", 1000),
            call("req", "m.a", "own", conn=self.away),
            *self.look(),
        ]
        if subjects != ["s.*"]:
            self.copied = None
        return out

    def contested(self):
        return ["s.*"]

    # -- servers -----------------------------------------------------------------
    def scale(self, replicas=None):
        self.replicas = replicas or self.r.choice([n for n in (1, 2, 3) if n != self.replicas])
        return [
            self.let_settle(),
            self.change("S", {"num_replicas": self.replicas}, mask=MOVING),
            call("sleep", 1000),
            *self.look(),
        ]

    def scale_worker(self):
        asset = "S." + self.r.choice("CD")
        return [
            self.let_settle(),
            self.change(asset, {"num_replicas": self.r.randint(0, 3)}, mask=MOVING),
            call("sleep", 1000),
            call("look", asset),
        ]

    def step_down(self):
        path = self.r.choice(("STREAM.LEADER.STEPDOWN.S", "CONSUMER.LEADER.STEPDOWN.S.C"))
        return [self.let_settle(), call("api", path), call("sleep", 1000), *self.look()]

    def remove_peer(self):
        """Takes the stream from a server that leads it or only its workers, and that may have died. Where a
        stream of fewer than three replicas lives is chance, so it first gets three, and then keeps its
        leader."""
        replicas = self.r.choice((1, 2, 2, 3))
        dies = self.can_fail
        workers = ["S." + name for name in WORKERS]
        out = [
            self.change(
                asset, {"num_replicas": 0, "durable_name": asset[2:]}, mask=MOVING, only_if_there=True
            )
            for asset in workers
        ]
        out += [*self.scale(3), call("lead", "S", VICTIM), *self.scale(max(replicas, 1 + dies))]
        out += [call("lead", asset, VICTIM) for asset in workers if self.chance(0.5)]
        if self.replicas > 1 and self.chance(0.4):
            out += [call("api", "STREAM.LEADER.STEPDOWN.S"), call("sleep", 1000), call("look", "S")]
        if dies:
            self.can_fail = False
            self.copied = None
            out += [
                call("api", "STREAM.DELETE.M"),
                call("sleep", 1000),
                call("fault", self.r.choice(("kill_server", "stop_server")), server=VICTIM),
                call("sleep", 20000),
            ]
        verb = "REMOVE" if dies else self.r.choice(("REMOVE", "EVACUATE"))
        out += [
            call("api", f"STREAM.PEER.{verb}.S", {"peer": VICTIM}),
            call("sleep", 2000),
            *self.look(),
            *self.publish(),
        ]
        if dies:
            out += [call("fault", "start_server", server=VICTIM), call("sleep", 5000), *self.look()]
        return out

    def restart(self):
        """The only server of a region stops and starts."""
        self.can_fail = False
        if not self.durable:  # what is in memory would be gone
            return self.read()
        self.answer = {"json": {"$any": True}}  # its state at the start (docs/simplified.md)
        region = self.r.choice(self.regions)
        out = [
            self.let_settle(),
            call("sleep", 1000),
            call("fault", "stop_server", server=region + "-0"),
            call("fault", "start_server", server=region + "-0"),
            call("connect", region, region),
        ]
        return out + self.connect() * (region == self.home) + [call("sleep", 3000), *self.look()]


class Domains(Operations):
    """The same over a leaf link, with a domain on each side."""

    kind = "domains"
    topologies = (HUB_EDGE,)

    def operations(self):
        return super().operations() + [
            (self.request_remotely, 6),
            (self.cut, 1.5 * self.can_fail),
            (self.restart, 1 * self.can_fail),
        ]

    def origin(self):
        if self.away == self.home:  # with the prefix of its own domain, it would never come to rest
            return super().origin()
        external = {"api": f"$JS.{self.home}.API", **self.some({"deliver": "far"}, 0.3)}
        return dict(super().origin(), external=external)

    def contested(self):
        # Another domain may take the subjects of S, but then it is chance which stream answers first.
        return super().contested() if self.away == self.home else None

    def request_remotely(self):
        """A request in any region for any domain, or none."""
        path, body = self.r.choice(
            (
                ("STREAM.NAMES", None),
                ("STREAM.INFO.S", None),
                ("CONSUMER.INFO.S.C", None),
                ("STREAM.MSG.GET.S", {"seq": 1}),
                ("STREAM.MSG.DELETE.S", {"seq": 2}),
                ("CONSUMER.PAUSE.S.D", None),
                ("STREAM.UPDATE.X", {"name": "X"}),
                ("CONSUMER.MSG.NEXT.S.D", {"batch": 1, "no_wait": True}),
                ("DIRECT.GET.X", {"seq": 1}),
            )
        )
        domain = self.r.choice(self.regions * 2 + [None, "mars"])
        return [
            self.let_settle(),
            call("api", path, body, domain=domain, conn=self.r.choice(self.regions), within=1500),
        ]

    def cut(self):
        """Messages are published while the link is down. A copy gets them afterwards."""
        self.can_fail = False
        link = {"frm": "edge", "to": "hub"}
        during = [one for _ in range(3) for one in self.publish()]
        return [
            self.let_settle(),
            call("fault", "cut_link", **link),
            *during,
            call("sleep", 3000),
            call("fault", "restore_link", **link),
            call("sleep", 3000),
            call("look", "M", conn=self.away),
            *self.look(),
        ]


class Gateways(Operations):
    """The same in a super-cluster, where a stream can also move to another region."""

    kind = "gateways"
    topologies = (regions(us=1, eu=1), regions(us=1, eu=1, ap=1))

    def operations(self):
        return super().operations() + [
            (self.move, 3),
            (self.request_remotely, 4),
            (self.place, 3),
            (self.restart, 1.5 * self.can_fail),
        ]

    def placement(self):
        region = self.r.choice(self.regions)
        return self.r.choice(
            (
                {"cluster": region},
                {"cluster": region},
                {"tags": ["region:" + region]},
                {"cluster": "mars"},
                {"cluster": region, "tags": ["region:us"]},
                {"tags": ["ssd"]},
            )
        )

    def move(self):
        return [
            self.let_settle(),
            self.change("S", {"placement": self.placement()}, mask=MOVING),
            call("sleep", 2000),
            *self.look(),
        ]

    def place(self):
        """Another stream, which may want what S has."""
        config = {
            "name": "T",
            **self.some(
                {"placement": self.placement(), "subjects": [["s.a"], ["t"]], "num_replicas": 2}, 0.4
            ),
        }
        return [
            call("api", "STREAM.CREATE.T", config, conn=self.r.choice(self.regions)),
            call("sleep", 300),
            call("api", "STREAM.DELETE.T", conn=self.r.choice(self.regions)),
        ]

    def request_remotely(self):
        path, body = self.r.choice(
            (
                ("STREAM.NAMES", None),
                ("STREAM.INFO.S", None),
                ("CONSUMER.INFO.S.C", None),
                ("STREAM.MSG.GET.S", {"seq": 1}),
                ("CONSUMER.MSG.NEXT.S.D", {"batch": 1, "no_wait": True}),
            )
        )
        return [self.let_settle(), call("api", path, body, conn=self.r.choice(self.regions))]
