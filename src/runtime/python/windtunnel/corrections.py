"""Forms that are widely printed, but fail with the current nats-py, and how to correct them.

A correction looks at one node of the syntax tree. If that has the wrong form, it yields edits: a node, and
the text to put in its place. The rest of the fragment stays as the user wrote it.
"""

import ast
import re
from collections.abc import Callable
from typing import NamedTuple

from . import host
from .rewrite import called_name, parse


class Form(NamedTuple):
    """A row of the table."""

    # A pattern for the last line of the traceback, or None for a form that fails silently.
    error: str | None
    sentence: str
    correct: Callable


_FORMS = []


def _form(error, sentence):
    return lambda correct: _FORMS.append(Form(error, sentence, correct))


class _Source:
    """A fragment and its syntax tree, whose columns count bytes."""

    def __init__(self, code):
        self.code = code
        self.nodes = list(ast.walk(parse(code)))
        self._lines = code.encode().splitlines(keepends=True)

    def text(self, node):
        return ast.get_source_segment(self.code, node)

    def indentation(self, statement):
        return re.match(rb"\s*", self._lines[statement.lineno - 1])[0].decode()

    def span(self, node):
        """Returns the offsets of a node's first byte and of the byte after it."""
        ends = ((node.lineno, node.col_offset), (node.end_lineno, node.end_col_offset))
        return tuple(sum(map(len, self._lines[: line - 1])) + column for line, column in ends)

    def corrected(self, form):
        """Returns the code with one form corrected everywhere, or unchanged if that would not be Python."""
        edits = [(self.span(old), new) for node in self.nodes for old, new in form.correct(node, self)]
        if not edits:
            return self.code
        code = self.code.encode()
        for (start, end), text in sorted(edits, reverse=True):
            if not text:
                # An argument is removed with its comma.
                end += re.match(rb"(\s*,\s*)?", code[end:]).end()
                if code[end : end + 1] == b")":
                    start = re.search(rb"(,\s*)?\Z", code[:start]).start()
            code = code[:start] + text.encode() + code[end:]
        try:
            parse(code.decode())
        except SyntaxError, UnicodeError:
            # One edit was inside another.
            return self.code
        return code.decode()


def _keywords(node, *functions):
    """Returns the keyword arguments by name, if the node calls one of these functions."""
    return {keyword.arg: keyword for keyword in node.keywords} if called_name(node) in functions else {}


def _is_method(node, *names):
    return called_name(node) in names and isinstance(node.func, ast.Attribute)


def _is_text(node):
    return isinstance(node, ast.Constant) and isinstance(node.value, str)


@_form(
    "cannot create queue subscription",
    "In nats-py, a queue group must have the same name as its durable consumer.",
)
def _(node, source):
    given = _keywords(node, "subscribe")
    if "queue" in given and "durable" in given:
        yield given["queue"].value, source.text(given["durable"].value)


@_form(
    "'NoneType' object has no attribute",
    "A watcher yields None once, after the values that were already there.",
)
def _(node, source):
    if not (isinstance(node, ast.AsyncFor) and isinstance(node.target, ast.Name)):
        return
    watches = any(_is_method(other, "watch", "watchall") for other in source.nodes)
    entry = node.target.id
    first = node.body[0]
    loop = source.text(node)
    is_checked = re.search(rf"\b{entry} (is|==|!=) |\b(if|not) {entry}\b(?!\.)", loop)
    is_watcher = watches or "watch" in source.text(node.iter)
    is_read = re.search(rf"\b{entry}\.(operation|key|value|revision|name)\b", loop)
    if is_watcher and is_read and not is_checked and first.lineno > node.lineno:
        indent = source.indentation(first)
        step = indent.removeprefix(source.indentation(node))
        yield first, f"if {entry} is None:\n{indent}{step}continue\n{indent}{source.text(first)}"


@_form("'async for' requires .* got coroutine", "watch() and watchall() must be awaited to get the watcher.")
def _(node, source):
    if isinstance(node, ast.AsyncFor) and _is_method(node.iter, "watch", "watchall"):
        yield node.iter, f"await {source.text(node.iter)}"


@_form("'str' object has no attribute", "In nats-py, create_key_value() takes the name as bucket=.")
def _(node, source):
    if _is_method(node, "create_key_value") and node.args and _is_text(node.args[0]):
        yield node.args[0], f"bucket={source.text(node.args[0])}"


@_form(None, 'In nats-py, the operation of a put is None, not "PUT".')
def _(node, source):
    match node:
        case ast.Compare(ast.Attribute(attr="operation"), [ast.Eq() | ast.NotEq()], [ast.Constant("PUT")]):
            operator = "is" if isinstance(node.ops[0], ast.Eq) else "is not"
            yield node, f"{source.text(node.left)} {operator} None"


@_form(
    "'async for' requires .* got coroutine",
    "list(), keys() and history() return a list: await it, then loop.",
)
def _(node, source):
    if isinstance(node, ast.AsyncFor) and _is_method(node.iter, "list", "keys", "history"):
        call = source.text(node.iter)
        yield node, "for" + source.text(node).split("for", 1)[1].replace(call, f"await {call}", 1)


@_form(
    "'ObjectStore' object has no attribute 'info'",
    "In nats-py, an object store's info() is called get_info().",
)
def _(node, source):
    if isinstance(node, ast.Await) and _is_method(node.value, "info") and node.value.args:
        yield node.value.func, f"{source.text(node.value.func.value)}.get_info"


@_form("keyword argument 'domain'", "In nats-py, a source selects another domain by its API prefix.")
def _(node, source):
    if domain := _keywords(node, "StreamSource").get("domain"):
        name = domain.value
        prefix = f'"$JS.{name.value}.API"' if _is_text(name) else f'f"$JS.{{{source.text(name)}}}.API"'
        module = source.text(node.func).removesuffix("StreamSource")
        yield domain, f"external={module}ExternalStream(api={prefix})"
    elif (
        isinstance(node, ast.ImportFrom)
        and "ExternalStream" not in source.code
        and any("domain" in _keywords(other, "StreamSource") for other in source.nodes)
    ):
        yield from (
            (name, "ExternalStream, StreamSource")
            for name in node.names
            if source.text(name) == "StreamSource"
        )


@_form("detected cycle", "A mirror with the same name as its origin must state the origin's domain.")
def _(node, source):
    given = _keywords(node, "add_stream", "StreamConfig")
    if "name" in given and "mirror" in given:
        mirror = given["mirror"].value
        origin = _keywords(mirror, "StreamSource")
        is_same = "name" in origin and source.text(origin["name"]) == source.text(given["name"])
        if is_same and not origin.keys() & {"external", "domain"}:
            module = source.text(mirror.func).removesuffix("StreamSource")
            external = f'external={module}ExternalStream(api="$JS.{host.region}.API")'
            yield origin["name"], f"{source.text(origin['name'])}, {external}"


@_form("keyword argument 'replicas'", "In nats-py, the number of replicas is called num_replicas.")
def _(node, source):
    if replicas := _keywords(node, "add_stream", "update_stream", "StreamConfig").get("replicas"):
        yield replicas, f"num_{source.text(replicas)}"


@_form("keyword argument '(io_)?loop'", "nats-py and asyncio no longer take the event loop as an argument.")
def _(node, _source):
    given = _keywords(node, "connect", "sleep", "wait", "wait_for", "gather", "Queue", "Event")
    yield from ((given[name], "") for name in ("loop", "io_loop") if name in given)


@_form(
    r"no attribute '(auto_)?unsubscribe'|drain\(\) takes 1 positional",
    "Since nats-py 2, a subscription has its own unsubscribe() and drain().",
)
def _(node, source):
    if _is_method(node, "auto_unsubscribe", "unsubscribe", "drain") and node.args:
        subscription, *limit = map(source.text, node.args)
        is_client = re.search(r"\b(nc|client)\w*$", source.text(node.func.value))
        if is_client or node.func.attr == "auto_unsubscribe":
            method = node.func.attr.removeprefix("auto_")
            yield node, f"{subscription}.{method}({''.join(f'limit={count}' for count in limit)})"


@_form("no attribute 'timed_request'", "Since nats-py 2, timed_request() is called request().")
def _(node, source):
    if _is_method(node, "timed_request"):
        yield node.func, f"{source.text(node.func.value)}.request"


@_form("no attribute 'publish_request'", "Since nats-py 2, publish() accepts the reply subject.")
def _(node, source):
    if _is_method(node, "publish_request") and len(node.args) == 3:
        client = source.text(node.func.value)
        (subject, reply, payload) = map(source.text, node.args)
        reply = f"{client}.{reply}" if reply == "new_inbox()" else reply
        yield node, f"{client}.publish({subject}, {payload}, reply={reply})"


@_form("can't concat str to bytes|bytes-like object.*str", "A payload is bytes, so text must be encoded.")
def _(node, source):
    if _is_method(node, "publish", "request", "respond", "put", "create", "update"):
        position = 0 if node.func.attr == "respond" else 1
        for payload in node.args[position : position + 1]:
            is_json = called_name(payload) == "dumps" and source.text(payload.func) == "json.dumps"
            if is_json or _is_text(payload) or isinstance(payload, ast.JoinedStr):
                yield payload, f"{source.text(payload)}.encode()"


def correction(code, error):
    """Returns a hint with the corrected code if the last line of a traceback is due to a known form."""
    causes = [form for form in _FORMS if form.error and re.search(form.error, error)]
    sentences, corrected = correct(code, causes)
    return {"text": " ".join(sentences), "correction": corrected} if sentences else None


def correct(code, forms=_FORMS):
    """Returns the sentences about those of the forms that the code has, and the code without them."""
    source = _Source(code)
    sentences = []
    for form in forms:
        if (corrected := source.corrected(form)) != source.code:
            source = _Source(corrected)
            sentences.append(form.sentence)
    return sentences, source.code


def silent_failures(code):
    """Returns the sentences about forms in the code that do not work, but raise no error."""
    return [form.sentence for form in _FORMS if not form.error and _Source(code).corrected(form) != code]
