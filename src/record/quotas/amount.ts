import type { Quota } from "../../core/quota.ts";

export const units = ["entries", "bytes", "contexts", "overhead"] as const;
export type Unit = (typeof units)[number];

/** What writes add. Bytes are those that count in the size of a context; overhead is all other bytes on disk. */
export type Amount = { readonly [Name in Unit]: number };

export const nothing: Amount = { entries: 0, bytes: 0, contexts: 0, overhead: 0 };

export function amountOf(value: (unit: Unit) => number): Amount {
  return {
    entries: value("entries"),
    bytes: value("bytes"),
    contexts: value("contexts"),
    overhead: value("overhead"),
  };
}

export function plus(a: Amount, b: Amount): Amount {
  return {
    entries: a.entries + b.entries,
    bytes: a.bytes + b.bytes,
    contexts: a.contexts + b.contexts,
    overhead: a.overhead + b.overhead,
  };
}

export function minus(a: Amount, b: Amount): Amount {
  return {
    entries: a.entries - b.entries,
    bytes: a.bytes - b.bytes,
    contexts: a.contexts - b.contexts,
    overhead: a.overhead - b.overhead,
  };
}

export function isNothing({ entries, bytes, contexts, overhead }: Amount): boolean {
  return entries === 0 && bytes === 0 && contexts === 0 && overhead === 0;
}

/** Returns the unit in which `more` would take `used` beyond a total; undefined if it fits. */
export function exceeded(quota: Quota, used: Amount, more: Amount): Unit | undefined {
  return units.find((unit) => more[unit] > 0 && used[unit] + more[unit] > (quota[unit] ?? Infinity));
}
