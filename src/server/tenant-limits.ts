import type { PassParts } from "../record/access/pass.ts";
import type { RecordCharges } from "../record/access/record-charges.ts";
import type { Log } from "../core/log.ts";
import { parseQuotaRule, type QuotaRule, quotasByTarget } from "../core/quota.ts";
import { units } from "../record/quotas/amount.ts";
import { limitedWrites } from "../record/quotas/limited-writes.ts";
import { Quotas } from "../record/quotas/quotas.ts";
import { by, metricLines } from "../system/exposition.ts";
import type { Feature } from "../api/feature.ts";
import type { Foundation } from "./foundation.ts";
import { followRuleFile } from "./rule-file.ts";

export interface TenantLimits extends Feature {
  readonly writesOf: NonNullable<PassParts["writesOf"]>;
  readonly charges: RecordCharges;
}

/** Puts the limits of the settings and of tokens to work. Throws ConfigError if their file cannot be used. */
export function quotasFeature(server: Foundation): TenantLimits {
  const { limit, limitsFile: path } = server.config;
  const quotas = new Quotas({ ...server.ledgerParts, ledger: server.ledger, log: server.log });
  const { accounts } = quotas;
  const fixed = limit.map(parseQuotaRule);
  const useRules = (ofFile: readonly QuotaRule[]): void => {
    const rules = [...fixed, ...ofFile];
    accounts.setRules(rules);
    adviseOverhead(server.log, rules);
  };
  if (path === undefined) useRules([]);
  else followRuleFile(server, { field: "limitsFile", flag: "--limits-file", path }, parseQuotaRule, useRules);
  return {
    writesOf: (caller, ledger) => limitedWrites(quotas, caller, ledger),
    charges: quotas,
    metrics: () => quotaLines(quotas),
    // Gives back the amounts that were claimed ahead for tokens.
    close: () => accounts.close(),
  };
}

function adviseOverhead(log: Log, rules: readonly QuotaRule[]): void {
  const targets = [...quotasByTarget(rules)]
    .filter(([, { bytes = 0, overhead }]) => bytes > 0 && overhead === undefined)
    .map(([target]) => target);
  if (targets.length === 0) return;
  log.warn("a limit of bytes alone does not bound the disk that a tenant uses", {
    rules: targets.length,
    targets: targets.slice(0, 10).join(" "),
    remedy: "add overhead=SIZE, which limits rows, context ids and issued tokens; erasure frees none of it",
  });
}

export function quotaLines({ accounts, refusals, warnings }: Quotas): string {
  const prefixes = [...accounts.prefixes];
  const counted = prefixes.filter(([, { hasTotal, total }]) => hasTotal && total.isKnown);
  for (const [, account] of counted) warnings.checkUsage(account);
  accounts.refresh().catch(reportError);
  return metricLines({
    limit_refusals_total: ["Writes that a limit for tenants has refused.", by("limit", refusals)],
    limit_warnings: [
      "Prefixes and tokens whose limit was near or reached in the last 10 minutes.",
      warnings.counts().map(({ count, ...labels }) => ({ labels, value: count })),
    ],
    limit_allowed: [
      "The limits of prefixes.",
      prefixes.flatMap(([target, { quota }]) =>
        Object.entries(quota).map(([limit, value]) => ({ labels: { target, limit }, value })),
      ),
    ],
    limit_used: [
      "Usage of prefixes that have a total limit.",
      counted.flatMap(([target, { total }]) =>
        units.map((limit) => ({ labels: { target, limit }, value: total.used[limit] })),
      ),
    ],
  });
}
