"""What comes in one write: a server processes all of it before its consumers deliver."""

import json

from goldenlib.dsl import case


def pull(consumer, reply, **request):
    body = json.dumps(request, separators=(",", ":"))
    return f"PUB $JS.API.CONSUMER.MSG.NEXT.S.{consumer} {reply} {len(body)}\r\n{body}\r\n"


def write(c, *lines):
    """Sends all of it at once, and waits until the server has processed it."""
    c.raw("".join(lines) + "PING\r\n", 1, conn="raw")


def begin(c, messages):
    c.connect()
    c.connect("raw", raw=True)
    write(c, 'CONNECT {"verbose":false}\r\n')
    c.stream("S", ["s"])
    for n in range(messages):
        c.req("s", str(n))
    for name in ("a", "b"):
        c.sub(name, name)


@case("consumer-together-priority", "consumers", "consumer", requires=["tcp"])
def _(c):
    """Of two pull requests in one write, the more urgent one gets everything, although it is the second."""
    begin(c, 3)
    c.consumer("S", "C", ack_policy="explicit", priority_groups=["g"], priority_policy="prioritized")
    write(
        c,
        *(
            pull("C", reply, batch=3, expires=5000000000, group="g", priority=priority)
            for reply, priority in (("a", 1), ("b", 0))
        ),
    )
    c.expect("b", 3)
    c.none("a", 200)


@case("consumer-together-pulls", "consumers", "consumer", requires=["tcp"])
def _(c):
    """Two pull requests in one write take turns, and both are told that there is no more."""
    begin(c, 5)
    c.consumer("S", "C", ack_policy="explicit")
    write(c, *(pull("C", reply, batch=5, no_wait=True) for reply in "ab"))
    c.expect("a", 4)
    c.expect("b", 3)
    c.note("what is published after a request in the same write comes before its messages")
    write(c, pull("C", "a", batch=1, expires=5000000000), "PUB s 3\r\nnew\r\n", "PUB a 3\r\nown\r\n")
    c.expect("a", 2)


@case("consumer-together-push", "consumers", "consumer", requires=["tcp"])
def _(c):
    """Who subscribes and unsubscribes in one write gets nothing of a push consumer; who stays gets
    everything."""
    begin(c, 3)
    c.consumer("S", "C", ack_policy="none", deliver_subject="d", deliver_group="g")
    c.raw("SUB d g 1\r\nSUB d g 2\r\nUNSUB 1\r\nPING\r\n", 7, conn="raw")
    c.consumer("S", "D", ack_policy="none", deliver_subject="e", deliver_group="g")
    c.raw("SUB e g 3\r\nUNSUB 3\r\nSUB e g 4\r\nPING\r\n", 7, conn="raw")
