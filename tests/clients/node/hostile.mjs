// Runs a JSON list of samples with stand-ins for the client, and prints the arguments that each has passed.

import { readFileSync } from "node:fs";

const AsyncFunction = (async () => {}).constructor;
const NAMES = ["nc", "js", "jsm", "Kvm", "Objm", "headers", "readFile", "console"];

async function run(code) {
  const passed = [];
  const record = (values) => {
    passed.push(values);
    return standIn;
  };
  const special = { [Symbol.asyncIterator]: async function* () {}, toJSON: () => null };
  const standIn = new Proxy(Object, {
    get: (_, name) => (name === "then" ? undefined : (special[name] ?? standIn)),
    apply: (_, __, values) => record(values),
    construct: (_, values) => record(values),
  });
  try {
    await new AsyncFunction(...NAMES, code)(...NAMES.map(() => standIn));
  } catch (error) {
    passed.push(String(error));
  }
  return passed;
}

console.log(JSON.stringify(await Promise.all(JSON.parse(readFileSync(0, "utf8")).map(run))));
