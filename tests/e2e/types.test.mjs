// The types in embed.d.ts suit a page that uses the element, and refuse its mistakes.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

const path = (relative) => fileURLToPath(new URL(relative, import.meta.url));

test("TypeScript accepts the example, in its strict mode", () => {
  const tsc = [path("../../node_modules/typescript/bin/tsc"), "--noEmit", "--strict"];
  const { status, stdout, stderr } = spawnSync(process.execPath, [...tsc, path("types/example.ts")]);
  assert.equal(status, 0, `${stdout}${stderr}`);
});
