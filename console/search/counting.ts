/**
 * Counts part by part. The server reads every selected entry for a count, so the page asks for a few parts and then waits for the user.
 *
 * @module
 */

import { useEffect, useMemo, useState } from "preact/hooks";
import { addDecimals, type Decimal, parseDecimal, zero } from "../../src/core/decimal.ts";
import { explain, textOf } from "../shell/server.ts";

export interface Counted {
  /** The count or the sum of each group; null is the group of entries without the field. Several values are a JSON list. */
  readonly groups: ReadonlyMap<string | null, Decimal>;
  readonly total: Decimal;
  /** Values of the summed field that are no numbers. */
  readonly skipped: Decimal;
  readonly gaps: readonly string[];
  readonly notices: readonly string[];
  /** The path of the next part; undefined after the last. */
  readonly next: string | undefined;
}

export interface Counting extends Counted {
  readonly isRunning: boolean;
  readonly problem: string | undefined;
  readonly resume: () => void;
  readonly stop: () => void;
}

interface Totals {
  readonly count: Decimal;
  readonly sums: Readonly<Record<string, Decimal>>;
}

/** An answer of `GET /v1/count` with `group_by` and at most one `sum`. */
interface Part extends Totals {
  readonly groups: readonly (Totals & { readonly group: Readonly<Record<string, string | null>> })[];
  readonly skipped: Readonly<Record<string, Decimal>>;
  readonly gaps: readonly string[];
  readonly notices?: readonly string[];
  readonly next?: string;
}

/** A part has up to 250,000 entries. */
const partsAtOnce = 2;

/** Counts while the component is on the page. `path` must not change: give the component a key. */
export function useCounting(path: string): Counting {
  const [counted, setCounted] = useState<Counted>({
    groups: new Map(),
    total: zero,
    skipped: zero,
    gaps: [],
    notices: [],
    next: path,
  });
  const [{ isRunning, problem }, setRun] = useState<{ isRunning: boolean; problem?: string }>({
    isRunning: true,
  });
  const stop = useMemo(() => new AbortController(), [isRunning]);
  useEffect(() => {
    const run = async (): Promise<void> => {
      for (let [sum, parts] = [counted, 0]; sum.next !== undefined && parts < partsAtOnce; parts += 1) {
        sum = added(sum, JSON.parse(await textOf(sum.next, { signal: stop.signal }), asDecimal) as Part);
        setCounted(sum);
      }
    };
    if (isRunning)
      run().then(
        () => stop.signal.aborted || setRun({ isRunning: false }),
        (error: unknown) => stop.signal.aborted || setRun({ isRunning: false, problem: explain(error) }),
      );
    return () => stop.abort();
  }, [stop]);
  return {
    ...counted,
    isRunning,
    problem,
    resume: () => setRun({ isRunning: true }),
    stop: () => setRun({ isRunning: false }),
  };
}

/** Reads each number from its text. */
function asDecimal(_: string, value: unknown, context?: { readonly source?: string }): unknown {
  return typeof value === "number" ? parseDecimal(context?.source ?? `${value}`, Infinity) : value;
}

function added(counted: Counted, part: Part): Counted {
  const amount = ({ count, sums }: Totals): Decimal => Object.values(sums)[0] ?? count;
  const groups = new Map(counted.groups);
  for (const totals of part.groups) {
    const values = Object.values(totals.group);
    const name = values.length > 1 ? JSON.stringify(values) : (values[0] ?? null);
    groups.set(name, addDecimals(groups.get(name) ?? zero, amount(totals)));
  }
  return {
    groups,
    total: addDecimals(counted.total, amount(part)),
    skipped: addDecimals(counted.skipped, Object.values(part.skipped)[0] ?? zero),
    gaps: [...new Set([...counted.gaps, ...part.gaps])],
    notices: [...new Set([...counted.notices, ...(part.notices ?? [])])],
    next: part.next,
  };
}
