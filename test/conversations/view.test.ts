import { expect, spyOn, test } from "bun:test";
import { create } from "@bufbuild/protobuf";
import * as fc from "fast-check";
import { ScanReader } from "../../src/answers/scan-reader.ts";
import { digestOf, piecesOf, tokenOf } from "../../src/answers/transcript/list-changes.ts";
import { readAlone } from "../../src/answers/transcript/read-alone.ts";
import { latestOf, rangesOf, readView, type View } from "../../src/answers/transcript/read-view.ts";
import { decodeItem, encodeItem } from "../../src/answers/transcript/view-items.ts";
import { refused } from "../../src/core/reasons.ts";
import { ViewRequestSchema } from "../../src/gen/converge/ledger/v1/conversations_pb.ts";
import { LedgerPort, type Page, type PageRange } from "../../src/readers/ledger-port.ts";
import { jsonOf } from "../../src/readers/message.ts";
import { entryDamaged } from "../../src/record/ledger/data-loss.ts";
import { type CatalogWorld, catalogWorld } from "../catalog/catalog-world.ts";
import { appendEntries } from "../catalog/fresh-reading.ts";
import { loadRecording, recordingFiles } from "../recordings/recordings.ts";
import { append } from "../support/ledger-world.ts";
import { ChatReader } from "../../src/answers/chat-reader.ts";
import type { ConversationCall } from "../../src/answers/conversation-call.ts";

const digestsOf = (items: readonly number[]): Buffer =>
  Buffer.concat(items.map((item) => digestOf(`${item}`)));
const changesOf = (before: readonly number[], now: readonly number[]) =>
  piecesOf(digestsOf(now), tokenOf(digestsOf(before), [before.length]));

test("the pieces of a list give that list, after any changes", async () => {
  const list = fc.array(fc.nat(20), { maxLength: 150, size: "max" });
  const edits = fc.array(fc.tuple(fc.nat(150), fc.nat(5), fc.array(fc.nat(20))), { maxLength: 4 });
  await fc.assert(
    fc.property(list, edits, (before, changes) => {
      const now = changes.reduce((items, [at, count, added]) => items.toSpliced(at, count, ...added), before);
      const rebuilt = changesOf(before, now).flatMap((piece) =>
        typeof piece === "number"
          ? (now[piece] ?? -1)
          : before.slice(piece.keptFrom, piece.keptFrom + piece.keptCount),
      );
      expect(rebuilt).toEqual(now);
    }),
  );
});

test("a change at the end costs its own items, and one elsewhere a run", () => {
  const before = Array.from({ length: 1000 }, (_, at) => at);
  expect(changesOf(before, [...before.slice(0, -1), -1, -2])).toEqual([
    { keptFrom: 0, keptCount: 999 },
    999,
    1000,
  ]);
  expect(changesOf(before, before.toSpliced(300, 1)).length).toBeLessThan(35);
  expect(tokenOf(digestsOf(before), [1000]).length).toBeLessThan(1000);
});

test("an item keeps any text, JSON and sequence", async () => {
  const value = fc.oneof(fc.jsonValue(), fc.constant({ $int: "1" }));
  await fc.assert(
    fc.property(fc.string({ unit: "binary" }), value, fc.bigInt(), (text, json, sequence) => {
      const parts = [{ kind: "data", label: text, value: jsonOf(json) }] as const;
      const item = { message: { contextId: text, role: text, sequence, parts } };
      expect(decodeItem(encodeItem(item))).toEqual(item);
    }),
  );
});

test("the bytes of a Buffer do not become an array of numbers", () => {
  const value = Buffer.from("[1]");
  const toJSON = spyOn(Buffer.prototype, "toJSON");
  const parts = [{ kind: "data", label: "", value }] as const;
  const text = encodeItem({ message: { contextId: "", role: "user", sequence: 1n, parts } });
  const calls = toJSON.mock.calls.length;
  toJSON.mockRestore();
  expect([text.includes('{"$json":"[1]"}'), calls]).toEqual([true, 0]);
});

test("a context by itself is read past damage, and from its end if it is too large", async () => {
  const world = catalogWorld();
  for (const content of "abcdefghij")
    await append(world.ledger, "c", { payload: JSON.stringify({ role: "user", content }) });
  class DamagedPort extends LedgerPort {
    override async *entries(contextId: string, after: bigint): ReturnType<LedgerPort["entries"]> {
      for await (const entry of super.entries(contextId, after)) {
        if (entry.sequence === 9n) throw refused("ENTRY_DAMAGED", "damaged", { sequence: 9 });
        yield entry;
      }
    }
  }
  using port = new DamagedPort(world.call());
  const read = async (): Promise<unknown> => {
    const { contents, after, damaged } = await readAlone(port, "c", "plain", { after: 0n, through: 10n });
    return [contents.messages.map(({ sequence }) => sequence).join(), after, damaged];
  };
  expect(await read()).toEqual(["1,2,3,4,5,6,7,8,10", 0n, [9n]]);
  port.options.entries = 8;
  expect(await read()).toEqual(["7,8,10", 6n, [9n]]);
});

/** Finds damage in entries that the catalog has read well. */
class DamagedReader extends ChatReader {
  isDamaged = (_contextId: string, _sequence: bigint): boolean => false;

  constructor(call: ConversationCall) {
    const { reading, chatHost } = new ScanReader(call);
    super(reading, chatHost);
  }

  protected override async page(range: PageRange): Promise<Page> {
    const page = await super.page(range);
    const at = page.entries.findIndex(({ sequence }) => this.isDamaged(range.contextId, sequence));
    const lost = page.entries[at]?.sequence;
    if (lost === undefined) return page;
    if (at === 0) throw entryDamaged(Number(lost));
    return { ...page, entries: page.entries.slice(0, at), next: { afterSequence: lost - 1n } };
  }
}

async function viewOf(world: CatalogWorld, reader: ChatReader, id: string, source: string): Promise<View> {
  const call = {
    reader,
    latestOf: (each: string) => latestOf(world.ledger, each),
    additionsOf: () => Promise.resolve([]),
    pricer: await world.call().prices.load(),
  };
  return await readView(call, id, create(ViewRequestSchema, { source }));
}

test("a key selects entries past damage, and only in the part that is shown", async () => {
  const world = catalogWorld();
  for (const content of "abcdefghij")
    await append(world.ledger, "c", { key: "said", payload: JSON.stringify({ role: "user", content }) });
  using reader = new DamagedReader({ ...world.call(), readers: undefined });
  reader.isDamaged = (_, sequence) => sequence === 9n;
  reader.options.entries = 8;
  expect(await rangesOf(reader, "c", await viewOf(world, reader, "c", "plain"), "said")).toEqual([
    { kind: "keyed", from: 7n, to: 8n },
    { kind: "keyed", from: 10n, to: 10n },
  ]);
});

test("a stored chat says so if its traces cannot be read", async () => {
  const world = catalogWorld();
  const file = recordingFiles("twins").find(({ name }) => name === "openai-agents");
  if (file === undefined) throw new Error("The recording is missing.");
  const { head, contexts } = loadRecording(file);
  for (const [id, entries] of contexts) await appendEntries(world.ledger, id, entries);
  const read = async (prepare: (reader: DamagedReader) => unknown): Promise<unknown> => {
    using reader = new DamagedReader({ ...world.call(), readers: undefined });
    prepare(reader);
    const { hasTraces, caveats } = (await viewOf(world, reader, head.context, "openai-agents")).head;
    return [
      hasTraces,
      ...caveats.filter(({ affectsSums }) => affectsSums).map(({ text }) => text.split(",")[0]),
    ];
  };
  expect(await read(() => {})).toEqual([true]);
  expect(await read((reader) => (reader.options.entries = contexts.get(head.context)?.length ?? 0))).toEqual([
    false,
    "the whole conversation is too large for the server",
  ]);
  expect(await read((reader) => (reader.isDamaged = (id) => id.includes("/traces/")))).toEqual([
    false,
    "a part of the conversation is damaged",
  ]);
});
