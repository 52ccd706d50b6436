import type { ConversationPage } from "../../src/client/conversations.ts";
import { type Loaded, useLoaded } from "../shell/loading.ts";
import { ledger } from "../shell/server.ts";

interface Reading<Value> {
  readonly value: Value;
  /** The ledger's newest change before the reading began. */
  readonly change: string;
  readonly endedMs: number;
  readonly tookMs: number;
}

const pollMs = 2000;
/** A period moves on, and prices may change, without a change that the caller can see. */
const ageMsMax = 60_000;
/** An open window keeps a busy server working for at most about one part in this many. */
const restFactor = 10;

interface LiveValue {
  readonly gaps: readonly string[];
  readonly behind?: ConversationPage["behind"];
}

/** True if the answer may lack the last few seconds of running chats. */
export function isBehind(value: LiveValue | undefined): boolean {
  return (value?.behind?.changed ?? 0) > 0;
}

/**
 * Loads something, and again when the ledger has changed or the answer had gaps, was behind or was provisional. `isPoll` is true for
 * all loadings but the first.
 */
export function useLive<Value extends LiveValue>(
  load: (signal: AbortSignal, isPoll: boolean) => Promise<Value>,
  inputs: readonly unknown[],
  isProvisional: (value: Value) => boolean = () => false,
): Loaded<Value> {
  const { value: reading, problem } = useLoaded<Reading<Value>>(
    async (signal, before) => {
      const ageMs = performance.now() - (before?.endedMs ?? 0);
      if (before !== undefined && ageMs < restFactor * before.tookMs) return before;
      const change = await newestChange(signal);
      const isFinal =
        before !== undefined &&
        before.value.gaps.length === 0 &&
        !isBehind(before.value) &&
        !isProvisional(before.value);
      if (isFinal && before.change === change && ageMs < ageMsMax) return before;
      const startedMs = performance.now();
      const value = await load(signal, before !== undefined);
      const endedMs = performance.now();
      return { value, change, endedMs, tookMs: Math.min(endedMs - startedMs, ageMsMax / restFactor) };
    },
    inputs,
    pollMs,
  );
  return { value: reading?.value, problem };
}

async function newestChange(signal: AbortSignal): Promise<string> {
  const [newest] = (await ledger.listRecent({ limit: 1, signal })).contexts;
  return newest === undefined ? "" : `${newest.contextId}@${newest.latestSequence}`;
}
