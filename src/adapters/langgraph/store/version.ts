/**
 * The entries of one version of an item: its indexed texts, then the item. All have the item's key.
 *
 * @module
 */

import type { PutOperation } from "@langchain/langgraph-checkpoint";
import { type LedgerEntry, type NewValue, vectorMetadata } from "../../../client/index.ts";
import { jsonText } from "../../../client/json-text.ts";
import { parseUnrounded } from "../../../client/long-numbers.ts";
import { quote } from "../../../core/errors.ts";
import { ttlMetadata } from "./expiry.ts";
import { entryKeyOf, fieldMetadata, keyMetadata, kinds } from "./layout.ts";
import { textsAt } from "./paths.ts";
import { createdNsOf } from "./times.ts";

/** The embeddings of a batch, by their text. */
export interface Vectors {
  readonly model: string;
  readonly byText: ReadonlyMap<string, readonly number[]>;
}

/** The server finds the words in the first 1,048,576 characters of an entry. */
const pieceLength = 500_000;
/** So that a word at a cut is whole in one piece. */
const pieceOverlap = 1000;
const jsonType = { "content-type": "application/json" };

export class Version {
  /** What a query is compared with. */
  readonly texts: readonly string[];
  readonly #key: string;
  readonly #json: string;
  readonly #ttl: number | undefined;
  readonly #fields: Record<string, string>;
  /** True if the item's own entry serves as its only text. */
  readonly #isIndexedWhole: boolean;

  /** Copies the value. Throws a TypeError if it is no JSON object. */
  constructor({ key, value, index }: PutOperation, defaultPaths: readonly string[], ttl: number | undefined) {
    keyMetadata(key, "");
    this.#key = key;
    this.#ttl = ttl;
    this.#json = jsonOf(key, value);
    const stored = parseUnrounded(this.#json) as Record<string, unknown>;
    const paths = index === false ? [] : (index ?? defaultPaths);
    this.#fields = fieldMetadata(stored);
    this.#isIndexedWhole = paths.length === 1 && paths[0] === "$" && this.#json.length <= pieceLength;
    this.texts = [...new Set(paths.flatMap((path) => textsAt(stored, path)))].filter((text) => text !== "");
  }

  /** `previous` is the item that this version replaces. */
  async entries(previous: LedgerEntry | undefined, vectors: Vectors): Promise<NewValue[]> {
    const key = await entryKeyOf(this.#key);
    const shared = { version: crypto.randomUUID().replaceAll("-", ""), ...this.#fields };
    const vectorOf = (text = ""): Record<string, string> => {
      const vector = vectors.byText.get(text);
      return hasDirection(vector) ? vectorMetadata(vector, vectors.model) : {};
    };
    const texts = (this.#isIndexedWhole ? [] : this.texts).flatMap((text) =>
      piecesOf(text).map((piece, at) => ({
        key,
        payload: JSON.stringify(piece),
        metadata: { kind: kinds.text, ...jsonType, ...shared, ...(at === 0 && vectorOf(text)) },
      })),
    );
    const metadata = {
      kind: this.#isIndexedWhole ? kinds.indexedItem : kinds.plainItem,
      ...jsonType,
      ...shared,
      ...keyMetadata(this.#key, key),
      ...ttlMetadata(this.#ttl),
      ...(previous && { created: String(createdNsOf(previous)) }),
      ...(this.#isIndexedWhole && vectorOf(this.texts[0])),
    };
    return [...texts, { key, payload: this.#json, metadata }];
  }
}

/** A vector of zeros is similar to nothing, and the ledger refuses it. */
export function hasDirection(vector: readonly number[] | undefined): vector is readonly number[] {
  return vector?.some((part) => part !== 0) ?? false;
}

function jsonOf(key: string, value: unknown): string {
  const json = jsonText(value, `the item ${quote(key)}: value`);
  if (json.startsWith("{")) return json;
  throw new TypeError(`the value of ${quote(key)} is no JSON object: give one, such as { text: "…" }`);
}

function piecesOf(text: string): string[] {
  return Array.from({ length: Math.ceil(text.length / pieceLength) }, (_, at) =>
    text.slice(at * pieceLength, (at + 1) * pieceLength + pieceOverlap),
  );
}
