import { describe, expect, spyOn, test } from "bun:test";
import { Code, ConnectError } from "@connectrpc/connect";
import { payloadOf } from "../../src/client/entry.ts";
import { readFailure } from "../../src/client/failure.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { unreachable } from "../../src/client/unreachable.ts";
import { ContextService } from "../../src/gen/converge/context/v1/context_pb.ts";
import { fakeFetch } from "../support/fake-server.ts";
import { startListeners } from "../support/ledger-listeners.ts";

describe("entries of the client", () => {
  test("are text, bytes and JSON in, and out", async () => {
    await using server = await startListeners();
    const ledger = createLedgerClient({ url: `127.0.0.1:${server.httpPort}/` });
    const receipt = await ledger.append("c", "k", { any: ["json"] }, { metadata: { agent: "planner" } });
    expect([receipt.entry.json(), receipt.entry.metadata]).toEqual([{ any: ["json"] }, { agent: "planner" }]);
    await ledger.append("c", "k", "text");
    await ledger.append("c", "k", 12);
    await ledger.append("c", "k", new Uint8Array([0xff]));
    await ledger.append("c", { key: "k", payload: new Uint8Array([0x31]) });
    const entries = await ledger.last("c");
    expect(entries.slice(0, 3).map((entry) => entry.text())).toEqual(['{"any":["json"]}', "text", "12"]);
    expect(entries[0]?.time.getTime()).toBe(Number((entries[0]?.appendedAtNs ?? 0n) / 1_000_000n));
    expect(() => entries[1]?.json()).toThrow("entry 2 is not JSON");
    expect(() => entries[3]?.text()).toThrow("entry 4 is not text");
    const shown = await (await fetch(`http://127.0.0.1:${server.httpPort}/v1/contexts/c/entries`)).json();
    const readable = JSON.parse(JSON.stringify(entries)) as object[];
    expect(readable.map((entry, at) => ({ ...entry, lamport: at + 1 }))).toEqual(
      (shown as { entries: { lamport: number }[] }).entries,
    );
    expect(() => ledger.append("c", "k", (() => 1) as never)).toThrow("payload is a function");
  });

  test("are made of the bytes of any array", () => {
    const bytes = new Uint8Array([0, 1, 2, 3, 4, 5, 6, 7]);
    for (const view of [new DataView(bytes.buffer, 2, 4), new Uint16Array(bytes.buffer, 2, 2)])
      expect(payloadOf(view).payload).toEqual(new Uint8Array([2, 3, 4, 5]));
    expect(payloadOf({}).payload).toEqual(Uint8Array.from(Buffer.from("{}")));
  });

  test("are appended from pages without TLS too, where browsers have no crypto.randomUUID", async () => {
    const keys: string[] = [];
    const fetch = fakeFetch((router) => {
      router.service(ContextService, {
        append({ idempotencyKey }) {
          keys.push(idempotencyKey);
          return { entry: { sequence: BigInt(keys.length) } };
        },
      });
    });
    const ledger = createLedgerClient({ url: "http://ledger.test", fetch });
    const { randomUUID } = crypto;
    Object.assign(crypto, { randomUUID: undefined });
    try {
      await ledger.append("c", "k", "a");
      await ledger.append("c", "k", "b");
    } finally {
      Object.assign(crypto, { randomUUID });
    }
    expect(new Set(keys.filter((key) => key !== "")).size).toBe(2);
  });

  test("have text and JSON as payloads also in batches and as objects", async () => {
    await using server = await startListeners();
    const ledger = createLedgerClient({ url: `http://127.0.0.1:${server.httpPort}` });
    await ledger.append("c", { key: "k", payload: { a: 1 }, metadata: { agent: "planner" } });
    await ledger.appendBatch("c", [
      { key: "k", payload: "text" },
      { key: "k", payload: null },
      { key: "k", payload: new Uint8Array([0x31]) },
      { key: "k" },
    ]);
    const entries = await ledger.last("c");
    expect(entries.map((entry) => entry.text())).toEqual(['{"a":1}', "text", "null", "1", ""]);
    expect(entries[0]?.metadata).toEqual({ agent: "planner" });
    const misplaced = { key: "k", text: "lost" };
    await expect(ledger.append("c", misplaced)).rejects.toThrow("no field text");
  });

  test("with a value of the wrong type fail at once", async () => {
    let waits = 0;
    const ledger = createLedgerClient({ url: "http://127.0.0.1:1", onRetry: () => (waits += 1) });
    const wrong = { minCopies: "many" as never };
    const error = await ledger.append("c", "k", "x", wrong).catch((thrown: unknown) => thrown);
    expect(readFailure(error).transient).toBe(false);
    expect([String(error), waits]).toEqual([expect.stringContaining("minCopies"), 0]);
  });

  test("follow a context with nothing else between them", async () => {
    await using server = await startListeners();
    const ledger = createLedgerClient({ url: `http://127.0.0.1:${server.httpPort}` });
    await ledger.append("c", "k", "1");
    const texts: string[] = [];
    for await (const entry of ledger.entries("c")) {
      texts.push(entry.text());
      if (texts.length === 3) break;
      await ledger.append("c", "k", `${texts.length + 1}`);
    }
    expect(texts).toEqual(["1", "2", "3"]);
  });
});

describe("addresses", () => {
  test("that do not answer are passed over, also when one has answered before", async () => {
    await using first = await startListeners();
    await using second = await startListeners();
    const urls = [`http://127.0.0.1:${first.httpPort}`, `http://127.0.0.1:${second.httpPort}`];
    let isFirstAway = false;
    const asked: string[] = [];
    const send = async (input: string | URL | Request, init?: RequestInit): Promise<Response> => {
      const { origin } = new URL(input instanceof Request ? input.url : input);
      asked.push(origin);
      if (isFirstAway && origin === urls[0]) throw new TypeError("fetch failed");
      return await fetch(input, init);
    };
    const ledger = createLedgerClient({
      ...{ url: urls, backoff: { firstMs: 1, maxMs: 1 } },
      fetch: Object.assign(send, { preconnect: fetch.preconnect }),
    });
    await ledger.append("c", "k", "1");
    isFirstAway = true;
    await ledger.append("c", "k", "2");
    await ledger.append("c", "k", "3");
    expect(asked).toEqual([urls[0], urls[0], urls[1], urls[1]] as string[]);
  });

  test.each([[""], ["ftp://a"], ["http://"], [[]]])("that are none are refused at once: %p", (url) => {
    expect(() => createLedgerClient({ url })).toThrow(/address/);
  });

  test("that are forgotten are asked for", () => {
    expect(() => createLedgerClient("http://127.0.0.1:8080" as never)).toThrow(
      "a plain object with any of url",
    );
  });

  test("with a path too many fail at once, and the error itself says why", async () => {
    await using server = await startListeners();
    let waits = 0;
    for (const path of ["/v1", "/v1/contexts"]) {
      const url = `http://127.0.0.1:${server.httpPort}${path}`;
      const ledger = createLedgerClient({ url, onRetry: () => (waits += 1) });
      await expect(ledger.append("c", "k", "x")).rejects.toThrow(
        "use the HTTP address of a ledger as the URL",
      );
      await expect(ledger.entries("c").next()).rejects.toThrow("use the HTTP address of a ledger as the URL");
    }
    expect(waits).toBe(0);
  });

  test("of the port for gRPC, and with TLS where there is none, fail at once and say what is right", async () => {
    await using server = await startListeners();
    const told = async (url: string): Promise<string> => {
      let waits = 0;
      const error = await createLedgerClient({ url, onRetry: () => (waits += 1) })
        .describe("c")
        .catch((thrown: unknown) => thrown);
      expect(readFailure(error)).toMatchObject({ reason: "UNREACHABLE", transient: false });
      expect(waits).toBe(0);
      return String(error);
    };
    expect(await told(`http://127.0.0.1:${server.grpcPort}`)).toContain("not that for gRPC");
    expect(await told(`https://127.0.0.1:${server.httpPort}`)).toContain("write http://");
  });
});

test("a call is repeated for a time, and then says which address does not answer", async () => {
  let attempts = 0;
  using _ = spyOn(performance, "now").mockImplementation(() => 10 * attempts);
  const send = async (): Promise<Response> => {
    attempts += 1;
    throw new TypeError("fetch failed", { cause: Object.assign(new Error("x"), { code: "ECONNREFUSED" }) });
  };
  const ledger = createLedgerClient({
    ...{ url: "http://ledger.test", retryMs: 100, backoff: { firstMs: 10, maxMs: 10 } },
    fetch: Object.assign(send, { preconnect: fetch.preconnect }),
  });
  const error = await ledger.append("c", "k", "x").catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(ConnectError);
  expect([(error as ConnectError).code, (error as ConnectError).rawMessage]).toEqual([
    Code.Unavailable,
    expect.stringMatching(
      /^no ledger answers at http:\/\/ledger\.test: .*\(ECONNREFUSED\)(?:$|; unless NO_PROXY)/,
    ),
  ]);
  expect(attempts).toBeGreaterThan(2);
});

test("a page of another origin is told how the server lets it in", () => {
  const told = (): string =>
    unreachable("http://localhost:8080", new TypeError("Failed to fetch")).rawMessage;
  expect(told()).not.toContain("--cors-origin");
  Object.assign(globalThis, { location: { origin: "http://localhost:3000" } });
  try {
    expect(told()).toContain("started with --cors-origin http://localhost:3000 (Failed to fetch)");
  } finally {
    Reflect.deleteProperty(globalThis, "location");
  }
});
