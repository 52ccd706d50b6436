import { anonymous, type Caller } from "../../src/record/access/caller.ts";
import type { Log } from "../../src/core/log.ts";
import { parseQuotaRule } from "../../src/core/quota.ts";
import { limitedWrites } from "../../src/record/quotas/limited-writes.ts";
import { Quotas } from "../../src/record/quotas/quotas.ts";
import { createZstd, inflate } from "../../src/system/decoders.ts";
import { reasonOf } from "../access/token-world.ts";
import { hasher, input, type LedgerWorld, ledgerWorld } from "../support/ledger-world.ts";
import { silentLog } from "../support/silent-log.ts";

const zstd = createZstd();

export interface QuotaWorld extends LedgerWorld {
  readonly quotas: Quotas;
  /** These return the reason of a refusal, or "allowed". */
  readonly append: (contextId: string, caller?: Caller, idempotencyKey?: string) => Promise<string>;
  readonly batch: (contextId: string, count: number, caller?: Caller) => Promise<string>;
  readonly load: (contextId: string, chunks: AsyncIterable<Uint8Array>) => Promise<string>;
}

/** Returns the limits of one server. Several servers may share a ledger. */
export function quotaWorld(
  rules: readonly string[],
  world: LedgerWorld = ledgerWorld(),
  log: Log = silentLog,
): QuotaWorld {
  const { ledger, clock } = world;
  const quotas = new Quotas({ ledger, clock, hasher, zstd, inflate, log });
  quotas.accounts.setRules(rules.map(parseQuotaRule));
  const terms = { minCopies: 0 };
  const loadRules = { failIfExists: false, expectedRoot: "", allowUnverified: false };
  const writesOf = (caller: Caller = anonymous) => limitedWrites(quotas, caller, ledger);
  return {
    ...world,
    quotas,
    append: (contextId, caller, idempotencyKey = "") =>
      reasonOf(() => writesOf(caller).append(contextId, input({ idempotencyKey }), terms)),
    batch: (contextId, count, caller) => {
      const inputs = Array.from({ length: count }, () => input());
      return reasonOf(() => writesOf(caller).appendBatch(contextId, inputs, terms));
    },
    load: (contextId, chunks) => reasonOf(() => writesOf().load({ ...loadRules, contextId }, chunks)),
  };
}
