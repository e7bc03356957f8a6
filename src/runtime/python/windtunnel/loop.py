"""An asyncio event loop on the world's clock, which is pumped instead of run.

It uses the two queues of BaseEventLoop, which are private to CPython. Pyodide's version is pinned.
"""

import asyncio
import contextvars
import heapq
import math
import signal

from . import async_variants, fragment, host, lines, network

# A program that polls or floods never waits. After this much in one turn, the world moves on for a pause.
_CALLBACKS_PER_TURN = 5000
_BYTES_PER_TURN = 2 << 20
_PAUSE = host.SECOND // 100


def _nanoseconds(seconds):
    return round(seconds * host.SECOND) if math.isfinite(seconds) else seconds


def _resolve(future):
    if not future.done():
        future.set_result(None)


class Loop(asyncio.BaseEventLoop):
    """The one event loop of a program. It always counts as running, and cannot be closed."""

    def __init__(self, on_exit):
        """`on_exit(error, fragment)` is called when a callback raises SystemExit or KeyboardInterrupt."""
        super().__init__()
        self.network = network.Network()
        self._on_exit = on_exit
        # While the whole loop is blocked: the time when that ends, and the future that then goes on first.
        self._frozen = None

    def pump(self):
        """Runs until everything waits. Returns when it next has something to do, in nanoseconds, or None."""
        limit = self.network.sent + _BYTES_PER_TURN
        for _ in range(_CALLBACKS_PER_TURN):
            if self._frozen:
                end, future = self._frozen
                if host.now() < end:
                    return end
                self._frozen = None
                self._go_on_first(future)
            next_timer = self._start_due_timers()
            if not self._ready:
                return next_timer
            if self.network.sent > limit:
                break
            handle = self._ready.popleft()
            try:
                if not handle.cancelled():
                    handle._run()
            except (SystemExit, KeyboardInterrupt) as error:
                self._on_exit(error, handle.get_context().get(fragment.current))
            # A traceback keeps this frame. It must not keep a failed task, which is logged when freed.
            del handle
        return host.now() + _PAUSE

    def _start_due_timers(self):
        while self._scheduled:
            timer = self._scheduled[0]
            if not timer.cancelled() and (due := _nanoseconds(timer.when())) > host.now():
                return due
            heapq.heappop(self._scheduled)
            timer._scheduled = False
            self._ready.append(timer)
        return None

    async def freeze(self, seconds):
        """Lets time pass while no other task runs, as `time.sleep` does."""
        future = self.create_future()
        self._frozen = (host.now() + _nanoseconds(seconds), future)
        await future

    def _go_on_first(self, future):
        waiting = len(self._ready)
        _resolve(future)
        self._ready.rotate(len(self._ready) - waiting)

    def call_as_signal(self, callback, *args, context):
        """Calls a function at once, even in a frozen loop. The sleeper sleeps on, unless it is cancelled."""
        if self._frozen:
            (end, future) = self._frozen
            self._frozen = None
            self.call_at(end / host.SECOND, _resolve, future)
        self.call_soon(callback, *args, context=context)
        self._ready.rotate()

    def time(self):
        return host.now() / host.SECOND

    def create_task(self, coro, **options):
        task = super().create_task(coro, **options)
        lines.remember_origin(task)
        if owner := task.get_context().get(fragment.current):
            owner.adopt(task)
        return task

    async def create_connection(self, protocol_factory, host=None, port=None, **_options):
        protocol = protocol_factory()
        return await self.network.connect(protocol, host, port), protocol

    def run_in_executor(self, executor, func, *args):
        return self.create_task(async_variants.to_thread(func, *args))

    def add_signal_handler(self, sig, callback, *args):
        context = contextvars.copy_context()
        signal.signal(sig, lambda *_: self.call_soon(callback, *args, context=context))

    def remove_signal_handler(self, sig):
        default = signal.default_int_handler if sig == signal.SIGINT else signal.SIG_DFL
        return signal.signal(sig, default) != default

    def stop(self):
        if owner := fragment.current.get():
            owner.wake()

    def is_running(self):
        return True

    def close(self):
        pass

    async def shutdown_default_executor(self, timeout=None):
        pass

    def _write_to_self(self):
        """Does nothing: there is no other thread that could wake the loop."""

    def install(self):
        """Takes the place of Pyodide's loop, and of every loop that the program asks for."""
        asyncio._set_running_loop(self)
        asyncio.events._set_event_loop_policy(None)
        policy = asyncio.events._BaseDefaultEventLoopPolicy
        policy.get_event_loop = policy.new_event_loop = lambda _policy: self
