import type { PassParts } from "../access/pass.ts";
import type { RecordCharges } from "../access/record-charges.ts";
import { parseQuotaRule } from "../core/quota.ts";
import { units } from "../quotas/amount.ts";
import { limitedWrites } from "../quotas/limited-writes.ts";
import { Quotas } from "../quotas/quotas.ts";
import { by, metricLines } from "../rpc/exposition.ts";
import type { Feature } from "./feature.ts";
import type { Foundation } from "./foundation.ts";
import { followRuleFile } from "./rule-file.ts";

export interface TenantLimits extends Feature {
  readonly writesOf: NonNullable<PassParts["writesOf"]>;
  readonly charges: RecordCharges;
}

/** Puts the limits of the settings and of tokens to work. Throws ConfigError if their file cannot be used. */
export function quotasFeature(server: Foundation): TenantLimits {
  const { limit, limitsFile: path } = server.config;
  const quotas = new Quotas({ ...server.ledgerParts, ledger: server.ledger });
  const { accounts } = quotas;
  const fixed = limit.map(parseQuotaRule);
  accounts.setRules(fixed);
  if (path !== undefined)
    followRuleFile(server, { field: "limitsFile", flag: "--limits-file", path }, parseQuotaRule, (rules) =>
      accounts.setRules([...fixed, ...rules]),
    );
  return {
    writesOf: (caller, ledger) => limitedWrites(quotas, caller, ledger),
    charges: quotas,
    metrics: () => metricsOf(quotas),
    // Gives back the amounts that were claimed ahead for tokens.
    close: () => accounts.close(),
  };
}

function metricsOf({ accounts, refusals }: Quotas): string {
  const prefixes = [...accounts.prefixes];
  const counted = prefixes.filter(([, { hasTotal, total }]) => hasTotal && total.isKnown);
  accounts.refresh().catch(reportError);
  return metricLines({
    limit_refusals_total: ["Writes that a limit for tenants has refused.", by("limit", refusals)],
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
