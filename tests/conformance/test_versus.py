"""Tests the verdict of versus.py, with a scripted player and clock in place of the servers."""
import contextlib
import io
import unittest
from unittest import mock

import versus
from goldenlib.play import Difference, Unplayable

DIFFERENT = Difference("step 1: the answers differ", None)


def exit_code(results, *args, seconds_each=0):
    """Runs versus.py for one minute. Each attempt takes `seconds_each` and gives the next of the results."""
    results, now = iter(results), [0]

    def play(*_):
        now[0] += seconds_each
        result = next(results)
        if isinstance(result, Exception):
            raise result
        return result

    with (mock.patch.object(versus, "play", play),
          mock.patch.object(versus, "time", mock.Mock(monotonic=lambda: now[0])),
          contextlib.redirect_stdout(io.StringIO())):
        return versus.main(["--replay=none", "--jobs=1", "--minutes=1", "--no-shrink", *args])


class Verdict(unittest.TestCase):
    def test_equal_histories_pass(self):
        self.assertEqual(exit_code([None] * 3, "--seeds=3"), 0)

    def test_a_difference_at_the_deadline_fails(self):
        self.assertEqual(exit_code([None] + [DIFFERENT] * 3, "--seeds=2", "--at-least=1", seconds_each=40), 1)

    def test_the_real_server_gets_its_attempts_after_the_deadline(self):
        self.assertEqual(exit_code([DIFFERENT, Unplayable(), None], "--seeds=1", seconds_each=70), 0)

    def test_a_difference_counts_when_it_cannot_be_played_again(self):
        results = [None, DIFFERENT, Unplayable(), Unplayable()]
        self.assertEqual(exit_code(results, "--seeds=2", "--at-least=1"), 1)

    def test_too_few_histories_fail(self):
        self.assertEqual(exit_code([None] * 20, "--seeds=20", seconds_each=40), 1)
        self.assertEqual(exit_code([None] * 20, "--seeds=20", "--at-least=2", seconds_each=40), 0)
        self.assertEqual(exit_code([None] + [Unplayable()] * 3, "--seeds=2"), 1)


if __name__ == "__main__":
    unittest.main()
