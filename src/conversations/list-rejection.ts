/**
 * Rules contexts out of a list without decoding their messages.
 *
 * @module
 */

import { partsKeyPrefix } from "../client/split-value.ts";
import { tracePrefixOf } from "../core/trace-contexts.ts";
import type { ConversationPort } from "./conversation.ts";
import { spansOfConversation } from "./formats/otel/messages.ts";
import { pointedTrace } from "./formats/otel/pointers.ts";
import { userOfSpans } from "./formats/otel/trace.ts";
import { identify, membersOfKnown, readTrace } from "./members.ts";

/** An empty text matches all. */
export interface Filters {
  readonly user: string;
  readonly source: string;
  readonly failed: boolean;
}

const decoder = new TextDecoder();

/** False means that the conversation must be read. */
export async function cannotMatch(
  port: ConversationPort,
  id: string,
  { user, source }: Filters,
): Promise<boolean> {
  const excludesTraces = source !== "" && source !== "otel";
  if (tracePrefixOf(id) !== undefined) {
    if (user !== "" && !(await mayName(port, id, user))) return true;
    const identity = await identify(firstRecords(port), id);
    return identity !== undefined && (identity.id !== id || (identity.source === "otel" && excludesTraces));
  }
  if (user === "" && source === "") return false;
  for await (const first of port.entries(id, 0n)) {
    const traceId = pointedTrace(id, first);
    if (traceId === undefined) break;
    if (excludesTraces || user === "") return excludesTraces;
    return (userOfSpans(spansOfConversation(id, [await readTrace(port, traceId)])) ?? user) !== user;
  }
  const identity = await identify(port, id);
  if (identity?.id !== id || (source !== "" && identity.source !== source)) return true;
  if (user === "") return false;
  for (const { contextId } of await membersOfKnown(port, identity, {}))
    if (await mayName(port, contextId, user)) return false;
  return true;
}

/** Looks for the parts of a user's id that neither JSON nor the id of a context escapes. Other encodings may hide it. */
async function mayName(port: ConversationPort, contextId: string, user: string): Promise<boolean> {
  const parts = user.match(/[\w-]+/g) ?? [];
  const isIn = (text: string): boolean => parts.every((part) => text.includes(part));
  if (isIn(contextId)) return true;
  for await (const { key, metadata, payload } of port.entries(contextId, 0n)) {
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
