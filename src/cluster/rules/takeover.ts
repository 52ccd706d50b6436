import { compareEpochs, type Epoch, laterEpoch, noEpoch } from "./epoch.ts";
import { promisesRequired, type WriteCopies } from "../../core/write-copies.ts";
import type { Holding, Position, PrepareResult } from "./peer-messages.ts";
import { hasBegun, sameHolders } from "./terms.ts";

/** What one holder answered, this node's own included. */
export interface Candidate extends Position {
  readonly nodeId: string;
  /** Who keeps the context as this holder has it: known since its accepted epoch. */
  readonly holders: readonly string[];
  readonly accepted: Epoch;
  readonly committed: number;
}

/**
 * Returns an epoch for `nodeId` above everything in `seen`; a takeover's counter is at least 2. Processes that may have one node id,
 * and do not hear of each other, have different steps.
 */
export function nextEpoch(nodeId: string, seen: readonly Epoch[], step = 1): Epoch {
  return { counter: Math.max(1, ...seen.map(({ counter }) => counter)) + step, nodeId };
}

/**
 * Returns the holder whose history stands: the one of the latest accepted epoch, among those the longest. Of equal ones
 * `selfId` is preferred, since nothing must be fetched.
 */
export function bestCandidate(candidates: readonly Candidate[], selfId: string): Candidate | undefined {
  let best: Candidate | undefined;
  for (const candidate of candidates) {
    const order = best === undefined ? 1 : compareHistories(candidate, best);
    if (order > 0 || (order === 0 && candidate.nodeId === selfId)) best = candidate;
  }
  return best;
}

/** Returns a number above 0 if the history of `a` stands against that of `b`. */
export function compareHistories(
  a: Pick<Holding, "accepted" | "latest">,
  b: Pick<Holding, "accepted" | "latest">,
): number {
  return compareEpochs(a.accepted, b.accepted) || a.latest - b.latest;
}

/** Returns through where `required` holders have the history, of the newest sequence each of them has. */
export function committedThrough(latest: readonly number[], required: number): number {
  return latest.toSorted((a, b) => b - a)[required - 1] ?? 0;
}

/**
 * Counts who promises one node to listen to it alone. Who the holders are is part of what it is told: those that the latest
 * accepted epoch came with count, and of those enough must promise.
 */
export class PromiseCount {
  readonly #writeCopies: WriteCopies;
  readonly #roster: readonly string[];
  readonly #candidates = new Map<string, Candidate>();
  readonly #asked = new Set<string>();
  #holders: readonly string[];
  /** The epoch that the holders are known from. */
  #since: Epoch;
  /** Holders after a change that somebody who went with it knows of. */
  #hint: readonly string[] | undefined;
  #refusedBy: Epoch = noEpoch;
  /** Who was to keep the context as those know it that have nothing of it. */
  readonly #named = new Set<string>();
  /** Who has given the context up, and promises nobody anything. */
  readonly #former = new Set<string>();

  /** `holders` are those that this node knows of; `own` is what it has itself. */
  constructor(
    holders: readonly string[],
    own: Candidate,
    { writeCopies, roster }: { readonly writeCopies: WriteCopies; readonly roster: readonly string[] },
  ) {
    this.#writeCopies = writeCopies;
    this.#roster = roster;
    this.#holders = holders;
    this.#since = own.accepted;
    this.#promised(own);
    this.#asked.add(own.nodeId);
  }

  get holders(): readonly string[] {
    return this.#holders;
  }

  /** Everybody who has promised, this node included. */
  get candidates(): readonly Candidate[] {
    return [...this.#candidates.values()];
  }

  /** The latest epoch that anybody has promised in place of this one. */
  get refusedBy(): Epoch {
    return this.#refusedBy;
  }

  /**
   * True once no other writer can have anything committed that nobody has told of. Holders that have nothing of the context may have
   * promised others who began it: without enough holders that have something, too few of those others may be silent for that.
   */
  get isEnough(): boolean {
    const promised = this.#holders.flatMap((nodeId) => this.#candidates.get(nodeId) ?? []);
    const required = promisesRequired(this.#writeCopies, this.#holders.length);
    if (promised.length < required) return false;
    if (this.#writeCopies === "1" || promised.filter(hasBegun).length >= required) return true;
    const isSilent = (nodeId: string): boolean => !this.#candidates.has(nodeId) && !this.#former.has(nodeId);
    return [...this.#named].filter(isSilent).length < required;
  }

  /** Tells if somebody was named who was not asked yet. */
  get hasMoreToAsk(): boolean {
    return [...this.#holders, ...this.#named].some((nodeId) => !this.#asked.has(nodeId));
  }

  /** Returns those that were not asked yet, and takes them for asked. */
  toAsk(): string[] {
    const next = [...new Set([...this.#holders, ...this.#named])].filter(
      (nodeId) => !this.#asked.has(nodeId),
    );
    for (const nodeId of next) this.#asked.add(nodeId);
    return next;
  }

  answered(nodeId: string, answer: PrepareResult): void {
    switch (answer.kind) {
      case "promised":
        this.#promised({ nodeId, ...answer });
        if (compareEpochs(answer.accepted, this.#since) <= 0) return;
        this.#since = answer.accepted;
        this.#holders = answer.holders;
        return;
      case "refused":
        this.#refusedBy = laterEpoch(this.#refusedBy, answer.promised);
        return;
      case "not-holder":
        this.#former.add(nodeId);
        if (answer.holders.length > 0) this.#hint = answer.holders;
    }
  }

  #promised(candidate: Candidate): void {
    this.#candidates.set(candidate.nodeId, candidate);
    if (hasBegun(candidate)) return;
    // Nobody waits for those that have left, or were forgotten.
    for (const nodeId of candidate.holders) if (this.#roster.includes(nodeId)) this.#named.add(nodeId);
  }

  /** Where too few promise: goes on with the holders that somebody named who is none any more. Returns if there are any. */
  followHint(): boolean {
    const hint = this.#hint;
    this.#hint = undefined;
    if (hint === undefined || sameHolders(hint, this.#holders)) return false;
    this.#holders = hint;
    return true;
  }
}
