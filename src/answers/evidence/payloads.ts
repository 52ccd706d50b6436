/**
 * The payloads of the entries that evidence is made from. A file has them all in memory, and a server fetches them when needed.
 *
 * @module
 */

import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import { sizeOf } from "../../readers/entry-size.ts";
import type { Place } from "./reading.ts";
import { ContextValues } from "./values.ts";

export interface Payloads {
  /** Yields entries of a context, which are given in order, with their payloads. */
  loaded(contextId: string, entries: readonly Entry[]): AsyncIterable<Entry> | Iterable<Entry>;
  /** With the payload. */
  sizeOf(entry: Entry): number;
}

export const payloadsInMemory: Payloads = { loaded: (_, entries) => entries, sizeOf };

/** Like `values.valueAt`, for entries that may lack their payloads. */
export async function loadedValueAt(
  values: ContextValues | undefined,
  { contextId, sequence }: Place,
  payloads: Payloads = payloadsInMemory,
): Promise<unknown> {
  const entries = await Array.fromAsync(payloads.loaded(contextId, values?.entriesAt(sequence) ?? []));
  return new ContextValues(entries).valueAt(sequence);
}
