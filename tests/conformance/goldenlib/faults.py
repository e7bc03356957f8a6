"""Random histories: servers that shut down or crash, and return."""

from .dsl import sec
from .moves import PULL, call


class Faults:
    def connect(self, server=0):
        subs = [call("sub", "in." + name, "in." + name) for name in PULL + ("P", "get")]
        return [call("connect", server=server)] + subs

    def restart(self):
        """The only server stops and starts."""
        # the first update of a consumer is answered with what it was at the start (docs/simplified.md)
        self.stale = set(self.consumers)
        # messages that were removed can come back after a crash, and IDs be forgotten (docs/simplified.md)
        can_crash = not self.removed and self.config.get("retention", "limits") == "limits"
        how = self.r.choice(("stop_server", "kill_server")) if can_crash else "stop_server"
        # what consumers know reaches the disk a moment later
        return [
            [
                call("sleep", 1000),
                call("fault", how, server="main-0"),
                call("fault", "start_server", server="main-0"),
                *self.connect(),
            ]
        ]

    def lead(self, server):
        """Lets one server lead everything. Who does after an election is chance, and much depends on it:
        whose open pulls end, which message IDs are known, when direct gets are answered."""
        return [call("lead", asset, f"us-east-{server}") for asset in ("S", *("S." + name for name in PULL))]

    def gather(self, server):
        """Leaves the only copy of the stream to one server."""
        name = f"us-east-{server}"
        subjects = self.moves[1][0][1][1]
        three = dict(self.config, num_replicas=3)
        return [
            call("update", "S", subjects, **three),
            call("sleep", 1000),
            call("lead", "S", name),
            call("update", "S", subjects, **self.config),
            call(
                "poll_api",
                "STREAM.INFO.S",
                until={"json.cluster.leader": name, "json.cluster.replicas": "__absent__"},
                mask={"json.cluster.leader": name},
                within=30000,
            ),
        ]

    def cluster_fault(self):
        """One of three servers shuts down or crashes, and is back some moves later. The client stays with
        another. Once is enough: it takes long."""
        self.faults = False
        client = self.r.choice([n for n in range(3) if n != self.leader])
        lost = self.r.choice([n for n in range(3) if n != client] + [self.leader])
        alone = self.only is not None
        if alone:  # nobody has another copy
            lost = self.only
            client = (self.only + 1) % 3
            self.stale = set(self.consumers)
        server = f"us-east-{lost}"
        how = "stop_server" if alone else self.r.choice(("stop_server", "kill_server"))
        # a consumer in memory may or may not be on that server
        out = [
            call("api", "CONSUMER.DELETE.S.P"),
            *self.connect(client),
            *(() if alone else self.lead(self.leader)),
        ]
        pulled = [name for name in PULL if self.chance(0.4)]
        out += [call("pull", "in." + name, "S", name, batch=9, expires=600 * sec) for name in pulled]
        out += [
            call("sleep", 1000),
            call("fault", how, server=server),
            call("sleep", 2000 if how == "stop_server" else 8000),
        ]
        out += [self.take(name) for name in pulled]
        ready = call("poll_api", "STREAM.INFO.S", until={"json.config.name": "S"}, within=30000)
        if alone:
            during = [self.pick(self.quick) for _ in range(self.r.randint(1, 4))]
        else:
            out += [ready, *self.lead(client)]
            self.leader = None
            self.pulls = self.any_pulls
            during = [self.pick(self.all) for _ in range(self.r.randint(0, 9))]
        return [out, *during, [call("fault", "start_server", server=server), call("sleep", 5000), ready]]
