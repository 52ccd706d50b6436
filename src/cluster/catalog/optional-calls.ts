/**
 * Calls that only save work, so that the caller can do without their answers.
 *
 * @module
 */

import { type AskedCall, askNode } from "../forwarding/call-codecs.ts";
import type { ClusterParts } from "../forwarding/cluster-parts.ts";
import { unlessSkipped } from "../forwarding/missing-nodes.ts";

export interface OptionalCallOptions<Output> {
  readonly timeoutMs: number;
  /** Any other answer counts as a failure. */
  readonly isUseful?: (answer: Output) => boolean;
}

/** After a failure a node is not asked for so long, or for this multiple of the time that the call has cost. */
const rest = { msMin: 5000, factor: 3 } as const;

export class OptionalCalls {
  readonly #parts: ClusterParts;
  /** For each node whose last call has failed, the time from which it is asked again. */
  readonly #retryAtMs = new Map<string, number>();

  constructor(parts: ClusterParts) {
    this.#parts = parts;
  }

  mayAsk(nodeId: string): boolean {
    const { view, clock } = this.#parts;
    if (clock.monotonicMs() >= (this.#retryAtMs.get(nodeId) ?? Infinity)) this.#retryAtMs.delete(nodeId);
    return nodeId !== view.selfId && this.#answers(nodeId) && !this.#retryAtMs.has(nodeId);
  }

  /** Returns undefined if the node may not be asked, falls silent, fails, or does not know the call. */
  async ask<Input, Output extends object>(
    nodeId: string,
    call: AskedCall<Input, Output>,
    input: NoInfer<Input>,
    { timeoutMs, isUseful }: OptionalCallOptions<Output>,
  ): Promise<Output | undefined> {
    const { clock } = this.#parts;
    const beganMs = clock.monotonicMs();
    try {
      if (!this.mayAsk(nodeId)) return undefined;
      const asked = askNode(this.#parts.relays, nodeId, call, input, { timeoutMs });
      const answer = await unlessSkipped(this.#parts, asked, () => !this.#answers(nodeId));
      if (answer !== undefined && isUseful?.(answer) !== false) return answer;
    } catch {
      // The caller's other way meets the cause too, if it matters.
    }
    const nowMs = clock.monotonicMs();
    this.#retryAtMs.set(nodeId, nowMs + Math.max(rest.msMin, rest.factor * (nowMs - beganMs)));
    return undefined;
  }

  #answers(nodeId: string): boolean {
    const { view } = this.#parts;
    return view.isAlive(nodeId) && !view.isSilent(nodeId);
  }
}
