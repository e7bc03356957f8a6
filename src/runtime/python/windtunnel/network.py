"""Connections to the simulated servers, as asyncio's transports."""

import asyncio
import errno
import itertools

from . import fragment, host, lines

# More commands than this in one write all get the line of the first, since a reply has room for few effects.
_MAX_SOURCES = 10_000


class Command(bytes):
    """Bytes that know the user's line that caused them, which is no longer running when they are written."""

    source = None


class Connection(asyncio.Transport):
    """A TCP connection. It has no buffers: the world takes all bytes at once, and delivers them in turns."""

    def __init__(self, network, number, address, protocol):
        super().__init__({"peername": address})
        self._network = network
        self._number = number
        self._protocol = protocol
        self._is_closing = False
        self._loop = asyncio.get_running_loop()
        self._owner = fragment.current.get()
        # Whether the server has accepted it, once that is known.
        self.accepted = self._loop.create_future()
        if self._owner:
            self._owner.connections[self] = None

    def handle(self, event):
        """Takes an event of the protocol: `opened`, `bytes` or `closed`."""
        if self._is_closing:
            return
        if not self.accepted.done():
            if event["event"] == "opened":
                self._protocol.connection_made(self)
            else:
                self._end()
            self.accepted.set_result(not self._is_closing)
        elif self.accepted.cancelled():
            self.close()
        elif event["event"] == "bytes":
            self._protocol.data_received(bytes(event["bytes"]))
        elif not self._protocol.eof_received():
            self.close()

    def write(self, data):
        self._send(bytes(data), lines.running())

    def writelines(self, list_of_data):
        if len(list_of_data) > _MAX_SOURCES:
            return self._send(b"".join(list_of_data), getattr(list_of_data[0], "source", None))
        for source, group in itertools.groupby(list_of_data, lambda data: getattr(data, "source", None)):
            self._send(b"".join(group), source)

    def _send(self, data, source):
        if data and not self._is_closing:
            self._network.sent += len(data)
            host.add_effect("bytes", conn=self._number, bytes=data, source=source)

    def close(self):
        if not self._is_closing:
            self._end()
            host.add_effect("close", conn=self._number)
            self._loop.call_soon(self._protocol.connection_lost, None)

    abort = close

    def _end(self):
        self._is_closing = True
        if self._owner:
            del self._owner.connections[self]

    def is_closing(self):
        return self._is_closing

    def can_write_eof(self):
        return False

    def get_write_buffer_size(self):
        return 0


class Network:
    """All connections of a program."""

    def __init__(self):
        self._connections = []
        # The number of bytes that they have sent.
        self.sent = 0

    async def connect(self, protocol, hostname, port):
        """Returns a new connection. Raises ConnectionRefusedError if the server is down."""
        number = len(self._connections)
        connection = Connection(self, number, (hostname, port), protocol)
        self._connections.append(connection)
        host.add_effect("open", conn=number, host=str(hostname or "localhost"), port=int(port or 4222))
        try:
            if await connection.accepted:
                return connection
        except asyncio.CancelledError:
            connection.close()
            raise
        raise ConnectionRefusedError(errno.ECONNREFUSED, f"Connect call failed {(hostname, port)}")

    def handle(self, event):
        """Passes an event of the protocol to its connection."""
        self._connections[event["conn"]].handle(event)
