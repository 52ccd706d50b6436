import { refused } from "../core/reasons.ts";
import { shuttingDown } from "../api/rpc/shutdown.ts";
import type { SupervisionTree } from "../system/supervisor/supervision-tree.ts";
import { within } from "../system/tasks/within.ts";
import type { Feature } from "../api/feature.ts";
import type { Foundation } from "./foundation.ts";
import type { Listeners } from "./listening.ts";
import { repeatedly } from "../system/repeatedly.ts";

/** For {@link Feature.close}, before the grace period. */
const closeMs = 500;
/** The end of the grace period, in which calls that are cut tell their clients so. */
const lastWordsMs = 250;
/** Watches that were on their way begin after the stop has, and are ended within this time. */
const watchSweepMs = 100;
/** After the grace period: for the last answers, and for closing the storage. */
const lastStepsMs = 1500;

export interface RunningServer {
  readonly foundation: Foundation;
  readonly features: readonly Feature[];
  readonly listening: Listeners;
  readonly tree: SupervisionTree;
  /** Aborted when the grace period begins. */
  readonly draining: AbortController;
  /** Aborted when open calls are cut. */
  readonly over: AbortController;
}

/** Closes the features, ends watches, lets calls end within the grace period, and stops all parts. Never rejects. */
export async function stopGracefully(server: RunningServer): Promise<void> {
  const { features, listening, tree, draining, over } = server;
  const { config, log, clock, local, extension } = server.foundation;
  const closed = Promise.all(features.map(async (feature) => await feature.close?.()));
  await within<unknown>(clock, closeMs, closed, () => {});
  draining.abort(shuttingDown());
  const goingAway = refused("SHUTTING_DOWN", "the server is shutting down");
  const cancelSweep = repeatedly(clock, watchSweepMs, () => {
    local.endWatches(goingAway);
    extension?.endWatches(goingAway);
  });
  const cancelCut = clock.after(Math.max(0, config.drainMs - lastWordsMs), () => over.abort(shuttingDown()));
  // The listeners stop together, so that they share the grace period; the tree stops its parts one after another.
  const stopped = Promise.all([
    listening.grpc.running?.stop(config.drainMs),
    listening.http.running?.stop(config.drainMs),
    tree.stop(),
  ]);
  const graceMs = Math.max(config.drainMs, extension?.goodByeMs ?? 0);
  // No acknowledged entry depends on an orderly end.
  if ((await within<unknown>(clock, graceMs + lastStepsMs, stopped, () => "late")) === "late")
    log.warn("the stop was cut short: a part did not end in time", { tree: tree.state() });
  cancelCut();
  cancelSweep();
}
