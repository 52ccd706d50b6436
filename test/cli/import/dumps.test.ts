import { afterAll, beforeAll, beforeEach, describe, expect, setDefaultTimeout, test } from "bun:test";
import { runCli } from "../../../src/cli/cli.ts";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { limits } from "../../../src/core/limits.ts";
import { type InProcessServer, startInProcessServer } from "../../support/in-process-server.ts";
import { memoryIo } from "../../support/memory-io.ts";
import { SeededRandom } from "../../sim/harness/seeded-random.ts";
import { until } from "../../support/until.ts";
import { Shop, spanOf } from "../../conversations/late-turns.ts";
import { clientTools } from "../client-tools.ts";

setDefaultTimeout(60_000);

interface Side {
  readonly server: InProcessServer;
  readonly url: string;
  readonly client: LedgerClient;
}

let source: Side;
let target: Side;
/** The prefix of one test's contexts. */
let own = "";
let tests = 0;

async function start(): Promise<Side> {
  const server = await startInProcessServer(new URL("../../../src/server/store-writer.ts", import.meta.url), {
    index: [],
  });
  const { url } = server;
  return { server, url, client: createLedgerClient({ url }) };
}

beforeAll(async () => {
  [source, target] = [await start(), await start()];
});
afterAll(async () => {
  for (const { server } of [source, target]) await server[Symbol.asyncDispose]();
});
beforeEach(() => {
  own = `t${(tests += 1)}/`;
});

async function cli(
  { url }: Pick<Side, "url">,
  args: readonly string[],
  input = "",
): Promise<{ code: number; out: string; err: string }> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url }, input });
  const code = await runCli(args, io, clientTools);
  return { code, out: io.written.out(), err: io.written.err() };
}

async function dump(side: Side, contexts = "*", ...flags: string[]): Promise<string> {
  return (await cli(side, ["dump", own + contexts, ...flags])).out;
}

async function imported(lines: string, ...flags: string[]): Promise<string> {
  const { code, out, err } = await cli(target, ["import", ...flags], lines);
  expect(code, err).toBe(0);
  return out;
}

async function expectRefusal(lines: string, cause: string, ...flags: string[]): Promise<void> {
  const before = await dump(target);
  const { code, err } = await cli(target, ["import", ...flags], lines);
  expect([code, err]).toEqual([1, expect.stringContaining(cause)]);
  expect(await dump(target)).toBe(before);
}

const withoutHashes = (lines: string): string => lines.replaceAll(/"hash":"\w+",/g, "");
/** As version 0.7.0 wrote them. */
const asOf070 = (lines: string): string => lines.replaceAll(/"appendedAtNs":"\d+",|,"erasures":\[.*\]/g, "");

async function add(name: string, ...texts: string[]): Promise<void> {
  for (const text of texts) await source.client.append(own + name, "note", text);
}

/** Returns the entries that lead to one, each with its state. */
async function why(side: Side, entry: string): Promise<string[]> {
  const { out } = await cli(side, ["why", own + entry]);
  return out.split("\n").map((line) => line.replace(/erased.*/, "erased"));
}

describe.each([
  ["a dump", (lines: string): string => lines],
  ["a dump of 0.7.0", asOf070],
])("%s", (_, written) => {
  test.each([1, 2])("gives the same entries after random appends and erasures, seed %d", async (seed) => {
    const random = new SeededRandom(seed);
    const live: { context: string; sequence: bigint }[] = [];
    for (let step = 0; step < 30; step += 1) {
      if (live.length > 0 && random.chance(0.3)) {
        const [{ context, sequence }] = live.splice(random.below(live.length), 1) as [(typeof live)[0]];
        await source.client.erase(context, { from: sequence, to: sequence });
        continue;
      }
      const context = own + random.pick(["a", "b", "c"]);
      const causes = live.length > 0 && random.chance(0.4) ? [random.pick(live)] : [];
      const payload = random.pick(['{"n":1.50}', "plain text", new Uint8Array([0, 255])]);
      const metadata = random.chance(0.5) ? { step: String(step) } : {};
      const { entry } = await source.client.append(context, "k", payload, { causes, metadata });
      live.push({ context, sequence: entry.sequence });
    }
    const lines = written(await dump(source));
    expect(await imported(lines)).toStartWith(`${live.length} entries added, 0 already`);
    const copy = await dump(target);
    const sorted = (text: string): string[] => withoutHashes(text).split("\n").toSorted();
    expect(sorted(written(copy))).toEqual(sorted(lines));
    for (const { context, sequence } of live.slice(-6)) {
      const name = `${context.slice(own.length)}@${sequence}`;
      expect(await why(target, name)).toEqual(await why(source, name));
    }
    expect(await imported(lines)).toStartWith(`0 entries added, ${live.length} already`);
    expect(await dump(target)).toBe(copy);
  });

  test("is continued by a later one, also over new gaps", async () => {
    await add("a", "one", "two", "three");
    await source.client.erase(`${own}a`, { from: 2n, to: 2n });
    await imported(written(await dump(source)));
    await add("a", "five", "six");
    await source.client.erase(`${own}a`, { from: 5n, to: 5n });
    await add("a", "eight");
    const lines = written(await dump(source));
    expect(await imported(lines)).toStartWith("2 entries added, 2 already");
    expect(withoutHashes(written(await dump(target)))).toBe(withoutHashes(lines));
  });
});

test("the copy is erased in the places of the source, and for its reasons", async () => {
  await add("a", "one", "two", "three");
  await source.client.erase(`${own}a`, 2, { reason: "a typo" });
  await source.client.erase(`${own}a`, "all", { reason: "on request" });
  await add("a", "six", "seven", "eight");
  await source.client.erase(`${own}a`, { from: 7, to: 8 }, { reason: "twice" });
  await imported(await dump(source));
  await until(
    "the whole erasure",
    async () => (await target.client.describe(`${own}a`)).wholeErasureSequence !== undefined,
  );
  const [ours, copy] = await Promise.all(
    [source, target].map(async ({ client }) => [
      (await client.describe(`${own}a`)).wholeErasureSequence,
      (await client.last(`${own}a`)).map((entry) => [entry.key, entry.text(), entry.toJSON().erased]),
    ]),
  );
  expect(copy).toEqual(ours);
});

test("an earlier dump does not bring back what a later one tells to be erased", async () => {
  await add("a", "one", "two", "three");
  await source.client.erase(`${own}a`, 1);
  await source.client.append(`${own}a`, "note", "five", { causes: [`${own}a@3`] });
  const earlier = await dump(source);
  await source.client.erase(`${own}a`, 5);
  await add("a", "seven");
  const later = await dump(source);
  for (const [at, lines] of [earlier + later, later + earlier].entries()) {
    const prefix = `${own}${at}/`;
    expect(await imported(lines, "--prefix", prefix)).toStartWith("3 entries added");
    const entries = await target.client.last(`${prefix}${own}a`);
    const notes = entries.filter(({ key }) => key === "note");
    expect(notes.map((entry) => entry.text())).toEqual(["two", "three", "seven"]);
  }
  await imported(earlier);
  await expectRefusal(earlier + later, "has an entry at sequence 5");
});

test("an import that stopped between an effect and its cause is continued", async () => {
  await add("facts", "late");
  await source.client.append(`${own}acts`, "k", "paid", { causes: [`${own}facts@1`] });
  const lines = await dump(source);
  const halfway = await start();
  await using _ = halfway.server;
  await cli(halfway, ["import"], lines);
  await target.client.load(`${own}acts`, (await halfway.client.snapshot(`${own}acts`)).snapshot);
  expect(await imported(lines)).toStartWith("1 entry added, 1 already");
  expect(await why(target, "acts@1")).toEqual(await why(source, "acts@1"));
});

test("the copy keeps authors and idempotency keys", async () => {
  await source.client.append(`${own}a`, "k", "once", { idempotencyKey: "first" });
  const metadata = { "converge-ledger/by": "planner (abc)" };
  await imported(JSON.stringify({ ...(JSON.parse(await dump(source)) as object), metadata }));
  expect((await target.client.last(`${own}a`))[0]?.metadata).toMatchObject(metadata);
  expect(await target.client.append(`${own}a`, "k", "once", { idempotencyKey: "first" })).toMatchObject({
    duplicate: true,
  });
});

test("the lines of get --json are a dump too", async () => {
  await add("a", "one", "two");
  await source.client.append(`${own}a`, "k", "three", { causes: [`${own}a@2`] });
  await source.client.erase(`${own}a`, { from: 1n, to: 1n });
  await imported((await cli(source, ["get", `${own}a`, "--json"])).out, "--context", `${own}a`);
  expect(withoutHashes(asOf070(await dump(target)))).toBe(withoutHashes(asOf070(await dump(source))));
  expect(await why(target, "a@3")).toEqual(await why(source, "a@3"));
});

test("an entry that was erased in the copy stays erased", async () => {
  await add("a", "one", "two");
  await imported(await dump(source));
  await target.client.erase(`${own}a`, { from: 1n, to: 1n });
  expect(await imported(await dump(source))).toStartWith("0 entries added, 2 already");
  expect(await dump(target)).not.toContain('"one"');
});

test("a dry run checks, and stores nothing", async () => {
  await add("a", "one");
  const lines = await dump(source);
  expect(await imported(lines, "--dry-run")).toStartWith("dry run, nothing stored: 1 entry");
  expect((await cli({ url: "http://127.0.0.1:1" }, ["import", "--dry-run"], lines)).code).toBe(0);
  await target.client.append(`${own}a`, "k", "other");
  await expectRefusal(lines, "has another entry", "--dry-run");
});

describe("causes", () => {
  beforeEach(async () => {
    await add("facts", "late");
    await source.client.append(`${own}acts`, "k", "paid", { causes: [`${own}facts@1`] });
  });

  test("get the prefix", async () => {
    await imported(await dump(source), "--prefix", "copy/");
    expect((await cli(target, ["why", `copy/${own}acts@1`])).out).toMatch(/copy\/t\d+\/facts@1\t.*late/);
  });

  test("lead to the entries of an earlier import", async () => {
    for (const name of ["facts", "acts"]) await imported(await dump(source, name));
    expect(await why(target, "acts@1")).toEqual(await why(source, "acts@1"));
  });

  test("stay missing if their context was erased", async () => {
    await source.client.erase(`${own}facts`, "all");
    const { code, err } = await cli(target, ["import"], await dump(source));
    expect([code, err]).toEqual([0, expect.stringContaining("stay missing")]);
    expect(await dump(target)).toContain(`"causes":["${own}facts@1"]`);
  });

  test("never lead to another entry of that name", async () => {
    await target.client.append(`${own}facts`, "k", "another fact");
    await expectRefusal(await dump(source, "acts"), "may be another entry here");
  });
});

describe("large values", () => {
  const textOf = (bytes: number): string => crypto.getRandomValues(new Uint8Array(bytes / 2)).toHex();

  test.each([[[]], [["--keep-parts"]]])("keep their sequences, with %j", async (flags) => {
    const text = textOf(limits.payloadBytesMax + 2);
    await add("a", "before");
    const { sequence } = await source.client.put(`${own}a`, "big", text);
    await add("a", "after");
    const lines = await dump(source, "a", ...flags);
    await imported(lines);
    expect((await target.client.read(`${own}a`, sequence).text()) === text).toBe(true);
    expect((await target.client.last(`${own}a`, { limit: 1 }))[0]?.sequence).toBe(sequence + 1n);
    expect(await imported(lines)).toStartWith("0 entries added");
  });

  test("are refused if the dump lacks their parts", async () => {
    await source.client.put(`${own}a`, "big", "x".repeat(limits.scanValueBytesMax + 1));
    await expectRefusal(await dump(source), "dump it again with --keep-parts");
  });
});

describe("nothing is stored", () => {
  beforeEach(async () => {
    await add("a", "one");
    await add("b", "two", "three");
  });

  test("if a context has another history", async () => {
    await target.client.append(`${own}b`, "note", "mine");
    await expectRefusal(await dump(source), `"${own}b" has another entry at sequence 1`);
  });

  test("if the copy has an entry that the source has erased since", async () => {
    await imported(await dump(source, "b"));
    await source.client.erase(`${own}b`, { from: 1n, to: 1n });
    await expectRefusal(await dump(source), "has an entry at sequence 1, which the dump lacks");
  });

  test("if an earlier import of a selection has left no room", async () => {
    await imported(await dump(source, "b", "--text", "three"));
    await expectRefusal(await dump(source), "has another entry at sequence 1");
  });

  test("if two contexts would become one", async () => {
    await expectRefusal(await dump(source), "would get the entries of both", "--context", `${own}c`);
  });

  test.each([
    ['"sequence":2', '"sequence":0', 'line 3: "sequence" is not'],
    ['"sequence":2', '"sequence":1', "two different entries"],
    ['"sequence":2', '"sequence":9007199254740991', "lacks more than 10000000"],
    ['"lamport":2', '"lamport":-2', 'line 3: "lamport" is "-2"'],
    ['"lamport":2', '"lamport":2,"erasures":[{"sequence":3}]', 'line 3: erasure 1 of "erasures"'],
    [/\n$/, '\n{"key":"k","contextId":"c"}', "line 4: the line is no entry of a dump"],
  ])("if %s is changed to %s", async (from, to, cause) => {
    await expectRefusal((await dump(source)).replace(from, to), cause);
  });
});

test("a traced conversation keeps its traces under a prefix", async () => {
  const shop = new Shop(source.url);
  await shop.export(spanOf("heron", { chat: "7" }), spanOf("egret", { chat: "7" }));
  const lines = (await cli(source, ["dump", "otel/*"])).out;
  await imported(lines, "--prefix", own);
  expect(await imported(lines, "--prefix", own)).toStartWith("0 entries added");
  const id = `otel/${shop.name}/7`;
  const shown = (await cli(source, ["show", id])).out;
  expect(shown).toContain("egret");
  expect((await cli(target, ["show", own + id])).out).toBe(shown.replaceAll("otel/", `${own}otel/`));
});
