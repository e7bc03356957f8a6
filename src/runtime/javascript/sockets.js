// The WebSocket that the client libraries find in the worker. It leads to the simulated cluster.

const [CONNECTING, OPEN, CLOSING, CLOSED] = [0, 1, 2, 3];

/** Returns text as UTF-8, and the bytes of an ArrayBuffer or of a view of one. */
export function bytesOf(data) {
  if (typeof data === "string") return new TextEncoder().encode(data);
  if (ArrayBuffer.isView(data)) return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
  return new Uint8Array(data);
}

/**
 * Replaces the global WebSocket. Returns `hear(event)` for the protocol's events about connections, and
 * `dropAll()`, which closes them all without telling the program.
 */
export function installSockets(host) {
  /** The sockets that are not closed, by their numbers. */
  const sockets = new Map();
  let count = 0;

  function fire(socket, type, fields) {
    const event = Object.assign(new Event(type), fields);
    socket[`on${type}`]?.(event);
    socket.dispatchEvent(event);
  }

  function end(socket) {
    socket.readyState = CLOSED;
    fire(socket, "close", { code: 1000, reason: "", wasClean: true });
  }

  class WebSocket extends EventTarget {
    readyState = CONNECTING;
    binaryType = "arraybuffer";
    bufferedAmount = 0;
    #conn;

    constructor(url) {
      super();
      const { href, protocol, hostname, port } = new URL(url);
      this.url = href;
      this.#conn = count++;
      sockets.set(this.#conn, this);
      const usualPort = protocol === "wss:" ? 443 : 80;
      host.act({ act: "open", conn: this.#conn, host: hostname, port: Number(port || usualPort) });
    }

    send(data) {
      if (this.readyState === OPEN) host.act({ act: "bytes", conn: this.#conn, bytes: bytesOf(data) });
    }

    close() {
      if (!sockets.delete(this.#conn)) return;
      this.readyState = CLOSING;
      host.act({ act: "close", conn: this.#conn });
      queueMicrotask(() => end(this));
    }
  }

  function hear({ event, conn, bytes }) {
    const socket = sockets.get(conn);
    if (!socket) return;
    if (event === "opened") {
      socket.readyState = OPEN;
      fire(socket, "open");
    } else if (event === "bytes") {
      fire(socket, "message", { data: bytes.buffer });
    } else {
      sockets.delete(conn);
      if (socket.readyState === CONNECTING) fire(socket, "error", { message: "connection refused" });
      end(socket);
    }
  }

  function dropAll() {
    for (const [conn, socket] of sockets) {
      socket.readyState = CLOSED;
      host.act({ act: "close", conn });
    }
    sockets.clear();
  }

  globalThis.WebSocket = Object.assign(WebSocket, { CONNECTING, OPEN, CLOSING, CLOSED });
  return { hear, dropAll };
}
