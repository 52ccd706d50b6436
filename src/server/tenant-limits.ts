import type { PassParts } from "../access/pass.ts";
import type { ServerConfig } from "../config.ts";
import type { Log } from "../core/log.ts";
import { parseQuotaRule } from "../core/quota.ts";
import { units } from "../quotas/amount.ts";
import { limitedWrites } from "../quotas/limited-writes.ts";
import { Quotas, type QuotasParts } from "../quotas/quotas.ts";
import { by, metricLines } from "../rpc/exposition.ts";
import type { Renewals } from "../system/renewals.ts";
import { followRuleFile } from "./rule-file.ts";

export interface TenantLimits {
  readonly writesOf: PassParts["writesOf"];
  metrics(): string;
  /** Gives back what was claimed ahead for tokens, if that is quick. Never rejects. */
  close(): Promise<void>;
}

const closeMs = 500;

/** Puts the limits of the settings and of tokens to work. Throws ConfigError if their file cannot be used. */
export function tenantLimits(
  parts: QuotasParts & { readonly config: ServerConfig; readonly log: Log; readonly renewals: Renewals },
): TenantLimits {
  const { limit, limitsFile: path } = parts.config;
  const quotas = new Quotas(parts);
  const { accounts } = quotas;
  const fixed = limit.map(parseQuotaRule);
  accounts.setRules(fixed);
  if (path !== undefined)
    followRuleFile(parts, { field: "limitsFile", flag: "--limits-file", path }, parseQuotaRule, (rules) =>
      accounts.setRules([...fixed, ...rules]),
    );
  return {
    writesOf: (caller, ledger) => limitedWrites(quotas, caller, ledger),
    metrics: () => metricsOf(quotas),
    close: () => Promise.race([accounts.close(), Bun.sleep(closeMs)]),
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
      "What prefixes with a total hold.",
      counted.flatMap(([target, { total }]) =>
        units.map((limit) => ({ labels: { target, limit }, value: total.used[limit] })),
      ),
    ],
  });
}
