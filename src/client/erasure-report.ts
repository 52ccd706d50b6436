/**
 * The report of an erasure of conversations, as plain HTTP and the client give it.
 *
 * @module
 */

import { defined } from "../core/defined.ts";
import type * as wire from "../gen/converge/ledger/v1/erasure_pb.ts";

export type ErasureEvent = wire.EraseConversationsResponse["event"];

export interface PlannedPart {
  readonly context: string;
  /** Such as `main`, `trace`, `subagent`, `logs` or `items`. */
  readonly role: string;
  readonly entries: number;
  /** False if the context keeps other entries. */
  readonly whole: boolean;
  /** True if it was erased before this call. */
  readonly alreadyErased: boolean;
  /** The other conversations in this trace. */
  readonly sharedWith: readonly string[];
  /** The spans of a shared trace that stay although no other conversation has them. */
  readonly commonSpans: number;
}

/** One conversation. A stored chat and its traces are planned as two. */
export interface PlannedConversation {
  readonly id: string;
  /** The id that was given or listed; the same for a stored chat and its traces. */
  readonly chat: string;
  /** The other users that it names. Their messages are erased too. */
  readonly otherUsers: readonly string[];
  /** The traces, and parts of traces, that have its id and stay because they are other people's. */
  readonly sparedTurns: number;
  readonly parts: readonly PlannedPart[];
}

export interface ErasedRange {
  readonly context: string;
  /** Both inclusive. */
  readonly from: number;
  readonly to: number;
  /** The sequence of the entry that records the erasure. */
  readonly record: number;
  /** True if that entry was there before. */
  readonly duplicate: boolean;
}

export interface ErasureReport {
  /** True if all planned parts are erased on every node, and there are no gaps. False in a dry run. See also `stays`. */
  readonly complete: boolean;
  readonly dryRun: boolean;
  /** The other users whose messages are erased too, as in a group chat. */
  readonly otherUsers: readonly string[];
  readonly conversations: readonly PlannedConversation[];
  /** The user's entries outside conversations that are erased too. */
  readonly otherParts: readonly PlannedPart[];
  readonly erased: readonly ErasedRange[];
  /** Contexts that are not erased, although they may be about the same chat or person. */
  readonly stays: readonly { readonly context: string; readonly why: string }[];
  /** Why something may be left that should be erased. */
  readonly gaps: readonly string[];
  /** The limits of this erasure, which a repetition does not remove. */
  readonly notices: readonly string[];
  /** The prefixes of the applications that have the user's conversations. */
  readonly applications: readonly string[];
  /** The conversations with the prefix that name no user, and so stay. Missing if the number is not known. */
  readonly conversationsWithoutUser?: number;
  /** Nodes that may still have the contents. They erase as soon as they can. */
  readonly pending: readonly { readonly node: string; readonly why: string }[];
  /** Places in PostgreSQL where the bytes can stay until the operator acts. */
  readonly remnants: readonly { readonly place: string; readonly remedy: string }[];
}

/** Collects the events of a call and of its repetitions, which no longer find what is erased. */
export class ErasureReportBuilder {
  readonly #dryRun: boolean;
  readonly #conversations = new Map<string, PlannedConversation>();
  readonly #plans: wire.ErasurePlan[] = [];
  /** Both by the record's sequence and context. */
  readonly #erased = new Map<string, ErasedRange>();
  readonly #pending = new Map<string, readonly wire.PendingNode[]>();
  /** The remedies by place. */
  readonly #remnants = new Map<string, string>();
  #outcome: wire.ErasureOutcome | undefined;

  constructor(dryRun: boolean) {
    this.#dryRun = dryRun;
  }

  add({ case: kind, value }: ErasureEvent): void {
    if (kind === "conversation") this.#addConversation(value);
    else if (kind === "plan") this.#plans.push(value);
    else if (kind === "erasure") this.#addErasure(value);
    else if (kind === "outcome") this.#outcome = value;
  }

  build(): ErasureReport {
    const plans = this.#plans;
    const stays = plans
      .flatMap((plan) => plan.stays)
      .map(({ contextId, why }) => ({ context: contextId, why }));
    const pending = [...this.#pending.values()].flat().map(({ node, why }) => ({ node, why }));
    return {
      complete: this.#outcome?.complete === true && pending.length === 0,
      dryRun: this.#dryRun,
      otherUsers: [...new Set(plans.flatMap((plan) => plan.otherUsers))],
      conversations: [...this.#conversations.values()],
      otherParts: uniqueBy(plans.flatMap((plan) => plan.otherParts).map(partOf), partKey),
      erased: [...this.#erased.values()],
      stays: uniqueBy(stays, ({ context, why }) => `${context}\n${why}`),
      gaps: (this.#outcome ?? plans.at(-1))?.gaps ?? [],
      notices: this.#outcome?.notices ?? [],
      applications: [...new Set(plans.flatMap((plan) => plan.applications))],
      ...defined({ conversationsWithoutUser: plans.at(-1)?.conversationsWithoutUser }),
      pending: uniqueBy(pending, ({ node }) => node),
      remnants: Array.from(this.#remnants, ([place, remedy]) => ({ place, remedy })),
    };
  }

  #addConversation({ id, chat, otherUsers, sparedTurns, parts }: wire.PlannedConversation): void {
    const known = this.#conversations.get(id) ?? { id, chat, otherUsers, sparedTurns, parts: [] };
    this.#conversations.set(id, {
      ...known,
      parts: uniqueBy([...known.parts, ...parts.map(partOf)], partKey),
    });
  }

  #addErasure({ contextId: context, result }: wire.ContextErasure): void {
    if (result === undefined) return;
    const key = `${result.recordSequence} ${context}`;
    if (!this.#erased.has(key))
      this.#erased.set(key, {
        context,
        from: Number(result.fromSequence),
        to: Number(result.toSequence),
        record: Number(result.recordSequence),
        duplicate: result.duplicate,
      });
    this.#pending.set(key, result.pending);
    for (const { place, remedy } of result.remnants) this.#remnants.set(place, remedy);
  }
}

/** Describes an incomplete erasure by its first cause. */
export function incompleteText({ gaps, pending }: ErasureReport): string {
  const nodes = pending.map(({ node, why }) => `${node || "the server"} has not finished (${why})`);
  const [first = "a node has not finished", ...others] = [...gaps, ...nodes];
  return `the erasure is incomplete: ${first}${others.length > 0 ? ` (and ${others.length} more)` : ""}`;
}

function partOf(part: wire.PlannedPart): PlannedPart {
  const { contextId: context, role, entries = 0n, whole, erased, sharedWith, commonSpans } = part;
  return { context, role, entries: Number(entries), whole, alreadyErased: erased, sharedWith, commonSpans };
}

function partKey({ role, context }: PlannedPart): string {
  return `${role} ${context}`;
}

/** Keeps the first item of each key. */
function uniqueBy<Item>(items: readonly Item[], keyOf: (item: Item) => string): Item[] {
  const firsts = new Map<string, Item>();
  for (const item of items) if (!firsts.has(keyOf(item))) firsts.set(keyOf(item), item);
  return [...firsts.values()];
}
