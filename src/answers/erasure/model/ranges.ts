import { commandLine } from "../../../core/command-line.ts";

/** Both ends are inclusive. */
export interface Range {
  readonly from: bigint;
  readonly to: bigint;
}

/** Joins each sequence with an adjacent range before it, and keeps the order. */
export function rangesOf(sequences: Iterable<bigint>): Range[] {
  const ranges: { from: bigint; to: bigint }[] = [];
  for (const sequence of sequences) {
    const last = ranges.at(-1);
    if (last?.to === sequence - 1n) last.to = sequence;
    else if (last?.from === sequence + 1n) last.from = sequence;
    else ranges.push({ from: sequence, to: sequence });
  }
  return ranges;
}

export function eraseCommandOf(contextId: string, { from, to }: Range): string {
  const range = ["--from", `${from}`, "--to", `${to}`, ...(contextId.startsWith("-") ? ["--"] : [])];
  return commandLine(["converge-ledger", "erase", ...range, contextId]);
}
