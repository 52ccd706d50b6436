/**
 * Keeps markers and leads, sealed, in a context that only servers write.
 *
 * @module
 */

import { entryOf } from "../../../core/erasure.ts";
import { limits } from "../../../core/limits.ts";
import { lateContextId } from "../../../core/own-contexts.ts";
import { jsonIfValid } from "../../../core/unless-thrown.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import type { AppendInput } from "../../../core/validate.ts";
import type { LateRecordParts } from "../../../record/erasure/late-record-parts.ts";
import type { StoredEntry } from "../../../record/ledger/store-port.ts";
import { Seal } from "../../../record/own-contexts/seal.ts";
import type { Lead, Marker } from "./marker.ts";
import { pagesOf, type Position } from "./pages.ts";

type Ledger = Omit<LateRecordParts["ledger"], "list">;

const contextId = lateContextId;
const markerKey = "mark";
const terms = { minCopies: 0, timeoutMs: 2000 };

/** Methods reject with LedgerError. */
export class MarkerStore {
  readonly #ledger: Ledger;
  readonly #seal: Seal;

  constructor({ ledger }: { readonly ledger: Ledger }) {
    this.#ledger = ledger;
    this.#seal = new Seal(ledger);
  }

  async add(values: readonly (Marker | Lead)[]): Promise<void> {
    const batch: AppendInput[] = [];
    let bytes = 0;
    for (const value of values) {
      const key = "kind" in value ? markerKey : `user:${await this.#seal.seal(value.user)}`;
      const payload = encodeUtf8(JSON.stringify(await this.#seal.seal(JSON.stringify(value))));
      bytes += payload.length;
      if (batch.length === limits.batchEntriesMax || (batch.length > 0 && bytes > limits.payloadBytesMax)) {
        await this.#ledger.appendBatch(contextId, batch.splice(0), terms);
        bytes = payload.length;
      }
      batch.push({ key, payload, metadata: [], receivedLamport: 0n, idempotencyKey: crypto.randomUUID() });
    }
    if (batch.length > 0) await this.#ledger.appendBatch(contextId, batch, terms);
  }

  /** Yields at least one page. */
  async *markersAfter(position: Position): AsyncGenerator<{ markers: Marker[]; next: Position }, void> {
    for await (const { entries, next } of pagesOf(this.#ledger, { ...position, contextId, key: markerKey }))
      yield { markers: await this.open<Marker>(entries), next };
  }

  /** Returns the newest lead to each context. Takes the hash of a user. */
  async leadsOf(user: string): Promise<Lead[]> {
    const leads: Lead[] = [];
    for (const form of await this.#seal.formsOf(user))
      for await (const { entries } of pagesOf(this.#ledger, { contextId, key: `user:${form}` }))
        leads.push(...(await this.open<Lead>(entries)));
    const inOrder = leads.toSorted((a, b) => a.atMs - b.atMs);
    const keyOf = ({ role, contextId: id }: Lead): string => `${role === "kept-out"} ${id}`;
    return [...new Map(inOrder.map((lead) => [keyOf(lead), lead])).values()];
  }

  async open<Value extends Marker | Lead>(entries: readonly StoredEntry[]): Promise<Value[]> {
    const values: Value[] = [];
    for (const row of entries) {
      const sealed = jsonIfValid(entryOf(row)?.payload ?? new Uint8Array(0));
      const text = typeof sealed === "string" ? await this.#seal.open(sealed) : undefined;
      if (text !== undefined) values.push(JSON.parse(text) as Value);
    }
    return values;
  }
}
