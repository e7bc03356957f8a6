"""Compiles the standard library and nats-py, so that no user has to wait for that. Runs in Pyodide.

The archives are the same in every build: they hold no times.
"""

import importlib.util
import marshal
import sys
import zipfile

# Large parts of the standard library that need a terminal, a network or processes, or that nothing uses.
LEFT_OUT = (
    "_pyrepl/",
    "_pydatetime.",
    "doctest.",
    "ftplib.",
    "imaplib.",
    "mailbox.",
    "pdb.",
    "poplib.",
    "pydoc.",
    "smtplib.",
    "wsgiref/",
    "xmlrpc/",
)
# The header of a .pyc file that is never compared with its source (PEP 552).
HEADER = importlib.util.MAGIC_NUMBER + (1).to_bytes(4, "little") + bytes(8)


def compile_archive(source, target, folder, *, keep_sources):
    """Copies an archive with its modules compiled. Tracebacks will show them in `folder`."""
    with zipfile.ZipFile(source) as archive, zipfile.ZipFile(target, "w") as compiled:

        def add(name, data):
            compiled.writestr(zipfile.ZipInfo(name), data, zipfile.ZIP_DEFLATED)

        for name in archive.namelist():
            if name.startswith(LEFT_OUT):
                continue
            data = archive.read(name)
            if name.endswith(".py"):
                optimize = 0 if keep_sources else 2
                code = compile(data, f"{folder}/{name}", "exec", dont_inherit=True, optimize=optimize)
                add(f"{name}c", HEADER + marshal.dumps(code))
            if keep_sources or not name.endswith(".py"):
                add(name, data)


library = next(path for path in sys.path if path.endswith(".zip"))
compile_archive(library, "python_stdlib.zip", library, keep_sources=False)
# With its sources, so that a traceback shows the client's lines.
compile_archive("nats.whl", "nats.zip", "/lib/nats.zip", keep_sources=True)
with zipfile.ZipFile("nats.whl") as wheel, open("LICENSE-nats-py.txt", "wb") as licence:
    licence.write(wheel.read(next(name for name in wheel.namelist() if name.endswith("/LICENSE"))))
