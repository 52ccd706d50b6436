import { askAgain } from "../forwarding/outcomes.ts";
import { notReached } from "../peers/relays.ts";
import { hasReason } from "../rules/failures.ts";
import { groupHomeless, groupHomeUnreachable, messageOutcomeUnknown } from "../rules/group-home.ts";
import type { ClusterView } from "../rules/view.ts";
import { asError, LedgerError } from "../../core/errors.ts";
import type { Clock } from "../../core/ports.ts";

/** What it takes to find the homes of groups. */
export interface GroupHomes {
  readonly view: ClusterView;
  /** Returns who keeps a group, as far as this node knows; `asks` makes it ask the others about what it has not heard of. */
  readonly homeOf: (contextId: string, asks?: boolean) => Promise<string | undefined>;
  /** What this node knows of where a context is kept has turned out to be wrong. */
  readonly relocate: (contextId: string) => Promise<void>;
  readonly clock: Clock;
  /** From 0 to below 1. */
  readonly random: () => number;
  readonly timing: GroupTiming;
}

/** What the home of a group is asked once. */
interface GroupQuestion<Answer> {
  readonly contextId: string;
  /** True if it must not be asked twice. */
  readonly writes: boolean;
  /** Asks a node, this one or another, for a bounded time. */
  readonly ask: (home: string) => Promise<Answer>;
  readonly signal: AbortSignal;
}

/** Reasons of errors that are only given when nothing was done. */
const nothingDone = [
  ...["PEER_UNREACHABLE", "PEER_STARTING", "PEER_BUSY"],
  ...["NOT_HOME", "NO_HOME", "NOT_JOINED", "REPLICATION_RESTARTING"],
];
/** Reasons for which the answer, if there was one, is not known. */
const lost = ["PEER_LOST", "PEER_TIMEOUT", "PEER_CANCELLED"];

/** Asks the home of a group: again, for a bounded time, if that can do nothing twice. Rejects with LedgerError. */
export async function askHome<Answer>(
  homes: GroupHomes,
  { contextId, writes, ask, signal }: GroupQuestion<Answer>,
): Promise<Answer> {
  const { view, timing, homeOf, relocate } = homes;
  let home: string | undefined;
  const askOnce = async (): Promise<Answer> => {
    home = undefined;
    home = await homeOf(contextId);
    if (home === undefined) throw groupHomeless(contextId);
    return await ask(home);
  };
  try {
    return await askAgain(homes, askOnce, {
      forMs: timing.retryMs,
      mayRepeat: (error) => !signal.aborted && hasReason(error, ...nothingDone, ...(writes ? [] : lost)),
      prepare: async (error) => {
        if (hasReason(error, "NOT_HOME")) await relocate(contextId);
      },
    });
  } catch (error) {
    // The client is told what happened between two nodes in terms of its own call.
    if (!(error instanceof LedgerError)) throw asError(error);
    const name = home === undefined ? "" : view.nameOf(home);
    if (writes && hasReason(error, ...lost)) throw messageOutcomeUnknown(contextId, name, error);
    if (hasReason(error, ...lost, ...notReached)) throw groupHomeUnreachable(contextId, name, error);
    throw error;
  }
}

/** How long things about groups may take, in milliseconds. */
export const groupTiming = {
  /** For one answer of another node; longer than groups take to settle. */
  callMs: 3000,
  /** A broadcast, or a question who is there, is begun again for so long if nothing was done. */
  retryMs: 5000,
  retryMsMin: 25,
  /** Well below `settleMs`: a node that the next home has refused must announce its members again before that home stops waiting. */
  retryMsMax: 400,
  /** For a join until it is taken by the home. */
  joinMs: 5000,
  /** A member whose group has no home for so long is told. */
  homelessMs: 15_000,
  /** After a change of who is there, nodes have so long to announce their members to new homes. */
  settleMs: 1000,
  /** Changes that follow each other put that off for no longer than this. */
  settleMsMax: 2000,
  /** Every so often it is looked where groups are at home. */
  auditMs: 5000,
  /** For a node to say how many watch there. */
  watchersMs: 1000,
};

export type GroupTiming = Readonly<typeof groupTiming>;
