/**
 * Rules contexts out of a list without decoding their messages.
 *
 * @module
 */

import { partsKeyPrefix } from "../client/split-value.ts";
import { tracePrefixOf } from "../core/trace-contexts.ts";
import type { ListConversationsRequest } from "../gen/converge/ledger/v1/conversations_pb.ts";
import type { ConversationPort } from "./conversation.ts";
import { pointedTrace } from "./formats/otel/pointers.ts";
import { identify, membersOfKnown } from "./members.ts";
import { outlinePort, type ReadTrace } from "./read-context.ts";

export type Filters = Pick<ListConversationsRequest, "user" | "source" | "failed">;

const decoder = new TextDecoder();

/** False means that the conversation must be read. `port` should read outlines. */
export async function cannotMatch(port: ConversationPort, id: string, filters: Filters): Promise<boolean> {
  const { user, source } = filters;
  const isTrace = tracePrefixOf(id) !== undefined;
  if (isTrace && user !== "" && !(await mayName(port, id, user))) return true;
  if (!isTrace && user === "" && source === "") return false;
  if (isTrace && ((await identify(outlinePort(firstRecords(port)), id))?.id ?? id) !== id) return true;
  const identity = await identify(port, id);
  if (identity === undefined) return !isTrace;
  if (identity.id !== id || (source !== "" && identity.source !== source)) return true;
  if (isTrace || user === "") return false;
  const naming = new Set<string>();
  const onTrace = ({ contextId, spans, logs, unreadable }: ReadTrace): void => {
    if (unreadable.length > 0 || [...spans, ...logs].some((record) => record.user === user))
      naming.add(contextId);
  };
  for (const { contextId, role } of await membersOfKnown(port, identity, {}, onTrace))
    if (role === "trace" ? naming.has(contextId) : await mayName(port, contextId, user)) return false;
  return true;
}

/** Looks for the parts of a user's id that neither JSON nor the id of a context escapes. Other encodings may hide it. */
async function mayName(port: ConversationPort, contextId: string, user: string): Promise<boolean> {
  const parts = user.match(/[\w-]+/g) ?? [];
  const isIn = (text: string): boolean => parts.every((part) => text.includes(part));
  if (isIn(contextId)) return true;
  for await (const { key, metadata, payload } of port.entries(contextId, 0n)) {
    if (pointedTrace(contextId, { key, payload }) !== undefined) continue;
    const text = decoder.decode(payload);
    const isJson = /^(?:[[{"]|(?:null|true|false|[\d.-]*)$)/.test(text) && !text.includes("\uFFFD");
    if (!isJson || key.startsWith(partsKeyPrefix) || isIn(text) || Object.values(metadata).some(isIn))
      return true;
  }
  return false;
}

/** One record is usually enough to tell that a trace belongs to another conversation. */
function firstRecords(port: ConversationPort): ConversationPort {
  return {
    contexts: (prefix) => port.contexts(prefix),
    async *entries(contextId, after) {
      for await (const entry of port.entries(contextId, after)) {
        yield entry;
        if (tracePrefixOf(contextId) !== undefined) return;
      }
    },
  };
}
