"""Awaitable versions of functions that block.

Nothing can block in a worker. So a function such as `asyncio.run` has an async variant: a coroutine function
that does the same. The user's code is rewritten to await the variant, and each of the user's plain functions
that does so becomes an async variant itself. The original stays, for callers that cannot await.
"""

import contextvars
import functools
import types

# Whether the code would run in another thread, where blocking does not stop the event loop.
in_thread = contextvars.ContextVar("in_thread", default=False)

_variants = {}
# The user's functions whose variants are about to be defined. A decorator may define more in between.
_originals = []


def has_variant(coroutine_function):
    """Returns a decorator that gives a function this variant."""

    def register(function):
        _variants[function] = coroutine_function
        return function

    return register


def original(function):
    """Notes one of the user's functions, before its own decorators get it."""
    _originals.append(function)
    return function


def variant(decorated):
    """Returns the decorator for the variant of the last original. Their name goes on meaning `decorated`."""
    function = _originals.pop()

    def register(coroutine_function):
        # Default values are evaluated once, and a mutable one is shared by all calls.
        coroutine_function.__defaults__ = function.__defaults__
        coroutine_function.__kwdefaults__ = function.__kwdefaults__
        _variants[function] = coroutine_function
        return decorated

    return register


def _variant_of(function):
    if isinstance(function, types.MethodType):
        unbound = _variant_of(function.__func__)
        return unbound and types.MethodType(unbound, function.__self__)
    # A metaclass may construct in its own way, as that of a singleton does.
    if isinstance(function, type) and type(function).__call__ is type.__call__:
        return _variant_of(function.__init__) and functools.partial(_construct, function)
    return _variants.get(function) if isinstance(function, types.FunctionType) else None


async def _construct(cls, /, *args, **kwargs):
    instance = cls.__new__(cls, *args, **kwargs)
    if isinstance(instance, cls):
        await awaitable(instance.__init__)(*args, **kwargs)
    return instance


def awaitable(function):
    """Returns a coroutine function that does what `function` does: its variant, if it has one."""

    async def call(*args, **kwargs):
        return function(*args, **kwargs)

    return _variant_of(function) or call


async def to_thread(function, /, *args, **kwargs):
    """Stands in for `asyncio.to_thread`, since there are no threads."""
    token = in_thread.set(True)
    try:
        return await awaitable(function)(*args, **kwargs)
    finally:
        in_thread.reset(token)
