/**
 * The nodes of a conversation's inferred links.
 *
 * @module
 */

import type { Recalled } from "./links-recall.ts";
import type { Message, Part } from "../../readers/message.ts";

const namedRoles = ["user", "task", "prompt", "summary", "retrieval"] as const;

export type Role = (typeof namedRoles)[number] | "assistant" | "tool" | "notice" | "span" | "state";

/** Consecutive parts of one role in one entry, or an entry without a message of its own. */
export interface LinkNode {
  readonly contextId: string;
  readonly sequence: number;
  readonly timeNs: bigint;
  readonly role: Role;
  readonly parts: Part[];
  readonly causes: LinkNode[];
  readonly effects: LinkNode[];
  readonly recalled: Recalled[];
  /** The earlier wordings of a rewritten message, oldest first. */
  readonly wordings: LinkNode[];
}

export function newNode(contextId: string, sequence: bigint, timeNs: bigint, role: Role): LinkNode {
  const lists = { parts: [], causes: [], effects: [], recalled: [], wordings: [] };
  return { contextId, sequence: Number(sequence), timeNs, role, ...lists };
}

/** Instructions, and events other than failures and pauses, have no links. */
export function roleOf({ role, parts }: Message, part: Part): Role | undefined {
  if (part.kind === "call") return "assistant";
  if (part.kind === "result" || role === "tool") return "tool";
  if (role === "system") return part.kind === "notice" && (part.isError || part.pause) ? "notice" : undefined;
  if (role === "notice") return role;
  if (part.kind === "file" && parts[0]?.kind === "result") return "tool";
  return namedRoles.find((named) => named === role) ?? "assistant";
}

/** Links each wording of the effect to the wording that the cause had then. */
export function link(effect: LinkNode, cause: LinkNode | undefined): void {
  if (cause === undefined) return;
  for (const wording of [...effect.wordings, effect]) {
    const known = wordingBefore(cause, wording);
    if (known.effects.slice(-1 - effect.wordings.length).includes(wording)) continue;
    wording.causes.push(known);
    known.effects.push(wording);
  }
}

function wordingBefore(cause: LinkNode, effect: LinkNode): LinkNode {
  const all = [...cause.wordings, cause];
  const isBefore = ({ contextId, sequence }: LinkNode): boolean =>
    contextId === effect.contextId && sequence <= effect.sequence;
  return all.findLast(isBefore) ?? all[0] ?? cause;
}
