#!/usr/bin/env python3
"""Plays random histories on the real nats-server and on the engine, and tells where they differ. See
README.md."""

import argparse
import concurrent.futures
import copy
import json
import os
import re
import sys
import threading
import time

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, HERE)
from goldenlib.history import History  # noqa: E402
from goldenlib.in_flight import InFlight  # noqa: E402
from goldenlib.operations import Domains, Gateways, Operations  # noqa: E402
from goldenlib.play import Clusters, Unplayable, play, source  # noqa: E402
from goldenlib.recorder import dumps  # noqa: E402
from goldenlib.settings import Settings  # noqa: E402

KINDS = {
    "everyday": History,
    "settings": Settings,
    "operations": Operations,
    "domains": Domains,
    "gateways": Gateways,
    "in-flight": InFlight,
}

# How long a difference may be looked into, in seconds.
SHRINKING = 240


def known():
    """The known differences that the histories cannot avoid. `seen` is a pattern for what the engine's
    replay tells of one."""
    with open(os.path.join(HERE, "known.json"), encoding="utf-8") as f:
        return json.load(f)


def shrink_list(items, fails):
    """Leaves out ever shorter runs of items, the last ones first, as long as it still fails."""
    size = len(items) // 2
    while size:
        at = len(items) - size
        while at > -size:
            fewer = items[: max(at, 0)] + items[at + size :]
            if len(fewer) < len(items) and fails(fewer):
                items = fewer
            at -= size
        size //= 2
    return items


def shrink_arguments(moves, fails):
    """Leaves out named arguments, and fields of requests, as long as it still fails."""
    for m, move in enumerate(moves):
        for c, (_, args, named) in enumerate(move):
            fields = [("named", k) for k in named] + [
                (n, k) for n, a in enumerate(args) if isinstance(a, dict) for k in a
            ]
            for where, key in fields:
                plainer = copy.deepcopy(moves)
                _, args, named = plainer[m][c]
                del (named if where == "named" else args[where])[key]
                try:
                    if fails(plainer):
                        moves = plainer
                except TypeError:  # the argument has to be there
                    pass
    return moves


class Versus:
    def __init__(self, options):
        self.options = options
        self.clusters = Clusters(options.nats_server)
        self.known = known()
        self.end = time.monotonic() + options.minutes * 60
        self.lock = threading.Lock()
        self.seen = {}  # kind of a difference -> the seed that showed it first
        self.count = dict.fromkeys(
            ("same", "same later", "known", "unsteady", "differs", "not played", "no time"), 0
        )

    def play(self, moves, topo):
        return play(moves, topo, self.clusters, self.options.replay)

    def attempts(self, history):
        """-> the verdict, and the difference that it is about. Only the real server gets more than one
        attempt: the engine says the same every time. A history that has begun gets all its attempts, also
        after the deadline.

        Of the differences only the latest in the history counts, since the engine agreed with that recording
        on all steps before. It has to come up twice, and the real server gets as many attempts again for
        that."""
        found = []
        for n in range(1, 2 * self.options.attempts + 1):
            try:
                difference = self.play(history.moves, history.topo)
            except Unplayable:
                if n == self.options.attempts and not found:
                    raise
            else:
                if difference is None:
                    return ("same" if n == 1 else "same later"), None
                if self.reason(difference):
                    return "known", difference
                found.append(difference)
            if n >= self.options.attempts:
                latest = max(found, key=lambda one: one.step)
                if sum((one.step, one.kind) == (latest.step, latest.kind) for one in found) > 1:
                    return "differs", latest
        if len(found) < 2:
            raise Unplayable("it differed, and could not be played again: " + latest.text)
        return "unsteady", latest

    def reason(self, difference):
        return next((k for k in self.known if re.search(k["seen"], difference.text, re.S)), None)

    def one(self, seed):
        if time.monotonic() > self.end:
            return "no time", ""
        history = KINDS[self.options.kinds[seed % len(self.options.kinds)]](seed)
        try:
            verdict, difference = self.attempts(history)
        except Unplayable as e:
            return "not played", str(e)
        if difference is None:
            return verdict, ""
        if verdict == "known":
            return verdict, self.reason(difference)["about"]
        if self.options.keep:
            with open(os.path.join(self.options.keep, history.name + ".json"), "w", encoding="utf-8") as f:
                f.write(dumps(difference.case))
        if verdict == "unsteady":
            return verdict, difference.text
        with self.lock:
            first = self.seen.setdefault(difference.kind, seed)
        if first != seed:
            return "differs", f"as seed {first} does"
        if not self.options.shrink:
            return "differs", difference.text
        difference, moves = self.shrink(history, difference)
        return "differs", f"{difference.text}\n\n{source(history.name, history.topo, moves, difference)}\n"

    def shrink(self, history, difference):
        end = time.monotonic() + SHRINKING
        last = [difference]

        def fails(moves):
            if time.monotonic() > end:
                return False
            try:
                found = self.play(moves, history.topo)
            except Unplayable:
                return False
            if found is None or found.kind != difference.kind:
                return False
            last[0] = found
            return True

        moves = shrink_list(history.moves, fails)
        moves = shrink_list([[call] for move in moves for call in move], fails)
        moves = shrink_arguments(moves, fails)
        return last[0], moves

    def run(self):
        o = self.options
        start = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(o.jobs) as pool:
            played = {pool.submit(self.one, seed): seed for seed in range(o.first, o.first + o.seeds)}
            for one in concurrent.futures.as_completed(played):
                (what, text) = one.result()
                seed = played[one]
                self.count[what] += 1
                if text or what == "same later":
                    print(f"seed {seed}: {what}{': ' + text if text else ''}", flush=True)
        self.clusters.stop()
        played = sum(self.count.values()) - self.count["no time"] - self.count["not played"]
        verdicts = ", ".join(f"{n} {what}" for what, n in self.count.items() if n)
        print(f"{played} histories in {time.monotonic() - start:.0f} s: {verdicts}")
        required = max(1, o.seeds if o.at_least is None else o.at_least)
        if played < required:
            print(f"too few histories were played: {required} are required (--at-least)")
        return 1 if self.count["differs"] or played < required else 0


def main(args=None):
    ap = argparse.ArgumentParser(description=__doc__)
    ap.add_argument("--nats-server", default="nats-server")
    ap.add_argument("--replay", required=True, help="the program replay of crates/testing")
    ap.add_argument("--seeds", type=int, default=100, help="the number of histories")
    ap.add_argument("--first", type=int, default=0, help="the first seed")
    ap.add_argument(
        "--kinds", "--only", nargs="+", choices=KINDS, default=list(KINDS), help="seeds take turns"
    )
    ap.add_argument(
        "--keep", metavar="FOLDER", help="for the recordings that differ, to replay them after a change"
    )
    ap.add_argument("--minutes", type=float, default=60, help="no history is begun later")
    ap.add_argument(
        "--at-least", type=int, metavar="N", help="fail if fewer histories were played; by default, all"
    )
    ap.add_argument(
        "--attempts", type=int, default=3, help="how often the real server plays a history that differs"
    )
    ap.add_argument("--jobs", type=int, default=3)
    ap.add_argument("--no-shrink", dest="shrink", action="store_false", help="print no source of a case")
    return Versus(ap.parse_args(args)).run()


if __name__ == "__main__":
    sys.exit(main())
