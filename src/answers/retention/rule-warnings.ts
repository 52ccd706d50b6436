/**
 * Warns of rules of retention that erase less, or more, than they seem to.
 *
 * @module
 */

import { coverageOf } from "./traces/rule-coverage.ts";
import { pointedTrace } from "../../readers/formats/otel/pointers.ts";
import { entryOf } from "../../core/erasure.ts";
import type { Log } from "../../core/log.ts";
import { reservedPrefix } from "../../core/own-contexts.ts";
import type { Clock } from "../../core/ports.ts";
import {
  erases,
  prefixOf,
  retentionOf,
  type RetentionRule,
  type RetentionRules,
  roundMs,
  ruleText,
} from "../../core/retention.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { getDefaults, type LedgerApi } from "../../record/ledger/ledger-api.ts";
import { allJobs, type BackgroundJob, startJob } from "../../system/tasks/background-job.ts";

type SampledLedger = Pick<LedgerApi, "list" | "get">;

const sampledContexts = 16;
const backoff = { firstMs: 1000, maxMs: 60_000 };

export class RuleWarnings {
  readonly #rules: RetentionRules;
  readonly #log: Log;
  /** The rules for contexts that erase, and have had no warning about pointers. */
  readonly #unwarned: Set<RetentionRule>;

  constructor(rules: RetentionRules, log: Log) {
    this.#rules = rules;
    this.#log = log;
    this.#unwarned = new Set(rules.contexts.filter(erases));
  }

  checkPatterns(): void {
    const { contexts, conversations, traces = [] } = this.#rules;
    // Not refused: contexts that clients made before these ids were reserved do expire.
    for (const { pattern } of [...contexts, ...conversations, ...traces].filter(erases))
      if (pattern.startsWith(reservedPrefix))
        this.#log.warn("a retention rule names the ledger's own contexts, which are never erased", {
          pattern,
        });
    for (const rule of this.#unwarned) {
      const [, tracePrefix] = /^(.*?\botel\/)(?!traces\/).*[*/]/s.exec(rule.pattern) ?? [];
      if (tracePrefix !== undefined) this.#checkTraces(rule, tracePrefix);
    }
    for (const rule of conversations) this.#checkOverlap(rule);
    for (const rule of traces) this.#checkOtherAge(rule);
  }

  /** Exporters may choose a prefix without `otel/`, which only the stored pointers show. */
  startCheckingEntries(ledger: SampledLedger, clock: Clock): BackgroundJob {
    const jobs = Array.from(this.#unwarned, (rule) => {
      const run = async (): Promise<number> => {
        const tracePrefix = this.#unwarned.has(rule) ? await this.#pointedPrefix(ledger, rule) : undefined;
        if (tracePrefix !== undefined) this.#checkTraces(rule, tracePrefix);
        return roundMs(rule);
      };
      return startJob({ clock, firstDelayMs: 0, run, retry: { backoff } });
    });
    const ofTraces = (this.#rules.traces ?? []).filter(erases);
    return allJobs([...jobs, ...ofTraces.map((rule) => this.#startCheckingCoverage(rule, ledger, clock))]);
  }

  /** The list shows a joined chat under its stored id, which a rule for traces does not match. */
  #startCheckingCoverage(rule: RetentionRule, ledger: SampledLedger, clock: Clock): BackgroundJob {
    let isDecided = false;
    const run = async (signal: AbortSignal): Promise<number> => {
      if (isDecided) return roundMs(rule);
      const coverage = await coverageOf(rule, ledger, signal);
      isDecided = coverage !== "nothing";
      if (coverage === "other contexts")
        this.#log.warn(
          "a rule of --retain-traces erases nothing, because its pattern has no context of a traced service; name the service, as in otel/SERVICE/*, and not the stored chats",
          { rule: ruleText(rule) },
        );
      return roundMs(rule);
    };
    return startJob({ clock, firstDelayMs: 0, run, retry: { backoff } });
  }

  /** Returns the prefix of the traces that the first contexts of a rule point to. */
  async #pointedPrefix(ledger: SampledLedger, rule: RetentionRule): Promise<string | undefined> {
    const { contexts } = await ledger.list({
      prefix: prefixOf(rule),
      startAfter: "",
      limit: sampledContexts,
    });
    for (const { contextId } of contexts) {
      if (retentionOf(this.#rules.contexts, contextId) !== rule) continue;
      const [stored] = (await ledger.get({ ...getDefaults, contextId, key: "trace", limit: 1 })).entries;
      const entry = stored && entryOf(stored);
      const trace = entry && pointedTrace(contextId, entry);
      if (trace !== undefined) return tracePrefixOf(trace);
    }
    return undefined;
  }

  #checkTraces(rule: RetentionRule, tracePrefix: string): void {
    const ofTraces = retentionOf(this.#rules.contexts, `${tracePrefix}traces/*`);
    if (ofTraces !== undefined && ofTraces.ageMs <= rule.ageMs) return;
    this.#unwarned.delete(rule);
    this.#log.warn(
      "a retention rule erases only the pointers of conversations, and their messages stay in the traces; use --retain-traces instead",
      { rule: ruleText(rule), traces: `${tracePrefix}traces/*` },
    );
  }

  #checkOverlap(rule: RetentionRule): void {
    const other = retentionOf(this.#rules.contexts, rule.pattern);
    if (other === undefined || !erases(other) || (other.isIdle === true && other.ageMs >= rule.ageMs)) return;
    this.#log.warn(
      "a rule of --retain or --retain-idle erases parts of conversations that --retain-conversations would keep; narrow its pattern",
      { rule: ruleText(other), conversations: ruleText(rule) },
    );
  }

  #checkOtherAge(rule: RetentionRule): void {
    const { contexts, conversations } = this.#rules;
    const shorter = retentionOf(contexts, rule.pattern);
    if (shorter !== undefined && shorter.ageMs < rule.ageMs)
      this.#log.warn(
        "a rule of --retain or --retain-idle erases what --retain-traces would keep; narrow its pattern",
        { rule: ruleText(shorter), traces: ruleText(rule) },
      );
    for (const other of [...contexts, ...conversations])
      if (other.pattern === rule.pattern && other.ageMs > rule.ageMs)
        this.#log.warn(
          "a rule with the same pattern keeps traces longer than --retain-traces says; remove it, or give it the prefix of the stored chats",
          { rule: ruleText(other), traces: ruleText(rule) },
        );
  }
}
