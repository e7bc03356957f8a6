"""Runs samples and the console's lines with hostile names and payloads, and with stand-ins for the clients.

    hostile.py SHOW_CALLS GO

Each call is made with a harmless marker, and with each hostile text in its place. The client must get the
same strings in both cases, except for that text.
"""

import ast
import asyncio
import contextlib
import json
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SHOW_CALLS, GO = sys.argv[1:]
NODE_RUNNER = Path(__file__).resolve().parent.parent / "node" / "hostile.mjs"
MARK = "MARK"
# An injected command is `nats` itself, which shows as a second call. Names cannot have spaces or dots.
TEXTS = [
    *("hi $(nats x)\0", "$(nats)", "`nats`", "';nats;'", '";nats;"', "\\';nats;#", "a\\", "a,"),
    *("!!", "~", "=sh", "{a,b}", "*", "#", 'it\'s "both"', '"#;`${nc}`', "é流🙂"),
    # Keys of a terminal: Enter, Ctrl+U, Tab, Backspace, and the end of a bracketed paste.
    *("a\nnats\n#", "a\rnats\r", "\x15nats\n", "a\tb", "\x7f\x7f;nats;", "\x1b[201~"),
    *('"\u2028nats', '"\u202e', "\ufeff", "\x9b"),
    # The syntax of the CLI, and that of our own templates.
    *("--server=evil", "-f", "-$(nats)", "@secrets", "{{ID}}", "{{{", "$subject$body~ttl~?"),
]
UNPRINTABLE = re.compile("[\0-\x08\x0b-\x1f\x7f-\x9f\u2028-\u202e\ufeff]")
NO_SAMPLE = "There is no sample"
LITERAL_BRACES = '{{"{{"}}'


def calls(text):
    """Returns calls that have the text in some of their places."""

    def publish(**message):
        return {"call": "publish", "message": {"subject": "a", "text": "b", **message}}

    def api(endpoint, **body):
        return {"call": "api", "subject": f"$JS.{endpoint}", "body": json.dumps(body) if body else ""}

    def stream(name, **config):
        subjects = {} if "mirror" in config else {"subjects": ["s"]}
        return api(f"API.STREAM.CREATE.{name}", name=name, **subjects | config)

    origin = {"name": text, "external": {"api": f"$JS.{text}.API"}}

    def put(**meta):
        content = {"text": "x"}
        return {
            "call": "object",
            "act": "put",
            "bucket": "b",
            "name": f"../{text}",
            "meta": meta,
            "content": content,
        }

    return {
        "payload": publish(text=text),
        "subject": publish(subject=text),
        "header name": publish(headers=[[text, "v"]]),
        "header value": publish(headers=[["H", text]]),
        "queue": {"call": "subscribe", "subject": text, "queue": text},
        "stream": api(f"API.STREAM.DELETE.{text}"),
        "consumer": api(f"API.CONSUMER.INFO.S.{text}"),
        "domain": api(f"{text}.API.STREAM.INFO.S"),
        "description": stream("S", description=text),
        "subjects": stream("S", subjects=[text], subject_transform={"src": text, "dest": text}),
        "mirror": stream("S", mirror=origin),
        "bucket mirror": stream("KV_b", mirror=origin),
        "unknown option": stream("S", **{text: 1}),
        "key": {"call": "kv", "act": "get", "bucket": text, "key": text},
        "value": {"call": "kv", "act": "put", "bucket": "b", "key": "k", "value": text},
        "object": {"call": "object", "act": "info", "bucket": "b", "name": text},
        "file": put(description=text),
        "metadata": stream("S", metadata={"name": text}),
        "placement": stream("S", placement={"cluster": text, "tags": [text]}),
    }


def run(*command, stdin=""):
    """Runs a program in an empty folder, and returns its output."""
    with tempfile.TemporaryDirectory() as folder:
        # Without a session of its own, an interactive shell would take over the terminal.
        done = subprocess.run(
            command, input=stdin.encode(), capture_output=True, cwd=folder, start_new_session=True
        )
    if done.returncode:
        raise AssertionError(done.stderr.decode(errors="replace"))
    return done.stdout.decode()


def strings(value):
    """Returns all strings in a nested value, also those within JSON objects."""
    if isinstance(value, bytes):
        value = value.decode()
    if isinstance(value, str) and value.startswith('{"'):
        with contextlib.suppress(ValueError):
            value = json.loads(value)
    if isinstance(value, dict):
        value = list(value.items())
    if isinstance(value, list | tuple):
        return [string for item in value for string in strings(item)]
    return [value] if isinstance(value, str) else []


def read_as_cli(words):
    """Returns the values and the marked options in a command's words, as the real CLI tells them apart."""
    end = words.index("--") if "--" in words else len(words)
    found = words[end + 1 :]
    for word in words[:end]:
        if word.startswith(("-", "@")):
            name, *value = word.split("=", 1)
            found += ["option " + name.replace("--header", "-H"), *value]
        else:
            found.append(word)
    if words[1:2] not in (["pub"], ["request"]):
        return found
    # The name of a header is no template.
    return [word if word.endswith(":v") else expand_template(word) for word in found]


def expand_template(word):
    return "{{".join(part.replace("{{", "ACTION") for part in word.split(LITERAL_BRACES))


def run_shell(codes):
    """Types each command into an interactive Bash, with its line editor and history expansion."""
    setup = "unset HISTFILE; exec 3>&1; nats() { printf '%s\\0' nats \"$@\" >&3; }\n"
    bash = ("env", "LC_ALL=C.UTF-8", "TERM=dumb", "bash", "--norc", "-i")
    for code in codes:
        output = run(*bash, stdin=f"{setup}{code.removeprefix('cli> ')}\nexit 0\n")
        yield read_as_cli(output.split("\0")[:-1])


class StandIn(contextlib.AbstractContextManager):
    """Stands for any object of a client, and records the arguments of all calls."""

    def __init__(self):
        self.passed = []

    def __getattr__(self, _):
        return self

    def __call__(self, *args, **kwargs):
        self.passed.append((args, kwargs))
        return self

    def __await__(self):
        yield
        return self

    def __aiter__(self):
        return self

    async def __anext__(self):
        raise StopAsyncIteration

    def __contains__(self, _):
        return False

    def __exit__(self, *_):
        pass


def run_python(codes):
    types = ("StreamSource", "ExternalStream", "SubjectTransform", "ObjectMeta", "Placement")
    for code in codes:
        stand_in = StandIn()
        names = dict.fromkeys(("nc", "js", "open", "print", "json", *types), stand_in)
        asyncio.run(eval(compile(code, "sample", "exec", ast.PyCF_ALLOW_TOP_LEVEL_AWAIT), names))
        yield stand_in.passed


def run_node(codes):
    return json.loads(run("node", NODE_RUNNER, stdin=json.dumps(codes)))


GO_PROGRAM = """package main
import "fmt"
type conn struct{}
func (conn) Publish(subject string, data []byte) error { fmt.Printf("%x\\n", data); return nil }
func samples(nc conn) (err error) { SAMPLES; return }
func main() { samples(conn{}) }
"""
RUST_PROGRAM = """use std::task::{Context, Waker};
struct Client;
impl Client {
    async fn publish(&self, _: &str, data: Vec<u8>) -> Option<()> { Some(println!("{data:?}")) }
}
async fn samples(client: Client) -> Option<()> { SAMPLES None }
fn main() { _ = Box::pin(samples(Client)).as_mut().poll(&mut Context::from_waker(Waker::noop())); }
"""


def run_go(codes):
    with tempfile.TemporaryDirectory() as folder:
        source = Path(folder, "main.go")
        source.write_bytes(GO_PROGRAM.replace("SAMPLES", "".join(codes)).encode())
        return map(bytes.fromhex, run(GO, "run", source).splitlines())


def run_rust(codes):
    with tempfile.TemporaryDirectory() as folder:
        program = Path(folder, "samples.exe")
        source = RUST_PROGRAM.replace("SAMPLES", "".join(codes))
        run("rustc", "--edition=2024", "-o", program, "-", stdin=source)
        return [bytes(json.loads(line)) for line in run(program).splitlines()]


class DataStaysData(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        made = {(place, text): call for text in [MARK, *TEXTS] for place, call in calls(text).items()}
        shown = json.loads(run(SHOW_CALLS, stdin=json.dumps(list(made.values()))))
        cls.shown = dict(zip(made, shown, strict=True))

    def check(self, language, runner, places=None):
        for place in places or calls(MARK):
            texts = [text for text in [MARK, *TEXTS] if "Python" in self.shown[place, text]]
            texts = [text for text in texts if NO_SAMPLE not in self.shown[place, text][language]]
            self.assertGreater(len(texts), 1, f"the engine refuses every hostile {place}")
            codes = [self.shown[place, text][language] for text in texts]
            results = [strings(result) for result in runner(codes)]
            self.assertTrue(results[0], codes[0])
            for text, code, result in zip(texts, codes, results, strict=True):
                with self.subTest(place=place, text=text, code=code):
                    expected = [string.replace(MARK, text) for string in results[0]]
                    if code.removeprefix("cli> ").startswith("nats request"):
                        # The console and the CLI fall back to this where their flags do not take the text.
                        call = calls(text)[place]
                        expected = strings(["nats", "request", call["subject"], call["body"]])
                    if runner is run_shell:
                        # An argument ends at a NUL byte.
                        expected = [string.split("\0")[0] for string in expected]
                        result = [string.split("\0")[0] for string in result]
                    self.assertCountEqual(result, expected)
                    self.assertNotRegex(code, UNPRINTABLE)

    def test_cli(self):
        self.check("nats CLI", run_shell)

    def test_console(self):
        self.check("console", run_shell)

    def test_python(self):
        self.check("Python", run_python)

    def test_javascript(self):
        self.check("JavaScript", run_node)

    # These two would need a typed stand-in for each call. All calls write their literals in the same way.
    def test_go(self):
        self.check("Go", run_go, ["payload"])

    def test_rust(self):
        self.check("Rust", run_rust, ["payload"])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
