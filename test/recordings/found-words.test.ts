/** Search finds every stored word that `show` prints: of texts, reasoning, arguments, results, data and failures. */

import { create } from "@bufbuild/protobuf";
import { expect, test } from "bun:test";
import { isStockPhrase } from "../../src/answers/evidence/reading.ts";
import { embeddedIn, isContainer, walk } from "../../src/answers/evidence/values.ts";
import type { Part } from "../../src/readers/message.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { type Entry, EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { entryTextOf, labelledText } from "../../src/indexes/search/documents/passages.ts";
import { portOf } from "../conversations/contexts-port.ts";
import { allSamples, type Sample } from "./samples.ts";

const decoder = new TextDecoder();
/** Codex puts the same lines before the output of every command. */
const outputHeader = /^Chunk ID: [^]*?\nOutput:\n/;

function wordsIn(text: string): string[] {
  return text.toLowerCase().match(/\p{L}{3,}/gu) ?? [];
}

/** Of JSON only the values count. Of a failure only the pieces that an entry has: a reader may add words of its own. */
function textsOf(part: Part, entries: readonly Entry[]): string[] {
  if (part.kind === "file" || (part.kind === "notice" && part.isError !== true)) return [];
  if (part.kind === "notice" && embeddedIn(part.text) === undefined) {
    const isStored = (piece: string): boolean =>
      entries.some(({ payload }) => Buffer.from(payload).includes(JSON.stringify(piece).slice(1, -1)));
    return part.text.split(/: |\n/).filter(isStored);
  }
  const texts: string[] = [];
  const value: unknown =
    "text" in part
      ? part.text
      : JSON.parse(decoder.decode(part.kind === "call" ? part.arguments : part.value));
  walk(value, (each) => {
    if (typeof each === "string" && !isStockPhrase(each) && embeddedIn(each) === undefined)
      texts.push(each.replace(outputHeader, ""));
  });
  return texts;
}

/** Returns each word with the kind of a part that has it. */
async function missedWordsOf(id: string, sample: Sample): Promise<string[]> {
  const entries = [...sample.values()].flat();
  const { messages = [] } = (await readConversation(portOf(sample), id)) ?? {};
  const missed = new Map<string, string>();
  for (const { parts } of messages.flatMap((message) => [message, ...(message.earlier ?? [])]))
    for (const part of parts)
      for (const word of textsOf(part, entries).flatMap(wordsIn)) missed.set(word, part.kind);
  // Later entries often repeat the history.
  for (const entry of entries.toReversed()) {
    if (missed.size === 0) break;
    const { passages } = entryTextOf({
      ...entry,
      sequence: Number(entry.sequence),
      metadata: Object.entries(entry.metadata),
    });
    for (const word of wordsIn(passages.map(labelledText).join(" "))) missed.delete(word);
  }
  return Array.from(missed, ([word, kind]) => `${kind}: ${word}`);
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
      ? { ...awkward, ...value }
      : value;
  const changed = (entry: Entry): Entry => {
    const text = decoder.decode(entry.payload);
    if (!/"(?:args|arguments|input)": ?\{/.test(text) || embeddedIn(text) === undefined) return entry;
    return { ...entry, payload: new TextEncoder().encode(JSON.stringify(JSON.parse(text, extended))) };
  };
  return new Map(Array.from(sample, ([id, entries]) => [id, entries.map(changed)]));
}

test.each([...allSamples()])("in %s", async (id, sample) => {
  expect(await missedWordsOf(id, withAwkwardArguments(sample))).toEqual([]);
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
