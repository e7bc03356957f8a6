// What the element <wind-tunnel> reads from the address of its frame.

/**
 * Returns the part of a frame's address that chooses its content. Some hosts drop the extension.
 * @param {string} address
 */
export function contentOf(address) {
  const { pathname, searchParams, hash } = new URL(address);
  return JSON.stringify([pathname.replace(/\.html$/, ""), searchParams.get("s"), hash]);
}

/**
 * Returns whether a server has dropped the query along with the extension, as `docusaurus serve` does.
 * @param {string | undefined} address The frame's own address.
 * @param {string} wanted
 */
export function hasLostQuery(address, wanted) {
  const { pathname, search } = new URL(address ?? wanted);
  return search === "" && !pathname.endsWith(".html") && wanted.includes(".html?");
}
