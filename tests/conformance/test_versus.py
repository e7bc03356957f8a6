"""Tests the verdict of versus.py, with a scripted player and clock in place of the servers, and what its
histories contain."""

import contextlib
import io
import os
import re
import unittest
from unittest import mock

import versus
from goldenlib import fields
from goldenlib.play import Difference, Unplayable

DIFFERENT = Difference("step 1: the answers differ", None)
SRC = os.path.join(versus.HERE, "..", "..", "crates", "engine", "src")


def at_step(step):
    return Difference(f"step {step}: the answers differ", None)


def exit_code(results, *args, seconds_each=0):
    """Runs versus.py for one minute. Each attempt takes `seconds_each` and gives the next of the results."""
    results = iter(results)
    now = [0]

    def play(*_):
        now[0] += seconds_each
        result = next(results)
        if isinstance(result, Exception):
            raise result
        return result

    with (
        mock.patch.object(versus, "play", play),
        mock.patch.object(versus, "time", mock.Mock(monotonic=lambda: now[0])),
        contextlib.redirect_stdout(io.StringIO()),
    ):
        return versus.main(["--replay=none", "--jobs=1", "--minutes=1", "--no-shrink", *args])


class Verdict(unittest.TestCase):
    def test_equal_histories_pass(self):
        self.assertEqual(exit_code([None] * 3, "--seeds=3"), 0)

    def test_a_difference_at_the_deadline_fails(self):
        self.assertEqual(exit_code([None] + [DIFFERENT] * 3, "--seeds=2", "--at-least=1", seconds_each=40), 1)

    def test_the_real_server_gets_its_attempts_after_the_deadline(self):
        self.assertEqual(exit_code([DIFFERENT, Unplayable(), None], "--seeds=1", seconds_each=70), 0)

    def test_a_difference_that_cannot_be_played_again_leaves_its_history_unplayed(self):
        results = [None, DIFFERENT] + [Unplayable()] * 5
        self.assertEqual(exit_code(results, "--seeds=2"), 1)
        self.assertEqual(exit_code(results, "--seeds=2", "--at-least=1"), 0)

    def test_a_difference_counts_only_if_it_repeats_and_no_recording_gets_further(self):
        for steps, code in (
            ((1, 5, 5), 1),
            ((1, 2, 5, 3, 5), 1),
            ((1, 2, 3, 4, 5, 6), 0),
            ((1, 1, 5, 1, 1, 1), 0),
        ):
            self.assertEqual(exit_code(map(at_step, steps), "--seeds=1"), code, steps)

    def test_too_few_histories_fail(self):
        self.assertEqual(exit_code([None] * 20, "--seeds=20", seconds_each=40), 1)
        self.assertEqual(exit_code([None] * 20, "--seeds=20", "--at-least=2", seconds_each=40), 0)
        self.assertEqual(exit_code([None] + [Unplayable()] * 3, "--seeds=2"), 1)


def read(*path):
    with open(os.path.join(SRC, *path), encoding="utf-8") as f:
        return f.read()


class Histories(unittest.TestCase):
    def test_every_field_that_the_engine_knows_is_drawn(self):
        for table, file, struct in (
            (fields.STREAM, "config.rs", "StreamConfig"),
            (fields.ORIGIN, "source.rs", "StreamSource"),
            (fields.CONSUMER, "consumer_config.rs", "ConsumerConfig"),
        ):
            body = re.search(rf"pub struct {struct} \{{(.*?)\n\}}", read("nats", "api", file), re.S).group(1)
            self.assertEqual(set(re.findall(r"pub (\w+):", body)), set(table) - {"pedantic"})

    def test_every_header_that_the_engine_knows_is_drawn(self):
        code = "".join(
            read(folder, file).partition("#[cfg(test)]")[0]
            for layer in ("nats", "jetstream", "server")
            for folder, _, files in os.walk(os.path.join(SRC, layer))
            for file in files
            if "tests" not in file
        )
        known = set(re.findall(r'"(Nats-[\w-]*\w)"', code))
        self.assertIn("Nats-Msg-Id", known)
        self.assertEqual(known - set(fields.HEADERS), set())

    def happens(self, kind, *patterns):
        """Asserts that one of the first histories of a kind has calls like these, in this order."""
        for seed in range(300):
            calls = iter([repr(one) for move in versus.KINDS[kind](seed).moves for one in move])
            if all(any(re.search(pattern, one) for one in calls) for pattern in patterns):
                return
        self.fail(f"no history has {patterns}")

    def test_the_dead_leader_of_two_replicas_is_removed(self):
        self.happens(
            "operations",
            "'lead', .'S', 'us-east-1'",
            "'num_replicas': 2",
            "kill_server",
            "PEER.REMOVE",
            "'req'",
        )

    def test_the_worker_of_a_copied_queue_is_deleted(self):
        self.happens(
            "operations",
            "workqueue",
            "'consumer', .'S', 'C'",
            "STREAM.CREATE.M",
            "'req', .'s.a'",
            "CONSUMER.DELETE.S.C",
        )

    def test_a_mirror_that_answers_direct_gets_is_promoted(self):
        self.happens(
            "operations", "'allow_direct': True", "STREAM.CREATE.M.*'mirror':", "'change'.*'mirror': None"
        )

    def test_max_deliver_is_lowered_after_a_redelivery(self):
        self.happens("in-flight", "'-NAK'", "'pull', .'in.C'", "'change', .'S.C'.*'max_deliver': 1")

    def test_a_missing_stream_is_updated_to_two_replicas(self):
        self.happens("settings", "'change', .'X'.*'num_replicas': 2")


if __name__ == "__main__":
    unittest.main()
