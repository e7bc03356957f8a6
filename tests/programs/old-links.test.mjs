// Links with Python programs that version 1.1 has made, with nats-py 2.16. Their replay needs no worker. To
// go on, the program takes its recorded turns again, with the library that the page has now.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Scene } from "./support/scene.mjs";

const LINKS = JSON.parse(readFileSync(new URL("../compatibility/programs.json", import.meta.url), "utf8"));
const HALF_SECOND = 0.5e9;
const PROGRAM = "python-1";
const BOTH_VERSIONS = /recorded with nats-py 2\.16\.0\. It runs again with nats-py \d/;

const noticeOf = async (scene) => (await scene.command({ do: "look" })).shown.notice;

/** Opens a link, which must lead to exactly the shared world, in which the program has printed this. */
async function open(t, link, stdout) {
  const scene = new Scene(link);
  t.after(() => scene.close());
  const program = await scene.look();
  assert.deepEqual([program.stdout, program.state, await noticeOf(scene)], [stdout, "ready to run", null]);
  return scene;
}

/** Lets five seconds pass. Resolves to the program. */
async function afterAWhile(scene) {
  let state = await scene.command({ do: "wait", ms: 5000 });
  while (state.playing) state = await scene.command({ do: "tick", count: 100 });
  return scene.look();
}

test("a program that the new library repeats goes on, and a notice names both versions", async (t) => {
  const scene = await open(t, LINKS.waitsForNews, "revision 1\n");
  await scene.command({ do: "continue", program: PROGRAM });
  await scene.command({ do: "enter", line: "nats pub news hello" });
  assert.equal((await afterAWhile(scene)).stdout, "revision 1\nrevision 2\n");
  assert.match(await noticeOf(scene), BOTH_VERSIONS);
});

test("a program that the new library does not repeat says so, and can go on from earlier", async (t) => {
  const scene = await open(t, LINKS.writesToAnotherDomain, "created\nno stream\n");
  const { now } = await scene.command({ do: "look" });
  await scene.command({ do: "run", program: PROGRAM, code: 'print("next")' });
  const ended = await afterAWhile(scene);
  assert.deepEqual([ended.stdout, ended.state], ["created\nno stream\n", "stopped"]);
  assert.match(ended.notes, /recorded with nats-py 2\.16\.0 and behaved differently.* with nats-py \d/);

  // The program sleeps for a second before its put, which is where the libraries differ.
  let at = now;
  while ((await scene.look()).stdout.includes("no stream")) {
    at -= HALF_SECOND;
    await scene.command({ do: "seek_time", at });
  }
  assert.equal((await scene.look()).stdout, "created\n");
  await scene.command({ do: "enter", line: "nats pub news hello" });
  assert.equal((await afterAWhile(scene)).stdout, "created\nrevision 1\n");
  assert.match(await noticeOf(scene), BOTH_VERSIONS);
});
