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


def has_variant(variant):
    """Returns a decorator that gives a function this variant."""

    def register(function):
        _variants[function] = variant
        return function

    return register


def _variant_of(function):
    if isinstance(function, types.MethodType):
        variant = _variant_of(function.__func__)
        return variant and types.MethodType(variant, function.__self__)
    if isinstance(function, type):
        return _variant_of(function.__init__) and functools.partial(_construct, function)
    return _variants.get(function) if isinstance(function, types.FunctionType) else None


async def _construct(cls, /, *args, **kwargs):
    instance = cls.__new__(cls)
    await _variant_of(instance.__init__)(*args, **kwargs)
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
