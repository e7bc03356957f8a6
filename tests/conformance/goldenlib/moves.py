"""What the moves of a random history are written in. See history.py."""

import random

from .dsl import Builder

PULL = ("C", "D", "E")
SUBJECTS = ("s.a", "s.b", "s.c")
# The mask for the answer to a change that goes on afterwards: servers join and leave, a copy begins.
MOVING = {
    "json." + key: {"$optional": {"$any": True}}
    for key in ("cluster", "mirror", "sources", "state", "alternates")
}


def call(method, *args, **named):
    return (method, args, named)


class HistoryBuilder(Builder):
    """The language of cases, and three words more."""

    def take(self, sub, name, quiet=150, order=None):
        """Take what came on a subscription until it has been quiet so long. The reply subject of message n is
        known as NAME_n then. `order` is as in `expect`."""
        return self.add(op="take", sub=sub, name=name, quiet=quiet, order=order)

    def lead(self, asset, server):
        """Let a server lead a stream (`S`) or a consumer (`S.C`), if that is there."""
        return self.add(op="lead", asset=asset, server=server)

    def change(self, asset, name, fields, conn="c", mask=None, only_if_there=False):
        """Update a stream (`S`) or a consumer (`S.C`) as clients do: read its configuration, set the fields,
        remove those that are None, and send it back. The request is known as NAME then."""
        return self.add(
            op="change",
            asset=asset,
            name=name,
            fields=fields,
            conn=conn,
            mask=mask,
            only_if_there=only_if_there,
        )


class Moves:
    """What all kinds of histories have: a topology `topo`, their `moves`, and the chance that these are drawn
    with."""

    def __init__(self, kind, seed):
        self.r = random.Random(f"{kind} {seed}")
        self.name = f"versus-{seed}"
        self.takes = []
        self.changes = 0

    def chance(self, p):
        return self.r.random() < p

    def pick(self, moves):
        """One of the moves, by their weights."""
        return self.r.choices([m for m, _ in moves], [w for _, w in moves])[0]()

    def some(self, options, p):
        """Each of the options with probability p; a list means one of its values."""
        return {
            k: self.r.choice(v) if isinstance(v, list) else v for k, v in options.items() if self.chance(p)
        }

    def change(self, asset, fields, **named):
        self.changes += 1
        return call("change", asset, f"u{self.changes}", fields, **named)

    def take(self, sub, quiet=150):
        name = f"t{len(self.takes)}"
        self.takes.append(name)
        return call("take", "in." + sub, name, quiet=quiet)

    def ack(self):
        """Answers a message that came, most likely one of the last ones."""
        if not self.takes:
            return self.pull()
        take = self.takes[-min(len(self.takes), 1 + int(self.r.expovariate(0.7)))]
        kind = self.r.choice(
            ("+ACK",) * 5 + ("-NAK", "+TERM", "+WPI", "+TERM why", '-NAK {"delay": 600000000000}')
        )
        return [call("ack", f"{take}_{self.r.randrange(3)}", kind)]
