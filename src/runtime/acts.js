// Collects what a program does in a turn, in the form of crates/engine/src/client/program/protocol.rs, and bounds its
// output.

/** The bytes of output that one turn may have. */
const OUTPUT_BUDGET = 64_000;
const CUT = "The program printed more than 64 kB at once. The rest of that is left out.\n";
/** The bytes that can safely be the arguments of one call. */
const CHUNK = 8192;

/** Returns bytes as base64. */
export function toBase64(bytes) {
  let text = "";
  for (let start = 0; start < bytes.length; start += CHUNK) {
    text += String.fromCharCode.apply(null, bytes.subarray(start, start + CHUNK));
  }
  return btoa(text);
}

/** Returns the bytes that base64 stands for. */
export function fromBase64(base64) {
  const text = atob(base64);
  const bytes = new Uint8Array(text.length);
  for (let index = 0; index < text.length; index++) bytes[index] = text.charCodeAt(index);
  return bytes;
}

/** The acts of the current turn. */
export class Acts {
  #acts = [];
  /** The bytes of output that are left. */
  #budget = new Uint8Array(OUTPUT_BUDGET);
  #isCut = false;

  /** Adds an act that happens at `at`, in nanoseconds. Its bytes are copied. */
  add(act, at) {
    if (act.act === "output") this.#print(act, at);
    else this.#acts.push({ ...act, at, ...(act.bytes && { bytes: toBase64(act.bytes) }) });
  }

  /** Returns the acts, and begins the next turn. */
  take() {
    this.#budget = new Uint8Array(this.#budget.buffer);
    this.#isCut = false;
    return this.#acts.splice(0);
  }

  #print({ stream, text }, at) {
    if (this.#isCut) return;
    const { read, written } = new TextEncoder().encodeInto(text, this.#budget);
    this.#budget = this.#budget.subarray(written);
    this.#isCut = read < text.length;
    const kept = this.#isCut ? `${text.slice(0, read)}\n` : text;

    const last = this.#acts.at(-1);
    if (last?.stream === stream && last.at === at && stream !== "note") last.text += kept;
    else if (kept) this.#acts.push({ act: "output", stream, text: kept, at });
    if (this.#isCut) this.#acts.push({ act: "output", stream: "note", text: CUT, at });
  }
}
