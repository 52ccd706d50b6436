import { compareEpochs, type Epoch, noEpoch } from "./epoch.ts";
import type { Position, ReplicateItem, ReplicateResult } from "./peer-messages.ts";
import { limits } from "../../core/limits.ts";
import { sameBytes } from "../../core/same-bytes.ts";

/** What one node has promised and accepted of one context. */
export interface Terms {
  /** The node ids of those that keep it, best first, at most `holdersMax`. */
  readonly holders: readonly string[];
  /** Nothing below is listened to. */
  readonly promised: Epoch;
  /** Whose history the log is. */
  readonly accepted: Epoch;
  /** Entries up to here are committed. */
  readonly committed: number;
  /** This node is no holder any more and will delete its copy: it promises and appends nothing. */
  readonly leaving: boolean;
}

/** What a holder knows of itself when it judges a message. */
export interface HolderView extends Position {
  readonly selfId: string;
  /** Undefined if it has promised nothing about the context. */
  readonly terms: Terms | undefined;
}

/** Returns the terms of a context that was made by a node alone, before it met others. */
export function soloTerms(selfId: string, latest: number): Terms {
  const epoch: Epoch = { counter: 1, nodeId: selfId };
  return { holders: [selfId], promised: epoch, accepted: epoch, committed: latest, leaving: false };
}

/** False where an epoch was promised and none accepted: such terms name holders that may never have come to be. */
export function hasBegun({ accepted }: Pick<Terms, "accepted">): boolean {
  return accepted.counter > 0;
}

/** Tells if the copy of a node counts, as that node has promised and accepted. */
export function isHeld(
  terms: Pick<Terms, "holders" | "accepted" | "leaving"> | undefined,
  selfId: string,
): terms is Terms {
  return terms !== undefined && !terms.leaving && hasBegun(terms) && terms.holders.includes(selfId);
}

/** Returns the terms that count: of a context with entries and none, those of a node alone. */
export function termsOf({ selfId, terms, latest }: HolderView): Terms | undefined {
  if (terms !== undefined) return terms;
  return latest === 0 ? undefined : soloTerms(selfId, latest);
}

/** Why a holder does not listen. */
export type Refusal =
  /** It has promised a later epoch. */
  | { readonly kind: "refused"; readonly promised: Epoch }
  /** It knows other replicas for the context, or is not one of them. */
  | { readonly kind: "not-holder"; readonly holders: readonly string[] };

interface Claim {
  readonly epoch: Epoch;
  readonly holders: readonly string[];
}

/** Tells if a holder listens to a writer: nothing below what it has promised, and nothing of contexts it does not keep. */
function refusalOf(view: HolderView, { epoch, holders }: Claim): Refusal | undefined {
  const terms = termsOf(view);
  if (terms?.leaving === true) return { kind: "not-holder", holders: terms.holders };
  if (!holders.includes(view.selfId)) return { kind: "not-holder", holders: terms?.holders ?? [] };
  return terms === undefined ? undefined : belowPromise(terms, { epoch });
}

function belowPromise(terms: Terms, { epoch }: Pick<Claim, "epoch">): Refusal | undefined {
  if (compareEpochs(epoch, terms.promised) < 0) return { kind: "refused", promised: terms.promised };
  // Two nodes that each made the context have the same counter; neither took over from the other.
  const isOther = compareEpochs(epoch, terms.accepted) !== 0 && terms.accepted.counter > 0;
  if (epoch.counter === 1 && isOther) return { kind: "not-holder", holders: terms.holders };
  return undefined;
}

/** What becomes of rows that a writer sends. */
export type ReplicateVerdict =
  /** They are stored, the first `skip` of them were before. */
  | { readonly kind: "extend"; readonly skip: number }
  /** Nothing is stored, and this is the answer. */
  | Exclude<ReplicateResult, { kind: "busy" }>;

/** Judges rows that follow entry `after`, whose history has the root `rootAfter`. */
export function judgeReplicate(
  view: HolderView,
  item: Claim & Pick<ReplicateItem, "after" | "rootAfter"> & { readonly rows: { readonly length: number } },
): ReplicateVerdict {
  const refusal = refusalOf(view, item);
  if (refusal !== undefined) return refusal;
  const { latest, root } = view;
  const terms = termsOf(view);
  const { after, rows } = item;
  // A history without entries is that of every writer.
  const isAccepted =
    compareEpochs(item.epoch, terms?.accepted ?? noEpoch) === 0 || (latest === 0 && after === 0);
  if (!isAccepted) return { kind: "behind", latest };
  if (after > latest) return { kind: "gap", latest };
  if (after < latest) {
    const skip = Math.min(rows.length, latest - after);
    return skip === rows.length ? { kind: "stored", latest } : { kind: "extend", skip };
  }
  return sameBytes(item.rootAfter, root) ? { kind: "extend", skip: 0 } : { kind: "behind", latest };
}

/**
 * Judges the wish of a writer that this node takes its history. One that is no holder takes it too: so a copy is made before
 * it counts.
 */
export function judgeAdopt(view: HolderView, claim: Claim): Refusal | { readonly kind: "adopt" } {
  const terms = termsOf(view);
  if (terms === undefined) return { kind: "adopt" };
  return belowPromise(terms, claim) ?? { kind: "adopt" };
}

export type PrepareVerdict = Refusal | { readonly kind: "promise" };

/**
 * Judges the wish of a node to become the writer under an epoch. Those that are not to keep the context promise as well: others
 * may have counted on them, of whom that node has not heard.
 */
export function judgePrepare(view: HolderView, claim: Claim): PrepareVerdict {
  const terms = termsOf(view);
  if (terms === undefined) return { kind: "promise" };
  if (terms.leaving) return { kind: "not-holder", holders: terms.holders };
  return belowPromise(terms, claim) ?? { kind: "promise" };
}

/**
 * Returns the terms after a promise to `claim`. Where nothing has begun they name everybody who was to keep the context by any
 * claim: some of them may have begun it since.
 */
export function promisedTo(view: HolderView, { epoch, holders }: Claim): Terms {
  const terms = termsOf(view);
  if (terms === undefined)
    return { holders, promised: epoch, accepted: noEpoch, committed: 0, leaving: false };
  if (hasBegun(terms)) return { ...terms, promised: epoch };
  const named = [...new Set([...terms.holders, ...holders])].slice(0, limits.holdersMax);
  return { ...terms, promised: epoch, holders: named };
}

export type HoldersVerdict =
  | Refusal
  /** The new holders are accepted. */
  | { readonly kind: "accept" }
  /** This node is none of them: it gives its copy up. */
  | { readonly kind: "leave" }
  | { readonly kind: "behind"; readonly latest: number };

/** Judges new holders that the leader of a context names, whose history ends at `position`. */
export function judgeHolders(
  view: HolderView,
  claim: Claim & { readonly position: Position },
): HoldersVerdict {
  const terms = termsOf(view);
  if (terms !== undefined && compareEpochs(claim.epoch, terms.promised) < 0)
    return { kind: "refused", promised: terms.promised };
  if (!claim.holders.includes(view.selfId)) return { kind: "leave" };
  const { position } = claim;
  if (view.latest !== position.latest || !sameBytes(view.root, position.root))
    return { kind: "behind", latest: view.latest };
  return { kind: "accept" };
}

/** Tells if two lists of holders name the same nodes. */
export function sameHolders(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((nodeId) => b.includes(nodeId));
}
