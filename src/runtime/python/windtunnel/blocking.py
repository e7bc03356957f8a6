"""The functions of the standard library that block, and their async variants."""

import asyncio
import builtins
import time

from . import async_variants, fragment, host

# The names under which they are called. In a coroutine, only those that do not run an event loop work.
NAMES_IN_COROUTINES = frozenset({"sleep", "input"})
NAMES = NAMES_IN_COROUTINES | {"run", "run_until_complete", "run_forever"}

_NO_KEYBOARD = "A program has no keyboard here, so input() waits until you press Stop."


def _script():
    """Returns the running fragment, which is about to run an event loop."""
    script = fragment.current.get()
    if script is None or asyncio.current_task() is not script.task:
        raise RuntimeError("This event loop is already running")
    script.is_script = True
    return script


async def _run_forever(_loop):
    await _script().block()


async def _run_until_complete(_loop, future):
    script = _script()
    future = asyncio.ensure_future(future)
    # An exception that ends the script in another way is not to be logged as well.
    future.add_done_callback(lambda done: done.cancelled() or done.exception())
    await script.block(future)
    if not future.done():
        raise RuntimeError("Event loop stopped before Future completed.")
    return future.result()


async def _run_main(_runner, coro, **_options):
    """Runs a coroutine as `asyncio.Runner` does: Ctrl+C cancels it."""
    main = asyncio.ensure_future(coro)
    try:
        return await _run_until_complete(None, main)
    except KeyboardInterrupt as interrupt:
        if not main.cancel():
            raise
        try:
            return await _run_until_complete(None, main)
        except asyncio.CancelledError:
            raise interrupt from None


async def _run(main, **_options):
    script = _script()
    earlier = set(script.tasks)
    try:
        return await _run_main(None, main)
    finally:
        if left := [task for task in script.tasks if task not in earlier and task.cancel()]:
            await script.block(asyncio.gather(*left, return_exceptions=True))


async def _sleep(seconds):
    if seconds < 0:
        raise ValueError("sleep length must be non-negative")
    if async_variants.in_thread.get():
        return await asyncio.sleep(seconds)
    try:
        await asyncio.get_running_loop().freeze(seconds)
    except asyncio.CancelledError as cancellation:
        # Plain code expects KeyboardInterrupt.
        raise fragment.thrown_with(cancellation) or cancellation from None


async def _input(prompt=""):
    print(prompt)
    host.note(_NO_KEYBOARD)
    owner = fragment.current.get()
    if owner and asyncio.current_task() is owner.task:
        await owner.block()
    await asyncio.Future()


@async_variants.has_variant(_sleep)
def sleep(seconds):
    """Stands in for `time.sleep`, which would spin."""
    host.skip(seconds)


@async_variants.has_variant(_input)
def input(prompt=""):
    """Stands in for `input`."""
    raise EOFError("a program has no keyboard here")


def install():
    """Replaces what Pyodide or the standard library would do."""
    asyncio.run = async_variants.has_variant(_run)(asyncio.runners.run)
    async_variants.has_variant(_run_main)(asyncio.Runner.run)
    async_variants.has_variant(_run_until_complete)(asyncio.BaseEventLoop.run_until_complete)
    async_variants.has_variant(_run_forever)(asyncio.BaseEventLoop.run_forever)
    # A runner would close the loop that all fragments share.
    asyncio.Runner.close = lambda runner: None
    asyncio.to_thread = async_variants.to_thread
    time.sleep = sleep
    builtins.input = input

    def is_top_level(task):
        owner = task.get_context().get(fragment.current)
        return owner and owner.task is task

    # Programs that shut down cancel all tasks. In a process, the top level is not one of them.
    all_tasks = asyncio.all_tasks
    asyncio.all_tasks = lambda loop=None: {task for task in all_tasks(loop) if not is_top_level(task)}
