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

interface Connection {
  readonly socket: NodeSocket;
  /** The idle connections of its origin. */
  readonly idle: Connection[];
  /** Undefined while the connection is idle. `close` gets no error if the peer has ended the connection. */
  reader?: { read(bytes: NodeBytes): void; close(error?: unknown): void } | undefined;
}

/** By origin. All clients share their connections, as they do with fetch. */
const pools = new Map<string, { readonly idle: Connection[]; session?: unknown }>();
const encoder = new TextEncoder();

export function nodePost(load: LoadModule): Post {
  const targets = new Map<string, URL>();
  return ({ url, headers, body }, receiver) => {
    let target = targets.get(url);
    if (target === undefined) targets.set(url, (target = new URL(url)));
    let head = `POST ${target.pathname}${target.search} HTTP/1.1\r\nhost: ${target.host}\r\n`;
    for (let at = 0; at < headers.length; at += 2) head += `${headers[at]}: ${headers[at + 1]}\r\n`;
    head += `user-agent: node\r\naccept: */*\r\naccept-encoding: gzip\r\ncontent-length: ${body.length}\r\n\r\n`;
    const reused = pools.get(target.origin)?.idle.pop();
    const connection = reused ?? connect(load, target);
    connection.socket.write(joinBytes([encoder.encode(head), body]));
    reused?.socket.ref().setTimeout(silenceMs);
    return receive(load, connection, receiver);
  };
}

function connect(load: LoadModule, { protocol, origin, hostname, port }: URL): Connection {
  const pool = pools.get(origin) ?? { idle: [] };
  pools.set(origin, pool);
  const host = hostname.replaceAll(/^\[|\]$/g, "");
  const isSecure = protocol === "https:";
  const address = { host, port: port === "" ? (isSecure ? 443 : 80) : Number(port) };
  const servername = load("node:net").isIP(host) === 0 ? host : undefined;
  const socket = isSecure
    ? load("node:tls").connect({ ...address, servername, session: pool.session })
    : load("node:net").connect(address);
  const connection: Connection = { socket, idle: pool.idle };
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
  const { socket, idle } = connection;
  let isOver = false;
  let isReceived = false;
  let keepMs = idleMs;
  const cancel = (): void => {
    if (!isReceived) socket.destroy();
    isOver = true;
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
      if (parser.part !== "end" || isOver) return;
      isReceived = true;
      connection.reader = undefined;
      // A server may answer before it has read the whole request.
      const mayKeep = parser.keepsAlive && socket.writableLength === 0;
      if (mayKeep && keepMs > 0 && idle.length < idleMax) {
        socket.resume().unref().setTimeout(keepMs);
        idle.push(connection);
      } else socket.destroy();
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
