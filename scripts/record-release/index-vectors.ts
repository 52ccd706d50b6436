/**
 * Hashes of the terms and segments that a release's own code makes of more words and entries than a small ledger has.
 *
 * @module
 */

import { createHash } from "node:crypto";
import { encodeEntry } from "../../src/core/entry-wire.ts";
import type { Entry } from "../../src/core/entry.ts";
import { writeJson } from "./recording.ts";
import type { Release } from "./release.ts";
import { sourcePath } from "./source-path.ts";

export interface IndexVectors {
  readonly vocabulary: string;
  readonly hashes: Readonly<Record<string, string>>;
}

export async function computeIndexVectors(checkout: string, vocabulary: string): Promise<IndexVectors> {
  const { buildSegment }: typeof import("../../src/indexes/search/segments/write/build.ts") = await import(
    sourcePath(checkout, "indexes/search/segments/write/build.ts")
  );
  const hashOf = async (texts: readonly string[], metadata: Entry["metadata"] = []): Promise<string> => {
    const entries = texts.map((text, index) => ({
      contextId: `app/${index % 70}`,
      wire: encodeEntry({ ...entryOf(text, index), metadata }),
    }));
    const hash = createHash("sha256");
    for (const { number, bytes } of (await buildSegment(0x9abc_def0, entries))?.rows ?? [])
      hash.update(`${number} `).update(bytes);
    return hash.digest("hex");
  };
  const words = vocabulary.split(" ");
  const long = (length: number): string => "a".repeat(length);
  const withVector = (dimensions: number): Promise<string> =>
    hashOf(
      ["shape"],
      [
        ["vector", Buffer.alloc(dimensions, "\x01\xfe\x7f", "latin1").toBase64()],
        ["vector-model", "m"],
      ],
    );
  const hashes = {
    "vector without signs": await withVector(255),
    "vector with signs": await withVector(256),
    "many entries": await hashOf(Array.from({ length: 2100 }, (_, index) => `entry ${index % 300}`)),
    words: await hashOf(words),
    suffixes: await hashOf(words.map((word) => `condens${word} adopt${word} analog${word}`)),
    "fields at their limits": await hashOf([
      ...[128, 129].map((length) => JSON.stringify({ value: long(length) })),
      ...[250, 251, 252, 256, 257].map((length) => JSON.stringify({ [long(length)]: 1 })),
      JSON.stringify(Object.fromEntries(Array.from({ length: 300 }, (_, at) => [`f${at}`, at]))),
      `${'{"a":1,"b":'.repeat(40)}1${"}".repeat(40)}`,
    ]),
  };
  return { vocabulary, hashes };
}

function entryOf(text: string, index: number): Entry {
  const appendedAtNs = 1_800_000_000_000_000_000n + BigInt(index) ** 3n * 1_000_000n;
  const sequence = 1 + index ** 3;
  return { id: "", key: "k", payload: Buffer.from(text), sequence, appendedAtNs, metadata: [], lamport: 1n };
}

/** The vocabulary is that of the stemmer's source, so it has every suffix, exception and stop word. */
export async function recordIndexVectors({ checkout }: Release, folder: string): Promise<void> {
  const sources = await Promise.all(
    ["stem", "irregular-forms", "stop-words"].map((name) =>
      Bun.file(sourcePath(checkout, `indexes/search/text/${name}.ts`)).text(),
    ),
  );
  const vocabulary = [...new Set(sources.join(" ").match(/[a-z]+/g))].sort().join(" ");
  await writeJson(`${folder}/answers.json`, await computeIndexVectors(checkout, vocabulary));
}
