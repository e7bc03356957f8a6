"""A program: takes the turns of the protocol, and runs its fragments as a notebook runs its cells."""

import asyncio
import builtins
import contextvars
import gc
import inspect
import os
import random
import signal
import sys
import textwrap
import types

from . import blocking, client, corrections, hints, host, prelude, rewrite
from .fragment import Fragment, current, thrown_with
from .loop import Loop


class Program:
    """The one program of a worker."""

    def __init__(self):
        self._loop = Loop(self._throw)
        self._loop.install()
        for module in (host, blocking, client, hints):
            module.install()
        prelude.prepare_process()
        vars(builtins).update(rewrite.BUILTINS)
        # A real module, so that pickle and dataclasses find the user's classes.
        sys.modules["__main__"] = types.ModuleType("__main__")
        self._variables = vars(sys.modules["__main__"])
        self._variables["__file__"] = os.path.abspath(sys.argv[0])
        self._prelude = prelude.Prelude(self._variables)
        self._rewriter = rewrite.Rewriter()
        # The fragments that have not ended, oldest first.
        self._running = []
        # What is loaded by now stays, so collections need not look at it.
        gc.freeze()

    def turn(self, events):
        """Takes the events of a request and runs until everything waits. Returns `until` and `waits`."""
        for event in events.to_py():
            match event["event"]:
                case "start":
                    random.seed()
                    host.region = event["region"]
                case "file":
                    self._write_file(event["name"], event["bytes"])
                case "run":
                    self._start(Fragment(event["fragment"], textwrap.dedent(event["code"])))
                case "interrupt":
                    self._interrupt()
                case _:
                    self._loop.network.handle(event)
        until = self._loop.pump()
        host.flush()
        waits = self._running[-1].waiting_line() if self._running else None
        return host.to_object({"until": None if until is None else float(until), "waits": waits})

    def _write_file(self, name, data):
        try:
            with open(os.path.basename(name), "wb") as file:
                file.write(data)
        except OSError, ValueError:
            host.note(f"The program cannot have a file with the name {name!r}.")

    def _start(self, fragment):
        for earlier in self._running:
            earlier.move_to_background()
        context = contextvars.Context()
        context.run(current.set, fragment)
        # Not through the loop, which would count it among the tasks that the fragment has started.
        fragment.task = asyncio.Task(self._run(fragment), loop=self._loop, context=context)
        self._running.append(fragment)

    async def _run(self, fragment):
        outcome = {}
        try:
            code = self._rewriter.compile(fragment.code, fragment.filename)
            for sentence in corrections.silent_failures(fragment.code):
                host.note(sentence)
            await self._prelude.provide(code, fragment.code)
            result = eval(code, self._variables)
            if code.co_flags & inspect.CO_COROUTINE:
                await result
            outcome = {"hint": hints.for_idle_code(fragment.code)}
        except BaseException as error:
            outcome = self._outcome_of(error, fragment)
        finally:
            if fragment.is_script:
                self._exit(fragment)
            # The page shows only the error of the last fragment.
            if fragment.is_in_background and "error" in outcome:
                print(outcome["error"]["text"], end="", file=sys.stderr)
            fragment.move_to_background()
            self._running.remove(fragment)
            host.flush()
            host.add_effect("done", fragment=fragment.number, **outcome)

    def _outcome_of(self, error, fragment):
        error = thrown_with(error) or error
        if isinstance(error, KeyboardInterrupt):
            print("KeyboardInterrupt", file=sys.stderr)
            return {}
        if isinstance(error, SystemExit):
            fragment.is_script = True
            if not error.code:
                return {}
        return {"error": hints.describe(error, fragment), "hint": hints.for_error(error, fragment)}

    def _exit(self, script):
        """Ends what a script has started, as the end of its process would."""
        for task in list(script.tasks):
            task.cancel()
        for connection in list(script.connections):
            connection.close()
        if len(self._running) == 1:
            self._loop.remove_signal_handler(signal.SIGINT)

    def _interrupt(self):
        """Does what Ctrl+C does."""
        handler = signal.getsignal(signal.SIGINT)
        if handler != signal.SIG_IGN:
            context = contextvars.Context()
            if callable(handler) and handler is not signal.default_int_handler:
                context.run(current.set, self._running[-1] if self._running else None)
            else:
                handler = signal.default_int_handler
            self._loop.call_as_signal(handler, signal.SIGINT, None, context=context)

    def _throw(self, error, owner):
        """Raises an error that ends a process: in the fragment that it came from, or else in all."""
        for fragment in [owner] if owner else self._running:
            if fragment in self._running:
                fragment.throw(error)
            else:
                self._exit(fragment)
