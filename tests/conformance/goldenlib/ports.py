"""Free ports for servers that must know them before they start.

A port that is free now may be chosen a second time before its server listens, by this process or by a test
that runs beside it. So a chosen port is reserved: its number is bound for UDP, which the servers do not use.
"""

import collections
import itertools
import os
import socket
import threading
import urllib.request

HOST = "127.0.0.1"

# Opens URLs of that host. `urlopen` would send even those to the machine's proxy.
LOOPBACK_HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))

# Below those that systems give to outgoing connections.
PORTS = range(10000, 32000)

# The number of ports that stay reserved, the latest ones. Each costs a file descriptor, of which macOS allows
# 256.
RESERVED = 128

_lock = threading.Lock()
_reservations = collections.deque()
# In turn, so that a port is not given out again soon; each process begins elsewhere.
_candidates = itertools.islice(itertools.cycle(PORTS), os.getpid() * 97 % len(PORTS), None)


def free_port():
    """Returns a port on which nothing listens, and which no other test is about to use."""
    with _lock:
        for port in itertools.islice(_candidates, len(PORTS)):
            if reserve(port):
                return port
    raise RuntimeError(f"no port from {PORTS[0]} to {PORTS[-1]} is free")


def reserve(port):
    """Reserves a port. Returns False if it is in use or reserved already."""
    reservation = socket.socket(type=socket.SOCK_DGRAM)
    try:
        reservation.bind((HOST, port))
        with socket.socket() as probe:
            probe.bind((HOST, port))
    except OSError:
        reservation.close()
        return False
    _reservations.append(reservation)
    if len(_reservations) > RESERVED:
        _reservations.popleft().close()
    return True
