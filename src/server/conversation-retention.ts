/**
 * The job of `--retain-conversations`. The readers of conversations are loaded with its first round.
 *
 * @module
 */

import { availableParallelism } from "node:os";
import { anonymous } from "../access/caller.ts";
import { Pass } from "../access/pass.ts";
import { ReservedContexts } from "../access/reserved-contexts.ts";
import type { ServerPortParts } from "../conversations/erasure/server-port.ts";
import { ClockJumps } from "../conversations/retention/clock-jumps.ts";
import type { ConversationRetention } from "../conversations/retention/conversation-retention.ts";
import { type RetentionRules, roundMs } from "../core/retention.ts";
import { Pace } from "../derived/pace.ts";
import { reportingDelays } from "../erasure/delayed-contexts.ts";
import { retentionAuthor } from "../core/erasure.ts";
import { restMsMin, startUpkeepJob } from "../erasure/upkeep.ts";
import type { BackgroundJob } from "../tasks/background-job.ts";
import { delayUnlessAborted } from "../tasks/delay.ts";
import { orAborted } from "../tasks/or-aborted.ts";
import { cpuMs } from "./derived-indexes.ts";
import type { Foundation } from "./foundation.ts";

const jobName = "retention-conversations";

/** Returns no job unless a rule erases. All rules share one, because the halves of a chat may have different rules. */
export function startConversationRetention(
  server: Foundation,
  rules: RetentionRules,
  readers: ServerPortParts,
): BackgroundJob[] {
  const { clock, notices, log, local } = server;
  if (rules.conversations.every(({ ageMs }) => ageMs === Infinity)) return [];
  const intervalMs = Math.min(...rules.conversations.map(roundMs));
  const runRound = reportingDelays(`${jobName}-delayed`, notices, log);
  const jumps = new ClockJumps(clock);
  let retention: Promise<ConversationRetention> | undefined;
  const run = async (signal: AbortSignal): Promise<number> => {
    const nowNs = jumps.trustedNowNs();
    if (!(await local.erasures.leads())) return restMsMin;
    const beganMs = clock.monotonicMs();
    const loaded = await (retention ??= loadRetention(server, rules, readers));
    const giveWay = givingWay(server, signal);
    await runRound((onDelayed) => orAborted(loaded.round({ nowNs, signal, onDelayed, giveWay }), signal));
    return Math.max(restMsMin, intervalMs - (clock.monotonicMs() - beganMs));
  };
  return [startUpkeepJob(server, jobName, "old conversations are not erased", run)];
}

async function loadRetention(
  { ledger, local, extension, storage, clock, log }: Foundation,
  rules: RetentionRules,
  readers: ServerPortParts,
): Promise<ConversationRetention> {
  const { ConversationRetention } = await import("../conversations/retention/conversation-retention.ts");
  const erasures = extension?.erasures ?? local.erasures;
  const caller = { ...anonymous, id: retentionAuthor, name: retentionAuthor };
  return new ConversationRetention({
    rules,
    readers,
    erasures,
    clock,
    log,
    pass: new Pass(caller, { ledger, reserved: new ReservedContexts(ledger) }),
    // A node that is asked to lead a context without a copy would begin one.
    leads: async (id) => (await storage.store.head(id)) !== undefined && (await erasures.leads(id)),
    // The eraser's own job reports a failure.
    finishPending: (signal) => local.erasures.finishPending(signal).catch(() => {}),
    areListsTrusted: local.erasures.areListsTrusted,
  });
}

/** Returns a function that rests after a step of work, for as long as the load of appends asks. */
function givingWay({ clock, storage }: Foundation, signal: AbortSignal): () => Promise<void> {
  const pace = new Pace({ clock, cpuMs, cores: availableParallelism() });
  let beganMs = clock.monotonicMs();
  return async () => {
    pace.worked(beganMs, 0, 0);
    await clock.yield();
    for (;;) {
      signal.throwIfAborted();
      pace.observe((await storage.store.order()).end);
      if (pace.restMs === 0) break;
      await delayUnlessAborted(clock, Math.min(restMsMin, pace.restMs), signal);
    }
    beganMs = clock.monotonicMs();
  };
}
