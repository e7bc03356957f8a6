"""The `error` and `hint` of a fragment: short tracebacks, and sentences that help."""

import ast
import asyncio
import re
import sys
import traceback
import warnings

import nats.errors
import nats.js.errors

from . import corrections, lines, rewrite, stand_ins

# Patterns for the last line of a traceback, each with its advice. `\1` is the pattern's first group.
_ADVICE = {
    r"ModuleNotFoundError: .*?'(nats\.(client|jetstream))'": (
        r"\1 belongs to another client library. Programs here use nats-py,"
        " which begins with nats.connect()."
    ),
    r"ModuleNotFoundError: .*?'([\w.]+)'": (
        r"The package \1 is not available here. Programs can use nats-py and Python's standard library."
    ),
    r"FileNotFoundError: .*'(.+)'": r"There is no file \1. Drop it on the page, or use the sample model.pkl.",
    r"^Connection(Closed|Draining)Error": "This connection is closed or draining. Connect again to continue.",
    r"^MaxPayloadError": (
        "The message is larger than the server's max_payload, which applies whatever a stream or bucket"
        " allows. An object store splits large data into chunks."
    ),
    r"'coroutine' object (has no attribute|is not)": "An await is missing: this is not the result yet.",
    r"can't start new thread": "There are no threads here. Use asyncio.create_task() instead.",
    r"asyncio.run\(\) cannot be called|event loop is already running": (
        "The event loop is already running here. Use await instead."
    ),
}
# The errors with which the client passes on an answer of the cluster, or says that none has come.
_ANSWERS = (
    TimeoutError,
    ConnectionError,
    nats.errors.ConnectionReconnectingError,
    nats.errors.NoRespondersError,
    nats.errors.NoServersError,
    nats.errors.OutboundBufferLimitError,
    nats.errors.StaleConnectionError,
    nats.js.errors.APIError,
    nats.js.errors.NoStreamResponseError,
    nats.js.errors.ObjectAlreadyExists,
    nats.js.errors.TooManyStalledMsgsError,
)
# The errors that say what has happened in the cluster. Where the libraries noticed that helps nobody.
_FROM_CLUSTER = ("nats.", "TimeoutError", "ConnectionRefusedError")
_NO_ARGUMENTS = 'A program has no command line here. Set one in its first line: sys.argv += ["hello"]'
_NO_VARIABLE = 'This environment variable is not set. Set it in the first line: os.environ[{}] = "..."'
_NO_SHELL = "This line is for a shell, not for Python. Remove it: nats-py is already installed."
_SHELL_LINE = re.compile(r"^[$!% ]*(pip3?|python3? -m pip|uv) (install|add) .*\n?", re.MULTILINE)
_TYPESET = "The code contains typographic quotes or spaces. Python needs plain quotes and spaces."
_PLAIN = str.maketrans("\u2018\u2019\u201c\u201d\u00a0", "''\"\" ", "\u200b")
_DEFINITIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef)


def _shorten(report):
    """Leaves only the user's part of an error from the cluster, and of the errors that have led to it."""
    is_from_cluster = False
    while report:
        is_from_cluster = is_from_cluster or (report.exc_type_str or "").startswith(_FROM_CLUSTER)
        earlier = report.__cause__ or report.__context__
        if is_from_cluster:
            report.stack[:] = [frame for frame in report.stack if not lines.is_library(frame.filename)]
            if earlier and all(lines.is_library(frame.filename) for frame in earlier.stack):
                report.__cause__ = report.__context__ = earlier = None
        report = earlier


def install():
    """Shortens all tracebacks, also those that the program prints or logs. None has our frames."""
    warnings.filterwarnings("ignore", module=__package__)
    format_frame = traceback.StackSummary.format_frame_summary
    format_report = traceback.TracebackException.format

    def format_unless_ours(self, frame, **options):
        return None if lines.is_ours(frame.filename) else format_frame(self, frame, **options)

    def format_shortened(self, **options):
        _shorten(self)
        return format_report(self, **options)

    traceback.StackSummary.format_frame_summary = format_unless_ours
    traceback.TracebackException.format = format_shortened


def _is_from_client(error):
    """Returns whether the client has raised an error because of an answer, or the lack of one."""
    if isinstance(error, BaseExceptionGroup):
        return any(map(_is_from_client, error.exceptions))
    # The second is an APIError, although the client raises it before it asks.
    if not isinstance(error, _ANSWERS) or isinstance(error, nats.js.errors.KeyHistoryTooLargeError):
        return False
    # `asyncio.wait_for` cancels the client's call, and raises its timeout outside of it.
    is_cancelled = isinstance(error.__cause__, asyncio.CancelledError)
    return lines.ends_in_client(error) or (is_cancelled and lines.ends_in_client(error.__cause__))


def describe(error, fragment):
    """Returns the field `error` for the error that ended a fragment: its traceback, line and origin."""
    frames = traceback.extract_tb(error.__traceback__)
    own = [frame.lineno for frame in frames if frame.filename == fragment.filename]
    if isinstance(error, SyntaxError) and error.filename == fragment.filename:
        own.append(error.lineno)
    if isinstance(error, SystemExit):
        text = f"SystemExit: {error.code}\n"
    elif isinstance(error, ModuleNotFoundError):
        text = f"ModuleNotFoundError: {error}".splitlines()[0] + "\n"
    else:
        text = "".join(traceback.format_exception(error))
    return {"text": text, "line": own[-1] if own else None, "fromClient": _is_from_client(error) or None}


def _completed(hint):
    """Returns a hint whose correction also covers all that is known to fail next."""
    if "correction" not in hint:
        return hint
    forms, code = corrections.correct(hint["correction"])
    names, code = stand_ins.add_missing(code, vars(sys.modules["__main__"]))
    return {"text": " ".join([hint["text"], *forms, *names]), "correction": code}


def for_error(error, fragment):
    """Returns the hint for the error that ended a fragment, or None."""
    last_line = f"{type(error).__name__}: {error}"
    files = [frame.filename for frame in traceback.extract_tb(error.__traceback__)]
    if isinstance(error, SyntaxError):
        if _SHELL_LINE.match(error.text or ""):
            return {"text": _NO_SHELL, "correction": _SHELL_LINE.sub("", fragment.code)}
        if "character" in last_line and (plain := fragment.code.translate(_PLAIN)) != fragment.code:
            return {"text": _TYPESET, "correction": plain}
        return None
    if isinstance(error, SystemExit) and any(name.endswith("argparse.py") for name in files):
        return {"text": _NO_ARGUMENTS}
    if isinstance(error, KeyError) and files[-1].endswith(("os.py", "<frozen os>")):
        return {"text": _NO_VARIABLE.format(error)}
    if isinstance(error, NameError) and error.name and lines.is_fragment(files[-1]):
        return _completed(stand_ins.hint(error, fragment.code))
    if hint := corrections.correction(fragment.code, last_line):
        return _completed(hint)
    for pattern, advice in _ADVICE.items():
        if match := re.search(pattern, last_line):
            return {"text": match.expand(advice)}
    return None


def for_idle_code(code):
    """Returns the hint for code that defines functions but starts nothing, or None."""
    tree = rewrite.parse(code)
    defined = {node.name: node for node in tree.body if isinstance(node, _DEFINITIONS)}
    top_level = rewrite.own_nodes(tree)
    waits = any(isinstance(node, (ast.Await, ast.AsyncFor, ast.AsyncWith)) for node in top_level)
    if not defined or waits or any(getattr(node, "id", None) in defined for node in top_level):
        return None
    used = {node.id for node in ast.walk(tree) if isinstance(node, ast.Name)}
    name = "main" if "main" in defined else ([name for name in defined if name not in used] or [*defined])[-1]
    hint = {"text": f"This code defines {name}, but nothing calls it. Call it here or in the next fragment."}
    function = defined[name]
    if not isinstance(function, ast.ClassDef):
        parameters = [parameter.arg for parameter in function.args.args]
        required = parameters[: len(parameters) - len(function.args.defaults)]
        # The prelude has these.
        if set(required) <= {"nc", "js", "loop"}:
            keyword = "await " if isinstance(function, ast.AsyncFunctionDef) else ""
            hint["correction"] = f"{code.rstrip()}\n\n\n{keyword}{name}({', '.join(required)})\n"
    return hint
