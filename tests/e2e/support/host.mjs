// A static host as dull as GitHub Pages: files below a path, no headers of its own but the one Pages sends
// (`Access-Control-Allow-Origin: *`), no rewriting, 404 for the rest.

import { readdir, readFile, stat } from "node:fs/promises";
import { createServer } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { extname, join, normalize } from "node:path";
import { gzipSync } from "node:zlib";

/** The built page: `dist/`, or what $DIST names. */
export const DIST = process.env.DIST ?? join(import.meta.dirname, "../../../dist");

const TYPES = {
  ".css": "text/css; charset=utf-8",
  ".html": "text/html; charset=utf-8",
  ".ico": "image/x-icon",
  ".js": "text/javascript; charset=utf-8",
  ".json": "application/json",
  ".png": "image/png",
  ".svg": "image/svg+xml",
  ".txt": "text/plain; charset=utf-8",
  ".wasm": "application/wasm",
  ".webmanifest": "application/manifest+json",
  ".woff2": "font/woff2",
};

/** The file below `dist` that a request path asks for, or null when it asks for something outside. */
export function fileFor(path, prefix) {
  if (!path.startsWith(prefix)) return null;
  const relative = normalize(decodeURIComponent(path.slice(prefix.length)) || ".");
  if (relative.startsWith("..")) return null;
  return relative === "." || relative.endsWith("/") ? join(relative, "index.html") : relative;
}

/** Returns all files below a folder, compressed, by their paths. */
async function packAll(folder) {
  const packed = new Map();
  for (const file of await readdir(folder, { recursive: true })) {
    const path = join(folder, file);
    if ((await stat(path)).isFile()) packed.set(file, gzipSync(await readFile(path)));
  }
  return packed;
}

/**
 * Serves the built page below `prefix` on a free port of the loopback interface.
 *
 * `pages` are further documents, by path: a course page that frames ours, for instance. `halfway` is awaited
 * when half of a WebAssembly module has been sent; if it fails, the connection breaks. `headers` go with
 * every file. `read` returns the bytes of a file in place of the disk, or throws for a 404. `gzip` compresses
 * as GitHub Pages does. With `tls`, a key and its certificate, it speaks HTTPS. The result's `served` lists
 * the files that were sent, with their bytes. With `cleanUrls`, it redirects page.html to page, and drops the
 * query, as `docusaurus serve` does.
 *
 * Another port is another origin, but the same site. The `hostname` "localhost" makes it another site.
 */
export async function startHost(options = {}) {
  const {
    dist = DIST,
    prefix = "/",
    pages = {},
    hostname = "127.0.0.1",
    cors = true,
    halfway,
    gzip,
    tls,
  } = options;
  const { read = (file) => readFile(join(dist, file)) } = options;
  const served = [];
  // Compressed beforehand, so that it takes no time that a benchmark would count.
  const packed = gzip && (await packAll(dist));
  async function answer(request, response) {
    const path = new URL(request.url, "http://host").pathname;
    const headers = cors ? { "Access-Control-Allow-Origin": "*" } : {};
    if (path in pages) {
      response.writeHead(200, { ...headers, "Content-Type": TYPES[".html"] }).end(pages[path]);
      return;
    }
    if (options.cleanUrls && path.endsWith(".html")) {
      response.writeHead(301, { Location: path.replace(/\.html$/, "") }).end();
      return;
    }
    const file = fileFor(options.cleanUrls && !extname(path) ? `${path}.html` : path, prefix);
    try {
      if (file === null) throw new Error("outside");
      const body = packed ? packed.get(file) : await read(file);
      served.push({ file, bytes: body.length });
      Object.assign(headers, options.headers, packed && { "Content-Encoding": "gzip" });
      const type = TYPES[extname(file)] ?? "application/octet-stream";
      response.writeHead(200, { ...headers, "Content-Type": type, "Content-Length": body.length });
      if (halfway && file.endsWith(".wasm")) {
        const half = body.length >> 1;
        response.write(body.subarray(0, half));
        await halfway();
        response.end(body.subarray(half));
      } else {
        response.end(body);
      }
    } catch {
      if (response.headersSent) return response.destroy();
      response.writeHead(404, { ...headers, "Content-Type": TYPES[".txt"] }).end("not found");
    }
  }
  const server = tls ? createSecureServer(tls, answer) : createServer(answer);
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  const origin = `${tls ? "https" : "http"}://${hostname}:${server.address().port}`;
  return {
    origin,
    url: origin + prefix,
    served,
    async stop() {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
