"""Runs the forms of calls that the page warns of, and the right ones beside them, against a real server.

A form works if it raises nothing, and its value, if it has one, is not empty. The first form of a note must
fail as `FAILS` says; the second must work.
"""

import ast
import asyncio
import warnings

import nats
from nats.js import errors
from nats.js.api import ExternalStream, ObjectMeta, StreamSource

from fixtures import delete_streams

# How the first form of each note fails: with this exception, because its value is empty (None), or because
# this does not hold afterwards.
FAILS = {
    'await js.create_key_value("config")': AttributeError,
    'await kv.put("db.host", "localhost")': TypeError,
    'await kv.put("db.host", b"db-2")  # to a mirror in another region': errors.NoStreamResponseError,
    'if await kv.get("db.user") is None: pass': errors.KeyNotFoundError,
    '(await kv.get("db.host")).created': None,
    '(await kv.update("db.host", b"db-2", last=1)).revision': AttributeError,
    'await kv.update("db.port", b"5433", last=1)  # its first value': errors.KeyWrongLastSequenceError,
    'await kv.delete("db.host")  # with its old values': 'len(await kv.history("db.host")) == 1',
    'async for entry in kv.history("db.host"): pass': TypeError,
    "async for entry in kv.watchall(): break": TypeError,
    "async for entry in watcher: print(entry.key)": AttributeError,
    'entry.operation == "PUT"': None,
    'await kv.keys(filters=["db.*"])': errors.NoKeysError,
    'js.create_object_store("assets").put': AttributeError,
    'await obj.put("logo.png", "logo.png")': '(await obj.get_info("logo.png")).size == 300',
    'await obj.put("logo.png", file, meta=ObjectMeta(headers={"Type": "png"}))': (
        'type((await obj.get_info("logo.png")).headers["Type"]) is list'
    ),
    'obj.get("logo.png").data': AttributeError,
    'await obj.info("logo.png")': AttributeError,
    "async for info in obj.list(): pass": TypeError,
    'await js.subscribe("tasks.>", queue="workers", durable="task-processor")': errors.Error,
    'StreamSource(name="ORDERS", domain="us-east")': TypeError,
}


async def evaluate(text, scope):
    """Runs Python that may use `await` anywhere. Returns its value, or True if it has none."""
    try:
        code = compile(text, "note", "eval", flags=ast.PyCF_ALLOW_TOP_LEVEL_AWAIT)
    except SyntaxError:
        code = compile(text, "note", "exec", flags=ast.PyCF_ALLOW_TOP_LEVEL_AWAIT)
        value = eval(code, scope)
        if asyncio.iscoroutine(value):
            await value
        return True
    value = eval(code, scope)
    return await value if asyncio.iscoroutine(value) else value


async def once_listening(write):
    """Makes the first write to a new stream. On a busy machine, our server hears of its subjects late."""
    for left in reversed(range(20)):
        try:
            return await write()
        except errors.NoStreamResponseError:
            if left == 0:
                raise
            await asyncio.sleep(0.1)


async def make_scope(home, leaf, text):
    """What the notes name: a bucket, a store, a stream, an entry and a watcher."""
    js = home.jetstream(timeout=10)
    await js.add_stream(name="TASKS", subjects=["tasks.>"])
    if "create_" in text:
        return {"js": js}
    kv = await js.create_key_value(bucket="config", history=5)
    await once_listening(lambda: kv.put("db.host", b"db-1"))
    await kv.put("db.port", b"5432")
    obj = await js.create_object_store("assets")
    with open("logo.png", "wb") as file:
        file.write(bytes(300))
    await once_listening(lambda: obj.put("logo.png", bytes(300)))
    watcher = await kv.watch("db.port")
    entry = await watcher.updates(timeout=5)
    scope = {
        "js": js,
        "kv": kv,
        "obj": obj,
        "entry": entry,
        "watcher": await kv.watchall(),
        "KeyNotFoundError": errors.KeyNotFoundError,
        "StreamSource": StreamSource,
        "ExternalStream": ExternalStream,
        "ObjectMeta": ObjectMeta,
        "file": open("logo.png", "rb"),  # noqa: SIM115 (the note reads it later)
    }
    if "another region" in text:
        there = leaf.jetstream(timeout=10)
        origin = StreamSource(name="KV_config", external=ExternalStream(api="$JS.us-east.API"))
        await there.add_stream(name="KV_config", mirror=origin, max_msgs_per_subject=5)
        scope["nc"] = leaf
        scope["kv"] = await there.key_value("config")
    return scope


async def works(urls, note, form):
    """Whether a form does what it seems to do. One that fails otherwise than expected raises its
    exception."""
    # With connections of its own, so that its watchers end with it.
    home, leaf = [await nats.connect(url, allow_reconnect=False) for url in urls]
    scope = await make_scope(home, leaf, note["seen"] + note["right"])
    fails = FAILS[note["seen"]]
    try:
        value = await asyncio.wait_for(evaluate(note[form], scope), 10)
        return bool(await evaluate(fails, scope) if isinstance(fails, str) else value)
    except Exception as error:
        if form == "seen" and type(error) is fails:
            return False
        raise
    finally:
        await home.close()
        await leaf.close()


async def check(home, leaf, note):
    """Whether a note is right. A busy cluster may not answer in time: a wrong one fails in every attempt."""
    warnings.simplefilter("ignore", RuntimeWarning)  # a call that is not awaited is what some notes are about
    for _ in range(3):
        found = []
        for form in ("seen", "right"):
            try:
                await delete_streams(home, leaf)
                found.append(await works([each.connected_url.geturl() for each in (home, leaf)], note, form))
            except Exception as error:
                print(f"    {form}: {error!r}")
                found.append(None)
        if found == [False, True]:
            return True
    return False
