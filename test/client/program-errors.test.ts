import { afterAll, expect, test } from "bun:test";
import { Code, ConnectError, type Interceptor } from "@connectrpc/connect";
import { createLedgerClient, type LedgerClientOptions, readFailure } from "../../src/client/index.ts";
import { startServerProcess } from "../support/server-process.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
await createLedgerClient({ url: server.url }).append("demo", "facts", "one");

/** Returns a client, and the reasons of its retries. */
function clientWith(options: Partial<LedgerClientOptions> = {}) {
  const retries: string[] = [];
  const ledger = createLedgerClient({
    url: server.url,
    attemptsMax: 2,
    backoff: { firstMs: 1, maxMs: 1 },
    onRetry: ({ reason }) => retries.push(reason),
    ...options,
  });
  return { ledger, retries };
}

const throwing = (error: Error) => (): never => {
  throw error;
};

test("a watch needs no AbortSignal.any, and ends with the reason of its signal", async () => {
  const any = Object.getOwnPropertyDescriptor(AbortSignal, "any") ?? {};
  using cleanup = new DisposableStack();
  cleanup.defer(() => Object.defineProperty(AbortSignal, "any", any));
  Reflect.deleteProperty(AbortSignal, "any");
  const stop = new AbortController();
  const entries = clientWith().ledger.entries("demo", { signal: stop.signal });
  expect((await entries.next()).value.text()).toBe("one");
  const waiting = entries.next();
  stop.abort(new Error("enough"));
  await expect(waiting).rejects.toThrow("enough");
});

test.each<[string, Partial<LedgerClientOptions>]>([
  ["no header", { interceptors: [() => throwing(new Error("no header"))] }],
  ["agent is not defined", { fetch: throwing(new ReferenceError("agent is not defined")) }],
  ["Illegal invocation", { fetch: throwing(new TypeError("Illegal invocation")) }],
])("the error '%s' of the program is thrown at once, and is no outage", async (message, options) => {
  const { ledger, retries } = clientWith(options);
  for (const call of [
    () => ledger.last("demo"),
    () => ledger.watch("demo").next(),
    () => ledger.watchAll().next(),
  ]) {
    const failure = readFailure(await call().catch((error: unknown) => error));
    expect(failure).toMatchObject({ reason: "UNKNOWN", transient: false });
    expect(failure.message).toContain(message);
  }
  expect(retries).toEqual([]);
});

test("an error while a connected watch handles an event ends the watch", async () => {
  const { ledger } = clientWith({ onRetry: throwing(new Error("retried")) });
  const verifier = { connecting: () => {}, event: throwing(new Error("a bug")) };
  await expect(ledger.watch("demo", { verifier }).next()).rejects.toThrow("a bug");
});

test("a broken connection is retried through an interceptor, and so is the interceptor's own UNAVAILABLE", async () => {
  const passing: Interceptor = (next) => next;
  const cutBody: NonNullable<LedgerClientOptions["fetch"]> = async (input, init) => {
    const { headers } = await fetch(input, init);
    const body = new ReadableStream({ pull: (controller) => controller.error(new TypeError("terminated")) });
    return new Response(body, { headers });
  };
  const away: Interceptor = () => throwing(new ConnectError("later", Code.Unavailable));
  for (const options of [{ interceptors: [passing], fetch: cutBody }, { interceptors: [away] }]) {
    const { ledger, retries } = clientWith(options);
    await expect(ledger.last("demo")).rejects.toThrow(/terminated|later/);
    await expect(ledger.watch("demo").next()).rejects.toThrow(/terminated|later/);
    expect(retries).toEqual(["UNREACHABLE", "UNREACHABLE"]);
  }
});

test("a runtime that is too old is refused at once, with the version that is needed", () => {
  const { fromBase64 } = Uint8Array;
  using restore = new DisposableStack();
  restore.defer(() => void Object.assign(Uint8Array, { fromBase64 }));
  Object.assign(Uint8Array, { fromBase64: undefined });
  expect(() => createLedgerClient({ url: "http://127.0.0.1:1" })).toThrow("needs Node 26 or later");
});
