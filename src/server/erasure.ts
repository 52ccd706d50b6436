import type { RecordCharges } from "../access/record-charges.ts";
import { withAttachments } from "../conversations/erasure/attachments/eraser.ts";
import { ConversationErasures } from "../conversations/erasure/conversation-erasures.ts";
import { notingEraser } from "../conversations/erasure/halves/noting-eraser.ts";
import { startMarkExpiry } from "../conversations/erasure/late/mark-expiry.ts";
import type { ServerPortParts } from "../conversations/erasure/server-port.ts";
import { parseIdleRetention, parseRetention, type RetentionRules } from "../core/retention.ts";
import type { RetentionPeers } from "../erasure/retention.ts";
import { ReachWarnings } from "../conversations/retention/reach-warnings.ts";
import { RuleWarnings } from "../conversations/retention/rule-warnings.ts";
import { startRelisting, startUpkeep } from "../erasure/upkeep.ts";
import { withFeedbackErasure } from "../feedback/eraser.ts";
import { entryEraser, erasureService } from "../rpc/erasure-service.ts";
import { allJobs } from "../tasks/background-job.ts";
import { startConversationRetention } from "./conversation-retention.ts";
import type { Feature } from "./feature.ts";
import type { Foundation } from "./foundation.ts";
import { savedSchedules } from "./saved-schedules.ts";

export interface ErasureFeature extends Feature {
  readonly conversations: ConversationErasures;
}

const stopTimeoutMs = 10_000;

/** Erasure on request, and in the background for pending records and for the rules of retention. */
export function erasureFeature(
  server: Foundation,
  charges: RecordCharges,
  readers: Omit<ServerPortParts, "eraseEntries" | "notes">,
): ErasureFeature {
  const { config, clock, notices, log, extension, postgres, ledger } = server;
  const local = server.local.erasures;
  const erasures = extension?.erasures ?? local;
  const rules = [
    ...config.retain.flatMap((text) => parseRetention(text) ?? []),
    ...config.retainIdle.flatMap((text) => parseIdleRetention(text) ?? []),
  ];
  const allRules: RetentionRules = {
    contexts: rules,
    conversations: config.retainConversations.flatMap((text) => parseRetention(text) ?? []),
    traces: config.retainTraces.flatMap((text) => parseRetention(text) ?? []),
  };
  const warnings = new RuleWarnings(allRules, log);
  warnings.checkPatterns();
  const reach = new ReachWarnings(allRules, log);
  const peers: RetentionPeers = {
    leads: (contextId) => erasures.leads(contextId),
    ledger,
    saved: savedSchedules(ledger, server.ledgerParts.store),
  };
  const eraseEntries = withFeedbackErasure(entryEraser(erasures, postgres?.remnants ?? [], charges), ledger);
  const notes = { ...readers, ledger, erasures, clock };
  const conversations = new ConversationErasures({ ...readers, eraseEntries, notes });
  return {
    conversations,
    services: [
      erasureService(withAttachments(notingEraser(eraseEntries, notes, log), readers), conversations, local),
    ],
    early: [
      {
        name: "erasure",
        stopTimeoutMs,
        start: async () =>
          allJobs([
            startUpkeep({ local, peers, rules, clock, notices, log }),
            startRelisting({ local, peers, clock }),
            startMarkExpiry({ ledger, erasures, clock, notices }),
            warnings.startCheckingEntries(ledger, clock),
            ...startConversationRetention(
              server,
              { rules: allRules, reach },
              { ...readers, eraseEntries, notes },
            ),
          ]),
      },
    ],
    checks: () =>
      reach.details.map((detail, at) => ({
        name: `retention-reach-${at + 1}`,
        ok: true,
        degraded: true,
        detail,
      })),
    places: () => [
      ...config.retain.map((rule) => ["retain", rule] as const),
      ...config.retainIdle.map((rule) => ["retain-idle", rule] as const),
      ...config.retainConversations.map((rule) => ["retain-conversations", rule] as const),
      ...config.retainTraces.map((rule) => ["retain-traces", rule] as const),
    ],
  };
}
