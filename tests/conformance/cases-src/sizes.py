"""The limits of sizes that a server has without any configuration."""

from goldenlib.dsl import case


@case("sizes-control-line", "numbers", "core", requires=["tcp"])
def _(c):
    """The arguments of an operation can have 4096 bytes; with more, the connection is closed."""
    c.connect(raw=True)
    c.raw('CONNECT {"verbose":false}\r\nPING\r\n', 1)
    c.raw(f"SUB {'x' * 4094} 1\r\nPING\r\n", 1)
    c.raw(f"SUB {'x' * 4095} 2\r\n", 1)
    c.closed()


@case("sizes-names", "numbers", "stream")
def _(c):
    """The name of a stream or a durable consumer can have 255 bytes, and its description 4096."""
    c.connect()
    c.stream("N" * 255, ["n"])
    c.stream("N" * 256, ["m"])
    c.stream("S", ["s"], description="d" * 4097)
    c.stream("S", ["s"])
    c.consumer("S", "C" * 255)
    c.consumer("S", "C" * 256)
    c.consumer("S", "C", description="d" * 4097)
