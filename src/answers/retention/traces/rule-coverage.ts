/**
 * Finds out whether the pattern of a rule of `--retain-traces` has anything that an exporter has sent.
 *
 * @module
 */

import { isOwnContext } from "../../../core/own-contexts.ts";
import { matches, prefixOf, type RetentionRule } from "../../../core/retention.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { getDefaults, type LedgerApi } from "../../../record/ledger/ledger-api.ts";
import { prefixesOfTraces } from "./trace-rules.ts";

export type Coverage = "nothing" | "traces" | "other contexts";

const pageContexts = 500;
const sampledContexts = 16;

/** An exporter's prefix may end anywhere, so only a list of all ids shows that there is no trace. */
export async function coverageOf(
  rule: RetentionRule,
  ledger: Pick<LedgerApi, "list" | "get">,
  signal: AbortSignal,
): Promise<Coverage> {
  async function* idsIn(prefix: string): AsyncGenerator<string, void> {
    for (let startAfter: string | undefined = ""; startAfter !== undefined;) {
      signal.throwIfAborted();
      const page: Awaited<ReturnType<LedgerApi["list"]>> = await ledger.list({
        prefix,
        startAfter,
        limit: pageContexts,
      });
      yield* page.contexts.map(({ contextId }) => contextId);
      startAfter = page.contexts.at(-1)?.contextId;
    }
  }
  const sample: string[] = [];
  for await (const id of idsIn(prefixOf(rule))) {
    if (!isOwnContext(id) && matches(rule, id)) sample.push(id);
    if (sample.length === sampledContexts) break;
  }
  if (sample.length === 0) return "nothing";
  // A service may send only log records.
  for (const contextId of sample) {
    const { entries } = await ledger.get({ ...getDefaults, contextId, key: "log", limit: 1 });
    if (entries.length > 0) return "traces";
  }
  for (const prefix of prefixesOfTraces([rule]))
    for await (const id of idsIn(prefix))
      if (tracePrefixOf(id) !== undefined || /(?:^|\/)otel\//.test(id)) return "traces";
  return "other contexts";
}
