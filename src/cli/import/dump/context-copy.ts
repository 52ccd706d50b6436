import { quote } from "../../../core/errors.ts";
import type { DumpedErasure } from "../../dumped-erasures.ts";
import { CollisionError } from "../check/target-check.ts";

/** What an import knows of one context of a dump. */
export interface ContextCopy {
  /** In the ledger that imports. */
  readonly contextId: string;
  /** In the dump. */
  readonly sourceId: string;
  /** The number of its entries in the dump. */
  entries: number;
  /** The highest sequence in the dump. */
  last: number;
  /** The number of the dump's entries that the ledger has. */
  present: number;
  /** The ledger has the context up to this sequence. */
  storedThrough: number;
  isLangGraphThread: boolean;
  /** Those that the dumps tell of, by the sequences of their records. */
  erasures?: Map<number, DumpedErasure>;
  /** The sequences of the parts into which the import has split large values. */
  ownParts?: Set<number>;
}

export const appendRemedy =
  'to add the contents as new entries, without their sequences, times and causes, use "converge-ledger append CTX --json-lines"';

/** Returns the refusal of dumps, before their first write. */
export function refusal(contextId: string, cause: string, remedy: string): CollisionError {
  return new CollisionError(`nothing was imported, because ${quote(contextId)} ${cause}; ${remedy}`);
}
