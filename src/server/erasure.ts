import type { RecordCharges } from "../record/access/record-charges.ts";
import { withAttachments } from "../answers/erasure/attachments/eraser.ts";
import { ConversationErasures } from "../answers/erasure/conversation-erasures.ts";
import { evaluationsOf } from "../answers/erasure/copies/outside-evaluations.ts";
import { linkingEraser } from "../answers/erasure/links/linking-eraser.ts";
import { startMarkerExpiry } from "../answers/erasure/late/marker-expiry.ts";
import { ServerErasurePort, type ServerPortParts } from "../answers/erasure/server-port.ts";
import { keepingValuesWhole } from "../answers/erasure/whole-values.ts";
import { patiently } from "../answers/export/patience.ts";
import { parseIdleRetention, parseRetention, type RetentionRules } from "../core/retention.ts";
import { anonymous } from "../record/access/caller.ts";
import { Pass } from "../record/access/pass.ts";
import { ReservedContexts } from "../record/access/reserved-contexts.ts";
import type { LateRecordParts } from "../record/erasure/late-record-parts.ts";
import type { RetentionPeers } from "../record/erasure/retention.ts";
import { RuleWarnings } from "../answers/retention/rule-warnings.ts";
import { startRelisting, startUpkeep } from "../record/erasure/upkeep.ts";
import { withFeedbackErasure } from "../answers/feedback/eraser.ts";
import { entryEraser, erasureService } from "../api/rpc/erasure-service.ts";
import { by, metricLines } from "../system/exposition.ts";
import { allJobs } from "../system/tasks/background-job.ts";
import { retentionGuard, startConversationRetention } from "./conversation-retention.ts";
import { keepErasures } from "./erasure-keeping.ts";
import type { Feature } from "../api/feature.ts";
import type { Foundation } from "./foundation.ts";
import { savedSchedules } from "./saved-schedules.ts";

export interface ErasureFeature extends Feature {
  readonly conversations: ConversationErasures;
  readonly evaluationsOf: NonNullable<LateRecordParts["evaluationsOf"]>;
}

const stopTimeoutMs = 10_000;

/** Erasure on request, and in the background for pending records and for the rules of retention. */
export function erasureFeature(
  server: Foundation,
  charges: RecordCharges,
  readers: Omit<ServerPortParts, "eraseEntries" | "notes">,
): ErasureFeature {
  const { config, clock, notices, log, extension, postgres, ledger, overdue, shareOf } = server;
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
  const peers: RetentionPeers = {
    // On a database the shares decide, and not the upkeep.
    leads: async (contextId) => postgres !== undefined || (await erasures.leads(contextId)),
    ledger,
    saved: savedSchedules(ledger, server.ledgerParts.store),
  };
  const eraseEntries = withFeedbackErasure(entryEraser(erasures, postgres?.remnants ?? [], charges), ledger);
  const notes = { ...readers, ledger, erasures, clock };
  const portParts = { ...readers, eraseEntries, notes };
  const guard = retentionGuard(server, allRules, portParts);
  const conversations = new ConversationErasures(portParts, server.foreground);
  const startKeeping = postgres && keepErasures(server, postgres);
  return {
    conversations,
    async evaluationsOf(traces, signal) {
      const pass = new Pass(anonymous, { ledger, reserved: new ReservedContexts(ledger) }).readingAll();
      return await patiently(signal, () =>
        evaluationsOf(new ServerErasurePort(portParts, pass, signal), traces),
      );
    },
    services: [
      erasureService(
        keepingValuesWhole(
          withAttachments(linkingEraser(eraseEntries, notes, log), { ...readers, notes }),
          ledger,
        ),
        conversations,
        local,
      ),
    ],
    early: [
      {
        name: "erasure",
        stopTimeoutMs,
        start: async () =>
          allJobs([
            startUpkeep({ local, peers: { ...peers, guard }, rules, clock, notices, overdue, log, shareOf }),
            ...(startKeeping === undefined ? [] : [startKeeping()]),
            startRelisting({ local, peers, clock }),
            startMarkerExpiry({ ledger, erasures, clock, notices }),
            warnings.startCheckingEntries(ledger, clock),
            ...startConversationRetention(server, allRules, portParts),
          ]),
      },
    ],
    metrics: () => retentionLines(overdue.seconds()),
    checks: () =>
      warnings.conflicts.map((detail, at) => ({
        name: `retention-conflict-${at + 1}`,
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

export function retentionLines(overdue: Iterable<readonly [task: string, seconds: number]>): string {
  return metricLines({
    retention_overdue_seconds: [
      "How far a task of retention or erasure is behind its schedule, because its rounds fail, hang or are slow.",
      by("task", overdue),
    ],
  });
}
