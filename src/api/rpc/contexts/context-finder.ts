import { limits } from "../../../core/limits.ts";
import type { ContextInfo, LedgerApi } from "../../../record/ledger/ledger-api.ts";
import { LedgerError } from "../../../core/errors.ts";

export const followTiming = {
  /** Time between two looks for contexts that only other nodes keep, at least and at most. */
  lookMsMin: 1000,
  lookMsMax: 30_000,
  /** The time between two looks is so many times as long as one takes, and that for each stream that looks. */
  restFactor: 50,
  /** Watches that catch up at the same time; one that takes longer than `slowMs` does not keep others waiting. */
  catchingUpMax: 4,
  slowMs: 200,
  /** Watches that wait for new entries: of copies of this node, and of other nodes'. */
  waitingMax: 1024,
  waitingElsewhereMax: 64,
  /** Waits after failures: the first, and the longest. */
  retryMsMin: 100,
  retryMsMax: 30_000,
  /** Failures in a row that may pass, before the client is told. */
  failuresUntold: 6,
};

export type FollowTiming = Readonly<typeof followTiming>;

/** Is told of contexts. */
export interface FoundContexts {
  /** How far a context is, as one of the nodes says. */
  listed(context: ContextInfo): void;
  /** This node's copy of a context has changed, or has begun. */
  changed(contextId: string): void;
  /** Every context that there was at the beginning has been listed. */
  complete(): void;
  /** They could not be listed at the beginning. */
  failed(error: unknown): void;
}

interface FinderParts {
  readonly ledger: Pick<LedgerApi, "list" | "onChange" | "hasOthers">;
  readonly prefix: string;
  readonly found: FoundContexts;
  readonly timing: FollowTiming;
  /** How many streams of this node look. */
  readonly streams: () => number;
}

/**
 * Finds the contexts below a prefix. This node says at once what changes in its own copies; what other nodes alone keep is
 * looked for in lists, less often the more there is of it. Returns what stops it.
 */
export function findContexts({ ledger, prefix, found, timing, streams }: FinderParts): () => void {
  const { lookMsMin, lookMsMax, restFactor } = timing;
  const unsubscribe = ledger.onChange((contextId) => found.changed(contextId));
  const over = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  run().catch(reportError);
  return () => {
    over.abort();
    unsubscribe();
    clearTimeout(timer);
  };

  /** Lists the contexts now, and, as long as there are other nodes, from time to time. Never rejects. */
  async function run(): Promise<void> {
    for (let isFirst = true; ; isFirst = false) {
      const beganMs = performance.now();
      let tookMs = 0;
      try {
        if (isFirst || ledger.hasOthers)
          await listAll(ledger, prefix, over.signal, (context) => found.listed(context));
        tookMs = performance.now() - beganMs;
        if (over.signal.aborted) return;
        if (isFirst) found.complete();
      } catch (error) {
        if (over.signal.aborted) return;
        // What could not be listed later is listed the next time.
        if (isFirst) return found.failed(error);
      }
      const restMs = Math.min(lookMsMax, Math.max(lookMsMin, restFactor * tookMs * streams()));
      await new Promise<void>((resolve) => (timer = setTimeout(resolve, restMs)));
    }
  }
}

/** Tells of every context below a prefix, until `signal` fires. */
export async function listAll(
  ledger: Pick<LedgerApi, "list">,
  prefix: string,
  signal: AbortSignal,
  tell: (context: ContextInfo) => void,
): Promise<void> {
  for (let startAfter: string | undefined = ""; startAfter !== undefined && !signal.aborted;) {
    // A reader that was away must learn of erasures.
    const page = await ledger.list({ prefix, startAfter, limit: limits.listContextsMax, withErased: true });
    if (signal.aborted) return;
    for (const context of page.contexts) tell(context);
    startAfter = page.more ? page.contexts.at(-1)?.contextId : undefined;
  }
}

/** Returns after which sequence another history begins than the one of the position; undefined if it failed for another reason. */
export function beginsAgainAfter(error: unknown): number | undefined {
  if (!(error instanceof LedgerError)) return undefined;
  const { reason, sequence } = error.facts;
  if (reason === "HISTORY_REPLACED") return sequence ?? 0;
  return reason === "SEQUENCE_ABOVE_HEAD" ? sequence : undefined;
}

/** Tells if a context may be readable soon: its home changes, or the copy that answered lacks the newest entries. */
export function mayPass({ code, facts }: LedgerError): boolean {
  return code === "UNAVAILABLE" || facts.retryAfterMs !== undefined || facts.reason === "SEQUENCE_ABOVE_HEAD";
}
