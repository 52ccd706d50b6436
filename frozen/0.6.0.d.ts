/** The readers and the page of version 0.6.0. */

import type { Disclosed } from "../src/answers/evidence/open.ts";
import type { ProvenConversation } from "../src/answers/evidence/page.ts";
import type { Reading } from "../src/answers/evidence/reading.ts";
import type { ServiceNames } from "../src/core/attribute-names.ts";

/** Rejects with its own copy of LedgerError. */
export function readDisclosed(
  disclosed: Disclosed,
  options: {
    readonly withEarlierWordings: boolean;
    readonly isExtract: boolean;
    readonly serviceNames: readonly ServiceNames[];
  },
): Promise<{ readonly reading: Reading } | undefined>;
export function pageOf(proven: ProvenConversation, version: number): string;
