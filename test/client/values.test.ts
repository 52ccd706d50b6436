import { afterAll, describe, expect, test } from "bun:test";
import { randomBytes } from "node:crypto";
import { Readable } from "node:stream";
import * as fc from "fast-check";
import { createLedgerClient, partListOf, readFailure } from "../../src/client/index.ts";
import { partListType, splitValue } from "../../src/client/split-value.ts";
import { startServerProcess } from "../support/server-process.ts";
import { sized } from "../support/sized.ts";

const MiB = 1024 * 1024;
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });
const large = randomBytes(9 * MiB + 5);
const entriesOf = (context: string) => Array.fromAsync(ledger.get(context));

async function* inChunks(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

describe("put and read", () => {
  test.each([
    [0, 1],
    [4 * MiB, 1],
    [4 * MiB + 1, 6],
  ])("a stream of %d bytes is %d entries", async (size, count) => {
    const value = large.subarray(0, size);
    const { sequence } = await ledger.put(`size/${size}`, "file", inChunks(value, 70_000));
    expect(sequence).toBe(BigInt(count));
    expect(value.equals(await ledger.read(`size/${size}`, sequence).bytes())).toBeTrue();
  });

  test.each([
    ["bytes", () => large],
    ["a Blob", () => new Blob([large])],
    ["a web stream", () => new Blob([large]).stream()],
    ["a stream of Node", () => Readable.from(inChunks(large, 65_536))],
  ])("%s comes back as a stream", async (name, source) => {
    const { sequence } = await ledger.put(name, "file", source());
    expect(large.equals(await new Response(ledger.read(name, sequence).stream()).bytes())).toBeTrue();
  });

  test("20 MiB of JSON is one entry of its key, and every part is text", async () => {
    const value = { text: "€😀".repeat(3 * MiB) };
    await ledger.put("json", "state", value, {
      metadata: { by: "planner", "content-type": "application/json" },
    });
    const [entry, ...more] = await ledger.last("json", { key: "state" });
    expect(more).toEqual([]);
    expect(entry?.metadata["by"]).toBe("planner");
    expect(entry && partListOf(entry)).toMatchObject({ bytes: 21 * MiB + 11, type: "application/json" });
    expect(Bun.deepEquals(await ledger.read("json", entry ?? 0).json(), value)).toBeTrue();
    for (const part of await entriesOf("json")) expect(() => part.text()).not.toThrow();
  });

  test("a character may be cut between two chunks of text", async () => {
    await ledger.put("halves", "text", Readable.from(["a\ud83d", "\ude00b"]));
    expect(await ledger.read("halves", 1).text()).toBe("a😀b");
  });

  test("a put that broke off shows nothing, and goes on with the same idempotency key", async () => {
    async function* breaking(): AsyncGenerator<Uint8Array> {
      yield large;
      throw new Error("the source broke");
    }
    const options = { idempotencyKey: "upload 1" };
    await expect(ledger.put("again", "file", breaking(), options)).rejects.toThrow("the source broke");
    expect(await ledger.last("again", { key: "file" })).toEqual([]);
    expect(await ledger.last("again", { limit: 1 })).toHaveLength(1);
    expect(await ledger.put("again", "file", large, options)).toMatchObject({
      sequence: 11n,
      duplicate: false,
    });
    expect(await ledger.put("again", "file", large, options)).toMatchObject({
      sequence: 11n,
      duplicate: true,
    });
    expect(large.equals(await ledger.read("again", 11).bytes())).toBeTrue();
  });

  test("a bad key is refused before a part is stored", async () => {
    expect(await ledger.put("bad", "", large).catch(readFailure)).toMatchObject({
      reason: "KEY_MISSING",
      field: "key",
      transient: false,
    });
    await expect(ledger.put("bad", "k", large, { idempotencyKey: "k".repeat(121) })).rejects.toThrow(
      "at most 120",
    );
    expect(await entriesOf("bad")).toEqual([]);
  });

  test("a value that lacks a part is an error, not a shorter value", async () => {
    const { sequence } = await ledger.put("lacking", "file", large);
    await ledger.erase("lacking", 3);
    await expect(ledger.read("lacking", sequence).bytes()).rejects.toThrow("part 3 of 10");
    await expect(ledger.read("lacking", 3).bytes()).rejects.toThrow("was erased");
    await expect(ledger.read("lacking", 13).bytes()).rejects.toThrow("no entry 13");
  });

  test("the parts do not depend on how the bytes arrive", async () => {
    const value = large.subarray(0, 5 * MiB);
    const cuts = (size: number) =>
      Array.fromAsync(
        splitValue({ key: "k", idempotencyKey: "i", payload: inChunks(value, size) }),
        ({ payload }) => Bun.hash(payload),
      );
    const whole = await cuts(value.length);
    const sizes = fc.oneof(
      fc.integer({ min: 999, max: 5 * MiB }),
      fc.integer({ min: MiB - 3, max: MiB + 3 }),
    );
    await fc.assert(
      fc.property(sizes, async (size) => expect(await cuts(size)).toEqual(whole)),
      { numRuns: sized(10, 25) },
    );
  });
});

test("putBatch takes more than a batch, with one receipt for each value", async () => {
  const small = Array.from({ length: 1500 }, (_, n) => ({ key: "n", payload: { n } }));
  const receipts = await ledger.putBatch("many", [...small, { key: "file", payload: large }, ...small]);
  expect(receipts).toHaveLength(3001);
  expect(receipts.slice(1499, 1502).map(({ sequence }) => sequence)).toEqual([1500n, 1511n, 1512n]);
});

test("mistakes with large values name the field or the remedy", async () => {
  const metadata = { a: 1 } as never;
  for (const value of [large, "small"])
    await expect(ledger.put("mistakes", "k", value, { metadata })).rejects.toThrow(
      'metadata "a" is of type number',
    );
  for (const size of [5 * MiB, 7 * MiB])
    await expect(ledger.append("mistakes", "k", large.subarray(0, size))).rejects.toThrow("as put of");
});

describe("eraseValue", () => {
  test("erases the parts, and leaves those of a value that was put at the same time", async () => {
    const [gone, kept] = await Promise.all([ledger.put("two", "a", large), ledger.put("two", "b", large)]);
    expect(await ledger.eraseValue("two", gone.sequence)).toEqual({ pending: [] });
    expect((await entriesOf("two")).filter(({ erased }) => erased)).toHaveLength(11);
    expect(large.equals(await ledger.read("two", kept.sequence).bytes())).toBeTrue();
  });

  test("does not take entries of another key for parts", async () => {
    await ledger.append("posing", "facts", "stays");
    const metadata = { "content-type": partListType };
    await ledger.append("posing", "k", { bytes: 5, parts: 1, partsKey: "facts" }, { metadata });
    await expect(ledger.eraseValue("posing", 2)).rejects.toThrow("names no parts");
    expect(await ledger.read("posing", 1).text()).toBe("stays");
  });
});

describe("erase", () => {
  test("of a sequence takes the value's own parts, and a range takes none", async () => {
    const value = large.subarray(0, 4 * MiB + 1);
    const put = (key: string) => ledger.put("three", key, value);
    const [gone, { sequence }] = await Promise.all([put("a"), put("b")]);
    const erasedCount = async () => (await entriesOf("three")).filter(({ erased }) => erased).length;
    expect(await ledger.erase("three", gone.sequence)).toMatchObject({ toSequence: gone.sequence });
    expect(await erasedCount()).toBe(6);
    expect(value.equals(await ledger.read("three", sequence).bytes())).toBeTrue();
    await ledger.erase("three", { from: sequence, to: sequence });
    expect(await erasedCount()).toBe(7);
  });

  test("takes an entry that poses as a split value alone", async () => {
    await ledger.append("poser", "facts", "stays");
    const metadata = { "content-type": partListType };
    await ledger.append("poser", "k", { bytes: 5, parts: 1, partsKey: "facts" }, { metadata });
    expect(await ledger.erase("poser", 2)).toMatchObject({ fromSequence: 2n, toSequence: 2n });
  });
});
