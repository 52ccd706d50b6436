/**
 * Collects the first entries of a context, which tell its format. A split value stands among them as its shortened JSON.
 *
 * @module
 */

import { partsKeyPrefix } from "../../client/split-value.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import { sampleEntries } from "../conversation.ts";
import { sizeOf } from "../entry-size.ts";
import { formatOf, frameworkOf } from "./recognise.ts";
import { isPartEntry, outlineBytes, partListIn, SplitValue } from "./split-value.ts";

const sampleBytes = 2 ** 20;
/** A framework may store a few large values before the first entry that tells it. */
const splitChatsMax = 4;

export class SampleCollector {
  hasParts = false;
  readonly #entries: Entry[] = [];
  /** The values whose last entry has not come, each with its first part, by the key of the parts. */
  readonly #unfinished = new Map<string, { readonly first: Entry; readonly value: SplitValue }>();
  #bytes = 0;
  #splitChats = 0;
  #isFull = false;

  /** Takes the entries that are not erased, in order. Returns false once it needs no more. */
  add(entry: Entry): boolean {
    if (entry.key.startsWith(partsKeyPrefix)) {
      if (isPartEntry(entry)) this.#addPart(entry);
      return true;
    }
    const joined = this.#joined(entry);
    this.#bytes += sizeOf(entry);
    this.#isFull =
      this.#entries.push(joined) === sampleEntries ||
      this.#bytes > sampleBytes ||
      this.#splitChats === splitChatsMax ||
      frameworkOf(joined) !== undefined;
    return !this.#isFull;
  }

  /** The parts of a `put` that runs or was interrupted count if they begin with messages, because an erasure must find them. */
  entries(): Entry[] {
    if (this.#isFull) return this.#entries;
    const begun = this.#unfinished.values().flatMap(({ first, value }) => {
      const { json } = value.short(outlineBytes);
      return json === undefined ? [] : [{ ...first, payload: json }];
    });
    const chat = begun.find((entry) => formatOf([entry]) !== undefined);
    return chat === undefined ? this.#entries : [...this.#entries, chat];
  }

  #addPart(entry: Entry): void {
    const { key, sequence, payload, metadata } = entry;
    this.hasParts = true;
    if (metadata["part"] === "1") {
      const value = new SplitValue();
      value.shorten(outlineBytes);
      const [oldest = ""] = this.#unfinished.keys();
      if (this.#unfinished.size === sampleEntries) this.#unfinished.delete(oldest);
      this.#unfinished.set(key, { first: { ...entry, payload: new Uint8Array(0) }, value });
    }
    this.#unfinished.get(key)?.value.add(sequence, payload);
  }

  /** Only the first entry names an owner, so later values are kept only if they tell a format. */
  #joined(entry: Entry): Entry {
    const { partsKey = "" } = partListIn(entry) ?? {};
    const json = this.#unfinished.get(partsKey)?.value.short(outlineBytes).json;
    this.#unfinished.delete(partsKey);
    if (json === undefined) return entry;
    const joined = { ...entry, payload: json };
    const isChat = formatOf([joined]) !== undefined;
    if (isChat) this.#splitChats += 1;
    return isChat || this.#entries.length === 0 ? joined : entry;
  }
}
