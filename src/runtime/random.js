// The random numbers of a worker, which follow from the world's seed. Both client libraries make the names of
// their inboxes from them, and Python gets its entropy here.

/**
 * Replaces all sources of randomness by one generator. Returns the function that seeds it with 32 bits.
 * @returns {(seed: number) => void}
 */
export function installRandom() {
  let state = 0;

  /** Returns the next 32 bits of Mulberry32, a generator in the public domain. */
  function next() {
    state = (state + 0x6d2b79f5) | 0;
    let bits = Math.imul(state ^ (state >>> 15), state | 1);
    bits ^= bits + Math.imul(bits ^ (bits >>> 7), bits | 61);
    return (bits ^ (bits >>> 14)) >>> 0;
  }

  /** @param {ArrayBufferView} view */
  function getRandomValues(view) {
    const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
    for (let index = 0; index < bytes.length; index++) bytes[index] = next() >>> 24;
    return view;
  }

  function randomUUID() {
    /** @param {string} place */
    const digit = (place) => (place === "y" ? 8 + (next() >>> 30) : next() >>> 28).toString(16);
    return "xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx".replace(/[xy]/g, digit);
  }

  Math.random = () => next() / 2 ** 32;
  Object.defineProperties(crypto, {
    getRandomValues: { value: getRandomValues, configurable: true },
    randomUUID: { value: randomUUID, configurable: true },
  });
  return (seed) => {
    state = seed | 0;
  };
}
