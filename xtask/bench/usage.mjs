// What a whole browser uses, as the operating system counts it.

import { readFileSync } from "node:fs";

export const sum = (values) => values.reduce((total, value) => total + value, 0);

/** Returns the megabytes of a process, shared memory in parts. NaN except on Linux. */
function megabytesOf({ id }) {
  if (process.platform !== "linux") return NaN;
  try {
    return readFileSync(`/proc/${id}/smaps_rollup`, "utf8").match(/Pss: +(\d+)/)[1] / 1000;
  } catch {
    // It has just ended.
    return 0;
  }
}

/** Returns the memory and processor time of all processes of a browser. Its main process holds the Blobs. */
export async function usage(devtools) {
  const { processInfo } = await devtools.send("SystemInfo.getProcessInfo");
  return { memory: sum(processInfo.map(megabytesOf)), cpu: sum(processInfo.map(({ cpuTime }) => cpuTime)) };
}
