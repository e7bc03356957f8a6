// The WebSocket that the client libraries find in the worker. It leads to the simulated cluster.

/** @import { ConnectionEvent, Host } from "../types.js" */

const CONNECTING = 0;
const OPEN = 1;
const CLOSING = 2;
const CLOSED = 3;

/**
 * Returns text as UTF-8, and the bytes of an ArrayBuffer or of a view of one.
 * @param {string | ArrayBuffer | ArrayBufferView} data
 */
export function bytesOf(data) {
  if (typeof data === "string") return new TextEncoder().encode(data);
  if (ArrayBuffer.isView(data)) return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
  return new Uint8Array(data);
}

/**
 * Replaces the global WebSocket. Returns `onEvent(event)` for the protocol's events about connections, and
 * `dropAll()`, which closes them all without telling the program.
 * @param {Pick<Host, "addEffect">} host
 */
export function installSockets(host) {
  /** @type {Map<number, WebSocket>} The sockets that are not closed, by their numbers. */
  const sockets = new Map();
  let count = 0;

  /**
   * @param {WebSocket} socket
   * @param {string} type
   * @param {object} [fields]
   */
  function fire(socket, type, fields) {
    const event = Object.assign(new Event(type), fields);
    Reflect.get(socket, `on${type}`)?.call(socket, event);
    socket.dispatchEvent(event);
  }

  /** @param {WebSocket} socket */
  function end(socket) {
    socket.readyState = CLOSED;
    fire(socket, "close", { code: 1000, reason: "", wasClean: true });
  }

  class WebSocket extends EventTarget {
    readyState = CONNECTING;
    binaryType = "arraybuffer";
    bufferedAmount = 0;
    #conn;

    /** @param {string} url */
    constructor(url) {
      super();
      const { href, protocol, hostname, port } = new URL(url);
      this.url = href;
      this.#conn = count++;
      sockets.set(this.#conn, this);
      const usualPort = protocol === "wss:" ? 443 : 80;
      host.addEffect({ act: "open", conn: this.#conn, host: hostname, port: Number(port || usualPort) });
    }

    /** @param {string | BufferSource} data */
    send(data) {
      if (this.readyState === OPEN) host.addEffect({ act: "bytes", conn: this.#conn, bytes: bytesOf(data) });
    }

    close() {
      if (!sockets.delete(this.#conn)) return;
      this.readyState = CLOSING;
      host.addEffect({ act: "close", conn: this.#conn });
      queueMicrotask(() => end(this));
    }
  }

  /** @param {ConnectionEvent} event */
  function onEvent(event) {
    const { conn } = event;
    const socket = sockets.get(conn);
    if (!socket) return;
    if (event.event === "opened") {
      socket.readyState = OPEN;
      fire(socket, "open");
    } else if (event.event === "bytes") {
      fire(socket, "message", { data: event.bytes.buffer });
    } else {
      sockets.delete(conn);
      if (socket.readyState === CONNECTING) fire(socket, "error", { message: "connection refused" });
      end(socket);
    }
  }

  function dropAll() {
    for (const [conn, socket] of sockets) {
      socket.readyState = CLOSED;
      host.addEffect({ act: "close", conn });
    }
    sockets.clear();
  }

  Object.assign(WebSocket, { CONNECTING, OPEN, CLOSING, CLOSED });
  Object.assign(globalThis, { WebSocket });
  return { onEvent, dropAll };
}
