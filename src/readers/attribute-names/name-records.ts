/**
 * Keeps the operator's attribute names in `converge-ledger/attributes`, one entry for each change. Every reading of a trace needs
 * them, so a server uses what it has read for a moment, and a change is acknowledged only once that moment is over at all servers.
 *
 * @module
 */

import { type NameTable, nameTableOf, noNames, rowsIn, serviceKeyOf } from "../../core/attribute-names.ts";
import { asError } from "../../core/errors.ts";
import { attributesContextId } from "../../core/own-contexts.ts";
import type { Clock } from "../../core/ports.ts";
import { jsonIfValid, unlessThrown } from "../../core/unless-thrown.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import type { NameSource } from "../../record/own-contexts/name-source.ts";
import { appendOwnRecord, OwnContextReader, type PagesSince } from "../../record/own-contexts/own-context.ts";
import { timelyReads } from "../../record/own-contexts/timely-reads.ts";
import { delay } from "../../system/tasks/delay.ts";
import { SerialQueue } from "../../system/tasks/serial.ts";
import { checkedChange, type NameChange, withChange } from "./name-changes.ts";

export interface RecordedNames {
  readonly table: NameTable;
  /** By the service's part of a context id: the version of its last change. */
  readonly changes: ReadonlyMap<string, number>;
}

export interface NameRecordParts {
  /** Unguarded. */
  readonly ledger: Pick<LedgerApi, "append" | "get">;
  readonly clock: Pick<Clock, "after" | "monotonicMs">;
  /** True if other servers have the same ledger. */
  readonly hasOthers: boolean;
}

const keyPrefix = "attributes:";
const noRecords: RecordedNames = { table: noNames, changes: new Map() };
const freshMs = 1000;
/** Each attempt holds up the readings while the context's leader is silent. */
const retryAfterMs = 10_000;

export class NameRecords implements NameSource {
  /** Set while `load` returns names that may be outdated. */
  failure: Error | undefined;
  readonly #parts: NameRecordParts;
  readonly #reader: OwnContextReader;
  readonly #queue = new SerialQueue();
  #known = noRecords;
  #freshUntilMs = -Infinity;
  #loading: Promise<void> | undefined;

  constructor(parts: NameRecordParts) {
    this.#parts = parts;
    this.#reader = new OwnContextReader(timelyReads(parts.ledger, parts.clock), attributesContextId);
  }

  async load(): Promise<NameTable> {
    // A read that is under way may have begun before a change.
    for (let reads = 0; reads < 2 && this.#parts.clock.monotonicMs() >= this.#freshUntilMs; reads += 1)
      await (this.#loading ??= this.#load().finally(() => (this.#loading = undefined)));
    return this.#known.table;
  }

  /** Returns all changes that were acknowledged before the call. Rejects with LedgerError, like the next two. */
  async read(): Promise<RecordedNames> {
    const beganMs = this.#parts.clock.monotonicMs();
    const known = await this.#readNew(false);
    this.#freshUntilMs = beganMs + freshMs;
    this.failure = undefined;
    return known;
  }

  /** Makes `load` return at least this version. */
  async reach(version: number): Promise<void> {
    if (this.#known.table.version < version) await this.read();
  }

  /** Resolves once the change applies at all servers. */
  async add({ action, ...value }: NameChange, author: string): Promise<NameTable> {
    const { ledger, clock, hasOthers } = this.#parts;
    await appendOwnRecord(ledger, attributesContextId, { key: keyPrefix + action, value, author });
    const { table } = await this.read();
    if (hasOthers) await delay(clock, freshMs);
    return table;
  }

  async #load(): Promise<void> {
    try {
      await this.read();
    } catch {
      this.failure = await this.#readNew(true).then(() => undefined, asError);
      this.#freshUntilMs = this.#parts.clock.monotonicMs() + retryAfterMs;
    }
  }

  #readNew(anyCopy: boolean): Promise<RecordedNames> {
    return this.#queue.run(async () => {
      this.#known = await this.#reader.readNew(
        (since, isRestart) => withEntries(isRestart ? noRecords : this.#known, since),
        { anyCopy },
      );
      return this.#known;
    });
  }
}

async function withEntries(before: RecordedNames, since: PagesSince): Promise<RecordedNames> {
  let known = before;
  for await (const { entries } of since("")) {
    if (entries.length === 0) continue;
    let rows = rowsIn(known.table);
    let { version } = known.table;
    const changes = new Map(known.changes);
    for (const { key, payload, sequence, appendedAtNs } of entries) {
      const action = key.startsWith(keyPrefix) ? key.slice(keyPrefix.length) : "";
      const change = unlessThrown(() => checkedChange(action, jsonIfValid(payload)));
      if (change === undefined) continue;
      rows = withChange(rows, change, appendedAtNs);
      version = sequence;
      changes.set(serviceKeyOf(change.service), sequence);
    }
    known = { table: nameTableOf(rows, version), changes };
  }
  return known;
}
