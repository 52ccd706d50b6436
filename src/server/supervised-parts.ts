import { refused } from "../core/reasons.ts";
import type { ChildSpec, Group, RestartPolicy, RunningChild } from "../system/supervisor/spec.ts";
import type { Feature, SupervisedPart } from "../api/feature.ts";
import type { Foundation } from "./foundation.ts";
import type { Listeners } from "./listening.ts";
import { startLogKeeper } from "./log-keeper.ts";

const restartPolicy: RestartPolicy = {
  maxRestarts: 10,
  withinMs: 60_000,
  backoff: { firstMs: 50, maxMs: 5000 },
};
const startTimeoutMs = 120_000;
const storageStopMs = 60_000;
const keeperStopMs = 10_000;

/** Returns the parts of a server, in the order in which they start; they stop in the opposite one. */
export function supervisedParts(
  server: Foundation,
  features: readonly Feature[],
  listening: Listeners,
): Group {
  const { config, openStore, storage: replaceable, local: ledger, signer, draining } = server;
  const storage = child("storage", storageStopMs, async () => {
    const opened = await openStore();
    const failed = async (error: unknown): Promise<never> => {
      replaceable.detach();
      await opened.abort();
      throw error;
    };
    await signer.begin(opened).catch(failed);
    replaceable.attach(opened);
    for (const feature of features) await feature.opened?.().catch(failed);
    server.readerThread.attach(opened);
    let hasCrashed = false;
    const crashed = opened.crashed.finally(() => (hasCrashed = true));
    return {
      crashed,
      async stop() {
        const inOrder = draining.aborted && !hasCrashed;
        if (inOrder) await ledger.drained();
        replaceable.detach();
        await server.readerThread.detach();
        await (inOrder ? opened.close() : opened.abort());
      },
    };
  });
  const watch = child("watch", 1000, async () => ({
    crashed: ledger.watchesFailed,
    stop: async () => ledger.endWatches(refused("WATCH_RESTARTED", "the server has restarted its watches")),
  }));
  const keeper = child("log", keeperStopMs, async () => startLogKeeper(server));
  const scrub = child("scrub", keeperStopMs, async () => ({ stop: ledger.startScrub() }));
  const listener = (name: keyof Listeners): ChildSpec =>
    child(name, config.drainMs + 2000, async () => {
      const running = await listening[name].start();
      // What is left of a listener that failed is cut at once, so that it is back at once.
      return { crashed: running.crashed, stop: () => running.stop(draining.aborted ? config.drainMs : 0) };
    });
  const servers: ChildSpec = {
    name: "servers",
    children: [listener("grpc"), listener("http")],
    ...restartPolicy,
  };
  const toChild = ({ name, stopTimeoutMs, start }: SupervisedPart): ChildSpec =>
    child(name, stopTimeoutMs, start);
  const early = features.flatMap((feature) => feature.early ?? []).map(toChild);
  const late = features.flatMap((feature) => feature.late ?? []).map(toChild);
  return { name: "ledger", children: [storage, watch, keeper, scrub, ...early, servers, ...late] };
}

function child(name: string, stopTimeoutMs: number, start: () => Promise<RunningChild>): ChildSpec {
  return { name, startTimeoutMs, stopTimeoutMs, start, ...restartPolicy };
}
