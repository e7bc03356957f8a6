"""Awkward JSON: how the server's library reads it, and the words in which it refuses it."""

import contextlib

from goldenlib.dsl import case


def create_streams(c, bodies):
    """Creates a stream with each body; @ stands for the member with its name."""
    c.connect()
    for n, body in enumerate(bodies):
        body = body.encode() if isinstance(body, str) else body
        send(c, f"STREAM.CREATE.S{n}", body.replace(b"@", b'"name":"S%d"' % n))


def send(c, endpoint, body):
    with contextlib.suppress(UnicodeDecodeError):
        body = body.decode() if isinstance(body, bytes) else body
    c.req("$JS.API." + endpoint, body, exact=True)


@case("json-repeated-keys", "json", "stream")
def _(c):
    """The last of several members with one name wins, whatever their case; objects are merged."""
    create_streams(
        c,
        [
            '{@,"max_msgs":1,"max_msgs":2}',
            '{@,"max_msgs":1,"MAX_MSGS":2}',
            '{@,"MAX_MSGS":1,"max_msgs":2}',
            '{@,"max_msgs":"x","max_msgs":2}',
            '{@,"storage":"tape","storage":"file"}',
            '{@,"subjects":["a","b"],"subjects":["c"]}',
            '{@,"metadata":{"a":"1","b":"2"},"metadata":{"b":"3","c":"4","c":"5"}}',
            '{@,"consumer_limits":{"max_ack_pending":5},"consumer_limits":{"inactive_threshold":1000000000}}',
            '{@,"subjects":["r"],"republish":{"src":"r"},"republish":{"dest":"d"}}',
            '{@,"pedantic":true,"pedantic":false,"max_msgs":-5}',
        ],
    )


@case("json-letter-case", "json", "stream")
def _(c):
    """Names of members may have any case, and escapes; words may not."""
    create_streams(
        c,
        [
            '{@,"Max_Msgs":3,"CONSUMER_LIMITS":{"Max_Ack_Pending":4}}',
            '{@,"max_\\u006dsgs":3}',
            '{@,"max_m\u017fgs":3,"no_ac\u212a":true}',
            '{@,"maxmsgs":3}',
            '{@,"Max_Msgs":"x"}',
            '{@,"PEDANTIC":true,"max_msgs":-5}',
            '{@,"storage":"Memory"}',
            '{@,"storage":"m\\u0065mory"}',
            '{@,"compression":"s\\u0032"}',
            '{@,"metadata":{"a":"1","A":"2"}}',
        ],
    )


@case("json-null", "json", "stream")
def _(c):
    """Null leaves numbers, texts and structs as they are, empties lists, maps and pointers, and is no
    word."""
    create_streams(
        c,
        [
            '{@,"max_msgs":null,"description":null,"subjects":null,"mirror":null,"metadata":null,"consumer_limits":null}',
            '{@,"max_msgs":5,"max_msgs":null,"description":"d","description":null,"deny_purge":true,"deny_purge":null}',
            '{@,"subjects":["a"],"subjects":null}',
            '{@,"metadata":{"a":"1"},"metadata":null,"metadata":{"b":null}}',
            '{@,"republish":{"src":"r","dest":"d"},"republish":null}',
            '{@,"consumer_limits":{"max_ack_pending":5},"consumer_limits":null}',
            '{@,"subjects":[null]}',
            '{@,"storage":null}',
            '{@,"compression":null}',
            '{@,"persist_mode":null}',
            "null",
        ],
    )


@case("json-wrong-types", "json", "stream")
def _(c):
    """The error names what was found, where, and Go's type."""
    fields = [
        '"description":5',
        '"description":true',
        '"max_msgs":[]',
        '"max_msgs":{}',
        '"max_age":"1s"',
        '"max_age":1.5',
        '"num_replicas":"3"',
        '"max_msg_size":2147483648',
        '"first_seq":-1',
        '"no_ack":1',
        '"no_ack":"true"',
        '"subjects":"a"',
        '"subjects":5',
        '"subjects":{}',
        '"subjects":["a",5]',
        '"subjects":[["a"]]',
        '"metadata":[]',
        '"metadata":{"k":5}',
        '"mirror":5',
        '"mirror":{"name":5}',
        '"mirror":{"zz":5}',
        '"sources":{}',
        '"sources":[5]',
        '"sources":[{"name":"A"},{"opt_start_seq":"x"}]',
        '"sources":[{"subject_transforms":5}]',
        '"placement":{"tags":[1]}',
        '"consumer_limits":[]',
        '"consumer_limits":{"max_ack_pending":1.0}',
        '"pedantic":"yes"',
        '"storage":5',
        '"storage":{ "a" : 1 }',
        '"retention":"x"',
        '"discard":"x"',
        '"compression":5',
        '"compression":"zip"',
        '"persist_mode":"x"',
        '"persist_mode":""',
        '"mirror":{"opt_start_time":5}',
        '"mirror":{"opt_start_time":"soon"}',
    ]
    create_streams(c, [f"{{@,{field}}}" for field in fields] + ["[]", "5", '"a"', "true"])


@case("json-numbers", "json", "stream")
def _(c):
    """Whole numbers are written without fraction and exponent; an error quotes a number as it was written."""
    create_streams(
        c,
        [
            f"{{@,{field}}}"
            for field in [
                '"max_msgs":-0',
                '"first_seq":-0',
                '"max_msgs":-0.0',
                '"max_msgs":1e3',
                '"max_msgs":1E+400',
                '"max_msgs":9223372036854775808',
                '"description":"v 1.50","max_msgs":1.5',
                '"description":1e400',
            ]
        ],
    )


@case("json-invalid-text", "json", "stream")
def _(c):
    """Bytes that are not UTF-8, and halves of surrogate pairs, become replacement characters."""
    create_streams(
        c,
        [
            b'{@,"description":"caf\xe9"}',
            b'{@,"description":"\xf0\x9f\x98 \xed\xa0\xbd \xc0\x80"}',
            b'{@,"metadata":{"\xff":"\xfe"}}',
            b'{@,"caf\xe9":1}',
            b'{@,"description":"\xe9",oops}',
            '{@,"description":"\\ud83d"}',
            '{@,"description":"\\ude00 \\ud83d\\u0041 \\ud83d\\ud83d\\ude00 \\ud83d\\n \\\\ud83d"}',
            '{@,"\\ud83d":1}',
            '{@,"\\u0001\\u00e4\\u007f\'":1}',
            '{@,"storage":"\u00e4\\n"}',
        ],
    )


@case("json-several-errors", "json", "stream")
def _(c):
    """Which of several errors is reported."""
    create_streams(
        c,
        [
            '{@,"max_msgs":"x","description":5}',
            '{@,"description":5,"max_msgs":"x"}',
            '{@,"zz":1,"aa":1}',
            '{@,"zz":1,"max_msgs":"x"}',
            '{@,"max_msgs":"x","zz":1}',
            '{@,"max_msgs":"x","storage":"tape"}',
            '{@,"storage":"tape","max_msgs":"x"}',
            '{@,"zz":1,"storage":"tape"}',
            '{@,"pedantic":1,"max_msgs":"x"}',
            '{@,"max_msgs":"x","pedantic":1}',
            '{@,"max_msgs":1,"description":5,"max_msgs":"x"}',
            '{@,"mirror":{"zz":1},"max_msgs":"x"}',
            '{@,"max_msgs":"x",oops}',
            '{@,"zz":%s}' % ("[" * 200 + "]" * 200),
        ],
    )


@case("json-concatenated", "json", "stream")
def _(c):
    """Several values in one body are read one after the other into the same request."""
    create_streams(
        c,
        [
            '{@}{"max_msgs":2}',
            '{@,"max_msgs":1} \n {"max_msgs":2,"max_bytes":4096} ',
            '{@,"metadata":{"a":"1"}}{"metadata":{"b":"2"}}',
            "{@} null",
            "null{@}",
            "{@} 5",
            '{@}{"zz":1}',
            "{@}x",
            "{@}{",
            '{@,"max_msgs":"x"}{oops',
            " ",
        ],
    )


@case("json-other-requests", "json", "consumer")
def _(c):
    """The same rules hold for consumers, and for the requests that may have unknown members."""
    c.connect()
    c.stream("S", ["s"], allow_direct=True)
    c.req("s", "1")
    for n, config in enumerate(
        [
            '"ack_policy":"explicit","ACK_WAIT":1000000000,"ack_wait":null',
            '"backoff":5',
            '"backoff":["1s"]',
            '"ack_policy":null',
            '"deliver_policy":5',
            '"replay_policy":"x"',
            '"priority_policy":5',
            '"max_deliver":1.5',
            '"opt_start_time":null,"pause_until":null',
            '"rate_limit_bps":-1',
        ]
    ):
        send(
            c,
            f"CONSUMER.CREATE.S.C{n}",
            f'{{"stream_name":"S","config":{{"durable_name":"C{n}",{config}}}}}',
        )
    send(
        c,
        "CONSUMER.CREATE.S.D",
        '{"config":{"durable_name":"D"},"stream_name":"S","config":{"max_deliver":2}}',
    )
    send(c, "CONSUMER.CREATE.S.D", '{"stream_name":"S","config":{"durable_name":"D"},"action":null}')
    for body in [
        '{"batch":"x","batch":1}',
        '{"expires":1e3}',
        '{"min_pending":true}',
        '{"priority":"1"}',
        '{"batch":1}{}',
        b'{"zz":"\xff","BATCH":1,"no_wait":true,"no_wait":null}',
    ]:
        send(c, "CONSUMER.MSG.NEXT.S.C0", body)
    for body in ['{"seq":9,"SEQ":1,"zz":"\\ud83d"}', '{"seq":9}{"seq":1}', '{"seq":"1"}']:
        send(c, "DIRECT.GET.S", body)
    send(c, "STREAM.MSG.GET.S", '{"seq":1,"seq":null}')
    send(c, "STREAM.INFO.S", '{"offset":"x"}')
    send(c, "CONSUMER.UNPIN.S.C0", '{"group":5}')
    send(c, "STREAM.RESTORE.R", '{"config":{"name":5}}')
