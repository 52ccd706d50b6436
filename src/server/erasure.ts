import type { RecordCharges } from "../access/record-charges.ts";
import { ConversationErasures } from "../conversations/erasure/conversation-erasures.ts";
import type { ServerPortParts } from "../conversations/erasure/server-port.ts";
import { reservedPrefix } from "../core/own-contexts.ts";
import { parseIdleRetention, parseRetention } from "../core/retention.ts";
import type { RetentionPeers } from "../erasure/retention.ts";
import { startRelisting, startUpkeep } from "../erasure/upkeep.ts";
import { entryEraser, erasureService } from "../rpc/erasure-service.ts";
import { allJobs } from "../tasks/background-job.ts";
import type { Feature } from "./feature.ts";
import type { Foundation } from "./foundation.ts";
import { savedSchedules } from "./saved-schedules.ts";

export interface ErasureFeature extends Feature {
  readonly conversations: ConversationErasures;
}

const stopTimeoutMs = 10_000;

/** Erasure on request, and in the background for pending records, `--retain` and `--retain-idle`. */
export function erasureFeature(
  server: Foundation,
  charges: RecordCharges,
  readers: Omit<ServerPortParts, "eraseEntries">,
): ErasureFeature {
  const { config, clock, notices, log, extension, postgres, ledger } = server;
  const local = server.local.erasures;
  const erasures = extension?.erasures ?? local;
  const rules = [
    ...config.retain.flatMap((text) => parseRetention(text) ?? []),
    ...config.retainIdle.flatMap((text) => parseIdleRetention(text) ?? []),
  ];
  // Not refused: contexts that clients made before these ids were reserved do expire.
  for (const { pattern, ageMs } of rules)
    if (pattern.startsWith(reservedPrefix) && ageMs !== Infinity)
      log.warn("a retention rule names the ledger's own contexts, which are never erased", { pattern });
  const peers: RetentionPeers = {
    leads: (contextId) => erasures.leads(contextId),
    ledger,
    saved: savedSchedules(ledger, server.ledgerParts.store),
  };
  const eraseEntries = entryEraser(erasures, postgres?.remnants ?? [], charges);
  const conversations = new ConversationErasures({ ...readers, eraseEntries });
  return {
    conversations,
    services: [erasureService(eraseEntries, conversations, local)],
    early: [
      {
        name: "erasure",
        stopTimeoutMs,
        start: async () =>
          allJobs([
            startUpkeep({ local, peers, rules, clock, notices, log }),
            startRelisting({ local, peers, clock }),
          ]),
      },
    ],
    places: () => [
      ...config.retain.map((rule) => ["retain", rule] as const),
      ...config.retainIdle.map((rule) => ["retain-idle", rule] as const),
    ],
  };
}
