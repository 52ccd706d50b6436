import { describe, expect, test } from "bun:test";
import { create } from "@bufbuild/protobuf";
import { Code, ConnectError } from "@connectrpc/connect";
import * as fc from "fast-check";
import {
  ContextPositions,
  formatContextsCursor,
  parseContextsCursor,
} from "../../src/client/context-positions.ts";
import { readFailure } from "../../src/client/failure.ts";
import { createLedgerClient, type LedgerClient } from "../../src/client/ledger-client.ts";
import type { WatchAllItem, WatchAllOptions } from "../../src/client/watch-all.ts";
import {
  LedgerService,
  type FollowContextsRequest,
  FollowContextsResponseSchema,
} from "../../src/gen/converge/ledger/v1/ledger_pb.ts";
import { fakeFetch } from "../support/fake-server.ts";
import { type Listening, startListeners } from "../support/ledger-listeners.ts";
import { sized, sizedLimitMs } from "../support/sized.ts";

const backoff = { firstMs: 1, maxMs: 2 };
const names = ["a/1", "a/2", "a/3", "b"];

/** A client whose streams break after so many bytes, one after the other; the last goes on. */
function brokenClient(server: Listening, cuts: number[]): LedgerClient {
  const send = async (input: string | URL | Request, init?: RequestInit): Promise<Response> => {
    const response = await fetch(input, init);
    const isWatch = (input instanceof Request ? input.url : String(input)).endsWith("/FollowContexts");
    let left = isWatch ? (cuts.shift() ?? Infinity) : Infinity;
    if (left === Infinity) return response;
    const body = response.body?.pipeThrough(
      new TransformStream<Uint8Array, Uint8Array>({
        transform(chunk, controller) {
          if (left > 0) controller.enqueue(chunk.subarray(0, left));
          left -= chunk.length;
          if (left <= 0) controller.error(new TypeError("connection reset"));
        },
      }),
    );
    return new Response(body ?? null, response);
  };
  return createLedgerClient({ url: `http://127.0.0.1:${server.httpPort}`, backoff, fetch: send });
}

const told = (item: WatchAllItem): string => {
  if (item.kind === "entry") return `${item.contextId}:${item.entry.sequence}`;
  return "contextId" in item ? `${item.kind} ${item.contextId}` : item.kind;
};

async function take(client: LedgerClient, count: number, options: WatchAllOptions): Promise<WatchAllItem[]> {
  const items: WatchAllItem[] = [];
  for await (const item of client.watchAll(options)) if (items.push(item) === count) break;
  return items;
}

describe("watchAll()", () => {
  test(
    "brings every entry once and in order, wherever connections break and cursors are taken",
    async () => {
      const appends = fc.array(fc.constantFrom(...names), { maxLength: 25 });
      await fc.assert(
        fc.property(
          appends,
          appends,
          fc.array(fc.integer({ min: 0, max: 900 }), { maxLength: 6 }),
          fc.nat(),
          async (before, later, cuts, at) => {
            await using server = await startListeners();
            const writer = createLedgerClient({ url: `http://127.0.0.1:${server.httpPort}` });
            for (const id of before) await writer.append(id, "k", "x");
            const expected = new Map<string, string[]>();
            for (const id of [...before, ...later].filter((one) => one !== "b"))
              expected.set(id, [...(expected.get(id) ?? []), `${id}:${(expected.get(id)?.length ?? 0) + 1}`]);
            // With the news that it has caught up.
            const wanted = [...expected.values()].flat().length + 1;
            const client = brokenClient(server, cuts);
            const taking = take(client, wanted, { prefix: "a/" });
            for (const id of later) await writer.append(id, "k", "x");
            const items = await taking;
            const check = (all: readonly string[]): void => {
              for (const [id, entries] of expected)
                expect(all.filter((one) => one.startsWith(id))).toEqual(entries);
            };
            check(items.map(told));
            const taken = items.slice(0, (at % items.length) + 1);
            const missing = wanted - taken.filter(({ kind }) => kind === "entry").length;
            const rest = await take(client, missing, { prefix: "a/", after: taken.at(-1)?.cursor ?? "" });
            check([...taken, ...rest].map(told));
          },
        ),
        { numRuns: sized(15, 40) },
      );
    },
    sizedLimitMs(120_000),
  );

  test("begins with what is new, and misses nothing while it is away", async () => {
    await using server = await startListeners();
    const client = createLedgerClient({ url: `http://127.0.0.1:${server.httpPort}` });
    await client.append("a", "k", "old");
    await client.append("b", "k", "old");
    const [first] = await take(client, 1, { after: "now" });
    expect(first?.kind).toBe("caught-up");
    await client.append("a", "k", "new");
    await client.append("c", "k", "new");
    const later = await take(client, 3, { after: first?.cursor ?? "" });
    expect(later.map(told).sort()).toEqual(["a:2", "c:1", "caught-up"]);
  });

  test("does not go back in a context that could not be read when it began with what is new", async () => {
    await using server = await startListeners();
    const requests: FollowContextsRequest[] = [];
    const fetch = fakeFetch((router) => {
      router.service(LedgerService, {
        async *followContexts(request) {
          requests.push(request);
          if (requests.length > 1) throw new ConnectError("enough", Code.InvalidArgument);
          yield create(FollowContextsResponseSchema, {
            events: [
              { event: { case: "failure", value: { contextId: "a/1" } } },
              { event: { case: "caughtUp", value: {} } },
            ],
          });
        },
      });
    });
    const items: WatchAllItem[] = [];
    const read = async (): Promise<void> => {
      const client = createLedgerClient({ url: "http://ledger.test", fetch, backoff });
      for await (const item of client.watchAll({ after: "now" })) items.push(item);
    };
    expect(readFailure(await read().catch((error: unknown) => error)).message).toBe("enough");
    expect(items.map(told)).toEqual(["failure a/1", "caught-up"]);
    expect(requests[1]?.positions).toMatchObject([{ contextId: "a/1", sequence: 2n ** 64n - 1n }]);
    const writer = createLedgerClient({ url: `http://127.0.0.1:${server.httpPort}` });
    await writer.append("a/1", "k", "old");
    const rest = writer.watchAll({ after: items[0]?.cursor ?? "" });
    expect((await rest.next()).value.kind).toBe("caught-up");
    await writer.append("a/1", "k", "new");
    expect(told((await rest.next()).value)).toBe("a/1:2");
    await rest.return(undefined as never);
  });

  test("says what is wrong with a cursor, its own or another's", async () => {
    await using server = await startListeners();
    const client = createLedgerClient({ url: `http://127.0.0.1:${server.httpPort}` });
    expect(() => client.watchAll({ after: "17" })).toThrow('after is "17", which is no cursor of watchAll');
    await client.append("a/1", "k", "x");
    const [item] = await take(client, 1, { prefix: "a/" });
    const failure = await take(client, 1, { prefix: "b/", after: item?.cursor ?? "" }).catch(readFailure);
    expect(failure).toMatchObject({ code: "INVALID_ARGUMENT", reason: "POSITION_OUTSIDE_PREFIX" });
  });

  test("says what to do about a server that lacks the call", async () => {
    await using server = await startListeners();
    const lacking = async (): Promise<Response> =>
      fetch(`http://127.0.0.1:${server.httpPort}/converge.x.v1.X/Y`, { method: "POST" });
    const client = createLedgerClient({ url: "http://ledger.test", fetch: lacking });
    expect(await take(client, 1, {}).catch(readFailure)).toMatchObject({
      code: "UNIMPLEMENTED",
      message: expect.stringContaining("if the ledger lacks this call, update it"),
    });
  });
});

describe("cursors of many contexts", () => {
  test("are read as they were written", async () => {
    const position = fc.record({
      sequence: fc.bigInt({ min: 0n, max: 2n ** 53n - 1n }),
      hash: fc.option(fc.uint8Array({ minLength: 8, maxLength: 8 }), { nil: undefined }),
    });
    const id = fc.string({ unit: "grapheme", minLength: 1, maxLength: 8 });
    await fc.assert(
      fc.property(fc.array(fc.tuple(id, position)), fc.boolean(), (given, onlyNew) => {
        const positions = new Map(
          given.map(([name, { sequence, hash }]) => {
            const token = hash && new Uint8Array(16);
            if (token !== undefined) new DataView(token.buffer).setBigUint64(0, sequence);
            token?.set(hash ?? [], 8);
            return [name, { sequence, token }];
          }),
        );
        expect(parseContextsCursor(formatContextsCursor({ positions, onlyNew }))).toEqual({
          positions,
          onlyNew,
        });
      }),
    );
  });

  test("cannot be had for what was too long ago", () => {
    const positions = new ContextPositions();
    const { version } = positions;
    const set = (count: number): void => {
      for (let i = 0; i < count; i += 1) positions.set(`${i % 9}`, { sequence: BigInt(i), token: undefined });
    };
    set(4096);
    expect(positions.at(version).size).toBe(0);
    set(4096);
    expect(() => positions.at(version)).toThrow(RangeError);
    expect(positions.at(positions.version)).toEqual(positions.all);
  });
});
