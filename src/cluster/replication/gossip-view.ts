import { isHere, type Member } from "../membership/member.ts";
import { limits } from "../../core/limits.ts";
import type { RosterMember } from "../store/tables.ts";
import type { ClusterView } from "../rules/view.ts";

export interface GossipViewParts {
  readonly selfId: string;
  readonly members: () => readonly Member[];
  readonly roster: () => readonly RosterMember[];
  /** Until when those were alive that are on the roster no more, by their node ids. */
  readonly former: () => ReadonlyMap<string, number>;
  readonly hasExchanged: () => boolean;
  /** Whether this node can take appends now. */
  readonly canWrite: () => boolean;
  readonly monotonicMs: () => number;
  /** Whether a node has stopped answering this one; none has, unless given. */
  readonly isSilent?: (nodeId: string) => boolean;
}

/** How long it takes the holders of a context, at the most, to find another one for one that left. */
const replacedMs = 3_600_000;
/** Whoever nobody has told of for so long is not there any more: it left before this process began. */
const unheardMs = 600_000;

/** The cluster as gossip and the roster have it. It is asked for every append, so it is looked up anew only when it changes. */
export class GossipView implements ClusterView {
  readonly selfId: string;
  readonly #parts: GossipViewParts;
  readonly #listeners = new Set<() => void>();
  #seen: ReadonlyMap<string, Member> | undefined;
  #roster: readonly string[] = [];
  #rosterOf: readonly RosterMember[] | undefined;
  /** Since when nodes were asked about that nobody has told of, oldest first. */
  readonly #unheardSinceMs = new Map<string, number>();

  constructor(parts: GossipViewParts) {
    this.selfId = parts.selfId;
    this.#parts = parts;
  }

  get hasExchanged(): boolean {
    return this.#parts.hasExchanged();
  }

  roster(): readonly string[] {
    const members = this.#parts.roster();
    if (members !== this.#rosterOf) {
      this.#rosterOf = members;
      const ids = members.map(({ nodeId }) => nodeId);
      this.#roster = ids.includes(this.selfId) ? ids : [...ids, this.selfId];
    }
    return this.#roster;
  }

  isAlive(nodeId: string): boolean {
    return nodeId === this.selfId || isUp(this.#members().get(nodeId));
  }

  isSilent(nodeId: string): boolean {
    return this.#parts.isSilent?.(nodeId) === true && this.isAlive(nodeId);
  }

  isLeaving(nodeId: string): boolean {
    return this.#members().get(nodeId)?.tags.isLeaving === true;
  }

  mayKeepAlone(nodeId: string): boolean {
    return this.#members().get(nodeId)?.tags.keepsAlone === true;
  }

  placedAmong(nodeId: string): string | undefined {
    return this.#members().get(nodeId)?.tags.placedAmong;
  }

  isGone(nodeId: string): boolean {
    const hasLeft = this.#members().get(nodeId)?.state === "left" || this.#parts.former().has(nodeId);
    return hasLeft || this.#isUnheard(nodeId);
  }

  leftWith(dead: readonly string[]): readonly string[] {
    if (dead.length === 0) return [];
    const members = this.#members();
    const firstMs = Math.min(...dead.map((nodeId) => members.get(nodeId)?.stateSinceMs ?? 0));
    const left = [...members].flatMap(([nodeId, { state, stateSinceMs }]): [string, number][] =>
      state === "left" ? [[nodeId, stateSinceMs]] : [],
    );
    // Whoever was forgotten is no member, and whoever lost its name to another neither.
    const former = [...this.#parts.former()].filter(([nodeId]) => !members.has(nodeId));
    return [...left, ...former]
      .filter(([, sinceMs]) => sinceMs > firstMs - replacedMs)
      .map(([nodeId]) => nodeId);
  }

  canWrite(nodeId: string): boolean {
    if (nodeId === this.selfId) return this.#parts.canWrite();
    const { canWrite = true, phase = "joined" } = this.#members().get(nodeId)?.tags ?? {};
    // Who has just come back takes nothing before it knows who there is.
    return canWrite && phase === "joined";
  }

  nameOf(nodeId: string): string {
    const seen = this.#members().get(nodeId)?.name;
    return seen ?? this.#parts.roster().find((member) => member.nodeId === nodeId)?.name ?? nodeId;
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Gossip, or the roster, says something else now. */
  changed(): void {
    this.#seen = undefined;
    for (const listener of [...this.#listeners]) listener();
  }

  #isUnheard(nodeId: string): boolean {
    if (this.#members().has(nodeId) || this.roster().includes(nodeId)) {
      this.#unheardSinceMs.delete(nodeId);
      return false;
    }
    const nowMs = this.#parts.monotonicMs();
    const sinceMs = this.#unheardSinceMs.get(nodeId);
    if (sinceMs !== undefined) return nowMs - sinceMs >= unheardMs;
    const [oldest = ""] = this.#unheardSinceMs.keys();
    if (this.#unheardSinceMs.size >= limits.membersMax) this.#unheardSinceMs.delete(oldest);
    this.#unheardSinceMs.set(nodeId, nowMs);
    return false;
  }

  #members(): ReadonlyMap<string, Member> {
    this.#seen ??= seenIn(this.#parts.members());
    return this.#seen;
  }
}

/** Of two members that say they are the same node, the one that is alive counts. */
function seenIn(members: readonly Member[]): ReadonlyMap<string, Member> {
  const seen = new Map<string, Member>();
  for (const member of members) {
    const { nodeId } = member.tags;
    if (nodeId !== undefined && !isUp(seen.get(nodeId))) seen.set(nodeId, member);
  }
  return seen;
}

/** A suspect may well be there. */
function isUp(member: Member | undefined): boolean {
  return member !== undefined && isHere(member);
}
