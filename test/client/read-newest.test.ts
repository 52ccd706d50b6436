import { describe, expect, test } from "bun:test";
import { readFailure } from "../../src/client/failure.ts";
import { createLedgerClient, type LedgerClient } from "../../src/client/ledger-client.ts";
import { ContextService, type GetRequest } from "../../src/gen/converge/context/v1/context_pb.ts";
import { fakeFetch } from "../support/fake-server.ts";
import { startListeners } from "../support/ledger-listeners.ts";
import { append } from "../support/ledger-world.ts";

/** Returns a client of a context of 600 entries, every tenth with the key "rare", and what its server was asked. */
function clientOf(): { client: LedgerClient; asked: GetRequest[] } {
  const all = Array.from({ length: 600 }, (_, index) => ({
    sequence: BigInt(index + 1),
    key: index % 10 === 0 ? "rare" : "often",
  }));
  const asked: GetRequest[] = [];
  const fetch = fakeFetch((router) => {
    router.service(ContextService, {
      get(request) {
        asked.push(request);
        const { newestFirst, beforeSequence: before } = request;
        const found = all.filter(
          ({ key, sequence }) =>
            (request.key === "" || key === request.key) &&
            sequence > request.afterSequence &&
            (before === 0n || sequence < before),
        );
        const entries = newestFirst ? found.toReversed() : found;
        const page = request.limit === 0 ? entries : entries.slice(0, request.limit);
        return { entries: page, latestSequence: 600n, newestFirst };
      },
    });
  });
  return { client: createLedgerClient({ url: "http://ledger.test", fetch }), asked };
}

async function sequences(entries: AsyncIterable<{ readonly sequence: bigint }>): Promise<number[]> {
  const all: number[] = [];
  for await (const { sequence } of entries) all.push(Number(sequence));
  return all;
}

describe("in a context of 600 entries", () => {
  test("last() returns the last entries in order, of one key too", async () => {
    const { client } = clientOf();
    const last = async (...args: Parameters<typeof client.last>): Promise<number[]> =>
      (await client.last(...args)).map(({ sequence }) => Number(sequence));
    expect(await last("c", { limit: 3 })).toEqual([598, 599, 600]);
    expect(await last("c")).toHaveLength(10);
    expect(await last("c", { key: "rare", limit: 3 })).toEqual([571, 581, 591]);
    expect(await last("c", { before: 3n })).toEqual([1, 2]);
    expect(await last("c", { after: 590n, before: 600n, key: "rare" })).toEqual([591]);
    expect(await last("c", { key: "none" })).toEqual([]);
  });

  test("get() ends before a bound", async () => {
    const { client } = clientOf();
    expect(await sequences(client.get("c", { after: 2n, before: 5n }))).toEqual([3, 4]);
  });

  test("get() with newestFirst reads all of them, turned round", async () => {
    const { client } = clientOf();
    expect(await sequences(client.get("c", { newestFirst: true }))).toEqual(
      Array.from({ length: 600 }, (_, index) => 600 - index),
    );
    const rare = Array.from({ length: 60 }, (_, index) => 591 - 10 * index);
    expect(await sequences(client.get("c", { newestFirst: true, key: "rare" }))).toEqual(rare);
  });
});

test("last() takes one call", async () => {
  const { client, asked } = clientOf();
  await client.last("c", { key: "rare", limit: 5 });
  expect(asked).toHaveLength(1);
});

test("get() with newestFirst does not go on in another history", async () => {
  await using before = await startListeners({ seed: 1 });
  await using after = await startListeners({ seed: 2 });
  for (const { ledger } of [before, after])
    for (let i = 0; i < 3; i += 1)
      await append(ledger, "c", { key: "k", payload: new Uint8Array(3_000_000) });
  let { httpPort } = before;
  const client = createLedgerClient({
    url: "http://ledger.test",
    fetch: (url, init) => fetch((url as string).replace("ledger.test", `127.0.0.1:${httpPort}`), init),
  });
  const found: bigint[] = [];
  let failure: unknown;
  try {
    for await (const { sequence } of client.get("c", { newestFirst: true })) {
      found.push(sequence);
      if (sequence === 2n) ({ httpPort } = after);
    }
  } catch (error) {
    failure = error;
  }
  expect([found, readFailure(failure).reason]).toEqual([[3n, 2n], "HISTORY_REPLACED"]);
});
