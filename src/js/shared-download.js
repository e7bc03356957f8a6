// Lets the figures of a page share one download of the engine. The browser's cache is not enough: it depends
// on the server's headers, and a private window keeps no file of this size.
//
// The figure that gets the lock downloads the file and broadcasts it. If that figure fails or is removed, the
// next one takes over. Locks and channels are private to our origin, so a host page cannot supply the bytes.

(() => {
  // Plain HTTP has no locks, and a sandboxed frame shares its origin with no other.
  if (!("figure" in document.documentElement.dataset) || !navigator.locks || origin === "null") return;

  /**
   * Broadcasts the number of bytes as they arrive, and then the file, again whenever a figure asks for it.
   * @param {Response} response
   * @param {BroadcastChannel} channel
   */
  async function broadcast({ body, headers }, channel) {
    let received = 0;
    const counter = new TransformStream({
      transform(part, output) {
        received += part.length;
        channel.postMessage(received);
        output.enqueue(part);
      },
    });
    const file = await new Response(body?.pipeThrough(counter), { headers }).blob();
    channel.postMessage(file);
    channel.onmessage = ({ data }) => data === "wanted" && channel.postMessage(file);
  }

  /**
   * Supplies the other figures with a download. Resolves when they can no longer rely on this one.
   * @param {Promise<Response>} download
   * @param {BroadcastChannel} channel
   */
  function supply(download, channel) {
    return new Promise((stop) => {
      download
        .then((response) => (response.ok ? broadcast(response.clone(), channel) : undefined))
        .catch(stop);
      addEventListener("windtunnel:failed", stop);
      // A hidden tab may be frozen, and the figures in other tabs would wait for it.
      document.addEventListener("visibilitychange", stop);
      if (document.hidden) stop(undefined);
    });
  }

  /**
   * Fetches a file, unless another figure has it or is downloading it.
   * @param {string} url
   * @param {(received: number) => void} onProgress Gets the progress of another figure's download.
   * @returns {Promise<Response>}
   */
  function windtunnelFetchShared(url, onProgress) {
    return new Promise((resolve) => {
      const channel = new BroadcastChannel(url);
      const waiting = new AbortController();
      channel.onmessage = ({ data }) => {
        if (typeof data === "number") onProgress(data);
        if (!(data instanceof Blob)) return;
        resolve(new Response(data));
        waiting.abort();
      };
      channel.postMessage("wanted");
      navigator.locks
        .request(url, { signal: waiting.signal }, () => {
          channel.onmessage = null;
          const download = fetch(url);
          resolve(download);
          return supply(download, channel);
        })
        .catch(() => {
          // A browser that blocks third-party storage refuses the lock.
          if (!waiting.signal.aborted) resolve(fetch(url));
        })
        .finally(() => channel.close());
    });
  }

  // boot.js calls this.
  Object.assign(globalThis, { windtunnelFetchShared });
})();
