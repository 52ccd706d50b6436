/**
 * The newest traces of a service, in memory, so that they can be read with different attribute names.
 *
 * @module
 */

import { type NameTable, serviceKeyOf } from "../../core/attribute-names.ts";
import { entryOf } from "../../core/erasure.ts";
import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import type { ConversationPort } from "../../readers/conversation.ts";
import { traceOfService } from "../../readers/formats/otel/pointers.ts";
import { recordIn, type TelemetryRecord } from "../../readers/formats/otel/telemetry-record.ts";
import { parseJson } from "../../readers/formats/values.ts";
import { entryMessageOf } from "../../readers/ledger-port.ts";
import { getDefaults } from "../../record/ledger/ledger-api.ts";
import type { ScanReader } from "../scan-reader.ts";

export interface SampledRecord {
  readonly contextId: string;
  readonly record: TelemetryRecord;
}

export class TraceSample {
  /** By the context of each trace, the newest first. */
  readonly traces = new Map<string, readonly Entry[]>();
  readonly #reader: ScanReader;
  #bytes = 0;

  constructor(reader: ScanReader) {
    this.#reader = reader;
  }

  get isFull(): boolean {
    return this.traces.size >= limits.attributeSampleTraces || this.#bytes >= limits.attributeSampleBytes;
  }

  /** Takes the context of a service. It leaves out what the caller may not read, and what is damaged. Rejects with LedgerError. */
  async addNewest(listId: string): Promise<void> {
    const { ledger, holder } = this.#reader.reading;
    const range = { contextId: listId, key: "trace", newestFirst: true, limit: limits.attributeSampleTraces };
    const page = await unlessUnreadable(
      ledger.get({ ...getDefaults, ...range, maxBytes: limits.readPageBytes, holder }),
    );
    for (const stored of page?.entries ?? []) {
      const pointer = entryOf(stored);
      const traceId = pointer && traceOfService(listId, entryMessageOf(pointer));
      if (traceId !== undefined && !this.isFull) await unlessUnreadable(this.#add(traceId));
    }
  }

  portWith(names: NameTable): ConversationPort {
    const { traces } = this;
    return {
      attributeNames: () => Promise.resolve(names),
      async *contexts() {},
      async *entries(contextId, after) {
        yield* (traces.get(contextId) ?? []).filter(({ sequence }) => sequence > after);
      },
    };
  }

  /** Returns the spans and log records of a service as they are stored, without those that are split. */
  async recordsOf(service: string): Promise<SampledRecord[]> {
    const key = serviceKeyOf(service);
    const records: SampledRecord[] = [];
    for (const [contextId, entries] of this.traces)
      for (const entry of entries.filter((each) => each.key === "span" || each.key === "log")) {
        await this.#reader.reading.pause();
        const record = recordIn(parseJson(entry.payload));
        if (record !== undefined && serviceKeyOf(record.resourceAttributes["service.name"]) === key)
          records.push({ contextId, record });
      }
    return records;
  }

  async #add(traceId: string): Promise<void> {
    const entries: Entry[] = [];
    try {
      for await (const entry of this.#reader.entries(traceId, 0n)) {
        if (this.#bytes + entry.payload.length > limits.attributeSampleBytes) break;
        entries.push(entry);
        this.#bytes += entry.payload.length;
        // The records are parsed too.
        this.#reader.slot.hold("value", 4 * this.#bytes);
      }
    } finally {
      this.#reader.release();
    }
    if (entries.some(({ key }) => key === "span" || key === "log")) this.traces.set(traceId, entries);
  }
}

async function unlessUnreadable<Result>(read: Promise<Result>): Promise<Result | undefined> {
  try {
    return await read;
  } catch (error) {
    if (error instanceof LedgerError && ["PERMISSION_DENIED", "DATA_LOSS"].includes(error.code))
      return undefined;
    throw error;
  }
}
