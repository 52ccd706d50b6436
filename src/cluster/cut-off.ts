/**
 * Notices that this node is cut off from nodes that can take entries without it. Its watches would then wait in silence.
 *
 * @module
 */

import type { LedgerError } from "../core/errors.ts";
import { refused } from "../core/reasons.ts";
import { copiesRequired, promisesRequired } from "../core/write-copies.ts";
import type { ClusterView, CopyRules } from "./rules/view.ts";

type View = Pick<ClusterView, "roster" | "isAlive" | "isSilent" | "nameOf" | "hasExchanged">;

/** Silence may be a moment of load, and gossip can take 15 s to call a node dead. */
const silenceMs = 5000;

export class CutOffDetector {
  readonly #view: View;
  readonly #rules: CopyRules;
  #silentSinceMs: number | undefined;

  constructor(view: View, rules: CopyRules) {
    this.#view = view;
    this.#rules = rules;
  }

  /** Returns TOO_FEW_COPIES while this node is cut off. Is to be called at short intervals. */
  check(nowMs: number): LedgerError | undefined {
    const view = this.#view;
    const roster = view.hasExchanged ? view.roster() : [];
    const dead = roster.filter((nodeId) => !view.isAlive(nodeId));
    const missing = roster.filter((nodeId) => !view.isAlive(nodeId) || view.isSilent(nodeId));
    if (!this.#cutsOff(missing.length, roster.length)) return (this.#silentSinceMs = undefined);
    this.#silentSinceMs ??= nowMs;
    if (!this.#cutsOff(dead.length, roster.length) && nowMs - this.#silentSinceMs < silenceMs)
      return undefined;
    const names = missing.map((nodeId) => view.nameOf(nodeId)).join(", ");
    return refused(
      "TOO_FEW_COPIES",
      `this node is cut off from most of its cluster: ${names} do not answer`,
      {
        value: roster.length - missing.length,
        limit: promisesRequired(this.#rules.writeCopies, roster.length),
        remedy: "use another node, or start these",
      },
    );
  }

  /** One of two nodes misses nothing, because the other cannot take an entry alone. */
  #cutsOff(missing: number, nodes: number): boolean {
    const { writeCopies, replicas } = this.#rules;
    const lacksMajority = nodes - missing < promisesRequired(writeCopies, nodes);
    return lacksMajority && missing >= copiesRequired(writeCopies, Math.min(replicas, nodes));
  }
}
