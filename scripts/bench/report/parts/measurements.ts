/**
 * The turns in which the ledger and its peers are compared.
 *
 * @module
 */

import { type AgentLoad, agentLoad } from "../../rows/agents/load.ts";
import type { Bench } from "../../run/bench.ts";
import { loads } from "../data.ts";
import type { Store } from "../stores/store.ts";
import { oneCaller, rateOf } from "./appends.ts";
import { deliveryTurn } from "./delivery.ts";
import type { Entrant, Measurement, TurnResult } from "./rounds.ts";

/** In their order. Full load comes last, because the ledger's search index then falls behind and would catch up during later turns. */
export const comparisons = ["reads", "delivery", "writer", "steady", "indexed", "writers"] as const;

export type Comparison = (typeof comparisons)[number];

type Load = Omit<AgentLoad, "seconds">;

export interface FilledStore extends Entrant {
  readonly store: Store;
  readonly appends: Load;
  readonly reads?: Load | undefined;
  readonly keyReads?: Load | undefined;
  /** True if the contexts are from before the start of the server. */
  readonly isRestarted?: boolean;
  /** After the contexts were created. */
  readonly baseline: { readonly entries: number; readonly diskBytes: number };
}

interface StoreMeasurement extends Measurement<FilledStore> {
  readonly takesPart: (filled: FilledStore) => boolean;
}

/** One caller makes few calls, and a JIT compiles their code only after several thousand. */
const loneWarmUpTurns = 4;

export function measurementOf(bench: Bench, comparison: Comparison): StoreMeasurement {
  const measurements: Record<Comparison, StoreMeasurement> = {
    reads: {
      name: "reads",
      share: 0.2,
      takesPart: ({ reads }) => reads !== undefined,
      turn: (filled, seconds) => readTurn(bench, filled, seconds),
    },
    delivery: {
      name: "live delivery",
      share: 0.15,
      warmUpTurns: loneWarmUpTurns,
      takesPart: ({ store }) => store.follow !== undefined,
      turn: async ({ store }, seconds) => {
        const result = await deliveryTurn(store, seconds);
        await store.catchUp?.();
        return result;
      },
    },
    writer: {
      name: "one writer",
      share: 0.15,
      warmUpTurns: loneWarmUpTurns,
      takesPart: () => true,
      turn: async ({ appends, store, isRestarted }, seconds) => {
        const result = await agentLoad(bench, { ...appends, seconds, concurrency: oneCaller });
        await store.catchUp?.();
        const p50 = result.p50_us / 1000;
        const figures = isRestarted
          ? { restartedP50: p50 }
          : { oneWriterRate: rateOf(result), oneWriterP50: p50 };
        return { appended: result.entries, figures };
      },
    },
    steady: {
      name: "steady load",
      share: 0.4,
      takesPart: () => true,
      turn: async ({ appends, store }, seconds) => {
        const result = await agentLoad(bench, { ...appends, seconds, rate: loads.steadyRate });
        await store.catchUp?.();
        const figures = { steadyP50: result.p50_us / 1000, steadyP99: result.p99_us / 1000 };
        return { appended: result.entries, figures };
      },
    },
    indexed: {
      name: "many writers and the index",
      share: 0.15,
      takesPart: ({ store }) => store.catchUp !== undefined,
      turn: async ({ appends, store }, seconds) => {
        const result = await agentLoad(bench, { ...appends, seconds });
        const endedMs = performance.now();
        await store.catchUp?.();
        const indexedRate = result.entries / (result.seconds + (performance.now() - endedMs) / 1000);
        return { appended: result.entries, figures: { indexedRate } };
      },
    },
    writers: {
      name: "many writers",
      share: 1,
      takesPart: () => true,
      turn: async ({ appends }, seconds) => {
        const result = await agentLoad(bench, { ...appends, seconds });
        const figures = { manyWritersRate: rateOf(result), manyWritersP99: result.p99_us / 1000 };
        return { appended: result.entries, figures };
      },
    },
  };
  return measurements[comparison];
}

async function readTurn(
  bench: Bench,
  { reads, keyReads }: FilledStore,
  seconds: number,
): Promise<TurnResult> {
  if (reads === undefined) throw new Error("This system has no request for the newest entries");
  const measure = async (load: Load, manySeconds: number): Promise<readonly [rate: number, p50: number]> => {
    const many = await agentLoad(bench, { ...load, seconds: manySeconds, warmSeconds: manySeconds / 4 });
    const one = await agentLoad(bench, { ...load, seconds: manySeconds / 3, concurrency: oneCaller });
    return [rateOf(many), one.p50_us / 1000];
  };
  const [readRate, oneReaderP50] = await measure(reads, seconds);
  if (keyReads === undefined) return { appended: 0, figures: { readRate, oneReaderP50 } };
  const [keyReadRate, keyReaderP50] = await measure(keyReads, 0.75 * seconds);
  return { appended: 0, figures: { readRate, oneReaderP50, keyReadRate, keyReaderP50 } };
}
