import { MarkerFollower } from "../answers/erasure/late/marker-follower.ts";
import { ErasureKeeper } from "../record/erasure/erasure-keeper.ts";
import { startUpkeepJob } from "../record/erasure/upkeep.ts";
import type { Postgres } from "../record/store/postgres/postgres-store.ts";
import type { BackgroundJob } from "../system/tasks/background-job.ts";
import type { Foundation } from "./foundation.ts";

/** The job only compares two numbers. */
const restMs = 100;

/** Remembers the erasures of all servers of a database. Returns the start of the job that repeats those which a failover has lost. */
export function keepErasures(server: Foundation, postgres: Postgres): () => BackgroundJob {
  const { local, ledger, clock, notices } = server;
  const { erasures } = local;
  const rollbacks = (): number => local.rollbacks();
  const keeper = new ErasureKeeper({ ...server.ledgerParts, erasures, log: server.log, rollbacks });
  local.guardContexts((contextId) => keeper.checkContext(contextId));
  const marks = MarkerFollower.of({ ledger, erasures, attributeNames: server.attributeNames });
  // An erasure of this server is answered only when the keeper has it.
  erasures.addDerived({ forget: (erased) => keeper.learn(erased().map(({ contextId }) => contextId)) });
  postgres.onErased((contextId) => {
    // The server that erases knows it in any case.
    if (contextId !== undefined) Promise.all([keeper.learn([contextId]), marks.refresh()]).catch(() => {});
  });
  let repeatedAt = 0;
  return () =>
    startUpkeepJob(
      { clock, notices },
      "lost-erasures",
      "the erasures that a failover has lost are not repeated",
      async (signal) => {
        const count = rollbacks();
        if (count !== repeatedAt) {
          await keeper.repeatLost(signal);
          await marks.restoreLost();
          repeatedAt = count;
        }
        return restMs;
      },
    );
}
