/**
 * The ledger and its peers under the same loads: reads, live delivery, appends, and then disk and memory.
 *
 * @module
 */

import { proportionalBytes } from "../../measure/proportional-bytes.ts";
import { type AgentLoad, agentLoad } from "../../rows/agents/load.ts";
import type { Bench } from "../../run/bench.ts";
import { Suspension } from "../../run/suspension.ts";
import { loads, type System, systemNames } from "../data.ts";
import type { Recorder } from "../recorder.ts";
import type { Store } from "../stores/store.ts";
import { fastestLoad, fillTarget, oneCaller, rateOf } from "./appends.ts";
import { deliveryTurn } from "./delivery.ts";
import { type Entrant, measureInRounds, type Measurement } from "./rounds.ts";

export type StoreStarter = readonly [system: System, start: () => Promise<Store>];

interface FilledStore extends Entrant {
  readonly store: Store;
  readonly appends: Omit<AgentLoad, "seconds">;
  readonly reads: Omit<AgentLoad, "seconds"> | undefined;
  /** After the contexts were created. */
  readonly baseline: { readonly entries: number; readonly diskBytes: number };
}

/** No message of the load is shorter. */
const messageBytesMin = 300;

export async function compareStores(
  bench: Bench,
  recorder: Recorder,
  starters: readonly StoreStarter[],
): Promise<void> {
  await using running = new AsyncDisposableStack();
  const stores: FilledStore[] = [];
  for (const [system, start] of starters)
    await recorder.attempt(systemNames[system], async () => {
      const beganMs = performance.now();
      const store = running.use(await start());
      const suspension = running.use(new Suspension(store.pid));
      const filled = await suspension.whileRunning(() => fill(bench, recorder, store));
      stores.push({ ...filled, system, store, whileRunning: (work) => suspension.whileRunning(work) });
      recorder.report.settings[system] = store.settings;
      bench.log(`${system}: filled in ${((performance.now() - beganMs) / 1000).toFixed(0)} s`);
    });

  const readable = stores.filter(({ reads }) => reads !== undefined);
  await measureInRounds(bench, recorder, readable, readMeasurement(bench));
  const followable = stores.filter(({ store }) => store.follow !== undefined);
  await measureInRounds(bench, recorder, followable, {
    name: "live delivery",
    share: 0.15,
    turn: async ({ store }, seconds) => {
      const result = await deliveryTurn(store, seconds);
      await store.catchUp?.();
      return result;
    },
  });
  for (const measurement of appendMeasurements(bench))
    await measureInRounds(bench, recorder, stores, measurement);
  for (const filled of stores)
    await recorder.attempt(`${systemNames[filled.system]}, disk and memory`, () =>
      filled.whileRunning(() => recordFootprint(recorder, filled)),
    );
}

async function fill(
  bench: Bench,
  recorder: Recorder,
  store: Store,
): Promise<Pick<FilledStore, "appends" | "reads" | "baseline">> {
  const { contexts, readContexts } = recorder.report.sizes;
  const load = await fillTarget(bench, store, contexts);
  // The log of logs of the new contexts is no cost of later entries.
  await store.settle?.();
  const baseline = { entries: await store.storedEntries(), diskBytes: await store.diskBytes() };
  let reads: FilledStore["reads"];
  if (store.newestReads !== undefined) {
    await agentLoad(bench, {
      ...load,
      contexts: readContexts,
      seconds: "each-context",
      callsEach: loads.newestEntries,
    });
    const answerBytesMin = loads.newestEntries * messageBytesMin;
    const readLoad = {
      ...load,
      contexts: readContexts,
      templates: await store.newestReads(),
      answerBytesMin,
    };
    await store.settle?.();
    reads = await fastestLoad(bench, store, readLoad);
  }
  return { appends: await fastestLoad(bench, store, load), reads, baseline };
}

function readMeasurement(bench: Bench): Measurement<FilledStore> {
  return {
    name: "reads",
    share: 0.25,
    turn: async ({ reads }, seconds) => {
      if (reads === undefined) throw new Error("This system has no request for the newest entries");
      const many = await agentLoad(bench, { ...reads, seconds });
      const one = await agentLoad(bench, { ...reads, seconds: seconds / 2, concurrency: oneCaller });
      return { appended: 0, figures: { readRate: rateOf(many), oneReaderP50: one.p50_us / 1000 } };
    },
  };
}

/** Full load comes last, because the ledger's search index then falls behind and would catch up during later turns. */
function appendMeasurements(bench: Bench): readonly Measurement<FilledStore>[] {
  return [
    {
      name: "one writer",
      share: 0.2,
      turn: async ({ appends, store }, seconds) => {
        const result = await agentLoad(bench, { ...appends, seconds, concurrency: oneCaller });
        await store.catchUp?.();
        const figures = { oneWriterRate: rateOf(result), oneWriterP50: result.p50_us / 1000 };
        return { appended: result.entries, figures };
      },
    },
    {
      name: "steady load",
      share: 0.5,
      turn: async ({ appends, store }, seconds) => {
        const result = await agentLoad(bench, { ...appends, seconds, rate: loads.steadyRate });
        await store.catchUp?.();
        const figures = { steadyP50: result.p50_us / 1000, steadyP99: result.p99_us / 1000 };
        return { appended: result.entries, figures };
      },
    },
    {
      name: "many writers",
      share: 1,
      turn: async ({ appends }, seconds) => {
        const result = await agentLoad(bench, { ...appends, seconds });
        const figures = { manyWritersRate: rateOf(result), manyWritersP99: result.p99_us / 1000 };
        return { appended: result.entries, figures };
      },
    },
  ];
}

async function recordFootprint(recorder: Recorder, { system, store, baseline }: FilledStore): Promise<void> {
  const memory = (await proportionalBytes(store.pid)) / 1e6;
  const storedEntries = await store.storedEntries();
  const entryBytes = ((await store.diskBytes()) - baseline.diskBytes) / (storedEntries - baseline.entries);
  recorder.add(system, { memory, storedEntries, entryBytes });
}
