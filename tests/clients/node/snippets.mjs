// Runs the programs that the page shows.
//
//     node snippets.mjs FOLDER
//
// A line of input has the program's number, the server's URL, and how long it may run, in milliseconds. The
// answer is a line `@ ok` or `@ ERROR`, after what the program prints.

import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";

const folder = pathToFileURL(`${process.argv[2]}/`).href;

// A program whose time is over goes on until its server forgets it; its errors are no longer of interest.
process.on("unhandledRejection", () => {});

let run = 0;
for await (const line of createInterface({ input: process.stdin })) {
  const [number, url, limit] = line.split(" ");
  process.env.NATS_URL = url;
  run += 1;
  // With another address, the same program runs again.
  const program = import(`${folder}p${number}.mjs?${run}`);
  let timer;
  const over = new Promise((done) => (timer = setTimeout(() => done("runs"), Number(limit))));
  const ended = await Promise.race([
    program.then(
      () => "ok",
      (error) => String(error?.stack ?? error),
    ),
    over,
  ]);
  clearTimeout(timer);
  console.log(`@ ${ended.replaceAll("\n", " ")}`);
}
process.exit(0);
