/**
 * Idempotency keys. A log record has no id, and a hash of it would let people test guesses of erased contents. So its key is its
 * times and its place among neighbours with the same times. The ledger compares the contents, and if other records have these
 * keys, the next variant of the keys is tried. A retry takes the same way and ends at its own entries.
 *
 * @module
 */

import { splitValue } from "../../client/split-value.ts";
import { limits } from "../../core/limits.ts";
import { typeName } from "../../core/readable-payload.ts";
import type { AppendInput } from "../../core/validate.ts";
import type { Item } from "../../core/telemetry-destination.ts";

/** Records that are recognised together: one span, or consecutive log records with the same stamp. */
export interface Run {
  readonly key: Item["key"];
  readonly stamp: string;
  /** How many runs with this stamp come before it. */
  readonly ordinal: number;
  readonly items: Item[];
  /** As they were sent. So the keys are the same whether secrets are replaced or not. */
  sentBytes: number;
}

/** Stored keys depend on these two. */
const runRecordsMax = 500;
const runBytesMax = 1024 * 1024;
const metadata = [[typeName, "application/json"]] as const;

export function runsOf(items: readonly Item[]): Run[] {
  const runs: Run[] = [];
  const counts = new Map<string, number>();
  for (const item of items) {
    const { key, stamp, sentBytes = item.payload.length } = item;
    const last = runs.at(-1);
    const continues = key === "log" && last?.stamp === stamp;
    if (continues && last.items.length < runRecordsMax && last.sentBytes + sentBytes <= runBytesMax) {
      last.items.push(item);
      last.sentBytes += sentBytes;
      continue;
    }
    const ordinal = counts.get(stamp) ?? 0;
    counts.set(stamp, ordinal + 1);
    runs.push({ key, stamp, ordinal, items: [item], sentBytes });
  }
  return runs;
}

/** Groups runs into batches. A run with a record that must be split is alone in its group. */
export function* batchesOf(runs: readonly Run[]): Generator<Run[]> {
  const batch: Run[] = [];
  let [entries, bytes] = [0, 0];
  for (const run of runs) {
    const runBytes = run.items.reduce((sum, { payload }) => sum + payload.length, 0);
    entries += run.items.length;
    bytes += runBytes;
    if (batch.length > 0 && (entries > limits.batchEntriesMax || bytes > runBytesMax)) {
      yield batch.splice(0);
      [entries, bytes] = [run.items.length, runBytes];
    }
    batch.push(run);
  }
  yield batch;
}

/** Yields the entries of such a group: as one batch, or as several for a record that is larger than a batch. */
export async function* entriesOf(runs: readonly Run[], variant: number): AsyncGenerator<AppendInput[]> {
  const inputs = runs.flatMap((run) =>
    run.items.map(({ payload }, index) => {
      return {
        key: run.key,
        payload,
        metadata,
        receivedLamport: 0n,
        idempotencyKey: keyOf(run, index, variant),
      };
    }),
  );
  if (inputs.every(({ payload }) => payload.length <= limits.payloadBytesMax)) return yield inputs;
  const parts: AppendInput[] = [];
  for (const input of inputs)
    for await (const part of splitValue({ ...input, metadata: Object.fromEntries(metadata) })) {
      const bytes = parts.reduce((sum, { payload }) => sum + payload.length, part.payload.length);
      if (bytes > limits.batchBytesMax - limits.metadataBytesMax) yield parts.splice(0);
      parts.push({
        ...part,
        metadata: Object.entries(part.metadata),
        receivedLamport: 0n,
        causes: undefined,
      });
    }
  yield parts;
}

/** Where a retry cannot be recognised there is no key: a record twice is better than a record lost. */
export function keyOf(
  { key, stamp, ordinal, items, sentBytes }: Run,
  index: number,
  variant: number,
): string {
  if (key !== "log") return stamp;
  if (stamp === "" || variant >= limits.otlpKeyVariantsMax) return "";
  const place = sentBytes > limits.payloadBytesMax ? "split" : `${index}of${items.length}`;
  return `${stamp}-${ordinal}-${place}-${variant}`;
}
