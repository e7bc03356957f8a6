"""Tests that two servers never get the same port, although neither listens when its port is chosen."""

import os
import socket
import subprocess
import sys
import unittest

from goldenlib import ports

HERE = os.path.dirname(os.path.abspath(__file__))


class Ports(unittest.TestCase):
    def test_a_process_gets_different_ports(self):
        chosen = [ports.free_port() for _ in range(3 * ports.RESERVED)]
        self.assertEqual(len(set(chosen)), len(chosen))

    def test_another_process_cannot_reserve_a_chosen_port(self):
        code = f"from goldenlib import ports; print(ports.reserve({ports.free_port()}))"
        self.assertEqual(
            subprocess.check_output([sys.executable, "-c", code], cwd=HERE, encoding="utf-8").strip(), "False"
        )

    def test_a_server_can_listen_on_a_chosen_port(self):
        socket.create_server((ports.HOST, ports.free_port())).close()

    def test_the_port_of_another_server_is_not_reserved(self):
        with socket.create_server((ports.HOST, 0)) as server:
            self.assertFalse(ports.reserve(server.getsockname()[1]))


if __name__ == "__main__":
    unittest.main()
