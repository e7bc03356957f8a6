"""Provides what articles take for granted: `nc`, `js`, the usual imports, sample files.

A fragment gets a name only if it uses it and nothing defines it. So it connects only if it needs to.
"""

import asyncio
import base64
import builtins
import contextvars
import dis
import importlib
import os
import pickle
import re
import sys
import types

import nats

_URL = "nats://localhost:4222"
_MODULES = {
    "argparse",
    "asyncio",
    "base64",
    "contextlib",
    "dataclasses",
    "functools",
    "hashlib",
    "io",
    "itertools",
    "json",
    "logging",
    "math",
    "nats",
    "os",
    "pickle",
    "random",
    "re",
    "signal",
    "ssl",
    "sys",
    "time",
    "uuid",
}
# The names that are imported from a module.
_MEMBERS = {
    "NATS": "nats",
    "api": "nats.js",
    "Msg": "nats.aio.msg",
    "JetStreamContext": "nats.js",
    "dataclass": "dataclasses",
    "Path": "pathlib",
    "BytesIO": "io",
    "datetime": "datetime",
    "timedelta": "datetime",
    "timezone": "datetime",
    "Any": "typing",
    "Dict": "typing",
    "List": "typing",
    "Optional": "typing",
}
# All classes of these modules are provided.
_CLASSES = ("nats.js.api", "nats.js.errors", "nats.errors", "nats.aio.errors")
# The names that need a connection, and how they are made from it.
_CONNECTED = {"nc": lambda nc: nc, "js": nats.NATS.jetstream, "jsm": nats.NATS.jsm}
# The size of the sample model's weights: three chunks of an object store.
_MODEL_BYTES = 300_000
# The sample logo.png, which the page's own code samples open: one pixel, as base64.
_LOGO = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg=="


def prepare_process():
    """Sets the command line and the environment, and writes the sample files."""
    sys.argv = ["program.py"]
    os.environ["NATS_URL"] = _URL
    with open("model.pkl", "wb") as file:
        # A repeated pattern compresses well, so a run that uploads it can still be saved.
        pickle.dump({"name": "sample", "weights": bytes(range(250)) * (_MODEL_BYTES // 250)}, file)
    with open("logo.png", "wb") as file:
        file.write(base64.b64decode(_LOGO))


def _instructions(code):
    yield from dis.get_instructions(code)
    for constant in code.co_consts:
        if isinstance(constant, types.CodeType):
            yield from _instructions(constant)


def _free_names(code):
    """Returns the global names that code reads and never assigns, in order."""
    read = set()
    assigned = set()
    for instruction in _instructions(code):
        if instruction.opname in ("LOAD_NAME", "LOAD_GLOBAL", "LOAD_FROM_DICT_OR_GLOBALS"):
            read.add(instruction.argval)
        elif instruction.opname in ("STORE_NAME", "STORE_GLOBAL"):
            assigned.add(instruction.argval)
    return sorted(read - assigned - vars(builtins).keys())


def _imported(name, source):
    """Returns what a name usually stands for, or None."""
    # `datetime` is a class, unless the code treats it as the module.
    if name in _MODULES or (name == "datetime" and re.search(r"\bdatetime\.(date|time|UTC)", source)):
        return importlib.import_module(name)
    if name in _MEMBERS:
        return getattr(importlib.import_module(_MEMBERS[name]), name)
    if name == "loop":
        return asyncio.get_running_loop()
    found = (getattr(importlib.import_module(module), name, None) for module in _CLASSES)
    return next((value for value in found if isinstance(value, type)), None)


def _has_died(value):
    """Returns whether a value is a client whose tasks were cancelled, as at the end of a script."""
    return isinstance(value, nats.NATS) and value.is_connected and value._reading_task.done()


def _is_lost(connecting):
    """Returns whether a task that connects has failed, or its connection has ended."""
    if not connecting.done():
        return False
    if connecting.cancelled() or connecting.exception():
        return True
    return connecting.result().is_closed or _has_died(connecting.result())


class Prelude:
    """Fills the gaps in the variables of one program."""

    def __init__(self, variables):
        self._variables = variables
        # The task that makes the provided connection. Fragments that start together share it.
        self._connecting = None
        # The provided values that need a connection, each with that connection.
        self._provided = {}

    async def provide(self, code, source):
        """Defines the names that a compiled fragment lacks."""
        for name in _free_names(code):
            if name in _CONNECTED:
                if name not in self._variables or self._is_stale(name):
                    connection = await self._connection()
                    self._variables[name] = _CONNECTED[name](connection)
                    self._provided[name] = (self._variables[name], connection)
            elif name not in self._variables and (value := _imported(name, source)) is not None:
                self._variables[name] = value

    def _is_stale(self, name):
        value = self._variables[name]
        provided, connection = self._provided.get(name, (None, None))
        is_closed = connection and value is provided and connection.is_closed
        return is_closed or _has_died(getattr(value, "_nc", value))

    async def _connection(self):
        own = self._variables.get("nc")
        if isinstance(own, nats.NATS) and own.is_connected and not _has_died(own):
            return own
        if not self._connecting or _is_lost(self._connecting):
            # In a context of its own, so that it does not end with the fragment.
            self._connecting = asyncio.create_task(nats.connect(_URL), context=contextvars.Context())
        return await asyncio.shield(self._connecting)
