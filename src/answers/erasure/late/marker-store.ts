/**
 * Keeps marks and leads, sealed, in a context that only servers write.
 *
 * @module
 */

import { entryOf, erasureIn, erasureKey } from "../../../core/erasure.ts";
import { LedgerError } from "../../../core/errors.ts";
import { limits } from "../../../core/limits.ts";
import { lateContextId } from "../../../core/own-contexts.ts";
import { dayMs } from "../../../core/time-text.ts";
import { jsonIfValid } from "../../../core/unless-thrown.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import type { AppendInput } from "../../../core/validate.ts";
import type { Erasures } from "../../../record/erasure/erasures.ts";
import { getDefaults, type GetRequest, type LedgerApi } from "../../../record/ledger/ledger-api.ts";
import type { StoredEntry } from "../../../record/ledger/store-port.ts";
import type { NameSource } from "../../../record/own-contexts/name-source.ts";
import { Seal } from "../../../record/own-contexts/seal.ts";
import { type Lead, type Marker, markerLifetimeMs, type UsersLead } from "./marker.ts";

export interface MarkerParts {
  /** Unguarded. */
  readonly ledger: Pick<LedgerApi, "get" | "append" | "appendBatch" | "rollbacks">;
  readonly erasures: Pick<Erasures, "erase">;
  readonly attributeNames?: NameSource | undefined;
}

/** Where a read goes on. */
export type Position = Partial<Pick<GetRequest, "resumeToken" | "afterSequence">>;

interface Page {
  readonly entries: readonly StoredEntry[];
  readonly next: Position;
}

const contextId = lateContextId;
const markKey = "mark";
const appendTimeoutMs = 2000;

/** Methods reject with LedgerError. */
export class MarkerStore {
  readonly #parts: MarkerParts;
  readonly #seal: Seal;

  constructor(parts: MarkerParts) {
    this.#parts = parts;
    this.#seal = new Seal(parts.ledger);
  }

  async add(marks: readonly Marker[], leads: readonly UsersLead[] = []): Promise<void> {
    const batch: AppendInput[] = [];
    const flush = (): Promise<unknown> =>
      this.#parts.ledger.appendBatch(contextId, batch.splice(0), {
        minCopies: 0,
        timeoutMs: appendTimeoutMs,
      });
    let bytes = 0;
    for (const value of [...marks, ...leads]) {
      const key = "kind" in value ? markKey : leadKeyOf(await this.#seal.seal(value.user));
      const payload = encodeUtf8(JSON.stringify(await this.#seal.seal(JSON.stringify(value))));
      bytes += payload.length;
      if (batch.length === limits.batchEntriesMax || (batch.length > 0 && bytes > limits.payloadBytesMax)) {
        await flush();
        bytes = payload.length;
      }
      batch.push({ key, payload, metadata: [], receivedLamport: 0n, idempotencyKey: crypto.randomUUID() });
    }
    if (batch.length > 0) await flush();
  }

  /** Yields at least one page. */
  async *marksAfter(position: Position): AsyncGenerator<{ marks: Marker[]; next: Position }, void> {
    for await (const { entries, next } of this.#pages({ ...position, key: markKey }))
      yield { marks: await this.#opened<Marker>(entries), next };
  }

  /** Returns the newest lead to each context. Takes the hash of a user. */
  async leadsOf(user: string): Promise<Lead[]> {
    const leads: Lead[] = [];
    for (const form of await this.#seal.formsOf(user))
      for await (const { entries } of this.#pages({ key: leadKeyOf(form) }))
        leads.push(...(await this.#opened<Lead>(entries)));
    const inOrder = leads.toSorted((a, b) => a.atMs - b.atMs);
    const keyOf = ({ role, contextId: id }: Lead): string => `${role === "kept-out"} ${id}`;
    return [...new Map(inOrder.map((lead) => [keyOf(lead), lead])).values()];
  }

  /** Erases the expired entries, those of a day together. The newest lead to a context is added again if `isNeeded` accepts it. */
  async eraseExpired(
    nowMs: number,
    isNeeded: (lead: Lead) => Promise<boolean>,
    signal: AbortSignal,
  ): Promise<void> {
    const { ledger, erasures } = this.#parts;
    const newest = { ...getDefaults, contextId, key: erasureKey, limit: 1, newestFirst: true };
    const [record] = (await ledger.get(newest)).entries;
    const afterSequence = BigInt((record && erasureIn(record))?.to ?? 0);
    const ageOf = (row: StoredEntry): number => nowMs - Number(entryOf(row)?.appendedAtNs ?? 0n) / 1e6;
    let to: bigint | undefined;
    for await (const page of this.#pages({ afterSequence, limit: 16 })) {
      signal.throwIfAborted();
      const entries = page.entries.filter((row) => erasureIn(row) === undefined);
      if (to === undefined && entries[0] !== undefined && ageOf(entries[0]) < markerLifetimeMs + dayMs)
        return;
      const end = entries.findIndex((row) => ageOf(row) < markerLifetimeMs);
      const expired = end === -1 ? entries : entries.slice(0, end);
      for (const value of await this.#opened<Marker | UsersLead>(expired))
        if (!("kind" in value) && (await isNeeded(value)) && (await this.#isNewest(value)))
          await this.add([], [value]);
      for (const { sequence } of expired) to = BigInt(sequence);
      if (end !== -1) break;
    }
    const input = { contextId, by: "converge-ledger", reason: "the marks have expired", idempotencyKey: "" };
    if (to !== undefined) await erasures.erase({ ...input, from: afterSequence + 1n, to }, signal);
  }

  async #isNewest({ user, contextId: id, atMs, role }: UsersLead): Promise<boolean> {
    const leads = await this.leadsOf(user);
    return leads.some((lead) => lead.contextId === id && lead.atMs === atMs && lead.role === role);
  }

  async #opened<Value>(entries: readonly StoredEntry[]): Promise<Value[]> {
    const values: Value[] = [];
    for (const row of entries) {
      const sealed = jsonIfValid(entryOf(row)?.payload ?? new Uint8Array(0));
      const text = typeof sealed === "string" ? await this.#seal.open(sealed) : undefined;
      if (text !== undefined) values.push(JSON.parse(text) as Value);
    }
    return values;
  }

  /** A damaged entry must not hide the later ones. */
  async *#pages(range: Partial<GetRequest>): AsyncGenerator<Page, void> {
    let request: GetRequest = { ...getDefaults, contextId, maxBytes: limits.readPageBytes, ...range };
    for (let hasMore = true; hasMore;) {
      let page: Page;
      try {
        const { entries, more, resumeToken } = await this.#parts.ledger.get(request);
        page = { entries, next: { resumeToken } };
        hasMore = more || (request.limit > 0 && entries.length === request.limit);
      } catch (error) {
        if (!(error instanceof LedgerError) || error.facts.reason !== "ENTRY_DAMAGED") throw error;
        const afterSequence = BigInt(error.facts.sequence ?? 0);
        if (afterSequence <= request.afterSequence) throw error;
        page = { entries: [], next: { resumeToken: getDefaults.resumeToken, afterSequence } };
      }
      yield page;
      request = { ...request, ...page.next };
    }
  }
}

function leadKeyOf(sealedUser: string): string {
  return `user:${sealedUser}`;
}
