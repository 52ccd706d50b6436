/** A server with few file descriptors, and more HTTP connections than those. */

import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { once } from "node:events";
import { readdirSync, writeFileSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { create, toBinary, toJsonString } from "@bufbuild/protobuf";
import { GetRequestSchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { builtExecutable } from "../support/built-executable.ts";
import { withRepeats } from "../support/release-tier.ts";
import { canSign, selfSigned } from "../support/self-signed.ts";
import { type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { patienceMs, until } from "../support/until.ts";

setDefaultTimeout(4 * patienceMs);

const descriptorsMax = 128;
const host = "host: 127.0.0.1\r\n";
const appendPath = "/v1/contexts/c/entries?key=k";
const watch = `GET /v1/contexts/c/watch HTTP/1.1\r\n${host}\r\n`;
const secondEntry = encodeURIComponent(JSON.stringify({ contextId: "c", minSequence: "2" }));
const waitingRead = `GET /converge.context.v1.ContextService/Get?encoding=json&message=${secondEntry} HTTP/1.1\r\n${host}\r\n`;
const getPath = "/converge.context.v1.ContextService/Get";
const secondOfC = create(GetRequestSchema, { contextId: "c", minSequence: 2n });
const follow = { name: "follow", arguments: { context: "c", after: 1, wait_seconds: 50 } };
const waitingPosts = [
  post(getPath, "application/proto", Buffer.from(toBinary(GetRequestSchema, secondOfC)).toString()),
  post(getPath, "application/json", toJsonString(GetRequestSchema, secondOfC)),
  post(
    "/mcp",
    "application/json",
    JSON.stringify({ jsonrpc: "2.0", id: 1, method: "tools/call", params: follow }),
  ),
];
const idlers = [
  "",
  "GET /healthz HT",
  `GET /healthz HTTP/1.1\r\n${host}\r\n`,
  `POST ${appendPath} HTTP/1.1\r\n${host}content-length: 9\r\n\r\nhalf`,
  "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0",
];

function post(path: string, type: string, body: string): string {
  return `POST ${path} HTTP/1.1\r\n${host}content-type: ${type}\r\ncontent-length: ${body.length}\r\n\r\n${body}`;
}

interface Client {
  readonly socket: Socket;
  received: string;
}

function hasSecond({ received }: Client): boolean {
  return received.includes(btoa("second"));
}

type Security = "plain" | "TLS" | "client certificates";

/** The server, and raw connections to it. */
class Scarce implements AsyncDisposable {
  readonly #stack: AsyncDisposableStack;
  readonly #server: ServerProcess;

  static async start(security: Security): Promise<Scarce> {
    await using stack = new AsyncDisposableStack();
    const { path } = stack.use(temporaryDirectory());
    const script = `#!/bin/sh\nulimit -n ${descriptorsMax} && exec '${await builtExecutable()}' "$@"\n`;
    writeFileSync(`${path}/limited`, script, { mode: 0o700 });
    writeFileSync(`${path}/scopes`, "CN=localhost read:*\n");
    const flags: string[] = [];
    if (security !== "plain") {
      const { cert, key } = stack.use(await selfSigned());
      flags.push("--tls-cert", cert, "--tls-key", key);
      if (security !== "TLS") flags.push("--tls-client-ca", cert, "--tls-client-scopes", `${path}/scopes`);
    }
    const server = stack.use(await startServerProcess({ executable: `${path}/limited`, flags }));
    return new Scarce(stack.move(), server);
  }

  private constructor(stack: AsyncDisposableStack, server: ServerProcess) {
    this.#stack = stack;
    this.#server = server;
  }

  get descriptors(): number {
    return readdirSync(`/proc/${this.#server.pid}/fd`).length;
  }

  async open(request: string): Promise<Client> {
    const address = { host: "127.0.0.1", port: this.#server.httpPort };
    const isSecure = this.#server.url.startsWith("https");
    const socket = isSecure ? connectTls({ ...address, rejectUnauthorized: false }) : connect(address);
    const client = { socket, received: "" };
    this.#stack.defer(() => void socket.destroy());
    socket.on("error", () => {}).on("data", (bytes: Buffer) => (client.received += bytes.toString()));
    await once(socket, isSecure ? "secureConnect" : "connect");
    socket.write(request);
    return client;
  }

  /** Resolves when an answer has begun. */
  async ask(request: string): Promise<Client> {
    const client = await this.open(request);
    await once(client.socket, "data");
    return client;
  }

  /** Calls on a new connection. */
  call(path: string, body?: string): Promise<Response> {
    const options = { keepalive: false, tls: { rejectUnauthorized: false } };
    return fetch(`${this.#server.url}${path}`, { ...options, ...(body && { method: "POST", body }) });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }
}

describe.skipIf(process.platform !== "linux" || !canSign)("the HTTP port (needs Linux, openssl)", () => {
  test.each<Security>(withRepeats(["plain", "client certificates"], ["TLS"]))(
    "with %s closes idle and half-sent connections, and goes on with watches, reads, probes and appends",
    async (security) => {
      await using server = await Scarce.start(security);
      expect((await server.call(appendPath, "first")).status).toBe(201);
      const [watcher, reader] = [await server.ask(watch), await server.open(waitingRead)];
      const crowd: Client[] = [];
      while (crowd.length < (security === "client certificates" ? 50 : descriptorsMax)) {
        crowd.push(...(await Promise.all(idlers.map((request) => server.open(request)))));
        expect((await server.call("/healthz")).status).toBe(200);
      }
      expect((await server.call(appendPath, "second")).status).toBe(201);
      await until("both have the entry", () => [watcher, reader].every(hasSecond));
      expect(await (await server.call("/metrics")).text()).toMatch(/cut_total\{reason="excess"\} [1-9]/);
      await until("the oldest are closed", () => crowd.slice(0, 3).every(({ socket }) => socket.closed));
      for (const { socket } of crowd) socket.destroy();
      await until("the descriptors are free", () => server.descriptors < descriptorsMax / 2);
    },
  );

  test("keeps calls that wait behind a complete POST: Connect as protobuf and JSON, and MCP", async () => {
    await using server = await Scarce.start("plain");
    await server.call(appendPath, "first");
    const waiting: Client[] = [];
    for (let round = 0; round < 15; round += 1)
      for (const request of waitingPosts) waiting.push(await server.open(request));
    // MCP loads its code with the first call.
    await server.ask(post("/mcp", "application/json", '{"jsonrpc":"2.0","id":1,"method":"ping"}'));
    for (let count = 0; count < descriptorsMax; count += 1)
      await server.ask(`GET /healthz HTTP/1.1\r\n${host}\r\n`);
    expect((await server.call(appendPath, "second")).status).toBe(201);
    const isServed = (client: Client): boolean => hasSecond(client) || client.received.includes("second");
    await until("all have ended", () => waiting.every((client) => isServed(client) || client.socket.closed));
    expect(waiting.filter(isServed)).toHaveLength(waiting.length);
  });

  test("refuses the watch that would take the place of a probe, and takes one again when another has left", async () => {
    await using server = await Scarce.start("plain");
    await server.call(appendPath, "first");
    const isServed = ({ received }: Client): boolean => received.startsWith("HTTP/1.1 200");
    const watchers: Client[] = [];
    let last = await server.ask(watch);
    for (; isServed(last); last = await server.ask(watch)) watchers.push(last);
    await until("the reason has come", () => /503.*OVERLOADED/s.test(last.received));
    expect(last.received).toContain("ulimit -n");
    expect(watchers.length).toBeGreaterThan(descriptorsMax * 0.6);
    expect((await server.call("/healthz")).status).toBe(200);
    expect((await server.call(appendPath, "second")).status).toBe(201);
    await until("all have the entry", () => watchers.every(hasSecond));
    for (const { socket } of watchers.slice(0, 10)) socket.destroy();
    await until("there is room", async () => isServed(await server.ask(watch)));
  });
});
