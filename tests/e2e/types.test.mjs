// The types in embed.d.ts suit a page that uses the element, and refuse its mistakes.

import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "./support/fixtures.mjs";

const path = (relative) => fileURLToPath(new URL(relative, import.meta.url));

test("TypeScript accepts the example, in its strict mode", () => {
  const tsc = [path("../../node_modules/typescript/bin/tsc"), "--noEmit", "--strict"];
  const { status, stdout, stderr } = spawnSync(process.execPath, [...tsc, path("types/example.ts")]);
  expect(status, `${stdout}${stderr}`).toBe(0);
});
