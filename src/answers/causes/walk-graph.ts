/**
 * The entries and links that one walk has found, within its bounds.
 *
 * @module
 */

import type { LinkNode } from "./link-node.ts";
import { causesText } from "../../core/causes.ts";
import { limits } from "../../core/limits.ts";
import type { LinkedEntry, WalkResult } from "./walk-port.ts";

export interface Finding extends Omit<LinkedEntry, "depth" | "links" | "inferred" | "more"> {
  /** The message or span at which the walk is within the entry. */
  readonly part?: LinkNode | undefined;
}

export interface GraphNode extends Finding {
  readonly position: number;
  readonly depth: number;
  readonly links: number[];
  readonly inferred: number[];
  more: boolean;
}

/** Returns the time of an entry as `recall` writes it. */
export function timeOf({ summary }: Finding): string {
  return new Date(Number((summary?.appendedAtNs ?? 0n) / 1_000_000n)).toISOString();
}

function nameOf(finding: Finding): string {
  return `${finding.state} ${causesText([finding])}`;
}

const gapsMax = 8;
/** Hash, numbers and framing of an entry in an answer. */
const nodeOverheadBytes = 128;

export class WalkGraph {
  readonly #depth: number;
  readonly #limit: number;
  readonly #hold: (bytes: number) => void;
  readonly #nodes: GraphNode[] = [];
  /** An entry has a node for each of its states, hashes and messages that the walk reaches. */
  readonly #byName = new Map<string, GraphNode[]>();
  readonly #reachedBounds = new Set<string>();
  readonly #gaps = new Set<string>();
  #keptBytes = 0;
  #readBytes = 0;

  constructor(depth: number, limit: number, hold: (bytes: number) => void) {
    this.#depth = depth;
    this.#limit = limit;
    this.#hold = hold;
  }

  /** Returns how many entries may still be added at a depth. */
  room(depth: number): number {
    return this.#boundAt(depth) === undefined ? this.#limit - this.#nodes.length : 0;
  }

  find(finding: Finding): GraphNode | undefined {
    return this.#byName.get(nameOf(finding))?.find(({ part }) => part === finding.part);
  }

  add(finding: Finding, depth: number): GraphNode {
    const { contextId, sequence, contentHash, state, summary, part } = finding;
    const place = { position: this.#nodes.length, depth, links: [], inferred: [], more: false };
    const node = { contextId, sequence, contentHash, state, summary, part, ...place };
    const texts = [
      contextId,
      summary?.key,
      summary?.by,
      summary?.excerpt,
      summary?.text,
      summary?.erased?.reason,
    ];
    this.keep(texts.reduce((sum, text = "") => sum + Buffer.byteLength(text), nodeOverheadBytes));
    this.#nodes.push(node);
    this.#byName.getOrInsert(nameOf(node), []).push(node);
    return node;
  }

  /** Counts bytes that may stay in memory until the walk ends. */
  keep(bytes: number): void {
    this.#hold(bytes);
    this.#keptBytes += bytes;
  }

  /** Marks an entry whose links lead to entries for which there is no room. */
  cutOff(node: GraphNode): void {
    node.more = true;
    const bound = this.#boundAt(node.depth + 1);
    if (bound !== undefined) this.#reachedBounds.add(bound);
  }

  countRead(bytes: number): void {
    this.#readBytes += bytes;
  }

  get hasReadEnough(): boolean {
    return this.#readBytes >= limits.walkReadBytesMax;
  }

  addGap(text: string): void {
    if (this.#gaps.size < gapsMax) this.#gaps.add(text);
  }

  result(): WalkResult {
    return {
      entries: this.#nodes,
      depth: this.#depth,
      limit: this.#limit,
      gaps: [...this.#reachedBounds, ...this.#gaps],
    };
  }

  #boundAt(depth: number): string | undefined {
    const goOn = "begin again at an entry that has more";
    const advice = (name: string, value: number, valueMax: number): string =>
      value < valueMax ? `raise the ${name}, or ${goOn}` : goOn;
    if (depth > this.#depth)
      return `the walk ended at its depth of ${this.#depth}: ${advice("depth", this.#depth, limits.walkDepthMax)}`;
    if (this.#nodes.length >= this.#limit)
      return `the walk ended at its limit of ${this.#limit} entries: ${advice("limit", this.#limit, limits.walkEntriesMax)}`;
    if (this.#keptBytes >= limits.walkKeptBytesMax)
      return `the walk ended at its limit of ${limits.walkKeptBytesMax} bytes in memory: ${goOn}`;
    if (this.hasReadEnough)
      return `the walk ended at its limit of ${limits.walkReadBytesMax} bytes to read: ${goOn}`;
    return undefined;
  }
}
