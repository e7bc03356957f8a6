"""Explains a name that is not defined, and makes a stand-in for one that an article leaves to its reader.

The stand-in follows from how the code uses the name. Where that does not tell what it is, there is none.
"""

import ast
import builtins
import difflib
import importlib
import linecache
import traceback

from nats.js.object_store import ObjectStore

from . import lines
from .rewrite import called_name, own_nodes, parse

_TEXT = '"sample"'
_BYTES = 'b"sample"'
# Three chunks of an object store.
_OBJECT = 'b"sample" * 50_000'
_FUNCTION = "def"
_COROUTINE = "async def"
# If the uses of a name differ, the first of these wins.
_KINDS = (_COROUTINE, _FUNCTION, _OBJECT, _BYTES, _TEXT)
# The client's methods that take a payload, with its position.
_PAYLOADS = {"publish": 1, "request": 1, "respond": 0, "put": 1, "create": 1, "update": 1}
_KEYWORDS = {
    **dict.fromkeys(("payload", "data", "value"), _BYTES),
    **dict.fromkeys(("subject", "name", "bucket", "key", "stream", "durable", "queue", "description"), _TEXT),
    "cb": _COROUTINE,
}
# The functions for which sample text would only cause the next error.
_NEED_MORE = {"connect", "fetch", "float", "int", "loads", "open", "range", "sleep", "add_stream"}
# The modules whose functions are often used without their import.
_LIBRARIES = ("collections", "functools", "time", "uuid")
_FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)


def _trees():
    for code in lines.codes():
        try:
            yield parse(code)
        except SyntaxError:
            continue


def _defines(node, name):
    match node:
        case ast.Name(own, ast.Store()) | ast.alias(own, None) | ast.alias(_, own):
            return own == name
    return isinstance(node, (*_FUNCTIONS, ast.ClassDef)) and node.name == name


def _is_local(name, function):
    nodes = own_nodes(function)
    is_global = any(isinstance(node, (ast.Global, ast.Nonlocal)) and name in node.names for node in nodes)
    return not is_global and any(_defines(node, name) for node in nodes)


class _Uses:
    """Tells what a fragment takes its expressions for. `variables` are those at the error."""

    def __init__(self, code, variables):
        self._parents = {
            child: node for node in ast.walk(parse(code)) for child in ast.iter_child_nodes(node)
        }
        self._variables = variables

    def stand_in(self, name):
        """Returns the code that defines a name, or None."""
        uses = [node for node in self._parents if isinstance(node, ast.Name) and node.id == name]
        kind = self._common_kind(uses)
        if kind not in (_FUNCTION, _COROUTINE):
            return kind and f"{name} = {kind}\n"
        results = [self._parents[use] for use in uses if called_name(self._parents[use]) == name]
        if kind == _COROUTINE:
            results = [self._parents[call] for call in results]
        result = self._common_kind(results)
        ending = f"    return {result}\n" if result in (_OBJECT, _BYTES, _TEXT) else ""
        return f'{kind} {name}(*args, **kwargs):\n    print("{name}", *args, *kwargs.values())\n{ending}\n'

    def _common_kind(self, nodes):
        kinds = set(map(self._kind, nodes))
        return None if None in kinds else min(kinds, key=_KINDS.index, default=None)

    def _kind(self, node):
        parent = self._parents[node]
        match parent:
            case ast.Call(func) if func is node:
                outer = self._parents[parent]
                is_awaited = isinstance(outer, ast.Await) or called_name(outer) in (
                    "create_task",
                    "gather",
                    "run",
                )
                return _COROUTINE if is_awaited else _FUNCTION
            case ast.Call() if _PAYLOADS.get(called_name(parent)) == parent.args.index(node):
                return self._payload(parent)
            case ast.Call():
                return None if called_name(parent) in _NEED_MORE else _TEXT
            case ast.keyword(keyword):
                kind = _KEYWORDS.get(keyword)
                return self._payload(self._parents[parent]) if kind == _BYTES else kind
            case ast.Attribute(attr=method):
                return {"encode": _TEXT, "decode": _BYTES}.get(method)
            case ast.FormattedValue(format_spec=None) | ast.Dict() | ast.List():
                return _TEXT
        return None

    def _payload(self, call):
        match call:
            case ast.Call(ast.Attribute(ast.Name(receiver), "put")):
                if isinstance(self._variables.get(receiver), ObjectStore):
                    return _OBJECT
        return _BYTES


def _is_slip(name, known):
    """Returns whether a name lacks its import, or is close to a known one. The traceback names that one."""
    is_member = any(hasattr(importlib.import_module(module), name) for module in _LIBRARIES)
    is_class = name[0].isupper() and not name.isupper()
    return is_member or is_class or bool(difflib.get_close_matches(name, known, cutoff=0.8))


def hint(error, code):
    """Returns the hint for a NameError that has ended the fragment with this code."""
    name = error.name
    nodes = [node for tree in _trees() for node in ast.walk(tree)]
    for function in reversed(nodes):
        if isinstance(function, _FUNCTIONS) and _is_local(name, function):
            return {"text": f"{name} is a variable inside {function.name}(). Other code cannot see it."}
    if any(_defines(node, name) for node in nodes):
        return {"text": f"The line that defines {name} has not run yet, or has failed."}
    text = f"{name} is not defined."
    # It may be in a function of an earlier fragment.
    *_, (frame, _line) = traceback.walk_tb(error.__traceback__)
    variables = {**frame.f_builtins, **frame.f_globals, **frame.f_locals}
    source = "".join(linecache.getlines(frame.f_code.co_filename))
    stand_in = None if _is_slip(name, variables) else _Uses(source, variables).stand_in(name)
    if not stand_in:
        return {"text": text}
    return {"text": f"{text} A stand-in lets the code continue.", "correction": _with(stand_in, code)}


def add_missing(code, variables):
    """Returns sentences, and the code with stand-ins for the names at which it would fail next."""
    nodes = [node for tree in (*_trees(), parse(code)) for node in ast.walk(tree)]
    if any(_defines(node, "*") for node in nodes):
        return [], code
    known = {**vars(builtins), **variables}
    # Parameters, caught errors and the captures of patterns.
    bound = {getattr(node, field, None) for node in nodes for field in ("name", "rest")}
    bound |= {node.arg for node in nodes if isinstance(node, ast.arg)}
    used = {node.id for node in ast.walk(parse(code)) if isinstance(node, ast.Name)}
    uses = _Uses(code, known)
    sentences = []
    for name in sorted(used - bound - known.keys()):
        if any(_defines(node, name) for node in nodes) or _is_slip(name, known):
            continue
        if stand_in := uses.stand_in(name):
            sentences.append(f"{name} is not defined, so it gets a stand-in.")
            code = _with(stand_in, code)
    return sentences, code


def _with(stand_in, code):
    """Returns code that begins with a stand-in."""
    # Nothing may come before these imports.
    futures = [node.end_lineno for node in parse(code).body if getattr(node, "module", None) == "__future__"]
    rows = code.splitlines(keepends=True)
    rows.insert(max(futures, default=0), f"# A stand-in. Replace it with your own.\n{stand_in}\n")
    return "".join(rows)
