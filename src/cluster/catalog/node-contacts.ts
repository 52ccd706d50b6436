/**
 * Asks the nodes for their changes, and knows which of them do not answer.
 *
 * @module
 */

import type { LedgerError } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { askNode } from "../forwarding/call-codecs.ts";
import type { ClusterParts } from "../forwarding/cluster-parts.ts";
import { skippableNode, unlessSkipped } from "../forwarding/missing-nodes.ts";
import { type ClusterView, othersAlive } from "../rules/view.ts";
import { forwardedNodeChanges, type NodeChanges, type NodePlace } from "./node-changes.ts";

/** A call that fails sooner delays no question, and is repeated by the next. */
const hangMsMin = 500;
/** A node that hangs is not asked for so long, so that few questions wait for it. */
const restMs = 5000;

export class NodeContacts {
  readonly #parts: ClusterParts;
  readonly #ownChanges: (place: NodePlace) => Promise<NodeChanges>;
  /** For each node whose last call has failed, the time from which it is asked again. */
  readonly #retryAtMs = new Map<string, number>();

  constructor(parts: ClusterParts, ownChanges: (place: NodePlace) => Promise<NodeChanges>) {
    this.#parts = parts;
    this.#ownChanges = ownChanges;
  }

  /** The nodes that have not answered although they count as alive, and that reads would wait for. */
  get unresponsive(): string[] {
    return [...othersAlive(this.#parts.view, this.#retryAtMs.keys())].filter(
      (nodeId) => nodeId !== skippableNode(this.#parts),
    );
  }

  /** Returns undefined if another node does not answer. Rejects with StoreError or LedgerError if this one fails. */
  async changesOf(nodeId: string, place: NodePlace): Promise<NodeChanges | undefined> {
    const { view, relays, clock, timing } = this.#parts;
    if (nodeId === view.selfId) return await this.#ownChanges(place);
    if (!view.isAlive(nodeId) || nodeId === skippableNode(this.#parts)) {
      this.#retryAtMs.delete(nodeId);
      return undefined;
    }
    const beganMs = clock.monotonicMs();
    if (beganMs < (this.#retryAtMs.get(nodeId) ?? beganMs)) return undefined;
    try {
      const asked = askNode(relays, nodeId, forwardedNodeChanges, place, {
        timeoutMs: timing.listMs,
      });
      const changes = await unlessSkipped(this.#parts, asked, () => nodeId === skippableNode(this.#parts));
      this.#retryAtMs.delete(nodeId);
      return changes;
    } catch {
      const nowMs = clock.monotonicMs();
      this.#retryAtMs.set(nodeId, nowMs - beganMs < hangMsMin ? nowMs : nowMs + restMs);
      return undefined;
    }
  }
}

export function nodesMissing(view: ClusterView, nodeIds: readonly string[]): LedgerError {
  const names = nodeIds.map((nodeId) => view.nameOf(nodeId)).join(", ");
  return refused(
    "SCAN_INCOMPLETE",
    `node ${names} is unavailable, and may have entries that the others lack`,
  );
}
