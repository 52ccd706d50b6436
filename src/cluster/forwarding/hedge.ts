import { within } from "../../system/tasks/within.ts";
import { lost } from "../peers/peers.ts";
import type { ClusterParts } from "./cluster-parts.ts";
import { afterAttempts, callFailure } from "./outcomes.ts";

/** A call that waits looks so often whether its node has fallen silent. */
export const lookEveryMs = 250;

export interface HedgedCall<Output> {
  readonly nodeId: string;
  readonly writes: boolean;
  /** Asks that node. */
  readonly ask: () => Promise<Output>;
  /** Returns a way to answer without it, if there is one. It must do no harm if both are carried out. */
  readonly findOtherWay: () => Promise<(() => Promise<Output>) | undefined>;
}

/** Asks a node, and takes another way as soon as that node is silent and there is one. */
export async function hedged<Output>(
  { view, clock }: Pick<ClusterParts, "view" | "clock">,
  { nodeId, writes, ask, findOtherWay }: HedgedCall<Output>,
): Promise<Output> {
  let asked: Promise<{ readonly output: Output }> | undefined;
  for (;;) {
    const otherWay = view.isSilent(nodeId) ? await findOtherWay().catch(() => undefined) : undefined;
    if (otherWay !== undefined)
      return await otherWay().catch((error: unknown) => {
        if (asked === undefined) throw error;
        // The silent node may still carry the call out.
        const first = callFailure(lost(nodeId, "it is silent"), { node: view.nameOf(nodeId), writes });
        throw afterAttempts(first, error);
      });
    asked ??= ask().then((output) => ({ output }));
    const answer = await within(clock, lookEveryMs, asked, () => undefined);
    if (answer !== undefined) return answer.output;
  }
}
