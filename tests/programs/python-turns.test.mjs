// Python as a notebook and as a process, turn by turn. The server here only greets. Starting Python is slow,
// so all tests run their fragments in one program.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { startWorker } from "./support/worker.mjs";

const INFO = 'INFO {"version":"2.15.1","headers":true,"max_payload":1048576}\r\n';
const SECOND = 1e9;
const START = { event: "start", seed: 1, unix_ms: Date.UTC(2026, 0, 5, 9), region: "us-east" };
const CLOSED_PORT = 1;

let worker;
let now = 0;
let fragment = 0;

/** Returns the events with which the server answers an effect. */
function answer({ act, conn, bytes, port }) {
  const says = (text) => ({ event: "bytes", conn, bytes: btoa(text) });
  if (act === "open" && port === CLOSED_PORT) return [{ event: "closed", conn }];
  if (act === "open") return [{ event: "opened", conn }, says(INFO)];
  return act === "bytes" && atob(bytes).includes("PING\r\n") ? [says("PONG\r\n")] : [];
}

/** Gives the program an event and ten seconds. Resolves to what it has done. */
async function send(event) {
  const effects = [];
  const end = now + 10 * SECOND;
  let reply;
  for (let events = [event]; now <= end;) {
    reply = await worker.turn(now, ...events);
    effects.push(...reply.acts);
    events = reply.acts.flatMap(answer);
    if (events.length === 0) now = reply.until ?? Infinity;
  }
  now = end;
  const all = (kind) => effects.filter(({ act }) => act === kind);
  return {
    output: all("output")
      .map(({ text }) => text)
      .join(""),
    sent: all("bytes").map(({ bytes, source }) => [source?.line, atob(bytes)]),
    opened: all("open").map(({ host, port }) => `${host}:${port}`),
    closed: all("close").length,
    done: all("done")[0],
    waits: reply.waits?.line,
  };
}

/** Runs a fragment, whose first line is the empty one after the backtick. */
const run = (code) => send({ event: "run", fragment: ++fragment, code });
const interrupt = () => send({ event: "interrupt" });

/** Runs a fragment that must end without an error or a hint. */
async function runToEnd(code) {
  const result = await run(code);
  assert.ok(result.done, `it ends, but printed ${result.output}`);
  assert.deepEqual([result.done.error, result.done.hint], [undefined, undefined]);
  return result;
}

before(async () => {
  worker = await startWorker("python");
  await worker.turn(0, START);
});
after(() => worker.terminate());

test("clocks follow virtual time, and random numbers the seed", async () => {
  const { output, opened } = await runToEnd(`
    await asyncio.sleep(2)
    time.sleep(0.5)
    print(time.monotonic(), datetime.now(), time.strftime("%H:%M"), loop.time())`);
  assert.equal(output, "2.5 2026-01-05 09:00:02.500000 09:00 2.5\n");
  assert.deepEqual(opened, [], "a fragment that does not use nc does not connect");

  async function draw(seed) {
    await worker.turn(now, { ...START, seed });
    const numbers = "random.random(), uuid.uuid4(), nats.nuid.NUID().next().decode()";
    return (await runToEnd(`print(${numbers})`)).output.split(" ");
  }
  const first = await draw(1);
  const other = await draw(2);
  assert.deepEqual(await draw(1), first);
  for (const [index, value] of first.entries()) assert.notEqual(value, other[index]);
});

test("fragments share their variables and one connection, and messages know their lines", async () => {
  const first = await runToEnd(`
    greeting = b"hi"
    await nc.publish("a", greeting)
    await nc.publish("b", greeting)
    await asyncio.gather(nc.publish("c"))`);
  assert.deepEqual(first.sent.slice(-3), [
    [3, "PUB a  2\r\nhi\r\n"],
    [4, "PUB b  2\r\nhi\r\n"],
    [5, "PUB c  0\r\n\r\n"],
  ]);
  const second = await runToEnd("print(greeting, type(js).__name__, StreamConfig(name='S').name)");
  assert.equal(second.output, "b'hi' JetStreamContext S\n");
  assert.deepEqual([first.opened, first.closed, second.opened], [["localhost:4222"], 0, []]);
  await runToEnd("await nc.close()");
  assert.equal((await runToEnd("await nc.flush()")).opened.length, 1, "a closed one is replaced");
});

test("the body of a function runs without its head, and opens files", async () => {
  await send({ event: "file", name: "order.txt", bytes: btoa("two books") });
  const { output } = await runToEnd(`
    count = 0
    async def add():
        nonlocal count
        count += 1
    await add()
    print(count, open("order.txt").read(), pickle.load(open("model.pkl", "rb"))["name"])`);
  assert.equal(output, "1 two books sample\n");
});

test("addresses, TLS and credentials of a tutorial are accepted", async () => {
  const { opened, output } = await runToEnd(`
    context = ssl.create_default_context()
    context.load_cert_chain("cert.pem", "key.pem")
    client = NATS()
    await client.connect("tls://me:secret@example.com:4443", tls=context, user_credentials="me.creds")
    await client.close()
    await (await nats.connect(os.environ["NATS_URL"].replace("nats:", "ws:"))).close()`);
  assert.deepEqual(opened, ["example.com:4443", "localhost:4222"]);
  assert.match(output, /^[^\n]*no TLS and no authentication[^\n]*\n[^\n]*over TCP.\n$/);
  const refused = await run(`await asyncio.open_connection("localhost", ${CLOSED_PORT})`);
  assert.match(refused.done.error.text, /ConnectionRefusedError/);
});

test("a TLS address in a new server pool does not keep the client from reconnecting", async () => {
  const { opened, output } = await runToEnd(`
    client = await nats.connect()
    client.set_server_pool(["tls://example.com:4443"])
    await client.force_reconnect()
    await asyncio.sleep(5)
    print(client.is_connected)
    await client.close()`);
  assert.deepEqual(opened, ["localhost:4222", "example.com:4443"]);
  assert.match(output, /True\n$/);
});

test("a script runs its event loop from anywhere, and nothing outlives it", async () => {
  const { output, closed } = await runToEnd(`
    class Client:
        def __init__(self):
            self.loop = asyncio.new_event_loop()
            self.client = self.loop.run_until_complete(nats.connect())
        def ping(self):
            return self.loop.run_until_complete(asyncio.sleep(1, "pong"))
    async def tick():
        try:
            await asyncio.to_thread(time.sleep, 5)
        finally:
            print("cancelled")
    async def work():
        asyncio.create_task(tick())
        await asyncio.sleep(1)
        return "worked"
    def main():
        parser = argparse.ArgumentParser()
        parser.add_argument("--name", default="anna")
        print(parser.parse_args().name, Client().ping())
        print(asyncio.run(work()))
        with asyncio.Runner() as runner:
            print(runner.run(asyncio.sleep(1, "ran")))
    if __name__ == "__main__":
        sys.exit(main())
    print("not reached")`);
  assert.equal(output, "anna pong\ncancelled\nworked\nran\n");
  assert.equal(closed, 1);

  await runToEnd("nc = NATS()\nasyncio.run(nc.connect())");
  assert.equal((await runToEnd("await nc.flush()")).closed, 0, "the next fragment gets one that works");
  await runToEnd("for task in asyncio.all_tasks(): task.cancel()");
  assert.equal((await runToEnd("await nc.flush()")).opened.length, 1, "also after its tasks were cancelled");
});

test("time.sleep stops all tasks, and a program that polls lets time pass", async () => {
  const { output } = await runToEnd(`
    async def other():
        print("other")
    asyncio.create_task(other())
    time.sleep(1)
    print("slept")
    polled = asyncio.create_task(asyncio.sleep(0.015))
    while not polled.done():
        await asyncio.sleep(0)`);
  assert.equal(output, "slept\nother\n");
});

/** Code whose functions sleep, and are therefore rewritten, with what plain Python prints for it. */
const REWRITTEN = {
  "a property with a setter and a deleter": [
    "5\ngone\n",
    `
    class Lamp:
        @property
        def level(self): time.sleep(1); return self._level
        @level.setter
        def level(self, value): time.sleep(1); self._level = value
        @level.deleter
        def level(self): time.sleep(1); print("gone")
    lamp = Lamp()
    lamp.level = 5
    print(lamp.level)
    del lamp.level`,
  ],
  "default values are evaluated once, in order, and shared": [
    "decorator\nfirst\nsecond\n[1, 2, 3]\n",
    `
    @(print("decorator") or (lambda function: function))
    def collect(item, items=print("first") or [], *, last=print("second"), pause):
        time.sleep(pause)
        items.append(item)
        return items
    collect(1, pause=1)
    (lambda: collect(2, pause=1))()
    print(collect(3, pause=1))`,
  ],
  "a definition uses the earlier meaning of its name": [
    "old new\n",
    `
    def greet(): return "old"
    def greet(earlier=greet): time.sleep(1); return earlier() + " new"
    print(greet())`,
  ],
  "a decorator defines a function that sleeps, or fails": [
    "kept\n2 double\n",
    `
    import functools
    def slowly(function):
        @functools.wraps(function)
        def wrapper(*args): time.sleep(1); return function(*args)
        return wrapper
    double = "kept"
    try:
        @int
        def double(n): time.sleep(1)
    except TypeError:
        print(double)
    @slowly
    def double(n): time.sleep(1); return 2 * n
    print(double(1), double.__name__)`,
  ],
  "a class has its own __new__ or metaclass": [
    "new 1\ninit 1\nonce\nTrue\n",
    `
    class Sized:
        def __new__(cls, size): print("new", size); return super().__new__(cls)
        def __init__(self, size): time.sleep(1); print("init", size)
    class Singleton(type):
        def __call__(cls):
            if not hasattr(cls, "only"): cls.only = super().__call__()
            return cls.only
    class Settings(metaclass=Singleton):
        def __init__(self): time.sleep(1); print("once")
    Sized(1)
    print(Settings() is Settings())`,
  ],
};

for (const [name, [printed, code]] of Object.entries(REWRITTEN)) {
  test(`sleeping changes no meaning: ${name}`, async () => {
    assert.equal((await runToEnd(code)).output, printed);
  });
}

/** Programs that run until they are interrupted: the line at which each waits, and what it prints then. */
const ENDLESS = {
  "a top-level await": [
    3,
    "finally\nKeyboardInterrupt\n",
    `
    try:
        await asyncio.Future()
    finally:
        print("finally")`,
  ],
  "asyncio.run": [
    4,
    "finally\ncaught\n",
    `
    async def main():
        try:
            while True: time.sleep(3)
        finally:
            await asyncio.sleep(1)
            print("finally")
    try:
        asyncio.run(main())
    except KeyboardInterrupt:
        print("caught")`,
  ],
  "run_forever with a handler": [
    9,
    "stopped\n",
    `
    async def shut_down():
        others = asyncio.all_tasks() - {asyncio.current_task()}
        for task in others:
            task.cancel()
        loop.stop()
    loop = asyncio.get_event_loop()
    loop.add_signal_handler(signal.SIGINT, lambda: asyncio.create_task(shut_down()))
    loop.run_forever()
    loop.close()
    print("stopped")`,
  ],
  "a handler that exits": [
    5,
    "finally\n",
    `
    signal.signal(signal.SIGINT, lambda number, frame: sys.exit(0))
    async def main():
        try:
            await asyncio.Event().wait()
        finally:
            print("finally")
    asyncio.run(main())`,
  ],
  "time.sleep": [
    3,
    "caught\n",
    `
    try:
        while True: time.sleep(3)
    except KeyboardInterrupt:
        print("caught")`,
  ],
  input: [
    2,
    "KeyboardInterrupt\n",
    `
    input("Press Enter")`,
  ],
};

for (const [name, [line, printed, code]] of Object.entries(ENDLESS)) {
  test(`an interrupt is like Ctrl+C: ${name}`, async () => {
    const running = await run(code);
    assert.deepEqual([running.done, running.waits], [undefined, line]);
    const { output, done, waits } = await interrupt();
    assert.deepEqual([output, done.fragment, done.error, waits], [printed, fragment, undefined, undefined]);
  });
}

test("a traceback has the user's lines and none of ours", async () => {
  const { done } = await run("async def main():\n    1 / 0\n\nasyncio.run(main())");
  const places = done.error.text.split("\n").filter((line) => line.includes("File"));
  const file = `  File "<fragment ${fragment}>"`;
  assert.deepEqual(places, [`${file}, line 4, in <module>`, `${file}, line 2, in main`]);
  assert.match(
    done.error.text,
    /^Traceback [\s\S]* {4}1 \/ 0\n[\s\S]*ZeroDivisionError: division by zero\n$/,
  );
  assert.equal(done.error.line, 2);
  assert.equal((await run("x = 1\nif x")).done.error.line, 2);
  const exited = await run("async def end(): sys.exit(3)\nasyncio.run(end())");
  assert.deepEqual([exited.done.error.text, exited.output], ["SystemExit: 3\n", ""]);
});

test("a task that fails in the background is reported at once", async () => {
  const { output } = await runToEnd("async def fail(): 1 / 0\nasyncio.create_task(fail())");
  assert.match(output, /^Task exception was never retrieved[\s\S]*ZeroDivisionError/);
  const late = await runToEnd("async def ask(): await nc.request('a')\nasyncio.create_task(ask())");
  assert.match(late.output, /^Task exception was never retrieved[\s\S]*in ask\n.*\n.*\n.*nats: timeout\n$/);
});

test("a failed task in a variable is reported at the fragment's end, unless it was awaited", async () => {
  const start = "async def fail(): 1 / 0\nkept = asyncio.create_task(fail())\nawait asyncio.sleep(1)\n";
  assert.match((await runToEnd(`${start}print("end")`)).output, /^end\nTask exception[\s\S]*ZeroDivision/);
  assert.equal((await runToEnd(`${start}with contextlib.suppress(Exception): await kept`)).output, "");
});

test("what a program lacks is named", async () => {
  const { error, hint } = (await run("import pandas as pd")).done;
  assert.equal(error.text, "ModuleNotFoundError: No module named 'pandas'\n");
  assert.match(hint.text, /^The package pandas is not available/);
  for (const [code, advice] of [
    ["await kv.get('a')", /kv is not defined/],
    ["open('photo.jpg')", /no file photo.jpg/],
    ["os.environ['TOKEN']", /os.environ\['TOKEN'\] =/],
    ["p = argparse.ArgumentParser(); p.add_argument('subject'); p.parse_args()", /no command line/],
    ["import threading; threading.Thread(target=print).start()", /no threads/],
  ]) {
    assert.match((await run(code)).done.hint.text, advice);
  }
  assert.equal((await run("pip install nats-py\nprint(1)")).done.hint.correction, "print(1)");
  assert.equal((await run("print(\u201cHi\u201d,\u00a01)")).done.hint.correction, 'print("Hi", 1)');
});

test("code that starts nothing gets a hint", async () => {
  const { error, hint } = (await run("async def example(loop):\n    print('started')")).done;
  assert.equal(error, undefined);
  assert.match(hint.text, /defines example, but nothing calls it/);
  assert.equal((await runToEnd(hint.correction)).output, "started\n");
});
