/**
 * POST over the sockets of `node:net` and `node:tls`, with the time limits of fetch. Idle connections do not keep the program running.
 *
 * @module
 */

import type { LoadModule, NodeBytes, NodeDuplex, NodeSocket } from "./node-modules.ts";
import { headerOf, ResponseParser } from "./response-parser.ts";
import { joinBytes } from "./split-value.ts";

export interface HttpRequest {
  readonly url: string;
  /** Names and values in turn. */
  readonly headers: readonly string[];
  readonly body: Uint8Array;
}

export interface ResponseHead {
  readonly status: number;
  readonly contentType: string | undefined;
  /** Names and values in turn. */
  readonly rawHeaders: readonly string[];
}

/** Gets the head, the decompressed chunks and the end of a response, or at any point one failure. */
export interface Receiver {
  head(head: ResponseHead): void;
  /** If it returns a promise, the connection is not read until then. */
  chunk(bytes: Uint8Array): void | Promise<void>;
  end(): void;
  fail(error: unknown): void;
}

/** Sends a request, and returns a function that cancels it. The receiver is not called after that. */
export type Post = (request: HttpRequest, receiver: Receiver) => () => void;

/** A connection is closed after this time without a request, before servers and proxies close theirs. */
const idleMs = 4000;
const idleMax = 256;
const connectMs = 10_000;
const silenceMs = 300_000;
const loopback = [
  { address: "127.0.0.1", family: 4 },
  { address: "::1", family: 6 },
];
/** The fetch of Bun tries both addresses for `localhost` and its subdomains, whatever the system's resolver says. */
const toLoopback = {
  autoSelectFamily: true,
  lookup: (_host: string, _options: object, done: (error: null, found: object[]) => void) =>
    queueMicrotask(() => done(null, loopback)),
};

/** The connections to one origin. */
interface Pool {
  readonly idle: Connection[];
  /** The number of requests that were sent, and have no byte of their answer yet. */
  unanswered: number;
  /** Each sends a request that had to wait, unless it was cancelled. */
  readonly waiting: (() => void)[];
  session?: unknown;
}

interface Connection {
  readonly socket: NodeSocket;
  readonly pool: Pool;
  /** The end of its idle time. The socket's timer is late in a program that was busy or suspended. */
  keptUntilMs: number;
  /** Undefined while the connection is idle. `close` gets no error if the peer has ended the connection. */
  reader?: { read(bytes: NodeBytes): void; close(error?: unknown): void } | undefined;
}

/** By origin. All clients share their connections, as they do with fetch. */
const pools = new Map<string, Pool>();
const encoder = new TextEncoder();

export function nodePost(load: LoadModule): Post {
  const targets = new Map<string, URL>();
  // The fetch of Bun has this limit, and that of Node has none.
  const unansweredMax =
    "Bun" in globalThis ? Number(load("node:process").env["BUN_CONFIG_MAX_HTTP_REQUESTS"]) || 256 : Infinity;
  return ({ url, headers, body }, receiver) => {
    const target = targets.get(url) ?? new URL(url);
    targets.set(url, target);
    const pool = pools.get(target.origin) ?? { idle: [], unanswered: 0, waiting: [] };
    pools.set(target.origin, pool);
    let head = `POST ${target.pathname}${target.search} HTTP/1.1\r\nhost: ${target.host}\r\n`;
    for (let at = 0; at < headers.length; at += 2) head += `${headers[at]}: ${headers[at + 1]}\r\n`;
    head += `user-agent: node\r\naccept: */*\r\naccept-encoding: gzip\r\ncontent-length: ${body.length}\r\n\r\n`;
    let isCancelled = false;
    let cancel = (): void => void (isCancelled = true);
    const send = (): void => {
      if (isCancelled) return;
      const reused = takeIdle(pool);
      const connection = reused ?? connect(load, pool, target);
      connection.socket.write(joinBytes([encoder.encode(head), body]));
      reused?.socket.ref().setTimeout(silenceMs);
      cancel = receive(load, connection, receiver);
    };
    if (pool.unanswered < unansweredMax) send();
    else pool.waiting.push(send);
    return () => cancel();
  };
}

function takeIdle({ idle }: Pool): Connection | undefined {
  while ((idle.at(-1)?.keptUntilMs ?? Infinity) < Date.now()) idle.pop()?.socket.destroy();
  return idle.pop();
}

/** Counts a request as unanswered. The returned function gives its place to a waiting one, and may be called again. */
function takePlace(pool: Pool): () => void {
  let isHeld = true;
  pool.unanswered += 1;
  return () => {
    if (!isHeld) return;
    isHeld = false;
    const others = (pool.unanswered -= 1);
    while (pool.unanswered === others && pool.waiting.length > 0) pool.waiting.shift()?.();
  };
}

function connect(load: LoadModule, pool: Pool, { protocol, hostname, port }: URL): Connection {
  const host = hostname.replaceAll(/^\[|\]$/g, "");
  const isSecure = protocol === "https:";
  const lookup = "Bun" in globalThis && /(?:^|\.)localhost\.?$/.test(host) ? toLoopback : {};
  const address = { host, port: port === "" ? (isSecure ? 443 : 80) : Number(port), ...lookup };
  const servername = load("node:net").isIP(host) === 0 ? host : undefined;
  const socket = isSecure
    ? load("node:tls").connect({ ...address, servername, session: pool.session })
    : load("node:net").connect(address);
  const connection: Connection = { socket, pool, keptUntilMs: 0 };
  const close = (error?: unknown): void => {
    socket.destroy();
    if (pool.idle.includes(connection)) pool.idle.splice(pool.idle.indexOf(connection), 1);
    connection.reader?.close(error);
  };
  socket.setNoDelay(true).setKeepAlive(true, 60_000).setTimeout(connectMs);
  socket.on(isSecure ? "secureConnect" : "connect", () => socket.setTimeout(silenceMs));
  socket.on("session", (session) => (pool.session = session));
  socket.on("timeout", () => close(new Error("the connection timed out")));
  socket.on("end", close).on("error", close);
  socket.on("data", (bytes) => (connection.reader === undefined ? close() : connection.reader.read(bytes)));
  return connection;
}

function receive(load: LoadModule, connection: Connection, receiver: Receiver): () => void {
  const { socket, pool } = connection;
  const leavePlace = takePlace(pool);
  let isOver = false;
  let isReceived = false;
  let keepMs = idleMs;
  const cancel = (): void => {
    if (!isReceived) socket.destroy();
    isOver = true;
    // The waiting requests may be cancelled by the same signal.
    queueMicrotask(leavePlace);
  };
  const fail = (error: unknown): void => {
    if (isOver) return;
    cancel();
    receiver.fail(error);
  };
  let body: Pick<NodeDuplex, "write" | "end"> = {
    write(bytes) {
      const room = isOver ? undefined : receiver.chunk(bytes);
      if (room === undefined || isReceived || parser.part === "end") return;
      socket.pause().setTimeout(0);
      void room.then(() => isReceived || socket.resume().setTimeout(silenceMs));
    },
    end() {
      if (isOver) return;
      isOver = true;
      receiver.end();
    },
  };
  const parser = new ResponseParser({
    head(head) {
      for (const encoding of headerOf(head.rawHeaders, "content-encoding")?.split(",") ?? []) {
        const next = body;
        const decoder = decoderOf(load, encoding.trim().toLowerCase())?.on("error", fail);
        decoder?.on("data", (bytes) => (isOver ? decoder.destroy() : next.write(new Uint8Array(bytes))));
        body = decoder?.on("end", () => next.end()) ?? body;
      }
      const keptSeconds = /timeout=(\d+)/.exec(headerOf(head.rawHeaders, "keep-alive") ?? "")?.[1];
      if (keptSeconds !== undefined) keepMs = Math.min(idleMs, (Number(keptSeconds) - 1) * 1000);
      if (!isOver) receiver.head(head);
    },
    chunk: (bytes) => body.write(bytes),
  });
  connection.reader = {
    read(bytes) {
      try {
        parser.read(bytes);
      } catch (error) {
        return fail(error);
      }
      if (isOver) return;
      if (parser.part !== "end") return leavePlace();
      isReceived = true;
      connection.reader = undefined;
      // A server may answer before it has read the whole request.
      const mayKeep = parser.keepsAlive && socket.writableLength === 0;
      if (mayKeep && keepMs > 0 && pool.idle.length < idleMax) {
        socket.resume().unref().setTimeout(keepMs);
        connection.keptUntilMs = Date.now() + keepMs;
        pool.idle.push(connection);
      } else socket.destroy();
      leavePlace();
      body.end();
    },
    close(error) {
      connection.reader = undefined;
      if (error === undefined && parser.part === "unbounded") body.end();
      else fail(error ?? new Error("the connection was closed without an answer"));
    },
  };
  return cancel;
}

function decoderOf(load: LoadModule, encoding: string): NodeDuplex | undefined {
  const zlib = load("node:zlib");
  if (encoding === "br") return zlib.createBrotliDecompress();
  if (!["gzip", "x-gzip", "deflate"].includes(encoding)) return undefined;
  // Proxies name an encoding for empty bodies too.
  return zlib.createUnzip({ finishFlush: zlib.constants.Z_SYNC_FLUSH });
}
