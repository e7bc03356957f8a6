// The official client libraries, unmodified, under the names by which programs import them.
// `kv` and `obj` ask for older copies of the other two, whose errors would fail `instanceof`. The `overrides`
// in package.json give them ours.

import * as jetstream from "@nats-io/jetstream";
import * as kv from "@nats-io/kv";
import * as core from "@nats-io/nats-core";
import * as obj from "@nats-io/obj";
import * as older from "nats.ws";

/** @typedef {{ servers?: string | string[], port?: number, tls?: unknown }} TcpOptions */
/** @typedef {Pick<older.NatsConnection, "jetstream" | "jetstreamManager">} OlderMethods */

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

const transport = { ...core, connect: likeTcp(core.wsconnect) };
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
  /** @param {core.NatsConnection & Partial<OlderMethods>} nc */
  js: (nc) => nc.jetstream?.() ?? jetstream.jetstream(nc),
  /** @param {core.NatsConnection & Partial<OlderMethods>} nc */
  jsm: (nc) => nc.jetstreamManager?.(NO_CHECK) ?? jetstream.jetstreamManager(nc, NO_CHECK),
};
