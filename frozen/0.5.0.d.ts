/** The readers of version 0.5.0. */

import type { Disclosed } from "../src/answers/evidence/open.ts";
import type { Reading } from "../src/answers/evidence/reading.ts";

/** Rejects with its own copy of LedgerError. */
export function readDisclosed(
  disclosed: Disclosed,
  options: { readonly withEarlierWordings: boolean; readonly isExtract: boolean },
): Promise<{ readonly reading: Reading } | undefined>;
