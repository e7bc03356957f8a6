// The official client libraries, unmodified, under the names by which programs import them.

import * as older from "nats.ws";
import current from "./current-client.cjs";

/** @import { NatsConnection } from "@nats-io/nats-core" */

/** @typedef {{ servers?: string | string[], port?: number, tls?: unknown }} TcpOptions */
/** @typedef {Pick<older.NatsConnection, "jetstream" | "jetstreamManager">} OlderMethods */

const { core, jetstream, kv, obj } = current;

const DEFAULT_PORT = 4222;
/** The options of a manager that sends no request of its own, which the user's code would not explain. */
const NO_CHECK = { checkAPI: false };

/**
 * Returns a `connect` that takes the addresses of a TCP client, for one that opens WebSockets.
 * @template Connection
 * @param {(options: { servers: string[] }) => Promise<Connection>} connect
 * @returns {(options?: TcpOptions | string) => Promise<Connection>}
 */
function likeTcp(connect) {
  /** @param {string} server */
  function address(server) {
    const url = new URL(`nats://${server.split("://").at(-1)}`);
    return `ws://${url.hostname}:${url.port || DEFAULT_PORT}`;
  }

  return async (options = {}) => {
    // The simulated cluster has no TLS, and the older client also took an address in place of the options.
    if (typeof options === "string") options = { servers: options };
    const { servers, port, tls: _tls, ...rest } = options;
    const all = [servers ?? `127.0.0.1:${port ?? DEFAULT_PORT}`].flat();
    return connect({ ...rest, servers: all.map(address) });
  };
}

/**
 * Connects with the current client. Over TCP it says "connection refused" if no server listens, but over a
 * WebSocket only "connection closed".
 * @param {{ servers: string[] }} options
 */
async function connectCurrent(options) {
  let isRefused = false;
  /** @param {string} url */
  async function wsFactory(url) {
    isRefused = false;
    const socket = new WebSocket(url);
    socket.addEventListener("error", () => (isRefused = true));
    return { socket, encrypted: false };
  }

  try {
    return await core.wsconnect({ ...options, wsFactory });
  } catch (error) {
    throw isRefused ? new core.ConnectionError("connection refused") : error;
  }
}

const transport = { ...core, connect: likeTcp(connectCurrent) };
/** Version 2 of the client, which most tutorials use. `nats` and `nats.ws` differ only in their transport. */
const version2 = { ...older, connect: likeTcp(older.connect) };

/** The packages by their names. */
export const CLIENTS = {
  "@nats-io/transport-node": transport,
  "@nats-io/transport-deno": transport,
  "@nats-io/nats-core": { ...core },
  "@nats-io/jetstream": { ...jetstream },
  "@nats-io/kv": { ...kv },
  "@nats-io/obj": { ...obj },
  nats: version2,
  "nats.ws": version2,
};

/** The names that a fragment need not import. Those of the current client win. */
export const USUAL_IMPORTS = { ...version2, ...transport, ...jetstream, ...kv, ...obj };

/** Makes `nc`, `js` or `jsm` for a fragment. The older client's connection has methods for the last two. */
export const PROVIDERS = {
  /** @param {boolean} isOlder */
  nc: (isOlder) => (isOlder ? version2 : transport).connect(),
  /** @param {NatsConnection & Partial<OlderMethods>} nc */
  js: (nc) => nc.jetstream?.() ?? jetstream.jetstream(nc),
  /** @param {NatsConnection & Partial<OlderMethods>} nc */
  jsm: (nc) => nc.jetstreamManager?.(NO_CHECK) ?? jetstream.jetstreamManager(nc, NO_CHECK),
};
