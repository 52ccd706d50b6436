/**
 * A dump prints a large value as one entry, and leaves out its parts. The copy has the parts again, in the sequences that they left free.
 *
 * @module
 */

import { type PartList, splitValue } from "../../../client/split-value.ts";
import { decodeEntry } from "../../../core/entry-wire.ts";
import { type Entry, saltMetadataName, sortMetadata } from "../../../core/entry.ts";
import { limits } from "../../../core/limits.ts";
import { typeName, typeOf } from "../../../core/readable-payload.ts";
import { isPart, partListType } from "../../../core/split-values.ts";
import { jsonIfValid } from "../../../core/unless-thrown.ts";
import { type ContextCopy, refusal } from "./context-copy.ts";
import type { CopyTable } from "./copy-table.ts";
import { digestOf } from "./dumped-entry.ts";

const remedy = "dump it again with --keep-parts";

/** Takes the entries of the dumps in their order. */
export class PartCheck {
  readonly #partsKeys = new Set<string>();

  /** Throws for the list of a value that was too large for the dump to join. */
  add(contextId: string, entry: Entry): void {
    if (isPart(entry)) this.#partsKeys.add(`${contextId} ${entry.key}`);
    if (typeOf(entry.metadata) !== partListType) return;
    const { bytes = 0, partsKey } = (jsonIfValid(entry.payload) ?? {}) as Partial<PartList>;
    if (!this.#partsKeys.delete(`${contextId} ${partsKey}`) && bytes > limits.scanValueBytesMax)
      throw refusal(
        contextId,
        `has a value at sequence ${entry.sequence} whose parts the dump lacks`,
        remedy,
      );
  }
}

export async function splitLargeValues(table: CopyTable, copy: ContextCopy): Promise<void> {
  const { contextId } = copy;
  for (const sequence of table.large(contextId)) {
    const value = table.entry(contextId, sequence);
    if (value === undefined || value.payload.length <= limits.payloadBytesMax) continue;
    const [{ key, payload }, type] = [value, typeOf(value.metadata)];
    const metadata = type === undefined ? {} : { [typeName]: type };
    const parts = await Array.fromAsync(splitValue({ key, payload, metadata, idempotencyKey: value.id }));
    const list = parts.pop();
    const listMetadata = sortMetadata(new Map([...value.metadata, [typeName, partListType]]));
    table.put(contextId, { ...value, payload: list?.payload ?? payload, metadata: listMetadata });
    const salt = value.metadata.filter(([name]) => name === saltMetadataName);
    let next: Entry = value;
    for (const part of parts.toReversed()) {
      for (let row; (row = table.row(contextId, next.sequence - 1)) !== undefined;)
        next = decodeEntry(row.wire);
      if (next.sequence === 1)
        throw refusal(contextId, `has no room for the parts of its value at sequence ${sequence}`, remedy);
      next = {
        id: digestOf(part.idempotencyKey),
        key: part.key,
        payload: part.payload,
        sequence: next.sequence - 1,
        appendedAtNs: next.appendedAtNs > 0n ? next.appendedAtNs - 1n : 0n,
        lamport: next.lamport > 0n ? next.lamport - 1n : 0n,
        metadata: sortMetadata([...Object.entries(part.metadata), ...salt]),
      };
      table.put(contextId, next);
      (copy.ownParts ??= new Set()).add(next.sequence);
    }
  }
}
