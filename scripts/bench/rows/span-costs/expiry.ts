/**
 * Sends spans, and waits until a rule of retention has erased them.
 *
 * @module
 */

import { ok } from "node:assert";
import { post } from "../../../../test/adapters/otel/requests.ts";
import { scrape } from "../../../../test/support/scrape.ts";
import { until } from "../../../../test/support/until.ts";
import type { Ledger } from "../../peers/ledger.ts";
import type { Exported } from "./workload.ts";

export interface Rule {
  readonly flag: string;
  /** The entries that it erases for each trace, beside the spans. */
  readonly listings: number;
}

export const conversationsRule: Rule = { flag: "--retain-conversations", listings: 1 };
export const tracesRule: Rule = { flag: "--retain-traces", listings: 2 };

const retentionMsMax = 1_800_000;
const pollMs = 250;

export async function sendSpans({ url }: Ledger, { requests }: Pick<Exported, "requests">): Promise<void> {
  for (const body of requests) {
    const answer = await post(`${url}/v1/traces`, body, { "content-type": "application/x-protobuf" });
    ok(answer.ok, await answer.text());
  }
}

/** The server must have been started with the rule, and be the only one. */
export async function untilExpired({ url }: Ledger, rule: Rule, load: Exported): Promise<void> {
  const expected = load.spans + rule.listings * load.traces.length;
  const hasErasedAll = async (): Promise<boolean> =>
    (await scrape(url)).value("converge_ledger_erased_entries_total") >= expected;
  await until(`${expected} entries are erased`, hasErasedAll, retentionMsMax, pollMs);
}
