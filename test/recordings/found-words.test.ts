/** Search finds every word of a question, an answer, an argument and a result that `show` prints. */

import { create } from "@bufbuild/protobuf";
import { expect, test } from "bun:test";
import { readDisclosed } from "../../src/conversations/evidence/read-disclosed.ts";
import { isQuotation, textsOf } from "../../src/conversations/evidence/reading.ts";
import { embeddedIn, isContainer, walk } from "../../src/conversations/evidence/values.ts";
import { type Entry, EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { entryTextOf, labelledText } from "../../src/search/documents/passages.ts";
import { allSamples, type Sample } from "./samples.ts";

const samples = allSamples();

function wordsIn(text: string): string[] {
  return text.toLowerCase().match(/\p{L}{3,}/gu) ?? [];
}

function indexedWordsOf(sample: Sample): Set<string> {
  const textOf = (entry: Entry): string[] =>
    entryTextOf({
      ...entry,
      sequence: Number(entry.sequence),
      metadata: Object.entries(entry.metadata),
    }).passages.map(labelledText);
  return new Set([...sample.values()].flat().flatMap(textOf).flatMap(wordsIn));
}

/** Of JSON only the values count. */
async function shownWordsOf(sample: Sample): Promise<Set<string>> {
  const words = new Set<string>();
  for (const shown of textsOf((await readDisclosed(sample))?.reading.messages ?? [])) {
    if (!isQuotation(shown) || !/^(?:text|call|result)$/.test(shown.kind)) continue;
    // Codex puts the same lines before the output of every command.
    const text = shown.text.replace(/^Chunk ID: [^]*?\nOutput:\n/, "");
    walk(embeddedIn(text) ?? text, (value) => {
      if (typeof value === "string") for (const word of wordsIn(value)) words.add(word);
    });
  }
  return words;
}

/** Gives the arguments of each recorded call the names that frameworks use for their bookkeeping. */
function withAwkwardArguments(sample: Sample): Sample {
  const awkward = {
    customer_id: "gooseberry",
    data: { status: "quince" },
    type: "text",
    state: "medlar",
    usage: "damson",
  };
  const extended = (name: string, value: unknown): unknown =>
    /^(?:args|arguments|input)$/.test(name) && isContainer(value) && !Array.isArray(value)
      ? { ...value, ...awkward }
      : value;
  const changed = (entry: Entry): Entry => {
    const text = new TextDecoder().decode(entry.payload);
    if (embeddedIn(text) === undefined) return entry;
    return { ...entry, payload: new TextEncoder().encode(JSON.stringify(JSON.parse(text, extended))) };
  };
  return new Map(Array.from(sample, ([id, entries]) => [id, entries.map(changed)]));
}

test.each([...samples])("in %s", async (_, recorded) => {
  for (const sample of [recorded, withAwkwardArguments(recorded)]) {
    const shown = await shownWordsOf(sample);
    expect([...shown.difference(indexedWordsOf(sample))]).toEqual([]);
  }
});

test("a serializer's records within arguments give their values, and a state's input is no tool's", () => {
  const passagesOf = (value: unknown): string[] => {
    const metadata = Object.entries({ call: "1/1", channel: "state" });
    const payload = new TextEncoder().encode(JSON.stringify(value));
    const entry = { ...create(EntrySchema), key: "write::1", sequence: 1, metadata, payload };
    return entryTextOf(entry)
      .passages.map(({ text }) => text)
      .filter(Boolean);
  };
  const base64 = Uint8Array.of(0xa6, ...Buffer.from("quince")).toBase64();
  const packed = { lc: 2, type: "constructor", id: ["converge_ledger", "msgpack"], kwargs: { base64 } };
  expect(passagesOf({ name: "water", args: { plant: packed } })).toEqual(["water", "quince"]);
  expect(passagesOf({ name: "garden", input: [{ role: "user", content: "Hello" }] })).toEqual([
    "garden",
    "Hello",
  ]);
});
