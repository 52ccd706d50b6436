import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { copyOf, type Get, walk } from "./stretch.ts";

/** Yields the entries with these sequences, the newest first. One call may pass over `skipMax` others between two of them. */
export async function* readEntries(
  get: Get,
  sequences: Iterable<bigint>,
  skipMax = 0,
): AsyncGenerator<Entry, void> {
  const wanted = new Set(sequences);
  const ranges: { after: bigint; readonly through: bigint }[] = [];
  for (const sequence of [...wanted].sort((one, other) => Number(other - one))) {
    const last = ranges.at(-1);
    if (last && last.after - sequence <= skipMax) last.after = sequence - 1n;
    else ranges.push({ after: sequence - 1n, through: sequence });
  }
  for (const range of ranges)
    for await (const item of walk(get, range, "older", "", Number(range.through - range.after)))
      if (typeof item !== "bigint" && wanted.has(item.sequence)) yield copyOf(item);
}
