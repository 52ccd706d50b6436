/**
 * Finds the conversation and the users of each record in a trace that may lack any of its spans.
 *
 * @module
 */

import { conversationSegmentOf } from "../../../readers/formats/otel/pointers.ts";
import { digestOf } from "../model/chat-link.ts";
import type { RecordLinks } from "./marker.ts";
import type { TraceRecord } from "./trace-records.ts";

export interface Node {
  readonly record: RecordLinks;
  readonly parent: Node | undefined;
  /** The span that the outermost known span above it names as its parent. Empty if that is the root. */
  readonly missingId: string;
  /** The last part of its own conversation's context, or of an ancestor's. The id of a delegate is replaced by the outer one. */
  readonly conversation: string | undefined;
  /** The nearest user at or above it, and the same within its conversation. */
  readonly outerUser: string | undefined;
  readonly innerUser: string | undefined;
  /** True at or below a tool or an agent of its conversation. */
  readonly isInRun: boolean;
  /** The first users that it and its descendants name. */
  readonly usersBelow: Set<string>;
}

/** Bounds the work for a trace of many people. */
export const usersMax = 64;

/** Returns the nodes, parents first. */
export function treeOf(records: readonly RecordLinks[]): Node[] {
  const ids = new Set(records.map(({ id }) => id));
  const children = Map.groupBy(records, ({ parentId }) => parentId);
  const nodes = new Map<RecordLinks, Node>();
  // The second pass has the records whose parents form a cycle.
  for (const top of [...records.filter(({ parentId }) => !ids.has(parentId)), ...records]) {
    if (nodes.has(top)) continue;
    const queue = [nodeOf(top, undefined, false)];
    for (const node of queue) {
      const { id = "" } = node.record;
      nodes.set(node.record, node);
      const below = id === "" ? [] : (children.get(id) ?? []).filter((child) => !nodes.has(child));
      children.delete(id);
      const others = new Set(below.map(namedBy)).difference(new Set([undefined, node.conversation]));
      for (const child of below) queue.push(nodeOf(child, node, others.size > 1));
    }
  }
  for (const { parent, usersBelow } of [...nodes.values()].toReversed())
    if (parent !== undefined)
      for (const user of usersBelow.values().take(usersMax - parent.usersBelow.size))
        parent.usersBelow.add(user);
  return [...nodes.values()];
}

/** Mastra runs a subagent for the user `USER-AGENT`, in the thread `THREAD-UUID`. Its parent may be known only by hashes. */
export function dropDerivedUsers(records: readonly TraceRecord[], gone: readonly RecordLinks[]): void {
  const all = [...gone, ...records.map(({ links }) => links)];
  const tools = new Map(all.filter(({ kind }) => kind === "tool").map((tool) => [tool.id, tool]));
  const pairOf = ({ links }: TraceRecord): string => `${links.user} ${namedBy(links)}`;
  const isDerived = ({ links, userId = "" }: TraceRecord): boolean => {
    const tool = tools.get(links.parentId);
    if (tool === undefined || namedBy(links)?.startsWith(`${namedBy(tool)}-`) !== true) return false;
    return userId.matchAll(/-/g).some(({ index }) => digestOf(userId.slice(0, index)) === tool.user);
  };
  const derived = new Set(records.filter(isDerived).map(pairOf));
  for (const record of records)
    if (derived.has(pairOf(record))) record.links = { ...record.links, user: undefined };
}

export function namedBy({ list }: Pick<RecordLinks, "list">): string | undefined {
  return list && conversationSegmentOf(list);
}

function nodeOf(record: RecordLinks, parent: Node | undefined, isInBatch: boolean): Node {
  const { user, kind } = record;
  const named = parent !== undefined && isDelegate(record, parent, isInBatch) ? undefined : namedBy(record);
  const conversation = named ?? parent?.conversation;
  const within = conversation === parent?.conversation ? parent : undefined;
  return {
    record,
    parent,
    missingId: parent?.missingId ?? record.parentId,
    conversation,
    outerUser: user ?? parent?.outerUser,
    innerUser: user ?? within?.innerUser,
    isInRun: kind === "tool" || kind === "agent" || within?.isInRun === true,
    usersBelow: new Set(user === undefined ? [] : [user]),
  };
}

/** Frameworks give inner agents ids of their own, as in `assignConversations`. A batch runs the same code for many chats. */
function isDelegate(record: RecordLinks, parent: Node, isInBatch: boolean): boolean {
  const { user = parent.outerUser, kind = "other" } = record;
  if (parent.conversation === undefined || user !== parent.outerUser) return false;
  return parent.isInRun || namedBy(record) === namedBy(parent.record) || (kind !== "other" && !isInBatch);
}
