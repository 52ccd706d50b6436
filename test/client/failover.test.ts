import { afterAll, beforeAll, expect, spyOn, test } from "bun:test";
import { once } from "node:events";
import { connect } from "../../src/adapters/connect.ts";
import { createLedgerClient, type LedgerClient, readFailure } from "../../src/client/index.ts";
import type { Fetch } from "../../src/client/foreign-answer.ts";
import { type Listening, startListeners } from "../support/ledger-listeners.ts";
import { until } from "../support/until.ts";

/** Only the fetch of these tests is asked for it. */
const first = "http://first.invalid";
let server: Listening;
let url: string;

beforeAll(async () => {
  server = await startListeners();
  url = `http://127.0.0.1:${server.httpPort}`;
  await createLedgerClient({ url }).append("one", "k", "x");
});
afterAll(() => server[Symbol.asyncDispose]());

/** Returns the options of a client whose first node answers by `answer`, and the methods that this node was sent. */
function twoNodes(answer: (method: string, pass: () => Promise<Response>) => Promise<Response | undefined>) {
  const methods: string[] = [];
  const send: Fetch = async (input, init) => {
    const target = input instanceof Request ? input.url : input.toString();
    const pass = (): Promise<Response> => fetch(target.replace(first, url), init);
    const method = target.slice(target.lastIndexOf("/") + 1);
    // On a busy machine the real server could miss a shortened health check.
    if (!target.startsWith(first)) return method === "Check" ? new Response() : await pass();
    methods.push(method);
    const response = await answer(method, pass);
    if (response !== undefined) return response;
    const signal = init?.signal ?? new AbortController().signal;
    if (!signal.aborted) await once(signal, "abort");
    throw signal.reason;
  };
  return { methods, options: { url: [first, url], fetch: send, retryMs: 0, onRetry() {} } };
}

const frozen = () => twoNodes(() => Promise.resolve(undefined));

/** Shortens the 5 s before a health check, and those of the check. */
function quickHealthChecks(): Disposable {
  const real = setTimeout;
  const quick = (task: () => void, ms?: number) => real(task, ms === 5000 ? 20 : ms);
  return spyOn(globalThis, "setTimeout").mockImplementation(quick as typeof setTimeout);
}

async function firstOf<T>(items: AsyncIterable<T>): Promise<T> {
  for await (const item of items) return item;
  throw new Error("nothing came");
}

test.each<[string, (client: LedgerClient) => Promise<unknown>]>([
  ["a read", (client) => client.last("one")],
  ["a watch", (client) => firstOf(client.entries("one"))],
  ["a scan", (client) => firstOf(client.scan({ context: "one" })).catch(readFailure)],
])("%s tries the next node before it fails, and later calls stay there", async (_name, call) => {
  using _ = quickHealthChecks();
  const { options, methods } = frozen();
  const client = createLedgerClient(options);
  expect(await call(client)).not.toHaveProperty("reason", "UNREACHABLE");
  await client.last("one");
  expect(methods.slice(1)).toEqual(["Check"]);
});

test("a watch that its node ends as unavailable continues at the next node", async () => {
  const end = Buffer.from(JSON.stringify({ error: { code: "unavailable", message: "cut off" } }));
  const body = Buffer.concat([Buffer.from([2, 0, 0, 0, end.length]), end]);
  const headers = { "content-type": "application/connect+proto" };
  const { options, methods } = twoNodes(async () => new Response(body, { headers }));
  expect((await firstOf(createLedgerClient({ ...options, retryMs: 60_000 }).entries("one"))).text()).toBe(
    "x",
  );
  expect(methods).toEqual(["Watch"]);
});

test("an append that a frozen node has stored is not stored again", async () => {
  using _ = quickHealthChecks();
  const { options } = twoNodes(async (method, pass) => void (method === "Append" && (await pass())));
  const client = createLedgerClient(options);
  await client.append("once", "k", "x");
  expect(await client.last("once")).toHaveLength(1);
});

test("a slow call stays with a node that is alive", async () => {
  using _ = quickHealthChecks();
  const { options, methods } = twoNodes(async (method, pass) => {
    if (method === "Check") return new Response(null, { status: 401 });
    await until("two health checks have come", () => methods.length > 2);
    return await pass();
  });
  const retries: unknown[] = [];
  await createLedgerClient({ ...options, onRetry: (failure) => void retries.push(failure) }).last("one");
  expect(retries).toEqual([]);
});

test.each<[string, (client: LedgerClient) => Promise<unknown>]>([
  ["leave", (client) => client.membership.leave()],
  ["compact", (client) => client.compact()],
])("%s acts on one node, so it does not move on from a frozen one", async (_name, call) => {
  using _ = quickHealthChecks();
  const { options, methods } = twoNodes(async (method) => {
    if (method === "Check") return undefined;
    await Bun.sleep(200);
    return new Response(null, { headers: { "content-type": "application/proto" } });
  });
  await call(createLedgerClient(options));
  expect(methods).not.toContain("Check");
});

test("a health check ends with the last call that waits for it", async () => {
  const caller = new AbortController();
  let check: AbortSignal | null | undefined;
  const { options } = frozen();
  const send: Fetch = (input, init) => {
    if (typeof input === "string" && input.endsWith("/Check")) {
      check = init?.signal;
      caller.abort();
    }
    return options.fetch(input, init);
  };
  using _ = quickHealthChecks();
  const client = createLedgerClient({ ...options, fetch: send });
  await expect(client.last("one", { signal: caller.signal })).rejects.toThrow();
  expect(check?.aborted).toBe(true);
});

test.each([
  ["timeoutMs", { timeoutMs: 50 }, false],
  ["the caller's signal", {}, true],
])(
  "a node is left when %s ends a call, also by adapters that are made later",
  async (name, limit, isCancelled) => {
    const caller = new AbortController();
    const { options, methods } = twoNodes(async () => {
      if (isCancelled) await Bun.sleep(300).then(() => caller.abort());
      return undefined;
    });
    const shared = { ...options, url: [`${first}/${name.length}`, url] };
    await expect(connect({ ...shared, ...limit }).last("one", { signal: caller.signal })).rejects.toThrow();
    expect(await connect(shared).last("one")).toHaveLength(1);
    expect(methods.filter((method) => method !== "Check")).toEqual(["Get"]);
  },
);

const date = "Sat, 01 Jan 2000 00:00:00 GMT";
const closed = (wait: string) =>
  twoNodes(() =>
    Promise.resolve(new Response(null, { status: 503, headers: { "retry-after": wait, date } })),
  );

test.each([
  ["7", 7000],
  ["Sat, 01 Jan 2000 00:00:09 GMT", 9000],
  ["soon", 0],
  ["-4", 0],
])("a proxy's Retry-After of %p is read", async (wait, retryAfterMs) => {
  const client = createLedgerClient({ ...closed(wait).options, url: first });
  expect(await client.last("one").catch(readFailure)).toMatchObject({ retryAfterMs, transient: true });
});

test("a long Retry-After ends the call unless there is another node", async () => {
  const { options, methods } = closed("600");
  const patient = { ...options, retryMs: 30_000 };
  await expect(createLedgerClient({ ...patient, url: first }).last("one")).rejects.toThrow("HTTP 503");
  expect(await createLedgerClient(patient).last("one")).toHaveLength(1);
  expect(methods).toHaveLength(2);
});

test("a long Retry-After of one node does not end the wait for another", async () => {
  const { options } = closed("600");
  let refusals = 2;
  const send: Fetch = (input, init) =>
    typeof input === "string" && input.startsWith(url) && (refusals -= 1) >= 0
      ? Promise.reject(new Error("refused"))
      : options.fetch(input, init);
  const client = createLedgerClient({ ...options, fetch: send, retryMs: 500_000 });
  expect(await client.last("one")).toHaveLength(1);
  const allClosed = createLedgerClient({ ...options, url: [first, `${first}/b`], retryMs: 500_000 });
  expect(await allClosed.last("one").catch(readFailure)).toMatchObject({ retryAfterMs: 600_000 });
});

test("a connection that is closed without an answer points to TLS", async () => {
  const { options } = twoNodes(() =>
    Promise.reject(Object.assign(new Error("reset"), { code: "ECONNRESET" })),
  );
  await expect(createLedgerClient({ ...options, url: first }).last("one")).rejects.toThrow("write https://");
});

test("a failed connection names the proxy that the runtime may have used", async () => {
  const { options } = twoNodes(() => Promise.reject(new Error("refused")));
  const client = createLedgerClient({ ...options, url: first });
  const { env } = process;
  process.env = { HTTP_PROXY: first };
  try {
    await expect(client.last("one")).rejects.toThrow("check the proxy in HTTP_PROXY");
  } finally {
    process.env = env;
  }
});
