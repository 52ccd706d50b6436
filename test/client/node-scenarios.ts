/** Runs under Node and Bun: what the short path must do. Each scenario gets the address of a ledger, and throws if the client does otherwise. */

import assert from "node:assert/strict";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { brotliCompressSync, gzipSync } from "node:zlib";
import { create, toBinary } from "@bufbuild/protobuf";
import { ConnectError } from "@connectrpc/connect";
import { createLedgerClient, type Failure, type LedgerClient, readFailure } from "../../src/client/index.ts";
import { GetResponseSchema, WatchEventSchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { AppendManyResponseSchema } from "../../src/gen/converge/ledger/v1/ledger_pb.ts";

type Handler = (request: IncomingMessage, response: ServerResponse) => void;

interface Front {
  readonly url: string;
  readonly requests: IncomingMessage[];
  /** The methods that were called since this was last asked. */
  methods(): string[];
  closeConnections(): void;
}

const opened: (() => void)[] = [];
const methodOf = ({ url = "" }: IncomingMessage): string => url.slice(url.lastIndexOf("/") + 1);
const isFromFetch = ({ headers }: IncomingMessage): boolean => headers["accept-encoding"] !== "gzip";
const quick = { backoff: { firstMs: 1, maxMs: 1 }, onRetry: (): void => {} };
const viaFetch = { fetch: (input: string | URL | Request, init?: RequestInit) => fetch(input, init) };

async function serve(handler: Handler): Promise<Front> {
  const requests: IncomingMessage[] = [];
  const server = createServer((incoming, response) => {
    requests.push(incoming);
    handler(incoming, response);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  opened.push(() => server.close().closeAllConnections());
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    methods: () => requests.splice(0).map(methodOf),
    closeConnections: () => server.closeAllConnections(),
  };
}

/** A proxy that answers AppendMany by itself if it has a handler for that. */
function proxyTo(ledger: string, appendMany?: Handler): Promise<Front> {
  return serve((incoming, response) => {
    if (appendMany !== undefined && methodOf(incoming) === "AppendMany")
      return appendMany(incoming, response);
    const options = { method: "POST", headers: incoming.headers };
    const path = (incoming.url ?? "").replace("/below", "");
    incoming.pipe(
      request(ledger + path, options, (answer) => {
        response.on("close", () => answer.destroy());
        answer.pipe(response.writeHead(answer.statusCode ?? 0, answer.headers));
      }),
    );
  });
}

function answerWith(
  status: number,
  headers: Record<string, string>,
  body: string | Uint8Array = "",
): Handler {
  return (_, response) => response.writeHead(status, headers).end(body);
}

function envelopeOf(message: Uint8Array, flags = 0): Uint8Array {
  const header = Buffer.of(flags, 0, 0, 0, 0);
  header.writeUInt32BE(message.length, 1);
  return Buffer.concat([header, message]);
}

/** Begins an answer to AppendMany in which only the append at `index` has ended. */
function answerOne(response: ServerResponse, index: number, done?: () => void): void {
  const result = { case: "appended", value: { entry: { sequence: 77n } } } as const;
  const message = toBinary(
    AppendManyResponseSchema,
    create(AppendManyResponseSchema, { results: [{ index, result }] }),
  );
  response.writeHead(200, { "content-type": "application/connect+proto" });
  response.write(envelopeOf(message), done);
}

function failureOf(call: Promise<unknown>): Promise<Failure> {
  return call.then(() => assert.fail("the call has succeeded"), readFailure);
}

async function appendTogether(client: LedgerClient, count: number, payload = "x"): Promise<number[]> {
  const context = crypto.randomUUID();
  const appended = await Promise.all(
    Array.from({ length: count }, () => client.append(context, "k", payload)),
  );
  return appended.map(({ entry }) => Number(entry.sequence));
}

const json = { "content-type": "application/json" };
const proto = { "content-type": "application/proto" };
const stream = { "content-type": "application/connect+proto" };
const page = toBinary(
  GetResponseSchema,
  create(GetResponseSchema, { entries: [{ sequence: 1n, payload: Uint8Array.of(7) }], newestFirst: true }),
);
const answers: Readonly<Record<string, Handler>> = {
  "a login page": answerWith(200, { "content-type": "text/html", server: "gate" }, "<html>"),
  "a redirection": answerWith(307, { location: "/login" }),
  "JSON of another program": answerWith(403, json, '{"error":"no"}'),
  "JSON that is none": answerWith(500, json, "{"),
  "JSON with status 200": answerWith(200, json, "{}"),
  "status 204": answerWith(204, {}),
  "status 413": answerWith(413, { "content-type": "text/html" }, "too large"),
  "status 502 that names an encoding": answerWith(502, { "content-encoding": "gzip" }),
  "a compressed error": answerWith(
    404,
    { ...json, "content-encoding": "gzip" },
    gzipSync('{"code":"not_found","message":"none"}'),
  ),
  "a stream that ends with an error": answerWith(
    200,
    stream,
    envelopeOf(Buffer.from('{"error":{"code":"not_found"}}'), 2),
  ),
  "a stream without its end": answerWith(200, stream),
  "a stream of bytes that are no message": answerWith(200, stream, envelopeOf(Uint8Array.of(0xff))),
  "bytes that are no message": answerWith(200, proto, Uint8Array.of(0xff)),
  "a message in gzip": answerWith(200, { ...proto, "Content-Encoding": "gzip" }, gzipSync(page)),
  "a message in Brotli": answerWith(200, { ...proto, "content-encoding": "br" }, brotliCompressSync(page)),
  "a message that ends with its connection": ({ socket }) =>
    socket.end(
      Buffer.concat([Buffer.from("HTTP/1.0 200 OK\r\ncontent-type: application/proto\r\n\r\n"), page]),
    ),
  "a message of a type in capitals": answerWith(200, { "Content-Type": "Application/Proto" }, page),
};

const breaks: Readonly<Record<string, Handler>> = {
  "a connection that closes": ({ socket }) => socket.destroy(),
  "a body that is cut": ({ socket }, response) =>
    response.writeHead(200, proto).write("\n", () => socket.destroy()),
  "a body that is shorter than its length": ({ socket }) =>
    socket.end("HTTP/1.1 200 OK\r\ncontent-type: application/proto\r\ncontent-length: 9\r\n\r\n\n"),
  "a stream that is cut": ({ socket }, response) =>
    response.writeHead(200, stream).write("\0", () => socket.destroy()),
  "damaged gzip": answerWith(200, { ...proto, "content-encoding": "gzip" }, "not gzip"),
  "another protocol": ({ socket }) => socket.end("-ERR unknown command\r\n"),
};

type Scenario = (ledger: string) => Promise<void>;

function comparedWithFetch(
  handlers: Readonly<Record<string, Handler>>,
  shown: (failure: Failure) => unknown,
): [string, Scenario][] {
  return Object.entries(handlers).map(([name, handler]) => [
    `${name} gives what it gives with fetch`,
    async () => {
      const { url, requests } = await serve(handler);
      const outcomesOf = async (options: object): Promise<unknown> => {
        const client = createLedgerClient({ url, attemptsMax: 1, ...options });
        const show = (error: unknown): unknown => shown(readFailure(error));
        return [await client.last("c").catch(show), await client.watch("c").next().catch(show)];
      };
      assert.deepEqual(await outcomesOf({}), await outcomesOf(viaFetch));
      assert.deepEqual(requests.map(isFromFetch), [false, false, true, true]);
    },
  ]);
}

type Dispatcher = { dispatch(...given: unknown[]): unknown };
const dispatchers = globalThis as unknown as Record<symbol, Dispatcher | undefined>;

function replaceDispatcher(replace: (standard: Dispatcher) => Dispatcher, version = 2): () => void {
  const key = Symbol.for(`undici.globalDispatcher.${version}`);
  const standard = dispatchers[key];
  assert(standard !== undefined);
  dispatchers[key] = replace(standard);
  return () => void (dispatchers[key] = standard);
}

/** Each changes the global fetch, and returns a function that undoes the change. */
const changes: Readonly<Record<string, () => () => void>> = {
  "another global fetch"() {
    const standard = globalThis.fetch;
    globalThis.fetch = new Proxy(standard, {});
    return () => void (globalThis.fetch = standard);
  },
  "a bound fetch"() {
    const standard = globalThis.fetch;
    globalThis.fetch = standard.bind(undefined);
    return () => void (globalThis.fetch = standard);
  },
};

const changesOfNode: typeof changes = {
  "a dispatcher of another class": () =>
    replaceDispatcher((standard) => ({ dispatch: (...given) => standard.dispatch(...given) })),
  "a dispatcher that an undici before version 8 has set": () =>
    replaceDispatcher((standard) => ({ dispatch: (...given) => standard.dispatch(...given) }), 1),
  "a dispatcher with options for TLS": () =>
    replaceDispatcher(
      (standard) => Reflect.construct(standard.constructor, [{ connect: { ca: "" } }]) as Dispatcher,
    ),
  "a dispatcher with an interceptor": () =>
    replaceDispatcher((standard) =>
      (standard as Dispatcher & { compose(interceptor: unknown): Dispatcher }).compose(
        (next: Dispatcher["dispatch"]) => (options: unknown, handler: unknown) => next(options, handler),
      ),
    ),
  "tracing of fetch"() {
    const listener = (): void => {};
    subscribe("undici:request:create", listener);
    return () => void unsubscribe("undici:request:create", listener);
  },
};

export const scenarios: Readonly<Record<string, Scenario>> = {
  ...Object.fromEntries(comparedWithFetch(answers, (failure) => failure)),
  ...Object.fromEntries(
    // Fetch has either code for a body that breaks off, depending on the runtime and the kind of call.
    comparedWithFetch(breaks, ({ code, reason, transient }) => [
      code.replace("INTERNAL", "UNKNOWN"),
      reason,
      transient,
    ]),
  ),
  ...Object.fromEntries(
    Object.entries({ ...changes, ...changesOfNode }).map(([name, change]): [string, Scenario] => [
      `${name} gets the calls of a client that exists already`,
      async (ledger) => {
        const { url, requests } = await proxyTo(ledger);
        const client = createLedgerClient({ url });
        await appendTogether(client, 2);
        const undo = change();
        await appendTogether(client, 2).finally(undo);
        await appendTogether(client, 2);
        assert.deepEqual(requests.map(isFromFetch), [false, true, true, false]);
      },
    ]),
  ),

  async "interceptors see every append"(ledger) {
    const seen: string[] = [];
    const client = createLedgerClient({
      url: ledger,
      interceptors: [(next) => (call) => (seen.push(call.method.name), next(call))],
    });
    await appendTogether(client, 2);
    assert.deepEqual(seen, ["Append", "Append"]);
  },

  async "calls share a connection, and carry the path, the token and the deadline"(ledger) {
    const { url, requests } = await proxyTo(ledger);
    const client = createLedgerClient({ url: `${url}/below`, token: "secret", timeoutMs: 600_000 });
    await client.append("kept", "k", "x").catch(() => {});
    await client.last("kept").catch(() => {});
    const [first, second] = requests;
    assert.equal(first?.url, "/below/converge.context.v1.ContextService/Append");
    assert.equal(first.headers.authorization, "Bearer secret");
    assert(Math.abs(Number(first.headers["connect-timeout-ms"]) - 600_000) < 60_000);
    assert.equal(first.socket, second?.socket);
  },

  async "appends of one turn are one request, in order"(ledger) {
    const front = await proxyTo(ledger);
    const sequences = await appendTogether(createLedgerClient({ url: front.url }), 50);
    assert.deepEqual(
      sequences,
      Array.from({ length: 50 }, (_, at) => at + 1),
    );
    assert.deepEqual(front.methods(), ["AppendMany"]);
  },

  async "each append of a request has the outcome that it has alone"(ledger) {
    const front = await proxyTo(ledger);
    const outcomes = (client: LedgerClient) =>
      Promise.all([
        client.append("own", "k", { a: 1 }, { idempotencyKey: "once", metadata: { b: "2" } }),
        failureOf(client.append("own", "", "no key")),
        failureOf(client.append("own", "k", "x", { minCopies: 3 })),
        failureOf(client.append("own", { key: "k", receivedLamport: -1n })),
        client.append("proved", "k", "x", { idempotencyKey: "once", proof: true }),
      ] as const);
    const together = await outcomes(createLedgerClient({ url: front.url }));
    assert.deepEqual(front.methods(), ["AppendMany"]);
    const alone = await outcomes(createLedgerClient({ url: ledger, ...viaFetch }));
    assert.deepEqual([together[0].duplicate, together[4].duplicate], [false, false]);
    assert.deepEqual(
      together.map((one) => ("entry" in one ? { ...one, duplicate: true } : one)),
      alone,
    );
  },

  async "each append of a request has its own causes"(ledger) {
    const front = await proxyTo(ledger);
    const client = createLedgerClient({ url: front.url });
    const fact = await client.append("fact", "k", "");
    const [linked, plain] = await Promise.all([
      client.append("linked", "k", "", { causes: [fact] }),
      client.append("linked", "k", ""),
    ]);
    assert.deepEqual(front.methods(), ["Append", "AppendMany"]);
    assert.deepEqual([linked.entry.toJSON().causes, plain.entry.causes], [["fact@1"], []]);
  },

  async "requests stay within the limits of the server"(ledger) {
    const front = await proxyTo(ledger);
    const client = createLedgerClient({ url: front.url });
    await appendTogether(client, 5, "x".repeat(30_000));
    assert.deepEqual(front.methods().toSorted(), ["Append", "AppendMany", "AppendMany"]);
    await appendTogether(client, 2, "x".repeat(70_000));
    assert.deepEqual(front.methods(), ["Append", "Append"]);
    await Promise.all(Array.from({ length: 1030 }, () => client.append("s", "k", "")));
    assert.deepEqual(front.methods(), ["AppendMany", "AppendMany"]);
  },

  async "appends with different tokens are different requests"() {
    const { url, requests } = await serve(answerWith(503, {}));
    let asked = 0;
    const client = createLedgerClient({ url, attemptsMax: 1, token: () => `token${asked++ % 2}` });
    await Promise.all([1, 2, 3, 4].map(() => failureOf(client.append("c", "k", "x"))));
    const sent = requests.map((each) => `${methodOf(each)} ${each.headers.authorization}`);
    assert.deepEqual(sent.toSorted(), ["AppendMany Bearer token0", "AppendMany Bearer token1"]);
  },

  async "a server without AppendMany gets single appends, and is not asked at each turn"(ledger) {
    const front = await proxyTo(ledger, answerWith(404, {}));
    const client = createLedgerClient({ url: front.url, attemptsMax: 1 });
    assert.deepEqual(
      (await appendTogether(client, 2)).toSorted((a, b) => a - b),
      [1, 2],
    );
    await appendTogether(client, 2);
    assert.deepEqual(front.methods(), ["AppendMany", "Append", "Append", "Append", "Append"]);
  },

  async "an aborted append is not sent, and leaves its neighbours alone"(ledger) {
    const client = createLedgerClient({ url: ledger });
    const abort = new AbortController();
    const calls = [{}, { signal: abort.signal }, {}].map((options) =>
      client.append("aborted", "k", "x", options),
    );
    abort.abort(new Error("enough"));
    const outcomes = calls.map((call) => call.then(({ entry }) => entry.sequence, String));
    assert.deepEqual(await Promise.all(outcomes), [1n, "Error: enough", 2n]);
  },

  async "an append is answered while its neighbour waits, and the request ends with the last one"() {
    let closed: Promise<unknown> | undefined;
    const { url } = await serve((_, response) => {
      closed = once(response, "close");
      answerOne(response, 1);
    });
    const client = createLedgerClient({ url });
    const abort = new AbortController();
    const waiting = client.append("slow", "k", "x", { signal: abort.signal });
    assert.equal((await client.append("quick", "k", "x")).entry.sequence, 77n);
    abort.abort();
    await assert.rejects(waiting, { name: "AbortError" });
    await closed;
  },

  async "after a cut only the unanswered append is repeated"(ledger) {
    const front = await proxyTo(ledger, ({ socket }, response) => answerOne(response, 0, () => socket.end()));
    assert.deepEqual(await appendTogether(createLedgerClient({ url: front.url, ...quick }), 2), [77, 1]);
    assert.deepEqual(front.methods(), ["AppendMany", "Append"]);
  },

  async "a server that does not answer ends calls at their deadline"() {
    const { url } = await serve(() => {});
    const client = createLedgerClient({ url, timeoutMs: 20 });
    const calls = [client.append("c", "k", "x"), client.append("c", "k", "y"), client.last("c")];
    for (const { code } of await Promise.all(calls.map(failureOf))) assert.equal(code, "DEADLINE_EXCEEDED");
  },

  async "shared appends move on from a frozen node"(ledger) {
    const frozen = await serve(() => {});
    const real = setTimeout;
    const soon = (task: () => void, ms?: number) => real(task, ms === 5000 ? 20 : ms);
    Object.assign(globalThis, { setTimeout: soon });
    try {
      const client = createLedgerClient({ ...quick, url: [frozen.url, ledger], retryMs: 0 });
      assert.deepEqual(new Set(await appendTogether(client, 3)), new Set([1, 2, 3]));
    } finally {
      Object.assign(globalThis, { setTimeout: real });
    }
  },

  async "shared appends obey a proxy's Retry-After"() {
    const front = await serve(answerWith(429, { "retry-after": "600" }));
    const { retryAfterMs } = await failureOf(appendTogether(createLedgerClient({ url: front.url }), 2));
    assert.deepEqual([retryAfterMs, front.methods()], [600_000, ["AppendMany"]]);
  },

  async "a compressed answer does not grow without bound"() {
    const member = gzipSync(new Uint8Array(2 ** 20));
    const body = Buffer.concat(Array.from({ length: 257 }, () => member));
    const { url } = await serve(answerWith(200, { ...proto, "content-encoding": "gzip" }, body));
    assert.match((await failureOf(createLedgerClient({ url }).last("c"))).message, /over 268435456 bytes/);
  },

  async "appends move on from an address that is closed or away"(ledger) {
    const away = await serve(answerWith(503, {}));
    const closed = await serve(() => {});
    opened.pop()?.();
    const statuses = new Set<number | undefined>();
    const onRetry = ({ httpStatus }: Failure): void => void statuses.add(httpStatus);
    const client = createLedgerClient({ ...quick, url: [closed.url, away.url, ledger], onRetry });
    assert.deepEqual(
      (await appendTogether(client, 2)).toSorted((a, b) => a - b),
      [1, 2],
    );
    assert.deepEqual([...statuses], [undefined, 503]);
  },

  async "a watch continues on another connection, with a new token, and ends with its signal"(ledger) {
    const front = await proxyTo(ledger);
    const direct = createLedgerClient({ url: ledger });
    const [context, abort] = [crypto.randomUUID(), new AbortController()];
    let asked = 0;
    const client = createLedgerClient({ url: front.url, ...quick, token: () => `token${asked++}` });
    const entries = client.entries(context, { signal: abort.signal });
    for (const payload of ["a", "b".repeat(300_000)]) {
      front.closeConnections();
      await direct.append(context, "k", payload);
      assert.deepEqual((await entries.next()).value.payload, new TextEncoder().encode(payload));
    }
    const watches = front.requests.filter((each) => methodOf(each) === "Watch");
    assert.equal(new Set(watches.map(({ headers }) => headers.authorization)).size, 2);
    const closed = new Promise((resolve) => watches[1]?.socket.on("close", resolve));
    const waiting = entries.next();
    abort.abort(new Error("enough"));
    await assert.rejects(waiting, /enough/);
    await closed;
  },

  async "a watch that is not read holds back its server"(ledger) {
    const count = 40;
    let sent = 0;
    const { url } = await serve((_, response) => {
      const send = (): void => {
        const entry = {
          sequence: BigInt((sent += 1)),
          contentHash: new Uint8Array(32),
          payload: new Uint8Array(2 ** 20),
        };
        const event = envelopeOf(toBinary(WatchEventSchema, create(WatchEventSchema, { entry })));
        response.write(event, sent < count ? () => setImmediate(send) : undefined);
      };
      response.writeHead(200, stream);
      send();
    });
    const entries = createLedgerClient({ url }).entries("c");
    await entries.next();
    const other = createLedgerClient({ url: ledger });
    for (let before = 0; before < sent;) {
      before = sent;
      for (let call = 0; call < 3; call++) await other.last("none");
    }
    assert(sent < count);
    for await (const { sequence } of entries) if (sequence === BigInt(count)) break;
  },

  async "the error that ends a watch has the headers of its answer"() {
    const end = envelopeOf(Buffer.from('{"error":{"code":"not_found"}}'), 2);
    const { url } = await serve(answerWith(200, { ...stream, "x-request-id": "7" }, end));
    const error: unknown = await createLedgerClient({ url })
      .watch("c")
      .next()
      .catch((thrown: unknown) => thrown);
    assert.equal(ConnectError.from(error).metadata.get("x-request-id"), "7");
  },

  async "a connection is not used after its idle time, also if its timer is late"() {
    const { url, requests } = await serve(answerWith(200, proto, page));
    const client = createLedgerClient({ url });
    await client.last("c");
    const { now } = Date;
    Date.now = () => now() + 5000;
    await client.last("c").finally(() => (Date.now = now));
    assert.notEqual(requests[0]?.socket, requests[1]?.socket);
  },

  async "a connection that the server has closed is replaced"(ledger) {
    const front = await proxyTo(ledger);
    const client = createLedgerClient({ url: front.url, ...quick });
    await client.append("stale", "k", "x");
    front.closeConnections();
    assert.equal((await client.append("stale", "k", "y")).entry.sequence, 2n);
  },
};

export function runsUnder(runtime: string, name: string): boolean {
  return runtime === "node" || !Object.keys(changesOfNode).some((change) => name.startsWith(change));
}

/** Returns "ok" or the error of each scenario. */
export async function runScenarios(ledger: string, runtime: string): Promise<Record<string, string>> {
  const outcomes: Record<string, string> = {};
  for (const [name, scenario] of Object.entries(scenarios)) {
    if (runsUnder(runtime, name)) outcomes[name] = await scenario(ledger).then(() => "ok", String);
    for (const close of opened.splice(0)) close();
  }
  return outcomes;
}
