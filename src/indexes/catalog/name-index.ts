/**
 * Finds the contexts of one name under any prefix, for a call without the catalog. It lists the ids once, and keeps only the hash of
 * each name and the bounds of short runs of ids: about 10 bytes for a context.
 *
 * @module
 */

import { hashOfData } from "../../readers/formats/otel/plain-data.ts";
import type { ReadingCall } from "../../readers/ledger-port.ts";
import { chatNameOf } from "../../readers/twins/chat-name.ts";
import { limits } from "../../core/limits.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";

const runLength = 32;

interface Run {
  readonly after: string;
  last: string;
}

export class NameIndex {
  readonly #call: ReadingCall;
  readonly #runs: Run[] = [];
  /** In the order of the ids. */
  #hashes = new Int32Array(0);
  #size = 0;

  private constructor(call: ReadingCall) {
    this.#call = call;
  }

  static async of(call: ReadingCall): Promise<NameIndex> {
    const index = new NameIndex(call);
    for await (const ids of index.#pagesAfter("", limits.listContextsMax))
      for (const id of ids) index.#add(id);
    return index;
  }

  /** Returns none unless `countMin` contexts may have the name. */
  async sharing(name: string, countMin = 2): Promise<string[]> {
    const [hashes, hash] = [this.#hashes.subarray(0, this.#size), hashOfData(name)];
    const runs: (Run | undefined)[] = [];
    for (let at = hashes.indexOf(hash); at >= 0; at = hashes.indexOf(hash, at + 1))
      runs.push(this.#runs[Math.floor(at / runLength)]);
    if (runs.length < countMin) return [];
    const found = new Set<string>();
    for (const { after, last } of new Set(runs.filter((run) => run !== undefined)))
      for await (const ids of this.#pagesAfter(after, runLength)) {
        for (const id of ids) if (chatNameOf(id) === name) found.add(id);
        if (ids.includes(last)) break;
      }
    return [...found];
  }

  #add(id: string): void {
    if (this.#size === this.#hashes.length) {
      const grown = new Int32Array(Math.max(runLength, 2 * this.#size));
      this.#call.hold(grown.byteLength - this.#hashes.byteLength);
      grown.set(this.#hashes);
      this.#hashes = grown;
    }
    const run = this.#runs.at(-1);
    if (run === undefined || this.#size % runLength === 0) {
      this.#call.hold(2 * id.length);
      this.#runs.push({ after: run?.last ?? "", last: id });
    } else run.last = id;
    this.#hashes[this.#size++] = hashOfData(chatNameOf(id));
  }

  /** Skips the traces, which are most contexts and have no name. */
  async *#pagesAfter(first: string, limit: number): AsyncGenerator<string[], void> {
    for (let startAfter = first; ;) {
      await this.#call.pause();
      const page = await this.#call.ledger.list({ prefix: "", startAfter, limit });
      if (page.unanswered?.length) this.#call.onUnanswered?.(page.unanswered);
      const ids = page.contexts.map(({ contextId }) => contextId);
      yield ids.filter((id) => tracePrefixOf(id) === undefined);
      const last = ids.at(-1);
      if (!page.more || last === undefined) return;
      const tracePrefix = tracePrefixOf(last);
      startAfter = tracePrefix === undefined ? last : `${tracePrefix}traces/${"f".repeat(32)}`;
    }
  }
}
